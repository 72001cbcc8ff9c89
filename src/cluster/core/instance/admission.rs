//! The guard of an instance: admission control, which accepts or refuses requests, and degradation, which
//! decides when optional steps are skipped.
//!
//! The policies are the same code as in a live service. Every admitted request is returned to them exactly
//! once, however it ends.
//!
//! A request that a later check rejects gives back its slot in earlier concurrency limits, but not its token in earlier
//! rate limits. As in Sentinel's `ThrottlingController.java`, a paced request that is cancelled does not free its place in
//! the schedule.

use super::Instance;
use super::custom_admission::CustomAdmission;
use crate::cause::{Detail, Link};
use crate::core::handler::task::TaskState;
use crate::core::{CallId, Core, SlotId, TaskId};
use crate::span::{Note, Refusal, SpanFact};
use clock::{Duration, Instant};
use engine::{Bits, Keyed};
use model::{Model, Refuse, Service, ServiceId};
use policy::config::{AdmissionConfig, DegradeConfig};
use policy::{Admission, Admitted, Arriving, Degrader, Outcome, Pushback};

/// Separates the draws of admission control from the other draws of a request.
const ADMISSION: u64 = 0x6164_6d69_7400_0000;

/// The guard of one instance.
#[derive(Debug)]
pub(crate) struct Guard {
    custom: Option<CustomAdmission>,
    admission: Admission,
    degrader: Option<Degrader>,
    /// See [`model::Admission::pacing`].
    pacing: Box<[Duration]>,
    /// See [`model::Admission::costs`].
    costs: Box<[Option<u32>]>,
    refuse: Option<Refuse>,
    /// The end of `refuse.recover_after`.
    refuses_until: Instant,
    /// The requests that it has admitted, and that have not left.
    held: u32,
    // To start again after a crash.
    config: (AdmissionConfig, Option<DegradeConfig>),
}

impl Guard {
    /// Whether a service has `admission`, `refuse` or `degrade` at some time. Its guards count from the start, so that a
    /// limit that comes later knows the requests in flight.
    pub(super) fn is_needed(model: &Model, service: ServiceId) -> bool {
        model.versions(service).any(|version| {
            let admission = &version.admission;
            !admission.layers.is_empty()
                || admission.degrade.is_some()
                || admission.refuse.is_some()
                || admission.custom.is_some()
        })
    }

    pub(super) fn new(service: &Service) -> Self {
        let limits = AdmissionConfig {
            layers: service.admission.layers.clone(),
        };
        Self {
            custom: service.admission.custom.as_ref().map(CustomAdmission::new),
            admission: Admission::new(&limits),
            degrader: service.admission.degrade.as_ref().map(Degrader::new),
            pacing: service.admission.pacing.as_slice().into(),
            costs: service.admission.costs.as_slice().into(),
            refuse: service.admission.refuse.clone(),
            refuses_until: Instant::ZERO,
            held: 0,
            config: (limits, service.admission.degrade),
        }
    }

    /// The instance gets the settings of a revision. What does not change keeps its state.
    pub(super) fn reconfigure(&mut self, service: &Service) {
        let new = Self::new(service);
        if self.settings() == new.settings() {
            return;
        }
        let old = std::mem::replace(self, new);
        if old.custom_config() == self.custom_config() {
            self.custom = old.custom;
        }
        (self.admission, self.held) = (old.admission, old.held);
        self.admission
            .reconfigure(&old.config.0, &self.config.0, old.held);
        if old.config.1 == self.config.1 {
            self.degrader = old.degrader;
        }
    }

    fn settings(&self) -> impl PartialEq {
        (
            &self.config,
            &self.pacing,
            &self.costs,
            &self.refuse,
            self.custom_config(),
        )
    }

    fn custom_config(&self) -> Option<&policy::config::CustomConfig> {
        self.custom.as_ref().map(|custom| &custom.config)
    }

    /// The instance has lost its memory and its requests.
    pub(crate) fn reset(&mut self) {
        (self.refuses_until, self.held) = (Instant::ZERO, 0);
        self.custom = self.custom_config().map(CustomAdmission::new);
        self.admission = Admission::new(&self.config.0);
        self.degrader = self.config.1.as_ref().map(Degrader::new);
    }

    /// Whether `refuse` turns a request of a workload away, while so many others wait for a worker.
    fn refuses(&mut self, now: Instant, workload: u32, waiting: u32) -> bool {
        let Some(it) = &self.refuse else { return false };
        let is_due = Some(waiting) > it.queue_length && Some(self.held) > it.concurrency;
        if is_due {
            self.refuses_until = now + it.recover_after;
        }
        let is_meant = it.workloads.is_empty() || it.workloads.contains(&(workload as usize));
        (is_due || now < self.refuses_until) && is_meant
    }

    /// A request is about to be served after it has `waited`.
    #[cold]
    pub(crate) fn served_after(&mut self, now: Instant, root: TaskId, waited: Duration) {
        self.admission.dequeued(now, waited);
        if let Some(custom) = &mut self.custom {
            custom.served(root, waited);
        }
    }

    #[cold]
    pub(super) fn queued(&mut self, root: TaskId, since: Instant) {
        if let Some(custom) = &mut self.custom {
            custom.queued(root, since);
        }
    }

    #[cold]
    fn queue_changed(&mut self, now: Instant, length: u32, waited: Duration) {
        if let Some(degrader) = &mut self.degrader {
            degrader.observe(now, length, waited);
        }
    }

    /// The smallest of its current concurrency limits.
    pub(crate) fn concurrency_limit(&self) -> Option<u32> {
        self.admission.concurrency_limit()
    }

    /// The number of requests that it holds, and that each concurrency limit counts.
    pub(crate) fn in_flight(&self) -> impl Iterator<Item = u32> + '_ {
        self.admission.in_flight().chain([self.held])
    }
}

impl Instance {
    /// The queue has changed; a request that left it has `waited`.
    #[inline]
    pub(crate) fn queue_changed(&mut self, now: Instant, waited: Duration) {
        if let Some(guard) = &mut self.guard {
            guard.queue_changed(now, self.waiting, waited);
        }
        self.load_changed(now);
    }
}

/// What is stored with requests, by slot, if there are guards.
#[derive(Debug, Default)]
pub(crate) struct Permits {
    /// The permit of an admitted request.
    admitted: Vec<Option<Admitted>>,
    /// The key of the last request that was refused there, and how long its caller should wait. The key tells
    /// whether it belongs to the slot's current owner, so that nothing has to be cleared.
    pushbacks: Vec<(u64, Duration)>,
}

impl Permits {
    pub(crate) fn has(&self, root: TaskId) -> bool {
        matches!(self.admitted.get(root.index()), Some(Some(_)))
    }

    /// The number of admitted requests.
    pub(crate) fn len(&self) -> usize {
        self.admitted.iter().flatten().count()
    }

    /// A request is lost with its instance, which forgets it.
    pub(crate) fn remove(&mut self, root: TaskId) {
        if let Some(permit) = self.admitted.get_mut(root.index()) {
            *permit = None;
        }
    }

    fn take(&mut self, root: TaskId) -> Option<Admitted> {
        self.admitted.get_mut(root.index())?.take()
    }
}

/// The entry of a slot in a list, which grows as needed.
fn entry<T: Default>(list: &mut Vec<T>, slot: TaskId) -> &mut T {
    let slot = slot.index();
    if list.len() <= slot {
        list.resize_with(slot + 1, T::default);
    }
    &mut list[slot]
}

impl Core {
    /// A request arrives at a guarded instance. Returns whether it is admitted; otherwise it is answered.
    pub(super) fn admit(&mut self, root: TaskId) -> bool {
        let task = &mut self.tasks[root];
        let instance = &mut self.instances[task.instance];
        let Some(guard) = &mut instance.guard else {
            return true;
        };
        // Its own probes and jobs do not come in from outside.
        let is_own = task.is_job && task.origin.workload == crate::core::NONE;
        if !is_own && guard.refuses(self.now, task.origin.workload, instance.waiting) {
            let is_load = guard
                .refuse
                .as_ref()
                .is_some_and(|it| it.queue_length.or(it.concurrency).is_some());
            self.turn_away(root, is_load, None);
            return false;
        }
        let arriving = Arriving {
            priority: task.origin.priority(&self.workloads),
            key: task.origin.limit_key(),
        };
        let mut bits = Keyed::new(task.key ^ ADMISSION);
        let earliest = match guard.custom {
            Some(_) => self.ask_custom_admission(root),
            None => Some(Instant::ZERO),
        };
        let Some(earliest) = earliest else {
            self.turn_away(root, true, None);
            return false;
        };
        let task = &mut self.tasks[root];
        let guard = self.instances[task.instance]
            .guard
            .as_mut()
            .expect("it is guarded");
        let tokens = |layer: usize| {
            let source = (*guard.costs.get(layer)?)?;
            let key = if task.call == CallId::NONE {
                task.key
            } else {
                self.calls[task.call].key
            };
            Some(self.policy_samplers.tokens(source, key))
        };
        let asked =
            guard
                .admission
                .reserve_tokens(self.now, &arriving, &guard.pacing, tokens, &mut || {
                    bits.next_u64()
                });
        match asked {
            Ok((permit, turn)) => {
                task.due = turn.max(earliest);
                guard.held += 1;
                *entry(&mut self.permits.admitted, root) = Some(permit);
                true
            }
            Err(rejected) => {
                if let Some(custom) = &mut guard.custom {
                    custom.end(self.now, root, Some(Outcome::Rejected));
                }
                if let Some(at) = rejected.retry_at {
                    *entry(&mut self.permits.pushbacks, root) = (task.key, at.since(self.now));
                }
                let limit = guard
                    .admission
                    .has_limited_rate()
                    .then_some(Detail::RateLimit);
                self.turn_away(root, limit.is_none(), limit);
                false
            }
        }
    }

    /// When a request may go on by the custom layer of its instance; `None` if that rejects it.
    #[cold]
    fn ask_custom_admission(&mut self, root: TaskId) -> Option<Instant> {
        let (task, deadline) = (&self.tasks[root], self.deadline_of(root));
        let context = self
            .contexts
            .of_request(root, task.key)
            .unwrap_or((None, task.pc));
        let mut shown = self
            .contexts
            .shown(context, (task.origin, &self.workloads), deadline);
        let instance = &mut self.instances[task.instance];
        let is_gone = |task| self.tasks[TaskId::from(task)].state == TaskState::Zombie;
        let oldest = instance.queue.oldest_since(is_gone);
        shown.queue_length = Some(instance.waiting);
        shown.queue_age = Some(self.now.since(oldest.unwrap_or(self.now)));
        // Its draws leave those of the other checks as they are.
        let bits = Keyed::new(Keyed::new(task.key ^ ADMISSION).next_u64());
        let custom = instance.guard.as_mut()?.custom.as_mut()?;
        custom.admit(self.now, (root, &shown), bits)
    }

    /// Rejects a request. `is_load` says whether the work in the instance is the cause; for a rate limit it is not.
    fn turn_away(&mut self, root: TaskId, is_load: bool, limit: Option<Detail>) {
        self.reporter
            .refused(self.instances[self.tasks[root].instance].service as usize);
        if self.reporter.details {
            let (task, why) = (root, Refusal::Admission);
            self.reporter.span(SpanFact::Refused { task, why });
        }
        match self.causes {
            Some(_) if is_load => {
                self.record_refusal_cause(root, |service, _| Link::Admission { service })
            }
            Some(_) => self.record_limit_cause(root, limit),
            None => {}
        }
        self.send_answer(root, Outcome::Rejected);
    }

    /// A request is about to be served after it has `waited`.
    pub(in crate::core) fn served_after(&mut self, root: TaskId, waited: Duration) {
        let instance = &mut self.instances[self.tasks[root].instance];
        if let Some(guard) = &mut instance.guard {
            guard.served_after(self.now, root, waited);
        }
    }

    /// A request leaves a guarded instance: answered with this outcome, or stopped because its caller has given
    /// up. It has no permit if it was not admitted, or has left before.
    pub(in crate::core) fn release_permit(&mut self, root: TaskId, outcome: Option<Outcome>) {
        if self.instances[self.tasks[root].instance].is_tracked {
            self.end_holding(root);
        }
        let instance = &mut self.instances[self.tasks[root].instance];
        let (Some(guard), Some(permit)) = (&mut instance.guard, self.permits.take(root)) else {
            return;
        };
        guard.held -= 1;
        if let Some(custom) = &mut guard.custom {
            custom.end(self.now, root, outcome);
        }
        match outcome {
            Some(outcome) => guard.admission.ended(self.now, permit, outcome),
            None => guard.admission.dropped(self.now, permit),
        }
    }

    /// The pushback in the refusal of a request.
    #[inline(never)]
    pub(in crate::core) fn pushback_of(&self, root: TaskId) -> Pushback {
        match self.permits.pushbacks.get(root.index()) {
            Some(&(key, after)) if key == self.tasks[root].key => Pushback::After(after),
            _ => Pushback::None,
        }
    }

    /// Reports the wait of a request that newer ones have overtaken, since it may never leave the queue.
    fn observe_passed_over(&mut self, id: SlotId) {
        let instance = &mut self.instances[id];
        let is_gone = |task| self.tasks[TaskId::from(task)].state == TaskState::Zombie;
        if let Some(guard) = &mut instance.guard
            && guard.config.1.is_some_and(|it| it.queue_wait.is_some())
            && let Some(since) = instance.queue.passed_over_since(is_gone)
        {
            guard.queue_changed(self.now, instance.waiting, self.now.since(since));
        }
    }

    /// Skips the optional call that a task has reached, if its instance is degraded. Returns whether it did.
    #[inline(never)]
    pub(in crate::core) fn skips_optional(&mut self, id: TaskId) -> bool {
        let now = self.now;
        self.observe_passed_over(self.tasks[id].instance);
        let task = &mut self.tasks[id];
        let instance = &self.instances[task.instance];
        let degrader = instance.guard.as_ref().and_then(|g| g.degrader.as_ref());
        let degraded = degrader.is_some_and(|degrader| degrader.is_degraded(now));
        if degraded {
            task.degraded = true;
            task.pc += 1;
            self.reporter.skipped(instance.service as usize);
            self.record_skip_cause(id);
            if self.reporter.details {
                let (task, what) = (id, Note::SkippedCall);
                self.reporter.span(SpanFact::Note { task, what });
            }
        }
        degraded
    }
}
