//! The one search for what to change in a model.
//!
//! `changes` is the catalogue of what can be changed. `leads` has the limits and mechanisms that a diagnosis names, and
//! `remedies` the usual changes against a mechanism. `search` tries these first, by any measure of harm, and follows the bottleneck.
//!
//! For `explain`, `fixes` runs that search on a short `screen` of the incident. A `trial` puts what it finds to the one test of
//! `trials::stress`. The `shortlist` proposes the finalists that `choose` ranks for the `table`, and `other_faults`
//! finds their price in incidents that they were not made for.
//! `reruns` shows what starts an incident, `blame` which
//! setting decides it, and `outage` what ends it.

mod amount;
mod blame;
mod candidate;
mod change;
mod changes;
mod decision;
mod estimate;
mod fixes;
mod ladder;
mod leads;
mod other_faults;
mod outage;
mod price;
mod remedies;
mod reruns;
mod screen;
mod search;
mod shortlist;
mod table;
#[cfg(test)]
mod tests;
pub(crate) mod trade_offs;
mod trial;

pub(crate) use amount::Amount;
pub(crate) use change::{Change, Id, Lever, listed};
pub(crate) use changes::{Recipe, Setting, Software, moved, policy_settings};
pub(crate) use leads::Leads;
pub(crate) use price::{Hardware, nodes_on_demand};
pub(crate) use search::{Budget, Outcome, Search};

pub use decision::Decision;
pub use fixes::{CurePlan, diagnose_and_cure};
pub use reruns::{confirm_triggers, with_profile};
