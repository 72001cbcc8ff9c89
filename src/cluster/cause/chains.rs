//! Stores each chain of causes once.
//!
//! A chain is stored as its first link and the number of the rest. So equal chains have the same number, and a
//! run has only as many as it has ways to fail.

use super::{ChainId, Detail, Link, RootCause};

/// All chains of a world.
#[derive(Debug)]
pub struct Chains {
    /// By number; the first is the empty chain.
    pub nodes: Vec<Node>,
    /// The numbers of chains, by link and rest: a hash table with open addressing. 0 is a free place.
    table: Box<[u32]>,
}

#[derive(Clone, Copy, Debug)]
pub struct Node {
    link: Link,
    /// A node with a detail is no link: it belongs to the link before it.
    detail: Option<Detail>,
    /// See [`Link::key`].
    key: u128,
    rest: ChainId,
    length: u32,
}

/// The maximum number of links in a chain, so that a circular chain ends.
pub const MAX_LENGTH: u32 = 24;
/// The maximum number of chains. Beyond it, links are left out.
pub const MAX_CHAINS: usize = 1 << 14;
/// A table that is at most half full.
const TABLE_SIZE: usize = 2 * MAX_CHAINS;

impl Default for Chains {
    fn default() -> Self {
        Self {
            nodes: vec![Node {
                link: Link::Unknown,
                detail: None,
                key: 0,
                rest: ChainId::EMPTY,
                length: 0,
            }],
            table: vec![0; TABLE_SIZE].into_boxed_slice(),
        }
    }
}

impl Chains {
    /// The chain that begins with `link` and continues with `rest`. A link is not repeated directly after
    /// itself.
    #[inline(always)]
    pub fn push(&mut self, link: Link, rest: ChainId) -> ChainId {
        self.find_or_add(link.key(rest), &link, &None, rest)
    }

    /// The same for a link that may have a detail.
    #[inline(always)]
    pub(crate) fn push_with(
        &mut self,
        link: Link,
        detail: Option<Detail>,
        rest: ChainId,
    ) -> ChainId {
        let rest = detail.map_or(rest, |detail| self.note(detail, rest));
        self.push(link, rest)
    }

    /// The same chain, with a detail for the link that is pushed next.
    pub(crate) fn note(&mut self, detail: Detail, rest: ChainId) -> ChainId {
        self.find_or_add(detail.key(rest), &Link::Unknown, &Some(detail), rest)
    }

    #[inline(never)]
    fn find_or_add(
        &mut self,
        key: u128,
        link: &Link,
        detail: &Option<Detail>,
        rest: ChainId,
    ) -> ChainId {
        const FACTOR: u64 = 0x9e37_79b9_7f4a_7c15;
        let hash = (((key >> 64) as u64).wrapping_mul(FACTOR) ^ key as u64).wrapping_mul(FACTOR);
        let mut place = (hash >> (64 - TABLE_SIZE.ilog2())) as usize;
        loop {
            let number = self.table[place];
            if number == 0 {
                return self.add(place, key, (*link, *detail), rest);
            }
            let node = &self.nodes[number as usize];
            if node.key == key && !node.link.names_another_layer(link) {
                return ChainId(number);
            }
            place = (place + 1) % TABLE_SIZE;
        }
    }

    #[cold]
    fn add(
        &mut self,
        place: usize,
        key: u128,
        (link, detail): (Link, Option<Detail>),
        rest: ChainId,
    ) -> ChainId {
        let next = &self.nodes[rest.0 as usize];
        let length = next.length + u32::from(detail.is_none());
        let is_repeated = rest != ChainId::EMPTY && (next.link, next.detail) == (link, detail);
        if is_repeated || length > MAX_LENGTH || self.nodes.len() == MAX_CHAINS {
            return rest;
        }
        let number = self.nodes.len() as u32;
        self.nodes.push(Node {
            link,
            detail,
            key,
            rest,
            length,
        });
        self.table[place] = number;
        ChainId(number)
    }

    /// The links of a chain, from the failed call down.
    pub fn links(&self, chain: ChainId) -> impl Iterator<Item = Link> + '_ {
        let mut previous = None;
        let links = self.detailed_links(chain).map(|(link, _)| link);
        links.filter(move |link| previous.replace(*link) != Some(*link))
    }

    /// The same with their details. A link is repeated here if those that hold a resource wait for it, too.
    pub fn detailed_links(
        &self,
        chain: ChainId,
    ) -> impl Iterator<Item = (Link, Option<Detail>)> + '_ {
        let node = |id: ChainId| (id != ChainId::EMPTY).then(|| &self.nodes[id.0 as usize]);
        let nodes = std::iter::successors(node(chain), move |previous| node(previous.rest));
        let links = nodes.filter(|node| node.detail.is_none());
        links.map(move |link| (link.link, node(link.rest).and_then(|next| next.detail)))
    }
}

impl Link {
    /// The chain of this link and a rest as one number, which has all but the name of a layer. Where the kind of the link
    /// is known, computing it takes a few instructions.
    #[inline(always)]
    fn key(self, rest: ChainId) -> u128 {
        let (why, number) = match self.why() {
            RootCause::Nothing => (0, 0),
            RootCause::Fault(number) => (1, number),
            RootCause::Version(number) => (2, number),
            RootCause::Deployment(number) => (3, number),
            RootCause::Config(number) => (4, number),
            RootCause::Quota => (5, 0),
            RootCause::Cold => (6, 0),
            RootCause::Unhealthy => (7, 0),
            RootCause::Memory => (8, 0),
            RootCause::Neighbour(service) => (9, service),
            RootCause::NoRoom => (10, 0),
            RootCause::HandlerCrash => (11, 0),
            RootCause::Recycled => (12, 0),
            RootCause::LeakedMemory => (13, 0),
            RootCause::LeakedConnections => (14, 0),
            RootCause::ConnectionLimit => (15, 0),
            RootCause::ClosedConnection => (16, 0),
            RootCause::MemoryPressure => (17, 0),
            RootCause::Variable(number) => (18, number),
            RootCause::HandlerPause => (19, 0),
            RootCause::KilledSteps => (20, 0),
        };
        let of = |service: u32| u64::from(service);
        let (kind, id, more) = match self {
            Self::Failed { edge, outcome } => (1, edge as u64, outcome as u64),
            Self::Waiting { edge } => (2, edge as u64, 0),
            Self::BackingOff { edge } => (3, edge as u64, 0),
            Self::Refused { edge, .. } => (4, edge as u64, 0),
            Self::Limited { edge } => (5, edge as u64, 0),
            Self::Changed { service, .. } => (6, of(service), 0),
            Self::Queued { service, .. } => (7, of(service), 0),
            Self::QueueFull { service, .. } => (8, of(service), 0),
            Self::WaitedTooLong { service, .. } => (9, of(service), 0),
            Self::Admission { service } => (10, of(service), 0),
            Self::Abandoned { service } => (11, of(service), 0),
            Self::CacheMiss { service } => (12, of(service), 0),
            Self::Computing { service, .. } => (13, of(service), 0),
            Self::Paced { service } => (35, of(service), 0),
            Self::Sleeping { service, .. } => (14, of(service), 0),
            Self::Failing { service, .. } => (15, of(service), 0),
            Self::Conflict { service } => (16, of(service), 0),
            Self::Down { service, .. } => (17, of(service), 0),
            Self::Paused { service, .. } => (18, of(service), 0),
            Self::NoInstance { edge, .. } => (19, edge as u64, 0),
            Self::Lost { edge, .. } => (20, edge as u64, 0),
            Self::Travelling { edge, .. } => (21, edge as u64, 0),
            Self::Leaderless { service, .. } => (22, of(service), 0),
            Self::Replicating { service, .. } => (23, of(service), 0),
            Self::Transaction {
                service, aborted, ..
            } => (24, of(service), u64::from(aborted)),
            Self::Publishing { queue, full, .. } => (25, of(queue), u64::from(full)),
            Self::Connection { pool, refused } => (27, of(pool), u64::from(refused)),
            Self::Ejected { edge, .. } => (28, edge as u64, 0),
            Self::Locked { service } => (29, of(service), 0),
            Self::ReadOnly { service, .. } => (40, of(service), 0),
            Self::OutOfMemory { service } => (41, of(service), 0),
            Self::AwaitingInstance { service, .. } => (42, of(service), 0),
            Self::Unknown => (26, 0, 0),
        };
        let low: u64 = kind | more << 8 | why << 16 | id << 32;
        u128::from(rest.0) << 96 | u128::from(number) << 64 | u128::from(low)
    }

    #[inline(always)]
    fn names_another_layer(&self, other: &Self) -> bool {
        let (Self::Refused { layer: one, .. }, Self::Refused { layer: other, .. }) = (self, other)
        else {
            return false;
        };
        !std::ptr::eq(*one, *other) && one != other
    }
}
