//! Valid names for a model: letters from A to Z, digits, `-` and `_`, at most 100. Each is made by [`service`],
//! [`services`] or [`endpoint`], which leave out the login and the query of an address.

use recordings::naming;
use sorted::SortedMap;

const LONGEST: usize = 60;

/// A name for each text: the text itself, without its domain or namespace if the names still differ.
pub fn services<'a>(texts: &[&'a str]) -> SortedMap<&'a str, String> {
    let mut names: SortedMap<&str, String> = SortedMap::new();
    let mut short: SortedMap<String, usize> = SortedMap::new();
    for text in texts {
        if !names.contains_key(text) {
            *short.entry(without_domain(text)).or_default() += 1;
            names.entry(text).or_default();
        }
    }
    let mut taken = UsedNames::default();
    for (text, called) in names.iter_mut() {
        let name = without_domain(text);
        let name = if short[&name] > 1 {
            service(text)
        } else {
            name
        };
        *called = unused(&name, &mut taken);
    }
    names
}

fn without_domain(text: &str) -> String {
    plain(host(&naming::declared(text)), '-')
}

/// What configuration calls a service, as a model can have it.
pub fn service(text: &str) -> String {
    match plain(&naming::declared(text), '-') {
        name if name.is_empty() => "unnamed".into(),
        name => name,
    }
}

/// Gives different texts different names, even if a model spells them alike, as it does `pay.eu` and `pay-eu`.
pub struct Spellings {
    names: SortedMap<String, String>,
    taken: UsedNames,
}

impl Spellings {
    /// Those of these texts that a model can spell keep their names.
    pub fn new<'a>(texts: impl Iterator<Item = &'a str>) -> Self {
        let mut spellings = Self {
            names: SortedMap::new(),
            taken: UsedNames::default(),
        };
        for text in texts.filter(|text| service(text) == *text) {
            spellings.of(text);
        }
        spellings
    }

    pub fn of(&mut self, text: &str) -> String {
        if let Some(name) = self.names.get(text) {
            return name.clone();
        }
        let name = unused(&service(text), &mut self.taken);
        self.names.insert(text.to_owned(), name.clone());
        name
    }
}

/// `reviews` of `reviews.shop.svc.cluster.local`.
pub fn host(text: &str) -> &str {
    match text.split_once('.') {
        Some((first, _)) if !first.is_empty() && !first.bytes().all(|b| b.is_ascii_digit()) => {
            first
        }
        _ => text,
    }
}

/// The name of an operation within its service: the method of a gRPC call, the path of a request.
pub fn endpoint(operation: &str) -> String {
    let operation = naming::declared(operation);
    let operation = operation.trim_start_matches('/');
    let path = match operation.split_once('/') {
        // `shop.CartService/GetCart`, `reviews.shop.svc.cluster.local:9080/*`.
        Some((before, path)) if before.contains(['.', ':']) && !before.contains(' ') => path,
        _ => operation,
    };
    match plain(path, '_') {
        name if name.is_empty() => "request".into(),
        name => name,
    }
}

/// The same beside other operations. `/a/*` is called `a_id` if its service `has` an `/a` too.
pub fn endpoint_beside(operation: &str, has: impl Fn(&str) -> bool) -> String {
    match operation.strip_suffix("/*").filter(|parent| has(parent)) {
        Some(parent) => endpoint(&format!("{parent}/id")),
        None => endpoint(operation),
    }
}

/// A text with users' words in it as one line that cannot command a terminal.
pub fn shown(text: &str) -> String {
    let turns = |c: char| matches!(c, '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}');
    let breaks = |c: char| c.is_control() || matches!(c, '\u{2028}' | '\u{2029}');
    text.replace(|c| turns(c) || breaks(c), "\u{fffd}")
}

/// Names in use, with the number of names derived from each.
pub type UsedNames = SortedMap<String, u32>;

/// The name, or if it is in use, the name with a number.
pub fn unused(name: &str, taken: &mut UsedNames) -> String {
    let name = if name.is_empty() { "unnamed" } else { name };
    let mut free = name.to_owned();
    while taken.contains_key(&free) {
        let others = taken.entry(name.to_owned()).or_default();
        *others += 1;
        free = format!("{name}_{}", *others + 1);
    }
    taken.entry(free.clone()).or_default();
    free
}

/// The letters and digits of a text, with one `joint` for everything between them. Other scripts are written with the
/// letters from A to Z; characters that have no such spelling, with their numbers.
fn plain(text: &str, joint: char) -> String {
    let latin = deunicode::deunicode_with_tofu_cow(text, "");
    let mut name = String::new();
    for c in latin.chars() {
        match c {
            c if c.is_ascii_alphanumeric() || c == '-' || c == '_' => name.push(c),
            _ if !name.is_empty() && !name.ends_with(joint) => name.push(joint),
            _ => {}
        }
        if name.len() == LONGEST {
            break;
        }
    }
    let name = name.trim_end_matches(['-', '_']);
    if !name.is_empty() || text.is_ascii() {
        return unreserved(name);
    }
    let numbers = text.chars().take(8).map(|c| format!("u{:x}", u32::from(c)));
    numbers.collect::<Vec<String>>().join("_")
}

/// The name, with `_` at its end if YAML would not read it as a string.
pub fn unreserved(name: &str) -> String {
    match name {
        "null" | "true" | "false" => format!("{name}_"),
        _ => name.to_owned(),
    }
}

/// As many names as fit into a line.
pub fn listed(names: &[impl std::borrow::Borrow<str>]) -> String {
    const SHOWN: usize = 4;
    match names.split_at_checked(SHOWN) {
        Some((first, rest @ [_, ..])) => format!("{} and {} others", first.join(", "), rest.len()),
        _ => names.join(", "),
    }
}
