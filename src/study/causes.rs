//! Why requests failed: counted during a replication, summed over replications, and named at the end.
//!
//! The same chain of causes has different numbers in different replications, so sums are taken by the links of
//! chains.

use crate::combine::Combined;
use crate::figures::deployment::changes;
use crate::record::{Cause, CauseCount, CauseKind, Causes, DueKind, DueTo, FaultSpan, UNANSWERED};
use crate::windows::window_at;
use clock::{Duration, Instant};
use cluster::{CauseCounts, ChainId, Chains, EdgeId, Link, Occurrences, RootCause};
use model::{FaultKind, Model};
use policy::Outcome;
use std::collections::BTreeMap;

/// The maximum number of chains in a record; all rarer ones are counted together.
const MOST_CHAINS: usize = 500;

/// What became of a request that did not get a full answer.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
enum RequestEnd {
    Ended(Outcome),
    /// It had waited for too long at the end of the run. It counts in the window in which it was issued.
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
pub(crate) struct CauseRecorder {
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

    /// Counts a request that was issued at a time and is not answered at the end. To be called after
    /// [`finish`](Self::finish).
    pub(crate) fn count_unanswered(
        &mut self,
        issued: Instant,
        window: Duration,
        edge: EdgeId,
        chain: ChainId,
    ) {
        let at = window_at(issued, window, self.windows as usize) as u32;
        let one = Occurrences::once(issued);
        self.ended
            .push((at, edge, RequestEnd::Unanswered, chain, one));
    }

    /// By links, which are the same in all replications.
    pub(crate) fn pooled(&self, chains: Option<&Chains>) -> PooledCauses {
        let mut pooled = PooledCauses::default();
        let Some(chains) = chains else {
            return pooled;
        };
        let mut known: BTreeMap<ChainId, Vec<Link>> = BTreeMap::new();
        for &(window, edge, end, chain, n) in &self.ended {
            let links = known
                .entry(chain)
                .or_insert_with(|| chains.links(chain).collect());
            let of = pooled.chains.entry(links.clone()).or_default();
            of.entry((window, edge, end))
                .or_insert(Occurrences::NEVER)
                .add(n);
        }
        pooled
    }
}

/// By window, workload and end.
type Counts = BTreeMap<(u32, EdgeId, RequestEnd), Occurrences>;

/// Counts by chain.
#[derive(Clone, PartialEq, Debug, Default)]
pub(crate) struct PooledCauses {
    chains: BTreeMap<Vec<Link>, Counts>,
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
    pub(crate) fn causes(&self) -> Causes {
        let pooled = &self.pooled.causes;
        let total = |counts: &Counts| -> u64 { counts.values().map(|n| n.count).sum() };
        let mut order: Vec<_> = pooled.chains.iter().collect();
        // The sort is stable: equal counts stay in the order of their links.
        order.sort_by_key(|(_, counts)| core::cmp::Reverse(total(counts)));
        let told_apart = order.len().min(MOST_CHAINS);
        let names = Names {
            model: self.parts.model,
            edges: self.parts.edges,
        };
        let mut chains: Vec<Vec<Cause>> = order[..told_apart]
            .iter()
            .map(|(links, _)| links.iter().map(|link| names.cause(*link)).collect())
            .collect();
        if told_apart < order.len() {
            chains.push(Vec::new());
        }
        let mut counts: BTreeMap<(u32, EdgeId, RequestEnd, u32), Occurrences> = BTreeMap::new();
        for (chain, (_, of)) in order.into_iter().enumerate() {
            let chain = chain.min(told_apart) as u32;
            for (&(window, edge, end), n) in of {
                let of = counts.entry((window, edge, end, chain));
                of.or_insert(Occurrences::NEVER).add(*n);
            }
        }
        let workload = |w: usize| self.parts.model.workloads[w].name.clone();
        let counts = counts
            .into_iter()
            .map(|((window, edge, end, chain), heard)| CauseCount {
                window,
                workload: workload(edge),
                outcome: end.name().to_owned(),
                chain,
                count: heard.count,
                first_s: heard.first.as_secs_f64(),
            });
        let (degraded, counts): (Vec<_>, Vec<_>) =
            counts.partition(|row| row.outcome == Outcome::Degraded.name());
        let ended = self.pooled.windows.workloads.iter().enumerate();
        let ended = ended.map(|(w, rows)| {
            let of = rows
                .iter()
                .map(|row| row.ended.iter().sum::<u64>() + row.unanswered);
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
        }
    }
}

impl Combined<'_> {
    /// The faults, deployments and pushes of the first replication, by the labels in the chains of causes.
    pub(crate) fn marks(&self) -> Vec<FaultSpan> {
        let names = Names {
            model: self.parts.model,
            edges: self.parts.edges,
        };
        let mut events = self.faults_and_deployments();
        let centre = self.parts.model.config.iter();
        let pushes = centre.flat_map(|centre| &centre.pushes);
        // A push of the first configuration only takes others back.
        let own = pushes
            .clone()
            .filter(|push| push.fault.is_none() && push.config != 0);
        for push in own {
            let Some(due) = names.due_to(0, RootCause::Config(push.config)) else {
                continue;
            };
            // A later push that restores the previous configuration ends the effect of this one.
            let mut later = pushes.clone().filter(|later| later.at > push.at);
            let taken_back = later.find(|later| later.config < push.config);
            let told = format!("config version {}", push.config);
            match events.iter_mut().find(|event| event.label == told) {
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

/// Replaces numbers by names.
struct Names<'a> {
    model: &'a Model,
    edges: &'a [String],
}

impl Names<'_> {
    fn cause(&self, link: Link) -> Cause {
        let edge = |what, edge: EdgeId| Cause {
            what,
            at: self.edges[edge].clone(),
            how: None,
            due_to: None,
        };
        let service = |what, service: u32, why| Cause {
            what,
            at: self.model.services[service as usize].name.clone(),
            how: None,
            due_to: self.due_to(service, why),
        };
        let because = |what, at: EdgeId, why| Cause {
            due_to: self.due_to(self.called(at), why),
            ..edge(what, at)
        };
        match link {
            Link::Failed { edge: at, outcome } => Cause {
                how: Some(outcome.name().to_owned()),
                ..edge(CauseKind::Failed, at)
            },
            Link::Waiting { edge: at } => edge(CauseKind::Waiting, at),
            Link::BackingOff { edge: at } => edge(CauseKind::BackingOff, at),
            Link::Refused { edge: at, layer } => Cause {
                how: Some(layer.to_owned()),
                ..edge(CauseKind::Refused, at)
            },
            Link::Limited { edge: at } => edge(CauseKind::Held, at),
            Link::Changed { service: at, why } => service(CauseKind::Changed, at, why),
            Link::Queued { service: at, why } => service(CauseKind::Queued, at, why),
            Link::QueueFull { service: at, why } => service(CauseKind::Full, at, why),
            Link::WaitedTooLong { service: at, why } => service(CauseKind::Overdue, at, why),
            Link::Connection { pool, refused } => Cause {
                what: match refused {
                    true => CauseKind::NoConnection,
                    false => CauseKind::Connection,
                },
                at: self.pool(pool as usize),
                how: None,
                due_to: None,
            },
            Link::Admission { service: at } => {
                service(CauseKind::Admission, at, RootCause::Nothing)
            }
            Link::Abandoned { service: at } => service(CauseKind::InVain, at, RootCause::Nothing),
            Link::CacheMiss { service: at } => service(CauseKind::Missed, at, RootCause::Nothing),
            Link::Computing { service: at, why } => service(CauseKind::Computing, at, why),
            Link::Sleeping { service: at, why } => service(CauseKind::Sleeping, at, why),
            Link::Failing { service: at, why } => service(CauseKind::Failing, at, why),
            Link::Conflict { service: at } => service(CauseKind::Conflict, at, RootCause::Nothing),
            Link::Down { service: at, why } => service(CauseKind::Down, at, why),
            Link::Paused { service: at, why } => service(CauseKind::Paused, at, why),
            Link::NoInstance { edge: at, why } => because(CauseKind::NoInstance, at, why),
            Link::Lost { edge: at, why } => because(CauseKind::Lost, at, why),
            Link::Travelling { edge: at, why } => because(CauseKind::Travelling, at, why),
            Link::Leaderless { service: at, why } => service(CauseKind::Leaderless, at, why),
            Link::Replicating { service: at, why } => service(CauseKind::Replicating, at, why),
            Link::Transaction {
                service: at,
                aborted,
                why,
            } => {
                let what = if aborted {
                    CauseKind::Aborted
                } else {
                    CauseKind::Transaction
                };
                service(what, at, why)
            }
            Link::Publishing { queue, full, why } => Cause {
                what: if full {
                    CauseKind::QueueFull
                } else {
                    CauseKind::Publishing
                },
                at: self.model.queues[queue as usize].name.clone(),
                how: None,
                due_to: self.due_to(0, why),
            },
            Link::Unknown => Cause {
                what: CauseKind::Unknown,
                at: String::new(),
                how: None,
                due_to: None,
            },
        }
    }

    /// `app.db`, as results name it.
    fn pool(&self, number: usize) -> String {
        let pool = self.model.pools().nth(number);
        let (service, pool) = pool.expect("the world counts the pools of the model");
        format!("{}.{}", self.model.services[service].name, pool.name)
    }

    /// The service that an edge calls.
    fn called(&self, edge: EdgeId) -> u32 {
        let target = self.edges[edge].split_once("->").map_or("", |(_, to)| to);
        let name = target.rsplit_once('.').map_or(target, |(name, _)| name);
        let services = &self.model.services;
        let found = services.iter().position(|service| service.name == name);
        found.expect("an edge leads to a service of the model") as u32
    }

    /// `service` is the one that runs the version, if it is due to a version.
    fn due_to(&self, service: u32, why: RootCause) -> Option<DueTo> {
        let fault = |number: usize| DueTo {
            kind: DueKind::Fault,
            label: self.model.faults[number].kind.label(self.model),
        };
        match why {
            RootCause::Nothing => None,
            RootCause::Fault(number) => Some(fault(number as usize)),
            RootCause::Quota => Some(DueTo {
                kind: DueKind::Quota,
                label: format!(
                    "CPU quota of {}",
                    self.model.services[service as usize].name
                ),
            }),
            RootCause::Cold => Some(DueTo {
                kind: DueKind::ColdCode,
                label: format!(
                    "cold code of {}",
                    self.model.services[service as usize].name
                ),
            }),
            RootCause::Unhealthy => Some(DueTo {
                kind: DueKind::Liveness,
                label: format!(
                    "liveness probe of {}",
                    self.model.services[service as usize].name
                ),
            }),
            RootCause::Version(version) => Some(DueTo {
                kind: DueKind::Deployment,
                label: format!(
                    "{} version {version}",
                    self.model.services[service as usize].name
                ),
            }),
            RootCause::Deployment(number) => Some(DueTo {
                kind: DueKind::Deployment,
                label: changes(self.model).swap_remove(number as usize).label(),
            }),
            RootCause::Config(config) => {
                let pushes = self.model.config.iter().flat_map(|centre| &centre.pushes);
                let push = pushes.into_iter().find(|push| push.config == config)?;
                Some(match push.fault {
                    Some(number) => fault(number),
                    None => DueTo {
                        kind: DueKind::Config,
                        label: format!("config {}", push.label),
                    },
                })
            }
        }
    }
}
