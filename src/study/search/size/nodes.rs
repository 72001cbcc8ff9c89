//! The steps of the search that concern nodes: room for all instances, and fewer nodes for the same work.

use super::knobs::{Kind, Point};
use super::search::{Found, Search};
use itertools::Itertools;
use sorted::Order;

/// The share of its nodes that each zone keeps in a large step.
const LARGE_STEP: f64 = 0.75;
/// A service that needs this share of a node is spread evenly.
const HEAVY: f64 = 0.1;

impl Search<'_> {
    /// The knobs that are nodes.
    pub(super) fn node_knobs(&self) -> Vec<usize> {
        let is_nodes = |at: &usize| matches!(self.knobs[*at].kind, Kind::Nodes(_));
        (0..self.knobs.len()).filter(is_nodes).collect()
    }

    /// What the nodes of a point cost; infinite if it does not hold.
    pub(super) fn cost_of_nodes(&self, point: &Point) -> f64 {
        let each = self
            .node_knobs()
            .into_iter()
            .map(|at| self.knobs[at].weight * f64::from(point[at]));
        let holds = self.result(point).is_some_and(|it| it.trial.holds);
        if holds { each.sum() } else { f64::INFINITY }
    }

    /// Whether the model is valid there, and all its instances find room.
    pub(super) fn fits(&self, point: &Point) -> bool {
        (self.model(point)).is_some_and(|model| model.placed().waiting.is_empty())
    }

    /// The point with enough nodes for its instances; as it is, if more nodes give them no room.
    pub(super) fn roomy(&self, point: Point) -> Point {
        let (nodes, mut more) = (self.node_knobs(), point.clone());
        while !nodes.is_empty() && !self.fits(&more) {
            let grown =
                |at: usize| more[at] + more[at].div_ceil(8) * u32::from(nodes.contains(&at));
            let next = self.point(|at, _| grown(at));
            if next == more {
                return point;
            }
            more = next;
        }
        more
    }

    /// From a point that holds, takes away nodes for as long as some numbers of instances hold on the rest.
    pub(super) fn shed_nodes(&mut self, mut best: Point) -> Found<Point> {
        let mut nodes = self.node_knobs();
        'shed: loop {
            // The most expensive go first, and equal zones stay about equal.
            let rank = |at: &usize| (self.knobs[*at].weight.to_bits(), best[*at]);
            nodes.order_by_key(|at| std::cmp::Reverse(rank(at)));
            let share = |at| if nodes.contains(&at) { LARGE_STEP } else { 1.0 };
            let large = self.point(|at, _| (f64::from(best[at]) * share(at)).ceil() as u32);
            let single = nodes.iter().filter_map(|at| self.fewer(&best, *at));
            let candidates = single.flat_map(|point| self.arrangements(point));
            let candidates = [large].into_iter().chain(candidates).unique().collect_vec();
            for point in candidates {
                if self.cost(&point) < self.cost(&best)
                    && self.fits(&point)
                    && self.holds(&point)?
                {
                    best = point;
                    continue 'shed;
                }
            }
            return Ok(best);
        }
    }

    /// The instances to try on the nodes of a point: its own, more and fewer that load all nodes alike, and one fewer of
    /// each service that lacks room. None if the work needs more than these nodes.
    fn arrangements(&self, point: Point) -> Vec<Point> {
        let nodes = self.node_knobs();
        let count: u32 = nodes.iter().map(|at| point[*at]).sum();
        let Some(model) = self.model(&point) else {
            return Vec::new();
        };
        let cores = model
            .limited_nodes()
            .filter_map(|it| model.zones[it.0].node_size.cores);
        let cores: f64 = cores.sum();
        if self.demand.cores.iter().sum::<f64>() > cores {
            return Vec::new();
        }
        let heavy = HEAVY * cores / f64::from(count);
        let is_heavy = |service: usize| self.demand.cores.get(service) > Some(&heavy);
        let even = |round: &dyn Fn(u32) -> u32| {
            self.point(|at, knob| match knob.kind {
                Kind::Instances(of) if is_heavy(of) => round(point[at]),
                _ => point[at],
            })
        };
        let more = even(&|own| own.next_multiple_of(count));
        let most = even(&|own| (2 * own).next_multiple_of(count));
        let fewer = even(&|own| (own - own % count).max(own.min(count)));
        let mut fitted = point.clone();
        for (service, _) in model.placed().waiting {
            let at = self
                .knobs
                .iter()
                .position(|it| it.kind == Kind::Instances(service));
            if let Some(at) = at.filter(|at| fitted[*at] > self.knobs[*at].low) {
                fitted[at] -= 1;
            }
        }
        vec![point, more, fewer, fitted, most]
    }
}
