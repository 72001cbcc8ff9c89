//! Envoy's filters that refuse requests before they are routed: each is a layer of the proxy's `admission`.

use super::filters::percentage;
use super::{nanos, time};
use crate::document::Node;
use crate::document::Notes;
use system::notation::{FlowMap, digits};
use system::{Sourced, System};

/// The key of a layer, and its value.
type Layer = Sourced<(&'static str, FlowMap)>;
type Read = fn(&Node, &mut System) -> Option<Layer>;

/// The key of a service for a filter that lets no request in.
const REFUSAL: &str = "refuse";

/// The kinds of filter, each with what reads its settings.
pub(super) const FILTERS: [(&str, Read); 3] = [
    ("localratelimit", rate_limit),
    ("adaptiveconcurrency", adaptive_concurrency),
    ("admissioncontrol", admission_control),
];

/// Gives a proxy the layers of a listener, in the order of their filters.
pub(super) fn add(proxy: &str, layers: &[Layer], listener: &Node, system: &mut System) {
    if let Some(refusal) = layers.iter().find(|layer| layer.value.0 == REFUSAL) {
        return system.set(proxy, REFUSAL, "{}", refusal.origin.clone());
    }
    let Some(first) = layers.first() else {
        return;
    };
    let maps = layers
        .iter()
        .map(|layer| FlowMap::new(layer.value.0, &layer.value.1).to_string());
    let text = match &*Vec::from_iter(maps) {
        [only] => only.clone(),
        all => format!("[{}]", all.join(", ")),
    };
    if system
        .service(proxy)
        .declared("admission")
        .is_some_and(|known| known != text)
    {
        let text = "another listener has other limits: in the model, those of this one apply to all requests";
        system.doubt_at(listener, text);
    }
    system.set(proxy, "admission", text, first.origin.clone());
}

/// The token bucket of each process (`local_rate_limit.proto`).
fn rate_limit(settings: &Node, system: &mut System) -> Option<Layer> {
    let bucket = settings.get("token_bucket");
    let interval = nanos(bucket.get("fill_interval")).filter(|interval| *interval > 0.0)?;
    let burst = bucket.get("max_tokens").count_from_zero()?;
    let [enabled, enforced] = ["filter_enabled", "filter_enforced"]
        .map(|key| percentage(settings.get(key).get("default_value")));
    let is_per_connection = settings
        .get("local_rate_limit_per_downstream_connection")
        .is_true();
    if enabled.min(enforced) == 0.0 {
        let text = "this rate limit has no effect: `filter_enabled` or `filter_enforced` is 0, as they are unless set";
        system.note_if_set(settings, text);
        return None;
    } else if is_per_connection || enabled.min(enforced) < 100.0 {
        let text = "this rate limit is left out: it is for each connection, or for a share of the requests";
        system.doubt_if_set(settings, text);
        return None;
    }
    if burst == 0 {
        return Some(bucket.declares((REFUSAL, FlowMap::default())));
    }
    let tokens = f64::from(bucket.get("tokens_per_fill").count().unwrap_or(1));
    let rate = format!("{}/s", digits(tokens * 1e9 / interval));
    let keys = FlowMap::new("rate", rate).with("burst", burst);
    Some(bucket.declares(("rate_limit", FlowMap::new("token_bucket", keys))))
}

/// The gradient controller (`adaptive_concurrency.proto`). The model has the same defaults.
fn adaptive_concurrency(settings: &Node, system: &mut System) -> Option<Layer> {
    let controller = enabled(settings)?.get("gradient_controller_config");
    let [limit, baseline] =
        ["concurrency_limit_params", "min_rtt_calc_params"].map(|key| controller.get(key));
    let text = "`fixed_value` is left out: the model measures the minimum latency";
    system.doubt_if_set(baseline.get("fixed_value"), text);
    let text = "`jitter` is left out: the model measures the minimum latency at even intervals";
    system.note_if_set(baseline.get("jitter"), text);
    let percentile = controller.at("sample_aggregate_percentile.value").number();
    let keys = FlowMap::default()
        .with_some(
            "sample_interval",
            span(limit.get("concurrency_update_interval")),
        )
        .with_some(
            "quantile",
            percentile.map(|percent| digits(percent.clamp(0.1, 99.9) / 100.0)),
        )
        .with_some("min_rtt_interval", span(baseline.get("interval")))
        .with_some("min_rtt_requests", baseline.get("request_count").count())
        .with_some("min_concurrency", baseline.get("min_concurrency").count())
        .with_some(
            "max_concurrency",
            limit.get("max_concurrency_limit").count(),
        )
        .with_some("buffer", baseline.at("buffer.value").percent());
    Some(settings.declares(("concurrency_limit", FlowMap::new("gradient", keys))))
}

/// `admission_control.proto`. The model has the same defaults.
fn admission_control(settings: &Node, system: &mut System) -> Option<Layer> {
    let value = |key: &str| settings.get(key).get("default_value");
    let criteria = enabled(settings)?.get("success_criteria");
    let ranges = criteria.at("http_criteria.http_success_status").items();
    let is_success = |status: u32| {
        let bound = |range: &Node, key: &str| range.get(key).integer().unwrap_or(0);
        (ranges.iter()).any(|range| (bound(range, "start")..bound(range, "end")).contains(&status))
    };
    let is_usual = ranges.is_empty() || is_success(200) && !(500..=504).any(is_success);
    if !is_usual || criteria.at("grpc_criteria.grpc_success_status").exists() {
        let text = "`success_criteria` is left out: in the model, every failed request counts";
        system.doubt_if_set(criteria, text);
    }
    criteria.dismiss_all();
    // Envoy takes a lower aggression for 1.
    let aggression = value("aggression").number().map(|it| digits(it.max(1.0)));
    let threshold = value("sr_threshold").get("value").percent();
    let keys = FlowMap::default()
        .with_some("window", span(settings.get("sampling_window")))
        .with_some("success_threshold", threshold)
        .with_some("aggression", aggression)
        .with_some(
            "rps_threshold",
            value("rps_threshold")
                .integer()
                .map(|rate| format!("{rate}/s")),
        )
        .with_some(
            "max_rejection",
            value("max_rejection_probability").get("value").percent(),
        );
    Some(settings.declares(("admission_control", keys)))
}

/// The settings of a filter that is on unless they turn it off.
fn enabled(settings: &Node) -> Option<&Node> {
    let flag = settings.at("enabled.default_value");
    if flag.exists() && !flag.is_true() {
        settings.dismiss_all();
        return None;
    }
    Some(settings)
}

fn span(node: &Node) -> Option<String> {
    time(node).map(|time| time.value)
}
