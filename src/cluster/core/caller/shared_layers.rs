//! The layers that a policy keeps when a push changes others of them.
//!
//! Each form of a policy has a channel of its own, as a call's frames fit only one pipeline. A layer that is the same in several
//! of them has its state in one. It moves to another channel whenever a call there needs it, so old and new calls share it.

use super::decision::report_breakers;
use super::state::{CallMode, Channel};
use crate::core::id::{ChannelId, RevisionId};
use crate::core::{Core, SlotId};
use crate::facts::BulkheadFact;
use crate::observer::Reporter;
use policy::config::LayerConfig;
use sorted::Order;

/// A layer of a channel whose state other channels use, too.
#[derive(Clone, Copy, Debug)]
pub(crate) struct SharedLayer {
    position: usize,
    /// Its number among the states of all shared layers.
    state: usize,
}

impl Core {
    /// Finds the layers that the forms of each policy have in common.
    pub(super) fn share_layers(&mut self) {
        for family in self.program.policy_families() {
            let mut members = Vec::from_iter(self.channels.ids().filter(|id| {
                let channel = &self.channels[*id];
                channel.shared.is_empty()
                    && channel
                        .policy
                        .is_some_and(|it| family.contains(&(it as usize)))
            }));
            // Peers belong to one calling instance and one called service.
            members.order_by_key(|id| self.channels[*id].peers);
            let groups =
                members.chunk_by(|a, b| self.channels[*a].peers == self.channels[*b].peers);
            for group in Vec::from_iter(groups) {
                self.share_within(group);
            }
        }
    }

    fn share_within(&mut self, group: &[ChannelId]) {
        let mut alike: Vec<(_, Vec<(ChannelId, usize)>)> = Vec::new();
        for &id in group {
            let policy = self.channels[id].policy.expect("it is of a policy") as usize;
            let layers = &self.call_graph.policies[policy].layers;
            for (position, layer) in layers.iter().enumerate() {
                let identity = match layer {
                    LayerConfig::Timeout(_) | LayerConfig::Fallback(_) => continue,
                    LayerConfig::Hedge(_) => (layer, position),
                    _ => (
                        layer,
                        layers[..position].iter().filter(|it| *it == layer).count(),
                    ),
                };
                match alike.iter_mut().find(|(known, _)| *known == identity) {
                    Some((_, places)) => places.push((id, position)),
                    None => alike.push((identity, vec![(id, position)])),
                }
            }
        }
        for (_, places) in alike.iter().filter(|(_, places)| places.len() > 1) {
            let state = self.call_graph.holders.len();
            self.call_graph.holders.push(places[0]);
            for &(id, position) in places {
                let channel = &mut self.channels[id];
                channel.shared.push(SharedLayer { position, state });
                (channel.mode, channel.shortcut) = (CallMode::Pipeline, None);
            }
        }
    }

    /// Moves the state of its shared layers to a channel.
    #[cold]
    pub(super) fn fetch_layers(&mut self, id: ChannelId) {
        for number in 0..self.channels[id].shared.len() {
            let SharedLayer { position, state } = self.channels[id].shared[number];
            let (holder, there) =
                std::mem::replace(&mut self.call_graph.holders[state], (id, position));
            if let Ok([own, other]) = self.channels.get_disjoint_mut([id.index(), holder.index()]) {
                own.pipeline
                    .swap_layer(position, &mut other.pipeline, there);
                report_move(&mut self.reporter, other);
                report_move(&mut self.reporter, own);
            }
        }
    }

    /// An instance changes its revision, and so the form of some policies.
    pub(in crate::core) fn hand_over_policies(
        &mut self,
        id: SlotId,
        from: RevisionId,
        to: RevisionId,
    ) {
        let instance = &self.instances[id];
        let own = self.call_graph.callers[instance.service as usize]
            .channels
            .iter();
        let own = Vec::from_iter(own.map(|&first| first + instance.local));
        for (before, after) in self.revisions.changed_policies(from, to) {
            for &old in &own {
                let is = |id: ChannelId, policy| self.channels[id].policy == Some(policy as u32);
                let peers = self.channels[old].peers;
                let follows =
                    |new: &&ChannelId| is(**new, after) && self.channels[**new].peers == peers;
                let Some(&new) = own.iter().filter(|_| is(old, before)).find(follows) else {
                    continue;
                };
                self.fetch_layers(old);
                self.fetch_layers(new);
                let pair = self.channels.get_disjoint_mut([old.index(), new.index()]);
                let [old, new] = pair.expect("channels of two policies");
                let policies = &self.call_graph.policies;
                old.pipeline.retire(
                    self.now,
                    &policies[before],
                    &mut new.pipeline,
                    &policies[after],
                );
                report_breakers(&mut self.reporter, old);
            }
        }
    }
}

/// A channel has got or given a layer. What has happened in that was reported before.
fn report_move(reporter: &mut Reporter, channel: &mut Channel) {
    report_breakers(reporter, channel);
    let counts = channel.pipeline.bulkhead_counts().unwrap_or_default();
    let before = std::mem::replace(&mut channel.reported_bulkheads, counts);
    if (before.running, before.waiting) != (counts.running, counts.waiting) {
        let fact = BulkheadFact {
            running: (before.running, counts.running),
            waiting: (before.waiting, counts.waiting),
            ..BulkheadFact::default()
        };
        reporter.bulkheads(channel.edge as usize, fact);
    }
}
