//! What a search for the best setting has found.

use crate::advice::{Advice, OtherAnswer, Settings};
use measure::objectives::{Objective, ObjectiveVerdict, Verdict};
use record::Estimate;
use record::consequences::Consequences;
use record::keywords;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use trials::ranking::{Goal, Rationale};

keywords! {
    /// What to do.
    TuneOutcome {
        /// `settings` meet the objectives, and are better than today's.
        Found = "found",
        /// Today's setting meets them, and none that was tried is better.
        KeepToday = "keep_today",
        /// No setting that was tried meets them; see `nearest`.
        NothingMeets = "nothing_meets",
        /// The search was stopped; `best` is the best setting so far.
        Unfinished = "unfinished",
    }
}

keywords! {
    /// An end of the values that a path has in the space.
    Bound {
        /// No value is lower.
        Lowest = "lowest",
        /// No value is higher.
        Highest = "highest",
    }
}

keywords! {
    /// How a setting compares with another by a goal.
    Standing {
        /// It is better.
        Better = "better",
        /// The difference may be chance, or is too small to matter.
        Tie = "tie",
        /// It is worse.
        Worse = "worse",
        /// One of the two has no value.
        Unknown = "unknown",
    }
}

/// The best setting of an experiment's space that meets the objectives.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Tune {
    /// What to do.
    pub outcome: TuneOutcome,
    /// The setting to take, and how to apply it.
    #[serde(flatten)]
    pub advice: Advice,
    /// If nothing meets the objectives: the setting that comes nearest, which may be today's.
    pub nearest: Option<Advice>,
    /// The experiment's name.
    pub experiment: String,
    /// One or two.
    pub goals: Vec<Goal>,
    /// The paths whose values are chosen.
    pub paths: Vec<TunedPath>,
    /// What the model does as it is.
    pub today: Tested,
    /// The best setting of the space, also if today's is as good; of a front, the one nearest to the best of both goals.
    pub best: Option<Tested>,
    /// By goal: `best` minus `today`, from replications that the search has not seen.
    pub differences: Vec<GoalDifference>,
    /// Why the answer is first, with the labels of the other settings; absent if the search was stopped.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub decision: Option<Rationale<Vec<Option<String>>>>,
    /// What the answer does, beside the baseline and the runner-up; absent if the search was stopped.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub consequences: Option<Consequences>,
    /// The scenario of the model that only changes settings, and ranks ahead of the answer.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub better_scenario: Option<String>,
    /// Other settings that were shown to be as good as the answer.
    pub ties: Vec<Tested>,
    /// Settings that looked better than `best`, but meet the objectives only on average.
    pub unsure: Vec<Tested>,
    /// With two goals: the settings that meet the objectives, and that no other beats in both; by the first goal.
    pub front: Vec<Tested>,
    /// The single instances that the answer multiplies, although the model does not say that they are stateless; absent without any.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub assumed_stateless: Vec<String>,
    /// The assumed values on which the answer depends.
    pub depends: Vec<Dependence>,
    /// Limits that were taken from today's figures, because the model has no such objectives; the loosest of all cases.
    pub guards: Vec<Objective>,
    /// The scenarios and conditions in which the objectives must hold; the model itself has an empty name.
    pub cases: Vec<String>,
    /// All settings that were tried, best first, with the figures of the search and only their closest objective.
    pub tried: Vec<Tested>,
    /// The number of settings in the space, before constraints; null if ranges are sampled.
    pub space: Option<u64>,
    /// The random seed.
    pub seed: u64,
    /// The number of replications in all.
    pub runs: u32,
    /// What else readers should know.
    pub warnings: Vec<String>,
    /// Broken invariants of the simulation.
    pub violations: u64,
}

/// A path whose value is chosen.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct TunedPath {
    /// Where it stands in the model.
    pub path: String,
    /// The end of the space at which `best` has it; a better setting may lie beyond.
    pub bound: Option<Bound>,
}

/// A setting, and what the model does with it.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Tested {
    /// Its values; today's lack those that the model leaves out.
    pub settings: Settings,
    /// In the order of `paths`: the label of each value, or the value.
    pub labels: Vec<Option<String>>,
    /// By goal: the mean over all cases and replications, with its 95 % interval.
    pub goals: Vec<Estimate>,
    /// Whether the objectives hold in all cases; by their means where the verdict is unclear.
    pub holds: bool,
    /// The weakest verdict of all cases.
    pub verdict: Verdict,
    /// The replications of each case.
    pub replications: u32,
    /// The case with the smallest margin.
    pub case: String,
    /// The objectives in that case, the one with the smallest margin first.
    pub objectives: Vec<ObjectiveVerdict>,
    /// The limit of the simulator that ended a replication, which then meets no objective.
    pub cut: Option<String>,
}

/// The paired difference of two settings in a goal.
#[derive(Clone, Copy, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct GoalDifference {
    /// With its 99 % interval.
    #[serde(flatten)]
    pub estimate: Estimate,
    /// What it means.
    pub verdict: Standing,
}

/// An assumed value with which the answer would be another.
pub type Dependence = OtherAnswer<TuneOutcome>;
