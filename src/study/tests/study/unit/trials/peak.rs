//! Tests of `trials::peak`.

/// Zone `a` has room for two instances. If a run started with two of `web` there, both of `db` would be in `b`.
#[test]
fn scaling_out_does_not_crowd_another_service_into_one_zone() {
    let instances = |cores: u32| {
        let model = crate::unit::testing::model(&format!("
zones: {{a: {{nodes: 1, cores: {cores}}}, b: {{nodes: 1, cores: 4}}}}
services:
  web: {{instances: 2, requests: {{cpu: 1}}, autoscale: {{min: 2, max: 3, metrics: []}}, endpoints: {{e: [call: db.e]}}}}
  db: {{instances: 2, requests: {{cpu: 1}}, endpoints: {{e: []}}}}
workloads: {{u: {{target: web.e, batch: {{size: 1}}}}}}
"));
        trials::peak::scaled_out(model).services[0].instances
    };
    assert_eq!([2, 3].map(instances), [2, 3]);
}
