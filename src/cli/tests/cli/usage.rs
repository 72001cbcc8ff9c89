//! The basics of the program: its help, the page and the files of a run, `check`, `schema`, `new`, exit codes.

use crate::support::{command, commands, folder, names, stormglass, text};
use std::fs;
use std::path::Path;
use tempfile::TempDir;

/// No chance is involved: what a page says of it can be worked out by hand. For two seconds `back` takes 50 ms,
/// longer than its callers wait.
const TINY: &str = "
name: tiny
run: {duration: 20s, warmup: 2s, seed: 3}
slo: {availability: 99.9%, latency: {p99: 1s}}
policies:
  client: [{retry: {attempts: 2, backoff: 5ms, jitter: none}}, {timeout: 40ms}]
services:
  front: {workers: 8, threading: async, endpoints: {get: [{compute: 1ms}, {call: back.get}]}}
  back: {workers: 2, queue: {capacity: 20}, endpoints: {get: [{compute: 5ms}]}}
workloads:
  users: {target: front.get, policy: client, arrivals: {deterministic: {rate: 100/s}}}
faults:
  - {at: 10s, for: 2s, slow: {service: back, factor: 10}}
";

fn with_model() -> TempDir {
    folder(&[("tiny.yaml", TINY)])
}

fn json(dir: &Path, args: &[&str]) -> serde_json::Value {
    let args = [&["run", "tiny.yaml", "--format", "json"], args].concat();
    let (json, _) = stormglass(dir, &args, 0);
    serde_json::from_str(&json).unwrap()
}

const FILES: [&str; 20] = [
    "anatomy.png",
    "anatomy.svg",
    "availability.png",
    "availability.svg",
    "cascade.png",
    "cascade.svg",
    "ccdf.png",
    "ccdf.svg",
    "details.json",
    "failures.png",
    "failures.svg",
    "latency.png",
    "latency.svg",
    "manifest.json",
    "model.yaml",
    "percentiles.png",
    "percentiles.svg",
    "result.json",
    "summary.csv",
    "timeseries.csv",
];

#[test]
fn help() {
    for command in commands().into_iter().chain([String::new()]) {
        let (help, _) = stormglass(Path::new("."), &format!("{command} --help"), 0);
        insta::assert_snapshot!(format!("help_{command}"), help);
        let example = format!("\n  stormglass {command}");
        assert!(help.contains(&example), "{command} has no example");
    }
}

#[test]
fn every_command_that_can_use_several_threads_takes_their_number() {
    let mut without_flag = Vec::new();
    for command in commands() {
        let (help, _) = stormglass(Path::new("."), &format!("{command} --help"), 0);
        if !help.contains("--threads <N>") {
            without_flag.push(command);
            continue;
        }
        let (_, error) = stormglass(Path::new("."), &format!("{command} --threads 0"), 2);
        assert!(error.contains("1..=65535"), "{command}: {error}");
    }
    assert_eq!(
        without_flag,
        ["new", "trace", "schema", "completions", "man"]
    );
}

#[test]
fn a_run_prints_a_page_and_writes_its_files() {
    let dir = with_model();
    let (page, errors) = stormglass(dir.path(), "run tiny.yaml --replications 3", 0);
    assert_eq!(errors, "", "no progress without a terminal");
    insta::assert_snapshot!("page", page);
    assert_eq!(names(&dir.path().join("output/tiny")), FILES);
}

#[test]
fn two_runs_write_the_same_tables_and_charts() {
    let dir = with_model();
    let run = "run tiny.yaml --replications 2";
    stormglass(dir.path(), &format!("{run} --out a --threads 1"), 0);
    stormglass(dir.path(), &format!("{run} --out b --threads 2"), 0);
    for name in FILES.iter().filter(|name| **name != "result.json") {
        let [a, b] = ["a", "b"].map(|out| fs::read(dir.path().join(out).join(name)).unwrap());
        assert!(a == b, "{name} differs");
    }
}

#[test]
fn json_is_one_object_and_writes_files_only_with_out() {
    let dir = with_model();
    let record = json(dir.path(), &["--seed", "9"]);
    assert_eq!(record["model"], "tiny");
    assert_eq!(record["seed"], 9);
    assert_eq!(record["slo"].as_array().unwrap().len(), 2);
    assert!(record["workloads"]["users"]["issued"].as_u64().unwrap() > 1000);
    assert_eq!(names(dir.path()), ["tiny.yaml"]);

    json(dir.path(), &["--out", "here"]);
    assert_eq!(names(&dir.path().join("here")), FILES);
    assert_eq!(names(dir.path()), ["here", "tiny.yaml"]);
}

#[test]
fn short_options_are_sets_and_win_over_them() {
    let dir = with_model();
    let short = ["--duration", "5s", "--warmup", "1s", "--replications", "2"];
    let record = json(dir.path(), &short);
    assert_eq!(record["simulated_s"], 5.0);
    assert_eq!(record["warmup_s"], 1.0);
    assert_eq!(record["replications"], 2);
    let record = json(dir.path(), &["--seed", "5", "--set", "run.seed=4"]);
    assert_eq!(record["seed"], 5);
}

#[test]
fn a_missed_objective_ends_with_3_only_with_fail_on() {
    let dir = with_model();
    let run = "run tiny.yaml --format json";
    stormglass(dir.path(), run, 0);
    stormglass(dir.path(), &format!("{run} --fail-on slo"), 3);
    let met = format!("{run} --fail-on slo --set slo.availability=10%");
    stormglass(dir.path(), &met, 0);
}

#[test]
fn bad_input_ends_with_2_and_names_its_place() {
    let dir = with_model();
    fs::create_dir(dir.path().join("models")).unwrap();
    fs::write(dir.path().join("models/shop.yaml"), TINY).unwrap();
    let experiment = "model: shop.yaml\nvary: {run.seed: [1, 2]}";
    fs::write(dir.path().join("models/seeds.yaml"), experiment).unwrap();
    let error = |args: &str| {
        let (page, error) = stormglass(dir.path(), args, 2);
        assert_eq!(page, "");
        error
    };
    insta::assert_snapshot!("bad_set", error("run tiny.yaml --duration 10"));
    insta::assert_snapshot!("bad_command", error("fly"));
    for (args, part) in [
        ("run tiny.yaml --set seed", "PATH=VALUE"),
        ("run tiny.yaml --threads 0", "--threads"),
        ("tiny.yaml", "stormglass run tiny.yaml"),
    ] {
        let error = error(args);
        assert!(error.contains(part), "{args}: {error}");
    }
    for command in [
        "run",
        "check",
        "sweep",
        "compare",
        "capacity",
        "size",
        "tune",
        "weakest",
        "stability",
        "trace",
    ] {
        let goal = if command == "tune" {
            "--minimize cost"
        } else {
            ""
        };
        let example = match command {
            "sweep" => "name a file, such as `models/seeds.yaml`",
            _ => "name a file, such as `models/shop.yaml`",
        };
        for (file, part) in [
            ("tiny.yml", "no file `tiny.yml`; did you mean `tiny.yaml`?"),
            ("nothing.yaml", "no file `nothing.yaml`"),
            ("models", example),
        ] {
            let error = error(&format!("{command} {file} {goal}"));
            assert!(error.contains(part), "{command} {file}: {error}");
        }
    }
    assert_eq!(names(dir.path()), ["models", "tiny.yaml"]);
}

#[test]
fn check_reads_every_file() {
    let dir = with_model();
    let wrong = TINY.replace("workers: 8", "wokers: 8");
    fs::write(dir.path().join("bad.yaml"), wrong).unwrap();
    let (out, error) = stormglass(dir.path(), "check bad.yaml none.yaml tiny.yaml", 2);
    assert_eq!(out, "tiny.yaml: valid\n");
    for part in ["wokers", "workers", "bad.yaml:8", "none.yaml"] {
        assert!(error.contains(part), "{error}");
    }
}

#[test]
fn check_warns_and_strict_refuses() {
    let dir = with_model();
    let busy = TINY.replace("rate: 100/s", "rate: 500/s");
    fs::write(dir.path().join("busy.yaml"), busy).unwrap();
    for (args, code) in [("check busy.yaml", 0), ("check --strict busy.yaml", 2)] {
        let (out, warning) = stormglass(dir.path(), args, code);
        assert_eq!(out, "busy.yaml: valid, with 1 warning\n");
        for part in ["services.back: utilization 1.25", "busy.yaml:9"] {
            assert!(warning.contains(part), "{warning}");
        }
    }
    let printed = stormglass(dir.path(), "check --strict tiny.yaml", 0);
    assert_eq!(printed, ("tiny.yaml: valid\n".to_owned(), String::new()));
}

#[test]
fn check_prints_mistakes_and_warnings_as_json() {
    let dir = with_model();
    fs::write(
        dir.path().join("bad.yaml"),
        TINY.replace("workers: 8", "wokers: 8"),
    )
    .unwrap();
    fs::write(
        dir.path().join("busy.yaml"),
        TINY.replace("rate: 100/s", "rate: 500/s"),
    )
    .unwrap();
    let (out, errors) = stormglass(
        dir.path(),
        "check --format json bad.yaml none.yaml busy.yaml",
        2,
    );
    assert_eq!(errors, "");
    let found: serde_json::Value = serde_json::from_str(&out).unwrap();
    let [bad, none, busy] = [0, 1, 2].map(|at| &found["files"][at]);
    assert_eq!(
        [bad, none, busy].map(|file| file["valid"].clone()),
        [false, false, true]
    );
    assert_eq!(bad["errors"][0]["line"], 8);
    assert_eq!(none["errors"][0]["message"], "there is no file `none.yaml`");
    assert_eq!(busy["warnings"][0]["key"], "services.back");
    stormglass(dir.path(), "check --format json busy.yaml", 0);
    stormglass(dir.path(), "check --format json --strict busy.yaml", 2);
}

#[test]
fn schemas_are_json() {
    let schema = |args: &str| -> serde_json::Value {
        let (schema, _) = stormglass(Path::new("."), args, 0);
        serde_json::from_str(&schema).unwrap()
    };
    let model = schema("schema");
    assert!(model["$defs"].is_object());
    assert_eq!(model, schema("schema model"));
    let results = schema("schema results");
    assert!(results["properties"].get("fingerprint").is_some());
}

#[test]
fn what_new_writes_is_valid_and_runs() {
    let dir = folder(&[]);
    stormglass(dir.path(), "new shop", 0);
    let shop = dir.path().join("shop");
    assert_eq!(names(&shop), ["experiment.yaml", "model.yaml"]);
    stormglass(dir.path(), "check shop/model.yaml", 0);
    stormglass(
        dir.path(),
        "run shop/model.yaml --duration 30s --replications 1",
        0,
    );
    // Nothing fails in it.
    let mut calm = FILES.to_vec();
    calm.retain(|name| !name.starts_with("cascade") && !name.starts_with("failures"));
    assert_eq!(names(&dir.path().join("output/first-model")), calm);

    stormglass(
        dir.path(),
        "sweep shop/experiment.yaml --set run.duration=25s",
        0,
    );

    // It leaves alone what is there, and then does not write the other file either.
    fs::write(shop.join("model.yaml"), "mine").unwrap();
    fs::remove_file(shop.join("experiment.yaml")).unwrap();
    stormglass(dir.path(), "new shop", 2);
    assert_eq!(fs::read_to_string(shop.join("model.yaml")).unwrap(), "mine");
    assert_eq!(names(&shop), ["model.yaml"]);
}

#[test]
fn synthetic_models_pass_every_check_and_meet_their_objectives() {
    let dir = folder(&[]);
    for services in [1, 2, 100] {
        stormglass(
            dir.path(),
            &format!("new --like alibaba --services {services}"),
            0,
        );
        let model = format!("alibaba-{services}/model.yaml");
        stormglass(dir.path(), &format!("check --strict {model}"), 0);
        stormglass(
            dir.path(),
            &format!(
                "run {model} --duration 3s --warmup 1s --replications 4 --fail-on slo --format json"
            ),
            0,
        );
    }
    let same = "new again --like alibaba --services 100 --seed 1";
    stormglass(dir.path(), same, 0);
    let model =
        |folder: &str| fs::read_to_string(dir.path().join(folder).join("model.yaml")).unwrap();
    assert_eq!(model("again"), model("alibaba-100"));

    let refused = |args: &str, why: &str| {
        let (_, error) = stormglass(dir.path(), args, 2);
        assert!(error.contains(why), "{error}");
    };
    refused(same, "`again` already exists; nothing was written");
    refused("new x --like alibaba --services 0", "1..=10000");
    refused("new x --like alibaba --services 10001", "1..=10000");
    refused("new x --services 5", "--like");
    refused("new", "<DIR>");
    assert!(!dir.path().join("x").exists());
}

#[test]
fn pages_are_coloured_only_on_request() {
    let dir = with_model();
    let page = |name: &str, value: &str| {
        let mut run = command(dir.path(), "run tiny.yaml --duration 5s");
        run.env_remove("NO_COLOR").env(name, value);
        text(run.output().unwrap().stdout)
    };
    assert!(page("CLICOLOR_FORCE", "1").contains("\u{1b}["));
    assert!(!page("NO_COLOR", "1").contains('\u{1b}'));
}

#[test]
fn a_long_run_is_split() {
    let steady = TINY.split("faults:").next().unwrap();
    let dir = folder(&[("steady.yaml", steady), ("tiny.yaml", TINY)]);
    let mut pages = ["1", "2"].map(|threads| {
        let split = ["run", "steady.yaml", "--split", "6", "--threads", threads];
        let (json, _) = stormglass(dir.path(), &[&split[..], &["--format", "json"]].concat(), 0);
        serde_json::from_str::<serde_json::Value>(&json).unwrap()
    });
    for page in &mut pages {
        page["wall_s"].take();
    }
    assert_eq!(pages[0], pages[1]);
    // 18 s are measured, three in each part, with 100 requests a second.
    assert_eq!(pages[0]["replications"], 6);
    assert_eq!(pages[0]["simulated_s"], 5.0);
    let (_, refused) = stormglass(dir.path(), &["run", "tiny.yaml", "--split", "6"], 2);
    assert!(refused.contains("at a set time"), "{refused}");
}

#[test]
fn a_risk_is_shown_and_does_not_fail_a_strict_check() {
    let model =
        "services: {api: {workers: 9, shutdown: {grace: 10s}, endpoints: {export: [compute: 1m]}}}
workloads: {users: {target: api.export, arrivals: {poisson: {rate: 2/min}}}}";
    let dir = folder(&[("m.yaml", model)]);
    let (_, warnings) = stormglass(dir.path(), "check --strict m.yaml", 0);
    assert!(
        warnings.contains("services.api.shutdown.grace"),
        "{warnings}"
    );
    stormglass(
        dir.path(),
        "check --strict m.yaml --set services.api.workers=1",
        2,
    );
}
