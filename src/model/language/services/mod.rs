//! `services`: what they run on, how they queue, and how callers find their instances.

mod admission;
mod autoscale;
pub(crate) mod balancer;
mod balancer_presets;
mod balancing;
mod batching;
mod consul;
mod cores;
mod discovery;
mod eureka;
mod lifecycle;
mod memory;
mod options;
mod outliers;
mod placement;
mod pools;
mod refuse;
mod replication;
mod rollout;
mod standby;
mod worker_growth;

use crate::EndpointKind;
use crate::language::machines::RequestsShape;
use crate::language::names::Names;
use crate::language::quantity::{
    CoreCount, Count, PositiveDuration, PositiveNumber, PositiveRatio,
};
use crate::language::reader::{List, NamedMap, OptionalKey, Reader, Spanned};
use crate::language::services::admission::{AdmissionShape, DegradeShape, resolve_admission};
use crate::language::services::autoscale::{AutoscaleShape, resolve_autoscale};
use crate::language::services::balancer::{BalancerKey, BalancerShape, resolve_balancing};
use crate::language::services::balancing::resolve_slow_start;
use crate::language::services::batching::{BatchingShape, resolve_batching};
use crate::language::services::cores::{
    ContentionShape, QuotaShape, SchedulingMode, most_cpu, requested_cpu, resolve_scheduling,
};
use crate::language::services::discovery::{
    DiscoveryKey, check_shared_registries, resolve_discovery,
};
use crate::language::services::lifecycle::{
    ProbeShape, RecycleShape, ShutdownShape, StartupKey, WarmUpShape, resolve_probe,
    resolve_shutdown, resolve_startup,
};
use crate::language::services::memory::{MemoryShape, resolve_memory};
use crate::language::services::outliers::{OutlierShape, resolve_outlier};
use crate::language::services::placement::resolve_placement;
use crate::language::services::pools::{ConnectionRulesShape, PoolShape, resolve_pools};
use crate::language::services::refuse::RefuseShape;
use crate::language::services::replication::{ReplicationKey, resolve_replication};
use crate::language::services::standby::{leader_discovery, resolve_standby};
use crate::language::shape::{choice, record, words};
use crate::language::steps::{Step as StepShape, resolve_steps};
use crate::types::{Abandoned, Contention, Endpoint, Reschedule, Service, ServiceId, Threading};
use policy::config::{Codel, Discipline};

record! {
    /// A service: instances that serve endpoints.
    ServiceShape {
        /// The number of instances; they are named SERVICE-1, SERVICE-2, … With `autoscale` it is the number at the
        /// start, which may be 0.
        #[role(Hardware)]
        #[limit(few_instances: low bound)]
        default instances: Count<0, 10_000> = "1",
        /// What one instance costs, in any unit; `stormglass size` then finds the cheapest instances.
        optional price: PositiveNumber,
        /// The zone of all instances. Without it and `zones` they are spread over all zones in turn.
        optional zone: String,
        /// The zones over which the instances are spread in turn, in this order.
        optional zones: List<Spanned<String>, 1>,
        /// Whether the service runs outside of the system, and so in no zone.
        default external: bool = "false",
        /// Whether it holds data that a further instance would not have, as a database does. No search or export clones it.
        optional stateful: bool,
        /// The proxy that it is. Fixes then change only what that proxy can be configured to do, and no code.
        optional proxy: Proxy,
        /// The number of requests that one instance serves at the same time.
        #[role(Capacity)]
        #[limit(workers: low bound, cpu_throttling: high detail, contention: high bound)]
        default workers: Count<1, 1_000_000> = "1",
        /// Adds workers one by one while requests wait, up to `workers`; all are there when absent.
        optional worker_growth: worker_growth::WorkerGrowthShape,
        /// Whether a request holds its worker while it waits for calls.
        optional threading: Threading = "blocking",
        /// How requests share the workers; when absent `processor_sharing` with `cores`, `quota`, `cpu_share` or an
        /// autoscaler by `cpu`, else `fcfs`.
        optional scheduling: SchedulingMode,
        /// The number of cores that `processor_sharing` divides, such as 0.5; 1 when absent.
        #[role(Hardware)]
        #[limit(cores: low bound, cpu_throttling: low bound)]
        optional cores: CoreCount,
        /// The room that an instance takes on a node with `cores` or `memory`; none when absent.
        optional requests: RequestsShape,
        /// On nodes with `cores` or `memory`: where an instance may start if its node is lost, or its zone has no room.
        default reschedule: Reschedule = "own_zones",
        /// The time from the loss of a node until its instances start on other nodes; that of the zone when absent.
        #[role(Threshold)]
        #[limit(absent: high delay)]
        optional reschedule_after: clock::Duration,
        /// The share of `compute` time in which a request needs one of the `cores`; all of it when absent.
        #[role(World)]
        #[limit(cores: low bound)]
        optional cpu_share: PositiveRatio,
        /// Limits the core time of each period, as for a container with a CPU limit; no limit when absent.
        optional quota: QuotaShape,
        /// The memory of an instance, which is killed if its requests need more; no limit when absent.
        optional memory: MemoryShape,
        /// The requests that wait for a worker.
        default queue: QueueShape = "{}",
        /// Lets a worker compute for several requests at once; one at a time when absent.
        optional batching: BatchingShape,
        /// How much requests slow each other down while an instance computes for them; not at all when absent.
        optional contention: ContentionShape,
        /// Pools of connections, by name, which requests hold for the steps of a `hold`; each instance has its own.
        optional pools: NamedMap<PoolShape>,
        /// Limits on the connections that pools open `to` it; none when absent.
        optional connections: ConnectionRulesShape,
        /// What happens to a request whose caller has given up.
        #[role(Tuning)]
        default abandoned: Abandoned = "serve",
        /// How a handler fails when one of its calls does.
        default failed_calls: FailedCalls = "error",
        /// How callers choose an instance.
        default balancer: BalancerKey = "random",
        /// When callers stop using a failing instance for a while; never when absent.
        optional outlier_ejection: OutlierShape,
        /// How callers learn which instances are available.
        default discovery: DiscoveryKey = "static",
        /// Instances, nodes or zones that all callers leave out; none when absent.
        optional drained: List<Spanned<String>>,
        /// Limits that a request must pass before it is queued; none when absent.
        optional admission: AdmissionShape,
        /// The requests that it refuses outright; none when absent.
        optional refuse: RefuseShape,
        /// When an overloaded instance skips its optional calls; never when absent.
        optional degrade: DegradeShape,
        /// Makes the instances replicas of one log, with a leader, or a primary and its standbys.
        optional replication: ReplicationKey,
        /// Adapts the number of instances to the load.
        optional autoscale: AutoscaleShape,
        /// The time from the start of an instance until it is ready, or the steps that it needs for that.
        #[role(Cost)]
        #[limit(scaling: high delay, absent: high delay)]
        default startup: StartupKey = "0s",
        /// How much slower an instance works right after its start; full speed when absent.
        optional warm_up: WarmUpShape,
        /// Probes that restart an instance which fails them; none when absent.
        optional liveness: ProbeShape,
        /// Restarts an instance after a number of requests; never when absent.
        optional recycle: RecycleShape,
        /// Endpoints that each instance runs by itself, as ENDPOINT: INTERVAL; none when absent.
        #[role(Tuning)]
        optional periodic: NamedMap<PositiveDuration>,
        /// How deployments replace its instances.
        optional rollout: rollout::RolloutShape,
        /// How many instances a drain leaves ready; it evicts all at once when absent.
        optional disruption_budget: rollout::DisruptionBudgetShape,
        /// How an instance stops when a deployment, an autoscaler, a `stop` or a `drain` removes it.
        default shutdown: ShutdownShape = "{}",
        /// What endpoints do, as ENDPOINT: KIND. It decides whether a fix may retry, hedge or cache their calls.
        optional endpoint_kinds: NamedMap<EndpointKind>,
        /// The endpoints, each a list of steps.
        required_lenient endpoints: NamedMap<Steps, 1>,
    }
}

/// The steps of an endpoint.
pub(crate) type Steps = List<StepShape>;

words! {
    /// Whether a request holds its worker while it waits for calls.
    "a threading mode": Threading {
        /// It holds its worker until the response is sent.
        "blocking" => Self::Blocking,
        /// It holds a worker for `compute` only.
        "async" => Self::Async,
    }
}

choice! {
    /// A proxy whose settings are known.
    "a proxy": Proxy {
        /// Envoy, on its own and not as a sidecar.
        "envoy" => Envoy,
        /// HAProxy.
        "haproxy" => Haproxy,
        /// nginx.
        "nginx" => Nginx,
    }
}

words! {
    /// What a call of an endpoint does to data.
    "an endpoint kind": EndpointKind {
        /// It changes nothing, so it may be retried, hedged and cached.
        "read" => Self::Read,
        /// A second call has no further effect, so it may be retried.
        "idempotent_write" => Self::IdempotentWrite,
        /// Each call has an effect.
        "write" => Self::Write,
    }
}

words! {
    /// What happens to a request whose caller has given up.
    "an `abandoned` mode": Abandoned {
        /// It is still served, and costs capacity.
        "serve" => Self::Serve,
        /// It is dropped when it would leave the queue.
        "drop_queued" => Self::DropQueued,
        /// It is removed from the queue, or stopped while it is being served.
        "cancel" => Self::Cancel,
    }
}

/// How a handler fails when one of its calls does.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum FailedCalls {
    Error,
    PassOn,
}

words! {
    /// How a handler fails when one of its calls does.
    "a way to fail": FailedCalls {
        /// With an `error`, such as HTTP 500.
        "error" => Self::Error,
        /// With the same kind of failure, like a gRPC handler that returns the status that it got.
        "pass_on" => Self::PassOn,
    }
}

record! {
    /// The requests that wait for a worker.
    QueueShape {
        /// How many requests may wait at one instance; unlimited when absent. A full queue rejects at once.
        #[role(Capacity)]
        #[limit(overflowed: low bound, long_queue: high bound, out_of_memory: high detail)]
        optional capacity: Count<0, 100_000_000>,
        /// The order in which they are served.
        #[role(Tuning)]
        default discipline: DisciplineShape = "fifo",
    }
}

choice! {
    /// The order in which waiting requests are served.
    "a queue discipline": DisciplineShape {
        /// First in, first out.
        "fifo" => Fifo,
        /// Last in, first out.
        "lifo" => Lifo,
        /// The lowest priority number first, then first in, first out; requests in service go on.
        "priority" => Priority,
        /// Tenants take turns, and each has the `capacity` to itself. A tenant is a key, or a workload without keys.
        "fair" => Fair,
        /// FIFO, but LIFO while the instance is overloaded.
        "adaptive_lifo" => AdaptiveLifo(CodelShape),
        /// FIFO, and drops requests that waited too long while the instance is overloaded.
        "codel" => Codel(CodelShape),
    }
}

record! {
    /// An instance is overloaded when the shortest wait of an interval was above the target.
    CodelShape {
        /// The acceptable wait.
        #[role(Tuning)]
        #[limit(overdue: low bound, long_queue: high bound)]
        default target: PositiveDuration = "5ms",
        /// The interval of which the shortest wait is taken.
        #[role(Tuning)]
        #[limit(overdue: low bound, long_queue: high detail)]
        default interval: PositiveDuration = "100ms",
    }
}

/// Looks up what services name; one that could not be read is left out.
pub(crate) fn resolve(
    services: NamedMap<ServiceShape, 1>,
    names: &Names,
    cx: &mut Reader<'_>,
) -> Vec<Service> {
    check_shared_registries(&services, names, cx);
    cx.options.services.clear();
    let mut resolved = Vec::with_capacity(services.0.len());
    for (id, (name, shape)) in services.0.into_iter().enumerate() {
        if let Some(shape) = shape {
            resolved.push(resolve_service(id, name.value, shape, names, cx));
            cx.options.services.push(std::mem::take(&mut cx.service));
        }
    }
    resolved
}

fn resolve_service(
    id: ServiceId,
    name: String,
    shape: ServiceShape,
    names: &Names,
    cx: &mut Reader<'_>,
) -> Service {
    check_combinations(&shape, cx);
    options::resolve(id, &shape, names, cx);
    rollout::resolve(&shape, cx);
    // It changes no run; searches read it from the model's sources.
    let _ = &shape.proxy;
    let (scheduling, quota) = resolve_scheduling(&shape, cx);
    let cpu = (most_cpu(&shape, scheduling), requested_cpu(&shape));
    let (initial, instances) = (shape.instances.0, shape.instances.0.max(1));
    let batching = resolve_batching(&shape, scheduling, cx);
    let usual = batching.map_or(Threading::Blocking, |_| Threading::Async);
    let endpoints = resolve_endpoints(id, shape.endpoints, names, cx);
    let BalancerKey { kind, settings } = shape.balancer.value;
    let (slow_start, max_per_instance) = (settings.slow_start, settings.max_per_instance);
    let ejection = shape.outlier_ejection.or(settings.outlier_ejection);
    let mut balancing = resolve_balancing(kind, instances, cx);
    if let Some(custom) = balancing.custom.take() {
        cx.options.custom_balancers.insert(id, custom);
        if let Some(at) = slow_start.span() {
            cx.problem(at, "`slow_start` does not work with a `custom` balancer")
                .help("remove it, and let the balancer spare new candidates");
        }
    }
    let outlier_ejection = ejection.map(|shape| resolve_outlier(&shape, cx));
    if let (Some(priority), Some(ejection)) = (&mut balancing.priority, &outlier_ejection) {
        priority.panic_threshold = ejection.panic_threshold;
    }
    let slow_start = resolve_slow_start(
        slow_start,
        &balancing.balancer,
        balancing.connections.is_some(),
        cx,
    );
    if let Some(most) = &max_per_instance
        && (balancing.connections.is_some() || slow_start.is_some())
    {
        let message = "`max_per_instance` does not work with connections or `slow_start`";
        cx.problem(most.span, message).help("remove one of them");
    }
    let (admission, pacing) = (shape.admission).map_or_else(Default::default, |layers| {
        resolve_admission(layers.value, cx)
    });
    let queue = shape.queue.value;
    let (startup, startup_steps) = resolve_startup(shape.startup.value, id, names, cx);
    let replication = shape.replication.map(|key| key.value);
    let standby = replication.as_ref().filter(|shape| shape.is_standby());
    let standby =
        standby.map(|shape| resolve_standby(shape, (id, instances), &endpoints, names, cx));
    let mut discovery = resolve_discovery(&shape.discovery.value, id, names, cx);
    if let Some(replication) = &replication {
        let (value, span) = (discovery, shape.discovery.span);
        discovery = leader_discovery(&replication.protocol, Spanned { value, span }, cx);
    }
    Service {
        autoscale: shape
            .autoscale
            .map(|autoscale| resolve_autoscale(autoscale.value, (id, initial), cpu, names, cx)),
        placement: resolve_placement(
            shape.zone.as_ref(),
            shape.zones.as_ref(),
            &shape.external,
            names,
            cx,
        ),
        outlier_ejection,
        admission,
        degrade: shape.degrade.map(|degrade| degrade.resolve()),
        name,
        instances,
        workers: shape.workers.0,
        threading: shape.threading.map_or(usual, |key| key.value),
        batching,
        is_fair: matches!(queue.discipline.value, DisciplineShape::Fair),
        shard_size: balancing.shard_size,
        pacing,
        scheduling,
        quota,
        contention: shape.contention.map(|shape| Contention {
            alpha: shape.alpha.0,
            beta: shape.beta.0,
        }),
        pools: resolve_pools(shape.pools, names, cx),
        queue_capacity: queue.capacity.map(|capacity| capacity.0),
        discipline: match queue.discipline.value {
            DisciplineShape::Fifo | DisciplineShape::Fair => Discipline::Fifo,
            DisciplineShape::Lifo => Discipline::Lifo,
            DisciplineShape::Priority => Discipline::Priority,
            DisciplineShape::AdaptiveLifo(shape) => Discipline::AdaptiveLifo(resolve_codel(&shape)),
            DisciplineShape::Codel(shape) => Discipline::Codel(resolve_codel(&shape)),
        },
        abandoned: *shape.abandoned,
        balancer: balancing.balancer,
        connections: balancing.connections,
        reconnect: balancing.reconnect,
        priority: balancing.priority,
        slow_start,
        max_per_instance: max_per_instance.map(|most| most.value.0),
        warm_up: shape.warm_up.map(|shape| shape.resolve()),
        liveness: (shape.liveness.as_ref()).map(|probe| resolve_probe(probe, id, names, cx)),
        startup,
        startup_steps,
        shutdown: resolve_shutdown(&shape.shutdown.value, cx),
        discovery,
        replication: replication.and_then(|shape| resolve_replication(shape, instances, cx)),
        standby,
        memory: shape.memory.map(|memory| resolve_memory(&memory, cx)),
        endpoints,
    }
}

fn resolve_endpoints(
    service: ServiceId,
    shapes: Option<Spanned<NamedMap<Steps, 1>>>,
    names: &Names,
    cx: &mut Reader<'_>,
) -> Vec<Endpoint> {
    let mut endpoints = Vec::new();
    for (name, steps) in shapes.map_or_else(Vec::new, |all| all.value.0) {
        let steps = steps.map_or_else(Vec::new, |steps| resolve_steps(steps, service, names, cx));
        endpoints.push(Endpoint {
            name: name.value,
            steps,
        });
    }
    endpoints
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
