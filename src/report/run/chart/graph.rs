//! The call graph: which part calls which, the depth of each, and the share of calls to it that failed over
//! time. Drawing is done elsewhere.

use itertools::{Itertools, chain};
use media::chart::plot::add;
use std::collections::VecDeque;
use std::collections::{BTreeMap, BTreeSet};
use study::record::{LinkKind, NodeKind, RunRecord, Topology};

/// If more calls to a service without instances fail, the others were responses that were still in transit.
const MAX_MASKED_FAILING: f64 = 0.5;

/// Workloads and services, and the calls between them.
pub struct Graph<'a> {
    pub parts: Vec<Part<'a>>,
    /// Pairs of caller and callee, as indices of `parts`.
    pub calls: Vec<(usize, usize)>,
}

/// A workload or a service.
pub struct Part<'a> {
    pub name: &'a str,
    pub is_workload: bool,
    /// The number of calls from the nearest workload; 0 for workloads.
    pub depth: usize,
    /// Failed ÷ ended by window: the calls to a service, or the requests of a workload. NaN if none ended.
    pub failing: Vec<f64>,
    /// The number of these calls or requests by window, in all replications.
    pub ended: Vec<f64>,
    /// By window: 1 if it is a service without an instance up whose calls get a fallback response, else 0. May be empty.
    pub masked: Vec<f64>,
    /// Whether it is a service whose calls have only failed because their callers' policies rejected them.
    pub is_shielded: bool,
    /// The number of open breakers in its callers, mean over each window; empty if they have no breakers.
    pub open: Vec<f64>,
}

impl<'a> Graph<'a> {
    pub fn of(record: &'a RunRecord) -> Self {
        let (topology, depths) = (&record.topology, depths(&record.topology));
        // From the index of a node to the index of its part.
        let mut numbers: BTreeMap<usize, usize> = BTreeMap::new();
        let mut parts: Vec<Part<'a>> = Vec::new();
        for (at, node) in topology.nodes.iter().enumerate() {
            if matches!(node.kind, NodeKind::Workload | NodeKind::Service) {
                numbers.insert(at, parts.len());
                parts.push(Part {
                    name: &node.name,
                    is_workload: node.kind == NodeKind::Workload,
                    depth: depths[at],
                    failing: Vec::new(),
                    ended: Vec::new(),
                    masked: Vec::new(),
                    is_shielded: node.kind == NodeKind::Service
                        && (record.services.get(&node.name))
                            .is_some_and(|own| own.count("refused") == 0),
                    open: Vec::new(),
                });
            }
        }
        // By part and window: the calls a second that succeeded there, and those that failed.
        let mut ended = vec![[Vec::new(), Vec::new()]; parts.len()];
        let (mut calls, mut counted) = (Vec::new(), BTreeSet::new());
        for link in &topology.links {
            let ends = (numbers.get(&link.from), numbers.get(&link.to));
            let (Some(&from), Some(&to), LinkKind::Call | LinkKind::Transaction) =
                (ends.0, ends.1, link.kind)
            else {
                continue;
            };
            calls.push((from, to));
            // A plain call and a transaction may share an edge.
            for edge in link.edges.iter().filter(|edge| counted.insert(*edge)) {
                if let Some(series) = record.series.edges.get(edge) {
                    let mut others = series.failed.iter().filter(|(kind, _)| *kind != "rejected");
                    parts[to].is_shielded &= others
                        .all(|(_, rates)| rates.iter().all(|rate| *rate <= 0.0 || rate.is_nan()));
                    for part in chain([to], parts[from].is_workload.then_some(from)) {
                        let [succeeded, failed] = &mut ended[part];
                        add(succeeded, &series.succeeded);
                        series.failed.values().for_each(|kind| add(failed, kind));
                    }
                }
                if let Some(open) = record.series.breakers.get(edge) {
                    add(&mut parts[to].open, open);
                }
            }
        }
        for (part, [succeeded, mut failed]) in parts.iter_mut().zip(ended) {
            failed.resize(succeeded.len(), 0.0);
            let windows = succeeded.iter().zip(failed);
            let per_window = record.series.window_s * f64::from(record.replications);
            (part.failing, part.ended) = windows
                .map(|(good, bad)| (bad / (good + bad), (good + bad) * per_window))
                .unzip();
            let service = record.series.services.get(part.name);
            let up = service
                .filter(|_| !part.is_workload)
                .into_iter()
                .flat_map(|it| &it.instances_up);
            for (failing, up) in part.failing.iter().zip(up) {
                let is_down = *up == 0.0 && failing.is_finite();
                part.is_shielded &= !is_down;
                // Without an instance, only a fallback can make a call succeed.
                part.masked
                    .push(f64::from(is_down && *failing < MAX_MASKED_FAILING));
            }
        }
        Self {
            parts,
            calls: calls.into_iter().unique().collect(),
        }
    }
}

/// By node: its depth, breadth first from the workloads. A consumer is one deeper than the publisher to its queue.
/// Nodes that no workload reaches are deepest.
fn depths(Topology { nodes, links }: &Topology) -> Vec<usize> {
    let mut depths = vec![usize::MAX; nodes.len()];
    let mut next = VecDeque::from_iter(nodes.iter().positions(|it| it.kind == NodeKind::Workload));
    for at in &next {
        depths[*at] = 0;
    }
    let mut targets = vec![Vec::new(); nodes.len()];
    for link in links {
        let carries = !matches!(link.kind, LinkKind::Read | LinkKind::Write);
        if carries && let Some(targets) = targets.get_mut(link.from) {
            targets.push(link.to);
        }
    }
    while let Some(at) = next.pop_front() {
        for &to in &targets[at] {
            if depths.get(to) == Some(&usize::MAX) {
                depths[to] = depths[at] + 1;
                next.push_back(to);
            }
        }
    }
    depths
}

/// The spans of windows in which a share is above a threshold, as the first window and the one after the last.
/// Gaps of up to `patience` windows below the threshold or without a value do not end a span.
pub fn crossings(share: &[f64], threshold: f64, patience: usize) -> Vec<(usize, usize)> {
    let mut spans: Vec<(usize, usize)> = Vec::new();
    for (window, value) in share.iter().enumerate() {
        // NaN counts as not above.
        if value.is_nan() || *value <= threshold {
            continue;
        }
        match spans.last_mut() {
            Some((_, end)) if window - *end <= patience => *end = window + 1,
            _ => spans.push((window, window + 1)),
        }
    }
    spans
}
