//! Tests of `search::review::safeguards`.

use model::Set;
use search::review::safeguards::{ROLLBACK, rollback};

#[test]
fn a_rollback_goes_to_the_deployment_of_its_service() {
    let text = "
services:
  web: {instances: 2, endpoints: {get: [compute: 5ms, call: mail.get]}}
  mail: {instances: 2, endpoints: {get: [compute: 5ms]}}
workloads: {users: {target: web.get, arrivals: {poisson: {rate: 20/s}}}}
deployments:
  - {service: web, at: 30s, change: {errors: 50%}}
  - {service: mail, at: 10s, change: {slow: 1.1}}";
    let loaded = model::read(text, "model.yaml", &(), &[]).unwrap();
    let sets = rollback(&loaded, &["web"]).unwrap().sets;
    assert_eq!(sets, [Set::new("deployments.0.rollback", ROLLBACK)]);
}
