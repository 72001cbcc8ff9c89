//! What can be bought against a bottleneck, and how much of it a loss leaves.

use super::Survive;
use clock::Duration;
use itertools::Itertools;
use model::{Model, Scheduling, ServiceId, is_stateful};
use record::bottleneck::{Bottleneck, Limit, Resource};
use sorted::Ordered;

/// Instances that move to other nodes within this time are back when a loss is measured.
pub(super) const QUICK_MOVE: Duration = Duration::from_secs(30);

/// A resource of a service that can grow.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(crate) struct Supply {
    pub(crate) service: ServiceId,
    pub(crate) unit: Unit,
}

#[derive(Clone, Copy, PartialEq, Debug)]
pub(crate) enum Unit {
    Instances,
    Cores,
    Workers,
    Pool(usize),
    /// Those of the zones in which the service runs.
    Nodes,
}

/// Whether more instances share the work of a service. A single one may hold data, unless the model denies it.
pub(crate) fn scales_out(model: &Model, id: ServiceId) -> bool {
    is_stateful(model, id) == Some(false)
        && !model.services[id].has_leader()
        && !model.is_external(id)
}

impl Supply {
    /// `None` if nothing that can be bought relieves it.
    pub(crate) fn of(model: &Model, short: &Bottleneck) -> Option<Self> {
        let (id, service) = model
            .services
            .iter()
            .find_position(|service| service.name == short.service)?;
        let unit = match (short.resource, &short.pool) {
            _ if short.node.is_some() => Unit::Nodes,
            _ if model.is_external(id) => return None,
            // More consumers share the partitions, unless one gets most messages.
            (Resource::Partition, _) if short.share.is_none() && scales_out(model, id) => {
                Unit::Instances
            }
            (Resource::Locks | Resource::Partition, _) => return None,
            // A pool of one is a lock.
            (_, Some(name)) => Unit::Pool(
                service
                    .pools
                    .iter()
                    .position(|pool| pool.name == *name && pool.size > 1)?,
            ),
            _ if scales_out(model, id) => Unit::Instances,
            _ if short.limit.is_some_and(|limit| limit != Limit::Bursts) => return None,
            (Resource::Cores, _) if service.cores() < service.workers.into() => Unit::Cores,
            (Resource::Cores, _) if matches!(service.server.scheduling, Scheduling::ProcessorSharing { cores } if cores <= service.cores()) => {
                Unit::Cores
            }
            (Resource::Cores | Resource::Workers, _) => Unit::Workers,
            _ => return None,
        };
        Some(Self { service: id, unit })
    }

    pub(super) fn zones(self, model: &Model) -> Vec<usize> {
        let own = model.zones_of(self.service);
        let is_own = |zone: &usize| own.contains(zone) && model.zones[*zone].node_size.is_limited();
        (0..model.zones.len()).filter(is_own).collect()
    }

    /// How much of it the worst loss of a kind leaves. A loss that leaves nothing is no matter of size, and is ignored.
    pub(crate) fn amount(self, model: &Model, loss: Option<Survive>) -> f64 {
        self.amount_after(model, loss, QUICK_MOVE)
    }

    /// The same with the instances that have moved to other nodes before some time has `passed`.
    pub(super) fn amount_after(
        self,
        model: &Model,
        loss: Option<Survive>,
        passed: Duration,
    ) -> f64 {
        let service = &model.services[self.service];
        let each = match self.unit {
            Unit::Instances => 1.0,
            Unit::Cores => service.cores(),
            Unit::Workers => service.workers.into(),
            Unit::Pool(pool) => service.pools[pool].size.into(),
            Unit::Nodes => {
                let zones = self.zones(model).into_iter();
                let of_zone = |zone: usize| {
                    f64::from(model.zones[zone].nodes.unwrap_or(1)) * node_cores(model, zone)
                };
                let lost = zones.clone().map(|zone| match loss {
                    Some(Survive::Zone) => of_zone(zone),
                    Some(Survive::Node) => node_cores(model, zone),
                    _ => 0.0,
                });
                return left(zones.map(of_zone).sum(), lost.fold(0.0, f64::max));
            }
        };
        if service.has_leader() {
            return each;
        }
        let lost = loss.map_or(0, |loss| most_lost(model, self.service, loss, passed));
        each * left(service.instances.into(), lost.into())
    }
}

fn node_cores(model: &Model, zone: usize) -> f64 {
    model.zones[zone].node_size.cores.unwrap_or(1.0)
}

fn left(all: f64, lost: f64) -> f64 {
    if lost < all { all - lost } else { all }
}

/// The most instances of a service that one loss takes away for at least the time that has `passed`.
fn most_lost(model: &Model, id: ServiceId, loss: Survive, passed: Duration) -> u32 {
    if loss == Survive::Instance {
        return 1;
    }
    let moves = |zone: usize| {
        model
            .reschedule_after(id, zone)
            .is_some_and(|it| it < passed)
    };
    let places = model.places().swap_remove(id).into_iter();
    let running = places.take(model.services[id].instances as usize).flatten();
    let lost = running
        .filter(|(zone, _)| !moves(*zone))
        .map(|(zone, node)| (zone, (loss == Survive::Node).then_some(node)));
    lost.ordered()
        .dedup_with_count()
        .map(|(count, _)| count as u32)
        .max()
        .unwrap_or(0)
}
