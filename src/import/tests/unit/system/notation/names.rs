//! Tests of `system::notation::names`.

use system::notation::names::*;

#[test]
fn domains_are_cut_where_names_stay_different() {
    let names = services(&[
        "reviews.shop",
        "Shop.Orders",
        "Shop.Users",
        "yelp/api",
        "10.1.2.3",
    ]);
    let names: Vec<&str> = names.values().map(String::as_str).collect();
    assert_eq!(
        names,
        [
            "10-1-2-3",
            "Shop-Orders",
            "Shop-Users",
            "reviews",
            "yelp-api"
        ]
    );
}

#[test]
fn names_in_all_scripts_stay_different_and_readable() {
    // The second `café` has its accent as a character of its own; the last name is for private use.
    let texts = [
        "注文",
        "在庫",
        "ｗｅｂ",
        "café",
        "cafe\u{301}",
        "Ünïversum",
        "\u{e000}",
    ];
    let names = services(&texts);
    let names = texts.map(|text| &*names[&text]);
    assert_eq!(
        names,
        [
            "Zhu-Wen",
            "Zai-Ku",
            "web",
            "cafe_2",
            "cafe",
            "Universum",
            "ue000"
        ]
    );
}

#[test]
fn operations_are_called_after_their_method_or_path() {
    let names = [
        "hipstershop.CartService/GetCart",
        "/hipstershop.CartService/GetCart",
        "GET /orders/*/items",
        "details.bookinfo.svc.cluster.local:9080/*",
        "/wrk2-api/post/compose",
    ];
    assert_eq!(
        names.map(endpoint),
        [
            "GetCart",
            "GetCart",
            "GET_orders_items",
            "request",
            "wrk2-api_post_compose"
        ]
    );
}
