//! `check --places`: where the instances of a model run.

use crate::support::{folder, stormglass};

const MODEL: &str = "
zones: {a: {nodes: 2}, b: {nodes: 2}}
services:
  web: {instances: 2, autoscale: {max: 3, utilization: 50%}, endpoints: {get: [call: bank.pay]}}
  bank: {external: true, endpoints: {pay: []}}
workloads: {w: {target: web.get, batch: {size: 1}}}
";

#[test]
fn check_lists_the_instances_if_asked() {
    let dir = folder(&[("m.yaml", MODEL)]);
    let printed = |args: &str| stormglass(dir.path(), args, 0).0;
    assert_eq!(printed("check m.yaml"), "m.yaml: valid\n");
    let listed = "\
m.yaml: valid
  web-1   zone a, node a-1
  web-2   zone b, node b-1
  web-3   zone a, node a-2 (if added)
  bank-1  external
";
    assert_eq!(printed("check --places m.yaml"), listed);
}
