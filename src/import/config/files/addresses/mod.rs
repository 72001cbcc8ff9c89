//! The addresses of other services in settings: variables, arguments, files.

mod find;

use super::Files;
use crate::config::document::Node;
use crate::notation::{Words, names};
use crate::system::{System, roles};
use find::{Address, SECRETS, find};

impl Files {
    /// Records that a service gets the address of another one, in a setting with this name.
    pub(crate) fn add_calls_in(
        &self,
        from: &str,
        key: &str,
        value: &str,
        node: &Node,
        system: &mut System,
    ) {
        // These name queues, not services that are called.
        const MESSAGES: Words = Words("QUEUE TOPIC CHANNELNAME EXCHANGE");

        if is_own_address(key) || roles::is_for_monitoring(key) {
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
        if has_word(key, MESSAGES) && !value.contains("://") {
            let text =
                "names a queue or a channel: import traces to find its producers and consumers";
            system.note_at(node, text);
        }
        let is_list = names_host(key) && is_list_of_hosts(value);
        for line in value.lines().filter(|line| !is_comment(line)) {
            let mut found = find(line);
            for address in &mut found {
                address.is_safe &= !is_secret(key) && (address.is_marked || is_list);
            }
            found.retain(|one| one.is_marked || names_one || one.text.contains(':'));
            let mut is_clear = !found.iter().any(|one| one.is_marked && !one.is_safe);
            for address in found {
                let host = address.text.split(':').next().unwrap_or_default();
                let to = match self.called_by(from, address.text) {
                    Some(to) if roles::is_discovery(to, key, value) => {
                        let text = "names a registry or a server of settings, which is not asked for each request";
                        system.note_at(node, text);
                        None
                    }
                    Some(to) => Some(to.to_owned()),
                    None if self.is_left_out(host) => None,
                    None if address.is_safe => self.unknown(from, key, address, node, system),
                    None => continue,
                };
                is_clear = true;
                if let Some(to) = to {
                    system.add_call(from, &to, node.origin());
                }
            }
            if !is_clear {
                let text = "the host of this address cannot be told apart from a secret, so the call is left out; \
                            write `@`, `/`, `#` and `?` in passwords as `%40`, `%2F`, `%23` and `%3F`";
                system.note_at(node, text);
            }
        }
    }

    /// Adds the service at an address that no file describes, if it is likely to be called.
    fn unknown(
        &self,
        from: &str,
        key: &str,
        address: Address<'_>,
        node: &Node,
        system: &mut System,
    ) -> Option<String> {
        let host = address.text.split(':').next().unwrap_or_default();
        if !is_other_machine(host) || roles::is_monitoring(host, None) {
            return None;
        }
        // Unlike traces, metrics seldom show a database.
        let is_unseen_database =
            Words("jdbc: r2dbc:").begin(node.peek()) && system.workloads.is_empty();
        let why_not = if is_link(key) || self.public_hosts.contains(host) {
            Some(format!(
                "`{host}` looks like a link or the system's own address"
            ))
        } else if system.service(from).is_traced() && !is_unseen_database {
            Some(format!("names `{host}`, which no trace shows"))
        } else if !address.is_marked && !host.contains('.') {
            Some(format!("names `{host}`, which no file describes"))
        } else {
            None
        };
        if let Some(why) = why_not {
            system.note_at(node, format!("{why}: the call is left out"));
            return None;
        }
        let labels: Vec<&str> = host.split('.').collect();
        let (name, is_inside) = match *labels {
            [name, namespace, "svc", ..] if self.hosts.contains_key(name) => {
                (format!("{name}-{namespace}"), true)
            }
            [name] | [name, _, "svc", ..] => (name.to_owned(), true),
            _ => (host.to_owned(), false),
        };
        let name = names::service(&name);
        if is_unseen_database {
            system.service(&name).is_store = true;
            system.service(&name).set_stateful(node.origin());
        }
        let role = if is_inside {
            "a service of the system"
        } else {
            system.set(&name, "external", "true", node.origin());
            "a third-party service"
        };
        let text = format!("no file describes `{host}`: it is treated as {role}");
        system.note_at(node, text);
        Some(name)
    }

    /// Reads the number of users of a load generator, and the service that they call, from its variables.
    pub(crate) fn users(&self, variables: &[(String, String, &Node)], system: &mut System) {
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
                    let users = node.declares(users);
                    system.users.push((to.to_owned(), users));
                    return;
                }
            }
        }
    }
}

/// Whether a setting with this name has an address of the service itself, or only a name.
pub(crate) fn is_own_address(key: &str) -> bool {
    const OTHERS: Words = Words(
        "ALLOWED VIRTUAL LETSENCRYPT ORIGIN ORIGINS CORS ISSUER AUDIENCE REDIRECT CALLBACK LISTEN BIND ADVERTISED",
    );
    has_word(key, OTHERS) || key.eq_ignore_ascii_case("no_proxy")
}

/// Whether a setting with this name has an address for people: that of the system itself, or of some page.
fn is_link(key: &str) -> bool {
    const WORDS: Words = Words(
        "PUBLIC SITE LINK DOCS HELP LOGO TERMS PRIVACY FRONTEND CDN ASSET ASSETS CANONICAL HOMEPAGE",
    );
    const OWN: Words =
        Words("HOST HOSTNAME URL APP_HOST APP_URL BASE_URL ROOT_URL EXTERNAL_URL NEXTAUTH_URL");
    has_word(key, WORDS) || OWN.has(key)
}

/// Whether a line of a file has addresses that nothing calls: licences in comments, and the names of schemas.
fn is_comment(line: &str) -> bool {
    const SCHEMAS: [&str; 4] = ["xmlns", "schemaLocation", "$schema", "DOCTYPE"];
    line.trim_start().starts_with(['#', ';']) || SCHEMAS.iter().any(|word| line.contains(word))
}

/// Whether the whole value of a setting with this name is a host, or several.
fn names_host(key: &str) -> bool {
    ends_with_word(key, ADDRESSES) || ends_with_word(key, Words("HOSTNAME"))
}

fn is_list_of_hosts(value: &str) -> bool {
    let is_plain = |c: char| c.is_ascii_alphanumeric() || ".-_:,".contains(c);
    value.trim().chars().all(is_plain)
}

/// Whether a setting with this name is a password, a token or a key.
pub(crate) fn is_secret(key: &str) -> bool {
    ends_with_word(key, SECRETS)
}

fn ends_with_word(key: &str, words: Words) -> bool {
    let last = key.rsplit(|c: char| !c.is_ascii_alphanumeric()).next();
    has_word(last.unwrap_or_default(), words)
}

/// Words in the names of settings with the address of a service.
const ADDRESSES: Words =
    Words("HOST HOSTS ADDR ADDRESS URL URI ENDPOINT SERVICE SERVER BROKERS SERVERS");

/// Whether a setting with this name has the address of a service.
pub(crate) fn names_address(key: &str) -> bool {
    (has_word(key, ADDRESSES) || names_host(key)) && !is_secret(key)
}

/// Whether a part of a setting's name ends with one of these words.
fn has_word(key: &str, words: Words) -> bool {
    let key = key.to_ascii_uppercase();
    let mut parts = key.split(|c: char| !c.is_ascii_alphanumeric());
    parts.any(|part| words.end(part))
}

pub(crate) fn empty_address(key: &str) -> String {
    format!("`{key}` is empty: its address is not in these files")
}

/// Whether a host that no file describes is the name or the address of another machine.
fn is_other_machine(host: &str) -> bool {
    const NO_HOSTS: [&str; 6] = ["localhost", "true", "false", "none", "null", "default"];
    match host.parse::<std::net::Ipv4Addr>() {
        Ok(address) => {
            !address.is_loopback() && !address.is_unspecified() && !address.is_link_local()
        }
        Err(_) => {
            host.contains(|c: char| c.is_ascii_alphabetic())
                && host.len() > 1
                && !NO_HOSTS.contains(&&*host.to_ascii_lowercase())
        }
    }
}

/// The hosts in a setting that are no part of a secret, with their ports if there are any, and whether a URL or a
/// connection string marks them as hosts.
pub(crate) fn addresses(value: &str) -> Vec<(&str, bool)> {
    let found = value.lines().flat_map(find).filter(|one| one.is_safe);
    found.map(|one| (one.text, one.is_marked)).collect()
}

/// A connection string with its port behind the host: `Host=db:5432;Port=5432` for `Host=db;Port=5432`.
pub(crate) fn with_port(value: &str) -> String {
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
        assert!(postgres.contains(&("db:5432", true)), "{postgres:?}");
        assert_eq!(addresses("a:1,b:2"), [("a:1", false), ("b:2", false)]);
        assert_eq!(addresses("{not} an&address"), []);
    }
}
