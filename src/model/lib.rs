//! The model language: YAML text to a checked [`Model`]. This crate is a part of the program; other programs use it through
//! `stormglass-api`.
//!
//! The result is either a model in which every index and every number is valid, or a [`Report`] of all
//! mistakes with their lines. Nothing is ignored: an unknown key, or one that is not supported yet, is a
//! mistake. Running a model is left to other crates.
//!
//! | folder | purpose | uses |
//! | --- | --- | --- |
//! | `syntax` | text to a tree with places; quantities; messages | – |
//! | `series` | columns of CSV files | `syntax` |
//! | `types` | the checked model | `syntax` |
//! | `language` | a tree to a checked model; the schema | all three |
//! | `lint` | warnings about a valid model | `types`, `syntax` |
#![allow(
    missing_docs,
    reason = "many items are public only to other crates and tests of stormglass"
)]

pub mod language;
pub mod lint;
pub mod syntax;
pub mod types;

pub use language::decisions::{Decision, NO_CHANGE, decisions};
pub use language::doubts::{
    DOUBT, GUESSED_RATE, INCOMPLETE, OPEN_QUESTION, doubt_about_unreached, doubts,
};
pub use language::experiment::scenario::{SCENARIO, model_of_cell, split_scenario};
pub use language::experiment::{
    Axis, Comparison, Constraint, Experiment, Replications, Sampling, StatedDesign, Until,
    experiment_schema, load_experiment, read_experiment,
};
pub use language::file::{load, read, read_with};
pub use language::load_level::{LoadLevel, unscaled_load_warnings};
pub use language::policies::effective::effective_layers;
pub use language::policies::element::CANCELS;
pub use language::scenarios::frequency_text;
pub use language::schema::{schema, schema_definitions};
pub use language::services::balancer::BALANCER_SETTINGS;
pub use language::settings::{Key, STEP, effective_value, forms_in_schema, keys_within, word};
pub use language::template::Template;
pub use language::variant_edits::VariantName;
pub use language::variants::{Scenario, read_scenarios};
pub use lint::{
    Conflict, conflicts, lint, lint_for_runs, peak_offered_rate, pool_conflicts,
    warning_in_scenarios,
};
pub use syntax::assumption::{Alternatives, Assumption};
pub use syntax::edit::{Document, WrittenValue, edited, yaml_text};
pub use syntax::files::{Files, is_within};
pub use syntax::quantity::{Dimension, parse_duration, parse_quantity, parse_rate};
pub use syntax::report::{Diagnostic, DiagnosticKind, Location, Report};
pub use syntax::set::{ModelPath, Set, SetError};
pub use syntax::sources::Sources;
pub use syntax::yaml::likely_syntax_error;
pub use table::{UsedColumn, decode};
pub use types::*;
