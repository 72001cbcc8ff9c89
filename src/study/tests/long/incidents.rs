//! The whole search for fixes of small incidents.

#[path = "../incidents/check.rs"]
mod check;

use check::{WHOLE_SEARCH, check_folder};

#[test]
fn whole_searches_find_the_expected_fixes() {
    for folder in ["causes", "fixes", "limits", "metrics", "ranking"] {
        check_folder(folder, |question| question == WHOLE_SEARCH);
    }
}
