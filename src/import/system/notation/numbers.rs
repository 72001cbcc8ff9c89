//! Numbers as the model language writes them.

/// A duration with three digits: `1.23ms`, `790us`, `2.5s`.
pub fn duration(ns: f64) -> String {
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
pub fn digits(number: f64) -> String {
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
pub fn percent(ratio: f64) -> String {
    format!("{}%", digits(ratio.clamp(0.0, 1.0) * 100.0))
}
