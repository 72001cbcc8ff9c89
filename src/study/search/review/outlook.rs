//! The demand of each workload, and when it fills today's system: after the loss that the plan is for, and with each month's own mix.

use super::after_loss::hardest;
use super::headroom::is_same_resource;
use super::mix::{MonthLoad, first_month};
use super::planner::Planner;
use super::timeline::{FillAfterLoss, PlannedWorkload};
use super::{Fill, Headroom, ReviewPlan};
use crate::rounded;
use crate::size::{Supply, Survive};
use model::Model;
use record::error::StudyError;

impl Planner<'_> {
    /// All that have a rate.
    pub(super) fn workloads(&self, plan: &ReviewPlan) -> Vec<PlannedWorkload> {
        let each = self.setup.model.workloads.iter().filter_map(|workload| {
            let mut forecasts = plan.forecast.workloads.iter();
            let own = forecasts.find(|it| it.name == workload.name);
            let today = own.map(|it| it.load).or(workload.source.rate())?;
            let factors = plan.demand_of(own).into_iter();
            Some(PlannedWorkload {
                name: workload.name.clone(),
                has_forecast: own.is_some_and(|it| it.growth.is_some() || it.factors.is_some()),
                column: own.and_then(|it| it.column.clone()),
                loads: factors.map(|factor| rounded(factor * today)).collect(),
            })
        });
        each.collect()
    }

    /// For each of today's `fills`.
    pub(super) fn fills_after_loss(
        &self,
        fills: &[Fill],
        plan: &ReviewPlan,
    ) -> Result<Vec<FillAfterLoss>, StudyError> {
        let setup = self.setup;
        let (today, scaled_out) = (
            setup.valid(&setup.at(1.0, &[]))?,
            setup.scaled_out(1.0, &[])?,
        );
        let scales = self.loss.is_some() && plan.is_dated();
        let months = self.demand.iter().filter(|_| scales);
        let running = months.map(|load| load.setup.settled(setup.model.clone(), load.factor));
        let running = Vec::from_iter(running);
        let each = fills.iter().map(|fill| {
            let supply = Supply::of(&scaled_out, &fill.used);
            // What the loss leaves of it in one model, as a share of all that another has.
            let left = |model: &Model, of: &Model| {
                supply.map_or(1.0, |it| {
                    it.amount(model, self.loss_of(it)) / it.amount(of, None)
                })
            };
            let most = left(&scaled_out, &scaled_out);
            let by_month = running
                .iter()
                .map(|it| left(it, &scaled_out) * fill.full_at);
            FillAfterLoss {
                full_at: most * fill.full_at,
                full_at_by_month: by_month.collect(),
                left_today: left(&today, &today),
                months: self.months_until_full(fill, most / (1.0 + self.margin), plan),
            }
        });
        Ok(each.collect())
    }

    /// The months until this share of a resource is in use.
    fn months_until_full(&self, fill: &Fill, share: f64, plan: &ReviewPlan) -> Option<f64> {
        if !self.is_mixed() {
            return plan.months_until(share * fill.full_at / self.today().rate());
        }
        let is_full = |load: &MonthLoad<'_>| {
            let mut own = load.setup.busy.iter();
            let own = own.find(|used| is_same_resource(used, &fill.used));
            load.factor * own.unwrap_or(&fill.used).busy > share
        };
        self.demand
            .iter()
            .position(is_full)
            .map(|month| month as f64)
    }

    /// Dates the capacities, which hold only for today's mix, by runs of today's system in each month.
    pub(super) fn date_by_mix(
        &self,
        headroom: &mut Headroom,
        plan: &ReviewPlan,
    ) -> Result<(), StudyError> {
        for fill in &mut headroom.fills {
            fill.months = self.months_until_full(fill, 1.0, plan);
        }
        headroom.months = self.first_miss(None)?;
        for after in headroom
            .after_loss
            .iter_mut()
            .filter(|it| it.capacity > 0.0)
        {
            after.months = self.first_miss(after.case.loss())?;
        }
        Ok(())
    }

    fn first_miss(&self, loss: Option<Survive>) -> Result<Option<f64>, StudyError> {
        first_month(&self.demand, |load| {
            let model = load.setup.scaled_out(load.factor, &[])?;
            let lost = loss.and_then(|it| hardest(&model, it, self.usage(load), &self.spared));
            let outcome = load.setup.near_capacity(load.factor, &[], lost.as_ref())?;
            Ok(!outcome.judgement.holds())
        })
    }
}
