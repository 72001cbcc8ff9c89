//! Which resources a run exhausted: cores, CPU quotas, workers, connections, room in queues.
//!
//! A resource is exhausted if nearly all of it is in use in several consecutive windows, over all replications
//! together. A single window may be chance.

use crate::combine::Combined;
use crate::figures::bulkhead::Slots;
use crate::figures::service::ServiceTotals;
use crate::record::{Exhausted, Resource};
use model::{Scheduling, Service};

/// The share in use from which a resource counts as exhausted. It is below 1 because the instances of a service do
/// not fill up at the same time.
const NEARLY_ALL: f64 = 0.95;
/// Fewer consecutive windows may be chance; a run has up to 240.
const LEAST_WINDOWS: usize = 3;

/// One resource over time: by window, how much was in use, and how much there was.
struct Usage {
    service: String,
    resource: Resource,
    call: Option<String>,
    pool: Option<String>,
    /// Both × seconds.
    windows: Vec<(f64, f64)>,
}

impl Combined<'_> {
    /// The exhausted resources of a run, the longest exhausted first. If both workers and cores are exhausted, only
    /// the cores are listed, as they are the cause.
    pub(crate) fn exhausted(&self) -> Vec<Exhausted> {
        let window = self.window.as_secs_f64();
        let first = (self.warmup.as_secs_f64() / window).ceil() as usize;
        let services = self.parts.model.services.iter().enumerate();
        let services = services.flat_map(|(s, service)| self.of_service(s, service));
        let bulkheads = (0..self.parts.edges.len()).filter_map(|edge| self.of_bulkhead(edge));
        let all = services.chain(bulkheads).chain(self.of_pools());
        let quotas = (0..self.parts.model.services.len()).filter_map(|s| self.of_quota(s, first));
        let mut found: Vec<Exhausted> = all
            .filter_map(|usage| usage.judge(first, window))
            .chain(quotas)
            .collect();
        found.sort_by(|a, b| {
            let names = |e: &Exhausted| {
                let (call, pool) = (e.call.clone(), e.pool.clone());
                (e.service.clone(), e.resource, call, pool)
            };
            b.time
                .total_cmp(&a.time)
                .then_with(|| names(a).cmp(&names(b)))
        });
        found
    }

    fn of_service(&self, s: usize, service: &Service) -> Vec<Usage> {
        let rows = &self.pooled.windows.services[s];
        let usage = |resource, most: f64, used: &dyn Fn(&ServiceTotals) -> u128| Usage {
            service: service.name.clone(),
            resource,
            call: None,
            pool: None,
            windows: (rows.iter())
                .map(|row| (used(row) as f64 / 1e9, most * row.up as f64 / 1e9))
                .collect(),
        };
        let workers = f64::from(service.workers);
        let mut all = match service.scheduling {
            Scheduling::Fcfs => vec![usage(Resource::Workers, workers, &|row| row.busy)],
            Scheduling::ProcessorSharing { .. } => {
                let cores = usage(Resource::Cores, service.cores(), &|row| row.busy);
                let mut workers = usage(Resource::Workers, workers, &|row| row.held);
                // If the cores are the cause, the workers are not.
                let windows = workers.windows.iter_mut().zip(&cores.windows);
                for ((workers, cores), row) in windows.zip(rows) {
                    let stands_still = row.throttled as f64 > (1.0 - NEARLY_ALL) * row.up as f64;
                    if is_exhausted(*cores) || stands_still {
                        workers.0 = workers.0.min(workers.1 * NEARLY_ALL * 0.999);
                    }
                }
                match service.quota {
                    Some(_) => vec![workers],
                    None => vec![cores, workers],
                }
            }
        };
        if let Some(capacity) = service.queue_capacity.filter(|capacity| *capacity > 0) {
            all.push(usage(Resource::Queue, capacity.into(), &|row| row.queue));
        }
        all
    }

    /// A quota is used up for parts of its periods; these times are measured.
    fn of_quota(&self, s: usize, first: usize) -> Option<Exhausted> {
        let service = &self.parts.model.services[s];
        let rows = self.pooled.windows.services[s].get(first..)?;
        let since = rows.iter().position(|row| row.throttled > 0)?;
        let sum = |of: fn(&ServiceTotals) -> u128| rows.iter().map(of).sum::<u128>() as f64;
        let up = sum(|row| row.up);
        Some(Exhausted {
            service: service.name.clone(),
            resource: Resource::Quota,
            call: None,
            pool: None,
            time: sum(|row| row.throttled) / up,
            used: sum(|row| row.busy) / (up * service.cores()),
            since_s: (first + since) as f64 * self.window.as_secs_f64(),
        })
    }

    fn of_bulkhead(&self, edge: usize) -> Option<Usage> {
        let pool = (*self.parts.bulkheads.get(edge)?)?;
        let windows = &self.pooled.windows;
        let rows = windows.edges[edge].iter().zip(&windows.covered).enumerate();
        let shares = rows.map(|(at, (row, covered))| {
            let seconds = *covered as f64 / 1e9;
            let share = pool.share(row.bulkheads, seconds, |s| windows.services[s][at]);
            (share.unwrap_or(0.0) * seconds, seconds)
        });
        let name = &self.parts.edges[edge];
        Some(Usage {
            service: name
                .split_once("->")
                .map_or("", |(caller, _)| caller)
                .into(),
            resource: Resource::Connections,
            call: Some(name.clone()),
            pool: None,
            windows: shares.collect(),
        })
    }
}

impl Combined<'_> {
    fn of_pools(&self) -> impl Iterator<Item = Usage> {
        let model = self.parts.model;
        let windows = &self.pooled.windows;
        let pools = model.pools().zip(Slots::of_pools(model));
        pools
            .zip(&windows.pools)
            .map(|(((service, pool), slots), held)| {
                let rows = held.iter().zip(&windows.covered).enumerate();
                let shares = rows.map(|(at, (held, covered))| {
                    let seconds = *covered as f64 / 1e9;
                    let totals = |s: usize| windows.services[s][at];
                    let share = slots.share(*held, seconds, totals);
                    (share.unwrap_or(0.0) * seconds, seconds)
                });
                Usage {
                    service: model.services[service].name.clone(),
                    resource: Resource::Connections,
                    call: None,
                    pool: Some(pool.name.clone()),
                    windows: shares.collect(),
                }
            })
    }
}

fn is_exhausted((used, there): (f64, f64)) -> bool {
    there > 0.0 && used >= there * NEARLY_ALL
}

impl Usage {
    /// From the window `first` on; `None` if it was never exhausted.
    fn judge(self, first: usize, window: f64) -> Option<Exhausted> {
        let windows = self.windows.get(first..)?;
        let (mut count, mut since, mut at) = (0, None, 0);
        for row in windows.chunk_by(|a, b| is_exhausted(*a) == is_exhausted(*b)) {
            if is_exhausted(row[0]) && row.len() >= LEAST_WINDOWS {
                count += row.len();
                since.get_or_insert(first + at);
            }
            at += row.len();
        }
        let sum = |of: fn(&(f64, f64)) -> f64| windows.iter().map(of).sum::<f64>();
        Some(Exhausted {
            service: self.service,
            resource: self.resource,
            call: self.call,
            pool: self.pool,
            time: count as f64 / windows.len() as f64,
            used: sum(|w| w.0) / sum(|w| w.1),
            since_s: since? as f64 * window,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Options, Progress, run, testing};

    fn found(text: &str) -> Vec<(String, Resource, f64, f64)> {
        let record = run(&testing::model(text), &Options::default(), &Progress::new()).unwrap();
        let found = record.exhausted.into_iter();
        found
            .map(|e| (e.service, e.resource, e.time, e.since_s))
            .collect()
    }

    /// Threads that wait for a slow network: from 20 s to 60 s an answer takes 1 s, so that 200 requests per
    /// second need 200 workers. There are 80, and 8 cores, half of which are used.
    #[test]
    fn workers_that_wait_are_not_idle() {
        let found = found(
            "
name: idle-threads
run: {duration: 100s}
services:
  web:
    instances: 2
    workers: 40
    scheduling: processor_sharing
    cores: 4
    queue: {capacity: 100}
    endpoints: {page: [{compute: 20ms}, {call: back.get}]}
  back: {workers: 1000, endpoints: {get: [{compute: 1ms}]}}
workloads: {u: {target: web.page, arrivals: {deterministic: {rate: 200/s}}}}
faults: [{at: 20s, for: 40s, latency: {from: web, to: back, add: 999ms}}]
",
        );
        let workers = &found[0];
        assert_eq!((&*workers.0, workers.1), ("web", Resource::Workers));
        // 40 of 100 s; they fill within half a second.
        assert!((workers.2 - 0.4).abs() < 0.02, "{found:?}");
        assert!((20.0..21.5).contains(&workers.3), "{found:?}");
        // A hundred more a second than are served, and room for 200: full after some two seconds.
        assert!(
            found[1..].iter().any(|e| e.1 == Resource::Queue),
            "{found:?}"
        );
    }

    #[test]
    fn cores_and_connections_have_their_names() {
        let steady = |service: &str, steps: &str| {
            format!(
                "
name: one
run: {{duration: 10s}}
policies: {{pool: [{{bulkhead: {{max_concurrent: 2, queue: 1000000}}}}]}}
services:
  app: {{{service}, endpoints: {{get: [{steps}]}}}}
  db: {{workers: 99, endpoints: {{get: [{{compute: 10ms}}]}}}}
workloads: {{users: {{target: app.get, arrivals: {{deterministic: {{rate: 300/s}}}}}}}}
"
            )
        };
        let cores = "workers: 99, scheduling: processor_sharing, cores: 2";
        let cores = found(&steady(cores, "{compute: 10ms}"));
        assert_eq!(cores.len(), 1, "{cores:?}");
        assert_eq!((&*cores[0].0, cores[0].1), ("app", Resource::Cores));
        // 200 calls a second have a connection, 300 want one.
        let pool = found(&steady("workers: 100000", "{call: db.get, policy: pool}"));
        assert_eq!(pool.len(), 1, "{pool:?}");
        assert_eq!((&*pool[0].0, pool[0].1), ("app", Resource::Connections));
        assert!(pool[0].2 > 0.95 && pool[0].3 < 0.5, "{pool:?}");
        let enough = found(&steady("workers: 9", "{compute: 10ms}"));
        assert_eq!(enough, []);
    }

    /// Two of three instances are down: the last one works all the time, and has too little.
    #[test]
    fn only_instances_that_are_up_have_workers() {
        let found = found(
            "
name: crash
run: {duration: 100s}
services: {s: {instances: 3, discovery: {health_check: {interval: 500ms, timeout: 100ms, unhealthy: 1}}, endpoints: {e: [{compute: 10ms}]}}}
workloads: {u: {target: s.e, arrivals: {deterministic: {rate: 150/s}}}}
faults:
  - {at: 50s, for: 50s, crash: {instance: s-1}}
  - {at: 50s, for: 50s, crash: {instance: s-2}}
",
        );
        assert_eq!(found.len(), 1, "{found:?}");
        assert_eq!((&*found[0].0, found[0].1), ("s", Resource::Workers));
        assert!((50.0..53.0).contains(&found[0].3), "{found:?}");
    }
}
