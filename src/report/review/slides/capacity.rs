//! What limits the capacity: the utilization of each service, the SLO that is missed first, and the call graph.

use super::{Cell, Column, Content, Row, Slide};
use crate::review::limit::Limit;
use crate::review::words::{self, load, resource, whole_percent};
use crate::review::{bottlenecks, costs, dates};
use itertools::{Itertools, chain};
use media::chart::picture::Body;
use media::chart::plot::{Band, Color, Shade, ValueFormat};
use media::style::Tone;
use media::units::{objective_name, only_if, plural, target};
use media::words::capital;
use study::objectives::{Objective, Verdict};
use study::review::{Case, Headroom, Review};
use study::{MetricKey, Unit};

/// From this utilization on, queueing delay rises steeply.
const HIGH_UTILIZATION: f64 = 0.7;
/// A capacity is accurate to about this share.
const CAPACITY_ERROR_SHARE: f64 = 0.05;

fn utilized(share: f64) -> Cell {
    let tone = match words::rounded(share) {
        1.0.. => Tone::Bad,
        HIGH_UTILIZATION.. => Tone::Warning,
        _ => Tone::Plain,
    };
    Cell::new(whole_percent(share), tone)
}

/// The fullest resource of the `most` utilized services. The first node stands for all.
pub(crate) fn utilization(record: &Review, most: usize) -> Option<Slide> {
    let headroom = record.headroom.as_ref()?;
    let never = only_if(dates::demand(record).is_some(), "not in the forecast");
    let (peak, all) = (headroom.capacity.own_load, bottlenecks::all(record));
    let first = all.first()?;
    let fullest = Vec::from_iter(all.iter().unique_by(|it| {
        it.fill
            .used
            .node
            .is_none()
            .then(|| resource(&it.fill.used).0)
    }));
    let rows = fullest.iter().take(most).map(|found| {
        let fill = found.fill;
        let (owner, mut kind) = resource(&fill.used);
        kind += only_if(fill.used.node.is_some(), " of the busiest node");
        let scaled = words::today(record, &owner).filter(|size| size.min.is_some());
        let scaled = scaled.map(|size| {
            let most = fill.instances.unwrap_or(size.count);
            let room = only_if(
                most < size.count,
                format!(", as the nodes have no room for {}", size.count),
            );
            format!(
                "{} today; scales to {most}{room}",
                plural(costs::running(size).into(), "instance")
            )
        });
        let date = found.months.map(|left| dates::when(record, left));
        Row::of([
            Cell::plain(if fill.used.node.is_some() {
                "nodes".to_owned()
            } else {
                owner
            }),
            Cell::plain(kind).with_detail(scaled.unwrap_or_default()),
            utilized(found.busy),
            match found.full_on_its_date() {
                Some(rate) => Cell::plain(load(rate))
                    .with_detail("with the instances of that month".to_owned()),
                None => Cell::plain(load(found.full_at)),
            },
            Cell::plain(date.unwrap_or(never.to_owned()))
                .with_detail(only_if(found.lacks_room, "no room for more instances").to_owned()),
        ])
    });

    let numbers = [
        "utilization today",
        "full at",
        &format!("{} runs out", dates::reserve(record)),
    ]
    .map(Column::number);
    let table = Content::table(
        chain(["service", "resource"].map(Column::text), numbers),
        rows,
    );
    let (owner, kind) = resource(&first.fill.used);
    let (loss, is_mixed) = (bottlenecks::loss(record), bottlenecks::is_mixed(record));
    let title = match first.months {
        Some(months) => format!(
            "The bottleneck is `{owner}` {kind}: {}",
            dates::runs_out(record, months)
        ),
        None => format!(
            "The bottleneck is `{owner}`, which runs out of {kind} at {}",
            load(first.full_at)
        ),
    };
    let about = format!(
        "today's system with {} · today's peak is {}{}",
        loss.map_or("everything up".to_owned(), words::any_lost),
        load(peak),
        only_if(
            is_mixed,
            " · loads are for today's mix, and dates for each month's"
        )
    );
    let limit = Limit::planned(record)
        .filter(|limit| limit.loss.is_some() == loss.is_some())
        .or(Limit::all_up(record));
    let limit = limit
        .filter(|limit| !limit.is_open && !is_mixed)
        .map(|limit| limit.scaled_out.unwrap_or(limit.load));
    let method = "Each row is the fullest resource of a service. Its utilization was measured at one load, and is extrapolated in \
        proportion to the load, without what its worst loss takes. Autoscalers are at their maximum, unless a row says otherwise. Cells are yellow from 70 %, where queueing delay rises \
        steeply, and red from 100 %. The date is the first month in which a resource lacks the reserve, so the plan buys for it then. \
        If the plan buys nothing for it, the date is extrapolated.";
    let lowest = all
        .iter()
        .map(|it| it.full_at)
        .fold(f64::INFINITY, f64::min);
    let earlier = limit.filter(|limit| *limit < (1.0 - CAPACITY_ERROR_SHARE / 2.0) * lowest);
    let earlier = earlier.map(|limit| {
        format!(
            "Requests queue before a resource is full, so the SLOs are already missed above {}.",
            load(limit)
        )
    });
    let sooner = fullest
        .iter()
        .find(|fill| Some(fill.full_at * (1.0 + CAPACITY_ERROR_SHARE)) < limit);
    let sooner = sooner.map(|fill| format!("By extrapolation, `{}` is full below that capacity, which may thus be too high for a long peak.", resource(&fill.fill.used).0));
    let hidden = fullest.iter().skip(most).map(|it| it.busy).reduce(f64::max);
    let hidden = hidden.map(|busy| {
        format!(
            "All other services are at most {} utilized.",
            whole_percent(busy)
        )
    });
    Some(
        Slide::new("headroom", title, about, table)
            .with_method(method)
            .with_notes(chain!(earlier, sooner, hidden)),
    )
}

/// Latency or availability against load. It has news if it limits the capacity.
pub(crate) fn curve(record: &Review, unit: Unit) -> Option<Slide> {
    let headroom = record.headroom.as_ref()?;
    let (mut capacity, limit) = (
        headroom.capacity.clone(),
        headroom.limit().filter(|_| !headroom.is_open()),
    );
    let case = capacity.cases.first_mut()?;
    (case.capacity, case.knee) = (limit, None);
    // Higher loads would stretch the axis until the SLO cannot be seen.
    let mut beyond = case.loads.iter().positions(|point| {
        point.verdict != Verdict::Met && limit.is_some_and(|limit| point.load > limit)
    });
    if let Some(second) = beyond.nth(1) {
        case.loads.truncate(second + 1);
    }
    // Far beyond the capacity, other SLOs are missed as well. Only the first says where the limit is.
    let point = case
        .loads
        .iter()
        .find(|point| point.verdict == Verdict::Missed && Some(point.load) >= limit);
    let missed = point
        .iter()
        .flat_map(|point| capacity.objectives.iter().zip(&point.objectives));
    let missed = missed.filter(|(slo, found)| {
        slo.harm().is_none() && found.value.mean.is_some_and(|mean| !slo.is_met_by(mean))
    });
    let first = missed
        .map(|(slo, _)| slo)
        .min_by_key(|slo| {
            case.limits
                .iter()
                .position(|worst| worst == *slo)
                .unwrap_or(usize::MAX)
        })
        .cloned();
    case.limits = Vec::from_iter(first.clone());
    let picture = crate::capacity::chart::pictures(&capacity)
        .into_iter()
        .nth(usize::from(unit == Unit::Ratio))?;
    let Body::Column(mut plots) = picture.body else {
        return None;
    };
    let plot = plots.first_mut()?;
    let line = |name, rate, color| {
        Band::new(
            &format!("{name} {}", load(rate)),
            [rate; 2],
            Shade::Line(color),
        )
    };
    plot.bands = vec![line("peak today", capacity.own_load, Color::Black)];
    plot.bands
        .extend(limit.map(|limit| line("capacity", limit, Color::Blue)));
    for curve in &mut plot.curves {
        curve.interval = None;
    }
    plot.x.format = ValueFormat::Count;
    plot.x.name = "total load, in requests per second".to_owned();
    let limiting = first.filter(|slo| slo.unit == unit).zip(limit);
    let title = match &limiting {
        Some((slo, limit)) => {
            let name = objective_name(&slo.objective);
            let quantity = if MetricKey::of_slo(&slo.workload, &slo.objective).is_latency() {
                "latency"
            } else {
                &name
            };
            plot.y.name = format!("{quantity}{}", only_if(plot.y.log, ", log scale"));
            let kind = if is_stated(record, slo) {
                "SLO"
            } else {
                "default limit"
            };
            format!(
                "Above {}, the {name} of {} misses its {kind} of {}",
                load(*limit),
                words::subject(slo),
                target(slo.target, unit)
            )
        }
        None => picture.title,
    };
    let scaled = only_if(
        words::has_autoscalers(record),
        ", with autoscalers at their maximum",
    );
    let about = format!(
        "today's system without faults{scaled} · each point is the mean of the runs at one load"
    );
    Some(
        Slide::new(picture.name, title, about, Content::Plots(plots))
            .with_notes(certainty(headroom))
            .shown_if(limiting.is_some()),
    )
}

fn is_stated(record: &Review, limit: &Objective) -> bool {
    record
        .objectives
        .iter()
        .any(|slo| slo.metric() == limit.metric())
}

/// A warning if the capacity is set by a limit that the model does not state.
pub(crate) fn default_limit(record: &Review) -> Option<String> {
    let limit = record
        .headroom
        .as_ref()?
        .capacity
        .cases
        .first()?
        .limits
        .first()?;
    (limit.harm().is_none() && !is_stated(record, limit)).then(|| {
        format!(
            "The capacity ends where {} passes {}, as the model has no SLO for that.",
            words::metric(limit),
            target(limit.target, limit.unit)
        )
    })
}

fn certainty(headroom: &Headroom) -> Option<String> {
    let case = headroom
        .capacity
        .cases
        .first()
        .filter(|_| headroom.limit().is_some() && !headroom.is_open())?;
    Some(match case.low.zip(case.high) {
        Some((low, high)) => format!(
            "With 95 % confidence, the capacity is between {} and {}.",
            load(low),
            load(high)
        ),
        None => "The capacity is estimated between the last load that meets the SLOs and the first that misses them."
            .to_owned(),
    })
}

pub(super) fn system(record: &Review) -> Option<Slide> {
    record.system.nodes.first()?;
    let bottleneck = bottlenecks::owner(record).map(|name| format!("the bottleneck is `{name}`"));
    let mut cells = record.peak().into_iter().flat_map(|row| &row.cells);
    let survives = cells.any(|cell| cell.case == Case::Instance && cell.trial.holds);
    let none = survives.then(|| "no instance is a single point of failure".to_owned());
    let findings = chain(
        bottleneck,
        words::single_points(&Vec::from_iter(&record.single_points_of_failure)).or(none),
    )
    .join("; ");
    let title = capital(if findings.is_empty() {
        "the system"
    } else {
        &findings
    });
    let about = "who calls whom, with each service's instances and its utilization at today's peak, with everything up";
    let method = "An arrow leads from a caller to what it calls. The utilization of a service is that of its fullest resource. \
        The bottleneck is the first to lack the reserve after the loss that the plan is for.";
    Some(Slide::new("system", title, about, Content::System).with_method(method))
}
