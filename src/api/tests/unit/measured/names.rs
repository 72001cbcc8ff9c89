//! Tests of `measured::names`.

use stormglass_api::measured::names::*;

#[test]
fn a_request_is_matched_by_its_method_and_the_words_of_its_path() {
    let names = [
        "GET_products",
        "GET_products_id",
        "POST_products",
        "GET_albums_int_album",
        "checkout",
        "GET",
    ];
    let endpoints = names.map(|name| format!("{name}: []")).join(", ");
    let workloads = names
        .map(|name| format!("{name}: {{target: web.{name}, closed: {{users: 1, think: 1s}}}}"));
    let text = format!(
        "services: {{web: {{endpoints: {{{endpoints}}}}}}}\nworkloads: {{{}}}",
        workloads.join(", ")
    );
    let model = model::read(&text, "test.yaml", &(), &[]).unwrap().model;
    for (request, expected) in [
        ("GET /products", Some("GET_products")),
        ("GET /products/:id", Some("GET_products_id")),
        ("POST /api/v2/products", Some("POST_products")),
        ("GET /albums/:id", Some("GET_albums_int_album")),
        ("album", Some("GET_albums_int_album")),
        ("03 - Checkout", Some("checkout")),
        ("GET /", Some("GET")),
        ("GET /albums", None),
        ("DELETE /products/:id", None),
        ("GET /products/:id/reviews", None),
        // Two workloads are as close.
        ("products", None),
    ] {
        let found = workload(&model, request).map(|at| names[at]);
        assert_eq!(found, expected, "{request}");
    }
}
