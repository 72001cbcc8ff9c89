//! Explains a run: what went wrong, and why.
//!
//! The record has the chain of causes of every failed request, and a profile of where requests spent their time. Nothing is
//! simulated: the same record gives the same answer.
//!
//! Each module uses only those before it:
//!
//! | module | purpose |
//! | --- | --- |
//! | `figure` | a measured value with its unit, its subject and its period |
//! | `content`, `units` | the plain data of an answer; numbers in words |
//! | `settings` | the limits and the events of the model, as they are written |
//! | `evidence` | what the record shows: its events, bursts of failures, the state of services, the root cause in each chain |
//! | `causes` | one rule for each mechanism: its clauses, which have no measured figure, and its rows |
//! | `incidents` | divides a run into incidents, and weighs their causes into a diagnosis |
//! | `stories` | the incidents of one trigger as they are shown: what happens, and rows of figures before and during it |
//! | `summary` | an [`Explanation`]: the same evidence counted by burst, event and chain |
//! | `reruns` | what a rerun confirms or refutes |
#![allow(
    missing_docs,
    reason = "many items are public only to other crates and tests of stormglass"
)]

pub mod causes;
pub mod content;
pub mod evidence;
pub mod figure;
pub mod incidents;
pub mod reruns;
pub mod settings;
pub mod stories;
pub mod summary;
pub mod units;

pub use content::cure::{
    Cure, CureOutcome, CureSearch, CuredFigure, Effort, LeftOut, NoHelp, Price, Recovery,
};
pub use content::explanation::{
    Advice, Background, Burst, BurstWorkload, ChainCount, DegradedAnswers, End, Explanation,
    Finding, FindingKind, Impact, PathStep, Peak, Root, RootKind,
};
pub use evidence::bursts::unintended;
pub use stories::diagnose;
pub use summary::explain_with;
pub use summary::{explain, explain_and_diagnose};
