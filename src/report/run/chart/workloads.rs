//! Which workloads a chart names, and their colours. They are the same in every chart of a run.

use crate::run::text::verdict::missed;
use media::chart::plot::{Color, CurveKind};
use sorted::Order;
use std::collections::BTreeSet;
use study::record::{RunRecord, WorkloadSeries};

/// A workload on the charts.
pub struct ColoredWorkload<'a> {
    pub(crate) name: &'a str,
    pub(crate) series: &'a WorkloadSeries,
    pub(crate) color: Color,
    /// Whether it has a colour and a label of its own.
    pub(crate) named: bool,
}

impl ColoredWorkload<'_> {
    /// How its main curve is drawn.
    pub(super) fn kind(&self) -> CurveKind {
        if self.named {
            CurveKind::Strong
        } else {
            CurveKind::Line
        }
    }
}

/// The names of the workloads: first those that miss an objective, then by least availability, then by the longest p99.
pub(crate) fn worst_first<'a>(
    record: &RunRecord,
    names: impl Iterator<Item = &'a String>,
) -> Vec<&'a String> {
    let mut names = Vec::from_iter(names);
    let missing = BTreeSet::from_iter(missed(record).map(|of| &of.workload));
    let badness = |name: &String| {
        let workload = record.workloads.get(name);
        let availability = workload.and_then(|w| w.mean("availability"));
        let p99 = workload.and_then(|w| w.mean("latency_ms.p99"));
        (
            !missing.contains(name),
            availability.unwrap_or(1.0),
            -p99.unwrap_or(0.0),
        )
    };
    names.order_by(|a, b| {
        let (a, b) = (badness(a), badness(b));
        (a.0.cmp(&b.0))
            .then(a.1.total_cmp(&b.1))
            .then(a.2.total_cmp(&b.2))
    });
    names
}

/// All workloads, those without a name first, so that the others are drawn over them. If there are more workloads than
/// colours, the worst get a colour.
pub fn colored_workloads(record: &RunRecord) -> Vec<ColoredWorkload<'_>> {
    let mut chosen = worst_first(record, record.series.workloads.keys());
    chosen.truncate(Color::OWN.len());
    chosen.order();
    let workloads = record.series.workloads.iter();
    let workloads = workloads.map(|(name, series)| ColoredWorkload {
        name,
        series,
        color: Color::among(&chosen, name),
        named: chosen.contains(&name),
    });
    let mut workloads: Vec<ColoredWorkload<'_>> = workloads.collect();
    workloads.order_by_key(|colored| colored.named);
    workloads
}

/// `of shoppers`, `of admins and shoppers`, `of 12 workloads`.
pub(crate) fn title_suffix(workloads: &[ColoredWorkload<'_>]) -> String {
    match workloads {
        [] => "of no workload".into(),
        [one] => format!("of {}", one.name),
        [one, two] => format!("of {} and {}", one.name, two.name),
        many => format!("of {} workloads", many.len()),
    }
}

/// The addition to the subtitle if some workloads are not named.
pub(crate) fn remark(workloads: &[ColoredWorkload<'_>]) -> String {
    let rest = workloads.iter().filter(|colored| !colored.named).count();
    match rest {
        0 => String::new(),
        n => format!(
            " · the {} worst are named, {n} more in grey",
            workloads.len() - n
        ),
    }
}
