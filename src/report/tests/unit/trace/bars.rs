//! Tests of `trace::bars`.

use media::style::Style;
use proptest::prelude::*;
use stormglass_report::trace::bars::*;
use stormglass_report::trace::rows::Activity;

const AXIS: TimeAxis = TimeAxis {
    from: 100,
    to: 200,
    columns: 10,
};

fn drawn((from, to): (u64, u64), activities: &[(u64, u64, Activity)]) -> String {
    AXIS.bar((from, to, to), activities, &Style::default())
}

#[test]
fn each_column_shows_what_most_of_its_time_went_to() {
    let activities = [(120, 150, Activity::Queue), (150, 178, Activity::Work)];
    assert_eq!(drawn((110, 190), &activities), " ─░░░███─");
    assert_eq!(drawn((100, 200), &[]), "──────────");
}

#[test]
fn short_and_late_spans_are_visible() {
    let work = [(133, 134, Activity::Work)];
    assert_eq!(drawn((133, 134), &work), "   █");
    assert_eq!(drawn((200, 200), &[]), "         ─");
    assert_eq!(drawn((180, 900), &[]), "        ─→");
    assert_eq!(drawn((1_000_200, 1_000_400), &[]), "     +1 ms");
}

#[test]
fn wasted_work_has_its_own_shade() {
    let work = [(110, 180, Activity::Work)];
    let bar = AXIS.bar((100, 140, 180), &work, &Style::default());
    assert_eq!(bar, "─███▚▚▚▚");
}

#[test]
fn bars_are_ascii_without_unicode() {
    let plain = Style {
        unicode: false,
        ..Style::default()
    };
    for activity in [
        Activity::Work,
        Activity::Queue,
        Activity::Wait,
        Activity::Below,
        Activity::Network,
        Activity::Rest,
        Activity::Wasted,
    ] {
        assert!(letter(activity, &plain).is_ascii());
    }
}

proptest! {
    #[test]
    fn no_bar_is_empty_or_too_long(from in 100..200_u64, length in 0..300_u64) {
        let bar = drawn((from, from + length), &[]);
        let columns = bar.chars().count();
        prop_assert!(columns <= 10);
        prop_assert!(!bar.trim().is_empty());
    }
}
