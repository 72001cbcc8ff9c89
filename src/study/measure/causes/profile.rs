//! Sums up the samples of the profiler: by replication, over replications, and at the end with names.

use super::Links;
use crate::figures::ModelParts;
use crate::lost_work::{message_limit, request_limit, tail_limit};
use crate::observed::Pooled;
use crate::schedule::Schedule;
use clock::{Duration, Instant};
use cluster::{ChainId, Subject, World};
use model::{Model, QuantileLimits};
use record::ObjectiveRecord;
use record::profile::{Fate, Population, Profile, ProfileRow};
use sorted::{Order, SortedMap};
use stats::Histogram;
use std::cmp::Reverse;
use std::collections::BTreeMap;

/// So many replications are profiled. Further ones would add time, and hardly any precision.
pub const PROFILED_REPLICATIONS: u32 = 16;
/// Without a missed objective, the requests above this quantile are the slow ones.
const TAIL: f64 = 0.99;
/// The heaviest chains of a subject that are kept, which bounds the size of a record.
const MAX_CHAINS: usize = 200;

/// The profiles of workloads and queues. All sums are whole numbers, so the order of replications does not matter.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct PooledProfiles(BTreeMap<Subject, Sums>);

#[derive(Clone, PartialEq, Debug, Default)]
struct Sums {
    /// The number of all requests and the sum of their latencies; then the same for those above each limit.
    latencies: Vec<(u64, u128)>,
    weights: BTreeMap<Links, Weights>,
}

/// By the limits that a request has exceeded (`None`: it has failed) and by window: the samples and their weight.
type Weights = BTreeMap<(Option<u8>, u32), (u64, u128)>;

fn objectives(model: &Model, subject: Subject) -> QuantileLimits {
    match subject {
        Subject::Workload(number) => model.slo.of_workload(number as usize).latency.clone(),
        Subject::Queue(number) => {
            let own = (model.slo.queues.iter()).filter(|(queue, _)| *queue == number as usize);
            own.flat_map(|(_, limits)| limits.clone()).collect()
        }
    }
}

fn late_limit(model: &Model, subject: Subject) -> Duration {
    match subject {
        Subject::Workload(number) => request_limit(model, number as usize),
        Subject::Queue(number) => message_limit(model, number as usize),
    }
}

/// Whether a model has an objective that only a profile can explain.
pub fn needs_profile(model: &Model) -> bool {
    let mut workloads = (0..model.workloads.len() as u32).map(Subject::Workload);
    workloads.any(|workload| !objectives(model, workload).is_empty())
}

impl PooledProfiles {
    /// Of a replication that has ended at `end`, with the latencies in `measured`.
    pub fn of(
        world: &mut World,
        model: &Model,
        measured: &Pooled,
        schedule: &Schedule,
        end: Instant,
    ) -> Self {
        let (mut profiles, mut limits) = (Self::default(), BTreeMap::new());
        for (subject, latencies) in subjects(measured) {
            // A quantile is the middle of its bucket, and what is in that bucket is not above it.
            let tail = latencies
                .quantile(TAIL)
                .map(|tail| Duration::from_nanos(tail + tail / 1000));
            let own = objectives(model, subject)
                .into_iter()
                .map(|(_, limit)| limit);
            let own = Vec::from_iter(
                own.chain([tail.unwrap_or(Duration::MAX), late_limit(model, subject)]),
            );
            profiles.0.entry(subject).or_default().latencies = counted(latencies, &own);
            limits.insert(subject, own);
        }
        let sums = world.sum_profile(&limits, (schedule.warmup_end, end), schedule.window);
        let mut known: SortedMap<ChainId, Links> = SortedMap::new();
        for ((subject, chain), rows) in sums {
            let (Some(chains), Some(own)) = (world.chains(), profiles.0.get_mut(&subject)) else {
                continue;
            };
            let links = known
                .entry(chain)
                .or_insert_with(|| Vec::from_iter(chains.detailed_links(chain)));
            own.add(links, rows);
        }
        profiles
    }

    pub(crate) fn merge(&mut self, other: Self) {
        for (subject, theirs) in other.0 {
            let mine = self.0.entry(subject).or_default();
            mine.latencies.resize(theirs.latencies.len(), (0, 0));
            for (mine, theirs) in mine.latencies.iter_mut().zip(theirs.latencies) {
                *mine = (mine.0 + theirs.0, mine.1 + theirs.1);
            }
            for (links, rows) in theirs.weights {
                mine.add(&links, rows);
            }
        }
    }

    /// The latency in milliseconds above which the tail of each subject begins, over all replications.
    pub fn tails(times: &Pooled) -> BTreeMap<Subject, f64> {
        let tail = |latencies: &Histogram| latencies.quantile(TAIL).unwrap_or(0) as f64 / 1e6;
        subjects(times)
            .map(|(subject, latencies)| (subject, tail(latencies)))
            .collect()
    }

    /// By the names of their subjects. `slo` says which limit divides the slow from the ordinary.
    pub fn named(
        &self,
        parts: &ModelParts<'_>,
        tails: &BTreeMap<Subject, f64>,
        slo: &[ObjectiveRecord],
    ) -> BTreeMap<String, Profile> {
        let model = parts.model;
        let sampled = self.0.iter().filter(|(_, sums)| !sums.weights.is_empty());
        let named = sampled.map(|(&subject, sums)| {
            let (name, metric) = match subject {
                Subject::Workload(at) => (model.workloads[at as usize].name.clone(), "latency"),
                Subject::Queue(at) => (
                    format!("queues.{}", model.queues[at as usize].name),
                    "delay",
                ),
            };
            let own = objectives(model, subject);
            let missed = own
                .iter()
                .enumerate()
                .filter_map(|(position, (quantile, _))| {
                    let key = format!("{metric}.{}", quantile.name());
                    let objective = slo
                        .iter()
                        .find(|one| (&one.workload, &one.objective) == (&name, &key))?;
                    let excess = objective.value.filter(|_| !objective.met)? / objective.target;
                    // Lost messages can miss an SLO although none is slow.
                    (sums.latencies[1 + position].0 > 0).then_some((position, objective, excess))
                });
            let worst = missed.max_by(|a, b| a.2.total_cmp(&b.2));
            let late_ms = late_limit(model, subject).as_millis_f64();
            // The delay of a queue has its lost messages, which have no samples above its SLO.
            let has_default_limit = worst.is_none()
                && (matches!(subject, Subject::Workload(_)) || tail_limit(&own).is_none())
                && tails[&subject] > late_ms;
            let (position, limit_ms) = match worst {
                Some((position, objective, _)) => (position, objective.target),
                None if has_default_limit => (own.len() + 1, late_ms),
                None => (own.len(), tails[&subject]),
            };
            let profile = Profile {
                objective: worst.map(|(_, objective, _)| objective.objective.clone()),
                has_default_limit,
                limit_ms,
                ..sums.divided(position, parts)
            };
            (name, profile)
        });
        named.collect()
    }
}

fn subjects(times: &Pooled) -> impl Iterator<Item = (Subject, &Histogram)> {
    let workloads = (0..).map(Subject::Workload).zip(&times.latencies);
    workloads.chain((0..).map(Subject::Queue).zip(&times.stays))
}

fn counted(latencies: &Histogram, limits: &[Duration]) -> Vec<(u64, u128)> {
    let above = limits.iter().map(|limit| {
        let limit = limit.as_nanos();
        (latencies.count_above(limit), latencies.sum_above(limit))
    });
    std::iter::once((latencies.count(), latencies.sum()))
        .chain(above)
        .collect()
}

impl Sums {
    fn add(&mut self, links: &Links, rows: BTreeMap<(Option<u8>, u32), (u64, u128)>) {
        let Some(known) = self.weights.get_mut(links) else {
            self.weights.insert(links.clone(), rows);
            return;
        };
        for (key, (samples, weight)) in rows {
            let sum = known.entry(key).or_default();
            *sum = (sum.0 + samples, sum.1 + weight);
        }
    }

    /// The profile in which those above the limit with this position are slow.
    fn divided(&self, limit: usize, parts: &ModelParts<'_>) -> Profile {
        let population = |(count, sum): (u64, u128)| Population {
            count,
            mean_ms: sum as f64 / count.max(1) as f64 / 1e6,
            samples: 0,
        };
        let (all, above) = (self.latencies[0], self.latencies[1 + limit]);
        let (mut slow, mut ordinary) = (
            population(above),
            population((all.0 - above.0, all.1 - above.1)),
        );
        let mut heaviest = Vec::from_iter(&self.weights);
        heaviest.order_by_cached_key(|(_, rows)| {
            Reverse(rows.values().map(|(samples, _)| samples).sum::<u64>())
        });
        let (mut chains, mut weights) = (Vec::new(), BTreeMap::<_, f64>::new());
        for (links, rows) in heaviest {
            // All rarer ones share a last chain without links.
            if chains.len() <= MAX_CHAINS {
                let links = if chains.len() < MAX_CHAINS {
                    &links[..]
                } else {
                    &[]
                };
                chains.push(parts.chain(links));
            }
            for (&(exceeded, window), &(samples, weight)) in rows {
                let key = match exceeded {
                    None => (Fate::Failed, window),
                    Some(exceeded) if exceeded >> limit & 1 == 1 => (Fate::Slow, window),
                    Some(_) => (Fate::Ordinary, 0),
                };
                slow.samples += samples * u64::from(key.0 == Fate::Slow);
                ordinary.samples += samples * u64::from(key.0 == Fate::Ordinary);
                *weights.entry((key, chains.len() as u32 - 1)).or_default() += weight as f64;
            }
        }
        let rows = weights
            .into_iter()
            .map(|(((fate, window), chain), weight)| ProfileRow {
                fate,
                window,
                chain,
                weight,
            });
        Profile {
            objective: None,
            has_default_limit: false,
            limit_ms: 0.0,
            slow,
            ordinary,
            chains,
            rows: rows.collect(),
        }
    }
}
