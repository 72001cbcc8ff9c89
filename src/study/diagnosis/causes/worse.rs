//! The mechanisms between a root cause and the users, and the retries and the useless work that add to its load.

use super::case::{MIN_SHARE_OF_EVIDENCE, is_sole_endpoint, runners_of};
use super::policies::plugin;
use super::{clause, factor};
use crate::content::diagnosis::{Factor, Reason, Symptom};
use crate::evidence::periods::MIN_RISE;
use crate::evidence::view::View;
use crate::evidence::witness::{
    FIGURES_MARGIN, MIN_LOAD_FACTOR, Witness, core_windows, leading, mechanisms, ranked,
};
use itertools::Itertools;
use measure::exhausted::SATURATED;
use record::mechanism::{Mechanism as M, Role};
use record::{CauseKind, DueKind, Feature, RunRecord, edge};
use sorted::Ordered;

/// A mechanism made an incident worse if it lies on the way of this share of the root cause's evidence.
const MIN_WORSE_SHARE: f64 = 0.2;
const MAX_WORSE: usize = 2;

pub(crate) fn made_worse(
    record: &RunRecord,
    symptom: Symptom,
    root: &Factor,
    witnesses: &[&Witness<'_>],
) -> Vec<Factor> {
    let view = View {
        record,
        windows: core_windows(witnesses.iter().copied(), FIGURES_MARGIN),
    };
    let total: f64 = witnesses.iter().map(|witness| witness.weight).sum();
    let parts = witnesses.iter().flat_map(|witness| {
        on_the_way(root, witness).map(|reason| (reason, witness.weight / total))
    });
    let parts = ranked(parts)
        .into_iter()
        .filter(|(_, part)| *part >= MIN_WORSE_SHARE);
    let mut factors = Vec::from_iter(parts.map(|(reason, part)| {
        let at = &reason.at;
        let words = match reason.mechanism {
            M::Workers if view.has_endless_queue(at) => {
                format!("that holds up the workers of `{at}`, whose queue has no limit")
            }
            M::Workers => format!("that holds up the workers of `{at}`"),
            M::Pool if let Some(holder) = pool_holder(&view, at, witnesses) => {
                let runners = runners_of(&view, holder);
                format!(
                    "{}, as {runners} `{holder}` hold most of it",
                    clause(&reason)
                )
            }
            M::AbandonedWork if view.has_endless_queue(at) => {
                format!(
                    "`{at}` queues requests without limit and works for callers that have given up"
                )
            }
            mechanism => plugin(&view, mechanism, at).unwrap_or_else(|| clause(&reason)),
        };
        Factor {
            // Any consumer without free workers lets its messages wait.
            is_minor: matches!(reason.mechanism, M::Prefetch | M::Partition),
            ..factor(&view, reason, part * root.share, vec![words])
        }
    }));
    if symptom == Symptom::Slow {
        factors.splice(0..0, slow_trial_calls(&view, root, witnesses));
    }
    if let Some(retries) = retries(&view, root, witnesses) {
        factors.insert(factors.len().min(MAX_WORSE - 1), retries);
    }
    factors.truncate(MAX_WORSE);
    factors
}

fn on_the_way(root: &Factor, witness: &Witness<'_>) -> impl Iterator<Item = Reason> + use<> {
    let steps = mechanisms(&witness.chain)
        .into_iter()
        .filter(|&(mechanism, position)| {
            let is_at_root = witness.chain[position].at == root.at;
            match mechanism.role() {
                _ if mechanism == M::AbandonedWork => {
                    is_at_root && root.mechanism.grows_with_load()
                }
                Role::Resource => {
                    position < witness.root && !(is_at_root && mechanism == M::Workers)
                }
                Role::Reaction => position < witness.root && mechanism != M::Redelivery,
                _ => false,
            }
        });
    let reasons =
        steps.map(|(mechanism, position)| Reason::new(mechanism, &witness.chain[position].at));
    reasons.ordered().dedup()
}

/// The endpoint that holds most of a pool on the way, if others could.
fn pool_holder<'a>(view: &View<'_>, pool: &str, witnesses: &[&'a Witness<'a>]) -> Option<&'a str> {
    let waiting = witnesses
        .iter()
        .copied()
        .filter(|witness| witness.chain.iter().any(|link| link.at == pool));
    let (holder, part) = leading(waiting, |witness| {
        witness.chain.iter().find(|link| link.at == pool)?.holder()
    })?;
    (part >= MIN_SHARE_OF_EVIDENCE && !is_sole_endpoint(view, holder)).then_some(holder)
}

/// A breaker that cannot close rejects calls at once. So those that wait for its callee are its trial calls.
fn slow_trial_calls(view: &View<'_>, root: &Factor, witnesses: &[&Witness<'_>]) -> Option<Factor> {
    let (call, part) = leading(witnesses.iter().copied(), |witness| {
        let above = witness.chain[..witness.root].last()?;
        (above.what == CauseKind::Waiting).then_some(&above.at)
    })?;
    if root.mechanism.role() == Role::Reaction
        || part < MIN_SHARE_OF_EVIDENCE
        || !view.stays_tripped(call)
    {
        return None;
    }
    let (caller, target) = (edge::caller(call), edge::target(call));
    let words = format!(
        "the trial calls that the half-open circuit breaker of `{caller}` lets through to `{target}` are slow"
    );
    Some(factor(
        view,
        Reason::new(M::TrialCalls, call),
        part * root.share,
        vec![words],
    ))
}

/// The call on the way to an overload or a limit that has the most attempts.
fn retries(view: &View<'_>, root: &Factor, witnesses: &[&Witness<'_>]) -> Option<Factor> {
    let service = edge::callee(&root.at);
    let is_counted = view.has(service, Feature::Counts) && is_due_to_step(witnesses);
    let upstream = view.upstream(service);
    let calls = view
        .record
        .series
        .edges
        .keys()
        .filter(|call| upstream.contains(edge::callee(call)));
    let retried = calls.filter_map(|call| Some((call, view.attempts(call)?)));
    let (call, attempts) = retried
        .max_by(|a, b| a.1.total_cmp(&b.1))
        .filter(|(_, attempts)| {
            *attempts >= MIN_LOAD_FACTOR && (is_counted || root.mechanism.grows_with_load())
        })?;
    let (caller, target) = (edge::caller(call), edge::target(call));
    let is_limit = is_counted || matches!(root.mechanism, M::RateLimit | M::LoadShedding);
    if is_limit && retries_sustain_load(view, call, service) {
        let words = format!("`{caller}` keeps the load high with retries of `{target}`");
        return Some(factor(
            view,
            Reason::new(M::Retries, call),
            root.share,
            vec![words],
        ));
    }
    let words = format!("`{caller}` adds to the load with retries of `{target}`");
    // Retries go with every overload. They are a part of its cause only if it has more than it can serve,
    // and the first attempts alone would fit.
    let is_cause = matches!(root.mechanism, M::Workers | M::Cores)
        && view
            .offered_load(service)
            .is_some_and(|load| (SATURATED..=attempts).contains(&load));
    Some(Factor {
        is_minor: !is_cause,
        ..factor(view, Reason::new(M::Retries, call), root.share, vec![words])
    })
}

fn is_due_to_step(witnesses: &[&Witness<'_>]) -> bool {
    let kind = leading(witnesses.iter().copied(), |witness| {
        let due = witness.chain.get(witness.root)?.due_to.as_ref()?;
        (due.kind == DueKind::Step).then_some(())
    });
    kind.is_some_and(|(_, part)| part >= MIN_SHARE_OF_EVIDENCE)
}

/// Whether all events are over and the calls are back at their earlier rate, but the service still gets more attempts.
fn retries_sustain_load(view: &View<'_>, call: &str, service: &str) -> bool {
    let (before, middle_s) = (view.before(), view.start_s().midpoint(view.end_s()));
    let series = &view.record.series;
    let arrivals = series
        .services
        .get(service)
        .map_or(&[][..], |own| &own.arrivals);
    let [calls, arrivals] = [&series.edges[call].calls[..], arrivals]
        .map(|rates| Some(view.mean(rates)? / before.mean(rates)?));
    let mut events = view.record.causes.events.iter();
    events.all(|span| !(span.from_s..span.to_s).contains(&middle_s))
        && calls.is_some_and(|rise| rise < MIN_RISE)
        && arrivals >= Some(MIN_RISE)
}
