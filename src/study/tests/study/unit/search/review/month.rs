//! Tests of `search::review::month`.

use search::review::month::Month;

#[test]
fn months_go_on_into_the_next_year() {
    let start: Month = "2027-11".parse().unwrap();
    assert_eq!(start.after(1.9).to_string(), "2027-12");
    assert_eq!(start.after(2.0).name(), "Jan 2028");
    for wrong in ["2027", "2027-00", "2027-13", "27-03", "2027-03-01"] {
        assert!(wrong.parse::<Month>().is_err(), "{wrong}");
    }
}
