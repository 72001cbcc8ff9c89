//! A transaction in progress: the handler that began it, its participants, and what is in transit. How the
//! participants agree is in [`Agreement`].

use super::events::Reason;
use crate::core::id::{InstanceId, PeersId, StepId};
use crate::core::messages::TimerHandle;
use crate::core::slab::Slab;
use crate::core::state::Origin;
use crate::transactions::saga::Saga;
use crate::transactions::tcc::Tcc;
use crate::transactions::two_phase::TwoPhase;
use clock::Instant;
use protocol::transaction::{Outcome, Txn};

/// A transaction in progress.
#[derive(Debug)]
pub(crate) struct Transaction {
    pub(crate) txn: Txn,
    /// The number of its step.
    pub(crate) step: u32,
    /// The key from which everything is drawn that belongs to it.
    pub(crate) key: u64,
    pub(crate) origin: Origin,
    pub(crate) started: Instant,
    /// The instance whose handler began it.
    pub(crate) handler: InstanceId,
    /// The step of that handler, which may have been stopped since.
    pub(crate) waiting: StepId,
    /// Whether its step knows the outcome, or is lost.
    pub(crate) concluded: bool,
    /// The number of messages in transit.
    pub(crate) messages: u32,
    /// In the order of the model.
    pub(crate) parts: Vec<Part>,
    /// Timers that are set.
    pub(crate) timers: Vec<SiteTimer>,
    pub(crate) agreement: Agreement,
}

/// How the participants agree, and their progress.
#[derive(Debug)]
pub(crate) enum Agreement {
    TwoPhase(TwoPhase),
    Saga(Saga),
    Tcc(Tcc),
}

/// The coordinator of a transaction, and its progress.
#[derive(Debug)]
pub(crate) struct Coordination {
    pub(crate) coordinator: InstanceId,
    /// Whether the coordinator has learned of it. That happens only once, so that a number is not used twice: a
    /// coordinator that has lost a transaction answers with abort.
    pub(crate) begun: bool,
    /// The decision of the coordinator, as far as it survives a crash.
    pub(crate) outcome: Option<Outcome>,
    /// Whether the coordinator has finished it.
    pub(crate) ended: bool,
}

impl Coordination {
    /// Nothing has happened yet.
    pub(crate) const fn new(coordinator: InstanceId) -> Self {
        Self {
            coordinator,
            begun: false,
            outcome: None,
            ended: false,
        }
    }

    /// Whether the coordinator has nothing left to do, or never had.
    pub(crate) const fn is_over(&self) -> bool {
        !self.begun || self.ended
    }
}

/// A participant, and the progress of its work.
#[derive(Debug)]
pub(crate) struct Part {
    /// The instance at which it works.
    pub(crate) instance: InstanceId,
    /// The peers that picked it; `NONE` if there are none, or they know the outcome already.
    pub(crate) peers: PeersId,
    /// The keys that it must lock, each once.
    pub(crate) keys: Vec<u32>,
    /// The number of keys that it holds, which are the first ones.
    pub(crate) held: u32,
    /// When it got the first one.
    pub(crate) held_since: Instant,
    pub(crate) stage: Stage,
}

/// The progress of a participant's work.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Stage {
    /// Not begun.
    Idle,
    /// Waits for the next key after those that it holds.
    Waiting,
    /// Its job is running.
    Working,
    /// Done, successfully or not.
    Done(bool),
    /// It has no effect any more, and its keys are free.
    Over,
}

/// A timer that is set for a transaction.
#[derive(Clone, Copy, Debug)]
pub(crate) struct SiteTimer {
    pub(crate) site: InstanceId,
    pub(crate) reason: Reason,
    pub(crate) handle: TimerHandle,
}

/// All transactions in progress. The number of a transaction contains its slot.
#[derive(Debug)]
pub(crate) struct OpenTransactions {
    slots: Slab<u32, Option<Transaction>>,
    begun: u32,
}

impl OpenTransactions {
    pub(crate) const fn new() -> Self {
        Self {
            slots: Slab::new(),
            begun: 0,
        }
    }

    /// Adds a transaction, which `make` creates from its number.
    pub(crate) fn insert(&mut self, make: impl FnOnce(Txn) -> Transaction) -> Txn {
        let slot = self.slots.take(|| None);
        self.begun = self.begun.wrapping_add(1);
        let txn = Txn(u64::from(self.begun) << 32 | u64::from(slot));
        self.slots[slot] = Some(make(txn));
        txn
    }

    pub(crate) fn get(&self, txn: Txn) -> Option<&Transaction> {
        self.slots[slot(txn)]
            .as_ref()
            .filter(|transaction| transaction.txn == txn)
    }

    pub(crate) fn get_mut(&mut self, txn: Txn) -> Option<&mut Transaction> {
        let transaction = self.slots[slot(txn)].as_mut();
        transaction.filter(|transaction| transaction.txn == txn)
    }

    pub(crate) fn remove(&mut self, txn: Txn) {
        if self.get(txn).is_some() {
            self.slots[slot(txn)] = None;
            self.slots.remove(slot(txn));
        }
    }

    /// In the order of their slots.
    pub(crate) fn iter(&self) -> impl Iterator<Item = &Transaction> {
        self.slots
            .ids()
            .filter_map(|slot| self.slots[slot].as_ref())
    }

    /// Their numbers, in the same order.
    pub(crate) fn all(&self) -> Vec<Txn> {
        self.iter().map(|transaction| transaction.txn).collect()
    }
}

/// The slot of a transaction.
fn slot(txn: Txn) -> u32 {
    txn.0 as u32
}

impl Transaction {
    pub(crate) fn lead(&mut self) -> &mut Coordination {
        match &mut self.agreement {
            Agreement::TwoPhase(two_phase) => &mut two_phase.lead,
            Agreement::Saga(saga) => &mut saga.lead,
            Agreement::Tcc(tcc) => &mut tcc.lead,
        }
    }

    /// Whether no site needs it any more, once nothing is in transit.
    pub(crate) fn is_over(&self) -> bool {
        match &self.agreement {
            Agreement::TwoPhase(two_phase) => two_phase.is_over(),
            // All work is acknowledged before the end of a saga.
            Agreement::Saga(saga) => saga.lead.is_over(),
            Agreement::Tcc(tcc) => tcc.is_over(),
        }
    }

    /// All instances that may still know it, some of them more than once.
    pub(crate) fn sites(&mut self) -> Vec<InstanceId> {
        let coordinator = self.lead().coordinator;
        let parts = self.parts.iter().map(|part| part.instance);
        parts.chain([coordinator]).collect()
    }

    /// Removes a timer from the list.
    pub(crate) fn take_timer(&mut self, site: InstanceId, reason: Reason) -> Option<TimerHandle> {
        let mut timers = self.timers.iter();
        let at = timers.position(|timer| timer.site == site && timer.reason == reason)?;
        Some(self.timers.swap_remove(at).handle)
    }

    /// The numbers of the participants at a site.
    pub(crate) fn parts_at(&self, site: InstanceId) -> impl Iterator<Item = u32> {
        let parts = self.parts.iter().enumerate();
        let here = parts.filter(move |(_, part)| part.instance == site);
        here.map(|(number, _)| number as u32)
    }
}

impl Part {
    pub(crate) fn new(instance: InstanceId, peers: PeersId, keys: Vec<u32>) -> Self {
        Self {
            instance,
            peers,
            keys,
            held: 0,
            held_since: Instant::ZERO,
            stage: Stage::Idle,
        }
    }

    /// It holds one more of its keys.
    pub(crate) fn has_key(&mut self, now: Instant) {
        if self.held == 0 {
            self.held_since = now;
        }
        self.held += 1;
    }

    /// The key that it waits for.
    pub(crate) fn awaited(&self) -> Option<u32> {
        (self.stage == Stage::Waiting).then(|| self.keys[self.held as usize])
    }
}
