//! The one search for what to change in a model. No rule says when a change helps: all are tried.
//!
//! `levers` lists what can be changed, and `suspects` orders that by where a run has had trouble. A `change` is some
//! levers, each moved by a factor. `search` tries them by any measure of harm, and ranks them by their `price`.
//! `objectives` is the measure, and `trial` the confirmation, for a model as it is written. `alternatives` lists further
//! changes, `no_help` those that fail, `causes` what bursts of failures depend on, and `outage` what starts and ends an outage.

mod alternatives;
mod amount;
mod causes;
mod change;
mod levers;
mod no_help;
mod objectives;
mod outage;
mod price;
mod search;
mod side_effects;
mod suspects;
#[cfg(test)]
mod tests;
mod trial;

pub(crate) use change::{Change, Lever, listed};
pub(crate) use levers::{call_paths, moved, places_of};
pub use objectives::{CurePlan, cure};
pub(crate) use price::Hardware;
pub(crate) use search::{Budget, Outcome, Search};
pub(crate) use side_effects::{CommonCases, slower};
pub(crate) use suspects::Suspects;
