//! Tests of `run::chart::anatomy`.

use crate::unit::fixture::checkout;
use stormglass_report::run::chart::anatomy::*;
use stormglass_report::run::chart::graph::Graph;
use study::record::LinkKind;

#[test]
fn a_participant_of_transactions_has_the_strips_of_a_called_service() {
    let (called, mut joined) = (checkout(), checkout());
    let calls = joined
        .topology
        .links
        .iter_mut()
        .filter(|link| link.kind == LinkKind::Call);
    calls.for_each(|link| link.kind = LinkKind::Transaction);
    let strips = |record| {
        Vec::from_iter(
            groups(record, &Graph::of(record))
                .unwrap()
                .into_iter()
                .map(|group| (group.name, group.strips.len())),
        )
    };
    assert_eq!(strips(&joined), strips(&called));
}

#[test]
fn the_worst_hit_come_first_and_strips_that_say_nothing_are_left_out() {
    let record = checkout();
    let groups = groups(&record, &Graph::of(&record)).unwrap();
    let names: Vec<&str> = groups.iter().map(|p| p.name.as_str()).collect();
    // All are as busy as each other here; the calls to them fail for as long, and differ in share.
    let services = ["payment", "order", "gateway", "inventory"];
    assert_eq!(names, [&["shoppers", "admins"][..], &services].concat());
    let strips = |at: usize| -> Vec<&str> {
        let strips = groups[at].strips.iter();
        strips.map(|strip| strip.title.as_str()).collect()
    };
    let all = [
        "worker utilization",
        "requests waiting",
        "calls failing",
        "breakers open",
    ];
    assert_eq!(strips(0), ["calls failing"]);
    assert_eq!(strips(2), all[..3]);
    assert_eq!(strips(3), all);
    assert_eq!(strips(5), all[..2]);
}
