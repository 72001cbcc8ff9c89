//! Tests of `search::change::cases`.

#[test]
fn names_are_paired_by_name_and_then_by_order() {
    let found = search::change::cases::counterparts(&["a", "b", "c"], &["c", "x", "a", "y"]);
    assert_eq!(found, [Some(2), Some(1), Some(0), None]);
}
