//! The first and the last month of the plan.

use super::LoadRow;
use super::gauges::OfCapacity;
use super::mix::MonthLoad;
use super::planner::Planner;
use super::proposal::{Kind, Proposal};
use crate::advice::{Settings, settings};
use crate::cure::{Change, listed};
use crate::size::{Survive, Trial};
use record::error::StudyError;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use trials::quantity::significant;

/// What has to be bought now and until the horizon. Its costs are those of the instances that run at the peak, before any `savings`.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "CapacityPlan")]
pub struct Plan {
    /// The loss for which the sizes were chosen; null if they are for everything up.
    pub survives: Option<Survive>,
    /// The cost of the system as it is; null without prices.
    pub cost_today: Option<f64>,
    /// For today's peak.
    pub now: Milestone,
    /// For the last of `loads`. It includes what is needed now.
    pub horizon: Milestone,
    /// The SLOs at the horizon with the system of that month, in the cases of `loads`; null without any change, and with `no_risks`.
    pub check: Option<LoadRow>,
    /// What is not needed even at the horizon. The patches of the months give it back, and that of the review does not.
    pub savings: Vec<Saving>,
}

/// What a load needs.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Milestone {
    /// The requests per second.
    pub load: f64,
    /// The changes of today's system, in words.
    pub changes: Vec<String>,
    /// Those beyond the milestone before it, from the sizes of that one.
    #[serde(default)]
    pub further: Vec<String>,
    /// All changes as values for `--set`.
    pub settings: Settings,
    /// Whether the SLOs are met with them, also after the loss.
    pub holds: bool,
    /// If not: what still fails.
    pub obstacle: Option<Trial>,
    /// The cost of the whole system; null without prices.
    pub cost: Option<f64>,
    /// The capacity after the loss, with autoscalers at their maximum; null without changes, or if they are not enough.
    pub capacity: Option<f64>,
}

/// Instances or nodes that are not needed.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Saving {
    /// The service or the zone.
    pub name: String,
    /// Whether it is a zone, whose nodes are counted.
    pub is_zone: bool,
    /// Their number today; with an autoscaler, its minimum.
    pub from: u32,
    /// The number that is enough.
    pub to: u32,
    /// What that saves; null without a `price`.
    pub cost: Option<f64>,
    /// The change as `PATH=VALUE`.
    pub setting: String,
}

impl<'a> Planner<'a> {
    /// The recommendation for the horizon; `None` if nothing is needed, or nothing helps.
    pub(super) fn proposal(&self) -> Result<Option<Proposal>, StudyError> {
        let (load, sets) = (self.horizon(), self.sets(self.horizon()));
        let mut words = listed(self.clauses(None, load)?);
        if self.obstacle(load).is_none() {
            words += &format!(", to carry {} req/s", significant(load.rate(), 3));
            words.extend(
                self.loss
                    .map(|place| format!(" with one {} lost", place.name())),
            );
        }
        let fixes = self
            .additions
            .iter()
            .filter(|addition| addition.load <= load)
            .flat_map(|addition| &addition.fix);
        let warning = self.setup.added_warning(&sets);
        let change = Change::of_parts(words, sets, fixes.map(|fix| &fix.change), warning);
        Ok(Proposal::given(Kind::Capacity, change))
    }

    /// The plan without its `check`. A system without any limit has no `gauge`.
    pub(super) fn summary(&self, gauge: Option<&OfCapacity<'_>>) -> Result<Plan, StudyError> {
        let (setup, now) = (self.setup, self.demand[0]);
        let milestone = |lower: Option<MonthLoad<'a>>, load: MonthLoad<'a>| {
            let (sets, obstacle) = (self.sets(load), self.obstacle(load).cloned());
            let gauge = gauge.filter(|_| obstacle.is_none() && !sets.is_empty());
            Ok::<_, StudyError>(Milestone {
                load: significant(load.rate(), 4),
                changes: self.clauses(None, load)?,
                further: self.clauses(lower, load)?,
                settings: settings(&setup.with_prices(&sets)),
                holds: obstacle.is_none(),
                obstacle,
                cost: setup.cost(load, &sets),
                capacity: gauge.map_or(Ok(None), |gauge| {
                    self.capacity_after_loss(gauge, (load, &sets))
                })?,
            })
        };
        // The capacity at the horizon is measured first, so that earlier ones may follow from it.
        let horizon = milestone(Some(now), self.horizon())?;
        Ok(Plan {
            survives: self.loss,
            cost_today: setup.cost(self.today(), &[]),
            now: milestone(None, now)?,
            horizon,
            check: None,
            savings: self.savings(),
        })
    }
}
