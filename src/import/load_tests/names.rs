//! The names of kinds of requests, without what differs between requests or may be a secret.

use crate::notation::names::shown;

/// `GET /product/:id` of `GET` and `https://user:word@shop/product/17?token=1`. A label without a path stays.
pub(super) fn of_request(method: &str, name: &str) -> String {
    let name = name.split(['?', '#', ';']).next().unwrap_or_default();
    let mut words = Vec::from_iter(name.split_whitespace().take(12).map(without_ids));
    if !method.is_empty() && words.first().is_none_or(|first| first != method) {
        words.insert(0, method.to_owned());
    }
    if words.is_empty() {
        return "unnamed".into();
    }
    shown(&String::from_iter(words.join(" ").chars().take(120)))
}

fn without_ids(word: &str) -> String {
    let path = match word.split_once("://") {
        Some((_, rest)) => rest.find('/').map_or("/", |at| &rest[at..]),
        None => word,
    };
    let parts = path
        .split('/')
        .map(|part| if is_id(part) { ":id" } else { part });
    Vec::from_iter(parts).join("/")
}

/// Whether a part of a path is a value or stands for one. `v2` and `wrk2-api` are none.
fn is_id(part: &str) -> bool {
    let digits = part.bytes().filter(u8::is_ascii_digit).count();
    let capitals = part.bytes().filter(u8::is_ascii_uppercase).count();
    let is_number = digits > 0 && digits == part.len();
    let is_code = part.len() >= 6 && (digits >= 3 || digits > 0 && capitals > 1);
    let is_word = !part.contains(['@', '=', '%']) && part.len() <= 40;
    is_number || is_code || !is_word || part.starts_with([':', '{', '<', '[', '$', '*'])
}
