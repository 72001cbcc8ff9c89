//! Numbers as the model language writes them.

/// A duration with three digits: `1.23ms`, `790us`, `2.5s`.
pub(crate) fn duration(ns: f64) -> String {
    if ns.round() < 1.0 {
        return "0s".into();
    }
    // A century, the longest that a model has.
    let ns = ns.min(3.15e18);
    const UNITS: [(f64, &str); 4] = [(1e9, "s"), (1e6, "ms"), (1e3, "us"), (1.0, "ns")];
    // A value that rounds to a thousand becomes one of the next unit.
    let (scale, unit) = UNITS
        .into_iter()
        .find(|(scale, _)| ns >= scale * 0.9995)
        .unwrap_or((1.0, "ns"));
    format!("{}{unit}", digits(ns / scale))
}

/// A number with three digits, without trailing zeros.
pub(crate) fn digits(number: f64) -> String {
    let number = number.clamp(-1e15, 1e15);
    let whole = number.abs().max(1e-12).log10().floor() as i32 + 1;
    let decimals = (3 - whole).clamp(0, 12) as usize;
    let text = format!("{number:.decimals$}");
    if text.contains('.') {
        text.trim_end_matches('0').trim_end_matches('.').to_owned()
    } else {
        text
    }
}

/// A ratio of 0 to 1 in per cent.
pub(crate) fn percent(ratio: f64) -> String {
    format!("{}%", digits(ratio.clamp(0.0, 1.0) * 100.0))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn durations_have_three_digits() {
        let shown = [0.2, 999.0, 999.9, 1234.0, 790_000.0, 2.5e9, 9.999e8, 1.2e12].map(duration);
        assert_eq!(
            shown,
            [
                "0s", "999ns", "1us", "1.23us", "790us", "2.5s", "1s", "1200s"
            ]
        );
    }
}
