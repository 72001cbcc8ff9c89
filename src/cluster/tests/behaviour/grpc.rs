//! Callers with `preset: grpc`: they use only hosts to which they have a connection.

use super::log::{Log, run_for};
use policy::Outcome::{Error, Success, Timeout, Unavailable};

/// A minute of requests every 100 ms, with a deadline of this length, to `s`, which has these keys and faults.
fn calling(deadline: &str, keys: &str, faults: &str) -> Log {
    let model = format!(
        "
policies: {{p: [deadline: {deadline}]}}
services:
  s: {{workers: 999, endpoints: {{e: [compute: 1ms]}}, {keys}}}
workloads: {{w: {{target: s.e, policy: p, arrivals: {{deterministic: {{rate: 10/s}}}}}}}}
faults: [{faults}]
"
    );
    run_for("60s", &model)
}

/// When the failed calls ended.
fn failures(log: &Log) -> Vec<f64> {
    let failed = log
        .calls("w->s.e")
        .into_iter()
        .filter(|call| !call.2.is_success());
    failed.map(|call| call.1).collect()
}

#[test]
fn a_killed_host_gets_no_requests() {
    for kind in ["round_robin", "least_requests", "pick_first"] {
        let keys = format!("instances: 3, balancer: {{{kind}: {{}}, preset: grpc}}");
        let log = calling(
            "1s",
            &keys,
            "{at: 1050ms, for: 30s, crash: {instance: s-1}}",
        );
        assert_eq!(failures(&log).len(), 0, "{kind}");
    }
}

/// A request that crosses a `GOAWAY` is served, or retried transparently (gRFC A6), so it never fails.
#[test]
fn a_graceful_stop_fails_no_request_that_is_on_its_way() {
    let model = "
network: {within_zone: {latency: 5ms}}
services:
  s: {instances: 2, workers: 99, balancer: {round_robin: {}, preset: grpc}, endpoints: {e: [compute: 1ms]}}
workloads: {w: {target: s.e, arrivals: {deterministic: {rate: 2000/s}}}}
faults: [{at: 500ms, stop: {instance: s-1}}]
";
    assert_eq!(failures(&run_for("1s", model)), [0.0; 0]);
    let without_grpc = model.replace(", preset: grpc", "");
    assert!(!failures(&run_for("1s", &without_grpc)).is_empty());
}

#[test]
fn a_host_that_is_back_is_used_only_after_the_backoff() {
    let outage = |lasts| {
        let fault = format!("{{at: 1050ms, for: {lasts}, crash: {{service: s}}}}");
        let log = calling("1s", "balancer: {preset: grpc}", &fault);
        assert_eq!(log.count("w->s.e", Timeout), 0);
        log.count("w->s.e", Unavailable)
    };
    // Attempts to connect follow at once, after 1 s, and after another 1.6 s ± 20 %.
    assert_eq!(outage("200ms"), 10);
    assert!((22..=30).contains(&outage("1200ms")));
}

#[test]
fn the_backoff_has_a_maximum() {
    let keys = "balancer: {preset: grpc, reconnect_backoff: {max: 2s}}";
    let last = *failures(&calling(
        "1s",
        keys,
        "{at: 1s, for: 40s, crash: {service: s}}",
    ))
    .last()
    .unwrap();
    assert!((40_900.0..43_400.0).contains(&last), "{last}");
}

#[test]
fn with_wait_for_ready_requests_wait_until_their_deadline() {
    let keys = "balancer: {preset: grpc, wait_for_ready: true}";
    let fault = "{at: 1050ms, for: 200ms, crash: {service: s}}";
    let log = calling("2s", keys, fault);
    assert_eq!(failures(&log).len(), 0);
    assert!(log.calls("w->s.e").contains(&(1100.0, 2051.0, Success)));
    // The requests from 1100 to 1500 ms.
    assert_eq!(
        failures(&calling("500ms", keys, fault)),
        [1600.0, 1700.0, 1800.0, 1900.0, 2000.0]
    );
}

#[test]
fn pick_first_takes_the_first_host_and_stays_with_the_next() {
    let keys = "instances: 3, balancer: {preset: grpc}";
    let errors = |faults: &str| calling("1s", keys, faults).count("w->s.e", Error);
    assert_eq!(
        errors("{at: 50ms, for: 1s, errors: {instance: s-1, ratio: 1}}"),
        10
    );
    let faults = "{at: 1050ms, for: 1s, crash: {instance: s-1}}, {at: 50050ms, for: 1s, errors: {instance: s-2, ratio: 1}}";
    assert_eq!(errors(faults), 10);
}

#[test]
fn pick_first_passes_over_a_host_that_does_not_answer() {
    let faults =
        "{at: 1s, crash: {instance: s-2, mode: blackhole}}, {at: 2050ms, crash: {instance: s-1}}";
    let log = calling("1s", "instances: 3, balancer: {preset: grpc}", faults);
    assert_eq!(failures(&log).len(), 0);
    assert!(log.calls("w->s.e").contains(&(2100.0, 2301.0, Success)));
}

#[test]
fn keepalive_closes_the_connection_to_an_unresponsive_host() {
    let keys = "instances: 2, balancer: {preset: grpc, keepalive: {time: 10s, timeout: 2050ms}}";
    // The last response came at 5001 ms, and a ping follows 10 s later. A machine that is out of reach does not even
    // acknowledge the request of 5100 ms.
    for (fault, closed, timeouts) in [
        ("pause: {instance: s-1}", 17_051.0, 110),
        ("crash: {instance: s-1, mode: blackhole}", 7150.0, 11),
        ("partition: {groups: [[w], [s-1]]}", 7150.0, 11),
    ] {
        let log = calling("1s", keys, &format!("{{at: 5050ms, {fault}}}"));
        // The ten requests in flight fail with the connection.
        assert_eq!(failures(&log).last(), Some(&closed), "{fault}");
        assert_eq!(log.count("w->s.e", Unavailable), 10, "{fault}");
        assert_eq!(log.count("w->s.e", Timeout), timeouts, "{fault}");
    }
}

#[test]
fn a_name_is_resolved_after_a_connection_has_failed_and_at_most_every_30_s() {
    let keys = "instances: 2, replication: {protocol: standby, promotion: 10s}, discovery: {dns: {ttl: 1s}}, \
                balancer: {preset: grpc}";
    // The lookup at the crash still gives the old primary.
    let log = calling("1s", keys, "{at: 5050ms, crash: {leader: s}}");
    assert_eq!(failures(&log).last(), Some(&35_000.0));
    let log = calling(
        "1s",
        keys,
        "{at: 5050ms, crash: {leader: s, mode: blackhole}}",
    );
    assert!(failures(&log).last() > Some(&59_000.0));
}

#[test]
fn dubbo_skips_a_closed_connection_and_reconnects_after_a_minute() {
    let model = "
services:
  s: {instances: 2, balancer: {preset: dubbo}, endpoints: {e: []}}
workloads: {w: {target: s.e, arrivals: {deterministic: {rate: 10/s}}}}
faults: [{at: 1050ms, for: 5s, crash: {instance: s-1}}, {at: 30050ms, crash: {instance: s-2}}]
";
    let failed = failures(&run_for("70s", model));
    assert_eq!((failed[0], failed[failed.len() - 1]), (30_100.0, 61_000.0));
}

#[test]
fn keepalive_leaves_a_slow_host_alone() {
    let keys = "balancer: {preset: grpc, keepalive: {time: 1s, timeout: 1s}}";
    let log = calling("20s", keys, "{at: 1s, slow: {service: s, factor: 10000}}");
    assert_eq!(failures(&log).len(), 0);
}

#[test]
fn a_caller_that_restarts_connects_with_its_first_request() {
    let log = super::log::run(
        "
network: {within_zone: {latency: 1ms}}
services:
  web: {endpoints: {e: [call: s.e]}}
  s: {instances: 2, balancer: {round_robin: {}, preset: grpc}, endpoints: {e: []}}
workloads: {w: {target: web.e, AT(0 2000 3000)}}
faults: [{at: 1s, for: 100ms, crash: {service: web}}]
",
    );
    assert_eq!(log.ends("w->web.e"), [4.0, 2006.0, 3004.0]);
}

/// Calls of `s.long`, which takes 3 min, and of `s.short` at these times, with a ping after 10 s.
fn pinging(time: &str, long: &str, short: &str) -> Vec<(f64, f64, policy::Outcome)> {
    let model = format!(
        "
services:
  s: {{workers: 9, balancer: {{preset: grpc, keepalive: {{time: {time}}}}}, endpoints: {{long: [wait: 3m], short: []}}}}
  web: {{workers: 9, endpoints: {{long: [call: s.long], short: [call: s.short]}}}}
workloads:
  long: {{target: web.long, AT({long})}}
  short: {{target: web.short, AT({short})}}
"
    );
    run_for("10m", &model).calls("web->s.long")
}

/// gRPC-Go 1.83.1 ended such a call after 41 s, of which the last is the time that its server leaves for the `GOAWAY`.
#[test]
fn a_server_closes_the_connection_at_the_fourth_ping_and_its_client_then_pings_half_as_often() {
    let calls = pinging("10s", "0 45000", "500000");
    // The second connection is opened at 40 s.
    assert_eq!(
        calls,
        [
            (0.0, 40_000.0, Unavailable),
            (45_000.0, 120_000.0, Unavailable)
        ]
    );
}

#[test]
fn a_response_forgives_the_pings_before_it() {
    let calls = pinging("10s", "0", "35000 70000 105000 140000 175000");
    assert_eq!(calls, [(0.0, 180_000.0, Success)]);
    assert_eq!(pinging("1m", "0", "500000"), [(0.0, 180_000.0, Success)]);
}

#[test]
fn an_idle_connection_has_no_pings_until_its_next_request() {
    let calls = pinging("10s", "100000", "500000");
    assert_eq!(calls, [(100_000.0, 130_000.0, Unavailable)]);
}

/// The new provider has the weight 1 for 12 s, and then 2 to 9 for 6 s each, against 100.
#[test]
fn the_warm_up_of_dubbo_begins_at_a_hundredth() {
    let metric = super::log::measure(
        "run: {duration: 70s, warmup: 10s, replications: 10}
services: {s: {instances: 2, workers: 9, balancer: {preset: dubbo, slow_start: 10m}, discovery: {kubernetes: {propagation: 0s}}, endpoints: {e: []}}}
workloads: {w: {target: s.e, arrivals: {deterministic: {rate: 200/s}}}}
deployments: [{service: s, at: 10s, change: {errors: 100%}, strategy: {canary: {share: 50%, for: 10m}}}]",
    );
    let shares =
        [1, 1, 2, 3, 4, 5, 6, 7, 8, 9].map(|weight| f64::from(weight) / f64::from(100 + weight));
    let exact = 1.0 - shares.iter().sum::<f64>() / 10.0;
    super::log::assert_agrees(metric("w.availability"), exact, 0.01);
}
