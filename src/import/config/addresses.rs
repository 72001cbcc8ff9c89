//! The addresses of other services in settings: variables, arguments, files.

use super::files::Files;
use super::roles;
use super::tree::Node;
use crate::settings::{CallSettings, Slot};
use crate::system::{Sourced, System};

impl Files {
    /// Records that a service gets the address of another one, in a setting with this name.
    pub(super) fn add_calls_in(
        &self,
        from: &str,
        key: &str,
        value: &str,
        node: &Node,
        system: &mut System,
    ) {
        // These name queues, not services that are called.
        const MESSAGES: [&str; 4] = ["QUEUE", "TOPIC", "CHANNELNAME", "EXCHANGE"];

        if is_own_address(key) {
            return;
        }
        let value = &*with_port(value);
        let names_one = names_address(key);
        if value.trim().is_empty() {
            if names_one {
                system.note_at(node, empty_address(key));
            }
            return;
        }
        if has_word(key, &MESSAGES) && !value.contains("://") {
            let text =
                "names a queue or a channel: import traces to find its producers and consumers";
            system.note_at(node, text);
        }
        let mut called = None;
        // The comments of a file name licences.
        let is_comment = |line: &&str| line.trim_start().starts_with(['#', ';']);
        let lines = value.lines().filter(|line| !is_comment(line));
        for (address, is_url) in lines.flat_map(addresses) {
            let host = address.split(':').next().unwrap_or_default();
            let port = address
                .rsplit_once(':')
                .map(|(_, port)| port.parse::<u16>().is_ok());
            let sure = names_one || is_url || port.is_some();
            if !sure || roles::is_monitoring(host, None) {
                continue;
            }
            if let Some(to) = self.service(address) {
                if !roles::is_called_at_startup(to) {
                    system.add_call(from, to, node.origin());
                    called = Some(to.to_owned());
                }
            } else if is_url && is_outside(host) {
                // `db.shop.svc.cluster.local` is in the cluster.
                let inside = host.split_once('.').filter(|(_, domain)| {
                    domain.ends_with(".svc") || domain.ends_with(".svc.cluster.local")
                });
                let name = crate::names::service(inside.map_or(host, |(short, _)| short));
                let service = system.service(&name);
                let taken = match inside {
                    Some(_) => "a service of the cluster",
                    None => {
                        service.set("external", "true", node.origin());
                        "a third-party service"
                    }
                };
                system.add_call(from, &name, node.origin());
                let text = format!("no file describes `{host}`: it is treated as {taken}");
                system.note_at(node, text);
                called = Some(name);
            } else if port == Some(true) && names_one && is_outside(host) {
                let text = format!("names `{host}`, which no file describes: the call is left out");
                system.note_at(node, text);
            }
        }
        // Each instance has a pool of connections; calls wait for a free one.
        if let (Some(to), Some(most)) = (called, pool_size(value)) {
            let text = format!("bulkhead: {{max_concurrent: {most}, queue: 10000}}");
            let note = format!(
                "a connection pool limits concurrent calls to {to}: {most} from each instance"
            );
            system.note_at(node, note);
            let mut settings = CallSettings::between(from, &to);
            settings.add(Slot::Bulkhead, text, node.origin());
            system.settings.push(settings);
        }
    }

    /// Reads the number of users of a load generator, and the service that they call, from its variables.
    pub(super) fn users(&self, variables: &[(String, String, &Node)], system: &mut System) {
        const USERS: [&str; 5] = ["USERS", "LOCUST_USERS", "VUS", "K6_VUS", "NUM_USERS"];
        let named = variables.iter().find(|(key, _, _)| USERS.contains(&&**key));
        let Some((_, users, node)) = named else {
            return;
        };
        let Some(users) = users.trim().parse().ok().filter(|users| *users > 0) else {
            return;
        };
        for (_, value, _) in variables {
            for (address, _) in addresses(value) {
                if let Some(to) = self.service(address) {
                    let users = Sourced::new(users, node.origin());
                    system.users.push((to.to_owned(), users));
                    return;
                }
            }
        }
    }
}

/// Whether a setting with this name has an address of the service itself, or only a name.
pub(super) fn is_own_address(key: &str) -> bool {
    const OTHERS: [&str; 10] = [
        "ORIGIN",
        "ORIGINS",
        "CORS",
        "ISSUER",
        "AUDIENCE",
        "REDIRECT",
        "CALLBACK",
        "LISTEN",
        "BIND",
        "ADVERTISED",
    ];
    has_word(key, &OTHERS)
}

/// Whether a setting with this name has the address of a service.
pub(super) fn names_address(key: &str) -> bool {
    const WORDS: [&str; 11] = [
        "HOST", "HOSTS", "ADDR", "ADDRESS", "URL", "URI", "ENDPOINT", "SERVICE", "SERVER",
        "BROKERS", "SERVERS",
    ];
    has_word(key, &WORDS)
}

/// Whether a part of a setting's name ends with one of these words.
fn has_word(key: &str, words: &[&str]) -> bool {
    let key = key.to_ascii_uppercase();
    let mut parts = key.split(|c: char| !c.is_ascii_alphanumeric());
    parts.any(|part| words.iter().any(|word| part.ends_with(word)))
}

pub(super) fn empty_address(key: &str) -> String {
    format!("`{key}` is empty: its address is not in these files")
}

/// The largest number of connections in a connection string.
fn pool_size(value: &str) -> Option<u32> {
    const KEYS: [&str; 5] = [
        "maximum pool size=",
        "max pool size=",
        "maxpoolsize=",
        "connection_limit=",
        "pool_max_conns=",
    ];
    let lower = value.to_ascii_lowercase();
    let rest = KEYS.iter().find_map(|key| lower.split_once(key))?.1;
    let digits = rest.split(|c: char| !c.is_ascii_digit()).next()?;
    digits.parse().ok().filter(|most| *most > 0)
}

/// Whether a host that no file describes may be a third party's service.
fn is_outside(host: &str) -> bool {
    let named = host.contains(|c: char| c.is_ascii_alphabetic());
    named && host != "localhost" && !host.contains(['$', '<', '{']) && host.len() > 2
}

/// The hosts in a setting, with their ports if there are any, and whether a scheme marks them as hosts.
pub(super) fn addresses(value: &str) -> Vec<(&str, bool)> {
    let parts =
        value.split(|c: char| c.is_whitespace() || matches!(c, ',' | ';' | '"' | '\'' | '|'));
    let mut addresses = Vec::new();
    for part in parts {
        match part.split_once("://") {
            Some(("file" | "unix" | "s3" | "gs" | "abfs" | "arn", _)) => {}
            Some((_, rest)) => addresses.extend(host(rest).map(|host| (host, true))),
            None => addresses.extend(part.split('=').filter_map(host).map(|host| (host, false))),
        }
    }
    addresses
}

/// A connection string with its port behind the host: `Host=db:5432;Port=5432` for `Host=db;Port=5432`.
pub(super) fn with_port(value: &str) -> String {
    let lower = value.to_ascii_lowercase();
    let end = |rest: &str| {
        let end = |c: char| !c.is_ascii_alphanumeric() && !matches!(c, '.' | '-' | '_');
        rest.find(end).unwrap_or(rest.len())
    };
    let after = |key: &str| lower.find(key).map(|at| at + key.len());
    let host = ["host=", "server="].iter().find_map(|key| after(key));
    if let (Some(host), Some(port)) = (host, after("port=")) {
        let host_end = host + end(&lower[host..]);
        let port = &value[port..port + end(&lower[port..])];
        if !value[host_end..].starts_with([':', ','])
            && port.parse::<u16>().is_ok()
            && host_end > host
        {
            return format!("{}:{port}{}", &value[..host_end], &value[host_end..]);
        }
    }
    value.to_owned()
}

/// The host and the port at the beginning of an address.
fn host(address: &str) -> Option<&str> {
    let host = address.split(['/', '?', '#']).next()?.rsplit('@').next()?;
    let plain = host
        .bytes()
        .all(|b| b.is_ascii_alphanumeric() || matches!(b, b'.' | b'-' | b'_' | b':'));
    Some(host).filter(|host| plain && !host.is_empty())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ports_of_connection_strings_are_behind_their_hosts() {
        let joined = with_port("Server=db;Port=5433;Database=x");
        assert_eq!(joined, "Server=db:5433;Port=5433;Database=x");
        assert_eq!(
            with_port("host=0.0.0.0 port=6432"),
            "host=0.0.0.0:6432 port=6432"
        );
        for other in ["Server=db", "http://db:80", "Server=db:1;Port=2"] {
            assert_eq!(with_port(other), other);
        }
    }

    #[test]
    fn settings_name_hosts_in_many_ways() {
        assert_eq!(
            addresses("http://user:pw@identity:8081/login?x=1"),
            [("identity:8081", true)]
        );
        let postgres = addresses("Host=db:5432;Database=rinha;Max Auto Prepare=10");
        assert!(postgres.contains(&("db:5432", false)), "{postgres:?}");
        assert_eq!(addresses("a:1,b:2"), [("a:1", false), ("b:2", false)]);
        assert_eq!(addresses("{not} an&address"), [("an&address", false)][..0]);
    }
}
