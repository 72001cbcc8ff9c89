//! The requests that instances hold, from their admission to their answer. They take memory, and autoscalers
//! follow them. Only instances that are `is_tracked` count them.

use super::Instance;
use crate::core::data::compensations::Compensations;
use crate::core::{Core, Kill, NONE, Notice, Program, SlotId, TaskId};
use engine::{Bits, Keyed};
use model::{FaultKind, Memory, Model, ScaleMetric, Step};
use std::collections::BTreeMap;

/// Draws the number of requests after which an instance is recycled.
const RECYCLE: u64 = 0x7265_6379_636c_6500;

/// Whether the instances of a service look at each request: to count it, to multiply its work, or to fail it before that.
pub(in crate::core) fn is_tracked(model: &Model, number: usize) -> bool {
    let service = &model.services[number];
    let is_followed = service.autoscale.as_ref().is_some_and(|scale| {
        let mut metrics = scale.metrics.iter();
        scale.min == 0 || metrics.any(|target| target.metric == ScaleMetric::Concurrency)
    });
    let looks_at_requests = model.faults.iter().any(|fault| match fault.kind {
        FaultKind::Slow { endpoint, .. } => endpoint.is_some_and(|it| it.service == number),
        FaultKind::Errors { is_before_work, .. } => is_before_work,
        _ => false,
    });
    is_followed
        || looks_at_requests
        || model.has_step(number, |step| matches!(step, Step::Per { .. }))
        || model.may_run_out_of_memory(number)
        || service.lifecycle.recycle.is_some()
        || service.standby.is_some()
}

/// The instances of participants look at each request, too: it may belong to a transaction. So do those that serve compensations.
pub(in crate::core) fn track_participants(
    program: &Program,
    compensations: &Compensations,
    instances: &mut [Instance],
) {
    let parts = (program.transactions.iter()).flat_map(|(_, it)| &it.participants);
    let services = parts.map(|part| part.work.service);
    for service in services.chain(compensations.services()) {
        for instance in (instances.iter_mut()).filter(|it| it.service as usize == service) {
            instance.is_tracked = true;
            instance.update_flags();
        }
    }
}

/// The requests that are held.
#[derive(Debug, Default)]
pub(crate) struct Held {
    /// By slot of a root.
    requests: Vec<Option<Request>>,
    /// By root: the memory of requests that are answered, until their last branch ends.
    lingering: BTreeMap<TaskId, u64>,
    /// By instance; empty if none is tracked.
    usage: Vec<Usage>,
    /// By service, if it can run out of it.
    memory: Vec<Option<Memory>>,
    /// By service: see [`model::Lifecycle::recycle`].
    recycle: Vec<Option<model::Recycle>>,
}

#[derive(Clone, Copy, Debug)]
struct Request {
    /// `false` for a job, such as a message or a probe.
    is_call: bool,
    /// Whether only a primary serves it.
    is_write: bool,
    bytes: u64,
}

/// What an instance has used since it started.
#[derive(Clone, Copy, Debug, Default)]
struct Usage {
    requests: u32,
    /// The memory beyond its base, and the part of it that has leaked.
    bytes: u64,
    leaked: u64,
    /// The requests until it is recycled; drawn at the first one.
    left: Option<u32>,
}

impl Held {
    pub(in crate::core) fn new(model: &Model, instances: &[Instance]) -> Self {
        let services = 0..model.services.len();
        if !instances.iter().any(|instance| instance.is_tracked) {
            return Self::default();
        }
        Self {
            requests: Vec::new(),
            lingering: BTreeMap::new(),
            usage: vec![Usage::default(); instances.len()],
            memory: services
                .clone()
                .map(|it| {
                    model.services[it]
                        .server
                        .memory
                        .filter(|_| model.may_run_out_of_memory(it))
                })
                .collect(),
            recycle: services
                .map(|it| model.services[it].lifecycle.recycle)
                .collect(),
        }
    }

    /// An instance has crashed, and holds no request any more.
    pub(in crate::core) fn reset(&mut self, id: SlotId) {
        if let Some(usage) = self.usage.get_mut(id.index()) {
            *usage = Usage {
                requests: usage.requests,
                ..Usage::default()
            };
        }
    }

    pub(super) fn is_write(&self, root: TaskId) -> bool {
        matches!(self.requests.get(root.index()), Some(Some(request)) if request.is_write)
    }

    /// Whether most of the memory that an instance uses beyond its base has leaked.
    pub(in crate::core) fn has_leaked(&self, id: SlotId) -> bool {
        self.usage[id.index()].leaked > self.usage[id.index()].bytes / 2
    }
}

impl Core {
    /// A tracked instance has admitted a request.
    #[cold]
    pub(super) fn begin_holding(&mut self, root: TaskId, is_write: bool) {
        let (task, held) = (&self.tasks[root], &mut self.held);
        let (id, service, is_call) = (
            task.instance,
            self.instances[task.instance].service,
            !task.is_job,
        );
        if held.requests.len() <= root.index() {
            held.requests.resize(root.index() + 1, None);
        }
        held.requests[root.index()] = Some(Request {
            is_call,
            is_write,
            bytes: 0,
        });
        let usage = &mut held.usage[id.index()];
        usage.requests += 1;
        let requests = usage.requests;
        if let Some(model::Recycle { least, most }) = held.recycle[service as usize]
            && task.origin.workload != NONE
        {
            let left = usage.left.get_or_insert_with(|| {
                least + Keyed::new(task.key ^ RECYCLE).below(most - least + 1)
            });
            *left = left.saturating_sub(1);
            if *left == 0 {
                self.notify(Notice::Kill(id, Kill::Recycled));
            }
        }
        if let Some(memory) = self.held.memory[service as usize] {
            self.reporter.holds(service as usize, requests);
            self.allocate(root, memory.per_request, false);
        }
        if is_call {
            self.add_demand(service, 1);
        }
    }

    /// A task takes memory until its request ends, or for good if it `leaks`. Returns whether there is enough.
    #[cold]
    pub(in crate::core) fn allocate(&mut self, task: TaskId, bytes: u64, leaks: bool) -> bool {
        let (id, root) = (self.tasks[task].instance, self.tasks[task].root);
        if !self.instances[id].is_tracked {
            return true;
        }
        let had_enough = !self.lacks_memory(id);
        let usage = &mut self.held.usage[id.index()];
        let bytes = bytes.min(u64::MAX - usage.bytes);
        match self.held.requests.get_mut(root.index()) {
            _ if leaks => usage.leaked += bytes,
            Some(Some(request)) => request.bytes += bytes,
            _ => match self.held.lingering.get_mut(&root) {
                Some(held) => *held += bytes,
                None => return true,
            },
        }
        usage.bytes += bytes;
        let used = usage.bytes;
        let has_enough = !self.lacks_memory(id);
        if has_enough {
            self.reporter
                .uses_memory(self.instances[id].service as usize, used);
        } else if had_enough {
            self.notify(Notice::Kill(id, Kill::OutOfMemory));
        }
        has_enough
    }

    /// A request leaves a tracked instance, which may not have admitted it.
    #[cold]
    pub(in crate::core) fn end_holding(&mut self, root: TaskId) {
        self.attempt_leaves(root);
        let Some(request) = self
            .held
            .requests
            .get_mut(root.index())
            .and_then(Option::take)
        else {
            return;
        };
        let id = self.tasks[root].instance;
        let usage = &mut self.held.usage[id.index()];
        usage.requests -= 1;
        if self.tasks[root].descendants == 0 {
            usage.bytes -= request.bytes;
        } else {
            self.held.lingering.insert(root, request.bytes);
        }
        if request.is_call {
            self.add_demand(self.instances[id].service, -1);
        }
    }

    /// The last branch of a request has ended.
    #[inline]
    pub(in crate::core) fn release_lingering_memory(&mut self, root: TaskId) {
        if !self.held.lingering.is_empty()
            && let Some(bytes) = self.held.lingering.remove(&root)
        {
            self.held.usage[self.tasks[root].instance.index()].bytes -= bytes;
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
    pub(crate) fn lacks_memory(&self, id: SlotId) -> bool {
        let memory = self.held.memory[self.instances[id].service as usize];
        memory.is_some_and(|it| self.held.usage[id.index()].bytes > it.limit - it.base)
    }

    /// How many times as long work takes that begins now, if an instance is short of memory.
    #[cold]
    pub(in crate::core) fn memory_pressure(&self, id: SlotId) -> Option<f64> {
        let service = self.instances[id].service as usize;
        let memory = (*self.held.memory.get(service)?)?;
        let model::MemoryPressure { above, slow } = memory.pressure?;
        let used = ((memory.base as f64 + self.held.usage[id.index()].bytes as f64)
            / memory.limit as f64)
            .min(1.0);
        (used > above).then(|| 1.0 + (slow - 1.0) * (used - above) / (1.0 - above))
    }

    /// The requests that an instance holds.
    pub(in crate::core) fn held_at(&self, id: SlotId) -> impl Iterator<Item = TaskId> {
        let slots = self.tasks.ids().zip(&self.held.requests);
        let held = slots.filter_map(|(root, request)| request.map(|_| root));
        held.filter(move |root| self.tasks[*root].instance == id)
    }

    /// Compares the counts with the live tasks.
    pub(in crate::core) fn audit_held(&self, tasks: &[TaskId]) -> Option<String> {
        let has_ended = |root: &&TaskId| self.tasks[**root].descendants == 0;
        if let Some(root) = self.held.lingering.keys().find(has_ended) {
            return Some(format!("{root:?} keeps memory after its last branch"));
        }
        let mut found = vec![0; self.held.usage.len()];
        let is_held =
            |root: &&TaskId| matches!(self.held.requests.get(root.index()), Some(Some(_)));
        for root in tasks.iter().filter(is_held) {
            if let Some(count) = found.get_mut(self.tasks[*root].instance.index()) {
                *count += 1;
            }
        }
        let counts = Vec::from_iter(self.held.usage.iter().map(|it| it.requests));
        (found != counts)
            .then(|| format!("instances hold {found:?} requests, and count {counts:?}"))
    }
}
