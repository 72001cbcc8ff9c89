//! The mechanism of a story in one sentence: its causes, and what goes with the first of them.

use super::rows::is_of_requests;
use crate::content::diagnosis::{Factor, Incident, Symptom};
use itertools::{Itertools, chain};
use record::edge;
use record::mechanism::Mechanism as M;

const MAX_CLAUSES: usize = 3;
/// A further cause is told if it has this part of the share of the first.
const SIMILAR_SHARE: f64 = 0.5;
/// A policy that rejects calls is told before its cause if this part of the harm comes about through it.
const MIN_SHARE_OF_REJECTIONS: f64 = 0.5;

/// Some clauses, and the factors that they are about.
#[derive(Default)]
pub(super) struct Told<'a> {
    pub(super) clauses: Vec<String>,
    pub(super) factors: Vec<&'a Factor>,
}

impl<'a> Told<'a> {
    /// The first incident leads. It has no clause if no cause stands out.
    pub(super) fn of(incidents: &[&'a Incident]) -> Self {
        let lead = incidents[0];
        let Some(first) = lead.root_causes.first() else {
            return Self::default();
        };
        let mut told = Self {
            clauses: vec![first.clauses[0].clone()],
            factors: vec![first],
        };
        let worse = lead.made_worse.iter().filter(|worse| !worse.is_minor);
        let rejecting = worse.clone().find(|worse| {
            is_rejecting(worse) && worse.share >= MIN_SHARE_OF_REJECTIONS * first.share
        });
        if let Some(policy) = rejecting {
            told.clauses[0] = format!("{}, because {}", policy.clauses[0], first.clauses[0]);
            told.factors.push(policy);
        }
        let similar = (lead.root_causes[1..].iter())
            .filter(|cause| cause.share >= SIMILAR_SHARE * first.share);
        // Requests that are slow beside others that fail have the same trouble, and only a sample tells their cause.
        let others = (incidents[1..].iter())
            .filter(|other| other.symptom != Symptom::Slow || !is_of_requests(other));
        let of_others = others.filter_map(|incident| incident.root_causes.first());
        let causes = chain(similar, of_others).filter(|cause| !is_same(cause, first));
        let causes = causes.unique_by(|cause| (cause.mechanism.name(), &cause.at));
        let (alike, others): (Vec<_>, Vec<_>) =
            causes.partition(|cause| cause.mechanism == first.mechanism);
        if !alike.is_empty() {
            let places = alike
                .iter()
                .map(|cause| edge::target(&cause.at))
                .join("` and `");
            told.clauses[0] += &format!(" (likewise at `{places}`)");
        }
        // What goes with the first cause follows it, as far as the other causes leave room.
        let room = MAX_CLAUSES.saturating_sub(others.len());
        for clause in &first.clauses[1..] {
            told.add(first, clause, room);
        }
        for worse in worse.filter(|worse| Some(*worse) != rejecting) {
            if others.iter().all(|cause| !is_same(cause, worse)) {
                told.add(worse, &worse.clauses[0], room);
            }
        }
        for cause in others {
            let clause = match rejecting {
                Some(policy) if is_same(policy, cause) => {
                    "the rejections go on after the fault is over"
                }
                _ => &cause.clauses[0],
            };
            told.add(cause, clause, MAX_CLAUSES);
        }
        told
    }

    fn add(&mut self, factor: &'a Factor, clause: &str, room: usize) {
        if self.clauses.len() < room && self.clauses.iter().all(|known| known != clause) {
            self.clauses.push(clause.to_owned());
            self.factors.push(factor);
        }
    }
}

/// Whether it is a caller's policy that keeps calls from a failing callee.
pub(super) fn is_rejecting(factor: &Factor) -> bool {
    matches!(
        factor.mechanism,
        M::CircuitBreaker | M::TrialCalls | M::Throttle | M::Ejection
    )
}

fn is_same(a: &Factor, b: &Factor) -> bool {
    (a.mechanism, &a.at) == (b.mechanism, &b.at)
}
