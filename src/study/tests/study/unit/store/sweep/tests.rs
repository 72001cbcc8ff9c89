//! Sweeps in folders: what is kept there, and how shards are combined.

use crate::unit::search::sweep::tests::{MODEL, program};
use policy::custom::Registry;
use std::fs;
use std::path::{Path, PathBuf};
use store::sweep::source_of;
use stormglass_study::sweep::*;
use stormglass_study::{Options, Progress};
use tempfile::TempDir;

struct Place {
    dir: TempDir,
}

impl Place {
    fn new() -> Self {
        let dir = tempfile::tempdir().unwrap();
        fs::write(dir.path().join("m.yaml"), MODEL).unwrap();
        Self { dir }
    }

    fn folder(&self, name: &str) -> PathBuf {
        self.dir.path().join(name)
    }

    fn plan(&self, text: &str) -> SweepPlan {
        let file = self.dir.path().join("e.yaml");
        fs::write(&file, format!("model: m.yaml\n{text}")).unwrap();
        let experiment = model::load_experiment(&file).unwrap_or_else(|e| panic!("{e:?}"));
        let (registry, progress) = (Registry::new(), Progress::new());
        let template = model::Template::load(&experiment.model, &registry).map(std::sync::Arc::new);
        let [own, model] = [&file, &experiment.model].map(|file| source_of(file));
        SweepPlan::of(&experiment, template, own, model, &program(), &progress).unwrap()
    }
}

/// Runs a shard, and returns its result and the number of replications that were simulated.
fn part(plan: &SweepPlan, folder: &Path, (shard, of): (u32, u32)) -> (SweepResults, u32) {
    let (store, progress) = (CellStore::new(folder), Progress::new());
    let wanted = |cell: &Cell| Outline::shard_of(cell.index, of) == shard;
    let swept = sweep(plan, wanted, &store, &Options::default(), &progress).unwrap();
    store.put_shard(shard, of, &plan.outline).unwrap();
    (swept, progress.finished())
}

fn whole(plan: &SweepPlan, folder: &Path) -> (SweepResults, u32) {
    part(plan, folder, (1, 1))
}

#[test]
fn one_more_value_runs_the_new_cells_only() {
    let place = Place::new();
    let folder = place.folder("out");
    let small =
        place.plan("vary: {services.server.workers: [1, 2], run.seed: [1, 2]}\nreplications: 3");
    let (swept, runs) = whole(&small, &folder);
    assert_eq!((swept.reused, runs), (0, 4 * 3));
    let (again, runs) = whole(&small, &folder);
    assert_eq!((again.reused, runs), (4, 0));
    assert_eq!(again.finished, swept.finished);
    let large =
        place.plan("vary: {services.server.workers: [1, 2, 3], run.seed: [1, 2]}\nreplications: 3");
    let (more, runs) = whole(&large, &folder);
    assert_eq!((more.reused, runs), (4, 2 * 3));
    assert_eq!(more.finished[..4], swept.finished);
}

#[test]
fn shards_give_what_one_machine_gives_with_sequential_stopping_too() {
    let place = Place::new();
    let plan = place.plan(
        "vary: {workloads.users.arrivals.poisson.rate: {from: 10/s, to: 90/s, steps: 7}, run.duration: [60s]}
replications: {min: 2, max: 9, until: {metric: users.latency.mean, half_width: 10%}}",
    );
    let (one, _) = whole(&plan, &place.folder("one"));
    let counts: Vec<usize> = one.finished.iter().map(|r| r.values.len()).collect();
    assert!(counts.iter().any(|n| *n != counts[0]), "{counts:?}");
    for of in [2, 3, 10] {
        let folders: Vec<PathBuf> = (1..=of)
            .map(|shard| place.folder(&format!("{shard} of {of}")))
            .collect();
        for (shard, folder) in (1..=of).zip(&folders) {
            part(&plan, folder, (shard, of));
        }
        let reversed: Vec<PathBuf> = folders.into_iter().rev().collect();
        let (outline, results) = merge(&reversed).unwrap();
        assert_eq!((outline, &results), (plan.outline.clone(), &one.finished));
    }
}

#[test]
fn the_command_for_a_missing_first_shard_has_the_flags_of_the_others() {
    let place = Place::new();
    let mut plan = place.plan("vary: {services.server.workers: [1, 2]}\nreplications: 2");
    plan.outline.design.flags = " --flag".to_owned();
    let folder = place.folder("second");
    part(&plan, &folder, (2, 2));
    let error = merge(&[folder]).unwrap_err().to_string();
    assert!(error.contains(" --flag --shard 1/2"), "{error}");
}

#[test]
fn shards_that_do_not_fit_are_refused() {
    const EXPERIMENT: &str = "vary: {services.server.workers: [1, 2, 3]}\nreplications: 2";
    let place = Place::new();
    let plan = place.plan(EXPERIMENT);
    let [a, b, c, none] = ["a", "b", "c", "none"].map(|name| place.folder(name));
    part(&plan, &a, (1, 3));
    part(&plan, &a, (3, 3));
    part(&plan, &b, (1, 3));
    part(&plan, &c, (2, 2));
    let error = |folders: &[&PathBuf]| {
        let folders: Vec<PathBuf> = folders.iter().map(|f| (*f).clone()).collect();
        merge(&folders).unwrap_err().to_string()
    };
    assert!(
        error(&[&a]).starts_with("of 3 shards, 2 is missing"),
        "{}",
        error(&[&a])
    );
    assert!(error(&[&a]).contains("--shard 2/3"));
    assert!(error(&[&b]).starts_with("of 3 shards, 2, 3 are missing"));
    assert!(error(&[&a, &b]).starts_with("shard 1 of 3 appears twice"));
    assert!(error(&[&a, &a]).starts_with("shard 1 of 3 appears twice"));
    assert!(error(&[&a, &c]).contains("one of 2 shards, not of 3"));
    assert!(error(&[&a, &none]).contains("has no finished shard"));

    // One cell is missing, and one is incomplete.
    let (swept, _) = part(&plan, &b, (2, 3));
    part(&plan, &b, (3, 3));
    assert!(merge(std::slice::from_ref(&b)).is_ok());
    let cell = b.join(format!("cells/{}.json", swept.finished[0].key));
    let bytes = fs::read(&cell).unwrap();
    fs::write(&cell, &bytes[..bytes.len() / 2]).unwrap();
    let half = error(&[&b]);
    assert!(
        half.contains("shard 2 of 3") && half.contains("cell 1"),
        "{half}"
    );
    fs::remove_file(&cell).unwrap();
    assert_eq!(error(&[&b]), half);
    // The message suggests a command that helps: the shard runs the missing cells.
    part(&plan, &b, (2, 3));
    assert!(merge(std::slice::from_ref(&b)).is_ok());

    // A record that was changed, or is incomplete.
    let record = b.join("shard-2-of-3.json");
    let text = fs::read_to_string(&record).unwrap();
    for wrong in [
        text.replace("\"seed\": 1", "\"seed\": 2"),
        text[..99].to_owned(),
    ] {
        fs::write(&record, wrong).unwrap();
        assert!(error(&[&b]).contains("cannot be read"));
    }
    fs::write(&record, text).unwrap();

    // Results of another study.
    let other = place.plan(&EXPERIMENT.replace("replications: 2", "replications: 3"));
    part(&other, &none, (2, 3));
    assert!(error(&[&a, &none]).contains("the experiment file differs"));
    fs::write(place.folder("m.yaml"), MODEL.replace("60/s", "61/s")).unwrap();
    part(&place.plan(EXPERIMENT), &none, (2, 3));
    assert!(error(&[&a, &none]).contains("the model file differs"));
    fs::write(place.dir.path().join("m.yaml"), MODEL).unwrap();
    let mut other = plan.clone();
    other.outline.program.hash = "other".into();
    other.outline = other.outline.hashed();
    part(&other, &none, (2, 3));
    assert!(error(&[&a, &none]).contains("another program"));
}

#[test]
fn partial_files_of_a_killed_sweep_are_removed() {
    let place = Place::new();
    let folder = place.folder("out");
    let plan = place.plan("vary: {run.seed: [1, 2]}\nreplications: 2");
    let key = &plan.outline.cells[0].key;
    fs::create_dir_all(folder.join("cells")).unwrap();
    let part = folder.join(format!("cells/{key}.json.77.part"));
    let others = folder.join("cells/0123.json.77.part");
    for path in [&part, &others] {
        fs::write(path, "{").unwrap();
    }
    whole(&plan, &folder);
    assert!(!part.exists() && others.exists());
}

#[test]
fn written_files_match_their_schemas() {
    let place = Place::new();
    let folder = place.folder("out");
    let plan = place.plan(
        "set: {run.duration: 4s}
vary: {services.server.queue: {none: {capacity: 1}, some: {capacity: 9}}}
replications: {min: 2, max: 3, until: {metric: users.availability, half_width: 1%}}",
    );
    let (swept, _) = whole(&plan, &folder);
    let record = SweepRecord::new(&plan.outline, swept.finished);
    let store = CellStore::new(&folder);
    for (text, schema) in [
        (manifest(&plan.outline, &record), manifest_schema()),
        (tasks(&plan.outline, &store, 3, &[]), plan_schema()),
    ] {
        let [value, schema] = [text, schema].map(|text| serde_json::from_str(&text).unwrap());
        crate::unit::testing::conforms_to(&value, &schema);
    }
}

/// The only replication of a cell has the same intervals as a run of the same model, however it was computed.
/// If something changes at a set time, or with several replications, there are no intervals within one.
#[test]
fn one_replication_has_an_interval_within_it() {
    let place = Place::new();
    let faults = "faults: [[], [{at: 30s, for: 1s, pause: {service: server}}]]";
    let text = format!("set: {{run.duration: 60s}}\nvary: {{{faults}}}\nreplications:");
    let plan = place.plan(&format!("{text} 1"));
    let (swept, _) = whole(&plan, &place.folder("one"));
    let [steady, faulty] = &swept.finished[..] else {
        panic!("two cells");
    };
    assert_eq!(faulty.within, None);

    let model = plan.model(&plan.outline.cells[0]);
    let run = stormglass_study::run(&model, &Options::default(), &Progress::new()).unwrap();
    let within = run.within_run.unwrap();
    let mut checked = 0;
    for (at, figure) in steady.figures.iter().enumerate() {
        let expected = within.metrics.get(&figure.name).filter(|w| w.reliable);
        let expected = expected.filter(|w| w.low < w.high);
        let estimate = steady.estimate(at);
        let ends = estimate.low.zip(estimate.high);
        assert_eq!(ends, expected.map(|w| (w.low, w.high)), "{}", figure.name);
        let method = expected.map(|_| Method::BatchMeans);
        assert_eq!(steady.estimate_and_method(at).1, method, "{}", figure.name);
        assert_eq!(faulty.estimate_and_method(at).1, None, "{}", figure.name);
        checked += usize::from(method.is_some());
    }
    assert!(checked >= 3, "{checked} intervals");
    // The record on disk is complete.
    let kept = CellStore::new(&place.folder("one")).get(&steady.key);
    assert_eq!(kept.as_ref(), Some(steady));

    let plan = place.plan(&format!("{text} 2"));
    let (swept, _) = whole(&plan, &place.folder("two"));
    let throughput = |figure: &Figure| figure.name == "users.throughput";
    for result in &swept.finished {
        assert_eq!(result.within, None);
        let at = result.figures.iter().position(throughput).unwrap();
        assert_eq!(result.estimate_and_method(at).1, Some(Method::Replications));
    }
}
