//! How Envoy fails over, hedges and sheds load, and the doubts about what a model lacks.

use super::envoy::{CALL, LIMITS, TIMEOUT, configuration, envoy};
use super::{application, has, lacks, layers};
use crate::common::imported;

/// The places in the file that the model has doubts about.
pub(super) fn doubts(model: &str) -> Vec<String> {
    let loaded = model::read(model, "model.yaml", &(), &[]).unwrap();
    let all = loaded.sources.json("doubts").unwrap();
    let texts = all.as_array().unwrap().iter().filter_map(|it| it.as_str());
    let places = texts.filter_map(|text| Some(text.split_once(": ")?.0.to_owned()));
    places.filter(|place| place.contains(".yaml:")).collect()
}

/// The cluster with one more server for each of these priorities, listed before its three others.
fn with_backups(priorities: &[u32], policy: &str) -> String {
    let group = |priority: &u32| {
        let address = format!("{{socket_address: {{address: api1{priority}}}}}");
        format!("{{priority: {priority}, lb_endpoints: [{{endpoint: {{address: {address}}}}}]}}, ")
    };
    let groups = String::from_iter(priorities.iter().map(group));
    let plain = configuration("", "{match: {prefix: /}, route: {cluster: api}}", "");
    plain.replace("{endpoints: [", &format!("{{{policy}endpoints: [{groups}"))
}

#[test]
fn endpoints_of_a_lower_priority_are_backups() {
    let model = |text: &str| imported(&[("envoy.yaml", text)]).0;
    let two = model(&with_backups(&[1], ""));
    has(
        &two,
        &[
            "instances: 4",
            "{priority: {primaries: 3, within: round_robin}, preset: envoy}",
        ],
    );
    assert_eq!(doubts(&two), [""; 0]);
    let three = model(&with_backups(
        &[2, 1],
        "policy: {overprovisioning_factor: 200}, ",
    ));
    has(&three, &["instances: 5", "primaries: 3, overflow: 200%"]);
    assert_eq!(doubts(&three), ["envoy.yaml:7"]);
}

#[test]
fn backups_are_doubted_where_endpoints_are_not_instances() {
    let text = with_backups(&[1], "").replace("address: api1,", "address: api,");
    let (model, _) = imported(&[
        ("envoy.yaml", &text),
        ("k8s.yaml", &application("api", 9, &[])),
        ("other.yaml", &application("other", 1, &[])),
    ]);
    lacks(&model, "primaries");
    assert_eq!(doubts(&model), ["envoy.yaml:7"]);
}

#[test]
fn a_hedged_attempt_outlives_its_timeout() {
    let model = |retry: &str, is_on: bool, cluster: &str| {
        let route = format!(
            "retry_policy: {{retry_on: reset, {retry}}}, hedge_policy: {{hedge_on_per_try_timeout: {is_on}}}"
        );
        envoy("", &route, cluster).0
    };
    let hedge = |retries: u32| {
        format!(
            "hedge: {{attempts: 3, delay: 200ms, hedge_on: [timeout, unavailable], budget: {{envoy: {{share: 0%, min_concurrency: {retries}}}}}}}"
        )
    };
    let (twice, limit) = (
        "num_retries: 2, per_try_timeout: 0.2s",
        "circuit_breakers: {thresholds: [{max_retries: 9}]}",
    );
    assert_eq!(
        layers(&model(twice, true, ""), CALL),
        [TIMEOUT, &hedge(3), LIMITS]
    );
    assert_eq!(
        layers(&model(twice, true, limit), CALL),
        [TIMEOUT, &hedge(9), LIMITS]
    );
    let never = model("num_retries: 0, per_try_timeout: 0.2s", true, "");
    assert_eq!(layers(&never, CALL), [TIMEOUT, LIMITS]);
    for retried in [model(twice, false, ""), model("num_retries: 2", true, "")] {
        assert!(layers(&retried, CALL)[1].starts_with("retry:"), "{retried}");
    }
}

const ADAPTIVE: &str = "{name: envoy.filters.http.adaptive_concurrency, typed_config: {gradient_controller_config: {
    sample_aggregate_percentile: {value: 90},
    concurrency_limit_params: {concurrency_update_interval: 0.5s, max_concurrency_limit: 200},
    min_rtt_calc_params: {interval: 30s, request_count: 20, min_concurrency: 5, buffer: {value: 50}}}}}";
const ADMISSION: &str = "{name: envoy.filters.http.admission_control, typed_config: {sampling_window: 20s,
    sr_threshold: {default_value: {value: 90}}, aggression: {default_value: 1.5}, rps_threshold: {default_value: 5},
    max_rejection_probability: {default_value: {value: 60}},
    success_criteria: {http_criteria: {http_success_status: [{start: 100, end: 500}]}}}}";

#[test]
fn filters_that_shed_load_keep_their_order() {
    let adaptive = "{concurrency_limit: {gradient: {sample_interval: 500ms, quantile: 0.9, min_rtt_interval: 30s, \
                    min_rtt_requests: 20, min_concurrency: 5, max_concurrency: 200, buffer: 50%}}}";
    let admission = "{admission_control: {window: 20s, success_threshold: 90%, aggression: 1.5, rps_threshold: 5/s, max_rejection: 60%}}";
    let off = ADMISSION.replace(
        "sampling_window",
        "enabled: {default_value: false}, sampling_window",
    );
    for (filters, right) in [
        ([ADAPTIVE, ADMISSION], format!("[{adaptive}, {admission}]")),
        ([ADMISSION, ADAPTIVE], format!("[{admission}, {adaptive}]")),
        ([&off, ADAPTIVE], adaptive.to_owned()),
    ] {
        let (model, notes) = envoy(&filters.join(", "), "", "");
        has(&model, &[&format!("admission: {right}  #")]);
        lacks(&notes, "left out");
    }
}

#[test]
fn only_what_can_change_the_results_is_a_doubt() {
    let counts_errors = ADMISSION.replace("end: 500", "end: 503");
    for (filters, route, cluster, count) in [
        (
            "{name: envoy.filters.http.cors}",
            "",
            "dns_lookup_family: V4_ONLY",
            0,
        ),
        ("{name: envoy.filters.http.lua}", "", "", 1),
        (&counts_errors, "", "", 1),
        ("", "request_mirror_policies: [{cluster: other}]", "", 1),
        ("", "", "lb_policy: CLUSTER_PROVIDED", 1),
        (
            "",
            "",
            "circuit_breakers: {per_host_thresholds: [{max_connections: 1}]}",
            1,
        ),
        ("", "", "eds_cluster_config: {service_name: api}", 1),
    ] {
        let (model, _) = envoy(filters, route, cluster);
        assert_eq!(doubts(&model).len(), count, "{model}");
    }
}
