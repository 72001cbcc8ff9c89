//! Nodes that take no instances, because they are lost or drained.

use super::{Needs, NodePlace, Nodes};
use crate::core::{Core, Notice, Rare, SlotId};
use clock::{Duration, Instant};
use engine::Stamp;
use model::{CrashMode, Place, ZoneId};
use std::collections::BTreeMap;

/// The number of faults at each zone, and at single nodes.
#[derive(Debug, Default)]
pub(super) struct Outages(BTreeMap<(ZoneId, Option<u32>), u32>);

impl Outages {
    /// A fault begins or ends. Returns its zone, or `None` if the place is no whole zone or node.
    fn count(&mut self, place: Place, begins: bool) -> Option<ZoneId> {
        let key = match place {
            Place::Zone(zone) => (zone, None),
            Place::Node(zone, node) => (zone, Some(node)),
            _ => return None,
        };
        let faults = self.0.entry(key).or_default();
        *faults = if begins { *faults + 1 } else { *faults - 1 };
        Some(key.0)
    }

    fn cover(&self, zone: ZoneId, node: Option<u32>) -> bool {
        let has_fault = |key| self.0.get(&key).is_some_and(|faults| *faults > 0);
        has_fault((zone, None)) || has_fault((zone, node))
    }
}

impl Nodes {
    /// Whether the cluster can add a node to a zone.
    pub(super) fn is_open(&self, zone: ZoneId) -> bool {
        !self.lost.cover(zone, None) && !self.cordoned.cover(zone, None)
    }

    /// Whether the scheduler of a service would use a node. Kubernetes uses one that has vanished until it notices that.
    pub(super) fn is_usable(&self, place: NodePlace, service: usize, now: Instant) -> bool {
        let node = (self.by_place.get(&place)).map(|&number| &self.list[number as usize]);
        let (zone, local) = (place.0, Some(place.1));
        let seems_alive = match (node.and_then(|node| node.loss), &self.services[service]) {
            (Some((since, CrashMode::Blackhole)), Some(needs)) => {
                now < since + needs.node_timeout.min(self.tolerance(needs, zone))
            }
            _ => !self.lost.cover(zone, local),
        };
        seems_alive
            && !self.cordoned.cover(zone, local)
            && node.is_none_or(|node| now < node.removed_at)
    }

    /// How long an instance stays on a lost node of a zone, if it moves at all.
    fn tolerance(&self, needs: &Needs, zone: ZoneId) -> Duration {
        (needs.reschedule_after).unwrap_or(self.sizes[zone].reschedule_after)
    }
}

impl Core {
    /// A drain begins or ends.
    pub(in crate::core) fn set_cordoned(&mut self, place: Place, is_cordoned: bool) {
        self.nodes.cordoned.count(place, is_cordoned);
    }

    /// Whether an instance is on a node that is being drained.
    pub(crate) fn is_cordoned(&self, id: SlotId) -> bool {
        let node = self.instances[id].location.node();
        node.is_some_and(|(zone, node)| self.nodes.cordoned.cover(zone, Some(node)))
    }

    /// Gives an empty slot its place, in a service with so many `replicas`: that of the one that it can replace. Where nodes
    /// have no size and that is lost, it takes the one of these places that has the fewest instances, and is not.
    pub(crate) fn place_slot(&mut self, id: SlotId, replicas: u32) {
        let instance = &self.instances[id];
        let first = self.first_instances[instance.service as usize];
        let Some(usual) = self.instances[first + instance.local % replicas].usual_place else {
            return;
        };
        if self.nodes.needs_room(instance.service) {
            self.nodes.guests[id].usual = usual;
            return;
        }
        let is_left = |(zone, node): &NodePlace| !self.nodes.lost.cover(*zone, Some(*node));
        let all = (self.instances_of(instance.service)).map(|other| &self.instances[other]);
        let crowd = |place: &NodePlace| {
            let there = all.clone().filter(|it| it.location.node() == Some(*place));
            (there.filter(|it| !it.is_standby).count(), *place)
        };
        let places = all
            .clone()
            .take(replicas as usize)
            .filter_map(|it| it.usual_place);
        let place = (Some(usual).filter(is_left))
            .or_else(|| places.filter(is_left).min_by_key(crowd))
            .unwrap_or(usual);
        if instance.location.node() != Some(place) {
            self.move_instance(id, Some(place));
        }
    }

    /// A crash at a place begins or ends. If that is a whole zone or node, no instance starts there meanwhile.
    pub(in crate::core) fn set_lost(&mut self, place: Place, mode: CrashMode, is_lost: bool) {
        let Some(zone) = self.nodes.lost.count(place, is_lost) else {
            return;
        };
        for number in 0..self.nodes.list.len() {
            let node = &mut self.nodes.list[number];
            if node.place.0 != zone {
                continue;
            }
            if !self.nodes.lost.cover(zone, Some(node.place.1)) {
                (node.loss, node.eviction) = (None, Stamp::NONE);
            } else if node.loss.is_none() {
                node.loss = Some((self.now, mode));
                self.schedule_eviction(number as u32, None);
            }
        }
    }

    /// Schedules the end of the next tolerance of a lost node, after the one that has just ended.
    fn schedule_eviction(&mut self, number: u32, ended: Option<Duration>) {
        let zone = self.nodes.list[number as usize].place.0;
        let needs = self.nodes.services.iter().flatten();
        let tolerances = needs.map(|needs| self.nodes.tolerance(needs, zone));
        if let Some(next) = tolerances.filter(|time| Some(*time) > ended).min() {
            let at = self.now + next.saturating_sub(ended.unwrap_or_default());
            let stamp = self.engine.schedule(at, Rare::Eviction(number).event());
            self.nodes.list[number as usize].eviction = stamp;
        }
    }

    /// A node has been lost for so long that some of its instances are to start elsewhere.
    pub(crate) fn evict(&mut self, number: u32, stamp: Stamp) {
        let node = &self.nodes.list[number as usize];
        let Some((since, _)) = node.loss.filter(|_| node.eviction == stamp) else {
            return;
        };
        let (zone, lost_for) = (node.place.0, self.now.since(since));
        for id in self.instances.ids() {
            let needs = self.nodes.services[self.instances[id].service as usize].as_ref();
            let moves =
                |needs: &Needs| !needs.stays && self.nodes.tolerance(needs, zone) <= lost_for;
            if self.sized_node(id) == Some(number) && needs.is_some_and(moves) {
                self.notify(Notice::Stranded(id));
            }
        }
        self.schedule_eviction(number, Some(lost_for));
    }
}
