//! A paired difference, in the unit that suits its size and with the digits that its interval supports.

use study::Unit;

/// A difference as people write it: `0.31 ± 0.04` `points`.
pub struct Amount {
    /// Both rounded to the precision of the half-width, in the unit below.
    difference: String,
    half: Option<String>,
    pub(crate) unit: &'static str,
}

/// The factor from a record's unit to the one that suits a difference of this size, and that unit's name.
pub fn scale(unit: Unit, size: f64) -> (f64, &'static str) {
    match unit {
        Unit::Ratio => (100.0, "points"),
        Unit::PerSecond => (1.0, "/s"),
        Unit::Count => (1.0, ""),
        Unit::Milliseconds if size >= 1000.0 => (1e-3, "s"),
        Unit::Milliseconds if size > 0.0 && size < 0.1 => (1e3, "µs"),
        Unit::Milliseconds => (1.0, "ms"),
    }
}

impl Amount {
    /// An amount from a difference and its half-width.
    pub fn of(unit: Unit, difference: f64, half: Option<f64>) -> Self {
        let half = half.filter(|half| half.is_finite());
        let (scale, unit) = scale(unit, difference.abs().max(half.unwrap_or(0.0)));
        let difference = difference * scale;
        let half = half.map(|half| half * scale);
        let places = match half.filter(|half| *half > 0.0) {
            Some(half) => decimals(half, difference.abs() < 2.0 * half),
            None => decimals(difference / 10.0, false),
        };
        let rounded = format!("{difference:.places$}");

        Self {
            // A difference that is rounded to zero has no direction.
            difference: if is_zero(&rounded) {
                rounded.trim_start_matches('-').to_owned()
            } else {
                rounded
            },
            half: half.map(|half| format!("{half:.places$}")),
            unit,
        }
    }

    /// `0.31 ± 0.04 points`, without a sign, for sentences that state the direction.
    pub fn size(&self) -> String {
        let size = self.difference.trim_start_matches('-');
        self.with_unit(size)
    }

    /// `+0.31 ± 0.04 points`.
    pub fn signed(&self) -> String {
        if self.difference.starts_with('-') || is_zero(&self.difference) {
            self.with_unit(&self.difference)
        } else {
            format!("+{}", self.size())
        }
    }

    fn with_unit(&self, number: &str) -> String {
        let half = self.half.as_ref();
        let half = half.map_or_else(String::new, |half| format!(" ± {half}"));
        with_unit(&format!("{number}{half}"), self.unit)
    }
}

fn is_zero(number: &str) -> bool {
    number.chars().all(|letter| "-0.".contains(letter))
}

/// `3 ms`, `3/s`.
pub fn with_unit(number: &str, unit: &str) -> String {
    let gap = if matches!(unit, "" | "/s") { "" } else { " " };
    format!("{number}{gap}{unit}")
}

/// The number of decimals that shows one digit of a half-width; two digits if the first is 1 or 2, or if `close`
/// is set: a digit then decides on which side of zero the interval ends.
fn decimals(half: f64, close: bool) -> usize {
    let half = half.abs();
    if half == 0.0 {
        return 0;
    }
    let magnitude = half.log10().floor();
    let lead = half / 10f64.powf(magnitude);
    let digits = if lead < 2.95 || close { 1.0 } else { 0.0 };
    (digits - magnitude).clamp(0.0, 6.0) as usize
}
