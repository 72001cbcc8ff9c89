//! Tests of `trials::knob`.

use trials::knob::*;

fn knob(range: &str) -> Knob {
    format!("a.b={range}").parse().unwrap()
}

#[test]
fn values_are_written_as_in_models() {
    let middle = |range| knob(range).text(0.5);
    assert_eq!(middle("1..64"), "8");
    assert_eq!(middle("100us..10ms"), "1ms");
    assert_eq!(middle("10s..2m40s"), "40s");
    assert_eq!(middle("0s..1s"), "500ms");
    assert_eq!(middle("10/s..1000/s"), "100/s");
    assert_eq!(middle("1%..100%"), "0.1");
    assert_eq!(middle("0.5..8"), "2");
}

#[test]
fn the_next_value_is_another_one() {
    let pool = knob("1..64");
    let next = |at, step| pool.next(at, step).map(|at| pool.text(at));
    // 8 becomes 9 at 0.528.
    assert_eq!(next(0.5, 0.01).unwrap(), "9");
    assert_eq!(next(0.5, -0.01).unwrap(), "7");
    assert_eq!(next(1.0, 0.01), None);
}

#[test]
fn wrong_ranges_are_refused() {
    for text in [
        "a=1", "a", "=1..2", "a=2..1", "a=1..1", "a=1s..2", "a=x..y", "a=-1..2",
    ] {
        assert!(text.parse::<Knob>().is_err(), "{text}");
    }
}
