//! gRPC's service config (grpc-proto `service_config.proto`): timeouts, retries and hedges by method.

use super::files::Files;
use super::tree::Node;
use super::units;
use crate::settings::{Place, Settings};
use crate::system::{Known, System};

/// gRPC treats more attempts as five.
const MOST_ATTEMPTS: u32 = 5;

pub(crate) fn add(file: usize, document: &Node, files: &Files, system: &mut System) {
    let throttling = document.get("retryThrottling");
    let budget = throttling.get("maxTokens").number().map(|tokens| {
        // gRPC takes up to 1000 tokens, and three decimals of the ratio.
        let tokens = tokens.clamp(1.0, 1000.0);
        let ratio = throttling.get("tokenRatio").number().unwrap_or(0.1);
        let ratio = ratio.clamp(0.001, 1000.0);
        format!(", budget: {{grpc: {{max_tokens: {tokens}, token_ratio: {ratio}}}}}")
    });
    let balancer = balancer(document);
    let origin = document
        .get("loadBalancingConfig")
        .origin_or("gRPC's default");
    let place = document.get("methodConfig").location();
    system.note(
        &place,
        "`timeout` applies to a call with all its attempts. Of the status codes, UNAVAILABLE is `unavailable`, \
         DEADLINE_EXCEEDED `timeout`, RESOURCE_EXHAUSTED `rejected`, ABORTED `conflict`, and the others `error`",
    );
    if files.hosts.is_empty() {
        system.note(
            &place,
            "the file names no callers: each method gets its own workload",
        );
    }
    for methods in document.get("methodConfig").items() {
        let layers = layers(methods, budget.as_deref());
        for name in methods.get("name").items() {
            let full = name.get("service").str();
            let method = name.get("method").text();
            let method = method
                .filter(|method| !method.is_empty())
                .map(crate::names::endpoint);
            let to = if full.is_empty() {
                let to = files.stem(file, system);
                let text = format!(
                    "applies to all methods of a service that the file does not name: {to} is a placeholder"
                );
                system.note_at(name, text);
                to
            } else {
                let short = full.rsplit('.').next().unwrap_or(full);
                let like = files.like(short);
                like.unwrap_or_else(|| crate::names::service(short))
            };
            if let Some(method) = &method {
                system.endpoint(&to, method);
            }
            if let Some(method) = method
                .as_ref()
                .filter(|method| method.starts_with("Streaming"))
            {
                let text =
                    "looks like a stream by its name: its calls last as long as the stream is open";
                system.note(format!("{to}.{method}"), text);
            }
            let service = system.service(&to);
            service.entry = true;
            service.set("balancer", balancer.into(), origin.clone());
            system.settings.push(Settings {
                endpoint: method,
                layers: layers.clone(),
                ..Settings::of(&to)
            });
        }
        let hedge = methods.get("hedgingPolicy");
        if hedge.is_there() && !hedge.get("nonFatalStatusCodes").is_there() {
            let text = "no `nonFatalStatusCodes`: any failure ends the call";
            system.note_at(hedge, text);
        }
        let retry = methods.get("retryPolicy");
        if retry.is_there() && !retry.get("maxAttempts").is_there() {
            let text =
                "no `maxAttempts`, which gRPC requires: the model uses gRPC's maximum of five";
            system.note_at(retry, text);
        }
        if !methods.get("timeout").is_there() {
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

fn layers(methods: &Node, budget: Option<&str>) -> Vec<(Place, Known<String>)> {
    let mut layers = Vec::new();
    let mut layer =
        |place, text: String, node: &Node| layers.push((place, Known::new(text, node.origin())));
    let span = |node: &Node| node.span(1e9);
    let timeout = methods.get("timeout");
    if let Some(span) = span(timeout) {
        layer(Place::Timeout, format!("timeout: {span}"), timeout);
    }
    let budget = budget.unwrap_or(", budget: none");
    let retry = methods.get("retryPolicy");
    if retry.is_there() {
        let attempts = retry
            .get("maxAttempts")
            .whole()
            .unwrap_or(MOST_ATTEMPTS)
            .min(MOST_ATTEMPTS);
        let initial = span(retry.get("initialBackoff")).unwrap_or_else(|| "0s".into());
        let factor = retry
            .get("backoffMultiplier")
            .number()
            .unwrap_or(1.0)
            .max(1.0);
        let max = span(retry.get("maxBackoff"));
        let factor = format!(", factor: {factor}");
        let backoff = units::exponential(&initial, &factor, max.as_deref());
        let text = format!(
            "retry: {{preset: grpc, attempts: {attempts}, {backoff}, retry_on: {}{budget}}}",
            match outcomes(retry.get("retryableStatusCodes")) {
                none if none == "[]" => "[unavailable]".to_owned(),
                on => on,
            },
        );
        layer(Place::Retry, text, retry);
    }
    let hedge = methods.get("hedgingPolicy");
    if hedge.is_there() {
        let attempts = hedge
            .get("maxAttempts")
            .whole()
            .unwrap_or(MOST_ATTEMPTS)
            .min(MOST_ATTEMPTS);
        let delay = span(hedge.get("hedgingDelay")).unwrap_or_else(|| "0s".into());
        let on = outcomes(hedge.get("nonFatalStatusCodes"));
        let text = format!(
            "hedge: {{preset: grpc, attempts: {attempts}, delay: {delay}, hedge_on: {on}{budget}}}"
        );
        layer(Place::Retry, text, hedge);
    }
    layers
}

/// The outcomes in a model for status codes, by name or number.
fn outcomes(codes: &Node) -> String {
    let mut outcomes: Vec<&str> = Vec::new();
    for code in codes.texts() {
        let outcome = match code.to_ascii_uppercase().as_str() {
            "UNAVAILABLE" | "14" | "CANCELLED" | "1" => "unavailable",
            "DEADLINE_EXCEEDED" | "4" => "timeout",
            "RESOURCE_EXHAUSTED" | "8" => "rejected",
            "ABORTED" | "10" => "conflict",
            _ => "error",
        };
        if !outcomes.contains(&outcome) {
            outcomes.push(outcome);
        }
    }
    format!("[{}]", outcomes.join(", "))
}
