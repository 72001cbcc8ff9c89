//! Tests after a run whether its system recovers from a backlog a little larger than the largest that it has had.
//!
//! Retries and redeliveries can keep a system overloaded once chance has filled its queues. Runs that stayed calm say little about that,
//! however many requests they have, as the next one may go just beyond their largest backlog.

use clock::{Duration, Instant};
use cluster::{EndReason, Limits, Observer, World};
use measure::observed::Observed;
use measure::recorder::Watcher;
use measure::sample::is_near_a_limit;
use model::{MessageQueue, Model};
use policy::config::LayerConfig;

/// The backlog of the push ÷ the largest of the run. In the calibration, 1.1 lets through loads at which a few runs in a
/// thousand collapse, and 1.5 in every run gives a capacity that is 15 % too low.
const PUSH_FACTOR: f64 = 1.25;
/// The largest backlog of a few runs is far from that of many, so the first run is pushed harder.
const FIRST_PUSH_FACTOR: f64 = 1.75;
/// Requests that share cores do not queue. Their number varies by up to so many standard deviations of a Poisson count.
const SHARED_DEVIATIONS: f64 = 4.0;
/// A run with a larger share of lost work has no ✓ that a collapse could take away, unless it has an error budget.
const MAX_LOST_WORK: f64 = 0.05;
/// The system is watched for at most this share of the run, and at least so many times as long as it was paused.
const WATCHED_SHARE: f64 = 0.25;
const WATCHED_PAUSES: u64 = 20;
/// A backlog that has grown to this many times its size after the pause will not drain.
const RUNAWAY_GROWTH: f64 = 10.0;
/// Fewer calls and tasks than these are no backlog.
const MIN_BACKLOG: f64 = 10.0;
/// One that has shrunk below this share of its peak is draining.
const DRAINING_SHARE: f64 = 0.75;

/// Pauses the services, and says whether the backlog stays. `None` if the watcher has stopped it.
pub(super) fn collapses(
    model: &Model,
    (replication, observed): (u32, &Observed),
    world: &mut World,
    limits: &Limits,
    watcher: &dyn Watcher,
) -> Option<bool> {
    if !may_collapse(model, observed) {
        return Some(false);
    }
    let (start, usual) = (world.now(), world.work_in_progress() as f64);
    let mut longest = Duration::ZERO;
    let push = if replication == 0 {
        FIRST_PUSH_FACTOR
    } else {
        PUSH_FACTOR
    };
    for (service, pause) in pauses(model, observed).into_iter().enumerate() {
        let pause = pause.mul_f64(push);
        world.pause(service, pause);
        longest = longest.max(pause);
    }
    if longest.is_zero() {
        return Some(false);
    }
    let watched = model
        .run
        .duration
        .mul_f64(WATCHED_SHARE)
        .max(longest.saturating_mul(WATCHED_PAUSES));
    let mut listener = Listener {
        watcher,
        has_fault: false,
    };
    let (mut pushed, mut peak, mut backlog) = (None, 0.0, 0.0);
    while world.now().since(start) < watched {
        let reason = world.run_on(&mut listener, world.now() + longest, limits);
        backlog = world.work_in_progress() as f64 - usual;
        // The work in progress of a calm system varies as a Poisson count does.
        let is_calm = backlog <= 2.0 * usual.sqrt();
        match reason {
            EndReason::Stopped => return None,
            EndReason::Limit(_) => return Some(false),
            EndReason::Finished if is_calm || listener.has_fault => return Some(false),
            EndReason::Finished => {}
        }
        if backlog > RUNAWAY_GROWTH * pushed.get_or_insert(backlog).max(MIN_BACKLOG) {
            return Some(true);
        }
        peak = backlog.max(peak);
    }
    Some(backlog > (DRAINING_SHARE * peak).max(MIN_BACKLOG))
}

/// Whether work can breed more work in this model, and a verdict depends on that.
fn may_collapse(model: &Model, observed: &Observed) -> bool {
    let mut layers = model
        .policies
        .iter()
        .flat_map(|policy| &policy.config.layers);
    let repeats = layers.any(|layer| {
        matches!(
            layer,
            LayerConfig::Retry(_) | LayerConfig::Hedge(_) | LayerConfig::Custom(_)
        )
    });
    let has_contention = model
        .services
        .iter()
        .any(|it| it.server.contention.is_some());
    let is_healthy = observed.workloads.iter().all(|workload| {
        let (lost, all) = workload.fates.lost_work();
        workload.growth == 0.0
            && (model.slo.period.is_some() || lost as f64 <= MAX_LOST_WORK * all as f64)
    });
    is_healthy
        && (has_contention
            || redelivering(model, observed).next().is_some()
            || repeats && is_near_a_limit(model, observed))
}

/// The queues whose messages took half as long as it takes until they are delivered again.
fn redelivering<'a>(
    model: &'a Model,
    observed: &'a Observed,
) -> impl Iterator<Item = &'a MessageQueue> {
    let queues = model.queues.iter().zip(&observed.queues);
    queues.filter_map(|(queue, seen)| {
        (seen.growth == 0.0 && 2.0 * seen.time?.max >= queue.ack_timeout.as_millis_f64())
            .then_some(queue)
    })
}

/// By service: the pause in which its backlog arrives. A queue that a batch has filled takes long at the mean rate, so
/// it is at most the slowest response, or twice the `ack_timeout` of a consumer.
fn pauses(model: &Model, observed: &Observed) -> Vec<Duration> {
    let latencies = observed.workloads.iter().filter_map(|it| it.latency);
    let slowest_s = latencies.map(|it| it.max / 1e3).fold(0.0, f64::max);
    let mut longest_s = vec![slowest_s; observed.services.len()];
    for queue in redelivering(model, observed) {
        for consumer in &queue.consumers {
            longest_s[consumer.service] = slowest_s.max(2.0 * queue.ack_timeout.as_secs_f64());
        }
    }
    Vec::from_iter(
        observed
            .services
            .iter()
            .zip(longest_s)
            .zip(&model.services)
            .map(|((service, longest_s), settings)| {
                let queued = service.extremes.map_or(0, |it| it.queue) as f64;
                let held = service.totals.held as f64 / 1e9 / service.seconds;
                // Under contention, requests that share cores pile up by far more than such a count.
                let crowded = service
                    .extremes
                    .filter(|_| settings.server.contention.is_some())
                    .map_or(0.0, |it| it.held as f64);
                let backlog = queued.max(SHARED_DEVIATIONS * held.sqrt()).max(crowded);
                let seconds = backlog * service.seconds / service.totals.arrived.max(1) as f64;
                Duration::from_secs_f64(seconds.min(longest_s))
            }),
    )
}

struct Listener<'a> {
    watcher: &'a dyn Watcher,
    /// Whether a fault has begun, whose backlog cannot be told from that of the push.
    has_fault: bool,
}

impl Observer for Listener<'_> {
    fn should_stop(&mut self) -> bool {
        self.watcher.poll()
    }

    fn wants_details(&self) -> bool {
        false
    }

    fn fault(&mut self, _now: Instant, _fault: usize, active: bool) {
        self.has_fault |= active;
    }
}
