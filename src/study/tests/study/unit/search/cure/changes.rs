//! The changes that are offered where the software of a call is known.

use diagnosis::Effort;
use model::{Loaded, Set};
use search::cure::Lever;
use search::cure::changes::levers;
use search::cure::leads::Leads;

const ENVOY: &str = "
policies: {p: [{timeout: 2s}, {bulkhead: {max_concurrent: 1024, queue: 1024}}]}
services:
  edge: {proxy: envoy, endpoints: {get: [{compute: 1ms}, {call: api.get, policy: p}]}}
  api: {instances: 3, balancer: {round_robin: {}, slow_start: 30s}, endpoints: {get: [{compute: 10ms}]}}
workloads: {users: {target: edge.get, arrivals: {poisson: {rate: 1/s}}}}";

fn loaded(sets: &[Set]) -> Loaded {
    model::read(ENVOY, "model.yaml", &(), sets)
        .unwrap_or_else(|it| panic!("{sets:?}\n{}", it.render(100, false)))
}

fn sets(texts: &[&str]) -> Vec<Set> {
    texts.iter().map(|text| text.parse().unwrap()).collect()
}

fn lever(changes: &[&str], owner: &str, id: &str) -> Option<Lever> {
    let mut all = levers(&loaded(&sets(changes)), &Leads::default()).into_iter();
    all.find(|lever| lever.owner == owner && lever.id.to_string() == id)
}

/// Fails unless a lever, at the amount that is tried first, does the same as a set.
#[track_caller]
fn check(changes: &[&str], owner: &str, id: &str, right: &str) {
    let lever = lever(changes, owner, id).unwrap();
    let with = |own: &[Set]| loaded(&[&sets(changes), own].concat()).model;
    let own = &lever.rungs[lever.probe].sets;
    assert!(with(own) == with(&sets(&[right])), "{own:?}");
}

#[test]
fn envoy_retries_within_its_timeout_and_three_at_a_time() {
    let retry = "{retry: {attempts: 3, backoff: {exponential: {initial: 25ms, max: 250ms}}, jitter: full, repicks: 3, \
                 retry_on: [timeout, rejected_by_callee, unavailable, error], budget: {envoy: {share: 0%, min_concurrency: 3}}}}";
    let right = format!(
        "policies.p=[{{timeout: 2s}}, {retry}, {{bulkhead: {{max_concurrent: 1024, queue: 1024}}}}]"
    );
    check(&[], "policies.p", "retry", &right);
}

#[test]
fn envoy_compares_two_instances_and_keeps_the_rest_of_its_balancer() {
    let two = "least_requests: {choices: 2, with_replacement: true}";
    check(
        &[],
        "services.api",
        "least_requests",
        &format!("services.api.balancer={{{two}, slow_start: 30s}}"),
    );
    let backups = "services.api.balancer={priority: {primaries: 2}}";
    let right = format!("services.api.balancer.priority.within={{{two}}}");
    check(&[backups], "services.api", "least_requests", &right);
}

#[test]
fn an_ejection_that_never_ejects_gets_a_larger_share() {
    let path = "services.api.outlier_ejection";
    let right = format!("{path}.max_ejection=50%");
    check(
        &[&format!("{path}={{preset: envoy}}")],
        "services.api",
        "outlier_ejection",
        &right,
    );
    let works = format!("{path}={{max_ejection: 34%}}");
    assert!(lever(&[&works], "services.api", "outlier_ejection").is_none());
}

#[test]
fn a_proxy_has_no_code_to_change() {
    let in_edge = |changes: &[&str]| {
        let all = levers(&loaded(&sets(changes)), &Leads::default());
        let is_in_edge = |lever: &&Lever| !lever.owner.starts_with("services.api");
        all.iter()
            .filter(is_in_edge)
            .any(|lever| lever.effort == Effort::Code)
    };
    assert!(!in_edge(&[]) && in_edge(&["services.edge.proxy=null"]));
    assert!(lever(&[], "policies.p", "circuit_breaker").is_none());
}

#[test]
fn what_a_library_lacks_takes_code() {
    let grpc = [
        "services.edge.proxy=null",
        "policies.p=[{retry: {preset: grpc, attempts: 3}}]",
    ];
    let lever = |id| lever(&grpc, "policies.p", id);
    assert_eq!(lever("circuit_breaker").unwrap().effort, Effort::Code);
    assert_eq!(
        lever("timeout").unwrap().paths().next(),
        Some("policies.p.deadline")
    );
    assert!(lever("hedge").is_none());
    let attempts = lever("raise:retry.attempts").unwrap().rungs;
    assert_eq!(
        Vec::from_iter(attempts.iter().map(|edit| &*edit.sets[0].value)),
        ["5"]
    );
}

#[test]
fn dotnet_starts_with_every_changed_setting() {
    let before = sets(&["services.edge.proxy=null", "policies.p=[{preset: dotnet}]"]);
    let all = levers(&loaded(&before), &Leads::default());
    let moves = all.iter().filter(|lever| {
        let has_value = lever.moves.as_ref().is_some_and(|it| it.value != "null");
        let is_amount = matches!(
            lever.id,
            search::cure::change::Id::Raise(_) | search::cure::change::Id::Lower(_)
        );
        lever.owner == "policies.p" && has_value && is_amount
    });
    let mut longest_attempt = 0.0_f64;
    for edit in moves.flat_map(|lever| &lever.rungs) {
        let layers =
            model::effective_layers(&loaded(&[&before[..], &edit.sets].concat()).model, "p")
                .unwrap();
        let ms = |path| {
            model::parse_quantity(layers.pointer(path).unwrap().as_str().unwrap())
                .unwrap()
                .1
        };
        let attempt = ms("/4/timeout");
        assert!((10.0..=ms("/1/timeout")).contains(&attempt), "{edit:?}");
        assert!(
            ms("/3/circuit_breaker/window/time") >= 2.0 * attempt,
            "{edit:?}"
        );
        assert!(ms("/3/circuit_breaker/open_for") >= 500.0, "{edit:?}");
        assert_ne!(layers[2]["retry"]["attempts"], 1);
        longest_attempt = longest_attempt.max(attempt);
    }
    assert!(longest_attempt > 15e3, "no edit needs a longer window");
}

#[test]
fn every_recipe_for_known_software_gives_a_model() {
    let presets = "envoy istio grpc nginx haproxy resilience4j polly dotnet".split(' ');
    let retrying = presets.map(|name| {
        vec![
            "services.edge.proxy=null".to_owned(),
            format!("policies.p=[{{retry: {{preset: {name}}}}}]"),
        ]
    });
    let proxies =
        ["envoy", "nginx", "haproxy"].map(|name| vec![format!("services.edge.proxy={name}")]);
    for changes in retrying.chain(proxies) {
        let before = Vec::from_iter(changes.iter().map(|text| text.parse::<Set>().unwrap()));
        let all = levers(&loaded(&before), &Leads::default());
        let recipes = all
            .iter()
            .filter(|lever| matches!(lever.id, search::cure::change::Id::Apply(_)));
        for edit in recipes.flat_map(|lever| &lever.rungs) {
            loaded(&[&before[..], &edit.sets].concat());
        }
    }
}
