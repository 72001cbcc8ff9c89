//! The warning of a warm-up that is too short. An M/M/1 queue at 95 % needs about 400 service times to fill.

use crate::support::{folder, read, stormglass};
use serde_json::Value;

const MODEL: &str = "
run: {duration: 400s, warmup: 40s, replications: 10}
services: {s: {instances: 10, endpoints: {job: [compute: {exponential: {mean: 1s}}]}}}
workloads: {u: {target: s.job, arrivals: {poisson: {rate: 9.5/s}}}}
";

fn warns(warnings: &Value) -> bool {
    let mut all = warnings.as_array().into_iter().flatten();
    all.any(|text| text.as_str().unwrap().contains("`run.warmup`"))
}

#[test]
fn a_run_warns_unless_its_warm_up_is_long_or_it_has_a_fault() {
    let dir = folder(&[("m.yaml", MODEL)]);
    let with_queue = [
        "queues.q={consumer: s.job}",
        "services.web={endpoints: {put: [publish: q]}}",
        "services.s.instances=1",
        "workloads.u={target: web.put, arrivals: {poisson: {rate: 0.98/s}}}",
    ];
    for (sets, expected) in [
        (&[][..], true),
        (&with_queue, true),
        (&["run.warmup=3000s", "run.duration=6000s"], false),
        (
            &["faults=[{at: 50s, errors: {service: s, ratio: 1%}}]"],
            false,
        ),
    ] {
        let mut args = vec!["run", "m.yaml", "--format=json"];
        args.extend(sets.iter().flat_map(|set| ["--set", set]));
        let run: Value = serde_json::from_str(&stormglass(dir.path(), &args, 0).0).unwrap();
        assert_eq!(warns(&run["warnings"]), expected, "{sets:?}");
    }
}

#[test]
fn a_sweep_warns_of_the_cells_that_are_slow_to_fill() {
    let dir = folder(&[
        ("m.yaml", MODEL),
        ("e.yaml", "{model: m.yaml, vary: {run.load: [0.3x, 1x]}}"),
    ]);
    let page = stormglass(dir.path(), "sweep e.yaml --out o", 0).0;
    let manifest: Value = serde_json::from_str(&read(&dir, "o/manifest.json")).unwrap();
    assert_eq!(
        [0, 1].map(|cell| warns(&manifest["cells"][cell]["warnings"])),
        [false, true]
    );
    assert!(page.contains("`run.warmup`"));
}

/// The shedder starts by admitting six times the capacity, and takes minutes to settle.
#[test]
fn a_run_warns_while_its_availability_rises() {
    let model = "run: {duration: 100s, warmup: 60s}
policies: {t: [timeout: 500ms]}
services: {s: {admission: {priority_shedding: {}}, endpoints: {get: [compute: 10ms]}}}
workloads: {u: {target: s.get, policy: t, keys: {count: 10000}, arrivals: {poisson: {rate: 600/s}}}}";
    let dir = folder(&[("m.yaml", model)]);
    for (times, expected) in [("", true), ("--warmup 300s --duration 340s", false)] {
        let args = format!("run m.yaml --format=json {times}");
        let run: Value = serde_json::from_str(&stormglass(dir.path(), args.trim(), 0).0).unwrap();
        assert_eq!(warns(&run["warnings"]), expected, "{times}");
    }
}
