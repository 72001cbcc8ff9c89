//! What calls to the participants of transactions need beyond other calls: a way to keep all attempts at one instance,
//! and the timeouts of their protocol.

use super::NewCall;
use super::decision::Decision;
use super::state::CallMode;
use crate::core::{CallId, Core, InstanceId, NONE};
use engine::Stamp;
use policy::{CallEvent, Outcome, TimerId};

impl Core {
    /// Begins a call whose attempts all go to one instance. The site after that of a participant is for such calls.
    pub(in crate::core) fn start_pinned_call(&mut self, new: NewCall, to: InstanceId) {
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
