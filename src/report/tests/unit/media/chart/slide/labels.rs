//! Tests of `media::chart::slide::labels`.

use media::chart::slide::labels::*;
use paint::font::width;
use proptest::prelude::*;

#[test]
fn labels_that_do_not_collide_stay() {
    assert_eq!(spread(&[50.0, 10.0], 20.0, 0.0, 100.0), [50.0, 10.0]);
    assert_eq!(spread(&[50.0, 50.0], 20.0, 0.0, 100.0), [40.0, 60.0]);
    assert_eq!(
        spread(&[0.0, 0.0, 90.0], 20.0, 0.0, 100.0),
        [0.0, 20.0, 90.0]
    );
    assert_eq!(spread(&[], 20.0, 0.0, 100.0), [0.0; 0]);
}

#[test]
fn words_are_left_out_whole_and_only_where_there_is_no_room() {
    let text = "provider-of-payments crash, unnoticed";
    let whole = width(text, 20.0);
    assert_eq!(fit(text, 20.0, whole), text);
    for shorter in ["provider-of…unnoticed", "provider…unnoticed"] {
        assert_eq!(fit(text, 20.0, width(shorter, 20.0) + 1.0), shorter);
    }
    assert_eq!(squeeze(text, 20.0, whole * 0.8).0, text);
    // A single word can only be cut between letters.
    let cut = fit("abcdefghijklmnopqrstuvwxyz", 20.0, 100.0);
    assert!(cut.starts_with("ab") && cut.ends_with("yz"), "{cut}");
}

#[test]
fn long_names_are_broken_between_their_parts() {
    let text = "{window: {time: 10s}, open_for: 5s}";
    let lines = wrap(text, 20.0, width("{window: {time: 10s},", 20.0), 3);
    assert_eq!(lines, ["{window: {time: 10s},", "open_for: 5s}"]);
    assert_eq!(wrap(text, 20.0, 120.0, 1).len(), 1);
}

#[test]
fn similar_names_keep_what_differs() {
    let names = [
        "app-users-in-west-europe.p99",
        "app-users-in-east-europe.p99",
    ];
    let within = |most| abridged(&names, |text| text.chars().count() <= most);
    assert_eq!(within(28), names);
    assert_eq!(within(16), ["…west-europe.p99", "…east-europe.p99"]);
    assert_eq!(within(1), ["…west-…p99", "…east-…p99"]);
}

#[test]
fn rows_fill_from_the_first() {
    let mut taken = [f64::INFINITY; 2];
    assert_eq!(free_row(&mut taken, 10.0, 20.0), Some(0));
    assert_eq!(free_row(&mut taken, 8.0, 15.0), Some(1));
    assert_eq!(free_row(&mut taken, 12.0, 16.0), None);
    assert_eq!(free_row(&mut taken, 0.0, 10.0), Some(0));
}

proptest! {
    #[test]
    fn a_shortened_label_fits(text in "[a-z -]{0,60}|\\PC{0,30}", room in 30.0f64..500.0) {
        let (text, size) = squeeze(&text, 22.0, room);
        prop_assert!(width(&text, size) <= room * 1.000_01, "{text}");
    }

    #[test]
    fn spread_labels_keep_their_distance(
        wanted in proptest::collection::vec(0.0f64..600.0, 0..20),
    ) {
        let places = spread(&wanted, 28.0, 0.0, 600.0);
        let mut sorted = places.clone();
        sorted.sort_by(f64::total_cmp);
        for pair in sorted.windows(2) {
            prop_assert!(pair[1] - pair[0] >= 28.0 - 1e-9);
        }
        for place in places {
            prop_assert!((-1e-9..=600.0 + 1e-9).contains(&place));
        }
    }
}
