//! Tests of `sweep::chart::scatter`.

use stormglass_report::sweep::chart::scatter::*;

#[test]
fn ranks_follow_order_and_ties_share() {
    assert_eq!(ranks(&[10.0, 30.0, 20.0, 20.0]), [1.0, 4.0, 2.5, 2.5]);
    assert_eq!(spearman(&[1.0, 2.0, 3.0], &[1.0, 10.0, 1e9]), Some(1.0));
    assert_eq!(spearman(&[1.0, 2.0, 3.0], &[9.0, 4.0, 1.0]), Some(-1.0));
    assert_eq!(spearman(&[1.0, 2.0], &[5.0, 5.0]), None);
    // 1 - 6 Σd² / (n (n² - 1)) where nothing is tied: d = 1, 1, 0, 0.
    let r = spearman(&[1.0, 2.0, 3.0, 4.0], &[2.0, 1.0, 3.0, 4.0]).unwrap();
    assert!((r - 0.8).abs() < 1e-12);
}
