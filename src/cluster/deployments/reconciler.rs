//! The one place that decides which instances a service has.
//!
//! An autoscaler sets the number of replicas, a deployment or a rollback sets the target version, and a drain asks for
//! evictions. After each of these, and whenever an instance changes its state, [`Deployments::reconcile`] compares
//! what there is with what is wanted.

use super::lifecycle::Lifecycle;
use super::nodes::Nodes;
use super::replica_sets::{ReplicaSets, SetId};
use super::strategies::Rollout;
use super::{Deployments, current, standby};
use crate::core::{Core, SlotId, Succession};
use clock::{Duration, Instant};
use model::{
    Discovery, Model, ReconcilerSettings, Shutdown, Strategy, keeps_identity_from,
    max_instance_sets,
};
use sorted::Order;
use std::cmp::Reverse;
use std::collections::BTreeMap;

/// What is wanted of one service.
#[derive(Debug)]
pub(super) struct Reconciler {
    /// The number of instances outside of rollouts.
    pub(super) replicas: u32,
    pub(super) sets: ReplicaSets,
    /// The most replicas for which slots are in use: those of the model, until an autoscaler acts.
    most_replicas: u32,
    max_instances: u32,
    /// From which time on each replica has how many slots.
    slots_per_replica: Vec<(Instant, u32)>,
    /// That of the last rollout.
    pub(super) strategy: Strategy,
    pub(super) rollout: Option<Rollout>,
    /// The share of calls that go to the target set, while it is a canary.
    pub(super) canary_traffic: Option<f64>,
    /// The set that gets no requests, because the stores that it has written to are restored.
    pub(super) withheld: Option<SetId>,
    pub(super) settings: ReconcilerSettings,
    /// If instances may have to wait for a node without a size.
    pub(super) nodes: Option<Nodes>,
    pub(super) shutdown: Shutdown,
    pub(super) discovery: Discovery,
    /// From when an evicted instance comes back under its own number.
    pub(super) keeps_identity_from: Instant,
    /// Whether one has been replaced by another beside it.
    pub(super) has_evicted: bool,
    /// Whether it takes messages from a queue, as instances do that callers leave out.
    pub(super) consumes: bool,
}

impl Reconciler {
    pub(super) fn new(model: &Model, number: usize) -> Self {
        let service = &model.services[number];
        let mut consumers = model.queues.iter().flat_map(|queue| &queue.consumers);
        let starts = model
            .deployments
            .iter()
            .map(|it| it.at)
            .chain([Instant::ZERO]);
        Self {
            replicas: service.initial_instances(),
            most_replicas: service.instances,
            max_instances: service.max_replicas(),
            slots_per_replica: starts
                .map(|at| (at, max_instance_sets(model, number, at)))
                .collect(),
            sets: ReplicaSets::new(service.initial_instances()),
            strategy: Strategy::AllAtOnce,
            rollout: None,
            canary_traffic: None,
            withheld: None,
            settings: model.services[number].lifecycle.reconciler,
            nodes: Nodes::of(model, number),
            shutdown: service.lifecycle.shutdown,
            discovery: service.discovery.clone(),
            keeps_identity_from: keeps_identity_from(model, number),
            has_evicted: false,
            consumes: consumers.any(|consumer| consumer.service == number),
        }
    }

    /// The most instances that the strategy allows, without those that are stopping.
    fn limit(&self) -> u32 {
        match self.strategy {
            Strategy::RollingUpdate { max_surge, .. } if self.replicas > 0 => {
                self.replicas + max_surge.rounded_up(self.replicas)
            }
            _ => self.replicas,
        }
    }

    /// How long an instance must be ready before it is available.
    pub(super) fn min_ready(&self) -> Duration {
        match self.strategy {
            Strategy::RollingUpdate { min_ready, .. } => min_ready,
            _ => self.settings.min_ready,
        }
    }

    /// Whether instances come and go one by one. A deployment that starts new ones beside the old ones ends their order.
    pub(super) fn is_ordered(&self) -> bool {
        self.settings.is_ordered()
            && !matches!(
                self.strategy,
                Strategy::RollingUpdate { .. } | Strategy::BlueGreen
            )
    }
}

impl Deployments {
    /// Sets the number of instances of a service, including those that are still starting.
    pub(crate) fn scale(&mut self, core: &mut Core, service: u32, replicas: u32) {
        let own = &mut self.services[service as usize];
        let before = own.limit();
        if std::mem::replace(&mut own.replicas, replicas) != replicas {
            own.most_replicas = own.max_instances;
        }
        if !own.is_ordered() || replicas == 0 {
            own.sets.scale(replicas, before, own.limit());
        }
        if let Some(nodes) = &mut own.nodes {
            nodes.shrink(core.now, replicas);
        }
        self.reconcile(core, service);
        if replicas == 0 {
            // Requests wait from now on, whatever discovery still tells their callers.
            for id in core.instances_of(service) {
                self.set_serving(core, id, false);
            }
        }
    }

    /// Starts and stops as many instances of a service as its targets ask for, and its strategy allows.
    pub(super) fn reconcile(&mut self, core: &mut Core, service: u32) {
        for id in core.instances_of(service) {
            if let Some(Lifecycle::Held(version)) = self.pod(id).lifecycle {
                self.start_or_hold(core, id, version);
            }
        }
        self.converge(core, service, None);
        while self.scale_in_order(core, service) {
            self.converge(core, service, None);
        }
        self.advance_rollout(core, service);
        self.count_instances(core, service);
        self.route_to_canaries(core, service);
        self.review_rollout(core, service);
    }

    /// Gives each set the instances that it wants. `change` is the deployment that is to blame for those that stop.
    pub(super) fn converge(&mut self, core: &mut Core, service: u32, change: Option<u32>) {
        let sets = self.services[service as usize].sets.all.clone();
        let mut members = vec![Vec::new(); sets.len()];
        for id in current(core, service) {
            members[self.pod(id).set].push(id);
        }
        for (set, members) in sets.iter().zip(&mut members) {
            let surplus = members.len().saturating_sub(set.wanted as usize);
            if surplus == 0 {
                continue;
            }
            // Places follow from numbers. They stay balanced if a rollout begins with the first, and scaling with the last.
            if change.is_none() {
                members.reverse();
            }
            self.sort_for_removal(core, service, members);
            for &id in &members[..surplus] {
                core.instances[id].replaced_by = change;
                self.remove(core, id);
            }
        }
        for (number, set) in sets.iter().enumerate() {
            for _ in members[number].len()..set.wanted as usize {
                self.create(core, service, number);
            }
        }
    }

    /// As a ReplicaSet does: first those that are furthest from serving, then those on the fullest nodes.
    pub(super) fn sort_for_removal(&self, core: &Core, service: u32, members: &mut [SlotId]) {
        if self.services[service as usize].is_ordered() {
            return;
        }
        let mut crowds = BTreeMap::new();
        for id in current(core, service) {
            *crowds.entry(core.reserved_node(id)).or_insert(0) += 1;
        }
        members.order_by_key(|&id| {
            let pod = self.pod(id);
            let state = (
                !core.lacks_node(id),
                core.instances[id].has_started() || pod.is_ready(),
                pod.is_ready(),
                pod.is_available(core.now),
            );
            (state, Reverse(crowds[&core.reserved_node(id)]))
        });
    }

    /// Adds or removes the last instance of an ordered service, if all others are available. Returns whether it did.
    fn scale_in_order(&mut self, core: &Core, service: u32) -> bool {
        let own = &self.services[service as usize];
        if !own.is_ordered() || own.sets.total() == own.replicas {
            return false;
        }
        let members = current(core, service);
        let mut staying = members.iter().take(own.replicas as usize);
        if !staying.all(|id| self.pod(*id).is_available(core.now))
            || (core.instances_of(service)).any(|id| core.instances[id].terminating)
        {
            return false;
        }
        let last = members.last().filter(|_| own.sets.total() > own.replicas);
        let last = last.map(|id| self.pod(*id).set);
        let sets = &mut self.services[service as usize].sets;
        match last {
            Some(set) => sets.all[set].wanted -= 1,
            None => sets.all[sets.target].wanted += 1,
        }
        true
    }

    /// Starts an instance beside the others: one on standby, or else one that is about to stop, once it has stopped.
    pub(super) fn create(&mut self, core: &mut Core, service: u32, set: SetId) -> Option<SlotId> {
        let spare = self.free_slots(core, service);
        for &id in &spare {
            if core.instances[id].is_standby {
                core.place_slot(id, self.services[service as usize].most_replicas.max(1));
            }
        }
        let id = spare.into_iter().min_by_key(|&id| {
            let instance = &core.instances[id];
            // Being on standby counts as one crash; a fault at its place is another.
            let is_hit = instance.is_standby && instance.crashes > 1;
            (core.is_stopped(id) || is_hit, !instance.is_standby)
        })?;
        core.take_place(id);
        core.instances[id].is_current = true;
        if core.faults_at(id).next().is_none() {
            core.forget_crash_cause(id);
        }
        self.claim_node(core, id);
        core.retire(id, Succession::NewAddress);
        self.assign(core, id, set);
        Some(id)
    }

    /// The slots for new instances. Those for an autoscaler, a deployment or an eviction that has not acted yet stay empty, so that these
    /// change nothing before they do.
    fn free_slots(&self, core: &Core, service: u32) -> Vec<SlotId> {
        let own = &self.services[service as usize];
        let so_far = own.slots_per_replica.iter().filter(|it| it.0 <= core.now);
        let sets = so_far.map(|it| it.1).fold(1, u32::max) + u32::from(own.has_evicted);
        let open = own.most_replicas.saturating_mul(sets);
        let mut slots = standby(core, service);
        slots.retain(|id| core.instances[*id].local < open);
        slots
    }

    /// What is wrong, if a service has other instances than it wants, or wants more or fewer than it may.
    pub(super) fn audit_service(&self, core: &Core, service: u32) -> Option<String> {
        let (own, members) = (&self.services[service as usize], current(core, service));
        let is_full = self.free_slots(core, service).is_empty();
        let has_converged = own.sets.all.iter().enumerate().all(|(number, set)| {
            let count = members
                .iter()
                .filter(|id| self.pod(**id).set == number)
                .count() as u32;
            count == set.wanted || is_full && count < set.wanted
        });
        let is_in_bounds = (own.replicas..=own.limit()).contains(&own.sets.total());
        (!has_converged || !is_in_bounds && !own.settings.is_ordered()).then(|| {
            format!(
                "service {service} has {} instances for {} replicas: {:?}",
                members.len(),
                own.replicas,
                own.sets
            )
        })
    }

    /// Stops an instance for good.
    pub(super) fn remove(&mut self, core: &mut Core, id: SlotId) {
        core.instances[id].is_current = false;
        self.pod_mut(id).node_ready_at = core.now;
        self.replace(core, id, None);
    }

    /// Counts an instance towards another set from now on.
    pub(super) fn transfer(&mut self, core: &Core, id: SlotId, to: SetId) {
        let from = std::mem::replace(&mut self.pod_mut(id).set, to);
        let sets = &mut self.services[core.instances[id].service as usize].sets;
        sets.all[from].wanted -= 1;
        sets.all[to].wanted += 1;
    }

    /// An instance starts with the version of a set, after it has stopped if it runs.
    pub(super) fn assign(&mut self, core: &mut Core, id: SlotId, set: SetId) {
        let pod = self.pod_mut(id);
        // A new pod has none of the back-off of the one in its place.
        (pod.set, pod.is_new, pod.restarts) = (set, true, None);
        core.instances[id].killed = None;
        // A new pod has a new address. Other instances are restarted on their machines, unless they come from standby.
        let is_pod = matches!(
            self.service_of(core, id).discovery,
            Discovery::Kubernetes(_)
        );
        let is_new = is_pod || core.instances[id].is_standby;
        core.retire(
            id,
            if is_new {
                Succession::NewAddress
            } else {
                Succession::SameAddress
            },
        );
        let version = self.service_of(core, id).sets.all[set].version;
        self.replace(core, id, Some(version));
    }
}
