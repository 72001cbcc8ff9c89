//! Eureka's settings come from the files of three parties, and go back into them.

use super::{applied, export};
use crate::common::{has, imported, lacks};
use serde_json::{Value, json};
use stormglass_import::eureka_change;

const COMPOSE: &str = "\
services:
  registry: {build: ./registry}
  web: {build: ./web, ports: ['80:80'], environment: {API_URL: 'http://api'}}
  api:
    build: ./api
    deploy: {replicas: 3}
    environment: {EUREKA_CLIENT_SERVICEURL_DEFAULTZONE: 'http://registry:8761/eureka/', EUREKA_INSTANCE_LEASERENEWALINTERVALINSECONDS: 4}
";
const REGISTRY: &str = "\
spring.application.name: registry
eureka:
  client: {register-with-eureka: false, fetch-registry: false}
  server:
    eviction-interval-timer-in-ms: 5000
    use-read-only-response-cache: false
";
const WEB: &str = "\
spring:
  application:
    name: web
eureka:
  client:
    registryFetchIntervalSeconds: 6
";
const FILES: [(&str, &str); 4] = [
    ("registry/application.yml", REGISTRY),
    ("web/application.yml", WEB),
    (
        "api/application.properties",
        "spring.application.name=api\neureka.instance.lease-expiration-duration-in-seconds=15\n",
    ),
    ("compose.yaml", COMPOSE),
];

fn value(model: &str, path: &str) -> Value {
    let loaded = model::read(model, "model.yaml", &(), &[]).unwrap();
    loaded.sources.json(path).unwrap_or_default()
}

#[test]
fn a_service_gets_the_settings_of_its_server_and_its_callers() {
    let (model, notes) = imported(&FILES);
    let expected = json!({
        "preset": "eureka", "registry": "registry", "lease_renewal_interval": "4s", "lease_expiration_duration": "15s",
        "registry_fetch_interval": "6s", "eviction_interval": "5s", "response_cache_update_interval": "0s",
    });
    assert_eq!(value(&model, "services.api.discovery"), expected);
    assert_eq!(value(&model, "services.api.balancer"), "round_robin");
    assert_eq!(
        value(&model, "services.web.discovery.workloads_bypass"),
        true
    );
    assert_eq!(value(&model, "services.registry.discovery"), Value::Null);
    lacks(&(model + &notes), &["Docker's DNS", "not in the model"]);
}

#[test]
fn a_server_without_settings_is_a_doubt() {
    has(
        &imported(&FILES[1..]).0,
        &["no file has the settings of its server"],
    );
}

#[test]
fn a_change_goes_into_the_file_that_has_the_setting() {
    for (services, set, file, line) in [
        (
            "api web",
            "eviction_interval=2s",
            0,
            "eviction-interval-timer-in-ms: 2000",
        ),
        (
            "api web",
            "enable_self_preservation=false",
            0,
            "enable-self-preservation: false",
        ),
        (
            "api",
            "registry_fetch_interval=3s",
            1,
            "registryFetchIntervalSeconds: 3",
        ),
        ("api", "loadbalancer_cache_ttl=2s", 1, "ttl: 2s"),
        (
            "api",
            "lease_expiration_duration=12s",
            2,
            "duration-in-seconds=12",
        ),
    ] {
        let sets = services
            .split(' ')
            .map(|name| format!("services.{name}.discovery.{set};"));
        let exported = export(&FILES, &String::from_iter(sets));
        assert_eq!(exported.by_hand, [], "{set}");
        has(&applied(FILES[file], &exported.diff), &[line]);
    }
}

#[test]
fn advice_without_files_has_the_properties() {
    let after = json!({"preset": "eureka", "loadbalancer_cache_ttl": "0s", "eviction_interval": "5s", "lease_renewal_interval": "1500ms"});
    let change = eureka_change(&[("api", json!({"preset": "eureka"}), after)]).unwrap();
    let properties = Vec::from_iter(change.yaml.lines().filter(|line| !line.starts_with('#')));
    assert_eq!(
        properties,
        [
            "spring.cloud.loadbalancer.cache.enabled: false",
            "eureka.server.eviction-interval-timer-in-ms: 5000"
        ]
    );
    assert_eq!(
        change.by_hand[0].about,
        "discovery.lease_renewal_interval=1500ms"
    );
}
