//! Round values for the ends and the ticks of an axis.

/// A round step that divides a range into about `count` parts.
pub fn round_step(range: f64, count: f64) -> f64 {
    let rough = range / count;
    let power = 10f64.powf(rough.log10().floor());
    let lead = rough / power;
    let round = [1.0, 2.0, 2.5, 5.0, 10.0];
    let round = round.into_iter().find(|r| lead <= r * 1.000_001);
    round.unwrap_or(10.0) * power
}

/// Multiples of a step within a range, ends included.
pub fn multiples(low: f64, high: f64, step: f64) -> Vec<f64> {
    let slack = 1e-9;
    let first = (low / step - slack).ceil() as i64;
    let last = (high / step + slack).floor() as i64;
    (first..=last).map(|n| n as f64 * step).collect()
}

/// The number of decimals that distinguishes multiples of a step.
pub fn decimals(step: f64) -> usize {
    (0..9)
        .find(|&d| {
            let scaled = step * 10f64.powi(d);
            (scaled - scaled.round()).abs() < 1e-6 * scaled.max(1.0)
        })
        .unwrap_or(9) as usize
}

/// The range of 1-2-5 values that holds `low..=high`, for a log axis. `0 < low <= high`.
pub fn round_log_range(low: f64, high: f64) -> (f64, f64) {
    let values = one_two_five(low / 10.0, high * 10.0);
    let below = values.iter().copied().rfind(|v| *v <= low * 1.000_001);
    let above = values.iter().copied().find(|v| *v >= high / 1.000_001);
    let (below, above) = (below.unwrap_or(low / 2.0), above.unwrap_or(high * 2.0));
    if below < above {
        (below, above)
    } else {
        (below / 2.0, above * 2.0)
    }
}

/// Ticks of a log axis: powers of ten if there are enough of them, otherwise 1-2-5.
pub fn log_ticks(low: f64, high: f64) -> Vec<f64> {
    if high / low > 2e4 {
        let (first, last) = (low.log10() - 1e-9, high.log10() + 1e-9);
        (first.ceil() as i32..=last.floor() as i32)
            .map(|power| 10f64.powi(power))
            .collect()
    } else {
        one_two_five(low / 1.000_001, high * 1.000_001)
    }
}

fn one_two_five(low: f64, high: f64) -> Vec<f64> {
    let first = low.log10().floor() as i32;
    let last = high.log10().ceil() as i32;
    (first..=last)
        .flat_map(|power| [1.0, 2.0, 5.0].map(|lead| lead * 10f64.powi(power)))
        .filter(|value| (low..=high).contains(value))
        .collect()
}

/// The start of an axis of availability, chosen so that its lowest value is visible: a round share below it. If
/// nothing failed, 99 %.
pub fn availability_floor(lowest: f64) -> f64 {
    const FLOORS: [f64; 12] = [
        0.999, 0.998, 0.995, 0.99, 0.98, 0.95, 0.9, 0.8, 0.6, 0.5, 0.25, 0.0,
    ];
    let wanted = if lowest < 1.0 {
        // Leaves some space below it.
        lowest - (1.0 - lowest) * 0.05
    } else {
        0.99
    };
    FLOORS
        .into_iter()
        .find(|floor| *floor <= wanted)
        .unwrap_or(0.0)
}
