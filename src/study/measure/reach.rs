//! The endpoints and pools that a request can reach: through calls, queues and transactions, in any version and configuration.

use model::{Caller, Model, ServiceId, Step, Target, calls_behind};
use sorted::SortedSet;
use std::collections::{BTreeMap, BTreeSet};

/// What some requests can reach.
pub struct Reach {
    endpoints: SortedSet<Target>,
    /// Each by its service and its number there.
    pub(crate) pools: SortedSet<(ServiceId, usize)>,
}

impl Reach {
    pub fn of_workload(model: &Model, workload: usize) -> Self {
        let calls = calls_behind(model, [Caller::Workload(workload)]);
        Self::of(model, calls.iter().map(|call| call.target).collect())
    }

    fn of_consumers(model: &Model, consumers: &[Target]) -> Self {
        let calls = calls_behind(model, consumers.iter().copied().map(Caller::Endpoint));
        let called = calls.iter().map(|call| &call.target);
        Self::of(model, called.chain(consumers).copied().collect())
    }

    fn of(model: &Model, endpoints: SortedSet<Target>) -> Self {
        let pools = SortedSet::from_iter(endpoints.iter().flat_map(|&target| {
            let steps = model.steps_in_any_version(target);
            let all = 0..model.services[target.service].pools.len();
            let held = all.filter(move |pool| Step::holds(steps.clone(), *pool));
            held.map(move |pool| (target.service, pool))
        }));
        Self { endpoints, pools }
    }

    pub fn has_service(&self, service: ServiceId) -> bool {
        self.endpoints.iter().any(|own| own.service == service)
    }

    fn names(&self, model: &Model) -> BTreeSet<String> {
        let endpoints = self.endpoints.iter().map(|own| model.target_name(*own));
        let pools = self.pools.iter().map(|&(service, pool)| {
            let service = &model.services[service];
            format!("{}.pools.{}", service.name, service.pools[pool].name)
        });
        endpoints.chain(pools).collect()
    }
}

/// See [`record::Series::reached`].
pub(crate) fn reached(model: &Model) -> BTreeMap<String, BTreeSet<String>> {
    if model.workloads.len() + model.queues.len() < 2 {
        return BTreeMap::new();
    }
    let workloads = model.workloads.iter().enumerate();
    let workloads = workloads.map(|(at, it)| (it.name.clone(), Reach::of_workload(model, at)));
    let queues = model.queues.iter().map(|it| {
        let reach = Reach::of_consumers(model, &it.consumers);
        (format!("queues.{}", it.name), reach)
    });
    let all = workloads.chain(queues);
    all.map(|(name, it)| (name, it.names(model))).collect()
}
