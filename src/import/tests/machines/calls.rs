//! What the times and the outcomes of calls show: locks, pools, callers, and which failures count.

use super::sharing::work;
use super::{CLIENT, SERVER, arrivals, assumption, has, serve, span};
use crate::common::{imported, lacks};

const WEB: &str = r#""service.name":"web""#;
const DB: &str = r#""db.system":"mysql""#;

/// A request of `web` with its calls, each with its times and attributes.
fn page(trace: usize, start: f64, calls: &[([f64; 2], &str)]) -> String {
    let end = calls.iter().map(|([_, end], _)| *end).fold(start, f64::max);
    let calls = (2..)
        .zip(calls)
        .map(|(id, (times, tags))| span(WEB, [trace, id, 1], ("get", CLIENT), *times, tags));
    span(
        WEB,
        [trace, 1, 0],
        ("GET /", SERVER),
        [start - 0.5, end + 0.5],
        "",
    ) + &String::from_iter(calls)
}

fn import(spans: impl Iterator<Item = String>) -> (String, model::Model) {
    let (text, _) = imported(&[("spans.jsonl", &String::from_iter(spans))]);
    let model = model::read(&text, "imported.yaml", &(), &[]).unwrap().model;
    (text, model)
}

fn pool_sizes(model: &model::Model) -> Vec<u32> {
    model
        .services
        .iter()
        .flat_map(|service| &service.pools)
        .map(|pool| pool.size)
        .collect()
}

#[test]
fn queries_that_end_one_after_the_other_hold_a_lock() {
    // Without a lock, only the pool is left that any client of a database is assumed to have.
    for (servers, pools) in [(1, vec![1]), (100, vec![100])] {
        let mut free_at = vec![0.0; servers];
        let (text, model) = import(arrivals(5.0, 1).map(|(trace, now)| {
            let [_, end] = serve(&mut free_at, now, 90.0 + (trace % 21) as f64);
            page(trace, now, &[([now, end], DB)])
        }));
        assert_eq!(pool_sizes(&model), pools, "{text}");
        assert!(
            (work(&text, "mysql") - 100.0).abs() < 2.0 && work(&text, "web") < 2.0,
            "{text}"
        );
    }
}

#[test]
fn a_pool_of_calls_is_shared_if_requests_wait_for_each_other() {
    // Requests that never meet cannot show it.
    for (calls, pause, is_shared, pools) in [
        (7, 0.0, true, vec![3]),
        (1, 0.0, true, vec![3]),
        (7, 0.0, false, vec![]),
        (7, 1e3, true, vec![3]),
    ] {
        let (mut free_at, mut random) = ([0.0; 3], fastrand::Rng::with_seed(2));
        let (text, model) = import(arrivals(40.0 / f64::from(calls), 1).map(|(trace, now)| {
            let now = now + pause * trace as f64;
            if !is_shared {
                free_at.fill(0.0);
            }
            let call = |_| {
                (
                    serve(&mut free_at, now, 40.0 + 20.0 * random.f64()),
                    r#""peer.service":"route""#,
                )
            };
            page(trace, now, &Vec::from_iter((0..calls).map(call)))
        }));
        assert_eq!(pool_sizes(&model), pools, "{text}");
        assert_eq!(
            assumption(&text, "services.web.pools.route-calls.size").is_some(),
            pause > 0.0,
            "{text}"
        );
        assert!(work(&text, "web") < 2.0, "{text}");
    }
}

#[test]
fn requests_that_lie_within_those_of_another_service_are_its_calls() {
    // With another seed the requests are independent, also if `web` always has one in progress.
    for (rate, seed, workloads) in [(10.0, 1, 1), (10.0, 2, 2), (1_000.0, 2, 2)] {
        let pages = arrivals(rate, 1).map(|(trace, now)| {
            span(
                WEB,
                [trace, 1, 0],
                (&format!("GET /item/OLJCESPC{}Z", trace % 9), SERVER),
                [now, now + 20.0],
                "",
            )
        });
        let rates = arrivals(rate, seed).map(|(trace, now)| {
            span(
                r#""service.name":"rates""#,
                [1_000 + trace, 1, 0],
                ("GET /convert", SERVER),
                [now + 1.0, now + 15.0],
                "",
            )
        });
        let (text, model) = import(pages.chain(rates));
        assert_eq!(model.workloads.len(), workloads, "{text}");
        assert_eq!(text.contains("call: rates."), workloads == 1, "{text}");
    }
}

#[test]
fn a_call_is_optional_after_enough_failures_that_are_no_client_errors() {
    let with = |status: &str, failures: usize| {
        let failed = format!(r#"{DB},"error":"true",{status}"#);
        let request = |(trace, now)| {
            page(
                trace,
                now,
                &[(
                    [now, now + 1.0],
                    if trace <= failures { &failed } else { DB },
                )],
            )
        };
        import(arrivals(1.0, 1).map(request)).0
    };
    for status in [
        r#""http.status_code":404"#,
        r#""rpc.grpc.status_code":5"#,
        r#""rpc.status_code":"NOT_FOUND""#,
    ] {
        lacks(&with(status, 20), &["optional:", "fail:"]);
    }
    for status in [r#""http.status_code":429"#, r#""rpc.grpc.status_code":14"#] {
        has(&with(status, 30), &["optional: true", "fail: 10%"]);
        has(&with(status, 1), &["optional: {assumed: true, or: [false]"]);
    }
}

#[test]
fn retries_that_always_succeed_keep_their_load_and_lose_no_call() {
    let failed = format!(r#"{DB},"error":"true""#);
    let (text, _) = import(arrivals(1.0, 1).map(|(trace, now)| {
        let attempts = [([now, now + 1.0], &*failed), ([now + 1.1, now + 2.1], DB)];
        page(trace, now, &attempts[usize::from(trace % 4 != 0)..])
    }));
    has(
        &text,
        &[
            "attempts: {assumed: 2,",
            "fail: 0%",
            "weight: 225",
            "weight: 75",
        ],
    );
}
