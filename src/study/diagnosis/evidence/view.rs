//! The state of services and calls in some windows of a run.

use super::events::{Event, EventKind, leaderless, window_at};
use crate::figure::{Figure, Gauge};
use crate::settings::written::named_limits;
use itertools::Itertools;
use measure::exhausted::SATURATED;
use measure::figures::busiest::stands_out;
use record::columns::{Column, Scope};
use record::limits::Limit;
use record::profile::{Fate, ProfileRow};
use record::settings::utilized_resource;
use record::{
    CallSettings, Cause, FaultSpan, Feature, NodeKind, RunRecord, ServiceSeries, ServiceSettings,
    Topology, edge,
};
use sorted::{Ordered, SortedMap, SortedSet};
use std::ops::Range;

/// A burst goes on across so many windows without failures, as sparse traffic leaves some by chance. The number is a choice.
pub(crate) const MAX_QUIET_WINDOWS: usize = 3;
/// An instance that is out of workers for a smaller share of the time is not overloaded.
const MIN_EXHAUSTED_SHARE: f64 = 0.01;
/// An instance stands out, too, if it has this share of all waiting requests.
const MIN_SHARE_OF_QUEUE: f64 = 0.8;
/// Starts that take more attempts of a call are stuck.
const MAX_ATTEMPTS_OF_A_START: f64 = 3.0;
/// If fewer calls succeed, another instance would hardly have served a retry.
const MIN_SHARE_SERVED: f64 = 0.25;
/// A member that is back deposes a leader with its first messages, which take at most a round of heartbeats.
const MAX_TIME_TO_DEPOSE_S: f64 = 2.0;
/// The load of a surge is still felt for so many windows after its end.
const WINDOWS_AFTER_SURGE: usize = 3;
/// A spike has so many times the median number of requests, and exceeds it by so many standard deviations.
const SPIKE: (f64, f64) = (1.5, 5.0);

/// The mean of the values in these windows; `None` if there are none.
pub(crate) fn mean(values: &[f64], windows: Range<usize>) -> Option<f64> {
    let values = values.get(windows.start..windows.end.min(values.len()))?;
    (!values.is_empty()).then(|| values.iter().sum::<f64>() / values.len() as f64)
}

/// A record, and the windows of it that are looked at.
#[derive(Clone)]
pub struct View<'a> {
    pub record: &'a RunRecord,
    pub windows: Range<usize>,
}

impl<'a> View<'a> {
    pub(crate) fn at(record: &'a RunRecord, window: usize) -> Self {
        let windows = window..window + 1;
        Self { record, windows }
    }

    pub(crate) fn whole(record: &'a RunRecord) -> Self {
        let windows = 0..record.causes.windows();
        Self { record, windows }
    }

    /// The time of a sample. Ordinary requests have none, so nothing is saturated for them.
    pub(crate) fn of_row(record: &'a RunRecord, row: &ProfileRow) -> Self {
        let start = row.window as usize;
        let windows = start..start + usize::from(row.fate != Fate::Ordinary);
        Self { record, windows }
    }

    /// The time before the trouble of these windows began to build up: the first half of it, and before any event.
    pub fn before(&self) -> Self {
        let starts = self
            .record
            .causes
            .events
            .iter()
            .map(|span| (span.from_s / self.record.series.window_s) as usize);
        let first_event = starts
            .filter(|start| *start > 0)
            .min()
            .unwrap_or(usize::MAX);
        // In the warm-up, caches fill. It is used only if nothing else comes before the trouble.
        let series = &self.record.series;
        let warm = (series.warmup_s / series.window_s).ceil() as usize;
        let from = if warm + 1 < first_event.min(self.windows.start) {
            warm
        } else {
            0
        };
        Self {
            record: self.record,
            windows: from..from.midpoint(self.windows.start).min(first_event),
        }
    }

    /// The last tenth of the run.
    pub(crate) fn at_end(record: &'a RunRecord) -> Self {
        let all = record.causes.windows();
        let windows = all - all.div_ceil(10)..all;
        Self { record, windows }
    }

    pub(crate) fn start_s(&self) -> f64 {
        self.windows.start as f64 * self.record.series.window_s
    }

    pub(crate) fn end_s(&self) -> f64 {
        self.windows.end as f64 * self.record.series.window_s
    }

    /// Whether an event has ended before these windows, and does not return in them.
    pub(crate) fn is_over(&self, event: Event<'_>) -> bool {
        // The times of an event that recurs are only known for the first replication.
        let is_known = self.record.replications == 1 || !event.recurs(self.record);
        is_known && event.span.is_some_and(|span| span.to_s <= self.start_s())
    }

    /// The event of a link, as it is at the end of these windows.
    pub(crate) fn event<'l>(&self, link: &'l Cause) -> Option<Event<'l>>
    where
        'a: 'l,
    {
        Event::of_link(self.record, link, self.end_s().next_down())
    }

    /// A surge whose requests reach a place.
    pub(crate) fn surge_at(&self, place: &str) -> Option<Event<'a>> {
        let (record, length) = (self.record, self.record.series.window_s);
        let mut surges = record.causes.events.iter().filter(|span| {
            span.from_s < self.start_s() + length
                && self.start_s() < span.to_s + WINDOWS_AFTER_SURGE as f64 * length
        });
        let reaches = |workload: &String| {
            record.queues.contains_key(place) || self.loads(workload, edge::callee(place))
        };
        let surge = surges.find(|span| Event::surging(record, span).is_some_and(reaches))?;
        Some(Event::of_span(record, surge))
    }

    /// The mean of a gauge in these windows.
    pub(crate) fn figure(&self, gauge: &Gauge) -> Option<Figure> {
        Figure::measure(self.record, gauge, &self.windows)
    }

    /// A workload that reaches a service and has just sent far more than it usually does.
    pub(crate) fn spike(&self, service: &str) -> Option<&'a str> {
        let series = &self.record.series;
        let (workload, _) = series.workloads.iter().find(|(workload, own)| {
            let counts = own.issued.iter().map(|rate| rate * series.window_s);
            let median = counts
                .clone()
                .ordered_by(f64::total_cmp)
                .nth(own.issued.len() / 2)
                .unwrap_or(0.0);
            let is_high = |count: f64| {
                count > (SPIKE.0 * median).max(median + SPIKE.1 * (median + 1.0).sqrt())
            };
            let mut recent = (counts.clone().take(self.windows.end))
                .skip(self.windows.start.saturating_sub(WINDOWS_AFTER_SURGE));
            // A load that stays high to the end of the run is a step.
            let mut later = counts.skip(self.windows.start);
            recent.any(is_high) && !later.all(is_high) && self.loads(workload, service)
        })?;
        Some(workload)
    }

    pub(crate) fn mean(&self, values: &[f64]) -> Option<f64> {
        mean(values, self.windows.clone())
    }

    /// The mean of a series of a service.
    pub(crate) fn of(&self, service: &str, series: fn(&ServiceSeries) -> &[f64]) -> Option<f64> {
        self.mean(series(self.record.series.services.get(service)?))
    }

    /// Whether the instances of a service that are up have little or no time left.
    pub(crate) fn is_saturated(&self, service: &str) -> bool {
        self.of(service, ServiceSeries::utilization_of_up) >= Some(SATURATED)
    }

    /// Whether a service is saturated, or requests hold nearly all of its workers while they wait.
    pub(crate) fn has_no_free_workers(&self, service: &str) -> bool {
        let in_use = self.figure(&Gauge::new(Scope::Service, service, Column::InUse));
        self.is_saturated(service) || in_use.is_some_and(|share| share.value() >= SATURATED)
    }

    /// Whether, in the whole run, one instance of a service ran out of workers or cores, and had clearly more to do than the others.
    pub(crate) fn has_hot_instance(&self, service: &str) -> bool {
        let figure = |key| {
            self.record
                .services
                .get(service)
                .and_then(|it| it.mean(key))
        };
        let [time, own, all, own_queue, queue] = [
            "busiest_instance.exhausted",
            "busiest_instance.utilization",
            "utilization_up",
            "busiest_instance.queue_length",
            "queue_length.mean",
        ]
        .map(|key| figure(key).unwrap_or(0.0));
        // One that an autoscaler has added may only have been there while all were busy.
        let of_all = ["exhausted.workers", "exhausted.cores"]
            .into_iter()
            .filter_map(figure);
        let is_like_all = figure("instances.mean").is_some() && of_all.sum::<f64>() >= time;
        time >= MIN_EXHAUSTED_SHARE
            && !is_like_all
            && (stands_out(own, all) || own_queue >= (MIN_SHARE_OF_QUEUE * queue).max(1.0))
    }

    /// Whether self-preservation keeps dead instances of a service in its registry. That is so if one crash is enough for it, and
    /// these windows last longer than a lease, and than callers needed for any crash that they did notice.
    pub(crate) fn is_kept_in_registry(&self, service: &str) -> bool {
        let registry = self.record.discovery.get(service);
        let noticed_ms = registry.and_then(|registry| registry.maximum("down_detected_ms.max"));
        let mut keys = ["lease.expiry", "discovery.lease_expiration_duration"].into_iter();
        // Eureka counts the expiry twice.
        let lease_ms = keys.find_map(|key| Some(2.0 * self.amount(key, service)?));
        let length_ms = Some(1e3 * (self.end_s() - self.start_s()));
        self.has(service, Feature::SelfPreservation)
            && length_ms > noticed_ms
            && length_ms > lease_ms
    }

    /// The call of the start-up steps of a service that failed most often, or else hangs most often.
    pub(crate) fn startup_call(&self, service: &str) -> Option<&'a str> {
        let calls = self.record.calls.iter().filter(|(call, _)| {
            edge::caller(call) == service && self.call(call).is_some_and(|it| it.is_at_startup)
        });
        let worst = calls.max_by_key(|(_, it)| (it.failed(), it.count("in_flight")));
        worst.map(|(call, _)| call.as_str())
    }

    /// The first node of a service that has little or no time left.
    pub(crate) fn saturated_node(&self, service: &str) -> Option<&'a str> {
        let mut nodes = self.record.series.nodes.iter();
        let (name, _) = nodes.find(|(_, node)| {
            node.services.contains_key(service) && self.mean(&node.utilization) >= Some(SATURATED)
        })?;
        Some(name)
    }

    /// An estimate of the utilization that a service would need to serve all that arrives.
    pub(crate) fn offered_load(&self, service: &str) -> Option<f64> {
        let served = self
            .of(service, |series| &series.completed)
            .filter(|rate| *rate > 0.0)?;
        let arrivals = self.of(service, |series| &series.arrivals)?;
        Some(self.of(service, ServiceSeries::utilization_of_up)? * arrivals / served)
    }

    /// The number of endpoints of a service that are called.
    pub(crate) fn endpoints_in_use(&self, service: &str) -> usize {
        let edges = self
            .record
            .series
            .edges
            .keys()
            .filter(|name| edge::callee(name) == service);
        edges
            .map(|name| edge::target(name))
            .ordered()
            .dedup()
            .count()
    }

    /// The times without a leader that lie in these windows, or just before.
    pub(crate) fn lost_leader(&self, service: &str) -> impl Iterator<Item = &'a FaultSpan> {
        let from_s = self.start_s() - MAX_QUIET_WINDOWS as f64 * self.record.series.window_s;
        leaderless(self.record, service).filter(move |span| {
            span.from_s > 0.0 && span.from_s < self.end_s() && span.to_s > from_s
        })
    }

    /// The fault from which a member of a group had just returned when the group last lost its leader.
    pub(crate) fn deposed_after(&self, service: &str) -> Option<Event<'a>> {
        let lost_s = self.lost_leader(service).last()?.from_s;
        let begun = (self.record.causes.events.iter()).filter(|span| span.from_s <= lost_s);
        let span = begun.max_by(|a, b| a.to_s.min(lost_s).total_cmp(&b.to_s.min(lost_s)))?;
        let event = Event::of_span(self.record, span);
        let has_returned =
            span.to_s <= lost_s && lost_s <= self.back_s(service, span.to_s) + MAX_TIME_TO_DEPOSE_S;
        (has_returned && event.kind == EventKind::Fault && !self.has(service, Feature::Standby))
            .then_some(event)
    }

    /// When the instances of a service are back that are down until a time: after their start-up, if they need one.
    fn back_s(&self, service: &str, down_until_s: f64) -> f64 {
        let series = self.record.series.services.get(service);
        let up = series.map_or(&[][..], |series| &series.instances_up);
        let first = window_at(self.record, down_until_s);
        let most = up.iter().copied().fold(0.0, f64::max);
        let starting = up.iter().skip(first).take_while(|up| **up < most).count();
        down_until_s.max((first + starting) as f64 * self.record.series.window_s)
    }

    /// The instances of a service that are up, and all that it should have; `None` if all are up.
    pub(crate) fn instances_up(&self, service: &str) -> Option<(f64, f64)> {
        // A mean could be a number that the service never had.
        let median = |values: &[f64]| {
            let own = values
                .iter()
                .take(self.windows.end)
                .skip(self.windows.start)
                .copied();
            own.ordered_by(f64::total_cmp)
                .nth(self.windows.len().saturating_sub(1) / 2)
        };
        let series = self.record.series.services.get(service)?;
        let (up, wanted) = (median(&series.instances_up)?, median(&series.instances));
        let all = wanted.or_else(|| Some(self.service(service)?.instances.into()))?;
        (up + 0.5 <= all).then_some((up, all))
    }

    /// Whether instances of a service are starting, and since there last were none, starts have failed or keep retrying a call.
    pub(crate) fn cannot_start(&self, service: &str) -> bool {
        let Some(series) = self.record.series.services.get(service) else {
            return false;
        };
        let end = self.windows.end.min(series.starting.len());
        let since = series.starting[..end]
            .iter()
            .rposition(|count| *count == 0.0);
        let spell = since.map_or(0, |window| window + 1)..end;
        let is_retried = || {
            let call = self.record.series.edges.get(self.startup_call(service)?)?;
            Some(
                mean(&call.attempts, spell.clone())?
                    > MAX_ATTEMPTS_OF_A_START * mean(&call.calls, spell.clone())?,
            )
        };
        !spell.is_empty()
            && (mean(&series.failed_starts, spell.clone()) > Some(0.0)
                || is_retried() == Some(true))
    }

    /// The number of attempts per call at an edge.
    pub(crate) fn attempts(&self, edge: &str) -> Option<f64> {
        let series = self.record.series.edges.get(edge)?;
        let calls = self.mean(&series.calls).filter(|calls| *calls > 0.0)?;
        Some(self.mean(&self.record.series.attempts_of_calls(edge))? / calls)
    }

    /// Whether many calls at an edge succeed, but most retries belong to calls that fail.
    pub(crate) fn retries_in_vain(&self, call: &str) -> bool {
        let all = &self.record.series;
        let (Some(series), Some(&most)) = (all.edges.get(call), all.max_attempts.get(call)) else {
            return false;
        };
        let failed: f64 = series
            .failed
            .values()
            .filter_map(|rates| self.mean(rates))
            .sum();
        let [calls, attempts, succeeded] = [&series.calls, &series.attempts, &series.succeeded]
            .map(|rates| self.mean(rates).unwrap_or(0.0));
        let retries = attempts - calls;
        succeeded >= MIN_SHARE_SERVED * calls
            && retries > 0.0
            && 2.0 * failed * f64::from(most - 1) > retries
    }

    /// Whether an autoscaler has removed instances before the end of these windows.
    pub(crate) fn has_scaled_down(&self, service: &str) -> bool {
        let instances = self
            .record
            .series
            .services
            .get(service)
            .into_iter()
            .flat_map(|series| &series.instances);
        instances
            .take(self.windows.end)
            .tuple_windows()
            .any(|(earlier, later)| later + 1e-6 < *earlier)
    }

    /// Whether a breaker has opened before these windows, and no response that could close it has come since.
    pub(crate) fn stays_tripped(&self, call: &str) -> bool {
        let series = &self.record.series;
        let (Some(open), Some(callee)) = (
            series.breakers.get(call),
            series.services.get(edge::callee(call)),
        ) else {
            return false;
        };
        let mut responses = callee.completed.iter().take(self.windows.end);
        let silent_from = responses
            .rposition(|rate| *rate > 0.0)
            .map_or(0, |last| last + 1);
        mean(open, silent_from..self.windows.start + 1) > Some(0.0)
    }

    /// Whether an autoscaler has added instances that callers cannot know yet, because no DNS record has expired.
    pub(crate) fn has_unknown_instances(&self, service: &str) -> bool {
        let first = self
            .record
            .series
            .services
            .get(service)
            .and_then(|series| series.instances.first().copied());
        self.of(service, |series| &series.instances) > first
            && self.amount("dns.ttl", service) > Some(1e3 * self.end_s())
    }

    /// Whether nothing limits the time for which a service waits for a call.
    pub(crate) fn lacks_timeout(&self, call: &str) -> bool {
        let mut layers = self.call(call).into_iter().flat_map(|call| &call.layers);
        !named_limits(self.record).is_empty()
            && layers.all(|layer| layer != "timeout" && layer != "deadline")
            && self.amount("step.timeout", call).is_none()
    }

    /// Whether nothing limits the number of requests that wait for a worker of a service.
    pub(crate) fn has_endless_queue(&self, service: &str) -> bool {
        self.amount("services.workers", service).is_some()
            && self.amount("queue.capacity", service).is_none()
    }

    /// The largest value of a key at a place.
    pub(crate) fn amount(&self, id: &str, place: &str) -> Option<f64> {
        self.settings(id, place)
            .filter_map(|limit| limit.amount)
            .reduce(f64::max)
    }

    /// The values of a key at a place.
    pub(crate) fn settings(&self, id: &str, place: &str) -> impl Iterator<Item = &'a Limit> {
        named_limits(self.record)
            .iter()
            .filter(move |limit| limit.id == id && limit.places.iter().any(|own| own == place))
    }

    /// Whether a queue has little or no room left, here or in the window before.
    pub(crate) fn is_full(&self, queue: &str) -> bool {
        let Some(series) = self.record.series.queues.get(queue) else {
            return false;
        };
        let depths = series
            .depth
            .iter()
            .take(self.windows.end)
            .skip(self.windows.start.saturating_sub(1));
        let depth = depths.copied().fold(0.0, f64::max);
        self.settings("queues.capacity", queue)
            .any(|limit| limit.amount.is_some_and(|room| depth >= SATURATED * room))
    }

    /// A queue whose poison messages crash a service.
    pub(crate) fn poisonous_queue(&self, service: &str) -> Option<&'a str> {
        let mut consumed = self
            .record
            .queues
            .keys()
            .filter(|queue| self.consumers(queue).iter().any(|own| own == service));
        Some(consumed.find(|queue| {
            self.settings("queues.poison_crashes", queue)
                .any(Limit::is_on)
        })?)
    }

    /// Whether a pool with an exclusive `hold` was used too little in the whole run to have been full in these windows.
    pub(crate) fn is_behind_exclusive(&self, pool: &str) -> bool {
        let used = self
            .record
            .pools
            .get(pool)
            .and_then(|own| own.mean("utilization"));
        self.settings("step.exclusive", pool).any(Limit::is_on)
            && used.is_some_and(|used| {
                used * self.record.simulated_s < SATURATED * (self.end_s() - self.start_s())
            })
    }

    /// The services that consume a queue.
    pub(crate) fn consumers(&self, queue: &str) -> &'a [String] {
        let settings = self
            .record
            .causes
            .settings
            .as_ref()
            .and_then(|all| all.queues.get(queue));
        settings.map_or(&[], |queue| &queue.consumers)
    }

    pub(crate) fn has(&self, service: &str, feature: Feature) -> bool {
        let service = self.service(service);
        service.is_some_and(|it| it.features.contains(&feature))
    }

    /// Whether the utilization of a service counts `cores` or `workers`.
    pub(crate) fn scarce(&self, service: &str) -> &'static str {
        utilized_resource(self.record, service).unwrap_or("workers")
    }

    pub(crate) fn service(&self, name: &str) -> Option<&'a ServiceSettings> {
        self.record.causes.settings.as_ref()?.services.get(name)
    }

    pub(crate) fn call(&self, edge: &str) -> Option<&'a CallSettings> {
        self.record.causes.settings.as_ref()?.calls.get(edge)
    }

    /// The edge of the requests of a workload. The edges of its fallbacks have fewer calls in flight.
    pub(crate) fn edge_of(&self, workload: &str) -> Option<&'a str> {
        let edges = self
            .record
            .series
            .edges
            .range(workload.to_owned()..)
            .take_while(|(edge, _)| edge.starts_with(workload));
        let own = edges.filter(|(edge, _)| edge::caller(edge) == workload);
        let own = own.map(|(edge, it)| (edge, it.calls.iter().chain(&it.in_flight).sum::<f64>()));
        Some(own.max_by(|a, b| a.1.total_cmp(&b.1))?.0)
    }

    /// Whether the requests of a workload lead to work at a service, also through queues and transactions.
    pub(crate) fn loads(&self, workload: &str, service: &str) -> bool {
        if let Some(reached) = self.record.series.reached.get(workload) {
            return reached.iter().any(|it| edge::service(it) == service);
        }
        let Topology { nodes, links } = &self.record.topology;
        let is = |at: usize, kind, name: &str| nodes[at].kind == kind && nodes[at].name == name;
        let start = (0..nodes.len()).filter(|at| is(*at, NodeKind::Workload, workload));
        let links = links.iter().map(|link| (link.from, link.to));
        let links = links.filter(|(_, to)| nodes[*to].kind != NodeKind::Store);
        let reached = reachable(start.collect(), links);
        // Only the edges have the calls of later versions, and of start-up steps.
        reached
            .into_iter()
            .any(|at| is(at, NodeKind::Service, service))
            || self.upstream(service).contains(workload)
    }

    /// A service, and the services and workloads that call it, directly or not.
    pub(crate) fn upstream<'s>(&'s self, service: &'s str) -> SortedSet<&'s str> {
        let ends = |call: &'s String| (edge::callee(call), edge::caller(call));
        reachable(vec![service], self.record.series.edges.keys().map(ends))
    }
}

/// Some places, and all to which links lead from there.
fn reachable<T: Copy + Ord>(mut open: Vec<T>, links: impl Iterator<Item = (T, T)>) -> SortedSet<T> {
    let (mut next, mut reached) = (SortedMap::<T, Vec<T>>::new(), SortedSet::new());
    for (from, to) in links {
        next.entry(from).or_default().push(to);
    }
    while let Some(place) = open.pop() {
        reached.insert(place);
        open.extend(next.remove(&place).into_iter().flatten());
    }
    reached
}
