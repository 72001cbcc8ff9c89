//! The limits and timers that have decided an incident.
//!
//! `signals` reads from each chain of causes which kinds of limits it has met, and `observed` words what was seen, for the
//! JSON. This file ranks them.

mod observed;
mod signals;

use super::content::diagnosis::{FiredLimit, Side, Symptom};
use super::evidence::events::{Event, EventKind};
use super::evidence::view::View;
use super::evidence::witness::{FIGURES_MARGIN, Witness, core_windows};
use super::settings::declared::{Part, USES};
use super::settings::signal::Signal;
use crate::record::limits::Limit;
use crate::record::{RunRecord, edge};
use itertools::Itertools;
use std::collections::BTreeMap;

pub(crate) const MAX_LIMITS: usize = 8;
/// A signal counts from this share of an incident on, and a limit from this score.
const MIN_SHARE: f64 = 0.1;
/// The weight of a [`Part::Detail`], and that of a default value.
const LESSER: f64 = 0.6;
/// A delay explains an incident that lasts up to so many times as long: several delays add up, and a backlog follows them.
const MAX_STRETCH: f64 = 4.0;
/// A delay that is as long as its incident, and a count that cannot be lower, weigh this much.
const GREATER: f64 = 1.5;
/// Each further key of a signal weighs this much of the one before it, so that one block does not fill the list.
const FURTHER: f64 = 0.8;
/// A timeout has no default to be compared with. A usual one is so many times the mean time of its call.
const USUAL_TIMEOUT: f64 = 10.0;
/// The calls in the window of a circuit breaker that states none.
const USUAL_WINDOW: f64 = 100.0;
/// A value this many times beyond the default counts twice, and no value more. The weight is the fourth root of the ratio.
const MAX_ODDNESS: f64 = 16.0;

/// How much of an incident a signal at a place is part of.
#[derive(Clone, Copy, Default)]
struct Reading {
    share: f64,
    /// The share, weighted by the nearness to the root cause.
    score: f64,
    count: Option<u64>,
}

/// The limits that `witnesses` have met more than the `usual` ones. `total` is the weight of the incident.
pub(super) fn of_witnesses(
    record: &RunRecord,
    (symptom, subject): (Symptom, &str),
    [witnesses, usual]: [&[Witness<'_>]; 2],
    total: f64,
) -> Vec<FiredLimit> {
    let view = match symptom {
        Symptom::DeadLetters => View::whole(record),
        _ => View {
            record,
            windows: core_windows(witnesses, FIGURES_MARGIN),
        },
    };
    let mut weights = BTreeMap::<_, (f64, f64)>::new();
    for (all, sign) in [(witnesses, 1.0), (usual, -1.0)] {
        // Most witnesses differ only in their window.
        let mut alike = BTreeMap::new();
        for witness in all {
            let key = (
                witness
                    .row
                    .map(|row| (row.chain, &row.workload, &row.outcome)),
                witness.mechanism,
                witness.row.is_none().then_some(&witness.chain),
            );
            alike.entry(key).or_insert((witness, 0.0)).1 += sign * witness.weight;
        }
        for (witness, weight) in alike.into_values() {
            for (key, nearness) in signals::of(&view, symptom, subject, witness) {
                let sums = weights.entry(key).or_default();
                *sums = (sums.0 + weight, sums.1 + weight * nearness);
            }
        }
    }
    let readings = weights.into_iter().map(|(key, (weight, near))| {
        let count = (symptom != Symptom::Slow).then_some(weight.round() as u64);
        (
            key,
            Reading {
                share: (weight / total).min(1.0),
                score: near / total,
                count,
            },
        )
    });
    ranked(&view, readings)
}

/// The limits behind signals that counters have shown, each so many times of `total`.
pub(super) fn of_counts<'a>(
    record: &RunRecord,
    counts: impl Iterator<Item = (Signal, &'a str, u64)>,
    total: u64,
) -> Vec<FiredLimit> {
    let readings = counts.map(|(signal, at, count)| {
        let share = count as f64 / total as f64;
        (
            (signal, at),
            Reading {
                share,
                score: share * signals::DECIDES,
                count: Some(count),
            },
        )
    });
    ranked(&View::whole(record), readings)
}

fn ranked<'a>(
    view: &View<'_>,
    readings: impl Iterator<Item = ((Signal, &'a str), Reading)>,
) -> Vec<FiredLimit> {
    let (limits, mut scored) = (in_effect(view), Vec::new());
    for ((signal, at), reading) in readings.filter(|(_, reading)| reading.share >= MIN_SHARE) {
        let here = limits
            .iter()
            .filter(|limit| limit.places.iter().any(|place| place == at));
        let keys = Vec::from_iter(here.filter_map(|&limit| {
            let &(_, side, part) = USES
                .get(&limit.id)?
                .iter()
                .find(|(own, ..)| *own == signal)?;
            Some((limit, side, part))
        }));
        let weighed = keys.iter().map(|&(limit, side, part)| {
            let usual = usual(view, (signal, at), limit);
            (
                part_in(view, (signal, at), limit, part, &keys)
                    * suspicion(limit, side, part, usual),
                limit,
                side,
            )
        });
        let mut score = reading.score;
        for (weight, limit, side) in weighed
            .filter(|(weight, ..)| *weight > 0.0)
            .sorted_by(|a, b| b.0.total_cmp(&a.0))
        {
            scored.push((score * weight, limit, side, signal, at, reading));
            score *= FURTHER;
        }
    }
    scored.retain(|(score, ..)| *score >= MIN_SHARE);
    scored.sort_by(|a, b| b.0.total_cmp(&a.0));
    let best = scored
        .into_iter()
        .unique_by(|(_, limit, ..)| &limit.path)
        .take(MAX_LIMITS);
    let fired = best.map(|(_, limit, side, signal, at, reading)| FiredLimit {
        at: at.to_owned(),
        mechanism: match signal {
            Signal::Of(mechanism) => Some(mechanism),
            _ => None,
        },
        observed: observed::words(signal, at),
        count: reading.count,
        share: reading.share,
        ..FiredLimit::unseen(limit, side)
    });
    fired.collect()
}

impl FiredLimit {
    /// A limit that no chain of causes has met.
    pub(crate) fn unseen(limit: &Limit, side: Side) -> Self {
        Self {
            path: limit.path.clone(),
            key: limit.key.clone(),
            value: limit.value.clone(),
            side,
            origin: limit.origin.clone(),
            known_as: None,
            at: limit.places[0].clone(),
            mechanism: None,
            observed: "a rerun with another value does better".to_owned(),
            count: None,
            share: 0.0,
            confirmed: None,
            rerun: None,
        }
    }
}

/// The limits of the model, each with the value that the last event before the end of a view has given it.
fn in_effect<'a>(view: &View<'a>) -> Vec<&'a Limit> {
    let began_s = |limit: &Limit| {
        let Some(path) = &limit.event else {
            return Some(f64::MIN);
        };
        let event = Event::all(view.record, view.end_s()).find(|event| event.id == Some(path))?;
        let span = event.span.filter(|span| span.from_s < view.end_s())?;
        (event.kind == EventKind::Deployment || span.to_s >= view.start_s()).then_some(span.from_s)
    };
    let begun = Vec::from_iter(
        view.record
            .limits()
            .iter()
            .filter_map(|limit| Some((limit, began_s(limit)?))),
    );
    let changed = Vec::from_iter(begun.iter().filter(|(limit, _)| limit.event.is_some()));
    let latest = begun.iter().filter(|(limit, since_s)| {
        changed.iter().all(|(other, from_s)| {
            from_s <= since_s || (&other.key, &other.places) != (&limit.key, &limit.places)
        })
    });
    latest.map(|(limit, _)| *limit).collect()
}

/// How much of a signal one of its `keys` accounts for; 1 is the weight of a limit that was reached.
fn part_in(
    view: &View<'_>,
    (signal, at): (Signal, &str),
    limit: &Limit,
    part: Part,
    keys: &[(&Limit, Side, Part)],
) -> f64 {
    let amount = |limit: &Limit| limit.amount.unwrap_or(0.0);
    // An interval and its rounds make one delay.
    let delay = |limit: &Limit, part| {
        let is_factor =
            |limit: &Limit, part| part == Part::Rounds || limit.id.ends_with(".interval");
        let block = edge::service(&limit.path);
        let factors = keys.iter().filter(|(other, _, part)| {
            is_factor(other, *part) && edge::service(&other.path) == block
        });
        if is_factor(limit, part) {
            factors.map(|(other, ..)| amount(other)).product()
        } else {
            amount(limit)
        }
    };
    match part {
        Part::Bound => 1.0,
        Part::Detail => LESSER,
        Part::Room => {
            // The part of a node that an instance takes, relative to the largest such part.
            let largest = |id: &str| {
                keys.iter()
                    .filter(|(other, ..)| other.id == id)
                    .map(|(other, ..)| amount(other))
                    .fold(0.0, f64::max)
            };
            let parts = [
                ("requests.cpu", "zones.cores"),
                ("requests.memory", "zones.memory"),
            ]
            .map(|(request, size)| {
                let own = if limit.id == request {
                    amount(limit)
                } else {
                    largest(request) * f64::from(limit.id == size)
                };
                [own, largest(request)].map(|taken| {
                    if largest(size) > 0.0 {
                        taken / largest(size)
                    } else {
                        0.0
                    }
                })
            });
            GREATER * (parts[0][0] + parts[1][0]) / parts[0][1].max(parts[1][1])
        }
        Part::Deadline => {
            let shortest = keys
                .iter()
                .map(|(other, ..)| amount(other))
                .fold(f64::MAX, f64::min);
            (shortest / amount(limit)).sqrt()
        }
        Part::Delay | Part::Rounds => {
            // If callers have noticed a loss in half of a delay, they have learned of it in another way.
            let noticed = view
                .record
                .discovery
                .get(at)
                .and_then(|own| own.mean("down_detected_ms.max"));
            let noticed = noticed.filter(|ms| signal == Signal::Unnoticed && *ms > 0.0);
            let length = 1e3 * (view.end_s() - view.start_s());
            let has_run = |ms: &f64| {
                noticed.is_none_or(|noticed| {
                    *ms <= 2.0 * noticed || limit.id.starts_with("per_connection")
                })
            };
            let delays = keys
                .iter()
                .filter(|(.., part)| *part == Part::Delay)
                .map(|(other, _, part)| delay(other, *part));
            let longest = delays.filter(has_run).fold(f64::MIN_POSITIVE, f64::max);
            let explained = (MAX_STRETCH * longest / noticed.unwrap_or(length).min(length))
                .sqrt()
                .clamp(LESSER, GREATER);
            Some(delay(limit, part))
                .filter(has_run)
                .map_or(LESSER * LESSER, |own| {
                    explained * (own / longest).sqrt().min(1.0)
                })
        }
    }
}

/// The value with which that of a limit is compared.
fn usual(view: &View<'_>, (signal, at): (Signal, &str), limit: &Limit) -> Option<f64> {
    if matches!(signal, Signal::TimedOut | Signal::Waiting) && limit.id.starts_with("policies") {
        return Some(USUAL_TIMEOUT * view.before().call_ms(at).or_else(|| view.call_ms(at))?);
    }
    if limit.id == "window.count" {
        return Some(USUAL_WINDOW);
    }
    // A default of 0 or 1 is the least value, and not a usual one.
    limit.usual.filter(|usual| ![0.0, 1.0].contains(usual))
}

/// A value is the likelier to be the mistake, the further it lies from the `usual` one on the side that hurts.
fn suspicion(limit: &Limit, side: Side, part: Part, usual: Option<f64>) -> f64 {
    let is_least = limit.value == "1" && side == Side::Low
        || limit.amount == Some(0.0)
        || limit.value == "false";
    let ratio = limit.amount.zip(usual).map(|(own, usual)| {
        if side == Side::High {
            own / usual
        } else {
            usual / own
        }
    });
    let oddness = ratio.map_or(1.0, |ratio| ratio.min(MAX_ODDNESS).sqrt().sqrt());
    match part {
        _ if is_least && side == Side::High || limit.is_on() && side == Side::Low => 0.0,
        // Without a share, the budget of Envoy is its fixed number of retries.
        _ if is_least && limit.id == "envoy.share" => LESSER,
        // A delay was measured against its incident.
        Part::Delay | Part::Rounds if limit.origin.is_default => FURTHER,
        Part::Delay | Part::Rounds => oddness.max(1.0),
        Part::Detail if limit.origin.is_default => 0.0,
        _ if limit.origin.is_default => LESSER,
        // The sample sizes of a breaker are far below their defaults in most systems.
        _ if ["circuit_breaker.minimum_calls", "window.count"].contains(&&*limit.id)
            && side == Side::Low =>
        {
            LESSER * oddness
        }
        // One worker often states a fact: the software has a single thread.
        _ if is_least && limit.id != "services.workers" => oddness.max(GREATER),
        _ => oddness.max(FURTHER),
    }
}
