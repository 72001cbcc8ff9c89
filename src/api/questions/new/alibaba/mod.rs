//! A random call graph with the shape of those in Alibaba's production traces.
//!
//! Sources of the constants:
//! - **Erms**: the `graphGenerator` of github.com/Cloud-and-Distributed-Systems/Erms (commit debd2fa), by the authors of
//!   the trace study (Luo et al., "Characterizing Microservice Dependency and Performance: Alibaba Trace Analysis", SoCC
//!   2021). Its four tables say how the calls of a request branch at each depth.
//! - **DGG**: the 84,000 call graphs, with the number of requests of each, that github.com/dufanrong/DGG made of the
//!   trace of 2022 (Du et al., "A Microservice Graph Generator with Production Characteristics", ICS 2025).
//! - **Winchester**: Winchester et al., "Complexity at Scale", arXiv 2504.13141v2, Table 1.
//! - **chosen**: nothing published was found. The text of the SoCC paper itself could not be read, only its abstract.
//!
//! Published and generated figures, for 10,000 services and averaged over several seeds:
//! - Erms: requests with at most 6 calls 53 % and 53 %, with more than 41 calls 10 % and 9 %; mean depth 3.2 and 3.2;
//!   calls to caches 59 % and 57 %, to databases 10 % and 10 %.
//! - Winchester: entry services 13 % and 17 %; leaf services 39 % and 45 %.
//! - DGG: requests of the 10 most frequent types 62 % and 59 %.

use engine::{Keyed, stream_key};
use rand_distr::weighted::WeightedIndex;
use rand_distr::{Bernoulli, Distribution, Uniform};
use sorted::Order;
use std::collections::BTreeMap;

/// Share of calls at depth 0, 1, … that lead to further calls, in per mille. The last one holds for all deeper calls.
/// Erms, `leafDistribution.csv` and `nodeDistribution.csv`.
const CALLS_ON: [u32; 7] = [898, 705, 701, 431, 347, 221, 199];

/// Numbers of calls, from and to. Erms, `depthDistribution.csv`; the table groups them, and leaves out 0.1 % to 0.3 %
/// above 100 calls.
const FAN_OUT: [(usize, usize); 8] = [
    (1, 1),
    (2, 2),
    (3, 3),
    (4, 5),
    (6, 10),
    (11, 20),
    (21, 50),
    (51, 100),
];

/// By depth of the caller: how often it makes so many calls, in per mille. Callers at depth 0 make one call more.
const FAN_OUT_SHARES: [[u32; 8]; 6] = [
    [222, 479, 177, 35, 35, 29, 17, 4],
    [465, 102, 81, 152, 95, 67, 25, 12],
    [601, 72, 142, 67, 62, 28, 19, 5],
    [513, 107, 62, 85, 106, 89, 35, 2],
    [543, 155, 52, 72, 94, 66, 14, 3],
    [651, 137, 70, 61, 49, 26, 6, 0],
];

/// By depth of the caller, for up to three calls and for more: the share of calls to services, caches and databases, in
/// per cent. Erms, `communicationParadigm.csv`; calls by HTTP and message queue count as calls to services.
const KINDS: [[[u32; 3]; 2]; 6] = [
    [[54, 40, 6], [27, 54, 19]],
    [[40, 44, 16], [26, 67, 7]],
    [[19, 70, 11], [25, 65, 10]],
    [[37, 50, 13], [37, 56, 7]],
    [[56, 33, 11], [49, 44, 7]],
    [[55, 35, 10], [48, 41, 11]],
];

/// Share of callers of caches or databases that use two of them instead of one, in per cent. DGG.
const TWO_STORES: u32 = 45;

/// How often a call goes to a service, or to a cache or database, that is new, in per cent; otherwise to one that others
/// call already, the more often the more calls lead there. Chosen: 17 % of the services then begin a request and 45 %
/// call no other; Winchester counts 13 % and 39 %.
const NEW_SERVICE: u32 = 90;
const NEW_STORE: u32 = 20;

/// What a service is.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Kind {
    /// Without state of its own.
    Service,
    Cache,
    Database,
}

/// A service of the graph.
#[derive(Debug)]
pub struct Node {
    pub kind: Kind,
    /// Calls between the user and this service; 0 for caches and databases, which are called at any depth.
    pub(super) depth: usize,
    /// The number of the request for which it was added.
    pub(super) request: usize,
    /// What it calls for each request: how many times, and the number of the service.
    pub calls: Vec<(u32, usize)>,
    /// Requests a second.
    pub rate: f64,
}

/// Services and the calls between them.
#[derive(Debug)]
pub struct Graph {
    pub nodes: Vec<Node>,
    /// The kinds of requests that users send, most frequent first: the service that each begins at.
    pub requests: Vec<usize>,
    /// Their shares of all requests.
    pub(super) shares: Vec<f64>,
}

impl Graph {
    /// A graph of this many services, for this many requests a second.
    pub fn new(services: usize, rate: f64, seed: u64) -> Self {
        let mut growing = Growing {
            most: services,
            nodes: Vec::with_capacity(services),
            called: BTreeMap::new(),
            random: Keyed::new(stream_key(seed, 0, "alibaba", "graph")),
        };
        let mut requests = Vec::new();
        while growing.nodes.len() < services {
            requests.push(growing.request(requests.len()));
        }
        let mut graph = Self {
            nodes: growing.nodes,
            shares: shares(requests.len()),
            requests,
        };
        graph.spread(rate);
        graph
    }

    /// Follows the requests along the calls.
    fn spread(&mut self, rate: f64) {
        for (&first, share) in self.requests.iter().zip(&self.shares) {
            self.nodes[first].rate = rate * share;
        }
        // Callers before callees.
        let mut order: Vec<usize> = (0..self.nodes.len()).collect();
        order.order_by_key(|&node| (self.nodes[node].kind, self.nodes[node].depth));
        for node in order {
            let rate = self.nodes[node].rate;
            for call in 0..self.nodes[node].calls.len() {
                let (times, callee) = self.nodes[node].calls[call];
                self.nodes[callee].rate += rate * f64::from(times);
            }
        }
    }

    /// For each kind of request: a sum over all of its calls.
    pub fn sums(&self, of: impl Fn(&Node) -> f64) -> Vec<f64> {
        let mut sums = vec![0.0; self.nodes.len()];
        let mut order: Vec<usize> = (0..self.nodes.len()).collect();
        order.order_by_key(|&node| {
            std::cmp::Reverse((self.nodes[node].kind, self.nodes[node].depth))
        });
        for node in order {
            let calls = self.nodes[node].calls.iter();
            let below = calls.map(|&(times, callee)| f64::from(times) * sums[callee]);
            sums[node] = of(&self.nodes[node]) + below.sum::<f64>();
        }
        self.requests.iter().map(|&first| sums[first]).collect()
    }
}

/// The share of the k-th kind of request falls with k^1.25. DGG, `service_info.csv`: the 1, 10 and 100 most frequent
/// of 2,014 have 18 %, 62 % and 81 % of the requests; this has 25 %, 59 % and 83 %.
fn shares(requests: usize) -> Vec<f64> {
    // Roots are rounded alike on every machine, powers are not.
    let weight = |k: usize| 1.0 / (k as f64 * (k as f64).sqrt().sqrt());
    let weights: Vec<f64> = (1..=requests).map(weight).collect();
    let sum: f64 = weights.iter().sum();
    weights.iter().map(|weight| weight / sum).collect()
}

/// A graph to which services are added, one kind of request after the other.
struct Growing {
    most: usize,
    nodes: Vec<Node>,
    /// By kind and depth: the callee of each call so far, so that a random one is a popular one.
    called: BTreeMap<(Kind, usize), Vec<usize>>,
    random: Keyed,
}

impl Growing {
    /// Adds a kind of request, with all services that it needs, and returns the first of them.
    fn request(&mut self, request: usize) -> usize {
        let first = self.add(Kind::Service, 0, request);
        let mut next = first;
        // The new services are those after it.
        while next < self.nodes.len() {
            if self.nodes[next].kind == Kind::Service {
                self.calls(next);
            }
            next += 1;
        }
        first
    }

    fn add(&mut self, kind: Kind, depth: usize, request: usize) -> usize {
        self.nodes.push(Node {
            kind,
            depth,
            request,
            calls: Vec::new(),
            rate: 0.0,
        });
        self.nodes.len() - 1
    }

    /// Draws the calls of a service.
    fn calls(&mut self, caller: usize) {
        let depth = self.nodes[caller].depth;
        if !self.happens(CALLS_ON[depth.min(CALLS_ON.len() - 1)], 1000) {
            return;
        }
        let row = depth.min(FAN_OUT_SHARES.len() - 1);
        let (from, to) = FAN_OUT[self.one_of(&FAN_OUT_SHARES[row])];
        let calls = self.between(from, to) + usize::from(depth == 0);
        let mut kinds = [0; 3];
        for _ in 0..calls {
            kinds[self.one_of(&KINDS[row][usize::from(calls > 3)])] += 1;
        }
        for _ in 0..kinds[0] {
            self.call(caller, 1, Kind::Service, depth + 1);
        }
        for (kind, times) in [(Kind::Cache, kinds[1]), (Kind::Database, kinds[2])] {
            let two = times > 1 && self.happens(TWO_STORES, 100);
            let second = if two { times / 2 } else { 0 };
            for times in [times - second, second] {
                if times > 0 {
                    self.call(caller, times, kind, 0);
                }
            }
        }
    }

    fn call(&mut self, caller: usize, times: u32, kind: Kind, depth: usize) {
        let new = match kind {
            Kind::Service => NEW_SERVICE,
            Kind::Cache | Kind::Database => NEW_STORE,
        };
        let new = self.happens(new, 100);
        let known = self.called.get(&(kind, depth)).map_or(0, Vec::len);
        let callee = if self.nodes.len() < self.most && (new || known == 0) {
            self.add(kind, depth, self.nodes[caller].request)
        } else if known > 0 {
            let call = self.between(0, known - 1);
            self.called[&(kind, depth)][call]
        } else {
            // A small graph is complete before it has one of each kind.
            return;
        };
        self.called.entry((kind, depth)).or_default().push(callee);
        let calls = &mut self.nodes[caller].calls;
        match calls.iter_mut().find(|(_, known)| *known == callee) {
            Some((known, _)) => *known += times,
            None => calls.push((times, callee)),
        }
    }

    /// An index, by weight.
    fn one_of(&mut self, weights: &[u32]) -> usize {
        let index = WeightedIndex::new(weights.iter().copied().map(u64::from));
        index.expect("a table has weights").sample(&mut self.random)
    }

    /// True so many times out of `all`.
    fn happens(&mut self, times: u32, all: u32) -> bool {
        let chance = Bernoulli::from_ratio(times, all).expect("a share is at most the whole");
        chance.sample(&mut self.random)
    }

    /// A number of `from..=to`.
    fn between(&mut self, from: usize, to: usize) -> usize {
        let range = Uniform::new_inclusive(from as u64, to as u64).expect("a range rises");
        range.sample(&mut self.random) as usize
    }
}
