//! The addresses of other services in settings: variables, arguments, files.

mod find;

use super::Files;
use crate::document::Node;
pub(crate) use find::Address;
use find::{SECRETS, find};
use system::System;
use system::notation::Words;

impl Files {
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
pub(crate) fn is_link(key: &str) -> bool {
    const WORDS: Words = Words(
        "PUBLIC SITE LINK DOCS HELP LOGO TERMS PRIVACY FRONTEND CDN ASSET ASSETS CANONICAL HOMEPAGE \
         LICENSE CONTACT AVATAR ICON DOWNLOAD RETURN SUCCESS CANCEL LOGOUT",
    );
    const OWN: Words = Words(
        "HOST HOSTNAME URL APP_HOST APP_URL BASE_URL ROOT_URL EXTERNAL_URL NEXTAUTH_URL CLIENT_URL",
    );
    has_word(key, WORDS)
        || OWN.has(key)
        || Words("_APP_URL _ROOT_URL _EXTERNAL_URL _WEB_URL _UI_URL").end(key)
        || ends_with_word(key, Words("EXTERNAL CLIENT"))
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
    Words("HOST HOSTS ADDR ADDRESS ADDRESSES URL URI ENDPOINT SERVICE SERVER BROKERS SERVERS");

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

/// The addresses in each line of a setting.
pub(crate) fn by_line<'a>(key: &str, value: &'a str) -> Vec<Vec<Address<'a>>> {
    let is_list = names_host(key) && is_list_of_hosts(value);
    // `SERVICE_NAME` and `SERVER_USER` have the word of an address, but hold none.
    let names_one = names_host(key)
        || names_address(key) && !ends_with_word(key, Words("NAME ID USER TYPE DB DATABASE"));
    let of_line = |line| {
        let mut found = find(line);
        for address in &mut found {
            address.is_safe &= !is_secret(key) && (address.is_marked || is_list);
        }
        found.retain(|one| one.is_marked || names_one || one.text.contains(':'));
        found
    };
    value
        .lines()
        .filter(|line| !is_comment(line))
        .map(of_line)
        .collect()
}

/// Whether a setting names a queue, and not a service that is called.
pub(crate) fn names_queue(key: &str, value: &str) -> bool {
    has_word(key, Words("QUEUE TOPIC CHANNELNAME EXCHANGE"))
        && !value.trim().is_empty()
        && !value.contains("://")
}

/// Whether a setting with this name says from where packages or sources are downloaded, or through which proxy.
pub(crate) fn is_for_builds(key: &str) -> bool {
    const WORDS: Words = Words(
        "GOPROXY GOSUMDB PIP PYPI UV NPM YARN MAVEN GRADLE NUGET CARGO COMPOSER MIRROR GIT REPO",
    );
    let key = key.to_ascii_uppercase();
    key.split(['_', '.', '-']).any(|word| WORDS.has(word))
        || Words("HTTP_PROXY HTTPS_PROXY ALL_PROXY").has(&key)
}

/// Whether a host is the machine on which a program or its container runs.
pub(crate) fn is_local(host: &str) -> bool {
    Words("localhost 127.0.0.1 . host.docker.internal").has(host)
}

/// Whether a host that no file describes is the name or the address of another machine.
pub(crate) fn is_other_machine(host: &str) -> bool {
    const NO_HOSTS: [&str; 6] = ["localhost", "true", "false", "none", "null", "default"];
    match host.parse::<std::net::Ipv4Addr>() {
        Ok(address) => {
            !address.is_loopback() && !address.is_unspecified() && !address.is_link_local()
        }
        Err(_) => {
            host.contains(|c: char| c.is_ascii_alphabetic())
                && host.len() > 1
                && !is_local(host)
                && !NO_HOSTS.contains(&&*host.to_ascii_lowercase())
        }
    }
}

/// The hosts in a setting that are no part of a secret, with their ports if there are any, and whether a URL or a
/// connection string marks them as hosts.
pub fn addresses(value: &str) -> Vec<(&str, bool)> {
    let found = value.lines().flat_map(find).filter(|one| one.is_safe);
    found.map(|one| (one.text, one.is_marked)).collect()
}

/// A connection string with its port behind the host: `Host=db:5432;Port=5432` for `Host=db;Port=5432`.
pub fn with_port(value: &str) -> String {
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
