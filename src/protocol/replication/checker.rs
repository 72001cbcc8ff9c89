//! Checks the leaders of a group, and the entries that it proposes, commits, acknowledges and reads, against
//! the rules of a replicated log.
//!
//! The checker shares no code with the replicas, and can check any protocol.
//!
//! # Why no acknowledged write is lost unnoticed
//!
//! Some replica has reported an acknowledged entry with its index. A later leader that lacks it
//! commits another entry at this or a smaller index, as entries are reported without gaps: as soon as any replica
//! reports that, two replicas disagree. Before, the leader can answer
//! reads, which are compared with what was acknowledged before they began. What remains is a group that makes
//! no progress, which is left to the host: it knows when failures have stopped.
//!
//! # Memory
//!
//! A committed entry takes about a hundred bytes until [`Checker::forget`]. Forgotten entries are still
//! compared, by a digest: a replica that reports other entries is found
//! when it reaches the end of the forgotten prefix.

use super::{Entry, Node, Term, Violation};
use crate::ordered_map::OrderedMap;
use clock::{Duration, Instant};
use std::collections::VecDeque;

/// The most violations that are kept: later ones are mostly consequences of the first.
const MAX_VIOLATIONS: usize = 100;

/// The most terms whose leaders are kept by [`Checker::forget`].
const TERMS_KEPT: usize = 64;

/// Checks one group. The host reports events as they happen.
#[derive(Clone, Debug)]
pub struct Checker {
    nodes: Vec<Progress>,
    leaders: OrderedMap<u64, Node>,
    /// Entries that are proposed, and not yet committed.
    proposed: OrderedMap<Entry, ()>,
    /// The indices of the committed entries that are not forgotten.
    indices: OrderedMap<Entry, u64>,
    /// The number of forgotten entries.
    base: u64,
    base_digest: u64,
    /// The latest acknowledgement of a forgotten entry.
    base_acknowledged: Option<Instant>,
    log: VecDeque<Slot>,
    /// The highest index that was acknowledged.
    acknowledged: u64,
    violations: Vec<Violation>,
}

/// The entries that a replica has reported since it started.
#[derive(Clone, Copy, Debug)]
struct Progress {
    last: u64,
    /// The digest of all of them; `None` if it cannot be known.
    digest: Option<u64>,
}

#[derive(Clone, Copy, Debug)]
struct Slot {
    entry: Option<Entry>,
    digest: u64,
    acknowledged: Option<Instant>,
}

impl Progress {
    const NOTHING: Self = Self {
        last: 0,
        digest: Some(0),
    };
}

impl Checker {
    /// Creates a checker for a group of this size.
    pub fn new(size: u32) -> Self {
        Self {
            nodes: vec![Progress::NOTHING; size as usize],
            leaders: OrderedMap::new(),
            proposed: OrderedMap::new(),
            indices: OrderedMap::new(),
            base: 0,
            base_digest: 0,
            base_acknowledged: None,
            log: VecDeque::new(),
            acknowledged: 0,
            violations: Vec::new(),
        }
    }

    /// A replica has become the leader.
    pub fn leads(&mut self, node: Node, term: Term) {
        let first = *self.leaders.get_or_insert_with(term.0, || node);
        if first != node {
            self.found(Violation::TwoLeaders {
                term,
                first,
                second: node,
            });
        }
    }

    /// A replica has accepted an entry.
    pub fn proposed(&mut self, entry: Entry) {
        self.proposed.insert(entry, ());
    }

    /// A replica reports an entry as committed.
    pub fn committed(&mut self, node: Node, index: u64, entry: Option<Entry>) {
        let progress = self.nodes[node.0 as usize];
        let due = progress.last + 1;
        if index != due {
            self.found(Violation::OutOfOrder { node, index, due });
        }
        if index == self.last() + 1 {
            self.first_committed(index, entry);
        }
        let digest = match progress.digest {
            Some(before) if index == due => Some(chained(before, entry)),
            _ => None,
        };
        let agreed = match self.slot(index) {
            Some(slot) => slot.entry == entry && digest.is_none_or(|digest| digest == slot.digest),
            None => index != self.base || digest.is_none_or(|digest| digest == self.base_digest),
        };
        if !agreed {
            self.found(Violation::Disagreement { index, node });
            if let Some(&Slot {
                entry: Some(lost),
                acknowledged: Some(_),
                ..
            }) = self.slot(index)
                && entry != Some(lost)
            {
                self.found(Violation::AcknowledgedLost {
                    entry: lost,
                    index,
                    node,
                });
            }
        }
        // A disagreement is reported once: from here on the replica is compared with the common log again.
        let digest = if agreed {
            digest
        } else {
            self.digest_at(index)
        };
        let last = index.max(progress.last);
        self.nodes[node.0 as usize] = Progress { last, digest };
    }

    /// A replica has restored the entries up to this index.
    pub fn restored(&mut self, node: Node, index: u64) {
        let progress = self.nodes[node.0 as usize];
        if index < progress.last || index > self.last() {
            self.found(Violation::FalseSnapshot { node, index });
            return;
        }
        let digest = self.digest_at(index);
        let last = index;
        self.nodes[node.0 as usize] = Progress { last, digest };
    }

    /// A client was told that an entry is written.
    pub fn acknowledged(&mut self, now: Instant, entry: Entry) {
        let Some(&index) = self.indices.get(&entry) else {
            // An entry that is neither committed nor proposed has been forgotten.
            if self.proposed.contains_key(&entry) {
                self.found(Violation::AcknowledgedEarly { entry });
            }
            return;
        };
        self.acknowledged = self.acknowledged.max(index);
        let slot = &mut self.log[(index - self.base - 1) as usize];
        slot.acknowledged.get_or_insert(now);
    }

    /// A replica has crashed, and will report all entries again.
    pub fn crashed(&mut self, node: Node) {
        self.nodes[node.0 as usize] = Progress::NOTHING;
    }

    /// The last acknowledged index: a read that begins now must see the entries up to here if a leader
    /// answers it on its own. The host keeps it with the read, for [`Checker::read_at_leader`].
    pub fn floor(&self) -> u64 {
        self.acknowledged
    }

    /// A leader answers a read on its own, as [may_read](super::Replica::may_read) allows.
    pub fn read_at_leader(&mut self, node: Node, floor: u64) {
        let knew = self.nodes[node.0 as usize].last;
        if knew < floor {
            self.found(Violation::LeaderReadMissed {
                node,
                knew,
                acknowledged: floor,
            });
        }
    }

    /// A replica answers a read from its own state. Returns the staleness: how long ago the
    /// first entry that it misses was acknowledged (a lower bound for a replica that has not yet reported all
    /// forgotten entries).
    pub fn read(&self, now: Instant, node: Node) -> Duration {
        let knew = self.nodes[node.0 as usize].last;
        let forgotten = self.base_acknowledged.filter(|_| knew < self.base);
        let missed = self
            .log
            .iter()
            .skip(knew.saturating_sub(self.base) as usize);
        let missed = missed.filter_map(|slot| slot.acknowledged).chain(forgotten);
        missed.min().map_or(Duration::ZERO, |at| now.since(at))
    }

    /// The first hundred violations, in the order in which they happened.
    pub fn violations(&self) -> &[Violation] {
        &self.violations
    }

    /// The last index that any replica has reported.
    pub fn last(&self) -> u64 {
        self.base + self.log.len() as u64
    }

    /// The last index that a replica has reported since it started.
    pub fn told(&self, node: Node) -> u64 {
        self.nodes[node.0 as usize].last
    }

    /// The last index that all replicas have reported: the entries up to here can be forgotten.
    pub fn everywhere(&self) -> u64 {
        self.nodes.iter().map(|node| node.last).min().unwrap_or(0)
    }

    /// Forgets the entries up to this index, and the leaders of all but the latest terms. Best called
    /// for many entries at a time.
    pub fn forget(&mut self, upto: u64) {
        while self.base < upto
            && let Some(slot) = self.log.pop_front()
        {
            self.base += 1;
            self.base_digest = slot.digest;
            self.base_acknowledged = self.base_acknowledged.max(slot.acknowledged);
            if let Some(entry) = slot.entry {
                self.indices.remove(&entry);
            }
        }
        if let Some(last) = self.leaders.len().checked_sub(TERMS_KEPT + 1) {
            let forgotten = self.leaders.keys().nth(last).copied();
            self.leaders.retain(|&term, _| Some(term) > forgotten);
        }
    }

    /// An entry whose index no replica has reported before.
    fn first_committed(&mut self, index: u64, entry: Option<Entry>) {
        if let Some(entry) = entry {
            if let Some(&first) = self.indices.get(&entry) {
                self.found(Violation::CommittedTwice {
                    entry,
                    first,
                    second: index,
                });
            } else if self.proposed.remove(&entry).is_none() {
                self.found(Violation::NeverProposed { entry, index });
            }
            self.indices.get_or_insert_with(entry, || index);
        }
        let before = self.log.back().map_or(self.base_digest, |slot| slot.digest);
        self.log.push_back(Slot {
            entry,
            digest: chained(before, entry),
            acknowledged: None,
        });
    }

    fn slot(&self, index: u64) -> Option<&Slot> {
        let offset = index.checked_sub(self.base + 1)?;
        self.log.get(offset as usize)
    }

    fn digest_at(&self, index: u64) -> Option<u64> {
        if index == self.base {
            return Some(self.base_digest);
        }
        self.slot(index).map(|slot| slot.digest)
    }

    #[cold]
    fn found(&mut self, violation: Violation) {
        if self.violations.len() < MAX_VIOLATIONS {
            self.violations.push(violation);
        }
    }
}

/// The digest of a log and one more entry, by the finalizer of SplitMix64.
fn chained(before: u64, entry: Option<Entry>) -> u64 {
    let value = entry.map_or(0, |entry| entry.0.wrapping_add(1));
    let mut z = before.rotate_left(25) ^ value.wrapping_add(0x9e37_79b9_7f4a_7c15);
    z = (z ^ (z >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    z = (z ^ (z >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    z ^ (z >> 31)
}
