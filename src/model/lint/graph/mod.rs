//! A model as a graph of endpoints and calls, with the times of its steps as plain numbers. All rules compute on
//! it.

mod steps;

use crate::types::calls::{self, CallKind, sites_of};
use crate::types::holding::with_wider_holds;
use crate::types::{Distribution, Model, Source, Target, Threading};
use policy::config::{LayerConfig, Span};
use sorted::Order;
use std::ops::Range;

/// Endpoints, and the calls between them.
pub struct Graph<'m> {
    pub(super) model: &'m Model,
    /// The share of hits in caches of keys, which depends on earlier requests; and whether there is such a cache.
    hits: f64,
    pub(super) has_cache: bool,
    /// The endpoints of all services, one service after the other.
    pub(super) endpoints: Vec<Handler>,
    /// The calls: first those of the workloads, then those of the endpoints, in their order.
    pub(super) sites: Vec<CallSite>,
    /// The queue and the site of each call that delivers a message.
    pub(super) deliveries: Vec<(usize, usize)>,
    /// All endpoints, callees before callers where calls form no cycle.
    pub(super) order: Vec<usize>,
    /// By endpoint: its index in `order`.
    pub(super) position: Vec<usize>,
    /// The number of endpoints and steps: the cost of one round over all.
    pub(super) size: usize,
    /// By service: its first endpoint.
    first: Vec<usize>,
    /// While steps are reduced: the site of their next call.
    next_site: usize,
    /// The typical times of the distributions that policies draw from.
    spans: Vec<f64>,
}

/// An endpoint.
pub(super) struct Handler {
    pub(super) target: Target,
    pub(super) blocking: bool,
    pub(super) ops: Vec<Op>,
    /// Its calls.
    pub(super) sites: Range<usize>,
}

/// A call: by a step, or by a workload.
pub(super) struct CallSite {
    pub(super) caller: Caller,
    /// The path of its key in the model.
    pub(super) path: String,
    /// Index into [`Graph::endpoints`].
    pub(super) target: usize,
    pub(super) policy: Option<usize>,
    /// Whether its failure does not fail the caller.
    pub(super) optional: bool,
    pub(super) kind: CallKind,
}

/// The caller of a call.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) enum Caller {
    /// The clients of a workload.
    Workload(usize),
    /// A handler, by its index in [`Graph::endpoints`].
    Endpoint(usize),
}

/// A duration in nanoseconds.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(super) struct Time {
    /// The mean, which may be infinite.
    pub(super) mean: f64,
    /// The mean, or the median if there is no finite mean.
    pub(super) typical: f64,
    /// The minimum.
    pub(super) least: f64,
}

impl Time {
    pub(super) const ZERO: Self = Self {
        mean: 0.0,
        typical: 0.0,
        least: 0.0,
    };

    pub(super) fn new(distribution: &Distribution) -> Self {
        Self {
            mean: distribution.mean_ns(),
            typical: distribution.typical_ns(),
            least: distribution.min_ns(),
        }
    }
}

/// A step.
pub(super) enum Op {
    Compute(Time),
    Wait(Time),
    /// Index into [`Graph::sites`].
    Call(usize),
    /// A call without waiting for its answer.
    Async(usize),
    Parallel {
        branches: Vec<Vec<Op>>,
        require: usize,
    },
    /// With their probabilities.
    Choose(Vec<(f64, Vec<Op>)>),
    Repeat {
        times: u32,
        ops: Vec<Op>,
    },
    /// With a connection of this pool of the service.
    Hold {
        pool: usize,
        ops: Vec<Op>,
    },
    /// With a time limit in nanoseconds, and what follows a failure.
    Try {
        ops: Vec<Op>,
        timeout: f64,
        fallback: Vec<Op>,
    },
    Sequence(Vec<Op>),
    Fail(f64),
}

impl<'m> Graph<'m> {
    /// Applies rules to the graph of a model with empty caches. As in a run, a read at the owner of a store is a call.
    pub(super) fn apply<T>(model: &Model, rules: impl FnOnce(&Graph<'_>) -> T) -> T {
        rules(&Graph::with_hits(&model.with_reads_as_calls(), 0.0))
    }

    /// The graph of a model whose reads have already become calls.
    pub fn with_hits(model: &'m Model, hits: f64) -> Self {
        let mut first = Vec::with_capacity(model.services.len());
        let mut count = 0;
        for service in &model.services {
            first.push(count);
            count += service.endpoints.len();
        }
        let mut graph = Self {
            model,
            hits,
            has_cache: false,
            endpoints: Vec::with_capacity(count),
            sites: Vec::new(),
            order: Vec::new(),
            position: Vec::new(),
            size: count,
            deliveries: Vec::new(),
            first,
            next_site: 0,
            spans: model
                .policy_spans
                .iter()
                .map(Distribution::typical_ns)
                .collect(),
        };
        for index in 0..model.workloads.len() {
            graph.add_sites(calls::Caller::Workload(index), Caller::Workload(index));
        }
        for (number, service) in model.services.iter().enumerate() {
            for index in 0..service.endpoints.len() {
                let target = Target {
                    service: number,
                    endpoint: index,
                };
                let caller = Caller::Endpoint(graph.endpoints.len());
                let sites = graph.add_sites(calls::Caller::Endpoint(target), caller);
                graph.next_site = sites.start;
                let steps = with_wider_holds(model.steps(target), &model.services[number].pools);
                let ops = graph.ops(&steps);
                debug_assert_eq!(graph.next_site, sites.end);
                graph.endpoints.push(Handler {
                    target,
                    blocking: service.threading == Threading::Blocking,
                    ops,
                    sites,
                });
            }
        }
        graph.sort();
        graph
    }

    /// Adds the calls of a caller. Fallbacks and dead letters carry no load while all goes well, and are left out.
    fn add_sites(&mut self, of: calls::Caller, caller: Caller) -> Range<usize> {
        let first = self.sites.len();
        for call in sites_of(self.model, None, of, None) {
            match call.kind {
                CallKind::Fallback | CallKind::DeadLetter(_) => continue,
                CallKind::Delivery(queue) => self.deliveries.push((queue, self.sites.len())),
                _ => {}
            }
            self.sites.push(CallSite {
                caller,
                path: call.path,
                target: self.endpoint(call.target),
                policy: call.policy,
                optional: call.is_optional,
                kind: call.kind,
            });
        }
        first..self.sites.len()
    }

    /// The index of an endpoint.
    pub(super) fn endpoint(&self, target: Target) -> usize {
        self.first[target.service] + target.endpoint
    }

    /// The indices of a service's endpoints.
    pub(super) fn endpoints_of(&self, service: usize) -> Range<usize> {
        let first = self.first[service];
        first..first + self.model.services[service].endpoints.len()
    }

    /// `service.endpoint`.
    pub(super) fn name(&self, endpoint: usize) -> String {
        self.model.target_name(self.endpoints[endpoint].target)
    }

    /// Whether the file has an endpoint. The others stand for reads of stores.
    pub(super) fn is_written(&self, endpoint: usize) -> bool {
        let target = self.endpoints[endpoint].target;
        self.model.services[target.service].endpoints[target.endpoint].is_written
    }

    /// `service.endpoint`, or the workload's name.
    pub(super) fn caller_name(&self, caller: Caller) -> String {
        match caller {
            Caller::Workload(workload) => self.model.workloads[workload].name.clone(),
            Caller::Endpoint(endpoint) => self.name(endpoint),
        }
    }

    /// The service that makes a call; `None` for a workload.
    pub(super) fn calling_service(&self, site: &CallSite) -> Option<usize> {
        match site.caller {
            Caller::Workload(_) => None,
            Caller::Endpoint(endpoint) => Some(self.endpoints[endpoint].target.service),
        }
    }

    /// The number of callers with a policy state of their own; the clients of a workload share one.
    pub(super) fn callers(&self, site: &CallSite) -> u32 {
        let service = self.calling_service(site);
        service.map_or(1, |service| self.model.services[service].instances)
    }

    /// The service that a call goes to.
    pub(super) fn service_of(&self, site: &CallSite) -> usize {
        self.endpoints[site.target].target.service
    }

    /// The most instances that a call can go to.
    pub(super) fn instances_called(&self, site: &CallSite) -> u32 {
        self.model.services[self.service_of(site)].max_replicas()
    }

    /// The layers around a call, outermost first.
    pub(super) fn layers(&self, site: &CallSite) -> &'m [LayerConfig] {
        self.model.layers(site.policy)
    }

    /// A duration in nanoseconds; the mean if it is random.
    pub(super) fn span(&self, span: Span) -> f64 {
        match span {
            Span::Constant(duration) => duration.as_nanos() as f64,
            Span::Sampled(index) => self.spans[index as usize],
        }
    }

    /// The largest number of keys of a workload; 1 if none has keys.
    pub(super) fn keys(&self) -> u32 {
        let keys = self.model.workloads.iter().filter_map(|w| w.keys);
        keys.map(|keys| keys.count).max().unwrap_or(1)
    }

    /// Whether a call leads back in a cycle, to an endpoint that comes later in `order`.
    pub(super) fn leads_back(&self, caller: usize, site: &CallSite) -> bool {
        self.position[site.target] >= self.position[caller]
    }

    /// The maximum number of rounds over all endpoints. It limits the work, and leaves a small model enough rounds
    /// for cycles that rarely end.
    pub(super) fn rounds(&self) -> usize {
        const MAX_OPS: usize = 10_000_000;
        (MAX_OPS / self.size.max(1)).clamp(3, 100_000)
    }

    /// By endpoint: whether it gets requests from a workload that `starts` accepts.
    pub(super) fn reached(&self, starts: &dyn Fn(&Source) -> bool) -> Vec<bool> {
        let mut targets = Vec::new();
        for (site, workload) in self.sites.iter().zip(&self.model.workloads) {
            if starts(&workload.source) {
                targets.push(site.target);
            }
        }
        let mut reached = vec![false; self.endpoints.len()];
        self.spread(targets, &mut reached);
        reached
    }

    /// Marks these endpoints as reached, and all that they call.
    pub(super) fn spread(&self, mut endpoints: Vec<usize>, reached: &mut [bool]) {
        while let Some(endpoint) = endpoints.pop() {
            if !std::mem::replace(&mut reached[endpoint], true) {
                let sites = self.endpoints[endpoint].sites.clone();
                endpoints.extend(self.sites[sites].iter().map(|site| site.target));
            }
        }
    }

    /// These calls in groups with the same key, in the order of keys.
    pub(super) fn grouped(
        &self,
        mut sites: Vec<usize>,
        key: &dyn Fn(&CallSite) -> [usize; 4],
    ) -> Vec<Vec<usize>> {
        let key = |site: &usize| key(&self.sites[*site]);
        sites.order_by_cached_key(key);
        let groups = sites.chunk_by(|a, b| key(a) == key(b));
        groups.map(<[usize]>::to_vec).collect()
    }

    /// Sorts the endpoints depth first, without recursion: chains of calls may be long.
    fn sort(&mut self) {
        let count = self.endpoints.len();
        let mut seen = vec![false; count];
        let mut stack: Vec<(usize, usize)> = Vec::new();
        self.position = vec![0; count];
        for start in 0..count {
            if !std::mem::replace(&mut seen[start], true) {
                stack.push((start, self.endpoints[start].sites.start));
            }
            while let Some((endpoint, site)) = stack.last_mut() {
                if *site == self.endpoints[*endpoint].sites.end {
                    self.position[*endpoint] = self.order.len();
                    self.order.push(*endpoint);
                    stack.pop();
                    continue;
                }
                let target = self.sites[*site].target;
                *site += 1;
                if !std::mem::replace(&mut seen[target], true) {
                    stack.push((target, self.endpoints[target].sites.start));
                }
            }
        }
    }
}
