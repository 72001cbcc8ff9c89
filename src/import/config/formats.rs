//! The formats of settings of callers and proxies, and how each is recognised.

use super::document::unread::harmless;
use super::document::{Node, ParseError};
use super::files::Format;
use super::{dotnet, envoy, grpc, haproxy, kafka, nginx, servers, spring};
use system::notation::Words;

const fn of_spring(name: &'static str) -> Format {
    Format {
        has_profiles: true,
        ..Format::caller(name, spring::add).dismissing(harmless::SPRING)
    }
}

static ENVOY: Format =
    Format::proxy("Envoy", envoy::add, envoy::describe).dismissing(harmless::ENVOY);
static HAPROXY: Format = Format::proxy("HAProxy", haproxy::add, haproxy::describe);
static NGINX: Format = Format::proxy("nginx", nginx::add, nginx::describe);
static GRPC: Format = Format::caller("gRPC's service config", grpc::add);
static RESILIENCE4J: Format = of_spring("Resilience4j");
static SPRING: Format = of_spring("Spring");
pub(super) static DOTNET: Format = Format::caller(".NET", dotnet::add).dismissing(harmless::DOTNET);

/// The content of a text that is neither YAML nor JSON, if its format is known.
pub(super) fn of_lines(text: &str) -> Option<(Node, &'static Format)> {
    // Manifests and Compose files may have such text inside.
    const OTHERS: [&str; 5] = [
        "apiVersion:",
        "- apiVersion:",
        "kind:",
        "services:",
        "configs:",
    ];
    if text
        .lines()
        .any(|line| OTHERS.iter().any(|start| line.starts_with(start)))
    {
        return None;
    }
    let has = |wanted: fn(&str) -> bool| text.lines().map(str::trim).any(wanted);
    if has(haproxy::begins_section)
        && has(|line| {
            matches!(
                line.split_whitespace().next(),
                Some("server" | "server-template" | "bind")
            )
        })
        && !has(|line| line.ends_with('{'))
    {
        return Some((haproxy::parse(text), &HAPROXY));
    }
    if has(nginx::is_typical) {
        return Some((nginx::parse(text), &NGINX));
    }
    let keys = text.lines().filter_map(|line| {
        let (key, _) = line.split_once('=').or(line.split_once(" : "))?;
        // With a colon before it, the sign is in a value of YAML.
        (!key.contains(':')).then_some(key.trim())
    });
    if format_of_keys(&Vec::from_iter(keys)).is_some() {
        return of_properties("", text).ok()?;
    }
    servers::parse(text)
}

/// The content of a properties file, if its keys or its name show its format.
pub(super) fn of_properties(
    name: &str,
    text: &str,
) -> Result<Option<(Node, &'static Format)>, ParseError> {
    let documents = spring::properties(text)?;
    let flat = kafka::flat(&documents);
    let keys = Vec::from_iter(flat.entries().iter().map(|(key, _)| &**key));
    let by_name = kafka::part_by_name(name).map(|_| &kafka::FORMAT);
    Ok(format_of_keys(&keys).or(by_name).map(|format| {
        let is_of_kafka = std::ptr::eq(format, &kafka::FORMAT);
        (if is_of_kafka { flat } else { documents }, format)
    }))
}

fn format_of_keys(keys: &[&str]) -> Option<&'static Format> {
    const OF_SPRING: Words = Words(
        "spring. eureka. feign. server.tomcat. server.jetty. server.undertow. hystrix. ribbon. zuul. dubbo.",
    );
    if keys.iter().any(|key| key.starts_with("resilience4j.")) {
        Some(&RESILIENCE4J)
    } else if keys.iter().any(|key| OF_SPRING.begin(key)) {
        Some(&SPRING)
    } else if keys.iter().any(|key| kafka::is_typical(key)) {
        Some(&kafka::FORMAT)
    } else {
        None
    }
}

/// The settings in a document of YAML or JSON, if their format is known.
pub(super) fn of_document(document: &Node) -> Option<(Node, &'static Format)> {
    let has = |keys: &[&str]| keys.iter().any(|key| document.get(key).exists());
    if has(&["static_resources", "staticResources"]) {
        return Some((envoy::in_snake_case(document), &ENVOY));
    }
    if envoy::dump::recognises(document) {
        let configuration = envoy::dump::as_static(&envoy::in_snake_case(document));
        return Some((configuration, &ENVOY));
    }
    if has(&["methodConfig", "loadBalancingConfig", "loadBalancingPolicy"]) {
        return Some((document.clone(), &GRPC));
    }
    for (key, format) in [("resilience4j", &RESILIENCE4J), ("spring", &SPRING)] {
        let keys = document.entries().iter();
        let mut keys = keys.map(|(key, _)| key.split('.').next());
        if keys.any(|known| known == Some(key)) {
            return Some((spring::nested(document), format));
        }
    }
    // An old Compose file may have a container with such a name.
    let is_section = |(key, value): &(String, Node)| {
        let is_container = value
            .entries()
            .iter()
            .any(|(key, _)| key == "image" || key == "build");
        !is_container
            && Words("eureka feign hystrix ribbon zuul dubbo")
                .has(key.split('.').next().unwrap_or_default())
    };
    if document.entries().iter().any(is_section) {
        return Some((spring::nested(document), &SPRING));
    }
    let server = spring::nested(document.get("server"));
    let has_springs_name =
        Words("application. application-").begin(super::files::file_name(document.file()));
    if has_springs_name && !server.get("port").peek().is_empty()
        || ["tomcat", "jetty", "undertow"]
            .iter()
            .any(|key| server.get(key).exists())
    {
        return Some((spring::nested(document), &SPRING));
    }
    let is_compose = !document.get("services").entries().is_empty();
    if !is_compose && dotnet::recognises(document) {
        return Some((document.clone(), &DOTNET));
    }
    None
}
