//! A rate limit as one number, whether it is there yet or not.

use model::{Document, parse_rate};

/// An id is this word, a space, and the path of a `rate_limit`.
pub(crate) const RATE_LIMIT: &str = "rate";

/// The path of the rate in the limit at `path`; `None` if there is no limit, or it counts calls in windows.
pub(crate) fn rate_of(path: &str, has: impl Fn(&str) -> bool) -> Option<String> {
    let keys = [
        "token_bucket.rate",
        "gcra.rate",
        "leaky_bucket.rate",
        "rate",
    ];
    keys.into_iter()
        .map(|key| format!("{path}.{key}"))
        .find(|path| has(path))
}

/// Changes, adds or, without a `rate`, removes a limit. A new one lets the calls of one second pass at once.
pub(super) fn with_rate(document: Document, path: &str, rate: &str) -> Option<Document> {
    match (rate, rate_of(path, |path| document.get(path).is_some())) {
        ("", None) => Some(document),
        ("", Some(_)) => document.set(path, "null"),
        (_, Some(key)) => document.set(&key, rate),
        (_, None) => {
            let burst = parse_rate(rate).map_or(1.0, |per_second| per_second.ceil().max(1.0));
            document.set(
                path,
                &format!("{{token_bucket: {{rate: {rate}, burst: {burst}}}}}"),
            )
        }
    }
}
