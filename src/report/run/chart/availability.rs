//! Availability over time: the share of requests that succeeded, of those that ended in a window.

use super::over_time::{self, per_window};
use super::traffic;
use super::workloads::{ColoredWorkload, colored_workloads, remark, title_suffix};
use crate::run::availability;
use itertools::Itertools;
use media::chart::picture::Picture;
use media::chart::plot::{Axis, Curve, Plot, Rule, measure, values};
use sorted::Ordered;
use study::record::RunRecord;

pub(super) fn picture(record: &RunRecord) -> Option<Picture> {
    let workloads = colored_workloads(record);
    let plots = vec![plot(record, &workloads), traffic::strip(record, &workloads)];
    over_time::column("availability", record, plots)
}

/// One curve for each of these workloads, with their objectives.
pub(crate) fn plot(record: &RunRecord, workloads: &[ColoredWorkload<'_>]) -> Plot {
    let curves = workloads.iter().map(|colored| {
        let shares = availability::by_window(colored.series);
        let kind = colored.kind();
        match workloads {
            [_] => Curve::of(measure::AVAILABILITY, kind, shares),
            _ => Curve::new(colored.name, colored.color, kind, shares),
        }
    });
    let curves: Vec<Curve> = curves.collect();
    let rules = objectives(record, workloads);
    let y = Axis::of_availability(values(&curves).chain(rules.iter().map(|rule| rule.y)));
    let title = format!("Availability {}", title_suffix(workloads));
    Plot {
        about: per_window("succeeded ÷ ended", record) + &remark(workloads),
        rules,
        ..over_time::plot(&record.series, title, y, curves)
    }
}

/// The objectives of the workloads; equal targets are drawn once.
fn objectives(record: &RunRecord, workloads: &[ColoredWorkload<'_>]) -> Vec<Rule> {
    let of_them = |name: &str| workloads.iter().any(|colored| colored.name == name);
    let own = record.slo.iter().filter(|it| of_them(&it.workload));
    let targets = own.filter(|it| it.is_least()).map(|it| it.target);
    let targets = targets.filter(|target| (0.0..=1.0).contains(target));
    let rule = |target| Rule::of("availability", target);
    targets
        .ordered_by(f64::total_cmp)
        .dedup()
        .map(rule)
        .collect()
}
