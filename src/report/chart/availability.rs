//! Availability over time: the share of requests that succeeded, of those that ended in a window.

use super::cast::{Actor, cast, of_whom, remark};
use super::over_time::{self, per_window};
use super::picture::Picture;
use super::plot::{Axis, Curve, Kind, Plot, Rule, measure, values};
use super::traffic;
use crate::share;
use study::record::RunRecord;

pub(super) fn picture(record: &RunRecord) -> Option<Picture> {
    let actors = cast(record);
    let plots = vec![plot(record, &actors), traffic::strip(record, &actors)];
    over_time::column("availability", record, plots)
}

/// One curve for each of these workloads, with their objectives.
pub(crate) fn plot(record: &RunRecord, actors: &[Actor<'_>]) -> Plot {
    let curves = actors.iter().map(|actor| {
        let shares = share::availability(actor.series);
        let kind = match actor.named {
            true => Kind::Strong,
            false => Kind::Line,
        };
        match actors {
            [_] => Curve::of(measure::AVAILABILITY, kind, shares),
            _ => Curve::new(actor.name, actor.ink, kind, shares),
        }
    });
    let curves: Vec<Curve> = curves.collect();
    let rules = objectives(record, actors);
    let y = Axis::of_availability(values(&curves).chain(rules.iter().map(|rule| rule.y)));
    let title = format!("Availability {}", of_whom(actors));
    Plot {
        about: per_window("succeeded ÷ ended", record) + &remark(actors),
        rules,
        ..over_time::plot(&record.series, title, y, curves)
    }
}

/// The objectives of the workloads; equal targets are drawn once.
fn objectives(record: &RunRecord, actors: &[Actor<'_>]) -> Vec<Rule> {
    let of_them = |name: &str| actors.iter().any(|actor| actor.name == name);
    let mut targets: Vec<f64> = record
        .slo
        .iter()
        .filter(|o| o.objective == "availability" && of_them(&o.workload))
        .map(|o| o.target)
        .filter(|target| (0.0..=1.0).contains(target))
        .collect();
    targets.sort_by(f64::total_cmp);
    targets.dedup();
    let rule = |target| Rule::of("availability", target);
    targets.into_iter().map(rule).collect()
}
