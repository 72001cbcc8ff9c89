//! Locality load balancing, which a mesh has by default and any `outlierDetection` activates (`applyLocalityLoadBalancer`
//! in `cluster_traffic_policy.go`, and `loadbalancer.go`).

use crate::document::Node;
use crate::document::Notes;
use crate::illegal::note_illegal;
use sorted::SortedSet;
use system::System;
use system::machines::Kind;

/// Where a DestinationRule turns it off.
pub(super) const SWITCH: &str = "spec.trafficPolicy.loadBalancer.localityLbSetting.enabled";

pub(super) struct Locality {
    /// `localityLbSetting` of the mesh's settings.
    of_mesh: Node,
    /// The number of availability zones that the labels of nodes name.
    zones: usize,
}

impl Locality {
    pub(super) fn new(of_mesh: Node, system: &System) -> Self {
        let zones = system
            .machines
            .iter()
            .filter_map(|machine| match &machine.kind {
                Kind::Node(zone) => zone.as_ref(),
                _ => None,
            });
        Self {
            of_mesh,
            zones: SortedSet::from_iter(zones).len(),
        }
    }

    /// The `outlierDetection`, if the model has to keep calls in their zones because of it. Where it cannot, that is a
    /// doubt, and no export may bring it about.
    pub(super) fn cause<'a>(
        &self,
        balancer: Option<&Node>,
        detection: Option<&'a Node>,
        balances_requests: bool,
        system: &mut System,
    ) -> Option<&'a Node> {
        let setting = balancer.map_or(&self.of_mesh, |own| {
            own.get("localityLbSetting").or(&self.of_mesh)
        });
        let enabled = setting.get("enabled");
        if enabled.exists() && !enabled.is_true() || self.zones == 1 {
            setting.dismiss_all();
            return None;
        }
        if setting.get("distribute").exists() {
            system.doubt_if_set(
                setting,
                "`distribute` is left out: the model spreads calls over all zones",
            );
            return None;
        }
        let Some(detection) = detection else {
            system.note_if_set(
                setting,
                "`localityLbSetting` is left out: it has no effect without `outlierDetection`",
            );
            return None;
        };
        let text = "this order is left out: the model knows only the caller's zone and all others";
        system.doubt_if_set(
            setting.get("failoverPriority").or(setting.get("failover")),
            text,
        );
        let text = if !balances_requests {
            "`outlierDetection` also keeps connections in the caller's zone, which the model does not"
        } else if self.zones == 0 {
            "`outlierDetection` also keeps calls in the caller's zone, and no file shows the zones. If there are \
             several, import the Nodes, too"
        } else {
            return Some(detection);
        };
        note_illegal(system, detection, text);
        None
    }
}
