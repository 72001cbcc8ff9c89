//! What `import` says about the model that it has written: how well it agrees with the traces, and which of its
//! assumptions matter.

use crate::agreement::Agreement;
use crate::exit::Exit;
use crate::{measured, work};
use import::Measured;
use model::{Loaded, Template};
use report::Style;
use std::sync::Arc;
use study::Progress;
use study::assumptions::{Assumed, ranked};

/// Assumptions are ranked at this multiple of the load: at the traced one, few of them show.
const LOAD: f64 = 3.0;
/// The number of assumptions that are named.
const SHOWN: usize = 3;
/// With more, the ranking takes too long for the end of an import.
const MAX_ASSUMPTIONS: usize = 200;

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
        let mut lines = match Agreement::of(loaded.model.clone(), &traced, &progress) {
            Ok(found) => report::validation::summary(&found.figures, found.undecided.len(), style),
            Err(error) => format!("not checked: {error}\n"),
        };
        let ranges = (count <= MAX_ASSUMPTIONS).then(|| ranked(&assumed, LOAD, &progress));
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
