//! `--plugin`: another program decides for a `custom` layer. These plugins are shell scripts.

use crate::support::{command, files_below, finish, folder, stormglass};
use serde_json::Value;
use std::fs;
use std::path::Path;
use std::process::{Command, Stdio};
use tempfile::TempDir;

/// A bulkhead with the setting `limit`. It logs its start, and `FAULT` runs at its 20th request.
const SCRIPT: &str = r#"
echo $$ >>started
echo "stormglass-plugin 1 ${VERSION:-one}"
count=0
while read -r verb object call now seed outcome; do
    count=$((count + 1))
    if [ $count = 20 ]; then eval "${FAULT:-:}"; fi
    case $verb/$call in
    new/limit=*) eval "free$object=${call#limit=}"; echo ok ;;
    new/*) echo 'error there is no setting `other`' ;;
    admit/*) if [ $((free$object)) -gt 0 ]; then : $((free$object -= 1)); echo pass; else echo reject; fi ;;
    end/*) : $((free$object += 1)); echo done ;;
    esac
done
"#;

const MODEL: &str = "
name: m
run: {duration: 5s, warmup: 0s, replications: 4}
slo: {availability: 50%}
policies:
  p: [custom: {implementation: gate, with: {limit: 2}}, timeout: 300ms]
services:
  web: {instances: 3, workers: 9, endpoints: {get: [{call: db.get, policy: p}]}}
  db: {workers: 99, endpoints: {get: [wait: {exponential: {mean: 200ms}}]}}
workloads: {users: {target: web.get, arrivals: {poisson: {rate: 20/s}}}}
";
const EXPERIMENT: &str = "
name: e
model: m.yaml
replications: 2
vary: {policies.p.custom.with.limit: [1, 2]}
";
const GATE: &str = "--plugin=gate=. ./gate.sh";

fn project() -> TempDir {
    folder(&[
        ("gate.sh", SCRIPT),
        ("m.yaml", MODEL),
        ("e.yaml", EXPERIMENT),
    ])
}

fn json(dir: &Path, args: &[&str]) -> Value {
    let args = [args, &["--format", "json"]].concat();
    serde_json::from_str(&stormglass(dir, &args, 0).0).unwrap()
}

/// Whether a process whose number is in a file still runs.
fn any_runs(file: &Path) -> bool {
    let runs = |pid: &str| {
        let status = fs::read_to_string(format!("/proc/{pid}/status"));
        status.is_ok_and(|status| !status.contains("(zombie)"))
    };
    // A killed process needs a moment to go.
    (0..100).all(|_| {
        let runs = fs::read_to_string(file).unwrap().lines().any(runs);
        if runs {
            std::thread::sleep(std::time::Duration::from_millis(50));
        }
        runs
    })
}

/// The built-in layer has one state for each of the three calling instances.
#[test]
fn a_plugin_decides_as_the_same_built_in_layer_on_any_number_of_threads() {
    let dir = project();
    let set = "--set=policies.p.0={bulkhead: {max_concurrent: 2}}";
    let built_in = json(dir.path(), &["run", "m.yaml", set]);
    assert!(built_in["calls"]["web->db.get"]["failed"]["rejected"].as_u64() > Some(20));
    for threads in ["--threads=1", "--threads=3"] {
        let plugin = json(dir.path(), &["run", "m.yaml", GATE, threads]);
        assert_eq!(plugin["workloads"], built_in["workloads"]);
    }
    assert!(!any_runs(&dir.path().join("started")));
}

#[test]
fn comparisons_and_searches_take_a_plugin() {
    let dir = project();
    let with = "--with=policies.p.custom.with.limit=9";
    let compared = json(
        dir.path(),
        &["compare", "m.yaml", with, "--replications=2", GATE],
    );
    assert!(compared.to_string().contains("limit"));
    // The script answers each request of each run, which takes long.
    let fewer = "--set=workloads.users.arrivals.poisson.rate=5/s";
    json(
        dir.path(),
        &[
            "tune",
            "e.yaml",
            "--maximize=users.availability",
            fewer,
            GATE,
        ],
    );
    stormglass(dir.path(), &["run", "m.yaml", "--out=run", GATE], 0);
    json(dir.path(), &["explain", "run", "--no-fixes", GATE]);
}

#[test]
fn a_plugin_that_fails_leaves_no_process_and_no_result() {
    for (fault, says) in [
        ("exit 3", "exit status: 3"),
        ("wait", "--plugin-timeout"),
        ("echo maybe", "maybe"),
        ("printf 'pass\\ndone\\n'", "expected"),
        ("while :; do printf xxxxxxxx; done", "one line"),
    ] {
        for args in [
            ["run", "m.yaml"],
            ["sweep", "e.yaml"],
            ["capacity", "m.yaml"],
        ] {
            let dir = project();
            let mut run = command(dir.path(), &args);
            run.args([GATE, "--plugin-timeout=2s", "--out=out"]);
            // With a child that would outlive it.
            run.env(
                "FAULT",
                format!("/bin/sleep 600 >&- 2>&- & echo $! >>started; {fault}"),
            );
            let (out, errors) = finish(run, 1);
            assert!(
                out.is_empty() && errors.contains("`gate`") && errors.contains(says),
                "{errors}"
            );
            assert!(!errors.contains("panicked"), "{errors}");
            assert!(!any_runs(&dir.path().join("started")), "{fault}");
            let out = dir.path().join("out");
            assert!(!out.exists() || files_below(&out).is_empty(), "{fault}");
        }
    }
}

#[test]
fn a_signal_ends_a_plugin_that_hangs() {
    for (signal, code) in [("-INT", Some(130)), ("-KILL", None)] {
        let dir = project();
        let mut run = command(dir.path(), &["run", "m.yaml", GATE, "--plugin-timeout=1h"]);
        run.env(
            "FAULT",
            "/bin/sleep 90 & echo $! >>started; : >hangs; wait; : >woke",
        );
        let mut child = run.stderr(Stdio::null()).spawn().unwrap();
        while !dir.path().join("hangs").exists() {
            assert_eq!(child.try_wait().unwrap(), None);
            std::thread::sleep(std::time::Duration::from_millis(10));
        }
        Command::new("kill")
            .args([signal, &child.id().to_string()])
            .status()
            .unwrap();
        assert_eq!(child.wait().unwrap().code(), code);
        assert!(!any_runs(&dir.path().join("started")), "{signal}");
        assert!(!dir.path().join("woke").exists(), "{signal}");
    }
}

#[test]
fn a_program_that_is_no_plugin_is_refused() {
    let dir = project();
    for (program, says) in [
        ("./missing", "127"),
        ("echo hello", "stormglass-plugin 1 VERSION"),
        ("echo stormglass-plugin 3 new", "version 1 or 2"),
    ] {
        let (_, errors) = stormglass(
            dir.path(),
            &["run", "m.yaml", &format!("--plugin=gate={program}")],
            1,
        );
        assert!(errors.contains(says), "{errors}");
    }
    stormglass(dir.path(), "run m.yaml --plugin gate", 2);
}

#[test]
fn a_setting_that_the_plugin_refuses_is_an_error_at_its_place() {
    let dir = project();
    fs::write(dir.path().join("m.yaml"), MODEL.replace("limit", "other")).unwrap();
    let (out, _) = stormglass(dir.path(), &["check", "m.yaml", "--format=json", GATE], 2);
    let error = &serde_json::from_str::<Value>(&out).unwrap()["files"][0]["errors"][0];
    assert_eq!(
        (&error["line"], &error["key"]),
        (&6.into(), &"policies.p.0.custom.with.other".into()),
        "{error}"
    );
}

#[test]
fn only_the_flag_starts_a_program() {
    let dir = project();
    stormglass(dir.path(), &["run", "m.yaml", "--out=run", GATE], 0);
    stormglass(dir.path(), &["sweep", "e.yaml", "--out=sweep", GATE], 0);
    fs::remove_file(dir.path().join("started")).unwrap();
    for args in ["run m.yaml", "sweep e.yaml --out sweep"] {
        assert!(stormglass(dir.path(), args, 2).1.contains("--plugin"));
    }
    for args in [
        "report run",
        "report sweep",
        "explain run",
        "ui m.yaml --plugin=gate=true",
    ] {
        command(dir.path(), args).output().unwrap();
    }
    assert!(!dir.path().join("started").exists());
}

#[test]
fn a_sweep_resumes_only_with_the_same_version() {
    let dir = project();
    stormglass(dir.path(), &["sweep", "e.yaml", GATE], 0);
    for (version, is_finished) in [("one", true), ("two", false)] {
        let mut plan = command(
            dir.path(),
            &["sweep", "e.yaml", GATE, "--dry-run", "--format=json"],
        );
        plan.env("VERSION", version);
        let plan: Value = serde_json::from_str(&finish(plan, 0).0).unwrap();
        assert_eq!(plan["cells"][0]["finished"], is_finished);
        assert!(
            plan["tasks"][0]["command"]
                .as_array()
                .unwrap()
                .contains(&GATE.into())
        );
    }
}

/// Runs `models/checkout.yaml` with a built-in layer at this position of the policy `charge`, and then with an example plugin.
fn assert_same_counts(name: &str, position: usize, built_in: &str, settings: &str) {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
    let run = |layer: &str| {
        let (set, plugin) = (
            format!("--set=policies.charge.{position}={layer}"),
            format!("--plugin={name}=plugins/{name}/run"),
        );
        let mut run = command(
            &root,
            &[
                "run",
                "models/checkout.yaml",
                "--format=json",
                &set,
                &plugin,
            ],
        );
        run.envs(std::env::vars_os());
        serde_json::from_str::<Value>(&finish(run, 0).0).unwrap()
    };
    let built_in = run(built_in);
    let real = run(&format!(
        "{{custom: {{implementation: {name}, with: {{{settings}}}}}}}"
    ));
    assert!(built_in["calls"]["order->payment.charge"]["failed"]["rejected"].as_u64() > Some(1000));
    assert_eq!(real["workloads"], built_in["workloads"], "{settings}");
    for key in ["attempts", "failed"] {
        let count = |result: &Value| result["calls"]["order->payment.charge"][key].clone();
        assert_eq!(count(&real), count(&built_in), "{settings}");
    }
}

#[test]
#[ignore = "needs Java, Maven and Go"]
fn the_example_plugins_give_the_counts_of_their_presets() {
    for (name, preset, settings) in [
        (
            "resilience4j",
            "minimum_calls: 20, open_for: 5s, half_open_calls: 5",
            "circuitbreaker: {minimumNumberOfCalls: 20, waitDurationInOpenState: 5s, permittedNumberOfCallsInHalfOpenState: 5}",
        ),
        (
            "gobreaker",
            "open_for: 5s, half_open_calls: 5",
            "Timeout: 5s, MaxRequests: 5",
        ),
    ] {
        let built_in = format!("{{circuit_breaker: {{preset: {name}, {preset}}}}}");
        assert_same_counts(name, 1, &built_in, settings);
    }
}

#[test]
#[ignore = "needs Node.js; .ci/plugins runs it"]
fn the_cockatiel_plugin_gives_the_counts_of_its_presets() {
    // The keys of the preset without its rules, because a plugin cannot make a call wait for another one.
    assert_same_counts(
        "cockatiel",
        1,
        "{circuit_breaker: {window: {consecutive: 5}, minimum_calls: 1, open_for: 10s, half_open_calls: 1, end_of_open: at}}",
        "circuitBreaker: {halfOpenAfter: 10s, breaker: {ConsecutiveBreaker: 5}}",
    );
    // Without jitter, because a plugin draws a seed for every request, and the preset only for a retry.
    assert_same_counts(
        "cockatiel",
        0,
        "{retry: {preset: cockatiel, jitter: none}}",
        "retry: {maxAttempts: 3, backoff: {ExponentialBackoff: {generator: noJitterGenerator}}}",
    );
}

/// Some calls time out, too, but these are not the reason for the rejections that follow them.
#[test]
fn a_diagnosis_names_the_plugin_that_rejects() {
    let args = [
        "explain",
        "m.yaml",
        GATE,
        "--no-fixes",
        "--set=policies.p.custom.with.limit=1",
        "--set=policies.p.timeout=500ms",
    ];
    let root = &json(project().path(), &args)["diagnosis"]["incidents"][0]["root_causes"][0];
    assert_eq!(root["at"], "web->db.get");
    assert!(root["words"].as_str().unwrap().contains("`gate`"), "{root}");
}

#[test]
fn manifests_keep_the_flag_and_a_sweep_counts_what_it_reuses() {
    let dir = project();
    let run = |args: &str| {
        stormglass(
            dir.path(),
            &Vec::from_iter(args.split(' ').chain([GATE])),
            0,
        )
        .0
    };
    run("run m.yaml --out run");
    run("sweep e.yaml --shard 1/1 --out shards");
    stormglass(dir.path(), "merge shards --out merged", 0);
    for (folder, key) in [
        ("run", "/command"),
        ("merged", "/command"),
        ("merged", "/cells/1/run"),
    ] {
        let manifest: Value = serde_json::from_slice(
            &fs::read(dir.path().join(folder).join("manifest.json")).unwrap(),
        )
        .unwrap();
        let command = manifest.pointer(key).unwrap().as_str().unwrap();
        assert_eq!(
            command
                .matches(" --plugin=gate=\"${PLUGIN_GATE:?one}\"")
                .count(),
            1,
            "{command}"
        );
    }
    let page = run("sweep e.yaml --out merged");
    assert!(
        page.starts_with("2 of 2 ") && page.contains("gate one"),
        "{page}"
    );
}
