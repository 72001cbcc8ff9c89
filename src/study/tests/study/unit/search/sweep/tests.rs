//! Sweeps of a small model in memory: which cells are run, and which are not repeated.

use crate::unit::testing;
use model::Template;
use policy::custom::Registry;
use search::sweep::*;
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering::Relaxed};
use stormglass_study::{Options, Progress, StudyError};

pub(crate) const MODEL: &str = "
run: {duration: 5s}
services: {server: {workers: 1, endpoints: {serve: [{compute: {exponential: {mean: 10ms}}}]}}}
workloads: {users: {target: server.serve, arrivals: {poisson: {rate: 60/s}}}}
";

pub(crate) fn program() -> Program {
    let (version, hash) = ("0".into(), "none".into());
    Program { version, hash }
}

fn plan(text: &str) -> SweepPlan {
    plan_of(MODEL, text)
}

fn plan_of(model: &str, text: &str) -> SweepPlan {
    let text = format!("model: m.yaml\n{text}");
    let experiment = model::read_experiment(&text, "e.yaml").unwrap();
    let template = Template::of_text(model.to_owned(), "m.yaml".as_ref(), &Registry::new());
    let [own, model] = [("e.yaml", &*text), ("m.yaml", model)]
        .map(|(file, text)| Source::new(file, text.as_bytes()));
    let (template, progress) = (template.map(Arc::new), Progress::new());
    SweepPlan::of(&experiment, template, own, model, &program(), &progress).unwrap()
}

/// The result, and the number of replications that were simulated.
fn whole(plan: &SweepPlan, cells: &MemoryCells) -> (SweepResults, u32) {
    let progress = Progress::new();
    let swept = sweep(plan, |_| true, cells, &Options::default(), &progress).unwrap();
    (swept, progress.finished())
}

#[test]
fn a_sweep_that_its_callback_has_stopped_goes_on_from_there() {
    let plan = plan("vary: {run.seed: [1, 2, 3, 4, 5]}\nreplications: 2");
    let cells = MemoryCells::default();
    let progress = testing::stopping(|progress| progress.cells().0 == 2);
    let part = || sweep(&plan, |_| true, &cells, &Options::default(), &progress);
    let stopped = testing::on_threads(1, part).unwrap().outline.stopped;
    assert!(stopped.unwrap().contains("after 2 of 5 cells"));
    let (rest, runs) = whole(&plan, &cells);
    assert_eq!((rest.reused, runs), (2, 3 * 2));
    assert_eq!(
        rest.finished,
        whole(&plan, &MemoryCells::default()).0.finished
    );
}

#[test]
fn cells_that_are_the_same_are_run_once() {
    // Rounded to whole numbers: 1, 2, 2, 3, 3.
    let range = "{from: 1, to: 3, steps: 5}";
    let plan = plan(&format!(
        "vary: {{services.server.workers: {range}}}\nreplications: 2"
    ));
    assert_eq!(plan.outline.cells[1].key, plan.outline.cells[2].key);
    let (swept, runs) = whole(&plan, &MemoryCells::default());
    assert_eq!(runs, 3 * 2);
    assert_eq!(swept.finished.len(), 5);
    assert_eq!(swept.finished[1], swept.finished[2]);
}

#[test]
fn a_figure_that_some_cells_lack_is_empty_there() {
    let more = "{serve: [{compute: 1ms}], other: [{compute: 1ms}]}";
    let users = "{users: {target: server.serve, arrivals: {poisson: {rate: 60/s}}}}";
    let both = "{users: {target: server.serve, arrivals: {poisson: {rate: 60/s}}}, \
                bots: {target: server.serve, arrivals: {poisson: {rate: 60/s}}}}";
    let plan = plan(&format!(
        "set: {{services.server.endpoints: {more}}}\nvary: {{workloads: [{both}, {users}]}}
replications: 2\nmetrics: [users.throughput, bots.throughput]"
    ));
    let (swept, _) = whole(&plan, &MemoryCells::default());
    let record = SweepRecord::new(&plan.outline, swept.finished);
    let names: Vec<&str> = record.figures.iter().map(|f| &*f.name).collect();
    assert_eq!(names, ["users.throughput", "bots.throughput"]);
    for (cell, there) in [(0, [true, true]), (1, [true, false])] {
        let places = [0, 1].map(|figure| record.place(cell, figure));
        assert_eq!(places.map(|place| place.is_some()), there);
        for (figure, place) in places.into_iter().enumerate() {
            if let Some(place) = place {
                let found = &record.results[cell].figures[place];
                assert_eq!(found, &record.figures[figure]);
            }
        }
    }
    // A metric that no cell has is an error.
    let mut wrong = plan.clone();
    wrong.outline.metrics.push("nobody.throughput".into());
    let (store, progress) = (MemoryCells::default(), Progress::new());
    let error = sweep(&wrong, |_| true, &store, &Options::default(), &progress);
    assert!(matches!(error, Err(StudyError::NoMetric { name, .. }) if name == "nobody.throughput"));
}

/// The model with idle services, so that it has so many.
fn with_services(count: usize) -> String {
    let idle = (1..count).map(|at| format!("s{at}: {{endpoints: {{e: [{{compute: 1ms}}]}}}}, "));
    let services = format!(
        "slo: {{latency: {{p99: 1s}}}}\nservices: {{{}",
        String::from_iter(idle)
    );
    MODEL.replace("services: {", &services)
}

#[test]
fn other_metrics_need_no_new_runs_of_an_ordinary_model() {
    let plan = |metrics| {
        plan(&format!(
            "vary: {{run.seed: [1]}}\nreplications: 2\nmetrics: [{metrics}]"
        ))
    };
    let cells = MemoryCells::default();
    let (first, _) = whole(&plan("users.throughput"), &cells);
    assert_eq!(first.finished[0].warnings, [] as [String; 0]);
    let other = plan("services.server.utilization_peak");
    let (swept, runs) = whole(&other, &cells);
    let record = SweepRecord::new(&other.outline, swept.finished);
    assert_eq!(runs, 0);
    assert!(record.estimate(0, 0).mean > Some(0.6));
}

#[test]
fn cells_of_a_large_model_keep_the_named_metrics_and_say_so() {
    let model = with_services(1001);
    let cells = MemoryCells::default();
    let swept = |metrics: &str| {
        let replications =
            "{min: 2, max: 2, until: {metric: services.server.wait.mean, half_width: 1%}}";
        let text = format!("vary: {{run.seed: [1]}}\nreplications: {replications}\n{metrics}");
        let (mut swept, runs) = whole(&plan_of(&model, &text), &cells);
        (swept.finished.remove(0), runs)
    };
    let of_services = |cell: &CellResult| {
        let names = cell.figures.iter().map(|figure| &figure.name);
        Vec::from_iter(
            names.filter_map(|name| Some(name.strip_prefix("services.server.")?.to_owned())),
        )
    };

    let (all, _) = swept("");
    assert!(all.figures.len() > 10_000 && all.warnings.is_empty());
    let (few, _) = swept("metrics: [services.server.service_time_ms]");
    assert!(few.figures.len() < 50, "{:?}", few.figures);
    assert_eq!(of_services(&few), ["service_time", "wait.mean"]);
    assert!(few.warnings[0].starts_with("with 1001 services, cells keep only"));
    assert!(few.compliance.is_some() && few.compliance == all.compliance);
    for (at, figure) in few.figures.iter().enumerate() {
        let there = all.figures.iter().position(|it| it == figure).unwrap();
        assert_eq!(few.estimate(at), all.estimate(there), "{}", figure.name);
    }

    // Those of workloads are always there.
    assert_eq!(
        swept("metrics: [users.throughput, services.server.service_time]"),
        (few, 0)
    );
    let (other, runs) = swept("metrics: [services.server.utilization_peak]");
    assert_eq!(of_services(&other), ["utilization_peak", "wait.mean"]);
    assert!(runs >= 2);
}

/// The clock advances by 1 s whenever it is read. So a pilot is stopped at once, and seems to have taken seconds.
#[test]
fn a_forecast_counts_cells_and_replications_by_the_clock_of_the_host() {
    let plan = plan(
        "vary: {run.seed: [1, 2, 3, 4]}
replications: {min: 2, max: 6, until: {metric: users.availability, half_width: 1%}}",
    );
    let cells: Vec<&Cell> = plan.outline.cells.iter().collect();
    let reads = AtomicU32::new(0);
    let progress = Progress::new().with_clock(move || reads.fetch_add(1, Relaxed).into());
    let of = |cells| forecast(&plan, cells, &Options::default(), &progress);
    let forecast = of(&cells).unwrap();
    assert!(forecast.least_s > 4.0 * 2.0, "{forecast:?}");
    assert!((forecast.most_s / forecast.least_s - 3.0).abs() < 1e-9);
    assert_eq!(of(&[]), None);
}
