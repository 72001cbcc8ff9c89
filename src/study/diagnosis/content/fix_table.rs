//! The SLOs and the lost work without and with each fix, as the model is written and under harder conditions.

use measure::objectives::{ObjectiveVerdict, Verdict};
use record::Estimate;
use record::advice::Unsaved;
use record::consequences::Consequences;
use record::keywords;
use record::ranking::{Lead, RankInput};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

keywords! {
    /// A condition under which a fix is tested.
    Stress {
        /// The incident itself.
        AsWritten = "as_written",
        /// Each trigger is twice as long and twice as heavy.
        HarderTriggers = "harder_triggers",
        /// All workloads have half as much load again.
        MoreLoad = "more_load",
    }
}

impl Stress {
    /// The size of the triggers and the load, as multiples of the model's own.
    pub fn factors(self) -> (f64, f64) {
        match self {
            Self::AsWritten => (1.0, 1.0),
            Self::HarderTriggers => (2.0, 1.0),
            Self::MoreLoad => (1.0, 1.5),
        }
    }

    /// Its scenario in `today.yaml`.
    pub fn scenario(self) -> &'static str {
        match self {
            Self::AsWritten => "as written",
            Self::HarderTriggers => "trigger x2",
            Self::MoreLoad => "load x1.5",
        }
    }

    /// What follows "if" in a sentence.
    pub fn clause(self) -> &'static str {
        match self {
            Self::AsWritten => "the incident is as written",
            Self::HarderTriggers => "the fault is twice as long and twice as strong",
            Self::MoreLoad => "the load is 50 % higher",
        }
    }
}

/// One setting under one condition.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct StressResult {
    /// The condition.
    pub condition: Stress,
    /// The mean of `lost_work` over all workloads and queues.
    pub lost_work: Estimate,
    /// Whether all SLOs are met on average.
    pub holds: bool,
    /// The same with 95 % confidence.
    pub verdict: Verdict,
    /// The length of a run, which a longer fault may raise; 0 in results of older versions.
    #[serde(default)]
    pub simulated_s: f64,
    /// Each SLO with its value; empty in results of older versions.
    #[serde(default)]
    pub slos: Vec<ObjectiveVerdict>,
}

/// What the table has of a change.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(default)]
pub struct FixRow {
    /// What it does under each condition. Empty for a mitigation.
    pub results: Vec<StressResult>,
    /// Its name in `--with` or among the model's `scenarios`; null if the search has found it.
    pub name: Option<String>,
    /// Whether the runs cannot rank it behind the fix before it, or behind one that is tied with that.
    pub is_tied: bool,
    /// The changes without a row that the runs cannot tell from it.
    pub ties: Vec<String>,
    /// Whether lost work has put it behind the fix before it.
    pub loses_more_work: bool,
    /// What has put it behind the fix before it; null if the runs do not show that.
    pub behind: Option<Lead<()>>,
    /// What its rank follows from.
    pub inputs: Vec<RankInput>,
    /// Why it is no fix; null if it is one.
    pub objection: Option<String>,
}

keywords! {
    /// What a change has done in the short runs of the search.
    Screened {
        /// It meets the SLOs.
        Meets = "meets",
        /// It comes closer to them.
        Helps = "helps",
        /// It does not.
        NoHelp = "no_help",
    }
}

/// A change that the search has tried.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct TriedChange {
    /// In one sentence.
    pub change: String,
    /// What it has done.
    pub result: Screened,
}

/// What stands beside the rows of the fixes.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize, JsonSchema)]
pub struct FixTable {
    /// The model without a fix.
    pub today: Vec<StressResult>,
    /// The first fix at a tenth of the load, where requests hardly wait for each other. Empty without a fault, or if
    /// that loses more than the full load, as with a cache that stays cold.
    pub fault_alone: Vec<StressResult>,
    /// The number of workloads and queues.
    pub subjects: usize,
    /// The replications behind each `lost_work`.
    pub replications: u32,
    /// The changes that meet the SLOs in a short run but are not offered, each with the reason.
    pub rejected: Vec<String>,
    /// All changes that the search has tried, in that order.
    #[serde(default)]
    pub tried: Vec<TriedChange>,
    /// The milliseconds after which work counts as late, for the workloads and queues that have no SLO for that.
    #[serde(default)]
    pub default_limits_ms: Vec<f64>,
    /// What `harder_triggers` changes: each key with its value in the model, and the harder one.
    #[serde(default)]
    pub doubled: Vec<[String; 3]>,
    /// By the path of each fault and deployment, such as `faults.0`: its file and line, or else its label.
    #[serde(default)]
    pub event_names: BTreeMap<String, String>,
    /// What each fix does and costs, as `compare` has it; null without a fix, and in results of older versions.
    #[serde(default)]
    pub consequences: Option<Consequences>,
    /// Only with `--verbose`, and only for a trigger that has a size.
    pub border: Option<Border>,
    #[serde(skip)]
    pub experiment: Unsaved<Option<String>>,
}

impl FixTable {
    /// The model with a scenario for each fix and condition; `None` after the table was read from a file.
    pub fn experiment(&self) -> Option<&str> {
        self.experiment.0.as_deref()
    }
}

/// Up to which load a system holds, by the size of its triggers. Both are multiples of the model's own.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Border {
    /// Whether it only has to recover, because no fix meets the SLOs.
    pub is_of_recovery: bool,
    /// The lowest and the highest load that may be tried.
    pub loads: [f64; 2],
    /// The sizes that were tried.
    pub sizes: Vec<f64>,
    /// By size: the highest load at which it held; null if there was none.
    pub today: Vec<Option<f64>>,
    /// The same with the first fix.
    pub fixed: Vec<Option<f64>>,
}
