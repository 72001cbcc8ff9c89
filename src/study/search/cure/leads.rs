//! The paths of the harmed requests, along which a search looks for fixes.
//!
//! Every key on these paths is a candidate. The weights only decide what is tried first, which matters if runs are too long to try all.

use super::blocks;
use super::change::{Lever, Prior, Standing};
use crate::is_within;
use diagnosis::content::diagnosis::{Diagnosis, Incident};
use diagnosis::diagnose;
use itertools::{Itertools, chain, izip};
use measure::exhausted::SATURATED;
use record::bottleneck::{Bottleneck, Limit, Resource};
use record::mechanism::Mechanism;
use record::{RunRecord, edge};
use sorted::{Ordered, SortedMap, SortedSet};

/// Against the first root cause of an incident: the weight of what has made it worse, and of its trigger.
const SECONDARY_WEIGHT: f64 = 0.8;
/// The weight of what the chains of causes have, although the diagnosis does not name it.
const UNNAMED_WEIGHT: f64 = 0.5;
/// A place has this share of the weight of one that it calls, or that calls it.
const NEIGHBOUR_SHARE: f64 = 0.3;
/// Chains with a smaller share of the harm are no lead.
const MIN_SHARE: f64 = 0.05;
/// The least weight of an incident that misses an SLO, and the most of one that does not.
const MINOR_INCIDENT_WEIGHT: f64 = 0.25;
/// At one place, a key outside the blocks in which the requests were held up has this share of the weight.
const OTHER_BLOCK_SHARE: f64 = 0.3;

/// Where the requests of a run were harmed. Without any lead, all parts of a model count alike.
#[derive(Clone, Default, Debug)]
pub struct Leads {
    /// By a service or a queue.
    places: SortedMap<String, f64>,
    /// By such a place, and a block of the language there.
    blocks: SortedMap<(String, &'static str), f64>,
    /// By the path of a trigger, or of an endpoint that holds a resource.
    paths: SortedMap<String, f64>,
    /// By saturated service: its demand, as a multiple of what it serves.
    overloads: SortedMap<String, f64>,
    /// The kinds of failure that calls have had; `None` without a run.
    failures: Option<SortedSet<String>>,
}

impl Leads {
    pub(crate) fn of(record: &RunRecord) -> Self {
        Self::of_diagnosis(&diagnose(record), record)
    }

    pub(super) fn of_diagnosis(diagnosis: &Diagnosis, record: &RunRecord) -> Self {
        let edges = record.series.edges.values();
        let kinds = edges.flat_map(|edge| edge.failed.keys());
        let mut leads = Self {
            failures: Some(kinds.map(ToString::to_string).collect()),
            ..Self::default()
        };
        for incident in &diagnosis.incidents {
            leads.add_incident(incident, weight_of(incident, &diagnosis.incidents));
        }
        let tails = diagnosis.tails.iter();
        for tail in tails.filter(|tail| tail.objective.is_some()) {
            for part in &tail.parts {
                let share = (part.slow_ms - part.ordinary_ms) / tail.slow.mean_ms;
                leads.add_evidence(part.reason.mechanism, &part.reason.at, share);
            }
        }
        leads.add_failures(record);
        leads.add_saturation(record);
        leads.add_neighbours(record);
        leads
    }

    /// Names a mechanism at a service or a queue as a root cause.
    pub(crate) fn name(&mut self, mechanism: Mechanism, at: &str) {
        self.add(at, blocks::of(mechanism), 1.0);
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
        self.add(&bottleneck.service, [], SECONDARY_WEIGHT);
        self.name(
            mechanism,
            bottleneck.queue.as_ref().unwrap_or(&bottleneck.service),
        );
    }

    /// Lets a search go beyond its leads, where no run has shown the paths of the requests.
    pub(crate) fn add_all_parts(&mut self, model: &model::Model) {
        let services = model.services.iter().map(|service| &service.name);
        for name in services.chain(model.queues.iter().map(|queue| &queue.name)) {
            self.add(name, [], NEIGHBOUR_SHARE * NEIGHBOUR_SHARE);
        }
    }

    /// How soon a lever is tried, from 0 to 1.
    pub(super) fn relevance(&self, lever: &Lever) -> f64 {
        let nearness = self.nearness(lever);
        let elsewhere = OTHER_BLOCK_SHARE * self.weight_at(&lever.owner, &lever.places);
        let prior = match lever.standing() {
            Standing::Sound => lever.prior,
            _ => Prior::Remote,
        };
        prior.weight() * nearness.max(elsewhere)
    }

    /// Whether a lever acts in a block in which harmed requests were held up.
    pub(super) fn is_near(&self, lever: &Lever) -> bool {
        self.nearness(lever) > 0.0
    }

    fn nearness(&self, lever: &Lever) -> f64 {
        let own = self.blocks.iter().filter(|((place, block), _)| {
            *block == lever.id.block() && lever.places.contains(place)
        });
        own.map(|(_, weight)| *weight)
            .fold(self.of_paths(&lever.owner), f64::max)
    }

    /// That of the part of a model at a path, which acts at some places; 0 if it lies on no path of a harmed request.
    pub(super) fn weight_at(&self, owner: &str, places: &[String]) -> f64 {
        let weights = places.iter().map(|place| self.weight(place));
        weights.fold(self.of_paths(owner), f64::max)
    }

    /// That of a service or a queue.
    pub(super) fn weight(&self, place: &str) -> f64 {
        let without_leads = f64::from(self.places.is_empty());
        self.places.get(place).copied().unwrap_or(without_leads)
    }

    /// A service is not meant by the path of one of its endpoints.
    fn of_paths(&self, owner: &str) -> f64 {
        let own = self.paths.iter().filter(|(path, _)| {
            is_within(path, owner) && !is_within(path, &format!("{owner}.endpoints"))
        });
        own.map(|(_, weight)| *weight).fold(0.0, f64::max)
    }

    /// Whether calls may fail in this way.
    pub(super) fn may_fail(&self, kind: &str) -> bool {
        self.failures
            .as_ref()
            .is_none_or(|seen| seen.contains(kind))
    }

    /// By how much the demand at one of these services exceeds what it serves; at least 1.
    pub(super) fn overload(&self, places: &[String]) -> f64 {
        let known = places.iter().filter_map(|place| self.overloads.get(place));
        known.copied().fold(1.0, f64::max)
    }

    /// `at` is named as in chains of causes.
    fn add(&mut self, at: &str, blocks: impl IntoIterator<Item = &'static str>, weight: f64) {
        let place = edge::callee(at);
        raise(&mut self.places, place.to_owned(), weight);
        for block in blocks {
            raise(&mut self.blocks, (place.to_owned(), block), weight);
        }
    }

    fn add_evidence(&mut self, mechanism: Mechanism, at: &str, share: f64) {
        if share >= MIN_SHARE {
            let weight = UNNAMED_WEIGHT * share.min(1.0).sqrt();
            self.add(at, blocks::of(mechanism), weight);
        }
    }

    fn add_incident(&mut self, incident: &Incident, weight: f64) {
        for root in &incident.root_causes {
            let weight = weight * (root.share / incident.root_causes[0].share).min(1.0);
            self.add(&root.at, blocks::of(root.mechanism), weight);
            if let Some(behind) = &root.behind {
                let waiting = chain(blocks::of(behind.mechanism), blocks::of_waiting_callers());
                self.add(&behind.at, waiting, weight);
            }
            if let Some(holder) = &root.holder {
                let path = format!("services.{}", holder.replacen('.', ".endpoints.", 1));
                raise(&mut self.paths, path, weight);
            }
        }
        for worse in &incident.made_worse {
            let own = blocks::of(worse.mechanism);
            self.add(&worse.at, own, SECONDARY_WEIGHT * weight);
        }
        for place in &incident.route {
            self.add(place, blocks::of_senders(), UNNAMED_WEIGHT * weight);
        }
        let triggers = incident.triggers.iter();
        let triggers = triggers.filter(|trigger| trigger.confirmed != Some(false));
        for path in triggers.filter_map(|trigger| trigger.path.clone()) {
            raise(&mut self.paths, path, SECONDARY_WEIGHT * weight);
        }
    }

    /// Every link of the chains of failures, since an outage of many services has no root cause that stands out.
    fn add_failures(&mut self, record: &RunRecord) {
        let rows = &record.causes.counts;
        let total: f64 = rows.iter().map(|row| row.count as f64).sum();
        let mut shares = SortedMap::<_, f64>::new();
        for row in rows {
            let links = record.causes.chains[row.chain as usize].iter();
            let reasons = links.filter_map(|link| Some((link.mechanism()?, &*link.at)));
            for reason in reasons.ordered().dedup() {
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
            let ratios = Vec::from_iter(ratios.ordered_by(f64::total_cmp));
            if let Some(median) = ratios.get(ratios.len() / 2) {
                self.overloads.insert(name.clone(), *median);
                let weight = UNNAMED_WEIGHT * UNNAMED_WEIGHT;
                self.add(name, blocks::of(Mechanism::Workers), weight);
            }
        }
    }

    /// Adds the callers, callees and consumers of the services and queues found so far, with a lower weight.
    fn add_neighbours(&mut self, record: &RunRecord) {
        let calls = record.calls.keys();
        let calls = calls.map(|call| [edge::service(edge::caller(call)), edge::callee(call)]);
        let mut links = Vec::from_iter(calls);
        let queues = record.causes.settings.iter().flat_map(|all| &all.queues);
        for (name, queue) in queues {
            links.extend(queue.consumers.iter().map(|it| [name.as_str(), it]));
        }
        // Two rounds reach the second caller above a place, and the second callee below it.
        for _ in 0..2 {
            let known = self.places.clone();
            for (from, to) in links.iter().flat_map(|[a, b]| [(*a, *b), (*b, *a)]) {
                if let Some(weight) = known.get(from) {
                    raise(&mut self.places, to.to_owned(), NEIGHBOUR_SHARE * weight);
                }
            }
        }
    }
}

/// By its size among the incidents with the same symptom, and by whether it misses an SLO.
fn weight_of(incident: &Incident, all: &[Incident]) -> f64 {
    let alike = all.iter().filter(|other| other.symptom == incident.symptom);
    let most = alike.map(|other| other.affected).max().unwrap_or(0).max(1);
    let share = (incident.affected as f64 / most as f64).sqrt();
    if incident.misses_slo || !all.iter().any(|other| other.misses_slo) {
        share.max(MINOR_INCIDENT_WEIGHT)
    } else {
        share * MINOR_INCIDENT_WEIGHT
    }
}

fn raise<K: Ord>(weights: &mut SortedMap<K, f64>, key: K, weight: f64) {
    let known = weights.entry(key).or_default();
    *known = known.max(weight);
}
