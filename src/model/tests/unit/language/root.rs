//! Tests of `language::root`.

use stormglass_model::language::root::belongs;

#[test]
fn keys_in_the_wrong_map_are_sent_to_the_right_one() {
    let expect = |word: &str, help: &str| assert_eq!(belongs(word).as_deref(), Some(help));
    expect("partitions", "`partitions` belongs in `queues.NAME`");
    expect(
        "maxSurge",
        "`max_surge` belongs in `deployments.strategy.rolling`",
    );
    expect("network", "`network` belongs at the top of the model");
    expect(
        "slow",
        "`slow` belongs in `faults`, in `deployments.change` or in `services.NAME.warm_up`",
    );
    expect("cache", "`cache` belongs in `services.NAME.endpoints.NAME`");
    expect(
        "slow_start",
        "`slow_start` belongs in `services.NAME.balancer`",
    );
    assert_eq!(belongs("colour"), None);
}
