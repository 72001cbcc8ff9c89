//! The mean time and the rate of each endpoint, as its steps give them without any queueing.

use sorted::SortedMap;
use system::{Step, System};

/// Requests that pass more services than this are not followed.
const MAX_DEPTH: usize = 64;

/// By service and endpoint.
type ByEndpoint = SortedMap<(String, String), f64>;

#[derive(Default)]
pub(super) struct Flow {
    /// In nanoseconds.
    times: ByEndpoint,
    /// By caller and callee: the nanoseconds of the round trip.
    links: SortedMap<(String, String), f64>,
    rates: ByEndpoint,
    /// By caller and callee: the calls per second.
    pub(super) calls: SortedMap<(String, String), f64>,
}

fn key(one: &str, other: &str) -> (String, String) {
    (one.to_owned(), other.to_owned())
}

fn steps_of<'a>(system: &'a System, (service, endpoint): &(String, String)) -> &'a [Step] {
    let mut all = system
        .find(service)
        .into_iter()
        .flat_map(|found| &found.endpoints);
    all.find(|own| own.name == *endpoint)
        .map_or(&[], |own| &own.steps)
}

/// The lists of steps within a step, each with how often it runs.
pub(super) fn weighted(step: &Step) -> Vec<(f64, &[Step])> {
    let shares = match step {
        Step::Choose(ways) => {
            let all: f64 = ways.iter().map(|(weight, _)| f64::from(*weight)).sum();
            Vec::from_iter(
                ways.iter()
                    .map(|(weight, _)| f64::from(*weight) / all.max(1.0)),
            )
        }
        Step::Repeat(times, _) => vec![f64::from(*times)],
        _ => vec![1.0; step.inner().len()],
    };
    shares.into_iter().zip(step.inner()).collect()
}

/// Visits all steps, each with how often it runs if the first ones run so many `times`.
fn visit(steps: &[Step], times: f64, each: &mut dyn FnMut(&Step, f64)) {
    for step in steps {
        each(step, times);
        for (share, inner) in weighted(step) {
            visit(inner, times * share, each);
        }
    }
}

impl Flow {
    pub(super) fn new(system: &System) -> Self {
        let links = system.links.iter();
        let mut flow = Self {
            links: links
                .map(|(from, to, time)| (key(from, to), time.value.mean()))
                .collect(),
            ..Self::default()
        };
        let mut arriving = ByEndpoint::new();
        for workload in &system.workloads {
            let target = key(&workload.service, &workload.endpoint);
            *arriving.entry(target).or_default() += workload.rate.value.mean();
        }
        let mut waves = Vec::new();
        while !arriving.is_empty() && waves.len() < MAX_DEPTH {
            let next = flow.pass_on(&arriving, system);
            waves.push(std::mem::replace(&mut arriving, next));
        }
        // Each callee is in a later wave than its caller.
        for (target, rate) in waves.into_iter().rev().flatten() {
            let time = flow.time(&target.0, steps_of(system, &target));
            *flow.rates.entry(target.clone()).or_default() += rate;
            flow.times.insert(target, time);
        }
        flow
    }

    /// The requests and messages that these requests cause.
    fn pass_on(&mut self, arriving: &ByEndpoint, system: &System) -> ByEndpoint {
        let mut next = ByEndpoint::new();
        for (target, rate) in arriving {
            visit(
                steps_of(system, target),
                *rate,
                &mut |step, rate| match step {
                    Step::Call {
                        service, endpoint, ..
                    } => {
                        *next.entry(key(service, endpoint)).or_default() += rate;
                        *self.calls.entry(key(&target.0, service)).or_default() += rate;
                    }
                    Step::Publish(name) => {
                        let queues = system.queues.iter().filter(|queue| queue.name == *name);
                        for consumer in queues.flat_map(|queue| &queue.consumers) {
                            *next.entry(consumer.clone()).or_default() += rate;
                        }
                    }
                    _ => {}
                },
            );
        }
        next
    }

    /// Requests per second.
    pub(super) fn rate(&self, service: &str, endpoint: &str) -> f64 {
        self.rates
            .get(&key(service, endpoint))
            .copied()
            .unwrap_or(0.0)
    }

    /// The nanoseconds that a request from outside takes.
    pub(super) fn mean_latency(&self, system: &System) -> f64 {
        let times = system.workloads.iter().filter_map(|workload| {
            let time = self
                .times
                .get(&key(&workload.service, &workload.endpoint))?;
            Some(time * workload.rate.value.mean())
        });
        times.sum::<f64>() / system.rate()
    }

    /// The nanoseconds that these steps of a service take.
    pub(super) fn time(&self, from: &str, steps: &[Step]) -> f64 {
        let of = |step: &Step| {
            let inner = weighted(step)
                .into_iter()
                .map(|(share, steps)| share * self.time(from, steps));
            match step {
                Step::Compute(time) | Step::Wait(time) => time.value.mean(),
                Step::Unseen(time) => *time,
                Step::Call {
                    service, endpoint, ..
                } => {
                    let parts = [
                        self.times.get(&key(service, endpoint)),
                        self.links.get(&key(from, service)),
                    ];
                    parts.into_iter().flatten().sum()
                }
                Step::Parallel(_) => inner.fold(0.0, f64::max),
                _ => inner.sum(),
            }
        };
        steps.iter().map(of).sum()
    }

    /// The nanoseconds for which they hold connections to a store.
    pub(super) fn held(&self, from: &str, steps: &[Step], store: &str) -> f64 {
        let mut sum = 0.0;
        visit(steps, 1.0, &mut |step, times| match step {
            Step::Hold(pool, inner) if pool == store => sum += times * self.time(from, inner),
            _ => {}
        });
        sum
    }
}
