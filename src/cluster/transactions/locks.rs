//! The keys of one service, as transactions lock them. All instances share them, and locks survive crashes.

use engine::{Bits, Keyed};
use protocol::ordered_map::OrderedMap;
use protocol::two_phase_commit::Txn;
use std::collections::VecDeque;

/// A participant of a transaction, by its number there.
pub(crate) type Claim = (Txn, u32);

/// Keys that are locked, and the participants that wait for them.
#[derive(Debug, Default)]
pub struct Locks {
    /// Free keys have no entry.
    keys: OrderedMap<u32, Lock>,
}

#[derive(Debug)]
struct Lock {
    holder: Txn,
    /// The number of the holder's participants that hold it.
    holds: u32,
    waiting: VecDeque<Claim>,
}

impl Locks {
    /// Whether a transaction can lock a key: it is free, or held by the same transaction.
    pub fn is_free(&self, key: u32, txn: Txn) -> bool {
        self.keys.get(&key).is_none_or(|lock| lock.holder == txn)
    }

    /// A participant locks a key that is free for it.
    pub fn take(&mut self, key: u32, txn: Txn) {
        let lock = self.keys.get_or_insert_with(key, || Lock {
            holder: txn,
            holds: 0,
            waiting: VecDeque::new(),
        });
        debug_assert_eq!(lock.holder, txn);
        lock.holds += 1;
    }

    /// A participant waits for a locked key.
    pub fn wait(&mut self, key: u32, claim: Claim) {
        if let Some(lock) = self.keys.get_mut(&key) {
            lock.waiting.push_back(claim);
        }
    }

    /// A participant stops waiting.
    pub fn leave(&mut self, key: u32, claim: Claim) {
        if let Some(lock) = self.keys.get_mut(&key) {
            lock.waiting.retain(|waiting| *waiting != claim);
        }
    }

    /// A participant of the holder releases a key. Returns those that hold it from now on: the first in the
    /// queue, or one that is drawn from the key of a `race`, with the other participants of its transaction.
    pub fn release(&mut self, key: u32, race: Option<u64>) -> Vec<Claim> {
        let Some(lock) = self.keys.get_mut(&key) else {
            return Vec::new();
        };
        lock.holds -= 1;
        if lock.holds > 0 {
            return Vec::new();
        }
        let winner = race.map_or(0, |race| Keyed::new(race).below(lock.waiting.len() as u32));
        let Some(&(next, _)) = lock.waiting.get(winner as usize) else {
            self.keys.remove(&key);
            return Vec::new();
        };
        let waiting = lock.waiting.drain(..);
        let (granted, rest): (Vec<_>, Vec<_>) = waiting.partition(|&(txn, _)| txn == next);
        lock.waiting = rest.into();
        lock.holder = next;
        lock.holds = granted.len() as u32;
        granted
    }

    pub(crate) fn holder(&self, key: u32) -> Option<Txn> {
        self.keys.get(&key).map(|lock| lock.holder)
    }

    pub(crate) fn waiting_for(&self, key: u32) -> impl Iterator<Item = Claim> {
        self.keys
            .get(&key)
            .into_iter()
            .flat_map(|lock| &lock.waiting)
            .copied()
    }

    /// Locked keys, with their holder and the number of its participants that hold them.
    pub fn held(&self) -> impl Iterator<Item = (u32, Txn, u32)> {
        let keys = self.keys.iter();
        keys.map(|(&key, lock)| (key, lock.holder, lock.holds))
    }

    /// Waiting participants, with their keys.
    pub(crate) fn waiting(&self) -> impl Iterator<Item = (u32, Claim)> {
        let keys = self.keys.iter();
        keys.flat_map(|(&key, lock)| lock.waiting.iter().map(move |&claim| (key, claim)))
    }
}
