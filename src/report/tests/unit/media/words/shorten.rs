//! Tests of `media::words::shorten`.

use media::style::Style;
use media::words::shorten::*;
use proptest::prelude::*;
use unicode_width::UnicodeWidthStr;

#[test]
fn a_long_name_keeps_both_ends() {
    let style = Style::default();
    assert_eq!(shorten("gateway->orders.create", 11, &style), "gatew…reate");
    assert_eq!(shorten("short", 11, &style), "short");
    assert_eq!(shorten("a\u{1b}[31mb", 9, &style), "a?[31mb");
}

#[test]
fn names_that_differ_in_the_middle_keep_what_differs() {
    let style = Style::default();
    let shorts = |names: &[&str], width| {
        let names: Vec<String> = names.iter().map(|name| (*name).to_owned()).collect();
        distinct(&names, width, &style)
    };
    let names = [
        "request_api_v1_travelservice_trips_left",
        "request_api_v1_travel2service_trips_left",
        "request_api_v1_travelservice_trips_left",
    ];
    assert_eq!(
        shorts(&names, 30),
        [
            "request_…velservice_trips_left",
            "request…vel2service_trips_left",
            "request_…velservice_trips_left",
        ]
    );
    for width in 12..40 {
        let shorts = shorts(&names, width);
        assert!(
            shorts[0] != shorts[1] && shorts[0] == shorts[2],
            "{shorts:?}"
        );
    }
    // Those that are told apart by their ends are cut as if they were alone.
    assert_eq!(
        shorts(&["gateway->orders.create", "web->orders.delete"], 11),
        ["gatew…reate", "web->…elete"]
    );
    // Where all share their ends, these are left out.
    let services = [
        "ts-admin-order-service",
        "ts-admin-route-service",
        "ts-travel2-service",
        "ts-travel-service",
    ];
    assert_eq!(
        shorts(&services, 12),
        ["…admin-orde…", "…admin-rout…", "…travel2…", "…travel…"]
    );
    // No common middle tells these three apart.
    let three = [
        "aaaaaaaaaaaXaaaaaaaaaaaaaaaaaaaaaaaa",
        "aaaaaaaaaaaaaaaaaaaaaaaaaaaXaaaaaaaa",
        "aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa",
    ];
    assert!(shorts(&three, 10)[1].starts_with("#2 "));
}

proptest! {
    #[test]
    fn different_names_stay_different(
        start in "[a-z_]{0,30}", middles in proptest::collection::hash_set("[a-z0-9]{0,6}", 2..6), end in "\\PC{0,30}",
        width in 10usize..40,
    ) {
        let names: Vec<String> = middles.iter().map(|middle| format!("{start}{middle}{end}")).collect();
        let shorts = distinct(&names, width, &Style::default());
        for (at, short) in shorts.iter().enumerate() {
            prop_assert!(short.width() <= width);
            for (other, same) in shorts.iter().enumerate().take(at) {
                prop_assert_eq!(short == same, clean(&names[at]) == clean(&names[other]), "{:?}", &shorts);
            }
        }
    }
}
