//! Presets behave like the products after which they are named, in models as users write them. Every expected
//! figure follows from the rules of the original; `docs/presets.md` names its version.

use super::log::{Log, run_for};
use policy::Outcome::{Rejected, Success, Unavailable};
use stormglass_cluster::MessageFact::{Acknowledged, DeadLettered};

/// Users of one endpoint of `api`, with a policy.
fn users(policy: &str, api: &str, rate: &str, faults: &str) -> Log {
    run_for(
        "1m",
        &format!(
            "
policies: {{p: [{policy}]}}
services: {{api: {{{api}, endpoints: {{get: [{{compute: 1ms}}]}}}}}}
workloads: {{users: {{target: api.get, policy: p, arrivals: {{poisson: {{rate: {rate}}}}}}}}}
faults: [{faults}]
"
        ),
    )
}

/// The share of the users' calls with this outcome.
fn share(log: &Log, outcome: policy::Outcome) -> f64 {
    log.count("users->api.get", outcome) as f64 / log.calls("users->api.get").len() as f64
}

fn retries(log: &Log) -> usize {
    log.attempts("users->api.get").len() - log.calls("users->api.get").len()
}

/// One of four instances is more than 10 %.
#[test]
fn envoy_and_istio_eject_no_instance_below_the_share() {
    for (more, available) in [("", 0.75), (", always_eject_one: true", 0.99)] {
        for preset in ["envoy", "istio"] {
            let ejection = format!("outlier_ejection: {{preset: {preset}{more}}}");
            let api = format!("instances: 4, workers: 50, balancer: round_robin, {ejection}");
            let fault = "{at: 0s, errors: {instance: api-1, ratio: 100%}}";
            let log = users("timeout: 1s", &api, "200/s", fault);
            let seen = share(&log, Success);
            assert!((seen - available).abs() < 0.011, "{preset}{more}: {seen}");
        }
    }
}

/// Two of fifteen fail nine times of ten. gRPC ejects while less than 10 % are ejected, Envoy only up to
/// 10 %.
#[test]
fn grpc_may_pass_the_share_by_one() {
    for (preset, ejected) in [("grpc", 2), ("envoy", 1)] {
        let ejection = format!("outlier_ejection: {{preset: {preset}, consecutive: none}}");
        let api = format!("instances: 15, workers: 50, balancer: round_robin, {ejection}");
        let faults = "{at: 0s, errors: {instance: api-1, ratio: 90%}}, \
                      {at: 0s, errors: {instance: api-2, ratio: 90%}}";
        let log = users("timeout: 1s", &api, "600/s", faults);
        let changes = log.ejected("api");
        let first = changes.iter().filter(|(at, _)| *at < 15_000.0);
        assert_eq!(
            first.map(|(_, change)| change).sum::<i64>(),
            ejected,
            "{preset}"
        );
    }
}

/// Ten free retries a second, of which those of 10 s may come at once.
#[test]
fn in_an_outage_a_budget_of_successes_has_only_its_free_retries() {
    let crash = "{at: 0s, crash: {service: api}}";
    let policy = "retry: {attempts: 21, budget: {ratio: 20%, counts: successes}}";
    let log = users(policy, "workers: 50", "1000/s", crash);
    assert_eq!(retries(&log), 10 * 60);
}

#[test]
fn istio_retries_at_an_untried_instance() {
    let api = "instances: 3, workers: 50, balancer: {least_requests: {choices: 2, with_replacement: true}}";
    let crash = "{at: 0s, crash: {instance: api-1}}";
    let log = users(
        "retry: {preset: istio, retry_on: [unavailable]}",
        api,
        "200/s",
        crash,
    );
    assert!(share(&log, Success) > 0.999, "{}", share(&log, Success));
}

/// One worker and no queue: two of three calls are refused.
#[test]
fn envoy_retries_the_refusal_of_an_overloaded_callee() {
    let api = "queue: {capacity: 0}";
    let log = users("retry: {preset: envoy, budget: none}", api, "2000/s", "");
    let calls = log.calls("users->api.get").len();
    assert!(retries(&log) * 2 > calls, "{} of {calls}", retries(&log));
}

/// While the breaker is open, one call in 5 s is its probe; all others fail immediately.
#[test]
fn the_standard_handler_of_dotnet_does_not_wait_for_its_own_breaker() {
    let errors = "{at: 0s, errors: {service: api, ratio: 100%}}";
    let log = users("preset: dotnet", "workers: 50", "50/s", errors);
    let calls = log.calls("users->api.get");
    let late: Vec<_> = calls.iter().filter(|call| call.0 > 30_000.0).collect();
    let at_once = late
        .iter()
        .filter(|c| c.1 == c.0 && c.2 == Rejected)
        .count();
    assert!(late.len() > 1000 && late.len() - at_once <= 7, "{at_once}");
}

/// Ten requests a second are let through, and the others block a worker for 5 s. 90/s × 5 s is more than the
/// 200 workers, so that requests that need no permit get no worker either.
#[test]
fn the_limiter_of_resilience4j_fills_the_workers_of_its_caller() {
    let log = run_for(
        "5m",
        "
policies: {p: [{rate_limit: {cycles: {limit: 10, period: 1s}, max_wait: 5s}}]}
services:
  web:
    workers: 200
    queue: {capacity: 0}
    endpoints: {a: [{call: api.get, policy: p}], b: [{compute: 1ms}]}
  api: {workers: 50, endpoints: {get: [{compute: 1ms}]}}
workloads:
  users: {target: web.a, arrivals: {poisson: {rate: 100/s}}}
  other: {target: web.b, arrivals: {poisson: {rate: 100/s}}}
",
    );
    let other = log.calls("other->web.b");
    let refused = other.iter().filter(|call| call.2 == Rejected).count();
    let share = refused as f64 / other.len() as f64;
    // Erlang's loss formula for 200 servers under 500 erlangs. The standard error is 0.005: the workers take
    // 2 ± 0.14 s to fill in each of 60 rounds of 5 s, and 30,000 requests sample that.
    assert!((share - 0.601).abs() < 0.015, "{share}");
}

/// One message a second after the start, for a handler with these steps.
fn one_message(queue: &str, handler: &str, faults: &str) -> Log {
    run_for(
        "1m",
        &format!(
            "
services:
  web: {{workers: 10, endpoints: {{put: [{{publish: jobs}}]}}}}
  worker: {{workers: 10, endpoints: {{do: [{handler}]}}}}
queues: {{jobs: {{{queue}, consumer: worker.do}}}}
workloads: {{one: {{target: web.put, batch: {{size: 1, at: 1s}}}}}}
faults: [{faults}]
"
        ),
    )
}

/// Received at 1 s, lost at 5 s, visible again 30 s after it was received, and done after 10 s.
#[test]
fn the_visibility_timeout_of_sqs_runs_once() {
    let crash = "{at: 5s, for: 1s, crash: {service: worker}}";
    let log = one_message("preset: sqs", "{wait: 10s}", crash);
    assert_eq!(log.messages("jobs", Acknowledged), [41_000.0]);
}

/// Since 4.3, a nack with requeue does not count for the delivery limit of 20.
#[test]
fn rabbitmq_redelivers_what_is_rejected_without_end() {
    let handler = "{compute: 10ms}, {fail: 100%}";
    let log = one_message("preset: rabbitmq", handler, "");
    assert_eq!(log.messages("jobs", DeadLettered), [0.0; 0]);
    // As until 4.2: 21 deliveries of 10 ms.
    let log = one_message("preset: rabbitmq, count_rejected: true", handler, "");
    assert_eq!(log.messages("jobs", DeadLettered), [1_210.0]);
}

/// A rolling restart: an instance that stops leaves its group at once, and the 45 s of the session are for crashes.
#[test]
fn partitions_of_kafka_move_within_seconds_when_a_consumer_stops() {
    let log = run_for(
        "2m",
        "
services:
  web: {workers: 10, endpoints: {put: [{publish: jobs}]}}
  worker: {instances: 2, workers: 4, startup: 1s, endpoints: {do: [{compute: 1ms}]}}
queues: {jobs: {preset: kafka, partitions: 8, consumer: worker.do}}
workloads: {w: {target: web.put, keys: {count: 1000}, arrivals: {poisson: {rate: 100/s}}}}
deployments: [{service: worker, at: 60s, change: {slow: 1.01}, strategy: {rolling: {batch: 1, pause: 5s}}}]
",
    );
    let done = log.messages("jobs", Acknowledged);
    let longest = done
        .windows(2)
        .map(|two| two[1] - two[0])
        .fold(0.0, f64::max);
    assert!(longest < 10_000.0, "{longest}");
}

/// 1,000 messages of 1 s each. The first two are fetched alone, as soon as they are there; then 500 at a time are.
fn polled(queue: &str) -> Log {
    run_for(
        "30m",
        &format!(
            "
services:
  web: {{workers: 100, threading: async, endpoints: {{put: [{{publish: jobs}}]}}}}
  worker: {{endpoints: {{do: [{{wait: 1s}}]}}}}
queues: {{jobs: {{preset: kafka, producer: {{batch_size: 0B}}, {queue} consumer: worker.do}}}}
workloads: {{b: {{target: web.put, batch: {{size: 1000, at: 1s}}}}}}
"
        ),
    )
}

/// max.poll.interval.ms is 5 min: the consumer leaves its group before it has handled its 500 messages, cannot
/// commit, and begins again with the same ones.
#[test]
fn a_kafka_consumer_that_polls_too_rarely_makes_no_progress() {
    assert_eq!(
        polled("").messages("jobs", Acknowledged),
        [2_000.0, 3_000.0]
    );
    // Polls of 200 messages are committed after 200 s.
    let done = polled("prefetch: 200,").messages("jobs", Acknowledged);
    assert_eq!(done.len(), 1000);
    assert_eq!(
        (done[2], done[201], done[202]),
        (203_000.0, 203_000.0, 403_000.0)
    );
    assert_eq!(done[999], 1_001_000.0);
}

#[test]
fn haproxy_without_redispatch_stays_at_a_dead_server() {
    let policy = "{retry: {preset: haproxy, same_instance: true, backoff: 1s}}";
    let dead = "{at: 0s, crash: {instance: api-1}}";
    let log = users(policy, "instances: 3, balancer: round_robin", "30/s", dead);
    assert!((share(&log, Success) - 2.0 / 3.0).abs() < 0.02);
    // A call waits there for 3 s, and no other follows it while a live server is idle. The next one comes some
    // 0.1 s later: 19 fail in a minute.
    let log = users(
        policy,
        "instances: 3, balancer: least_requests",
        "30/s",
        dead,
    );
    let failed = log.count("users->api.get", Unavailable);
    assert!(failed.abs_diff(19) <= 1, "{failed}");
}

#[test]
fn nginx_finds_a_backup_with_a_tiny_weight() {
    let api = "instances: 2, balancer: {weighted: [1000000, 1]}";
    let log = users(
        "{preset: nginx}",
        api,
        "30/s",
        "{at: 0s, crash: {instance: api-1}}",
    );
    assert_eq!(
        log.count("users->api.get", Success),
        log.calls("users->api.get").len()
    );
}
