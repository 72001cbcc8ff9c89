//! The tipping points that a search has found.

use crate::catalogue::Kind;
use record::ObjectiveRecord;
use record::advice::Fix;
use record::keywords;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

/// The smallest faults and operations that cost more work than they must.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize, JsonSchema)]
pub struct Tipping {
    /// Of those that are not `like` another, the largest `excess_s` comes first. Fresh seeds have confirmed each.
    pub points: Vec<TippingPoint>,
    /// The requests per second of all workloads.
    pub load: f64,
    /// The number of faults that the model implies.
    pub faults: u32,
    /// How many of them were tried.
    pub tried: u32,
    /// The faults that seemed to cascade, but were not confirmed, or were beyond the budget.
    pub unconfirmed: Vec<String>,
    /// The faults of which nothing was measured: the model is not valid with them, or their run explodes.
    #[serde(default)]
    pub unmeasured: Vec<String>,
    /// The seconds of the longest fault.
    pub longest_s: f64,
    /// The seconds for which recovery is awaited.
    pub awaited_s: f64,
}

keywords! {
    /// How the damage of a fault goes beyond it.
    TippingEffect {
        /// There is no recovery within `awaited_s`.
        NoRecovery = "no_recovery",
        /// Requests fail or are late although they do not need what the fault has hit.
        Spreads = "spreads",
        /// The recovery takes at least 20 s, and longer than the fault.
        SlowRecovery = "slow_recovery",
        /// Messages become dead letters, expire or are dropped.
        LosesMessages = "loses_messages",
        /// Clearly more work fails or is late than the fault alone must cost.
        LosesWork = "loses_work",
    }
}

impl TippingEffect {
    pub(super) const BY_GRAVITY: [Self; 5] = [
        Self::NoRecovery,
        Self::LosesMessages,
        Self::Spreads,
        Self::SlowRecovery,
        Self::LosesWork,
    ];

    /// Whether a larger fault is worth naming if it has a graver effect than this.
    pub(super) fn is_mild(self) -> bool {
        matches!(self, Self::SlowRecovery | Self::LosesWork)
    }

    /// Whether it can only be judged once the system has recovered.
    pub(super) fn needs_whole_run(self) -> bool {
        self != Self::Spreads
    }
}

/// A fault at the smallest size from which it cascades.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct TippingPoint {
    /// The fault without its size, such as `db pauses`.
    pub name: String,
    /// Its kind; a partition is `silent`.
    pub kind: Kind,
    /// How long it lasts, in seconds. Without a `factor` or a `ratio`, this is its size.
    pub duration_s: f64,
    /// The size of a slowdown or a surge.
    pub factor: Option<f64>,
    /// Whether it has cascaded at half this size, too.
    pub at_any_size: bool,
    /// What follows.
    pub effect: TippingEffect,
    /// The workload, or `queues.NAME`, that suffers most.
    pub workload: String,
    /// For a slow recovery: its seconds.
    pub recovery_s: Option<f64>,
    /// If it spreads: the share of the workload's requests that fail or are late, in its worst 10 s.
    pub loss: Option<f64>,
    /// If it spreads: at most this share of them needs what the fault has hit.
    pub exposed: Option<f64>,
    /// The root cause, and what made it worse; empty if none stands out.
    pub mechanism: Vec<String>,
    /// The position of an earlier point that shows the same weakness.
    pub like: Option<usize>,
    /// Whether a fix was searched for.
    pub is_fix_searched: bool,
    /// A change with which it did not cascade on fresh seeds.
    pub fix: Option<TippingFix>,
    /// As in a model; empty for an operation, which only the `command` has.
    pub faults: Vec<Value>,
    /// A run that shows it.
    pub command: String,
    /// The share of requests that the fault lets fail.
    #[serde(default)]
    pub ratio: Option<f64>,
    /// Whether it is an operation that only happens or not, such as a rollout.
    #[serde(default)]
    pub has_no_size: bool,
    /// The work that is lost beyond what the fault alone must cost, as seconds of a complete outage. It is the mean over the
    /// largest size, a third and a ninth of that; null in results of older versions.
    #[serde(default)]
    pub excess_s: Option<f64>,
    /// If it loses messages or work: their number at this size, beyond what the fault alone must cost.
    #[serde(default)]
    pub lost: Option<u64>,
    /// With a fix or a relief: the requests or messages of `workload` that fail or are late at this size, beyond what the fault must cost.
    #[serde(default)]
    pub avoidable: Option<u64>,
    /// Those that still do with that change, on the same seed.
    #[serde(default)]
    pub avoidable_with_fix: Option<u64>,
    /// The file and line of the place at which the root cause acts.
    #[serde(default)]
    pub location: Option<String>,
    /// The setting that the fix gives another value, if it changes only one.
    #[serde(default)]
    pub setting: Option<BlamedSetting>,
    /// Without such a fix: a change that lessens the damage.
    #[serde(default)]
    pub relief: Option<TippingRelief>,
}

impl TippingPoint {
    /// Its fix, or else its relief.
    pub fn offer(&self) -> Option<&Fix> {
        let relief = self.relief.as_ref().map(|relief| &relief.fix);
        self.fix.as_ref().map(|whole| &whole.fix).or(relief)
    }
}

/// A change of settings that ends a cascade.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct TippingFix {
    /// The change.
    #[serde(flatten)]
    pub fix: Fix,
    /// The largest size of the fault at which it was confirmed: seconds, a factor or a ratio.
    pub holds_at: f64,
    /// Whether the largest fault that was tried still cascades.
    pub is_partial: bool,
}

/// A change of settings that passes the test of every fix, but does not end the effect of a fault.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct TippingRelief {
    /// The change.
    #[serde(flatten)]
    pub fix: Fix,
    /// The share of the work beyond the fault that it has saved on a fresh seed, at up to twice the tipping point.
    pub saves: f64,
}

/// A setting with its value in the model.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct BlamedSetting {
    /// As `--set` takes it.
    pub path: String,
    /// Its name within its service, policy or queue.
    pub key: String,
    /// As YAML.
    pub value: String,
    /// Its file and line; for a default, those of the block around it.
    pub location: Option<String>,
}

/// Why a model misses an SLO as it is written.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct AsWritten {
    /// That SLO.
    pub objective: ObjectiveRecord,
    /// Whether the model has faults, deployments or config changes of its own.
    pub has_faults: bool,
    /// Null if none stands out.
    pub root_cause: Option<String>,
    /// The file and line of the place at which that acts.
    pub location: Option<String>,
}
