//! How tenants fared: the keys of a workload that were hurt, and the messages of each workload in a shared queue.

use super::times::{Statistic, Times};
use super::{ComponentKind, Row, Table};
use crate::metrics::Better::{Less, Neither};
use crate::metrics::Unit::Ratio;
use clock::Duration;
use cluster::{KeyCounts, MessageFact};
use model::Model;
use sorted::SortedMap;
use stats::Histogram;

/// A key with a lower availability is down.
const DOWN: f64 = 0.25;

/// Shares of the keys of a workload that had a request, in one replication.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct HurtKeys {
    hurt: f64,
    down: f64,
}

impl HurtKeys {
    /// `objective` is the availability that the workload is promised.
    pub fn of(counts: &KeyCounts, objective: Option<f64>) -> Self {
        let below = |least: f64| {
            let keys = counts.failing.iter();
            let below = keys
                .filter(|&&(failed, all)| (all.saturating_sub(failed) as f64 / all as f64) < least);
            below.count() as f64 / counts.active.max(1) as f64
        };
        Self {
            hurt: below(objective.unwrap_or(1.0)),
            down: below(DOWN),
        }
    }
}

pub(super) fn of_workloads() -> Vec<Row> {
    let mut t = Table::<HurtKeys>::new(|observed, w| observed.keys.get(&w));
    t.mean("keys.hurt", Ratio, Less, |keys| Some(keys.hurt)).help(
        "Of the keys with a request, the share whose own availability is below the workload's SLO; without one, \
         the share with a failed request",
    );
    t.mean("keys.down", Ratio, Less, |keys| Some(keys.down))
        .help("The share of them for which more than three in four requests failed");
    t.from(0).total().only("with several `keys`", |parts, w| {
        parts.model.workloads[w]
            .keys
            .is_some_and(|keys| keys.count > 1)
    });
    t.finish()
}

/// Each queue that several workloads can reach, with each of them.
fn shared_queues(model: &Model) -> Vec<(usize, usize)> {
    let queues = model.publishers().into_iter().enumerate();
    let shared = queues.filter(|(_, workloads)| workloads.len() > 1);
    shared
        .flat_map(|(queue, workloads)| workloads.into_iter().map(move |w| (queue, w)))
        .collect()
}

/// Counts the messages of each workload in the queues that it shares.
#[derive(Clone, Debug, Default)]
pub(crate) struct MessageRecorder(SortedMap<(usize, usize), (Messages, Histogram)>);

/// The messages of a workload in a queue, in one replication.
#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub struct Messages {
    acknowledged: u64,
    lost: u64,
    in_queue: u64,
    delay: Option<Times>,
}

impl MessageRecorder {
    pub(crate) fn of(model: &Model) -> Self {
        let pairs = shared_queues(model).into_iter();
        Self(pairs.map(|pair| (pair, Default::default())).collect())
    }

    /// A message has left its queue as `fact` says; `None`: it is still there at the end.
    pub(crate) fn count(&mut self, queue: usize, workload: usize, fact: Option<MessageFact>) {
        let Some((messages, _)) = self.0.get_mut(&(queue, workload)) else {
            return;
        };
        match fact {
            None => messages.in_queue += 1,
            Some(MessageFact::Acknowledged) => messages.acknowledged += 1,
            Some(_) => messages.lost += 1,
        }
    }

    /// A message of this age is handled, is lost, or is still unhandled at the end.
    pub(crate) fn add_delay(
        &mut self,
        queue: usize,
        workload: usize,
        age: Duration,
        loss: Option<MessageFact>,
    ) {
        if let Some((_, delays)) = self.0.get_mut(&(queue, workload))
            && loss.is_none_or(|loss| loss == MessageFact::Expired)
        {
            delays.add(age.as_nanos());
        }
    }

    /// By queue, then by workload.
    pub(crate) fn finish(&self) -> Vec<Messages> {
        let all = self.0.values();
        all.map(|(messages, delays)| Messages {
            delay: Times::of(delays),
            ..*messages
        })
        .collect()
    }
}

pub(super) fn kind() -> ComponentKind {
    let mut t = Table::<Messages>::new(|observed, at| observed.queue_workloads.get(at));
    t.sum("acknowledged", Neither, |it| it.acknowledged)
        .help("Messages whose acknowledgement reached the broker");
    t.sum("lost", Less, |it| it.lost)
        .help("Messages that were given up, dropped or expired");
    t.sum("in_queue", Less, |it| it.in_queue)
        .help("Messages still in the queue or at a consumer at the end");
    t.times("delay_ms", &Statistic::ALL, |it| it.delay)
        .help("From the start of `publish` until a handler has first finished the message; expired messages and those left at the end count with their age");
    ComponentKind {
        key: "queue_workloads",
        singular: "queue_workload",
        about: "The messages of one workload, published after the warm-up, in a queue that several workloads can reach",
        rows: t.finish(),
        names: |parts| {
            let model = parts.model;
            let name = |(queue, w): (usize, usize)| {
                Some(format!(
                    "{}.{}",
                    model.queues[queue].name, model.workloads[w].name
                ))
            };
            shared_queues(model).into_iter().map(name).collect()
        },
    }
}
