//! Weighs the evidence of an incident against what is usual, and names its root causes.

use super::triggers::likely_triggers;
use crate::causes::{self, worse};
use crate::content::diagnosis::{Factor, Incident, Reason, Symptom};
use crate::evidence::witness::{self, Witness, leading, ranked};
use itertools::Itertools;
use record::mechanism::Role;
use record::profile::{Fate, queue_of};
use record::{RunRecord, edge};
use sorted::Order;

/// A mechanism stands out from this share on, and further ones are named from the second.
const MIN_SHARE_OF_FIRST: f64 = 0.25;
const MIN_SHARE_OF_FURTHER: f64 = 0.15;
const MAX_ROOT_CAUSES: usize = 3;

/// The root causes of the failures of a workload or a queue, and those of its slow requests; the strongest first.
pub fn root_causes(record: &RunRecord, subject: &str) -> [Vec<Factor>; 2] {
    let rows = record.causes.counts.iter().chain(&record.causes.degraded);
    let rows = Vec::from_iter(rows.filter(|row| row.workload == subject));
    let times = |fate| {
        record.profile(subject).map_or(Vec::new(), |profile| {
            witness::of_times(record, profile, fate)
        })
    };
    let failed = [witness::of_failures(record, &rows), Vec::new()];
    [failed, [Fate::Slow, Fate::Ordinary].map(times)].map(|[witnesses, usual]| {
        let reasons = excess(&witnesses, &usual).into_iter();
        reasons
            .map(|(reason, _)| causes::root_cause(record, &with_reason(&witnesses, &reason), 1.0))
            .collect()
    })
}

fn with_reason<'w, 'a>(witnesses: &'w [Witness<'a>], reason: &Reason) -> Vec<&'w Witness<'a>> {
    witnesses
        .iter()
        .filter(|witness| witness.reason() == *reason)
        .collect()
}

/// The root causes that weigh more among `witnesses` than among the `usual` ones, and by how much.
fn excess(witnesses: &[Witness<'_>], usual: &[Witness<'_>]) -> Vec<(Reason, f64)> {
    let more = witnesses
        .iter()
        .map(|witness| (witness.reason(), witness.weight));
    let less = usual
        .iter()
        .map(|witness| (witness.reason(), -witness.weight));
    let mut excess = ranked(more.chain(less));
    excess.retain(|(_, weight)| *weight > 0.0);
    excess
}

/// What `witnesses` show beyond the `usual` ones.
pub(super) fn of_witnesses(
    record: &RunRecord,
    symptom: Symptom,
    subject: &str,
    witnesses: &[Witness<'_>],
    usual: &[Witness<'_>],
) -> Incident {
    let mut excess = excess(witnesses, usual);
    let total: f64 = excess.iter().map(|(_, weight)| weight).sum();
    let stands_out = excess
        .first()
        .is_some_and(|(_, weight)| weight / total >= MIN_SHARE_OF_FIRST);
    excess.retain(|(_, weight)| stands_out && weight / total >= MIN_SHARE_OF_FURTHER);
    let found = Vec::from_iter(excess.iter().take(MAX_ROOT_CAUSES).map(|(reason, weight)| {
        let own = with_reason(witnesses, reason);
        (causes::root_cause(record, &own, weight / total), own)
    }));
    let main = found.first().map_or(&[][..], |(_, own)| own);
    let route = leading(main.iter().copied(), |witness| {
        witness.chain.get(..=witness.root)
    });
    let places = route.into_iter().flat_map(|(links, _)| links.iter().rev());
    let places = places.flat_map(|link| {
        [
            edge::callee(&link.at),
            edge::service(edge::caller(&link.at)),
        ]
    });
    let mut made_worse = found.first().map_or(Vec::new(), |(root, _)| {
        worse::made_worse(record, symptom, root, main)
    });
    // A reaction to the first cause may also outlast it, and then is a root cause of its own.
    made_worse.retain(|worse| {
        let compared = if worse.mechanism.role() == Role::Reaction {
            1
        } else {
            found.len()
        };
        found[..compared]
            .iter()
            .all(|(root, _)| (root.mechanism, &root.at) != (worse.mechanism, &worse.at))
    });
    let mut root_causes = Vec::new();
    for (cause, own) in &found {
        let of_balancer = causes::balancer::part_of(record, cause, own);
        let mut rest = cause.clone();
        rest.share -= of_balancer.as_ref().map_or(0.0, |part| part.share);
        root_causes.push(rest);
        root_causes.extend(of_balancer);
    }
    root_causes.order_by(|a, b| b.share.total_cmp(&a.share));
    causes::join_failed_starts(record, &mut root_causes);
    Incident {
        symptom,
        subject: subject.to_owned(),
        span_s: None,
        burst: None,
        misses_slo: false,
        affected: 0,
        total: 0,
        workloads: vec![subject.to_owned()],
        windows: None,
        is_ordinary: false,
        preceded_by: None,
        triggers: likely_triggers(record, witnesses),
        made_worse,
        route: places
            .chain([queue_of(subject).unwrap_or(subject)])
            .unique()
            .map(str::to_owned)
            .collect(),
        root_causes,
        limits: Vec::new(),
    }
}
