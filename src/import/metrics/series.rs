//! One series: its labels, and what it has counted between any two times.

use super::families::{OF_ERROR, OF_FAILURE, OF_GRPC_STATUS, OF_HTTP_STATUS};
use sorted::Order;
use std::collections::BTreeMap;
use std::rc::Rc;
use system::notation::{Words, median, status};

pub(super) type Labels = BTreeMap<String, String>;
/// From when to when, in seconds.
pub(super) type Period = (f64, f64);

pub(super) const ALWAYS: Period = (f64::MIN, f64::MAX);

/// The most seconds that a recording may last.
pub(super) const LONGEST: f64 = 5.0 * 365.0 * 86_400.0;
/// For how many seconds a rate holds that was asked for one moment.
const MOMENT: f64 = 60.0;

/// What the values of a series are.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) enum Form {
    /// A total since its process has started.
    Counter,
    /// Per second, in the time before each value.
    Rate,
    Gauge,
}

pub(super) struct Series {
    pub(super) labels: Labels,
    /// The first file that has it.
    pub(super) file: Rc<str>,
    pub(super) form: Form,
    /// Seconds and values, in the order of time. But for a gauge, a value is the total since the first.
    pub(super) points: Vec<(f64, f64)>,
    /// The usual seconds between two points.
    pub(super) spacing: f64,
    /// The seconds for which a rate has no value.
    pub(super) missing: f64,
}

impl Series {
    pub(super) fn new(
        labels: Labels,
        file: Rc<str>,
        form: Form,
        mut points: Vec<(f64, f64)>,
    ) -> Self {
        // Tables may begin with the newest row.
        points.order_by(|(a, _), (b, _)| a.total_cmp(b));
        points.dedup_by(|(a, _), (b, _)| a == b);
        let mut gaps = Vec::from_iter(points.windows(2).map(|pair| pair[1].0 - pair[0].0));
        gaps.order_by(f64::total_cmp);
        let spacing = gaps
            .get(gaps.len().saturating_sub(1) / 2)
            .copied()
            .unwrap_or(MOMENT);
        let mut series = Self {
            labels,
            file,
            form,
            points,
            spacing,
            missing: 0.0,
        };
        match form {
            Form::Counter => series.remove_resets(),
            Form::Rate => {
                let regular = gaps
                    .iter()
                    .filter(|gap| (**gap / spacing - 1.0).abs() < 0.1)
                    .count();
                series.add_up(regular >= 3 && 2 * regular > gaps.len());
            }
            Form::Gauge => {}
        }
        series
    }

    /// A counter that falls has begun at zero again.
    fn remove_resets(&mut self) {
        let (mut total, mut before) = (0.0, 0.0);
        for (_, value) in &mut self.points {
            total += if *value < before {
                *value
            } else {
                *value - before
            };
            before = std::mem::replace(value, total);
        }
    }

    /// Turns rates into totals. Each holds until the next; but if they `are_regular`, nothing happens where some are absent.
    fn add_up(&mut self, are_regular: bool) {
        let rates = std::mem::take(&mut self.points);
        let (mut total, spacing) = (0.0, self.spacing);
        let ends = rates.iter().skip(1).map(|(at, _)| Some(*at)).chain([None]);
        self.points.reserve_exact(rates.len() + 1);
        for (&(at, rate), next) in rates.iter().zip(ends) {
            if self
                .points
                .last()
                .is_none_or(|(last, _)| *last < at - spacing)
            {
                self.points.push((at - spacing, total));
            }
            let end = next.filter(|next| !are_regular || next - at < 2.5 * spacing);
            let end = end.unwrap_or(at + spacing);
            self.missing += next.map_or(0.0, |next| next - end);
            total += rate * (end - at);
            self.points.push((end - spacing, total));
        }
    }

    /// From its first point to its last.
    pub(super) fn span(&self) -> Period {
        let time = |point: Option<&(f64, f64)>| point.map_or(0.0, |(at, _)| *at);
        (time(self.points.first()), time(self.points.last()))
    }

    /// The total at a time, which grows evenly between two points.
    fn total_at(&self, time: f64) -> f64 {
        let next = self.points.partition_point(|(at, _)| *at <= time);
        let (from, before) = self.points[next.saturating_sub(1)];
        match self.points.get(next) {
            Some((to, after)) if next > 0 => {
                before + (after - before) * (time - from) / (to - from)
            }
            _ => before,
        }
    }

    pub(super) fn increase(&self, (from, to): Period) -> f64 {
        self.total_at(to) - self.total_at(from)
    }

    pub(super) fn highest_rate(&self) -> f64 {
        let rates = self
            .points
            .windows(2)
            .map(|pair| (pair[1].1 - pair[0].1) / (pair[1].0 - pair[0].0));
        rates.fold(0.0, f64::max)
    }

    /// The median of a gauge.
    pub(super) fn usual(&self) -> f64 {
        median(self.points.iter().map(|(_, value)| *value).collect()).expect("it has a point")
    }

    pub(super) fn label(&self, name: &str) -> Option<&str> {
        // Istio writes these for what is outside of the mesh.
        let value = self.labels.get(name).map(String::as_str);
        value.filter(|value| {
            !value.eq_ignore_ascii_case("unknown")
                && !matches!(*value, "PassthroughCluster" | "BlackHoleCluster")
        })
    }

    /// The values of those of these labels that it has.
    pub(super) fn values(&self, labels: Words) -> impl Iterator<Item = &str> {
        labels.iter().filter_map(|label| self.label(label))
    }

    /// Whether it counts requests that have failed through no fault of their sender.
    pub(super) fn is_of_failures(&self) -> bool {
        let has = |(label, values): &(&str, Words)| {
            self.labels.get(*label).is_some_and(|it| values.has(it))
        };
        let http = self.http_status();
        // Istio writes 0 if no answer came.
        let is_marked =
            http == Some(0) || self.labels.contains_key(OF_ERROR) || OF_FAILURE.iter().any(has);
        status::is_failure(http, self.rpc_status(), is_marked)
    }

    pub(super) fn http_status(&self) -> Option<u32> {
        (self.values(OF_HTTP_STATUS)).find_map(|code| code.replace("xx", "00").parse().ok())
    }

    pub(super) fn rpc_status(&self) -> Option<&str> {
        OF_GRPC_STATUS
            .iter()
            .find_map(|label| self.labels.get(label).map(String::as_str))
    }
}

/// What some series have counted in some periods.
pub(super) fn total<'a>(all: impl IntoIterator<Item = &'a Series>, periods: &[Period]) -> f64 {
    let of = |series: &Series| {
        periods
            .iter()
            .map(|period| series.increase(*period))
            .sum::<f64>()
    };
    all.into_iter().map(of).sum()
}

/// What some series have counted per second, from the first of their points to the last.
pub(super) fn rate(all: &[&Series]) -> f64 {
    let whole = [extent(all.iter().map(|series| series.span()))];
    let rate = total(all.iter().copied(), &whole) / seconds(&whole);
    if rate > 0.0 && rate.is_finite() {
        rate
    } else {
        0.0
    }
}

/// What some series have counted in each period.
pub(super) fn in_each(all: &[&Series], periods: &[Period]) -> Vec<f64> {
    Vec::from_iter(
        periods
            .iter()
            .map(|period| total(all.iter().copied(), &[*period])),
    )
}

pub(super) fn seconds(periods: &[Period]) -> f64 {
    periods.iter().map(|(from, to)| to - from).sum()
}

/// From the first start to the last end.
pub(super) fn extent(periods: impl Iterator<Item = Period>) -> Period {
    periods.fold((f64::MAX, f64::MIN), |a, b| (a.0.min(b.0), a.1.max(b.1)))
}
