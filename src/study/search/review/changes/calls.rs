//! Changes of how services are called, and of what they refuse.

use super::{Change, Changes, Kind, NEW_POLICY, listed, path, set};
use crate::measure::causes::calls;
use crate::record::{CallSettings, edge};
use crate::search::review::Retries;
use crate::search::review::setup::time;
use crate::trials::quantity::significant;
use model::{Abandoned, Set, Step};

/// An endpoint whose name begins with one of these only reads, so that an answer without it may still be of use.
const READS: [&str; 5] = ["get", "list", "search", "recommend", "suggest"];

impl Changes<'_> {
    /// Limits the retries of these calls to a tenth of them, or removes them.
    pub(crate) fn fewer_retries(self, retried: &[Retries]) -> Vec<Change> {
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
    pub(crate) fn shedding(self, service: &str, per_second: f64, wait_s: f64) -> Vec<Change> {
        let Some(it) = self.own(service) else {
            return self.breaker(service).into_iter().collect();
        };
        let room = significant((per_second * wait_s).max(1.0), 1);
        let is_longer = it
            .queue_capacity
            .is_none_or(|now| f64::from(now) > 2.0 * room);
        let bounded = Change::new(
            Kind::Shedding,
            format!("limit the queue at each instance of `{service}` to {room}"),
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
    pub(crate) fn breaker(self, service: &str) -> Option<Change> {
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

    /// A timeout for the calls of these services that have none.
    pub(crate) fn timeouts(self, services: &[&str], seconds: f64) -> Option<Change> {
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
    pub(crate) fn fallback(self, service: &str) -> Option<Change> {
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

fn has(call: &CallSettings, layer: &str) -> bool {
    call.layers.iter().any(|own| own == layer)
}

fn policy(name: &str, layers: &[String]) -> Set {
    Set::new(
        format!("policies.{name}"),
        format!("[{}]", layers.join(", ")),
    )
}
