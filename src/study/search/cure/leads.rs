//! Where a search begins: the limits, mechanisms and places that the diagnosis of a run names. They order the catalogue, and
//! exclude nothing.

use super::change::{Id, Lever, Standing};
use super::changes::Recipe;
use super::remedies::{self, Cue};
use crate::diagnosis::content::diagnosis::{Diagnosis, FiredLimit, Incident, Symptom};
use crate::diagnosis::diagnose;
use crate::measure::exhausted::SATURATED;
use crate::record::bottleneck::{Bottleneck, Limit, Resource};
use crate::record::mechanism::{Mechanism, Role};
use crate::record::{RunRecord, edge};
use crate::search::{is_within, overlap};
use itertools::{Itertools, izip};
use std::collections::{BTreeMap, BTreeSet};

/// Against the first root cause of an incident, the weight of what holds it up, made it worse, or lies on its way.
const SECONDARY: f64 = 0.7;
/// That of its first limit, so that this is tried before any remedy.
const DECIDING: f64 = 1.1;
/// Against a limit, the relevance of another key of its block: if the file states it, and if not.
const SAME_BLOCK: (f64, f64) = (0.7, 0.4);
/// The weight of what the evidence has, although the diagnosis does not name it.
const UNNAMED: f64 = 0.5;
/// Evidence with a smaller share is no lead.
const MIN_SHARE: f64 = 0.05;
/// The least weight of an incident that misses an SLO, and the most of one that does not.
const MINOR_INCIDENT: f64 = 0.25;
/// Each further remedy of a mechanism has this share of the relevance of the one before it.
const NEXT_REMEDY: f64 = 0.9;
/// The relevance of any other change at a place, against its first remedy: of a stated value, and of the rest.
const NEARBY: (f64, f64) = (0.25, 0.15);
const ANYWHERE: f64 = 0.02;

/// How far a change is from what the diagnosis names.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) enum Scope {
    /// A key in the block of a limit that has fired, or a usual remedy of a mechanism at its place.
    Named,
    /// Another setting of such a place.
    Nearby,
    Anywhere,
}

/// What a run suggests to change.
#[derive(Clone, Default, Debug)]
pub(crate) struct Leads {
    /// By a service, a queue, `service.endpoint` or `service.pool`; for a limit, a trigger and a holder, by its path.
    weights: BTreeMap<(Cue, String), f64>,
    /// By their paths.
    limits: BTreeMap<String, FiredLimit>,
    /// By saturated service: its demand, as a multiple of what it serves.
    overloads: BTreeMap<String, f64>,
    /// By the path of an endpoint: its attempts, as a share of those of the service's busiest one.
    traffic: BTreeMap<String, f64>,
    /// The kinds of failure that calls have had; `None` without a run.
    failures: Option<BTreeSet<String>>,
}

impl Leads {
    pub(crate) fn of(record: &RunRecord) -> Self {
        Self::of_diagnosis(&diagnose(record), record)
    }

    pub(super) fn of_diagnosis(diagnosis: &Diagnosis, record: &RunRecord) -> Self {
        let mut leads = Self::default();
        leads.add_traffic(record);
        let kinds = record
            .series
            .edges
            .values()
            .flat_map(|edge| edge.failed.keys());
        leads.failures = Some(kinds.map(ToString::to_string).collect());
        let has_miss = diagnosis
            .incidents
            .iter()
            .any(|incident| incident.misses_slo);
        for incident in &diagnosis.incidents {
            let alike =
                (diagnosis.incidents.iter()).filter(|other| other.symptom == incident.symptom);
            let most = alike.map(|other| other.affected).max().unwrap_or(0).max(1);
            let share = (incident.affected as f64 / most as f64).sqrt();
            let weight = if incident.misses_slo || !has_miss {
                share.max(MINOR_INCIDENT)
            } else {
                share * MINOR_INCIDENT
            };
            leads.add_incident(incident, weight);
            // Any write on the way of an order may be the one that is repeated.
            for service in record
                .services
                .keys()
                .filter(|_| incident.symptom == Symptom::WrongOrders)
            {
                leads.add(Cue::Of(Mechanism::Redelivery), service, weight);
            }
        }
        for tail in diagnosis
            .tails
            .iter()
            .filter(|tail| tail.objective.is_some())
        {
            for part in &tail.parts {
                let share = (part.slow_ms - part.ordinary_ms) / tail.slow.mean_ms;
                leads.add_evidence(part.reason.mechanism, &part.reason.at, share);
            }
        }
        leads.add_failures(record);
        leads.add_saturation(record);
        let most = leads
            .weights
            .values()
            .copied()
            .fold(f64::MIN_POSITIVE, f64::max);
        leads
            .weights
            .values_mut()
            .for_each(|weight| *weight /= most);
        leads
    }

    /// Names a mechanism at a service or a queue as a root cause.
    pub(crate) fn name(&mut self, mechanism: Mechanism, at: &str) {
        self.add(Cue::Of(mechanism), at, 1.0);
    }

    /// Names the resource that fills first as a root cause.
    pub(crate) fn name_bottleneck(&mut self, bottleneck: &Bottleneck) {
        let mechanism = match (bottleneck.limit, bottleneck.resource) {
            (Some(Limit::RateLimit), _) => Mechanism::RateLimit,
            (Some(Limit::Contention), _) => Mechanism::Contention,
            _ if bottleneck.node.is_some() => Mechanism::NodeCores,
            (_, Resource::Workers) => Mechanism::Workers,
            (_, Resource::Cores) => Mechanism::Cores,
            (_, Resource::Connections) if bottleneck.pool.is_none() => Mechanism::Bulkhead,
            (_, Resource::Connections) => Mechanism::Pool,
            (_, Resource::Partition | Resource::Prefetch) => Mechanism::Partition,
            (_, Resource::Locks) => Mechanism::Lock,
        };
        self.name(
            mechanism,
            bottleneck.queue.as_ref().unwrap_or(&bottleneck.service),
        );
        self.add(Cue::Demand, &bottleneck.service, SECONDARY);
    }

    /// The scope of each lever, and its relevance from 0 to 1.
    pub(super) fn relevances(&self, levers: &[Lever]) -> Vec<(Scope, f64)> {
        let mut all = vec![(Scope::Anywhere, ANYWHERE); levers.len()];
        for ((cue, at), weight) in &self.weights {
            let is_there = |lever: &&Lever| match cue {
                Cue::Limit | Cue::Trigger | Cue::Holder => is_within(at, &lever.owner),
                _ => lever.places.iter().any(|place| is_within(at, place)),
            };
            let there = levers
                .iter()
                .enumerate()
                .filter(|(_, lever)| is_there(lever));
            let there = Vec::from_iter(
                there.map(|(index, lever)| (index, remedies::position(*cue, &lever.id))),
            );
            let positions = Vec::from_iter(
                there
                    .iter()
                    .filter_map(|(_, position)| *position)
                    .sorted()
                    .dedup(),
            );
            for (index, position) in there {
                // Remedies that the model does not allow take no place in the order.
                let rank = position.and_then(|position| positions.binary_search(&position).ok());
                let lever = &levers[index];
                let share = match cue {
                    Cue::Limit => closeness(lever, &self.limits[at]),
                    _ => rank.map(|rank| libm::pow(NEXT_REMEDY, rank as f64)),
                };
                let nearby = if lever.is_stated { NEARBY.0 } else { NEARBY.1 };
                let (scope, share) =
                    share.map_or((Scope::Nearby, nearby), |share| (Scope::Named, share));
                let known = &mut all[index];
                if scope < known.0 || scope == known.0 && weight * share > known.1 {
                    *known = (scope, weight * share);
                }
            }
        }
        for (lever, (scope, relevance)) in levers.iter().zip(&mut all) {
            if lever.needs_lead && *scope != Scope::Named {
                *scope = Scope::Anywhere;
            }
            *relevance *= if lever.standing() == Standing::Guess {
                UNNAMED
            } else {
                1.0
            };
        }
        // A bug or a flush hurts even in an endpoint that is seldom called.
        let scales_with_traffic =
            |lever: &Lever| !matches!(lever.id, Id::Mend(_)) && lever.id.family() != "invalidate";
        for (lever, (_, relevance)) in levers
            .iter()
            .zip(&mut all)
            .filter(|(lever, _)| scales_with_traffic(lever))
        {
            *relevance *= self.traffic.get(&lever.owner).unwrap_or(&1.0);
        }
        all
    }

    /// Whether the limit at a path has fired.
    pub(super) fn has_fired(&self, path: &str) -> bool {
        self.limits.contains_key(path)
    }

    /// Whether calls may fail in this way.
    pub(super) fn may_fail(&self, kind: &str) -> bool {
        self.failures
            .as_ref()
            .is_none_or(|seen| seen.contains(kind))
    }

    /// That of the strongest lead at a service or a queue; 0 if there is none.
    pub(super) fn weight(&self, place: &str) -> f64 {
        let own = self.weights.iter().filter(|((cue, at), _)| {
            !matches!(cue, Cue::Limit | Cue::Trigger | Cue::Holder) && is_within(at, place)
        });
        own.map(|(_, weight)| *weight).fold(0.0, f64::max)
    }

    /// By how much the demand at one of these services exceeds what it serves; at least 1.
    pub(super) fn overload(&self, places: &[String]) -> f64 {
        let known = places.iter().filter_map(|place| self.overloads.get(place));
        known.copied().fold(1.0, f64::max)
    }

    fn add(&mut self, cue: Cue, at: &str, weight: f64) {
        let known = self.weights.entry((cue, edge::target(at).to_owned()));
        let known = known.or_default();
        *known = known.max(weight);
    }

    fn add_evidence(&mut self, mechanism: Mechanism, at: &str, share: f64) {
        if share >= MIN_SHARE {
            self.add(Cue::Of(mechanism), at, UNNAMED * share.min(1.0).sqrt());
        }
    }

    fn add_incident(&mut self, incident: &Incident, weight: f64) {
        for (rank, limit) in incident.limits.iter().enumerate() {
            let own = DECIDING * libm::pow(NEXT_REMEDY, rank as f64);
            self.add(Cue::Limit, &limit.path, own * weight);
            self.limits
                .entry(limit.path.clone())
                .or_insert(limit.clone());
        }
        for root in &incident.root_causes {
            let weight = weight * root.share / incident.root_causes[0].share;
            // A resource that runs out while a dependency is in trouble is not too small: its holders need protection.
            let is_held_up = root.behind.as_ref().is_some_and(|behind| {
                let is_elsewhere = edge::callee(&root.at) != edge::callee(&behind.at);
                is_elsewhere
                    && (incident.span_s.is_some() || behind.mechanism.role() == Role::Obstacle)
            });
            // Nor is one that a single endpoint takes from the others.
            let hog = root.holder.as_deref().filter(|holder| {
                let endpoints = format!("services.{}.endpoints", edge::service(holder));
                self.traffic
                    .keys()
                    .filter(|path| is_within(path, &endpoints))
                    .count()
                    > 1
            });
            let own = if is_held_up || hog.is_some() {
                SECONDARY
            } else {
                1.0
            };
            let of_behind = if is_held_up { 1.0 } else { SECONDARY };
            self.add(Cue::Of(root.mechanism), &root.at, own * weight);
            if let Some(behind) = &root.behind {
                // No timeout or breaker protects a service from itself.
                let is_own = edge::callee(&root.at) == edge::callee(&behind.at);
                self.add(
                    if is_own {
                        Cue::Of(behind.mechanism)
                    } else {
                        Cue::Behind(behind.mechanism)
                    },
                    &behind.at,
                    of_behind * weight,
                );
            }
            if let Some(path) = hog.map(endpoint_path) {
                self.add(Cue::Holder, &path, weight);
                self.traffic.insert(path, 1.0);
            }
        }
        for worse in &incident.made_worse {
            // Callers that fill up while they wait for the root cause need protection from it.
            if let Some(root) = incident
                .root_causes
                .first()
                .filter(|_| worse.mechanism.role() == Role::Resource)
            {
                self.add(
                    Cue::Behind(root.mechanism),
                    &root.at,
                    weight
                        * if root.mechanism.role() == Role::Obstacle {
                            1.0
                        } else {
                            SECONDARY
                        },
                );
            }
            // Wasted work keeps an overload going, so ending it is as good as more capacity.
            let is_waste = matches!(
                worse.mechanism,
                Mechanism::Retries | Mechanism::AbandonedWork
            );
            let own = if is_waste { 1.0 } else { SECONDARY };
            self.add(Cue::Of(worse.mechanism), &worse.at, own * weight);
        }
        let is_overload = (incident.root_causes.iter()).any(|root| {
            root.mechanism.grows_with_load()
                || matches!(
                    root.mechanism,
                    Mechanism::SelfTime | Mechanism::Wait | Mechanism::Network
                )
        });
        for place in &incident.route {
            let cue = if is_overload {
                Cue::Demand
            } else {
                Cue::Of(Mechanism::Unknown)
            };
            self.add(cue, place, weight);
        }
        let triggers = incident.triggers.iter();
        for trigger in triggers.filter(|trigger| trigger.confirmed != Some(false)) {
            if let Some(path) = &trigger.path {
                self.add(Cue::Trigger, path, weight);
            }
        }
    }

    /// Every link of the chains of failures, since an outage of many services has no root cause that stands out.
    fn add_failures(&mut self, record: &RunRecord) {
        let rows = &record.causes.counts;
        let total: f64 = rows.iter().map(|row| row.count as f64).sum();
        let mut shares = BTreeMap::<_, f64>::new();
        for row in rows {
            let links = record.causes.chains[row.chain as usize].iter();
            let reasons = links.filter_map(|link| Some((link.mechanism()?, &*link.at)));
            for reason in reasons.sorted().dedup() {
                *shares.entry(reason).or_default() += row.count as f64 / total;
            }
        }
        for ((mechanism, at), share) in shares {
            self.add_evidence(mechanism, at, share);
        }
    }

    fn add_saturation(&mut self, record: &RunRecord) {
        for (name, series) in &record.series.services {
            let windows = izip!(
                series.utilization_of_up(),
                &series.arrivals,
                &series.completed
            );
            let saturated =
                windows.filter(|(busy, _, served)| **busy >= SATURATED && **served > 0.0);
            let ratios = saturated.map(|(_, arrivals, served)| arrivals / served);
            let ratios = Vec::from_iter(ratios.sorted_by(f64::total_cmp));
            if let Some(median) = ratios.get(ratios.len() / 2) {
                self.overloads.insert(name.clone(), *median);
                self.add(Cue::Of(Mechanism::Workers), name, UNNAMED * UNNAMED);
            }
        }
    }

    fn add_traffic(&mut self, record: &RunRecord) {
        let (mut attempts, mut most) = (BTreeMap::<_, f64>::new(), BTreeMap::<_, f64>::new());
        for (name, call) in &record.calls {
            let sum = attempts.entry(edge::target(name)).or_default();
            *sum += call.count("attempts") as f64;
            let most = most.entry(edge::callee(name)).or_insert(1.0);
            *most = most.max(*sum);
        }
        for (target, count) in attempts {
            let share = (count / most[edge::service(target)]).sqrt();
            self.traffic
                .insert(endpoint_path(target), share.max(MINOR_INCIDENT));
        }
    }
}

fn endpoint_path(target: &str) -> String {
    format!("services.{}", target.replacen('.', ".endpoints.", 1))
}

/// The relevance of a lever for a limit of its owner: whole if it moves that, and less in the unlikely direction or for another key of the same block. A block
/// is a layer of a policy, a key of a service, a step, or a whole queue.
fn closeness(lever: &Lever, fired: &FiredLimit) -> Option<f64> {
    let limit = &*fired.path;
    let block = |path: &str| {
        path.get(lever.owner.len() + 1..)?
            .split('.')
            .next()
            .map(str::to_owned)
    };
    let mut paths = lever.paths();
    let moves_it = lever.paths().any(|path| overlap(path, limit));
    match lever.id {
        Id::Apply(Recipe::PushedValue) => moves_it.then_some(1.0),
        Id::Apply(_) | Id::Cut(_) | Id::Mend(_) => paths.contains(&limit).then_some(NEXT_REMEDY),
        _ if moves_it && lever.worsens(fired.side) => Some(SAME_BLOCK.1),
        _ if moves_it => Some(1.0),
        _ => (is_within(limit, "queues") || paths.any(|path| block(path) == block(limit)))
            .then_some(if lever.is_stated {
                SAME_BLOCK.0
            } else {
                SAME_BLOCK.1
            }),
    }
}
