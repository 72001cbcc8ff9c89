//! Tests of `search::cure::price`.

/// Two nodes of two cores, and eight instances.
#[test]
fn larger_requests_need_more_nodes() {
    for (cpu, added) in [(0.5, 0), (1.0, 2), (1.5, 6)] {
        let model = crate::unit::testing::model(&format!("
zones: {{a: {{nodes: 2, cores: 2}}}}
services:
  s: {{instances: 8, workers: 2, cores: 2, requests: {{cpu: {cpu}}}, autoscale: {{max: 8, metrics: [], node_startup: 1s}}, endpoints: {{e: []}}}}
workloads: {{u: {{target: s.e, batch: {{size: 1}}}}}}
"));
        assert_eq!(search::cure::price::nodes_on_demand(&model), [added]);
    }
}
