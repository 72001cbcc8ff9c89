//! What Linkerd's sidecars do without any rule: they balance requests by latency.

use super::cluster::Cluster;
use super::membership::Membership;
use crate::envoy::policy::Protocol;
use system::{Origin, System};

pub(super) fn add(cluster: &Cluster<'_>, system: &mut System) {
    let is_meshed = |caller: &String| cluster.is_in(caller, Membership::Linkerd);
    for to in system.names_of(|service| cluster.callers(&service.name).iter().any(is_meshed)) {
        // The callers of a headless Service choose a pod themselves.
        let has_address = cluster
            .object(&to)
            .is_some_and(|service| service.at("spec.clusterIP").str() != "None");
        if !has_address || cluster.protocol(&to) == Some(Protocol::Tcp) {
            continue;
        }
        system.set(
            &to,
            "balancer",
            "peak_ewma",
            Origin::Default("Linkerd 2".into()),
        );
        if !cluster.callers(&to).iter().all(is_meshed) {
            system.doubt(
                to,
                "only some callers are in Linkerd, but in the model all balance by latency",
            );
        }
    }
}
