//! Each step of the language is read as its own variant.

use super::{around_steps, model};
use clock::Duration;
use stormglass_model::Step;

#[test]
fn nested_steps_get_their_own_meaning() {
    let steps = "[{try: [{cache: {keys: {}, shared: true, miss: [fail: 10%, crash: 20%]}}], timeout: 1s, \
                 fallback: [{if: v, above: 1, then: [{pause: 1ms, per: v}], else: [reset: v]}]}, invalidate: all]";
    let model = model(&format!("variables: {{v: {{}}}}\n{}", around_steps(steps)));
    let tree = &model.services[0].endpoints[0].steps;
    let [
        Step::Try {
            steps,
            timeout,
            kill_at: None,
            fallback: Some(fallback),
        },
        Step::Invalidate { all: true },
    ] = &tree[..]
    else {
        panic!("{tree:?}");
    };
    let (
        [Step::Cache(cache)],
        [
            Step::If {
                then, otherwise, ..
            },
        ],
    ) = (&steps[..], &fallback[..])
    else {
        panic!("{tree:?}");
    };
    assert_eq!((*timeout, cache.is_shared), (Duration::from_secs(1), true));
    assert_eq!(
        cache.miss[..],
        [Step::Fail(0.1, policy::Outcome::Error), Step::Crash(0.2)]
    );
    assert!(matches!(&then[..], [Step::Per { step, .. }] if matches!(**step, Step::Pause(_))));
    assert_eq!(otherwise[..], [Step::Reset(0)]);
}
