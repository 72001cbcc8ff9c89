//! Tests of `core::data::orders`.

use clock::Instant;
use policy::Outcome;
use stormglass_cluster::core::data::orders::*;
use stormglass_cluster::core::{OrderId, Table};

const NOW: Instant = Instant::ZERO;
const FIRST: OrderId = OrderId::new(0);

fn orders() -> Orders {
    let mut orders = Orders {
        workload: 0,
        numbers: vec![Some(0), None, Some(1)],
        effects: 2,
        orders: Table::new(),
        counts: Vec::new(),
        compensations: Vec::new(),
    };
    orders.begin(NOW);
    orders
}

/// What is done to the effects of the first order, then what its client is told.
fn state(done: impl FnOnce(&mut Orders, [Effect; 2]), answer: Outcome) -> OrderState {
    let mut orders = orders();
    let effect = |table| orders.effect(FIRST, table).expect("an effect");
    let effects = [effect(0), effect(2)];
    done(&mut orders, effects);
    orders.client_answered(FIRST, answer);
    orders.state(FIRST, Activity::None)
}

#[test]
fn the_state_follows_from_effects_and_from_what_the_client_was_told() {
    use OrderState::*;
    let (well, badly) = (Outcome::Success, Outcome::Timeout);
    let whole = |orders: &mut Orders, [a, b]: [Effect; 2]| {
        orders.add(NOW, a, false);
        orders.add(NOW, b, false);
    };
    assert_eq!(state(whole, well), Confirmed);
    assert_eq!(state(whole, badly), Unacknowledged);
    let half = |orders: &mut Orders, [a, _]: [Effect; 2]| orders.add(NOW, a, false);
    assert_eq!(state(half, well), Lost);
    assert_eq!(state(half, badly), Stuck);
    let none = |_: &mut Orders, _: [Effect; 2]| {};
    assert_eq!(state(none, well), Lost);
    assert_eq!(state(none, badly), Refused);
    let undone = |orders: &mut Orders, [a, _]: [Effect; 2]| {
        orders.add(NOW, a, false);
        orders.undo(a, false);
    };
    assert_eq!(state(undone, badly), Compensated);
    assert_eq!(state(undone, well), Lost);
    let twice = |orders: &mut Orders, [a, b]: [Effect; 2]| {
        orders.add(NOW, a, false);
        orders.add(NOW, a, true);
        orders.add(NOW, b, false);
    };
    assert_eq!(state(twice, well), Duplicated);
    let wrong = |orders: &mut Orders, [a, b]: [Effect; 2]| {
        orders.add(NOW, a, true);
        orders.add(NOW, b, false);
    };
    assert_eq!(state(wrong, well), Corrupt);
    let mended = |orders: &mut Orders, [a, b]: [Effect; 2]| {
        orders.add(NOW, a, true);
        orders.add(NOW, b, false);
        orders.undo(a, true);
        orders.add(NOW, a, false);
    };
    assert_eq!(state(mended, well), Confirmed);
}

#[test]
fn while_anything_is_under_way_an_order_is_open() {
    let mut orders = orders();
    assert_eq!(orders.state(FIRST, Activity::None), OrderState::Open);
    orders.client_answered(FIRST, Outcome::Success);
    assert_eq!(orders.state(FIRST, Activity::InProgress), OrderState::Open);
}
