//! A call graph as a model file that a person can read and change.

use super::alibaba::{Graph, Kind, Node};
use sorted::Order;
use std::collections::BTreeMap;

/// Requests of users a second. Chosen: enough for every kind of request within a run, and little for one machine.
const RATE: f64 = 1000.0;

/// Workers of an instance. Chosen.
const WORKERS: f64 = 4.0;

/// Instances are added until their workers are busy for at most this share of the time. Chosen.
const BUSY: f64 = 0.5;

/// Chosen, so that the loss of one leaves another; the trace of 2022 has 17 for each service (470,000 containers for
/// 28,000 services, README.md of cluster-trace-microservices-v2022 in github.com/alibaba/clusterdata).
const MIN_INSTANCES: u32 = 2;

/// The mean time on the network for a call and its answer, in milliseconds; see `network` below.
const NETWORK_MS: f64 = 0.5;

/// What the kinds of requests are about, most frequent first.
const TOPICS: [&str; 40] = [
    "home",
    "search",
    "item",
    "cart",
    "price",
    "review",
    "stock",
    "order",
    "payment",
    "delivery",
    "coupon",
    "user",
    "seller",
    "shop",
    "image",
    "video",
    "chat",
    "message",
    "address",
    "refund",
    "wallet",
    "credit",
    "tax",
    "invoice",
    "gift",
    "brand",
    "category",
    "live",
    "feed",
    "follow",
    "rank",
    "advert",
    "bid",
    "travel",
    "ticket",
    "hotel",
    "food",
    "courier",
    "warehouse",
    "report",
];

impl Kind {
    /// The mean time of a call in milliseconds. Caches and databases: the example rows of the trace's README.md have
    /// 0.41 ms and 0.97 ms. Services: chosen.
    fn mean_ms(self) -> f64 {
        match self {
            Self::Cache => 0.4,
            Self::Service | Self::Database => 1.0,
        }
    }

    /// The anchor with what all of this kind have in common.
    fn anchor(self) -> &'static str {
        match self {
            Self::Service => "service",
            Self::Cache => "cache",
            Self::Database => "database",
        }
    }

    fn endpoint(self) -> &'static str {
        match self {
            Self::Service => "handle",
            Self::Cache => "get",
            Self::Database => "query",
        }
    }
}

/// A model with this many services, one of which is the gateway.
pub(super) fn model(services: u32, seed: u64) -> String {
    let graph = Graph::new(services as usize - 1, RATE, seed);
    let names = names(&graph);
    let mut text = head(services, seed, &graph, &names);
    gateway(&graph, &names, &mut text);
    for (node, name) in graph.nodes.iter().zip(&names) {
        service(node, name, &graph, &names, &mut text);
    }
    text
}

/// Names such as `cart-front` and `cart-cache2`. They do not end in `-2`, as those of instances do.
fn names(graph: &Graph) -> Vec<String> {
    let mut taken = BTreeMap::new();
    let name = |node: &Node| {
        let part = match (node.kind, node.depth) {
            (Kind::Cache, _) => "cache",
            (Kind::Database, _) => "db",
            (Kind::Service, 0) => "front",
            (Kind::Service, 1) => "service",
            (Kind::Service, 2) => "detail",
            (Kind::Service, _) => "lookup",
        };
        let name = format!("{}-{part}", TOPICS[node.request % TOPICS.len()]);
        let number = taken.entry(name.clone()).or_insert(0);
        *number += 1;
        match number {
            1 => name,
            number => format!("{name}{number}"),
        }
    };
    graph.nodes.iter().map(name).collect()
}

/// Everything but the services.
fn head(services: u32, seed: u64, graph: &Graph, names: &[String]) -> String {
    let busiest = graph.nodes.iter().zip(names);
    let busiest = busiest.max_by(|(a, _), (b, _)| a.rate.total_cmp(&b.rate));
    let busiest = busiest.map_or("gateway", |(_, name)| name);
    let objective = objective_ms(graph);
    format!(
        "\
# {services} services with a random call graph whose shape follows Alibaba's production traces: how deep calls go, how
# many calls a service makes, how many of them go to caches and databases, and how popular requests are. Times, workers
# and rates are assumed. docs/synthetic.md has the sources, and compares this graph with them.
# Made by: stormglass new --like alibaba --services {services} --seed {seed}
#
# Names tell the place: users call the gateway, it calls a `front`, that a `service`, a `detail`, a `lookup`.
#
# Try
#   stormglass run model.yaml
#   stormglass run model.yaml --scenario 'busiest slow'
#   stormglass run model.yaml --set workloads.users.arrivals.poisson.rate=2000/s
name: alibaba-{services}
run: {{duration: 30s, warmup: 5s, seed: 1}}
slo: {{availability: 99.9%, latency: {{p99: {objective}ms}}}}

network:
  within_zone: {{latency: {{lognormal: {{p50: 200us, p99: 1ms}}}}}}

policies:
  user: [{{timeout: 30s}}]

workloads:
  users: {{target: gateway.request, policy: user, arrivals: {{poisson: {{rate: {RATE}/s}}}}}}

scenarios:
  busiest slow: {{faults: [{{at: 10s, for: 5s, slow: {{service: {busiest}, factor: 20}}}}]}}

# What services have in common.
x-service: &service {{instances: {MIN_INSTANCES}, workers: {WORKERS}, threading: async}}
x-work: &work {{exponential: {{mean: {}ms}}}}
x-cache: &cache
  <<: *service
  endpoints: {{get: [{{compute: {{exponential: {{mean: {}ms}}}}}}]}}
x-database: &database
  <<: *service
  endpoints: {{query: [{{compute: {{exponential: {{mean: {}ms}}}}}}]}}

services:
",
        Kind::Service.mean_ms(),
        Kind::Cache.mean_ms(),
        Kind::Database.mean_ms(),
    )
}

/// A p99 for users that a calm run meets: more than three times the mean time of all but 1 % of the requests.
fn objective_ms(graph: &Graph) -> u32 {
    let times = graph.sums(|node| node.kind.mean_ms() + NETWORK_MS);
    let mut slowest: Vec<(f64, f64)> = times
        .into_iter()
        .zip(graph.shares.iter().copied())
        .collect();
    slowest.order_by(|(a, _), (b, _)| b.total_cmp(a));
    let mut slower = 0.0;
    let typical = slowest.iter().find(|(_, share)| {
        slower += share;
        slower > 0.01
    });
    let needed = 3.0 * typical.map_or(0.0, |(time, _)| *time);
    let steps = [20, 50, 100, 200, 500, 1000, 2000, 5000, 10_000];
    let enough = steps.into_iter().find(|&step| f64::from(step) >= needed);
    enough.unwrap_or(30_000)
}

fn gateway(graph: &Graph, names: &[String], text: &mut String) {
    text.push_str("  gateway:\n");
    common(RATE, Kind::Service, text);
    text.push_str("    endpoints:\n      request:\n        - compute: *work\n");
    if !graph.requests.is_empty() {
        text.push_str(
            "        - choose:            # the kinds of requests, with their share in per cent\n",
        );
    }
    for (&first, share) in graph.requests.iter().zip(&graph.shares) {
        let (weight, name) = (share * 100.0, &names[first]);
        *text +=
            &format!("            - {{weight: {weight:.4}, steps: [{{call: {name}.handle}}]}}\n");
    }
}

fn service(node: &Node, name: &str, graph: &Graph, names: &[String], text: &mut String) {
    if node.kind != Kind::Service {
        let anchor = node.kind.anchor();
        *text += &match instances(node.rate, node.kind) {
            MIN_INSTANCES => format!("  {name}: *{anchor}\n"),
            more => format!("  {name}: {{<<: *{anchor}, instances: {more}}}\n"),
        };
        return;
    }
    *text += &format!("  {name}:\n");
    common(node.rate, node.kind, text);
    text.push_str("    endpoints:\n      handle:\n        - compute: *work\n");
    for &(times, callee) in &node.calls {
        let call = format!(
            "call: {}.{}",
            names[callee],
            graph.nodes[callee].kind.endpoint()
        );
        *text += &match times {
            1 => format!("        - {call}\n"),
            _ => format!("        - repeat: {{times: {times}, steps: [{{{call}}}]}}\n"),
        };
    }
}

/// The keys of a service before its endpoints.
fn common(rate: f64, kind: Kind, text: &mut String) {
    text.push_str("    <<: *service\n");
    let instances = instances(rate, kind);
    if instances > MIN_INSTANCES {
        *text += &format!("    instances: {instances}\n");
    }
}

/// The instances that a service needs for this many requests a second.
fn instances(rate: f64, kind: Kind) -> u32 {
    let busy = rate * kind.mean_ms() / 1000.0;
    ((busy / WORKERS / BUSY).ceil() as u32).max(MIN_INSTANCES)
}
