//! Reads verdicts and numbers from the JSON and the text of results.

use super::generator::FAILURE_FLOOR;
use serde_json::Value;

pub(crate) fn list(value: &Value) -> &[Value] {
    value.as_array().map_or(&[], Vec::as_slice)
}

/// A missing number is NaN, so that every comparison with it is false.
pub(crate) fn number(value: &Value) -> f64 {
    value.as_f64().unwrap_or(f64::NAN)
}

pub(crate) fn string(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}

/// The entry of `slos` for the same workload, metric and target as `slo`.
pub(crate) fn same_slo<'a>(slos: &'a Value, slo: &Value) -> Option<&'a Value> {
    let keys = ["workload", "objective", "target"];
    list(slos)
        .iter()
        .find(|other| keys.iter().all(|key| other[key] == slo[key]))
}

pub(crate) fn describe(slo: &Value) -> String {
    let [workload, metric, verdict] =
        ["workload", "objective", "verdict"].map(|key| string(&slo[key]));
    let value = number(slo["value"].get("mean").unwrap_or(&slo["value"]));
    let target = &slo["target"];
    format!("{workload}.{metric} {verdict} ({value:.3}, target {target})")
}

/// The first SLO that a run clearly misses.
pub(crate) fn miss(run: &Value) -> Option<String> {
    let mut slos = list(&run["slo"]).iter();
    slos.find(|slo| slo["verdict"] == "missed").map(describe)
}

/// Whether a run clearly meets its SLOs, and also the limits that a search may add to them.
pub(crate) fn meets(run: &Value) -> bool {
    let slos = list(&run["slo"]);
    let within_floor =
        |name| number(&run["workloads"][name]["availability"]["low"]) >= 1.0 - FAILURE_FLOOR;
    !slos.is_empty()
        && slos.iter().all(|slo| slo["verdict"] == "met")
        && without_slo(run, "availability").all(within_floor)
        && without_slo(run, "degraded").all(|name| run["workloads"][name]["degraded"] == 0)
}

/// The first workload without an availability SLO that clearly fails more often in `run` than in `baseline`.
/// The margin is three binomial standard errors, and three times the floor because failures come in clusters.
pub(crate) fn added_failures(baseline: &Value, run: &Value) -> Option<String> {
    // A model without any SLO is only held to not being saturated.
    list(&baseline["slo"]).first()?;
    without_slo(run, "availability").find_map(|name| {
        let [(before, baseline_variance), (after, variance)] = [baseline, run].map(|run| {
            let count = |key| number(&run["workloads"][name][key]);
            let ended = count("issued") - count("in_flight");
            let failed = 1.0 - count("succeeded") / ended;
            (failed, failed * (1.0 - failed) / ended)
        });
        let margin = 3.0 * (FAILURE_FLOOR + (baseline_variance + variance).sqrt());
        (after > before + margin).then(|| format!("{after:.3} of {name} fail, up from {before:.3}"))
    })
}

/// The workloads that have no SLO for `metric`.
fn without_slo<'a>(run: &'a Value, metric: &'a str) -> impl Iterator<Item = &'a String> {
    let workloads = run["workloads"].as_object().into_iter().flatten();
    workloads.map(|(name, _)| name).filter(move |&name| {
        let mut slos = list(&run["slo"]).iter();
        !slos.any(|slo| slo["workload"] == *name && slo["objective"] == metric)
    })
}

/// The numbers in `text` that are followed by `unit`, as they are written but for commas.
pub(crate) fn numbers_before(text: &str, unit: &str) -> Vec<String> {
    let is_other = |letter: char| !letter.is_ascii_digit() && !".,".contains(letter);
    text.match_indices(unit)
        .filter(|(at, _)| !text[at + unit.len()..].starts_with(char::is_alphabetic))
        .filter_map(|(at, _)| {
            text[..at]
                .trim_end_matches("req")
                .trim_end()
                .rsplit(is_other)
                .next()
        })
        .map(|digits| digits.replace(',', ""))
        .filter(|digits| digits.parse::<f64>().is_ok())
        .collect()
}

/// Whether `digits` are `value`, rounded in either direction to their last place or to three significant digits.
pub(crate) fn is_rounded(digits: &str, value: f64) -> bool {
    let decimals = digits.split_once('.').map_or(0, |(_, rest)| rest.len());
    let last_place = 0.1_f64.powi(decimals as i32);
    // Trailing zeros are not printed, so `8` stands for 8.0, and not for 8.9.
    let tolerance = last_place.min(0.05 * value).max(0.005 * value);
    (digits.parse::<f64>().unwrap() - value).abs() <= tolerance
}
