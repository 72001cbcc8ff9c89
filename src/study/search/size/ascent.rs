//! The way up to a point that holds: first by the utilization law, which takes no run, then from bottleneck to bottleneck.

use super::knobs::{Kind, Point, SizedKnob};
use super::search::{Found, SMALLER, Search};
use super::supply::{Supply, Unit, scales_out};
use super::{Survive, Trial};
use crate::bottleneck::is_short;
use crate::with;
use clock::Duration;
use itertools::Itertools;
use measure::exhausted::{NEARLY_ALL, QUEUEING};
use model::Model;

/// Requests hardly wait for a resource that is less utilized.
const IDLE: f64 = 0.3;
/// A count grows by one for every so many, so that a large service needs no more steps than a small one.
const STEP: u32 = 20;
/// After so many steps in a row that bring the SLOs no closer, the bottleneck is not what they need.
const MAX_FUTILE_STEPS: u32 = 3;
/// The most tests of an ascent, and the most steps in which a loss must leave more of a resource.
const MAX_STEPS: usize = 24;

impl Search<'_> {
    /// The lowest point at which no resource is utilized beyond a `limit` after the worst loss, as far as the ranges allow.
    pub(crate) fn by_utilization(&self, limit: f64, loss: Option<Survive>) -> Point {
        let mut point = self.point(|_, knob| match knob.kind {
            Kind::Minimum { .. } => knob.high,
            Kind::Instances(service) => self
                .demand
                .instances
                .get(service)
                .map_or(0, |busy| *busy as u32),
            _ => knob.low,
        });
        loop {
            point = self.roomy(point);
            let Some(model) = self.model(&point) else {
                return point;
            };
            let is_full = |knob: &SizedKnob| self.utilization(&model, knob, loss) > Some(limit);
            let next = self.step(&point, &self.knobs.iter().positions(is_full).collect_vec());
            if next == point {
                return point;
            }
            point = next;
        }
    }

    /// Adds to the bottleneck until the SLOs are met; `None` if that does not lead there.
    pub(crate) fn ascend(&mut self, mut point: Point) -> Found<Option<Point>> {
        let (mut least, mut futile, mut seen) = (f64::INFINITY, 0, Vec::new());
        for _ in 0..MAX_STEPS {
            if self.holds(&point)? {
                return Ok(Some(point));
            }
            let Some((tested, model)) = self.result(&point).zip(self.model(&point)) else {
                break;
            };
            let Some(short) = self.short(&model, &tested.trial) else {
                break;
            };
            futile += 1;
            if tested.shortfall < SMALLER * least || !seen.contains(&short) {
                (least, futile) = (least.min(tested.shortfall), 0);
            }
            seen.push(short);
            match self
                .with_more(&point, &model, short)
                .filter(|_| futile < MAX_FUTILE_STEPS)
            {
                Some(larger) => point = larger,
                None => break,
            }
        }
        Ok(None)
    }

    /// A second ascent, which does not count on lost instances to move. The other nodes may have no room for them, or the
    /// system may collapse before they have started.
    pub(crate) fn ascend_without_moves(&mut self) -> Found<Option<Point>> {
        let loss = self.tester.survive;
        let with_moves = self.by_utilization(NEARLY_ALL, loss);
        self.awaits_moves = Duration::ZERO;
        let start = self.by_utilization(NEARLY_ALL, loss);
        if start == with_moves {
            Ok(None)
        } else {
            self.ascend(start)
        }
    }

    fn left(&self, model: &Model, supply: Supply, loss: Option<Survive>) -> f64 {
        supply.amount_after(model, self.tester.loss_of(supply, loss), self.awaits_moves)
    }

    /// `None` for a knob that is no resource, and while the demand is not known.
    pub(super) fn utilization(
        &self,
        model: &Model,
        knob: &SizedKnob,
        loss: Option<Survive>,
    ) -> Option<f64> {
        let own = self
            .demand
            .busy
            .iter()
            .filter(|(supply, _)| knob.provides(model, *supply));
        own.map(|(supply, busy)| busy / self.left(model, *supply, loss))
            .reduce(f64::max)
    }

    fn step(&self, point: &Point, knobs: &[usize]) -> Point {
        self.point(|at, _| {
            point[at] + u32::from(knobs.contains(&at)) * point[at].div_ceil(STEP).max(1)
        })
    }

    /// The next point at which the loss leaves more of a supply. Of seven instances in three zones, it leaves no more than of six.
    fn with_more(&self, point: &Point, model: &Model, supply: Supply) -> Option<Point> {
        let knobs = self
            .knobs
            .iter()
            .positions(|knob| knob.provides(model, supply))
            .collect_vec();
        let amount = |model: &Model| self.left(model, supply, self.tester.survive);
        let next =
            |point: &Point| Some(self.roomy(self.step(point, &knobs))).filter(|next| next != point);
        let mut larger = std::iter::successors(next(point), next).take(MAX_STEPS);
        larger.find(|point| {
            self.model(point)
                .is_some_and(|larger| amount(&larger) > amount(model))
        })
    }

    /// Whether the load needs more than all of a resource by the utilization law, and the runs agree. A backlog may then take
    /// longer than any of them to break an SLO.
    pub(super) fn is_overloaded(&self, point: &Point, at: usize) -> bool {
        self.model(point)
            .zip(self.result(point))
            .is_some_and(|(model, tested)| {
                let is_open = model
                    .workloads
                    .iter()
                    .all(|workload| workload.source.rate().is_some());
                is_open
                    && tested.busiest >= NEARLY_ALL
                    && self.utilization(&model, &self.knobs[at], self.tester.survive) > Some(1.0)
            })
    }

    /// The lowest count of a knob of which the loss leaves as much as at this point.
    pub(super) fn trimmed(&self, point: &Point, at: usize) -> u32 {
        let knob = &self.knobs[at];
        let Kind::Instances(service) = knob.kind else {
            return point[at];
        };
        let supply = Supply {
            service,
            unit: Unit::Instances,
        };
        let left = |count| {
            Some(self.left(
                &self.model(&with(point, at, count))?,
                supply,
                self.tester.survive,
            ))
        };
        let own = left(point[at]);
        // The loss of a single instance leaves nothing, which its amount does not show.
        (knob.low.max(2)..point[at])
            .rev()
            .take_while(|count| left(*count) == own)
            .last()
            .unwrap_or(point[at])
    }

    /// The supply whose lack explains a missed SLO.
    fn short(&self, model: &Model, trial: &Trial) -> Option<Supply> {
        // Instances that could be in several zones are lost together only if the others had no room for them.
        let is_crowded = |id: &usize| {
            let service = &model.services[*id];
            trial.lost.contains(&service.name)
                && service.instances > 1
                && model.needs_room(*id)
                && model.zones_of(*id).len() > 1
        };
        if let Some(service) = (0..model.services.len()).find(is_crowded) {
            return Some(Supply {
                service,
                unit: Unit::Nodes,
            });
        }
        let found = trial
            .bottleneck
            .as_ref()
            .filter(|_| !trial.fails_at_any_load());
        let mut supply = Supply::of(
            model,
            found.filter(|found| is_short(found) || found.busy > IDLE)?,
        )?;
        // If one node is full while the others are not, the work has to be spread, or needs a larger machine.
        let loss = self.tester.survive;
        let is_uneven = self
            .demand
            .utilization(model, supply, loss)
            .is_some_and(|share| share < QUEUEING);
        let is_few =
            (model.services[supply.service].instances as usize) < model.limited_nodes().count();
        supply.unit = match (supply.unit, scales_out(model, supply.service)) {
            (Unit::Nodes, true) if is_uneven || is_few && loss.is_none() => Unit::Instances,
            (Unit::Nodes, false) if is_uneven => Unit::Cores,
            (unit, _) => unit,
        };
        Some(supply)
    }
}
