//! The account of what was read from metrics, and of what they leave open.

use super::System;
use crate::notation::names::shown;
use schemars::JsonSchema;
use serde::Serialize;
use sorted::Order;

/// What an import has read from metrics.
#[derive(Clone, PartialEq, Debug, Default, Serialize, JsonSchema)]
pub struct MetricsAccount {
    /// The metrics that give the services their requests.
    pub used: Vec<MetricUse>,
    /// The health checks and scrapes in them, which are left out.
    pub probes: Vec<MetricUse>,
    /// Other metrics of requests.
    pub unused: Vec<MetricUse>,
    /// Why the model may be wrong even if it agrees with the metrics.
    pub gaps: Vec<Gap>,
}

/// What one metric has counted of one service.
#[derive(Clone, PartialEq, Debug, Serialize, JsonSchema)]
pub struct MetricUse {
    /// Empty if the series name none.
    pub service: String,
    /// Its name, or the file of series without one.
    pub metric: String,
    /// Such as `GET /books`.
    pub routes: Vec<String>,
    /// Requests per second.
    pub rate: f64,
}

/// Something that the metrics leave open or contradict.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, JsonSchema)]
pub struct Gap {
    /// What follows for the model.
    pub kind: GapKind,
    /// The services, the metric or the file.
    pub about: String,
    /// What is not known, and what to do.
    pub text: String,
}

/// The kinds of [`Gap`], the most serious first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum GapKind {
    /// Nothing shows the calls between services, so each has workloads of its own.
    NoCalls,
    /// The server has returned only a part of the series.
    Partial,
    /// Values contradict each other.
    Impossible,
    /// Requests were counted that the model lacks.
    Unexplained,
    /// Series can be read in more than one way, or the server has warned.
    Uncertain,
    /// A declared service has no metrics.
    NoData,
    /// The capacity rests on a guess.
    Capacity,
}

impl Gap {
    pub fn new(kind: GapKind, about: &str, text: impl AsRef<str>) -> Self {
        let (about, text) = (shown(about), shown(text.as_ref()));
        Self { kind, about, text }
    }
}

impl System {
    pub fn gap(&mut self, kind: GapKind, about: &str, text: impl AsRef<str>) {
        self.account.gaps.push(Gap::new(kind, about, text));
    }

    /// Sorts the gaps, and makes a note of each.
    pub fn note_gaps(&mut self) {
        self.account.gaps.order();
        self.account.gaps.dedup();
        for Gap { about, text, .. } in self.account.gaps.clone() {
            self.note(about, text);
        }
    }
}
