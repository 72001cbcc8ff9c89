//! The plan as a timeline, and the other results that only the crates of stormglass read.
//!
//! Months are counted from the review's `start`, which is month 0. Costs are per month, in the model's `currency`.

use super::{Case, Month, Recommendation, Review};
use crate::record::keywords::keywords;
use crate::search::advice::Advice;
use crate::search::size::Trial;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// What to buy in which month.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct PlanTimeline {
    /// The reserve: each month was tested with this share more than its demand.
    pub margin: f64,
    /// False without any forecast. The two `months` are then today's peak and 50 % more, and have no dates.
    pub is_dated: bool,
    /// The file of the forecast, if one was given.
    pub demand_file: Option<String>,
    /// The services whose loss the plan does not cover. There are none with `--survive`.
    pub spared: Vec<String>,
    /// From the start to the horizon.
    pub months: Vec<PlannedMonth>,
    /// In the order of their first months, the most expensive first.
    pub purchases: Vec<Purchase>,
    /// One for each month in which the system changes.
    pub steps: Vec<PlanStep>,
}

/// The system as it is planned for a month.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct PlannedMonth {
    /// Its date; null if the review has none.
    pub month: Option<Month>,
    /// Its demand in requests per second, at the peak of the day and without the reserve.
    pub load: f64,
    /// If `--peak` names it: its demand as a multiple of what it would otherwise be.
    pub peak: Option<f64>,
    /// The cost of all that runs at that load, also of what autoscalers add by themselves; null without prices.
    pub cost: Option<f64>,
    /// Whether the SLOs are met with the reserve, after the loss that the plan `survives`.
    pub holds: bool,
    /// If not: what still fails.
    pub obstacle: Option<Trial>,
}

/// More of one resource, or a fix without which no amount is enough.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Purchase {
    /// The position in `months` of the first month that needs it.
    pub first: usize,
    /// That of the last one, if it is given back before the horizon.
    pub last: Option<usize>,
    /// The change in words.
    pub change: String,
    /// What grows; null for a fix.
    pub amount: Option<PurchasedAmount>,
    /// What it adds to each of its months; null without a `price`. An instance on a priced node adds 0.
    pub cost: Option<f64>,
    /// Why it is needed.
    pub reason: PurchaseReason,
    /// The utilization of the resource in the first month without it, after the loss and without the reserve. It is
    /// extrapolated in proportion to the load, so it can exceed 1.
    pub utilization: Option<f64>,
}

/// A resource before and after a purchase.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct PurchasedAmount {
    /// The service, the zone, or `service.pool`.
    pub name: String,
    /// What is counted.
    pub unit: PurchasedUnit,
    /// The amount that would otherwise run in the first month.
    pub from: f64,
    /// The amount with the purchase.
    pub to: f64,
}

keywords! {
    /// What a purchase counts.
    PurchasedUnit {
        /// The instances of a service without an autoscaler.
        Instances = "instances",
        /// The instances at the peak, for which the bounds of an autoscaler are raised.
        AutoscaledInstances = "autoscaled_instances",
        /// The cores of each instance.
        Cores = "cores",
        /// The workers of each instance.
        Workers = "workers",
        /// The size of a pool.
        Connections = "connections",
        /// The nodes of a zone.
        Nodes = "nodes",
        /// The cores of each node of a zone.
        NodeCores = "node_cores",
    }
}

keywords! {
    /// Why a purchase is needed.
    PurchaseReason {
        /// The first month's load misses the SLOs, even with everything up.
        Load = "load",
        /// The first month's load misses them after the loss, or with the reserve.
        Loss = "loss",
        /// The demand grows.
        Growth = "growth",
        /// The demand has a peak, after which it falls again.
        Peak = "peak",
        /// An autoscaler does not keep up with the steepest ramp of the day.
        Ramp = "ramp",
    }
}

/// The system from some month on.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct PlanStep {
    /// The position of that month in `months`.
    pub first: usize,
    /// All that differs from today's model then. It is empty if everything has been given back.
    #[serde(flatten)]
    pub advice: Advice,
}

/// How long today's system suffers from a loss at its peak, while autoscalers act and instances move to other nodes.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct OutageAfterLoss {
    /// The kind of loss.
    pub case: Case,
    /// What is lost and does not return, such as `zone:a`.
    pub without: String,
    /// The seconds until all workloads and queues have recovered in one run; null if they have not after `watched_s`.
    pub lasts_s: Option<f64>,
    /// The seconds for which a recovery was awaited.
    pub watched_s: f64,
}

/// `None` without a rate, after a stop, and in a folder of an older version.
pub fn timeline_of(record: &Review) -> Option<&PlanTimeline> {
    record.timeline.as_ref()
}

/// One for each kind of loss with which the SLOs are missed at the peak.
pub fn outages_of(record: &Review) -> &[OutageAfterLoss] {
    &record.outages
}

/// If the system is overloaded: the lower load at which dependencies, surges, downtime and fixes were studied.
pub fn studied_at(record: &Review) -> Option<f64> {
    record.studied_at
}

/// Whether a recommendation is left out of the patch, because it adds hardware that the plan does not need, or because a
/// model cannot state it.
pub fn is_optional(fix: &Recommendation) -> bool {
    fix.is_optional
}

/// The advice of the recommendations and of the plan's steps, and then that of the whole review.
pub fn all_advice(record: &mut Review) -> impl Iterator<Item = &mut Advice> {
    let steps = record
        .timeline
        .iter_mut()
        .flat_map(|plan| &mut plan.steps)
        .map(|step| &mut step.advice);
    record
        .recommendations
        .iter_mut()
        .map(|fix| &mut fix.advice)
        .chain(steps)
        .chain([&mut record.advice])
}
