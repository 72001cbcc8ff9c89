//! Tests of `measure::topology`.

use crate::unit::testing;
use measure::topology::*;
use record::LinkKind;
use stormglass_study::{Options, Progress, run};

#[test]
fn instances_go_round_the_zones() {
    let of = |zones: &str| {
        let text = format!(
            "
name: places
run: {{duration: 1s}}
{zones}
services:
  one: {{endpoints: {{get: [{{compute: 1ms}}]}}}}
  two: {{instances: 2, endpoints: {{get: [{{compute: 1ms}}]}}}}
  many: {{instances: 5, endpoints: {{get: [{{compute: 1ms}}]}}}}
workloads:
  users: {{target: one.get, arrivals: {{poisson: {{rate: 5/s}}}}}}
"
        );
        let topology = topology(&testing::model(&text));
        let services = topology.nodes[1..].iter();
        services.map(|node| node.zones.join("")).collect::<Vec<_>>()
    };
    assert_eq!(of("zones: {a: {}, b: {}, c: {}}"), ["a", "bc", "abc"]);
    assert_eq!(of("zones: {a: {}}"), ["", "", ""]);
    assert_eq!(of(""), ["", "", ""]);
}

#[test]
fn services_are_shown_where_they_are_placed() {
    let topology = topology(&testing::model(
        "
zones: {a: {}, b: {}, c: {}}
services:
  db: {instances: 2, zone: c, endpoints: {get: [compute: 1ms]}}
  bank: {external: true, endpoints: {get: [compute: 1ms]}}
workloads: {users: {target: db.get, arrivals: {poisson: {rate: 5/s}}}}
",
    ));
    assert_eq!(topology.nodes[1].zones, ["c"]);
    assert!(topology.nodes[2].zones.is_empty());
}

#[test]
fn every_node_and_link_is_listed() {
    let record = run(
        &testing::model(
            "
name: shop
run: {duration: 2s}
services:
  front:
    instances: 2
    endpoints:
      buy: [{parallel: [[{call: stock.take}], [{call: stock.look}]]}, {publish: mails}]
      look: [{call: stock.look}, {read: goods.prices}]
  stock: {endpoints: {take: [{write: goods.counts}], look: [{compute: 1ms}]}}
  mailer: {endpoints: {send: [{compute: 1ms}]}}
stores:
  goods: {owner: stock}
queues:
  mails: {consumer: mailer.send, max_deliveries: 3, dead_letter: lost}
  lost: {consumer: mailer.send}
workloads:
  buyers: {target: front.buy, arrivals: {poisson: {rate: 5/s}}}
  lookers: {target: front.look, arrivals: {poisson: {rate: 5/s}}}
",
        ),
        &Options::default(),
        &Progress::new(),
    )
    .unwrap();
    let topology = &record.topology;
    let name = |at: usize| topology.nodes[at].name.as_str();
    let links = topology.links.iter();
    let links: Vec<_> = links
        .map(|link| (name(link.from), name(link.to), link.kind))
        .collect();
    assert_eq!(
        links,
        [
            ("buyers", "front", LinkKind::Call),
            ("lookers", "front", LinkKind::Call),
            ("front", "stock", LinkKind::Call),
            ("front", "mails", LinkKind::Publish),
            ("stock", "goods", LinkKind::Write),
            ("mails", "mailer", LinkKind::Consume),
            ("mails", "lost", LinkKind::DeadLetter),
            ("lost", "mailer", LinkKind::Consume),
            ("goods", "front", LinkKind::Read),
        ]
    );
    assert_eq!(topology.nodes[2].count, 2);
    // Every call of a link has the same name among the calls, and there are no others.
    let mut carried: Vec<&String> = topology.links.iter().flat_map(|l| &l.edges).collect();
    carried.sort();
    assert_eq!(carried, record.calls.keys().collect::<Vec<_>>());
    assert_eq!(carried, record.series.edges.keys().collect::<Vec<_>>());
}
