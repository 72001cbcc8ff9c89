//! The services behind host names and addresses.

use super::{Files, file_name, is_socket};
use sorted::SortedMap;
use std::net::Ipv4Addr;
use std::ops::Deref;
use system::notation::units::letters;
use system::notation::{Words, names};

/// By host name, `:port` of this machine, or name of a socket: the service.
#[derive(Default)]
pub(crate) struct Hosts {
    services: SortedMap<String, String>,
    /// By `spelling`: the first host name that has it.
    spellings: SortedMap<String, String>,
}

impl Deref for Hosts {
    type Target = SortedMap<String, String>;

    fn deref(&self) -> &Self::Target {
        &self.services
    }
}

impl Hosts {
    pub(crate) fn insert(&mut self, host: String, service: String) {
        let first = self
            .spellings
            .entry(spelling(&host))
            .or_insert(host.clone());
        if host < *first {
            first.clone_from(&host);
        }
        self.services.insert(host, service);
    }

    /// The host that a name in code refers to: `inventoryService` is `inventory-service`, or `inventory`.
    pub(crate) fn spelled_like(&self, name: &str) -> Option<&String> {
        self.spellings.get(&spelling(name))
    }
}

fn spelling(name: &str) -> String {
    letters(name).trim_end_matches("service").to_owned()
}

/// The port in an address of the same machine.
pub(crate) fn local_port(address: &str) -> Option<&str> {
    (address.strip_prefix("localhost:")).or(address.strip_prefix("127.0.0.1:"))
}

/// Whether an address stays within the network of the container or the machine that uses it.
pub(crate) fn is_loopback(address: &str) -> bool {
    let is_host = |host: &str| {
        Words("localhost 0.0.0.0 [::1] ::1").has(host)
            || host.parse().is_ok_and(|ip: Ipv4Addr| ip.is_loopback())
    };
    is_host(address) || (address.rsplit_once(':')).is_some_and(|(host, _)| is_host(host))
}

impl Files {
    /// The service that a name in code refers to.
    pub(crate) fn similar(&self, name: &str) -> Option<String> {
        self.hosts.get(self.hosts.spelled_like(name)?).cloned()
    }

    /// The number of containers that the host of an address stands for, if it is one of Compose.
    pub(crate) fn containers_at(&self, address: &str) -> Option<u32> {
        self.dns.get(address.split(':').next()?).copied()
    }

    /// The service behind a host name, with or without port and domain, or behind a socket.
    pub(crate) fn service(&self, address: &str) -> Option<&str> {
        if let Some(port) = address.strip_prefix("host.docker.internal:")
            && let Some(service) = self.published.get(port)
        {
            return Some(service);
        }
        let mut keys = Self::keys_of(address).into_iter();
        keys.find_map(|key| self.hosts.get(&*key))
            .map(|name| &**name)
    }

    /// The service behind a host name, or a new one with that name.
    pub(crate) fn service_or_new(&self, host: &str) -> String {
        let known = self.service(host);
        known.map_or_else(|| names::service(host), str::to_owned)
    }

    /// The service at an address that is used in a namespace, whose own services come first.
    pub(crate) fn service_in(&self, namespace: Option<&str>, address: &str) -> Option<&str> {
        let host = address.split(':').next().unwrap_or_default();
        let own = namespace.and_then(|namespace| self.hosts.get(&format!("{host}.{namespace}")));
        own.map(|name| &**name).or_else(|| self.service(address))
    }

    /// The service that another one reaches at an address. `api.example.com` is not the container `api`, and neither is
    /// `api` of another namespace.
    pub(crate) fn called_by(&self, from: &str, address: &str) -> Option<&str> {
        const DOMAINS: [&str; 8] = ["com", "org", "net", "io", "co", "ai", "app", "cloud"];
        const INSIDE: [&str; 6] = ["global", "local", "localhost", "internal", "consul", "svc"];
        let own = self.described.get(from).and_then(Option::as_deref);
        let service = self.service_in(own, address)?;
        let keys = Self::keys_of(address);
        let is_exact = (keys.iter()).any(|key| key.contains('.') && self.hosts.contains_key(key));
        let Some(namespace) = self.described.get(service).filter(|_| !is_exact) else {
            return Some(service);
        };
        let labels: Vec<&str> = keys[0].split('.').collect();
        let is_another = match *labels {
            [_] | ["host", "docker", "internal"] => false,
            [_, named, "svc", ..] => namespace.is_some() && namespace.as_deref() != Some(named),
            [_, last] => DOMAINS.contains(&last),
            _ => !labels.iter().any(|label| INSIDE.contains(label)),
        };
        (!is_another).then_some(service)
    }

    /// Whether a host is that of a container that is no part of the system.
    pub(crate) fn is_left_out(&self, host: &str) -> bool {
        self.left_out
            .contains(host.split('.').next().unwrap_or_default())
    }

    /// The names under which the service at an address may be known, the most likely first.
    pub(crate) fn keys_of(address: &str) -> Vec<String> {
        const LOCAL: Words = Words("localhost 127.0.0.1 0.0.0.0 [::1] host.docker.internal");
        if is_socket(address) {
            // For a socket, the name of the file.
            let file = file_name(address.trim_end_matches(':'));
            let stem = file.split('.').next().unwrap_or_default();
            return vec![
                file.to_owned(),
                stem.to_owned(),
                stem.replace(['-', '_'], ""),
            ];
        }
        let (host, port) = address.rsplit_once(':').unwrap_or((address, ""));
        if LOCAL.has(host) {
            return vec![format!(":{port}")];
        }
        let lower = host.to_ascii_lowercase();
        let labels: Vec<&str> = lower.split('.').collect();
        // One pod of a StatefulSet, or the tasks of a swarm's service: `db-0.db.shop.svc`, `tasks.db`.
        let is_part = matches!(*labels, ["tasks", _] | [_, _, _, "svc", ..])
            || matches!(*labels, [pod, _] if pod.trim_end_matches(|c: char| c.is_ascii_digit()).ends_with('-'));
        let mut keys = vec![host.to_owned(), lower.clone()];
        for start in 0..=usize::from(is_part) {
            if let [name, namespace, "svc", ..] = labels[start..] {
                keys.push(format!("{name}.{namespace}"));
            }
            keys.push(labels[start].to_owned());
        }
        keys
    }

    /// The name of the service behind a proxy: the name that other files use, otherwise what the servers' names
    /// have in common (`stock` of `stock-1:80` and `stock-2:80`), otherwise the proxy's own name for them.
    pub(crate) fn of_servers(&self, addresses: &[&str], group: &str) -> String {
        let mut common: Option<&str> = None;
        for address in addresses {
            // For a socket, the name of the file.
            let name = if is_socket(address) {
                file_name(address)
            } else {
                address
            };
            let host = name.split([':', '.']).next().unwrap_or_default();
            let published = || {
                self.published
                    .get(local_port(address)?)
                    .map(|service| &**service)
            };
            if let Some(service) = self.service(address).or_else(published) {
                return service.to_owned();
            }
            let stem = host.trim_end_matches(|c: char| c.is_ascii_digit());
            let stem = stem.trim_end_matches(['-', '_']);
            let is_name = stem.len() > 1 && !stem.contains(|c: char| c.is_ascii_digit());
            if !is_name || host == "localhost" || common.is_some_and(|common| common != stem) {
                return names::service(group);
            }
            common = Some(stem);
        }
        names::service(common.unwrap_or(group))
    }
}
