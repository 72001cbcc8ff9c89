//! How much of each resource the runs of a model use: workers, cores, pools, rate limits, locks, partitions and `prefetch`.

use measure::drain::Consumers;
use measure::exhausted::{QUEUEING, SATURATED};
use measure::figures::busiest::{is_hot_partition, stands_out};
use measure::key::{Figure, Kind, MetricKey};
use measure::observed::per;
use model::{MessageQueue, Model, Scheduling, Service, Sharing};
use policy::config::{AdmissionLayer, RateAlgorithm};
use record::bottleneck::{Bottleneck, Limit, Resource};
use record::edge;
use sorted::SortedMap;
use trials::pilot::fixed_warmup;
use trials::variant::Variant;

/// Requests wait for workers if there are this many in the queues, on average.
const QUEUED: f64 = 0.1;

/// A resource, and its use.
pub(super) struct Usage {
    pub(super) found: Bottleneck,
    /// The share that is taken, also by requests that wait for others.
    pub(super) taken: f64,
}

impl Usage {
    fn of_slots(found: Bottleneck) -> Self {
        let taken = found.busy;
        Self { found, taken }
    }

    /// A limit of a service's throughput, of which this share is `used`.
    fn of_limit(service: &Service, limit: Limit, used: f64) -> Self {
        let mut found = Bottleneck::new(&service.name, Resource::Workers, used.min(1.0));
        found.limit = Some(limit);
        Self::of_slots(found)
    }
}

/// The busiest node of each zone that has cores.
fn busiest_nodes(model: &Model, variant: &Variant<'_>) -> Vec<Bottleneck> {
    let mut busiest = SortedMap::new();
    for node in model.limited_nodes() {
        if let Some(busy) =
            variant.mean(Kind::Node.key(&model.node_name(node), Figure::Utilization))
            && busy > busiest.get(&node.0).map_or(0.0, |(_, most)| *most)
        {
            busiest.insert(node.0, (node, busy));
        }
    }
    if busiest.is_empty() {
        return Vec::new();
    }
    let places = model.places();
    let found = busiest.into_values().filter_map(|(node, busy)| {
        let used = model
            .services
            .iter()
            .zip(&places)
            .filter_map(|(service, places)| {
                let here = places.iter().filter(|it| **it == Some(node)).count() as f64;
                let cores = variant.mean(Figure::CpuUsed.of(service))?;
                Some((service, (cores * here / places.len() as f64, cores)))
            });
        let (largest, _) = used.reduce(|most, it| if it.1 > most.1 { it } else { most })?;
        Some(Bottleneck {
            node: Some(model.node_name(node)),
            ..Bottleneck::new(&largest.name, Resource::Cores, busy)
        })
    });
    found.collect()
}

/// All resources; the workers or cores of the services come first.
pub(super) fn usage(variant: &Variant<'_>) -> Vec<Usage> {
    let model = &*variant.model;
    let mut services = Vec::from_iter(model.services.iter().map(|it| of_service(it, variant)));
    let mut others = Vec::new();
    for metric in variant.metrics() {
        others.extend(of_metric(metric.key(), variant));
    }
    for queue in &model.queues {
        let at_once = Consumers::of(model, queue).with_a_worker(model);
        others.extend(of_queue(model, queue, at_once, &mut services, variant));
    }
    let measured = model.run.duration.saturating_sub(fixed_warmup(model));
    for (number, service) in model.services.iter().enumerate() {
        others.extend(of_rate_limit(
            model,
            number,
            measured.as_secs_f64(),
            variant,
        ));
        others.extend(of_contention(service, variant));
    }
    let nodes = busiest_nodes(model, variant)
        .into_iter()
        .map(Usage::of_slots);
    services.into_iter().chain(others).chain(nodes).collect()
}

fn of_service(service: &Service, variant: &Variant<'_>) -> Usage {
    let mean = |figure: Figure| variant.mean(figure.of(service));
    let instances = variant.instances_up(service);
    // Utilization counts the workers of a standby, which cannot take any load.
    let up = if service.standby.is_some() {
        instances.min(1.0)
    } else {
        instances
    };
    let share = |what| per(mean(what)? * instances, up).map(|share| share.min(1.0));
    let of_all = share(Figure::Utilization).unwrap_or(0.0);
    let hottest = mean(Figure::BusiestInstanceUtilization).filter(|it| stands_out(*it, of_all));
    let busy = hottest.unwrap_or(of_all);
    let held = share(Figure::WorkersHeld).unwrap_or(busy);
    let waiting = mean(Figure::MeanQueueLength).unwrap_or(0.0);
    let room = service.queue_capacity.map_or(f64::INFINITY, f64::from);
    let is_shared = matches!(
        service.server.scheduling,
        Scheduling::ProcessorSharing { .. }
    );
    let is_throttled = mean(Figure::ThrottledTime) >= Some(1.0 - SATURATED);
    let of_cores = is_shared
        && (busy >= QUEUEING && service.cores() < service.workers.into()
            || busy >= SATURATED
            || is_throttled
            || busy >= held - waiting_for_cores(service, busy));
    let resource = if of_cores {
        Resource::Cores
    } else {
        Resource::Workers
    };
    // Requests wait at the busiest instance, if one stands out.
    let up = if hottest.is_some() { 1.0 } else { up };
    Usage {
        found: Bottleneck {
            waiting,
            is_full: up > 0.0 && waiting >= SATURATED * room * up,
            busy_of_all: hottest.map(|_| of_all),
            limit: (waiting >= 1.0 && busy.max(held) < 0.5).then_some(Limit::Bursts),
            ..Bottleneck::new(&service.name, resource, busy)
        },

        taken: if of_cores { busy } else { held },
    }
}

/// The share of a service's workers that only wait for its cores, so that more workers would not help. This is Sakasegawa's
/// approximation of an M/M/c queue, without the lengths for which there are too few workers.
fn waiting_for_cores(service: &Service, busy: f64) -> f64 {
    let (workers, cores) = (f64::from(service.workers), service.cores());
    let unlimited = libm::pow(busy, (2.0 * (cores + 1.0)).sqrt()) / (1.0 - busy);
    unlimited * (1.0 - libm::pow(busy, (workers - cores).max(0.0))) / workers
}

/// The lowest rate limit that all requests of a service share, in a run that is measured for so many seconds.
fn of_rate_limit(
    model: &Model,
    number: usize,
    seconds: f64,
    variant: &Variant<'_>,
) -> Option<Usage> {
    let service = &model.services[number];
    let layers = service.admission.layers.iter().enumerate();
    let rates = layers.filter_map(|(at, layer)| match layer {
        AdmissionLayer::RateLimit {
            algorithm,
            keys: None,
        } => Some(per_second(algorithm) / model.mean_admission_cost(number, at)),
        _ => None,
    });
    let mean = |figure: Figure| variant.mean(figure.of(service));
    let most = rates.reduce(f64::min)? * variant.instances_up(service);
    let used = per(mean(Figure::Arrivals)?, most * seconds)?;
    Some(Usage::of_limit(service, Limit::RateLimit, used))
}

fn per_second(algorithm: &RateAlgorithm) -> f64 {
    use RateAlgorithm as R;
    match *algorithm {
        R::TokenBucket { rate, .. } | R::Gcra { rate, .. } | R::LeakyBucket { rate, .. } => rate,
        R::FixedWindow { limit, window }
        | R::SlidingLog { limit, window, .. }
        | R::SlidingCounter { limit, window, .. }
        | R::Cycles {
            limit,
            period: window,
        } => f64::from(limit) / window.as_secs_f64(),
    }
}

/// The throughput of a service that has more workers than its `contention` lets work well.
fn of_contention(service: &Service, variant: &Variant<'_>) -> Option<Usage> {
    let contention = service
        .server
        .contention
        .filter(|it| it.peak_concurrency() < service.cores())?;
    let at_once = variant.mean(Figure::Utilization.of(service))? * service.cores();
    let speed = |requests: f64| requests / contention.slowdown(requests.max(1.0));
    let peak = contention.peak_concurrency().max(1.0);
    let used = speed(at_once.min(peak)) / speed(peak);
    Some(Usage::of_limit(service, Limit::Contention, used))
}

/// The `bulkhead`, the pool or the locks whose use a metric is.
fn of_metric(key: MetricKey<'_>, variant: &Variant<'_>) -> Option<Usage> {
    let name = key.component;
    let used = |service, resource| Some(Bottleneck::new(service, resource, variant.mean(key)?));
    Some(Usage::of_slots(match (key.kind, key.figure) {
        (_, Figure::BulkheadUtilization) => Bottleneck {
            call: Some(name.to_owned()),
            ..used(edge::caller(name), Resource::Connections)?
        },
        (Kind::Pool, Figure::Utilization) => {
            let (service, pool) = name.split_once('.')?;
            Bottleneck {
                pool: Some(pool.to_owned()),
                ..used(service, Resource::Connections)?
            }
        }
        // A key is locked for about the share of the time in which transactions find it so.
        (_, Figure::Conflicts) => Bottleneck {
            transaction: Some(name.to_owned()),
            ..used(edge::service(name), Resource::Locks)?
        },
        _ => return None,
    }))
}

/// The busiest partition of a queue, or a consumer's `prefetch` or concurrency limit if that leaves workers idle. Its
/// consumers can handle `at_once` messages at a time. If their workers are all held, the backlog waits for those.
fn of_queue(
    model: &Model,
    queue: &MessageQueue,
    at_once: u64,
    services: &mut [Usage],
    variant: &Variant<'_>,
) -> Option<Usage> {
    // The share of deliveries that a consumer with a concurrency limit has refused, if any.
    let refused = |consumer: &Service| {
        let mean = |figure: Figure| variant.mean(figure.of(consumer));
        let is_limit = |it: &AdmissionLayer| matches!(it, AdmissionLayer::ConcurrencyLimit(_));
        let has_limit = consumer.admission.layers.iter().any(is_limit);
        per(mean(Figure::Refused)?, mean(Figure::Arrivals)?)
            .filter(|share| has_limit && *share > 0.0)
    };
    let mean = |figure: Figure| variant.mean(figure.of(queue));
    let waiting = mean(Figure::MeanDepth)?;
    let found = |consumer: &Service, resource, busy| Bottleneck {
        waiting,
        queue: Some(queue.name.clone()),
        ..Bottleneck::new(&consumer.name, resource, busy)
    };
    // Messages that wait for a poll keep neither a slot nor their partition busy.
    if let Some(load) = mean(Figure::PollLoad) {
        let consumers = queue.consumers.iter().map(|it| &model.services[it.service]);
        let consumer = consumers.min_by_key(|it| it.max_replicas())?;
        let mut polls = found(consumer, Resource::Prefetch, load.min(1.0));
        if load < QUEUEING {
            polls.waiting = 0.0;
        }
        return Some(Usage::of_slots(polls));
    }
    let partition = mean(Figure::BusiestPartitionUtilization);
    let mut consumers = queue.consumers.iter().map(|it| &model.services[it.service]);
    let is_narrow = at_once < queue.partitions.into() || consumers.any(|it| refused(it).is_some());
    // With `concurrency`, messages wait in their partitions while workers are idle.
    let has_threads = queue.poll_loop.concurrency.is_some();
    let has_idle_partitions = is_narrow && !has_threads && partition < Some(QUEUEING);
    if queue.sharing != Sharing::Competing && !has_idle_partitions {
        let consumer = &model.services[queue.consumers.first()?.service];
        let share = mean(Figure::BusiestPartitionShare);
        return Some(Usage::of_slots(Bottleneck {
            share: share.filter(|share| is_hot_partition(*share, queue.partitions)),
            ..found(consumer, Resource::Partition, partition?)
        }));
    }
    for at in queue.consumers.iter().map(|it| it.service) {
        let (consumer, own) = (&model.services[at], &mut services[at]);
        if let Some(refused) = refused(consumer).filter(|_| own.found.waiting < QUEUED) {
            let limit = Usage::of_slots(found(consumer, Resource::Connections, refused));
            return Some(Usage {
                taken: QUEUEING.max(refused),
                ..limit
            });
        }
        let slots = u64::from(queue.prefetch) * u64::from(consumer.max_replicas());
        let is_low = queue.prefetch < consumer.workers;
        let depth = per(waiting, if is_low { at_once } else { slots } as f64)?;
        // Twice the depth of one server that is as busy as the workers: messages keep their slots without a worker.
        let is_held = depth * (1.0 - own.taken) > 2.0 * own.taken;
        if is_low || is_held && own.taken < QUEUEING {
            let prefetch = found(consumer, Resource::Prefetch, depth.min(1.0));
            return Some(Usage::of_slots(prefetch));
        } else if own.taken >= QUEUEING && own.found.busy < own.taken {
            own.found.waiting += (waiting - slots as f64).max(0.0);
        }
    }
    None
}
