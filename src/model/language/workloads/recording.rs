//! `trace`: arrivals that were recorded in a CSV file.

use crate::language::columns::Column;
use crate::language::defs::{Defs, parsed};
use crate::language::measured::{self, Recording};
use crate::language::quantity::PositiveNumber;
use crate::language::reader::{Reader, Spanned, Value};
use crate::language::shape::{record, words};
use crate::syntax::problem::Problem;
use crate::syntax::tree::{Node, truncated};
use crate::types::{RateProfile, RateSegment, Source};
use clock::{Duration, Instant};
use serde_json::Value as Json;
use table::{Decimal, Period, TimestampKind};

record! {
    /// Arrivals from a CSV file.
    TraceShape {
        /// The CSV file, relative to the model file.
        required file: String,
        /// The column's name in the header, or its number, counted from 1.
        required column: String,
        /// What the column holds: times in this unit, or numbers of arrivals per period.
        required unit: TraceUnit,
        /// Multiplies the rate of arrivals; times are divided by it.
        default scale: PositiveNumber = "1",
        /// The time in the recording at which the run starts: `first`, that of the first arrival, or a time in the
        /// file's format; earlier arrivals are left out. When absent `first` for dates and Unix times,
        /// and 0 for other numbers.
        optional start: StartShape,
        /// The decimal sign, `point` or `comma`; found from the file when absent.
        optional decimal: Decimal,
    }
}

/// `first`, or a time as a recording has it.
pub(crate) struct StartShape(String);

impl Value for StartShape {
    fn read(node: &Node, cx: &mut Reader<'_>) -> Option<Self> {
        String::read(node, cx).map(Self)
    }

    fn schema(_: &mut Defs) -> Json {
        parsed(
            r#"{
                "type": ["string", "number"],
                "minLength": 1,
                "examples": ["first", 0, "2026-03-01T12:00:00Z"]
            }"#,
        )
    }
}

/// What a column of a trace holds.
#[derive(Clone, Copy)]
pub(crate) enum TraceUnit {
    /// Times, in a unit of so many nanoseconds.
    Times(f64),
    /// Numbers of arrivals in successive periods of so many seconds.
    Counts(u32),
}

words! {
    /// What a column of a trace holds.
    "a unit of a trace": TraceUnit {
        /// Times in seconds.
        "s" => Self::Times(1e9),
        /// Times in milliseconds.
        "ms" => Self::Times(1e6),
        /// Times in microseconds.
        "us" => Self::Times(1e3),
        /// Times in nanoseconds.
        "ns" => Self::Times(1.0),
        /// Numbers of arrivals; in successive seconds if the rows have no times.
        "per_second" => Self::Counts(1),
        /// The same in successive minutes.
        "per_minute" => Self::Counts(60),
        /// The same in successive hours.
        "per_hour" => Self::Counts(3600),
    }
}

pub(super) fn resolve_trace(trace: &TraceShape, cx: &mut Reader<'_>) -> Option<Source> {
    let column = Column {
        file: &trace.file,
        name: &trace.column,
        decimal: trace.decimal.as_ref().map(|decimal| decimal.value),
    };
    match *trace.unit {
        TraceUnit::Times(unit) => times(&column, unit, trace, cx),
        TraceUnit::Counts(period) => {
            if let Some(start) = &trace.start {
                cx.problem(start.span, "`start` needs a column of times")
                    .help("numbers of arrivals begin with the first period");
            }
            let counts = column.read(cx, |cells| cells.counts(period))?;
            for column in counts.time_columns {
                cx.files.note_column(&trace.file, column);
            }
            let note = counts.note.map(|it| Problem::new(trace.column.span, it));
            cx.notes.extend(note);
            Some(rates(&counts.periods, trace.scale.0))
        }
    }
}

/// The arrivals of a recording, from its start on.
fn times(
    column: &Column<'_>,
    unit: f64,
    trace: &TraceShape,
    cx: &mut Reader<'_>,
) -> Option<Source> {
    let scale = trace.scale.0;
    let given = trace.start.as_ref().filter(|start| start.0 != "first");
    let start = match given {
        None => None,
        Some(word) => Some(read_start(word, unit, cx)?),
    };
    // Numbers begin at 0 by default.
    let shifted = trace.start.is_some() && start != Some((0, None));
    let mut instants = Vec::new();
    match column.read(cx, |cells| measured::times(cells, unit, shifted))? {
        Recording::Numbers(values) => {
            for value in values {
                instants.push(Instant::ZERO + Duration::from_nanos_f64(value * (unit / scale)));
            }
        }
        Recording::Timestamps(stamps, kind) => {
            if let (Some(word), Some((_, other))) = (given, start)
                && other != kind
            {
                cx.problem(
                    word.span,
                    "`start` and the times in the column have different formats",
                )
                .help("write it like the times in the file, with a date and UTC offset if they have one");
                return None;
            }
            let zero = start.map_or(stamps[0], |(start, _)| start);
            for stamp in stamps.into_iter().filter(|stamp| *stamp >= zero) {
                let ns = stamp - zero;
                let since = match scale {
                    1.0 => Duration::from_nanos(ns as u64),
                    scale => Duration::from_nanos_f64(ns as f64 / scale),
                };
                instants.push(Instant::ZERO + since);
            }
        }
    }
    if instants.is_empty()
        && let Some(start) = given
    {
        cx.problem(start.span, "the recording has no arrivals after this time");
        return None;
    }
    Some(Source::Times(instants))
}

fn read_start(
    word: &Spanned<StartShape>,
    unit: f64,
    cx: &mut Reader<'_>,
) -> Option<(i64, Option<TimestampKind>)> {
    let moment = measured::start_time(&word.0, unit);
    if moment.is_none() {
        let message = format!("expected `first` or a time, found `{}`", truncated(&word.0));
        cx.problem(word.span, message)
            .help("write it like the times in the file, such as `0` or `2026-03-01T12:00:00Z`");
    }
    moment
}

fn rates(periods: &[Period], scale: f64) -> Source {
    let mut profile = Vec::from_iter(periods.iter().map(|period| RateSegment {
        at: Instant::from_nanos(period.start_ns),
        rate: period.count * scale / period.length_s,
        ramp: Duration::ZERO,
    }));
    profile.dedup_by_key(|segment| segment.rate);
    Source::Poisson(RateProfile(profile))
}
