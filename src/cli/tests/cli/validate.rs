//! `validate --against`: a model beside traces of the system that it describes.

use crate::support::{folder, stormglass};
use std::fs;

/// Requests are rarer than the run is long, so that it must be made longer.
fn model(work: &str) -> String {
    format!(
        "run: {{duration: 10s}}\nservices: {{web: {{endpoints: {{page: [{{compute: {work}}}]}}}}}}\n\
         workloads: {{users: {{target: web.page, arrivals: {{deterministic: {{rate: 0.05/s}}}}}}}}\n"
    )
}

#[test]
fn a_model_agrees_with_traces_or_does_not() {
    let dir = tempfile::tempdir().unwrap();
    let span = |number: u32| {
        format!(
            r#"{{"traceId":"{number}","id":"{number}","kind":"SERVER","name":"page","timestamp":{number}000000,"duration":20000,"localEndpoint":{{"serviceName":"web"}}}}"#
        )
    };
    let spans: Vec<String> = (10..40).map(span).collect();
    fs::write(
        dir.path().join("traces.json"),
        format!("[{}]", spans.join(",")),
    )
    .unwrap();
    let arguments = ["validate", "shop.yaml", "--against", "traces.json"];
    fs::write(dir.path().join("shop.yaml"), model("20ms")).unwrap();
    // 30 requests have a median, a p95 and an availability; no request exceeds their p99.
    let (page, _) = stormglass(dir.path(), &arguments, 0);
    assert!(page.contains("3 of 3 metrics agree"), "{page}");
    fs::write(dir.path().join("shop.yaml"), model("30ms")).unwrap();
    let (page, error) = stormglass(dir.path(), &arguments, 1);
    assert!(page.contains("+50.0 %"), "{page}");
    // So few requests cannot refute the p95 of a slower model.
    assert!(page.contains("users p95: too few requests"), "{page}");
    assert!(
        error.contains("1 of 2 metrics are outside their tolerance"),
        "{error}"
    );
}

#[test]
fn few_requests_give_no_verdict_on_a_high_quantile() {
    let dir = tempfile::tempdir().unwrap();
    let span = |number: u32| {
        let micros = 10_000 + 100 * number;
        format!(
            r#"{{"traceId":"{number}","id":"{number}","kind":"SERVER","name":"page","timestamp":{number}000000,"duration":{micros},"localEndpoint":{{"serviceName":"web"}}}}"#
        )
    };
    let spans: Vec<String> = (1..=40).map(span).collect();
    let traces = format!("[{}]", spans.join(","));
    fs::write(dir.path().join("traces.json"), traces).unwrap();
    // The median is right; the p95 of the model is twice that of the requests.
    let work = "{mixture: [{weight: 9, value: 12ms}, {weight: 1, value: 28ms}]}";
    fs::write(dir.path().join("shop.yaml"), model(work)).unwrap();
    let arguments = ["validate", "shop.yaml", "--against", "traces.json"];
    let (page, _) = stormglass(dir.path(), &arguments, 0);
    assert!(page.contains("2 of 2 metrics agree"), "{page}");
    assert!(
        page.contains("users p95: too few requests. 40 requests show"),
        "{page}"
    );
    // A model that is too fast is out, however few they are.
    fs::write(dir.path().join("shop.yaml"), model("5ms")).unwrap();
    let (_, error) = stormglass(dir.path(), &arguments, 1);
    assert!(
        error.contains("2 of 3 metrics are outside their tolerance"),
        "{error}"
    );
}

/// None of five requests fails with a chance of 25 % if 24 % do.
#[test]
fn few_requests_do_not_show_that_a_failing_model_agrees() {
    let validate = |requests: u32, code| {
        let span = |n| {
            format!(
                r#"{{"traceId":"{n}","id":"{n}","kind":"SERVER","name":"page","timestamp":{n}000000,"duration":10000,"localEndpoint":{{"serviceName":"web"}}}}"#
            )
        };
        let traces = format!("[{}]", Vec::from_iter((1..=requests).map(span)).join(","));
        let dir = folder(&[("t.json", &traces), ("m.yaml", &model("10ms}, {fail: 24%"))]);
        let (page, error) = stormglass(dir.path(), "validate m.yaml --against t.json", code);
        page + &error
    };
    let page = validate(5, 0);
    assert!(
        page.contains("users availability: too few requests. 5 requests show 100 %"),
        "{page}"
    );
    assert!(validate(1, 1).contains("nothing can be compared"));
}
