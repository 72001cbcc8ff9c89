//! Tests of `search::stability::trigger`.

use crate::unit::testing;
use clock::{Duration, Instant};
use model::Model;
use search::stability::trigger::*;

fn model(faults: &str) -> Model {
    testing::model(&format!(
        "run: {{duration: 100s}}\n\
         services: {{db: {{endpoints: {{get: [{{compute: 1ms}}]}}}}}}\n\
         workloads: {{users: {{target: db.get, arrivals: {{poisson: {{rate: 1/s}}}}}}}}\n\
         faults: {faults}\n"
    ))
}

#[test]
fn a_trigger_begins_with_its_first_fault_and_ends_with_its_last() {
    let model = model(
        "[{at: 20s, for: 10s, pause: {service: db}}, {at: 15s, for: 2s, slow: {service: db, factor: 3}}]",
    );
    let at = |s| Instant::ZERO + Duration::from_secs(s);
    let found = times(&model).unwrap();
    assert_eq!((found.begins, found.ends), (at(15), at(30)));
    let longer = with_duration(&model, Some(Duration::from_secs(40)));
    assert_eq!(times(&longer).unwrap().ends, at(60));
    assert_eq!(with_duration(&model, None), model);
    assert_eq!(labels(&model), ["db pause", "db slow x3"]);
    assert!(without(&model).faults.is_empty());
}

#[test]
fn invalid_triggers_are_refused() {
    for (faults, says) in [
        ("[]", "no faults"),
        ("[{at: 20s, pause: {service: db}}]", "never ends"),
        ("[{mtbf: 9s, mttr: 1s, pause: {service: db}}]", "repeats"),
        (
            "[{at: 20s, for: 70s, pause: {service: db}}]",
            "no time to recover",
        ),
    ] {
        let error = times(&model(faults)).unwrap_err().to_string();
        assert!(error.contains(says), "{faults}: {error}");
    }
}
