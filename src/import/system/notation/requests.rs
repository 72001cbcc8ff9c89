//! The names of kinds of requests in metrics and load tests.

use crate::notation::names::shown;
use recordings::redact;

/// Stands for what differs between requests.
const MASK: &str = ":id";

/// The route in a label of a metric, without its host. It is often a template, whose placeholders stay, as in `/product/{id}`.
pub fn route(label: &str) -> String {
    let label = redact::operation(label, MASK);
    Vec::from_iter(label.split(' ').map(path)).join(" ")
}

/// `GET /product/:id` of `GET` and `https://user:word@shop/product/17?token=1`. A label without a path stays.
pub fn of_request(method: &str, name: &str) -> String {
    let (method, name) = (route(method), route(name));
    let mut words = Vec::from_iter(name.split_whitespace().take(12).map(without_variables));
    if !method.is_empty() && words.first() != Some(&method) {
        words.insert(0, method);
    }
    if words.is_empty() {
        return "unnamed".into();
    }
    shown(&String::from_iter(words.join(" ").chars().take(120)))
}

/// Scripts fill even short numbers into their labels, and write a variable in many ways.
fn without_variables(word: &str) -> String {
    let parts = word.split('/').map(|part| {
        let is_number = part.parse::<u64>().is_ok();
        let is_variable =
            part.starts_with([':', '{', '<', '[', '$', '*']) && !part.starts_with(MASK);
        if is_number || is_variable { MASK } else { part }
    });
    Vec::from_iter(parts).join("/")
}

/// An address without its scheme and host.
fn path(address: &str) -> &str {
    match address.split_once("://") {
        Some((_, rest)) => rest.find('/').map_or("/", |at| &rest[at..]),
        None => address,
    }
}
