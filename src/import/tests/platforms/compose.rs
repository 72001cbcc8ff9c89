//! The rules of the Compose specification.

use super::{Disk, has, lacks, service, trace};
use crate::common::imported;

/// Imports the first of these files.
fn first(files: &[(&str, &str)]) -> (String, String) {
    let disk = Disk {
        files,
        named: 1,
        namespaces: &[],
    };
    disk.import().unwrap()
}

fn folder(files: &[(&str, &str)]) -> (String, String) {
    Disk {
        files,
        ..Disk::default()
    }
    .import()
    .unwrap()
}

#[test]
fn included_and_extended_files_are_read_whether_named_or_not() {
    let files = [
        (
            "shop/compose.yaml",
            "include: [api/all.yaml]\nservices: {web: {extends: {file: ../lib/base.yaml, service: app}}}",
        ),
        ("shop/.env", "N=3"),
        (
            "shop/api/all.yaml",
            "include: [{path: db.yaml}]\nservices: {api: {image: a, scale: $N, cpus: $C}}",
        ),
        ("shop/api/.env", "N=9\nC=2"),
        ("shop/api/db.yaml", "services: {db: {image: b}}"),
        (
            "lib/base.yaml",
            "services:\n  app: {extends: root, env_file: app.env}\n  root: {image: c, deploy: {replicas: 4}}",
        ),
        ("lib/app.env", "DB_HOST=db"),
    ];
    for (model, _) in [first(&files), folder(&files), imported(&files)] {
        has(
            &service(&model, "web"),
            &["instances: 4  # declared: lib/base.yaml:3", "call: db."],
        );
        has(&service(&model, "api"), &["instances: 3 ", "cores: 2 "]);
        lacks(&model, &["  app:", "  root:"]);
    }
}

#[test]
fn missing_files_and_circles_are_noted() {
    let text = "include: [compose.yaml, gone.yaml]\nservices:\n  a: {image: a, extends: b}\n  b: {image: b, extends: a}";
    let (model, notes) = first(&[("compose.yaml", text)]);
    has(&model, &["  a:", "  b:"]);
    has(
        &notes,
        &["compose.yaml:1: `gone.yaml` is not among", "or itself"],
    );
}

#[test]
fn variables_are_put_into_all_values() {
    let env =
        "# sizes\nexport N=4 # four\nEMPTY=\nKEY=\"a\nN=9\"\nQUOTED='${N}'\nTWICE=\"${N}${N}\"";
    for (value, count) in [
        ("$N", 4),
        ("${TWICE}", 44),
        ("${NONE:-2}", 2),
        ("${EMPTY:-2}", 2),
        ("3${EMPTY-2}", 3),
        ("${NONE:-${OTHER:-$N}}", 4),
        ("${N:+7}", 7),
        ("5${EMPTY:+7}", 5),
        ("${N:?is needed}", 4),
    ] {
        let text = format!("services:\n  web:\n    image: a\n    scale: '{value}'");
        let (model, _) = first(&[("compose.yaml", &text), (".env", env)]);
        has(&model, &[&format!("instances: {count}  # declared")]);
    }
    for value in ["$$N", "$QUOTED", "${NONE}"] {
        let text = format!("services:\n  web:\n    image: a\n    scale: '{value}'");
        let (model, notes) = first(&[("compose.yaml", &text), (".env", env)]);
        has(&model, &["# assumed: `replicas` is no number"]);
        has(&notes, &["compose.yaml:4: "]);
    }
}

#[test]
fn the_last_value_of_a_variable_counts() {
    let text = "services: {web: {image: a, env_file: [one, other, {path: none, required: false}], environment: [B_HOST=c]}, \
                a: {image: a}, b: {image: a}, c: {image: a}}";
    let files = [
        ("compose.yaml", text),
        ("one", "A_HOST=b\nB_HOST=b"),
        ("other", "A_HOST=a"),
    ];
    let (model, notes) = first(&files);
    has(&model, &["call: a.", "call: c."]);
    lacks(&model, &["call: b."]);
    lacks(&notes, &["not among"]);
}

#[test]
fn a_later_file_may_reset_or_replace() {
    let main = "services: {web: {image: a, depends_on: [old], cpus: 0.5, links: [old]}, old: {image: b}, new: {image: c}, gone: {image: d}}";
    let later = "services:\n  gone: !reset null\n  web:\n    depends_on: !override [new]\n    links: !reset []\n    cpus: !reset null";
    let (model, _) = imported(&[("compose.yaml", main), ("compose.override.yaml", later)]);
    has(&model, &["call: new."]);
    lacks(&model, &["call: old.", "cores: 0.5", "gone"]);
}

#[test]
fn of_a_folder_only_the_default_files_are_merged() {
    let scale = |count| format!("services: {{web: {{image: a, scale: {count}}}}}");
    let (main, own, test) = (scale(2), scale(3), scale(9));
    let files = [
        ("compose.yaml", &*main),
        ("compose.override.yaml", &own),
        ("compose.test.yaml", &test),
    ];
    let (model, notes) = folder(&files);
    has(&model, &["instances: 3 "]);
    has(&notes, &["compose.test.yaml: left out"]);
    let (model, notes) = first(&files);
    has(&model, &["instances: 2 "]);
    has(&notes, &["compose.override.yaml: was not named"]);
}

#[test]
fn only_a_swarm_acts_on_health_checks() {
    let of = |name, test| {
        let text = format!(
            "services: {{web: {{image: a, healthcheck: {{test: {test}}}, deploy: {{replicas: 2, restart_policy: {{}}}}}}}}"
        );
        imported(&[(name, &text)])
    };
    has(
        &of("stack.yaml", "[CMD, up]").0,
        &["liveness: {interval: 30s, timeout: 30s, failures: 3}"],
    );
    lacks(&of("stack.yaml", "[NONE]").0, &["liveness"]);
    let (model, notes) = of("fullstack/compose.yaml", "[CMD, up]");
    lacks(&model, &["liveness", "readiness", "health_check"]);
    has(&model, &["# assumed: Docker's DNS"]);
    has(&notes, &["but not an unhealthy one"]);
}

#[test]
fn the_lowest_cpu_limit_counts() {
    for (keys, cores) in [
        ("cpu_quota: 50000", "0.5"),
        ("cpu_quota: 50000, cpu_period: 25000", "2"),
        ("cpus: 8, cpuset: '0-1,4'", "3"),
    ] {
        let (model, _) = imported(&[(
            "compose.yaml",
            &format!("services: {{web: {{image: a, {keys}}}}}"),
        )]);
        has(&model, &[&format!("cores: {cores} ")]);
    }
}

#[test]
fn containers_and_their_traces_are_one_service() {
    let web = "{image: a, environment: {OTEL_SERVICE_NAME: storefront}, scale: 2}";
    let text = format!("services: {{blue: {web}, green: {web}, db: {{image: postgres}}}}");
    let (model, _) = imported(&[("compose.yaml", &text), ("traces.json", &trace(""))]);
    has(&service(&model, "storefront"), &["instances: 4 "]);
    lacks(&model, &["  blue:", "  green:", "  db:"]);
    // Either may be the one that was traced.
    let text = "services: {users: {image: postgres}, orders: {image: postgres}}";
    let (model, _) = imported(&[("compose.yaml", text), ("traces.json", &trace(""))]);
    has(&model, &["  users:", "  orders:"]);
}

#[test]
fn a_rendered_file_has_only_active_services() {
    let services = "name: shop\nservices: {web: {image: a}, mail: {image: b, profiles: [full]}}\n";
    lacks(&imported(&[("-", services)]).0, &["  mail:"]);
    let rendered = format!("{services}networks: {{default: {{name: shop_default}}}}");
    has(&imported(&[("-", &rendered)]).0, &["  mail:"]);
}

#[test]
fn an_image_that_is_built_is_no_broker_by_its_name() {
    let text = "services: {etl: {image: etl-kafka, build: ., depends_on: [kafka]}, kafka: {image: my-kafka, build: k}}";
    let (model, _) = imported(&[("compose.yaml", text)]);
    has(&service(&model, "etl"), &["publish: kafka-messages"]);
}
