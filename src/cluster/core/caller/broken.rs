//! Attempts whose caller closes their connection.

use super::attempt::GiveUpReason;
use crate::core::{CallId, Core, PeersId, SlotId, TaskId};
use policy::Outcome;

/// An attempt for which its caller was waiting. Its slot may have another one by now.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct OpenAttempt {
    pub(super) root: TaskId,
    key: u64,
}

impl Core {
    /// The attempts of a caller at an instance.
    pub(crate) fn open_attempts(&self, peers: PeersId, instance: SlotId) -> Vec<OpenAttempt> {
        let calls = self.live_calls().chain(self.detached.iter().copied());
        let calls = calls.map(|call| &self.calls[call]);
        let roots = calls
            .filter(|call| call.peers == peers)
            .flat_map(|call| self.tasks.list(call.attempts));
        let there = roots.filter(|root| self.tasks[*root].instance == instance);
        there.map(|root| self.open_attempt(root)).collect()
    }

    pub(in crate::core) fn open_attempt(&self, root: TaskId) -> OpenAttempt {
        let key = self.tasks[root].key;
        OpenAttempt { root, key }
    }

    /// The attempt fails as unavailable, unless it is over.
    pub(crate) fn break_attempt(&mut self, OpenAttempt { root, key }: OpenAttempt) {
        let task = &self.tasks[root];
        let (call, attempt) = (task.call, task.attempt);
        if task.key == key && call != CallId::NONE {
            self.give_up(call, attempt, GiveUpReason::TooSlow);
            self.continue_call(call, root, attempt, Outcome::Unavailable);
        }
    }
}
