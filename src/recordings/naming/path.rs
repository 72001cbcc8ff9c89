//! Raw paths, in which nothing declares which segments are values. `/users/NAME` shows itself by its many values, so the
//! names of paths are [`settle`]d only when all requests are known.

use crate::effects;
use std::collections::{BTreeMap, BTreeSet};

/// Where more different segments stand, they are values. Few APIs have more routes side by side.
const MAX_DIFFERENT: usize = 20;
/// A segment with fewer requests may be a value that one user has asked for again.
const MIN_REQUESTS: f64 = 5.0;

/// The words of programmers have few digits and capitals, as in `v1beta1` and `ListS3Buckets`. A key in a URL is the same in
/// all requests, so only these limits tell it from a route.
const MAX_DIGITS: usize = 2;
const MAX_DIGITS_AND_CAPITALS: usize = 5;
const MAX_WORD_BYTES: usize = 40;

/// Begins a stand-in for a value. Their number is above [`MAX_DIFFERENT`], and far too small to tell what the values were.
const STAND_IN: char = '~';
const STAND_INS: u32 = 32;
/// Further words are treated as values, so that the number of names stays bounded.
const MAX_WORDS: usize = 2_000;

/// What express-prom-bundle writes for the values that it recognises.
const EXPRESS_MASK: &str = "#val";

/// Prepares raw paths for [`settle`].
#[derive(Default, Debug)]
pub struct Reader {
    words: BTreeSet<Box<str>>,
}

impl Reader {
    /// The path without its query and its parameters, and with a stand-in for each segment that cannot be a word.
    pub(super) fn read(&mut self, path: &str) -> String {
        let mut ends = path.match_indices(['?', '#']).map(|(at, _)| at);
        let end = ends.find(|at| !path[*at..].starts_with(EXPRESS_MASK));
        let mut kept = String::with_capacity(path.len());
        let mut has_value = false;
        for (segment, slash) in super::pieces(&path[..end.unwrap_or(path.len())], |c| c == '/') {
            let segment = segment.split(';').next().unwrap_or_default();
            if segment.is_empty() || is_stand_in(segment) || self.admits(segment) {
                kept += segment;
            } else {
                // Numbers and UUIDs count as one, so that `/users/me` stays beside them. So do all later values of a path,
                // whose stand-ins would multiply.
                let is_number = segment.chars().all(|c| c.is_ascii_hexdigit() || c == '-');
                let number = if is_number || has_value {
                    0
                } else {
                    crc32fast::hash(segment.as_bytes()) % STAND_INS
                };
                has_value |= !is_number;
                kept += &format!("{STAND_IN}{number}");
            }
            kept += slash;
        }
        kept
    }

    fn admits(&mut self, segment: &str) -> bool {
        if self.words.contains(segment) {
            return true;
        }
        is_word(segment) && self.words.len() < MAX_WORDS && self.words.insert(segment.into())
    }
}

/// The names of operations with raw paths, each of which has so many requests at one service. A segment becomes the `mask`
/// unless it `is_known`, or has enough requests and stands where few different ones do.
pub fn settle(
    operations: &[(&str, f64)],
    mask: &str,
    is_known: &dyn Fn(&str) -> bool,
) -> Vec<String> {
    let mut paths: Vec<_> = operations.iter().map(Settling::new).collect();
    let mut open: Vec<_> = paths.iter_mut().collect();
    // Paths that have lost a segment are judged together from then on, so that `/users/*/orders` keeps its end.
    while !open.is_empty() {
        let mut places: BTreeMap<String, BTreeMap<&str, f64>> = BTreeMap::new();
        for path in &open {
            let segments = places.entry(path.settled.clone()).or_default();
            *segments.entry(path.segment()).or_default() += path.requests;
        }
        places.retain(|_, segments| has_few_different(segments));
        for path in &mut open {
            let segment = path.segment();
            let requests = places.get(&path.settled).map_or(0.0, |all| all[segment]);
            let is_fixed = requests >= MIN_REQUESTS && is_word(segment);
            let is_kept = is_fixed || segment.is_empty() || is_known(segment);
            path.advance(if is_kept { segment } else { mask });
        }
        open.retain(|path| !path.rest.is_empty());
    }
    let name = |path: Settling<'_>| format!("{}{}", path.head, path.settled);
    paths.into_iter().map(name).collect()
}

/// Whether the segments at one place are few, and have so many requests that more would have shown.
fn has_few_different(segments: &BTreeMap<&str, f64>) -> bool {
    let requests: f64 = segments.values().sum();
    segments.len() <= MAX_DIFFERENT && requests >= MIN_REQUESTS * segments.len() as f64
}

/// A path whose first segments are settled.
struct Settling<'a> {
    head: &'a str,
    settled: String,
    rest: &'a str,
    requests: f64,
}

impl<'a> Settling<'a> {
    fn new(&(text, requests): &(&'a str, f64)) -> Self {
        let (head, rest) = split(text).unwrap_or((text, ""));
        Self {
            head,
            settled: String::new(),
            rest,
            requests,
        }
    }

    fn segment(&self) -> &'a str {
        self.rest.split('/').next().unwrap_or_default()
    }

    fn advance(&mut self, name: &str) {
        self.settled += name;
        self.rest = &self.rest[self.segment().len()..];
        if let Some(rest) = self.rest.strip_prefix('/') {
            self.settled.push('/');
            self.rest = rest;
        }
    }
}

/// What precedes the path in the name of an operation, and the path. `None` if it has none: `run/send_mail` is a label.
pub(super) fn split(text: &str) -> Option<(&str, &str)> {
    let slash = text.find(['/', '?'])?;
    let (head, rest) = text.split_at(slash);
    if !rest.starts_with('/') {
        return None;
    }
    if let Some(address) = rest.strip_prefix("//").filter(|_| head.ends_with(':')) {
        let path = &address[address.find(['/', '?', '#'])?..];
        return path
            .starts_with('/')
            .then(|| text.split_at(text.len() - path.len()));
    }
    // Also `GET_/page`, and `http:/page` of Spring Cloud Sleuth.
    if head.is_empty() || head.ends_with([' ', '_', ':']) {
        return Some((head, rest));
    }
    // `GET api/orders/17`
    let (method, _) = head.split_once(' ')?;
    effects::of_method(method).map(|_| text.split_at(method.len() + 1))
}

/// Whether the name of an operation has a path that is neither a template nor the method of an RPC.
pub fn is_raw(text: &str) -> bool {
    // A password may have a slash in it.
    let text = super::address::without_logins(text);
    split(&text).is_some_and(|(_, path)| !has_placeholder(path) && !is_rpc(path))
}

/// Whether the name of an operation has a path that a program has declared.
pub(super) fn is_template(text: &str) -> bool {
    split(text).is_some_and(|(_, path)| has_placeholder(path) || is_rpc(path))
}

/// Whether a path or a URL has a segment that may be a key. Short ones, such as `17`, are none.
pub fn has_key(text: &str) -> bool {
    const MIN_KEY_BYTES: usize = 4;
    let (_, path) = split(text).unwrap_or_default();
    let mut segments = path.split('/');
    segments.any(|it| it.len() >= MIN_KEY_BYTES && !is_word(it) && !has_placeholder(it))
}

/// Whether a programmer may have chosen this segment.
pub fn is_word(segment: &str) -> bool {
    let digits = segment.chars().filter(|c| c.is_numeric()).count();
    let capitals = segment.chars().filter(|c| c.is_uppercase()).count();
    let is_plain = segment
        .chars()
        .all(|c| c.is_alphanumeric() || "-_.: ".contains(c));
    (is_plain || segment == EXPRESS_MASK)
        && !segment.chars().all(char::is_numeric)
        && segment.len() <= MAX_WORD_BYTES
        && digits <= MAX_DIGITS
        && digits + capitals <= MAX_DIGITS_AND_CAPITALS
}

fn is_stand_in(segment: &str) -> bool {
    let number = segment.strip_prefix(STAND_IN).map(str::parse::<u32>);
    matches!(number, Some(Ok(..STAND_INS)))
}

/// `{id}`, `:id`, `<int:id>` and the like stand for a value, and are none.
fn has_placeholder(path: &str) -> bool {
    let path = path.split(['?', '#', ';']).next().unwrap_or_default();
    let mut segments = path.split('/');
    segments.any(|it| it.starts_with([':', '{', '<', '[', '(', '*']) || it.starts_with("${"))
}

/// gRPC's `/shop.v1.Cart/GetItems`.
fn is_rpc(path: &str) -> bool {
    let Some((service, method)) = path.trim_start_matches('/').split_once('/') else {
        return false;
    };
    let class = service.rsplit_once('.').map_or("", |(_, class)| class);
    let is_name = |c: char| c.is_ascii_alphanumeric() || c == '_' || c == '.';
    class.starts_with(char::is_uppercase) && service.chars().chain(method.chars()).all(is_name)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn names(paths: &[(&str, f64)]) -> Vec<String> {
        let mut reader = Reader::default();
        let read: Vec<_> = paths.iter().map(|(path, _)| reader.read(path)).collect();
        let counts = paths.iter().map(|(_, requests)| *requests);
        let read: Vec<_> = read.iter().map(String::as_str).zip(counts).collect();
        settle(&read, "*", &|segment| segment == "health")
    }

    #[test]
    fn a_segment_needs_enough_requests_unless_it_is_known() {
        let paths = [
            ("/users/me?full=1", 90.0),
            ("/users/17/", 3.0),
            ("/users/anna", 4.0),
            ("/cart;sid=1/health", 1.0),
        ];
        let expected = ["/users/me", "/users/*/", "/users/*", "/*/health"];
        assert_eq!(names(&paths), expected);
    }

    #[test]
    fn a_word_among_many_tokens_is_a_token() {
        let tokens: Vec<_> = (100..200).map(|number| format!("/s/x{number}")).collect();
        let paths = tokens.iter().map(String::as_str).chain(["/s/word"]);
        let paths: Vec<_> = paths.map(|path| (path, 50.0)).collect();
        assert!(names(&paths).iter().all(|name| name == "/s/*"));
    }

    #[test]
    fn the_number_of_names_is_bounded() {
        let mut reader = Reader::default();
        // Each is a word of three letters.
        let letter = |number: usize| char::from(b'a' + (number % 26) as u8);
        let paths =
            (0..2 * MAX_WORDS).map(|at| String::from_iter([at, at / 26, at / 676].map(letter)));
        let read: BTreeSet<_> = paths.map(|path| reader.read(&path)).collect();
        assert!(read.len() <= MAX_WORDS + STAND_INS as usize);
    }
}
