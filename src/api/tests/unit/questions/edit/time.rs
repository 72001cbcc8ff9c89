//! Tests of `questions::edit::time`.

use clock::Duration;
use stormglass_api::questions::edit::time::own_time;

#[test]
fn an_if_counts_the_branch_with_which_the_run_begins() {
    for (start, milliseconds) in [(0, 3), (9, 101)] {
        let text = format!(
            "variables: {{v: {{start: {start}}}}}
services: {{s: {{endpoints: {{e: [wait: 1ms, {{if: v, above: 5, then: [wait: 100ms], else: [wait: 2ms]}}]}}}}}}
workloads: {{w: {{target: s.e, batch: {{size: 1}}}}}}"
        );
        let model = model::read(&text, "model.yaml", &(), &[]).unwrap().model;
        let time = own_time(&model, model.workloads[0].target);
        assert_eq!(time, Duration::from_millis(milliseconds));
    }
}
