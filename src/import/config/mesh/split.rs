//! Routes that divide their requests by weight: among the versions of a service, or among services.

use crate::document::Notes;
use crate::files::{Files, Version};
use crate::illegal::note_illegal;
use crate::proxies::routes::{Route, Target};
use system::notation::Balancer;
use system::{Origin, Sourced, Split, System};

/// The services of a route, each with the sum of its weights.
pub(super) fn shares<'a>(route: &'a Route<'_>) -> Vec<(&'a str, u32)> {
    let mut shares: Vec<(&str, u32)> = Vec::new();
    for target in &route.targets {
        let weight = target.weight.unwrap_or(1);
        match shares.iter_mut().find(|(to, _)| *to == target.service) {
            Some((_, sum)) => *sum = sum.saturating_add(weight),
            None => shares.push((&target.service, weight)),
        }
    }
    shares
}

/// Makes the shares of the versions of a service the weights of their instances.
pub(super) fn among_versions(route: &Route<'_>, to: &str, files: &Files, system: &mut System) {
    let targets = route.targets.iter().filter(|target| target.service == to);
    let targets: Vec<&Target> = targets.collect();
    let weight = |target: &&Target| target.weight.unwrap_or(100);
    let versions = files.versions_of(to);
    let mut weights: Vec<u32> = Vec::new();
    if !versions.is_empty() {
        let has = |target: &Target, version: &Version| {
            (target.labels.iter()).all(|label| version.labels.contains(label))
        };
        let instances = |target: &Target| -> u64 {
            let own = versions.iter().filter(|version| has(target, version));
            own.map(|version| u64::from(version.instances)).sum()
        };
        if targets.iter().any(|target| instances(target) == 0) {
            let text = format!(
                "leads to a version of {to} that no pods in these files have: such requests fail, but in the model they go to the others"
            );
            system.note_at(route.node, text);
        }
        for version in versions {
            // Most numbers of instances divide 60.
            let share =
                |target: &&Target| u64::from(weight(target)) * 60 / instances(target).max(1);
            let own = targets.iter().filter(|target| has(target, version));
            let each = u32::try_from(own.map(share).sum::<u64>()).unwrap_or(u32::MAX);
            weights.extend(std::iter::repeat_n(
                each,
                version.instances.min(1000) as usize,
            ));
        }
        if weights.iter().all(|weight| weight % 60 == 0) {
            weights.iter_mut().for_each(|weight| *weight /= 60);
        }
    } else if targets.len() > 1 {
        weights.extend(targets.iter().map(weight));
        let origin = Origin::assumed("one for each version that the route names");
        let instances = Sourced::new(targets.len() as u32, origin);
        system.service(to).instances.get_or_insert(instances);
    }
    if weights.iter().all(|weight| *weight == weights[0]) {
        return;
    }
    if system
        .service(to)
        .declared("balancer")
        .is_some_and(|balancer| balancer.starts_with("{priority:"))
    {
        let text = "`outlierDetection` keeps the calls to each version in the caller's zone; the model has only the weights";
        note_illegal(system, route.node, text);
    }
    system.set(
        to,
        "balancer",
        Balancer::weighted(&weights).with_preset("envoy"),
        route.node.origin(),
    );
    let text = format!(
        "splits traffic among versions of {to}: the model uses weights of instances, which all behave alike"
    );
    system.note_at(route.node, text);
}

/// Sends the calls of `from` to the service `host` where the route sends them.
pub(super) fn among_services(route: &Route<'_>, from: &str, host: &str, system: &mut System) {
    let shares = shares(route);
    let caller = system.service(from);
    // Traces show where calls arrive, and a proxy of its own has its routes.
    let is_known = caller.calls().next().is_some() || !caller.routes.is_empty();
    if is_known || shares.iter().all(|(to, _)| *to == host) {
        return;
    }
    caller.callees.retain(|callee| callee.value != host);
    for (to, _) in shares {
        system.add_call(from, to, route.node.origin());
    }
    add(route, Some(from), system);
}

/// Records that a route divides the requests of a caller, or of the users, among several services.
pub(super) fn add(route: &Route<'_>, from: Option<&str>, system: &mut System) {
    let shares = shares(route).into_iter();
    let split = Split {
        from: from.map(str::to_owned),
        shares: shares.map(|(to, weight)| (to.to_owned(), weight)).collect(),
    };
    if split.shares.len() > 1 && !system.splits.contains(&split) {
        system.splits.push(split);
    }
}
