//! What to ask a server of Prometheus. It adds up the series that the import does not tell apart.

use super::families::{self as known, FACTS, FAMILIES, Fact, Family, Part};
use super::labels::{EXPORTED, OF_PROBES, Shape};
use super::meaning::{Description, Meaning, Metric, PARTS};
use super::named::NamedMetric;
use super::targets::OF_SCRAPE;
use std::collections::{BTreeMap, BTreeSet};
use system::notation::Words;

/// A question in PromQL for one metric. Its answer has the name of the metric, so that an import can read it.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct MetricQuery {
    name: String,
    /// The metric that the server has. It may have dots, lack the unit, or be a native histogram.
    stored: String,
    kind: Kind,
    /// Whether the instances of a service are added up.
    is_summed: bool,
    labels: BTreeSet<String>,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Kind {
    /// With the function that takes a part of a native histogram.
    Counter(&'static str),
    Buckets,
    Gauge,
}

/// What a server says about its metrics.
#[derive(Default, Debug)]
pub struct Catalog {
    /// The names of all.
    pub names: BTreeSet<String>,
    /// Those with a series that one of [`Self::selectors`] matches.
    pub labelled: BTreeSet<String>,
    /// Their types and units.
    pub descriptions: BTreeMap<String, Description>,
    /// The names of labels; only those with dots are needed.
    pub labels: BTreeSet<String>,
}

impl Catalog {
    /// Selectors for the series that may have the labels of requests.
    pub fn selectors(selector: &str) -> Vec<String> {
        let of = |(labels, pattern): (Words, &'static str)| {
            labels
                .iter()
                .map(move |label| format!("{{{label}=~\"{pattern}\",{selector}}}"))
        };
        Shape::PATTERNS.into_iter().flat_map(of).collect()
    }

    /// The queries for all metrics that an import of files would read.
    pub fn queries(&self, named: &[NamedMetric]) -> Vec<MetricQuery> {
        let mut all = BTreeMap::new();
        for stored in &self.names {
            let of_parts = PARTS.map(|(end, _)| format!("{stored}{end}"));
            let is_native = match self.descriptions.get(stored) {
                Some(description) => description.kind == "histogram",
                None => !self.names.contains(&of_parts[0]) && is_known(&of_parts[0], named),
            };
            let names = if is_native {
                &of_parts[..]
            } else {
                std::slice::from_ref(stored)
            };
            for name in names
                .iter()
                .filter_map(|name| Description::apply(&self.descriptions, name))
            {
                let name = name.replace('.', "_");
                let Some(meaning) = Meaning::of(&name, &|| self.labelled.contains(stored), named)
                else {
                    continue;
                };
                let part = meaning.requests().map(|metric| metric.part);
                let kind = match part {
                    Some(Part::Count) if is_native => Kind::Counter("histogram_count"),
                    Some(Part::Sum) if is_native => Kind::Counter("histogram_sum"),
                    Some(Part::Bucket) => Kind::Buckets,
                    _ if meaning.is_gauge() => Kind::Gauge,
                    _ => Kind::Counter(""),
                };
                let is_summed = matches!(part, Some(Part::Sum | Part::Bucket));
                let labels = self.labels_of(meaning.requests(), is_summed, named);
                let query = MetricQuery {
                    name: name.clone(),
                    stored: stored.clone(),
                    kind,
                    is_summed,
                    labels,
                };
                if is_native || !all.contains_key(&name) {
                    all.insert(name, query);
                }
            }
        }
        all.into_values().collect()
    }

    /// The labels that the import reads of a metric of requests, or of a fact.
    fn labels_of(
        &self,
        metric: Option<&Metric>,
        is_summed: bool,
        named: &[NamedMetric],
    ) -> BTreeSet<String> {
        let mut labels = match metric {
            Some(metric) => {
                let rows = metric.known_rows().into_iter().chain([metric.other_row()]);
                Vec::from_iter(rows.flat_map(|row| of_family(&FAMILIES[row])))
            }
            None => [known::OF_SERVICE, known::OF_CONTAINER, known::OF_FACTS]
                .into_iter()
                .flat_map(Words::iter)
                .collect(),
        };
        labels.extend(
            OF_SCRAPE
                .iter()
                .chain(["cluster", "namespace", "pod", "instance"]),
        );
        let mut labels = BTreeSet::from_iter(labels.into_iter().map(str::to_owned));
        let own = named
            .iter()
            .filter(|named| metric.is_some_and(|metric| metric.stem == named.stem));
        labels.extend(
            own.flat_map(|named| &named.labels)
                .map(|(label, _)| label.clone()),
        );
        let dotted = self
            .labels
            .iter()
            .filter(|label| label.contains('.') && labels.contains(&label.replace('.', "_")));
        let exported = EXPORTED.iter().filter(|label| {
            labels.contains(*label) && !(is_summed && Words("instance pod").has(label))
        });
        let all = dotted
            .map(|label| format!("{label:?}"))
            .chain(exported.map(|label| format!("exported_{label}")));
        all.chain(labels.iter().cloned()).collect()
    }
}

/// Whether a family or the user names a histogram with this part.
fn is_known(name: &str, named: &[NamedMetric]) -> bool {
    let meaning = Meaning::of(&name.replace('.', "_"), &|| false, named);
    let metric = meaning.as_ref().and_then(Meaning::requests);
    metric.is_some_and(|metric| metric.is_named || !metric.known_rows().is_empty())
}

impl MetricQuery {
    /// The queries for a server that has metrics with these names.
    pub fn all(names: &BTreeSet<String>) -> Vec<Self> {
        let names = names.clone();
        Catalog {
            names,
            ..Catalog::default()
        }
        .queries(&[])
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
        let (stored, selector) = (&self.stored, if is_of_nodes { "" } else { selector });
        if stored.contains('.') {
            format!("{{{stored:?},{selector}}}")
        } else {
            format!("{stored}{{{selector}}}")
        }
    }

    /// Its text, with rates over this many seconds.
    pub fn text(&self, selector: &str, window: u64) -> String {
        let series = self.series(selector);
        let labels = Vec::from_iter(self.labels.iter().map(String::as_str)).join(",");
        // In Prometheus this is `rate`. That of VictoriaMetrics stays as high for a whole window after a series ends.
        let mut rates = format!("increase({series}[{window}s]) / {window}");
        if self.is_summed {
            // Of pods and hosts, only what may name a service is kept. `scraped` keeps the series apart until they are added.
            rates = format!(r#"label_join({rates}, "scraped", ",", "pod", "instance")"#);
            rates = format!(r#"label_replace({rates}, "pod", "$1-x", "pod", "(.*)-.*")"#);
            rates =
                format!(r#"label_replace({rates}, "instance", "", "instance", "[^:]*[0-9].*")"#);
        }
        let rate = format!("sum by ({labels}) ({rates})");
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

/// The labels that the import reads of a family.
fn of_family(family: &Family) -> impl Iterator<Item = &'static str> {
    use known::*;
    let lists = [
        family.service,
        family.peer,
        family.route,
        OF_NAMESPACE,
        OF_PORT,
        if family.side == Side::Client {
            OF_CALLED_ROUTE
        } else {
            Words("")
        },
        OF_STORE,
        OF_METHOD,
        OF_HTTP_STATUS,
        OF_GRPC_STATUS,
        OF_PROBES,
        Words("le source_workload_namespace dst_namespace"),
        Words(OF_ERROR),
    ];
    let others = family
        .only
        .iter()
        .chain(&OF_FAILURE)
        .map(|(label, _)| *label);
    lists.into_iter().flat_map(Words::iter).chain(others)
}
