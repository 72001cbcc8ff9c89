//! The load of the hottest key, which hashing sends to one instance, and an `exclusive` queue to one partition.
//!
//! Workloads share their keys, and the first one is the most frequent in each of them.

use super::answer::Answers;
use super::flow::{Flow, Utilization, demand};
use super::format::{at_least, figure, rate};
use super::graph::{CallSite, Graph};
use super::layers::{rate_limit, sustained_rate};
use super::rules;
use super::warnings::Warnings;
use crate::types::{Keys, Service};
use policy::config::{AdmissionLayer, BalancerConfig};

/// The terms of Zipf's sum that are added one by one; the rest is an integral.
const TERMS: u32 = 1_000;

/// The requests with the hottest key.
pub(super) struct HotKey {
    /// By endpoint: those that arrive per second.
    pub(super) rates: Vec<f64>,
}

impl HotKey {
    pub(super) fn new(graph: &Graph<'_>, flow: &Flow) -> Self {
        let mut rates = vec![0.0; graph.endpoints.len()];
        for (at, workload) in graph.model.workloads.iter().enumerate() {
            let site = &graph.sites[at];
            let own = flow.carried[at] * workload.keys.map_or(0.0, hottest_share);
            rates[site.target] += own.min(allowed_by_policy(graph, site));
        }
        // Callers first. What comes back in a cycle is left out.
        for &endpoint in graph.order.iter().rev() {
            let node = &graph.endpoints[endpoint];
            let most = admitted(graph, node.target.service);
            let share = rates[endpoint].min(most) / flow.rates[endpoint].max(1e-9);
            for at in node.sites.clone() {
                let site = &graph.sites[at];
                if !graph.leads_back(endpoint, site) {
                    let own = flow.carried[at] * share.min(1.0);
                    rates[site.target] += own.min(allowed_by_policy(graph, site));
                }
            }
        }
        Self { rates }
    }

    /// The utilization of one instance by the hottest key alone; `None` unless a balancer sends it all to one.
    pub(super) fn utilization(
        &self,
        graph: &Graph<'_>,
        answers: &Answers,
        service: usize,
    ) -> Option<f64> {
        let it = &graph.model.services[service];
        // Messages do not pass the balancer.
        let mut consumers = graph.model.queues.iter().flat_map(|queue| &queue.consumers);
        if !hashes(it) || it.max_replicas() == 1 || consumers.any(|one| one.service == service) {
            return None;
        }
        let mut sum = Utilization::default();
        for endpoint in graph.endpoints_of(service) {
            let each = demand(graph, answers, endpoint);
            sum.workers += self.rates[endpoint] * each.workers;
            sum.cores += self.rates[endpoint] * each.cores;
        }
        let accepted =
            (admitted(graph, service) / self.to_service(graph, service).max(1e-9)).min(1.0);
        Some(sum.most() * accepted * f64::from(it.max_replicas()))
    }

    fn to_service(&self, graph: &Graph<'_>, service: usize) -> f64 {
        self.rates[graph.endpoints_of(service)].iter().sum()
    }
}

fn hashes(service: &Service) -> bool {
    matches!(
        service.balancing.balancer,
        BalancerConfig::ConsistentHash { .. } | BalancerConfig::Maglev { .. }
    )
}

/// The share of the most frequent key: 1 ÷ Σ k^-zipf.
pub fn hottest_share(keys: Keys) -> f64 {
    let weight = |k: f64| libm::pow(k, -keys.zipf);
    let head: f64 = (1..=keys.count.min(TERMS)).map(|k| weight(k.into())).sum();
    let [from, to] = [TERMS, keys.count.max(TERMS)].map(|k| f64::from(k) + 0.5);
    let tail = if (keys.zipf - 1.0).abs() < 1e-9 {
        libm::log(to / from)
    } else {
        (to * weight(to) - from * weight(from)) / (1.0 - keys.zipf)
    };
    1.0 / (head + tail)
}

/// The most requests a second with one key that the rate limits of a call let through.
fn allowed_by_policy(graph: &Graph<'_>, site: &CallSite) -> f64 {
    let rates = graph.layers(site).iter().filter_map(|layer| {
        let limit = rate_limit(layer).filter(|limit| limit.keys.is_some())?;
        Some(sustained_rate(limit.algorithm) / graph.model.mean_cost(limit.cost))
    });
    rates.fold(f64::INFINITY, f64::min) * f64::from(graph.callers(site))
}

/// The same for the admission of a service.
fn admitted(graph: &Graph<'_>, number: usize) -> f64 {
    let service = &graph.model.services[number];
    let rates = service
        .admission
        .layers
        .iter()
        .enumerate()
        .map(|(at, layer)| match layer {
            AdmissionLayer::RateLimit { algorithm, .. } => {
                sustained_rate(*algorithm) / graph.model.mean_admission_cost(number, at)
            }
            _ => f64::INFINITY,
        });
    let instances = if hashes(service) {
        1
    } else {
        service.instances
    };
    rates.fold(f64::INFINITY, f64::min) * f64::from(instances)
}

/// `the hottest key has 64 % of the messages, 320/s`.
pub(super) fn words(hot: f64, all: f64, what: &str) -> String {
    let (share, hot) = (figure(100.0 * hot / all), rate(hot));
    format!("the hottest key has {share} % of the {what}, {hot}")
}

/// Warns of services of which one instance is overloaded, however many there are.
pub(super) fn check(
    graph: &Graph<'_>,
    answers: &Answers,
    flow: &Flow,
    hot_key: &HotKey,
    out: &mut Warnings<'_>,
) {
    for (number, service) in graph.model.services.iter().enumerate() {
        let Some(utilization) = hot_key
            .utilization(graph, answers, number)
            .filter(|it| *it > 1.0 + 1e-9)
        else {
            continue;
        };
        let words = words(
            hot_key.to_service(graph, number),
            flow.to_service(graph, number),
            "requests",
        );
        let message = format!(
            "{words}, and they all go to one instance: its utilization is at least {}, however many instances there are",
            at_least(utilization)
        );
        let path = format!("services.{}.balancer", service.name);
        out.warn(&rules::HOT_INSTANCE, &path, message, None);
    }
}
