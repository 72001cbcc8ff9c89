//! A doubt keeps its kind in JSON, and gets it back if an earlier release has stored only its sentence.

use serde_json::{Value, json};
use stormglass_study::capacity::Capacity;
use stormglass_study::folder::migrated;
use stormglass_study::record::{Doubt, ObjectiveRecord};

fn slo_without_doubt() -> Value {
    json!({
        "objective": "wrong", "workload": "orders", "target": 0.0, "value": 0.5,
        "verdict": "unclear", "met": false, "confidence": "unclear",
    })
}

#[test]
fn an_slo_without_a_doubt_has_none_of_its_keys() {
    let slo: ObjectiveRecord = serde_json::from_value(slo_without_doubt()).unwrap();
    assert_eq!(slo.doubt, None);
    assert_eq!(serde_json::to_value(slo).unwrap(), slo_without_doubt());
}

#[test]
fn the_wording_of_a_doubt_does_not_decide_its_kind() {
    let mut slo: ObjectiveRecord = serde_json::from_value(slo_without_doubt()).unwrap();
    slo.doubt = Some(Doubt::unsettled("depends on chance".into()));
    let stored = serde_json::to_string(&slo).unwrap();
    let read: ObjectiveRecord = serde_json::from_str(&stored).unwrap();
    assert_eq!(read, slo);
    assert!(!read.depends());
}

#[test]
fn stored_sentences_get_their_kinds() {
    let cases = [
        (
            "one run cannot tell; try `--replications 5`",
            Doubt::unsettled("one run cannot tell; try `--replications 5`".into()),
        ),
        (
            "depends on services.db.workers, network.delay",
            Doubt::depends_on(&["services.db.workers", "network.delay"]),
        ),
        ("harm even without an objective", Doubt::implied(None)),
        (
            "harm even without an objective; `slo.orders.wrong` can allow a share",
            Doubt::implied(Some("slo.orders.wrong".into())),
        ),
        (
            "`users.degraded` has no SLO, so the search keeps it within a percentage point of the baseline; \
             set your own limit with `slo.degraded`",
            Doubt::default_limit("users.degraded", "slo.degraded"),
        ),
    ];
    let mut old = Vec::new();
    let mut expected = Vec::new();
    for (sentence, doubt) in cases {
        let mut slo = slo_without_doubt();
        slo["doubt"] = sentence.into();
        old.push(slo);
        expected.push(doubt);
    }
    let old = Value::Array(old);
    for text in [format!("{old}"), format!("{old:#}")] {
        let slos: Vec<ObjectiveRecord> = serde_json::from_str(&migrated(text)).unwrap();
        let doubts: Vec<Doubt> = slos.iter().filter_map(|slo| slo.doubt.clone()).collect();
        assert_eq!(doubts, expected);

        let new = serde_json::to_string(&slos).unwrap();
        assert_eq!(migrated(new.clone()), new);
    }
}

#[test]
fn a_stored_capacity_gets_its_default_limits_from_its_warnings() {
    let limit = "`users.degraded` has no SLO, so the search keeps it within a percentage point of the baseline; \
                 set your own limit with `slo.degraded`";
    let old = json!({
        "model": "m", "workload": "users", "seed": 1, "simulated_s": 12.0, "own_load": 60.0, "within": 0.02,
        "precise": true, "confidence": 0.95, "objectives": [], "cases": [], "violations": 0,
        "warnings": ["another warning", limit],
    });
    let capacity: Capacity = serde_json::from_str(&migrated(format!("{old:#}"))).unwrap();
    assert_eq!(capacity.default_limits, ["users.degraded"]);
    assert_eq!(capacity.warnings, ["another warning", limit]);

    let new = serde_json::to_string(&capacity).unwrap();
    assert_eq!(migrated(new.clone()), new);
}
