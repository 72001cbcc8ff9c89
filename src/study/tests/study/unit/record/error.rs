//! Tests of `record::error`.

use record::error::*;

#[test]
fn an_unknown_metric_lists_those_of_the_same_thing() {
    let known = [
        "users.issued",
        "services.db.refused",
        "services.db.wasted",
        "services.web.refused",
    ];
    let known: Vec<String> = known.map(str::to_owned).into();
    let of = "`services.db.refused`, `services.db.wasted` and 2 more";
    assert!(related("services.db.queue.mean", &known).starts_with(of));
    assert!(related("p99", &known).ends_with("`services.web.refused`"));
}
