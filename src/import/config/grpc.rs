//! gRPC's service config (grpc-proto `service_config.proto`): timeouts, retries and hedges by method.

use super::document::Node;
use super::files::Files;
use crate::document::Notes;
use sorted::{Order, SortedMap};
use system::notation::guess::one_of;
use system::notation::{self, Balancer, FlowMap, names};
use system::{CallSettings, Origin, Slot, System};

/// gRPC treats more attempts as five.
const MAX_ATTEMPTS: u32 = 5;

pub(crate) fn add(file: usize, document: &Node, files: &Files, system: &mut System) {
    super::illegal::grpc(document, system);
    let throttling = document.get("retryThrottling");
    let budget = throttling.get("maxTokens").number().map(|tokens| {
        // gRPC takes up to 1000 tokens, and three decimals of the ratio.
        let tokens = tokens.clamp(1.0, 1000.0);
        let ratio = throttling.get("tokenRatio").number().unwrap_or(0.1);
        let ratio = ratio.clamp(0.001, 1000.0);
        format!("{{grpc: {{max_tokens: {tokens}, token_ratio: {ratio}}}}}")
    });
    let balancing = balancing(document, system);
    if !document.get("methodConfig").exists() {
        let to = files.configured_service(file, system);
        return balancing.add_to(&to, &[], files, system);
    }
    let place = document.get("methodConfig").location();
    let text = "`timeout` is a deadline for a call with all its attempts, and for the calls that it causes. Of the status codes, UNAVAILABLE is `unavailable`, \
         DEADLINE_EXCEEDED `timeout`, RESOURCE_EXHAUSTED `rejected`, ABORTED `conflict`, and the others `error`";
    system.note(&place, text);
    if files.hosts.is_empty() {
        let text = "the file names no callers: each method gets its own workload";
        system.note(&place, text);
    }
    // An entry without a service is the least specific.
    let mut entries: Vec<&Node> = document.get("methodConfig").items().iter().collect();
    entries.order_by_key(|entry| {
        entry
            .get("name")
            .items()
            .iter()
            .any(|name| name.get("service").str().is_empty())
    });
    let mut by_service = SortedMap::<String, Vec<&Node>>::new();
    for methods in entries {
        let settings = method_settings(methods, budget.as_deref());
        for name in methods.get("name").items() {
            name.mark_read();
            let full = name.get("service").str();
            let method = name.get("method").text();
            let method = method
                .filter(|method| !method.is_empty())
                .map(names::endpoint);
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
                similar.unwrap_or_else(|| names::service(short))
            };
            if let Some(method) = &method {
                system.endpoint(&to, method);
                if method.starts_with("Streaming") {
                    let text = "looks like a stream by its name: its calls last as long as the stream is open";
                    system.note(format!("{to}.{method}"), text);
                }
            }
            system.service(&to).entry = true;
            by_service.entry(to.clone()).or_default().push(methods);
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
    for (service, methods) in by_service {
        balancing.add_to(&service, &methods, files, system);
        assume_statuses(&service, &methods, system);
    }
}

/// Whether retries multiply along a chain depends on what a handler returns when its own call fails.
fn assume_statuses(service: &str, methods: &[&Node], system: &mut System) {
    let is_retried = methods
        .iter()
        .any(|entry| entry.get("retryPolicy").exists());
    if is_retried && !system.service(service).all_callees().is_empty() {
        let see = "whether its handlers return the status of a failed call, as `return nil, err` does in Go";
        let origin = Origin::assumed("no file shows what its handlers return");
        system.set(
            service,
            "failed_calls",
            one_of("pass_on", "error", see),
            origin,
        );
    }
}

/// How a channel picks instances.
struct Balancing {
    kind: Balancer<'static>,
    /// Whether it is `pick_first` without `shuffleAddressList`.
    takes_first: bool,
    origin: Origin,
}

impl Balancing {
    /// Sets the balancer of a service, whose methods have these entries.
    fn add_to(&self, service: &str, methods: &[&Node], files: &Files, system: &mut System) {
        let waits = Vec::from_iter(
            methods
                .iter()
                .map(|entry| entry.get("waitForReady"))
                .filter(|key| key.is_true()),
        );
        let all_wait = !waits.is_empty() && waits.len() == methods.len();
        if let Some(key) = waits.first().filter(|_| !all_wait) {
            let text = format!(
                "other methods of {service} do not wait for a connection: in the model, none does"
            );
            system.doubt_at(key, text);
        }
        let instances = system.service(service).instances.as_ref();
        let shuffle = match instances {
            _ if !self.takes_first => None,
            // A Kubernetes `Service` picks a pod for each connection.
            _ if !files.versions_of(service).is_empty() => Some("true".into()),
            Some(count) if count.value > 1 => Some(one_of(
                false,
                true,
                "whether the name server or a layer-4 balancer shuffles the addresses",
            )),
            _ => None,
        };
        let shuffled =
            shuffle.map(|value| Balancer("pick_first", FlowMap::new("shuffle", value).to_string()));
        let keys = shuffled.as_ref().unwrap_or(&self.kind).with_preset("grpc");
        let keys = keys.with_some("wait_for_ready", all_wait.then_some(true));
        system.set(service, "balancer", keys, self.origin.clone());
    }
}

/// The first policy that gRPC knows; `loadBalancingPolicy` is the older way to name one.
fn balancing(document: &Node, system: &mut System) -> Balancing {
    let (list, old) = (
        document.get("loadBalancingConfig"),
        document.get("loadBalancingPolicy"),
    );
    let policies = list.items().iter().flat_map(Node::entries);
    let policies = policies.map(|(name, options)| (&**name, options));

    for (name, node) in policies.chain(old.text().map(|name| (name, old))) {
        let choices = node.get("choiceCount").count().unwrap_or(2).clamp(2, 10);
        let shuffles = node.get("shuffleAddressList").is_true();
        let kind = match name.to_ascii_lowercase().trim_end_matches("_experimental") {
            "pick_first" if shuffles => Balancer("pick_first", "{shuffle: true}".into()),
            "pick_first" => Balancer::plain("pick_first"),
            "round_robin" => Balancer::plain("round_robin"),
            "weighted_round_robin" => {
                system.note_at(
                    node,
                    "the weights that servers report are unknown: all get the same share",
                );
                Balancer::plain("round_robin")
            }
            "least_request" => Balancer::least_of(choices),
            "ring_hash" => Balancer::plain("consistent_hash"),
            _ => {
                system.doubt_at(
                    node,
                    "this balancing policy is not supported: the next one applies",
                );
                continue;
            }
        };
        node.mark_read();
        // The others are for clients that lack this one.
        let others = list.items().iter().flat_map(Node::children).chain([old]);
        others
            .filter(|other| !std::ptr::eq(*other, node))
            .for_each(Node::dismiss_all);
        return Balancing {
            takes_first: kind.0 == "pick_first" && !shuffles,
            kind,
            origin: node.origin(),
        };
    }
    Balancing {
        kind: Balancer::plain("pick_first"),
        takes_first: true,
        origin: Origin::Default("gRPC 1.83".into()),
    }
}

/// The settings of a group of methods, without their service.
fn method_settings(methods: &Node, budget: Option<&str>) -> CallSettings {
    let mut settings = CallSettings::to("");
    settings.is_exclusive = true;
    let timeout = methods.get("timeout");
    if let Some(mut time) = timeout.duration(1e9) {
        if time == "0s" {
            let see = "the client: 0 expires at once in Go and Java, and is no deadline in C++ and Python";
            time = one_of(notation::duration(notation::AT_ONCE_NS), "24h", see);
        }
        settings.add(Slot::Timeout, format!("deadline: {time}"), timeout.origin());
    }
    let budget = budget.unwrap_or("none");
    let delay = |node: &Node| node.duration(1e9).unwrap_or_else(|| "0s".into());
    let attempts = |policy: &Node| {
        let attempts = policy.get("maxAttempts").integer();
        attempts.unwrap_or(MAX_ATTEMPTS).min(MAX_ATTEMPTS)
    };
    let retry = methods.get("retryPolicy");
    if retry.exists() {
        let initial = delay(retry.get("initialBackoff"));
        let factor = retry.get("backoffMultiplier").number().unwrap_or(1.0);
        let max = retry.get("maxBackoff").duration(1e9);
        let backoff = notation::exponential(&initial, Some(factor.max(1.0)), max.as_deref());
        let on = outcomes(retry.get("retryableStatusCodes"));
        let keys = FlowMap::new("preset", "grpc")
            .with("attempts", attempts(retry))
            .with("backoff", backoff)
            .with("retry_on", on.as_deref().unwrap_or("[unavailable]"))
            .with("budget", budget);
        settings.add(Slot::Retry, format!("retry: {keys}"), retry.origin());
    }
    let hedge = methods.get("hedgingPolicy");
    if hedge.exists() {
        let on = outcomes(hedge.get("nonFatalStatusCodes"));
        let keys = FlowMap::new("delay", delay(hedge.get("hedgingDelay")))
            .with("hedge_on", on.as_deref().unwrap_or("[]"))
            .with("budget", budget);
        settings.grpc_hedge = Some(hedge.declares((attempts(hedge), keys)));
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
