//! gRPC's service config (grpc-proto `service_config.proto`): timeouts, retries and hedges by method.

use super::files::Files;
use super::notation::{self, FlowMap};
use super::tree::Node;
use crate::settings::{CallSettings, Slot};
use crate::system::System;

/// gRPC treats more attempts as five.
const MAX_ATTEMPTS: u32 = 5;

pub(crate) fn add(file: usize, document: &Node, files: &Files, system: &mut System) {
    let throttling = document.get("retryThrottling");
    let budget = throttling.get("maxTokens").number().map(|tokens| {
        // gRPC takes up to 1000 tokens, and three decimals of the ratio.
        let tokens = tokens.clamp(1.0, 1000.0);
        let ratio = throttling.get("tokenRatio").number().unwrap_or(0.1);
        let ratio = ratio.clamp(0.001, 1000.0);
        format!("{{grpc: {{max_tokens: {tokens}, token_ratio: {ratio}}}}}")
    });
    let balancer = balancer(document);
    let origin = document
        .get("loadBalancingConfig")
        .origin_or("gRPC's default");
    let place = document.get("methodConfig").location();
    let text = "`timeout` applies to a call with all its attempts. Of the status codes, UNAVAILABLE is `unavailable`, \
         DEADLINE_EXCEEDED `timeout`, RESOURCE_EXHAUSTED `rejected`, ABORTED `conflict`, and the others `error`";
    system.note(&place, text);
    if files.hosts.is_empty() {
        let text = "the file names no callers: each method gets its own workload";
        system.note(&place, text);
    }
    for methods in document.get("methodConfig").items() {
        let settings = method_settings(methods, budget.as_deref());
        for name in methods.get("name").items() {
            let full = name.get("service").str();
            let method = name.get("method").text();
            let method = method
                .filter(|method| !method.is_empty())
                .map(crate::names::endpoint);
            let to = if full.is_empty() {
                let to = files.configured_service(file, system);
                let text = format!(
                    "applies to all methods of a service that the file does not name: {to} is a placeholder"
                );
                system.note_at(name, text);
                to
            } else {
                let short = full.rsplit('.').next().unwrap_or(full);
                let similar = files.similar(short);
                similar.unwrap_or_else(|| crate::names::service(short))
            };
            if let Some(method) = &method {
                system.endpoint(&to, method);
                if method.starts_with("Streaming") {
                    let text = "looks like a stream by its name: its calls last as long as the stream is open";
                    system.note(format!("{to}.{method}"), text);
                }
            }
            let service = system.service(&to);
            service.entry = true;
            service.set("balancer", balancer, origin.clone());
            system.settings.push(CallSettings {
                endpoint: method,
                to,
                ..settings.clone()
            });
        }
        let hedge = methods.get("hedgingPolicy");
        if hedge.exists() && !hedge.get("nonFatalStatusCodes").exists() {
            let text = "no `nonFatalStatusCodes`: any failure ends the call";
            system.note_at(hedge, text);
        }
        let retry = methods.get("retryPolicy");
        if retry.exists() && !retry.get("maxAttempts").exists() {
            let text =
                "no `maxAttempts`, which gRPC requires: the model uses gRPC's maximum of five";
            system.note_at(retry, text);
        }
        if !methods.get("timeout").exists() {
            system.note_at(methods, "no `timeout`: gRPC waits without a limit");
        }
    }
}

/// The first policy that gRPC knows.
fn balancer(document: &Node) -> &'static str {
    for policy in document.get("loadBalancingConfig").items() {
        for (name, _) in policy.entries() {
            match &**name {
                "round_robin" | "weighted_round_robin" => return "round_robin",
                "least_request_experimental" => {
                    return "{least_requests: {choices: 2, with_replacement: true}}";
                }
                "ring_hash_experimental" => return "{consistent_hash: {}}",
                _ => {}
            }
        }
    }
    "pick_first"
}

/// The settings of a group of methods, without their service.
fn method_settings(methods: &Node, budget: Option<&str>) -> CallSettings {
    let mut settings = CallSettings::to("");
    let timeout = methods.get("timeout");
    settings.timeout(Slot::Timeout, timeout.duration(1e9), timeout.origin());
    let budget = budget.unwrap_or("none");
    let delay = |node: &Node| node.duration(1e9).unwrap_or_else(|| "0s".into());
    let keys = |policy: &Node| {
        let attempts = policy.get("maxAttempts").integer().unwrap_or(MAX_ATTEMPTS);
        FlowMap::new("preset", "grpc").with("attempts", attempts.min(MAX_ATTEMPTS))
    };
    let retry = methods.get("retryPolicy");
    if retry.exists() {
        let initial = delay(retry.get("initialBackoff"));
        let factor = retry.get("backoffMultiplier").number().unwrap_or(1.0);
        let max = retry.get("maxBackoff").duration(1e9);
        let backoff = notation::exponential(&initial, Some(factor.max(1.0)), max.as_deref());
        let on = outcomes(retry.get("retryableStatusCodes"));
        let keys = keys(retry)
            .with("backoff", backoff)
            .with("retry_on", on.as_deref().unwrap_or("[unavailable]"))
            .with("budget", budget);
        settings.add(Slot::Retry, format!("retry: {keys}"), retry.origin());
    }
    let hedge = methods.get("hedgingPolicy");
    if hedge.exists() {
        let on = outcomes(hedge.get("nonFatalStatusCodes"));
        let keys = keys(hedge)
            .with("delay", delay(hedge.get("hedgingDelay")))
            .with("hedge_on", on.as_deref().unwrap_or("[]"))
            .with("budget", budget);
        settings.add(Slot::Retry, format!("hedge: {keys}"), hedge.origin());
    }
    settings
}

/// The outcomes in a model for status codes, by name or number.
fn outcomes(codes: &Node) -> Option<String> {
    let outcome = |code: &str| match code.to_ascii_uppercase().as_str() {
        "UNAVAILABLE" | "14" | "CANCELLED" | "1" => "unavailable",
        "DEADLINE_EXCEEDED" | "4" => "timeout",
        "RESOURCE_EXHAUSTED" | "8" => "rejected",
        "ABORTED" | "10" => "conflict",
        _ => "error",
    };
    notation::outcome_list(codes.texts().map(outcome))
}
