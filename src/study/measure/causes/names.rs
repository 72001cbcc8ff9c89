//! The links of a chain of causes with names in the place of the world's numbers.

use crate::figures::ModelParts;
use crate::figures::deployment::changes;
use cluster::{Detail, EdgeId, Link, RootCause};
use model::{EventId, FaultKind, Model, Step, Target};
use record::edge;
use record::mechanism::Mechanism;
use record::{Cause, CauseKind, DueKind, DueTo};

impl ModelParts<'_> {
    pub(super) fn chain(&self, links: &[(Link, Option<Detail>)]) -> Vec<Cause> {
        let named = links
            .iter()
            .enumerate()
            .flat_map(|(position, &(link, detail))| {
                let mut cause = self.cause(link);
                let is_rule = matches!(link, Link::Admission { .. }) && position + 1 == links.len();
                let how = match (detail, cause.mechanism()) {
                    (
                        Some(Detail::HeldBy(service, endpoint)),
                        Some(
                            Mechanism::Workers
                            | Mechanism::Pool
                            | Mechanism::LoadShedding
                            | Mechanism::Lock,
                        ),
                    ) => {
                        let service = &self.model.services[service as usize];
                        let endpoint = service.endpoints.get(endpoint as usize);
                        endpoint.map(|endpoint| format!("{}.{}", service.name, endpoint.name))
                    }
                    (Some(Detail::Connecting), _) => Some(Cause::CONNECTING.to_owned()),
                    (None, _) if is_rule => Some(Mechanism::Blocked.name().to_owned()),
                    (detail, _) => detail.and_then(mechanism).map(|how| how.name().to_owned()),
                };
                // A refusal keeps the name of its layer, and its detail is a link of its own.
                let (own, further) = if cause.how.is_some() {
                    (cause.how.take(), how)
                } else {
                    (how, None)
                };
                let further = further.map(|how| Cause {
                    how: Some(how),
                    ..Cause::new(CauseKind::Held, &cause.at)
                });
                std::iter::once(Cause { how: own, ..cause }).chain(further)
            });
        named.collect()
    }

    fn cause(&self, link: Link) -> Cause {
        use CauseKind as K;
        let edge = |what, edge: EdgeId| Cause::new(what, &self.edges[edge]);
        let service = |what, service: u32, why| Cause {
            due_to: self.due_to(service, why),
            ..Cause::new(what, &self.model.services[service as usize].name)
        };
        let because = |what, at: EdgeId, why| Cause {
            due_to: self.due_to(self.callee(at), why),
            ..edge(what, at)
        };
        let how = |what, at: EdgeId, how: &str| Cause {
            how: Some(how.to_owned()),
            ..edge(what, at)
        };
        match link {
            Link::Failed { edge: at, outcome } => how(K::Failed, at, outcome.name()),
            Link::Waiting { edge: at } => edge(K::Waiting, at),
            Link::BackingOff { edge: at } => edge(K::BackingOff, at),
            Link::Refused { edge: at, layer } => how(K::Refused, at, layer),
            Link::Limited { edge: at } => edge(K::Held, at),
            Link::Changed { service: at, why } => service(K::Changed, at, why),
            Link::Queued { service: at, why } => service(K::Queued, at, why),
            Link::QueueFull { service: at, why } => service(K::Full, at, why),
            Link::WaitedTooLong { service: at, why } => service(K::Overdue, at, why),
            Link::Connection { pool, refused } => {
                let what = if refused {
                    K::NoConnection
                } else {
                    K::Connection
                };
                Cause::new(what, &self.pool(pool as usize))
            }
            Link::Admission { service: at } => service(K::Admission, at, RootCause::Nothing),
            Link::Abandoned { service: at } => service(K::InVain, at, RootCause::Nothing),
            Link::CacheMiss { service: at } => service(K::Missed, at, RootCause::Nothing),
            Link::Computing { service: at, why } => service(K::Computing, at, why),
            Link::Paced { service: at } => service(K::Paced, at, RootCause::Nothing),
            Link::Sleeping { service: at, why } => service(K::Sleeping, at, why),
            Link::Failing { service: at, why } => service(K::Failing, at, why),
            Link::Conflict { service: at } => service(K::Conflict, at, RootCause::Nothing),
            Link::Down { service: at, why } => service(K::Down, at, why),
            Link::Paused { service: at, why } => service(K::Paused, at, why),
            Link::NoInstance { edge: at, why } => because(K::NoInstance, at, why),
            Link::Ejected { edge: at, why } => because(K::Ejected, at, why),
            Link::Locked { service: at } => service(K::Locked, at, RootCause::Nothing),
            Link::Lost { edge: at, why } => because(K::Lost, at, why),
            Link::Travelling { edge: at, why } => because(K::Travelling, at, why),
            Link::Leaderless { service: at, why } => service(K::Leaderless, at, why),
            Link::ReadOnly { service: at, why } => service(K::ReadOnly, at, why),
            Link::OutOfMemory { service: at } => service(K::OutOfMemory, at, RootCause::Memory),
            Link::AwaitingInstance { service: at, why } => service(K::AwaitingInstance, at, why),
            Link::Replicating { service: at, why } => service(K::Replicating, at, why),
            Link::Transaction {
                service: at,
                aborted,
                why,
            } => {
                // Any other cause would get the name of the coordinator, although it may be a participant's.
                let is_event = matches!(
                    why,
                    RootCause::Fault(_) | RootCause::Deployment(_) | RootCause::Config(_)
                );
                let why = if is_event { why } else { RootCause::Nothing };
                service(if aborted { K::Aborted } else { K::Transaction }, at, why)
            }
            Link::Publishing { queue, full, why } => {
                let what = if full { K::QueueFull } else { K::Publishing };
                let broker = self.model.queues[queue as usize].broker;
                Cause {
                    due_to: self.due_to(broker.unwrap_or(0) as u32, why),
                    ..Cause::new(what, &self.model.queues[queue as usize].name)
                }
            }
            Link::Unknown => Cause::new(K::Unknown, ""),
        }
    }

    /// `app.db`, as results name it.
    pub(crate) fn pool(&self, number: usize) -> String {
        let pool = self.model.pools().nth(number);
        let (service, pool) = pool.expect("the world counts the pools of the model");
        format!("{}.{}", self.model.services[service].name, pool.name)
    }

    /// The service that an edge calls.
    fn callee(&self, edge: EdgeId) -> u32 {
        let name = edge::callee(&self.edges[edge]);
        let found = self.model.services.iter().position(|s| s.name == name);
        found.expect("an edge leads to a service of the model") as u32
    }

    /// `service` is the one that runs the version, if it is due to a version.
    pub(super) fn due_to(&self, service: u32, why: RootCause) -> Option<DueTo> {
        let model = self.model;
        let name = &model.services[service as usize].name;
        let fault = |number: usize| match &model.faults[number].kind {
            kind @ FaultKind::Config { .. } => (DueKind::Config, kind.label(model)),
            kind => (DueKind::Fault, kind.label(model)),
        };
        let leaking = |leaks: &dyn Fn(&Step) -> bool| {
            let service = service as usize;
            let targets = (0..model.services[service].endpoints.len())
                .map(|endpoint| Target { service, endpoint });
            let targets = targets.filter(|target| {
                Step::any(model.steps_in_any_version(*target), &|step| leaks(step))
            });
            let names = Vec::from_iter(targets.map(|target| model.target_name(target)));
            if names.is_empty() {
                String::new()
            } else {
                format!(" in {}", names.join(" or "))
            }
        };
        let (kind, label) = match why {
            RootCause::Nothing => return None,
            RootCause::Fault(number) => fault(number as usize),
            RootCause::Quota => (DueKind::Quota, format!("CPU quota of {name}")),
            RootCause::Cold => (DueKind::ColdCode, format!("cold code of {name}")),
            RootCause::Unhealthy => {
                let timeout = model.services[service as usize].lifecycle.startup_timeout;
                let probe = match (
                    &model.services[service as usize].lifecycle.liveness,
                    timeout,
                ) {
                    (_, None) => "liveness",
                    (None, _) => "startup",
                    _ => "startup or liveness",
                };
                (DueKind::Liveness, format!("{probe} probe of {name}"))
            }
            RootCause::Memory => (DueKind::Memory, format!("memory limit of {name}")),
            RootCause::Neighbour(other) if other == service => {
                (DueKind::Neighbour, "its node has too few cores".to_owned())
            }
            RootCause::Neighbour(other) => {
                let other = &model.services[other as usize].name;
                (
                    DueKind::Neighbour,
                    format!("it shares the cores of its node with {other}"),
                )
            }
            RootCause::NoRoom => (DueKind::NoRoom, format!("no room for {name} on any node")),
            RootCause::MemoryPressure => (DueKind::Memory, format!("memory pressure at {name}")),
            RootCause::HandlerCrash => (DueKind::Exit, format!("a handler crashes {name}")),
            RootCause::KilledSteps => (DueKind::Step, format!("`kill_at` stops steps of {name}")),
            RootCause::HandlerPause => (DueKind::Step, format!("a handler pauses {name}")),
            RootCause::Variable(number) => {
                let variable = &model.variables[number as usize].name;
                (
                    DueKind::Step,
                    format!("a step of {name} that depends on the variable {variable}"),
                )
            }
            RootCause::Recycled => (DueKind::Exit, format!("recycling of {name}")),
            RootCause::LeakedMemory => (
                DueKind::Leak,
                format!(
                    "{name} leaks memory{}",
                    leaking(&|step| matches!(step, Step::Leak(_)))
                ),
            ),
            RootCause::LeakedConnections => (
                DueKind::Leak,
                format!(
                    "{name} leaks connections{}",
                    leaking(
                        &|step| matches!(step, Step::Hold { usage, .. } if usage.leak > 0.0 || usage.leaks_on_failure)
                    )
                ),
            ),
            RootCause::ConnectionLimit => (
                DueKind::Connections,
                format!("{name} accepts no more connections"),
            ),
            RootCause::ClosedConnection => (
                DueKind::Connections,
                format!("{name} has closed an idle connection that a pool still uses"),
            ),
            RootCause::Version(n) => (DueKind::Deployment, format!("{name} version {n}")),
            RootCause::Deployment(n) => (DueKind::Deployment, changes(model)[n as usize].label()),
            RootCause::Config(config) => {
                let mut pushes = model.config.iter().flat_map(|centre| &centre.pushes);
                let push = pushes.find(|push| push.config == config)?;
                match push.fault {
                    Some(number) => fault(number),
                    None => (DueKind::Config, format!("config {}", push.label)),
                }
            }
        };
        Some(DueTo { kind, label })
    }
}

fn mechanism(detail: Detail) -> Option<Mechanism> {
    Some(match detail {
        Detail::HeldBy(..) | Detail::Connecting => return None,
        Detail::RateLimit => Mechanism::RateLimit,
        Detail::Bulkhead => Mechanism::Bulkhead,
        Detail::TrialCalls => Mechanism::TrialCalls,
        Detail::StaleEndpoint => Mechanism::StaleEndpoints,
        Detail::InFlight => Mechanism::InFlight,
        Detail::Failover => Mechanism::Failover,
        Detail::InDoubt => Mechanism::InDoubt,
        Detail::Cores => Mechanism::Cores,
        Detail::Contention => Mechanism::Contention,
        Detail::Partition => Mechanism::Partition,
        Detail::Prefetch => Mechanism::Prefetch,
        Detail::Poll => Mechanism::Poll,
        Detail::Redelivery => Mechanism::Redelivery,
        Detail::Poison => Mechanism::Poison,
        Detail::NoConsumer => Mechanism::NoConsumer,
        Detail::Acknowledgement => Mechanism::Messaging,
        Detail::Broker => Mechanism::Broker,
    })
}

/// The name of an event in chains and charts.
pub fn event_label(model: &Model, event: EventId) -> String {
    let workload = |number: usize| &model.workloads[number].name;
    match event {
        EventId::Fault(number) => model.faults[number].kind.label(model),
        EventId::Deployment(number) => changes(model)[number].label(),
        EventId::Push(number) => {
            let mut pushes = model.config.iter().flat_map(|centre| &centre.pushes);
            format!(
                "config {}",
                pushes.nth(number).map_or("", |push| &push.label)
            )
        }
        EventId::Flush(_) => "the flush of a cache".to_owned(),
        EventId::Purge(queue) => format!("the purge of {}", model.queues[queue].name),
        EventId::Kill(_) => "the kill of running requests".to_owned(),
        EventId::Batch(number) => format!("the batch of {}", workload(number)),
        EventId::RateChange(number) => format!("the change in the load of {}", workload(number)),
    }
}
