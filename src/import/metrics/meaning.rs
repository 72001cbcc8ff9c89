//! What a metric measures, by its type, its unit and its labels. Files and the queries to a server both ask here, so the
//! same series give the same model.

use super::families::{FACTS, FAMILIES, Family, GUESSED_CPU, Part, Protocol, Side};
use super::named::NamedMetric;
use serde::Deserialize;
use std::collections::BTreeMap;
use system::notation::Words;

/// The ends of the names of the series of a histogram or a summary.
pub(super) const PARTS: [(&str, Part); 3] = [
    ("_count", Part::Count),
    ("_sum", Part::Sum),
    ("_bucket", Part::Bucket),
];
/// Units of time as names and metadata have them, with their nanoseconds.
const UNITS: [(Words, u64); 4] = [
    (Words("seconds s"), 1_000_000_000),
    (Words("milliseconds ms millis"), 1_000_000),
    (Words("microseconds us micros"), 1_000),
    (Words("nanoseconds ns nanos"), 1),
];
/// Words in the names of metrics that count something else, or only some of the requests.
pub(super) const NOT_REQUESTS: Words = Words(
    "error errors failed failures exceptions throttled throttling cfs limit limits resource memory flight inflight \
     active percent promhttp prometheus otelcol apiserver kubelet control spec machine node created max gc",
);
/// The starts of the names of the platform's own metrics, and of those of gateways that no family has.
const PLATFORM: Words = Words(
    "alertmanager_ apiextensions_ authentication_ authorization_ coredns_ cortex_ envoy_ etcd_ go_ grafana_ kube_ \
     kubeproxy_ loki_ nginx_ingress_ otel_ rest_client_ scheduler_ spring_security_ system_ tempo_ thanos_ traefik_ vm_",
);
/// Words in the names of counters of requests, and in those of their histograms.
pub(super) const OF_COUNTERS: Words = Words("request requests responses hits calls handled");
const OF_HISTOGRAMS: Words = Words("request requests response http rpc grpc");

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Meaning {
    /// The metric in `FACTS`.
    Fact(&'static str),
    Requests(Metric),
}

/// One part of a metric of requests.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Metric {
    /// Without the part of a histogram.
    pub(super) name: String,
    /// Also without its unit.
    pub(super) stem: String,
    pub(super) part: Part,
    /// In nanoseconds, if it is stated.
    pub(super) unit: Option<u64>,
    /// Whether the user has named it.
    pub(super) is_named: bool,
}

/// The metadata of a metric, from a server or from the `TYPE` and `UNIT` lines of a page.
#[derive(Clone, Default, Debug, Deserialize)]
#[serde(default)]
pub struct Description {
    #[serde(rename = "type")]
    pub(super) kind: String,
    pub(super) unit: String,
}

impl Description {
    /// The name of a series with the unit that its metadata adds; `None` for a gauge that is named like a histogram.
    pub(super) fn apply(all: &BTreeMap<String, Self>, name: &str) -> Option<String> {
        let Some((metric, end, _)) = split(name).filter(|_| Meaning::fact(name).is_none()) else {
            return Some(name.to_owned());
        };
        match all.get(name).or(all.get(metric)) {
            Some(own) if own.kind.starts_with("gauge") => None,
            Some(own)
                if unit(metric).is_none()
                    && let Some((names, _)) =
                        UNITS.iter().find(|(names, _)| names.has(&own.unit)) =>
            {
                Some(format!("{metric}_{}{end}", names.iter().next()?))
            }
            _ => Some(name.to_owned()),
        }
    }
}

/// The histogram of which a series with this name is a part, the end of the name, and the part.
pub(super) fn split(name: &str) -> Option<(&str, &'static str, Part)> {
    PARTS
        .iter()
        .find_map(|(end, part)| Some((name.strip_suffix(end)?, *end, *part)))
}

/// The nanoseconds in the unit of time in a name.
pub(super) fn unit(name: &str) -> Option<u64> {
    let of = |word| UNITS.iter().find(|(names, _)| names.has(word));
    name.rsplit('_').find_map(of).map(|(_, unit)| *unit)
}

/// A name without its unit.
pub(super) fn stem(name: &str) -> String {
    Vec::from_iter(name.split('_').filter(|word| unit(word).is_none())).join("_")
}

fn has_word(name: &str, words: Words) -> bool {
    name.split('_').any(|word| words.has(word))
}

impl Meaning {
    /// That of the counter, gauge or part of a histogram with this name. `is_labelled` says whether it has the labels of
    /// requests.
    pub(super) fn of(
        name: &str,
        is_labelled: &dyn Fn() -> bool,
        named: &[NamedMetric],
    ) -> Option<Self> {
        if let Some(fact) = Self::fact(name) {
            return Some(fact);
        }
        let is_of_application = || !PLATFORM.begin(name) && !has_word(name, NOT_REQUESTS);
        if let Some((name, _, part)) = split(name) {
            let stem = stem(name);
            let named = named.iter().find(|named| named.stem == stem);
            let unit = named.and_then(|named| named.unit).or(unit(name));
            let is_time = unit.is_some() || has_word(name, Words("duration latency time"));
            let is_of_requests = named.is_some()
                || FAMILIES
                    .iter()
                    .any(|family| !family.is_other() && family.histogram == stem)
                || is_time
                    && is_of_application()
                    && (has_word(name, OF_HISTOGRAMS) || is_labelled());
            let (name, is_named) = (name.to_owned(), named.is_some());
            if is_of_requests {
                return Some(Self::Requests(Metric {
                    name,
                    stem,
                    part,
                    unit,
                    is_named,
                }));
            }
        }
        let mut counter = Metric::counter(name);
        let known = || FAMILIES.iter().filter(|_| !name.is_empty());
        if known().any(|family| family.failures == name) {
            counter.part = Part::Failures;
        } else if !known().any(|family| family.counter == name) {
            let is_amount =
                unit(name).is_some() || has_word(name, Words("bytes size duration latency time"));
            // Some libraries count requests by a metric such as `request_count`.
            if !Words("_total _count").end(name) || !is_of_application() {
                return None;
            } else if has_word(name, Words("cpu")) {
                return name
                    .ends_with("seconds_total")
                    .then_some(Self::Fact(GUESSED_CPU));
            } else if is_amount || !has_word(name, OF_COUNTERS) && !is_labelled() {
                return None;
            }
        }
        Some(Self::Requests(counter))
    }

    fn fact(name: &str) -> Option<Self> {
        FACTS
            .iter()
            .find(|(own, _)| *own == name)
            .map(|(own, _)| Self::Fact(own))
    }

    pub(super) fn requests(&self) -> Option<&Metric> {
        match self {
            Self::Requests(metric) => Some(metric),
            Self::Fact(_) => None,
        }
    }

    pub(super) fn is_gauge(&self) -> bool {
        FACTS
            .iter()
            .any(|(name, fact)| !fact.is_counter() && *self == Self::Fact(name))
    }
}

impl Metric {
    pub(super) fn counter(name: &str) -> Self {
        Self {
            name: name.to_owned(),
            stem: name.to_owned(),
            part: Part::Counter,
            unit: None,
            is_named: false,
        }
    }

    pub(super) fn is_counter(&self) -> bool {
        matches!(self.part, Part::Counter | Part::Failures)
    }

    /// The rows of `FAMILIES` that name it.
    pub(super) fn known_rows(&self) -> Vec<usize> {
        let names = |family: &Family| match self.part {
            Part::Counter => family.counter,
            Part::Failures => family.failures,
            _ => family.histogram,
        };
        let rows = (0..FAMILIES.len()).filter(|_| !self.stem.is_empty());
        rows.filter(|row| names(&FAMILIES[*row]) == self.stem)
            .collect()
    }

    /// Its row if none names it: by the side and the protocol that its name shows.
    pub(super) fn other_row(&self) -> usize {
        const CALLS: Words =
            Words("client outgoing outbound upstream external db database sql query cache redis");
        let has = |words| !self.is_named && has_word(&self.name, words);
        let side = if has(CALLS) && !has(Words("server")) {
            Side::Client
        } else {
            Side::Server
        };
        let protocols = [
            (Words("rpc grpc"), Protocol::Rpc),
            (Words("http"), Protocol::Http),
        ];
        let protocol = protocols
            .iter()
            .find(|(words, _)| has(*words))
            .map(|(_, protocol)| *protocol);
        let is_it = |family: &Family| {
            family.is_other() && family.side == side && family.protocol == protocol
        };
        FAMILIES
            .iter()
            .position(is_it)
            .expect("each side and protocol has a row")
    }
}
