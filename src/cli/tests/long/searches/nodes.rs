//! Questions about services that share nodes. The right answers follow from the work: a request needs 20 ms of a core.

use crate::fixtures::nodes::MODEL;
use crate::support::{ask, assert_near};

#[test]
fn the_node_is_the_bottleneck_when_the_work_of_all_fills_it() {
    let capacity = ask(MODEL, "capacity", "", 0);
    assert_near(&capacity["cases"][0]["capacity"], 50.0, 0.04);
    assert_eq!(capacity["cases"][0]["bottleneck"]["node"], "a-1");
    let relief = &capacity["cases"][0]["bottleneck"]["relief"]["settings"];
    assert!(relief.to_string().starts_with(r#"{"zones.a."#), "{relief}");
}

#[test]
fn size_lowers_requests_that_keep_nodes_idle() {
    // Four instances that ask for 1.5 cores each fill four nodes, and all together use 0.4 cores.
    let args = "--set  zones.a={nodes: 4, cores: 2, price: 60}  --set  services.web.instances=2  \
        --set  services.render.instances=2  --set  services.web.requests.cpu=1.5  --set  services.render.requests.cpu=1.5";
    let size = ask(MODEL, "size", args, 0);
    assert_eq!(size["nodes"]["best"], 1.0, "{size:#}");
    for (service, used) in [("web", 0.16), ("render", 0.24)] {
        let request = size["settings"][format!("services.{service}.requests.cpu")].as_f64();
        assert!(
            request.is_some_and(|it| (used..2.0 * used).contains(&it)),
            "{size:#}"
        );
    }
}

#[test]
fn size_raises_a_limit_that_throttles_a_single_request() {
    // A quarter of a core is 25 ms in each 100 ms, so 40 ms of work wait for the next period.
    let model = "
run: {duration: 40s, warmup: 5s}
slo: {latency: {p99: 80ms}}
zones: {a: {nodes: 1, cores: 2}}
services:
  web: {workers: 50, cores: 0.25, quota: {}, requests: {cpu: 0.25}, endpoints: {page: [{compute: 40ms}]}}
workloads: {users: {target: web.page, arrivals: {deterministic: {rate: 3/s}}}}
";
    let size = ask(model, "size", "", 0);
    assert_eq!(size["outcome"], "found");
    assert!(
        size["settings"]["services.web.cores"].as_f64() >= Some(0.4),
        "{size:#}"
    );
}

#[test]
fn size_buys_nodes_and_one_more_to_survive_a_loss() {
    // 60 requests a second need 1.2 cores.
    let survive = "--load  3x  --survive  node  --set  zones.a.reschedule_after=0s";
    for (args, nodes) in [("--load  3x", 2.0), (survive, 3.0)] {
        let size = ask(MODEL, "size", args, 0);
        assert_eq!(size["nodes"]["best"], nodes, "{size:#}");
        assert_eq!(size["cost"]["best"], 60.0 * nodes);
    }
}

#[test]
fn more_instances_do_not_help_a_full_node() {
    let args = "--load  3x  --vary  services.render.instances=1..3";
    let size = ask(MODEL, "size", args, 0);
    assert_eq!(size["outcome"], "no_number_is_enough");
    assert_eq!(size["best"]["bottleneck"]["node"], "a-1");
}

#[test]
fn a_review_shows_the_nodes_and_promises_no_capacity_without_more_cores() {
    let args = "--effort  0.25  --growth  200%/year  --set  zones.a.reschedule_after=0s";
    let review = ask(MODEL, "review", args, 0);
    assert_eq!(review["nodes"][0]["price"], 60.0);
    assert_near(&review["nodes"][0]["utilization"], 0.4, 0.03);
    let all = review["recommendations"].as_array().unwrap().iter();
    let gains = Vec::from_iter(all.filter(|it| it["against"] == "capacity"));
    assert!(!gains.is_empty(), "{review:#}");
    for gain in gains {
        assert!(
            gain["settings"].to_string().contains("zones.a."),
            "{gain:#}"
        );
    }
}
