//! Gateways that count only what they pass on. The routes and times are those of the services behind them, so the
//! workloads of these are led through the gateway, which adds what it has refused.

use super::handlers::Evidence;
use super::timeline::merged;
use sorted::SortedMap;
use system::notation::names::{self, UsedNames};
use system::notation::percent;
use system::{Endpoint, GapKind, Origin, Sourced, Step, System};

/// Counts at two places differ by a smaller share of the requests by chance.
const MIN_REFUSED: f64 = 0.005;

pub(super) fn add(evidence: &Evidence<'_>, system: &mut System) {
    let calm = merged(&evidence.timeline.calm);
    let mut taken: SortedMap<&str, UsedNames> = SortedMap::new();
    for ((gateway, service), routes) in &evidence.traffic.passed {
        let sum = |all: &mut dyn Iterator<Item = (f64, f64)>| {
            all.fold((0.0, 0.0), |sum, (count, failing)| {
                (sum.0 + count, sum.1 + count * failing)
            })
        };
        let (sent, failed) = sum(&mut routes
            .values()
            .map(|tally| (tally.count(&calm), tally.failing(&calm))));
        let (served, failed_behind) = sum(&mut evidence.operations.of(service).iter().map(|at| {
            let operation = &evidence.operations.all[*at];
            (
                operation.count * evidence.calls.outside[*at],
                operation.failing,
            )
        }));
        let refused = ((sent - served).min(failed - failed_behind) / sent).min(0.99);
        let has_other_proxy = system.services.iter().any(|proxy| proxy.passes_to(service));
        if has_other_proxy || served <= 0.0 || sent < served / 2.0 {
            // The proxy of the files has the timeouts and retries, and gets the workloads later.
            if refused > MIN_REFUSED {
                let text = format!(
                    "refused {} of the requests to {service}, which the model lacks",
                    percent(refused)
                );
                system.gap(GapKind::Unexplained, gateway, text);
            }
            continue;
        }
        let refused = if refused > MIN_REFUSED { refused } else { 0.0 };
        for at in 0..system.workloads.len() {
            let workload = &mut system.workloads[at];
            if workload.service != *service {
                continue;
            }
            let name = names::unused(&workload.endpoint, taken.entry(gateway).or_default());
            let endpoint = std::mem::replace(&mut workload.endpoint, name.clone());
            workload.service.clone_from(gateway);
            workload.rate.value = workload.rate.value.scaled(1.0 / (1.0 - refused));
            let target = Some(format!("{service}.{endpoint}"));
            let measured = system.steps.iter_mut().flat_map(|step| &mut step.requests);
            for requests in measured.filter(|requests| requests.target == target) {
                let more = requests.count * refused / (1.0 - refused);
                (requests.count, requests.failed) = (requests.count + more, requests.failed + more);
                requests.target = Some(format!("{gateway}.{name}"));
            }
            let fail = (refused > 0.0)
                .then(|| Step::Fail(Sourced::new(refused, Origin::Measured(sent as usize))));
            let steps = fail
                .into_iter()
                .chain([Step::call(service, &endpoint)])
                .collect();
            let mut behind = system.service(service).endpoints.iter();
            let route = behind
                .find(|own| own.name == endpoint)
                .and_then(|own| own.route.clone());
            let gateway = system.service(gateway);
            gateway.endpoints.retain(|own| !own.steps.is_empty());
            gateway.endpoints.push(Endpoint {
                route,
                ..Endpoint::new(name, steps)
            });
            let origin = Origin::Default("a proxy waits without a thread".into());
            gateway
                .runtime
                .blocks
                .get_or_insert(Sourced::new(false, origin));
        }
    }
}
