//! The `roots`, `chains` and `ladder` of an explanation: failures counted by the event that they name, or else by their
//! root cause.

use super::chains;
use crate::causes;
use crate::content::explanation::{ChainCount, PathStep, Root, RootKind};
use crate::evidence::view::{MAX_QUIET_WINDOWS, View};
use crate::evidence::witness::{Witness, leading, ranked};
use itertools::{Itertools, izip};
use record::mechanism::Mechanism as M;
use record::{Cause, CauseCount, CauseKind, DueKind, RunRecord};
use sorted::{Ordered, SortedMap};
use std::cmp::Reverse;

/// The kind and the label of a root.
type Key = (RootKind, String);

/// A root with its rows, and the witness of each.
pub(super) type Counted<'r, 'a> = (Root, Vec<(&'r CauseCount, &'r Witness<'a>)>);

/// The roots of some rows, the one with most failures first.
pub(super) fn count<'r, 'a>(
    record: &RunRecord,
    rows: &[&'r CauseCount],
    witnesses: &'r [Witness<'a>],
    is_burst: bool,
) -> Vec<Counted<'r, 'a>> {
    let own_keys = Vec::from_iter(witnesses.iter().map(|witness| key(record, witness)));
    let keys = first_causes(record, witnesses, &own_keys, is_burst);
    let mut groups = SortedMap::<_, (u64, Vec<_>)>::new();
    for (&row, witness, key, own_key) in izip!(rows, witnesses, keys, own_keys) {
        let is_direct = key == own_key;
        let (direct, own) = groups.entry(key).or_default();
        *direct += row.count * u64::from(is_direct);
        own.push((row, witness));
    }
    let roots = groups.into_iter().map(|((kind, label), (direct, own))| {
        let failed = own.iter().map(|(row, _)| row.count).sum();
        let (first, last) = own
            .iter()
            .map(|(row, _)| row.first_s)
            .minmax()
            .into_option()
            .unwrap_or_default();
        // Events of one name share a root, which has a key only if they have the same.
        let span = record.causes.span_before(&label, first);
        let later = (record.causes.events.iter())
            .filter(|event| event.label == label && first < event.from_s && event.from_s <= last);
        let spans = Vec::from_iter(span.into_iter().chain(later));
        let keys = spans.iter().map(|span| record.causes.key_of(span)).dedup();
        let unseen = || record.causes.settings.as_ref()?.key_of(&label, None);
        let is_load = matches!(kind, RootKind::Capacity | RootKind::ColdCache);
        let root = Root {
            kind,
            from_s: span.map(|span| span.from_s),
            to_s: spans.iter().map(|span| span.to_s).reduce(f64::max),
            failed,
            direct,
            note: is_load.then(|| {
                causes::root_cause(
                    record,
                    &Vec::from_iter(own.iter().map(|(_, witness)| *witness)),
                    1.0,
                )
                .words
            }),
            key: keys
                .at_most_one()
                .ok()
                .and_then(|key| key.unwrap_or_else(unseen))
                .cloned(),
            advice: Vec::new(),
            label,
        };
        (root, own)
    });
    Vec::from_iter(roots.ordered_by_key(|(root, _)| Reverse(root.failed)))
}

/// Within a burst, load is counted under what came first: the event that has left it behind, or the overload that was there
/// before a new version or configuration.
fn first_causes(
    record: &RunRecord,
    witnesses: &[Witness<'_>],
    keys: &[Key],
    is_burst: bool,
) -> Vec<Key> {
    use RootKind as R;
    let all = || keys.iter().zip(witnesses);
    let mut starts = SortedMap::new();
    for (key, witness) in all() {
        let start = starts.entry(key).or_insert(witness.window);
        *start = witness.window.min(*start);
    }
    let events = all().filter(|((kind, _), _)| {
        matches!(
            kind,
            R::Fault | R::Deployment | R::Config | R::Surge | R::ColdCode
        )
    });
    let events = ranked(events.map(|(key, witness)| (key, witness.weight)));
    let is_earlier = |a: &Key, b: &Key| {
        starts
            .get(a)
            .is_some_and(|start| start + MAX_QUIET_WINDOWS <= starts[b])
    };
    let first_cause = |(key, witness): (&Key, &Witness<'_>)| {
        let load = (is_burst && witness.mechanism.grows_with_load())
            .then_some(key_of_mechanism(record, witness))?;
        match key.0 {
            R::Deployment | R::Config => is_earlier(&load, key).then_some(load),
            R::Capacity | R::HotInstance | R::ColdCache => {
                let (event, _) = events.iter().find(|(event, _)| {
                    starts[event] <= witness.window && !is_earlier(key, event)
                })?;
                Some((*event).clone())
            }
            _ => None,
        }
    };
    Vec::from_iter(all().map(|own| first_cause(own).unwrap_or_else(|| own.0.clone())))
}

fn key(record: &RunRecord, witness: &Witness<'_>) -> Key {
    if witness.mechanism != M::CannotStart
        && let Some(event) = witness.event_link().and_then(Cause::event)
    {
        let kind = match event.kind {
            DueKind::Deployment => RootKind::Deployment,
            DueKind::Config => RootKind::Config,
            _ => RootKind::Fault,
        };
        (kind, event.label.clone())
    } else if witness.mechanism != M::Contention
        && let Some(surge) = witness.surge(record)
    {
        (RootKind::Surge, surge.label.to_owned())
    } else {
        key_of_mechanism(record, witness)
    }
}

fn key_of_mechanism(record: &RunRecord, witness: &Witness<'_>) -> Key {
    let view = View::at(record, witness.window);
    let links = || witness.chain.iter();
    let is_miss = || links().any(|link| link.what == CauseKind::Missed);
    let is_cold = || links().any(|link| link.mechanism() == Some(M::ColdCode));
    let kind = match witness.mechanism {
        _ if is_cold() => RootKind::ColdCode,
        M::Workers | M::Cores if is_miss() => RootKind::ColdCache,
        M::Workers | M::Cores | M::NodeCores
            if let Some(workload) = view.spike(witness.place()) =>
        {
            return (
                RootKind::Surge,
                format!(
                    "a traffic spike of {workload} overloads {}",
                    witness.place()
                ),
            );
        }
        mechanism => causes::rule(mechanism).kind,
    };
    let links = witness.chain.iter().skip(witness.root);
    let links = links.take_while(|link| link.at == witness.place());
    let named = links.filter(|link| link.due_to.is_some()).last();
    let due = named
        .filter(|link| link.event().is_none())
        .and_then(|link| link.due_to.as_ref());
    match due {
        Some(due) if due.kind != DueKind::Neighbour => (kind, due.label.clone()),
        _ => (kind, causes::label(&witness.reason())),
    }
}

/// All chains, the most frequent first.
pub(super) fn chains(record: &RunRecord, roots: &[Counted<'_, '_>]) -> Vec<ChainCount> {
    let mut counts = SortedMap::<_, u64>::new();
    for (root, (_, own)) in roots.iter().enumerate() {
        for (row, _) in own {
            *counts
                .entry((root, row.chain, &row.workload, &row.outcome))
                .or_default() += row.count;
        }
    }
    let counts = counts
        .into_iter()
        .ordered_by_key(|(_, failed)| Reverse(*failed));
    let chains = counts.map(|((root, chain, workload, outcome), failed)| {
        let links = &record.causes.chains[chain as usize];
        ChainCount {
            words: chains::chain(outcome, links),
            workload: workload.clone(),
            outcome: outcome.clone().into(),
            links: links.clone(),
            failed,
            root,
        }
    });
    chains.collect()
}

/// The most frequent chain of a root, from its end to the user.
pub(super) fn ladder((_, own): &Counted<'_, '_>) -> Vec<PathStep> {
    let Some((chain, _)) = leading(own.iter().map(|(_, witness)| *witness), |witness| {
        Some(&witness.chain)
    }) else {
        return Vec::new();
    };
    let step = |words, at: &str, is_on_way: &dyn Fn(&CauseCount, &Witness<'_>) -> bool| PathStep {
        words,
        note: None,
        at: at.to_owned(),
        failed: own
            .iter()
            .filter(|(row, witness)| is_on_way(row, witness))
            .map(|(row, _)| row.count)
            .sum(),
    };
    let links = chain
        .iter()
        .rev()
        .filter(|link| !matches!(link.what, CauseKind::BackingOff | CauseKind::Changed));
    // A call is one step, however it has ended.
    let steps = links
        .dedup_by(|below, link| below.at == link.at && link.mechanism().is_none())
        .map(|link| {
            let is_same =
                |other: &&Cause| other.at == link.at && (other.mechanism() == link.mechanism());
            step(chains::link(link), &link.at, &|_, witness| {
                witness.chain.iter().any(is_same)
            })
        });
    let workloads = own.iter().filter(|(_, witness)| witness.chain == *chain);
    let users = workloads
        .max_by_key(|(row, _)| row.count)
        .map(|(row, _)| &row.workload);
    let users = users.map(|workload| {
        step(
            format!("requests of {workload} fail"),
            workload,
            &|row, _| row.workload == *workload,
        )
    });
    steps.chain(users).collect()
}
