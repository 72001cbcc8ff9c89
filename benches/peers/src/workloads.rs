//! What a workload is, without any engine: what happens at an event, and which events follow.
//!
//! The two here are those of `models/mm1.yaml` and `models/three_tier.yaml`, which derive the exact means.

use rand::{RngExt, SeedableRng};
use rand_distr::{Exp1, StandardNormal};
use rand_xoshiro::Xoshiro256PlusPlus;
use std::collections::VecDeque;
use std::fmt::Debug;

/// Mean service time 1, 0.8 arrivals in that time: 1 / (1 - 0.8).
pub const MM1_MEAN: f64 = 5.0;
/// Mean time between two arrivals.
pub const MM1_GAP: f64 = 1.25;

/// Seconds.
pub const THREE_TIER_MEAN: f64 = 0.005_881_21;
/// Mean time between two arrivals: 5600 a second.
pub const THREE_TIER_GAP: f64 = 1.0 / 5600.0;
/// How long a caller waits for each of the three tiers.
pub const TIMEOUT: f64 = 0.1;
/// Workers of the gateway, of the four instances of the service, and of the database.
pub const WORKERS: [u32; 6] = [8, 4, 4, 4, 4, 16];
/// Mean service times of the three tiers.
pub const SERVICE: [f64; 3] = [0.001, 0.002, 0.002];

/// The same random numbers for every engine.
#[derive(Debug)]
pub struct Random(Xoshiro256PlusPlus);

impl Default for Random {
    fn default() -> Self {
        Self::new(1)
    }
}

impl Random {
    pub fn new(seed: u64) -> Self {
        Self(Xoshiro256PlusPlus::seed_from_u64(seed))
    }

    pub fn exponential(&mut self, mean: f64) -> f64 {
        let drawn: f64 = self.0.sample(Exp1);
        drawn * mean
    }

    pub fn lognormal(&mut self, median: f64, sigma: f64) -> f64 {
        let drawn: f64 = self.0.sample(StandardNormal);
        median * (sigma * drawn).exp()
    }

    /// From 0 to 1.
    pub fn unit(&mut self) -> f64 {
        self.0.random()
    }

    /// One of the instances 0 to 3.
    pub fn instance(&mut self) -> usize {
        (self.0.random::<u64>() >> 62) as usize
    }
}

/// How many requests were answered, and the sum of their latencies.
#[derive(Clone, Copy, Debug, Default)]
pub struct Latencies {
    pub count: u64,
    pub sum: f64,
}

impl Latencies {
    pub fn record(&mut self, latency: f64) {
        self.count += 1;
        self.sum += latency;
    }
}

/// A workload for engines that run events one after the other.
pub trait Workload: Debug + 'static {
    type Event: Copy + Debug + 'static;
    type Result;

    /// The first event, and its time.
    fn begin(&mut self) -> (f64, Self::Event);

    /// Does what happens now, and gives `schedule` the events that follow, each with its delay.
    fn happen(&mut self, now: f64, event: Self::Event, schedule: &mut impl FnMut(f64, Self::Event));

    fn result(&self) -> Self::Result;
}

/// The events that follow another, where an engine cannot take them at once.
pub struct Following<E>([Option<(f64, E)>; 3]);

impl<E: Copy> Following<E> {
    /// Lets an event happen.
    pub fn of<W: Workload<Event = E>>(workload: &mut W, now: f64, event: E) -> Self {
        let mut following = [None; 3];
        let mut free = following.iter_mut();
        workload.happen(now, event, &mut |delay, event| {
            *free.next().expect("at most three events follow") = Some((delay, event));
        });
        Self(following)
    }

    pub fn each(self) -> impl Iterator<Item = (f64, E)> {
        self.0.into_iter().flatten()
    }
}

/// M/M/1.
#[derive(Debug)]
pub struct OneQueue {
    random: Random,
    latencies: Latencies,
    /// The arrival times of those that wait.
    waiting: VecDeque<f64>,
    busy: bool,
    /// Arrivals to come.
    left: u64,
}

#[derive(Clone, Copy, Debug)]
pub enum QueueEvent {
    Arrival,
    Done { arrived: f64 },
}

impl OneQueue {
    pub fn new(requests: u64) -> Self {
        Self {
            random: Random::default(),
            latencies: Latencies::default(),
            waiting: VecDeque::new(),
            busy: false,
            left: requests,
        }
    }
}

impl Workload for OneQueue {
    type Event = QueueEvent;
    type Result = Latencies;

    fn begin(&mut self) -> (f64, QueueEvent) {
        (self.random.exponential(MM1_GAP), QueueEvent::Arrival)
    }

    fn happen(&mut self, now: f64, event: QueueEvent, schedule: &mut impl FnMut(f64, QueueEvent)) {
        let next = match event {
            QueueEvent::Arrival => {
                self.left -= 1;
                if self.left > 0 {
                    schedule(self.random.exponential(MM1_GAP), QueueEvent::Arrival);
                }
                if self.busy {
                    self.waiting.push_back(now);
                    return;
                }
                self.busy = true;
                Some(now)
            }
            QueueEvent::Done { arrived } => {
                self.latencies.record(now - arrived);
                self.waiting.pop_front()
            }
        };
        match next {
            Some(arrived) => schedule(self.random.exponential(1.0), QueueEvent::Done { arrived }),
            None => self.busy = false,
        }
    }

    fn result(&self) -> Latencies {
        self.latencies
    }
}

/// Three tiers with a timeout on each call.
#[derive(Debug)]
pub struct ThreeTiers {
    random: Random,
    latencies: Latencies,
    stations: [Station; 6],
    requests: Vec<Request>,
    /// Numbers of requests that have ended.
    free: Vec<u32>,
    calls: u64,
    left: u64,
}

#[derive(Debug, Default)]
struct Station {
    waiting: VecDeque<u32>,
    busy: u32,
}

#[derive(Clone, Copy, Debug, Default)]
struct Request {
    arrived: f64,
    tier: usize,
    station: usize,
    /// The number of its current call, which its timeout ends; 0 between calls.
    call: u64,
    /// Its caller has given up.
    abandoned: bool,
}

#[derive(Clone, Copy, Debug)]
pub enum TierEvent {
    Arrival,
    Done {
        request: u32,
    },
    /// Engines cannot all cancel an event: where the call has ended, nothing happens.
    Timeout {
        request: u32,
        call: u64,
    },
}

impl ThreeTiers {
    pub fn new(requests: u64) -> Self {
        Self {
            random: Random::default(),
            latencies: Latencies::default(),
            stations: Default::default(),
            requests: Vec::new(),
            free: Vec::new(),
            calls: 0,
            left: requests,
        }
    }

    fn arrive(&mut self, now: f64) -> u32 {
        let request = self.free.pop().unwrap_or_else(|| {
            self.requests.push(Request::default());
            self.requests.len() as u32 - 1
        });
        self.requests[request as usize] = Request {
            arrived: now,
            ..Request::default()
        };
        request
    }

    /// Calls the next tier.
    fn call(&mut self, request: u32, schedule: &mut impl FnMut(f64, TierEvent)) {
        self.calls += 1;
        let call = self.calls;
        let this = &mut self.requests[request as usize];
        this.call = call;
        this.station = match this.tier {
            0 => 0,
            1 => 1 + self.random.instance(),
            _ => 5,
        };
        schedule(TIMEOUT, TierEvent::Timeout { request, call });
        let station = &mut self.stations[this.station];
        if station.busy < WORKERS[this.station] {
            station.busy += 1;
            self.serve(request, schedule);
        } else {
            station.waiting.push_back(request);
        }
    }

    fn serve(&mut self, request: u32, schedule: &mut impl FnMut(f64, TierEvent)) {
        let mean = SERVICE[self.requests[request as usize].tier];
        schedule(self.random.exponential(mean), TierEvent::Done { request });
    }

    /// A worker is free: it takes the next request that has not been abandoned.
    fn release(&mut self, station: usize, schedule: &mut impl FnMut(f64, TierEvent)) {
        while let Some(next) = self.stations[station].waiting.pop_front() {
            if !self.requests[next as usize].abandoned {
                return self.serve(next, schedule);
            }
            self.free.push(next);
        }
        self.stations[station].busy -= 1;
    }
}

impl Workload for ThreeTiers {
    type Event = TierEvent;
    type Result = Latencies;

    fn begin(&mut self) -> (f64, TierEvent) {
        (self.random.exponential(THREE_TIER_GAP), TierEvent::Arrival)
    }

    fn happen(&mut self, now: f64, event: TierEvent, schedule: &mut impl FnMut(f64, TierEvent)) {
        match event {
            TierEvent::Arrival => {
                self.left -= 1;
                if self.left > 0 {
                    schedule(self.random.exponential(THREE_TIER_GAP), TierEvent::Arrival);
                }
                let request = self.arrive(now);
                self.call(request, schedule);
            }
            TierEvent::Done { request } => {
                self.release(self.requests[request as usize].station, schedule);
                let this = &mut self.requests[request as usize];
                this.call = 0;
                if !this.abandoned && this.tier < 2 {
                    this.tier += 1;
                    return self.call(request, schedule);
                }
                if !this.abandoned {
                    self.latencies.record(now - this.arrived);
                }
                self.free.push(request);
            }
            TierEvent::Timeout { request, call } => {
                let this = &mut self.requests[request as usize];
                if this.call == call {
                    this.abandoned = true;
                }
            }
        }
    }

    fn result(&self) -> Latencies {
        self.latencies
    }
}
