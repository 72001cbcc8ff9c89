//! An axis: a range that includes all values, and round values to mark, with enough digits to distinguish them.
//! Positions on the page are computed elsewhere.

use super::ValueFormat;
use crate::media::chart::round::{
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
pub(crate) struct Axis {
    /// The name of the quantity, if the chart's title does not say it.
    pub(crate) name: String,
    pub(crate) format: ValueFormat,
    pub(crate) low: f64,
    pub(crate) high: f64,
    pub(crate) log: bool,
    /// Whether the range stays when curves are hidden.
    pub(crate) fixed: bool,
    /// Marked values with their own labels; if empty, round values are marked.
    pub(crate) marks: Vec<(f64, String)>,
}

impl Axis {
    pub(crate) fn linear(format: ValueFormat, low: f64, high: f64) -> Self {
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

    pub(crate) fn log(format: ValueFormat, low: f64, high: f64) -> Self {
        Self {
            log: true,
            ..Self::linear(format, low, high.max(low * 1.01))
        }
    }

    pub(crate) fn named(self, name: impl Into<String>) -> Self {
        Self {
            name: name.into(),
            ..self
        }
    }

    pub(crate) fn marked(self, marks: Vec<(f64, String)>) -> Self {
        Self { marks, ..self }
    }

    /// From zero to a round value above the largest.
    pub(crate) fn from_zero(format: ValueFormat, values: impl Iterator<Item = f64>) -> Self {
        let most = values.filter(|v| v.is_finite()).fold(0.0, f64::max);
        if most <= 0.0 {
            return Self::linear(format, 0.0, 1.0);
        }
        let step = round_step(most, 6.0);
        Self::linear(format, 0.0, (most / step * 0.999_999).ceil() * step)
    }

    /// An axis for milliseconds: from 0, or logarithmic if they differ by more than a factor of 30.
    pub(crate) fn of_latencies(values: impl Iterator<Item = f64>) -> Self {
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
    pub(crate) fn of_availability(values: impl Iterator<Item = f64>) -> Self {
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
    pub(crate) fn of(unit: Unit, values: impl Iterator<Item = f64>) -> Self {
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
    pub(crate) fn of_scale(is_log: Option<bool>, unit: Unit, values: &[f64]) -> Self {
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
    pub(crate) fn meets(&self, from: f64, to: f64) -> bool {
        from < self.high && to > self.low || from == to && (self.low..=self.high).contains(&from)
    }

    /// The position of a value: 0 at the low end, 1 at the high end; values outside of the range are below 0 or
    /// above 1.
    pub(crate) fn share(&self, value: f64) -> f64 {
        if self.log {
            (value.max(self.low) / self.low).ln() / (self.high / self.low).ln()
        } else {
            (value - self.low) / (self.high - self.low)
        }
    }

    /// About `many` round values of the range, with their labels.
    pub(crate) fn ticks(&self, many: f64) -> Vec<(f64, String)> {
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
pub(crate) fn extent(values: impl Iterator<Item = f64>) -> (f64, f64) {
    let none = (f64::INFINITY, f64::NEG_INFINITY);
    values.fold(none, |(low, high), v| (low.min(v), high.max(v)))
}

/// Limits a latency to between a nanosecond and thirty years: other values would stretch the axis until nothing
/// else is visible.
pub(crate) fn plottable(ms: f64) -> f64 {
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

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    fn texts(axis: &Axis, many: f64) -> Vec<String> {
        axis.ticks(many).into_iter().map(|tick| tick.1).collect()
    }

    #[test]
    fn ticks_of_time_are_of_the_clock_and_those_of_latency_lead_with_one() {
        let time = Axis::linear(ValueFormat::Clock, 0.0, 480.0);
        assert_eq!(texts(&time, 8.0)[..3], ["0:00", "1:00", "2:00"]);
        let short = Axis::linear(ValueFormat::Clock, 0.0, 4.0);
        assert_eq!(texts(&short, 4.0), ["0 s", "1 s", "2 s", "3 s", "4 s"]);
        let age = Axis::linear(ValueFormat::Seconds, 0.0, 480.0);
        assert_eq!(texts(&age, 8.0)[..3], ["0 s", "1 min", "2 min"]);
        let latency = Axis::log(ValueFormat::Milliseconds, 3.0, 4000.0);
        assert_eq!(texts(&latency, 4.0), ["10 ms", "100 ms", "1 s"]);
    }

    #[test]
    fn shares_are_linear_or_logarithmic() {
        let linear = Axis::linear(ValueFormat::Count, 0.0, 10.0);
        assert_eq!(linear.share(2.5), 0.25);
        assert!(linear.meets(-5.0, 0.1) && linear.meets(9.0, 20.0) && linear.meets(3.0, 3.0));
        assert!(!linear.meets(-5.0, 0.0) && !linear.meets(10.0, 12.0) && !linear.meets(11.0, 11.0));
        let log = Axis::log(ValueFormat::Count, 1.0, 100.0);
        assert!((log.share(10.0) - 0.5).abs() < 1e-9);
        assert_eq!(log.share(0.0), 0.0);
    }

    #[test]
    fn neighbouring_ticks_never_read_the_same() {
        let shares = Axis::of_availability([0.999_2, 0.999_9].into_iter());
        // Steps of 0.025.
        assert_eq!(texts(&shares, 5.0)[..2], ["99.900 %", "99.925 %"]);
        let rates = Axis::linear(ValueFormat::Rate, 10_500.0, 10_560.0);
        assert_eq!(
            texts(&rates, 3.0),
            ["10,500/s", "10,520/s", "10,540/s", "10,560/s"]
        );
        for (low, high) in [(0.0, 1e-5), (99.0, 99.01), (0.0, 3e9), (1234.0, 1239.0)] {
            for format in [
                ValueFormat::Count,
                ValueFormat::Rate,
                ValueFormat::Share,
                ValueFormat::Milliseconds,
            ] {
                let mut all = texts(&Axis::linear(format, low, high), 5.0);
                let before = all.len();
                all.dedup();
                assert_eq!(all.len(), before, "{format:?} {low} {high}: {all:?}");
            }
        }
    }

    #[test]
    fn a_narrow_axis_has_more_than_one_tick() {
        let shares = Axis::linear(ValueFormat::Share, 0.5, 0.75);
        assert_eq!(texts(&shares, 2.0), ["50 %", "60 %", "70 %"]);
    }

    #[test]
    fn the_range_holds_all_values() {
        let axis = Axis::from_zero(ValueFormat::Rate, [3.0, 205.0, f64::NAN].into_iter());
        assert_eq!((axis.low, axis.high), (0.0, 250.0));
        let narrow = Axis::of_latencies([40.0, 90.0].into_iter());
        assert!(!narrow.log && narrow.high >= 90.0);
        let wide = Axis::of_latencies([3.0, 1900.0].into_iter());
        assert_eq!((wide.low, wide.high, wide.log), (2.0, 2000.0, true));
        assert_eq!(
            Axis::from_zero(ValueFormat::Count, std::iter::empty()).high,
            1.0
        );
    }

    #[test]
    fn an_axis_begins_at_zero_unless_that_wastes_it() {
        let of = |unit, values: &[f64]| {
            let axis = Axis::of(unit, values.iter().copied());
            (axis.low, axis.high)
        };
        assert_eq!(of(Unit::Count, &[3.0, 10.0]), (0.0, 10.0));
        assert_eq!(of(Unit::Count, &[96.0, 100.0]), (96.0, 100.0));
        assert_eq!(of(Unit::Count, &[]), (0.0, 1.0));
        assert_eq!(of(Unit::Count, &[0.0, 0.0]), (0.0, 1.0));
        let shares = Axis::of(Unit::Ratio, [0.93, 1.0].into_iter());
        assert_eq!(texts(&shares, 5.0).last().unwrap(), "100 %");
        assert!(Axis::of(Unit::Milliseconds, [1.0, 900.0].into_iter()).log);
    }

    proptest! {
        #[test]
        fn every_value_is_on_its_axis(values in proptest::collection::vec(-1e12f64..1e12, 1..9)) {
            for unit in [Unit::Count, Unit::PerSecond] {
                let axis = Axis::of(unit, values.iter().copied());
                let slack = (axis.high - axis.low) * 1e-3;
                prop_assert!(axis.low < axis.high);
                for value in &values {
                    prop_assert!((axis.low - slack..=axis.high + slack).contains(value));
                }
                prop_assert!((1..=14).contains(&axis.ticks(5.0).len()));
                prop_assert!(axis.ticks(2.0).len() >= 2);
            }
        }
    }
}
