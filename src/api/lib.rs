//! Stormglass as a library: the command line and every other front end stand on it.
//!
//! A [`Project`] is a model and its files. Each question has a request, such as [`CapacityRequest`], and
//! [`Project::ask`] gives its [`Answer`] or an [`Error`]. [`Render`] makes pages, tables and charts of a result.
//! [`Project::ask_json`] does the same with JSON. A [`Progress`] shows how far the work is, and stops it.
//!
//! Work runs on the current rayon pool. Without the feature `files`, nothing touches a disk or a clock.
//!
//! Each command has one request, which is named after it; start from its `default()`. Values are parsed from the same text
//! as on the command line. In JSON, a binary file is `{"base64": …}`. Use a new [`Progress`] for each request.
//!
//! `ask` is short for `request.prepare(&project)?.answer(&progress)`. To save results as a command does, call
//! `job.destination.open` between the two steps, and `disk::Saved::save` afterwards.
//!
//! Cargo.toml describes the features. Without `files`, the crate compiles for `wasm32-unknown-unknown`, as in `src/wasm`.
//! All work then runs on one thread, and `wall_s` is 0 without `Progress::with_clock`. The feature `raft` needs a source
//! from `getrandom::register_custom_getrandom!` (0.2), whose values affect no result. The imports of wasm-bindgen are
//! never called.

#[cfg(feature = "files")]
pub mod disk;
mod error;
mod json;
mod limits;
#[doc(hidden)] // for the tests
pub mod measured;
mod project;
mod question;
#[doc(hidden)] // for the tests
pub mod questions;
mod range;
mod real_code;
mod render;
mod request;
#[doc(hidden)] // for the tests
pub mod values;

pub use error::{Diagnostic, Error, ErrorKind};
pub use json::{AnyResult, Request, message_schema, reply_schema};
pub use measured::Agreement;
pub use project::Project;
pub use question::{Answer, Destination, Job, Question};
pub use questions::*;
pub use render::Render;
pub use values::{PositiveDuration, Rate, Share, StabilityLoad, Variant, Vary, Written};

pub use model::Set;
pub use report::{File, Style};
pub use study::Progress;
/// The crates whose types are in requests and results.
pub use {model, policy, report, study};

/// A commented model and an experiment to start from: names and texts.
pub const STARTER: [(&str, &str); 2] = [
    ("model.yaml", include_str!("starter/model.yaml")),
    ("experiment.yaml", include_str!("starter/experiment.yaml")),
];
