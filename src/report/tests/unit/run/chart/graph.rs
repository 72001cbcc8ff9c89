//! Tests of `run::chart::graph`.

use crate::unit::fixture::checkout;
use stormglass_report::run::chart::graph::*;

#[test]
fn crossings_bridge_short_gaps_only() {
    let share = [0.0, 0.2, f64::NAN, 0.3, 0.0, 0.0, 0.0, 0.06, 0.05];
    assert_eq!(crossings(&share, 0.05, 1), [(1, 4), (7, 8)]);
    assert_eq!(crossings(&share, 0.05, 3), [(1, 8)]);
    assert_eq!(crossings(&share, 0.05, 0), [(1, 2), (3, 4), (7, 8)]);
    assert_eq!(crossings(&[], 0.05, 1), []);
}

#[test]
fn a_part_fails_as_the_calls_to_it_do() {
    let record = checkout();
    let graph = Graph::of(&record);
    let part = |name: &str| graph.parts.iter().find(|part| part.name == name).unwrap();
    assert_eq!(
        ["shoppers", "gateway", "order", "payment"].map(|name| part(name).depth),
        [0, 1, 2, 3]
    );
    assert_eq!(part("payment").failing[0], 0.0);
    assert_eq!(part("payment").failing[130], 0.4);
    assert_eq!(part("order").open[130], 0.25);
    assert!(part("payment").open.is_empty());
}
