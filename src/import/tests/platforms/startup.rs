//! No file states how long an instance takes to start, but some bound it.

use super::{single, trace};
use crate::common::imported;
use model::{Alternatives, parse_quantity};

/// The assumed start of `storefront`, in seconds.
#[derive(Debug)]
struct Start {
    low: f64,
    guess: f64,
    high: f64,
}

fn start(files: &[(&str, &str)]) -> Start {
    let (text, _) = imported(files);
    let loaded = model::read(&text, "imported.yaml", &(), &[]).unwrap();
    let mut all = loaded.sources.assumptions().iter();
    let assumed = all.find(|it| it.paths == ["services.storefront.startup"]);
    let assumed = assumed.expect(&text);
    let Alternatives::Between(low, high) = &assumed.range else {
        panic!("{text}")
    };
    let second = parse_quantity("1s").unwrap().1;
    let [low, guess, high] =
        [low, &assumed.assumed, high].map(|time| parse_quantity(time).unwrap().1 / second);
    Start { low, guess, high }
}

fn of_container(keys: &str) -> Start {
    start(&[("k8s.yaml", &single("storefront", 2, keys))])
}

#[test]
fn the_first_guess_follows_the_runtime() {
    let traced = |language: &str| {
        let attribute = format!(
            r#"{{"key":"telemetry.sdk.language","value":{{"stringValue":"{language}"}}}},"#
        );
        let manifest = single("storefront", 2, "");
        start(&[("t.json", &trace(&attribute)), ("k8s.yaml", &manifest)])
    };
    let commands = [
        "env: [{name: GOMEMLIMIT, value: 1GiB}]",
        "command: [gunicorn, app]",
        "command: [java, -jar, app.jar]",
    ];
    let unknown = of_container("");
    for [go, python, java] in [
        ["go", "python", "java"].map(traced),
        commands.map(of_container),
    ] {
        assert!(0.0 < go.guess && go.guess < python.guess && python.guess < java.guess);
        assert!(unknown.low < go.guess && java.guess < unknown.high);
    }
}

/// "A maximum of 5 minutes (30 * 10 = 300s) to finish its startup" (Kubernetes, "Configure Liveness, Readiness and
/// Startup Probes").
#[test]
fn probes_bound_the_start() {
    let probe = "startupProbe: {tcpSocket: {port: 80}, failureThreshold: 30, periodSeconds: 10}";
    let slow = of_container(probe);
    assert!(
        slow.high == 300.0 && slow.guess > of_container("").guess,
        "{slow:?}"
    );
    let delayed = of_container("readinessProbe: {tcpSocket: {port: 80}, initialDelaySeconds: 200}");
    assert!(delayed.low == 200.0 && delayed.high > 200.0, "{delayed:?}");
    // Three failures, 10 s apart, end the container.
    let killed = of_container("livenessProbe: {exec: {command: [a]}, initialDelaySeconds: 60}");
    assert!(killed.high == 90.0 && killed.guess < 60.0, "{killed:?}");
}

#[test]
fn a_start_period_bounds_the_start_of_a_container() {
    let compose = |keys: &str| format!("services: {{storefront: {{image: a, {keys}}}}}");
    let check = "healthcheck: {test: a, start_period: 4m, interval: 5s, retries: 2}";
    let slow = start(&[("compose.yaml", &compose(check))]);
    assert!(
        slow.high == 250.0 && (60.0..240.0).contains(&slow.guess),
        "{slow:?}"
    );
    // No platform waits for this one.
    let bare = start(&[("compose.yaml", &compose(""))]);
    assert!(bare.low < bare.guess && bare.guess < 1.0, "{bare:?}");
}
