//! Finds hosts in a text, and tells which of them cannot be a part of a password.

use system::notation::Words;

/// A host, with its port if it has one.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(crate) struct Address<'a> {
    pub(crate) text: &'a str,
    /// Whether a URL or a connection string marks it as a host. Otherwise it is just a word.
    pub(crate) is_marked: bool,
    /// Whether it is no part of a secret, however the text is read. Others may only be compared with known hosts, and
    /// never be shown.
    pub(crate) is_safe: bool,
}

impl<'a> Address<'a> {
    pub(crate) fn host(self) -> &'a str {
        self.text.split(':').next().unwrap_or_default()
    }

    /// Empty if it has none.
    pub(crate) fn port(self) -> &'a str {
        self.text.split_once(':').map_or("", |(_, port)| port)
    }
}

/// Words in the names of settings that hold secrets.
pub(super) const SECRETS: Words = Words("PASSWORD PASSWD PASS PWD SECRET TOKEN KEY AUTH");

/// The addresses in one line.
pub(super) fn find(line: &str) -> Vec<Address<'_>> {
    let found = of_connection_string(line);
    if !found.is_empty() {
        return found;
    }
    // Go's driver for MySQL: `user:password@tcp(db:3306)/shop`.
    let mut found: Vec<Address<'_>> = match line.rsplit_once("@tcp(") {
        Some((_, rest)) => Vec::from_iter(host(rest).map(|text| marked(text, true))),
        None => urls(line).into_iter().flat_map(of_url).collect(),
    };
    // Where a secret ends is not known, so all that follows its name may be a part of it.
    let secret = start_of_secret(line).unwrap_or(line.len());
    for address in &mut found {
        address.is_safe &= address.text.as_ptr().addr() - line.as_ptr().addr() < secret;
    }
    let mut is_safe = !line.contains('@') && !line.contains("://");
    let parts = line
        .split(is_separator)
        .filter(|part| !part.contains("://"));
    for word in parts.flat_map(|part| part.split('=')) {
        let text = word.rsplit('@').next().and_then(host);
        found.extend(text.map(|text| Address {
            text,
            is_marked: false,
            is_safe,
        }));
        is_safe &= !names_secret(word);
    }
    found
}

fn marked(text: &str, is_safe: bool) -> Address<'_> {
    Address {
        text,
        is_marked: true,
        is_safe,
    }
}

fn is_separator(c: char) -> bool {
    c.is_whitespace() || matches!(c, ',' | ';' | '"' | '\'' | '|')
}

fn names_secret(word: &str) -> bool {
    let word = word.trim_end_matches(':').to_ascii_uppercase();
    SECRETS.end(&word)
}

/// The position behind the first key that names a secret: `password=`, `token: `, `--password `.
fn start_of_secret(line: &str) -> Option<usize> {
    let is_of_name = |c: char| c.is_ascii_alphanumeric() || matches!(c, '-' | '_');
    let mut end = 0;
    line.split_inclusive(|c| !is_of_name(c)).find_map(|part| {
        end += part.len();
        let (name, rest) = (part.trim_end_matches(|c| !is_of_name(c)), &line[end..]);
        let is_key = part.ends_with(['=', '"'])
            || part.ends_with(':') && rest.starts_with(' ')
            || part.ends_with(' ') && (name.starts_with('-') || rest.starts_with('='));
        (is_key && names_secret(name)).then_some(end - 1)
    })
}

/// The hosts of `Host=db;Password=x` (ADO.NET, ODBC) or `host=db password=x` (libpq).
fn of_connection_string(line: &str) -> Vec<Address<'_>> {
    const KEYS: [&str; 5] = ["host", "server", "data source", "address", "addr"];
    let joint = if line.contains(';') { ';' } else { ' ' };
    // A value in quotes or braces may contain the joint.
    let (mut closer, mut before) = (None, ' ');
    let parts = line.split(|c: char| {
        closer = match (closer, c) {
            (Some(end), _) if c == end && before != '\\' => None,
            (None, '"' | '\'') if before == '=' || before == c => Some(c),
            (None, '{') if before == '=' => Some('}'),
            _ => closer,
        };
        before = c;
        c == joint && closer.is_none()
    });
    let pairs: Vec<(&str, &str)> = parts.filter_map(|part| part.split_once('=')).collect();
    let is_host = |key: &str| KEYS.iter().any(|one| one.eq_ignore_ascii_case(key.trim()));
    let named = pairs.iter().find(|(key, _)| is_host(key));
    let Some((_, hosts)) = named.filter(|(_, hosts)| pairs.len() > 1 && !hosts.contains("://"))
    else {
        return Vec::new();
    };
    // `tcp:db\instance,1433`, `one,other`.
    let hosts = hosts.trim().trim_matches(['"', '\'']);
    let hosts = hosts.trim_start_matches("tcp:").split(' ').take(1);
    let hosts = hosts.flat_map(|hosts| hosts.split(','));
    let hosts = hosts.filter(|text| text.parse::<u16>().is_err());
    let hosts = hosts.filter_map(|text| host(text.split('\\').next()?));
    hosts.map(|text| marked(text, true)).collect()
}

/// What follows the `://` of each URL up to the next URL, as a password may contain any character.
fn urls(line: &str) -> Vec<&str> {
    const NO_HOST: [&str; 7] = ["file", "unix", "s3", "gs", "abfs", "arn", "sqlite"];
    let is_of_scheme = |c: char| c.is_ascii_alphanumeric() || matches!(c, '+' | '-' | '.' | ':');
    // Where each begins, where its host may begin, and whether it is wanted.
    let mut starts: Vec<(usize, usize, bool)> = Vec::new();
    for (at, _) in line.match_indices("://") {
        let before = line[..at].trim_end_matches(is_of_scheme);
        let is_new = before.ends_with(|c: char| is_separator(c) || matches!(c, '=' | '(' | '['));
        if is_new || starts.is_empty() {
            let scheme = &line[before.len()..at];
            let is_wanted = !NO_HOST.contains(&scheme);
            // gRPC's `dns:///stock:50051`.
            let slash = usize::from(scheme == "dns" && line[at..].starts_with(":///"));
            starts.push((before.len(), at + 3 + slash, is_wanted));
        }
    }
    let ends = starts.iter().skip(1).map(|(start, ..)| *start);
    let urls = starts.iter().zip(ends.chain([line.len()]));
    let urls = urls.filter(|((_, _, is_wanted), _)| *is_wanted);
    urls.filter_map(|((_, from, _), end)| line.get(*from..end))
        .collect()
}

/// The host of a URL without its scheme. People leave `@`, `/`, `#` and `?` in passwords, and have `@` in paths and
/// parameters. If that allows several readings, all are returned, and none is safe.
fn of_url(url: &str) -> Vec<Address<'_>> {
    let first = host(url);
    let after = url.match_indices('@').map(|(at, _)| host(&url[at + 1..]));
    let after: Vec<Option<&str>> = after.collect();
    let before = url.split('@').next().unwrap_or_default();
    let is_in_parameter = (before.split_once(['?', ';'])).is_some_and(|(_, it)| it.contains('='));
    if after.is_empty() || first.is_some() && is_in_parameter {
        return first.map(|text| marked(text, true)).into_iter().collect();
    }
    let readings: Vec<&str> = after.iter().flatten().copied().chain(first).collect();
    let is_safe = readings.len() == 1 && after.last().is_some_and(Option::is_some);
    let readings = readings.into_iter();
    readings.map(|text| marked(text, is_safe)).collect()
}

/// The host and the port with which a text begins.
fn host(text: &str) -> Option<&str> {
    let is_plain = |c: char| c.is_ascii_alphanumeric() || matches!(c, '.' | '-' | '_' | ':');
    let rest = text.trim_start_matches(is_plain);
    let address = &text[..text.len() - rest.len()];
    let is_end = |c: char| is_separator(c) || matches!(c, '/' | '?' | '#' | ')' | ']');
    let (name, port) = address.split_once(':').unwrap_or((address, ""));
    // The port may be a variable that is not known here.
    let is_open = port.is_empty() && address.ends_with(':') && !rest.contains('@');
    if is_open && (rest.is_empty() || rest.starts_with(['$', '/'])) {
        return Some(name).filter(|name| !name.is_empty());
    }
    let is_valid = !address.contains(':') || port.parse::<u16>().is_ok();
    let ends = rest.is_empty() || rest.starts_with(is_end);
    (is_valid && ends && !name.is_empty()).then_some(address)
}
