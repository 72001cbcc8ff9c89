//! The busiest instance of a service, and the busiest partition of a queue: a mean over all of them hides a hot key.

use super::{ModelParts, Row, Table};
use crate::exhausted::NEARLY_ALL;
use crate::metrics::Better::{Less, Neither};
use crate::metrics::Unit::{Count, Ratio};
use crate::observed::per;
use clock::Instant;
use cluster::{Counters, PartitionLoad, ServiceCounters};
use model::{Model, Sharing};
use record::{Exhausted, Value};
use sorted::SortedMap;
use stats::Gauge;
use std::cmp::Reverse;

/// An instance that was up for less than this share of the time is full or idle by chance. It is that of
/// `utilization_peak`.
const MIN_LIFE: f64 = 1.0 / 24.0;

/// The busiest ones of one replication.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Busiest {
    /// By service.
    instances: SortedMap<usize, Instance>,
    /// By queue.
    partitions: SortedMap<usize, Partition>,
}

#[derive(Clone, Copy, PartialEq, Debug)]
struct Instance {
    /// From 0.
    number: usize,
    utilization: f64,
    queue_length: f64,
    exhausted: f64,
}

#[derive(Clone, Copy, PartialEq, Debug)]
struct Partition {
    number: usize,
    share: Option<f64>,
    utilization: f64,
    depth: f64,
}

/// Follows the instances and partitions whose load the world counts.
#[derive(Debug, Default)]
pub(crate) struct BusiestRecorder {
    /// By service.
    services: SortedMap<usize, ServiceMarks>,
    /// By queue, then partition: the totals at the end of the warm-up.
    partitions: Vec<Vec<PartitionTotals>>,
    /// The windows that have ended after the warm-up.
    windows: u32,
}

#[derive(Debug)]
struct ServiceMarks {
    /// The workers of an instance, or the parts of its cores.
    capacity: f64,
    instances: Vec<InstanceMarks>,
}

#[derive(Clone, Copy, Debug, Default)]
struct InstanceMarks {
    /// At the end of the warm-up: busy workers and waiting requests × nanoseconds.
    warmup: [u128; 2],
    /// 1 while it is up, and the nanoseconds of that in the warm-up.
    up: Gauge,
    up_in_warmup: u128,
    /// Busy workers × nanoseconds at the start of the window.
    window: u128,
    /// The consecutive windows up to now in which nearly all workers were busy.
    streak: u32,
    /// The windows in streaks that were too long for chance.
    exhausted: u32,
}

/// Messages, and messages and time with any × nanoseconds.
#[derive(Clone, Copy, Debug, Default)]
struct PartitionTotals {
    published: u64,
    depth: u128,
    busy: u128,
}

impl PartitionTotals {
    fn of(load: &PartitionLoad, now: Instant, before: Self) -> Self {
        Self {
            published: load.published - before.published,
            depth: load.depth.integral(now.as_nanos()) - before.depth,
            busy: load.busy.integral(now.as_nanos()) - before.busy,
        }
    }
}

/// By instance: busy workers and waiting requests × nanoseconds.
fn totals(service: &ServiceCounters, now: Instant) -> impl Iterator<Item = [u128; 2]> + Clone {
    (service.by_instance.iter().enumerate()).map(move |(number, load)| {
        let [busy, waiting] = [load.busy, load.waiting].map(|it| it.integral(now.as_nanos()));
        let quota = service.quotas.get(number);
        [quota.map_or(busy, |meter| meter.serving_time(now)), waiting]
    })
}

impl BusiestRecorder {
    pub(crate) fn of(model: &Model, counters: &Counters) -> Self {
        let is_followed = |service: &ServiceCounters| service.by_instance.len() > 1;
        if !counters.services.iter().any(is_followed) && counters.partitions.is_empty() {
            return Self::default();
        }
        let services = model.services.iter().zip(&counters.services).enumerate();
        // The capacity of a single instance is not known once a push or `worker_growth` has changed it.
        let is_resized = |s: usize| {
            let mut revisions = model.revisions.iter();
            model.services[s].server.worker_growth.is_some()
                || revisions
                    .any(|it| it.service == s && it.settings.cores() != model.services[s].cores())
        };
        let services = services.filter(|(s, (_, counted))| is_followed(counted) && !is_resized(*s));
        let services = services.map(|(s, (service, counted))| {
            let mut marks = ServiceMarks {
                capacity: service.cores() * f64::from(service.core_parts()),
                instances: vec![InstanceMarks::default(); counted.by_instance.len()],
            };
            let initial = service.initial_instances() as usize;
            for instance in marks.instances.iter_mut().take(initial) {
                instance.up.set(0, 1);
            }
            (s, marks)
        });
        let partitions = counters.partitions.iter();
        let partitions = partitions.map(|all| vec![PartitionTotals::default(); all.len()]);
        Self {
            services: services.collect(),
            partitions: partitions.collect(),
            windows: 0,
        }
    }

    /// An instance is ready from now on, or no longer.
    pub(crate) fn set_up(&mut self, now: Instant, service: usize, instance: u32, up: bool) {
        if let Some(service) = self.services.get_mut(&service) {
            let marks = &mut service.instances[instance as usize];
            marks.up.set(now.as_nanos(), up.into());
        }
    }

    pub(crate) fn end_warmup(&mut self, now: Instant, counters: &Counters) {
        self.windows = 0;
        for (s, service) in &mut self.services {
            let loads = totals(&counters.services[*s], now);
            for (marks, load) in service.instances.iter_mut().zip(loads) {
                (marks.warmup, marks.streak, marks.exhausted) = (load, 0, 0);
                marks.up_in_warmup = marks.up.integral(now.as_nanos());
            }
        }
        let loads = counters.partitions.iter().flatten();
        for (marks, load) in self.partitions.iter_mut().flatten().zip(loads) {
            *marks = PartitionTotals::of(load, now, PartitionTotals::default());
        }
    }

    pub(crate) fn close_window(&mut self, start: Instant, end: Instant, counters: &Counters) {
        self.windows += 1;
        for (s, service) in &mut self.services {
            let nearly_all = NEARLY_ALL * service.capacity * end.since(start).as_nanos() as f64;
            let loads = totals(&counters.services[*s], end);
            for (marks, [busy, _]) in service.instances.iter_mut().zip(loads) {
                let is_full = (busy - marks.window) as f64 >= nearly_all;
                marks.window = busy;
                marks.streak = if is_full { marks.streak + 1 } else { 0 };
                match marks.streak as usize {
                    ..Exhausted::MIN_WINDOWS => {}
                    Exhausted::MIN_WINDOWS => marks.exhausted += marks.streak,
                    _ => marks.exhausted += 1,
                }
            }
        }
    }

    /// For the time between the end of the warm-up and that of the run.
    pub(crate) fn finish(&self, from: Instant, end: Instant, counters: &Counters) -> Busiest {
        if end <= from || self.services.is_empty() && self.partitions.is_empty() {
            return Busiest::default();
        }
        let time = end.since(from).as_nanos() as f64;
        let instances = self.services.iter().filter_map(|(s, service)| {
            let loads = totals(&counters.services[*s], end);
            let all = service
                .instances
                .iter()
                .zip(loads)
                .map(|(marks, [busy, waiting])| {
                    let [busy, waiting] = [busy - marks.warmup[0], waiting - marks.warmup[1]];
                    let up = marks.up.integral(end.as_nanos()) - marks.up_in_warmup;
                    (busy as f64, up as f64, waiting, marks.exhausted)
                });
            let mean = per(
                all.clone().map(|it| it.0).sum(),
                all.clone().map(|it| it.1).sum(),
            )?;
            let ranked = all
                .enumerate()
                .filter_map(|(number, (busy, up, waiting, exhausted))| {
                    let busy = per(busy, up)?;
                    let is_telling = busy >= mean && up >= MIN_LIFE * time;
                    Some((number, (is_telling, busy, waiting, exhausted)))
                });
            let (number, (_, busy, waiting, exhausted)) =
                ranked.reduce(|best, next| if next.1 > best.1 { next } else { best })?;
            let instance = Instance {
                number,
                utilization: busy / service.capacity,
                queue_length: waiting as f64 / time,
                exhausted: f64::from(exhausted) / f64::from(self.windows.max(1)),
            };
            Some((*s, instance))
        });
        let queues = self.partitions.iter().zip(&counters.partitions).enumerate();
        let partitions = queues.filter_map(|(q, (marks, loads))| {
            let all = loads.iter().zip(marks);
            let all = all.map(|(load, before)| PartitionTotals::of(load, end, *before));
            let published: u64 = all.clone().map(|it| it.published).sum();
            let (number, it) =
                (all.enumerate()).min_by_key(|(_, it)| Reverse((it.depth, it.published)))?;
            let partition = Partition {
                number,
                share: per(it.published as f64, published as f64),
                utilization: it.busy as f64 / time,
                depth: it.depth as f64 / time,
            };
            Some((q, partition))
        });
        Busiest {
            instances: instances.collect(),
            partitions: partitions.collect(),
        }
    }
}

/// Whether the utilization of the busiest instance is clearly above that of all.
pub fn stands_out(busiest: f64, all: f64) -> bool {
    busiest > 1.2 * all
}

/// Whether the busiest of so many partitions gets clearly more than an even share of the messages.
pub fn is_hot_partition(share: f64, partitions: u32) -> bool {
    share * f64::from(partitions) >= 1.5
}

/// The services that have these figures.
pub(super) const MAY_DIFFER: &str =
    "where instances may differ by more than chance, as with hashing, connections or `warm_up`";

pub(super) fn has_instance(parts: &ModelParts<'_>, s: usize) -> bool {
    parts.has_busiest[s]
}

pub(super) fn of_services() -> Vec<Row> {
    let mut t = Table::<Instance>::new(|observed, s| observed.busiest.instances.get(&s));
    t.label("busiest_instance.name", "string", |parts, observed, s| {
        let number = observed.busiest.instances.get(&s)?.number + 1;
        let name = format!("{}-{number}", parts.model.services[s].name);
        Some(Value::Word(name.into()))
    })
    .help("The instance with the highest utilization while it was up, in the first replication. One that was up for \
         less than a twenty-fourth of the run counts only if all others are below the mean");
    t.mean("busiest_instance.utilization", Ratio, Neither, |it| {
        Some(it.utilization)
    })
    .help("Its utilization while it was up");
    t.mean("busiest_instance.queue_length", Count, Less, |it| {
        Some(it.queue_length)
    })
    .help("Mean number of requests that waited at it, over the whole run");
    t.mean("busiest_instance.exhausted", Ratio, Less, |it| {
        Some(it.exhausted)
    })
    .help("Share of the run in which it ran out of workers, or of cores");
    t.from(0).only(MAY_DIFFER, has_instance);
    t.finish()
}

pub(super) fn of_queues() -> Vec<Row> {
    let mut t = Table::<Partition>::new(|observed, q| observed.busiest.partitions.get(&q));
    t.label("busiest_partition.number", "integer", |_, observed, q| {
        let number = observed.busiest.partitions.get(&q)?.number;
        Some(Value::Count(number as u64))
    })
    .help("The partition with the largest mean backlog, counted from 0, in the first replication");
    t.mean("busiest_partition.share", Ratio, Neither, |it| it.share)
        .help("Its share of the published messages");
    t.mean("busiest_partition.utilization", Ratio, Neither, |it| {
        Some(it.utilization)
    })
    .help("Share of the time in which it had a message that was not acknowledged");
    t.mean("busiest_partition.depth", Count, Less, |it| Some(it.depth))
        .help("Mean number of messages in it");
    t.from(0).only("with `sharing: exclusive`", |parts, q| {
        parts.model.queues[q].sharing != Sharing::Competing
    });
    t.finish()
}
