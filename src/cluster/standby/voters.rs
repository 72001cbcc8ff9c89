//! The members of Patroni's etcd, or the Redis Sentinels. An agent wants a primary that reaches a majority of them.

use crate::core::{Address, Core, SlotId};
use clock::Duration;
use model::{FailoverAgent, Model};

#[derive(Debug)]
pub(super) struct Voters {
    /// The instances that they are, or beside which they run.
    places: Vec<SlotId>,
    majority: usize,
    /// Whether they are instances of the model, and so can fail.
    can_fail: bool,
    /// How long the agent waits for one.
    patience: Duration,
}

impl Voters {
    /// Unless the model names them, there is one beside each instance, and another beside the last to break a tie.
    pub(super) fn new(model: &Model, core: &Core, service: usize) -> Self {
        let named = model.services[service].failover_voters();
        let host = named.unwrap_or(service);
        let count = model.services[host].instances as usize;
        let mut places = Vec::from_iter(core.instances_of(host as u32));
        if named.is_none() {
            places.truncate(count);
            places.extend(places.last().copied().filter(|_| count.is_multiple_of(2)));
        }
        Self {
            places,
            majority: count / 2 + 1,
            can_fail: named.is_some(),
            patience: match model.services[service].failover_agent() {
                Some(FailoverAgent::Patroni { retry_timeout, .. }) => retry_timeout,
                Some(FailoverAgent::Sentinel { down_after }) => down_after,
                Some(FailoverAgent::Consul(_)) | None => Duration::MAX,
            },
        }
    }

    pub(super) fn contains(&self, id: SlotId) -> bool {
        self.places.contains(&id)
    }

    pub(super) fn have_quorum_for(&self, core: &Core, id: SlotId) -> bool {
        let reached = self.places.iter().filter(|&&voter| {
            (!self.can_fail || super::runs(core, voter))
                && core.is_linked(Address::Instance(id), voter, self.patience)
        });
        reached.count() >= self.majority
    }

    /// The number of a fault that keeps an instance from one of them.
    pub(super) fn obstacle(&self, core: &Core, id: SlotId) -> Option<u32> {
        self.places.iter().find_map(|&voter| {
            let is_down = self.can_fail && !super::runs(core, voter);
            let failure = core.faults_at(voter).find(|_| is_down);
            (core.cut_by(Address::Instance(id), voter)).or(failure.map(|fault| fault as u32))
        })
    }
}
