//! Warnings whose figures and advice depend on other parts of the model.

use super::{GOOD, Late, warned};
use stormglass_model::{Diagnostic, Set, lint, read};

/// The warnings of the good model with these changes, each with its help.
fn warned_with(sets: &[&str]) -> Vec<String> {
    let sets: Vec<Set> = sets.iter().map(|set| set.parse().expect("a set")).collect();
    let loaded = read(GOOD, "model.yaml", &Late, &sets).expect("a valid model");
    let words = |text: String| Vec::from_iter(text.replace('│', " ").split_whitespace()).join(" ");
    lint(&loaded)
        .iter()
        .map(|it| words(it.render(400, false)))
        .collect()
}

/// An instance of `db` serves 50/s. The first of two keys has 80 % of the 100/s.
#[test]
fn a_hot_key_overloads_its_instance() {
    let hashed = |keys: &str, instances: u32, more: &str| {
        let keys = format!("workloads.users.keys={keys}");
        let instances = format!("services.db.instances={instances}");
        warned_with(&[
            "services.db.balancer=maglev",
            "services.db.workers=1",
            &keys,
            &instances,
            more,
        ])
    };
    let same = "services.db.threading=blocking";
    let [hot] = &hashed("{count: 2, zipf: 2}", 8, same)[..] else {
        panic!("one warning is expected")
    };
    assert!(
        hot.contains("has 80 % of the requests, 80/s") && hot.contains("at least 1.6,"),
        "{hot}"
    );
    assert!(!hot.contains("instances: "), "{hot}");
    assert_eq!(hashed("{count: 1000}", 8, same), [""; 0]);
    let limited = "services.db.admission={rate_limit: {gcra: {rate: 40/s}, keys: 2}}";
    assert_eq!(hashed("{count: 2, zipf: 2}", 8, limited), [""; 0]);
    // Each of four keys needs 0.75 of an instance, and the other 2.25 must fit into the rest: 0.75 + 2.25 ÷ 10 < 1.
    let all = hashed(
        "{count: 4}",
        2,
        "services.db.endpoints.query=[{compute: 30ms}]",
    );
    assert!(
        all[0].contains("`instances: 10` would reduce it to 0.975"),
        "{all:?}"
    );
}

/// A partition delivers 50/s.
#[test]
fn a_hot_key_fills_its_partition() {
    let queue = |keys: &str, sharing: &str| {
        let keys = format!("workloads.users.keys={keys}");
        let queue =
            format!("queues={{q: {{consumer: db.query, partitions: 48, sharing: {sharing}}}}}");
        warned_with(&["services.shop.endpoints.get=[{publish: q}]", &keys, &queue])
    };
    let hot = queue("{count: 2, zipf: 2}", "exclusive");
    assert!(
        hot[0].contains("80 % of the messages, 80/s, but their partition delivers at most 50/s"),
        "{hot:?}"
    );
    assert_eq!(queue("{count: 1000}", "exclusive"), [""; 0]);
    assert_eq!(queue("{count: 1}", "competing"), [""; 0]);
}

#[test]
fn more_instances_are_advised_only_where_they_help() {
    for (set, help) in [
        (
            "services.db.autoscale={max: 1, utilization: 50%}",
            "`autoscale.max: 3` would",
        ),
        (
            "services.db.balancer=pick_first",
            "only if callers open `connections`",
        ),
        (
            "services.db.replication={protocol: raft}",
            "as the leader does the work",
        ),
    ] {
        let all = warned_with(&["services.db.workers=1", set]);
        assert!(all.iter().any(|it| it.contains(help)), "{all:?}");
    }
}

#[test]
fn stated_node_cores_are_not_shared() {
    let is_warned = |zone: &str| {
        let all = warned_with(&[
            &format!("zones={{z: {zone}}}"),
            "services.shop.cores=2",
            "services.shop.quota={node_cores: 2}",
        ]);
        all.iter().any(|it| it.contains("can use 4 cores together"))
    };
    assert!(is_warned("{nodes: 1}"));
    assert!(!is_warned("{nodes: 9}") && !is_warned("{nodes: 1, cores: 400}"));
}

#[test]
fn an_endpoint_that_a_scenario_calls_is_used() {
    let model = GOOD.replace(
        "      query:",
        "      spare: [{compute: 1ms}]\n      query:",
    );
    let warnings = |text: &str| lint(&read(text, "m.yaml", &(), &[]).unwrap()).len();
    let scenario = "scenarios: {other: {set: {services.shop.endpoints.get: [{call: db.spare}]}}}";
    assert_eq!([warnings(&model), warnings(&(model + scenario))], [1, 0]);
}

#[test]
fn a_pool_that_only_a_later_version_or_the_startup_holds_is_used() {
    let pool = "services.db.pools={row: {size: 4}}";
    let push =
        "config.pushes=[{at: 1s, set: {services.db.endpoints.query: [{hold: row, steps: []}]}}]";
    let is_unused = |sets: &[&str]| warned_with(sets).concat().contains("holds a connection");
    let startup = "services.db.startup={steps: [{hold: row, steps: []}]}";
    assert!(is_unused(&[pool]) && !is_unused(&[pool, push]) && !is_unused(&[pool, startup]));
}

#[test]
fn a_stateful_service_is_not_told_to_get_more_instances() {
    let help = |is_stateful: bool| {
        let text = format!(
            "services: {{db: {{stateful: {is_stateful}, endpoints: {{get: [{{compute: 20ms}}]}}}}}}\n\
             workloads: {{users: {{target: db.get, arrivals: {{poisson: {{rate: 100/s}}}}}}}}"
        );
        warned(&text, &[])
    };
    assert!(help(false).contains("`instances: 3`"));
    assert!(!help(true).contains("`instances: "));
}

#[test]
fn settings_of_transactions_that_cannot_take_effect() {
    // The paths of the warnings below the step.
    let warned = |transaction: &str, bank: &str| {
        let text = format!(
            "policies: {{p: [hedge: {{delay: 5ms}}]}}
services:
  shop: {{workers: 9, endpoints: {{buy: [transaction: {{{transaction}}}]}}}}
  bank: {{instances: 2, endpoints: {{charge: [compute: 1ms]}}, {bank}}}
workloads: {{users: {{target: shop.buy, policy: p, arrivals: {{poisson: {{rate: 1/s}}}}}}}}"
        );
        let loaded = read(&text, "model.yaml", &Late, &[]).expect("a valid model");
        let below = |it: &Diagnostic| Some(it.key().split_once(".transaction.")?.1.to_owned());
        Vec::from_iter(lint(&loaded).iter().filter_map(below))
    };
    let (plain, hedged) = (
        "participants: [bank.charge]",
        "participants: [{work: bank.charge, policy: p}]",
    );
    let (keys, from_zero) = (
        "keys: {count: 9}",
        "autoscale: {min: 0, max: 2, concurrency: 1}",
    );
    let (recovery, policy) = ("recovery: {every: 1s}", "participants.0.policy");
    for (protocol, settings, bank, expected) in [
        ("xa", [plain, recovery], "", None),
        ("saga", [plain, recovery], "", Some("recovery")),
        ("xa", [plain, "lock_timeout: 9ms"], "", Some("lock_timeout")),
        ("xa, lock_timeout: 9ms", [plain, keys], "", None),
        ("saga", [hedged, ""], "", None),
        ("saga", [hedged, keys], "", Some(policy)),
        ("tcc", [hedged, ""], "", None),
        ("xa", [plain, ""], from_zero, None),
        ("tcc", [plain, ""], from_zero, None),
        ("two_phase_commit", [hedged, ""], "", Some(policy)),
        (
            "two_phase_commit",
            [plain, ""],
            from_zero,
            Some("participants.0"),
        ),
    ] {
        let transaction = format!("protocol: {protocol}, {}", settings.join(", "));
        assert_eq!(
            warned(&transaction, bank),
            Vec::from_iter(expected),
            "{transaction}"
        );
    }
}

#[test]
fn a_slow_fault_is_not_called_harmless_if_a_variable_decides_about_the_work() {
    let warnings = |step: &str| {
        let text = format!(
            "variables: {{v: {{start: 1000}}}}
services: {{s: {{workers: 9, endpoints: {{e: [{step}]}}}}}}
workloads: {{w: {{target: s.e, batch: {{size: 1}}}}}}
faults: [{{at: 1s, slow: {{service: s, factor: 2}}}}]"
        );
        let loaded = read(&text, "model.yaml", &(), &[]).unwrap();
        let all = lint(&loaded);
        all.iter().filter(|it| it.key() == "faults.0.slow").count()
    };
    assert_eq!(warnings("wait: 100ms, compute: 1ms"), 1);
    assert_eq!(warnings("wait: 100ms, {compute: 1ms, per: v}"), 0);
    assert_eq!(
        warnings("{if: v, above: 1, then: [compute: 1ms], else: [wait: 1s]}"),
        0
    );
}
