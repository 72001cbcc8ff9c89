//! Envoy's outlier detection (`outlier_detection.proto`), which Istio's is a part of.

use super::time;
use crate::document::Node;
use crate::document::Notes;
use system::System;
use system::notation::{FlowMap, digits};

/// The failures in a row that eject an instance, by their kind; 0 for a kind that does not eject.
pub(crate) struct Consecutive {
    pub any: u32,
    /// 502, 503 and 504.
    pub gateway: u32,
    /// Timeouts and failed connections, if they are counted apart from answers.
    pub local: Option<u32>,
}

impl Consecutive {
    /// Adds the keys for the one counter that a model has: that of the widest kind.
    pub(crate) fn add(&self, keys: FlowMap, at: &Node, system: &mut System) -> FlowMap {
        let local = self.local.unwrap_or(0);
        let (count, mut kinds) = match (self.any, self.gateway) {
            (0, 0) if local == 0 => return keys.with("consecutive", "none"),
            (0, 0) => (local, vec![]),
            (0, count) => (count, vec!["rejected"]),
            (count, _) => (count, vec!["rejected", "error"]),
        };
        if self.local != Some(0) {
            kinds.splice(..0, ["timeout", "unavailable"]);
        }
        if (1..count).contains(&self.gateway) || (local > 0 && local != count) {
            let text = format!(
                "a model counts all kinds of failure together: {count} in a row eject an instance"
            );
            system.note_at(at, text);
        }
        let some = (kinds.len() < 4).then(|| format!("[{}]", kinds.join(", ")));
        keys.with("consecutive", count)
            .with_some("failure_on", some)
    }
}

/// The `outlier_ejection` of a cluster.
pub(super) fn read(detection: &Node, panic: Option<String>, system: &mut System) -> FlowMap {
    let whole = |key: &str| detection.get(key).integer();
    let mut enforced = |rule: &str, default: u32| {
        let key = format!("enforcing_{rule}");
        let chance = whole(&key).unwrap_or(default);
        if (1..100).contains(&chance) {
            let text = format!("`{key}` is a chance; in the model, the rule always ejects");
            system.note_at(detection.get(&key), text);
        }
        chance > 0
    };
    let mut count = |rule: &str, default: u32| {
        let count = whole(rule).unwrap_or(5);
        if enforced(rule, default) { count } else { 0 }
    };
    let is_split = (detection.get("split_external_local_origin_errors")).is_true();
    let consecutive = Consecutive {
        any: count("consecutive_5xx", 100),
        gateway: count("consecutive_gateway_failure", 0),
        local: is_split.then(|| count("consecutive_local_origin_failure", 100)),
    };
    let factor = whole("success_rate_stdev_factor").map(|factor| digits(f64::from(factor) / 1e3));
    // Envoy allows a minimum of 0, which asks for no more than one of 1.
    let least = |key: &str| whole(key).map(|count| count.max(1));
    let success_rate = FlowMap::default()
        .with_some("factor", factor)
        .with_some("minimum_hosts", least("success_rate_minimum_hosts"))
        .with_some("request_volume", least("success_rate_request_volume"));
    let success_rate = if enforced("success_rate", 100) {
        success_rate.non_empty().map(|keys| keys.to_string())
    } else {
        Some("none".into())
    };
    let threshold = detection.get("failure_percentage_threshold").percent();
    let threshold = enforced("failure_percentage", 0).then(|| {
        let threshold = threshold.unwrap_or("85%".into());
        let keys = FlowMap::new("threshold", &threshold)
            .with_some("minimum_hosts", least("failure_percentage_minimum_hosts"))
            .with_some("request_volume", least("failure_percentage_request_volume"));
        if keys.len() > 1 {
            keys.to_string()
        } else {
            threshold
        }
    });
    let uneject = detection.get("successful_active_health_check_uneject_host");
    let span = |key: &str| time(detection.get(key)).map(|time| time.value);
    let most = detection.get("max_ejection_percent").percent();
    let always = detection.get("always_eject_one_host").is_true();
    consecutive
        .add(FlowMap::new("preset", "envoy"), detection, system)
        .with_some("success_rate", success_rate)
        .with_some("failure_percentage", threshold)
        .with_some("interval", span("interval"))
        .with_ejection_times(span("base_ejection_time"), span("max_ejection_time"))
        .with_some("max_ejection", most)
        .with_some("always_eject_one", always.then_some(true))
        .with_some(
            "uneject_on_health_check",
            uneject.exists().then(|| uneject.is_true()),
        )
        .with_some("panic_threshold", panic)
}
