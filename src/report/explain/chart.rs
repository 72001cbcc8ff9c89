//! The charts of a diagnosis: where slow requests spend their time, and up to which load the system holds.

use media::chart::picture::{Body, Column, Interval, Picture};
use media::chart::plot::{Axis, Color, Curve, CurveKind, Plot, ValueFormat};
use media::chart::slide;
use media::units::{count, milliseconds};
use media::{Error, File};
use study::explain::Explanation;
use study::record::RunRecord;
use study::{Border, Diagnosis, Kind, Symptom, Tail, TailPart, diagnose};

const MAX_ROWS: usize = 8;
/// A part is drawn if it has this share of the time of either kind of request.
const MIN_SHARE: f64 = 0.01;

/// The charts of `explain`. A tail has one if it misses an SLO, or belongs to the first incident.
///
/// # Errors
/// Only by a bug.
pub fn diagnosis_files(
    diagnosis: &Diagnosis,
    explanation: &Explanation,
) -> Result<Vec<File>, Error> {
    let mut slow = diagnosis
        .incidents
        .iter()
        .enumerate()
        .filter(|(at, incident)| {
            (*at == 0 || incident.misses_slo) && incident.symptom == Symptom::Slow
        });
    let tail = slow.find_map(|(_, incident)| {
        diagnosis
            .tails
            .iter()
            .find(|tail| tail.subject == incident.subject)
    });
    let holds = explanation
        .search
        .as_ref()
        .and_then(|search| search.table.as_ref()?.border.as_ref());
    let mut files = Vec::new();
    for picture in tail.map(picture).into_iter().chain(holds.map(border)) {
        files.extend(slide::draw(&picture.with_source(&explanation.model), "")?.files());
    }
    Ok(files)
}

fn border(
    Border {
        is_of_recovery,
        loads: [lowest, highest],
        sizes,
        today,
        fixed,
    }: &Border,
) -> Picture {
    let area = |name, color, loads: &[Option<f64>]| {
        let loads = Vec::from_iter(loads.iter().map(|load| load.unwrap_or(0.0)));
        Curve::new(name, color, CurveKind::Strong, loads.clone())
            .within(vec![0.0; loads.len()], loads)
            .at(sizes.clone())
    };
    let curves = vec![
        area("with fix 1", Color::Blue, fixed),
        area("today", Color::Vermilion, today),
        Curve::new(
            "dot: this incident",
            Color::Black,
            CurveKind::Dots,
            vec![1.0],
        )
        .at(vec![1.0]),
    ];
    let marks = |factors: &[f64]| {
        factors
            .iter()
            .map(|factor| (*factor, format!("{factor}×")))
            .collect()
    };
    let across = Axis::linear(ValueFormat::Count, sizes[0], sizes[sizes.len() - 1])
        .named("Size of the trigger")
        .marked(marks(sizes));
    let up = Axis::linear(ValueFormat::Count, 0.0, 1.05 * highest)
        .named("Load")
        .marked(marks(&[0.0, 1.0, 2.0, *highest]));
    let title = if *is_of_recovery {
        "Where the system recovers"
    } else {
        "Where the system meets its SLOs"
    };
    let about = format!(
        "it holds below each line · multiples of the model's own · loads of {lowest}× to {highest}× were tried, with one run each"
    );
    Picture::new(
        "where_it_holds",
        title,
        &about,
        Body::Column(vec![Plot::new("", across, up, curves)]),
    )
}

/// `None` unless an SLO for a latency or a delay is missed.
pub(crate) fn of_run(record: &RunRecord) -> Option<Picture> {
    let mut latencies = record
        .slo
        .iter()
        .filter(|slo| slo.unit() == study::Unit::Milliseconds);
    latencies.find(|slo| !slo.met)?;
    let tails = diagnose(record).tails;
    let tail = tails.first().filter(|tail| tail.objective.is_some())?;
    Some(picture(tail).with_source(&record.model))
}

pub(crate) fn picture(tail: &Tail) -> Picture {
    let matters = |part: &&TailPart| {
        part.slow_ms >= MIN_SHARE * tail.slow.mean_ms
            || part.ordinary_ms > MIN_SHARE * tail.ordinary.mean_ms
    };
    let parts = Vec::from_iter(tail.parts.iter().filter(matters).take(MAX_ROWS));
    // Both columns have one scale, so that their marks can be compared.
    let axis = Axis::from_zero(
        ValueFormat::Milliseconds,
        parts
            .iter()
            .flat_map(|part| [part.slow_ms, part.ordinary_ms]),
    );
    let column = |name: String, color, time: fn(&TailPart) -> f64| Column {
        name,
        axis: axis.clone(),
        target: None,
        cells: Vec::from_iter(parts.iter().map(|part| {
            Some(Interval::new(
                [time(part); 3],
                milliseconds(time(part)),
                color,
            ))
        })),
    };
    let (slow, others) = (
        milliseconds(tail.slow.mean_ms),
        milliseconds(tail.ordinary.mean_ms),
    );
    let mut columns = vec![column(
        format!("slow: {slow} in all"),
        Color::Vermilion,
        |part| part.slow_ms,
    )];
    if tail.ordinary.count > 0 {
        columns.push(column(
            format!("others: {others} in all"),
            Color::Blue,
            |part| part.ordinary_ms,
        ));
    }
    let (what, subject) = match Kind::of_subject(&tail.subject) {
        (Kind::Queue, queue) => ("message", queue),
        _ => ("request", &*tail.subject),
    };
    let title = format!("Where the slow {what}s of {subject} spend their time");
    let about = format!(
        "mean time per {what} · slow: the {} that took over {} · from {} samples of them",
        count(tail.slow.count),
        milliseconds(tail.limit_ms),
        count(tail.slow.samples)
    );
    let rows = parts.iter().map(|part| (part.words.replace('`', ""), None));
    Picture::new(
        "slow_requests",
        &title,
        &about,
        Body::intervals(rows, columns),
    )
}
