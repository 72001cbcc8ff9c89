//! A real Spring Boot shop, imported as it was recorded (`benches/servers/spring`). Its `@Transactional` method calls the
//! payment service, so that six connections serve 42 req/s, and a slow payment fails 36 % of the lookups.

use crate::support::{capacity_range, folder, stormglass};
use serde_json::{Value, json};
use std::fs;
use std::path::{Path, PathBuf};
use std::sync::LazyLock;

const CAPACITY: f64 = 42.0;
const TRACES: &str = "traces.pb.gz";
const DATASOURCE: &str = "traces-datasource.pb.gz";
const METRICS: &str = ".prom";
const NO_CHECKS: &str = "--time=0steps";
/// The exit code of a command that its time limit has stopped.
const STOPPED: i32 = 4;

fn shop() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../../benches/servers/spring/shop")
}

/// The import of traces and metrics, which two tests share.
static WHOLE: LazyLock<Value> = LazyLock::new(|| checked(&[TRACES, METRICS]));

/// The import of the recordings whose names end like this, with the shop's own settings.
fn checked(recordings: &[&str]) -> Value {
    imported(recordings, None, &[], 0)
}

/// The same without the checks of the model, which take most of the time, and with these settings of `order-service`.
fn unchecked(recordings: &[&str], settings: Option<&str>, flags: &[&str]) -> Value {
    imported(
        recordings,
        settings,
        &[flags, &[NO_CHECKS]].concat(),
        STOPPED,
    )
}

fn imported(recordings: &[&str], settings: Option<&str>, flags: &[&str], code: i32) -> Value {
    let own = settings.map(|text| format!("spring.application.name: order-service\n{text}"));
    let dir = folder(&Vec::from_iter(
        own.iter().map(|text| ("application.yml", &**text)),
    ));
    let files = fs::read_dir(shop().join("recorded")).unwrap();
    let mut arguments =
        Vec::from_iter(files.map(|file| file.unwrap().path().display().to_string()));
    arguments.retain(|file| recordings.iter().any(|end| file.ends_with(end)));
    arguments.sort();
    arguments.push(
        own.map_or(shop().join("config").display().to_string(), |_| {
            "application.yml".into()
        }),
    );
    let rate = (!recordings.contains(&METRICS)).then_some("--rate=12/s");
    let arguments = ["import", "--format=json"]
        .into_iter()
        .chain(arguments.iter().map(String::as_str));
    let arguments = Vec::from_iter(arguments.chain(rate).chain(flags.iter().copied()));
    serde_json::from_str(&stormglass(dir.path(), &arguments[..], code).0).unwrap()
}

fn text(imported: &Value) -> &str {
    imported["model"].as_str().unwrap()
}

/// The layers of a policy, without their comments.
fn layers<'a>(imported: &'a Value, policy: &str) -> Vec<&'a str> {
    let lines = text(imported)
        .lines()
        .skip_while(|line| !line.starts_with(&format!("  {policy}:")));
    let layers = lines
        .skip(1)
        .map_while(|line| line.strip_prefix("    - ")?.split("  #").next());
    layers.collect()
}

fn doubts(imported: &Value) -> &str {
    text(imported)
        .split_once("\ndoubts:\n")
        .unwrap_or_default()
        .1
}

/// The share of the lookups that fail if payments take eight times as long for 20 s, and users wait for 5 s.
fn failed_lookups(imported: &Value) -> f64 {
    let dir = folder(&[("shop.yaml", text(imported))]);
    let line = r#"run shop.yaml --as-assumed --format json --load 24/s --duration 65s --warmup 0s --replications 8
        --set faults=[{"at":10s,"for":20s,"slow":{"service":payment-service,"factor":8}}] --set policies.user=[{"timeout":5s}]
        --set workloads.GET_orders_id.policy=user --set workloads.POST_orders.policy=user"#;
    let run: Value = serde_json::from_str(
        &stormglass(dir.path(), &Vec::from_iter(line.split_whitespace())[..], 0).0,
    )
    .unwrap();
    1.0 - run["workloads"]["GET_orders_id"]["availability"]["mean"]
        .as_f64()
        .unwrap()
}

#[test]
fn metrics_or_datasource_spans_give_the_capacity_the_bottleneck_and_the_cascade() {
    for (recordings, imported) in [
        ("metrics", checked(&[METRICS])),
        ("datasource spans", checked(&[DATASOURCE])),
        ("traces and metrics", WHOLE.clone()),
    ] {
        let (model, capacity) = (text(&imported), &imported["check"]["capacity"]);
        assert!(
            !model.contains("held_per") && !model.contains("  shop:"),
            "{model}"
        );
        let load = capacity["load"].as_f64().unwrap();
        assert!((load / CAPACITY - 1.0).abs() < 0.15, "{recordings}: {load}");
        let bottleneck = ["service", "pool"].map(|key| &capacity["bottleneck"][key]);
        assert_eq!(bottleneck, ["order-service", "postgres"], "{recordings}");
        // No recording shows the cores, so that the range stays wide.
        assert_eq!(capacity["is_checked"], false);
        let [low, high] = capacity_range(&imported);
        assert!(low < CAPACITY && CAPACITY < high, "{low} to {high}");
        let failed = failed_lookups(&imported);
        assert!(
            (0.36 / 1.5..0.36 * 1.5).contains(&failed),
            "{recordings}: {failed}"
        );
    }
}

#[test]
fn with_plain_traces_the_connection_is_among_the_shown_questions() {
    let imported = checked(&[TRACES]);
    let mut shown = imported["questions"].as_array().unwrap().iter().take(3);
    let path = "services.order-service.pools.postgres.held_per";
    let held = shown.find(|question| question["path"] == path).unwrap();
    let [low, high] = [0, 1].map(|end| held["capacity"][end].as_f64().unwrap());
    assert!(low < CAPACITY && 1.5 * CAPACITY < high, "{held}");
    assert_eq!(imported["check"]["capacity"]["is_checked"], false);
}

#[test]
fn occupancy_is_checked_and_the_output_fits_one_screen() {
    let all = WHOLE["check"]["occupancy"].as_array().unwrap();
    for resource in ["connections", "workers", "cores"] {
        let is_it = |one: &&Value| one["service"] == "order-service" && one["resource"] == resource;
        assert_eq!(
            all.iter().find(is_it).unwrap()["agrees"],
            json!(true),
            "{resource}"
        );
    }
    let (recorded, config) = (shop().join("recorded").join(TRACES), shop().join("config"));
    let arguments = [
        "import",
        recorded.to_str().unwrap(),
        config.to_str().unwrap(),
        "--out=shop.yaml",
    ];
    let (page, errors) = stormglass(folder(&[]).path(), &arguments[..], 0);
    assert!(
        page.lines().count() <= 24 && errors.is_empty(),
        "{page}{errors}"
    );
}

#[test]
fn a_pools_own_statements_are_not_the_handlers() {
    let imported = unchecked(&[DATASOURCE], None, &[]);
    let model = text(&imported);
    assert_eq!(model.matches("call: postgres.COMMIT").count(), 1, "{model}");
    for wrong in ["parallel:", "repeat:", "call: postgres.orders"] {
        assert!(!model.contains(wrong), "{model}");
    }
}

#[test]
fn the_http_client_has_its_own_pool_and_retry() {
    let feign = "spring.cloud.openfeign.client.config.inventory-service.read-timeout: 500\n";
    let retry = "preset: apache_httpclient";
    let pool = |size: u32| format!("bulkhead: {{max_concurrent: {size}, max_wait: 3m}}");
    // A timeout for all clients is a guess, and gives way to the one that is declared.
    let both = unchecked(
        &[TRACES],
        Some(&format!("{feign}spring.http.client.read-timeout: 1500ms")),
        &[],
    );
    assert_eq!(
        layers(&both, "to-inventory-service"),
        [retry, &pool(50), "timeout: 500ms"]
    );
    assert_eq!(
        layers(&both, "to-payment-service"),
        [retry, &pool(5), "timeout: 1.5s"]
    );
    let sized = format!("{feign}spring.cloud.openfeign.httpclient.max-connections-per-route: 3");
    assert_eq!(
        layers(
            &unchecked(&[TRACES], Some(&sized), &[]),
            "to-payment-service"
        ),
        [retry, &pool(3)]
    );
}

#[test]
fn feign_wraps_the_exceptions_that_a_retry_lists() {
    let settings = "spring.cloud.openfeign.client.config.payment-service.read-timeout: 1500\n\
        resilience4j.retry.instances.paymentService.retry-exceptions: [java.io.IOException]";
    let imported = unchecked(&[TRACES], Some(settings), &[]);
    assert!(!text(&imported).contains("preset: resilience4j"));
    assert!(doubts(&imported).contains("FeignException"));
}

#[test]
fn names_in_code_are_matched_or_asked_for_and_never_become_services() {
    let settings = "resilience4j.circuitbreaker.instances.paymentCB.sliding-window-size: 20\n\
        resilience4j.retry.instances.backendA.max-attempts: 7";
    let open = unchecked(&[TRACES], Some(settings), &[]);
    assert!(!text(&open).contains("attempts: 7") && !text(&open).contains("  backendA:"));
    assert!(
        open["questions"][0]["how"]
            .as_str()
            .unwrap()
            .contains("--alias backendA=")
    );
    let answered = unchecked(
        &[TRACES],
        Some(settings),
        &["--alias=order-service/backendA=payment-service"],
    );
    let expected = [
        "retry: {preset: resilience4j, attempts: 7}",
        "circuit_breaker: {preset: resilience4j, window: {count: 20}}",
    ];
    assert_eq!(layers(&answered, "to-payment-service")[..2], expected);
    assert!(!doubts(&answered).contains("backendA"));
}

#[test]
fn settings_for_all_calls_apply_and_what_is_not_read_is_a_doubt() {
    let settings = "resilience4j.retry.configs.default.max-attempts: 4\n\
        spring.cloud.loadbalancer.retry.max-retries-on-next-service-instance: 2\n\
        spring.jdbc.template.query-timeout: 2\nspring.config.import: optional:file:more.yml\n\
        spring.task.execution.pool.max-size: 3\nshop.title: Shop\nstock.ribbon.MaxAutoRetries: 1";
    let imported = unchecked(&[TRACES], Some(settings), &[]);
    let retries = [
        "retry: {preset: resilience4j, attempts: 4}",
        "retry: {attempts: 3, backoff: 0s, retry_on: [timeout, unavailable]}",
    ];
    assert_eq!(layers(&imported, "to-inventory-service")[..2], retries);
    // The load balancer repeats no POST.
    assert!(!layers(&imported, "to-payment-service").contains(&retries[1]));
    assert_eq!(layers(&imported, "to-postgres"), ["timeout: 2s"]);
    let doubts = doubts(&imported);
    for key in ["`more.yml`", "`task.execution", "`ribbon`"] {
        assert!(doubts.contains(key), "{doubts}");
    }
    assert!(!doubts.contains("shop"), "{doubts}");
}

#[test]
fn the_applications_retry_is_exported_beside_that_of_its_client() {
    let settings = "spring.application.name: order-service\nresilience4j.retry.instances.paymentCB.max-attempts: 3\n";
    let dir = folder(&[("application.yml", settings)]);
    fs::copy(
        shop().join("recorded").join(TRACES),
        dir.path().join(TRACES),
    )
    .unwrap();
    stormglass(
        dir.path(),
        &format!("import {TRACES} application.yml --out shop.yaml {NO_CHECKS}"),
        STOPPED,
    );
    let (diff, _) = stormglass(
        dir.path(),
        "export shop.yaml --set policies.to-payment-service.retry.attempts=1",
        0,
    );
    assert!(
        diff.contains("\n+resilience4j.retry.instances.paymentCB.max-attempts: 1\n"),
        "{diff}"
    );
}

#[test]
fn from_metrics_the_database_keeps_its_writes_and_the_pool_is_exported() {
    let imported = unchecked(&[METRICS], None, &[]);
    assert!(text(&imported).contains("order-service_POST_orders: write"));
    let dir = folder(&[("shop.yaml", text(&imported))]);
    let files = format!("--folder={}", shop().display());
    let size = "--set=services.order-service.pools.postgres.size=12";
    let (diff, edits) = stormglass(dir.path(), &["export", "shop.yaml", &files, size][..], 0);
    assert!(
        diff.contains("${DB_POOL_SIZE:12}") && !edits.contains("held_per"),
        "{diff}{edits}"
    );
}
