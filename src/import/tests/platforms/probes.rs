//! What the probes of Kubernetes notice depends on how they ask.

use super::{has, lacks, service, single, trace};
use crate::common::imported;

const KEYS: &str = "interval: 10s, timeout: 1s, failures: 3";

/// The traced service, with both probes of this kind.
fn probed(handler: &str) -> String {
    let probes = format!("readinessProbe: {{{handler}}}, livenessProbe: {{{handler}}}");
    let manifest = single("storefront", 2, &probes);
    let (model, _) = imported(&[("t.json", &trace("")), ("k8s.yaml", &manifest)]);
    service(&model, "storefront")
}

#[test]
fn a_probe_of_a_traced_path_runs_its_endpoint() {
    let probe = format!("{{{KEYS}, endpoint: GET_item}}");
    has(
        &probed("httpGet: {path: /item, port: 80}"),
        &[
            &format!("discovery: {{kubernetes: {{readiness: {probe}}}}}  # declared"),
            &format!("liveness: {probe}  # declared"),
        ],
    );
}

#[test]
fn the_endpoint_of_any_other_request_is_assumed() {
    for handler in ["httpGet: {path: /healthz, port: 80}", "grpc: {port: 80}"] {
        has(
            &probed(handler),
            &[
                "discovery: {assumed: {kubernetes: ",
                &format!("liveness: {{assumed: {{{KEYS}}}, or: [{{{KEYS}, endpoint: GET_item}}]"),
            ],
        );
    }
}

/// The kernel accepts the connection, so the pod stays ready and is not restarted.
#[test]
fn a_probe_that_only_connects_does_not_notice_a_pause() {
    let service = probed("tcpSocket: {port: 80}, periodSeconds: 2");
    has(&service, &["discovery: {kubernetes: {}}"]);
    lacks(&service, &["readiness", "liveness"]);
}
