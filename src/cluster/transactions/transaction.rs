//! A transaction in progress: the handler that began it, its participants, and what is in transit.

use super::attempts::Attempt;
use super::calls::Exchange;
use super::events::{JobKind, Message, TimerKind};
use super::plan::purpose;
use super::steps::Step;
use super::xa::Statements;
use crate::core::{
    Core, NONE, Obstacle, OrderId, Origin, Slab, SlotId, StepId, TaskRef, TimerHandle, Writes,
};
use crate::facts::TransactionFact;
use clock::{Duration, Instant};
use engine::Keyed;
use model::TransactionProtocol;
use protocol::transaction::Site;
use protocol::transaction::{Outcome, Txn};
use smallvec::SmallVec;
use std::ops::{Index, IndexMut};

/// A list that needs no allocation in most transactions.
pub(crate) type Few<T> = SmallVec<T, 4>;

/// The site of a participant that has not begun its work, unless that is chosen beforehand.
pub(super) const NOWHERE: Site = Site(NONE);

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
    pub(crate) handler: Site,
    /// The step of that handler, which may have been stopped since.
    pub(crate) waiting: StepId,
    /// Whether its step knows the outcome, or is lost.
    pub(crate) concluded: bool,
    /// The number of messages in transit.
    pub(crate) messages: u32,
    /// Those that were lost, and will be sent again.
    pub(super) unsent: Vec<Message>,
    pub(super) xa: Option<Box<Statements>>,
    /// Whether a deadline covers its handler, and so its work.
    pub(super) deadline: Instant,
    pub(super) user: crate::core::UserRequest,
    /// Its key in the first attempt of its request.
    pub(super) first_key: u64,
    /// In the order of the model.
    pub(crate) parts: Vec<Part>,
    /// Timers that are set.
    pub(crate) timers: Vec<SiteTimer>,
    pub(crate) protocol: TransactionProtocol,
    pub(crate) coordinator: Site,
    pub(crate) progress: Progress,
    /// The participating sites, each once. In TCC they are the numbers of the participants, and a saga needs none.
    pub(crate) sites: Few<(Site, SiteState)>,
}

/// The progress of a coordinator.
#[derive(Debug, Default)]
pub(crate) struct Progress {
    /// Whether it has learned of the transaction. That happens only once: a coordinator that has lost a transaction
    /// answers with abort.
    pub(crate) begun: bool,
    /// Two-phase commit: whether it has asked a site for its vote.
    pub(crate) asked: bool,
    /// Its decision, as far as that survives a crash.
    pub(crate) outcome: Option<Outcome>,
    pub(crate) ended: bool,
    /// How often undoing or confirming has failed since it last succeeded.
    pub(crate) failures: u32,
    /// Whether a participant has found a key locked.
    has_met_lock: bool,
    /// XA: the cancellations of statements that have not reached their sites.
    pub(super) cancels: u32,
    /// The longest time in doubt of the participants that know the outcome.
    pub(super) longest_doubt: Duration,
    /// Sagas: when the first step was done, and when one was last done, committed or undone.
    pub(super) half_done: Option<(Instant, Instant)>,
    /// Sagas: whether an undo was given up, so that it stays half done.
    pub(super) has_given_up: bool,
}

/// The state of a transaction at one of its sites.
#[derive(Debug, Default)]
pub(crate) struct SiteState {
    /// Whether there may be something left to do here.
    pub(crate) open: bool,
    /// Two-phase commit: whether its state machine has asked for the work, and not given it up.
    pub(super) is_working: bool,
    /// Since when it has been in doubt.
    pub(crate) voted: Option<Instant>,
    /// Whether its vote is stable.
    pub(crate) prepared: bool,
    /// Two-phase commit: whether *Prepare* has arrived, or the work was begun without it.
    pub(crate) enlisted: bool,
    /// Two-phase commit: whether it has learned the outcome.
    pub(crate) decided: bool,
    /// XA: whether its commit was sent, or waits for its turn.
    pub(crate) has_commit: bool,
}

/// A participant, and the progress of its work.
#[derive(Debug)]
pub(crate) struct Part {
    /// The instance that was picked for its work.
    pub(crate) instance: SlotId,
    pub(crate) site: Site,
    /// The calls for its work, and for what undoes or confirms that.
    pub(super) work: Exchange,
    pub(super) completion: Exchange,
    /// Their attempts that have arrived, the oldest first.
    pub(super) attempts: Vec<Attempt>,
    /// The attempt that has done its work.
    pub(super) served_by: Option<TaskRef>,
    /// Only in a saga and in TCC.
    pub(super) step: Step,
    /// The keys that it must lock, each once.
    pub(crate) keys: Few<u32>,
    /// The number of keys that it holds, which are the first ones.
    pub(crate) held: u32,
    /// When it got the first one.
    pub(crate) held_since: Instant,
    pub(crate) stage: Stage,
    /// Whether its stage is that of a compensation, which locks its rows too.
    pub(crate) is_undoing: bool,
    /// The number of its compensations or confirmations, successful or not.
    pub(crate) rounds: u32,
    /// Sagas: its work is done and not undone, so its keys are dirty.
    pub(crate) is_dirty: bool,
}

/// The progress of a participant's work.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Stage {
    /// Not begun.
    Idle,
    /// Waits for the next key after those that it holds.
    Waiting,
    /// Its handler is running.
    Working,
    /// Done, successfully or not.
    Done(bool),
    /// It has no effect any more, and its keys are free.
    Released,
}

/// A timer that is set for a transaction.
#[derive(Clone, Copy, Debug)]
pub(crate) struct SiteTimer {
    pub(crate) site: Site,
    pub(crate) kind: TimerKind,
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

    pub(crate) fn remove(&mut self, txn: Txn) -> Transaction {
        self.slots.remove(slot(txn));
        self.slots[slot(txn)]
            .take()
            .expect("the transaction is open")
    }

    /// In the order of their slots.
    pub(crate) fn iter(&self) -> impl Iterator<Item = &Transaction> {
        self.slots
            .ids()
            .filter_map(|slot| self.slots[slot].as_ref())
    }
}

/// A transaction is removed only after an event. Code that handles an event checks once that it exists.
impl Index<Txn> for OpenTransactions {
    type Output = Transaction;

    fn index(&self, txn: Txn) -> &Transaction {
        self.get(txn).expect("the transaction is open")
    }
}

impl IndexMut<Txn> for OpenTransactions {
    fn index_mut(&mut self, txn: Txn) -> &mut Transaction {
        let open = self.slots[slot(txn)].as_mut().filter(|one| one.txn == txn);
        open.expect("the transaction is open")
    }
}

/// The slot of a transaction.
fn slot(txn: Txn) -> u32 {
    txn.0 as u32
}

impl Transaction {
    /// Whether nothing is in transit, and neither its handler nor a site needs it any more.
    pub(crate) fn is_over(&self) -> bool {
        let is_coordinated = self.progress.begun && !self.progress.ended;
        let is_open = self.sites.iter().any(|(_, state)| state.open);
        let is_needed = self.messages > 0
            || self.progress.cancels > 0
            || !self.concluded
            || is_coordinated
            || is_open;
        !is_needed && (self.is_two_phase() || !self.parts.iter().any(Part::is_busy))
    }

    /// Whether its participants have carried out the decision, even if its coordinator never learns that.
    pub(super) fn is_settled(&self) -> bool {
        if self.is_two_phase() {
            let is_undecided = |(_, state): &(Site, SiteState)| state.open && !state.decided;
            return self.progress.outcome.is_some() && !self.sites.iter().any(is_undecided);
        }
        let is_owed = |part: &Part| part.step.has_begun && !part.step.is_closed;
        let is_undone = self.progress.outcome.is_some() && !self.parts.iter().any(is_owed);
        (self.has_committed() || is_undone) && !self.parts.iter().any(Part::is_busy)
    }

    pub(super) fn has_committed(&self) -> bool {
        self.progress.outcome == Some(Outcome::Commit)
    }

    pub(crate) fn is_saga(&self) -> bool {
        matches!(self.protocol, TransactionProtocol::Saga { .. })
    }

    pub(crate) fn is_two_phase(&self) -> bool {
        self.protocol.is_two_phase()
    }

    pub(crate) fn site(&mut self, site: Site) -> Option<&mut SiteState> {
        let found = self.sites.iter_mut().find(|(own, _)| *own == site);
        found.map(|(_, state)| state)
    }

    /// The participants as the protocol knows them: each site once. Those of a saga and of TCC are their numbers, as any
    /// instance of a service may get the next call.
    pub(crate) fn participants(&self) -> Few<Site> {
        if !self.is_two_phase() {
            (0..self.parts.len() as u32).map(Site).collect()
        } else {
            self.sites.iter().map(|&(site, _)| site).collect()
        }
    }

    /// A site has voted yes. A repeated vote changes nothing.
    pub(crate) fn voted(&mut self, core: &mut Core, site: Site) {
        if let Some(state) = self.site(site).filter(|state| state.voted.is_none()) {
            state.voted = Some(core.now);
            self.report(core, TransactionFact::Prepared);
        }
    }

    /// A site that has voted at this time learns the outcome.
    pub(super) fn doubt_ends(&mut self, core: &mut Core, voted: Instant) {
        let time = core.now.since(voted);
        self.progress.longest_doubt = self.progress.longest_doubt.max(time);
        self.report(core, TransactionFact::InDoubt(time));
    }

    /// The first vote of a site that still does not know the outcome.
    pub(super) fn in_doubt_since(&self) -> Option<Instant> {
        let undecided = self
            .sites
            .iter()
            .filter(|(_, state)| state.open && !state.decided);
        undecided.filter_map(|(_, state)| state.voted).min()
    }

    /// A participant finds one of its keys locked by another transaction.
    pub(crate) fn meets_lock(&mut self, core: &mut Core, lock: Obstacle) {
        if !std::mem::replace(&mut self.progress.has_met_lock, true) {
            self.report(core, TransactionFact::Conflict);
            core.record_obstacle(self.waiting, lock);
        }
    }

    /// A call for work has ended: what is in the way now is its failure, or the work of another participant.
    pub(super) fn work_ended(&self, core: &mut Core, call: TaskRef, outcome: policy::Outcome) {
        use policy::Outcome::{Conflict, Timeout};
        if outcome.is_success() {
            let other = self.parts.iter().find_map(|part| part.work.call);
            core.record_obstacle(self.waiting, other.map_or(Obstacle::None, Obstacle::Work));
        } else if !(self.progress.has_met_lock && matches!(outcome, Conflict | Timeout)) {
            core.record_failed_call(self.waiting, call);
        }
    }

    /// The key from which the next call or job of a participant draws.
    pub(super) fn next_key(&mut self, part: u32, kind: JobKind) -> u64 {
        let rounds = &mut self.parts[part as usize].rounds;
        let round = *rounds;
        *rounds += u32::from(kind != JobKind::Work);
        key_of_job(self.key, part, kind, round.into())
    }

    /// The same for the first round in the first attempt.
    pub(super) fn first_key(&self, part: u32, kind: JobKind) -> u64 {
        key_of_job(self.first_key, part, kind, 0)
    }

    pub(super) fn writes(&self) -> Writes {
        if self.xa.is_some() {
            Writes::Branch(self.txn)
        } else {
            Writes::Local(self.txn)
        }
    }

    /// The order of a participant's handler, as its calls and messages carry it.
    pub(super) fn order_of(&self, core: &mut Core, part: u32, kind: JobKind) -> OrderId {
        match kind {
            JobKind::Undo => core.begin_compensation(self.origin.order, (self.step, part)),
            JobKind::Work | JobKind::Confirm => self.origin.order,
        }
    }

    #[inline(always)]
    pub(crate) fn report(&self, core: &mut Core, fact: TransactionFact) {
        (core.reporter).transaction(self.step as usize, self.started, fact);
    }

    /// Removes a timer from the list.
    #[inline(always)]
    pub(crate) fn take_timer(&mut self, site: Site, kind: TimerKind) -> Option<TimerHandle> {
        let mut timers = self.timers.iter();
        let at = timers.position(|timer| timer.site == site && timer.kind == kind)?;
        Some(self.timers.swap_remove(at).handle)
    }

    /// The numbers of the participants at a site.
    pub(crate) fn parts_at(&self, site: Site) -> Few<u32> {
        let is_here = |part: &u32| self.parts[*part as usize].site == site;
        (0..self.parts.len() as u32).filter(is_here).collect()
    }
}

impl Part {
    pub(crate) fn new(instance: SlotId, site: Site, keys: Few<u32>) -> Self {
        Self {
            instance,
            site,
            is_undoing: false,
            work: Exchange::default(),
            completion: Exchange::default(),
            attempts: Vec::new(),
            served_by: None,
            step: Step::default(),
            keys,
            held: 0,
            held_since: Instant::ZERO,
            stage: Stage::Idle,
            rounds: 0,
            is_dirty: false,
        }
    }

    pub(super) fn exchange(&mut self, kind: JobKind) -> &mut Exchange {
        match kind {
            JobKind::Work => &mut self.work,
            JobKind::Undo | JobKind::Confirm => &mut self.completion,
        }
    }

    /// Whether its work is neither in progress nor done.
    pub(super) fn is_idle(&self) -> bool {
        matches!(self.stage, Stage::Idle | Stage::Released) && !self.step.is_done
    }

    /// Whether a step runs a handler, waits for a disk, or holds a reservation.
    fn is_busy(&self) -> bool {
        !matches!(self.stage, Stage::Idle | Stage::Released) || self.step.is_busy()
    }

    /// It holds one more of its keys.
    pub(crate) fn lock_acquired(&mut self, now: Instant) {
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

fn key_of_job(key: u64, part: u32, kind: JobKind, round: u64) -> u64 {
    let of = |purpose: u64| Keyed::child(key ^ purpose, part.into());
    match kind {
        // The work is called once.
        JobKind::Work => of(purpose::WORK),
        JobKind::Undo => Keyed::child(of(purpose::UNDO), round),
        JobKind::Confirm => Keyed::child(of(purpose::CONFIRM), round),
    }
}
