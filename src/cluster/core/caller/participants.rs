//! What calls to the participants of transactions need beyond other calls: their sites, a way to keep all attempts at
//! one instance, and the timeouts of their protocol.

use super::NewCall;
use super::call_graph::{Caller, Existing};
use super::decision::Decision;
use super::state::{CallMode, PINNED, Site};
use crate::core::id::SiteId;
use crate::core::{CallId, Core, NONE, SlotId};
use engine::Stamp;
use model::{Model, PolicyId, Target, participant_calls};
use policy::{CallEvent, Outcome, TimerId};
use std::collections::BTreeSet;

impl Core {
    /// Adds the sites from which participants are called, and the peers by which handlers choose a coordinator.
    pub(super) fn add_participants(&mut self, model: &Model, existing: &mut Existing) {
        for step in 0..self.program.transactions.len() {
            let (handler, transaction) = self.program.transactions[step].clone();
            let own = handler.service;
            let coordinator = transaction.coordinator.unwrap_or(own);
            if coordinator != own {
                let callers = model.slots(own);
                self.add_peers(existing, Caller::Service(own), callers, coordinator);
            }
            for part in &transaction.participants {
                let (caller, targets) = participant_calls(model, own, &transaction, part);
                for policy in self.revisions_of(model, caller, part.policy) {
                    self.add_participant_site(model, existing, (caller, part.work, policy));
                }
                for &target in &targets[1..] {
                    self.add_participant_site(model, existing, (caller, target, None));
                }
            }
        }
    }

    /// The numbers that a policy has in all revisions of a service.
    fn revisions_of(
        &self,
        model: &Model,
        service: usize,
        policy: Option<PolicyId>,
    ) -> BTreeSet<Option<PolicyId>> {
        let all = self.program.policy_numbers.iter().zip(&model.revisions);
        let own = all.filter(|(_, revision)| revision.service == service);
        let revised = own.map(|(numbers, _)| Some(numbers[policy?]));
        revised.chain([policy]).collect()
    }

    /// Adds a site whose balancer picks the instances, and after it one for calls that name theirs.
    fn add_participant_site(
        &mut self,
        model: &Model,
        existing: &mut Existing,
        key @ (caller, target, policy): (usize, Target, Option<PolicyId>),
    ) {
        if self.call_graph.participant_sites.contains_key(&key) {
            return;
        }
        let id = self.sites.next_id();
        self.call_graph.participant_sites.insert(key, id);
        self.add_site(model, existing, Caller::Service(caller), (target, policy));
        self.sites[id].is_of_station = true;
        self.sites.push(Site {
            instance: PINNED,
            ..self.sites[id]
        });
    }

    /// The site from which an instance calls an endpoint of a participant, with this policy of the model.
    pub(crate) fn participant_site(
        &self,
        from: SlotId,
        target: Target,
        policy: Option<PolicyId>,
    ) -> SiteId {
        let caller = &self.instances[from];
        let policy = policy.map(|policy| self.revisions.policy_in(caller.revision, policy));
        self.call_graph.participant_sites[&(caller.service as usize, target, policy)]
    }

    /// Begins a call whose attempts all go to one instance. The site after that of a participant is for such calls.
    pub(in crate::core) fn start_pinned_call(&mut self, new: NewCall, to: SlotId) {
        let Ok(pinned) = u16::try_from(self.instances[to].local) else {
            return self.start_call(new);
        };
        let site = new.site + 1;
        let call = self.open_call(NewCall { site, ..new });
        self.calls[call].pinned = pinned;
        self.ask_or_send(call);
    }

    /// Ends a call as a timeout around its policy would.
    pub(in crate::core) fn time_out(&mut self, call: CallId) {
        self.urgent_work.woken.retain(|other| *other != call);
        let cancel = if self.calls[call].mode == CallMode::Pipeline {
            self.ask_policy(call, CallEvent::Abandon).cancel
        } else {
            self.timers[call.index() * self.stride] = Stamp::NONE;
            Some(0)
        };
        let decision = Decision {
            send: None,
            picked: NONE,
            cancel,
            finish: Some(Outcome::Timeout),
            falls_back: false,
            refused_by: None,
        };
        // No layer has this timer.
        self.apply_decision(call, CallEvent::Timer(TimerId::MAX), decision);
    }
}
