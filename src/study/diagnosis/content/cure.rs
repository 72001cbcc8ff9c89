//! The changes that were tried against what an explanation shows.

use super::fix_table::{FixRow, FixTable};
use measure::objectives::{Objective, Verdict};
use record::Estimate;
use record::advice::{Fix, Settings};
use record::keywords;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A change of the model that has helped on seeds which the search for it has not seen.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize, JsonSchema)]
pub struct Cure {
    /// The change.
    #[serde(flatten)]
    pub fix: Fix,
    /// Its place among the fixes that are shown, from 1, in one ranking of `cures` and `reworks`; null if it is not ranked.
    #[serde(default)]
    pub rank: Option<u32>,
    /// The kinds of its changes, such as `raise:pools.size` or `retry_budget`.
    #[serde(default)]
    pub ids: Vec<String>,
    /// What it takes to make it.
    #[serde(default)]
    pub effort: Effort,
    /// Whether all objectives hold with it, on average. If not, it only comes closer.
    pub holds: bool,
    /// Whether they hold in a run of the model's length, but not in a longer one.
    #[serde(default, rename = "brief")]
    pub is_brief: bool,
    /// Whether they hold with 95 % confidence.
    #[serde(rename = "sure")]
    pub is_sure: bool,
    /// Whether they also hold with 95 % confidence if all work takes 20 % longer.
    pub holds_slower: bool,
    /// Whether one is then missed with that confidence.
    #[serde(default)]
    pub fails_slower: bool,
    /// The harder trigger or the higher load under which it misses the SLOs, or, if it only comes closer, no longer recovers.
    #[serde(default)]
    pub fails_if: Option<String>,
    /// Whether failures outlast the fault or spread to other requests today, and do neither with it.
    #[serde(default)]
    pub ends_cascade: bool,
    /// If failures outlast the fault today: the seconds in which the system recovers with it; null if it does not.
    #[serde(default)]
    pub recovery_s: Option<f64>,
    /// Whether it turns failures into degraded answers, as a fallback does.
    pub hides: bool,
    /// The objectives, without and with it.
    pub figures: Vec<CuredFigure>,
    /// Its row in the table of fixes.
    #[serde(flatten)]
    pub row: FixRow,
    /// The replications with it.
    pub replications: u32,
    /// The hardware that it adds.
    pub price: Price,
    /// The assumed values with which the objectives are missed all the same, as `PATH=VALUE`.
    pub not_if: Vec<String>,
}

keywords! {
    /// What it takes to make a change.
    #[derive(Default)]
    Effort {
        /// Settings are changed.
        #[default]
        Setting = "setting",
        /// The platform or a provider must change, as for a standby or a faster failover.
        Platform = "platform",
        /// Code must change.
        Code = "code",
    }
}

/// An objective, without and with a cure.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct CuredFigure {
    /// The objective.
    #[serde(flatten)]
    pub objective: Objective,
    /// Its value today.
    pub before: Estimate,
    /// Its value with the cure.
    pub after: Estimate,
    /// Its verdict today.
    pub was: Verdict,
    /// Its verdict with the cure.
    pub verdict: Verdict,
    /// Whether the model does not state it: the search has added it, so that a cure makes nothing much worse.
    #[serde(
        default,
        rename = "implied",
        skip_serializing_if = "std::ops::Not::not"
    )]
    pub is_implied: bool,
    /// Whether the two values differ by no more than chance.
    #[serde(
        default,
        rename = "unchanged",
        skip_serializing_if = "std::ops::Not::not"
    )]
    pub is_unchanged: bool,
}

impl CuredFigure {
    /// If the objective is missed today: the share of the gap to its target that the cure leaves.
    pub fn gap_left(&self) -> Option<f64> {
        let [before, after] =
            [self.before.mean?, self.after.mean?].map(|it| it - self.objective.target);
        let is_missed = if self.objective.is_least() {
            before < 0.0
        } else {
            before > 0.0
        };
        is_missed.then(|| {
            if self.is_unchanged {
                1.0
            } else {
                after / before
            }
        })
    }
}

/// Hardware that is added.
#[derive(Clone, Copy, PartialEq, Debug, Default, Serialize, Deserialize, JsonSchema)]
pub struct Price {
    /// Instances; with an autoscaler, at its maximum.
    pub instances: u32,
    /// Nodes.
    pub nodes: u32,
    /// Cores that instances and nodes get beyond their size today. Added workers count, unless the fix also works on today's cores.
    pub cores: f64,
    /// The memory that they get beyond their size today, in MiB.
    pub memory_mib: f64,
    /// What all of it costs, with larger machines in proportion to their cores; null if a `price` is missing.
    pub cost: Option<f64>,
    /// Whether some of it is needed only while an autoscaler is at its maximum.
    #[serde(default)]
    pub at_most: bool,
}

keywords! {
    /// What a search for cures has found.
    #[derive(Default)]
    CureOutcome {
        /// The objectives hold as it is.
        NotNeeded = "not_needed",
        /// They hold with the first cure.
        Found = "found",
        /// Changes only come closer, or hide failures.
        NotEnough = "not_enough",
        /// No change helps.
        NothingHelps = "nothing_helps",
        /// It was stopped.
        #[default]
        Unfinished = "unfinished",
    }
}

/// How cures were sought.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize, JsonSchema)]
pub struct CureSearch {
    /// What was found.
    pub outcome: CureOutcome,
    /// Whether the model has objectives. If not, cures aim at an availability of 99.9 %.
    pub has_objectives: bool,
    /// The replications of the model as it is.
    pub replications: u32,
    /// Further settings that meet the SLOs on fresh seeds, but have no row in the table.
    #[serde(default)]
    pub others: Vec<Cure>,
    /// The fixes that change code or the platform.
    #[serde(default)]
    pub reworks: Vec<Cure>,
    /// If all fixes need hardware or code: the setting that comes closest without any.
    #[serde(default)]
    pub partial: Vec<Cure>,
    /// The best change that gives up work. It is no fix.
    #[serde(default)]
    pub mitigations: Vec<Cure>,
    /// The faults, changes and batches of the model without any one of which the objectives hold.
    #[serde(default)]
    pub triggers: Vec<String>,
    /// The other ones, each with the share of requests that fail with it and without it.
    #[serde(default)]
    pub missed_without: Vec<String>,
    /// Events, and the settings that chains name, each with the failures of the same run without it.
    #[serde(default)]
    pub left_out: Vec<LeftOut>,
    /// If failures last to the end of the run: what ends them after they have begun.
    #[serde(default)]
    pub recoveries: Vec<Recovery>,
    /// What the `results` of the fixes are compared with.
    #[serde(default)]
    pub table: Option<FixTable>,
    /// The changes of `--with` and of the model's `scenarios` that are no fixes, each with its `objection`.
    #[serde(default)]
    pub declined: Vec<Cure>,
    /// More of a resource that does not help alone.
    pub no_help: Vec<NoHelp>,
    /// The number of changes that were run.
    pub tried: u32,
    /// The number of single changes that were not, as they are less likely to help.
    pub untried: u32,
    /// The number of replications in all.
    pub runs: u32,
    /// What else readers should know.
    pub warnings: Vec<String>,
    /// Broken invariants of the simulation.
    pub violations: u64,
}

/// The explained run without an event or a setting.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct LeftOut {
    /// Its label.
    pub cause: String,
    /// Its path in the model.
    pub path: String,
    /// The value at that path which leaves it out.
    #[serde(default)]
    pub value: String,
    /// By burst: the requests that end in that time without it.
    #[serde(default)]
    pub requests: Vec<u64>,
    /// Those of them that fail.
    pub failed: Vec<u64>,
    /// The failures of the whole run.
    pub failed_in_all: u64,
    /// By burst: whether it is a cause of it. Null if it begins later, or no requests end then.
    #[serde(default)]
    pub is_cause: Vec<Option<bool>>,
}

/// A change that does not help in the short runs of the search.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct NoHelp {
    /// In one sentence.
    pub change: String,
    /// Its values by their paths.
    pub settings: Settings,
    /// The objective that is missed by most today.
    #[serde(flatten)]
    pub objective: Objective,
    /// Its mean in those runs.
    pub before: Option<f64>,
    /// Its value with the change.
    pub after: Option<f64>,
}

/// An action during an outage, after which the objectives hold again.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Recovery {
    /// In one sentence.
    pub change: String,
    /// Its values by their paths. They include the `run.warmup` and `run.duration` between which the objectives were judged.
    pub settings: Settings,
}
