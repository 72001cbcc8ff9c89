//! Faults and config changes that hit one endpoint. All times are computed by hand.

use super::log::{Log, run};
use policy::Outcome::{Error, Success};

/// Each of two endpoints works for 100 ms, and is called at 0 and at 1 s.
fn with(keys: &str, fault: &str) -> Log {
    run(&format!(
        "
services: {{s: {{workers: 2, endpoints: {{a: [compute: 100ms], b: [compute: 100ms]}}, {keys}}}}}
workloads: {{a: {{target: s.a, AT(0 1000)}}, b: {{target: s.b, AT(0 1000)}}}}
faults: [{fault}]"
    ))
}

#[test]
fn only_the_named_endpoint_fails() {
    for fault in [
        "errors: {service: s, endpoint: b, ratio: 100%}",
        "errors: {instance: s-1, endpoint: s.b, ratio: 100%}",
        "config: {set: {services.s.endpoints.b.new: {fail: 100%}}}",
        "config: {set: {services.s.endpoints.b.before_0: {fail: 100%}}}",
    ] {
        let log = with("", &format!("{{at: 500ms, for: 1s, {fault}}}"));
        let outcomes = |edge| Vec::from_iter(log.calls(edge).iter().map(|call| call.2));
        assert_eq!(outcomes("a->s.a"), [Success, Success], "{fault}");
        assert_eq!(outcomes("b->s.b"), [Success, Error], "{fault}");
    }
}

/// The first request of `b` does 20 ms of its work before the fault, 25 ms in it, and 55 ms after it.
#[test]
fn only_the_named_endpoint_is_slow_and_only_during_the_fault() {
    let slow = "slow: {service: s, endpoint: b, factor: 4}";
    let faults = format!("{{at: 20ms, for: 100ms, {slow}}}, {{at: 900ms, {slow}}}");
    for keys in ["", "cores: 2", "threading: async"] {
        let log = with(keys, &faults);
        assert_eq!(log.ends("a->s.a"), [100.0, 1100.0], "{keys}");
        assert_eq!(log.ends("b->s.b"), [175.0, 1400.0], "{keys}");
    }
}

#[test]
fn errors_before_the_work_take_no_time() {
    let fault = "{at: 500ms, errors: {service: s, endpoint: a, ratio: 100%, before_work: true}}";
    let log = with("", fault);
    assert_eq!(
        log.calls("a->s.a"),
        [(0.0, 100.0, Success), (1000.0, 1000.0, Error)]
    );
    assert_eq!(log.count("b->s.b", Success), 2);
    // A request that is being served when the fault begins is spared.
    let log = with("", &fault.replace("500ms", "50ms"));
    assert_eq!(log.count("a->s.a", Success), 1);
}
