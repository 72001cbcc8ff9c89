//! A workload: draws arrivals and starts requests; the users of a closed workload think in between.

pub(super) mod key_counts;
pub mod keys;
mod mmpp;
pub mod source;
mod thinking;

use crate::core::caller::{EndedRequest, NewCall};
use crate::core::{Core, Event, Origin, TaskId, paths, sampler};
use crate::counters::Counters;
use clock::{Duration, Instant};
use engine::{Bits, Engine, Keyed, Stamp, Stream, stream_key};
use key_counts::CountedKeys;
use mmpp::Mmpp;
use source::{RateProcess, Renewal, Source};
use thinking::Thinking;

/// A workload while it runs. Its call site has the same number.
#[derive(Debug)]
pub(crate) struct Workload {
    source: Source,
    /// The random stream for arrivals, in order.
    stream: Stream,
    /// The key from which those of its requests are derived.
    key: u64,
    pub(crate) issued: u64,
    batch: u32,
    pub(super) priority: u32,
    /// Whether the fast path may issue its requests.
    is_plain: bool,
    pub(super) has_sessions: bool,
    surge: f64,
    /// For a closed workload that may surge. The users of others have an event each.
    thinking: Option<Box<Thinking>>,
    stamp: Stamp,
    origin: Origin,
    keys: Option<Box<CountedKeys>>,
}

impl Workload {
    pub(crate) fn new(model: &model::Model, number: usize, seed: u64, replication: u32) -> Self {
        let workload = &model.workloads[number];
        let key = |purpose| stream_key(seed, replication, &workload.name, purpose);
        let source = match &workload.source {
            model::Source::Poisson(profile) => {
                Source::Rate(RateProcess::new(profile.clone(), false))
            }
            model::Source::Deterministic(profile) => {
                Source::Rate(RateProcess::new(profile.clone(), true))
            }
            model::Source::Renewal(gap) => Source::Renewal(Renewal::new(gap)),
            model::Source::Mmpp(states) => {
                Source::Mmpp(Mmpp::new(states, Stream::new(key("mmpp states"))))
            }
            model::Source::Times(times) => Source::Times {
                times: times.clone().into(),
                next: 0,
            },
            model::Source::Closed { think, .. } => Source::Closed {
                think: sampler::lower(think),
                usual_time: Duration::from_nanos_f64(model::rough_idle_time_ns(
                    model,
                    workload.target,
                ))
                .max(MIN_USUAL_TIME),
            },
            &model::Source::Batch { every, jitter, .. } => Source::Batch {
                every,
                jitter,
                end: Instant::ZERO + model.run.duration,
            },
        };
        let batch = if let model::Source::Batch { size, .. } = workload.source {
            size
        } else {
            1
        };
        let may_surge = (model.faults.iter()).any(
            |it| matches!(it.kind, model::FaultKind::Surge { workload, .. } if workload == number),
        );
        Self {
            source,
            stream: Stream::new(key("arrivals")),
            key: key("requests"),
            issued: 0,
            batch,
            is_plain: paths::is_plain_workload(model, number),
            has_sessions: model.has_sessions(number),
            surge: 1.0,
            thinking: (may_surge && matches!(workload.source, model::Source::Closed { .. }))
                .then(Box::default),
            stamp: Stamp::NONE,
            priority: workload.priority,
            origin: Origin::new(number as u32),
            keys: workload.keys.map(|keys| Box::new(CountedKeys::new(keys))),
        }
    }

    /// Whether the event with this stamp is the arrival of one request that the fast path may issue.
    #[inline(always)]
    pub(super) fn has_plain_request(&self, stamp: Stamp) -> bool {
        self.stamp == stamp && self.is_plain && !self.source.is_wake_up()
    }

    /// Whether its requests follow its answers.
    #[inline(always)]
    pub(super) fn is_closed(&self) -> bool {
        matches!(self.source, Source::Closed { .. })
    }

    /// Schedules its next arrival; `w` is its own number.
    #[inline(always)]
    pub(super) fn schedule_arrival(&mut self, w: u32, engine: &mut Engine<Event>) {
        let at = self.draw_arrival(engine.now());
        self.schedule(w, at, engine);
    }

    /// Draws the time of its next arrival; `None`: never.
    #[inline(always)]
    pub(super) fn draw_arrival(&mut self, now: Instant) -> Option<Instant> {
        self.source.next(now, self.surge, &mut self.stream)
    }

    /// Schedules the arrival that was drawn.
    #[inline(always)]
    pub(super) fn schedule(&mut self, w: u32, at: Option<Instant>, engine: &mut Engine<Event>) {
        self.stamp = match at {
            Some(at) => engine.schedule_aside(at, Event::Arrival(w)),
            None => Stamp::NONE,
        };
    }

    /// The key from which everything of its next request is drawn.
    #[inline(always)]
    pub(super) fn next_key(&mut self) -> u64 {
        self.issued += 1;
        Keyed::child(self.key, self.issued - 1)
    }

    /// The call that its next request is; `w` is its own number.
    #[inline(always)]
    pub(super) fn next_request(&mut self, w: u32, now: Instant, counters: &Counters) -> NewCall {
        let key = self.next_key();
        let mut origin = self.origin;
        if let Some(counted) = &mut self.keys {
            origin.key = counted.keys.draw(&mut Keyed::new(key ^ KEY));
            counted.issued[origin.key as usize] += counters.phase(now) as u64;
        }
        NewCall {
            site: w.into(),
            local: 0,
            key,
            parent: TaskId::NONE,
            origin,
        }
    }
}

impl Core {
    /// Schedules the first event of every workload.
    pub(super) fn start_workloads(&mut self, model: &model::Model) {
        for (w, workload) in model.workloads.iter().enumerate() {
            match workload.source {
                model::Source::Closed { users, .. } => {
                    let users_key = Keyed::child(self.workloads[w].key, u64::MAX);
                    for user in 0..users {
                        self.think(w as u32, Keyed::child(users_key, u64::from(user)), false);
                    }
                }
                model::Source::Batch { at, .. } => {
                    self.workloads[w].stamp = self.engine.schedule(at, Event::Arrival(w as u32));
                }
                _ => self.workloads[w].schedule_arrival(w as u32, &mut self.engine),
            }
        }
    }

    /// The event of a workload: its next request, and the one after that.
    #[inline(never)]
    pub(crate) fn arrive(&mut self, w: u32, stamp: Stamp) {
        let workload = &self.workloads[w as usize];
        if workload.stamp != stamp {
            return;
        }
        if workload.thinking.is_some() {
            return self.end_thinking(w);
        }
        // The source only wants to be asked again: there is no request yet.
        let requests = if workload.source.is_wake_up() {
            0
        } else {
            workload.batch
        };
        for number in 0..requests {
            // Before the first one, the event loop has checked it.
            if number > 0 && self.is_full() {
                return;
            }
            let workload = &mut self.workloads[w as usize];
            match workload.source {
                Source::Batch { jitter, .. } if !jitter.is_zero() => {
                    let at = self.now + jitter.mul_f64(workload.stream.unit());
                    self.engine.schedule(at, Event::Think(w));
                }
                _ => self.issue_request(w),
            }
        }
        self.workloads[w as usize].schedule_arrival(w, &mut self.engine);
    }

    /// One request of a workload.
    pub(crate) fn issue_request(&mut self, w: u32) {
        let mut new = self.workloads[w as usize].next_request(w, self.now, &self.reporter.counters);
        if self.data.orders.tracks(w) {
            new.origin.order = self.data.orders.begin(self.now);
        }
        self.start_call(new);
    }

    /// A request of a workload has ended.
    #[inline(always)]
    pub(super) fn request_ended(&mut self, done: EndedRequest) {
        if self.workloads[done.workload as usize].is_closed() {
            self.think(
                done.workload,
                Keyed::child(done.key, THINK),
                done.has_failed_at_once,
            );
        }
    }

    fn think(&mut self, w: u32, key: u64, has_failed_at_once: bool) {
        let workload = &mut self.workloads[w as usize];
        let Source::Closed { think, usual_time } = &workload.source else {
            return;
        };
        let mut time = think.sample(&mut Keyed::new(key));
        // Otherwise a user without a think time would fail without end at one instant of an outage.
        if has_failed_at_once && time.is_zero() {
            time = *usual_time;
        }
        let Some(thinking) = &mut workload.thinking else {
            self.engine.schedule(self.now + time, Event::Think(w));
            return;
        };
        thinking.advance(self.now, workload.surge);
        if thinking.add(time) {
            self.schedule_next_user(w);
        }
    }

    /// The next user of a closed workload that may surge sends its request.
    #[cold]
    fn end_thinking(&mut self, w: u32) {
        let workload = &mut self.workloads[w as usize];
        if let Some(thinking) = &mut workload.thinking {
            thinking.advance(self.now, workload.surge);
            thinking.remove_next();
        }
        self.schedule_next_user(w);
        self.issue_request(w);
    }

    fn schedule_next_user(&mut self, w: u32) {
        let workload = &mut self.workloads[w as usize];
        let next = (workload.thinking.as_ref()).and_then(|it| it.next(workload.surge));
        workload.stamp = next.map_or(Stamp::NONE, |at| {
            self.engine.schedule(at, Event::Arrival(w))
        });
    }

    /// A fault changes the load of a workload.
    pub(super) fn surge(&mut self, w: usize, surge: f64) {
        let workload = &mut self.workloads[w];
        let old = std::mem::replace(&mut workload.surge, surge);
        if let Some(at) = workload.source.surge_changed(self.now, old, surge) {
            workload.stamp = match at {
                Some(at) => self
                    .engine
                    .schedule(at.max(self.now), Event::Arrival(w as u32)),
                None => Stamp::NONE,
            };
        } else if let Some(thinking) = &mut workload.thinking {
            thinking.advance(self.now, old);
            self.schedule_next_user(w as u32);
        }
    }
}

/// A request whose steps take no time counts as taking this long.
const MIN_USUAL_TIME: Duration = Duration::from_millis(1);

/// Separates the draw of a user's think time from those of the request before it.
const THINK: u64 = u64::MAX;

/// Draws the key of a request.
const KEY: u64 = 0x6b65_7973_0000_0000;
