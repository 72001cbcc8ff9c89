//! A sampling profiler of requests and messages: where they spend their time.
//!
//! At random instants it asks what some of those in progress are waiting for. A sample stands for the time since the
//! previous instant and for the requests that were passed over, so the weights of a chain add up to an unbiased estimate of
//! the time spent in it. When a sampled request ends, its samples learn its latency. The number of samples is bounded,
//! however long a run is.

use super::CauseTracker;
use crate::cause::{ChainId, Detail, Link, RootCause};
use crate::core::{CallId, Core, SlotId, TaskId};
use clock::{Duration, Instant};
use engine::{Bits, Keyed};
use policy::Outcome;
use smallvec::SmallVec;
use std::collections::BTreeMap;

/// The instants of a replication at which something is in progress. The slowest 1 % of the requests then get a hundred
/// samples or more, which gives the share of a wait to within five points.
const INSTANTS: f64 = 3_000.0;
/// The requests of a workload, or the messages of a broker, that are sampled at one instant.
const SAMPLES_PER_SUBJECT: usize = 4;
/// An instant counts once more for so many samples, and for so many slots that are searched: each takes about as long.
const SAMPLES_PER_INSTANT: f64 = 8.0;
const SLOTS_PER_INSTANT: usize = 2_000;
/// An instant at which nothing is in progress counts for this much.
const IDLE_INSTANT: f64 = 1.0 / 32.0;
/// The spacing halves for each so many instants that are left unused, so that short and rare requests are sampled, too.
const INSTANTS_PER_HALVING: f64 = 20.0;
/// At most so many are saved up, which is a thousandth of the usual spacing.
const MAX_CREDIT: f64 = 10.0 * INSTANTS_PER_HALVING;

/// What is profiled.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Subject {
    /// The requests of the workload with this index.
    Workload(u32),
    /// The messages of the queue with this index.
    Queue(u32),
}

/// How a replication is profiled.
#[derive(Clone, Copy, Debug)]
pub struct ProfilePlan {
    /// The length of the run.
    pub duration: Duration,
    /// Whether to do without the compact event loop, in which nothing is sampled.
    pub is_complete: bool,
}

/// By subject and chain, and then by the limits that were exceeded (one bit each; `None` for a failure) and window: the
/// number of samples, and the nanoseconds that they stand for. Within all limits, the window is 0. Dead letters count once
/// each, as failures in window 0.
pub type ProfileSums = BTreeMap<(Subject, ChainId), BTreeMap<(Option<u8>, u32), (u64, u128)>>;

/// What a request or a message was waiting for at one instant.
#[derive(Clone, Copy, Debug)]
struct Sample {
    subject: Subject,
    chain: ChainId,
    at: Instant,
    /// The time that it stands for.
    weight: Duration,
    /// When the request was issued, or the message published.
    began: Instant,
    /// `None` if it has not ended.
    ended: Option<Instant>,
    /// Whether it is a request that has failed.
    has_failed: bool,
}

/// A request, or a message with its queue and its consumer group.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) enum Sampled {
    Request(CallId),
    Message(u32, u64, u32),
}

#[derive(Debug)]
pub(super) struct Profiler {
    plan: ProfilePlan,
    draws: Keyed,
    /// The next instant, and the mean of the wait that was drawn for it, in nanoseconds.
    next: Instant,
    spacing: f64,
    /// The instants that were left unused until `settled`.
    credit: f64,
    settled: Instant,
    samples: Vec<Sample>,
    /// The positions of the samples of what has not ended.
    open: BTreeMap<Sampled, SmallVec<u32, 2>>,
    /// By queue: why a delivery has failed last.
    failed_deliveries: BTreeMap<u32, ChainId>,
    /// By queue and cause.
    dead_letters: BTreeMap<(u32, ChainId), u64>,
}

/// An instant at which samples are taken.
pub(crate) struct Snapshot {
    /// The nanoseconds that it stands for.
    weight: f64,
    /// The number of samples before it.
    first: usize,
    slots: usize,
    /// From 0 to 1: where a selection begins.
    offset: f64,
}

impl Snapshot {
    /// How many of `count` things to skip, and the stride from there on. Many slots take long to search, and so give more.
    pub(crate) fn selection(&self, count: usize) -> (usize, usize) {
        let wanted = SAMPLES_PER_SUBJECT * (1 + self.slots / SLOTS_PER_INSTANT);
        let stride = count.div_ceil(wanted).max(1);
        ((self.offset * stride as f64) as usize, stride)
    }
}

impl Profiler {
    /// Draws the next instant, after one of this cost.
    fn schedule(&mut self, now: Instant, cost: f64) {
        let usual = (self.plan.duration.as_nanos() as f64 / INSTANTS).max(1.0);
        let earned = now.since(self.settled).as_nanos() as f64 / usual;
        (self.credit, self.settled) = ((self.credit + earned).min(MAX_CREDIT) - cost, now);
        // A debt is paid off by one longer wait.
        self.spacing = if self.credit < 0.0 {
            usual * (1.0 - self.credit)
        } else {
            usual * libm::exp2(-self.credit / INSTANTS_PER_HALVING)
        };
        let wait = -self.spacing * libm::log(self.draws.open_unit());
        self.next = now + Duration::from_nanos_f64(wait.max(1.0));
    }

    fn end(&mut self, sampled: Sampled, now: Instant, has_failed: bool) {
        for position in self.open.remove(&sampled).unwrap_or_default() {
            let sample = &mut self.samples[position as usize];
            (sample.ended, sample.has_failed) = (Some(now), has_failed);
        }
    }
}

impl Core {
    /// Profiles the next run.
    pub(crate) fn profile(&mut self, plan: ProfilePlan) {
        let key = Keyed::child(self.startup_key, u64::MAX);
        self.causes.get_or_insert_default().profiler = Some(Profiler {
            plan,
            draws: Keyed::new(key),
            next: Instant::NEVER,
            spacing: 0.0,
            credit: 0.0,
            settled: Instant::ZERO,
            samples: Vec::new(),
            open: BTreeMap::new(),
            failed_deliveries: BTreeMap::new(),
            dead_letters: BTreeMap::new(),
        });
    }

    fn profiler(&self) -> Option<&Profiler> {
        self.causes.as_ref()?.profiler.as_ref()
    }

    fn profiler_mut(&mut self) -> Option<&mut Profiler> {
        self.causes.as_mut()?.profiler.as_mut()
    }

    pub(in crate::core) fn needs_complete_profile(&self) -> bool {
        self.profiler()
            .is_some_and(|profiler| profiler.plan.is_complete)
    }

    /// Samples are taken from now on, until the end of the run.
    pub(crate) fn start_sampling(&mut self) {
        let now = self.now;
        if let Some(profiler) = self.profiler_mut() {
            profiler.settled = now;
            profiler.schedule(now, 0.0);
            if now.since(Instant::ZERO) >= profiler.plan.duration {
                profiler.next = Instant::NEVER;
            }
        }
    }

    pub(crate) fn next_sample(&self) -> Instant {
        self.profiler()
            .map_or(Instant::NEVER, |profiler| profiler.next)
    }

    /// Samples the requests, and lets `sample_messages` add its own. Nothing has happened since the instant was due, so the
    /// samples also stand for the time since then.
    pub(crate) fn take_samples(&mut self, sample_messages: impl FnOnce(&mut Self, &Snapshot)) {
        let (now, slots) = (self.now, self.tasks.slots());
        let Some(profiler) = self.profiler_mut() else {
            return;
        };
        let snapshot = Snapshot {
            weight: profiler.spacing + now.since(profiler.next).as_nanos() as f64,
            first: profiler.samples.len(),
            slots,
            offset: profiler.draws.unit(),
        };
        self.sample_requests(&snapshot);
        sample_messages(self, &snapshot);
        if let Some(profiler) = self.profiler_mut() {
            let cost = match profiler.samples.len() - snapshot.first {
                0 => IDLE_INSTANT,
                taken => (taken as f64 / SAMPLES_PER_INSTANT).max(1.0),
            };
            profiler.schedule(now, cost.max(slots as f64 / SLOTS_PER_INSTANT as f64));
        }
    }

    fn sample_requests(&mut self, snapshot: &Snapshot) {
        for workload in 0..self.workloads.len() {
            let open = &self.open_requests[workload];
            let (skipped, stride) = snapshot.selection(open.len());
            let calls = open
                .strided(skipped, stride)
                .map(|slot| CallId::from(slot as u32));
            for call in SmallVec::<_, SAMPLES_PER_SUBJECT>::from_iter(calls) {
                let chain = self.find_cause(|tracker, core| tracker.attempts_cause(core, call, 0));
                let sampled = (Subject::Workload(workload as u32), Sampled::Request(call));
                self.calls[call].is_sampled = true;
                self.add_sample(snapshot, stride, sampled, self.calls[call].started, chain);
            }
        }
    }

    /// Records what one of `stride` requests or messages is waiting for.
    pub(crate) fn add_sample(
        &mut self,
        snapshot: &Snapshot,
        stride: usize,
        (subject, sampled): (Subject, Sampled),
        began: Instant,
        chain: ChainId,
    ) {
        let at = self.now;
        if let Some(profiler) = self.profiler_mut() {
            let position = profiler.samples.len() as u32;
            profiler.open.entry(sampled).or_default().push(position);
            profiler.samples.push(Sample {
                subject,
                chain,
                at,
                weight: Duration::from_nanos_f64(snapshot.weight * stride as f64),
                began,
                ended: None,
                has_failed: false,
            });
        }
    }

    #[cold]
    pub(in crate::core) fn sampled_request_ended(&mut self, call: CallId, outcome: Outcome) {
        let now = self.now;
        self.calls[call].is_sampled = false;
        if let Some(profiler) = self.profiler_mut() {
            profiler.end(Sampled::Request(call), now, !outcome.is_success());
        }
    }

    /// See [`crate::sum_profile`].
    pub(crate) fn sum_profile(
        &mut self,
        limits: &BTreeMap<Subject, Vec<Duration>>,
        (warmup_end, end): (Instant, Instant),
        window: Duration,
    ) -> ProfileSums {
        let mut sums = ProfileSums::new();
        let Some(profiler) = (self.causes.as_mut()).and_then(|tracker| tracker.profiler.take())
        else {
            return sums;
        };
        for ((queue, chain), count) in profiler.dead_letters {
            let rows = sums.entry((Subject::Queue(queue), chain)).or_default();
            rows.insert((None, 0), (0, count.into()));
        }
        for sample in profiler.samples {
            let latency = sample.ended.unwrap_or(end).since(sample.began);
            let own = limits.get(&sample.subject).into_iter().flatten();
            let exceeded = (0..).zip(own).fold(0, |bits, (bit, limit)| {
                bits | u8::from(latency > *limit) << bit
            });
            let window = (sample.at.as_nanos() / window.as_nanos()) as u32;
            let key = match sample.ended {
                _ if sample.has_failed => (None, window),
                _ if sample.began < warmup_end => continue,
                _ if exceeded != 0 => (Some(exceeded), window),
                Some(_) => (Some(0), 0),
                None => continue,
            };
            let sum = sums
                .entry((sample.subject, sample.chain))
                .or_default()
                .entry(key)
                .or_default();
            *sum = (sum.0 + 1, sum.1 + u128::from(sample.weight.as_nanos()));
        }
        sums
    }

    fn find_cause(&mut self, find: impl FnOnce(&mut CauseTracker, &Self) -> ChainId) -> ChainId {
        let mut chain = ChainId::EMPTY;
        self.with_causes(|tracker, core| chain = find(tracker, core));
        chain
    }
}

/// What the station of queues needs to say why a message waits.
impl Core {
    /// A message waits in this way, which `rest` explains.
    pub(crate) fn message_cause(&mut self, queue: u32, how: Detail, rest: ChainId) -> ChainId {
        let link = Link::Publishing {
            queue,
            full: false,
            why: RootCause::Nothing,
        };
        self.find_cause(|tracker, _| tracker.chains.push_with(link, Some(how), rest))
    }

    pub(crate) fn job_wait_cause(&mut self, root: TaskId) -> ChainId {
        self.find_cause(|tracker, core| tracker.wait_cause(core, root, 0))
    }

    /// What has taken instances of a service away, if anything has.
    pub(crate) fn absence_cause(&mut self, service: u32) -> ChainId {
        self.find_cause(
            |tracker, core| match tracker.why_no_instance(core, service) {
                RootCause::Nothing => ChainId::EMPTY,
                why => tracker.missing_cause(service, Link::Down { service, why }),
            },
        )
    }

    /// A message is delivered again: because of the last failure at its queue, or else because a consumer was lost.
    pub(crate) fn redelivery_cause(&mut self, queue: u32, consumer: u32) -> ChainId {
        let profiler = self.profiler();
        let failure = profiler.and_then(|profiler| profiler.failed_deliveries.get(&queue).copied());
        let failure = failure.unwrap_or_else(|| self.absence_cause(consumer));
        self.message_cause(queue, Detail::Redelivery, failure)
    }

    /// The handler of a message has failed at an instance, or the message is poison.
    pub(crate) fn delivery_failed(&mut self, queue: u32, at: SlotId, is_poison: bool) {
        if self.profiler().is_none() {
            return;
        }
        let failure = if is_poison {
            self.message_cause(queue, Detail::Poison, ChainId::EMPTY)
        } else {
            self.find_cause(|tracker, _| tracker.job_cause(at))
        };
        if let Some(profiler) = self.profiler_mut() {
            profiler.failed_deliveries.insert(queue, failure);
        }
    }

    /// The handler of a message was at work when its instance went down. A poison message that did this stays the reason.
    pub(crate) fn delivery_lost(&mut self, queue: u32, at: SlotId) {
        self.with_causes(|tracker, core| {
            let (service, why) = (core.instances[at].service, tracker.why_down(core, at));
            let link = Link::Down { service, why };
            let chain = match why {
                RootCause::HandlerCrash => return,
                RootCause::Memory => tracker.missing_cause(service, link),
                _ => tracker
                    .chains
                    .push_with(link, Some(Detail::InFlight), ChainId::EMPTY),
            };
            if let Some(profiler) = &mut tracker.profiler {
                profiler.failed_deliveries.insert(queue, chain);
            }
        });
    }

    #[inline]
    pub(crate) fn message_ended(&mut self, message: Sampled) {
        let now = self.now;
        if let Some(profiler) = self.profiler_mut() {
            profiler.end(message, now, false);
        }
    }

    pub(crate) fn count_dead_letter(&mut self, queue: u32, consumer: u32) {
        if self.profiler().is_some() {
            let cause = self.redelivery_cause(queue, consumer);
            if let Some(profiler) = self.profiler_mut() {
                *profiler.dead_letters.entry((queue, cause)).or_default() += 1;
            }
        }
    }
}
