//! The anatomy of an outage: for each service how busy it was, how many requests waited, how many of the calls to
//! it failed and which breakers were open, as strips above each other on one time axis.

use super::graph::{Graph, Part, crossings};
use super::over_time::{self, per_window};
use media::chart::picture::{Body, Group, Picture, Strips};
use media::chart::plot::{Curve, CurveKind, FAILING, Measure, Plot, highest, mean, measure};
use media::units::only_if;
use sorted::Ordered;
use std::collections::BTreeMap;
use study::record::{RunRecord, Series, ServiceSeries};
use study::{Column, SATURATED, Scope, column, utilized_resource};

/// A service is full if at least this share of its workers is busy over a whole window.
const FULL: f64 = 0.8;
/// Calls must fail in so many windows in a row for an outage. In a single short one, one failure is a large share.
const OUTAGE_WINDOWS: usize = 3;
/// The largest number of workloads above the services.
const MAX_WORKLOADS: usize = 2;

/// `None` if no service did anything.
pub(super) fn picture(record: &RunRecord) -> Option<Picture> {
    let graph = Graph::of(record);
    let groups = groups(record, &graph)?;
    let mut spells = graph
        .parts
        .iter()
        .flat_map(|part| crossings(&part.failing, FAILING, 0));
    let title = if spells.any(|(start, end)| end - start >= OUTAGE_WINDOWS) {
        "Anatomy of an outage"
    } else {
        "Services over time"
    };
    let strips = groups.iter().flat_map(|group| &group.strips);
    let wasted = strips
        .flat_map(|strip| &strip.curves)
        .any(|c| c.color == measure::WASTED.color);
    let dark = only_if(wasted, " · dark: work for callers that had given up");
    let (about, arrows) = (per_window("", record) + dark, Vec::new());
    let body = Body::Strips(Strips { groups, arrows });
    Some(Picture::new("anatomy", title, &about, body).with_source(&record.model))
}

/// A service or a workload, and how badly it was hit.
type Ranked = (Group, f64);

/// The workloads first, then the services; each with the worst hit first. `None` without a service.
pub fn groups(record: &RunRecord, graph: &Graph<'_>) -> Option<Vec<Group>> {
    let failing = graph.parts.iter().map(|part| highest(&part.failing));
    // All strips have the scale of the worst.
    let most = failing.fold(0.01, f64::max);
    let series = &record.series;
    let workloads = graph.parts.iter().filter(|part| part.is_workload);
    let workloads = workloads.filter_map(|part| {
        let group = Group {
            name: part.name.to_owned(),
            is_quiet: false,
            strips: vec![failures(series, &part.failing, most)?],
        };
        Some((group, mean(&part.failing)))
    });
    let parts = graph.parts.iter().filter(|part| !part.is_workload);
    let parts = BTreeMap::from_iter(parts.map(|part| (part.name, part)));
    let services = series.services.iter().map(|(name, service)| {
        let part = parts.get(name.as_str()).copied();
        of_service(record, name, service, part, most)
    });
    let order = |a: &Ranked, b: &Ranked| a.0.is_quiet.cmp(&b.0.is_quiet).then(b.1.total_cmp(&a.1));
    let services = services.filter(|(service, _)| !service.strips.is_empty());
    let services = Some(services.ordered_by(order)).filter(|all| all.len() > 0)?;
    let workloads = workloads.ordered_by(order).take(MAX_WORKLOADS);
    Some(workloads.chain(services).map(|(group, _)| group).collect())
}

fn of_service(
    record: &RunRecord,
    name: &str,
    service: &ServiceSeries,
    part: Option<&Part<'_>>,
    most_failing: f64,
) -> Ranked {
    let (series, busy) = (&record.series, highest(&service.utilization));
    let queue = highest(&service.queue_length);
    let strip = |what, values: &[f64], most| strip(series, what, values, most);
    let mut strips = Vec::new();
    if busy >= 0.01 {
        let what = match utilized_resource(record, name) {
            Some("cores") => measure::BUSY_CORES,
            _ => measure::BUSY,
        };
        let mut plot = strip(what, &service.utilization, busy.max(1.0));
        if highest(&service.wasted) >= 0.01 {
            let wasted = Curve::of(measure::WASTED, CurveKind::Area, service.wasted.clone());
            plot.curves.push(wasted);
        }
        strips.push(plot);
    }
    // Workers that wait are in use without being busy, and may run out first.
    let in_use = column(record, (Scope::Service, name), Column::InUse);
    if highest(&in_use) >= SATURATED && busy < SATURATED {
        strips.push(strip(measure::IN_USE, &in_use, highest(&in_use).max(1.0)));
    }
    let healthy = strips.len();
    // A queue of less than one request on average over a window is left out.
    if queue >= 1.0 {
        strips.push(strip(measure::WAITING, &service.queue_length, queue));
    }
    let failing = part.map_or(&[][..], |part| &part.failing);
    strips.extend(failures(series, failing, most_failing));
    let masked = part.map_or(&[][..], |part| &part.masked);
    if highest(masked) > 0.0 {
        strips.push(strip(measure::MASKED, masked, 1.0));
    }
    let open = part.map_or(&[][..], |part| &part.open);
    if highest(open) > 0.0 {
        strips.push(strip(measure::BREAKERS_OPEN, open, highest(open).max(1.0)));
    }
    let is_quiet = busy < FULL && strips.len() == healthy;
    let instances = highest(&service.instances);
    if service.instances.iter().any(|count| *count < instances) {
        strips.push(strip(measure::INSTANCES, &service.instances, instances));
    }
    let full = service.utilization.iter().filter(|busy| **busy > 0.95);
    let full = full.count() as f64 / service.utilization.len().max(1) as f64;
    let load = mean(&service.utilization) * 0.2 + mean(&service.wasted) + full;
    let group = Group {
        name: name.to_owned(),
        is_quiet,
        strips,
    };
    (group, mean(failing) * 2.0 + load)
}

/// `None` if less than one in a thousand failed.
fn failures(series: &Series, failing: &[f64], most: f64) -> Option<Plot> {
    let any = highest(failing) >= 0.001;
    any.then(|| strip(series, measure::CALLS_FAILING, failing, most))
}

/// A figure over time, with its mean and its peak: the mean alone hides short peaks, the peak does not show how
/// long it lasted.
fn strip(series: &Series, what: Measure, values: &[f64], most: f64) -> Plot {
    let [mean, peak] = [mean(values), highest(values)].map(|value| what.format.text(value));
    over_time::strip(series, what, values, most).about(format!("mean {mean}, at most {peak}"))
}
