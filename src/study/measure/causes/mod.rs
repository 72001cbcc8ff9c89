//! Why requests failed: counted during a replication, summed over replications, and named at the end.
//!
//! The same chain of causes has different numbers in different replications, so sums are taken by the links of
//! chains.

mod names;
pub mod profile;
mod settings;

pub use names::event_label;
pub use settings::calls;

use crate::combine::Combined;
use crate::windows::{WorkloadWindow, window_at};
use clock::{Duration, Instant};
use cluster::{CauseCounts, ChainId, Chains, Detail, EdgeId, Link, Occurrences, RootCause};
use model::FaultKind;
use policy::Outcome;
use record::{Cause, CauseCount, Causes, FaultSpan, UNANSWERED};
use sorted::{Order, SortedMap};
use std::collections::BTreeMap;

/// The maximum number of chains in a record; all rarer ones are counted together.
const MAX_CHAINS: usize = 500;

/// A chain of causes, with the numbers of the world.
type Links = Vec<(Link, Option<Detail>)>;

/// What became of a request that did not get a full answer.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
enum RequestEnd {
    Ended(Outcome),
    /// It has not ended while it was followed.
    Unanswered,
}

impl RequestEnd {
    const fn name(self) -> &'static str {
        match self {
            Self::Ended(outcome) => outcome.name(),
            Self::Unanswered => UNANSWERED,
        }
    }
}

/// Counts the causes of one replication.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct CauseRecorder {
    window: CauseCounts,
    /// Windows that have ended, with their numbers.
    ended: Vec<(u32, EdgeId, RequestEnd, ChainId, Occurrences)>,
    windows: u32,
}

impl CauseRecorder {
    pub(crate) fn count(&mut self, now: Instant, edge: EdgeId, outcome: Outcome, chain: ChainId) {
        self.window.count(now, edge, outcome, chain);
    }

    pub(crate) fn close_window(&mut self) {
        let rows = self.window.take();
        let rows = rows.map(|((edge, outcome, chain), n)| {
            (self.windows, edge, RequestEnd::Ended(outcome), chain, n)
        });
        self.ended.extend(rows);
        self.windows += 1;
    }

    /// Events at the last instant belong to the previous window.
    pub(crate) fn finish(mut self) -> Self {
        if !self.window.is_empty() {
            self.windows = self.windows.saturating_sub(1);
            self.close_window();
        }
        self
    }

    /// Counts a request that has ended after the run, or not at all, in the window in which it was issued. To be called
    /// after [`finish`](Self::finish).
    pub(crate) fn count_later(
        &mut self,
        issued: Instant,
        window: Duration,
        edge: EdgeId,
        outcome: Option<Outcome>,
        chain: ChainId,
    ) {
        let at = window_at(issued, window, self.windows as usize) as u32;
        let end = outcome.map_or(RequestEnd::Unanswered, RequestEnd::Ended);
        self.ended
            .push((at, edge, end, chain, Occurrences::once(issued)));
    }

    /// By links, which are the same in all replications.
    pub fn pooled(&self, chains: Option<&Chains>) -> PooledCauses {
        let mut pooled = PooledCauses::default();
        let Some(chains) = chains else {
            return pooled;
        };
        let mut known: SortedMap<ChainId, Links> = SortedMap::new();
        for &(window, edge, end, chain, n) in &self.ended {
            let links = known
                .entry(chain)
                .or_insert_with(|| Vec::from_iter(chains.detailed_links(chain)));
            let of = pooled.chains.entry(links.clone()).or_default();
            of.entry((window, edge, end))
                .or_insert(Occurrences::NEVER)
                .add(n);
        }
        pooled
    }
}

/// By window, workload and end.
type ChainCounts = BTreeMap<(u32, EdgeId, RequestEnd), Occurrences>;

/// Counts by chain.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct PooledCauses {
    chains: BTreeMap<Links, ChainCounts>,
}

impl PooledCauses {
    pub(crate) fn merge(&mut self, other: &Self) {
        for (links, counts) in &other.chains {
            let mine = self.chains.entry(links.clone()).or_default();
            for (key, n) in counts {
                mine.entry(*key).or_insert(Occurrences::NEVER).add(*n);
            }
        }
    }
}

impl Combined<'_> {
    pub fn causes(&self) -> Causes {
        let pooled = &self.pooled.causes;
        let total = |counts: &ChainCounts| -> u64 { counts.values().map(|n| n.count).sum() };
        let mut order: Vec<_> = pooled.chains.iter().collect();
        // The sort is stable: equal counts stay in the order of their links.
        order.order_by_key(|(_, counts)| core::cmp::Reverse(total(counts)));
        let listed = order.len().min(MAX_CHAINS);
        let mut chains: Vec<Vec<Cause>> = order[..listed]
            .iter()
            .map(|(links, _)| self.parts.chain(links))
            .collect();
        if listed < order.len() {
            chains.push(Vec::new());
        }
        let mut counts: BTreeMap<(u32, EdgeId, RequestEnd, u32), Occurrences> = BTreeMap::new();
        for (chain, (_, of)) in order.into_iter().enumerate() {
            let chain = chain.min(listed) as u32;
            for (&(window, edge, end), n) in of {
                let of = counts.entry((window, edge, end, chain));
                of.or_insert(Occurrences::NEVER).add(*n);
            }
        }
        let workload = |w: usize| self.parts.model.workloads[w].name.clone();
        let counts = counts
            .into_iter()
            .map(|((window, edge, end, chain), occurrences)| CauseCount {
                window,
                workload: workload(edge),
                outcome: end.name().to_owned(),
                chain,
                count: occurrences.count,
                first_s: occurrences.first.as_secs_f64(),
            });
        let (degraded, counts): (Vec<_>, Vec<_>) =
            counts.partition(|row| row.outcome == Outcome::Degraded.name());
        let ended = self.pooled.windows.workloads.iter().enumerate();
        let ended = ended.map(|(w, rows)| {
            let of = rows.iter().map(WorkloadWindow::judged);
            (workload(w), of.collect())
        });
        let model = self.parts.model;
        let surges = model.faults.iter().filter_map(|fault| match fault.kind {
            FaultKind::Surge { workload: w, .. } => Some((fault.kind.label(model), workload(w))),
            _ => None,
        });
        let workers = model.services.iter().map(|service| {
            let workers = f64::from(service.workers) * f64::from(service.instances);
            (service.name.clone(), workers)
        });
        Causes {
            events: self.marks(),
            chains,
            counts,
            degraded,
            ended: ended.collect(),
            surges: surges.collect(),
            workers: workers.collect(),
            settings: Some(self.settings()),
        }
    }

    /// The faults, deployments and pushes of the first replication, by the labels in the chains of causes.
    pub(crate) fn marks(&self) -> Vec<FaultSpan> {
        let mut events = self.faults_and_deployments();
        let centre = self.parts.model.config.iter();
        let pushes = centre.flat_map(|centre| &centre.pushes);
        // A push of the first configuration only takes others back.
        let own = pushes
            .clone()
            .filter(|push| push.fault.is_none() && push.config != 0);
        for push in own {
            let Some(due) = self.parts.due_to(0, RootCause::Config(push.config)) else {
                continue;
            };
            // A later push that restores the previous configuration ends the effect of this one.
            let mut later = pushes.clone().filter(|later| later.at > push.at);
            let taken_back = later.find(|later| later.config < push.config);
            let label_of_push = format!("config version {}", push.config);
            match events.iter_mut().find(|event| event.label == label_of_push) {
                Some(event) => event.label = due.label,
                None => events.push(FaultSpan {
                    label: due.label,
                    from_s: push.at.as_secs_f64(),
                    to_s: taken_back.map_or(self.end(), |later| later.at.as_secs_f64()),
                }),
            }
        }
        events
    }
}
