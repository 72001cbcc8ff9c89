//! Metrics of small models whose true values follow from their text.

use crate::support::{ask, assert_near};
use serde_json::Value;

fn mean<'a>(run: &'a Value, metric: &str) -> &'a Value {
    &run["metrics"][metric]["mean"]
}

/// A pause and a crash leave `d` almost without attempts while the trouble takes only a part of its windows.
#[test]
fn an_amplification_is_never_negative() {
    let model = "run: {duration: 6s, seed: 700680}
services:
  a:
    discovery: {health_check: {interval: 500ms, endpoint: y}}
    endpoints:
      x: [transaction: {protocol: tcc, participants: [{work: c.y, confirm: c.y}]}]
      y: [transaction: {protocol: xa, participants: [d.x]}]
  c: {endpoints: {y: []}}
  d: {endpoints: {x: [transaction: {protocol: saga, participants: [e.x]}], y: []}}
  e: {endpoints: {x: [parallel: [[fail: 20%]]]}}
workloads:
  users: {target: a.x, arrivals: {poisson: {rate: 10/s}}}
  others: {target: a.x, closed: {users: 5, think: 200ms}}
faults:
  - {mtbf: {exponential: {mean: 1s}}, mttr: {exponential: {mean: 1s}}, pause: {service: a}}
  - {at: 3930ms, crash: {instance: a-1}}";
    let run = ask(model, "run", "", 0);
    let metric = &run["metrics"]["cascade.amplification"];
    let amplification = metric.get("mean").expect("the run has this metric");
    // It is null if the windows cannot tell.
    assert!(
        amplification.is_null() || amplification.as_f64().unwrap() >= 0.0,
        "{amplification}"
    );
}

/// All messages fail, or expire while the consumer is down.
#[test]
fn a_message_in_its_dead_letter_queue_is_not_lost() {
    let model = "run: {duration: 60s}
services:
  desk: {endpoints: {upload: [publish: scans]}}
  reader: {endpoints: {read: [compute: 1ms]}}
  clerk: {endpoints: {review: [compute: 1ms]}}
queues:
  scans: {consumer: reader.read, max_deliveries: 2, expire_after: 1s}
  by_hand: {consumer: clerk.review}
workloads: {offices: {target: desk.upload, batch: {size: 100, at: 10s}}}";
    for (cause, key) in [
        (
            "services.reader.endpoints.read=[fail: 100%]",
            "dead_lettered",
        ),
        ("faults=[{at: 1s, crash: {service: reader}}]", "expired"),
    ] {
        let dropped = ask(
            model,
            "run",
            &format!("--fail-on  unclear  --set  {cause}"),
            3,
        );
        assert_eq!(dropped["queues"]["scans"]["lost"], 100);
        let args =
            format!("--fail-on  unclear  --set  {cause}  --set  queues.scans.dead_letter=by_hand");
        let queues = &ask(model, "run", &args, 0)["queues"];
        assert_eq!(
            [
                &queues["scans"][key],
                &queues["scans"]["lost"],
                &queues["by_hand"]["acknowledged"]
            ],
            [100, 0, 100]
        );
    }
}

/// 3,000 users who think for 30 s send 100 requests a second. The counts are Poisson distributed.
#[test]
fn a_surge_multiplies_the_rate_of_closed_users_while_it_lasts() {
    let model = "run: {duration: 110s, warmup: 100s}
services: {a: {workers: 1000, endpoints: {e: [compute: 1ms]}}}
workloads: {u: {target: a.e, closed: {users: 3000, think: {exponential: {mean: 30s}}}}}";
    let issued = |at: u32, factor: f64| {
        let surge = format!(
            "--set  faults=[{{at: {at}s, for: 10s, surge: {{workload: u, factor: {factor}}}}}]"
        );
        ask(model, "run", &surge, 0)["workloads"]["u"]["issued"].clone()
    };
    assert_near(&issued(100, 10.0), 10_000.0, 4.0 / 10_000.0_f64.sqrt());
    assert_eq!(issued(100, 0.0), 0);
    assert_near(&issued(90, 0.01), 1_000.0, 4.0 / 1_000.0_f64.sqrt());
}

/// Ten requests a second take 5 s each, so the last 50 end after the run.
#[test]
fn a_request_is_followed_to_its_end_for_at_most_as_long_again() {
    let model = "run: {duration: 10s}
services: {a: {workers: 999, endpoints: {e: [wait: 5s]}}}
workloads: {u: {target: a.e, arrivals: {deterministic: {rate: 10/s}}}}";
    let counts = |args| {
        let run = ask(model, "run", args, 0);
        ["followed", "succeeded", "unanswered"].map(|key| run["workloads"]["u"][key].clone())
    };
    assert_eq!(counts(""), [50, 100, 0]);
    assert_eq!(
        counts("--set  services.a.endpoints.e.0.wait=15s"),
        [100, 50, 50]
    );
    assert_near(mean(&ask(model, "run", "", 0), "u.throughput"), 5.0, 1e-9);
}

const BURSTS: &str = "run: {duration: 60s, replications: 40}
slo: {availability: 80%}
services: {a: {admission: {rate_limit: {token_bucket: {rate: 20/s, burst: 20}}}, endpoints: {e: []}}}
workloads:
  u:
    target: a.e
    arrivals:
      mmpp: {states: [{rate: 5/s, hold: {exponential: {mean: 300s}}}, {rate: 200/s, hold: {exponential: {mean: 5s}}}]}";

#[test]
fn an_availability_is_that_of_its_counts_in_a_run_and_in_a_comparison() {
    let run = ask(BURSTS, "run", "", 0);
    let [succeeded, issued] =
        ["succeeded", "issued"].map(|key| run["workloads"]["u"][key].as_f64().unwrap());
    assert_near(&run["slo"][0]["value"], succeeded / issued, 1e-12);
    let compared = ask(
        BURSTS,
        "compare",
        "--with  services.a.instances=2  --metric  u.availability",
        0,
    );
    assert_near(
        &compared["differences"][0]["baseline"],
        succeeded / issued,
        1e-12,
    );
}

/// The surge brings 2,000 requests, of which the limit admits 401. The hour has 37,800, and 3 % of those may fail.
#[test]
fn an_error_budget_is_one_of_requests() {
    let model = "run: {duration: 200s, replications: 2}
slo: {availability: 97%, period: 1h}
services: {a: {admission: {rate_limit: {token_bucket: {rate: 20/s, burst: 2}}}, endpoints: {e: [compute: 1ms]}}}
faults: [{at: 10s, for: 20s, surge: {workload: u, factor: 10}}]
workloads: {u: {target: a.e, arrivals: {deterministic: {rate: 10/s}}}}";
    let run = ask(model, "run", "", 0);
    assert_eq!(run["slo"][0]["verdict"], "missed");
    assert_near(&run["slo"][0]["budget"]["used"], 1_599.0 / 1_134.0, 0.002);
    assert_near(
        mean(&run, "u.availability_over_period"),
        1.0 - 1_599.0 / 37_800.0,
        1e-4,
    );
}

#[test]
fn a_run_is_repeated_for_an_interval_unless_its_number_is_named() {
    let model = "run: {duration: 20s}
slo: {availability: 90%}
services: {a: {endpoints: {e: [compute: 1ms]}}}
faults: [{at: 5s, for: 100ms, crash: {service: a}}]
workloads: {u: {target: a.e, arrivals: {poisson: {rate: 20/s}}}}";
    let run = ask(model, "run", "--fail-on  unclear", 0);
    assert!(run["metrics"]["u.availability"]["low"].as_f64() > Some(0.9));
    for named in ["--replications  1", "--set  run.replications=1"] {
        let run = ask(model, "run", named, 0);
        assert_eq!(
            (&run["replications"], &run["slo"][0]["verdict"]),
            (&1.into(), &"unclear".into())
        );
    }
}

/// Users hang for 90 of 200 s with the long timeout, and fail for 40 with the short one.
#[test]
fn closed_users_who_wait_do_not_hide_an_outage() {
    let model = "run: {duration: 200s, replications: 4}
slo: {availability: 98%, latency: {p99: 100ms}}
policies: {p: [timeout: 90s]}
services: {a: {workers: 100, endpoints: {e: [compute: 10ms]}}}
faults: [{at: 20s, for: 40s, crash: {service: a, mode: blackhole}}]
workloads: {u: {target: a.e, policy: p, closed: {users: 20, think: {exponential: {mean: 1s}}}}}";
    assert_near(
        mean(&ask(model, "run", "", 0), "u.availability"),
        0.55,
        0.03,
    );
    let paused = ask(
        model,
        "run",
        "--set  faults=[{at: 20s, for: 40s, pause: {service: a}}]",
        0,
    );
    assert_near(mean(&paused, "u.lost_work"), 0.2, 0.06);
    assert_eq!(paused["slo"][1]["verdict"], "unclear");
}

/// Four workers serve 400 requests a second for 50 s. In the outage, each user fails once in the time of a request.
#[test]
fn users_without_a_think_time_get_through_an_outage() {
    let model = "services: {api: {workers: 4, endpoints: {get: [compute: 10ms]}}}
workloads: {users: {target: api.get, closed: {users: 10}}}
faults: [{at: 10s, for: 10s, crash: {service: api}}]";
    assert_near(
        mean(&ask(model, "run", "", 0), "users.availability"),
        20_000.0 / 30_000.0,
        0.005,
    );
}

/// The breaker opens 0.5 s after the crash, and stays open for 60 s.
#[test]
fn a_system_has_recovered_when_its_slos_hold_without_fallbacks() {
    let model = "run: {duration: 200s, replications: 1}
policies: {p: [fallback: {}, circuit_breaker: {window: {consecutive: 5}, open_for: 60s, half_open_calls: 1}]}
services: {f: {endpoints: {e: [{call: a.e, policy: p}]}}, a: {endpoints: {e: [compute: 1ms]}}}
faults: [{at: 10.05s, for: 5s, crash: {service: a}}]
workloads: {u: {target: f.e, arrivals: {deterministic: {rate: 10/s}}}}";
    assert_near(
        mean(&ask(model, "run", "", 0), "u.time_to_recover"),
        55_500.0,
        0.05,
    );

    let model = "run: {duration: 200s}
slo: {availability: 99.9%}
services: {a: {instances: 12, balancer: round_robin, startup: 1h, endpoints: {e: [compute: 1ms]}}}
faults: [{at: 10.05s, for: 5s, crash: {instance: a-1}}]
workloads: {u: {target: a.e, arrivals: {deterministic: {rate: 50/s}}}}";
    assert_eq!(*mean(&ask(model, "run", "", 0), "u.recovered"), 0.0);
}

/// 100/s × 16 ms keep 1.6 cores busy, on the two instances that are left.
#[test]
fn utilization_is_of_the_instances_that_can_work() {
    let model = "run: {duration: 40s, warmup: 10s}
services:
  api: {instances: 3, discovery: {health_check: {interval: 1s, timeout: 500ms}}, endpoints: {get: [compute: 16ms]}}
workloads: {users: {target: api.get, arrivals: {deterministic: {rate: 100/s}}}}
faults: [{at: 0s, crash: {instance: api-3}}]";
    assert_near(
        mean(&ask(model, "run", "", 0), "services.api.utilization"),
        0.8,
        0.01,
    );
}

/// The autoscaler grows to 8 instances on 4 nodes, which cost 408 against 204.
#[test]
fn nodes_that_an_autoscaler_adds_cost_money() {
    let model = "run: {duration: 10m, warmup: 2m, replications: 2}
slo: {availability: 99%}
zones: {z: {nodes: 2, cores: 2, price: 100}}
services: {a: {instances: 4, price: 1, workers: 4, requests: {cpu: 1}, endpoints: {e: [compute: 100ms]}}}
workloads: {u: {target: a.e, arrivals: {deterministic: {rate: 10/s}}}}
scenarios:
  elastic: {set: {zones.z.nodes: 1, services.a.instances: 2, services.a.autoscale: {min: 2, max: 8, utilization: 10%, node_startup: 1s}}}";
    let elastic = ask(model, "run", "--scenario  elastic", 0);
    assert_near(mean(&elastic, "nodes.z-1.added_to_zone"), 3.0, 1e-9);
    let compared = ask(model, "compare", "--scenario  all", 0);
    assert_eq!(compared["ranking"]["settings"][0]["name"], "m");
}

/// Of exponential times with a mean of 1 ms, 0.01 % are above ln(10,000) ms.
#[test]
fn an_slo_can_be_about_p99_99() {
    let model = "run: {duration: 100s, replications: 4}
slo: {latency: {p99_99: 8ms}}
services: {a: {workers: 999, endpoints: {e: [wait: {exponential: {mean: 1ms}}]}}}
workloads: {u: {target: a.e, arrivals: {poisson: {rate: 3000/s}}}}";
    let slo = &ask(model, "run", "--fail-on  slo", 3)["slo"][0];
    assert_near(&slo["value"], 10_000_f64.ln(), 0.04);
}

/// In M/G/1 with such times, no run of this length has the rare long ones that make up the mean wait.
#[test]
fn a_mean_that_a_heavy_tail_decides_has_no_interval() {
    let model = "run: {duration: 60s, replications: 5}
services: {a: {endpoints: {e: [compute: {pareto: {minimum: 5ms, shape: 2.2}}]}}}
workloads: {u: {target: a.e, arrivals: {poisson: {rate: 60/s}}}}";
    let withheld =
        |args| ask(model, "run", args, 0)["metrics"]["u.latency.mean"]["withheld"].clone();
    assert_eq!(withheld(""), "heavy_tail");
    assert!(withheld("--set  services.a.endpoints.e.0.compute.pareto.shape=6").is_null());
}
