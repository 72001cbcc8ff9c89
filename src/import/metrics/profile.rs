//! A recorded rate as few steps, which keep its peaks and its number of requests.

use super::series::Period;
use system::Rate;

/// The most steps of a profile.
const MAX: usize = 100;

/// A time, and its requests.
type Window = (Period, f64);

fn rate(((from, to), requests): &Window) -> f64 {
    requests / (to - from)
}

fn joined(row: &[Window]) -> Window {
    let ((from, _), (_, to)) = (row[0].0, row[row.len() - 1].0);
    ((from, to), row.iter().map(|(_, requests)| requests).sum())
}

/// The rate of windows in a row that have these requests.
pub(super) fn steps(windows: &[Window]) -> Rate {
    if let [only] = windows {
        return Rate::Constant(rate(only));
    }
    let peak = windows.iter().map(rate).fold(0.0, f64::max);
    // Noise is smoothed before any change that is large beside the peak.
    let mut noise = 0.0;
    let parts = loop {
        let parts = alike(windows, noise);
        if parts.len() <= MAX {
            break parts;
        }
        noise = (noise * 1.25).max(peak / 1000.0).max(f64::MIN_POSITIVE);
    };
    let ((start, end), _) = joined(windows);
    let steps = parts
        .into_iter()
        .map(joined)
        .map(|step| (step.0.0 - start, rate(&step)));
    Rate::Profile(steps.collect(), end - start)
}

/// Runs of windows whose rates differ by at most a twentieth, or by `noise`.
fn alike(windows: &[Window], noise: f64) -> Vec<&[Window]> {
    let (mut parts, mut rest) = (Vec::new(), windows);
    while let Some(first) = rest.first() {
        let (mut low, mut high) = (rate(first), rate(first));
        let length = rest.iter().position(|window| {
            (low, high) = (low.min(rate(window)), high.max(rate(window)));
            high - low > noise.max(high / 20.0)
        });
        let part;
        (part, rest) = rest.split_at(length.unwrap_or(rest.len()));
        parts.push(part);
    }
    parts
}

/// Joins windows whose counts differ no more than those of random arrivals do: the simulation adds that by itself. They are
/// cut where the rates before and after differ most, as long as chance does not explain it.
pub(super) fn without_chance(windows: &[Window]) -> Vec<Window> {
    const DEVIATIONS: f64 = 4.0;
    let (mut open, mut found) = (vec![windows], Vec::new());
    while let Some(row) = open.pop() {
        let all @ ((start, end), requests) = joined(row);
        let deviations = |count: f64, seconds: f64| {
            let share = seconds / (end - start);
            (count - share * requests).abs() / (requests * share * (1.0 - share) + 1.0).sqrt()
        };
        let mut before = 0.0;
        let cuts = row[..row.len() - 1]
            .iter()
            .zip(1..)
            .map(|(&((from, to), count), cut)| {
                before += count;
                // A short peak hardly changes what is before it.
                (
                    deviations(before, to - start).max(deviations(count, to - from)),
                    cut,
                )
            });
        match cuts.max_by(|a, b| a.0.total_cmp(&b.0)) {
            Some((deviations, cut)) if deviations > DEVIATIONS => {
                open.extend([&row[cut..], &row[..cut]])
            }
            _ => found.push(all),
        }
    }
    found
}
