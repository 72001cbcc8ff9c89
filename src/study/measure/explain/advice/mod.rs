//! What to change against the failures of a root: keys of the model, each with a few words.
//!
//! A fault cannot be changed in a real system, so advice is about what let it reach the users. It follows from the links
//! of the root's most frequent chains; nothing is simulated.

mod calls;
mod lifecycle;
mod services;

use super::nodes;
use super::record::{Advice, Root, RootKind};
use super::view::View;
use super::{backlog, roots};
use crate::record::{Cause, CauseCount, CauseKind, DueKind, Feature, RunRecord, edge};
use std::cmp::Reverse;
use std::collections::BTreeMap;

pub(super) use services::{capacity, spread, startup, startup_call};

/// The most pieces of advice for a root.
const MAX_ADVICE: usize = 4;
/// Beside the most frequent chain, those with this share of the failures get advice.
const MIN_SHARE: f64 = 0.2;

pub(super) fn change(key: impl Into<String>, words: impl Into<String>) -> Advice {
    Advice {
        key: key.into(),
        words: words.into(),
    }
}

/// Advice at a key of a service.
fn at(service: &str, key: &str, words: impl Into<String>) -> Advice {
    change(format!("services.{service}.{key}"), words)
}

/// The advice for a root with these failures.
pub(super) fn against<'a>(
    record: &RunRecord,
    root: &Root,
    rows: impl Iterator<Item = &'a CauseCount>,
) -> Vec<Advice> {
    // The finding about them has the advice.
    if record.causes.settings.is_none() || root.label.starts_with(super::findings::ENDLESS) {
        return Vec::new();
    }
    let mut chains: BTreeMap<(u32, &str, &str), Vec<&CauseCount>> = BTreeMap::new();
    for row in rows {
        chains
            .entry((row.chain, &row.workload, &row.outcome))
            .or_default()
            .push(row);
    }
    let failed = |rows: &[&CauseCount]| rows.iter().map(|row| row.count).sum::<u64>();
    let mut chains = Vec::from_iter(chains.into_values());
    chains.sort_by_cached_key(|rows| Reverse(failed(rows)));
    let mut all: Vec<Advice> = Vec::new();
    for rows in &chains {
        if !all.is_empty() && (failed(rows) as f64) < MIN_SHARE * root.failed as f64 {
            break;
        }
        let chain = Chain {
            view: View::of_rows(record, rows),
            links: &record.causes.chains[rows[0].chain as usize],
            workload: &rows[0].workload,
            outcome: &rows[0].outcome,
            root,
        };
        for advice in chain.advice() {
            if all.iter().all(|known| known.key != advice.key) {
                all.push(advice);
            }
        }
    }
    all.truncate(MAX_ADVICE);
    all
}

/// A way in which requests of a workload failed, seen in its worst window.
struct Chain<'a> {
    view: View<'a>,
    links: &'a [Cause],
    workload: &'a str,
    outcome: &'a str,
    root: &'a Root,
}

impl<'a> Chain<'a> {
    fn advice(&self) -> Vec<Advice> {
        let Some(last) = self.links.last() else {
            return Vec::new();
        };
        if let Some(link) = roots::deadlock(&self.view, self.links) {
            return self.of_deadlock(link);
        }
        let due = roots::deepest_due(self.links);
        let starving = nodes::starving(&self.view, self.links);
        let direct = match (due, roots::shortage(&self.view, self.links)) {
            (Some((link, due)), _) => self.of_event(link, due.kind, &due.label),
            _ if let Some(node) = starving => nodes::more_cores(node),
            (None, Some(link)) => self.of_shortage(link),
            (None, None) => self.of_link(last),
        };
        let memory = self
            .find(CauseKind::OutOfMemory)
            .map(|link| self.of_memory(link));
        let changes = self
            .of_change()
            .into_iter()
            .chain(memory.into_iter().flatten());
        let mut all = Vec::from_iter(changes.chain(direct));
        // What turns requests away comes first, unless they would fail anyway.
        let is_active = due.is_some_and(|(_, due)| !roots::is_over(&self.view, &due.label));
        let first = if is_active { all.len() } else { 0 };
        let guards = self.links.iter().filter_map(|link| self.of_guard(link));
        all.splice(first..first, guards);
        all.extend(self.of_feedback());
        if self.is_amplified(last) {
            all.splice(0..0, self.fewer_retries());
        }
        if all.is_empty() {
            all.extend(self.edges().next().and_then(|call| self.fallback(call)));
        }
        all
    }

    /// Against requests that hold all workers or connections, and wait for another one.
    fn of_deadlock(&self, link: &Cause) -> Vec<Advice> {
        if let Some((service, pool)) = link.at.split_once('.').filter(|_| link.what.is_at_pool()) {
            let words = format!(
                "do not `hold` a connection of {pool} within another: use one, or a second pool"
            );
            let max_wait = format!("pools.{pool}.max_wait");
            return vec![
                at(service, "endpoints", words),
                at(service, &max_wait, "set it, so that the requests give up"),
            ];
        }
        let words =
            "with `async`, a request holds no worker while it waits for a call that leads back";
        let own = self.edges().rfind(|call| edge::caller(call) == link.at);
        let why = "so that the requests give up their workers";
        let timeout = own.and_then(|call| calls::add(&self.view, call, "a `timeout`", why));
        [at(&link.at, "threading", words)]
            .into_iter()
            .chain(timeout)
            .collect()
    }

    fn find(&self, what: CauseKind) -> Option<&'a Cause> {
        self.links.iter().rfind(|link| link.what == what)
    }

    /// The calls on the way, from the workload's down.
    fn edges(&self) -> impl DoubleEndedIterator<Item = &'a str> {
        let places = self.links.iter().map(|link| link.at.as_str());
        let own = self.view.edge_of(self.workload);
        own.into_iter().chain(places.filter(|at| at.contains("->")))
    }

    /// The key of the endpoint at which a link is, or of all endpoints of its service.
    fn endpoint(&self, link: &Cause) -> String {
        let service = edge::callee(&link.at);
        let call = self.edges().rfind(|edge| edge::callee(edge) == service);
        let name = call.map_or("", |call| &edge::target(call)[service.len()..]);
        format!("services.{service}.endpoints{name}")
    }

    /// A deployment or a push that makes things worse has to be taken back.
    fn of_change(&self) -> Option<Advice> {
        let key = self.root.key.as_ref()?;
        let (link, _) = roots::deepest_due(self.links)?;
        let is_missing = matches!(link.what, CauseKind::Down | CauseKind::NoInstance);
        match self.root.kind {
            RootKind::Config if key.starts_with("faults") => Some(change(
                format!("{key}.config.set"),
                "correct the values that it pushes",
            )),
            RootKind::Config => Some(change(
                key,
                "correct its `set`, or add a `rollback` that takes it back",
            )),
            RootKind::Deployment if !is_missing && !link.what.is_at_queue() => Some(change(
                format!("{key}.rollback"),
                "roll back automatically and sooner; a `canary` as `strategy` reaches fewer users",
            )),
            _ => None,
        }
    }

    /// Against an event that acts at this link.
    fn of_event(&self, link: &'a Cause, kind: DueKind, label: &str) -> Vec<Advice> {
        use CauseKind as C;
        let (view, service) = (&self.view, edge::callee(&link.at));
        let is_missing = matches!(link.what, C::Down | C::NoInstance) || link.what.is_at_queue();
        match (kind, &self.root.key) {
            (DueKind::Quota, _) => vec![at(service, "cores", "raise the CPU limit")],
            (DueKind::NoRoom, _) => nodes::more_room(service),
            (DueKind::ColdCode, _) => services::warm_up(view, service),
            (DueKind::Memory, _) => self.of_memory(link),
            (DueKind::Liveness, _) => {
                let words = "raise its `timeout` or `failures`, so that an instance that is only busy is not restarted";
                vec![at(service, "liveness", words)]
            }
            _ if is_missing && view.cannot_start(service) => startup(view, service),
            (DueKind::Deployment, Some(key)) if is_missing => {
                let words = "replace fewer instances at once, or start the new ones first";
                let strategy = change(format!("{key}.strategy"), words);
                let words =
                    "raise it, so that instances serve until callers know that they are stopping";
                let pre_stop = at(service, "shutdown.pre_stop", words);
                let has_others = view
                    .of(service, |it| &it.instances_up)
                    .is_none_or(|up| up >= 0.5);
                let is_unaware = link.what == C::Down && has_others;
                is_unaware
                    .then_some(pre_stop)
                    .into_iter()
                    .chain([strategy])
                    .collect()
            }
            _ if is_missing => {
                let is_late = roots::is_over(view, label) && view.instances_up(service).is_some();
                let words = "shorten it: instances are still starting after the fault has ended";
                let late = is_late.then(|| at(service, "startup", words));
                late.into_iter().chain(self.of_link(link)).collect()
            }
            _ if self.root.kind != RootKind::Fault => Vec::new(),
            _ => {
                let short = roots::shortage(view, self.links).map(|link| self.of_shortage(link));
                short
                    .into_iter()
                    .flatten()
                    .chain(self.of_link(link))
                    .collect()
            }
        }
    }

    /// Against the lack of workers, cores, connections or places in a limit.
    fn of_shortage(&self, link: &Cause) -> Vec<Advice> {
        let (view, service) = (&self.view, link.at.as_str());
        if link.what.is_at_pool() {
            let (service, pool) = service.rsplit_once('.').unwrap_or_default();
            let words = "raise it, or `hold` a connection for fewer steps";
            return vec![at(service, &format!("pools.{pool}.size"), words)];
        }
        if roots::is_queue_short(view, link) {
            let words = "raise it: the workers have time for the requests that it refuses";
            return vec![at(service, "queue.capacity", words)];
        }
        let is_limited = link.what == CauseKind::Admission && self.root.kind == RootKind::Limit;
        if is_limited || matches!(link.what, CauseKind::Refused | CauseKind::Held) {
            return Vec::new();
        }
        let cache = self.find(CauseKind::Missed).map(|link| {
            let words =
                "let its `cache` hit more often (`capacity`, `ttl`), or `coalesce` the misses";
            change(self.endpoint(link), words)
        });
        let computes = |last: &Cause| last.what == CauseKind::Computing && last.at == service;
        let is_waiting = link.what.is_at_queue()
            && self
                .links
                .last()
                .is_some_and(|last| last != link && !computes(last));
        let words = "raise it, or use `threading: async`: the workers wait instead of computing";
        let workers = is_waiting.then(|| at(service, "workers", words));
        let all = cache.into_iter().chain(workers);
        all.chain(capacity(view, service)).collect()
    }

    /// Against what happens at a link, whatever made it happen.
    fn of_link(&self, link: &'a Cause) -> Vec<Advice> {
        use CauseKind as C;
        let (view, service) = (&self.view, edge::callee(&link.at));
        let here = |words| Some(change(self.endpoint(link), words));
        let is_own = link.due_to.is_none();
        let pieces = match link.what {
            what if what.is_at_queue() => return capacity(view, service),
            C::ReadOnly => return lifecycle::old_primary(view, service),
            C::AwaitingInstance => return lifecycle::from_zero(view, service),
            C::Down | C::Paused if view.has(service, Feature::Standby) => {
                return lifecycle::failover(service)
                    .into_iter()
                    .chain(self.tolerate(link))
                    .collect();
            }
            C::Down | C::NoInstance if services::lacks_majority(view, service) => {
                return services::leadership(view, link);
            }
            C::Down | C::NoInstance => [services::replacement(view, link), self.tolerate(link)],
            C::Paused => [services::avoidance(view, service), self.tolerate(link)],
            C::Computing | C::Sleeping | C::Waiting | C::Missed => [
                self.longer_timeout(),
                here("do less work here")
                    .filter(|_| is_own)
                    .or_else(|| self.do_without()),
            ],
            C::Failing | C::Failed => [
                here("lower the share of its `fail` step").filter(|_| is_own),
                self.tolerate(link),
            ],
            C::Lost => [
                is_own.then(|| change("network", "lower the `loss`")),
                self.tolerate(link),
            ],
            C::Travelling => [
                is_own.then(|| change("network", "lower the `latency`")),
                self.longer_timeout(),
            ],
            C::Leaderless | C::Replicating => return services::leadership(view, link),
            C::Conflict => [
                self.retry(link),
                here(
                    "do less between the `read` and the `write`, or spread the requests over more `keys`",
                ),
            ],
            C::Transaction | C::Aborted => [
                here(
                    "its `transaction` needs all participants within `prepare_timeout`: raise that, or use fewer",
                ),
                self.tolerate(link),
            ],
            C::Publishing | C::QueueFull => {
                let (key, words) = if is_own {
                    (
                        "capacity",
                        "raise it, if the queue only has to absorb a peak",
                    )
                } else {
                    (
                        "producer",
                        "raise its `retries` or `timeout` to outlast the fault of the broker",
                    )
                };
                let own = change(format!("queues.{}.{key}", link.at), words);
                let behind = backlog::finding(view.record, &link.at).filter(|_| is_own);
                return behind
                    .into_iter()
                    .flat_map(|it| it.advice)
                    .chain([own])
                    .collect();
            }
            _ => [None, None],
        };
        pieces.into_iter().flatten().collect()
    }

    /// Against something on the way that turns requests away, or locks them out.
    fn of_guard(&self, link: &Cause) -> Option<Advice> {
        let service = edge::callee(&link.at);
        match link.what {
            CauseKind::Ejected => Some(at(
                service,
                "outlier_ejection",
                "lower `max_ejection` or set a `panic_threshold`, so that some instances stay; or shorten \
                 `base_ejection_time`",
            )),
            CauseKind::Locked => {
                let is_transaction =
                    |it: &&Cause| matches!(it.what, CauseKind::Transaction | CauseKind::Aborted);
                let words = "spread its `transaction` over more `keys`, or shorten the work for which they stay locked";
                Some(change(
                    self.endpoint(self.links.iter().rfind(is_transaction)?),
                    words,
                ))
            }
            CauseKind::Admission if !self.view.is_busy(service) => Some(at(
                service,
                "admission",
                "raise the limit: the service has workers to spare",
            )),
            CauseKind::Paced => Some(at(
                service,
                "admission",
                "raise the rate, or lower `max_wait`, so that a request is rejected before its caller gives up",
            )),
            CauseKind::Refused | CauseKind::Held => self.of_layer(link),
            _ => None,
        }
    }

    /// Against what keeps an overload alive: work for callers that have given up, and retries.
    fn of_feedback(&self) -> impl Iterator<Item = Advice> {
        let wasted = self.find(CauseKind::InVain);
        let wasted = wasted.filter(|link| !self.view.has(&link.at, Feature::DropsAbandoned));
        let words = "`cancel` or `drop_queued` saves the work for callers that have given up";
        let is_overloaded = self.links.iter().any(|link| link.what.is_at_queue())
            || self
                .links
                .last()
                .is_some_and(|last| self.view.is_busy(&last.at));
        let retries = self.fewer_retries().filter(|_| is_overloaded);
        retries
            .into_iter()
            .chain(wasted.map(|link| at(&link.at, "abandoned", words)))
    }
}
