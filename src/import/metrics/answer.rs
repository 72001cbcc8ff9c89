//! Answers of Prometheus' HTTP API v1, one or several in a file.

use super::meaning::Meaning;
use super::named::NamedMetric;
use super::store::{NAME, Raw, Store};
use recordings::prometheus::{Answer, Native, Values};
use sorted::Order;
use std::rc::Rc;
use system::{Gap, GapKind};

/// Whether a file that begins like this has answers in JSON.
pub fn is_answer(head: &[u8]) -> bool {
    let head = String::from_utf8_lossy(&head[..head.len().min(4096)]);
    let has = |key: &str| head.contains(&format!("\"{key}\""));
    // Some programs sort the keys.
    let has_series = has("data") && has("result") && (has("metric") || has("histograms"));
    head.trim_start().starts_with('{') && (has("resultType") || has("errorType") || has_series)
}

pub(super) fn add(file: &str, answers: Vec<Answer>, store: &mut Store) {
    if answers.iter().any(|answer| answer.error_type.is_some()) {
        store.note(
            file,
            "is an error of Prometheus, and has no values: correct the query as it says",
        );
    } else if answers
        .iter()
        .all(|answer| answer.data.result.is_empty() && answer.warnings.is_empty())
    {
        store.note(
            file,
            "has no series: check the name of the metric and the range of time",
        );
    }
    let name = Rc::from(file);
    for answer in answers {
        if answer.start.is_some() {
            store.note(
                file,
                "`start` and `end` are not Prometheus keys: the timestamps of the values are used",
            );
        }
        for warning in answer.warnings {
            store.gaps.insert(Gap::new(
                GapKind::Uncertain,
                file,
                format!("the server warns: {warning}"),
            ));
        }
        if answer.is_partial {
            let text =
                "the server says that its response is partial, so rates may be too low: ask again";
            store.gaps.insert(Gap::new(GapKind::Partial, file, text));
        }
        for mut values in answer.data.result {
            values.histograms.extend(values.histogram.take());
            for raw in as_classic(&values, &answer.query, &store.named) {
                store.add(&name, &answer.query, raw);
            }
            if values.histograms.is_empty() {
                let points = values.values.into_iter().chain(values.value);
                let points = points.map(|(at, value)| (at.0, value.0)).collect();
                store.add(&name, &answer.query, Raw::new(values.metric, points));
            }
        }
    }
}

/// The series that a classic histogram with the same buckets has.
fn as_classic(values: &Values, query: &str, named: &[NamedMetric]) -> Vec<Raw> {
    let (metric, histograms) = (&values.metric, &values.histograms);
    if histograms.is_empty() {
        return Vec::new();
    }
    let mut words = query.split(|c: char| !c.is_ascii_alphanumeric() && c != '_');
    let in_query =
        words.find(|word| Meaning::of(&format!("{word}_count"), &|| false, named).is_some());
    // Without a name, it is a rate unless it grows. Its unit is then taken to be the usual one.
    let grows =
        histograms.len() > 3 && histograms.is_sorted_by(|(_, a), (_, b)| a.count.0 < b.count.0);
    let is_rate = query.contains("rate(") || query.is_empty() && !grows;
    let unnamed = in_query.unwrap_or("request_duration_seconds").to_owned()
        + if is_rate { ":rate" } else { "" };
    let name = metric.get(NAME).unwrap_or(&unnamed);
    // `name:rate`, and the name in the middle of a rule such as `job:name:rate5m`.
    let (stem, rule) = name.split_at(name.rfind(':').unwrap_or(name.len()));
    let series = |part: &str, bound: Option<f64>, value: &dyn Fn(&Native) -> f64| {
        let mut labels = metric.clone();
        labels.insert(
            NAME.to_owned(),
            format!("{}{part}{rule}", stem.trim_end_matches(part)),
        );
        labels.extend(bound.map(|bound| ("le".to_owned(), bound.to_string())));
        let points = histograms
            .iter()
            .map(|(at, native)| (at.0, value(native)))
            .collect();
        Raw::new(labels, points)
    };
    let buckets = histograms.iter().flat_map(|(_, native)| &native.buckets);
    let mut bounds = Vec::from_iter(buckets.flat_map(|(_, low, high, _)| [low.0, high.0]));
    bounds.order_by(f64::total_cmp);
    bounds.dedup();
    let up_to = |bound: f64| {
        series("_bucket", Some(bound), &|native| {
            let below = native
                .buckets
                .iter()
                .filter(|(_, _, high, _)| high.0 <= bound);
            below.map(|(.., count)| count.0).sum()
        })
    };
    let mut all = Vec::from_iter(bounds.into_iter().filter(|bound| *bound > 0.0).map(up_to));
    // A histogram that is named as buckets stands beside its count and its sum.
    if !stem.ends_with("_bucket") {
        all.push(series("_count", None, &|native| native.count.0));
        all.push(series("_sum", None, &|native| native.sum.0));
    }
    all
}
