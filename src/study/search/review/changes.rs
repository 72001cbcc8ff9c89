//! The changes of a model that a review may try. Each follows from what a run has shown, or from what the model lacks.

use super::bench::time;
use super::{Fill, Retries};
use crate::measure::causes::calls;
use crate::record::{CallSettings, edge};
use crate::search::capacity::{Bottleneck, Resource};
use crate::search::catalogue::{self, DEPLOYMENTS, catalogue, yaml};
use crate::trials::quantity::significant;
use model::{
    Abandoned, Discovery, Loaded, Model, Placement, RollbackMode, Service, Set, Sources, Step,
};

/// The most services that a sentence names.
const MAX_NAMED: usize = 3;
/// The name of the policy for calls that have none.
pub(super) const NEW_POLICY: &str = "with-timeout";
const ROLLBACK: &str = "{mode: automatic, detect: {error_rate: 10%, over: 10s}}";
/// An endpoint whose name begins with one of these only reads, so that an answer without it may still be of use.
const READS: [&str; 8] = [
    "get",
    "list",
    "read",
    "find",
    "search",
    "query",
    "recommend",
    "suggest",
];

/// A change in words, and as sets.
#[derive(Clone, Debug)]
pub(super) struct Change {
    pub(super) words: String,
    pub(super) sets: Vec<Set>,
    /// What it costs besides instances.
    pub(super) drawback: Option<String>,
    /// Of the changes of one kind, only the best is recommended.
    pub(super) kind: Kind,
}

/// What a change does.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) enum Kind {
    FewerRetries,
    Capacity,
    Shedding,
    Redundancy,
    Avoidance,
    Timeout,
    /// For the service at this position.
    Fallback(usize),
    Rollback,
    Shutdown,
}

impl Change {
    /// `None` if it changes nothing.
    fn new(kind: Kind, words: String, sets: Vec<Set>) -> Option<Self> {
        let drawback = None;
        (!sets.is_empty()).then_some(Self {
            words,
            sets,
            drawback,
            kind,
        })
    }

    /// Whether it sets the same paths.
    pub(super) fn is_like(&self, other: &Self) -> bool {
        self.sets
            .iter()
            .map(|set| &set.path)
            .eq(other.sets.iter().map(|set| &set.path))
    }

    fn but(self, drawback: &str) -> Self {
        let drawback = Some(drawback.to_owned());
        Self { drawback, ..self }
    }
}

/// Proposes changes of a model as it is written.
#[derive(Clone, Copy)]
pub(super) struct Changes<'a> {
    loaded: &'a Loaded,
    model: &'a Model,
    sources: &'a Sources,
}

impl<'a> Changes<'a> {
    pub(super) fn of(loaded: &'a Loaded) -> Self {
        Self {
            loaded,
            model: &loaded.model,
            sources: &loaded.sources,
        }
    }

    /// So many times as much of each resource in each instance.
    pub(super) fn larger(self, short: &[(&Bottleneck, f64)]) -> Option<Change> {
        let each = short
            .iter()
            .filter_map(|(it, times)| self.enlarged(it, *times));
        let (words, sets): (Vec<String>, Vec<Set>) = each.unzip();
        let drawback = if short.iter().any(|(it, _)| it.resource == Resource::Cores) {
            "larger instances"
        } else if short.iter().any(|(it, _)| it.resource == Resource::Workers) {
            "more workers need more CPU and memory"
        } else {
            "what lies behind it gets more load"
        };
        Some(Change::new(Kind::Capacity, format!("raise {}", listed(words)), sets)?.but(drawback))
    }

    fn enlarged(self, it: &Bottleneck, times: f64) -> Option<(String, Set)> {
        let service = self.own(&it.service)?;
        let mut queues = self.model.queues.iter();
        let queue = queues.find(|queue| Some(&queue.name) == it.queue.as_ref());
        let of_queue = |key: &str| {
            Some((
                format!("the {key} of `{}`", queue?.name),
                format!("queues.{}.{key}", queue?.name),
            ))
        };
        let of_service = |what: &str, key: &str| {
            (
                format!("the {what} of `{}`", service.name),
                path(service, key),
            )
        };
        let ((what, path), now, most) = match it.resource {
            Resource::Workers => {
                let best = service.contention.map(|it| it.peak().round());
                (
                    of_service("workers", "workers"),
                    service.workers.into(),
                    best,
                )
            }
            Resource::Cores => (of_service("cores", "cores"), service.cores(), None),
            Resource::Connections => {
                let pool = service
                    .pools
                    .iter()
                    .find(|pool| Some(&pool.name) == it.pool.as_ref())?;
                let named = of_service(
                    &format!("pool `{}`", pool.name),
                    &format!("pools.{}.size", pool.name),
                );
                (named, pool.size.into(), None)
            }
            Resource::Partition => (of_queue("partitions")?, queue?.partitions.into(), None),
            Resource::Prefetch => (of_queue("prefetch")?, queue?.prefetch.into(), None),
            Resource::Locks => return None,
        };
        let next =
            significant((now * times).min(most.unwrap_or(f64::INFINITY)), 4).max(1.0f64.min(now));
        (next != now).then(|| {
            (
                format!("{what} from {now} to {next}"),
                Set::new(path, next.to_string()),
            )
        })
    }

    /// So many times the instances of each service; with an autoscaler, its maximum.
    pub(super) fn more(self, short: &[(&Bottleneck, f64)]) -> Option<Change> {
        let (mut words, mut sets) = (Vec::new(), Vec::<Set>::new());
        for (it, times) in short {
            let Some(service) = self.own(&it.service).filter(|it| !it.has_leader()) else {
                continue;
            };
            let (now, name) = (service.max_instances(), &service.name);
            let next = (f64::from(now) * times).ceil();
            let (key, what) = match service.autoscale {
                Some(_) => ("autoscale.max", "the autoscaler's maximum"),
                None => ("instances", "the instances"),
            };
            if sets.iter().all(|known| known.path != path(service, key)) {
                words.push(format!("{what} of `{name}` from {now} to {next}"));
                sets.push(set(service, key, next));
            }
        }
        Change::new(Kind::Capacity, format!("raise {}", listed(words)), sets)
    }

    /// Limits the retries of these calls to a tenth of them, or removes them.
    pub(super) fn fewer_retries(self, retried: &[Retries]) -> Vec<Change> {
        let mut policies = Vec::from_iter(retried.iter().map(|it| &*it.policy));
        policies.sort_unstable();
        policies.dedup();
        let mut calls = Vec::new();
        for Retries { call, .. } in retried {
            let words = format!("from `{}` to `{}`", edge::caller(call), edge::callee(call));
            calls.extend((!calls.contains(&words)).then_some(words));
        }
        let calls = listed(calls);
        let change = |words: String, key: &str, value: &str| {
            let sets = policies
                .iter()
                .map(|name| Set::new(format!("policies.{name}.retry.{key}"), value));
            Change::new(Kind::FewerRetries, words, sets.collect())
        };
        let budget = change(
            format!("limit the retry {calls} to a tenth of the calls"),
            "budget",
            "{ratio: 10%, min_per_second: 1}",
        );
        let none = change(format!("remove the retry {calls}"), "attempts", "1");
        budget
            .into_iter()
            .chain(none.map(|it| it.but("single failures reach the users")))
            .collect()
    }

    /// The ways in which an overloaded service can leave work undone. An instance serves `per_second` requests, and
    /// they may wait for `wait_s`.
    pub(super) fn shedding(self, service: &str, per_second: f64, wait_s: f64) -> Vec<Change> {
        let Some(it) = self.own(service) else {
            return self.breaker(service).into_iter().collect();
        };
        let room = significant((per_second * wait_s).max(1.0), 1);
        let is_longer = it
            .queue_capacity
            .is_none_or(|now| f64::from(now) > 2.0 * room);
        let bounded = Change::new(
            Kind::Shedding,
            format!("let at most {room} requests wait at an instance of `{service}`"),
            Vec::from_iter(is_longer.then(|| set(it, "queue.capacity", room))),
        );
        let dropping = Change::new(
            Kind::Shedding,
            format!("let `{service}` drop waiting requests whose callers have given up"),
            Vec::from_iter(
                (it.abandoned == Abandoned::Serve).then(|| set(it, "abandoned", "drop_queued")),
            ),
        );
        let bounded = bounded.map(|it| it.but("further requests are refused at once"));
        let dropping = dropping.map(|it| it.but("the service must know its callers' deadlines"));
        [bounded, dropping, self.breaker(service)]
            .into_iter()
            .flatten()
            .collect()
    }

    /// A circuit breaker around the timeout of the calls of a service.
    pub(super) fn breaker(self, service: &str) -> Option<Change> {
        let policies = self.policies(|call, it| {
            edge::callee(call) == service && has(it, "timeout") && !has(it, "circuit_breaker")
        });
        let sets = policies.iter().filter_map(|name| {
            let mut layers = self.layers(name);
            let at = layers
                .iter()
                .rposition(|layer| layer.starts_with("{timeout"))?;
            layers.insert(
                at,
                "{circuit_breaker: {minimum_calls: 20, open_for: 5s}}".to_owned(),
            );
            Some(policy(name, &layers))
        });
        let change = Change::new(
            Kind::Shedding,
            format!("put a circuit breaker around the calls of `{service}`"),
            sets.collect(),
        );
        Some(change?.but("while it is open, all these calls fail"))
    }

    /// Health checks for the services with several instances, whose callers do not know which are up.
    pub(super) fn health_checks(self) -> Option<Change> {
        let unchecked = self
            .movable()
            .filter(|it| it.instances > 1 && it.discovery == Discovery::Static);
        let (names, sets) = each(unchecked, |it| vec![set(it, "discovery", "health_check")]);
        Change::new(
            Kind::Redundancy,
            format!("add health checks to {names}, so that callers avoid lost instances"),
            sets,
        )
    }

    /// A second instance of those of these services that have one, and health checks wherever they are missing.
    pub(super) fn second_instances(self, services: &[&str]) -> Option<Change> {
        let alone = self
            .movable()
            .filter(|it| it.instances == 1 && services.contains(&&*it.name));
        let (names, mut sets) = each(alone, |it| {
            let keys = [
                ("instances", "2", true),
                ("autoscale.min", "2", it.autoscale.is_some()),
                (
                    "autoscale.max",
                    "2",
                    it.autoscale.as_ref().is_some_and(|it| it.max < 2),
                ),
                (
                    "discovery",
                    "health_check",
                    it.discovery == Discovery::Static,
                ),
            ];
            let needed = keys.into_iter().filter(|(.., is_needed)| *is_needed);
            needed.map(|(key, value, _)| set(it, key, value)).collect()
        });
        sets.first()?;
        sets.extend(self.health_checks().into_iter().flat_map(|it| it.sets));
        let has_checks = sets.iter().any(|set| set.path.ends_with(".discovery"));
        let checks = if has_checks {
            ", with health checks"
        } else {
            ""
        };
        let change = Change::new(
            Kind::Redundancy,
            format!("run a second instance of {names}{checks}"),
            sets,
        );
        Some(change?.but("a service that keeps data needs a replica with failover"))
    }

    /// The ways in which callers can avoid an instance of these services that is up, but slow or failing.
    pub(super) fn avoidance(self, services: &[&str]) -> Vec<Change> {
        let several = || {
            self.movable()
                .filter(|it| it.instances > 1 && services.contains(&&*it.name))
        };
        let (names, sets) = each(several().filter(|it| it.outlier_ejection.is_none()), |it| {
            vec![set(
                it,
                "outlier_ejection",
                "{consecutive: 5, max_ejection: 50%}",
            )]
        });
        let ejection = Change::new(
            Kind::Avoidance,
            format!("let callers eject failing instances of {names}"),
            sets,
        );
        let is_blind = |it: &&Service| {
            let balancer = self.sources.value(&path(it, "balancer"));
            balancer.is_none_or(|it| it == "random" || it == "round_robin")
        };
        let (names, sets) = each(several().filter(is_blind), |it| {
            vec![set(it, "balancer", "least_requests")]
        });
        let balancer = Change::new(
            Kind::Avoidance,
            format!("send each request to the least busy instance of {names}"),
            sets,
        );
        ejection.into_iter().chain(balancer).collect()
    }

    /// A timeout for the calls of these services that wait for ever.
    pub(super) fn timeouts(self, services: &[&str], seconds: f64) -> Option<Change> {
        let layer = format!("{{timeout: {}}}", time(seconds));
        let is_open = |call: &str, it: &CallSettings| {
            services.contains(&edge::callee(call))
                && !has(it, "timeout")
                && it.key.starts_with("services.")
        };
        let policies = self.policies(is_open).into_iter();
        let mut sets = Vec::from_iter(
            policies.map(|name| policy(&name, &[self.layers(&name), vec![layer.clone()]].concat())),
        );
        let bare = self
            .steps(|target| services.contains(&edge::service(target)))
            .into_iter();
        let bare = Vec::from_iter(
            bare.filter(|step| self.sources.value(&format!("{step}.policy")).is_none()),
        );
        if !bare.is_empty() && self.model.policies.iter().all(|it| it.name != NEW_POLICY) {
            // A set cannot add a policy, so it has all of them.
            let all = self.model.policies.iter().filter_map(|it| {
                Some(format!(
                    "{}: {}, ",
                    it.name,
                    self.sources.value(&format!("policies.{}", it.name))?
                ))
            });
            sets.insert(
                0,
                Set::new(
                    "policies",
                    format!("{{{}{NEW_POLICY}: [{layer}]}}", String::from_iter(all)),
                ),
            );
            sets.extend(
                bare.iter()
                    .map(|step| Set::new(format!("{step}.policy"), NEW_POLICY)),
            );
        }
        let calls = calls(self.model);
        let waited_for = |name: &&&str| {
            calls
                .iter()
                .any(|(call, it)| edge::callee(call) == **name && is_open(call, it))
        };
        let names = listed(
            services
                .iter()
                .filter(waited_for)
                .map(|name| format!("`{name}`"))
                .collect(),
        );
        Change::new(
            Kind::Timeout,
            format!("give the calls of {names} a timeout of {}", time(seconds)),
            sets,
        )
    }

    /// Makes the calls of a service optional, if it seems to only read and no user asks for it alone.
    pub(super) fn fallback(self, service: &str) -> Option<Change> {
        let at = self
            .model
            .services
            .iter()
            .position(|it| it.name == service)?;
        let it = &self.model.services[at];
        let calls = calls(self.model);
        let mut own = calls
            .iter()
            .filter(|(call, _)| edge::callee(call) == service);
        if own.all(|(_, it)| has(it, "fallback")) {
            return None;
        }
        let reads = |name: &str| {
            READS
                .iter()
                .any(|verb| name.to_lowercase().starts_with(verb))
        };
        if !it.endpoints.iter().all(|endpoint| reads(&endpoint.name))
            || self.is_needed_alone(service)
        {
            return None;
        }
        let steps = self
            .steps(|target| edge::service(target) == service)
            .into_iter();
        let steps = steps.map(|step| format!("{step}.optional"));
        let sets = steps
            .filter(|path| self.sources.value(path).is_none())
            .map(|path| Set::new(path, "true"));
        let change = Change::new(
            Kind::Fallback(at),
            format!("answer without `{service}` when it fails"),
            sets.collect(),
        );
        Some(change?.but("users get less, so the product must allow it"))
    }

    /// An automatic rollback for the deployments of these services. A model states one with a deployment, so those that
    /// have none get one that changes nothing.
    pub(super) fn rollback(self, services: &[&str]) -> Option<Change> {
        let own = Vec::from_iter(
            (0..).map_while(|at| self.sources.value(&format!("{DEPLOYMENTS}.{at}"))),
        );
        let (mut names, mut added, mut sets) = (Vec::new(), Vec::new(), Vec::new());
        for restart in catalogue(self.loaded, &|kind, _| kind == catalogue::Kind::Restart) {
            let Some(at) = restart.service else { continue };
            let name = &self.model.services[at].name;
            let mut deployments = self.model.deployments.iter().zip(0..);
            match deployments.find(|(it, _)| it.service == at) {
                _ if !services.contains(&&**name) => continue,
                Some((it, _)) if it.restart || it.rollback.mode == RollbackMode::Automatic => {
                    continue;
                }
                Some((_, number)) => sets.push(Set::new(
                    format!("{DEPLOYMENTS}.{number}.rollback"),
                    ROLLBACK,
                )),
                None => {
                    let elements =
                        restart.elements(DEPLOYMENTS, self.model.run.duration.mul_f64(0.5), None);
                    added.extend(elements.iter().filter_map(|it| {
                        Some(format!(
                            "{}, change: {{slow: 1}}, rollback: {ROLLBACK}}}",
                            yaml(it).strip_suffix('}')?
                        ))
                    }));
                }
            }
            names.push(format!("`{name}`"));
        }
        if !added.is_empty() {
            sets.insert(
                0,
                Set::new(
                    DEPLOYMENTS,
                    format!("[{}]", [own, added].concat().join(", ")),
                ),
            );
        }
        let change = Change::new(
            Kind::Rollback,
            format!("roll back bad releases of {} automatically", listed(names)),
            sets,
        );
        Some(change?.but("the pipeline must watch the errors of each release"))
    }

    /// Lets stopping instances serve until their callers know.
    pub(super) fn pre_stop(self) -> Option<Change> {
        let hasty = self
            .movable()
            .filter(|it| it.shutdown.pre_stop.is_zero() && it.discovery != Discovery::Static);
        let (names, sets) = each(hasty, |it| vec![set(it, "shutdown.pre_stop", "10s")]);
        let change = Change::new(
            Kind::Shutdown,
            format!("let stopping instances of {names} serve for 10 s more"),
            sets,
        );
        Some(change?.but("deployments take longer"))
    }

    /// Whether an endpoint does nothing but call this service, or calls it while it holds a connection.
    fn is_needed_alone(self, service: &str) -> bool {
        let callees = |steps: &[Step]| {
            let mut callees = Vec::new();
            Step::walk(steps, &mut |step| {
                if let Step::Call { target, .. } = step {
                    callees.push(self.model.services[target.service].name == service);
                }
            });
            callees
        };
        let mut endpoints = self.model.services.iter().flat_map(|it| &it.endpoints);
        endpoints.any(|endpoint| {
            let mut writes = false;
            Step::walk(&endpoint.steps, &mut |step| {
                writes |= matches!(
                    step,
                    Step::Hold { .. } | Step::Write { .. } | Step::Transaction(_)
                );
            });
            let callees = callees(&endpoint.steps);
            callees.contains(&true) && (writes || !callees.contains(&false))
        })
    }

    /// A service that is not a third party's.
    fn own(self, name: &str) -> Option<&'a Service> {
        let mut services = self.model.services.iter();
        services.find(|it| it.name == name && it.placement != Placement::External)
    }

    /// The own services whose instances have no roles.
    fn movable(self) -> impl Iterator<Item = &'a Service> {
        let model = self.model;
        let is_free = move |(at, it): &(usize, &Service)| {
            let is_broker = model.queues.iter().any(|queue| queue.broker == Some(*at));
            !model.is_external(*at) && !it.has_leader() && !is_broker
        };
        model
            .services
            .iter()
            .enumerate()
            .filter(is_free)
            .map(|(_, it)| it)
    }

    /// The policies of some calls, each once.
    fn policies(self, is_wanted: impl Fn(&str, &CallSettings) -> bool) -> Vec<String> {
        let calls = calls(self.model)
            .into_iter()
            .filter(|(call, it)| is_wanted(call, it));
        let mut names = Vec::from_iter(calls.filter_map(|(_, it)| it.policy));
        names.sort_unstable();
        names.dedup();
        names
    }

    /// The layers of a policy as they are written.
    fn layers(self, policy: &str) -> Vec<String> {
        let layers = (0..).map_while(|at| self.sources.value(&format!("policies.{policy}.{at}")));
        layers.collect()
    }

    /// The paths of the steps that call some targets.
    fn steps(self, is_wanted: impl Fn(&str) -> bool) -> Vec<String> {
        let endpoints = self.model.services.iter().flat_map(|service| {
            let names = service.endpoints.iter();
            names.map(move |it| path(service, &format!("endpoints.{}", it.name)))
        });
        let (mut lists, mut found) = (Vec::from_iter(endpoints), Vec::new());
        while let Some(list) = lists.pop() {
            let items = (0..).map(|at| format!("{list}.{at}"));
            for (item, value) in
                items.map_while(|item| Some((item.clone(), self.sources.value(&item)?)))
            {
                if value.starts_with('[') {
                    lists.push(item);
                } else if let Some(target) = self.sources.value(&format!("{item}.call")) {
                    found.extend(is_wanted(&target).then_some(item));
                } else {
                    let keys = ["parallel", "choose", "steps", "repeat.steps", "cache.miss"];
                    lists.extend(keys.map(|key| format!("{item}.{key}")));
                }
            }
        }
        found.sort_unstable();
        found
    }
}

/// The resources to enlarge, each with its factor, so that the load can be `times` as high. The first is the bottleneck.
pub(super) fn short<'a>(
    first: &'a Bottleneck,
    fills: &'a [Fill],
    times: f64,
) -> Vec<(&'a Bottleneck, f64)> {
    let is_first = |it: &&Fill| {
        (&it.used.service, it.used.resource, &it.used.pool)
            == (&first.service, first.resource, &first.pool)
    };
    let wanted = fills
        .iter()
        .find(is_first)
        .map_or(0.0, |it| times * it.full_at);
    let others = fills
        .iter()
        .filter(|it| it.full_at < wanted && !is_first(it));
    let others = others.map(|it| (&it.used, (wanted / it.full_at).ceil()));
    [(first, times.ceil())].into_iter().chain(others).collect()
}

fn has(call: &CallSettings, layer: &str) -> bool {
    call.layers.iter().any(|own| own == layer)
}

fn path(service: &Service, key: &str) -> String {
    format!("services.{}.{key}", service.name)
}

fn set(service: &Service, key: &str, value: impl ToString) -> Set {
    Set::new(path(service, key), value.to_string())
}

fn policy(name: &str, layers: &[String]) -> Set {
    Set::new(
        format!("policies.{name}"),
        format!("[{}]", layers.join(", ")),
    )
}

/// The names of some services, and the sets of all.
fn each<'s>(
    services: impl Iterator<Item = &'s Service>,
    sets: impl Fn(&Service) -> Vec<Set>,
) -> (String, Vec<Set>) {
    let (names, sets): (Vec<_>, Vec<_>) = services
        .map(|it| (format!("`{}`", it.name), sets(it)))
        .unzip();
    (listed(names), sets.concat())
}

/// `a, b and c`, or `a, b, c and 4 more`.
fn listed(mut words: Vec<String>) -> String {
    if words.len() > MAX_NAMED + 1 {
        let more = words.split_off(MAX_NAMED).len();
        words.push(format!("{more} more"));
    }
    match words.pop() {
        Some(last) if !words.is_empty() => format!("{} and {last}", words.join(", ")),
        last => last.unwrap_or_default(),
    }
}
