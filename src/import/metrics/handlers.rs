//! The steps of each operation. Its own time is its duration without its calls. Of that, its CPU time is work, and the
//! rest is waiting: for a core, which the simulation adds by itself, and for what no metric shows. A `slow` fault
//! stretches only `compute`, so a service that waits much gets one such step for both, and a `cpu_share`, as from traces.

use super::calls::{Call, Calls};
use super::cpu::{self, Cpu};
use super::moments::Moments;
use super::operations::{Operation, Operations};
use super::order::{self, Timed};
use super::regression::divide;
use super::series::{Period, seconds};
use super::silent;
use super::timeline::{Timeline, merged};
use super::traffic::Traffic;
use crate::notation::{Distribution, digits};
use crate::system::machines::Kind;
use crate::system::{
    CpuShare, Endpoint, GapKind, IDLE, Need, Origin, Pool, Queue, Sourced, Step, System,
};
use std::collections::BTreeMap;

/// The nanoseconds of CPU time that a request may need outside of its duration, if that is shorter. More is idle work.
const OUTSIDE: f64 = 5e6;

/// Up to this share of a service's own time is a `wait`. That keeps the CPU time of each route, which one `cpu_share`
/// cannot, and a `slow` fault still has most of its effect.
const MAX_WAITING: f64 = 0.25;
/// Beyond this share of waiting in its own time, a limit that no metric shows may more than halve a service's capacity.
const MOSTLY_WAITING: f64 = 0.5;
/// Waiting that would keep a larger share of a pool busy is partly for other things, or for a free connection.
const MAX_POOL_UTILIZATION: f64 = 0.8;
/// Some of a handler's own time is always work.
const MAX_IN_DATABASE: f64 = 0.9;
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
    fn gaps(&self, system: &System) -> BTreeMap<(&str, &str), f64> {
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
        let mut gaps = BTreeMap::new();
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

    fn handler(&self, at: usize, gaps: &BTreeMap<(&str, &str), f64>, system: &System) -> Handler {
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

    /// Divides the CPU time of a service among its operations. The busy windows give its amount, since idle work weighs
    /// least in them. `crowding` is the chance of a wait for a core.
    fn add_work(
        &self,
        service: &str,
        own: &[usize],
        crowding: f64,
        handlers: &mut [Handler],
        system: &mut System,
    ) {
        let (all, Timeline { calm, busy, .. }) = (&self.operations.all, self.timeline);
        // The time of a callee without metrics is all work, of which its CPU usage is a share.
        let Some(usage) = self
            .cpu
            .get(service)
            .filter(|_| all[own[0]].seen_by.is_none())
        else {
            return;
        };
        let total = |windows: &[Period], each: &[f64]| {
            own.iter()
                .zip(each)
                .map(|(at, each)| each * all[*at].tally.count(windows))
                .sum::<f64>()
        };
        let ones = vec![1.0; own.len()];
        let windows = [busy, calm].map(|windows| merged(windows));
        let Some(windows) = windows.iter().find(|windows| total(windows, &ones) > 0.0) else {
            return;
        };
        let times = Vec::from_iter(own.iter().map(|at| handlers[*at].own.mean));
        let possible = total(
            windows,
            &Vec::from_iter(times.iter().map(|time| time + time.max(OUTSIDE))),
        );
        let used = 1e9 * usage.cores(windows) * seconds(windows) / self.sampling;
        let unstretched = Vec::from_iter(times.iter().map(|time| time * (1.0 - crowding)));
        let idle =
            1e9 * IDLE * f64::from(system.service(service).instance_count()) * seconds(windows)
                / self.sampling;
        let work = (used - idle)
            .max(used.min(total(windows, &unstretched)))
            .min(possible);
        if work < 0.8 * used {
            system.note(service, "uses more CPU than its requests explain: the rest is treated as background work, and left out");
        }
        let used = work;
        let share = used / total(windows, &unstretched);
        let mut shares = unstretched.clone();
        if share >= 1.0 {
            // What is outside of the durations grows with the messages that are decoded and reported.
            let messages =
                |at: &usize| 1.0 + self.calls.of[*at].iter().map(|call| call.each).sum::<f64>();
            let messages = Vec::from_iter(own.iter().map(messages));
            let each = (used - total(windows, &unstretched)) / total(windows, &messages);
            shares
                .iter_mut()
                .zip(messages)
                .for_each(|(time, count)| *time += each * count);
        } else if let Some(used) = usage.in_each(calm) {
            // The more of their time is work, the less can routes differ in that.
            let kinds = Vec::from_iter(own.iter().map(|at| &*all[*at].counts));
            let found = divide(&used, &kinds, &unstretched, 1.0 - share).each;
            let factor = share * total(windows, &unstretched) / total(windows, &found).max(1e-12);
            shares.iter_mut().zip(found).for_each(|(time, found)| {
                *time = (found * factor).clamp(0.1 * share * *time, *time)
            });
        }
        let factor = used / total(windows, &shares);
        for (at, share) in own.iter().zip(&shares) {
            let work = share * factor;
            let handler = &mut handlers[*at];
            (handler.work, handler.stretched) = (Some(work), work / (1.0 - crowding));
            // As in a queue with processor sharing and constant work.
            let of_sharing = 0.75 * crowding * handler.stretched * handler.stretched;
            handler.own.variance = (handler.own.variance - of_sharing).max(0.0);
        }
        let service = system.service(service);
        service.cpu_used = None;
        let origin = service
            .runtime
            .one_core
            .as_ref()
            .map(|known| known.origin.clone());
        service.cpu = origin
            .filter(|_| service.runtime.is_event_loop())
            .map_or(CpuShare::All, CpuShare::InTurn);
    }

    /// The own time of an operation that is neither its work nor what the model adds to its callees.
    fn waiting(&self, at: usize, handlers: &[Handler], system: &System) -> f64 {
        let (all, handler, calls) = (&self.operations.all, &handlers[at], &self.calls.of[at]);
        let operation = &all[at];
        let linked = |call: &Call| {
            system
                .links
                .iter()
                .any(|(from, to, _)| *from == operation.service && *to == all[call.to].service)
        };
        let unlinked = calls.iter().filter(|call| {
            !all[call.to].is_job() && handlers[call.to].outside() > 0.0 && !linked(call)
        });
        let of_callees: f64 = unlinked
            .map(|call| call.each * handlers[call.to].outside())
            .sum();
        handler.work.map_or(0.0, |_| {
            (handler.own.mean - handler.stretched - of_callees).max(0.0)
        })
    }

    /// Whether metrics count the calls of these operations to a database.
    fn calls_database(&self, own: &[usize], system: &System) -> bool {
        let mut calls = own.iter().flat_map(|at| &self.calls.of[*at]);
        calls.any(|call| {
            system
                .find(&self.operations.all[call.to].service)
                .is_some_and(|callee| callee.is_database())
        })
    }

    /// A service waits for its database at most as long as it holds connections. Without CPU metrics, it is taken to do so.
    fn bound_waiting(
        &self,
        service: &str,
        own: &[usize],
        handlers: &mut [Handler],
        system: &System,
    ) {
        let held = system
            .find(service)
            .and_then(|service| service.load.in_use.held());
        let Some(held) = held.filter(|_| !self.calls_database(own, system)) else {
            return;
        };
        let available = |handler: &Handler| match handler.work {
            Some(_) => handler.waiting,
            None => MAX_IN_DATABASE * handler.own.mean,
        };
        let counts = || {
            own.iter()
                .map(|at| (self.operations.all[*at].count, &handlers[*at]))
        };
        let all: f64 = counts()
            .map(|(count, handler)| count * available(handler))
            .sum();
        let share = (held * counts().map(|(count, _)| count).sum::<f64>() / all).min(1.0);
        for at in own {
            let handler = &mut handlers[*at];
            match handler.work {
                Some(_) => handler.unheld = (1.0 - share) * handler.waiting,
                None => handler.waiting = share * available(handler),
            }
        }
    }

    /// Gives a service that waits much a `cpu_share`, with which its requests use as much CPU time together.
    fn join_waiting(
        &self,
        service: &str,
        own: &[usize],
        handlers: &mut [Handler],
        system: &mut System,
    ) {
        let total = |handlers: &[Handler], time: fn(&Handler) -> f64| {
            own.iter()
                .map(|at| self.operations.all[*at].count * time(&handlers[*at]))
                .sum::<f64>()
        };
        let work = total(handlers, |handler| handler.work.unwrap_or(0.0));
        let waiting = total(handlers, |handler| handler.waiting);
        let has_cpu = own.iter().any(|at| handlers[*at].work.is_some());
        let is_timed_by_itself = self.operations.all[own[0]].seen_by.is_none();
        let mostly_waits = work > 0.0 && waiting > MOSTLY_WAITING * (work + waiting);
        let is_measured = system.service(service).load.in_use.connections.is_some();
        let holds_pool =
            (mostly_waits || is_measured) && self.assume_pool(service, own, handlers, system);
        own.iter()
            .for_each(|at| handlers[*at].holds_pool = holds_pool);
        system.service(service).load.may_hide_limit =
            mostly_waits && !holds_pool || is_timed_by_itself && !has_cpu;
        if work <= 0.0 || waiting <= MAX_WAITING * (work + waiting) {
            return;
        }
        // The lower the share, the less of the wait for a core does the simulation add.
        let unsimulated = waiting / (work + waiting);
        for at in own {
            let Handler {
                work,
                stretched,
                waiting,
                joined,
                ..
            } = &mut handlers[*at];
            *joined = work.map(|work| work + unsimulated * (*stretched - work) + *waiting);
        }
        let share = work / total(handlers, |handler| handler.joined.unwrap_or(0.0));
        let service = system.service(service);
        service.cpu = CpuShare::All;
        let share = format!("{}%", digits(100.0 * share.clamp(1e-4, 1.0)));
        service.set("cpu_share", share, Origin::Recorded("its CPU usage".into()));
    }

    /// Whether the waiting of a service is taken to hold a pool that its files state, and whose store no call shows.
    fn assume_pool(
        &self,
        name: &str,
        own: &[usize],
        handlers: &[Handler],
        system: &mut System,
    ) -> bool {
        let (all, busy) = (&self.operations.all, merged(&self.timeline.busy));
        if self.calls_database(own, system) {
            return false;
        }
        let service = system.service(name);
        if let Some(count) = &service.load.in_use.connections {
            let peak = count.value / f64::from(service.instance_count());
            service
                .load
                .connections
                .insert(Pool::UNSEEN_STORE.into(), peak.ceil() as u32);
            return true;
        }
        let processes =
            f64::from(service.instance_count()) * f64::from(service.runtime.process_count());
        let mut pools = service
            .runtime
            .pools
            .iter_mut()
            .filter(|pool| pool.to.is_none());
        let Some((size, pool)) = pools.find_map(|pool| Some((pool.size.as_ref()?.value, pool)))
        else {
            return false;
        };
        // Little's law.
        let waited: f64 = own
            .iter()
            .map(|at| handlers[*at].waiting * all[*at].tally.count(&busy))
            .sum();
        let held = self.sampling * waited / 1e9 / seconds(&busy) / processes;
        let fits = held <= MAX_POOL_UTILIZATION * f64::from(size);
        let text = if fits {
            pool.to = Some(Pool::UNSEEN_STORE.into());
            service
                .load
                .connections
                .insert(Pool::UNSEEN_STORE.into(), held.ceil() as u32);
            format!(
                "no call shows the store of its pool of {size}: its waiting is assumed to hold a connection"
            )
        } else {
            format!(
                "its pool of {size} is left out, as {} requests wait at a time: it may be nearly full",
                digits(held)
            )
        };
        system.gap(
            GapKind::Capacity,
            name,
            text + ". Import traces, metrics of its database client, or a load test up to overload",
        );
        fits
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
