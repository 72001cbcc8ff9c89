//! The settings of a comparison over time, as lines in the same panels.

use crate::media::chart::picture::{Body, Picture};
use crate::media::chart::plot::{
    Axis, Band, Color, Curve, CurveKind, Plot, Shade, ValueFormat, places, values,
};
use crate::units::{joined, only_if, plural};
use std::collections::BTreeMap;
use study::compare::Comparison;
use study::internal::{Ranking, SettingTimeline};

/// Each has two panels.
const MAX_WORKLOADS: usize = 3;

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
        others
            .take(Color::OWN.len())
            .zip(Color::OWN)
            .chain([(baseline, Color::Black)]),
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
        let curves = Vec::from_iter(shown.iter().map(|(setting, color)| {
            let own = series(&setting.timeline)
                .get(workload)
                .into_iter()
                .flatten();
            let times = (0..own.clone().count())
                .map(|window| (window as f64 + 0.5) * setting.timeline.window_s);
            Curve::new(
                &setting.name,
                *color,
                CurveKind::Line,
                own.map(|value| value.unwrap_or(f64::NAN)).collect(),
            )
            .at(times.collect())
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
    let title = format!("{} settings over time", shown.len());
    Some(
        Picture::new(
            "settings",
            &title,
            &joined(&about, " · "),
            Body::Panels(goodputs.chain(latencies).collect()),
        )
        .with_source(&record.settings[0].model),
    )
}
