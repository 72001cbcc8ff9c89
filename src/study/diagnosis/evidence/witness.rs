//! Finds the root cause in a chain of causes, and weighs the chains of failures and of slow requests.

use super::events::Event;
use super::view::View;
use crate::content::diagnosis::Reason;
use itertools::Itertools;
use record::mechanism::{Mechanism, Role};
use record::profile::{Fate, Profile};
use record::{Cause, CauseCount, CauseKind, DueKind, Feature, RunRecord, edge};
use sorted::{Ordered, SortedMap};
use std::ops::Range;

/// Requests ran out of time where their share of it has grown by at least this much; less may be the noise of the samples.
const MIN_SHARE_GAIN: f64 = 0.1;

/// The figures of a root cause leave out this share of its evidence at each end, where it sets in and fades.
pub(crate) const FIGURES_MARGIN: f64 = 0.1;
/// Retries or a rise of the load count from this factor on.
pub(crate) const MIN_LOAD_FACTOR: f64 = 1.3;

/// A chain with its weight: a number of failures, or a time.
#[derive(Clone)]
pub(crate) struct Witness<'a> {
    pub(crate) chain: Vec<&'a Cause>,
    pub(crate) window: usize,
    pub(crate) weight: f64,
    /// The mechanism of its root cause, and the position of that link.
    pub(crate) mechanism: Mechanism,
    pub(crate) root: usize,
    /// The failures that it stands for.
    pub(crate) row: Option<&'a CauseCount>,
}

/// What a chain is to explain.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Harm {
    Failure,
    Delay,
}

/// The mechanisms of a chain, each with the position of its link.
pub(crate) fn mechanisms(chain: &[&Cause]) -> Vec<(Mechanism, usize)> {
    let all = chain.iter().enumerate();
    let mut all =
        Vec::from_iter(all.filter_map(|(position, link)| Some((link.mechanism()?, position))));
    if let Some(trial) = all
        .iter()
        .position(|(mechanism, _)| *mechanism == Mechanism::TrialCalls)
    {
        // The link before it is the same breaker.
        all.remove(trial.saturating_sub(1));
    }
    all
}

impl<'a> Witness<'a> {
    pub(crate) fn new(
        view: &View<'_>,
        chain: impl IntoIterator<Item = &'a Cause>,
        weight: f64,
        harm: Harm,
    ) -> Self {
        let chain = Vec::from_iter(chain);
        let (mechanism, root) = root_cause(view, &chain, harm).unwrap_or((Mechanism::Unknown, 0));
        Self {
            chain,
            window: view.windows.start,
            weight,
            mechanism,
            root,
            row: None,
        }
    }

    pub(crate) fn place(&self) -> &'a str {
        let at = self.chain.get(self.root).map_or("", |link| &*link.at);
        // Callers meet a restart at the instance, or before they find one.
        match self.mechanism {
            Mechanism::Restarts | Mechanism::Exits => edge::callee(at),
            _ => at,
        }
    }

    pub(crate) fn reason(&self) -> Reason {
        Reason::new(self.mechanism, self.place())
    }

    /// The links that explain the root cause in turn.
    pub(crate) fn behind(&self) -> &[&'a Cause] {
        self.chain.get(self.root + 1..).unwrap_or_default()
    }

    /// What the request itself was doing or waiting for.
    pub(crate) fn own_wait(&self) -> Reason {
        // A transaction that waits for a participant spends its time there.
        let (mechanism, position) = mechanisms(&self.chain)
            .into_iter()
            .find_or_first(|(mechanism, _)| *mechanism != Mechanism::Transaction)
            .unwrap_or((Mechanism::Unknown, 0));
        let at = self.chain.get(position).map_or("", |link| &link.at);
        Reason::new(mechanism, at)
    }

    /// A surge whose requests reach its root cause, if load is what makes that worse.
    pub(crate) fn surge<'r>(&self, record: &'r RunRecord) -> Option<Event<'r>> {
        let view = self
            .mechanism
            .grows_with_load()
            .then(|| View::at(record, self.window));
        view?.surge_at(self.place())
    }

    /// The fault after which a returning member has deposed the leader that it needs.
    pub(crate) fn deposed_after<'r>(&self, record: &'r RunRecord) -> Option<Event<'r>> {
        let needs_leader = matches!(self.mechanism, Mechanism::Failover | Mechanism::Replication);
        needs_leader
            .then(|| View::at(record, self.window))?
            .deposed_after(self.place())
    }

    /// The deepest link that names an event.
    pub(crate) fn event_link(&self) -> Option<&'a Cause> {
        self.chain
            .iter()
            .copied()
            .rfind(|link| link.event().is_some())
    }
}

/// The first obstacle in a chain. Without one, requests only work and wait for each other: then it is the deepest resource
/// that is short, and else the work itself.
fn root_cause(view: &View<'_>, chain: &[&Cause], harm: Harm) -> Option<(Mechanism, usize)> {
    use Mechanism as M;
    let mut steps = mechanisms(chain);
    steps.retain(|(mechanism, _)| *mechanism != M::AbandonedWork);
    let is_over = |from: usize| {
        let event = chain[from..].iter().rev().find_map(|link| view.event(link));
        match event {
            Some(event) => view.is_over(event),
            // A short fault has ended before the call that it delayed times out.
            None => {
                let mut behind = steps.iter().filter(|(_, position)| *position > from);
                let last = view
                    .record
                    .causes
                    .events
                    .iter()
                    .rfind(|span| span.from_s < view.end_s());
                behind.all(|(mechanism, _)| *mechanism == M::Network)
                    && last.is_some_and(|span| view.is_over(Event::of_span(view.record, span)))
            }
        }
    };
    for &(mechanism, position) in &steps {
        match mechanism {
            M::Backoff | M::Redelivery if harm == Harm::Delay => {
                return Some((mechanism, position));
            }
            // It still rejects calls for a fault that is over.
            M::CircuitBreaker | M::TrialCalls | M::Throttle | M::Ejection if is_over(position) => {
                return Some((mechanism, position));
            }
            M::Down | M::NoEndpoints | M::StaleEndpoints | M::Exits
                if view.cannot_start(edge::callee(&chain[position].at)) =>
            {
                return Some((M::CannotStart, position));
            }
            // A producer blocks while its queue is full.
            M::Messaging if chain[position].how.is_none() && view.is_full(&chain[position].at) => {
                return Some((M::QueueFull, position));
            }
            M::LoadShedding if view.has(&chain[position].at, Feature::Refuses) => {
                return Some((M::Blocked, position));
            }
            _ if mechanism.role() == Role::Obstacle => return Some((mechanism, position)),
            _ => {}
        }
    }
    let (leaf, end) = *steps.last()?;
    let resources = Vec::from_iter(
        steps
            .iter()
            .copied()
            .filter(|(mechanism, _)| mechanism.role() == Role::Resource),
    );
    let same_resource =
        |a: &(M, usize), b: &(M, usize)| (a.0, &chain[a.1].at) == (b.0, &chain[b.1].at);
    if leaf.role() == Role::Resource
        && let Some([first, _]) = resources
            .iter()
            .array_combinations()
            .find(|[a, b]| same_resource(a, b))
    {
        // Of the resources in the cycle, the first by name stands for all.
        let cycle = resources
            .iter()
            .filter(|(_, position)| *position >= first.1);
        return Some((
            M::Deadlock,
            cycle.min_by_key(|(_, position)| &chain[*position].at)?.1,
        ));
    }
    let (service, resource) = (&*chain[end].at, resources.last().copied());
    let is_work = matches!(leaf, M::SelfTime | M::ColdCode | M::Cores);
    let (mechanism, position) = match resource {
        _ if leaf.role() != Role::Activity => (leaf, end),
        _ if leaf == M::NodeCores && view.saturated_node(service).is_some() => (leaf, end),
        None if harm == Harm::Delay => (leaf, end),
        _ if is_work
            && view.has(service, Feature::Cores)
            && !view.has(service, Feature::SpareCores)
            && view.is_saturated(service) =>
        {
            (M::Cores, end)
        }
        Some((M::Workers | M::LoadShedding, position))
            if chain[position].at == service && view.is_saturated(service) =>
        {
            (M::Workers, position)
        }
        _ if is_work && view.is_saturated(service) => (M::Workers, end),
        _ => resource.unwrap_or((leaf, end)),
    };
    let service = &chain[position].at;
    let mechanism = match mechanism {
        M::Workers | M::Cores if view.cannot_start(service) => M::CannotStart,
        M::Workers | M::Cores if !view.is_saturated(service) && view.has_hot_instance(service) => {
            M::HotInstance
        }
        _ => mechanism,
    };
    Some((mechanism, position))
}

/// The sum of the weights for each key, the largest first.
pub(crate) fn ranked<K: Ord>(weights: impl IntoIterator<Item = (K, f64)>) -> Vec<(K, f64)> {
    let mut sums = SortedMap::new();
    for (key, weight) in weights {
        *sums.entry(key).or_insert(0.0) += weight;
    }
    Vec::from_iter(sums.into_iter().ordered_by(|a, b| b.1.total_cmp(&a.1)))
}

/// The key with the largest share of the weights, and that share. What has no key counts in the total.
pub(crate) fn leading<'w, 'a: 'w, K: Ord>(
    witnesses: impl IntoIterator<Item = &'w Witness<'a>>,
    key: impl Fn(&'w Witness<'a>) -> Option<K>,
) -> Option<(K, f64)> {
    let sums = ranked(
        witnesses
            .into_iter()
            .map(|witness| (key(witness), witness.weight)),
    );
    let total: f64 = sums.iter().map(|(_, weight)| weight).sum();
    sums.into_iter()
        .find_map(|(key, weight)| Some((key?, weight / total)))
}

/// The windows of some witnesses, without this share of their weight at each end.
pub(crate) fn core_windows<'w, 'a: 'w>(
    witnesses: impl IntoIterator<Item = &'w Witness<'a>>,
    margin: f64,
) -> Range<usize> {
    let mut weights = SortedMap::new();
    for witness in witnesses {
        *weights.entry(witness.window).or_insert(0.0) += witness.weight;
    }
    let left_out = margin * weights.values().sum::<f64>();
    let is_margin = |sum: &mut f64, (window, weight): (&usize, &f64)| {
        *sum += weight;
        Some((*sum > left_out).then_some(*window))
    };
    let first = weights.iter().scan(0.0, is_margin).flatten().next();
    let last = weights.iter().rev().scan(0.0, is_margin).flatten().next();
    first
        .zip(last)
        .map_or(0..0, |(first, last)| first..last + 1)
}

/// One witness for each row, whose weight is its number of failures.
///
/// The chain of a timeout only shows where the last moment was spent, which may be a quick step after a long wait. So if it
/// ends in plain work, the profile of the failed requests says where their time went. Work that a fault slows gives way only
/// to a resource or an obstacle.
pub(crate) fn of_failures<'a>(record: &'a RunRecord, rows: &[&'a CauseCount]) -> Vec<Witness<'a>> {
    let windows = rows
        .iter()
        .map(|row| row.window as usize)
        .minmax()
        .into_option();
    let windows = windows.map_or(0..0, |(first, last)| first..last + 1);
    let mut slowest = SortedMap::new();
    let witnesses = rows.iter().map(|row| {
        let (view, links) = (
            View::at(record, row.window as usize),
            &record.causes.chains[row.chain as usize],
        );
        let own = Witness {
            row: Some(row),
            ..Witness::new(&view, links, row.count as f64, Harm::Failure)
        };
        let has_fault = (links.get(own.root).and_then(Cause::event))
            .is_some_and(|event| event.kind == DueKind::Fault);
        if own.mechanism.role() != Role::Activity {
            return own;
        }
        let has_ended = |link: &Cause| {
            matches!(
                link.what,
                CauseKind::Failed | CauseKind::Refused | CauseKind::BackingOff
            )
        };
        let above = &links[..links.iter().rposition(has_ended).map_or(0, |last| last + 1)];
        let call = above
            .last()
            .map(|link| &*link.at)
            .filter(|call| edge::caller(call) != row.workload);
        let below = slowest.entry((&row.workload, call)).or_insert_with(|| {
            longest_wait(record, record.profile(&row.workload)?, call, &windows)
        });
        let below =
            (below.as_ref()).filter(|below| !has_fault || below.mechanism.role() != Role::Activity);
        below.map_or(own, |below: &Witness<'a>| Witness {
            chain: above.iter().chain(below.chain.iter().copied()).collect(),
            window: row.window as usize,
            weight: row.count as f64,
            mechanism: below.mechanism,
            root: above.len() + below.root,
            row: Some(row),
        })
    });
    witnesses.collect()
}

/// The typical chain in which failed requests have lost their time, below a call or as a whole.
fn longest_wait<'a>(
    record: &RunRecord,
    profile: &'a Profile,
    call: Option<&str>,
    windows: &Range<usize>,
) -> Option<Witness<'a>> {
    let [failed, ordinary] = [Fate::Failed, Fate::Ordinary].map(|fate| {
        let rows = profile
            .of(fate)
            .filter(|(row, _)| fate == Fate::Ordinary || windows.contains(&(row.window as usize)));
        Vec::from_iter(rows.filter_map(|(row, chain)| {
            let is_call = |link: &Cause| link.what == CauseKind::Waiting && Some(&*link.at) == call;
            let start = call.map_or(Some(0), |_| Some(chain.iter().position(is_call)? + 1))?;
            Some(Witness::new(
                &View::of_row(record, row),
                &chain[start..],
                row.weight,
                Harm::Failure,
            ))
        }))
    });
    let shares = |witnesses: &[Witness<'_>]| {
        let total: f64 = witnesses.iter().map(|witness| witness.weight).sum();
        ranked(
            witnesses
                .iter()
                .map(|witness| (witness.reason(), witness.weight / total)),
        )
    };
    let (now, usual) = (shares(&failed), SortedMap::from_iter(shares(&ordinary)));
    let gains = ranked(
        now.iter()
            .map(|(reason, share)| (reason, share - usual.get(reason).unwrap_or(&0.0))),
    );
    let gained = gains.first().filter(|(_, gain)| *gain >= MIN_SHARE_GAIN);
    let reason = gained.map_or(&now.first()?.0, |(reason, _)| reason);
    let own = Vec::from_iter(failed.iter().filter(|witness| witness.reason() == *reason));
    let (chain, _) = leading(own.iter().copied(), |witness| Some(&witness.chain))?;
    own.into_iter()
        .find(|witness| witness.chain == *chain)
        .cloned()
}

/// The witnesses of the slow or of the ordinary requests. Their weights add up to the mean latency, in milliseconds.
pub(crate) fn of_times<'a>(
    record: &RunRecord,
    profile: &'a Profile,
    fate: Fate,
) -> Vec<Witness<'a>> {
    let population = if fate == Fate::Slow {
        profile.slow
    } else {
        profile.ordinary
    };
    let scale = population.mean_ms / profile.of(fate).map(|(row, _)| row.weight).sum::<f64>();
    let witnesses = profile.of(fate).map(|(row, chain)| {
        Witness::new(
            &View::of_row(record, row),
            chain,
            scale * row.weight,
            Harm::Delay,
        )
    });
    witnesses.collect()
}
