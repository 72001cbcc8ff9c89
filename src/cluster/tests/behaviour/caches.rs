//! Caches: values that are found need not be computed.

use super::log::run;
use policy::Outcome::{Error, Success, Timeout};

/// The duration of each request: 1 ms for the lookup, and 10 ms more for a miss.
fn times(cache: &str, workload: &str, sections: &str) -> Vec<f64> {
    let log = run(&format!(
        "
services:
  s: {{workers: 99, endpoints: {{get: [{{cache: {{{cache}, miss: [{{compute: 10ms}}]}}}}, {{compute: 1ms}}]}}}}
workloads: {{w: {{target: s.get, {workload}}}}}
{sections}
"
    ));
    let calls = log.calls("w->s.get");
    let mut calls: Vec<_> = calls
        .iter()
        .map(|(from, to, _)| (*from, to - from))
        .collect();
    calls.sort_by(|a, b| a.0.total_cmp(&b.0));
    calls.into_iter().map(|(_, took)| took).collect()
}

#[test]
fn an_entry_is_a_hit_from_its_fill_until_its_ttl() {
    // Two requests come before the first has filled the cache.
    let took = times("keys: {}, ttl: 1s", "AT(0 5 20 1000 1020)", "");
    // Stored at 10 and again at 15: it is valid until 1015.
    assert_eq!(took, [11.0, 11.0, 1.0, 1.0, 11.0]);
}

#[test]
fn a_crash_empties_a_cache() {
    let crash = "faults: [{at: 100ms, for: 100ms, crash: {service: s}}]";
    assert_eq!(
        times("keys: {}", "AT(0 50 300 350)", crash),
        [11.0, 1.0, 11.0, 1.0]
    );
}

#[test]
fn a_failed_miss_leaves_nothing_behind() {
    let log = run("
services: {s: {workers: 9, endpoints: {get: [{cache: {keys: {}, miss: [{compute: 10ms}, {fail: 1}]}}]}}}
workloads: {w: {target: s.get, AT(0 50)}}
");
    let took: Vec<f64> = log
        .calls("w->s.get")
        .iter()
        .map(|(from, to, _)| to - from)
        .collect();
    assert_eq!(took, [10.0, 10.0]);
}

#[test]
fn a_hit_ratio_is_met_and_a_cold_cache_warms_up() {
    let many = "arrivals: {deterministic: {rate: 1000/s}}";
    let hits = |took: &[f64]| took.iter().filter(|t| **t == 1.0).count() as f64;
    let took = times("hit_ratio: 80%", many, "");
    let ratio = hits(&took) / took.len() as f64;
    // Four standard deviations of 10,000 draws.
    assert!(
        (ratio - 0.8).abs() < 4.0 * (0.16f64 / took.len() as f64).sqrt(),
        "{ratio}"
    );
    // During the first 5,000 requests, the probability rises from 0 to 0.8: 0.4 on average.
    let took = times("hit_ratio: 80%, warm_after: 5000", many, "");
    let cold = hits(&took[..5000]) / 5000.0;
    assert!(
        (cold - 0.4).abs() < 4.0 * (0.24f64 / 5000.0).sqrt(),
        "{cold}"
    );
}

#[test]
fn the_share_of_keys_that_fit_is_the_share_of_hits() {
    // Ten equally frequent keys, and space for five: in the long run, half of the lookups succeed (LRU with
    // independent, uniform draws).
    let took = times(
        "keys: {count: 10}, capacity: 5",
        "closed: {users: 1, think: 1ms}",
        "",
    );
    let hits = took.iter().filter(|t| **t == 1.0).count() as f64 / took.len() as f64;
    assert!((hits - 0.5).abs() < 0.05, "{hits} of {}", took.len());
}

#[test]
fn misses_of_the_same_key_wait_for_the_first() {
    // The first computes until 10 ms, and the others have what it found; the last finds it in the cache.
    let took = times("keys: {}, coalesce: true", "AT(0 4 9 10 20)", "");
    assert_eq!(took, [11.0, 7.0, 2.0, 1.0, 1.0]);
}

#[test]
fn an_expired_entry_is_delivered_while_it_is_refreshed() {
    let cache = "keys: {}, coalesce: true, ttl: 100ms, grace: 200ms";
    // Stored at 10, expired at 110. The request at 150 has it refreshed, by 160; it expires again at 260, and the grace
    // ends at 460.
    let took = times(cache, "AT(0 150 155 250 470)", "");
    assert_eq!(took, [11.0, 1.0, 1.0, 1.0, 11.0]);
}

#[test]
fn one_request_at_a_time_refreshes_an_entry_until_that_succeeds() {
    let log = run("
services:
  s:
    workers: 9
    endpoints: {get: [{cache: {keys: {}, ttl: 100ms, grace: 1s, coalesce: true, miss: [{call: db.read}]}}]}
  db: {workers: 9, endpoints: {read: [{compute: 10ms}]}}
workloads: {w: {target: s.get, AT(0 150 155 170 180)}}
faults: [{at: 140ms, for: 25ms, crash: {service: db}}]
");
    assert_eq!(log.count("w->s.get", policy::Outcome::Success), 5);
    // The refreshes of 150 and 155 fail at once; that of 170 succeeds.
    let begins: Vec<f64> = log.calls("s->db.read").iter().map(|call| call.0).collect();
    assert_eq!(begins, [0.0, 150.0, 155.0, 170.0]);
}

/// Requests with the policy `hasty` give up after 5 ms.
fn coalesced(miss: &str, workloads: &str) -> super::log::Log {
    run(&format!(
        "
policies: {{hasty: [{{timeout: 5ms}}]}}
services:
  s:
    workers: 9
    abandoned: cancel
    endpoints: {{get: [{{cache: {{keys: {{}}, coalesce: true, miss: [{miss}]}}}}]}}
workloads: {{{workloads}}}
"
    ))
}

#[test]
fn waiting_lookups_fail_with_the_first() {
    let log = coalesced(
        "{compute: 10ms}, {fail: 1}",
        "w: {target: s.get, AT(0 4 20)}",
    );
    let expected = [(0.0, 10.0, Error), (4.0, 10.0, Error), (20.0, 30.0, Error)];
    assert_eq!(log.calls("w->s.get"), expected);
}

#[test]
fn the_next_waiter_takes_over_a_cancelled_miss() {
    let workloads = "w: {target: s.get, policy: hasty, AT(0)}, v: {target: s.get, AT(1 2)}";
    let log = coalesced("{compute: 10ms}", workloads);
    assert_eq!(log.calls("w->s.get"), [(0.0, 5.0, Timeout)]);
    assert_eq!(
        log.calls("v->s.get"),
        [(1.0, 15.0, Success), (2.0, 15.0, Success)]
    );
}

#[test]
fn a_cache_that_starts_full_hits_until_its_ttl_or_a_crash() {
    assert_eq!(
        times("keys: {}, ttl: 1s, starts: full", "AT(500 999 1000)", ""),
        [1.0, 1.0, 11.0]
    );
    let crash = "faults: [{at: 100ms, for: 100ms, crash: {service: s}}]";
    assert_eq!(
        times("keys: {}, starts: full", "AT(0 300)", crash),
        [1.0, 11.0]
    );
    assert_eq!(
        times("hit_ratio: 1, warm_after: 9, starts: full", "AT(0)", ""),
        [1.0]
    );
}

/// Each share is of 1,000 lookups, so its standard deviation is at most 0.016.
#[test]
fn the_share_of_hits_follows_from_lifetimes_and_room() {
    let hits = |cache: &str, seconds: u32| {
        let log = run(&format!(
            "
services: {{s: {{workers: 1000, endpoints: {{get: [{{cache: {{{cache}, miss: [fail: 1]}}}}]}}}}}}
workloads: {{w: {{target: s.get, batch: {{size: 1000, at: {seconds}s}}}}}}
"
        ));
        log.count("w->s.get", Success) as f64 / 1e3
    };
    let spread = "starts: full, ttl: {uniform: {low: 4s, high: 8s}}";
    for (cache, seconds, exact) in [
        (spread, 3, 1.0),
        (spread, 5, 0.75),
        (spread, 9, 0.0),
        ("starts: aged, ttl: 8s", 6, 0.25),
        ("starts: full, capacity: 400000000", 1, 0.4),
    ] {
        let found = hits(&format!("keys: {{count: 1000000000}}, {cache}"), seconds);
        assert!(
            (found - exact).abs() < 4.0 * 0.016,
            "{cache}: {found} after {seconds} s"
        );
    }
    // Half of the keys fit, however many are stored later. The standard deviation of 10,000 lookups is 0.005.
    let took = times(
        "keys: {count: 20000}, capacity: 10000, starts: full",
        "arrivals: {deterministic: {rate: 1000/s}}",
        "",
    );
    let found = took.iter().filter(|it| **it == 1.0).count() as f64 / took.len() as f64;
    assert!((found - 0.5).abs() < 4.0 * 0.005, "{found}");
}

#[test]
fn an_invalidated_entry_is_fetched_again() {
    for entries in ["key", "all"] {
        let log = super::log::run(&format!("
services: {{s: {{endpoints: {{get: [cache: {{keys: {{}}, starts: full, miss: [wait: 5ms]}}], put: [invalidate: {entries}]}}}}}}
workloads:
  w: {{target: s.get, AT(10 20 110)}}
  writer: {{target: s.put, batch: {{size: 1, every: 100ms}}}}
"));
        assert_eq!(log.ends("w->s.get"), [15.0, 20.0, 115.0]);
    }
}

#[test]
fn a_flush_spares_what_is_stored_after_it() {
    let log = run("
services:
  a: {workers: 9, endpoints: {e: [cache: {keys: {}, flush_at: 1500ms, miss: [call: b.e]}]}}
  b: {endpoints: {e: [compute: 1s]}}
workloads: {w: {target: a.e, AT(1000)}, v: {target: a.e, AT(8000)}}
");
    assert_eq!(log.arrived("b"), [1_000.0]);
}
