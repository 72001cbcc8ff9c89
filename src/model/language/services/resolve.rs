//! Puts the keys of a service together.

use super::balancer_presets::{resolve_preset, warm_up_curve};
use super::{CodelShape, DisciplineShape, FailedCalls, ServiceShape, rollout};
use crate::language::names::Names;
use crate::language::names::PlaceKind;
use crate::language::reader::{OptionalKey, Reader, Spanned};
use crate::language::services::admission::resolve_admission;
use crate::language::services::autoscale::resolve_autoscale;
use crate::language::services::balancer::{BalancerKey, BalancerShape, resolve_balancing};
use crate::language::services::balancing::resolve_slow_start;
use crate::language::services::batching::resolve_batching;
use crate::language::services::cores::{most_cpu, requested_cpu, resolve_scheduling};
use crate::language::services::discovery::resolve_discovery;
use crate::language::services::lifecycle::{resolve_probe, resolve_shutdown, resolve_startup};
use crate::language::services::memory::resolve_memory;
use crate::language::services::outliers::{OutlierShape, resolve_outlier};
use crate::language::services::placement::resolve_placement;
use crate::language::services::pools::resolve_pools;
use crate::language::services::replication::resolve_replication;
use crate::language::services::standby::{leader_discovery, resolve_standby};
use crate::language::steps::resolve_steps;
use crate::types::{
    Balancing, Contention, Endpoint, Lifecycle, PeriodicJob, Place, Recycle, Server, Service,
    ServiceId, Threading,
};
use policy::config::{Codel, Discipline};

pub(super) fn service(
    id: ServiceId,
    name: String,
    mut shape: ServiceShape,
    names: &Names,
    cx: &mut Reader<'_>,
) -> Service {
    check_combinations(&shape, cx);
    if let Some(share) = &mut shape.cpu_share {
        share.value.0 = names.services()[id].cpu_share_with(cx.work);
    }
    // It changes no run; searches read it from the model's sources.
    let _ = &shape.proxy;
    let instances = shape.instances.0.max(1);
    let requests = crate::language::machines::requests(&shape, cx);
    let periodic = periodic_jobs(id, &shape, names, cx);
    let server = server(&shape, cx);
    let cpu = (most_cpu(&shape, server.scheduling), requested_cpu(&shape));
    let usual_threading = server
        .batching
        .map_or(Threading::Blocking, |_| Threading::Async);
    let endpoints = endpoints(id, &mut shape, names, cx);
    let reconciler = rollout::resolve(&shape, cx);
    let drained = drained(id, &shape, names, cx);
    let balancing = Balancing {
        drained,
        ..balancing(shape.balancer, shape.outlier_ejection, instances, cx)
    };
    let mut admission = (shape.admission).map_or_else(Default::default, |layers| {
        resolve_admission(layers.value, cx)
    });
    admission.refuse = shape.refuse.map(|refuse| refuse.resolve(names, cx));
    admission.degrade = shape.degrade.map(|degrade| degrade.resolve());
    let startup_timeout = shape.startup.timeout();
    let (startup, startup_steps) = resolve_startup(shape.startup.value, id, names, cx);
    let lifecycle = Lifecycle {
        startup,
        startup_steps,
        startup_timeout,
        warm_up: shape.warm_up.map(|warm_up| warm_up.resolve()),
        liveness: (shape.liveness).map(|probe| resolve_probe(&probe, id, names, cx)),
        recycle: shape.recycle.map(|it| Recycle {
            least: it.after.0,
            most: it.after.0 + it.jitter.0,
        }),
        shutdown: resolve_shutdown(&shape.shutdown.value, cx),
        reconciler,
    };
    let replication = shape.replication.map(|key| key.value);
    let standby = replication.as_ref().filter(|shape| shape.is_standby());
    let standby =
        standby.map(|shape| resolve_standby(shape, (id, instances), &endpoints, names, cx));
    let (mut discovery, discovery_preset) =
        resolve_discovery(&shape.discovery.value, id, balancing.is_envoy(), names, cx);
    if let Some(replication) = &replication {
        let (value, span) = (discovery, shape.discovery.span);
        discovery = leader_discovery(&replication.protocol, Spanned { value, span }, cx);
    }
    Service {
        name,
        instances,
        requests,
        reschedule: *shape.reschedule,
        autoscale: (shape.autoscale)
            .map(|it| resolve_autoscale(it.value, shape.instances.0, cpu, names, cx)),
        placement: resolve_placement(
            shape.zone.as_ref(),
            shape.zones.as_ref(),
            &shape.external,
            names,
            cx,
        ),
        workers: shape.workers.0,
        threading: shape.threading.map_or(usual_threading, |key| key.value),
        queue_capacity: shape.queue.capacity.as_ref().map(|capacity| capacity.0),
        server,
        balancing,
        admission,
        lifecycle,
        discovery,
        discovery_preset,
        pools: resolve_pools(shape.pools, names, cx),
        replication: replication.and_then(|shape| resolve_replication(shape, instances, cx)),
        standby,
        endpoints,
        periodic,
        is_stateful: shape.stateful.map(|key| key.value),
        price: shape.price.map(|price| price.0),
    }
}

fn server(shape: &ServiceShape, cx: &mut Reader<'_>) -> Server {
    let (scheduling, quota) = resolve_scheduling(shape, cx);
    Server {
        scheduling,
        quota,
        cpu_share: shape.cpu_share.as_ref().map_or(1.0, |share| share.0),
        discipline: match &shape.queue.discipline.value {
            DisciplineShape::Fifo | DisciplineShape::Fair => Discipline::Fifo,
            DisciplineShape::Lifo => Discipline::Lifo,
            DisciplineShape::Priority => Discipline::Priority,
            DisciplineShape::AdaptiveLifo(shape) => Discipline::AdaptiveLifo(resolve_codel(shape)),
            DisciplineShape::Codel(shape) => Discipline::Codel(resolve_codel(shape)),
        },
        is_fair: matches!(shape.queue.discipline.value, DisciplineShape::Fair),
        abandoned: *shape.abandoned,
        batching: resolve_batching(shape, scheduling, cx),
        contention: shape.contention.as_ref().map(|it| Contention {
            alpha: it.alpha.0,
            beta: it.beta.0,
        }),
        memory: shape.memory.as_ref().map(|it| resolve_memory(it, cx)),
        worker_growth: (shape.worker_growth.as_ref()).map(|it| it.resolve(shape.workers.0, cx)),
        connection_rules: shape.connections.as_ref().map(|it| it.resolve()),
        passes_on_failures: *shape.failed_calls == FailedCalls::PassOn,
    }
}

fn balancing(
    key: Spanned<BalancerKey>,
    ejection: Option<Spanned<OutlierShape>>,
    instances: u32,
    cx: &mut Reader<'_>,
) -> Balancing {
    let preset = resolve_preset(&key, cx);
    let warm_up = warm_up_curve(&key);
    let BalancerKey { kind, settings } = key.value;
    let mut balancing = resolve_balancing(kind, instances, cx);
    balancing.preset = preset;
    balancing.warm_up = warm_up;
    if let Some(at) = settings
        .slow_start
        .span()
        .filter(|_| balancing.custom.is_some())
    {
        cx.problem(at, "`slow_start` does not work with a `custom` balancer")
            .help("remove it, and let the balancer spare new candidates");
    }
    balancing.outlier_ejection =
        (ejection.or(settings.outlier_ejection)).map(|shape| resolve_outlier(&shape, cx));
    if let (Some(priority), Some(ejection)) = (&mut balancing.priority, &balancing.outlier_ejection)
    {
        priority.panic_threshold = ejection.panic_threshold;
    }
    let has_connections = balancing.connections.is_some();
    balancing.slow_start = resolve_slow_start(
        settings.slow_start,
        &balancing.balancer,
        has_connections,
        cx,
    );
    if let Some(most) = &settings.max_per_instance
        && (has_connections || balancing.slow_start.is_some())
    {
        let message = "`max_per_instance` does not work with connections or `slow_start`";
        cx.problem(most.span, message).help("remove one of them");
    }
    balancing.max_per_instance = settings.max_per_instance.map(|most| most.value.0);
    balancing
}

fn drained(id: ServiceId, shape: &ServiceShape, names: &Names, cx: &mut Reader<'_>) -> Vec<Place> {
    let mut places = Vec::new();
    for word in shape.drained.iter().flat_map(|it| &it.0) {
        match names.place(
            word,
            &[PlaceKind::Instance, PlaceKind::Node, PlaceKind::Zone],
            cx,
        ) {
            Some(Place::Instance(other, _)) if other != id => {
                let (name, other) = (names.service_name(id), names.service_name(other));
                cx.problem(word.span, format!("this is no instance of `{name}`"))
                    .help(format!("move it to `services.{other}.drained`"));
            }
            place => places.extend(place),
        }
    }
    places
}

fn endpoints(
    id: ServiceId,
    shape: &mut ServiceShape,
    names: &Names,
    cx: &mut Reader<'_>,
) -> Vec<Endpoint> {
    let mut endpoints = Vec::new();
    for (name, steps) in shape
        .endpoints
        .take()
        .map_or_else(Vec::new, |all| all.value.0)
    {
        let steps = steps.map_or_else(Vec::new, |steps| resolve_steps(steps, id, names, cx));
        endpoints.push(Endpoint {
            name: name.value,
            steps,
            kind: None,
            is_written: true,
        });
    }
    for (key, kind) in shape.endpoint_kinds.iter().flat_map(|kinds| &kinds.0) {
        if let Some(endpoint) =
            own_endpoint(id, key, names, cx).and_then(|at| endpoints.get_mut(at))
        {
            endpoint.kind = *kind;
        }
    }
    endpoints
}

fn periodic_jobs(
    id: ServiceId,
    shape: &ServiceShape,
    names: &Names,
    cx: &mut Reader<'_>,
) -> Vec<PeriodicJob> {
    let jobs = shape.periodic.iter().flat_map(|it| &it.0);
    Vec::from_iter(jobs.filter_map(|(key, interval)| {
        Some(PeriodicJob {
            endpoint: own_endpoint(id, key, names, cx)?,
            interval: interval.as_ref()?.0,
        })
    }))
}

/// The index of the service's endpoint that a key names.
fn own_endpoint(
    id: ServiceId,
    key: &Spanned<String>,
    names: &Names,
    cx: &mut Reader<'_>,
) -> Option<usize> {
    let (value, span) = (
        format!("{}.{}", names.service_name(id), key.value),
        key.span,
    );
    Some(names.target(&Spanned { value, span }, cx)?.endpoint)
}

/// Reports keys that do not go together.
fn check_combinations(shape: &ServiceShape, cx: &mut Reader<'_>) {
    if shape.instances.0 == 0 && shape.autoscale.is_none() {
        cx.problem(shape.instances.span, "`instances` is 0, and nothing starts one")
            .help("use 1 or more, or start them on demand: `autoscale: {min: 0, max: 10, concurrency: 1}`");
    }
    if let (Some(inner), Some(own)) = (
        &shape.balancer.settings.outlier_ejection,
        &shape.outlier_ejection,
    ) {
        cx.problem(inner.span, "`outlier_ejection` is set twice")
            .help("set it once: as a key of the service, or of its `balancer`")
            .note(own.span, "it is also set here");
    }
    if let Some(at) = shape.memory.as_ref().and_then(|it| it.pressure.span())
        && shape.batching.is_some()
    {
        cx.problem(at, "`pressure` does not work with `batching`")
            .help("remove one of them");
    }
    let balancer = &shape.balancer.settings;
    if let BalancerShape::ShuffleShard(_) = shape.balancer.kind
        && let Some(at) = balancer
            .slow_start
            .span()
            .or(balancer.max_per_instance.span())
    {
        cx.problem(
            at,
            "`shuffle_shard` does not work with `slow_start` or `max_per_instance`",
        )
        .help("remove one of them");
    }
    if let (Some(autoscale), Some(replication)) = (&shape.autoscale, &shape.replication) {
        let message = "a replicated service cannot be autoscaled: its group has a fixed size";
        cx.problem(autoscale.span, message)
            .help("remove `autoscale` or `replication`")
            .note(replication.span, "`replication` is here");
    }
}

fn resolve_codel(shape: &CodelShape) -> Codel {
    Codel {
        target: shape.target.0,
        interval: shape.interval.0,
    }
}
