//! The goodput during and after the hardest surge, also with the plan.

use super::{Content, Slide};
use crate::review::dates;
use crate::review::words::{self, MIN_SHARE, load, lost_in_surge, whole_percent};
use itertools::chain;
use media::chart::plot::{
    Axis, Band, Color, Curve, CurveKind, Plot, Shade, ValueFormat, mean, values,
};
use media::units::seconds;
use study::review::{Overload, Review, SURGE};

/// The points of a curve, each the mean of some windows.
const POINTS: usize = 50;

/// The hardest surge. One from a load that is not expected always hurts, so it counts only if the system stays down after it.
pub(crate) fn telling(record: &Review) -> Option<&Overload> {
    let expected = chain(
        dates::demand(record).unwrap_or_default(),
        record.peak().and_then(|row| row.load),
    );
    let highest = expected.fold(0.0, f64::max);
    let matters = |surge: &&Overload| surge.load <= highest || !surge.comes_back();
    record
        .overloads
        .iter()
        .rfind(matters)
        .or(record.overloads.first())
}

pub(crate) fn slide(record: &Review) -> Option<Slide> {
    let surge = telling(record)?;
    let milder = record
        .overloads
        .iter()
        .filter(|other| other.load < surge.load);
    let planned = record
        .together
        .as_ref()
        .and_then(|all| all.overload.as_ref())
        .filter(|planned| planned.load == surge.load);
    let title = format!(
        "In a surge to {}, {}",
        load(SURGE * surge.load),
        outcome(surge)
    );
    let is_peak = record.peak().and_then(|row| row.load).map(load) == Some(load(surge.load));
    let about = format!(
        "the load doubles for {} from {}, {} · goodput: requests that succeed within their latency SLO",
        seconds(surge.lasts_s),
        load(surge.load),
        if is_peak {
            "today's peak"
        } else if record.studied_at.is_some() {
            "a load that it carries"
        } else {
            "a load near the capacity"
        }
    );
    let notes = chain(
        planned.map(|surge| {
            format!(
                "With the final plan and the recommended changes, {}.",
                outcome(surge)
            )
        }),
        milder.map(|surge| {
            format!(
                "Today, in a surge from {} to twice that, {}.",
                load(surge.load),
                outcome(surge)
            )
        }),
    );
    let slide = Slide::new(
        "overload",
        title,
        about,
        Content::Plots(vec![plot(
            surge,
            planned.filter(|planned| outcome(planned) != outcome(surge)),
        )]),
    );
    let has_queues = record
        .objectives
        .iter()
        .any(|slo| slo.workload.starts_with("queues."));
    let queues = has_queues
        .then(|| "The delay of messages was not judged, and may miss its SLO.".to_owned());
    let lag = words::has_autoscalers(record).then(|| {
        "Autoscalers need time to add instances, so a sudden surge can hurt below the capacity."
            .to_owned()
    });
    Some(slide.with_notes(chain!(notes, lag, queues)))
}

fn is_harmful(surge: &Overload) -> bool {
    lost_in_surge(surge) >= MIN_SHARE || !surge.comes_back() || surge.harm.is_some()
}

fn outcome(surge: &Overload) -> String {
    if is_harmful(surge) {
        format!(
            "{} of requests fail or are slow; the system {}",
            whole_percent(lost_in_surge(surge)),
            words::recovery(surge)
        )
    } else {
        format!(
            "under {} of requests fail or are slow",
            whole_percent(MIN_SHARE)
        )
    }
}

fn plot(today: &Overload, planned: Option<&Overload>) -> Plot {
    // A run that recovers early has shorter windows.
    let curve = |name: &str, color, kind, values: &[f64], window_s: f64| {
        let windows = (values.len() / POINTS).max(1);
        let means = Vec::from_iter(values.chunks_exact(windows).map(mean));
        let times = (0..means.len()).map(|at| (at as f64 + 0.5) * windows as f64 * window_s);
        Curve::new(name, color, kind, means).at(times.collect())
    };
    let curves = Vec::from_iter(chain!(
        [curve(
            "load",
            Color::Black,
            CurveKind::Faint,
            &today.offered,
            today.window_s
        )],
        planned.map(|surge| curve(
            "goodput with the plan",
            Color::Green,
            CurveKind::Line,
            &surge.answered,
            surge.window_s
        )),
        [curve(
            "goodput today",
            Color::Blue,
            CurveKind::Strong,
            &today.answered,
            today.window_s
        )],
    ));
    let end = today.from_s + today.lasts_s;
    let x = Axis::linear(ValueFormat::Count, 0.0, end + today.watched_s);
    let x = x.named("seconds · the percentages are measured in the second half of the surge");
    let y = Axis::from_zero(ValueFormat::Count, values(&curves)).named("requests per second");
    Plot {
        bands: vec![Band::new("surge", [today.from_s, end], Shade::Fault)],
        ..Plot::new("Goodput", x, y, curves)
    }
}
