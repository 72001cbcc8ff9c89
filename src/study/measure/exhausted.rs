//! Which resources a run exhausted: cores, CPU quotas, workers, connections, room in queues.
//!
//! A resource is exhausted if nearly all of it is in use in several consecutive windows. A single window may be
//! chance. The record of a run judges the windows of all replications together; a metric judges those of one.

use crate::figures::ModelParts;
use crate::figures::bulkhead::Slots;
use crate::figures::service::{ServiceTotals, usable_cores};
use crate::schedule::Schedule;
use crate::windows::Windows;
use model::Scheduling;
use record::{Exhausted, Resource, edge};
use sorted::{Order, SortedMap};

/// The utilization from which a service or a node is called saturated, in every result. A single server then makes
/// requests wait nine times as long as it serves them.
pub const SATURATED: f64 = 0.9;
/// The utilization from which queueing can break an SLO: a single server makes requests wait over twice as long as it serves them.
pub const QUEUEING: f64 = 0.7;

/// The share in use from which a resource counts as exhausted. It is below 1 because the instances of a service do
/// not fill up at the same time.
pub const NEARLY_ALL: f64 = 0.95;

/// What has a resource, by its position among its kind.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) enum Owner {
    Service(usize),
    /// The bulkheads of an edge.
    Bulkhead(usize),
    Pool(usize),
    Node(usize),
}

/// The resources that were exhausted after the warm-up. Where both workers and cores are, only the cores count, as they
/// are the cause.
#[derive(Clone, PartialEq, Debug)]
pub struct Exhaustion(SortedMap<(Owner, Resource), Exhausted>);

impl Exhaustion {
    pub fn of(parts: &ModelParts<'_>, windows: &Windows, schedule: &Schedule) -> Self {
        let window_s = schedule.window.as_secs_f64();
        let first = (schedule.warmup_end.as_secs_f64() / window_s).ceil() as usize;
        let mut finder = Finder {
            parts,
            windows,
            window_s,
            first,
            found: SortedMap::new(),
        };
        for service in 0..parts.model.services.len() {
            finder.service(service);
            finder.quota(service);
        }
        finder.bulkheads();
        finder.pools();
        finder.nodes();
        Self(finder.found)
    }

    /// The share of the time in which a resource was exhausted.
    pub(crate) fn time(&self, owner: Owner, resource: Resource) -> f64 {
        self.0.get(&(owner, resource)).map_or(0.0, |e| e.time)
    }

    /// The exhausted resources of services, the longest exhausted first.
    pub fn list(&self) -> Vec<Exhausted> {
        let of_services = self
            .0
            .iter()
            .filter(|((owner, _), _)| !matches!(owner, Owner::Node(_)));
        let mut all = Vec::from_iter(of_services.map(|(_, it)| it.clone()));
        all.order_by(|a, b| {
            let [first, second] = [a, b].map(|it| (&it.service, it.resource, &it.call, &it.pool));
            b.time.total_cmp(&a.time).then(first.cmp(&second))
        });
        all
    }
}

/// How much of a resource was in use in a window, and how much there was; both × seconds.
type Usage = (f64, f64);

struct Finder<'a> {
    parts: &'a ModelParts<'a>,
    windows: &'a Windows,
    window_s: f64,
    /// The first window after the warm-up.
    first: usize,
    found: SortedMap<(Owner, Resource), Exhausted>,
}

impl Finder<'_> {
    fn service(&mut self, s: usize) {
        let (service, rows) = (&self.parts.model.services[s], &self.windows.services[s]);
        let model = self.parts.model;
        let cpu_share = model.services[s].server.cpu_share;
        let windows = self.windows;
        let mut consumers = model.queues.iter().flat_map(|queue| &queue.consumers);
        // A standby serves no calls, but it consumes messages.
        let has_idle_standbys = service.standby.is_some() && consumers.all(|it| it.service != s);
        let rows_and_serving = || {
            rows.iter().zip(&windows.covered).map(|(row, covered)| {
                let most = if has_idle_standbys { *covered } else { row.up };
                (row, row.up.min(most) as f64)
            })
        };
        let usage = |most: f64, used: fn(&ServiceTotals) -> u128| -> Vec<Usage> {
            let rows = rows_and_serving();
            Vec::from_iter(
                rows.map(|(row, serving)| (used(row) as f64 / 1e9, most * serving / 1e9)),
            )
        };
        let mut judge = |resource, usage: &[Usage]| {
            self.judge(Owner::Service(s), resource, &service.name, usage);
        };
        let growth = model.services[s].server.worker_growth;
        let of_workers = |used: fn(&ServiceTotals) -> u128| {
            Vec::from_iter(rows_and_serving().map(|(row, serving)| {
                let up = row.up as f64;
                let all = f64::from(service.workers) * up + row.added_workers();
                let of_standby = growth.map_or(all / up.max(1.0), |it| it.min.into());
                (
                    used(row) as f64 / 1e9,
                    (all - of_standby * (up - serving)) / 1e9,
                )
            }))
        };
        match service.server.scheduling {
            Scheduling::Fcfs => judge(Resource::Workers, &of_workers(|row| row.serving)),
            Scheduling::ProcessorSharing { cores: stated } => {
                let usable = usable_cores(model, s);
                let has_spare_cores = stated > usable;
                let mut cores = usage(usable, |row| row.serving.max(row.asked));
                // A core that the node does not give is not in use.
                for (cores, row) in cores.iter_mut().zip(rows) {
                    cores.0 -= row.core_wait as f64 / 1e9 / cpu_share;
                }
                // An instance that starts holds up to one worker, and is not among those that are up.
                let mut workers = of_workers(|row| row.held.saturating_sub(row.starting));
                // If the cores are the cause, the workers are not.
                for ((workers, cores), row) in workers.iter_mut().zip(&cores).zip(rows) {
                    let is_throttled = row.throttled as f64 > (1.0 - NEARLY_ALL) * row.up as f64;
                    if is_exhausted(*cores) && !has_spare_cores || is_throttled {
                        workers.0 = workers.0.min(workers.1 * NEARLY_ALL * 0.999);
                    }
                }
                judge(Resource::Workers, &workers);
                if service.server.quota.is_none() && !has_spare_cores {
                    judge(Resource::Cores, &cores);
                }
            }
        }
        let revisions = model.revisions.iter().filter(|it| it.service == s);
        let capacities = revisions.map(|it| &it.settings).chain([service]);
        if let Some(least @ 1..) = capacities.filter_map(|it| it.queue_capacity).min() {
            let mut queue = usage(least.into(), |row| row.queue);
            // More can wait after a push, in a batch, or with several tenants. Then it is only full if it refuses.
            for (queue, row) in queue.iter_mut().zip(rows) {
                let has_room = row.refused == 0 && queue.0 * NEARLY_ALL > queue.1;
                queue.0 = if has_room { 0.0 } else { queue.0.min(queue.1) };
            }
            judge(Resource::Queue, &queue);
        }
    }

    /// A quota is used up for parts of its periods; these times are measured.
    fn quota(&mut self, s: usize) {
        let service = &self.parts.model.services[s];
        let rows = self.windows.services[s].get(self.first..).unwrap_or(&[]);
        let Some(since) = rows.iter().position(|row| row.throttled > 0) else {
            return;
        };
        let sum = |of: fn(&ServiceTotals) -> u128| rows.iter().map(of).sum::<u128>() as f64;
        let (running, busy) = (sum(|row| row.up + row.starting), sum(|row| row.busy));
        let exhausted = Exhausted {
            service: service.name.clone(),
            resource: Resource::Quota,
            call: None,
            pool: None,
            time: sum(|row| row.throttled) / running,
            used: busy / (running * usable_cores(self.parts.model, s)),
            since_s: (self.first + since) as f64 * self.window_s,
        };
        self.found
            .insert((Owner::Service(s), Resource::Quota), exhausted);
    }

    fn bulkheads(&mut self) {
        let parts = self.parts;
        for (at, (name, slots)) in parts.edges.iter().zip(&parts.bulkheads).enumerate() {
            let Some(slots) = *slots else {
                continue;
            };
            let usage = self.slots(slots, |window| self.windows.edges[at][window].bulkheads);
            let (owner, caller) = (Owner::Bulkhead(at), edge::caller(name));
            if let Some(found) = self.judge(owner, Resource::Connections, caller, &usage) {
                found.call = Some(name.clone());
            }
        }
    }

    fn pools(&mut self) {
        let model = self.parts.model;
        for (at, ((s, pool), slots)) in model.pools().zip(Slots::of_pools(model)).enumerate() {
            let usage = self.slots(slots, |window| self.windows.pools[at][window]);
            let (owner, service) = (Owner::Pool(at), &model.services[s].name);
            if let Some(found) = self.judge(owner, Resource::Connections, service, &usage) {
                found.pool = Some(pool.name.clone());
            }
        }
    }

    fn nodes(&mut self) {
        for (at, (&(zone, _), rows)) in self.parts.nodes.iter().zip(&self.windows.nodes).enumerate()
        {
            let cores = self.parts.model.zones[zone].node_size.cores.unwrap_or(0.0);
            let rows = rows.iter().zip(&self.windows.covered);
            let usage =
                rows.map(|(row, ns)| (row.totals.core_seconds().0, cores * *ns as f64 / 1e9));
            self.judge(Owner::Node(at), Resource::Cores, "", &Vec::from_iter(usage));
        }
    }

    /// `taken`: the slots in use in a window × nanoseconds.
    fn slots(&self, slots: Slots, taken: impl Fn(usize) -> u128) -> Vec<Usage> {
        let usage = self
            .windows
            .covered
            .iter()
            .enumerate()
            .map(|(at, covered)| {
                let seconds = *covered as f64 / 1e9;
                let share = slots.share_of_up(taken(at), seconds, |s| self.windows.services[s][at]);
                (share.unwrap_or(0.0) * seconds, seconds)
            });
        usage.collect()
    }

    /// Adds a resource of this service if it was ever exhausted after the warm-up, and returns its entry.
    fn judge(
        &mut self,
        owner: Owner,
        resource: Resource,
        service: &str,
        usage: &[Usage],
    ) -> Option<&mut Exhausted> {
        let usage = usage.get(self.first..)?;
        let (mut count, mut since, mut at) = (0, None, self.first);
        for row in usage.chunk_by(|a, b| is_exhausted(*a) == is_exhausted(*b)) {
            if is_exhausted(row[0]) && row.len() >= Exhausted::MIN_WINDOWS {
                count += row.len();
                since.get_or_insert(at);
            }
            at += row.len();
        }
        let since_s = since? as f64 * self.window_s;
        let sum = |of: fn(&Usage) -> f64| usage.iter().map(of).sum::<f64>();
        let exhausted = Exhausted {
            service: service.to_owned(),
            resource,
            call: None,
            pool: None,
            time: count as f64 / usage.len() as f64,
            // What is in use is there, too: the workers of an old primary, or removed ones that finish their requests.
            used: sum(|w| w.0) / sum(|w| w.1.max(w.0)),
            since_s,
        };
        Some(self.found.entry((owner, resource)).or_insert(exhausted))
    }
}

fn is_exhausted((used, there): Usage) -> bool {
    there > 0.0 && used >= there * NEARLY_ALL
}
