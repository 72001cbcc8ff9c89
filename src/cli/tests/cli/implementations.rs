//! Models name policies of other crates: they run, and what a crate cannot do is a mistake of the
//! model, with its line.

use crate::support::{command, folder};
use std::process::Output;

const MODEL: &str = "
policies:
  guarded:
    - retry: {attempts: 3, backoff: 5ms, implementation: backon, with: {jitter: true}}
    - circuit_breaker: {window: {consecutive: 5}, open_for: 1s, implementation: failsafe}
    - rate_limit: {gcra: {rate: 80/s, burst: 10}, implementation: governor}
    - timeout: 200ms
services:
  shop:
    workers: 4
    endpoints:
      buy: [{compute: {exponential: {mean: 10ms}}}, {fail: 10%}]
workloads:
  shoppers: {target: shop.buy, policy: guarded, arrivals: {poisson: {rate: 100/s}}}
run: {duration: 20s}
";

fn stormglass(args: &str, model: &str) -> Output {
    let dir = folder(&[("model.yaml", model)]);
    command(dir.path(), args).output().unwrap()
}

fn printed(output: &Output) -> String {
    String::from_utf8_lossy(&[&*output.stdout, &*output.stderr].concat()).into_owned()
}

#[test]
fn results_are_the_same_with_any_number_of_threads() {
    let run = |threads: u32| {
        let command =
            format!("run model.yaml --format json --set run.replications=4 --threads {threads}");
        let output = stormglass(&command, MODEL);
        assert_eq!(output.status.code(), Some(0), "{}", printed(&output));
        let mut record: serde_json::Value = serde_json::from_slice(&output.stdout).unwrap();
        record["wall_s"] = serde_json::Value::Null;
        record
    };
    let record = run(1);
    assert_eq!(record, run(2));
    let issued = record["workloads"]["shoppers"]["issued"].as_u64().unwrap();
    let refused = record["workloads"]["shoppers"]["failed"]["rejected"].as_u64();
    // The limiter lets 80 of 100 a second through at most.
    assert!(refused.unwrap() * 10 > issued, "{record}");
}

#[test]
fn commands_name_the_library_that_decides() {
    let model = "
run: {duration: 5s}
slo: {availability: 90%}
policies: {client: [retry: {attempts: 2, backoff: 5ms}, timeout: 1s]}
services: {shop: {endpoints: {buy: [compute: 20ms]}}}
workloads: {shoppers: {target: shop.buy, policy: client, arrivals: {poisson: {rate: 20/s}}}}
";
    // The library is in neither the first nor the last cell.
    let experiment = "
model: model.yaml
vary:
  policies.client.retry: [{attempts: 1}, {attempts: 2, implementation: backon}, {attempts: 3}]
";
    let dir = folder(&[("model.yaml", model), ("sweep.yaml", experiment)]);
    let names_it = |args: &str| {
        let output = command(dir.path(), args).output().unwrap();
        assert_eq!(output.status.code(), Some(0), "{}", printed(&output));
        String::from_utf8_lossy(&output.stderr).contains("`backon`")
    };
    assert!(names_it("sweep sweep.yaml"));
    assert!(!names_it("explain model.yaml"));
    for question in ["explain", "capacity", "size"] {
        let set = "--set policies.client.retry.implementation=backon";
        assert!(
            names_it(&format!("{question} model.yaml {set}")),
            "{question}"
        );
    }
}

#[test]
fn a_setting_that_a_crate_lacks_is_a_mistake_at_its_place() {
    let wrong = MODEL.replace("open_for: 1s", "half_open_calls: 3");
    let output = stormglass("check model.yaml", &wrong);
    let printed = printed(&output);
    assert_eq!(output.status.code(), Some(2), "{printed}");
    assert!(printed.contains("model.yaml:5:68"), "{printed}");
    assert!(
        printed.contains("`half_open_calls`: when half open"),
        "{printed}"
    );
}

#[test]
fn an_unknown_implementation_is_answered_with_the_known_ones() {
    let wrong = MODEL.replace("governor", "governer");
    let output = stormglass("check model.yaml", &wrong);
    let printed = printed(&output);
    assert_eq!(output.status.code(), Some(2), "{printed}");
    assert!(printed.contains("`governor`"), "{printed}");
}

/// Settings that are not written are no reason to refuse: an implementation has its own defaults.
#[test]
fn a_name_alone_is_enough() {
    let layers =
        "    - retry: {attempts: 3, backoff: 5ms, implementation: backon, with: {jitter: true}}
    - circuit_breaker: {window: {consecutive: 5}, open_for: 1s, implementation: failsafe}
    - rate_limit: {gcra: {rate: 80/s, burst: 10}, implementation: governor}
";
    for alone in [
        "circuit_breaker: {implementation: failsafe}",
        "circuit_breaker: {open_for: 5s, implementation: failsafe}",
        "retry: {attempts: 3, implementation: aws_smithy}",
        "retry: {attempts: 3, implementation: backon}",
        "retry: {attempts: 3, implementation: tower_budget}",
        "rate_limit: {gcra: {rate: 80/s}, implementation: governor}",
    ] {
        let model = MODEL.replace(layers, &format!("    - {alone}\n"));
        assert!(model.contains(alone), "{model}");
        let output = stormglass("run model.yaml --duration 2s --format json", &model);
        assert_eq!(
            output.status.code(),
            Some(0),
            "{alone}: {}",
            printed(&output)
        );
    }
    // What was written and cannot be done still is.
    let wrong = "retry: {attempts: 3, budget: {ratio: 20%}, implementation: aws_smithy}";
    let output = stormglass(
        "check model.yaml",
        &MODEL.replace(layers, &format!("    - {wrong}\n")),
    );
    assert!(
        printed(&output).contains("quota of the AWS SDKs only"),
        "{}",
        printed(&output)
    );
}

#[test]
fn a_trace_and_a_fit_name_the_libraries_that_decide() {
    let measured = "metric,value\nshoppers.availability,0.9\n";
    let dir = folder(&[("model.yaml", MODEL), ("measured.csv", measured)]);
    for args in [
        "trace model.yaml",
        "fit model.yaml --to measured.csv --unknown services.shop.workers=3..4",
    ] {
        let output = command(dir.path(), args).output().unwrap();
        let notes = String::from_utf8_lossy(&output.stderr);
        for library in ["backon", "failsafe", "governor"] {
            assert!(notes.contains(library), "{args}: {notes}");
        }
    }
}

/// One scenario selects a library for the layer that the other removes.
#[test]
fn a_scenario_that_conflicts_with_the_settings_does_not_stop_an_explanation() {
    let model = "
policies: {limited: [rate_limit: {gcra: {rate: 80/s, burst: 10}}, timeout: 1s]}
services: {shop: {workers: 4, endpoints: {buy: [compute: 1ms]}}}
workloads: {shoppers: {target: shop.buy, policy: limited, arrivals: {poisson: {rate: 100/s}}}}
run: {duration: 20s}
slo: {availability: 99%}
scenarios:
  unlimited: {set: {policies.limited.rate_limit: null}}
  real: {set: {policies.limited.rate_limit.implementation: governor}}
";
    for (args, is_left_out) in [
        ("", false),
        (" --scenario real", true),
        (" --set policies.limited.rate_limit.gcra.rate=70/s", true),
    ] {
        // The scenarios are read before the search for fixes, which is cut short.
        let explain = format!("explain model.yaml --time 6steps{args}");
        let output = stormglass(&format!("{explain} --format json"), model);
        assert_eq!(output.status.code(), Some(4), "{}", printed(&output));
        let answer: serde_json::Value = serde_json::from_slice(&output.stdout).unwrap();
        let warnings = answer["search"]["warnings"].to_string();
        assert_eq!(warnings.contains("unlimited"), is_left_out, "{warnings}");
        if is_left_out {
            let text = printed(&stormglass(&explain, model));
            assert!(text.contains("`unlimited`"), "{text}");
        }
    }
}
