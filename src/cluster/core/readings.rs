//! Copies to the counters what would cost too much to report at every change: the load of single instances, and
//! concurrency limits. It is done when an observer [wants it](crate::Observer::wants_readings).

use crate::core::{Core, SlotId};
use crate::counters::Counters;
use crate::quota_meter::QuotaMeter;
use crate::readings::LimitOwner;
use clock::Instant;
use model::{Model, Sharing};
use std::collections::BTreeMap;

impl Core {
    /// Adds the instances, partitions and limits that are followed to the initial counters.
    pub(super) fn prepare_readings(&self, model: &Model, counters: &mut Counters) {
        for instance in self.instances.iter().filter(|one| one.meter.is_some()) {
            let service = &mut counters.services[instance.service as usize];
            service.by_instance.push(Default::default());
        }
        for (number, service) in counters.services.iter_mut().enumerate() {
            if let Some(quota) = model.services[number].server.quota {
                let idle = QuotaMeter::new(model.services[number].cores(), quota.period);
                service.quotas = vec![idle; model.slots(number) as usize];
            }
        }
        let partitions = model.queues.iter().map(|queue| match queue.sharing {
            Sharing::Exclusive { .. } => vec![Default::default(); queue.partitions as usize],
            Sharing::Competing => Vec::new(),
        });
        counters.partitions = partitions.collect();
        counters.limits = self.mean_limits();
        counters.nodes = model.limited_nodes().map(|_| Default::default()).collect();
    }

    /// Brings the readings in the counters up to date.
    #[cold]
    pub(crate) fn take_readings(&mut self, now: Instant) {
        self.read_nodes(now);
        let services = self.reporter.counters.services.iter_mut();
        for (service, &first) in services.zip(&self.first_instances) {
            for (load, local) in service.by_instance.iter_mut().zip(0..) {
                *load = self.instances[first + local].load();
            }
            for (meter, local) in service.quotas.iter_mut().zip(0..) {
                let cores = self.instances[first + local].sharing.as_mut();
                if let Some(own) = cores.and_then(|cores| cores.quota_meter()) {
                    *meter = *own;
                }
            }
        }
        if !self.reporter.counters.limits.is_empty() {
            let now = self.mean_limits();
            for (owner, limit) in &mut self.reporter.counters.limits {
                *limit = now.get(owner).copied().flatten();
            }
        }
    }

    /// The mean of each limit over the instances that are up.
    fn mean_limits(&self) -> BTreeMap<LimitOwner, Option<f64>> {
        let of_calls = self.channels.iter().filter_map(|channel| {
            let limit = channel.pipeline.concurrency_limit()?;
            let caller = self.peers[channel.peers].caller;
            let is_up = caller == SlotId::NONE || self.instances[caller].is_up();
            Some((LimitOwner::Call(channel.edge as usize), limit, is_up))
        });
        let of_services = self.instances.iter().filter_map(|instance| {
            let limit = instance.guard.as_ref()?.concurrency_limit()?;
            let owner = LimitOwner::Service(instance.service as usize);
            Some((owner, f64::from(limit), instance.has_started()))
        });
        let mut sums: BTreeMap<LimitOwner, (f64, f64)> = BTreeMap::new();
        for (owner, limit, is_up) in of_calls.chain(of_services) {
            let (sum, count) = sums.entry(owner).or_default();
            if is_up {
                (*sum, *count) = (*sum + limit, *count + 1.0);
            }
        }
        let mean = |(owner, (sum, count))| (owner, (count > 0.0).then(|| sum / count));
        sums.into_iter().map(mean).collect()
    }
}
