//! What one choice does under some conditions: a cell of the table that every search fills.

use crate::conditions::Conditions;
use crate::effort::SEARCHING;
use crate::variant::Variant;
use measure::key::Figure;
use measure::objectives::{Judgement, Objective};

/// The replications of a choice so far, and their verdict. A [`Bench`](super::bench::Bench) makes and extends it.
pub struct Outcome<'a> {
    /// The model as it is run, with its metrics.
    pub variant: Variant<'a>,
    pub judgement: Judgement,
    pub conditions: Conditions,
}

impl Outcome<'_> {
    pub fn replications(&self) -> u32 {
        self.variant.runs.len() as u32
    }

    pub fn events_per_run(&self) -> u64 {
        self.variant.events() / u64::from(self.replications().max(1))
    }

    /// The requests on which an objective rests in a replication; `None` unless it is about a workload.
    pub fn requests(&self, objective: &Objective) -> Option<f64> {
        self.variant.mean(objective.key().with(Figure::Issued))
    }

    /// Whether it has other random numbers than a search, whose luck then has no part in it.
    pub fn is_fresh(&self) -> bool {
        self.variant.first < SEARCHING
    }
}
