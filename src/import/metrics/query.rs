//! What to ask a server of Prometheus. It adds up the series that the import does not tell apart.

use super::families::{self as labels, FACTS, FAMILIES, Fact, Family, Part};
use super::traffic::OF_PROBES;
use crate::notation::Words;
use std::collections::{BTreeMap, BTreeSet};

/// A question in PromQL for one metric. Its answer has the name of the metric, so that an import can read it.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct MetricQuery {
    name: String,
    /// The metric that the server has: another than `name` for a part of a native histogram.
    stored: String,
    kind: Kind,
    labels: BTreeSet<&'static str>,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Kind {
    /// With the function that takes a part of a native histogram.
    Counter(&'static str),
    Buckets,
    Gauge,
}

impl MetricQuery {
    /// The queries for a server that has metrics with these names.
    pub fn all(names: &BTreeSet<String>) -> Vec<Self> {
        let mut all: BTreeMap<String, Self> = BTreeMap::new();
        let mut add = |name: &str, stored: &str, kind, labels: Vec<&'static str>| {
            let new = || Self {
                name: name.to_owned(),
                stored: stored.to_owned(),
                kind,
                labels: BTreeSet::new(),
            };
            all.entry(name.to_owned())
                .or_insert_with(new)
                .labels
                .extend(labels);
        };
        for family in FAMILIES {
            let is_native = names.contains(family.histogram);
            for (name, part) in family.metrics() {
                let (kind, stored) = match part {
                    Part::Count if is_native => {
                        (Kind::Counter("histogram_count"), family.histogram)
                    }
                    Part::Sum if is_native => (Kind::Counter("histogram_sum"), family.histogram),
                    Part::Bucket => (
                        Kind::Buckets,
                        if is_native { family.histogram } else { &name },
                    ),
                    _ => (Kind::Counter(""), &*name),
                };
                if names.contains(stored) {
                    add(&name, stored, kind, of_family(family, part));
                }
            }
        }
        for (name, fact) in FACTS.iter().filter(|(name, _)| names.contains(*name)) {
            let lists = [
                labels::OF_SERVICE,
                labels::OF_CONTAINER,
                labels::OF_FACTS,
                Words("namespace"),
            ];
            let kind = if Fact::is_counter(*fact) {
                Kind::Counter("")
            } else {
                Kind::Gauge
            };
            add(
                name,
                name,
                kind,
                lists.into_iter().flat_map(Words::iter).collect(),
            );
        }
        all.into_values().collect()
    }

    /// The name of the series in its answer, without `:rate`.
    pub fn name(&self) -> &str {
        &self.name
    }

    /// Whether its values over time matter. Of the others, few points are enough.
    pub fn is_fine(&self) -> bool {
        matches!(self.kind, Kind::Counter(_))
    }

    /// The series that it reads. `selector` has matchers such as `namespace="shop"`. Nodes belong to no namespace.
    pub fn series(&self, selector: &str) -> String {
        let is_of_nodes = FACTS.contains(&(&self.name, Fact::NodeCores));
        format!(
            "{}{{{}}}",
            self.stored,
            if is_of_nodes { "" } else { selector }
        )
    }

    /// Its text, with rates over this many seconds.
    pub fn text(&self, selector: &str, window: u64) -> String {
        let (series, labels) = (
            self.series(selector),
            Vec::from_iter(self.labels.iter().copied()).join(","),
        );
        let rate = format!("sum by ({labels}) (rate({series}[{window}s]))");
        let (values, end) = match self.kind {
            Kind::Counter(part) => (format!("{part}({rate})"), ":rate"),
            Kind::Buckets => (rate, ":rate"),
            Kind::Gauge => (format!("max by ({labels}) ({series})"), ""),
        };
        format!(
            "label_replace({values}, \"__name__\", \"{}{end}\", \"\", \"\")",
            self.name
        )
    }
}

/// The labels that the import reads.
fn of_family(family: &Family, part: Part) -> Vec<&'static str> {
    use labels::*;
    let lists = [
        family.service,
        family.peer,
        family.route,
        OF_NAMESPACE,
        OF_METHOD,
        OF_PORT,
        OF_STORE,
        OF_HTTP_STATUS,
        OF_GRPC_STATUS,
        OF_PROBES,
        Words("le source_workload_namespace dst_namespace"),
        Words(OF_ERROR),
        // Instances are counted once.
        Words(if part == Part::Count {
            "pod instance"
        } else {
            ""
        }),
    ];
    let others = family
        .only
        .iter()
        .chain(&OF_FAILURE)
        .map(|(label, _)| *label);
    lists
        .into_iter()
        .flat_map(Words::iter)
        .chain(others)
        .collect()
}
