//! Settings of Spring applications as teams keep them: profiles, shared files, properties that refer to others. The files
//! are invented.

use super::{has, layers, layers_of};
use crate::common::{imported, imported_bytes};

#[test]
fn only_active_profiles_count() {
    let compose = "
services:
  shop: {image: shop, environment: [SPRING_PROFILES_ACTIVE=docker]}
  db: {image: mongo}
  queue: {image: rabbitmq}
";
    let settings = "
spring.data.mongodb.host: localhost
---
spring.config.activate.on-profile: docker
spring.data.mongodb: {host: db, port: 27017}
---
spring.config.activate.on-profile: cloud
spring.rabbitmq.host: queue
";
    let files = [
        ("compose.yaml", compose),
        ("shop/application.yml", settings),
    ];
    let (model, notes) = imported(&files);
    has(&model, &["call: db.request"]);
    assert!(!model.contains("call: queue.request"), "{model}");
    assert!(
        notes.contains("for the profile `cloud`, which is not active"),
        "{notes}"
    );
}

#[test]
fn a_folder_of_settings_is_for_the_services_that_its_files_name() {
    let compose = "
services:
  gate: {image: gate, volumes: ['$PWD/config:/config']}
  stock: {image: stock, volumes: ['$PWD/config:/config']}
  login: {image: login, volumes: ['$PWD/config:/config']}
";
    let shared = "spring: {main: {banner-mode: off}}\napp: {login: login}\n";
    let gate = "spring.cloud.gateway.routes: [{id: a, uri: 'http://stock'}, {id: b, uri: 'http://${app.login}'}]\n";
    let files = [
        ("compose.yaml", compose),
        ("config/application.yml", shared),
        ("config/gate.yml", gate),
    ];
    let (model, _) = imported(&files);
    has(
        &model,
        &[
            "steps: [{call: stock.request}]",
            "steps: [{call: login.request}]",
        ],
    );
    assert!(
        !model.contains("  config:") && !model.contains("app-login"),
        "{model}"
    );
}

#[test]
fn old_names_of_settings_are_known() {
    let settings = "
resilience4j:
  retry: {instances: {stock: {maxRetryAttempts: 6}}}
  circuitbreaker: {backends: {stock: {ringBufferSizeInClosedState: 20, ringBufferSizeInHalfOpenState: 4}}}
  thread-pool-bulkhead: {instances: {stock: {maxThreadPoolSize: 7, queueCapacity: 9}}}
";
    let (model, _) = imported(&[("application.yml", settings)]);
    has(
        &model,
        &[
            "retry: {preset: resilience4j, attempts: 6",
            "window: {count: 20}, minimum_calls: 20, half_open_calls: 4",
            "bulkhead: {max_concurrent: 7, queue: 9}",
        ],
    );
}

#[test]
fn a_server_of_settings_has_a_file_for_each_service() {
    let compose = "services: {config: {build: config}, stock: {image: stock}, db: {image: mongo}}";
    let stock = "spring: {data: {mongodb: {host: db}}}";
    let path = "config/src/main/resources/shared/stock.yml";
    let (model, _) = imported(&[("compose.yaml", compose), (path, stock)]);
    let before = model.split("  stock:").next().unwrap_or_default();
    assert!(!before.contains("call: db"), "{model}");
    has(&model, &["call: db.request"]);
}

#[test]
fn an_application_without_calls_is_a_service() {
    let (model, _) = imported(&[(
        "shop/application.yml",
        "spring: {jpa: {open-in-view: false}}",
    )]);
    has(&model, &["target: shop.request"]);
}

#[test]
fn properties_are_read_as_spring_reads_them() {
    const KEY: &str = "resilience4j.retry.instances.stock.max-attempts";
    for text in [
        format!("{KEY}=5\n#---\nspring.config.activate.on-profile=test\n{KEY}=1\n"),
        format!(
            "{KEY}=1\nspring.profiles.active=eu\n#---\nspring.config.activate.on-profile=eu & !test\n{KEY}=5\n"
        ),
        format!("{KEY}=\\\n   5\n"),
        format!("{KEY} : \\u0035\n"),
        format!(
            "{KEY}=${{TRIES:${{app.tries:1}}}}\napp.tries=5\napp.loop=${{app.loop}}${{app.other}}\napp.other=${{app.loop}}\n"
        ),
    ] {
        assert_eq!(
            layers("application.properties", &text),
            ["retry: {preset: resilience4j, attempts: 5}"],
            "{text}"
        );
    }
    let text = ["# Größe\n".as_bytes(), KEY.as_bytes(), b"=5\n"].concat();
    has(
        &imported_bytes("application.properties", &text),
        &["attempts: 5"],
    );
    let routes = "spring.cloud.gateway.routes[0].uri=http://stock\nspring.cloud.gateway.routes[0].filters[0]=Retry=4\n";
    assert!(layers("gate.properties", routes)[0].starts_with("retry: {attempts: 5"));
}

#[test]
fn a_container_sets_profiles_and_values_over_the_files() {
    let compose = "services:
  shop: {build: shop, command: --spring.profiles.active=prod, environment: {WAIT: 70ms, RESILIENCE4J_BULKHEAD_INSTANCES_STOCK_MAXCONCURRENTCALLS: 3}}
  stock: {image: stock}";
    let base = "spring.application.name: shop\nresilience4j:\n  retry.instances.stock: {maxAttempts: 2, waitDuration: '${WAIT:1s}'}\n  \
                bulkhead.instances.stock.max-concurrent-calls: 9";
    let (model, _) = imported(&[
        ("compose.yaml", compose),
        (
            "shop/application-prod.yml",
            "resilience4j.retry.instances.stock.max-attempts: 4",
        ),
        (
            "shop/application-staging.yml",
            "resilience4j.retry.instances.stock.max-attempts: 7",
        ),
        ("shop/application.yml", base),
    ]);
    assert_eq!(
        layers_of(&model),
        [
            "retry: {preset: resilience4j, attempts: 4, backoff: 70ms}",
            "bulkhead: {max_concurrent: 3}"
        ]
    );
}
