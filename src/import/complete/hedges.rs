//! gRPC's `hedgingPolicy`, which only the clients in some languages carry out (gRFC A6).

use system::notation::guess::one_of;
use system::notation::{FlowMap, Words};
use system::{CallSettings, Origin, Service, Slot, Sourced, System};

const HEDGING: Words = Words("java kotlin dotnet nodejs");
/// gRPC-Go, and the clients that are built on gRPC's core in C.
const IGNORING: Words = Words("go cpp python ruby php");
const SEE: &str = "the caller's language: gRPC hedges in Java, .NET and Node.js, but not in Go, C++, Python, Ruby or PHP";

/// Gives each caller the hedge that its language has. For other callers, it is assumed.
pub(super) fn add(system: &mut System) {
    for at in 0..system.settings.len() {
        let Some(Sourced {
            value: (attempts, keys),
            origin,
        }) = system.settings[at].grpc_hedge.take()
        else {
            continue;
        };
        let layer = |attempts: String| {
            let start = FlowMap::new("preset", "grpc").with("attempts", attempts);
            format!("hedge: {}", start.with_all(&keys))
        };
        let plain = system.settings[at].clone();
        let calls_it = |caller: &&Service| caller.all_callees().contains(&plain.to);
        let callers = system.services.iter().filter(calls_it);
        let callers = callers.map(|caller| {
            (
                caller.name.clone(),
                caller.runtime.language.clone().unwrap_or_default(),
            )
        });
        let callers = Vec::from_iter(callers);
        let has_users = system
            .workloads
            .iter()
            .any(|workload| workload.service == plain.to);
        let mut has_unknown = has_users || callers.is_empty();
        for (caller, language) in callers {
            let mut own = CallSettings {
                from: Some(caller.clone()),
                ..plain.clone()
            };
            if HEDGING.has(&language) {
                own.add(Slot::Retry, layer(attempts.to_string()), origin.clone());
            } else if IGNORING.has(&language) {
                let text = format!(
                    "gRPC for {language} ignores `hedgingPolicy`: its calls to {} are not hedged",
                    plain.to
                );
                system.note(caller, text);
            } else {
                has_unknown = true;
                continue;
            }
            system.settings.push(own);
        }
        if has_unknown {
            let why = format!("not every gRPC client hedges ({})", origin.comment());
            system.settings[at].add(
                Slot::Retry,
                layer(one_of(attempts, 1, SEE)),
                Origin::Assumed(why),
            );
        }
    }
}
