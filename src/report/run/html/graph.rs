//! The call graph of a run, with what was measured.

use maud::{Html, html};
use media::html::topology;
use media::html::topology::{Edge, NodeBox};
use media::units::{count, percent, rate, three_digits};
use sorted::Order;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use study::record::{Entry, Feature, Link, LinkKind, Node, NodeKind, RunRecord};

/// The maximum number of boxes. Larger drawings are unreadable and slow to lay out.
const MAX_BOXES: usize = 100;

/// The drawing; `None` if there is nothing to draw.
pub(crate) fn draw(record: &RunRecord) -> Option<Html> {
    let (boxes, links) = of(record);
    let all = boxes.len();
    let (boxes, links) = most_notable(boxes, links, MAX_BOXES);
    (all > 0).then(|| {
        html! {
            @if all > boxes.len() {
                p.about {
                    "The " (boxes.len()) " of " (count(all as u64))
                    " components with the most failed calls, then the most calls."
                }
            }
            (topology::draw(&boxes, &links))
        }
    })
}

/// Keeps the boxes with the most failed calls, then with the most calls, in and out; and the arrows between them.
pub fn most_notable(
    boxes: Vec<NodeBox>,
    links: Vec<Edge>,
    most: usize,
) -> (Vec<NodeBox>, Vec<Edge>) {
    let mut calls = vec![(0, 0); boxes.len()];
    for link in &links {
        for end in [link.from, link.to] {
            calls[end].0 += link.failed;
            calls[end].1 += link.ended;
        }
    }
    let mut kept = Vec::from_iter(boxes.into_iter().enumerate());
    kept.order_by_key(|(at, _)| Reverse(calls[*at]));
    kept.truncate(most);
    kept.order_by_key(|(at, _)| *at);
    let position = |old| kept.binary_search_by_key(&old, |(at, _)| *at).ok();
    let links = links.into_iter().filter_map(|link| {
        let (from, to) = (position(link.from)?, position(link.to)?);
        Some(Edge { from, to, ..link })
    });
    let links = links.collect();
    (kept.into_iter().map(|(_, node)| node).collect(), links)
}

/// Boxes and arrows of a run.
fn of(record: &RunRecord) -> (Vec<NodeBox>, Vec<Edge>) {
    let topology = &record.topology;
    let boxes = topology.nodes.iter().map(|node| node_box(record, node));
    let sum = |link: &Link, of: fn(&Entry) -> u64| -> u64 {
        link.edges
            .iter()
            .filter_map(|edge| record.calls.get(edge))
            .map(of)
            .sum()
    };
    let degraded = |link| sum(link, |call| call.count("degraded"));
    let passing_on = topology.links.iter().filter(|link| degraded(link) > 0);
    let passing_on = BTreeSet::from_iter(passing_on.map(|link| link.from));
    let links = topology.links.iter().map(|link| {
        let (succeeded, failed) = (
            sum(link, |call| call.count("succeeded")),
            sum(link, Entry::failed),
        );
        // A call that a fallback covers has failed, unless its callee only passes on a degraded answer.
        let covered = if passing_on.contains(&link.to) {
            0
        } else {
            degraded(link)
        };
        Edge {
            from: link.from,
            to: link.to,
            label: topology::label(link),
            is_call: link.kind == LinkKind::Call,
            ended: succeeded + failed,
            failed: failed + covered,
        }
    });
    (boxes.collect(), links.collect())
}

/// The utilization of the instances that serve, from that of so many instances. A standby serves nothing.
pub(crate) fn without_standbys(
    record: &RunRecord,
    service: &str,
    utilization: f64,
    instances: f64,
) -> f64 {
    let settings = record.causes.settings.as_ref();
    let settings = settings.and_then(|all| all.services.get(service));
    if settings.is_some_and(|own| own.features.contains(&Feature::Standby)) {
        (utilization * instances.max(1.0)).min(1.0)
    } else {
        utilization
    }
}

fn node_box(record: &RunRecord, node: &Node) -> NodeBox {
    let name = &node.name;
    let mean = |of: &BTreeMap<String, Entry>, key| of.get(name)?.mean(key);
    let busy = mean(&record.services, "utilization").filter(|_| node.kind == NodeKind::Service);
    let busy = busy.map(|share| without_standbys(record, name, share, node.count.into()));
    let note =
        match node.kind {
            NodeKind::Workload => mean(&record.workloads, "throughput")
                .map(|per_second| format!("{} served", rate(per_second))),
            NodeKind::Service => busy.map(|busy| format!("{} util.", percent(busy))),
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
