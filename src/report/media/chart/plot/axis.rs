//! An axis: a range that includes all values, and round values to mark, with enough digits to distinguish them.
//! Positions on the page are computed elsewhere.

use super::ValueFormat;
use crate::chart::round::{
    availability_floor, decimals, log_ticks, multiples, round_log_range, round_step,
};
use crate::units::{count, milliseconds};
use study::Unit;

/// The axis is logarithmic if the largest value is at least this many times the smallest.
const WIDE: f64 = 30.0;
/// Steps between marks on an axis of time, in seconds.
const CLOCK: [f64; 14] = [
    5.0, 10.0, 15.0, 30.0, 60.0, 120.0, 300.0, 600.0, 900.0, 1800.0, 3600.0, 7200.0, 14400.0,
    86400.0,
];

/// An axis.
#[derive(Clone, PartialEq, Debug)]
pub struct Axis {
    /// The name of the quantity, if the chart's title does not say it.
    pub name: String,
    pub format: ValueFormat,
    pub low: f64,
    pub high: f64,
    pub log: bool,
    /// Whether the range stays when curves are hidden.
    pub fixed: bool,
    /// Marked values with their own labels; if empty, round values are marked.
    pub marks: Vec<(f64, String)>,
}

impl Axis {
    pub fn linear(format: ValueFormat, low: f64, high: f64) -> Self {
        Self {
            name: String::new(),
            format,
            low,
            high: if high > low { high } else { low + 1.0 },
            log: false,
            fixed: false,
            marks: Vec::new(),
        }
    }

    pub fn log(format: ValueFormat, low: f64, high: f64) -> Self {
        Self {
            log: true,
            ..Self::linear(format, low, high.max(low * 1.01))
        }
    }

    pub fn named(self, name: impl Into<String>) -> Self {
        Self {
            name: name.into(),
            ..self
        }
    }

    pub fn marked(self, marks: Vec<(f64, String)>) -> Self {
        Self { marks, ..self }
    }

    /// From zero to a round value above the largest.
    pub fn from_zero(format: ValueFormat, values: impl Iterator<Item = f64>) -> Self {
        let most = values.filter(|v| v.is_finite()).fold(0.0, f64::max);
        if most <= 0.0 {
            return Self::linear(format, 0.0, 1.0);
        }
        let step = round_step(most, 6.0);
        Self::linear(format, 0.0, (most / step * 0.999_999).ceil() * step)
    }

    /// An axis for milliseconds: from 0, or logarithmic if they differ by more than a factor of 30.
    pub fn of_latencies(values: impl Iterator<Item = f64>) -> Self {
        let known = values.filter(|v| v.is_finite() && *v > 0.0);
        let (low, high) = extent(known.map(plottable));
        if high > WIDE * low {
            let (low, high) = round_log_range(low, high);
            Self::log(ValueFormat::Milliseconds, low, high).named("latency, log scale")
        } else {
            Self::from_zero(ValueFormat::Milliseconds, std::iter::once(high)).named("latency")
        }
    }

    /// An axis for shares of success: from a round value below the least up to 100 %.
    pub fn of_availability(values: impl Iterator<Item = f64>) -> Self {
        let least = values.filter(|v| v.is_finite()).fold(1.0, f64::min);
        let floor = availability_floor(least);
        let name = if floor > 0.0 {
            format!("availability, from {}", crate::units::availability(floor))
        } else {
            "availability".to_owned()
        };
        // Leaves room for the full width of a line at 100 %.
        Self::linear(ValueFormat::Share, floor, 1.0 + (1.0 - floor) * 0.02).named(name)
    }

    /// An axis for any figure: from 0 if that leaves at most half of the axis empty, otherwise from a round
    /// value below the least.
    pub fn of(unit: Unit, values: impl Iterator<Item = f64>) -> Self {
        let known = values.filter(|v| v.is_finite() && v.abs() < 1e15);
        let (mut low, mut high) = extent(known);
        if unit == Unit::Milliseconds && low > 0.0 && high / low > WIDE {
            return Self::of_latencies([low, high].into_iter()).named("");
        }
        if low > high {
            (low, high) = (0.0, 1.0);
        }
        if low > 0.0 && low <= high / 2.0 {
            low = 0.0;
        }
        let shares = unit == Unit::Ratio;
        if high - low <= high.abs() * 1e-9 {
            // All values are the same: leave some space around them.
            let padding = if high == 0.0 { 1.0 } else { high.abs() * 0.1 };
            let whole = shares && (0.0..=1.0).contains(&high);
            high = (high + padding).min(if whole { 1.0 } else { f64::INFINITY });
            low = if low == 0.0 { 0.0 } else { low - padding };
        }
        let scale = if shares { 100.0 } else { 1.0 };
        let step = round_step((high - low) * scale, 5.0) / scale;
        let from = (low / step * 1.000_001).floor() * step;
        let to = (high / step * 0.999_999).ceil() * step;
        // A share does not exceed 1, but a mean of counts per count may.
        let to = if shares && high <= 1.0 {
            to.min(1.0)
        } else {
            to
        };
        Self::linear(unit.into(), if shares { from.max(0.0) } else { from }, to)
    }

    /// The axis of [`Self::of`], on the scale that the user has chosen, if any. A log scale needs them all above zero.
    pub fn of_scale(is_log: Option<bool>, unit: Unit, values: &[f64]) -> Self {
        let (low, high) = extent(values.iter().copied().filter(|value| value.is_finite()));
        let usual = Self::of(unit, values.iter().copied());
        match is_log {
            Some(true) if 0.0 < low && low <= high => {
                let (low, high) = round_log_range(low, high);
                Self::log(unit.into(), low, high)
            }
            Some(false) if usual.log => Self::from_zero(unit.into(), [high].into_iter()),
            _ => usual,
        }
    }

    /// Whether the range overlaps `from..=to`.
    pub fn meets(&self, from: f64, to: f64) -> bool {
        from < self.high && to > self.low || from == to && (self.low..=self.high).contains(&from)
    }

    /// The position of a value: 0 at the low end, 1 at the high end; values outside of the range are below 0 or
    /// above 1.
    pub fn share(&self, value: f64) -> f64 {
        if self.log {
            (value.max(self.low) / self.low).ln() / (self.high / self.low).ln()
        } else {
            (value - self.low) / (self.high - self.low)
        }
    }

    /// About `many` round values of the range, with their labels.
    pub fn ticks(&self, many: f64) -> Vec<(f64, String)> {
        if many < 1.0 {
            return Vec::new();
        }
        if !self.marks.is_empty() {
            let every = (self.marks.len() as f64 / many / 1.5).ceil().max(1.0) as usize;
            // Zero stays marked.
            let zero = self.marks.iter().position(|(value, _)| *value == 0.0);
            let marks = self.marks.iter().skip(zero.unwrap_or(0) % every);
            return marks.step_by(every).cloned().collect();
        }
        if self.log {
            let ticks = self.log_ticks(many).into_iter();
            return ticks.map(|tick| (tick, self.format.text(tick))).collect();
        }
        let range = self.high - self.low;
        let of_clock = match self.format {
            ValueFormat::Clock => range > 20.0,
            ValueFormat::Seconds => range > 120.0,
            _ => false,
        };
        if of_clock {
            let step = CLOCK.into_iter().find(|step| *step >= range / many);
            let ticks = multiples(self.low, self.high, step.unwrap_or(604_800.0)).into_iter();
            return ticks.map(|t| (t, self.moment(t))).collect();
        }
        let scale = self.scale();
        let step = round_step(range * scale.0, many);
        let ticks = multiples(self.low * scale.0, self.high * scale.0, step);
        // A single tick shows no scale. Rounding at most doubles a step, so four steps always give two ticks.
        if ticks.len() < 2 && (2.0..4.0).contains(&many) {
            return self.ticks(many + 1.0);
        }
        ticks
            .into_iter()
            .map(|tick| (tick / scale.0, digits(tick, step) + scale.1))
            .collect()
    }

    /// About `many` ticks whose labels are bare numbers, and the unit of these for the name of the axis.
    pub(crate) fn bare_ticks(&self, many: f64) -> (Vec<(f64, String)>, &'static str) {
        let (factor, unit) = self.scale();
        let values = Vec::from_iter(self.ticks(many).into_iter().map(|(value, _)| value));
        // Twelve digits drop the rounding errors of the factor.
        let number = |value: f64| format!("{:.11e}", value * factor).parse().unwrap_or(value) + 0.0;
        let unit = match self.format {
            ValueFormat::Rate => "req/s",
            _ => unit.trim_start(),
        };
        let ticks = values
            .into_iter()
            .map(|value| (value, number(value).to_string()));
        (ticks.collect(), unit)
    }

    /// A time as `2:30`, or a duration as `5 min`.
    fn moment(&self, s: f64) -> String {
        match s {
            _ if self.format == ValueFormat::Clock => self.format.text(s),
            0.0 => "0 s".to_owned(),
            _ if s % 3600.0 == 0.0 && s >= 7200.0 => format!("{} h", s / 3600.0),
            _ if s % 60.0 == 0.0 => format!("{} min", s / 60.0),
            _ => milliseconds(s * 1e3),
        }
    }

    /// The factor by which values are multiplied for their labels, and the unit.
    fn scale(&self) -> (f64, &'static str) {
        // Of values in a unit of this many milliseconds.
        let time = |ms: f64| match self.high * ms {
            top if top > 2000.0 => (ms / 1e3, " s"),
            top if top < 2.0 => (ms * 1e3, " µs"),
            _ => (ms, " ms"),
        };
        match self.format {
            ValueFormat::Share => (100.0, " %"),
            ValueFormat::Rate => (1.0, "/s"),
            ValueFormat::Count | ValueFormat::Quantile => (1.0, ""),
            ValueFormat::Clock => (1.0, " s"),
            ValueFormat::Milliseconds => time(1.0),
            ValueFormat::Seconds => time(1e3),
        }
    }

    fn log_ticks(&self, many: f64) -> Vec<f64> {
        let ticks = log_ticks(self.low, self.high);
        let decade = |v: &f64| (v.log10() - v.log10().round()).abs() < 1e-9;
        let decades: Vec<f64> = ticks.iter().copied().filter(decade).collect();
        let crowded = ticks.len() as f64 > 2.0 * many || self.format == ValueFormat::Quantile;
        if crowded && decades.len() > 1 {
            decades
        } else {
            ticks
        }
    }
}

/// The least and the largest value; infinity and minus infinity if there are none.
pub fn extent(values: impl Iterator<Item = f64>) -> (f64, f64) {
    let none = (f64::INFINITY, f64::NEG_INFINITY);
    values.fold(none, |(low, high), v| (low.min(v), high.max(v)))
}

/// Limits a latency to between a nanosecond and thirty years: other values would stretch the axis until nothing
/// else is visible.
pub fn plottable(ms: f64) -> f64 {
    ms.clamp(1e-6, 1e12)
}

/// A multiple of a step, with enough digits to distinguish it from the next one, and separators for thousands.
fn digits(tick: f64, step: f64) -> String {
    let places = decimals(step);
    if places == 0 && (1e4..1e15).contains(&tick.abs()) {
        let sign = if tick < 0.0 { "-" } else { "" };
        return sign.to_owned() + &count(tick.abs().round() as u64);
    }
    // Avoids `-0`.
    let tick = if tick.abs() < step * 1e-6 { 0.0 } else { tick };
    if tick.abs() < 1e15 {
        format!("{tick:.places$}")
    } else {
        format!("{tick:.2e}")
    }
}
