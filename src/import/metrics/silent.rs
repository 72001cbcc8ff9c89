//! Services that the files name, and of which metrics have at most the CPU usage: stores, and workers behind a queue.

use super::calls::producers;
use super::handlers::{Evidence, publish};
use super::labels;
use super::operations::Operation;
use super::series::seconds;
use super::timeline::merged;
use sorted::SortedMap;
use system::data::EndpointKind;
use system::notation::{Distribution, names};
use system::{CpuShare, Endpoint, IDLE, Origin, Service, Sourced, Step, System};

/// The nanoseconds of a call of which nothing is known, and the most CPU time that one is taken to need.
const UNKNOWN: f64 = 200e3;
const LONGEST: f64 = 5e6;

/// The silent services that others call.
pub(super) struct Callees {
    /// By caller.
    of: SortedMap<String, Vec<String>>,
    /// By callee: its calls, and their nanoseconds of CPU time if those are known.
    calls: SortedMap<String, (f64, Option<f64>)>,
    /// By callee: the nanoseconds of all its calls.
    times: SortedMap<String, f64>,
}

/// The nanoseconds of CPU time that a service uses for each request of these operations.
fn work(
    service: &str,
    operations: impl Iterator<Item = usize>,
    evidence: &Evidence<'_>,
) -> Option<f64> {
    let busy = merged(&evidence.timeline.busy);
    let requests: f64 = operations
        .map(|at| evidence.operations.all[at].tally.count(&busy))
        .sum();
    let cores = evidence.cpu.get(service)?.cores(&busy);
    // Nothing shows how much of it is idle work.
    let used = (cores - (IDLE / 2.0).min(cores / 2.0)) * seconds(&busy);
    Some(1e9 * used / requests / evidence.sampling).filter(|work| work.is_finite())
}

impl Callees {
    pub(super) fn new(evidence: &Evidence<'_>, system: &System) -> Self {
        let operations = evidence.operations;
        // What other callers have timed says nothing about the calls of this one.
        let is_silent = |it: &&Service| {
            let mut own = operations.of(&it.name).iter();
            own.all(|at| it.is_store && operations.all[*at].seen_by.is_some())
                && it.routes.is_empty()
                && !it.is_broker
        };
        let mut of: SortedMap<String, Vec<String>> = SortedMap::new();
        let mut callers: SortedMap<String, Vec<usize>> = SortedMap::new();
        for caller in system
            .services
            .iter()
            .filter(|it| !operations.of(&it.name).is_empty())
        {
            let is_counted = |callee: &Service| {
                evidence
                    .traffic
                    .sent
                    .contains_key(&(caller.name.clone(), callee.name.clone()))
            };
            let named = caller
                .callees
                .iter()
                .filter_map(|callee| system.find(&callee.value));
            // A caller that counts its calls would have counted those of other services.
            let counts = evidence
                .traffic
                .sent
                .keys()
                .any(|(from, _)| *from == caller.name);
            let is_store =
                |it: &Service| it.is_database() || system::roles::store(&it.name).is_some();
            for callee in named
                .filter(is_silent)
                .filter(|it| !counts || is_store(it) && !is_counted(it))
            {
                of.entry(caller.name.clone())
                    .or_default()
                    .push(callee.name.clone());
                callers
                    .entry(callee.name.clone())
                    .or_default()
                    .extend(operations.of(&caller.name));
            }
        }
        let calls = callers.into_iter().map(|(callee, callers)| {
            let count = callers.iter().map(|at| operations.all[*at].count).sum();
            let work = work(&callee, callers.into_iter(), evidence);
            (callee, (count, work.map(|work| work.min(LONGEST))))
        });
        Self {
            of,
            calls: calls.collect(),
            times: SortedMap::new(),
        }
    }

    /// Whether the waiting of a service is taken to be for its database.
    pub(super) fn takes_waiting(&self, service: &str, system: &System) -> bool {
        let mut callees = self.of.get(service).into_iter().flatten();
        callees.any(|callee| system.find(callee).is_some_and(Service::is_database))
    }

    /// One call of each silent callee. The `wait` of an operation, whose mean is `waiting`, is taken to be for its database.
    pub(super) fn steps(
        &mut self,
        operation: &Operation<'_>,
        mut wait: Option<Sourced<Distribution>>,
        waiting: f64,
        system: &mut System,
    ) -> Vec<Step> {
        let mut steps = Vec::new();
        for callee in self.of.get(&operation.service).into_iter().flatten() {
            let (service, work) = (system.service(callee), self.calls[callee].1);
            let (name, time, mean) = match wait.take_if(|_| service.is_database()) {
                Some(Sourced { value, .. }) => {
                    let why = "the time in which its caller does not compute";
                    let name = format!("{} {}", operation.service, operation.name);
                    (
                        names::endpoint(&name),
                        Sourced::assumed(value, why),
                        waiting,
                    )
                }
                None => {
                    let origin = match work {
                        Some(_) => Origin::Recorded(
                            "its CPU usage; one call for each request is assumed".into(),
                        ),
                        None => Origin::assumed("no metric shows this service"),
                    };
                    let mean = work.unwrap_or(UNKNOWN);
                    (
                        "request".to_owned(),
                        Sourced::new(Distribution::Constant(mean), origin),
                        mean,
                    )
                }
            };
            *self.times.entry(callee.clone()).or_default() += mean * operation.count;
            steps.push(Step::call(callee, &name));
            service
                .endpoints
                .retain(|endpoint| !endpoint.steps.is_empty() && endpoint.name != name);
            // The statements of a request that writes must not be cached or repeated.
            let effect = labels::effect(&operation.tally.counters(), operation.tally.family);
            let write = effect.filter(|kind| {
                kind.value != EndpointKind::Read && service.is_database() && name != "request"
            });
            service.endpoints.push(Endpoint {
                kind: write
                    .map(|kind| Sourced::assumed(kind.value, "the HTTP method of its caller")),
                ..Endpoint::new(name, vec![Step::Compute(time)])
            });
        }
        steps.extend(wait.map(Step::Wait));
        steps
    }

    /// Gives the callees their load, and adds the workers. `from_outside` is the number of requests of users.
    pub(super) fn finish(self, evidence: &Evidence<'_>, from_outside: f64, system: &mut System) {
        for (caller, callees) in &self.of {
            system
                .service(caller)
                .mark_guesses(|callee| callees.iter().any(|it| it == callee));
        }
        for (callee, time) in &self.times {
            let service = system.service(callee);
            let seconds = time / 1e9 / from_outside.max(1.0);
            service.load.requests += self.calls[callee].0 / from_outside.max(1.0);
            service.load.working += seconds;
            service.load.serving += seconds;
            if !service.is_database() && service.cpu_used.take().is_some() {
                service.cpu = CpuShare::All;
            }
        }
        let text = "no metric counts its requests: each request of a service that names it is assumed to call it once";
        system.note_list(&Vec::from_iter(self.times.into_keys()), text);
        add_workers(evidence, from_outside, system);
    }
}

/// A service that computes, and that nothing calls, is taken to do jobs: their CPU time grows with the load.
fn add_workers(evidence: &Evidence<'_>, from_outside: f64, system: &mut System) {
    let operations = evidence.operations;
    let front =
        Vec::from_iter((0..operations.all.len()).filter(|at| evidence.calls.outside[*at] > 0.0));
    let is_worker = |it: &&Service| {
        !it.is_traced()
            && !it.entry
            && it.routes.is_empty()
            && !it.callees.is_empty()
            && !system.is_named(&it.name)
    };
    let workers = evidence
        .cpu
        .keys()
        .filter_map(|name| system.find(name))
        .filter(is_worker);
    for worker in Vec::from_iter(workers.map(|worker| worker.name.clone())) {
        let senders = producers(&worker, operations, &front, system);
        let Some(work) = work(&worker, senders.iter().copied(), evidence) else {
            continue;
        };
        let step = publish(&worker, "job", system);
        for Operation { service, name, .. } in senders.iter().map(|at| &operations.all[*at]) {
            let mut endpoints = system.service(service).endpoints.iter_mut();
            endpoints
                .find(|it| it.name == *name)
                .into_iter()
                .for_each(|it| it.steps.push(step.clone()));
        }
        let what = "its CPU usage; one job for each request, and the spread, are assumed";
        let time = Distribution::Exponential { mean: work };
        let compute = Step::Compute(Sourced::recorded(time, what));
        let service = system.service(&worker);
        service.endpoints = vec![Endpoint::new("job".into(), vec![compute])];
        (service.cpu, service.cpu_used) = (CpuShare::All, None);
        service.load.requests = senders
            .iter()
            .map(|at| operations.all[*at].count)
            .sum::<f64>()
            / from_outside.max(1.0);
        service.load.working = service.load.requests * work / 1e9;
        service.load.serving = service.load.working;
        let text = "uses CPU, and no metric counts its requests: it is assumed to get a job from a queue for each request of its senders";
        system.note(worker, text);
    }
}
