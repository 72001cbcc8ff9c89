//! The workload of `models/storm.yaml`, without any engine. It shares no code with stormglass.

use crate::workloads::{Random, SERVICE, THREE_TIER_GAP, WORKERS, Workload};
use std::collections::VecDeque;

/// The network's delay is lognormal, with a median of 200 µs and a p99 of 1 ms.
const DELAY_MEDIAN: f64 = 0.000_2;
const DELAY_SIGMA: f64 = 0.691_830_3;
const QUEUE_CAPACITY: usize = 200;
const SLOWDOWN: f64 = 3.0;

const TIMEOUT: f64 = 0.05;
const ATTEMPTS: u32 = 3;
const FIRST_BACKOFF: f64 = 0.01;

/// A breaker opens if this share of its window, or of its trial calls, has failed.
const FAILED_TENTHS: u32 = 9;
const WINDOW: u32 = 100;
const TRIAL_CALLS: u32 = 10;
const OPEN_FOR: f64 = 0.1;

/// By station: its tier.
const TIERS: [usize; 6] = [0, 1, 1, 1, 1, 2];
/// The database calls nothing, so its place among the breakers is that of the clients.
const CLIENTS: usize = 5;
const NONE: u32 = u32::MAX;

/// Three tiers, whose database is slow in the second and third quarter of the run.
#[derive(Debug)]
pub struct Storm {
    random: Random,
    stations: [Station; 6],
    /// By calling station.
    breakers: [Breaker; 6],
    calls: Slots<Call>,
    requests: Slots<Request>,
    /// Arrivals to come.
    left: u64,
    slow: std::ops::Range<f64>,
    totals: Totals,
}

#[derive(Clone, Copy, Debug)]
pub enum StormEvent {
    Arrival,
    /// A request reaches its station.
    Deliver(u32),
    /// Its work is done.
    Done(u32),
    /// Its answer reaches the caller.
    Answer(u32),
    /// The backoff of a call is over.
    Retry(u32),
    /// Nothing happens if the attempt with this number has ended.
    Timeout {
        call: u32,
        attempt: u32,
    },
}

/// What the programs have to agree on.
#[derive(Clone, Copy, Debug, Default)]
pub struct Totals {
    succeeded: u64,
    /// By the tier that is called.
    calls: [u64; 3],
    attempts: [u64; 3],
}

impl Totals {
    /// The availability, and the attempts per call at each tier.
    pub fn figures(&self) -> Vec<f64> {
        let counts = [self.succeeded].into_iter().chain(self.attempts);
        let of = [self.calls[0]].into_iter().chain(self.calls);
        counts.zip(of).map(|(n, of)| n as f64 / of as f64).collect()
    }
}

#[derive(Debug, Default)]
struct Station {
    waiting: VecDeque<u32>,
    busy: u32,
}

#[derive(Clone, Copy, Debug)]
struct Call {
    /// The request that waits for it; none at the clients.
    parent: u32,
    caller: u8,
    tier: u8,
    /// How often it has asked its breaker.
    runs: u8,
    /// The attempt in flight: its number in the run, or 0, and its request.
    attempt: u32,
    request: u32,
}

#[derive(Clone, Copy, Debug)]
struct Request {
    /// None if its caller has given up. It is served all the same.
    call: u32,
    station: u8,
    ok: bool,
}

/// Values whose numbers are used again.
#[derive(Debug)]
struct Slots<T> {
    values: Vec<T>,
    free: Vec<u32>,
}

impl<T> Slots<T> {
    fn new() -> Self {
        Self {
            values: Vec::new(),
            free: Vec::new(),
        }
    }

    fn insert(&mut self, value: T) -> u32 {
        let Some(slot) = self.free.pop() else {
            self.values.push(value);
            return self.values.len() as u32 - 1;
        };
        *self.at(slot) = value;
        slot
    }

    fn at(&mut self, slot: u32) -> &mut T {
        &mut self.values[slot as usize]
    }
}

#[derive(Clone, Copy, Debug)]
enum Breaker {
    /// A bit for each call of the window that has failed.
    Closed {
        bits: u128,
        calls: u32,
        failed: u32,
    },
    Open {
        until: f64,
    },
    HalfOpen {
        admitted: u32,
        calls: u32,
        failed: u32,
    },
}

impl Breaker {
    const CLOSED: Self = Self::Closed {
        bits: 0,
        calls: 0,
        failed: 0,
    };

    fn admits(&mut self, now: f64) -> bool {
        match self {
            Self::Closed { .. } => true,
            Self::Open { until } if now <= *until => false,
            Self::Open { .. } => {
                *self = Self::HalfOpen {
                    admitted: 1,
                    calls: 0,
                    failed: 0,
                };
                true
            }
            Self::HalfOpen { admitted, .. } => {
                *admitted += 1;
                *admitted <= TRIAL_CALLS
            }
        }
    }

    /// An attempt counts in the state in which it ends.
    fn record(&mut self, now: f64, ok: bool) {
        let open = Self::Open {
            until: now + OPEN_FOR,
        };
        match self {
            Self::Closed {
                bits,
                calls,
                failed,
            } => {
                *bits = *bits << 1 | u128::from(!ok);
                *failed = *failed + u32::from(!ok) - (*bits >> WINDOW & 1) as u32;
                *calls = WINDOW.min(*calls + 1);
                if *calls == WINDOW && *failed * 10 >= WINDOW * FAILED_TENTHS {
                    *self = open;
                }
            }
            Self::Open { .. } => {}
            Self::HalfOpen { calls, failed, .. } => {
                *calls += 1;
                *failed += u32::from(!ok);
                if *calls == TRIAL_CALLS {
                    let is_bad = *failed * 10 >= TRIAL_CALLS * FAILED_TENTHS;
                    *self = if is_bad { open } else { Self::CLOSED };
                }
            }
        }
    }
}

impl Storm {
    pub fn new(requests: u64) -> Self {
        let seconds = requests as f64 * THREE_TIER_GAP;
        Self {
            random: Random::default(),
            stations: Default::default(),
            breakers: [Breaker::CLOSED; 6],
            calls: Slots::new(),
            requests: Slots::new(),
            left: requests,
            slow: 0.25 * seconds..0.75 * seconds,
            totals: Totals::default(),
        }
    }

    fn delay(&mut self) -> f64 {
        self.random.lognormal(DELAY_MEDIAN, DELAY_SIGMA)
    }

    fn call(
        &mut self,
        now: f64,
        parent: u32,
        caller: usize,
        tier: usize,
        schedule: &mut impl FnMut(f64, StormEvent),
    ) {
        self.totals.calls[tier] += 1;
        let call = self.calls.insert(Call {
            parent,
            caller: caller as u8,
            tier: tier as u8,
            runs: 0,
            attempt: 0,
            request: NONE,
        });
        self.attempt(now, call, schedule);
    }

    fn attempt(&mut self, now: f64, call: u32, schedule: &mut impl FnMut(f64, StormEvent)) {
        let this = self.calls.at(call);
        this.runs += 1;
        if !self.breakers[usize::from(this.caller)].admits(now) {
            return self.retry_or_fail(call, schedule);
        }
        let station = match this.tier {
            0 => 0,
            1 => 1 + self.random.instance() as u8,
            _ => 5,
        };
        self.totals.attempts[usize::from(this.tier)] += 1;
        let attempt = self.totals.attempts.iter().sum::<u64>() as u32;
        let request = self.requests.insert(Request {
            call,
            station,
            ok: false,
        });
        (this.attempt, this.request) = (attempt, request);
        schedule(TIMEOUT, StormEvent::Timeout { call, attempt });
        schedule(self.delay(), StormEvent::Deliver(request));
    }

    fn attempt_ended(
        &mut self,
        now: f64,
        call: u32,
        ok: bool,
        schedule: &mut impl FnMut(f64, StormEvent),
    ) {
        let this = self.calls.at(call);
        this.attempt = 0;
        self.breakers[usize::from(this.caller)].record(now, ok);
        if ok {
            self.end(call, true, schedule);
        } else {
            self.retry_or_fail(call, schedule);
        }
    }

    fn retry_or_fail(&mut self, call: u32, schedule: &mut impl FnMut(f64, StormEvent)) {
        let runs = u32::from(self.calls.at(call).runs);
        if runs == ATTEMPTS {
            return self.end(call, false, schedule);
        }
        let backoff = FIRST_BACKOFF * f64::from(1 << (runs - 1));
        schedule(backoff * self.random.unit(), StormEvent::Retry(call));
    }

    fn end(&mut self, call: u32, ok: bool, schedule: &mut impl FnMut(f64, StormEvent)) {
        self.calls.free.push(call);
        match self.calls.at(call).parent {
            NONE => self.totals.succeeded += u64::from(ok),
            parent => self.answer(parent, ok, schedule),
        }
    }

    fn answer(&mut self, request: u32, ok: bool, schedule: &mut impl FnMut(f64, StormEvent)) {
        let this = self.requests.at(request);
        if this.call == NONE {
            return self.requests.free.push(request);
        }
        this.ok = ok;
        schedule(self.delay(), StormEvent::Answer(request));
    }

    fn serve(
        &mut self,
        now: f64,
        request: u32,
        tier: usize,
        schedule: &mut impl FnMut(f64, StormEvent),
    ) {
        let is_slow = tier == 2 && self.slow.contains(&now);
        let mean = SERVICE[tier] * if is_slow { SLOWDOWN } else { 1.0 };
        schedule(self.random.exponential(mean), StormEvent::Done(request));
    }
}

impl Workload for Storm {
    type Event = StormEvent;
    type Result = Totals;

    fn begin(&mut self) -> (f64, StormEvent) {
        (self.random.exponential(THREE_TIER_GAP), StormEvent::Arrival)
    }

    fn happen(&mut self, now: f64, event: StormEvent, schedule: &mut impl FnMut(f64, StormEvent)) {
        match event {
            StormEvent::Arrival => {
                self.left -= 1;
                if self.left > 0 {
                    schedule(self.random.exponential(THREE_TIER_GAP), event);
                }
                self.call(now, NONE, CLIENTS, 0, schedule);
            }
            StormEvent::Deliver(request) => {
                let at = usize::from(self.requests.at(request).station);
                let station = &mut self.stations[at];
                if station.busy < WORKERS[at] {
                    station.busy += 1;
                    self.serve(now, request, TIERS[at], schedule);
                } else if station.waiting.len() < QUEUE_CAPACITY {
                    station.waiting.push_back(request);
                } else {
                    self.answer(request, false, schedule);
                }
            }
            StormEvent::Done(request) => {
                let at = usize::from(self.requests.at(request).station);
                match self.stations[at].waiting.pop_front() {
                    Some(next) => self.serve(now, next, TIERS[at], schedule),
                    None => self.stations[at].busy -= 1,
                }
                match TIERS[at] {
                    2 => self.answer(request, true, schedule),
                    tier => self.call(now, request, at, tier + 1, schedule),
                }
            }
            StormEvent::Answer(request) => {
                let Request { call, ok, .. } = *self.requests.at(request);
                self.requests.free.push(request);
                if call != NONE {
                    self.attempt_ended(now, call, ok, schedule);
                }
            }
            StormEvent::Retry(call) => self.attempt(now, call, schedule),
            StormEvent::Timeout { call, attempt } => {
                let this = *self.calls.at(call);
                if this.attempt == attempt {
                    self.requests.at(this.request).call = NONE;
                    self.attempt_ended(now, call, false, schedule);
                }
            }
        }
    }

    fn result(&self) -> Totals {
        self.totals
    }
}
