//! The objectives of a run, and whether they were met.

use super::keywords;
use super::unit::Unit;
use super::{Doubt, DoubtKind, Keyword};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

keywords! {
    /// Whether something is met.
    Verdict {
        /// Met, with certainty.
        Met = "met",
        /// Missed, with certainty.
        Missed = "missed",
        /// What was measured does not tell.
        Unclear = "unclear",
    }
}

impl Verdict {
    /// Missed if any is, otherwise unclear if any is; `None` of none.
    pub fn weakest(verdicts: impl IntoIterator<Item = Self>) -> Option<Self> {
        verdicts
            .into_iter()
            .min_by_key(|verdict| verdict.strength())
    }

    /// The order from missed to met.
    pub const fn strength(self) -> u8 {
        match self {
            Self::Missed => 0,
            Self::Unclear => 1,
            Self::Met => 2,
        }
    }
}

keywords! {
    /// What users can suffer even if they get timely responses. Each is the share of the same name among the metrics.
    Harm {
        /// Orders are half done, lost, duplicated or corrupt.
        Wrong = "wrong",
        /// Messages are dropped, expire or become dead letters.
        Lost = "lost",
        /// The undo or the confirmation of transactions never succeeds.
        Stuck = "stuck",
        /// Users never get a response.
        Hanging = "hanging",
        /// A backlog of requests, messages or undos still grows at the end.
        Growth = "growth",
        /// A failover loses acknowledged writes. It is judged only if the model has an SLO for it.
        LostWrites = "lost_writes",
    }
}

impl Harm {
    /// The harm that an SLO of this name limits.
    pub fn named(name: &str) -> Option<Self> {
        Self::of_word(name)
    }
}

/// An objective and whether it was met. A [`Harm`] that no objective allows has an entry, too, if it was seen.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct ObjectiveRecord {
    /// `availability`, `degraded`, `latency.p99`, …; `delay.p99` of a queue; or the name of a harm.
    pub objective: String,
    /// The workload, `queues.NAME`, `orders` or `transactions.NAME`.
    pub workload: String,
    /// A ratio, or milliseconds.
    pub target: f64,
    /// The measured value; `None` if nothing was measured.
    pub value: Option<f64>,
    /// `met`, `missed` or `unclear`; absent in results of older versions.
    #[schemars(with = "Option<Verdict>", skip_serializing_if = "Option::is_none")]
    pub verdict: Verdict,
    /// Why the verdict is unclear, and what would settle it; or that the model does not state this SLO.
    #[serde(flatten)]
    pub doubt: Option<Doubt>,
    /// Whether the run finished and the measured value is good enough, which may be by chance; with a `budget`, whether
    /// that is kept.
    pub met: bool,
    /// `yes` if it is met and `no` if it is missed, each with 95 % confidence; `unknown` if such a verdict rests on one
    /// replication without an interval; otherwise `unclear`.
    pub confidence: Keyword,
    /// For an availability: the share of all requests that was answered with a substitute or without an
    /// optional part. Absent if there were none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub degraded: Option<f64>,
    /// If the share is promised over a period: the error budget of the period, and what this run used of it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub budget: Option<Budget>,
}

/// The error budget of a period, and what a run used of it: means over replications.
#[derive(Clone, Copy, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Budget {
    /// The length of the period in simulated seconds; that of the run if it is longer.
    pub period_s: f64,
    /// Seconds of complete failure that the period allows.
    pub allowed_s: f64,
    /// Seconds of complete failure that cost as much as this run did.
    pub used_s: f64,
    /// Requests that may fail in the period, if they come as often as in this run.
    pub allowed_requests: f64,
    /// Requests that failed in this run.
    pub used_requests: f64,
    /// The used share of the budget; absent if nothing may fail.
    pub used: Option<f64>,
}

impl ObjectiveRecord {
    /// The unit of target and value.
    pub fn unit(&self) -> Unit {
        if self.objective.contains('.') {
            Unit::Milliseconds
        } else {
            Unit::Ratio
        }
    }

    /// The harm that it is about, if the model does not state it.
    pub fn implied(&self) -> Option<Harm> {
        match self.doubt.as_ref()?.kind {
            DoubtKind::Implied => Harm::named(&self.objective),
            _ => None,
        }
    }

    /// Whether it is unclear because assumed values decide it.
    pub fn depends(&self) -> bool {
        matches!(&self.doubt, Some(doubt) if doubt.kind == DoubtKind::Assumed)
    }

    /// Whether the target is a minimum; otherwise it is a maximum.
    pub fn is_least(&self) -> bool {
        self.objective == "availability"
    }
}
