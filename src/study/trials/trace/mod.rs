//! Single requests: the slowest successful ones and some failed ones, with everything that was done for them.
//!
//! A replication is run twice. The first run records only how requests end, and chooses a few; the second
//! follows them. Both runs have the same events, because observers cannot change what happens.

pub(crate) mod follow;
mod path;
pub mod pick;
pub mod record;
mod tree;

use crate::load::find_workload;
use crate::pilot::warmup;
use crate::progress::{Progress, Ticker};
use crate::run::Options;
use crate::trial::Trial;
use ::record::error::StudyError;
use clock::{Duration, Instant};
use cluster::{Counters, EdgeId, EndReason, Ended, Observer, SpanFact, Tick};
use follow::Tracer;
use measure::fates::steps_after;
use model::Model;
use pick::{Picker, Request};
use policy::Outcome;
use record::Traces;
use std::ops::RangeInclusive;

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
    let only = options.workload.as_deref();
    let only = only.map(|name| find_workload(model, name)).transpose()?;
    let warmup = warmup(model, &Options::default(), progress)?.length;
    let duration = model.run.duration;
    let mut first = RequestEnds {
        pick: Picker::new(options.slowest, options.failed),
        only,
        count: 0,
        span: Instant::ZERO + warmup..=Instant::ZERO + duration,
    };
    let trial = || Trial::new(model, &Options::default(), progress, options.replication);
    let (ended, _) = listen(trial(), duration, progress, Pass::Choose(&mut first))?;
    let second = trial();
    let mut follow = Tracer::new(model, second.world.edges(), &first.pick.chosen());
    let (again, followed) = listen(second, duration, progress, Pass::Follow(&mut follow))?;
    assert_eq!(
        (ended.fingerprint, ended.events),
        (again.fingerprint, again.events),
        "seed {}, replication {}: tracing has changed the simulation",
        model.run.seed,
        options.replication,
    );
    let mut counts = first.pick.counts;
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
            EndReason::Limit(what) => Some(what),
            _ => None,
        },
        workloads: workloads
            .map(|(number, workload)| {
                let ended = counts.remove(&(number as u32)).unwrap_or_default();
                (workload.name.clone(), ended)
            })
            .collect(),
        traces: follow.finish(followed),
    })
}

/// Runs a world, and follows its requests to their ends. Also returns the time until which they were followed.
fn listen(
    mut trial: Trial,
    duration: Duration,
    progress: &Progress,
    pass: Pass<'_, '_>,
) -> Result<(Ended, Instant), StudyError> {
    progress.expect(duration);
    let ticker = Ticker::new(duration, progress);
    let mut listener = Listener {
        pass,
        ticker,
        end: Instant::ZERO + duration,
    };
    let ended = trial.run(&mut listener);
    let mut reason = ended.reason.clone();
    for until in steps_after(ended.at) {
        let is_waiting = trial
            .world
            .waiting_requests()
            .any(|(_, issued)| issued <= ended.at);
        if reason != EndReason::Finished || !is_waiting {
            break;
        }
        reason = trial
            .world
            .run_on(&mut listener, until, &Options::default().limits);
    }
    match reason {
        EndReason::Stopped => Err(StudyError::Stopped),
        _ => Ok((ended, trial.world.now())),
    }
}

/// Observes both runs.
struct Listener<'a, 'm> {
    pass: Pass<'a, 'm>,
    ticker: Ticker<'a>,
    /// Progress is not reported beyond it.
    end: Instant,
}

enum Pass<'a, 'm> {
    Choose(&'a mut RequestEnds),
    Follow(&'a mut Tracer<'m>),
}

/// Records the ends of requests.
struct RequestEnds {
    pick: Picker,
    only: Option<usize>,
    count: u64,
    /// Only the requests that began in it count.
    span: RangeInclusive<Instant>,
}

impl Observer for Listener<'_, '_> {
    fn tick(&mut self, now: Instant, counters: &mut Counters) -> Tick {
        let next_start = match &mut self.pass {
            Pass::Choose(_) => None,
            Pass::Follow(tracer) => tracer.tick(now, counters),
        };
        if now > self.end {
            return Tick::At(Instant::NEVER);
        }
        match (self.ticker.tick(now), next_start) {
            (Tick::At(next), Some(start)) => Tick::At(next.min(start)),
            (tick, _) => tick,
        }
    }

    fn wants_details(&self) -> bool {
        matches!(&self.pass, Pass::Follow(tracer) if tracer.is_following())
    }

    fn wants_request_ends(&self) -> bool {
        matches!(self.pass, Pass::Choose(_))
    }

    fn request_ended(
        &mut self,
        now: Instant,
        edge: EdgeId,
        started: Instant,
        outcome: Outcome,
        key: u64,
    ) {
        if let Pass::Choose(ends) = &mut self.pass
            && ends.only.is_none_or(|only| only == edge)
            && ends.span.contains(&started)
        {
            let request = Request {
                started,
                workload: edge as u32,
                place: ends.count,
                key,
            };
            ends.count += 1;
            ends.pick.ended(now, request, outcome);
        }
    }

    fn should_stop(&mut self) -> bool {
        self.ticker.should_stop()
    }

    fn span(&mut self, now: Instant, fact: SpanFact) {
        if let Pass::Follow(tracer) = &mut self.pass {
            tracer.observe(now, fact);
        }
    }
}
