//! Tests of `media::chart::slide::panels`.

use media::chart::slide::labels::Area;
use media::chart::slide::panels::*;
use media::chart::slide::theme::{LABEL, MARGIN, WIDTH};
use paint::font::width;
use proptest::prelude::*;

const SHEET: Area = Area {
    left: 50.0,
    top: 160.0,
    right: 1550.0,
    bottom: 800.0,
};

proptest! {
    #[test]
    fn panels_do_not_overlap(count in 1usize..13) {
        let all = split(count, SHEET, (40.0, 60.0));
        prop_assert_eq!(all.len(), count);
        for (at, one) in all.iter().enumerate() {
            prop_assert!(one.left >= SHEET.left && one.right <= SHEET.right + 1e-9);
            prop_assert!(one.top >= SHEET.top && one.bottom <= SHEET.bottom + 1e-9);
            prop_assert!(one.right - one.left > 100.0 && one.bottom - one.top > 50.0);
            let apart = |other: &Area| other.right <= one.left || other.bottom <= one.top;
            prop_assert!(all[..at].iter().all(apart));
        }
    }
}

#[test]
fn a_panel_looks_like_a_slide() {
    let columns = |count: usize| {
        let all = split(count, SHEET, (40.0, 60.0));
        all.iter().filter(|one| one.top == all[0].top).count()
    };
    assert_eq!([1, 2, 4, 6].map(columns), [1, 2, 2, 3]);
}

#[test]
fn names_of_lines_stand_beside_each_other() {
    let long = "{attempts: 3, backoff: {base: 100ms, max: 2s}, budget: 20%}";
    for names in [vec!["1", "2", "4"], vec![long; 3], vec![long; 8]] {
        let entries = side_by_side(&names);
        assert_eq!(entries.len(), names.len());
        let end = |entry: &(usize, f64, String)| entry.1 + SAMPLE + width(&entry.2, LABEL);
        for pair in entries.windows(2) {
            assert!(pair[0].0 < pair[1].0 || end(&pair[0]) < pair[1].1);
        }
        assert!(entries.iter().all(|e| e.0 < 2 && end(e) <= WIDTH - MARGIN));
    }
    // There is room for it: nothing is cut.
    assert_eq!(side_by_side(&[long])[0].2, long);
}
