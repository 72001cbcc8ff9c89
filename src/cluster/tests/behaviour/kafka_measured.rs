//! `preset: kafka` beside single runs of Kafka 4.3.1, from `benches/servers/kafka/runs.csv`. Each test names its scenario.

use super::log::measure;

/// One producer, and three consumers of six partitions.
const MODEL: &str = "
run: {duration: DURATION, warmup: 10s, seed: SEED}
services:
  api: {threading: async, endpoints: {send: [publish: orders]}}
  worker: {instances: 3, endpoints: {handle: [wait: 80ms]}}
  kafka: {instances: 3, endpoints: {status: []}}
queues: {orders: {preset: kafka, partitions: 6, consumer: worker.handle}}
workloads: {users: {target: api.send, keys: {count: 10000}, arrivals: {poisson: {rate: 15/s}}}}
";
const P50: &str = "queues.orders.delay.p50";
const P99: &str = "queues.orders.delay.p99";
const LAG: &str = "queues.orders.depth.max";
const DUPLICATES: &str = "queues.orders.duplicates";
const COOPERATIVE: &str = "sharing: {exclusive: {rebalance: {protocol: cooperative}}},";

fn model(duration: &str, queue: &str, events: &str) -> String {
    let text = MODEL.replace("DURATION", duration);
    text.replace("partitions:", &format!("{queue} partitions:")) + events
}

/// The number of consumers changes.
fn scaled(text: &str, at: &str, from: u32, to: u32) -> String {
    let worker = format!("worker: {{instances: {from}, autoscale: {{min: 1, max: 6, metrics: []}}");
    let push =
        format!("config: {{pushes: [{{at: {at}, set: {{services.worker.instances: {to}}}}}]}}");
    text.replace("worker: {instances: 3", &worker) + &push
}

/// The mean of single runs, as in the measurements. Replications would pool their percentiles.
fn simulate(text: &str) -> impl Fn(&str) -> f64 + use<> {
    let runs =
        Vec::from_iter((1..=20).map(|seed| measure(&text.replace("SEED", &seed.to_string()))));
    move |name| runs.iter().map(|run| run(name)[1]).sum::<f64>() / runs.len() as f64
}

/// Each metric is within 10 % of the mean of its runs, or within their spread.
#[track_caller]
fn assert_as_measured(simulated: &impl Fn(&str) -> f64, metrics: &[(&str, &[u32])]) {
    for &(name, runs) in metrics {
        let mean = f64::from(runs.iter().sum::<u32>()) / runs.len() as f64;
        let spread = f64::from(runs.iter().max().unwrap() - runs.iter().min().unwrap());
        let value = simulated(name);
        assert!(
            (value - mean).abs() <= spread.max(0.1 * mean),
            "{name}: {value} beside {runs:?}"
        );
    }
}

/// `rolling-eager` and `rolling-cooperative`.
#[test]
fn a_rolling_restart_is_quicker_and_repeats_nothing_if_it_is_eager() {
    let rollout =
        "deployments: [{service: worker, at: 32.5s, strategy: {rolling: {batch: 1, pause: 10s}}}]";
    let text =
        |queue| model("120s", queue, rollout).replace("worker: {", "worker: {startup: 10s, ");
    let [eager, cooperative] = ["", COOPERATIVE].map(|queue| simulate(&text(queue)));
    assert_as_measured(
        &eager,
        &[(DUPLICATES, &[0, 0, 0]), (P99, &[1373, 844, 2728])],
    );
    assert_as_measured(&cooperative, &[(P99, &[3186, 3082, 2686])]);
    assert!(eager(P99) < cooperative(P99));
}

/// `scale-cooperative`. The measured lag leaves out replayed messages, which `depth` counts.
#[test]
fn each_step_of_a_cooperative_rebalance_waits_for_a_poll() {
    let text = scaled(&model("180s", COOPERATIVE, ""), "60s", 2, 6).replace("80ms", "200ms");
    assert_as_measured(
        &simulate(&text),
        &[
            (P50, &[34976, 27690, 30332]),
            ("queues.orders.unhandled.max", &[965, 950, 945]),
        ],
    );
}

/// `close`.
#[test]
fn members_read_until_a_heartbeat_tells_them() {
    let text = scaled(&model("70s", "", ""), "32.5s", 3, 2);
    assert_as_measured(
        &simulate(&text),
        &[(P99, &[557, 1480, 868]), (LAG, &[14, 17, 17])],
    );
}

/// `poison-spring`. Its p99 of 3.0 s is missed, by about a quarter.
#[test]
fn a_failed_message_is_fetched_again() {
    let text = model(
        "180s",
        "commit_interval: 0s, poison: 1%, max_deliveries: 10,",
        "",
    );
    assert_as_measured(
        &simulate(&text),
        &[
            ("queues.orders.time.max", &[5815, 4187, 5785]),
            (LAG, &[30, 28, 26]),
        ],
    );
}

/// `freeze`.
#[test]
fn a_frozen_member_is_evicted() {
    let text = model(
        "180s",
        "",
        "faults: [{at: 32.5s, for: 90s, pause: {instance: worker-1}}]",
    );
    assert_as_measured(
        &simulate(&text),
        &[(P99, &[52884, 49157, 42061]), (DUPLICATES, &[5, 459, 472])],
    );
}

/// `long-pauses-a`, whose `measured.csv` has 118 duplicates with a spread of 60.
#[test]
fn an_evicted_member_repeats_what_arrived_during_its_pause() {
    let group =
        "sharing: {exclusive: {session: 7s, heartbeat: 2s, rebalance: {protocol: cooperative}}},";
    let pauses = "faults: [{at: 15s, for: 14s, pause: {instance: worker-2}}, {at: 55s, for: 22s, pause: {instance: worker-2}}]";
    let text = model("105s", group, pauses)
        .replace("worker: {instances: 3", "worker: {instances: 4")
        .replace("partitions: 6", "partitions: 12")
        .replace("80ms", "100ms")
        .replace("15/s", "12/s");
    let duplicates = simulate(&text)(DUPLICATES);
    assert!((duplicates - 118.0).abs() <= 60.0, "{duplicates}");
}

/// `steady-keyless`.
#[test]
fn messages_without_a_key_stay_on_a_partition() {
    let text = model("150s", "", "").replace("keys: {count: 10000}, ", "");
    assert_as_measured(
        &simulate(&text),
        &[
            (P50, &[1055, 722, 704]),
            (P99, &[5775, 3164, 3586]),
            (LAG, &[116, 64, 79]),
        ],
    );
}

fn broker_killed(replicas: &str) -> String {
    let fault = "faults: [{at: 30s, for: 150s, crash: {instance: kafka-1}}]";
    model(
        "210s",
        &format!("broker: kafka, replicas: {replicas},"),
        fault,
    )
    .replace("15/s", "10/s")
}

/// `broker-kill`.
#[test]
fn no_send_fails_when_one_of_three_replicas_dies() {
    let metrics: [(_, &[_]); _] = [
        ("users.failed.timeout", &[0, 0]),
        ("users.latency.max", &[9338, 9337]),
    ];
    assert_as_measured(
        &simulate(&broker_killed("{count: 3, min_in_sync: 2}")),
        &metrics,
    );
}

/// `broker-kill-rf1`.
#[test]
fn a_delay_includes_the_wait_in_the_producer() {
    let metrics: [(_, &[_]); _] = [(LAG, &[395, 408]), (P99, &[98358, 97769])];
    let simulated = simulate(&broker_killed("1"));
    assert_as_measured(&simulated, &metrics);
    // 150 of about 2,000 sends failed in both runs.
    assert!((simulated("users.failed.timeout") * 2_000.0 - 150.0).abs() <= 15.0);
}
