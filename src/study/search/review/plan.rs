//! What is needed now and at the horizon, and what can be saved.

use super::after_loss::capacity_without;
use super::gauges::OfCapacity;
use super::proposal::Proposal;
use super::ramp::Rise;
use super::savings::savings;
use super::setup::Setup;
use super::sizing::{RESERVE, Size, Sizer};
use super::supply::minimum;
use super::{Case, Cell, Headroom, LoadRow, Ramp, Review, needs};
use crate::StudyError;
use crate::measure::exhausted::SATURATED;
use crate::search::advice::{Settings, settings};
use crate::search::size::{Rigor, Survive, Trial};
use crate::trials::loss::Loss;
use crate::trials::peak::scaled_out;
use crate::trials::quantity::significant;
use model::Set;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The loads on the way to the horizon at which nothing may be full either. An autoscaler has other numbers there, which
/// may be spread less evenly over the zones.
const WAYPOINTS: u32 = 12;
/// The most minimums that are raised for a ramp.
const MAX_RAISES: u32 = 8;
/// A search for a capacity begins at no more than this multiple of the planned load: runs beyond the capacity cost most.
const MAX_EXPECTED: f64 = 2.0;
/// The most replications of the final check with everything up: of a plan that was asked for, and of any other.
const REPLICATIONS: (u32, u32) = (64, 8);

/// What is needed now and at the horizon. Its costs are those of the instances that run at the peak.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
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
    /// The SLOs at the horizon with all recommendations; null without any.
    pub check: Option<LoadRow>,
    /// What is not needed even at the horizon. It was simulated together, and is no part of the patch.
    pub savings: Vec<Saving>,
}

/// What a load needs.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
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
    /// The cost of the whole system, also with the other recommendations; null without prices.
    pub cost: Option<f64>,
    /// The capacity after the loss, at the horizon with all recommendations; null without changes, or if they are not enough.
    pub capacity: Option<f64>,
}

/// Instances or nodes that are not needed.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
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

/// The sizes for now and for the horizon.
pub(super) struct Planner<'a> {
    sizer: Sizer<'a>,
    peak: f64,
    /// The horizon, as a multiple of the peak.
    pub(super) factor: f64,
    pub(super) now: Size,
    pub(super) horizon: Size,
    /// The steepest ramp at the horizon.
    pub(super) ramp: Option<Ramp>,
}

impl<'a> Planner<'a> {
    /// `None` without a rate.
    pub(super) fn new(setup: &'a Setup<'a>, record: &Review) -> Result<Option<Self>, StudyError> {
        let (Some(headroom), Some(today), Some(last)) =
            (&record.headroom, record.peak(), record.loads.last())
        else {
            return Ok(None);
        };
        let peak = headroom.capacity.own_load;
        let mut planner = Self {
            sizer: Sizer::new(setup, headroom),
            peak,
            factor: last.load.unwrap_or(peak) / peak,
            now: Size::default(),
            horizon: Size::default(),
            ramp: None,
        };
        let rise = Rise::steepest(setup)?;
        loop {
            planner.size([today, last], headroom, rise.as_ref(), record.lags())?;
            // Without `--survive`, the plan may do without a loss.
            if planner.horizon.holds()
                || setup.survive.is_some()
                || planner.sizer.loss.take().is_none()
            {
                return Ok(Some(planner));
            }
        }
    }

    fn size(
        &mut self,
        [today, last]: [&LoadRow; 2],
        headroom: &Headroom,
        rise: Option<&Rise>,
        lags: bool,
    ) -> Result<(), StudyError> {
        let (sizer, mut size) = (&self.sizer, Size::default());
        let is_short = |row: &LoadRow| {
            let spare = headroom
                .without_instance()
                .filter(|_| sizer.loss == Some(Survive::Instance));
            !row.holds(sizer.setup.survive)
                || spare.is_some_and(|capacity| Some(capacity) < row.load)
        };
        if is_short(today) {
            size = sizer.grow(size, 1.0)?;
        }
        if let Some(rise) = rise.filter(|_| lags) {
            self.keep_up(&mut size, rise, 1.0)?;
        }
        self.now = size.clone();
        if is_short(today) || is_short(last) {
            for step in (1..=WAYPOINTS).rev() {
                size = sizer.by_utilization(
                    size,
                    libm::pow(self.factor, f64::from(step) / f64::from(WAYPOINTS)),
                );
            }
            size = sizer.grow(size, self.factor)?;
        }
        self.ramp = rise
            .map(|rise| self.keep_up(&mut size, rise, self.factor))
            .transpose()?;
        self.horizon = size;
        Ok(())
    }

    /// Raises the minimums of the autoscalers that lag behind a rise, if that is enough. Returns the ramp with the size.
    fn keep_up(&self, size: &mut Size, rise: &Rise, factor: f64) -> Result<Ramp, StudyError> {
        let setup = self.sizer.setup;
        let first = rise.run(setup, factor, &size.sets())?;
        let (mut raised, mut lagging) = (size.clone(), first.lagging.clone());
        for _ in 0..MAX_RAISES {
            let sets = lagging.and_then(|name| {
                let model = setup.model(&raised.sets())?;
                let id = model
                    .services
                    .iter()
                    .position(|service| service.name == name)?;
                let scale = model.services[id].autoscale.as_ref()?;
                let unaided = (factor * setup.demand.instances.get(id)? / SATURATED).ceil() as u32;
                let count = scale.min.midpoint(unaided + 1).max(scale.min + 1);
                (count <= scale.max).then(|| minimum(&model, id, count))
            });
            let Some(sets) = sets else { break };
            raised = raised.with(&sets);
            let ramp = rise.run(setup, factor, &raised.sets())?;
            if ramp.keeps_up == Some(true) {
                *size = raised;
                return Ok(ramp);
            }
            lagging = ramp.lagging;
        }
        Ok(first)
    }

    /// The recommendation for the horizon; `None` if nothing is needed, or nothing helps.
    pub(super) fn proposal(&self) -> Option<Proposal> {
        let mut proposal = self.horizon.proposal(self.sizer.setup);
        if self.horizon.holds() {
            proposal.words += &format!(
                ", to carry {} req/s",
                significant(self.factor * self.peak, 3)
            );
            proposal.words.extend(
                self.sizer
                    .loss
                    .map(|place| format!(" with one {} lost", place.name())),
            );
        }
        (!proposal.sets.is_empty()).then_some(proposal)
    }

    /// The capacity with everything up, of changes that include those for the horizon.
    pub(super) fn capacity(
        &self,
        gauge: &OfCapacity<'_>,
        changes: &[Set],
    ) -> Result<Option<f64>, StudyError> {
        let carried = if self.horizon.holds() && !self.horizon.sets().is_empty() {
            self.factor * self.peak
        } else {
            0.0
        };
        let model = self.sizer.setup.model(changes).map(scaled_out);
        let expected = model.map_or(carried, |model| self.sizer.usage.capacity(&model, None));
        let found = gauge.near(
            expected.min(MAX_EXPECTED * self.factor * self.peak),
            carried,
            changes,
        )?;
        Ok(found.map(|found| found.value))
    }

    /// Whether the horizon is missed with these changes, although its size alone is enough.
    pub(super) fn is_undone_by(&self, changes: &[Set]) -> Result<bool, StudyError> {
        let is_promised = self.sizer.setup.survive.is_some() || !self.horizon.sets().is_empty();
        if !is_promised || !self.horizon.holds() {
            return Ok(false);
        }
        // Only a size that had to be tested has a reserve.
        let reserve = self.horizon.trial.as_ref().map_or(1.0, |_| RESERVE);
        let tested = self
            .sizer
            .test((self.factor, reserve), changes, Rigor::Quick)?;
        Ok(tested.is_some_and(|tested| !tested.trial.holds))
    }

    /// The plan with `all` recommended changes. `priced` adds the prices of larger machines to some.
    pub(super) fn plan(
        &self,
        record: &Review,
        all: &[Set],
        gauge: &OfCapacity<'_>,
        priced: &dyn Fn(&[Set]) -> Vec<Set>,
    ) -> Result<Plan, StudyError> {
        let is_open = record.headroom.as_ref().is_none_or(Headroom::is_open);
        let today = Size::default();
        let milestone = |size: &Size, sets: &[Set], factor: f64, cost| {
            let is_measured = size.holds() && !size.sets().is_empty() && !is_open;
            Ok::<_, StudyError>(Milestone {
                load: significant(factor * self.peak, 4),
                changes: size.clauses(self.sizer.setup, &today),
                further: size.clauses(
                    self.sizer.setup,
                    if factor > 1.0 { &self.now } else { &today },
                ),
                settings: settings(&priced(&size.sets())),
                holds: size.holds(),
                obstacle: size.trial.clone().filter(|trial| !trial.holds),
                cost,
                capacity: if is_measured {
                    self.capacity_after_loss(sets, factor, gauge)?
                } else {
                    None
                },
            })
        };
        let needs = &record.needs;
        let mut horizon = milestone(
            &self.horizon,
            all,
            self.factor,
            needs::total(needs, |need| need.horizon),
        )?;
        let last = record.loads.last().filter(|_| !all.is_empty());
        let check = last.map(|row| self.check(row, all)).transpose()?;
        if let Some(row) = &check {
            let missed = row.cells.iter().find(|cell| !cell.trial.holds);
            horizon.obstacle = missed.map(|cell| cell.trial.clone());
            horizon.holds = missed.is_none();
            horizon.capacity = horizon.capacity.filter(|_| horizon.holds);
        }
        Ok(Plan {
            survives: self.sizer.loss,
            cost_today: needs::total(needs, |need| need.today),
            now: milestone(
                &self.now,
                &self.now.sets(),
                1.0,
                needs::total(needs, |need| need.now),
            )?,
            savings: if horizon.holds {
                savings(&self.sizer, self.factor, all)?
            } else {
                Vec::new()
            },
            horizon,
            check,
        })
    }

    fn capacity_after_loss(
        &self,
        sets: &[Set],
        factor: f64,
        gauge: &OfCapacity<'_>,
    ) -> Result<Option<f64>, StudyError> {
        let (sizer, load) = (&self.sizer, factor * self.peak);
        let model = sizer.setup.scaled_out(factor, sets)?;
        let expected = sizer
            .usage
            .capacity(&model, sizer.loss)
            .clamp(load, MAX_EXPECTED * load);
        if sizer.loss.is_none() {
            return Ok(gauge.near(expected, load, sets)?.map(|found| found.value));
        }
        // The worst loss is the one that fails first, which need not show at a lower load.
        let beyond = sizer.test((expected / SATURATED / self.peak, 1.0), sets, Rigor::Quick)?;
        let worst = beyond.and_then(|tested| tested.trial.without?.parse::<Loss>().ok());
        let found = worst
            .map(|loss| capacity_without(sizer.setup, sets, &loss, load..f64::INFINITY, expected));
        Ok(found.transpose()?.map(|(capacity, _)| capacity))
    }

    fn check(&self, last: &LoadRow, all: &[Set]) -> Result<LoadRow, StudyError> {
        let setup = self.sizer.setup;
        let all_up = setup
            .tester(
                &setup.at(self.factor, all),
                None,
                setup.survive.map_or(REPLICATIONS.1, |_| REPLICATIONS.0),
            )
            .test(&[], Rigor::Thorough, &[])?;
        let mut cells = Vec::from_iter(all_up.map(|tested| Cell::of(Case::AllUp, tested)));
        if let Some(loss) = self.sizer.loss {
            let tested = self.sizer.test((self.factor, 1.0), all, Rigor::Thorough)?;
            cells.extend(tested.map(|tested| Cell::of(Case::of(loss), tested)));
        }
        Ok(LoadRow { cells, ..*last })
    }
}
