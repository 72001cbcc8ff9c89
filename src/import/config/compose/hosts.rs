//! The names, addresses and ports by which a Compose service is reached.

use super::{Service, environment};
use crate::document::Node;
use crate::files::{Files, Network};
use system::notation::Words;

/// The names that only one service can have.
pub(super) fn names(service: &Service) -> Vec<String> {
    let mut names = vec![service.name.clone()];
    for host in ["hostname", "container_name"] {
        names.extend(service.node.get(host).text().map(str::to_owned));
    }
    names
}

/// Its names and addresses in networks, which others may have, too.
pub(super) fn network_aliases(service: &Service) -> Vec<String> {
    let networks = service.node.get("networks").children();
    let names = networks.flat_map(|network| {
        network
            .get("aliases")
            .texts()
            .chain(network.get("ipv4_address").text())
    });
    names.map(str::to_owned).collect()
}

/// Further names: those in networks, addresses, sockets, and ports if the service is on the network of its machine.
pub(super) fn aliases(service: &Service, files: &Files) -> Vec<String> {
    let node = &service.node;
    let mut others = network_aliases(service);
    let mut settings = Vec::new();
    for (key, value, _) in environment(node, files) {
        settings.push((key, value));
    }
    let mut option = String::new();
    for key in ["entrypoint", "command"] {
        for argument in node.get(key).texts() {
            for word in argument.split_whitespace() {
                // `--port 80`, `--port=80`.
                let (name, value) = word.split_once('=').unwrap_or((&option, word));
                settings.push((name.to_owned(), value.to_owned()));
                option = word.to_owned();
            }
        }
    }
    let is_on_machine = is_on_machine(service);
    for (key, value) in settings {
        let (host, end) = value.rsplit_once([':', '/', '=']).unwrap_or(("", &value));
        if is_socket_file(end) && !key.contains(|c: char| c.is_ascii_digit()) {
            others.push(end.to_owned());
        } else if is_on_machine
            && end.parse::<u16>().is_ok()
            && (is_any(host) || host.is_empty() && is_own_port(&key))
        {
            others.push(format!(":{end}"));
        }
    }
    if is_on_machine && let Some(port) = default_port(node) {
        others.push(format!(":{port}"));
    }
    others
}

pub(super) fn is_socket_file(name: &str) -> bool {
    Words(".sock .socket").end(name)
}

pub(super) fn is_on_machine(service: &Service) -> bool {
    service.node.get("network_mode").text() == Some("host")
}

/// The network of a service, whose name in the model is `own`.
pub(super) fn network(service: &Service, own: &str, files: &Files) -> Network {
    if is_on_machine(service) {
        return Network::Host;
    }
    let mode = service.node.get("network_mode").str();
    let joined = (mode.strip_prefix("service:")).or(mode.strip_prefix("container:"));
    Network::Of(joined.map_or(own.to_owned(), |name| files.service_or_new(name)))
}

/// Whether a program that listens at this host does so for all: `http://*`.
fn is_any(host: &str) -> bool {
    let host = host.rsplit('/').next().unwrap_or_default();
    matches!(host, "*" | "+" | "0.0.0.0" | "[::]")
}

/// Whether a setting with this name has the port on which a program itself listens, and not that of another.
pub fn is_own_port(key: &str) -> bool {
    const OF_OTHERS: Words = Words(
        "db database datasource postgres pg pgbouncer mysql mariadb redis cache mongo kafka rabbitmq smtp mail \
         metrics",
    );
    const PORTS: Words = Words("port listen bind address addr name p");
    let key = key.to_ascii_lowercase();
    let words: Vec<&str> = key.split(|c: char| !c.is_ascii_alphanumeric()).collect();
    let is_port = words
        .last()
        .is_some_and(|last| PORTS.has(last) || last.ends_with("port"));
    is_port && !words.iter().any(|word| OF_OTHERS.has(word))
}

/// The port of a data store that is started without another one.
fn default_port(node: &Node) -> Option<u16> {
    const PORTS: [(&str, u16); 9] = [
        ("postgres", 5432),
        ("mysql", 3306),
        ("mariadb", 3306),
        ("mongo", 27017),
        ("redis", 6379),
        ("valkey", 6379),
        ("memcached", 11211),
        ("rabbitmq", 5672),
        ("nats", 4222),
    ];
    let image = node.get("image").text()?;
    let found = PORTS.iter().find(|(store, _)| image.contains(store));
    found.map(|(_, port)| *port)
}

/// The ports that are open to the outside: there, and in the container.
pub(super) fn published(node: &Node) -> Vec<(String, String)> {
    let mut ports = Vec::new();
    for port in node.get("ports").items() {
        let pair = match port.text() {
            // `127.0.0.1:8080:80/tcp`; a single port is that of the container.
            Some(text) => {
                let text = text.split('/').next().unwrap_or_default();
                let mut parts = text.rsplit(':');
                let inside = parts.next().unwrap_or_default();
                (parts.next().unwrap_or_default(), inside)
            }
            None => {
                let text = |key: &str| port.get(key).str();
                (text("published"), text("target"))
            }
        };
        ports.push((pair.0.to_owned(), pair.1.to_owned()));
    }
    ports
}

/// The names of the labels of a service, some with `=` and their values.
pub(super) fn labels(service: &Service) -> impl Iterator<Item = &str> {
    let both = [service.node.get("labels"), service.node.at("deploy.labels")];
    let keys = |labels| Node::entries(labels).iter().map(|(key, _)| &**key);
    both.into_iter()
        .flat_map(move |labels| keys(labels).chain(labels.texts()))
}

/// The service of Traefik that the labels of a container name: `traefik.http.services.NAME.loadbalancer.server.port`.
pub(super) fn traefik_service(service: &Service) -> Option<&str> {
    labels(service).find_map(|key| {
        key.strip_prefix("traefik.http.services.")?
            .split('.')
            .next()
    })
}
