//! Takes what may be a secret out of the labels of series, before they are used or saved.

use super::families::{OF_CALLED_ROUTE, OF_CONTAINER, OF_ROUTE};
use super::series::Labels;
use super::store::NAME;
use recordings::redact;
use std::collections::BTreeMap;
use system::notation::{Words, requests};

/// Further labels whose hashes and numbers the platform has made. They join a series to its container.
const OF_PLATFORM: Words = Words("uid instance node le quantile");

/// Filters the labels of series that belong together.
#[derive(Default, Debug)]
pub struct Redaction {
    /// A number for the values that were changed, which keeps their series apart from the others.
    numbers: BTreeMap<Vec<String>, usize>,
}

impl Redaction {
    /// The text of a response of Prometheus with its labels filtered.
    pub fn apply(&mut self, answer: &str) -> String {
        const KEY: &str = "\"metric\":";
        let (mut done, mut rest) = (String::with_capacity(answer.len()), answer);
        while let Some(at) = rest.find(KEY) {
            let (before, after) = rest.split_at(at + KEY.len());
            (done, rest) = (done + before, after);
            let mut objects = serde_json::Deserializer::from_str(after).into_iter::<Labels>();
            if let Some(Ok(mut labels)) = objects.next()
                && self.filter(&mut labels)
            {
                done += &serde_json::to_string(&labels).expect("they are texts");
                rest = &after[objects.byte_offset()..];
            }
        }
        done + rest
    }

    /// Returns whether a label has changed.
    pub(super) fn filter(&mut self, labels: &mut Labels) -> bool {
        let mut originals = Vec::new();
        for (label, value) in labels.iter_mut() {
            if let Some(new) = filtered(label, value).filter(|new| new != value) {
                originals.push(std::mem::replace(value, new));
            }
        }
        if originals.is_empty() {
            return false;
        }
        originals.extend(labels.remove("redacted"));
        let next = self.numbers.len();
        let number = self.numbers.entry(originals).or_insert(next);
        labels.insert("redacted".to_owned(), number.to_string());
        true
    }
}

/// `None` if the value stays as it is.
fn filtered(label: &str, value: &str) -> Option<String> {
    let label = label.trim_start_matches("exported_");
    // The `instance` of an exporter may also be an address that it probes.
    let is_of_platform = (OF_PLATFORM.has(label) || OF_CONTAINER.has(label))
        && !value.contains(|c: char| c.is_uppercase() || "/@?= ".contains(c));
    if is_of_platform || [NAME, "id", "image"].contains(&label) {
        return None;
    }
    let is_route = OF_ROUTE.has(label) || OF_CALLED_ROUTE.has(label) || label == "span_name";
    Some(if is_route || value.starts_with('/') {
        requests::route(value)
    } else {
        redact::name(value)
    })
}
