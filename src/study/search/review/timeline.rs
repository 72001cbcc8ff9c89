//! The plan as a timeline, and the other results that only the crates of stormglass read.
//!
//! Months are counted from the review's `start`, which is month 0. Costs are per month, in the model's `currency`.

use super::forecast::{ForecastColumn, HORIZON_MONTHS};
use super::{Case, LoadRow, Month, Review};
use crate::advice::Advice;
use crate::size::Trial;
use record::keywords;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// What to buy and to give back in which month.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct PlanTimeline {
    /// The reserve: each month was tested with this share more than its demand.
    pub margin: f64,
    /// False without any forecast. The two `months` are then today's peak and 50 % more, and have no dates.
    pub is_dated: bool,
    /// The file of the forecast, if one was given.
    pub demand_file: Option<String>,
    /// The heading or the number of its column that was read.
    #[serde(default)]
    pub demand_column: Option<String>,
    /// Its sheet, if it is a workbook.
    #[serde(default)]
    pub demand_sheet: Option<String>,
    /// Its column with the total demand; null if only workloads have columns.
    #[serde(default)]
    pub demand_total: Option<ForecastColumn>,
    /// The services whose loss the plan does not cover. There are none with `--survive`.
    pub spared: Vec<String>,
    /// From the start to the horizon.
    pub months: Vec<PlannedMonth>,
    /// In the order of their first months, the most expensive first.
    pub purchases: Vec<Purchase>,
    /// One for each month in which the system changes.
    pub steps: Vec<PlanStep>,
    /// The SLOs in the month of the highest demand.
    #[serde(default)]
    pub busiest: Option<BusiestMonth>,
    /// How long today's system is disturbed by the loss that the plan is for, if it meets the SLOs afterwards.
    #[serde(default)]
    pub recovery: Option<OutageAfterLoss>,
    /// The services for which no saving was sought.
    #[serde(default)]
    pub not_sized: Vec<NotSized>,
    /// The services whose instances share the partitions of a queue.
    #[serde(default)]
    pub consumers: Vec<PartitionedConsumer>,
    /// What is given back, in the order of the months. Their costs are negative.
    #[serde(default)]
    pub savings: Vec<Purchase>,
    /// The last month of the budget in which something is given back, and the `capacity` that it would have without any saving.
    #[serde(default)]
    pub without_savings: Option<(usize, f64)>,
    /// Today's capacity after the loss with the instances that run at today's peak; null unless autoscalers can add to them.
    #[serde(default)]
    pub capacity_running: Option<f64>,
    /// Whether all months have today's mix of the workloads. Folders before 0.5.0 say so by having no `capacity_today`.
    #[serde(default)]
    pub has_one_mix: bool,
    /// All that have a rate.
    #[serde(default)]
    pub workloads: Vec<PlannedWorkload>,
    /// For each of the `fills` of the review's `headroom`: what the loss that the plan is for leaves of it.
    #[serde(default)]
    pub fills: Vec<FillAfterLoss>,
    /// The review's `warnings` that come from its study of resilience, and have no bearing on the plan.
    #[serde(default)]
    pub warnings_of_risks: Vec<String>,
}

/// The demand of one workload.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct PlannedWorkload {
    /// Its name.
    pub name: String,
    /// Whether it has a forecast of its own. The others share one, or stay as they are today.
    pub has_forecast: bool,
    /// Where the file has its own forecast.
    #[serde(default)]
    pub column: Option<ForecastColumn>,
    /// Its requests per second, for each of the `months`.
    pub loads: Vec<f64>,
}

/// A resource of today's system after a loss.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct FillAfterLoss {
    /// The load at which what is left of it is full, with autoscalers at their maximum.
    pub full_at: f64,
    /// The same with the instances that today's autoscalers run in each month; empty without dates or a loss.
    #[serde(default)]
    pub full_at_by_month: Vec<f64>,
    /// The share of it that is left of the instances that run at today's peak.
    pub left_today: f64,
    /// The months until the demand and the reserve fill what is left.
    pub months: Option<f64>,
}

impl PlanTimeline {
    /// The number of months that a budget is for. Without a file, the month a year ahead already belongs to the next one.
    pub fn budgeted(&self) -> usize {
        match self.months.len() {
            count if count == HORIZON_MONTHS + 1 && self.demand_file.is_none() => HORIZON_MONTHS,
            count => count,
        }
    }
}

/// The SLOs at the highest demand of the months that a budget is for.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct BusiestMonth {
    /// Its position in `months`.
    pub month: usize,
    /// With today's system; null unless that demand is above today's peak.
    pub today: Option<LoadRow>,
    /// With the system of the plan; null if that is the same.
    pub planned: Option<LoadRow>,
}

/// A service that the plan never makes smaller.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct NotSized {
    /// Its name.
    pub service: String,
    /// Why not.
    pub reason: NotSizedReason,
}

keywords! {
    /// Why a service is never made smaller.
    NotSizedReason {
        /// It holds data, or may do so. What it needs of memory and disks is not simulated.
        MayHoldData = "may_hold_data",
        /// A lost instance breaks the SLOs, or its callers would not notice one.
        Unprotected = "unprotected",
        /// It is external, so that its `price` is in no sum.
        External = "external",
    }
}

/// A service of which one instance at a time consumes each partition of a queue.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct PartitionedConsumer {
    /// Its name.
    pub service: String,
    /// That of the queue.
    pub queue: String,
    /// The number of the queue's partitions.
    pub partitions: u32,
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
    /// What the cost would be higher if nothing of today's system had been given back.
    #[serde(default)]
    pub saved: f64,
    /// The capacity after the loss that the plan `survives`; null if it is not known. With a `capacity_running`, it has the
    /// instances that run in this month, and otherwise autoscalers at their maximum.
    #[serde(default)]
    pub capacity: Option<f64>,
    /// The same of today's system, if the mix or these instances change. Both are for the mix of this month, and may be derived from the runs of another.
    #[serde(default)]
    pub capacity_today: Option<f64>,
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
    /// The utilization of the resource in the first month with the purchases of the month before, right after the loss and without the reserve. It is
    /// extrapolated in proportion to the load, so it can exceed 1.
    pub utilization: Option<f64>,
}

/// A resource before and after a purchase.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct PurchasedAmount {
    /// The service, the zone, or `service.pool`. It is empty for the nodes of all zones.
    pub name: String,
    /// What is counted.
    pub unit: PurchasedUnit,
    /// The amount that would otherwise run in the first month; in a step, that of the month before.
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
        /// In a step: the minimum of an autoscaler.
        AutoscalerMinimum = "autoscaler_minimum",
        /// In a step: its maximum.
        AutoscalerMaximum = "autoscaler_maximum",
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
        /// It is given back, as no later month needs it.
        Saving = "saving",
    }
}

/// The system from some month on.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct PlanStep {
    /// The position of that month in `months`.
    pub first: usize,
    /// All that differs from today's model then. It is empty if the system is as today.
    #[serde(flatten)]
    pub advice: Advice,
    /// What differs from the month before, the most expensive first.
    #[serde(default)]
    pub amounts: Vec<PurchasedAmount>,
    /// The other changes from the month before, in words.
    #[serde(default)]
    pub fixes: Vec<String>,
    /// What these add to the cost of the month; null if something without a `price` grows.
    #[serde(default)]
    pub cost: Option<f64>,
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

impl Review {
    /// The changes that `together` was measured with; those of the review's patch if it does not have its own.
    pub fn advice_of_all(&self) -> &Advice {
        let own = self.together.as_ref().and_then(|all| all.advice.as_ref());
        own.unwrap_or(&self.advice)
    }

    /// The advice of the recommendations and of the plan's steps, and then that of the whole review.
    pub fn all_advice(&mut self) -> impl Iterator<Item = &mut Advice> {
        let steps = self.timeline.iter_mut().flat_map(|plan| &mut plan.steps);
        (self.recommendations.iter_mut())
            .map(|fix| &mut fix.fix.advice)
            .chain(steps.map(|step| &mut step.advice))
            .chain(self.together.iter_mut().flat_map(|all| &mut all.advice))
            .chain([&mut self.advice])
    }
}
