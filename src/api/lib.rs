//! Stormglass as a library: the command line and every other front end stand on it.
//!
//! A [`Project`] is a model and its files. Each question has a request, such as [`CapacityRequest`], and
//! [`Project::ask`] gives its [`Answer`] or an [`Error`]. [`Render`] makes pages, tables and charts of a result.
//! [`Project::ask_json`] does the same with JSON. A [`Progress`] shows how far the work is, and stops it.
//!
//! Work runs on the current rayon pool. Without the feature `files`, nothing touches a disk or a clock.

#[cfg(feature = "files")]
pub mod disk;
mod error;
mod json;
pub mod limits;
mod measured;
mod project;
mod question;
mod questions;
mod range;
mod render;
mod request;
mod values;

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

/// What only the other crates of stormglass need. It may change in any release.
#[doc(hidden)]
pub mod internal {
    /// A comparison as tables for a paper.
    pub fn comparison_latex(result: &crate::RankedComparison) -> report::internal::Latex {
        result.latex()
    }
}
