//! Takes the values out of the labels of series, before they are used or saved.

use super::families::{OF_CALLED_ROUTE, OF_ROUTE, OF_SERVICE, Part};
use super::labels::is_word_of_probes;
use super::meaning::Meaning;
use super::series::{Labels, Series};
use super::store::NAME;
use super::tally::bound;
use recordings::naming::{self, Operation, path};
use std::collections::{BTreeMap, BTreeSet};
use system::System;
use system::notation::{Words, requests};

/// Labels that may have a raw path. The others with a route have a declared one.
const OF_PATHS: Words = Words("uri path http_target url http_url endpoint span_name");
/// Keeps series apart whose other labels have become the same.
const NUMBER: &str = "redacted";

/// Filters the labels of series that belong together.
#[derive(Default, Debug)]
pub struct Redaction {
    /// A number for the values that were changed.
    numbers: BTreeMap<Vec<String>, usize>,
    paths: path::Reader,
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

    /// Returns whether a label has changed. Raw paths keep their words until [`Self::settle`].
    pub(super) fn filter(&mut self, labels: &mut Labels) -> bool {
        let has_template = has_template_as_uri(labels);
        let mut originals = Vec::new();
        for (label, value) in labels.iter_mut() {
            let label = label.trim_start_matches("exported_");
            let new = if [NAME, "image"].contains(&label) {
                continue;
            } else if may_have_path(label, has_template) {
                requests::route(&Operation::of_label(value, &mut self.paths).text)
            } else if OF_ROUTE.has(label) || OF_CALLED_ROUTE.has(label) {
                requests::route(&naming::declared(value))
            } else {
                naming::declared(value)
            };
            if new != *value {
                originals.push(std::mem::replace(value, new));
            }
        }
        let has_changed = !originals.is_empty();
        if has_changed {
            self.keep_apart(labels, originals);
        }
        has_changed
    }

    fn keep_apart(&mut self, labels: &mut Labels, mut originals: Vec<String>) {
        originals.extend(labels.remove(NUMBER));
        let next = self.numbers.len();
        let number = self.numbers.entry(originals).or_insert(next);
        labels.insert(NUMBER.to_owned(), number.to_string());
    }

    /// Leaves out the segments of raw paths that may be values, and says which paths that has joined.
    pub(super) fn settle(&mut self, all: &mut BTreeMap<Meaning, Vec<Series>>, system: &mut System) {
        let mut names = BTreeMap::new();
        let mut joined = BTreeSet::new();
        for (group, counts) in requests_by_path(all) {
            let counted: Vec<_> = counts
                .iter()
                .map(|(path, count)| (&**path, *count))
                .collect();
            let settled = path::settle(&counted, requests::MASK, &is_word_of_probes);
            let settled: BTreeMap<_, _> = counts.into_keys().zip(settled).collect();
            names.insert(group, settled);
        }
        for series in all.values_mut().flatten() {
            for (group, path) in raw_paths(series) {
                let name = &names[&group][&path];
                if *name == path {
                    continue;
                }
                let about = if group.service.is_empty() {
                    &*series.file
                } else {
                    &group.service
                };
                joined.insert((about.to_owned(), name));
                series.labels.insert(group.label.to_owned(), name.clone());
                self.keep_apart(&mut series.labels, vec![path]);
            }
        }
        for (about, name) in joined {
            system.note(about, requests::joined(name));
        }
    }
}

/// The paths that are compared with each other.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Group {
    service: String,
    /// Of a client's metric.
    callee: String,
    label: &'static str,
}

/// The number of requests for each raw path. Several metrics may count the same requests, so the highest count is taken.
fn requests_by_path(
    all: &BTreeMap<Meaning, Vec<Series>>,
) -> BTreeMap<Group, BTreeMap<String, f64>> {
    let mut highest: BTreeMap<Group, BTreeMap<String, f64>> = BTreeMap::new();
    for (meaning, of_metric) in all {
        let mut counts: BTreeMap<_, f64> = BTreeMap::new();
        for series in of_metric {
            let counts_all = match meaning.requests().map(|metric| metric.part) {
                Some(Part::Count | Part::Counter) => true,
                Some(Part::Bucket) => bound(series) == Some(f64::INFINITY),
                _ => false,
            };
            let total = series.points.last().filter(|_| counts_all);
            for key in raw_paths(series) {
                *counts.entry(key).or_default() += total.map_or(0.0, |(_, total)| *total);
            }
        }
        for ((group, path), count) in counts {
            let known = highest.entry(group).or_default().entry(path).or_default();
            *known = known.max(count);
        }
    }
    highest
}

fn raw_paths(series: &Series) -> Vec<(Group, String)> {
    const OF_CALLEE: Words = Words("server_address net_peer_name client_name clientName");
    let has_template = has_template_as_uri(&series.labels);
    let mut paths = Vec::new();
    for label in OF_PATHS.iter().filter(|it| may_have_path(it, has_template)) {
        if let Some(path) = series.label(label).filter(|path| path::is_raw(path)) {
            let [service, callee] = [OF_SERVICE, OF_CALLEE]
                .map(|labels| series.values(labels).next().unwrap_or_default().to_owned());
            paths.push((
                Group {
                    service,
                    callee,
                    label,
                },
                path.to_owned(),
            ));
        }
    }
    paths
}

fn may_have_path(label: &str, has_template_as_uri: bool) -> bool {
    OF_PATHS.has(label) && !(label == "uri" && has_template_as_uri)
}

/// Micrometer's servers declare their routes in the label `uri`.
fn has_template_as_uri(labels: &Labels) -> bool {
    labels
        .get(NAME)
        .is_some_and(|name| name.contains("http_server_requests"))
}
