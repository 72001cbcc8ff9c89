//! What the values of a series are. That of a query or a recording rule may have lost the name of its metric: then the
//! query, the name of the file, or at last the labels say what it measures.

use super::families::{GUESSED_CPU, OF_CONTAINER, OF_ROUTE, OF_SERVICE};
use super::labels::Shape;
use super::meaning::{self, Meaning, Metric, NOT_REQUESTS, OF_COUNTERS};
use super::series::Form;
use super::store::{NAME, Raw, Store};
use system::notation::Words;

/// Labels that only metrics of requests have.
const OF_REQUESTS: Words = Words(
    "method status code status_code response_code grpc_method http_request_method http_response_status_code \
     destination_service destination_service_name",
);
const TOTALS: Words = Words("_count _sum _bucket _total");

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
) -> Option<(Meaning, Form)> {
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
    let is_total = words(&name).any(|word| TOTALS.end(word));
    // Our own queries add this to the name of a metric.
    let plain = name.trim_end_matches(":rate");
    let is_metric = !name.is_empty() && words(plain).nth(1).is_none();
    let is_labelled = || Shape::of(&raw.labels).is_of_requests;
    let of_word = |word: &str| {
        let of = |name: &str| Meaning::of(name, &is_labelled, &store.named);
        // A rule leaves out `_total`: `job:istio_requests:rate5m`.
        let of_rule = || of(&format!("{word}_total")).filter(|_| !is_metric && clue.contains(':'));
        of(word).or_else(of_rule)
    };
    let found = words(clue).find_map(of_word);
    let metric = match found {
        Some(metric) => metric,
        // A page has totals, and no rates.
        None if is_metric && (is_total || raw.is_of_page) => return None,
        None if name.is_empty() && has_any(raw, Words("created_by_kind")) => {
            Meaning::Fact("kube_pod_info")
        }
        None => match kind_of(clue) {
            None if !(name.is_empty() || has_any(raw, OF_REQUESTS) && !is_metric) => return None,
            // A gauge such as `process_cpu_usage` is a share of an unknown number of cores.
            Some(Kind::Cpu) if is_metric && plain != "cpu" && !plain.contains("cores") => {
                return None;
            }
            named => match named.unwrap_or_else(|| by_labels(raw, file, store)) {
                Kind::Requests => Meaning::Requests(Metric::counter(&name)),
                Kind::Cpu => Meaning::Fact(GUESSED_CPU),
                Kind::Other => return None,
            },
        },
    };
    if let Meaning::Fact(fact) = metric
        && let Some(unit) = meaning::unit(fact)
    {
        raw.points
            .iter_mut()
            .for_each(|(_, value)| *value *= unit as f64 / 1e9);
    }
    let form = if metric.is_gauge() {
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
    if form == Form::Counter && raw.labels.contains_key("column") {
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
    if has(OF_REQUESTS) || has(OF_ROUTE) || has(Words("le")) {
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
    // Of these, the number of measurements is that of the requests.
    const HISTOGRAMS: Words = Words("duration latency seconds bytes size p95 p99");
    let name = name.to_ascii_lowercase().replace("rate(", "(");
    let has = |wanted: Words| {
        name.split(|c: char| !c.is_ascii_alphanumeric())
            .any(|word| wanted.has(word))
    };
    let is_count = has(Words("count bucket"));
    if has(NOT_REQUESTS) || has(Words("client")) || name.contains("_sum") {
        Some(Kind::Other)
    } else if has(Words("cpu")) {
        Some(Kind::Cpu)
    } else if has(HISTOGRAMS) && !is_count || has(Words("bytes")) && has(Words("body")) {
        Some(Kind::Other)
    } else {
        (has(OF_COUNTERS)
            || has(Words("rps qps rate rates"))
            || is_count && has(Words("http rpc grpc")))
        .then_some(Kind::Requests)
    }
}
