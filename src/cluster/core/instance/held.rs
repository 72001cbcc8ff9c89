//! The requests that instances hold, from their admission to their answer. They take memory, and autoscalers
//! follow them. Only instances that are `is_tracked` count them.

use crate::core::{Core, InstanceId, Notice, TaskId};
use model::{Model, ScaleMetric, Service};

/// Whether the instances of a service look at each request: to count it, or to refuse it as a standby.
pub(in crate::core) fn is_tracked(service: &Service) -> bool {
    let is_followed = service.autoscale.as_ref().is_some_and(|scale| {
        let mut metrics = scale.metrics.iter();
        scale.min == 0 || metrics.any(|target| target.metric == ScaleMetric::Concurrency)
    });
    is_followed || service.max_held().is_some() || service.standby.is_some()
}

/// The requests that are held.
#[derive(Debug, Default)]
pub(crate) struct Held {
    /// By slot of a root.
    requests: Vec<Option<Request>>,
    /// By instance; empty if none is tracked.
    counts: Vec<u32>,
    /// By service: how many fit into the memory of an instance.
    limits: Vec<Option<u64>>,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Request {
    Call,
    /// Such as a message or a probe.
    Job,
}

impl Held {
    pub(in crate::core) fn new(model: &Model, instances: usize) -> Self {
        if !model.services.iter().any(is_tracked) {
            return Self::default();
        }
        Self {
            requests: Vec::new(),
            counts: vec![0; instances],
            limits: model.services.iter().map(Service::max_held).collect(),
        }
    }
}

impl Core {
    /// A tracked instance has admitted a request.
    #[cold]
    pub(super) fn begin_holding(&mut self, root: TaskId) {
        let task = &self.tasks[root];
        let (id, service) = (task.instance, self.instances[task.instance].service);
        let request = if task.is_job {
            Request::Job
        } else {
            Request::Call
        };
        let held = &mut self.held;
        if held.requests.len() <= root.index() {
            held.requests.resize(root.index() + 1, None);
        }
        held.requests[root.index()] = Some(request);
        held.counts[id.index()] += 1;
        let count = held.counts[id.index()];
        if let Some(limit) = held.limits[service as usize] {
            self.reporter.holds(service as usize, count);
            if u64::from(count) == limit + 1 {
                self.notify(Notice::OutOfMemory(id));
            }
        }
        if request == Request::Call {
            self.add_demand(service, 1);
        }
    }

    /// A request leaves a tracked instance, which may not have admitted it.
    #[cold]
    pub(in crate::core) fn end_holding(&mut self, root: TaskId) {
        let Some(request) = self
            .held
            .requests
            .get_mut(root.index())
            .and_then(Option::take)
        else {
            return;
        };
        let id = self.tasks[root].instance;
        self.held.counts[id.index()] -= 1;
        if request == Request::Call {
            self.add_demand(self.instances[id].service, -1);
        }
    }

    /// So many more calls are at the instances of a service or wait for one, or fewer.
    pub(in crate::core) fn add_demand(&mut self, service: u32, more: i64) {
        let service = &mut self.services[service as usize];
        let level = service.demand.level().saturating_add_signed(more);
        service.demand.set(self.now.as_nanos(), level);
        service.last_demand = self.now;
    }

    /// Whether an instance needs more memory than it has. A request that it has answered at once, such as by a refusal,
    /// no longer counts.
    pub(crate) fn lacks_memory(&self, id: InstanceId) -> bool {
        let limit = self.held.limits[self.instances[id].service as usize];
        limit.is_some_and(|limit| u64::from(self.held.counts[id.index()]) > limit)
    }

    /// The requests that an instance holds.
    pub(in crate::core) fn held_at(&self, id: InstanceId) -> impl Iterator<Item = TaskId> {
        let slots = self.tasks.ids().zip(&self.held.requests);
        let held = slots.filter_map(|(root, request)| request.map(|_| root));
        held.filter(move |root| self.tasks[*root].instance == id)
    }

    /// Compares the counts with the live tasks.
    pub(in crate::core) fn audit_held(&self, tasks: &[TaskId]) -> Option<String> {
        let mut found = vec![0; self.held.counts.len()];
        let is_held =
            |root: &&TaskId| matches!(self.held.requests.get(root.index()), Some(Some(_)));
        for root in tasks.iter().filter(is_held) {
            if let Some(count) = found.get_mut(self.tasks[*root].instance.index()) {
                *count += 1;
            }
        }
        let counts = &self.held.counts;
        (found != *counts)
            .then(|| format!("instances hold {found:?} requests, and count {counts:?}"))
    }
}
