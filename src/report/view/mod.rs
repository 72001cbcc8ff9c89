//! Parts of a report for an interactive page, which puts them together itself and asks for new ones after each change.

mod cures;
mod diagnosis;
pub mod pooled;
mod proof;
mod timeline;

pub use crate::run::html::snapshot::Snapshot;
pub use cures::Offers;
pub use media::html::script::json;
pub use media::html::shell::{shared_script, shared_style};
pub use proof::proof;

use crate::explain;
use crate::run::html::{snapshot, verdict};
use diagnosis::Callout;
use maud::{Html, html};
use media::html::plot::Plots;
use media::html::topology;
use serde::Serialize;
use std::collections::BTreeMap;
use study::explain_and_diagnose;
use study::record::{RunRecord, Topology};
use timeline::Timeline;

/// The longest note that a page puts into a box.
const NOTE: &str = "100 % util. · 12,300 queued";

/// A run, for a page. Html is HTML in which all names are escaped.
#[derive(Clone, Debug, Serialize)]
pub struct View {
    fingerprint: String,
    replications: u32,
    /// Html: the verdict, the main figures and the warnings.
    verdict: String,
    /// Html: the charts over time.
    charts: String,
    /// The data of these charts.
    plots: serde_json::Value,
    /// Html: why requests failed; empty if none did.
    why: String,
    /// The worst trouble; `None` if there is none.
    diagnosis: Option<Callout>,
    /// Whether a figure misses its objective; without objectives, whether there is trouble.
    needs_cure: bool,
    /// By workload.
    availability: BTreeMap<String, f64>,
    /// The highest p99 of any workload.
    p99_ms: Option<f64>,
    timeline: Timeline,
    snapshot: Snapshot,
}

impl View {
    /// Of a run, beside an earlier one.
    pub fn new(record: &RunRecord, before: &Snapshot) -> Self {
        let (explanation, found) = explain_and_diagnose(record);
        let diagnosis = Callout::of(record, &explanation, &found);
        let record = &pooled::without_noise(record);
        let each = |key| {
            (record.workloads.iter())
                .filter_map(move |(name, it)| Some((name.clone(), it.mean(key)?)))
        };
        let mut plots = Plots::default();
        let charts = html! { @for plot in snapshot::of(record, before) { (plots.draw(&plot)) } };
        Self {
            fingerprint: record.fingerprint.clone(),
            replications: record.replications,
            verdict: verdict::draw(record, before).into_string(),
            charts: charts.into_string(),
            plots: serde_json::from_str(&plots.data()).expect("the data of plots is JSON"),
            why: explain::html::of(&explanation, &found)
                .map(Html::into_string)
                .unwrap_or_default(),
            needs_cure: snapshot::missed(record).next().is_some()
                || record.slo.is_empty() && diagnosis.is_some(),
            diagnosis,
            availability: each("availability").collect(),
            p99_ms: each("latency_ms.p99").map(|(_, ms)| ms).reduce(f64::max),
            timeline: Timeline::of(record),
            snapshot: Snapshot::of(record),
        }
    }
}

/// The drawing of a model before anything is measured. `data-node`, `data-from` and `data-to` count its nodes.
pub fn diagram(of: &Topology) -> String {
    let (boxes, edges) = topology::unmeasured(of, |_| String::new());
    topology::with_room_for(NOTE, &boxes, &edges).into_string()
}
