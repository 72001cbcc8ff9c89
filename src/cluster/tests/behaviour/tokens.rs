//! Rate limits at which a request takes several tokens.

use super::log::{Log, run};

/// `limit` is at the server; `own` are the layers of the caller.
fn limited(limit: &str, own: &str, arrivals: &str, rest: &str) -> Log {
    run(&format!(
        "
policies: {{p: [{own}]}}
services: {{s: {{workers: 99, admission: {{rate_limit: {{{limit}}}}}, endpoints: {{e: []}}}}}}
workloads: {{w: {{target: s.e, policy: p, {arrivals}}}}}
{rest}
"
    ))
}

/// A token arrives every millisecond.
const BUCKET: &str = "token_bucket: {rate: 1000/s, burst: 100}";

#[test]
fn a_request_passes_when_all_its_tokens_are_there() {
    // Two requests leave 20 tokens; a refused one takes none.
    let log = limited(&format!("{BUCKET}, cost: 40"), "", "AT(0 0 0 19 20)", "");
    assert_eq!(log.completed("s"), [0.0, 0.0, 20.0]);
    let log = limited(
        &format!("{BUCKET}, cost: 40, max_wait: 60ms"),
        "",
        "AT(0 0 0 0 0)",
        "",
    );
    assert_eq!(log.completed("s"), [0.0, 0.0, 20.0, 60.0]);
    let log = limited(
        "fixed_window: {limit: 100, window: 1s}, cost: 50",
        "",
        "AT(0 1 2 1000)",
        "",
    );
    assert_eq!(log.refused("s"), [2.0]);
}

#[test]
fn a_push_changes_the_cost() {
    let push = "config: {pushes: [{at: 1s, set: {services.s.admission.rate_limit.cost: 100}}]}";
    let log = limited(
        &format!("{BUCKET}, cost: 40"),
        "",
        "AT(0 0 9000 9000)",
        push,
    );
    assert_eq!(log.refused("s"), [9000.0]);
}

/// Ten seconds bring 10,100 tokens, for 505 requests of 20 on average. Their standard deviation of 11.3 tokens gives one of
/// √505 × 11.3 ÷ 20 = 13 requests.
#[test]
fn a_caller_that_paces_by_the_same_cost_is_never_refused() {
    let limit = format!("{BUCKET}, cost: {{uniform: {{low: 1, high: 39}}}}");
    let own = format!("rate_limit: {{{limit}, max_wait: 1m}}");
    let log = limited(&limit, &own, "batch: {size: 1000}", "");
    assert!(log.refused("s").is_empty());
    assert!(log.completed("s").len().abs_diff(505) < 4 * 13);
}
