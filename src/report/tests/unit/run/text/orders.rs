//! Tests of `run::text::orders`.

use media::document::Document;
use media::style::Style;
use stormglass_report::run::text::orders::*;
use study::record::Entry;
use study::record::Value;

#[test]
fn states_without_orders_are_left_out_and_lines_fit() {
    let orders = Entry::from_iter([
        ("workload", Value::Word("shoppers".into())),
        ("placed", 1_234_567.into()),
        ("confirmed", 1_234_000.into()),
        ("unacknowledged", 60.into()),
        ("corrupt", 500.into()),
        ("lost", 7.into()),
        ("stuck", 0.into()),
    ]);
    let page = Document::write(|doc| write(Some(&orders), doc)).page(&Style::default());
    assert!(
        page.lines().all(|line| line.chars().count() <= 80),
        "{page}"
    );
    assert!(
        page.contains("1,234,000") && page.contains("lost"),
        "{page}"
    );
    assert!(!page.contains("stuck"), "{page}");
    assert_eq!(
        wrong(&orders).unwrap(),
        "507 of 1,234,567 orders are wrong: 500 corrupt, 7 lost"
    );
}
