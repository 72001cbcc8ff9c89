//! What a series measures: by its name, by its query, by the name of its file, or at last by its labels.

use super::families::{GUESSED, GUESSED_CPU, OF_CONTAINER, OF_SERVICE};
use super::series::Form;
use super::store::{KNOWN, NAME, Raw, Store};
use crate::notation::Words;

/// Labels that only metrics of requests have.
const OF_REQUESTS: Words = Words(
    "method status code status_code response_code grpc_method http_request_method http_response_status_code \
     destination_service destination_service_name",
);
const PARTS: Words = Words("_count _sum _bucket");

#[derive(Clone, Copy, PartialEq)]
enum Kind {
    Requests,
    /// In cores.
    Cpu,
    Other,
}

/// The metric under which a series is kept, and what its values are; `None` if it is of no use. An answer has neither
/// its query, unless it was added, nor the name of a metric after `rate`.
pub(super) fn meaning(
    raw: &mut Raw,
    file: &str,
    query: &str,
    store: &mut Store,
) -> Option<(String, Form)> {
    if raw.points.iter().any(|(_, value)| *value < 0.0) || has_any(raw, Words("quantile")) {
        return None;
    }
    let name = raw
        .labels
        .get(NAME)
        .map_or(query, String::as_str)
        .to_owned();
    // The labels of a query say nothing about its values.
    let name = Vec::from_iter(name.split(['{', '}']).step_by(2)).concat();
    let file_name = file.rsplit(['/', '\\']).next().unwrap_or(file);
    let clue = if name.is_empty() { file_name } else { &name };
    if clue.contains('/') || clue.contains("quantile") {
        return None;
    }
    let is_total = words(&name).any(|word| PARTS.end(word) || word.ends_with("_total"));
    let metric = match known(clue).or_else(|| durations(clue)) {
        Some(metric) => metric,
        None if name.is_empty() && has_any(raw, Words("created_by_kind")) => {
            "kube_pod_info".to_owned()
        }
        None => match kind_of(clue) {
            // A page has totals, and no rates.
            _ if raw.is_of_page && !is_total => return None,
            None if !(name.is_empty()
                || has_any(raw, OF_REQUESTS) && (is_total || name.contains(':'))) =>
            {
                return None;
            }
            named => match named.unwrap_or_else(|| by_labels(raw, file, store)) {
                Kind::Requests => GUESSED.counter.to_owned(),
                Kind::Cpu => GUESSED_CPU.to_owned(),
                Kind::Other => return None,
            },
        },
    };
    let form = if KNOWN[&metric] == Form::Gauge {
        Form::Gauge
    } else if name.is_empty() {
        by_values(raw, file, store)
    } else if name.contains(':') || name.contains("rate(") {
        Form::Rate
    } else if let Some(seconds) = window_of_increase(&name) {
        raw.points
            .iter_mut()
            .for_each(|(_, value)| *value /= seconds);
        Form::Rate
    } else if is_total {
        Form::Counter
    } else {
        Form::Rate
    };
    if metric == GUESSED.counter && form == Form::Counter {
        store.note(file, "is a counter: the model uses its increase per second");
    }
    Some((metric, form))
}

fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|c: char| !c.is_ascii_alphanumeric() && c != '_')
}

fn has_any(raw: &Raw, labels: Words) -> bool {
    labels.iter().any(|label| raw.labels.contains_key(label))
}

/// The known metric in a name, a query or a recording rule. A rule leaves out `_total`: `job:istio_requests:rate5m`.
fn known(clue: &str) -> Option<String> {
    let is_rule = clue.contains(':');
    words(clue).find_map(|word| {
        let names = [
            Some(word.to_owned()),
            is_rule.then(|| format!("{word}_total")),
        ];
        names
            .into_iter()
            .flatten()
            .find(|name| KNOWN.contains_key(name))
    })
}

/// The part of a histogram of durations that no family has, such as `shop_request_duration_seconds_sum`.
fn durations(clue: &str) -> Option<String> {
    let of = |word: &str| {
        let part = PARTS.iter().find(|part| word.ends_with(part))?;
        let stem = word.strip_suffix(part)?.strip_suffix("_seconds")?;
        let is_of_requests = kind_of(&format!("{stem}_count")) == Some(Kind::Requests);
        is_of_requests.then(|| format!("{}{part}", GUESSED.histogram))
    };
    words(clue).find_map(of)
}

/// The seconds in a query such as `increase(requests_total[5m])`.
fn window_of_increase(query: &str) -> Option<f64> {
    let window = query.split_once("increase(")?.1.split(['[', ']']).nth(1)?;
    let seconds = model::parse_duration(window).ok()?.as_nanos() as f64 / 1e9;
    (seconds > 0.0).then_some(seconds)
}

fn by_labels(raw: &Raw, file: &str, store: &mut Store) -> Kind {
    /// No container is likely to use more.
    const MAX_CORES: f64 = 64.0;
    let has = |labels| has_any(raw, labels);
    if has(OF_REQUESTS) || has(GUESSED.route) || has(Words("le")) {
        return Kind::Requests;
    }
    let (kind, what) = if has(Words("image cpu")) || has(OF_CONTAINER) && !has(OF_SERVICE) {
        if raw.points.iter().any(|(_, value)| *value > MAX_CORES) {
            return Kind::Other;
        }
        (Kind::Cpu, "CPU usage in cores")
    } else {
        (Kind::Requests, "requests per second")
    };
    let text = format!(
        "does not say what it measures, and is read as {what}; `requests` or `cpu` in the name of the file says it"
    );
    store.note(file, text);
    kind
}

/// A series without a name is a rate, or a sum of counters. Those only grow, but when a process starts again.
fn by_values(raw: &Raw, file: &str, store: &mut Store) -> Form {
    /// A rate that only grows is seldom as high.
    const HIGH: f64 = 10_000.0;
    let changes = Vec::from_iter(raw.points.windows(2).map(|pair| pair[1].1 - pair[0].1));
    let count = |is_meant: fn(&&f64) -> bool| changes.iter().filter(is_meant).count();
    let (rises, falls) = (
        count(|change| **change > 0.0),
        count(|change| **change < 0.0),
    );
    if rises < 3 || 20 * falls > rises {
        Form::Rate
    } else if raw.points.iter().any(|(_, value)| *value > HIGH) {
        store.note(file, "has no name, and only grows: it is read as a counter. If it is a rate, add its `query` to the file");
        Form::Counter
    } else {
        store.note(file, "has no name, and only grows: it is read as a rate. If it is a counter, query `rate(…)`");
        Form::Rate
    }
}

/// What the name of a metric or a file, or a query, says about the values.
fn kind_of(name: &str) -> Option<Kind> {
    const OTHERS: Words = Words(
        "error errors failed failures throttled throttling cfs limit limits resource memory flight inflight active \
         percent client promhttp prometheus otelcol apiserver kubelet control spec machine node created max gc",
    );
    // Of these, the number of measurements is that of the requests.
    const HISTOGRAMS: Words = Words("duration latency seconds bytes size p95 p99");
    const REQUESTS: Words = Words("request requests rps qps hits calls handled rate rates");
    let name = name.to_ascii_lowercase().replace("rate(", "(");
    let has = |wanted: Words| {
        name.split(|c: char| !c.is_ascii_alphanumeric())
            .any(|word| wanted.has(word))
    };
    let is_count = has(Words("count bucket"));
    if has(OTHERS) || name.contains("_sum") {
        Some(Kind::Other)
    } else if has(Words("cpu")) {
        Some(Kind::Cpu)
    } else if has(HISTOGRAMS) && !is_count || has(Words("bytes")) && has(Words("body")) {
        Some(Kind::Other)
    } else {
        (has(REQUESTS) || is_count && has(Words("http rpc grpc"))).then_some(Kind::Requests)
    }
}
