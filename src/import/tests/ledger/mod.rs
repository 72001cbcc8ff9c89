//! Every file, document, key and value ends as used, harmless or a doubt.

mod generated;

use crate::common::{has, lacks};
use serde_json::Value;
use stormglass_import::{Options, Source, Unreadable, import};

const WEB: &str = "{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 3, template: {spec: {containers: [{name: web}]}}}}";
const BILLING: &str =
    "spring.application.name: billing\nspring.datasource.url: jdbc:postgresql://db:5432/billing\n";

/// The model of a folder.
struct Folder(model::Loaded);

impl Folder {
    fn import(files: &[(&str, &str)]) -> Result<Self, Unreadable> {
        let mut contents = Vec::from_iter(files.iter().map(|(_, text)| text.as_bytes()));
        let sources = files
            .iter()
            .zip(&mut contents)
            .map(|((name, _), content)| Source {
                name: (*name).into(),
                content,
                found: true,
            });
        let options = Options {
            name: "test".into(),
            rate: Some(1.0),
            ..Options::default()
        };
        let text = import(sources.collect(), &options).imported?.model;
        Ok(Self(model::read(&text, "imported.yaml", &(), &[]).unwrap()))
    }

    fn new(files: &[(&str, &str)]) -> Self {
        Self::import(files).unwrap()
    }

    fn value(&self, path: &str) -> String {
        self.0.sources.value(path).expect(path)
    }

    /// Without the open questions, which every model of configuration has.
    fn doubts(&self) -> Vec<String> {
        let all = self
            .0
            .sources
            .json("doubts")
            .unwrap_or(Value::Array(Vec::new()));
        let mut all: Vec<String> = serde_json::from_value(all).unwrap();
        all.retain(|doubt| !doubt.starts_with(model::OPEN_QUESTION));
        all
    }

    /// The files and lines that the doubts are about.
    fn places(&self) -> Vec<String> {
        self.doubts()
            .iter()
            .map(|doubt| doubt.split_once(": ").unwrap().0.to_owned())
            .collect()
    }
}

#[test]
fn credentials_descriptions_and_the_files_of_tools_are_no_doubts() {
    let folder = Folder::new(&[
        (
            "k8s.yaml",
            &WEB.replacen(
                "name: web",
                "name: web, annotations: {description: Shop, team: red}",
                1,
            ),
        ),
        (
            "web/appsettings.json",
            r#"{"DetailedErrors": true, "Broker": {"UserName": "a", "Password": "b"}}"#,
        ),
        ("web/package.json", r#"{"dependencies": {"retry": "1.0"}}"#),
        ("api.yaml", "openapi: 3.0.0\nparameters: {limit: {}}"),
    ]);
    assert_eq!(folder.doubts(), [""; 0]);
}

#[test]
fn failure_handling_comes_first_and_is_named_within_its_section() {
    let text = format!(
        "{BILLING}spring.cache.type: redis\nspring.data.redis: {{password: hunter2, timeout: 2s}}"
    );
    let folder = Folder::new(&[("application.yml", &text)]);
    assert_eq!(folder.places(), ["application.yml:4", "application.yml:3"]);
    has(&folder.doubts()[0], &["redis.timeout`"]);
    lacks(&folder.doubts().concat(), &["password", "hunter2"]);
}

#[test]
fn the_values_of_a_chart_are_not_the_file_that_they_quote() {
    let values = "config: |\n  server {\n    location / {\n      proxy_pass http://{{ .Values.api }};\n    }\n  }\n";
    let error = Folder::import(&[("chart/values.yaml", values)])
        .err()
        .unwrap();
    has(&error.message, &["`helm template"]);
}

#[test]
fn an_unknown_wait_for_a_pool_is_assumed() {
    const WAIT: &str = "services.billing.pools.db.max_wait";
    for value in ["${DB_TIMEOUT}", "3,000", "abc"] {
        let text = format!("{BILLING}spring.datasource.hikari.connection-timeout: {value}");
        let folder = Folder::new(&[("application.yml", &text)]);
        assert_eq!(folder.value(WAIT), "30s");
        assert!(
            folder
                .0
                .sources
                .assumptions()
                .iter()
                .any(|assumed| assumed.paths == [WAIT])
        );
        assert_eq!(folder.places(), ["application.yml:3"]);
    }
}

#[test]
fn a_value_that_cannot_be_parsed_is_a_doubt() {
    let limited = |limit| WEB.replace("[{", &format!("[{{resources: {{limits: {{{limit}}}}}, "));
    for (name, text, key) in [
        ("k8s.yaml", &*limited("cpu: '0,5'"), "`cpu`"),
        ("k8s.yaml", &limited("memory: 512MB"), "`memory`"),
        (
            "compose.yaml",
            "services: {web: {image: a, cpus: '${CPUS}'}}",
            "`cpus`",
        ),
        (
            "application.yml",
            "resilience4j.circuitbreaker.instances.stock.failureRateThreshold: 20%",
            "`failureRateThreshold`",
        ),
        (
            "consumer.properties",
            "max.poll.interval.ms=120,000",
            "`max.poll.interval.ms`",
        ),
    ] {
        has(
            &Folder::new(&[(name, text)]).doubts().concat(),
            &[&format!("{name}:1"), key],
        );
    }
}

#[test]
fn what_maven_fills_in_is_an_unknown_value() {
    for (name, sign) in [
        ("billing/application.yml", ": "),
        ("billing/application.properties", "="),
    ] {
        let text = "spring.application.name=@project.artifactId@\nserver.tomcat.threads.max=50\nserver.tomcat.accept-count=@backlog@";
        let folder = Folder::new(&[(name, &text.replace('=', sign))]);
        assert_eq!(folder.value("services.billing.workers"), "50");
        assert_eq!(folder.places(), [format!("{name}:3")]);
    }
}

#[test]
fn plain_properties_are_those_of_spring() {
    let folder = Folder::new(&[("application.properties", "spring.application.name=billing")]);
    has(folder.0.sources.text(), &["application.properties: Spring"]);
}

#[test]
fn spring_reads_yaml_1_1() {
    let model = |number, flag| {
        let retry = format!(
            "resilience4j.retry.instances.db: {{waitDuration: 100ms, enableExponentialBackoff: {flag}}}"
        );
        let text =
            format!("{BILLING}spring.datasource.hikari.connection-timeout: {number}\n{retry}");
        Folder::new(&[("application.yml", &text)]).0.model
    };
    assert!(model("3_000", "yes") == model("3000", "true"));
    assert!(model("3_000", "Off") == model("3000", "false"));
    assert!(model("3000", "on") != model("3000", "no"));
}

#[test]
fn a_sidecar_does_not_raise_the_request_above_the_limit() {
    let containers = "[{name: logs, resources: {requests: {memory: 100Mi}}}, {resources: {requests: {memory: 200Mi}, limits: {memory: 256Mi}}, ";
    let folder = Folder::new(&[("k8s.yaml", &WEB.replace("[{", containers))]);
    assert_eq!(folder.value("services.web.requests.memory"), "256MiB");
    assert_eq!(folder.value("services.web.memory.limit"), "256MiB");
}

#[test]
fn what_is_left_out_of_a_folder_is_a_doubt_and_stops_nothing() {
    for (name, text, key) in [
        (
            "policy.yaml",
            "{apiVersion: a.io/v1, kind: BackendTrafficPolicy, spec: {retry: {numRetries: 4}}}",
            "`BackendTrafficPolicy`, `numRetries`",
        ),
        (
            "map.yaml",
            "apiVersion: v1\nkind: ConfigMap\ndata:\n  app.toml: |\n    read_timeout = 3\n",
            "`read_timeout`",
        ),
        (
            "map.yaml",
            "{apiVersion: v1, kind: ConfigMap, data: {MAX_RETRIES: '3'}}",
            "`MAX_RETRIES`",
        ),
        ("web/application.yml", "spring: [", ""),
        (
            "web/application-dev.yml",
            "spring.data.redis.timeout: 2s",
            "redis.timeout`",
        ),
        (
            "web/application.yml",
            "feign.client.config.default.readTimeout: 900",
            "`timeout`",
        ),
        (
            "web/application.yml",
            "spring.datasource.hikari.maximum-pool-size: 4",
            "`pools`",
        ),
        ("web/app.env", "HTTP_TIMEOUT=3", "`HTTP_TIMEOUT`"),
        ("web/own.yaml", "grpc:\n  dialTimeout: 3s", "`dialTimeout`"),
        (
            "chart/templates/route.yaml",
            "timeout: {{ .Values.timeout }}",
            "`timeout`",
        ),
        (
            "grpc.json",
            r#"{"methodConfig": [{"name": [{"service": "web"}], "retryPolicy": {"maxAttempts": 0}}]}"#,
            "`attempts`",
        ),
    ] {
        let folder = Folder::new(&[("k8s.yaml", WEB), (name, text)]);
        assert_eq!(folder.value("services.web.instances"), "3");
        has(&folder.doubts().concat(), &[name, key]);
    }
}

#[test]
fn a_count_of_zero_is_a_doubt_and_not_one() {
    let retry = "resilience4j.retry.instances.web.maxAttempts: 0";
    let folder = Folder::new(&[("k8s.yaml", WEB), ("web/application.yml", retry)]);
    has(&folder.doubts().concat(), &["`0`", "maxAttempts"]);
}
