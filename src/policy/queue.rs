//! A server's queue: which request is served next, and which ones are dropped because they waited too long.
//!
//! The queue has no capacity: the server checks its length before it adds a request.

use crate::codel::Codel;
use crate::config::Discipline;
use crate::fair::Fair;
use clock::Instant;
use core::cmp::Reverse;
use std::collections::{BinaryHeap, VecDeque};

/// A queue of items, each identified by a number.
#[derive(Clone, Debug)]
pub struct Queue(Kind);

/// An item that was removed from a queue.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Popped {
    /// The item.
    pub item: u32,
    /// When it was pushed.
    pub since: Instant,
    /// Whether to serve it.
    pub verdict: Verdict,
}

/// Whether to serve an item.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Verdict {
    /// Serve it.
    Serve,
    /// It waited too long: refuse it, and pop again.
    Drop,
}

type Entry = (Instant, u32);

#[derive(Clone, Debug)]
enum Kind {
    Fifo(VecDeque<Entry>),
    Lifo(Vec<Entry>),
    Priority {
        heap: BinaryHeap<Reverse<(u32, u64, Entry)>>,
        pushed: u64,
    },
    Codel(VecDeque<Entry>, Codel),
    AdaptiveLifo(VecDeque<Entry>, Codel),
    Fair(Box<Fair<Entry>>),
}

impl Queue {
    /// An empty queue.
    pub fn new(discipline: Discipline) -> Self {
        Self(match discipline {
            Discipline::Fifo => Kind::Fifo(VecDeque::new()),
            Discipline::Lifo => Kind::Lifo(Vec::new()),
            Discipline::Priority => Kind::Priority {
                heap: BinaryHeap::new(),
                pushed: 0,
            },
            Discipline::Codel(config) => Kind::Codel(VecDeque::new(), Codel::new(config)),
            Discipline::AdaptiveLifo(config) => {
                Kind::AdaptiveLifo(VecDeque::new(), Codel::new(config))
            }
        })
    }

    /// An empty queue in which tenants take turns; the items of each are served in their order.
    pub fn fair() -> Self {
        Self(Kind::Fair(Box::new(Fair::new())))
    }

    /// Whether it is [fair](Self::fair).
    pub fn is_fair(&self) -> bool {
        matches!(self.0, Kind::Fair(_))
    }

    /// The items of a tenant of a [fair](Self::fair) queue, in order; none in any other queue.
    pub fn items_of(&self, tenant: u32) -> impl ExactSizeIterator<Item = u32> + '_ {
        let line = match &self.0 {
            Kind::Fair(fair) => fair.line(tenant),
            _ => None,
        };
        line.map(VecDeque::iter)
            .unwrap_or_default()
            .map(|(_, item)| *item)
    }

    /// Puts an item in. With [`Discipline::Priority`] the smallest `priority` is first; in a [fair](Self::fair) queue it
    /// names the tenant. Other queues ignore it.
    #[inline(always)]
    pub fn push(&mut self, now: Instant, item: u32, priority: u32) {
        if let Kind::Fifo(queue) = &mut self.0 {
            queue.push_back((now, item));
        } else {
            self.push_other(now, item, priority);
        }
    }

    fn push_other(&mut self, now: Instant, item: u32, priority: u32) {
        let entry = (now, item);
        match &mut self.0 {
            Kind::Fifo(queue) | Kind::Codel(queue, _) | Kind::AdaptiveLifo(queue, _) => {
                queue.push_back(entry);
            }
            Kind::Lifo(stack) => stack.push(entry),
            Kind::Fair(fair) => fair.push(priority, entry),
            Kind::Priority { heap, pushed } => {
                heap.push(Reverse((priority, *pushed, entry)));
                *pushed += 1;
            }
        }
    }

    /// The item that [`pop`](Self::pop) would take out now.
    pub fn peek(&mut self, now: Instant) -> Option<u32> {
        let (_, item) = match &mut self.0 {
            Kind::Fifo(queue) | Kind::Codel(queue, _) => queue.front(),
            Kind::AdaptiveLifo(queue, codel) => {
                codel.observe(now, now.since(queue.front()?.0));
                if codel.overloaded() {
                    queue.back()
                } else {
                    queue.front()
                }
            }
            Kind::Fair(fair) => fair.peek(),
            Kind::Lifo(stack) => stack.last(),
            Kind::Priority { heap, .. } => heap.peek().map(|Reverse((_, _, entry))| entry),
        }?;
        Some(*item)
    }

    /// Takes the next item out; `None` when there is none.
    #[inline(always)]
    pub fn pop(&mut self, now: Instant) -> Option<Popped> {
        // By far the most common discipline, so it is checked first.
        if let Kind::Fifo(queue) = &mut self.0 {
            let (since, item) = queue.pop_front()?;
            let verdict = Verdict::Serve;
            return Some(Popped {
                item,
                since,
                verdict,
            });
        }
        self.pop_other(now)
    }

    fn pop_other(&mut self, now: Instant) -> Option<Popped> {
        let mut verdict = Verdict::Serve;
        let (since, item) = match &mut self.0 {
            Kind::Codel(queue, codel) => {
                let entry = queue.pop_front()?;
                if codel.observe(now, now.since(entry.0)) {
                    verdict = Verdict::Drop;
                }
                entry
            }
            Kind::AdaptiveLifo(queue, codel) => {
                // The oldest request shows whether the queue is permanent: under load, the newest are served
                // first and hardly wait.
                codel.observe(now, now.since(queue.front()?.0));
                let entry = if codel.overloaded() {
                    queue.pop_back()
                } else {
                    queue.pop_front()
                }?;
                if queue.is_empty() {
                    codel.observe(now, clock::Duration::ZERO);
                }
                entry
            }
            _ => self.take()?,
        };
        Some(Popped {
            item,
            since,
            verdict,
        })
    }

    /// A request was served without waiting. Disciplines that measure waiting times need to know, as they would
    /// otherwise not notice the end of an overload.
    #[inline]
    pub fn passed(&mut self, now: Instant) {
        if let Kind::Codel(_, codel) | Kind::AdaptiveLifo(_, codel) = &mut self.0 {
            codel.observe(now, clock::Duration::ZERO);
        }
    }

    /// Discards the measured waiting times, as after a restart of the server. Keeps the items.
    pub fn forget(&mut self) {
        if let Kind::Codel(_, codel) | Kind::AdaptiveLifo(_, codel) = &mut self.0 {
            codel.forget();
        }
    }

    /// The items with their times, if they are simply served in their order.
    #[inline(always)]
    pub fn as_fifo(&mut self) -> Option<&mut VecDeque<(Instant, u32)>> {
        match &mut self.0 {
            Kind::Fifo(queue) => Some(queue),
            _ => None,
        }
    }

    /// How many items there are.
    #[inline]
    pub fn len(&self) -> usize {
        match &self.0 {
            Kind::Fifo(queue) | Kind::Codel(queue, _) | Kind::AdaptiveLifo(queue, _) => queue.len(),
            Kind::Lifo(stack) => stack.len(),
            Kind::Fair(fair) => fair.len(),
            Kind::Priority { heap, .. } => heap.len(),
        }
    }

    /// Whether there is none.
    #[inline]
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Removes items that are `gone` from the positions that are served next, so that their waiting times are
    /// not measured. Asks about an item again as long as it stays.
    pub fn trim(&mut self, mut gone: impl FnMut(u32) -> bool) {
        match &mut self.0 {
            Kind::Fifo(queue) | Kind::Codel(queue, _) => trim_front(queue, &mut gone),
            Kind::AdaptiveLifo(queue, _) => {
                trim_front(queue, &mut gone);
                while queue.back().is_some_and(|(_, item)| gone(*item)) {
                    queue.pop_back();
                }
            }
            Kind::Fair(fair) => fair.trim(|(_, item)| gone(*item)),
            Kind::Lifo(stack) => {
                while stack.last().is_some_and(|(_, item)| gone(*item)) {
                    stack.pop();
                }
            }
            Kind::Priority { heap, .. } => {
                while heap
                    .peek()
                    .is_some_and(|Reverse((_, _, (_, item)))| gone(*item))
                {
                    heap.pop();
                }
            }
        }
    }

    /// Removes the items for which `keep` returns `false`; the others keep their order and their times.
    /// Inspects every item.
    pub fn retain(&mut self, mut keep: impl FnMut(u32) -> bool) {
        match &mut self.0 {
            Kind::Fifo(queue) | Kind::Codel(queue, _) | Kind::AdaptiveLifo(queue, _) => {
                queue.retain(|(_, item)| keep(*item));
            }
            Kind::Fair(fair) => fair.retain(|(_, item)| keep(*item)),
            Kind::Lifo(stack) => stack.retain(|(_, item)| keep(*item)),
            Kind::Priority { heap, .. } => {
                heap.retain(|Reverse((_, _, (_, item)))| keep(*item));
            }
        }
    }

    /// Empties the queue, as after a crash; returns each item with its time, in the order in which a server
    /// without overload would serve them. Items that are not consumed stay in the queue.
    pub fn drain(&mut self) -> impl Iterator<Item = (Instant, u32)> + '_ {
        core::iter::from_fn(|| self.take())
    }

    /// Takes the next item without recording how long it waited.
    #[inline]
    fn take(&mut self) -> Option<Entry> {
        match &mut self.0 {
            Kind::Fifo(queue) | Kind::Codel(queue, _) | Kind::AdaptiveLifo(queue, _) => {
                queue.pop_front()
            }
            Kind::Lifo(stack) => stack.pop(),
            Kind::Fair(fair) => fair.pop(),
            Kind::Priority { heap, .. } => heap.pop().map(|Reverse((_, _, entry))| entry),
        }
    }

    /// When the oldest item was pushed that is not `gone`, in a queue that may serve newer ones before it.
    pub fn passed_over_since(&self, gone: impl Fn(u32) -> bool) -> Option<Instant> {
        match self.0 {
            Kind::Fifo(_) | Kind::Codel(..) => None,
            _ => self.oldest_since(gone),
        }
    }

    /// When the oldest item that is not gone was pushed.
    pub fn oldest_since(&self, gone: impl Fn(u32) -> bool) -> Option<Instant> {
        let waits = |entry: &&Entry| !gone(entry.1);
        let oldest = match &self.0 {
            Kind::Fifo(queue) | Kind::Codel(queue, _) | Kind::AdaptiveLifo(queue, _) => {
                queue.iter().find(waits)
            }
            Kind::Lifo(stack) => stack.iter().find(waits),
            Kind::Fair(fair) => (fair.lines().filter_map(|line| line.iter().find(waits))).min(),
            Kind::Priority { heap, .. } => heap.iter().map(|it| &it.0.2).filter(waits).min(),
        };
        oldest.map(|entry| entry.0)
    }
}

fn trim_front(queue: &mut VecDeque<Entry>, gone: &mut impl FnMut(u32) -> bool) {
    while queue.front().is_some_and(|(_, item)| gone(*item)) {
        queue.pop_front();
    }
}
