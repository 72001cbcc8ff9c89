//! What a summary or a chart puts first is what has happened.

use crate::support::{ask, folder, stormglass};

#[test]
fn an_outage_has_the_failures_of_its_workload_and_no_chart_of_a_lesser_incident() {
    let model = "
slo: {availability: 99%}
services:
  pay: {workers: 8, endpoints: {send: [compute: 5ms, publish: notices]}}
  read: {workers: 8, endpoints: {get: [compute: 5ms]}}
  notify: {workers: 99, endpoints: {push: [compute: {exponential: {mean: 10ms}}]}}
queues: {notices: {consumer: notify.push}}
workloads:
  payers: {target: pay.send, arrivals: {deterministic: {rate: 50/s}}}
  readers: {target: read.get, arrivals: {deterministic: {rate: 90/s}}}
faults: [{at: 3s, for: 2s, slow: {service: notify, factor: 50}}, {at: 20s, for: 30s, crash: {service: pay}}]
";
    assert_eq!(
        ask(model, "explain", "--no-fixes", 0)["diagnosis"]["incidents"][1]["subject"],
        "queues.notices"
    );
    let dir = folder(&[("m.yaml", model)]);
    let (page, _) = stormglass(dir.path(), "explain m.yaml --no-fixes --out o", 0);
    // 50 a second from 20 s to 50 s, with one at each end.
    let row = page
        .lines()
        .find(|line| line.contains("of payers that fail"));
    assert!(row.is_some_and(|row| row.ends_with(" 1,501")), "{page}");
    assert!(!dir.path().join("o/slow_requests.png").exists());
}

#[test]
fn a_surge_of_both_workloads_is_one_weakness() {
    let model = "
run: {duration: 30s}
slo: {availability: 95%}
policies: {p: [timeout: 400ms]}
services: {db: {endpoints: {get: [compute: 9ms]}}}
workloads:
  a: {target: db.get, policy: p, arrivals: {poisson: {rate: 32/s}}}
  b: {target: db.get, policy: p, arrivals: {poisson: {rate: 32/s}}}
";
    // One surge makes 96 of the 111 req/s that `db` can serve, and both make 128.
    assert_eq!(
        ask(model, "weakest", "--kinds=surge", 0)["weaknesses"]
            .as_array()
            .unwrap()
            .len(),
        1
    );
}
