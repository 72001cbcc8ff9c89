//! Tests of `types::state`.

use stormglass_model::types::Target;
use stormglass_model::types::state::EndpointKind::{IdempotentWrite, Read, Write};
use stormglass_model::types::state::*;

const SHOP: &str = "
stores: {orders: {owner: db}}
services:
  web:
    instances: 2
    endpoint_kinds: {retry_safe: idempotent_write}
    endpoints:
      look: [{call: db.get}]
      buy: [{call: bank.charge}, {call: db.add}]
      retry_safe: [{call: db.add}]
      pay: [{call: db.get}, {call: bank.charge}]
      keep: [{call: db.get}, {call: db.put}]
  db: {endpoints: {get: [{read: orders.rows}], add: [{write: orders.rows}], put: [{write: orders.rows, once: true}]}}
  bank: {endpoints: {charge: []}}
  shards: {instances: 4, stateful: true, endpoints: {get: []}}
workloads: {users: {target: web.look, batch: {size: 1}}}
orders: {workload: users, effects: [orders.rows]}";

#[test]
fn what_is_stated_comes_before_what_the_structure_shows() {
    let model = stormglass_model::read(SHOP, "shop.yaml", &(), &[])
        .unwrap()
        .model;
    let stateful = [0, 1, 2, 3].map(|service| is_stateful(&model, service));
    assert_eq!(stateful, [Some(false), Some(true), None, Some(true)]);
    let kind = |endpoint| {
        endpoint_kind(
            &model,
            Target {
                service: 0,
                endpoint,
            },
        )
    };
    let idempotent = Some(IdempotentWrite);
    let expected = [Some(Read), Some(Write), idempotent, None, idempotent];
    assert_eq!([0, 1, 2, 3, 4].map(kind), expected);
}

#[test]
fn a_kind_needs_its_endpoint() {
    let set = stormglass_model::Set::new("services.bank.endpoint_kinds", "{chrage: write}");
    assert!(stormglass_model::read(SHOP, "shop.yaml", &(), &[set]).is_err());
}
