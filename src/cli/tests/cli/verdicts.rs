//! Verdicts claim no more than is known. The true values come from closed forms.

use crate::support::{folder, stormglass};
use serde_json::Value;

/// One service `s` with these steps, and a workload `u` of this many requests a second.
fn model(top: &str, workers: u32, steps: &str, rate: u32) -> String {
    format!(
        "{top}\nservices: {{s: {{workers: {workers}, endpoints: {{e: [{steps}]}}}}}}\n\
         workloads: {{u: {{target: s.e, arrivals: {{poisson: {{rate: {rate}/s}}}}}}}}\n"
    )
}

/// M/M/1 with a service time of 10 ms: its p99 is ln(100) ÷ (100 − rate) seconds.
fn mm1(top: &str, rate: u32) -> String {
    model(top, 1, "{compute: {exponential: {mean: 10ms}}}", rate)
}

/// What a command prints for the model `m.yaml`, with single spaces between its words.
fn said(model: &str, command: &str, code: i32) -> String {
    let (out, errors) = stormglass(folder(&[("m.yaml", model)]).path(), command, code);
    Vec::from_iter(out.split_whitespace().chain(errors.split_whitespace())).join(" ")
}

fn json(model: &str, command: &str, code: i32) -> Value {
    let command = format!("{command} --format json");
    let (out, _) = stormglass(folder(&[("m.yaml", model)]).path(), &command, code);
    serde_json::from_str(&out).unwrap()
}

fn number(value: &Value) -> f64 {
    value.as_f64().unwrap_or_else(|| panic!("{value}"))
}

#[track_caller]
fn assert_covers(estimate: &Value, truth: f64) {
    let ends = number(&estimate["low"])..=number(&estimate["high"]);
    assert!(ends.contains(&truth), "{truth} is not in {estimate}");
}

#[track_caller]
fn assert_says(page: &str, words: &str) {
    assert!(page.contains(words), "no `{words}` in: {page}");
}

/// None of n requests fails with a chance of 2.5 % if each does with 1 − 0.025^(1/n).
#[test]
fn no_failure_in_few_requests_is_unclear_and_the_advice_settles_it() {
    let sound = model(
        "run: {duration: 10s}\nslo: {availability: 99.9%}",
        8,
        "{compute: 1ms}",
        20,
    );
    let run = json(&sound, "run m.yaml --replications 5 --fail-on slo", 0);
    let requests = number(&run["workloads"]["u"]["succeeded"]);
    let availability = &run["metrics"]["u.availability"];
    assert!((number(&availability["low"]) - 0.025f64.powf(1.0 / requests)).abs() < 1e-9);
    assert_eq!(
        &run["workloads"]["u"]["availability"]["low"],
        &availability["low"]
    );
    assert_eq!(run["slo"][0]["verdict"], "unclear");
    let page = said(&sound, "run m.yaml --replications 5 --fail-on unclear", 3);
    assert_says(&page, "m may miss its SLO");
    assert_says(&page, &format!("none of {requests} requests failed"));

    let advice = page.split_once("; try `--replications ").unwrap().1;
    let replications = advice.split_once('`').unwrap().0;
    let command = format!("run m.yaml --fail-on unclear --replications {replications}");
    assert_eq!(json(&sound, &command, 0)["slo"][0]["verdict"], "met");
}

#[test]
fn rare_failures_are_not_called_met_by_any_command() {
    let top = "run: {duration: 10s}\nslo: {availability: 99.99%}";
    let rare = model(top, 8, "{compute: 1ms}, {fail: 0.02%}", 50);
    let run = json(&rare, "run m.yaml --replications 5", 0);
    assert_covers(&run["metrics"]["u.availability"], 0.9998);
    assert_eq!(run["slo"][0]["verdict"], "unclear");
    assert_eq!(json(&rare, "run m.yaml", 0)["slo"][0]["verdict"], "unclear");
    let compare = "compare m.yaml --with services.s.workers=9 --replications 5";
    let compared = &json(&rare, compare, 0)["settings"][0]["objectives"];
    assert_eq!(compared["verdict"], "unclear");
    assert_eq!(compared["objectives"][0]["doubt"], run["slo"][0]["doubt"]);

    let experiment = "model: m.yaml\nvary: {services.s.workers: [8]}\nreplications: 5\nmetrics: [u.availability]\n";
    let dir = folder(&[("m.yaml", &rare), ("e.yaml", experiment)]);
    let (page, _) = stormglass(dir.path(), "sweep e.yaml", 0);
    assert_says(&page, "unclear");
}

/// M/M/1/K at load 0.9 refuses 0.1 · 0.9^K ÷ (1 − 0.9^(K+1)) of its requests, in bursts; with K = 61 that is 0.016 %.
/// The count alone would show 99.97 % after 12,300 requests without a failure.
#[test]
fn failures_that_would_come_in_bursts_need_more_requests() {
    let bounded = mm1(
        "run: {duration: 65s, warmup: 5s}\nslo: {availability: 99.99%}",
        90,
    );
    let bounded = bounded.replace("workers: 1,", "workers: 1, queue: {capacity: 60},");
    for seed in 1..=8 {
        let run = json(
            &bounded,
            &format!("run m.yaml --replications 8 --seed {seed}"),
            0,
        );
        let truth = 1.0 - 0.1 * 0.9f64.powi(61) / (1.0 - 0.9f64.powi(62));
        assert_covers(&run["metrics"]["u.availability"], truth);
        assert_ne!(run["slo"][0]["verdict"], "met");
    }
}

/// Down for 36 of 3,636 seconds.
#[test]
fn a_fault_that_hardly_struck_makes_the_verdict_unclear() {
    let top = "run: {duration: 5m}\nslo: {availability: 99.9%}\n\
               faults: [{mtbf: {exponential: {mean: 1h}}, mttr: {exponential: {mean: 36s}}, crash: {service: s}}]";
    let crashy = model(top, 8, "{compute: 1ms}", 4);
    let run = json(&crashy, "run m.yaml --replications 5", 0);
    assert_covers(&run["metrics"]["u.availability"], 3600.0 / 3636.0);
    assert_eq!(run["slo"][0]["verdict"], "unclear");
    assert_says(run["slo"][0]["doubt"].as_str().unwrap(), "struck");
    assert_eq!(run["metrics"]["u.latency.p99"]["withheld"], "rare_fault");
    // Some 50 strikes show it.
    let long =
        "run m.yaml --replications 5 --duration 10h --set workloads.u.arrivals.poisson.rate=0.2/s";
    assert_eq!(json(&crashy, long, 0)["slo"][0]["verdict"], "missed");
}

/// The report takes more steps at one instant than a run may.
#[test]
fn a_run_that_did_not_finish_has_no_verdict() {
    let cut = "
run: {duration: 60s}
slo: {workloads: {u: {availability: 99%}}}
services:
  s: {workers: 4, endpoints: {e: [{compute: 10ms}]}}
  report: {endpoints: {e: [repeat: {times: 10000, steps: [repeat: {times: 10000, steps: []}]}]}}
workloads:
  u: {target: s.e, arrivals: {poisson: {rate: 100/s}}}
  nightly: {target: report.e, batch: {size: 1, at: 10s}}
faults: [{at: 30s, crash: {service: s}}]
";
    let page = said(cut, "run m.yaml --fail-on slo", 3);
    assert_says(&page, "m has no verdict, as the run did not finish");
    assert!(!page.contains('✓'), "{page}");
}

#[test]
fn a_fault_s_clock_is_not_split() {
    let top = "run: {duration: 2h, warmup: 10s}\n\
               faults: [{mtbf: {normal: {mean: 20m, sd: 1m}}, mttr: 1m, crash: {service: s}}]";
    let refusal = said(
        &model(top, 8, "{compute: 1ms}", 10),
        "run m.yaml --split 8",
        2,
    );
    assert_says(&refusal, "the clock of the fault");
    assert_says(&refusal, "leave out `--split`");
}

#[test]
fn a_split_run_whose_queue_grows_gives_the_answer_of_the_whole() {
    let top = "run: {duration: 10m, warmup: 10s}\nslo: {latency: {p99: 10s}}";
    let overload = model(top, 1, "{compute: 10ms}", 105);
    let split = json(&overload, "run m.yaml --split 8 --fail-on slo", 3);
    assert_eq!(
        split["metrics"],
        json(&overload, "run m.yaml", 0)["metrics"]
    );
    assert_says(split["warnings"][0].as_str().unwrap(), "in one piece");
    assert_eq!(split["slo"][0]["verdict"], "missed");
}

/// The mean of the p99 of such short runs is near 300 ms.
#[test]
fn the_percentile_of_short_runs_is_that_of_all_together() {
    let short = mm1("run: {duration: 25s, warmup: 10s}", 90);
    let run = json(&short, "run m.yaml --replications 400", 0);
    let p99 = &run["metrics"]["u.latency.p99"];
    assert_covers(p99, 460.5);
    assert!(number(&p99["low"]) > 350.0, "{p99}");
    let few = json(&short, "run m.yaml --replications 2", 0);
    assert_eq!(
        few["metrics"]["u.latency.p99_9"]["withheld"],
        "few_requests"
    );
    let page = said(
        &short,
        "compare m.yaml --with services.s.workers=2 --replications 40",
        0,
    );
    assert_says(
        &page,
        "`u.latency.p99` is compared by its mean over replications",
    );
}

/// The p99 is 500 ms at 100 − ln(100) ÷ 0.5 = 90.8 requests a second.
#[test]
fn short_runs_do_not_overstate_the_capacity() {
    let short = mm1(
        "run: {duration: 65s, warmup: 5s}\nslo: {latency: {p99: 500ms}}",
        50,
    );
    let found = json(&short, "capacity m.yaml --points 0", 0);
    assert_covers(&found["cases"][0], 90.79);
}

/// The p50 is 13.9 ms, the p99 92.1 ms.
#[test]
fn the_headline_is_the_weakest_of_its_lines() {
    let page = |latency: &str| {
        let top = format!("run: {{duration: 62s, warmup: 2s}}\nslo: {{latency: {latency}}}");
        said(&mm1(&top, 50), "run m.yaml --replications 5", 0)
    };
    assert_says(&page("{p50: 20ms, p99: 200ms}"), "✓ m meets both SLOs");
    assert_says(
        &page("{p50: 20ms, p99: 92.1ms}"),
        "? m may miss 1 of 2 SLOs",
    );
    assert_says(&page("{p50: 10ms, p99: 92.1ms}"), "✗ m misses 1 of 2 SLOs");
}

#[test]
fn a_comparison_keeps_missed_and_unclear_apart() {
    let top = "run: {duration: 62s, warmup: 2s}\nslo: {latency: {p50: 10ms, p99: 92.1ms}}";
    let command = "compare m.yaml --with services.s.workers=2 --replications 5 --verbose";
    let page = said(&mm1(top, 50), command, 0);
    let (_, page) = page.split_once("Pairs").unwrap();
    let (missed, unclear) = page.split_once("unclear: p99 of u").unwrap();
    assert_says(missed, "missed: p50 of u");
    assert!(!missed.contains("≤ 92.1 ms") && unclear.contains("≤ 92.1 ms"));
}

const SHOP: &str = "
run: {duration: 20s}
policies: {p: [{fallback: {}}]}
services:
  shop: {workers: 99, endpoints: {buy: [{call: bank.pay, policy: p}]}}
  bank: {workers: 99, endpoints: {pay: [{compute: {exponential: {mean: 10ms}}}, {fail: 50%}]}}
workloads: {u: {target: shop.buy, arrivals: {poisson: {rate: 100/s}}}}
";

fn compare_shop(policies: [&str; 2], steps: &str) -> String {
    let shop = |policy| {
        SHOP.replace("[{fallback: {}}]", policy)
            .replace(", {fail: 50%}", steps)
    };
    let dir = folder(&[
        ("a.yaml", &shop(policies[0])),
        ("b.yaml", &shop(policies[1])),
    ]);
    let (page, _) = stormglass(
        dir.path(),
        "compare a.yaml b.yaml --replications 5 --verbose",
        0,
    );
    let (_, pairs) = page.split_once("b against a").unwrap();
    Vec::from_iter(pairs.split_whitespace()).join(" ")
}

#[test]
fn requests_that_lose_their_fallback_fail() {
    let page = compare_shop(["[{fallback: {}}]", "[{timeout: 1m}]"], ", {fail: 50%}");
    assert_says(&page, "%: these requests now fail");
    assert!(!page.contains("! availability"), "{page}");
}

/// A timeout of 20 ms fails e^-2 of the requests, and changes nothing else.
#[test]
fn failing_slow_requests_does_not_make_a_setting_faster() {
    let (strict, patient) = ("[{timeout: 20ms}]", "[{timeout: 1m}]");
    let page = compare_shop([strict, patient], "");
    assert_says(&page, "→ p99");
    assert!(!page.contains("worse:"), "{page}");
    let page = compare_shop([patient, strict], "");
    assert_says(&page, "→ p99");
    assert!(!page.contains("better:"), "{page}");
}

/// Half of the attempts fail, so a second one makes 1.5 a call. It takes time, which is no failure's doing.
#[test]
fn extra_load_is_compared_by_default() {
    let retry = "[{retry: {attempts: 2, retry_on: [error], backoff: 100ms}}]";
    let page = compare_shop(["[{timeout: 1m}]", retry], ", {fail: 50%}");
    let (_, after) = page
        .split_once("worse: attempts per call shop->bank.pay 1 → ")
        .unwrap();
    let attempts = after.split(' ').next().unwrap();
    assert!(
        (attempts.parse::<f64>().unwrap() - 1.5).abs() < 0.025,
        "{page}"
    );
}

/// A ring for each caller: 10,000 × 10,000 × 128 places of 16 bytes, for each of 20 services.
#[test]
fn a_mesh_that_cannot_fit_into_memory_is_refused() {
    let names = (0..20).map(|n| format!("b{n}"));
    let calls = Vec::from_iter(names.clone().map(|name| format!("{{call: {name}.e}}"))).join(", ");
    let service = "{instances: 10000, balancer: consistent_hash, endpoints: {e: []}}";
    let called = String::from_iter(names.map(|name| format!("  {name}: {service}\n")));
    let mesh = format!(
        "services:\n  a: {{instances: 10000, endpoints: {{e: [{calls}]}}}}\n{called}\
         workloads: {{u: {{target: a.e, arrivals: {{poisson: {{rate: 100/s}}}}}}}}\n"
    );
    for command in ["check m.yaml", "run m.yaml"] {
        assert_says(&said(&mesh, command, 2), "needs 4096.0 GB of memory");
    }
}

#[test]
fn advice_for_a_split_run_says_that_it_is_for_one_part() {
    let top = "run: {duration: 41s, warmup: 1s}\nslo: {availability: 99.99%}";
    let page = said(
        &model(top, 8, "{compute: 1ms}", 50),
        "run m.yaml --split 4",
        0,
    );
    assert_says(&page, "but they are too few; try `run.duration:");
    assert_says(&page, "with `--split 4`, multiply the first by 4");
}
