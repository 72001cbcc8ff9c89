//! The one place that decides which event loop and which shortcuts a model may use.
//!
//! [`fast`](super::fast) and [`compact`](super::compact) leave out what most models lack. So every type of the model on
//! the path of a request is taken apart here without `..`: a new field does not compile before it has a
//! line here. `_` says that all paths treat it alike, as they share the code for it. [`policy::Shortcut`] does the same
//! for the settings of layers.

use super::Core;
use super::caller::state::CallMode;
use super::id::{ReplicaId, RevisionId};
use super::instance::{Instance, held, meter};
use clock::Instant;
use engine::TimerClass;
use model::{
    Distribution, FaultKind, Link, Model, Network, Policy, PolicyId, Scheduling, Service, Source,
    Step, Threading, Workload,
};
use policy::config::{BalancerConfig, Discipline};
use policy::{Pipeline, Shortcut};

/// An event loop, from the slowest to the fastest. All give the same results.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Path {
    /// The code that defines the behaviour, and asks every policy.
    General,
    /// The common steps of a request, with shortcuts through policies; other steps are left to the general code.
    Fast,
    /// Only workers, queues and timeouts, until the first event that needs more.
    Compact,
}

/// How many events each path has handled.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct PathCounts {
    /// Events of which the general code has handled any step.
    pub general: u64,
    /// Events that the fast path has handled alone.
    pub fast: u64,
    /// Events in the compact form.
    pub compact: u64,
    /// Decisions of policies that took no shortcut, on any path.
    pub policy_decisions: u64,
}

/// What a world may use, and what it has used.
#[derive(Debug)]
pub(crate) struct Paths {
    fastest: Path,
    /// Without `fast`, which is the rest, so that its loop counts nothing.
    pub(crate) counts: PathCounts,
    /// The number of the last event of which the fast path has left a step to the general code.
    last_general: u64,
}

impl Paths {
    /// The fastest path that a model allows, up to `limit`.
    pub(super) fn new(model: &Model, limit: Path) -> Self {
        Self {
            fastest: of_model(model).min(limit),
            counts: PathCounts::default(),
            last_general: 0,
        }
    }

    /// How the calls of a channel are decided, given the classes of its timers.
    pub(super) fn for_calls(
        &self,
        pipeline: &Pipeline,
        timers: &[Option<TimerClass>],
    ) -> (CallMode, Option<(Shortcut, TimerClass)>) {
        if self.fastest == Path::General {
            return (CallMode::Pipeline, None);
        }
        let mode = match timers {
            [] => CallMode::NoPolicy,
            [Some(class)] => CallMode::TimeoutOnly(*class),
            _ => CallMode::Pipeline,
        };
        let with_class = |way: Shortcut| Some((way, timers[usize::from(way.timer())]?));
        (mode, pipeline.shortcut().and_then(with_class))
    }
}

impl Core {
    /// Whether the fast path may take the next events: neither an observer nor an alert follows single requests, and nothing
    /// is urgent.
    #[inline]
    pub(super) fn may_run_fast(&self) -> bool {
        self.paths.fastest != Path::General
            && !self.reporter.details
            && !self.detectors.is_watching()
            && !self.urgent
            && self.limits.steps_at_one_instant > 1
    }

    /// Whether the run may begin in the compact form.
    pub(crate) fn may_run_compact(&self) -> bool {
        self.paths.fastest == Path::Compact
            && self.engine.events() == 0
            && self.paused == 0
            && !self.reporter.request_ends
            && self.may_run_fast()
            && !self.needs_complete_profile()
    }

    /// The fast path has left a step of the current event to the general code.
    #[inline(always)]
    pub(super) fn count_general(&mut self) {
        let event = self.engine.events();
        self.paths.counts.general += u64::from(self.paths.last_general != event);
        self.paths.last_general = event;
    }

    pub(crate) fn path_counts(&self) -> PathCounts {
        let counts = self.paths.counts;
        PathCounts {
            fast: self.engine.events() - counts.general - counts.compact,
            ..counts
        }
    }
}

impl Instance {
    /// Updates `open` and `plain`, after any change that may affect them.
    pub(crate) fn update_flags(&mut self) {
        self.open = self.is_open();
        self.plain = self.open
            && self.is_plain_service
            && self.error_ratio == 0.0
            && !self.counts_while_busy;
    }

    /// Whether it shares cores, and otherwise ends requests as a plain instance does.
    #[inline(always)]
    pub(super) fn only_shares(&self) -> bool {
        self.open && self.sharing.is_some() && self.error_ratio == 0.0
    }

    pub(super) fn is_open(&self) -> bool {
        self.is_up()
            && self.pauses == 0
            && self.refuses_since == Instant::NEVER
            && self.guard.is_none()
            && !self.is_tracked
            && self.revision == RevisionId::NONE
            && self.replica == ReplicaId::NONE
            && !self.is_mistaken()
    }
}

/// Whether the fast path may serve requests at the instances of a service.
pub(super) fn is_plain_service(model: &Model, number: usize) -> bool {
    !model.may_share_cores(number)
        && !held::is_tracked(model, number)
        && of_service(model, number) != Path::General
}

/// Whether the fast path may issue the requests of the workload with this number.
pub(super) fn is_plain_workload(model: &Model, number: usize) -> bool {
    let are_orders = (model.orders.as_ref()).is_some_and(|orders| orders.workload == number);
    !are_orders && of_workload(model, &model.workloads[number]) != Path::General
}

fn compact_if(is_simple: bool) -> Path {
    if is_simple { Path::Compact } else { Path::Fast }
}

/// The fast loop leaves single services, workloads and steps to the general code. It knows no deadlines and no calls of
/// fallbacks, which reach beyond the call that has them, and no `to_all`, `drained`, `refuse` or `worker_growth`.
fn of_model(model: &Model) -> Path {
    let Model {
        name: _,
        run: _,
        slo: _,
        // Services that share the cores of nodes are not plain.
        zones: _,
        network,
        policies,
        policy_spans: _,
        token_costs: _,
        services,
        stores,
        queues,
        config,
        deployments,
        // An instance that runs one is not open.
        revisions,
        orders,
        workloads,
        faults,
        // Only steps that are left to the general code use them.
        variables: _,
        // The policies that make them are looked at below.
        fallback_calls: _,
        written: _,
    } = model;
    let policies = policies
        .iter()
        .chain(revisions.iter().flat_map(|it| it.policies.iter()));
    let mut layers = policies.flat_map(|it| &it.config.layers);
    if layers.any(|it| it.is_deadline() || it.fallback_call().is_some())
        || super::instance::context::are_read(model)
        || super::handler::first_attempt::are_drawn_from(model)
        || (0..services.len()).any(|service| concerns_callers(model, service))
    {
        return Path::General;
    }
    compact_if(
        is_instant(network)
            && !model.has_limited_nodes()
            && stores.is_empty()
            && queues.is_empty()
            && config.is_none()
            && deployments.is_empty()
            && faults.iter().all(|fault| can_begin_compact(&fault.kind))
            && revisions.is_empty()
            && orders.is_none()
            && !(0..services.len()).any(|service| {
                meter::is_needed(model, service) || held::is_tracked(model, service)
            })
            && (0..services.len()).all(|service| of_service(model, service) == Path::Compact)
            && workloads
                .iter()
                .all(|workload| of_workload(model, workload) == Path::Compact),
    )
}

/// Whether a service has a feature that the fast path would overlook even if the general code serves its instances.
fn concerns_callers(model: &Model, number: usize) -> bool {
    let service = &model.services[number];
    model.has_step(number, |step| {
        matches!(
            step,
            Step::Call {
                instance: Some(_),
                ..
            }
        )
    }) || model.is_ever_drained(number)
        || service.server.worker_growth.is_some()
        || service.admission.refuse.is_some()
}

/// Whether a run with this fault may be compact until it begins. Its event ends that form, and updates the flags of
/// instances and network, at which the fast path looks.
fn can_begin_compact(fault: &FaultKind) -> bool {
    match fault {
        FaultKind::Crash { .. }
        | FaultKind::CrashLeader { .. }
        | FaultKind::Pause { .. }
        | FaultKind::Slow { .. }
        | FaultKind::SlowDisk { .. }
        | FaultKind::Errors { .. }
        | FaultKind::Latency { .. }
        | FaultKind::Loss { .. }
        | FaultKind::Partition { .. }
        | FaultKind::Config { .. }
        | FaultKind::Surge { .. } => true,
        // A shutdown waits for the requests of an instance, which must have been counted from the start.
        FaultKind::Stop { .. } | FaultKind::Drain { .. } => false,
    }
}

fn is_instant(network: &Network) -> bool {
    let Network {
        within_zone,
        between_zones,
        links,
    } = network;
    let is_ideal = |Link {
                        latency,
                        loss,
                        tcp_timeout: _,
                    }: &Link| {
        *loss == 0.0 && matches!(latency, Distribution::Constant(time) if time.is_zero())
    };
    is_ideal(within_zone) && is_ideal(between_zones) && links.is_empty()
}

fn of_service(model: &Model, number: usize) -> Path {
    let Service {
        name: _,
        instances: _,
        placement: _,
        // They only matter on nodes with a size, which the compact form lacks.
        requests: _,
        reschedule: _,
        workers: _,
        threading: Threading::Blocking | Threading::Async,
        queue_capacity,
        server,
        balancing,
        admission,
        lifecycle,
        discovery,
        // It comes with a `discovery` that is not static.
        discovery_preset: _,
        replication,
        // Its instances are tracked.
        standby: _,
        autoscale,
        pools,
        endpoints,
        periodic,
        is_stateful: _,
        price: _,
    } = &model.services[number];
    let model::Server {
        scheduling,
        quota,
        // Only shared cores read it.
        cpu_share: _,
        discipline,
        is_fair,
        // A request whose caller has given up ends the compact form. The fast path looks at this.
        abandoned: _,
        batching,
        contention,
        // Instances that need it are tracked.
        memory: _,
        // The whole model runs in the general code.
        worker_growth: _,
        // They concern only the pools of callers.
        connection_rules: _,
        passes_on_failures,
    } = server;
    let model::Admission {
        // With either, the whole model runs in the general code.
        refuse: _,
        custom: _,
        layers,
        // Only layers have costs, and pace.
        costs: _,
        pacing: _,
        degrade,
    } = admission;
    let has_only_workers_and_a_queue = *scheduling == Scheduling::Fcfs
        && quota.is_none()
        && contention.is_none()
        && *discipline == Discipline::Fifo
        && !is_fair
        && batching.is_none()
        && layers.is_empty()
        && degrade.is_none()
        && replication.is_none();

    if !has_only_workers_and_a_queue
        || model.has_step(number, |step| of_step(model, step) == Path::General)
    {
        return Path::General;
    }
    compact_if(
        picks_among_all(balancing)
            && *discovery == model::Discovery::Static
            && never_changes(lifecycle)
            && autoscale.is_none()
            && periodic.is_empty()
            && !passes_on_failures
            && queue_capacity.is_none()
            && pools.iter().all(is_compact_pool)
            && endpoints.iter().all(|it| is_compact_endpoint(model, it)),
    )
}

fn picks_among_all(balancing: &model::Balancing) -> bool {
    let model::Balancing {
        balancer,
        custom,
        connections,
        // These three need `connections` or `priority`.
        reconnect: _,
        closes_on_timeout: _,
        primaries: _,
        priority,
        slow_start,
        warm_up: _,
        max_per_instance,
        shard_size,
        outlier_ejection,
        // The whole model runs in the general code.
        drained: _,
        // Only gRPC's changes which instances are usable without discovery or ejection.
        preset: _,
        // Only `least_requests` has them.
        weights: _,
    } = balancing;
    matches!(
        balancer,
        BalancerConfig::Random | BalancerConfig::RoundRobin
    ) && custom.is_none()
        && connections.is_none()
        && priority.is_none()
        && slow_start.is_none()
        && max_per_instance.is_none()
        && shard_size.is_none()
        && outlier_ejection.is_none()
        && balancing.grpc().is_none()
}

fn never_changes(lifecycle: &model::Lifecycle) -> bool {
    let model::Lifecycle {
        // Instances start and stop only after a fault, a deployment, or a decision of an autoscaler or a probe.
        startup: _,
        startup_timeout: _,
        shutdown: _,
        reconciler: _,
        startup_steps,
        warm_up,
        liveness,
        // Its instances are tracked.
        recycle: _,
    } = lifecycle;
    startup_steps.is_none() && warm_up.is_none() && liveness.is_none()
}

fn is_compact_endpoint(model: &Model, endpoint: &model::Endpoint) -> bool {
    let model::Endpoint {
        name: _,
        steps,
        kind: _,
        is_written: _,
    } = endpoint;
    matches!(steps.first(), Some(Step::Compute(_, _)))
        && !Step::any(steps, &|step| of_step(model, step) != Path::Compact)
}

/// The compact form has no pools. The fast path leaves them to the general code, whatever their settings.
fn is_compact_pool(pool: &model::Pool) -> bool {
    let model::Pool {
        name: _,
        size: _,
        max_wait: _,
        order: _,
        is_shared: _,
        to: _,
        min_size: _,
        idle_timeout: _,
        lifetime: _,
        held_per: _,
    } = pool;
    false
}

/// The fastest path that a step allows to its service, apart from the steps within it.
fn of_step(model: &Model, step: &Step) -> Path {
    match step {
        Step::Compute(_, _) | Step::Choose(_, _) => Path::Compact,
        Step::Call {
            target: _,
            policy,
            // Only a service that degrades skips a call.
            optional: _,
            instance: None,
        } => compact_if(is_at_most_a_timeout(model, *policy)),
        _ if step.is_special_hold() => Path::General,
        // The fast path shares the code for these, or leaves them to the general one, whatever their settings.
        Step::Wait(_, _)
        | Step::Parallel {
            branches: _,
            require: _,
        }
        | Step::Repeat { times: _, steps: _ }
        | Step::Hold {
            pool: _,
            usage: _,
            steps: _,
            connect: _,
        }
        | Step::Fail(_, _)
        | Step::Read { table: _, fresh: _ }
        | Step::Write {
            table: _,
            if_unchanged: _,
            once: _,
        }
        | Step::Replicate(_)
        | Step::Transaction(_)
        | Step::Publish(_)
        | Step::Cache(_) => Path::Fast,
        // The fast path does not know any other step, so a new one is safe.
        _ => Path::General,
    }
}

fn of_workload(model: &Model, workload: &Workload) -> Path {
    let Workload {
        name: _,
        target: _,
        policy,
        priority,
        keys,
        source,
    } = workload;
    match source {
        Source::Poisson(_) | Source::Deterministic(_) | Source::Renewal(_) | Source::Times(_) => {
            compact_if(*priority == 0 && keys.is_none() && is_at_most_a_timeout(model, *policy))
        }
        Source::Mmpp(_) => Path::Fast,
        Source::Closed { .. } | Source::Batch { .. } => Path::General,
    }
}

fn is_at_most_a_timeout(model: &Model, policy: Option<PolicyId>) -> bool {
    policy.is_none_or(|policy| {
        let Policy { name: _, config } = &model.policies[policy];
        match &config.layers[..] {
            [] => true,
            [layer] => layer.constant_timeout().is_some() && !layer.detaches(),
            _ => false,
        }
    })
}
