//! Tests of `sweep::page`.

use media::words::shorten::broken;

#[test]
fn a_long_name_is_broken_between_its_words() {
    assert_eq!(broken("users.latency.p99", 12), "users.\nlatency.p99");
    assert_eq!(
        broken("calls.caller->callee.work.amplification", 8),
        "calls.\ncaller->\ncallee.work.\namplification"
    );
    assert_eq!(broken("users.latency.p99", 30), "users.latency.p99");
}
