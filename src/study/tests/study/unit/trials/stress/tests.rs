//! Tests of `trials::stress`.

use model::Set;
use trials::bench::Bench;
use trials::conditions::Conditions;
use trials::effort::Effort;
use trials::stress::StressTest;

#[test]
fn a_limit_that_only_fits_the_load_of_the_question_is_no_fix() {
    let text = "
run: {duration: 20s}
slo: {availability: 99%}
services: {api: {threading: async, endpoints: {get: [wait: 1ms]}}}
workloads: {users: {target: api.get, arrivals: {deterministic: {rate: 10/s}}}}";
    let template = model::Template::of_text(
        text.into(),
        "model.yaml".as_ref(),
        &policy::custom::Registry::new(),
    )
    .unwrap();
    let progress = trials::progress::Progress::default();
    let bench = Bench::new(&template, &[], None, &progress);
    let peak = Conditions::default().at(trials::conditions::LoadLevel::Rate(None, 100.0));
    let passes = |rate: u32| {
        let limit = Set::new(
            "services.api.admission.rate_limit.token_bucket",
            format!("{{rate: {rate}/s, burst: 2}}"),
        );
        let test = StressTest::under(&bench, &peak, Effort::ONCE)
            .unwrap()
            .unwrap();
        test.row(&[limit], None).unwrap().objection.is_none()
    };
    assert_eq!([120, 160].map(passes), [false, true]);
}
