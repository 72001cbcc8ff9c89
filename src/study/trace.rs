//! Single requests: the slowest successful ones and some failed ones, with everything that was done for them.
//!
//! A replication is run twice. The first run records only how requests end, and chooses a few; the second
//! follows them. Both runs have the same events, because observers cannot change what happens.

mod follow;
mod path;
mod pick;
pub mod record;
#[cfg(test)]
mod tests;
mod tree;

use crate::StudyError;
use crate::progress::Progress;
use crate::run::{Options, Study};
use clock::{Duration, Instant};
use cluster::{Counters, Ended, Observer, Reason, SpanFact, Tick, World};
use follow::Tracer;
use model::{Model, Warmup};
use pick::{Pick, Request};
use record::Traces;

/// Which requests to follow.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct TraceOptions {
    /// How many of the slowest successful requests.
    pub slowest: u32,
    /// How many failed requests.
    pub failed: u32,
    /// The number of the replication, from 0.
    pub replication: u32,
    /// Only requests of this workload.
    pub workload: Option<String>,
}

/// Chooses requests of one replication, with the seed of the model, and follows them.
///
/// Only requests that began after the warm-up and have ended are considered. The slowest are those with the
/// longest latencies; of equal ones, the earlier. For the failed ones, the kinds of failure take turns, the
/// most frequent first, and each kind is sampled evenly over its failures.
///
/// # Errors
///
/// [`StudyError::NoSuch`] if there is no such workload; [`StudyError::Stopped`] if `progress` requests a stop.
///
/// # Panics
///
/// If the two runs of the replication differ, which is a defect of the simulator.
pub fn trace(
    model: &Model,
    options: &TraceOptions,
    progress: &Progress,
) -> Result<Traces, StudyError> {
    let names = model.workloads.iter().map(|workload| &workload.name);
    let only = match &options.workload {
        None => None,
        Some(wanted) => Some(
            names
                .clone()
                .position(|name| name == wanted)
                .ok_or_else(|| StudyError::no_such("workload", wanted, names.cloned()))?,
        ),
    };
    let usual = Options::default();
    let warmup = match model.run.warmup {
        Warmup::Fixed(length) => length,
        Warmup::Auto => Study::new(model, &usual, progress).find_warmup()?.length,
    };
    let replication = Replication {
        model,
        number: options.replication,
        limits: usual.limits,
        progress,
    };
    let first = RequestEnds {
        pick: Pick::new(options.slowest, options.failed),
        workloads: model.workloads.len(),
        only,
        from: Instant::ZERO + warmup,
        requests: vec![0; model.workloads.len()],
        calls: Vec::new(),
    };
    let (ended, pass) = replication.run(|_| Pass::First(first))?;
    let Pass::First(first) = pass else {
        unreachable!("it is handed back as it was given");
    };
    let chosen = first.pick.chosen();
    let follow = |world: &World| Pass::Second(Tracer::new(model, world.edges(), &chosen));
    let (again, pass) = replication.run(follow)?;
    let Pass::Second(follow) = pass else {
        unreachable!("as above");
    };
    assert_eq!(
        (ended.fingerprint, ended.events),
        (again.fingerprint, again.events),
        "seed {}, replication {}: tracing has changed the simulation",
        model.run.seed,
        options.replication,
    );
    let mut counts = first.pick.counts();
    let workloads = model.workloads.iter().enumerate();
    let workloads = workloads.filter(|(number, _)| only.is_none_or(|only| only == *number));
    Ok(Traces {
        model: model.name.clone(),
        seed: model.run.seed,
        replication: options.replication,
        fingerprint: format!("{:016x}", ended.fingerprint),
        simulated_s: ended.at.as_secs_f64(),
        warmup_s: warmup.as_secs_f64(),
        stopped: match ended.reason {
            Reason::Limit(what) => Some(what),
            _ => None,
        },
        workloads: workloads
            .map(|(number, workload)| {
                let ended = counts.remove(&(number as u32)).unwrap_or_default();
                (workload.name.clone(), ended)
            })
            .collect(),
        traces: follow.finish(again.at),
    })
}

/// The replication, which is run twice.
struct Replication<'a> {
    model: &'a Model,
    number: u32,
    limits: cluster::Limits,
    progress: &'a Progress,
}

impl<'a> Replication<'a> {
    fn run(&self, pass: impl FnOnce(&World) -> Pass<'a>) -> Result<(Ended, Pass<'a>), StudyError> {
        let duration = self.model.run.duration;
        self.progress.expect(duration);
        let mut world = World::new(self.model, self.model.run.seed, self.number);
        let mut listener = Listener {
            pass: pass(&world),
            progress: self.progress,
            look: Duration::from_nanos((duration.as_nanos() / LOOKS).max(1)),
            told: Instant::ZERO,
        };
        let ended = world.run(&mut listener, Instant::ZERO + duration, &self.limits);
        if ended.reason == Reason::Stopped {
            return Err(StudyError::Stopped);
        }
        Ok((ended, listener.pass))
    }
}

/// How often it checks whether to stop.
const LOOKS: u64 = 2000;

/// Observes both runs.
struct Listener<'a> {
    pass: Pass<'a>,
    progress: &'a Progress,
    look: Duration,
    told: Instant,
}

// Only one exists at a time.
#[allow(clippy::large_enum_variant)]
enum Pass<'a> {
    First(RequestEnds),
    Second(Tracer<'a>),
}

/// Records the ends of requests.
struct RequestEnds {
    pick: Pick,
    /// The number of workloads, whose edges come first.
    workloads: usize,
    only: Option<usize>,
    /// Requests that began earlier do not count.
    from: Instant,
    /// By workload: the number of requests so far.
    requests: Vec<u64>,
    /// By slot of its call: a request in progress.
    calls: Vec<Option<Request>>,
}

impl RequestEnds {
    fn observe(&mut self, now: Instant, fact: SpanFact) {
        match fact {
            SpanFact::CallBegins { call, by, edge, .. } => {
                let call = call.index();
                if self.calls.len() <= call {
                    self.calls.resize(call + 1, None);
                }
                self.calls[call] = None;
                if by.is_some() || edge as usize >= self.workloads {
                    return;
                }
                let count = &mut self.requests[edge as usize];
                let number = core::mem::replace(count, *count + 1);
                let wanted = self.only.is_none_or(|only| only == edge as usize);
                self.calls[call] = (wanted && now >= self.from).then_some(Request {
                    started: now,
                    workload: edge,
                    number,
                });
            }
            SpanFact::CallEnds { call, outcome } => {
                if let Some(request) = self.calls[call.index()].take() {
                    self.pick.ended(now, request, outcome);
                }
            }
            _ => {}
        }
    }
}

impl Observer for Listener<'_> {
    fn tick(&mut self, now: Instant, _: &mut Counters) -> Tick {
        self.progress.advance(now.since(self.told));
        self.told = now;
        if self.progress.is_stopped() {
            Tick::Stop
        } else {
            Tick::At(now + self.look)
        }
    }

    fn span(&mut self, now: Instant, fact: SpanFact) {
        match &mut self.pass {
            Pass::First(first) => first.observe(now, fact),
            Pass::Second(follow) => follow.observe(now, fact),
        }
    }
}
