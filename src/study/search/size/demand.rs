//! What the work of a model keeps busy. By the utilization law, that grows in proportion to the load.

use super::Survive;
use super::containers::node_cores;
use super::supply::{Supply, Unit};
use crate::bottleneck::resources;
use clock::Duration;
use measure::key::{Figure, Kind};
use model::Model;
use record::bottleneck::Resource;
use trials::variant::Variant;

/// What the work of a model needs.
#[derive(Clone, Debug, Default)]
pub(crate) struct Demand {
    /// By service: the instances that it keeps busy, the cores of nodes that it uses, and the share of the time in which a
    /// quota stops it.
    pub(crate) instances: Vec<f64>,
    pub(super) cores: Vec<f64>,
    pub(super) throttled: Vec<f64>,
    /// By zone: the nodes that are kept busy.
    pub(super) nodes: Vec<f64>,
    /// The amount of each supply that is kept busy.
    pub(crate) busy: Vec<(Supply, f64)>,
}

impl Demand {
    pub(crate) fn of(variant: &Variant<'_>) -> Self {
        let (model, mut demand) = (&*variant.model, Self::default());
        for (at, service) in model.services.iter().enumerate() {
            let mean = |figure: Figure| variant.mean(figure.of(service));
            // Without a quota nothing is throttled, and without limited nodes none of their cores is used.
            let [busy, waits, cores] = [Figure::Utilization, Figure::CpuWait, Figure::CpuUsed]
                .map(|figure| mean(figure).unwrap_or(0.0));
            let throttled = mean(Figure::ThrottledTime).unwrap_or(0.0);

            // An instance uses no more than one node.
            let nodes = node_cores(model, at).map_or(0.0, |node| cores / node);
            // With a quota, the utilization has only a part of the wait for cores.
            let used = match service.server.quota {
                Some(_) if waits > 0.0 => {
                    cores / model.services[at].server.cpu_share / service.cores()
                }
                _ => busy * (1.0 - waits) * variant.instances_up(service),
            };
            demand.instances.push(used.max(nodes));
            demand.cores.push(cores);
            demand.throttled.push(throttled);
        }
        demand.nodes = vec![0.0; model.zones.len()];
        for node in model.limited_nodes() {
            let busy = variant.mean(Kind::Node.key(&model.node_name(node), Figure::Utilization));
            demand.nodes[node.0] += busy.unwrap_or(0.0);
        }
        // The depth of a queue does not grow in proportion.
        for used in resources(variant)
            .iter()
            .filter(|used| used.queue.is_none())
        {
            let Some(supply) = Supply::of(model, used) else {
                continue;
            };
            let busy = match supply.unit {
                Unit::Nodes => supply
                    .zones(model)
                    .iter()
                    .map(|zone| {
                        demand.nodes[*zone] * model.zones[*zone].node_size.cores.unwrap_or(1.0)
                    })
                    .sum(),
                Unit::Instances
                    if used.limit.is_none()
                        && (used.resource == Resource::Cores || used.busy_of_all.is_some()) =>
                {
                    demand.instances[supply.service]
                }
                _ => used.busy * supply.amount(model, None),
            };
            demand.busy.push((supply, busy));
        }
        demand
    }

    /// At a multiple of the load.
    pub(crate) fn times(&self, factor: f64) -> Self {
        let mut scaled = self.clone();
        let busy = scaled.busy.iter_mut().map(|(_, busy)| busy);
        busy.chain(&mut scaled.instances)
            .chain(&mut scaled.cores)
            .chain(&mut scaled.nodes)
            .for_each(|amount| *amount *= factor);
        scaled
    }

    /// The weighted sum of some demands; `None` unless they are about the same supplies.
    pub(crate) fn sum(parts: &[(f64, &Self)]) -> Option<Self> {
        let mut sum = parts.first()?.1.times(0.0);
        sum.throttled.fill(0.0);
        for (weight, part) in parts {
            let supplies = part.busy.iter().map(|(supply, _)| supply);
            if supplies.ne(sum.busy.iter().map(|(supply, _)| supply)) {
                return None;
            }
            let busy = sum.busy.iter_mut().zip(&part.busy);
            busy.map(|((_, all), (_, own))| (all, own))
                .chain(sum.instances.iter_mut().zip(&part.instances))
                .chain(sum.cores.iter_mut().zip(&part.cores))
                .chain(sum.throttled.iter_mut().zip(&part.throttled))
                .chain(sum.nodes.iter_mut().zip(&part.nodes))
                .for_each(|(all, own)| *all += weight * own);
        }
        Some(sum)
    }

    /// The utilization of a supply after the worst loss of a kind; `None` if it was not measured.
    pub(crate) fn utilization(
        &self,
        model: &Model,
        supply: Supply,
        loss: Option<Survive>,
    ) -> Option<f64> {
        Some(self.busy_of(model, supply)? / supply.amount(model, loss))
    }

    /// The same before any instance has moved to another node.
    pub(crate) fn utilization_at_loss(
        &self,
        model: &Model,
        supply: Supply,
        loss: Option<Survive>,
    ) -> Option<f64> {
        Some(self.busy_of(model, supply)? / supply.amount_after(model, loss, Duration::ZERO))
    }

    fn busy_of(&self, model: &Model, supply: Supply) -> Option<f64> {
        let is_same = |own: Supply| {
            own == supply
                || [own.unit, supply.unit] == [Unit::Nodes; 2]
                    && own.zones(model) == supply.zones(model)
        };
        let own = self.busy.iter().filter(|(own, _)| is_same(*own));
        own.map(|(_, busy)| *busy).reduce(f64::max)
    }
}
