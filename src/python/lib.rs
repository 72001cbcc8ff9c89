//! `stormglass._native`, on which the Python package stands: requests and results of `api` as JSON, work on other
//! threads, policies that are written in Python, and the command. `stormglass/_native.pyi` describes it.
//! This crate is a part of the program, and not meant for other programs: use `stormglass-api`.

#![cfg(feature = "extension")]

mod answer;
mod balancer;
mod command;
mod error;
mod policy;
mod project;
mod session;
mod sweep;
mod task;

use api::study::sweep::Program;
use pyo3::prelude::*;
use std::path::PathBuf;
use std::sync::OnceLock;

static BUILD: OnceLock<Program> = OnceLock::new();

/// The build of this module, and of the command in it.
fn build() -> Program {
    BUILD.get().expect("the package sets it on import").clone()
}

/// Identifies the build by the file of this module, before an installation can replace that.
#[pyfunction]
fn identify(file: PathBuf) -> (String, String) {
    let program = BUILD.get_or_init(|| cli::program_in(&file)).clone();
    (program.version, program.hash)
}

/// A quantity as a number: in milliseconds, per second, or as a share.
#[pyfunction]
fn number(text: &str) -> Option<f64> {
    api::study::sweep::number(text)
}

/// The names and texts of the example models, and of their data.
#[pyfunction]
fn examples() -> Vec<(&'static str, &'static str)> {
    ui::EXAMPLES.to_vec()
}

#[pymodule]
mod _native {
    #[pymodule_export]
    use super::answer::Answer;
    #[pymodule_export]
    use super::balancer::{Attempt, Instance, Request};
    #[pymodule_export]
    use super::command::command;
    #[pymodule_export]
    use super::policy::Call;
    #[pymodule_export]
    use super::project::{Project, mistake_in};
    #[pymodule_export]
    use super::sweep::{Batches, Sweep};
    #[pymodule_export]
    use super::task::Task;
    #[pymodule_export]
    use super::{examples, identify, number};
}
