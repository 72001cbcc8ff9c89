//! What `import` says about the model that it has written: how well it agrees with the traces, and which of its
//! assumptions matter.

use crate::agreement::{Agreement, ENOUGH};
use crate::exit::Exit;
use crate::measured::Traced;
use crate::{measured, work};
use clock::Duration;
use import::Measured;
use model::{Loaded, Model, Template, Warmup};
use report::Style;
use std::sync::Arc;
use study::assumptions::{Assumed, ranked};
use study::{Options, Progress, StudyError};

/// Assumptions are ranked at this multiple of the load: at the traced one, few of them show.
const LOAD: f64 = 3.0;
/// The number of assumptions that are named.
const SHOWN: usize = 3;
/// With more, the ranking takes too long for the end of an import.
const MAX_ASSUMPTIONS: usize = 200;

/// A model whose run has more events is checked by a part of it.
const MAX_EVENTS: u64 = 3_000_000;
/// That part is one of so many.
const PARTS: u64 = 16;

/// Runs the model; returns the lines about it.
pub(super) fn check(
    template: &Template,
    loaded: &Loaded,
    measured: &[Measured],
    style: &Style,
) -> Result<String, Exit> {
    let progress = Arc::new(Progress::new());
    let traced = measured::of_workloads(&loaded.model, measured);
    let assumed = Assumed::new(template, &[], loaded);
    let count = assumed.assumptions().len();
    let lines = work::run(None, &progress, || {
        if traced.is_empty() {
            let lines = format!(
                "not checked: there are no traces of requests, and {count} values are assumed\n"
            );
            return Ok::<_, Exit>(lines);
        }
        let (mut lines, is_small) = match agreement(&loaded.model, &traced, style, &progress) {
            Ok(found) => found,
            Err(error) => (format!("not checked: {error}\n"), false),
        };
        let ranges =
            (is_small && count <= MAX_ASSUMPTIONS).then(|| ranked(&assumed, LOAD, &progress));
        match ranges.flatten() {
            Some(ranges) => {
                lines += &format!("\nAssumptions at {LOAD} times the load\n");
                lines += &report::assumptions::ranking(&ranges, SHOWN, style);
            }
            None if count > 0 => {
                lines += &format!("{count} values are assumed; `run` says which of them matter\n")
            }
            None => {}
        }
        Ok(lines)
    })?;
    if progress.is_stopped() {
        Err(Exit::Interrupted(None))
    } else {
        Ok(lines)
    }
}

/// The lines about how the model agrees with the traces, and whether its runs are short.
fn agreement(
    model: &Model,
    traced: &[Traced],
    style: &Style,
    progress: &Progress,
) -> Result<(String, bool), StudyError> {
    let mut part = model.clone();
    part.run.duration = Duration::from_nanos(model.run.duration.as_nanos() / PARTS);
    part.run.warmup = Warmup::Fixed(Duration::from_nanos(part.run.duration.as_nanos() / 5));
    let record = study::run(&part, &Options::default(), progress)?;
    let is_small = record.events * PARTS <= MAX_EVENTS;
    let issued = record
        .workloads
        .values()
        .map(|workload| workload.count("issued"));
    if !is_small && issued.sum::<u64>() < ENOUGH {
        return Ok((
            "not checked: its runs are long; `validate --against` does it\n".into(),
            false,
        ));
    }
    let found = Agreement::of(
        if is_small { model.clone() } else { part },
        traced,
        progress,
    )?;
    Ok((
        report::validation::summary(&found.figures, found.undecided.len(), style),
        is_small,
    ))
}
