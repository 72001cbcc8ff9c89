//! The state of each box and arrow of the diagram, window by window. A list that does not apply is empty.

use crate::run::chart::over_time::windows;
use crate::run::html::graph::without_standbys;
use media::chart::plot::add;
use media::html::script::short;
use serde::Serialize;
use std::collections::BTreeMap;
use study::record::{FaultSpan, Link, LinkKind, Node, NodeKind, RunRecord, Series};

#[derive(Clone, Debug, Serialize)]
pub(super) struct Timeline {
    window_s: f64,
    windows: usize,
    faults: Vec<FaultSpan>,
    /// In the order of the topology.
    nodes: Vec<NodeState>,
    /// One for each pair of caller and callee.
    links: Vec<LinkState>,
    /// The nodes that have `cores`, by name.
    machines: BTreeMap<String, MachineState>,
}

#[derive(Clone, Debug, Serialize)]
struct MachineState {
    /// The share of its cores.
    #[serde(serialize_with = "short")]
    busy: Vec<f64>,
}

#[derive(Clone, Debug, Default, Serialize)]
struct NodeState {
    /// The share of workers, of the instances that are up and no standby.
    #[serde(serialize_with = "short")]
    busy: Vec<f64>,
    /// Requests or messages that wait.
    #[serde(serialize_with = "short")]
    queue: Vec<f64>,
    /// The share of the calls to a service, or of the requests of a workload.
    #[serde(serialize_with = "short")]
    failing: Vec<f64>,
    /// The share of instances.
    #[serde(serialize_with = "short")]
    down: Vec<f64>,
    /// Requests or messages per second.
    #[serde(serialize_with = "short")]
    rate: Vec<f64>,
}

#[derive(Clone, Debug, Default, Serialize)]
struct LinkState {
    from: usize,
    to: usize,
    /// Calls per second.
    #[serde(serialize_with = "short")]
    rate: Vec<f64>,
    /// Per second.
    #[serde(serialize_with = "short")]
    attempts: Vec<f64>,
    /// The share of the calls that ended.
    #[serde(serialize_with = "short")]
    failing: Vec<f64>,
    /// The mean number of open breakers.
    #[serde(serialize_with = "short")]
    open: Vec<f64>,
}

impl Timeline {
    pub(super) fn of(record: &RunRecord) -> Self {
        let (series, topology) = (&record.series, &record.topology);
        let calls = || {
            topology
                .links
                .iter()
                .filter(|link| link.kind == LinkKind::Call)
        };
        let node = |(at, node): (usize, &Node)| {
            let is_own =
                |link: &&Link| link.to == at || link.from == at && node.kind == NodeKind::Workload;
            NodeState {
                failing: failing(series, calls().filter(is_own)),
                ..NodeState::of(record, node).unwrap_or_default()
            }
        };
        let machines = series.nodes.iter().map(|(name, own)| {
            let busy = own.utilization.clone();
            (name.clone(), MachineState { busy })
        });
        Self {
            machines: machines.collect(),
            window_s: series.window_s,
            windows: windows(series),
            faults: series.faults.clone(),
            nodes: topology.nodes.iter().enumerate().map(node).collect(),
            links: calls().map(|link| LinkState::of(series, link)).collect(),
        }
    }
}

impl NodeState {
    fn of(record: &RunRecord, node: &Node) -> Option<Self> {
        let (series, mut state) = (&record.series, Self::default());
        match node.kind {
            NodeKind::Workload => state.rate = series.workloads.get(&node.name)?.issued.clone(),
            NodeKind::Service => {
                let own = series.services.get(&node.name)?;
                let down = |(at, up): (usize, &f64)| {
                    let all = own.instances.get(at).copied().unwrap_or(node.count.into());
                    (1.0 - up / all).max(0.0)
                };
                state.down = own.instances_up.iter().enumerate().map(down).collect();
                let busy = |(at, share): (usize, &f64)| {
                    let up = own.instances_up.get(at).copied();
                    without_standbys(record, &node.name, *share, up.unwrap_or(node.count.into()))
                };
                state.busy = Vec::from_iter(own.utilization_of_up().iter().enumerate().map(busy));
                (state.queue, state.rate) = (own.queue_length.clone(), own.arrivals.clone());
            }
            NodeKind::Queue => {
                let own = series.queues.get(&node.name)?;
                (state.queue, state.rate) = (own.depth.clone(), own.published.clone());
            }
            NodeKind::Store => {}
        }
        Some(state)
    }
}

impl LinkState {
    fn of(series: &Series, link: &Link) -> Self {
        let mut state = Self {
            from: link.from,
            to: link.to,
            failing: failing(series, [link].into_iter()),
            ..Self::default()
        };
        for name in &link.edges {
            if let Some(edge) = series.edges.get(name) {
                add(&mut state.rate, &edge.calls);
                add(&mut state.attempts, &series.attempts_of_calls(name));
            }
            add(
                &mut state.open,
                series.breakers.get(name).map_or(&[], Vec::as_slice),
            );
        }
        state
    }
}

/// Failed ÷ ended calls of these links; NaN where none ended.
fn failing<'a>(series: &Series, links: impl Iterator<Item = &'a Link>) -> Vec<f64> {
    let (mut succeeded, mut ended) = (Vec::new(), Vec::new());
    for edge in links
        .flat_map(|link| &link.edges)
        .filter_map(|name| series.edges.get(name))
    {
        add(&mut succeeded, &edge.succeeded);
        for rates in edge.failed.values().chain([&edge.succeeded]) {
            add(&mut ended, rates);
        }
    }
    let both = succeeded.iter().zip(ended);
    both.map(|(succeeded, ended)| 1.0 - succeeded / ended)
        .collect()
}
