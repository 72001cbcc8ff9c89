//! The steps of each operation. Its own time is its duration without its calls. Of that, its CPU time is work, and the
//! rest is waiting: for a core, which the simulation adds by itself, and for what no metric shows. A `slow` fault
//! stretches only `compute`, so a service that waits much gets one such step for both, and a `cpu_share`, as from traces.

mod waiting;
mod work;

use super::calls::{Call, Calls};
use super::cpu::{self, Cpu};
use super::moments::Moments;
use super::operations::{Operation, Operations};
use super::order::{self, Timed};
use super::silent;
use super::timeline::{Timeline, merged};
use super::traffic::Traffic;
use sorted::SortedMap;
use system::machines::Kind;
use system::notation::Distribution;
use system::{Endpoint, GapKind, Need, Origin, Pool, Queue, Sourced, Step, System};

/// Calls take at most this multiple of their request only because the means are of different requests.
const MAX_CALLS: f64 = 1.25;
/// The time of fewer requests is an example, and no measurement.
const MIN_REQUESTS: f64 = 5.0;

/// What the estimation is made of.
pub(super) struct Evidence<'a> {
    pub(super) traffic: &'a Traffic<'a>,
    pub(super) timeline: &'a Timeline,
    pub(super) operations: &'a Operations<'a>,
    pub(super) calls: &'a Calls,
    pub(super) cpu: &'a Cpu<'a>,
    /// The requests for each one that the metrics have counted.
    pub(super) sampling: f64,
}

/// What one request of an operation does. Times are nanoseconds.
#[derive(Default)]
struct Handler {
    calls: Vec<Step>,
    /// Its duration without the calls.
    own: Moments,
    /// Its CPU time, if metrics have it.
    work: Option<f64>,
    /// The time for that work, with the wait for a core.
    stretched: f64,
    /// The rest of its own time.
    waiting: f64,
    /// The time of its one step for work and waiting, if its service has a `cpu_share`.
    joined: Option<f64>,
    /// The part of its waiting in which, by the usage of its pool, it holds no connection.
    unheld: f64,
    /// Whether its waiting is a step of its own instead, which holds a connection.
    holds_pool: bool,
    /// Whether its calls take longer than itself, in any order.
    is_impossible: bool,
}

impl Handler {
    /// The time that the model needs for it beyond its measured duration.
    fn outside(&self) -> f64 {
        (self.stretched - self.own.mean).max(0.0)
    }
}

impl Evidence<'_> {
    /// Gives the services their endpoints. Returns for each operation the nanoseconds that the model adds to its duration.
    pub(super) fn add_endpoints(&self, system: &mut System) -> Vec<f64> {
        let all = &self.operations.all;
        let gaps = self.gaps(system);
        let mut handlers = Vec::from_iter((0..all.len()).map(|at| self.handler(at, &gaps, system)));
        let crowding = cpu::crowding(self.cpu, &self.timeline.calm, system);
        for (service, own) in &self.operations.by_service {
            self.add_work(
                service,
                own,
                crowding.get(service).copied().unwrap_or(0.0),
                &mut handlers,
                system,
            );
            system.service(service).endpoints.clear();
        }
        for (&(from, to), gap) in &gaps {
            let own = self.operations.of(to).iter();
            let (outside, count) = own.fold((0.0, 0.0), |sum, at| {
                (
                    sum.0 + handlers[*at].outside() * all[*at].count,
                    sum.1 + all[*at].count,
                )
            });
            let time = Distribution::Constant((gap - outside / count).max(0.0));
            let time = Sourced::recorded(time, "what the caller waits longer");
            system.links.push((from.to_owned(), to.to_owned(), time));
        }
        let from_outside: f64 = all
            .iter()
            .zip(&self.calls.outside)
            .map(|(it, share)| it.count * share)
            .sum();
        let mut silent = silent::Callees::new(self, system);
        for at in 0..all.len() {
            handlers[at].waiting = self.waiting(at, &handlers, system);
        }
        for (service, own) in &self.operations.by_service {
            self.bound_waiting(service, own, &mut handlers, system);
            if !silent.takes_waiting(service, system) {
                self.join_waiting(service, own, &mut handlers, system);
            }
        }
        for (at, operation) in all.iter().enumerate() {
            let steps = self.steps(at, &handlers, &mut silent, system);
            let (service, share) = (
                system.service(&operation.service),
                operation.count / from_outside.max(1.0),
            );
            service.load.requests += share;
            service.load.serving += share * operation.times.mean / 1e9;
            service.load.working +=
                share * handlers[at].work.unwrap_or(handlers[at].own.mean) / 1e9;
            service.load.has_spans |= operation.seen_by.is_none();
            let Operation {
                name, route, tally, ..
            } = operation;
            service.endpoints.push(Endpoint {
                name: name.clone(),
                route: route.clone(),
                kind: super::labels::effect(&tally.counters(), tally.family),
                steps,
            });
        }
        silent.finish(self, from_outside, system);
        self.add_notes(&handlers, system);
        handlers.iter().map(Handler::outside).collect()
    }

    /// By caller and callee: the nanoseconds that the caller waits longer than the callee takes. On one host, that is the
    /// work of both, which their CPU usage has.
    fn gaps(&self, system: &System) -> SortedMap<(&str, &str), f64> {
        let periods = merged(&self.timeline.calm);
        let host = |name: &str| {
            let placement = &system
                .find(name)
                .filter(|_| self.cpu.contains_key(name))?
                .placement;
            system
                .machines
                .iter()
                .position(|machine| machine.kind == Kind::Host && placement.is_on(&machine.name))
        };
        let mut gaps = SortedMap::new();
        for (pair @ (from, to), routes) in &self.traffic.sent {
            let mean = |times: Vec<(f64, f64)>| {
                times.iter().map(|(count, mean)| count * mean).sum::<f64>()
                    / times.iter().map(|it| it.0).sum::<f64>()
            };
            let of_routes = |routes: &super::traffic::Routes<'_>| {
                mean(
                    routes
                        .values()
                        .filter_map(|tally| {
                            Some((tally.count(&periods), tally.times(&periods)?.mean))
                        })
                        .collect(),
                )
            };
            let all = &self.operations.all;
            let calls = self
                .operations
                .of(from)
                .iter()
                .flat_map(|at| self.calls.of[*at].iter().map(move |call| (&all[*at], call)));
            let calls = calls
                .filter(|(_, call)| all[call.to].service == *to && all[call.to].seen_by.is_none());
            let served = mean(
                calls
                    .map(|(caller, call)| (caller.count * call.each, all[call.to].times.mean))
                    .collect(),
            );
            // A callee that tells its callers apart may take longer for some.
            let received = self
                .traffic
                .received
                .get(pair)
                .map(of_routes)
                .filter(|mean| mean.is_finite() && served.is_finite());
            let gap = of_routes(routes) - received.unwrap_or(served);
            if gap > 0.0 && host(from).is_none_or(|own| Some(own) != host(to)) {
                gaps.insert((&**from, &**to), gap);
            }
        }
        gaps
    }

    fn handler(&self, at: usize, gaps: &SortedMap<(&str, &str), f64>, system: &System) -> Handler {
        let (all, calls) = (&self.operations.all, &self.calls.of[at]);
        let (operation, calls) = (&all[at], || {
            calls.iter().filter(|call| !all[call.to].is_job())
        });
        let timed = |call: &Call| {
            let callee = &all[call.to];
            let gap = gaps
                .get(&(&*operation.service, &*callee.service))
                .unwrap_or(&0.0);
            let (service, endpoint) = (callee.service.clone(), callee.name.clone());
            Timed {
                step: Step::Call {
                    service,
                    endpoint,
                    need: if self.is_handled(operation, call) {
                        Need::Optional
                    } else {
                        Need::Required
                    },
                },
                each: call.each,
                is_statement: system
                    .find(&callee.service)
                    .is_some_and(|callee| callee.is_database()),
                time: Moments {
                    mean: callee.times.mean + gap,
                    variance: callee.times.variance(),
                },
            }
        };
        let whole = &operation.times;
        let (calls, time) = order::arranged(&Vec::from_iter(calls().map(timed)), whole.mean);
        let own = Moments {
            mean: (whole.mean - time.mean).max(0.01 * whole.mean),
            variance: (whole.variance() - time.variance).max(0.0),
        };
        Handler {
            calls,
            own,
            is_impossible: time.mean > MAX_CALLS * whole.mean && operation.count >= MIN_REQUESTS,
            ..Handler::default()
        }
    }

    /// Whether an operation fails much less often than a call of it does.
    fn is_handled(&self, operation: &Operation<'_>, call: &Call) -> bool {
        let expected = call.each.min(1.0) * self.operations.all[call.to].failing;
        expected * operation.count >= f64::from(Need::MIN_FAILURES)
            && operation.failing < expected / 2.0
    }

    fn steps(
        &self,
        at: usize,
        handlers: &[Handler],
        silent: &mut silent::Callees,
        system: &mut System,
    ) -> Vec<Step> {
        let (all, handler, calls) = (&self.operations.all, &handlers[at], &self.calls.of[at]);
        let (operation, own) = (&all[at], handler.own);
        let is_joined = handler.joined.is_some() && !handler.holds_pool;
        let waiting = if is_joined {
            0.0
        } else {
            handler.waiting - handler.unheld
        };
        // Work and waiting vary alike, and together as much as the own time.
        let size = if waiting > 0.0 {
            libm::hypot(handler.stretched, waiting)
        } else {
            own.mean
        };
        let most = 1.5 * operation.times.variance().sqrt() / operation.times.mean;
        let spread = (own.variance.sqrt() / size).min(most.max(0.5)).max(0.1);
        let time = |mean: f64, what: &str| {
            let distribution = if handler.calls.is_empty() && operation.times.has_spread {
                Distribution::fit(&mut operation.times.reshaped(mean, spread))
            } else {
                Distribution::with_spread(mean, spread)
            };
            let guess = if operation.times.has_spread {
                ""
            } else {
                "; the spread is assumed"
            };
            let what = format!("{what} of {:.0} requests{guess}", operation.count.max(1.0));
            if operation.count < MIN_REQUESTS {
                Sourced::assumed(distribution, &what)
            } else {
                Sourced::recorded(distribution, &what)
            }
        };
        let mut steps = vec![Step::Compute(match (handler.joined, handler.work) {
            (None, Some(work)) => time(work, "CPU time"),
            (joined, _) => time(joined.unwrap_or(own.mean) - waiting, "self time"),
        })];
        if handler.joined.is_none() && handler.unheld > 0.02 * operation.times.mean {
            steps.push(Step::Wait(time(handler.unheld, "other self time")));
        }
        steps.extend(handler.calls.iter().cloned());
        let mut wait =
            (waiting > 0.02 * operation.times.mean).then(|| time(waiting, "other self time"));
        let held = wait.take_if(|_| handler.holds_pool);
        // Only with a `cpu_share` does `compute` leave the core free.
        let step = if handler.joined.is_some() {
            Step::Compute
        } else {
            Step::Wait
        };
        steps.extend(held.map(|time| Step::Hold(Pool::UNSEEN_STORE.into(), vec![step(time)])));
        steps.extend(silent.steps(operation, wait, waiting, system));
        for Call { to, each, .. } in calls.iter().filter(|call| all[call.to].is_job()) {
            let (service, endpoint) = (&all[*to].service, &all[*to].name);
            steps.extend(order::repeated(publish(service, endpoint, system), *each));
        }
        let fatal = calls
            .iter()
            .filter(|call| !all[call.to].is_job() && !self.is_handled(operation, call));
        let of_calls: f64 = fatal
            .map(|call| libm::pow(1.0 - all[call.to].failing, call.each))
            .product();
        let failing = 1.0 - (1.0 - operation.failing) / of_calls;
        if failing * operation.count >= 0.5 && failing > 0.2 * operation.failing {
            steps.push(Step::Fail(Sourced::new(
                failing,
                Origin::Measured(operation.count as usize),
            )));
        }
        steps
    }

    fn add_notes(&self, handlers: &[Handler], system: &mut System) {
        let services = |is_meant: &dyn Fn(usize) -> bool| {
            let all = self
                .operations
                .by_service
                .iter()
                .filter(|(_, own)| own.iter().any(|at| is_meant(*at)));
            Vec::from_iter(all.map(|(service, _)| &**service))
        };
        let is_parallel = |at: usize| matches!(*handlers[at].calls, [Step::Parallel(_)]);
        let text = "metrics do not show the order of calls: they are assumed to follow each other";
        system.note_list(&services(&|at| handlers[at].calls.len() > 1), text);
        system.note_list(
            &services(&is_parallel),
            "its calls take longer than its requests: they are assumed to run side by side",
        );
        let text = "the mix of its routes changes too little to show which of them make its calls: slow ones are assumed to make more";
        system.note_list(
            &services(&|at| self.calls.of[at].iter().any(|call| !call.is_shown)),
            text,
        );
        let mostly_waits = |at: usize| {
            let mut endpoints = system
                .find(&self.operations.all[at].service)
                .into_iter()
                .flat_map(|service| &service.endpoints);
            let own = endpoints.find(|endpoint| endpoint.name == self.operations.all[at].name);
            own.is_some_and(|own| own.steps.iter().any(|step| matches!(step, Step::Wait(_))))
                && handlers[at].waiting > handlers[at].stretched
        };
        let text = "some of its routes mostly wait, which a `slow` fault does not stretch";
        system.note_list(&services(&mostly_waits), text);
        for service in services(&|at| handlers[at].is_impossible) {
            let text = "its calls take longer than the requests that make them: some may run in the background, or a unit is wrong";
            system.gap(GapKind::Impossible, service, text);
        }
    }
}

/// The step that sends a job to this endpoint, whose queue is added if it is new.
pub(super) fn publish(service: &str, endpoint: &str, system: &mut System) -> Step {
    let name = format!("{service}-{endpoint}");
    if system.queues.iter().all(|queue| queue.name != name) {
        let consumers = vec![(service.to_owned(), endpoint.to_owned())];
        system.queues.push(Queue {
            name: name.clone(),
            consumers,
            ..Queue::default()
        });
    }
    Step::Publish(name)
}
