//! Parts of a report for an interactive page, which puts them together itself and asks for new ones after each change.

mod charts;
mod timeline;

pub use super::script::json;
pub use super::shell::{shared_script, shared_style};
pub use charts::Snapshot;

use super::plot::Plots;
use super::run::{graph, queues, verdict, why};
use super::topology::{self, Edge, NodeBox};
use maud::{Markup, html};
use serde::Serialize;
use study::record::{Link, LinkKind, Node, RunRecord, Topology};
use timeline::Timeline;

/// The longest note that a page puts into a box.
const NOTE: &str = "100 % busy · 12,300 waiting";

/// A run, for a page. Markup is HTML in which all names are escaped.
#[derive(Clone, Debug, Serialize)]
pub struct View {
    fingerprint: String,
    replications: u32,
    /// Markup: the verdict, the main figures and the warnings.
    verdict: String,
    /// Markup: the charts over time.
    charts: String,
    /// The data of these charts.
    plots: serde_json::Value,
    /// Markup: why requests failed; empty if none did.
    why: String,
    timeline: Timeline,
    snapshot: Snapshot,
}

impl View {
    /// Of a run, beside an earlier one.
    pub fn new(record: &RunRecord, before: &Snapshot) -> Self {
        let mut plots = Plots::default();
        let charts = html! { @for plot in charts::of(record, before) { (plots.draw(&plot)) } };
        Self {
            fingerprint: record.fingerprint.clone(),
            replications: record.replications,
            verdict: html! { (verdict::draw(record, before)) (queues::alarms(record)) }
                .into_string(),
            charts: charts.into_string(),
            plots: serde_json::from_str(&plots.data()).expect("the data of plots is JSON"),
            why: why::draw(record)
                .map(Markup::into_string)
                .unwrap_or_default(),
            timeline: Timeline::of(record),
            snapshot: Snapshot::of(record),
        }
    }
}

/// The drawing of a model before anything is measured. `data-node`, `data-from` and `data-to` count its nodes.
pub fn diagram(of: &Topology) -> String {
    let node_box = |node: &Node| NodeBox {
        name: node.name.clone(),
        kind: node.kind,
        note: String::new(),
        detail: String::new(),
        busy: None,
        zones: node.zones.clone(),
    };
    let edge = |link: &Link| Edge {
        from: link.from,
        to: link.to,
        label: graph::label(link),
        is_call: link.kind == LinkKind::Call,
        ended: 0,
        failed: 0,
    };
    let boxes = Vec::from_iter(of.nodes.iter().map(node_box));
    let edges = Vec::from_iter(of.links.iter().map(edge));
    topology::with_room_for(NOTE, &boxes, &edges).into_string()
}
