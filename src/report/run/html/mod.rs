//! The report of a run: the verdict and an overview in pictures, then what explains it, then everything that was measured.

pub mod graph;
pub(crate) mod snapshot;
pub mod tables;
pub mod users;
pub(crate) mod verdict;

use super::chart;
use super::chart::workloads::colored_workloads;
use super::chart::{availability, latency, over_time};
use super::text::verdict::missed;
use maud::{Html, html};
use media::chart::plot::Plot;
use media::html::plot::Plots;
use media::html::shell::{Section, page};
use media::html::{About, picture};
use media::units::{count, plural, seconds};
use snapshot::Snapshot;
use study::folder::RunFolder;
use study::record::{Entry, RunRecord};

/// The whole report of a run.
pub fn run_html(run: &RunFolder, about: &About) -> String {
    let record = &run.record;
    let mut plots = Plots::default();
    let pictures = chart::pictures(record);
    // Charts with their own axis of time show how failures spread; charts without one show how latency is
    // distributed.
    let mut draw = |group: &str| {
        let mut found = pictures
            .iter()
            .filter(|one| one.group() == group)
            .peekable();
        let any = found.peek().is_some();
        any.then(|| picture::draw(found, &mut plots))
    };
    let [spread, timelines, tails] = ["cascade", "time", ""].map(&mut draw);
    let mut sections = Vec::new();
    let mut add = |id, title: &str, body: Option<Html>| {
        sections.extend(body.map(|body| Section::new(id, title, body)));
    };
    let why = crate::explain::html::draw(record);
    let why = (why.is_some() || spread.is_some())
        .then(|| html! { @for part in [why, spread].into_iter().flatten() { (part) } });
    add("overview", "Overview", overview(record, &mut plots));
    add("why", "What went wrong", why);
    if over_time::windows(&record.series) > 0 {
        let help = "All charts share one time axis. Drag over a chart to zoom, double-click to zoom out, click a name \
                    to hide a curve.";
        let timelines = timelines.map(|charts| html! { p.about { (help) } (charts) });
        add("anatomy", "Over time", timelines);
        add("tail", "Distribution of latency", tails);
        add(
            "users",
            "What users saw",
            Some(users::workloads(record, &mut plots)),
        );
    }
    add("tables", "Tables", Some(tables::of(record).markup()));
    sections.extend(about.sources(Some(&run.model)));
    let head = html! { (facts(run)) (verdict::draw(record, &Snapshot::default())) };
    page(&about.title(&record.model), &head, &sections, &plots)
}

/// When it went wrong, and where: one chart over time, and the topology.
fn overview(record: &RunRecord, plots: &mut Plots) -> Option<Html> {
    let timeline = (over_time::windows(&record.series) > 0).then(|| plots.draw(&timeline(record)));
    let topology = graph::draw(record);
    (timeline.is_some() || topology.is_some()).then(|| {
        html! {
            @if let Some(timeline) = timeline { (timeline) }
            @if let Some(topology) = topology { h3 #topology { "Topology" } (topology) }
        }
    })
}

/// What misses an objective: the availability or else the latency of those workloads, or else the backlog of queues. If
/// nothing does, availability if it is below 99 %, otherwise latency.
fn timeline(record: &RunRecord) -> Plot {
    let is_missed = |kind: &str| missed(record).any(|of| of.objective.starts_with(kind));
    let fails = |of: &Entry| of.mean("availability").is_some_and(|share| share < 0.99);
    let mut workloads = colored_workloads(record);
    let misses = |name: &str| missed(record).any(|of| of.workload == name);
    if workloads.iter().any(|colored| misses(colored.name)) {
        workloads.retain(|colored| misses(colored.name));
    }
    if is_missed("availability") {
        availability::plot(record, &workloads)
    } else if is_missed("latency") {
        latency::plot(record, &workloads)
    } else if is_missed("delay") || is_missed("completion") && !record.queues.is_empty() {
        chart::queues::backlog(&record.series)
    } else if record.workloads.values().any(fails) {
        availability::plot(record, &workloads)
    } else {
        latency::plot(record, &workloads)
    }
}

fn facts(run: &RunFolder) -> Html {
    let record: &RunRecord = &run.record;
    let times = plural(record.replications.into(), "run");
    html! {
        div.facts {
            span { "model " b { (record.model) } }
            span { b { (times) } " of " b { (seconds(record.simulated_s)) }
                @if record.warmup_s > 0.0 { " (warm-up " (seconds(record.warmup_s)) ")" } }
            span { "seed " b { (record.seed) } }
            span { b { (count(record.events)) } " events" }
            span { "fingerprint " b.mono { (record.fingerprint) } }
            span { "stormglass " b { (run.manifest.program.version) } }
        }
        (media::html::command(&run.manifest.command))
    }
}
