//! Where slow requests spend their time, beside ordinary ones.

use crate::media::chart::picture::{Body, Column, Interval, Picture};
use crate::media::chart::plot::{Axis, Color, ValueFormat};
use crate::units::{count, milliseconds};
use study::internal::{Kind, Tail, TailPart, diagnose};
use study::record::RunRecord;

const MAX_ROWS: usize = 8;
/// A part is drawn if it has this share of the time of either kind of request.
const MIN_SHARE: f64 = 0.01;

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
