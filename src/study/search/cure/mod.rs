//! The one search for what to change in a model.
//!
//! `changes` has what can be changed, and `leads` the paths of the harmed requests. `search` tries the changes on these paths by
//! any measure of harm, beginning with the `blocks` in which the requests were held up. The `fixer` puts what it finds to the one
//! test of `trials::stress`, lets `choose` rank it, and finds its price in the `other_faults`. Every command gets its fixes so.
//!
//! For `explain`, `fixes` runs that search on a short `screen` of the incident, and a `trial` confirms each change on the whole run.
//! The `shortlist` picks the rows of the `table`. `reruns` shows what starts an incident, `blame` which setting decides it, and
//! `outage` what ends it.

pub mod amount;
mod blame;
mod blocks;
mod candidate;
pub mod change;
pub mod changes;
mod choose;
mod decision;
mod estimate;
mod fixer;
mod fixes;
mod found;
pub mod ladder;
pub mod leads;
mod other_faults;
mod outage;
pub mod price;
mod reruns;
pub mod screen;
mod search;
mod shortlist;
mod table;
pub(crate) mod trade_offs;
mod trial;

pub(crate) use amount::Amount;
pub use change::Lever;
pub(crate) use change::{Change, Id, listed};
pub(crate) use changes::{Recipe, Software};
pub(crate) use changes::{Setting, moved, policy_settings};
pub(crate) use fixer::Fixer;
pub(crate) use found::{Found, Outcome};
pub use leads::Leads;
pub(crate) use price::{Hardware, nodes_on_demand};
pub(crate) use search::{Budget, Search};

pub use decision::Decision;
pub use fixes::{CurePlan, diagnose_and_cure};
pub use reruns::{confirm_triggers, with_profile};
