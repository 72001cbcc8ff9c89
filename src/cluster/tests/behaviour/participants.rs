//! Participants are called like anything else: where the protocol adds nothing, each has the figures of a `call` step.

use super::log::{Log, assert_agrees, measure, run};
use super::orders::states;
use super::transactions::ended;
use policy::Outcome::{Error, Rejected, Success, Timeout};
use stormglass_cluster::OrderState::{Compensated, Confirmed, Duplicated};

const ALL: [&str; 4] = ["saga", "xa", "two_phase_commit", "tcc"];
/// Those whose attempts each go where the balancer sends them.
const UNPINNED: [&str; 3] = ["saga", "xa", "tcc"];
const EDGE: &str = "shop->bank.charge";

/// A step that reaches `bank.charge` with the policy `p`: a `call`, or a transaction of this protocol.
fn step(protocol: &str) -> String {
    match protocol {
        "call" => "{call: bank.charge, policy: p}".to_owned(),
        _ => format!(
            "transaction: {{protocol: {protocol}, participants: [{{work: bank.charge, policy: p}}]}}"
        ),
    }
}

/// A message takes 1 ms, so a request at 0 calls `bank` at 1. The work takes 100 ms.
fn shop(protocol: &str, [client, policy]: [&str; 2], bank: &str, at: &str, faults: &str) -> Log {
    run(&format!(
        "
network: {{within_zone: {{latency: 1ms}}}}
policies: {{client: [{client}], p: [{policy}]}}
services:
  shop: {{workers: 99, endpoints: {{buy: [{}]}}}}
  bank: {{endpoints: {{charge: [compute: 100ms]}}, {bank}}}
workloads: {{w: {{target: shop.buy, policy: client, AT({at})}}}}
faults: [{faults}]
",
        step(protocol)
    ))
}

#[test]
fn a_failing_instance_is_ejected() {
    let bank = "instances: 2, workers: 9, balancer: round_robin, \
                outlier_ejection: {consecutive: 2, max_ejection: 50%}";
    let fault = "{at: 0s, errors: {instance: bank-1, ratio: 100%}}";
    for protocol in ALL {
        let times = "0 200 400 600 800 1000 1200 1400 1600 1800";
        let log = shop(protocol, ["", ""], bank, times, fault);
        let outcomes = [Error, Success].map(|outcome| log.count(EDGE, outcome));
        assert_eq!(outcomes, [2, 8], "{protocol}");
    }
}

#[test]
fn the_timeout_of_a_protocol_ejects_an_unresponsive_instance() {
    let bank = "instances: 2, balancer: round_robin, outlier_ejection: {consecutive: 1, max_ejection: 50%}";
    let fault = "{at: 0s, crash: {instance: bank-1, mode: blackhole}}";
    for protocol in ALL {
        let log = shop(protocol, ["", ""], bank, "0 1500 3000 4500 6000", fault);
        let outcomes = [Timeout, Success].map(|outcome| log.count(EDGE, outcome));
        assert_eq!(outcomes, [1, 4], "{protocol}");
    }
}

#[test]
fn abandoned_work_is_served_dropped_or_cancelled() {
    // Both calls time out at 51, which the bank hears at 52. One has worked since 2, and the other waits for the only worker.
    for (abandoned, completed, wasted) in [
        ("serve", &[102.0, 202.0][..], 200.0),
        ("drop_queued", &[102.0], 100.0),
        ("cancel", &[], 50.0),
    ] {
        for protocol in ["call"].into_iter().chain(ALL) {
            let bank = format!("abandoned: {abandoned}");
            let log = shop(protocol, ["", "timeout: 50ms"], &bank, "0 0", "");
            assert_eq!(log.calls(EDGE), [(1.0, 51.0, Timeout); 2], "{protocol}");
            assert_eq!(log.completed("bank"), completed, "{protocol} {abandoned}");
            assert_eq!(log.wasted("bank"), wasted, "{protocol} {abandoned}");
        }
    }
}

#[test]
fn a_deadline_stops_the_work_and_aborts() {
    // That of the client ends at 50, that of the participant at 51. The work has begun at 2.
    for (policies, end) in [
        (["deadline: 50ms", ""], 50.0),
        (["", "deadline: 50ms"], 51.0),
    ] {
        for protocol in ALL {
            let log = shop(protocol, policies, "", "0", "");
            assert_eq!(ended(&log), [(end, false)], "{protocol}");
            assert_eq!(log.wasted("bank"), end - 2.0, "{protocol}");
        }
    }
}

#[test]
fn a_retry_heeds_the_time_that_the_participant_names() {
    // The second call is rejected at 202, which `shop` learns at 203. The next token is 800 ms away.
    let bank = "admission: [rate_limit: {token_bucket: {rate: 1/s}}]";
    let retry = "retry: {attempts: 2, backoff: 10ms, heed: replace, retry_on: [rejected]}";
    for protocol in ["call"].into_iter().chain(ALL) {
        let log = shop(protocol, ["", retry], bank, "0 200", "");
        assert_eq!(log.attempts(EDGE), [1.0, 201.0, 1003.0], "{protocol}");
        assert_eq!(log.count(EDGE, Success), 2, "{protocol}");
    }
}

#[test]
fn a_full_instance_is_passed_over() {
    // The weights would send nearly all calls to the first instance.
    let bank = "instances: 2, balancer: {weighted: [1000, 1], max_per_instance: 1}";
    for protocol in ["call"].into_iter().chain(ALL) {
        let log = shop(protocol, ["", ""], bank, "0 10", "");
        assert_eq!(log.ends(EDGE), [103.0, 113.0], "{protocol}");
    }
}

#[test]
fn a_timeout_closes_the_connection() {
    let bank = |closes| {
        format!(
            "instances: 2, balancer: {{per_connection: {{balancer: round_robin, close_on_timeout: {closes}}}}}"
        )
    };
    // Whichever instance has the only connection is unresponsive in one of the two runs.
    for protocol in ["call"].into_iter().chain(ALL) {
        let timeouts = |closes| {
            let timeouts = [1, 2].map(|instance| {
                let fault = format!("{{at: 0s, pause: {{instance: bank-{instance}}}}}");
                let log = shop(
                    protocol,
                    ["", "timeout: 200ms"],
                    &bank(closes),
                    "0 300 600",
                    &fault,
                );
                log.count(EDGE, Timeout)
            });
            timeouts[0] + timeouts[1]
        };
        assert_eq!([false, true].map(timeouts), [3, 1], "{protocol}");
    }
}

#[test]
fn a_hedge_overtakes_slow_work_and_only_its_own_store_is_written_once() {
    let effects = [("bank.paid", Confirmed), ("log.noted", Duplicated)];
    for (protocol, (effect, state)) in UNPINNED
        .into_iter()
        .flat_map(|it| effects.map(|effect| (it, effect)))
    {
        let log = run(&format!(
            "
network: {{within_zone: {{latency: 1ms}}}}
policies: {{p: [hedge: {{delay: 20ms}}]}}
stores: {{bank: {{owner: bank}}, log: {{owner: log}}}}
orders: {{workload: w, effects: [{effect}]}}
services:
  shop: {{workers: 9, endpoints: {{buy: [{}]}}}}
  bank:
    instances: 2
    balancer: {{weighted: [1000, 1]}}
    endpoints: {{charge: [write: bank.paid, compute: 10ms, call: log.note]}}
  log: {{endpoints: {{note: [write: log.noted]}}}}
workloads: {{w: {{target: shop.buy, AT(0)}}}}
faults: [{{at: 0s, slow: {{instance: bank-1, factor: 50}}}}]
",
            step(protocol)
        ));
        // The hedge leaves at 21, computes from 22 to 32, and has the answer of `log` at 34.
        assert_eq!(log.calls(EDGE), [(1.0, 35.0, Success)], "{protocol}");
        assert_eq!(log.completed("bank"), [34.0, 504.0], "{protocol}");
        assert_eq!(states(&log), [(state, 1)], "{protocol}");
    }
}

#[test]
fn a_call_starts_the_first_instance() {
    let bank = "instances: 0, startup: 200ms, autoscale: {min: 0, max: 1, concurrency: 1}";
    for protocol in ["call"].into_iter().chain(UNPINNED) {
        let log = shop(protocol, ["", ""], bank, "0", "");
        assert_eq!(log.calls(EDGE), [(1.0, 303.0, Success)], "{protocol}");
    }
}

#[test]
fn compensations_and_confirmations_are_calls() {
    let log = |protocol: &str, last: &str| {
        run(&format!(
            "
network: {{within_zone: {{latency: 1ms}}}}
services:
  shop:
    endpoints:
      buy:
        - transaction:
            protocol: {protocol}
            participants: [{{work: bank.charge, undo: bank.refund, confirm: bank.capture}}, stock.take]
  bank: {{endpoints: {{charge: [], refund: [wait: 5ms], capture: [wait: 7ms]}}}}
  stock: {{endpoints: {{take: [wait: 10ms, fail: {last}]}}}}
workloads: {{w: {{target: shop.buy, AT(0)}}}}
"
        ))
    };
    let refund = "shop->bank.refund";
    assert_eq!(log("saga", "1").calls(refund), [(15.0, 22.0, Success)]);
    assert_eq!(log("tcc", "1").calls(refund), [(13.0, 20.0, Success)]);
    let capture = log("tcc", "0").calls("shop->bank.capture");
    assert_eq!(capture, [(13.0, 22.0, Success)]);
}

/// A saga with this policy, whose step takes an exponential time of 40 ms.
fn exponential_saga(policy: &str) -> String {
    format!(
        "
policies: {{p: [retry: {{attempts: 2}}, {policy}]}}
services:
  shop: {{workers: 50, endpoints: {{buy: [{}]}}}}
  bank: {{workers: 20, endpoints: {{charge: [compute: {{exponential: {{mean: 40ms}}}}]}}}}
workloads: {{users: {{target: shop.buy, arrivals: {{poisson: {{rate: 20/s}}}}}}}}
",
        step("saga")
    )
}

/// Each of two attempts exceeds 120 ms with a probability of e^-3.
#[test]
fn retries_and_timeouts_give_the_availability_of_a_call() {
    let model = exponential_saga("timeout: 120ms") + "run: {duration: 30s, replications: 10}";
    let exact = 1.0 - (-6.0_f64).exp();
    assert_agrees(measure(&model)("users.availability"), exact, 0.003);
}

/// An attempt exceeds 20 ms with a probability of 61 %, so the breaker opens within a second, and stays open.
#[test]
fn the_breaker_of_a_participant_is_reported() {
    let policy = "circuit_breaker: {window: {count: 10}, open_for: 10s}, timeout: 20ms";
    let log = run(&exponential_saga(policy));
    assert!(matches!(log.breakers(EDGE)[..], [(..1000.0, (1, 0))]));
    assert!(10 * log.count(EDGE, Rejected) > 9 * log.calls(EDGE).len());
}

/// Each replica takes part in turn. A call reaches the leader, and so does the cancellation of an expired reservation.
#[test]
fn the_leader_of_a_group_does_the_work_of_its_replicas() {
    let log = run("
network: {within_zone: {latency: 1ms}}
stores: {bank: {owner: bank}}
orders: {workload: w, effects: [bank.paid]}
services:
  shop:
    workers: 9
    endpoints:
      buy:
        - transaction:
            protocol: tcc
            reserved_for: 200ms
            participants: [{work: bank.charge, undo: bank.refund}, stock.take]
  bank:
    instances: 3
    workers: 9
    balancer: round_robin
    replication: {protocol: primary_backup}
    endpoints: {charge: [write: bank.paid], refund: [compute: 1ms]}
  stock: {workers: 9, endpoints: {take: [wait: 500ms]}}
workloads: {w: {target: shop.buy, AT(5000 5000 5000)}}
faults: [{at: 5100ms, crash: {service: shop}}]
");
    assert_eq!(log.count(EDGE, Success), 3);
    assert_eq!(states(&log), [(Compensated, 3)]);
}
