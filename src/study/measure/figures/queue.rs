//! Message queues.
//!
//! A message counts if it was published after the warm-up, with all its later events. With several groups of
//! consumers, its events in each of them count.

use super::times::{AboveSlo, Statistic, Times, above_slo};
use super::{ComponentKind, Table, busiest, named};
use crate::counters::counters;
use crate::drain::{Consumers, Draining};
use crate::growth::Growth;
use crate::key::Figure;
use crate::lost_work::message_limit;
use crate::metrics::Better::{Less, Neither};
use crate::metrics::Unit::{Count, Ratio};
use crate::observed::per;
use clock::{Duration, Instant};
use cluster::MessageFact;
use model::{Acks, Model};
use stats::{Backlog, Gauge, Histogram};

/// Counts the events of one queue.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct QueueRecorder {
    /// The number of consumer groups.
    pub groups: u64,
    pub backlog: Backlog,
    pub counts: QueueCounts,
    /// The times from the start of `publish` until the handler has finished.
    pub times: Histogram,
    /// The ages of the messages that were not handled while they were followed.
    pub ages: Histogram,
    /// The ages at which messages were lost before they were handled.
    pub never_handled: Histogram,
    pub in_queue: u64,
    /// See [`cluster::World::truncated_messages`].
    pub truncated: u64,
    /// Its [`delay_limits`].
    pub limits: model::QuantileLimits,
    /// Whether its dead letters and expired messages go to another queue.
    pub has_dead_letter_queue: bool,
    /// Those that did, including those of the warm-up.
    pub passed_on: u64,
    /// The messages that came back, and can be lost again, including those of the warm-up.
    pub replayed: u64,
    /// See [`cluster::World::messages_never_stored`].
    pub never_stored: u64,
    /// The delay with which they count.
    pub for_ever: Duration,
    /// The delay after which a message is lost work.
    pub overdue_after: Duration,
    /// See [`poll_limit`].
    pub poll_limit: Option<f64>,
    pub growth: Growth,
    /// With `polls`, the depth swings by whole batches, which can hide its growth.
    pub unhandled_growth: Growth,
    pub depth: Gauge,
    /// How the queue drains after its peak.
    pub draining: Draining,
    pub consumers: Consumers,
    /// With `polls`: the stored messages that no handler has finished, and how they drain.
    pub unhandled: Option<(Gauge, Draining)>,
    /// Up to the end of the warm-up.
    pub depth_before: u128,
    /// For all messages, including those published before the end of the warm-up.
    pub totals: QueueTotals,
    pub window: QueueTotals,
}

/// The number of events.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct QueueCounts {
    published: u64,
    refused: u64,
    delivered: u64,
    redelivered: u64,
    acknowledged: u64,
    duplicates: u64,
    recognized: u64,
    dead_lettered: u64,
    dropped: u64,
    expired: u64,
    replayed: u64,
}

counters! {
    /// Messages that have arrived and left; running totals, or their difference over a time.
    QueueTotals {
        published: u64,
        acknowledged: u64,
        refused: u64,
        /// Dead letters, and messages that were dropped or have expired.
        lost: u64,
        /// Messages that were handled later than their [`delay_limits`] allow.
        late: u64,
        /// Messages that were handled so late that they are lost work, which needs no SLO.
        overdue: u64,
        /// Messages × nanoseconds.
        depth: u128,
        /// For a window: nanoseconds since the oldest message was published, at the end of the window.
        oldest: u128,
        /// For a window: the number of replications in which that was measured.
        looks: u64,
    }
}

impl QueueRecorder {
    /// The run has ended with messages in the queue, which were published at these times.
    pub fn left(&mut self, warmup_end: Instant, published: impl Iterator<Item = Instant>) {
        self.in_queue = published
            .filter(|published| *published >= warmup_end)
            .count() as u64;
    }

    /// A message of this age is not followed any further.
    pub fn unhandled(&mut self, age: Duration) {
        self.ages.add(age.as_nanos());
    }

    /// A message of this age is handled, or lost.
    pub fn done(&mut self, age: Duration, is_lost: bool) {
        if is_lost {
            self.never_handled.add(age.as_nanos());
        } else {
            self.times.add(age.as_nanos());
        }
    }

    pub(crate) fn of(model: &Model, at: usize, counters: &cluster::Counters) -> Self {
        let queue = &model.queues[at];
        let consumers = Consumers::of(model, queue);
        Self {
            groups: queue.consumers.len() as u64,
            has_dead_letter_queue: queue.dead_letter.is_some(),
            limits: delay_limits(model, at).to_vec(),
            draining: Draining::new(consumers.at_once(counters)),
            unhandled: queue
                .polls
                .then(|| (Gauge::default(), Draining::new(consumers.at_once(counters)))),
            consumers,
            for_ever: for_ever(model, at),
            overdue_after: message_limit(model, at),
            poll_limit: poll_limit(model, at),
            ..Self::default()
        }
    }

    /// A message of this age is handled, which may be one of the warm-up.
    pub(crate) fn handled(&mut self, age: Duration) {
        self.totals.overdue += u64::from(age.as_nanos() > self.overdue_after.as_nanos());
        if let Some((_, limit)) = self.limits.last()
            && age.as_nanos() > limit.as_nanos()
        {
            self.totals.late += 1;
        }
    }

    /// Counts the consumers that are up anew.
    pub(crate) fn count_consumers(&mut self, counters: &cluster::Counters) {
        let at_once = self.consumers.at_once(counters);
        self.draining.set_at_once(at_once);
        if let Some((_, draining)) = &mut self.unhandled {
            draining.set_at_once(at_once);
        }
    }

    /// Changes the number of unhandled messages, given that number and that of the groups.
    pub(crate) fn update_unhandled(&mut self, now: Instant, update: impl Fn(u64, u64) -> u64) {
        if let Some((gauge, draining)) = &mut self.unhandled {
            let level = update(gauge.level(), self.groups);
            gauge.set(now.as_nanos(), level);
            draining.set(now, level);
        }
    }

    /// An event of a message that was published at this time.
    pub fn count(&mut self, warmup_end: Instant, published: Instant, fact: MessageFact) {
        let totals = &mut self.totals;
        match fact {
            MessageFact::Published => totals.published += 1,
            MessageFact::Acknowledged => totals.acknowledged += 1,
            MessageFact::Refused => totals.refused += 1,
            MessageFact::Replayed => self.replayed += 1,
            MessageFact::DeadLettered | MessageFact::Dropped | MessageFact::Expired => {
                totals.lost += 1;
                self.passed_on +=
                    u64::from(self.has_dead_letter_queue && fact != MessageFact::Dropped);
            }
            _ => {}
        }
        match fact {
            MessageFact::Published => self.backlog.add(published.as_nanos(), self.groups),
            MessageFact::Replayed => self.backlog.add(published.as_nanos(), 1),
            MessageFact::Acknowledged
            | MessageFact::DeadLettered
            | MessageFact::Dropped
            | MessageFact::Expired => self.backlog.remove(published.as_nanos()),
            _ => {}
        }
        if published.as_nanos() < warmup_end.as_nanos() {
            return;
        }
        let counts = &mut self.counts;
        match fact {
            MessageFact::Published => counts.published += 1,
            MessageFact::Refused => counts.refused += 1,
            MessageFact::Delivered { again } => {
                counts.delivered += 1;
                counts.redelivered += u64::from(again);
            }
            MessageFact::Acknowledged => counts.acknowledged += 1,
            MessageFact::Duplicate => counts.duplicates += 1,
            MessageFact::Recognized => counts.recognized += 1,
            MessageFact::DeadLettered => counts.dead_lettered += 1,
            MessageFact::Dropped => counts.dropped += 1,
            MessageFact::Expired => counts.expired += 1,
            MessageFact::Replayed => counts.replayed += 1,
        }
    }

    pub fn set_depth(&mut self, now: Instant, depth: u64) {
        self.depth.set(now.as_nanos(), depth);
        self.draining.set(now, depth);
        // A message that was stored twice is handled for the first time only once.
        self.update_unhandled(now, |level, groups| level.min(depth * groups));
        if depth == 0 {
            self.backlog.clear();
        }
    }

    pub(crate) fn read_backlog(&mut self, at: Instant) {
        let arrived = self.totals.published * self.groups;
        let area = self.depth.integral(at.as_nanos());
        self.growth
            .read_with_area(self.depth.level(), arrived, area);
        if let Some((gauge, _)) = &self.unhandled {
            self.unhandled_growth.read(gauge.level(), arrived);
        }
    }

    pub fn end_warmup(&mut self, at: Instant) {
        self.depth_before = self.depth.integral(at.as_nanos());
        self.depth.restart_max();
        if let Some((gauge, draining)) = &mut self.unhandled {
            gauge.restart_max();
            draining.restart(at, gauge.level());
        }
        self.draining.restart(at, self.depth.level());
    }

    /// The increase since the end of the last window.
    pub fn close_window(&mut self, end: Instant) -> QueueTotals {
        let mut mark = self.window;
        let increase = self.since(&mut mark, end);
        self.window = mark;
        increase
    }

    /// The increase since the totals of a mark, which moves to `end`.
    pub(crate) fn since(&self, mark: &mut QueueTotals, end: Instant) -> QueueTotals {
        let totals = QueueTotals {
            depth: self.depth.integral(end.as_nanos()),
            ..self.totals
        };
        let before = core::mem::replace(mark, totals);
        QueueTotals {
            oldest: self.backlog.age(end.as_nanos()).into(),
            looks: 1,
            ..totals.since(&before)
        }
    }

    /// The times of handled messages, the ages of those that are left, and `for_ever` for lost ones.
    pub(crate) fn delays(&self) -> Histogram {
        let mut delays = self.times.clone();
        delays.merge(&self.ages);
        for _ in 0..self.never_handled.count() {
            delays.add(self.for_ever.as_nanos());
        }
        delays
    }

    /// The same with the times that lost messages have really spent.
    pub(crate) fn stays(&self) -> Histogram {
        let mut stays = self.times.clone();
        stays.merge(&self.ages);
        stays.merge(&self.never_handled);
        stays
    }

    /// `seconds`: from the end of the warm-up to the end of the run.
    pub fn finish(&self, end: Instant, seconds: f64) -> Queue {
        let depth = self.depth.integral(end.as_nanos()) - self.depth_before;
        let measured = seconds > 0.0;
        let never_stored = self.never_stored * self.groups;
        let [late, overdue] =
            [&self.times, &self.ages].map(|times| times.count_above(self.overdue_after.as_nanos()));
        let unserved =
            overdue + self.never_handled.count() + never_stored + self.counts.refused * self.groups;
        let delays = self.delays();
        Queue {
            lost_work: (unserved + late, unserved + self.times.count()),
            counts: self.counts,
            time: Times::of(&self.times),
            delay: Times::of(&delays),
            above_slo: above_slo(&delays, 0, &self.limits),
            in_queue: self.in_queue,
            lost_after_publish: self.never_stored + self.truncated,
            lost: (
                self.totals.lost - self.passed_on + never_stored,
                self.totals.published * self.groups + self.replayed + never_stored,
            ),
            growth: self.growth.share().max(self.unhandled_growth.share()),
            poll_load: (self.poll_limit)
                .and_then(|limit| per(self.counts.published as f64, limit * seconds)),
            drain: self.draining.drain(end).filter(|_| measured),
            unhandled: self
                .unhandled
                .as_ref()
                .filter(|_| measured)
                .map(|(gauge, draining)| {
                    (
                        gauge.max() as f64,
                        draining.drain(end).unwrap_or_default().0,
                    )
                }),
            depth_mean: per(depth as f64 / 1e9, seconds),
            depth_max: measured.then(|| self.depth.max() as f64),
            depth_end: measured.then(|| self.depth.level() as f64),
        }
    }
}

/// The most messages per second that all consumer groups of a queue can poll; `None` without `poll_every`.
pub(crate) fn poll_limit(model: &Model, queue: usize) -> Option<f64> {
    let queue = &model.queues[queue];
    let limits = queue
        .consumers
        .iter()
        .filter_map(|it| model.poll_limit(queue, it.service));
    limits.reduce(f64::min)
}

/// The SLOs of a queue, or else those of the orders that pass it: an order is late if one of its messages alone takes longer
/// than the whole may.
pub fn delay_limits(model: &Model, queue: usize) -> &[(model::LatencyQuantile, Duration)] {
    let mut orders = model.orders.iter();
    match model.slo.queues.iter().find(|(of, _)| *of == queue) {
        Some((_, limits)) => limits,
        None if orders.any(|orders| model.publishers()[queue].contains(&orders.workload)) => {
            &model.slo.completion
        }
        None => &[],
    }
}

/// The delay of a lost message.
pub(crate) fn for_ever(model: &Model, queue: usize) -> Duration {
    super::times::for_ever(model, delay_slos(model, queue))
}

pub fn delay_slos(model: &Model, queue: usize) -> &[(model::LatencyQuantile, Duration)] {
    let own = model.slo.queues.iter().find(|(of, _)| *of == queue);
    own.map_or(&[], |(_, limits)| limits)
}

/// A queue in one replication.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Queue {
    counts: QueueCounts,
    pub time: Option<Times>,
    delay: Option<Times>,
    above_slo: AboveSlo,
    in_queue: u64,
    lost_after_publish: u64,
    /// The lost messages, and all that were due, from the start of the run.
    lost: (u64, u64),
    /// The messages that were not handled in time, and all of which that is known.
    lost_work: (u64, u64),
    pub growth: f64,
    /// The time that it took to drain after its peak, and whether it was drained before the end.
    drain: Option<(Duration, bool)>,
    /// The peak of the unhandled messages, and the time that they took to drain.
    unhandled: Option<(f64, Duration)>,
    depth_mean: Option<f64>,
    poll_load: Option<f64>,
    pub(crate) depth_max: Option<f64>,
    depth_end: Option<f64>,
}

pub fn kind() -> ComponentKind {
    let mut t = Table::<Queue>::new(|observed, q| observed.queues.get(q));
    t.sum("published", Neither, |q| q.counts.published)
        .help("Messages that the broker accepted; one that a producer sent twice counts twice");
    t.sum("refused", Less, |q| q.counts.refused)
        .help("Attempts to publish to a full queue");
    t.sum("delivered", Neither, |q| q.counts.delivered)
        .help("Deliveries to consumers");
    t.sum("acknowledged", Neither, |q| q.counts.acknowledged)
        .help("Messages whose acknowledgement reached the broker");
    t.sum("redelivered", Less, |q| q.counts.redelivered)
        .help("Deliveries except the first of each message");
    t.sum("duplicates", Less, |q| q.counts.duplicates)
        .help("Messages handled although the same group had handled them before");
    t.sum("recognized", Neither, |q| q.counts.recognized).help(
        "Deliveries that a consumer ignored because it remembered the message (`deduplicate_for`)",
    );
    t.sum("dead_lettered", Less, |q| q.counts.dead_lettered)
        .help("Messages given up after `max_deliveries`");
    t.sum("dropped", Less, |q| q.counts.dropped)
        .help("Messages that a full queue dropped (`when_full: drop_oldest`), that were purged, or that an unclean election lost");
    t.sum("expired", Less, |q| q.counts.expired)
        .help("Messages that no consumer got in time")
        .only("with `expire_after`", |parts, q| {
            parts.model.queues[q].expire_after < Duration::MAX
        });
    t.sum("lost_after_publish", Less, |q| q.lost_after_publish)
        .help("Messages that were lost on the way or with a leader although their `publish` had succeeded, including those of the warm-up")
        .only("with `replicas`, or a producer that waits for no acknowledgement", |parts, q| {
            let queue = &parts.model.queues[q];
            queue.replicas.count > 1 || queue.acks == Acks::None || !queue.producer.wait
        });
    t.sum("replayed", Neither, |q| q.counts.replayed)
        .help("Finished messages that came back: replayed by a rollback, or not committed by a lost consumer");
    t.sum("in_queue", Less, |q| q.in_queue)
        .help("Messages still in the queue or at a consumer at the end");
    t.mean("depth.mean", Count, Less, |q| q.depth_mean)
        .help("Mean number of messages in the queue, including those from the warm-up");
    t.mean("depth.max", Count, Less, |q| q.depth_max)
        .help("Peak number of messages in the queue");
    t.worst_run("depth.max", Count, |q| q.depth_max);
    t.mean("depth.end", Count, Less, |q| q.depth_end)
        .help("Messages in the queue at the end of the run");
    t.times("time_ms", &Statistic::ALL, |q| q.time)
        .help("From the start of `publish` until a handler has first finished the message, of handled messages only");
    t.times("delay_ms", &Statistic::ALL, |q| q.delay).help(
        "From the start of `publish` until a handler has first finished the message; messages are followed beyond the end of the run, those left then count with their age, and lost ones with the \
         length of the run, or twice the SLO's limit if that is longer. SLOs and the summary use this metric",
    );
    t.above_slo(
        Figure::AboveSlo,
        |model, q| delay_slos(model, q).to_vec(),
        |q| &q.above_slo,
    );
    t.time("drain.time_ms", |q| {
        q.drain.map(|(time, _)| time.as_millis_f64())
    })
    .help(
        "From the peak of the backlog until no more messages were left than consumers can work \
         on at once (workers × running instances, or partitions where each has one consumer), or until \
         the end",
    )
    .only_measured("where messages ever had to wait");
    t.sum_if("drain.unfinished", Less, |q| {
        q.drain.map(|(_, done)| u64::from(!done))
    })
    .help("Replications that ended before the queue drained")
    .only_measured("where messages ever had to wait");
    t.mean("unhandled.max", Count, Less, |q| Some(q.unhandled?.0))
        .help("Peak number of stored messages that no handler has finished; `depth` counts them until the next poll")
        .only("with `polls`", |parts, q| parts.model.queues[q].polls);
    t.time("unhandled.drain_ms", |q| {
        Some(q.unhandled?.1.as_millis_f64())
    })
    .help("As `drain.time_ms`, for these messages")
    .only("with `polls`", |parts, q| parts.model.queues[q].polls);
    t.mean("poll_load", Ratio, Less, |q| q.poll_load)
        .help("Published messages ÷ the most that polls can take, with all instances that the consumers may have")
        .only("with `poll_every`", |parts, q| {
            poll_limit(parts.model, q).is_some()
        });
    t.extend(busiest::of_queues());
    t.share("lost", Less, |q| q.lost)
        .help("Messages that were dropped, or never stored although their `publish` had succeeded, including those of the warm-up. Dead letters and expired messages count only without a `dead_letter` queue");
    t.share("lost_work", Less, |q| q.lost_work)
        .help("The share of messages that are not handled in time: refused, lost or late")
        .estimated()
        .total();
    t.mean("growth", Ratio, Less, |q| Some(q.growth))
        .help("The share of the last messages by which the backlog still grows at the end; 0 if it does not")
        .total();
    t.extend(super::cascade::recovery(|observed, q| {
        observed.cascade.as_ref()?.queues[q].as_ref()
    }));
    ComponentKind {
        key: "queues",
        singular: "queue",
        about: "A message queue: messages published after the warm-up, and what happened to each in \
             every group of consumers. Published × groups + replayed = acknowledged + \
             dead-lettered + dropped + expired + in the queue.",
        rows: t.finish(),
        names: |parts| named(parts.model.queues.iter().map(|queue| &queue.name)),
    }
}
