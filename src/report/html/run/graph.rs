//! The call graph of a run, with what was measured.

use crate::html::topology::{Edge, NodeBox};
use crate::units::{count, percent, rate, three_digits};
use std::collections::BTreeMap;
use study::record::{Entry, LinkKind, Node, NodeKind, RunRecord};

/// Boxes and arrows of a run.
pub(super) fn of(record: &RunRecord) -> (Vec<NodeBox>, Vec<Edge>) {
    let topology = &record.topology;
    let boxes = topology.nodes.iter().map(|node| node_box(record, node));
    let links = topology.links.iter().map(|link| {
        let calls = link.edges.iter().filter_map(|edge| record.calls.get(edge));
        let (succeeded, failed) = calls.fold((0, 0), |(good, bad), call| {
            (good + call.count("succeeded"), bad + call.failed())
        });
        Edge {
            from: link.from,
            to: link.to,
            label: label(link),
            is_call: link.kind == LinkKind::Call,
            ended: succeeded + failed,
            failed,
        }
    });
    (boxes.collect(), links.collect())
}

fn label(link: &study::record::Link) -> String {
    let endpoints = link.edges.iter().filter_map(|edge| edge.rsplit_once('.'));
    let endpoints: Vec<&str> = endpoints.map(|(_, endpoint)| endpoint).collect();
    match link.kind {
        LinkKind::Call => endpoints.join(", "),
        LinkKind::Transaction => "transactions".to_owned(),
        LinkKind::Publish => "publishes".to_owned(),
        LinkKind::Consume => "consumes".to_owned(),
        LinkKind::DeadLetter => "dead letters".to_owned(),
        LinkKind::Read => "reads".to_owned(),
        LinkKind::Write => "writes".to_owned(),
    }
}

/// The mean and the peak, as a mean hides what happens at rush hour.
fn busy_in_words(mean: f64, peak: Option<f64>) -> String {
    match peak.filter(|peak| *peak > mean) {
        Some(peak) => format!("{} busy, peak {}", percent(mean), percent(peak)),
        None => format!("{} busy", percent(mean)),
    }
}

fn node_box(record: &RunRecord, node: &Node) -> NodeBox {
    let name = &node.name;
    let mean = |of: &BTreeMap<String, Entry>, key| of.get(name)?.mean(key);
    let busy = mean(&record.services, "utilization").filter(|_| node.kind == NodeKind::Service);
    let note =
        match node.kind {
            NodeKind::Workload => mean(&record.workloads, "throughput")
                .map(|per_second| format!("{} served", rate(per_second))),
            NodeKind::Service => {
                busy.map(|busy| busy_in_words(busy, mean(&record.services, "utilization_peak")))
            }
            NodeKind::Queue => mean(&record.queues, "depth.max")
                .map(|most| format!("at most {}", three_digits(most))),
            NodeKind::Store => (record.stores.get(name))
                .map(|store| format!("{} reads", count(store.count("reads")))),
        };
    let detail = match (node.kind, node.count) {
        (NodeKind::Workload, _) | (_, 1) => String::new(),
        (NodeKind::Service, n) => format!("{n} instances"),
        (NodeKind::Queue, n) => format!("{n} partitions"),
        (NodeKind::Store, n) => format!("{n} copies"),
    };
    NodeBox {
        name: name.clone(),
        kind: node.kind,
        note: note.unwrap_or_default(),
        detail,
        busy,
        zones: node.zones.clone(),
    }
}
