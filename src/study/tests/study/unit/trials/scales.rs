//! Tests of `trials::scales`.

#[test]
fn the_slowest_job_takes_the_slower_branch_and_all_its_rounds() {
    for (step, seconds) in [
        ("{if: v, above: 1, then: [wait: 9s], else: [wait: 1s]}", 9.0),
        ("{repeat: {times: 4, per: v, steps: [wait: 2s]}}", 8.0),
    ] {
        let model = crate::unit::testing::model(&format!(
            "variables: {{v: {{}}}}
services: {{s: {{endpoints: {{e: [{step}]}}}}}}
workloads: {{w: {{target: s.e, batch: {{size: 1}}}}}}"
        ));
        assert_eq!(trials::scales::slowest_job(&model), seconds, "{step}");
    }
}

#[test]
fn searches_wait_for_the_whole_lease_of_patroni() {
    let model = crate::unit::testing::model(
        "services: {db: {instances: 2, replication: {preset: patroni}, endpoints: {put: []}}}
workloads: {w: {target: db.put, batch: {size: 1}}}",
    );
    assert!(trials::scales::Timers::of(&model, 0).reaction >= 30.0);
}
