//! The rate of requests at every endpoint: the workloads' rates, followed along the calls, limited by the
//! capacity of services, rate limits and bulkheads. Faults, timeouts and open breakers are ignored.

use super::answer::{Answer, Answers, through};
use super::graph::{CallSite, Caller, Graph};
use super::layers::{max_concurrent_calls, rate_limit, sustained_rate};
use crate::types::{Scheduling, Source, Target};
use clock::Duration;
use policy::config::{AdmissionLayer, LayerConfig, Scope};
use sorted::Order;
use std::cmp::Reverse;

/// A higher rate per second counts as infinite.
const MAX: f64 = 1e18;
/// So many limits behind each other are followed.
const MAX_LIMITS_IN_A_ROW: usize = 3;

/// The rates at every endpoint and call, and the load on every service.
pub struct Flow {
    /// By endpoint: requests a second.
    pub rates: Vec<f64>,
    /// By call: attempts a second.
    pub(super) carried: Vec<f64>,
    /// By service: its utilization if it accepted all requests.
    pub utilization: Vec<Utilization>,
    /// By service: the rate that its admission accepts at most.
    limits: Vec<f64>,
    /// The calls, grouped by the policy state that they share.
    pub(super) channels: Vec<Channel>,
}

/// The load on a service as a share of its capacity; above 1 it is overloaded.
#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub struct Utilization {
    pub(super) workers: f64,
    /// For `processor_sharing`.
    pub(super) cores: f64,
}

impl Utilization {
    pub fn most(self) -> f64 {
        self.workers.max(self.cores)
    }
}

/// Calls from one caller to one service with one policy, which has one state for all of them.
pub(super) struct Channel {
    pub(super) sites: Vec<usize>,
    /// By layer: the rate of calls that reach it.
    pub(super) entering: Vec<f64>,
    /// The share of calls that its limits let pass.
    passed: f64,
    /// By layer and site: how often the layer runs the call, and its mean time in nanoseconds.
    layers: Vec<Vec<(f64, f64)>>,
}

impl Flow {
    pub fn new(graph: &Graph<'_>, answers: &Answers) -> Self {
        let mut admitted = vec![1.0; graph.sites.len()];
        let mut flow = Self::with_visits(graph, answers, &answers.visits(graph));
        // A request that a limit rejects does not come to its later steps, and so not to their limits.
        for _ in 0..MAX_LIMITS_IN_A_ROW {
            let now = flow.admitted(graph);
            if now == admitted {
                break;
            }
            admitted = now;
            let visits = answers.behind_limits(graph, &admitted).visits(graph);
            flow = Self::with_visits(graph, answers, &visits);
        }
        flow
    }

    /// By site: the share of its attempts that pass the limits of its policy and of its callee.
    fn admitted(&self, graph: &Graph<'_>) -> Vec<f64> {
        let mut shares = vec![1.0; graph.sites.len()];
        for channel in &self.channels {
            let callee = graph.service_of(&graph.sites[channel.sites[0]]);
            let share = channel.passed * self.accepted(graph, callee);
            channel.sites.iter().for_each(|site| shares[*site] = share);
        }
        shares
    }

    fn with_visits(graph: &Graph<'_>, answers: &Answers, visits: &[f64]) -> Self {
        let demands: Vec<Utilization> = (0..graph.endpoints.len())
            .map(|endpoint| demand(graph, answers, endpoint))
            .collect();
        let mut flow = Self {
            rates: vec![0.0; graph.endpoints.len()],
            carried: vec![0.0; graph.sites.len()],
            utilization: vec![Utilization::default(); graph.model.services.len()],
            limits: (0..graph.model.services.len())
                .map(|service| limit(graph, service))
                .collect(),
            channels: channels(graph, answers),
        };
        let duration = graph.model.run.duration;
        let workloads = graph.model.workloads.iter();
        let given: Vec<f64> = workloads
            .map(|workload| peak_offered_rate(&workload.source, duration).unwrap_or(0.0))
            .collect();
        // The share of requests that an overloaded service can handle. Each round goes halfway to the new
        // value, because a cycle of calls could oscillate.
        let mut served = vec![1.0; graph.model.services.len()];
        for _ in 0..graph.rounds() {
            let mut moved = false;
            for channel in &mut flow.channels {
                let service = graph.calling_service(&graph.sites[channel.sites[0]]);
                let passed = service.map_or(1.0, |service| {
                    let endpoints = graph.endpoints_of(service);
                    let accepted = accepted(flow.limits[service], &flow.rates[endpoints]);
                    let now = accepted / (flow.utilization[service].most() * accepted).max(1.0);
                    served[service] = (served[service] + now) / 2.0;
                    served[service]
                });
                let offered = channel.sites.iter().map(|&site| {
                    let rate = match graph.sites[site].caller {
                        Caller::Workload(workload) => given[workload],
                        Caller::Endpoint(endpoint) => flow.rates[endpoint] * visits[site],
                    };
                    (rate * passed).clamp(0.0, MAX)
                });
                let offered = offered.collect();
                let through = channel.follow(graph, offered);
                for (&site, rate) in channel.sites.iter().zip(through) {
                    let change = rate - flow.carried[site];
                    moved |= change.abs() > 1e-9 * rate.max(1e-9);
                    flow.carried[site] = rate;
                    let target = graph.sites[site].target;
                    let service = graph.service_of(&graph.sites[site]);
                    flow.rates[target] = (flow.rates[target] + change).max(0.0);
                    let (sum, per) = (&mut flow.utilization[service], demands[target]);
                    sum.workers = (sum.workers + change * per.workers).max(0.0);
                    sum.cores = (sum.cores + change * per.cores).max(0.0);
                }
            }
            if !moved {
                break;
            }
        }
        flow
    }

    /// The rate of requests to a service.
    pub(super) fn to_service(&self, graph: &Graph<'_>, service: usize) -> f64 {
        self.rates[graph.endpoints_of(service)].iter().sum()
    }

    /// The share of its requests that a service's admission accepts.
    pub(super) fn accepted(&self, graph: &Graph<'_>, service: usize) -> f64 {
        accepted(
            self.limits[service],
            &self.rates[graph.endpoints_of(service)],
        )
    }
}

/// The share of these rates that a limit accepts.
fn accepted(limit: f64, rates: &[f64]) -> f64 {
    if limit.is_infinite() {
        return 1.0;
    }
    (limit / rates.iter().sum::<f64>().max(1e-9)).min(1.0)
}

/// The rate that the admission of all instances of a service accepts at most.
fn limit(graph: &Graph<'_>, number: usize) -> f64 {
    let service = &graph.model.services[number];
    let limits = service
        .admission
        .layers
        .iter()
        .enumerate()
        .map(|(at, layer)| match layer {
            AdmissionLayer::RateLimit { algorithm, keys } => {
                let key_count = keys.map_or(1, |keys| keys.min(graph.keys()));
                sustained_rate(*algorithm) / graph.model.mean_admission_cost(number, at)
                    * f64::from(key_count)
                    * f64::from(service.instances)
            }
            _ => f64::INFINITY,
        });
    limits.fold(f64::INFINITY, f64::min)
}

impl Channel {
    /// The rates behind the policy, by site; also sets those that reach each layer.
    fn follow(&mut self, graph: &Graph<'_>, mut rates: Vec<f64>) -> Vec<f64> {
        let site = &graph.sites[self.sites[0]];
        let service = graph.service_of(site);
        let number = f64::from(graph.callers(site));
        let states = |scope| match scope {
            Scope::Service => number,
            Scope::Instance => number * f64::from(graph.model.services[service].instances),
        };
        self.passed = 1.0;
        for (index, layer) in graph.layers(site).iter().enumerate() {
            let runs = &self.layers[index];
            let sum: f64 = rates.iter().sum();
            self.entering[index] = sum;
            let scope = match layer {
                LayerConfig::Bulkhead(bulkhead) => bulkhead.scope,
                LayerConfig::ConcurrencyLimit(limit) => limit.scope,
                _ => Scope::Service,
            };
            let most = if let Some(limit) = rate_limit(layer) {
                let key_count = limit.keys.map_or(1, |keys| keys.min(graph.keys()));
                Some(
                    sustained_rate(limit.algorithm) / graph.model.mean_cost(limit.cost)
                        * states(limit.scope)
                        * f64::from(key_count),
                )
            } else if let Some(slots) = max_concurrent_calls(layer) {
                // Little's law: the number of concurrent calls is rate × time.
                let busy: f64 = rates
                    .iter()
                    .zip(runs)
                    .map(|(rate, (_, time))| rate * time / 1e9)
                    .sum();
                let slots = f64::from(slots) * states(scope);
                (busy > slots).then(|| sum * slots / busy)
            } else {
                None
            };
            let share = most.map_or(1.0, |most| if sum > most { most / sum } else { 1.0 });
            self.passed *= share;
            for (rate, (runs, _)) in rates.iter_mut().zip(runs) {
                *rate = (*rate * share * runs).min(MAX);
            }
        }
        rates
    }
}

/// The peak rate of a workload within the run; `None` if it depends on the answers (closed workloads), or if
/// all requests arrive at one instant.
pub fn peak_offered_rate(source: &Source, duration: Duration) -> Option<f64> {
    match source {
        Source::Poisson(profile) | Source::Deterministic(profile) => {
            let begun = profile
                .0
                .iter()
                .filter(|segment| segment.at.as_nanos() < duration.as_nanos());
            Some(begun.map(|segment| segment.rate).fold(0.0, f64::max))
        }
        Source::Renewal(gaps) => Some(1e9 / gaps.mean_ns()),
        Source::Mmpp(states) => {
            let holds: Vec<f64> = states.iter().map(|state| state.hold.typical_ns()).collect();
            let whole: f64 = holds.iter().sum();
            Some(
                states
                    .iter()
                    .zip(holds)
                    .map(|(state, hold)| state.rate * hold / whole)
                    .sum(),
            )
        }
        Source::Times(times) => {
            let (first, last) = (times.first()?, times.last()?);
            let span = last.since(*first).as_secs_f64();
            (span > 0.0).then(|| (times.len() - 1) as f64 / span)
        }
        Source::Batch { size, every, .. } => {
            every.map(|every| f64::from(*size) / every.as_secs_f64())
        }
        Source::Closed { .. } => None,
    }
}

/// The utilization of a service by one request a second to an endpoint.
pub(super) fn demand(graph: &Graph<'_>, answers: &Answers, endpoint: usize) -> Utilization {
    let node = &graph.endpoints[endpoint];
    let Target { service, .. } = node.target;
    let service = &graph.model.services[service];
    let answer = answers.of[endpoint];
    let instances = f64::from(service.max_serving());
    let share = |time: f64, slots: f64| (time / 1e9 / (instances * slots)).min(MAX);
    let all_workers = f64::from(service.workers);
    // A blocking handler holds its worker until it answers, an async one only while it computes. With shared
    // cores, that time depends on the number of requests.
    let workers = match (node.blocking, service.server.scheduling) {
        (true, _) => share(answer.held, all_workers),
        (false, Scheduling::Fcfs) => share(service.least_work(answer.work), all_workers),
        (false, Scheduling::ProcessorSharing { .. }) => 0.0,
    };
    let cores = match service.server.scheduling {
        Scheduling::Fcfs => 0.0,
        Scheduling::ProcessorSharing { cores } => share(answer.work, cores),
    };
    Utilization { workers, cores }
}

/// All channels, callers before callees where calls form no cycle.
fn channels(graph: &Graph<'_>, answers: &Answers) -> Vec<Channel> {
    let key = |site: &CallSite| {
        let (kind, caller) = match site.caller {
            Caller::Workload(workload) => (0, workload),
            Caller::Endpoint(endpoint) => (1, graph.endpoints[endpoint].target.service),
        };
        let policy = site.policy.map_or(0, |policy| policy + 1);
        [kind, caller, graph.service_of(site), policy]
    };
    let mut channels = graph.grouped((0..graph.sites.len()).collect(), &key);
    // A channel comes after the last of its callers.
    channels.order_by_cached_key(|sites| {
        let positions = sites.iter().map(|&site| match graph.sites[site].caller {
            Caller::Workload(_) => usize::MAX,
            Caller::Endpoint(endpoint) => graph.position[endpoint],
        });
        Reverse(positions.min())
    });
    channels
        .into_iter()
        .map(|sites| {
            let layers = graph.layers(&graph.sites[sites[0]]);
            let mut seen = vec![Vec::with_capacity(sites.len()); layers.len()];
            for &site in &sites {
                let mut record =
                    |layer: usize, inside: Answer, runs| seen[layer].push((runs, inside.typical));
                through(
                    graph,
                    &graph.sites[site],
                    answers.attempt[site],
                    &mut record,
                );
            }
            Channel {
                passed: 1.0,
                entering: vec![0.0; layers.len()],
                layers: seen,
                sites,
            }
        })
        .collect()
}
