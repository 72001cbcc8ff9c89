//! The command, which in Python can reach a Dask cluster.

use crate::sweep::Batches;
use api::Progress;
use pyo3::prelude::*;
use std::ffi::OsString;

/// Runs a command line, and returns its exit code.
#[pyfunction]
pub(crate) fn command(py: Python<'_>, words: Vec<OsString>) -> u8 {
    let program = crate::build();
    py.detach(|| cli::Host { program, dask }.main(words))
}

fn dask(address: &str, batches: api::Batches, progress: &Progress) -> Result<(), String> {
    let all = batches.missing();
    let report = |py: Python<'_>| -> PyResult<()> {
        let module = py.import("stormglass._dask")?;
        let steps = module.call_method1("spread_at", (address, Batches(batches)))?;
        for finished in steps.try_iter()? {
            progress.set_cells(finished?.extract()?, all);
            if progress.is_stopped() {
                steps.call_method0("close")?;
            }
        }
        Ok(())
    };
    Python::attach(|py| report(py).map_err(|error| error.value(py).to_string()))
}
