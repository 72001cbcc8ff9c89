//! What a ranking tells its readers: why the first setting is first, where a rival is better, and from which figures.

use super::unit::Unit;
use super::{Estimate, Verdict};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A reason to prefer one setting. The first in this order that differs decides.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Criterion {
    /// Whether the SLOs are met under every condition.
    Slos,
    /// How often workloads and queues with an SLO do not recover from the faults.
    Recovery,
    /// Lasting harm that no SLO allows, such as lost messages or a backlog that grows.
    Harm,
    /// The shares of bad requests beyond what the SLOs allow, summed over the SLOs and the conditions.
    Shortfall,
    /// A metric or a goal that the user has named.
    Goal(Goal),
    /// The share of requests that are served in time and in full, in the workloads with an SLO.
    Served,
    /// Instances, workers, cores and nodes, or their prices, if both settings always meet the SLOs.
    Cost,
    /// The share of the error budgets that the scenarios with a `frequency` use.
    Budget,
    /// The share of requests and messages that are not served in time.
    LostWork,
    /// The share of degraded responses.
    Degraded,
    /// The time to recover.
    TimeToRecover,
    /// The p99 of latencies, delays and orders.
    TailLatency,
}

impl Criterion {
    /// Its name in results.
    pub fn name(&self) -> &'static str {
        match self {
            Self::Slos => "slos",
            Self::Recovery => "recovery",
            Self::Harm => "harm",
            Self::Shortfall => "shortfall",
            Self::Goal(_) => "goal",
            Self::Served => "served",
            Self::Cost => "cost",
            Self::Budget => "budget",
            Self::LostWork => "lost_work",
            Self::Degraded => "degraded",
            Self::TimeToRecover => "time_to_recover",
            Self::TailLatency => "tail_latency",
        }
    }

    /// The unit of its values.
    pub fn unit(&self) -> Unit {
        match self {
            Self::Goal(goal) => goal.unit,
            Self::Slos | Self::Cost => Unit::Count,
            Self::TimeToRecover | Self::TailLatency => Unit::Milliseconds,
            _ => Unit::Ratio,
        }
    }

    /// Whether its terms are shares of cases that went wrong. A component without any case then adds nothing.
    pub fn is_share(&self) -> bool {
        !matches!(self, Self::Goal(_)) && self.unit() == Unit::Ratio
    }
}

/// What is made small or large.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Goal {
    /// A metric, a path, or `cost`.
    pub name: String,
    /// Whether more is better.
    pub maximize: bool,
    /// The unit of its values.
    pub unit: Unit,
}

impl Goal {
    /// A value as something of which less is better. For an availability, that is what it lacks.
    pub fn loss(&self, value: f64) -> f64 {
        match (self.maximize, self.unit) {
            (false, _) => value,
            (true, Unit::Ratio) => 1.0 - value,
            (true, _) => -value,
        }
    }
}

/// Why the first setting of a ranking is first.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize, JsonSchema)]
pub struct Rationale<Setting> {
    /// What puts it ahead; null if it beats no other.
    pub lead: Option<Lead<Setting>>,
    /// The settings of its rank that were shown to be as good.
    pub equal: Vec<Setting>,
    /// The other settings of its rank, which these runs cannot tell from it.
    pub undecided: Vec<Setting>,
    /// The best rivals that are clearly better under some condition. Empty if it meets the SLOs under all.
    #[serde(default)]
    pub trade_offs: Vec<TradeOff<Setting>>,
    /// All settings, the best first; empty in results of older versions.
    #[serde(default)]
    pub standings: Vec<Placing<Setting>>,
}

/// What puts the first setting ahead of another.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Lead<Setting> {
    /// The next setting that it beats.
    pub over: Setting,
    /// What decided.
    pub criterion: Criterion,
    /// An earlier criterion in which its mean is better, too, but within the noise.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub probable: Option<Criterion>,
    /// By how much it is better, with the 95 % interval of the pairs. The values are null unless a single metric has decided.
    pub difference: Estimate,
    /// The metric that counts most for it; null if no metric has decided.
    #[serde(default)]
    pub evidence: Option<Evidence>,
}

/// One metric under one condition, in which the first setting is better than another.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Evidence {
    /// Its name.
    pub metric: String,
    /// The position of the scenario, or of the combination of conditions.
    pub condition: usize,
    /// If the SLOs have decided: the verdict on this metric's SLO in the other setting.
    pub verdict: Option<Verdict>,
}

/// A rival that is clearly better than the first setting under some condition.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct TradeOff<Setting> {
    /// That setting.
    pub rival: Setting,
    /// Each condition under which it is clearly better, with the first criterion in which it is.
    pub gains: Vec<(usize, Criterion)>,
    /// The same for those under which it is clearly worse.
    pub losses: Vec<(usize, Criterion)>,
    /// The shortfall that it adds under the other conditions ÷ that which it saves under those of its gains; null if it saves
    /// none. Without SLOs, lost work takes the place of the shortfall.
    pub break_even: Option<f64>,
}

/// A setting with all that its rank follows from.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Placing<Setting> {
    /// The setting.
    pub setting: Setting,
    /// 1 and the number of settings in better ranks.
    pub rank: u32,
    /// The terms of all criteria.
    pub inputs: Vec<RankInput>,
}

/// One term of a criterion.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct RankInput {
    /// The criterion.
    pub criterion: Criterion,
    /// The position of the scenario, or of the combination of conditions; null for a cost.
    pub condition: Option<usize>,
    /// A metric; the verdict for `slos`, and the path of a resource for `cost`.
    pub metric: String,
    /// The mean of the metric over the replications.
    pub mean: Option<f64>,
    /// For a shortfall: the share of bad requests that the SLO allows.
    pub allowed: Option<f64>,
    /// What it adds to its criterion, of which less is better; null if a goal has no value in some replication.
    pub loss: Option<f64>,
}

impl RankInput {
    pub fn evidence(&self) -> Evidence {
        Evidence {
            metric: self.metric.clone(),
            condition: self.condition.unwrap_or_default(),
            verdict: None,
        }
    }
}

impl<Setting> Lead<Setting> {
    /// The same with another name for the setting.
    pub fn named<Other>(&self, over: Other) -> Lead<Other> {
        Lead {
            over,
            criterion: self.criterion.clone(),
            probable: self.probable.clone(),
            difference: self.difference,
            evidence: self.evidence.clone(),
        }
    }
}

impl<Setting> Rationale<Setting> {
    /// The same with other names for the settings.
    pub fn map<Other>(&self, name: impl Fn(&Setting) -> Other) -> Rationale<Other> {
        let trade_offs = self.trade_offs.iter().map(|own| TradeOff {
            rival: name(&own.rival),
            gains: own.gains.clone(),
            losses: own.losses.clone(),
            break_even: own.break_even,
        });
        let standings = self.standings.iter().map(|own| Placing {
            setting: name(&own.setting),
            rank: own.rank,
            inputs: own.inputs.clone(),
        });
        Rationale {
            lead: self.lead.as_ref().map(|lead| lead.named(name(&lead.over))),
            equal: self.equal.iter().map(&name).collect(),
            undecided: self.undecided.iter().map(&name).collect(),
            trade_offs: trade_offs.collect(),
            standings: standings.collect(),
        }
    }
}
