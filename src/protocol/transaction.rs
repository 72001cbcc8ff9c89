//! What the transaction protocols share: sites, transaction ids, outcomes, errors, and the first step of a
//! coordinator's recovery.

use crate::ordered_map::{Key, OrderedMap};
use clock::Duration;
use core::fmt;
use std::sync::Arc;

/// A site: one process with one log, numbered by the host. A site can play all roles of a transaction.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Site(pub u32);

/// A transaction id. It is unique across coordinators and never reused, not even after a crash: sites also answer
/// messages about ids that they do not know.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Txn(pub u64);

/// The outcome of a transaction, the same at every site.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Outcome {
    /// The transaction takes effect.
    Commit,
    /// The transaction leaves no effect.
    Abort,
}

/// The cost of a transaction so far. Messages count when they are sent, lost or not.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub struct Traffic {
    /// Messages between different sites.
    pub messages: u64,
    /// Forced writes, at all sites.
    pub forced: u64,
}

/// Why a coordinator or participant cannot be created.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
pub enum ConfigError {
    /// The named interval is zero: the state machine would repeat itself without time passing.
    #[error("{0} is zero; it must be at least 1ns")]
    ZeroInterval(&'static str),
}

/// The transaction id was used before.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
#[error("{0} is known already")]
pub struct AlreadyKnown(pub Txn);

pub(crate) fn positive(name: &'static str, interval: Duration) -> Result<(), ConfigError> {
    if interval.is_zero() {
        return Err(ConfigError::ZeroInterval(name));
    }
    Ok(())
}

/// A list with an entry for each site or step of a transaction. Those of most transactions need no allocation.
pub(crate) type Few<T> = smallvec::SmallVec<T, 4>;

/// The sites in order, each once.
pub(crate) fn distinct(sites: &[Site]) -> Few<Site> {
    let mut sites = Few::from(sites);
    sites.sort_unstable();
    sites.dedup();
    sites
}

/// The transactions that a coordinator's log leaves unfinished, with their sites. The log is given as its relevant
/// records, oldest first: one with sites opens a transaction, one without ends it.
pub(crate) fn unfinished(
    log: impl Iterator<Item = (Txn, Option<Arc<[Site]>>)>,
) -> OrderedMap<Txn, Arc<[Site]>> {
    let mut open = OrderedMap::new();
    for (txn, sites) in log {
        match sites {
            Some(sites) => open.insert(txn, sites),
            None => open.remove(&txn),
        };
    }
    open
}

impl Key for Site {
    #[inline]
    fn append_to(&self, number: u128) -> u128 {
        self.0.append_to(number)
    }
}

impl Key for Txn {
    #[inline]
    fn append_to(&self, number: u128) -> u128 {
        self.0.append_to(number)
    }
}

impl fmt::Display for Site {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "site {}", self.0)
    }
}

impl fmt::Display for Txn {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "transaction {}", self.0)
    }
}

impl fmt::Display for Outcome {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Commit => "commit",
            Self::Abort => "abort",
        })
    }
}
