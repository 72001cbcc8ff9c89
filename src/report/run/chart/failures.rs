//! What failed, and why: failures a second by kind, stacked, above the attempts per call, which show the load
//! that retries add.

use super::over_time::{self, per_window};
use super::workloads::{ColoredWorkload, colored_workloads, title_suffix};
use super::{retries, traffic};
use media::chart::picture::Picture;
use media::chart::plot::{
    Axis, Color, Curve, CurveKind, Plot, ValueFormat, add, highest, measure, stacked,
};
use sorted::Order;
use std::collections::BTreeMap;
use study::record::{RunRecord, WorkloadSeries};

/// `None` if nothing failed.
pub(super) fn picture(record: &RunRecord) -> Option<Picture> {
    let workloads = colored_workloads(record);
    let mut plots = vec![plot(record, &workloads)?];
    plots.extend(retries::plot(record));
    plots.push(traffic::strip(record, &workloads));
    over_time::column("failures", record, plots)
}

/// Failures of these workloads by kind, the most frequent at the bottom; `None` if nothing failed.
pub(crate) fn plot(record: &RunRecord, workloads: &[ColoredWorkload<'_>]) -> Option<Plot> {
    let curves = by_kind(workloads.iter().map(|colored| colored.series));
    if curves.is_empty() {
        return None;
    }
    let y = Axis::from_zero(ValueFormat::Rate, stacked(&curves).into_iter());
    let y = y.named("failures per second");
    let title = format!("Failures {}", title_suffix(workloads));
    let about = per_window("by kind, with each kind's share of the total,", record);
    Some(over_time::plot(&record.series, title, y, curves).about(about))
}

/// The most frequent kind first, which is at the bottom of the stack; each with its share of all failures.
pub fn by_kind<'a>(workloads: impl Iterator<Item = &'a WorkloadSeries>) -> Vec<Curve> {
    let mut failed: BTreeMap<&str, Vec<f64>> = BTreeMap::new();
    for (kind, rates) in workloads.flat_map(|workload| &workload.failed) {
        add(failed.entry(kind).or_default(), rates);
    }
    let count = |rates: &[f64]| -> f64 { rates.iter().filter(|v| v.is_finite()).sum() };
    let total: f64 = failed.values().map(|rates| count(rates)).sum();
    let failed = failed.into_iter().filter(|(_, rates)| highest(rates) > 0.0);
    let mut kinds: Vec<(f64, &str, Vec<f64>)> = failed
        .map(|(kind, rates)| (count(&rates) / total, kind, rates))
        .collect();
    kinds.order_by(|a, b| b.0.total_cmp(&a.0).then(a.1.cmp(b.1)));
    let curves = kinds.into_iter().map(|(share, kind, rates)| {
        let color = measure::failure(kind).map_or(Color::Grey, |known| known.color);
        let name = match share {
            share if share < 0.01 => format!("{kind} < 1 %"),
            share => format!("{kind} {:.0} %", share * 100.0),
        };
        Curve::new(name, color, CurveKind::Stack, rates)
    });
    curves.collect()
}
