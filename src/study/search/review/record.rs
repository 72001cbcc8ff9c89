//! What a review has found. Loads are requests per second, and shares 0..=1.

use super::timeline::{OutageAfterLoss, PlanTimeline};
use super::{CapacityAfterLoss, Day, Month, Need, NotRecommended, Plan, Recommendation, Together};
use crate::advice::Advice;
use crate::assumptions::Ranges;
use crate::capacity::{Bottleneck, Capacity};
use crate::size::{Survive, Trial};
use crate::validation::CheckedFigure;
use crate::weakest::Weakest;
use measure::objectives::{Objective, ObjectiveVerdict};
use record::Topology;
use record::keywords;
use record::unit::Unit;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

keywords! {
    /// The verdict of a review.
    #[derive(Default)]
    ReviewOutcome {
        /// The objectives hold at the peak, and there is no concern.
        Holds = "holds",
        /// They hold at the peak, but there are `concerns`.
        AtRisk = "at_risk",
        /// They are missed at the peak, with everything up.
        Misses = "misses",
        /// Whether they hold at the peak is too close to call, or depends on assumed values.
        Unclear = "unclear",
        /// The review was stopped; it has the parts that were finished.
        #[default]
        Unfinished = "unfinished",
    }
}

keywords! {
    /// What is wrong, or what a change is for. The most urgent comes first.
    Concern {
        /// The load is beyond the capacity, or will be within a year of the growth. That includes the loss to `survive`,
        /// and a ramp with which autoscalers do not keep up.
        Capacity = "capacity",
        /// One lost instance breaks the SLOs, or faults leave orders wrong or lose messages. If the model states all its
        /// `failure_rates`, the error budget decides in place of the lost instance.
        Outages = "outages",
        /// The system does not come back after an overload.
        Overload = "overload",
        /// The objectives are missed under the model's own faults, deployments and pushes. Also what a change is for that
/// helps against failures with everything up.
        OwnFaults = "own_faults",
        /// They are missed while the services are deployed.
        Deployments = "deployments",
    }
}

keywords! {
    /// A load at which the objectives are tested.
    Level {
        /// The load of the model, which does not vary.
        Today = "today",
        /// The mean of a load that varies.
        Mean = "mean",
        /// Each workload at its highest rate.
        Peak = "peak",
        /// The demand at the horizon, which is usually a year ahead.
        Grown = "grown",
        /// One and a half times the peak, if no growth was given.
        More = "more",
    }
}

keywords! {
    /// What happens while the objectives are tested.
    Case {
        /// Nothing.
        AllUp = "all_up",
        /// Any one instance is lost.
        Instance = "instance",
        /// Any one node is lost.
        Node = "node",
        /// Any one zone is lost.
        Zone = "zone",
        /// Each service is restarted once; a stateful one only if the model deploys it.
        Deployment = "deployment",
    }
}

keywords! {
    /// What is wrong with a dependency.
    Trouble {
        /// It refuses connections.
        Down = "down",
        /// It does not answer.
        Silent = "silent",
        /// It takes ten times as long.
        Slow = "slow",
    }
}

impl Trouble {
    /// All of them.
    pub const ALL: [Self; 3] = [Self::Down, Self::Silent, Self::Slow];
}

/// A capacity review of a model.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize, JsonSchema)]
pub struct Review {
    /// The verdict.
    pub outcome: ReviewOutcome,
    /// What is wrong, the most urgent first.
    pub concerns: Vec<Concern>,
    /// What the plan buys until its horizon, and how to apply that.
    #[serde(flatten)]
    pub advice: Advice,
    /// The model's name.
    pub model: String,
    /// The growth of the load, as it was given.
    pub growth: Option<String>,
    /// The month from which all `months` count.
    #[serde(default)]
    pub start: Option<Month>,
    /// The unit of all costs: the model's `currency`.
    #[serde(default)]
    pub currency: Option<String>,
    /// The loss that the system has to survive, if one was given.
    #[serde(default)]
    pub survive: Option<Survive>,
    /// The objectives by which the model is judged.
    pub objectives: Vec<Objective>,
    /// False if the model has none, so that they only tell whether it is saturated.
    pub has_objectives: bool,
    /// What the workloads get at the peak, with everything up.
    pub workloads: Vec<WorkloadAtPeak>,
    /// The nodes with `cores` or `memory`, by zone; absent without any.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub nodes: Vec<NodesAtPeak>,
    /// Its parts, and who calls whom.
    #[serde(default)]
    pub system: Topology,
    /// What depends on the values that the model assumes; null if it assumes none.
    pub assumptions: Option<Ranges>,
    /// How well the model agrees with traces; null if none were given.
    pub measurements: Option<Measurements>,
    /// The objectives at each load, in each case.
    pub loads: Vec<LoadRow>,
    /// Why the objectives are missed during deployments at the peak, the largest cause first.
    #[serde(default)]
    pub deployment_causes: Vec<DeploymentCause>,
    /// The load profile by the hour; null if the load does not vary.
    #[serde(default)]
    pub day: Option<Day>,
    /// The model as it is written; null if it has no faults, deployments or pushes.
    pub own_faults: Option<OwnFaults>,
    /// How far the load can grow; null if no workload has a rate.
    pub headroom: Option<Headroom>,
    /// What the loss of each dependency does, the most harmful first.
    pub dependencies: Vec<Dependency>,
    /// The services of one instance without which requests fail.
    #[serde(default)]
    pub single_points_of_failure: Vec<String>,
    /// What single faults cost in a year; null if the model fails without any.
    pub risks: Option<Weakest>,
    /// A surge from the peak, and one from near the capacity.
    pub overloads: Vec<Overload>,
    /// The changes whose gain was confirmed on fresh seeds, the most urgent first. Each was tried alone.
    pub recommendations: Vec<Recommendation>,
    /// The other changes that were tried.
    pub not_recommended: Vec<NotRecommended>,
    /// The model with the patch and the recommendations that are not optional; null without any.
    pub together: Option<Together>,
    /// The instances, nodes and cost that the plan amounts to.
    #[serde(default)]
    pub needs: Vec<Need>,
    /// What is needed now and at the horizon; null if no workload has a rate.
    #[serde(default)]
    pub plan: Option<Plan>,
    /// The plan by month; null if no workload has a rate.
    #[serde(default)]
    pub timeline: Option<PlanTimeline>,
    /// How long the SLOs are missed after each kind of loss at the peak.
    #[serde(default)]
    pub outages: Vec<OutageAfterLoss>,
    /// If the system is overloaded at its peak: the lower load of `own_faults`, `dependencies`, `overloads`, `risks` and the fixes.
    #[serde(default)]
    pub studied_at: Option<f64>,
    /// Whether deployments, dependencies, surges, downtime and their fixes were left out by `no_risks`.
    #[serde(default)]
    pub skipped_risks: bool,
    /// What the model or the question lacks, and how to add it.
    pub lacks: Vec<String>,
    /// The `doubts` of the model.
    #[serde(default)]
    pub warnings: Vec<String>,
    /// What the review says nothing about.
    pub not_covered: Vec<String>,
    /// The command that repeats the review, and those that look closer.
    pub commands: Vec<Command>,
    /// The random seed.
    pub seed: u64,
    /// The number of replications in all.
    pub runs: u32,
    /// Broken invariants of the simulation.
    pub violations: u64,
}

impl Review {
    /// The row of the peak, which is today's load if that does not vary.
    pub fn peak(&self) -> Option<&LoadRow> {
        let mut rows = self.loads.iter();
        rows.find(|row| matches!(row.level, Level::Today | Level::Peak))
    }

    /// The workload that loses the largest share of its requests with everything up, if that is more than a few in a
    /// thousand; with that share.
    pub fn calm_loss(&self) -> Option<(&str, f64)> {
        let each = self
            .workloads
            .iter()
            .filter_map(|it| Some((&*it.name, 1.0 - it.availability?)));
        each.filter(|(_, lost)| *lost >= 0.005)
            .max_by(|a, b| a.1.total_cmp(&b.1))
    }

    /// Whether an autoscaler does not keep up with today's load profile.
    pub(super) fn lags(&self) -> bool {
        let mut ramp = self.day.iter().flat_map(|day| &day.ramp);
        ramp.any(|ramp| ramp.keeps_up == Some(false))
    }

    /// The highest load of the table that is to be expected.
    pub(super) fn highest_load(&self) -> f64 {
        let expected = self.loads.iter().filter(|row| row.level != Level::More);
        expected.filter_map(|row| row.load).fold(0.0, f64::max)
    }
}

/// The nodes of a zone at the peak, with everything up.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct NodesAtPeak {
    /// The zone.
    pub zone: String,
    /// The number of its nodes.
    pub count: u32,
    /// The cores of each.
    pub cores: Option<f64>,
    /// The memory of each, in bytes.
    pub memory: Option<u64>,
    /// What each costs.
    pub price: Option<f64>,
    /// The share of their cores that is busy.
    pub utilization: Option<f64>,
    /// The busy share of the busiest node.
    pub busiest: Option<f64>,
}

/// A workload at the peak.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct WorkloadAtPeak {
    /// Its name.
    pub name: String,
    /// Its requests per second.
    pub load: f64,
    /// The share of them that succeeds.
    pub availability: Option<f64>,
    /// Their median latency in milliseconds.
    pub p50: Option<f64>,
    /// Their 99th percentile.
    pub p99: Option<f64>,
}

/// Figures of traces beside those of the model.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Measurements {
    /// The figures that can be judged.
    pub figures: Vec<MeasuredFigure>,
    /// The median of their relative errors.
    pub median_error: Option<f64>,
    /// For each figure that cannot be judged, the reason.
    pub undecided: Vec<String>,
}

impl Measurements {
    /// Keeps what a review shows of these figures.
    pub fn new(figures: &[CheckedFigure], undecided: Vec<String>) -> Self {
        let kept = figures.iter().map(|it| MeasuredFigure {
            what: it.known.what.clone(),
            unit: it.unit,
            measured: it.known.expected,
            simulated: it.simulated,
            agrees: it.agrees(),
        });
        Self {
            figures: kept.collect(),
            median_error: crate::validation::median_error(figures),
            undecided,
        }
    }
}

/// A figure of traces.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct MeasuredFigure {
    /// Its name.
    pub what: String,
    /// Its unit.
    pub unit: Unit,
    /// In the traces.
    pub measured: f64,
    /// In the model.
    pub simulated: Option<f64>,
    /// Whether they agree, as `validate` judges it.
    pub agrees: bool,
}

/// The objectives at one load.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct LoadRow {
    /// Which load it is.
    pub level: Level,
    /// The load of all workloads with a rate; null if there is none.
    pub load: Option<f64>,
    /// The cases that the model has, with everything up first.
    pub cells: Vec<Cell>,
}

impl LoadRow {
    /// Whether the objectives hold with everything up, and after a loss.
    pub(super) fn holds(&self, loss: Option<Survive>) -> bool {
        let after = loss.and_then(|loss| self.cell(Case::of(loss)));
        self.cells[0].trial.holds && after.is_none_or(|cell| cell.trial.holds)
    }

    pub(super) fn cell(&self, case: Case) -> Option<&Cell> {
        self.cells.iter().find(|cell| cell.case == case)
    }
}

/// The objectives in one case.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Cell {
    /// The case.
    pub case: Case,
    /// The share of what the closest objective allows that is left; below 0 if it is missed.
    pub margin: f64,
    /// The verdict, and why.
    #[serde(flatten)]
    pub trial: Trial,
}

/// Why requests fail or are slow while the services are deployed.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct DeploymentCause {
    /// Where it happens.
    pub service: String,
    /// The root cause, in one sentence.
    pub cause: String,
}

/// A run of the model as it is written.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct OwnFaults {
    /// The objectives that it misses, as metrics.
    pub missed: Vec<String>,
    /// The roots of its failures, the largest first.
    pub causes: Vec<String>,
}

/// How far the load can grow.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Headroom {
    /// The highest load that meets the objectives, with autoscalers at their maximum.
    pub capacity: Capacity,
    /// The months until the growth reaches it.
    pub months: Option<f64>,
    /// The bottleneck, then the other resources in the order in which they fill.
    pub fills: Vec<Fill>,
    /// The capacity while an instance or a zone is down.
    #[serde(default)]
    pub after_loss: Vec<CapacityAfterLoss>,
}

impl Headroom {
    /// The capacity, by means where the runs do not tell with certainty; `None` if no load meets the objectives.
    pub fn limit(&self) -> Option<f64> {
        super::headroom::limit(&self.capacity)
    }

    /// That as a multiple of the peak; 1 without any.
    pub(super) fn factor(&self) -> f64 {
        self.limit().map_or(1.0, |it| it / self.capacity.own_load)
    }

    /// The capacity with one instance lost. Without any, spare instances would not help.
    pub(super) fn without_instance(&self) -> Option<f64> {
        let losses = self
            .after_loss
            .iter()
            .filter(|loss| loss.case == Case::Instance);
        losses
            .map(|loss| loss.capacity)
            .find(|capacity| *capacity > 0.0)
    }

    /// Whether no load that was tried misses the objectives.
    pub fn is_open(&self) -> bool {
        self.capacity.cases.iter().all(|case| case.high.is_none())
    }
}

/// A resource, and when it is full.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Fill {
    /// The resource; `busy` is the share that the peak needs.
    #[serde(flatten)]
    pub used: Bottleneck,
    /// The instances of its service with which that was measured: an autoscaler's maximum, or as many as have room.
    #[serde(default)]
    pub instances: Option<u32>,
    /// The load that needs all of it, if its use grows in proportion.
    pub full_at: f64,
    /// The months until the growth reaches that.
    pub months: Option<f64>,
    /// Why more instances do not add to it.
    pub fixed: Option<String>,
}

/// A service that others need.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Dependency {
    /// Its name.
    pub service: String,
    /// For each trouble and each workload.
    pub effects: Vec<Effect>,
}

/// What a workload loses while all instances of a dependency have a trouble.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "EffectOfDependency")]
pub struct Effect {
    /// The trouble.
    pub trouble: Trouble,
    /// The workload.
    pub workload: String,
    /// The share of its usual successes that fail.
    pub failed: f64,
    /// The further share of its requests that gets a degraded answer.
    pub degraded: f64,
    /// The factor of its median latency; null without answers.
    pub slower: Option<f64>,
}

/// Twice the load for a while.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Overload {
    /// The load before and after.
    pub load: f64,
    /// When the surge begins.
    pub from_s: f64,
    /// How long it lasts.
    pub lasts_s: f64,
    /// How long the run goes on after it.
    pub watched_s: f64,
    /// The requests per second that are answered in time in its second half.
    pub goodput: f64,
    /// The share of the run's requests that fail or are late.
    pub lost: f64,
    /// That share in the second half of the surge, as `goodput` has it.
    #[serde(default)]
    pub lost_in_surge: Option<f64>,
    /// The worst harm that it does for good, such as wrong orders; null without any.
    #[serde(default)]
    pub harm: Option<ObjectiveVerdict>,
    /// The number of replications.
    pub replications: u32,
    /// The replications in which the system came back.
    pub recovered: u32,
    /// The longest time that this took.
    pub recovery_s: Option<f64>,
    /// The length of a window.
    pub window_s: f64,
    /// By window: the requests per second that came.
    pub offered: Vec<f64>,
    /// By window: those that were answered in time.
    pub answered: Vec<f64>,
    /// What gives way. Its utilization is that of the whole run.
    pub bottleneck: Option<Bottleneck>,
    /// The calls that are retried, the one with the most attempts first.
    pub retries: Vec<Retries>,
    /// The command that runs it.
    pub command: String,
}

impl Overload {
    /// Whether the system came back in all replications.
    pub fn comes_back(&self) -> bool {
        self.recovered == self.replications
    }
}

/// The retries of a call.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Retries {
    /// `caller->service.endpoint`.
    pub call: String,
    /// Its policy.
    pub policy: String,
    /// The attempts per call, over the whole run.
    pub attempts: f64,
}

/// A command line.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Command {
    /// What it is for.
    pub purpose: String,
    /// The line.
    pub line: String,
}
