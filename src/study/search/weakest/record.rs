//! What a search for the weakest points has found.

use super::tipping::{AsWritten, Tipping};
use crate::catalogue::{Kind, Rate, Scope};
use measure::objectives::{Harm, ObjectiveVerdict};
use record::bottleneck::Bottleneck;
use record::keywords;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use sorted::Order;
use std::collections::BTreeMap;

keywords! {
    /// Whether faults were found that hurt.
    #[derive(Default)]
    WeakestOutcome {
        /// At least one set does.
        Found = "found",
        /// None of the sets that were tried does.
        NoneFound = "none_found",
        /// Most requests fail, or a backlog grows, even without faults, so none was tried.
        #[default]
        MissedWithoutFaults = "missed_without_faults",
        /// The search was stopped; the result has what was found so far.
        Unfinished = "unfinished",
    }
}

/// The smallest sets of faults that hurt. A bad minute is a minute in which all requests fail or are too slow, or two
/// in which half of them do.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize, JsonSchema)]
pub struct Weakest {
    /// Whether there are any.
    pub outcome: WeakestOutcome,
    /// The model's name.
    pub model: String,
    /// Absent unless the model misses an SLO as it is written.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub as_written: Option<AsWritten>,
    /// The services with one instance, and the nodes and zones with all instances of a service, whose crash breaks an SLO.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub single_points: Vec<String>,
    /// The smallest faults that cost more work than they must; absent if they were not searched for.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub tipping: Option<Tipping>,
    /// The sets, the one that uses most of a budget first.
    pub weaknesses: Vec<Weakness>,
    /// The workload or queue that uses most of its own budget. The total, its uncertainty and the budget are its.
    #[serde(default)]
    pub workload: String,
    /// The bad minutes of all weaknesses, all tolerated faults, and with everything up.
    pub bad_minutes_per_year: f64,
    /// The bad minutes of each workload and queue that has a budget, the worst first.
    #[serde(default)]
    pub budgets: Vec<Budget>,
    /// The bad minutes that the objectives allow; null without an objective for availability or latency.
    pub budget_minutes_per_year: Option<f64>,
    /// How far off the total may be.
    pub uncertainty: Uncertainty,
    /// Single faults that cost requests, as until callers notice them, but after that break no objective.
    pub tolerated: Vec<Tolerated>,
    /// Single faults that break no objective, but make degraded answers more frequent by over one point.
    #[serde(default)]
    pub degrading: Vec<String>,
    /// Sets that miss an objective on average, but not with 95 % confidence.
    pub unclear: Vec<String>,
    /// The sizes from which surges and slow services hurt that are harmless in the catalogue.
    pub thresholds: Vec<Threshold>,
    /// By the number of faults in a set: what was tried.
    pub coverage: Vec<Coverage>,
    /// The rates of the faults in the catalogue.
    pub rates: Vec<Rate>,
    /// The seconds that are charged for a failure that outlives its fault.
    pub manual_recovery_s: f64,
    /// Whether they are assumed.
    pub manual_recovery_assumed: bool,
    /// The assumed values on which the result depends.
    pub depends: Vec<Dependence>,
    /// The scenarios of all weaknesses, as the section `scenarios` of a model; absent without any.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub scenarios: Option<String>,
    /// A unified diff that adds them to the model file; absent if it cannot be edited in place.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub patch: Option<String>,
    /// The seconds that callers and autoscalers get to react to a fault.
    pub reaction_s: f64,
    /// The seconds to react if an instance is silent.
    pub reaction_to_silence_s: f64,
    /// The seconds after that in which the objectives are judged, unless a glance is enough.
    pub measured_s: f64,
    /// The seconds for which recovery is awaited.
    pub awaited_s: f64,
    /// The random seed.
    pub seed: u64,
    /// The number of replications in all.
    pub runs: u32,
    /// What else readers should know.
    pub warnings: Vec<String>,
    /// Broken invariants of the simulation.
    pub violations: u64,
}

impl Weakest {
    /// For a model that has promised nothing.
    pub(crate) fn drop_budgets(&mut self) {
        self.budget_minutes_per_year = None;
        for budget in &mut self.budgets {
            budget.budget_minutes_per_year = None;
        }
        for weakness in &mut self.weaknesses {
            (weakness.budget_share, weakness.times_per_year_for_budget) = (None, None);
        }
    }

    /// The first weakness that leaves orders wrong or undos stuck, or loses messages or writes. Bad minutes do not count these.
    pub fn worst_loss(&self) -> Option<(&Weakness, &ObjectiveVerdict)> {
        let is_loss = |one: &&ObjectiveVerdict| {
            let harm = one.objective.harm();
            matches!(
                harm,
                Some(Harm::Wrong | Harm::Lost | Harm::LostWrites | Harm::Stuck)
            )
        };
        let mut all = self.weaknesses.iter();
        all.find_map(|it| Some((it, it.objectives.iter().find(is_loss)?)))
    }

    /// Each weakness with its mirror images, the group that uses most of a budget first.
    pub fn groups(&self) -> Vec<Vec<&Weakness>> {
        let mut groups: Vec<Vec<&Weakness>> = Vec::new();
        for weakness in &self.weaknesses {
            let is_like =
                |group: &&mut Vec<&Weakness>| weakness.like.as_ref() == Some(&group[0].name);
            match groups.iter_mut().find(is_like) {
                Some(group) => group.push(weakness),
                None => groups.push(vec![weakness]),
            }
        }
        let weight = |it: &&Weakness| it.budget_share.unwrap_or(it.bad_minutes_per_year);
        let minutes = |group: &[&Weakness]| group.iter().map(weight).sum::<f64>();
        groups.order_by(|a, b| minutes(b).total_cmp(&minutes(a)));
        groups
    }
}

/// The bad minutes a year of a workload or a queue.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "BadMinutes")]
pub struct Budget {
    /// Its name, or `queues.NAME`.
    pub workload: String,
    /// In all.
    pub bad_minutes_per_year: f64,
    /// The bad minutes with everything up.
    pub calm_minutes_per_year: f64,
    /// The bad minutes that its objectives allow.
    pub budget_minutes_per_year: Option<f64>,
    /// The bad minutes of each single fault.
    #[serde(skip)]
    pub(crate) by_name: BTreeMap<String, f64>,
}

/// Faults that break an objective together, or leave a failure that outlives them. No smaller set of them does.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Weakness {
    /// The names of its parts, joined by ` + `.
    pub name: String,
    /// The entries of the catalogue.
    pub parts: Vec<Part>,
    /// As in a model.
    pub faults: Vec<Value>,
    /// As in a model: restarts, and bad pushes with a rollback.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub deployments: Vec<Value>,
    /// As `config.pushes` in a model.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub pushes: Vec<Value>,
    /// The workload or queue of whose budget it uses most. The following figures are its.
    #[serde(default)]
    pub workload: String,
    /// For several faults: beyond what each costs alone.
    pub bad_minutes_per_year: f64,
    /// What it adds to the total, which may be that of another workload.
    #[serde(default)]
    pub minutes_in_total: Option<f64>,
    /// The 95 % interval of its bad minutes over replications.
    pub noise: [f64; 2],
    /// The share of the error budget that they use.
    pub budget_share: Option<f64>,
    /// How often all its faults are there at the same time.
    pub times_per_year: f64,
    /// The mean seconds for which they are.
    pub duration_s: f64,
    /// How often that would use up the whole budget; null if it costs no bad minutes.
    pub times_per_year_for_budget: Option<f64>,
    /// Whether the rate of any part is assumed.
    pub assumed: bool,
    /// The share of requests that fail or are too slow while it lasts, beyond those without faults.
    pub loss: f64,
    /// Seconds from its end until requests are good again, after it has lasted for `duration_s`;
    /// null if they were still bad after `awaited_s`.
    pub recovery_s: Option<f64>,
    /// The objectives that it breaks, on replications that the search has not seen; the worst first.
    pub objectives: Vec<ObjectiveVerdict>,
    /// The number of those replications.
    pub replications: u32,
    /// The name with the smallest sizes that still hurt; null without sizes, and if it was not shrunk.
    pub smallest: Option<String>,
    /// Whether these sizes are only the smallest that were tried.
    pub hurts_at_any_size: bool,
    /// If it does not recover: the shortest length in seconds after which it does not; null if it was not shrunk.
    pub shortest_s: Option<f64>,
    /// The way of most failures, from the cause to the user; empty if no request fails, or it was not explained.
    pub why: Vec<String>,
    /// What is closest to its limit.
    pub bottleneck: Option<Bottleneck>,
    /// The name of the weakness of which it is a mirror image. It was not run, and has the figures of that one.
    pub like: Option<String>,
    /// How to run it; null for a mirror image.
    pub scenario: Option<Scenario>,
}

/// An entry of the catalogue.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Part {
    /// Such as `payment-1 slow x2`.
    pub name: String,
    /// Its kind.
    pub kind: Kind,
    /// The kind of its place, if it has one.
    pub place: Option<Scope>,
    /// The service, if it hits only one.
    pub service: Option<String>,
}

/// A run that shows a weakness.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Scenario {
    /// Its name under `scenarios`.
    pub name: String,
    /// Its keys there, as YAML.
    pub yaml: String,
    /// The command that runs it with the model file as it is.
    pub command: String,
}

/// Three reasons why the total may be off, in bad minutes a year.
#[derive(Clone, Copy, PartialEq, Debug, Default, Serialize, Deserialize, JsonSchema)]
pub struct Uncertainty {
    /// The total if all 95 % intervals are at their low ends, and at their high ends.
    pub noise: [f64; 2],
    /// What the sets that were not run would add if each stopped all requests while it lasts.
    pub not_run: f64,
    /// The total if all faults happen a third as often, and three times as often.
    pub rates: [f64; 2],
}

/// A single fault that is no weakness, and still costs requests.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Tolerated {
    /// Its name.
    pub name: String,
    /// What it costs the workload or queue that it costs most.
    pub bad_minutes_per_year: f64,
}

/// The factor from which a fault hurts alone.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Threshold {
    /// The fault, without its size.
    pub name: String,
    /// Null if it is harmless up to `tried`.
    pub factor: Option<f64>,
    /// The highest factor that was tried.
    pub tried: f64,
}

/// What was tried of the sets of some size.
#[derive(Clone, Copy, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Coverage {
    /// The number of faults in each set.
    pub faults: u32,
    /// The number of such sets of which no part is known to hurt.
    pub sets: u64,
    /// How many of these sets were run, themselves or as a symmetric set.
    pub tried: u64,
}

/// An assumed value with which the result would be another.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "Turn")]
pub struct Dependence {
    /// The assumption.
    pub path: String,
    /// The end of its range, or the alternative, that was tried.
    pub at: String,
    /// The first of the changes happens below this value.
    pub below: Option<String>,
    /// Or above this one.
    pub above: Option<String>,
    /// Whether the objectives are missed there even without faults.
    pub missed_without_faults: bool,
    /// The sets that hurt only there.
    pub adds: Vec<String>,
    /// The weaknesses that are harmless there.
    pub removes: Vec<String>,
    /// For a rate: the total there.
    pub bad_minutes_per_year: Option<f64>,
}
