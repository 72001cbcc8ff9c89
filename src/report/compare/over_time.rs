//! The settings of a comparison over time, as lines in the same panels.

use crate::media::chart::picture::{Body, Picture};
use crate::media::chart::plot::{
    Axis, Band, Color, Curve, CurveKind, Pattern, Plot, Shade, ValueFormat, places, values,
};
use crate::units::{joined, only_if, plural};
use std::collections::BTreeMap;
use study::compare::Comparison;
use study::internal::{Ranking, SettingTimeline};

/// Each has two panels.
const MAX_WORKLOADS: usize = 3;

/// The fullest queue gets a panel from so many messages on. Fewer may just be those that consumers work on.
const MIN_BACKLOG: f64 = 50.0;

type Series = BTreeMap<String, Vec<Option<f64>>>;

/// `None` without a ranking, as in older folders.
pub(crate) fn picture(record: &Comparison, ranking: &Ranking) -> Option<Picture> {
    let baseline = ranking
        .settings
        .iter()
        .find(|setting| setting.name == record.settings[0].name)?;
    let others = ranking
        .settings
        .iter()
        .filter(|setting| setting.name != baseline.name);
    let shown = Vec::from_iter(
        [(baseline, Color::Black)]
            .into_iter()
            .chain(others.zip(Color::OWN)),
    );
    let availability = |workload: &String| {
        baseline
            .metrics
            .get(&format!("{workload}.availability"))
            .and_then(|share| share.mean)
            .unwrap_or(1.0)
    };
    let mut workloads = Vec::from_iter(baseline.timeline.goodput.keys());
    workloads.sort_by(|a, b| availability(a).total_cmp(&availability(b)));
    let plot = |workload: &String,
                title: &str,
                series: fn(&SettingTimeline) -> &Series,
                axis: fn(&[Curve]) -> Axis| {
        let curves = Vec::from_iter(shown.iter().enumerate().map(|(at, (setting, color))| {
            let own = series(&setting.timeline)
                .get(workload)
                .into_iter()
                .flatten();
            let times = (0..own.clone().count())
                .map(|window| (window as f64 + 0.5) * setting.timeline.window_s);
            let curve = Curve::new(
                &setting.name,
                *color,
                CurveKind::Line,
                own.map(|value| value.unwrap_or(f64::NAN)).collect(),
            )
            .at(times.collect());
            // Settings often have the same values, and a solid line would hide those below it.
            Curve {
                pattern: Some(Pattern(at)),
                ..curve
            }
        }));
        let end = places(&curves).fold(0.0, f64::max) + baseline.timeline.window_s / 2.0;
        let time = Axis::linear(ValueFormat::Clock, 0.0, end).named("simulated time");
        let faults = baseline
            .timeline
            .faults
            .iter()
            .map(|fault| Band::new(&fault.label, [fault.from_s, fault.to_s], Shade::Fault));
        Plot {
            bands: faults.collect(),
            ..Plot::new(
                format!("{title} of {workload}"),
                time,
                axis(&curves),
                curves,
            )
        }
    };
    let first = || workloads.iter().take(MAX_WORKLOADS);
    let goodputs = first().map(|name| {
        plot(
            name,
            "Goodput",
            |own| &own.goodput,
            |curves| Axis::from_zero(ValueFormat::Rate, values(curves)),
        )
    });
    let latencies = first().map(|name| {
        plot(
            name,
            "p99",
            |own| &own.p99_ms,
            |curves| Axis::of_latencies(values(curves)),
        )
    });
    let peak = |depths: &[Option<f64>]| depths.iter().flatten().copied().fold(0.0, f64::max);
    let queues = shown
        .iter()
        .flat_map(|(setting, _)| &setting.timeline.backlog)
        .map(|(queue, depths)| (queue, peak(depths)));
    let fullest = queues
        .filter(|(_, peak)| *peak >= MIN_BACKLOG)
        .max_by(|a, b| a.1.total_cmp(&b.1));
    let backlog = fullest.map(|(queue, _)| {
        plot(
            queue,
            "Backlog",
            |own| &own.backlog,
            |curves| Axis::from_zero(ValueFormat::Count, values(curves)),
        )
    });
    let about = [
        format!(
            "means of {}",
            plural(record.replications.into(), "replication")
        ),
        "goodput: successes within the latency SLO".to_owned(),
        only_if(
            !baseline.timeline.faults.is_empty(),
            "shaded: faults".to_owned(),
        ),
        only_if(
            shown.len() < ranking.settings.len(),
            format!("the baseline and the best {}", shown.len() - 1),
        ),
        only_if(
            workloads.len() > MAX_WORKLOADS,
            format!("the worst {MAX_WORKLOADS} of {} workloads", workloads.len()),
        ),
    ];
    let scenario = ranking
        .scenario
        .as_ref()
        .map(|name| format!(", in the scenario {name}"));
    let title = format!(
        "{} settings over time{}",
        shown.len(),
        scenario.unwrap_or_default()
    );
    Some(
        Picture::new(
            "settings",
            &title,
            &joined(&about, " · "),
            Body::Panels(goodputs.chain(latencies).chain(backlog).collect()),
        )
        .with_source(&record.settings[0].model),
    )
}
