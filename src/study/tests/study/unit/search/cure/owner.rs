//! Tests of `search::cure::changes::owner`.

use search::cure::changes::owner::Owner;

#[test]
fn a_deployment_is_owned_at_its_position_in_the_file() {
    let text = "
services: {web: {endpoints: {get: []}}, mail: {endpoints: {get: []}}}
workloads: {users: {target: web.get, batch: {size: 1}}}
deployments: [{service: web, at: 30s}, {service: mail, at: 10s}]";
    let owners = Owner::all(&model::read(text, "model.yaml", &(), &[]).unwrap());
    let owner = owners.iter().find(|owner| owner.path == "deployments.0");
    assert_eq!(owner.unwrap().places, ["web"]);
}
