//! Services with more load than capacity, and requests with more work than a CPU quota allows at once.

use super::answer::{Answer, Answers};
use super::flow::Flow;
use super::format::{at_least, figure, format_ns, rate};
use super::graph::Graph;
use super::hot_keys::HotKey;
use super::rules;
use super::warnings::Warnings;
use crate::is_stateful;
use crate::types::{
    CacheContent, Revision, Scheduling, Service, Sharing, Source, Step, Threading, Workload,
};
use policy::config::BalancerConfig;

/// A higher utilization is called unbounded.
const UNBOUNDED: f64 = 1e6;

pub(super) fn check(
    graph: &Graph<'_>,
    answers: &Answers,
    flow: &Flow,
    hot_key: &HotKey,
    out: &mut Warnings<'_>,
) {
    let behind_caches = behind_caches(graph);
    let varies = |it: &&Workload| matches!(&it.source, Source::Poisson(rates) | Source::Deterministic(rates) if rates.0.len() > 1);
    let peaks = if graph.model.workloads.iter().filter(varies).count() > 1 {
        ", if all workloads peak at once"
    } else {
        ""
    };
    for (number, service) in graph.model.services.iter().enumerate() {
        let share = flow.utilization[number];
        let accepted = flow.accepted(graph, number);
        let utilization = share.most() * accepted;
        let hot = hot_key.utilization(graph, answers, number).unwrap_or(0.0);
        // A key that overloads an instance has a warning of its own.
        if utilization <= 1.0 + 1e-9 || hot > 1.0 + 1e-9 {
            continue;
        }
        let path = format!("services.{}", service.name);
        let requests = flow.to_service(graph, number);
        let served = requests * accepted;
        let mean = |of: fn(&Answer) -> f64| {
            let endpoints = graph.endpoints_of(number);
            let called = endpoints.filter(|&endpoint| flow.rates[endpoint] > 0.0);
            called
                .map(|endpoint| flow.rates[endpoint] / requests * of(&answers.of[endpoint]))
                .sum::<f64>()
        };
        let blocking = service.threading == Threading::Blocking;
        let (work, held) = (mean(|answer| answer.work), mean(|answer| answer.held));
        let workers = f64::from(service.workers);
        let (time, slots, place) = match service.server.scheduling {
            Scheduling::ProcessorSharing { cores } if share.cores > share.workers => {
                let share = graph.model.services[number].server.cpu_share;
                (work * share, (cores * share * 1e6).round() / 1e6, "core")
            }
            _ if blocking => (held, workers, "worker"),
            _ => (service.least_work(work), workers, "worker"),
        };
        let instances = service.max_serving();
        let each = if slots.fract() == 0.0 {
            let place = match (instances, slots as u32) {
                (1, 1) => format!("its only {place}"),
                (1, n) | (n, 1) => format!("one of its {n} {place}s"),
                (instances, n) => format!("one of its {instances} × {n} {place}s"),
            };
            let waits = if service.server.batching.is_some() {
                ", in full batches"
            } else if time > work * (1.0 + 1e-9) {
                ", including waits"
            } else {
                ""
            };
            format!(
                "each request occupies {place} for {}{waits}",
                format_ns(time)
            )
        } else {
            let time = format_ns(time);
            format!("each request needs {time} of core time, and an instance has {slots} cores")
        };
        if utilization > UNBOUNDED {
            out.warn(
                &rules::OVERLOADED,
                &path,
                format!("utilization is unbounded at {}: {each}", rate(served)),
                "look for a time without a finite mean, and for calls that lead back here more than once"
                    .to_owned(),
            );
            continue;
        }
        let misses = if graph.endpoints_of(number).any(|it| behind_caches[it]) {
            ", if every lookup of a cache of keys misses"
        } else {
            ""
        };
        let model = graph.model;
        let has_partitions = model.queues.iter().any(|it| {
            it.sharing != Sharing::Competing
                && f64::from(it.partitions) < f64::from(instances) * workers * utilization
                && it.consumers.iter().any(|it| it.service == number)
        });
        let is_changed = |it: &Revision| it.service == number && it.settings != *service;
        let before = if model.revisions.iter().any(is_changed) {
            ", before it is changed"
        } else {
            ""
        };
        let lowering = [
            (service.server.contention.is_some(), "`contention`"),
            (model.is_ever_drained(number), "`drained`"),
        ];
        let lowering = lowering.iter().find(|it| it.0).map(|it| it.1);
        let apart = lowering.map_or(String::new(), |key| format!(", even without {key}"));
        let help = match lowering {
            Some(_) => format!("raise `{place}s`, or reduce the work or the load"),
            None if !service.has_leader() && is_stateful(model, number) == Some(true) => format!(
                "raise `{place}s`, or reduce the work or the load; it is stateful, so more instances would not share its data"
            ),
            None => remedy(
                service,
                f64::from(instances) * utilization,
                hot,
                place,
                has_partitions,
            ),
        };
        let (now, at, most) = (
            at_least(utilization),
            rate(served),
            rate(served / utilization),
        );
        out.warn(
            &rules::OVERLOADED,
            &path,
            format!(
                "utilization {now} at {at}{peaks}{misses}{before}: {each}, so the service can handle at most {most}{apart}"
            ),
            help,
        );
    }
}

/// By endpoint: whether its load depends on a cache with keys, whose hits are not known here.
fn behind_caches(graph: &Graph<'_>) -> Vec<bool> {
    let has_keys = |step: &Step| matches!(step, Step::Cache(it) if matches!(it.content, CacheContent::Keys { .. }));
    let endpoints = graph
        .model
        .services
        .iter()
        .flat_map(|it| &it.endpoints)
        .enumerate();
    let mut reached = vec![false; graph.endpoints.len()];
    graph.spread(
        endpoints
            .filter(|(_, it)| Step::any(&it.steps, &has_keys))
            .map(|(at, _)| at)
            .collect(),
        &mut reached,
    );
    reached
}

/// What helps a service whose load would keep so many instances busy, `hot` of them with a single key. `place` is what
/// it lacks: `worker` or `core`.
fn remedy(service: &Service, load: f64, hot: f64, place: &str, has_partitions: bool) -> String {
    let why_not = if service.has_leader() {
        Some("more instances do not help, as the leader does the work")
    } else if service.balancing.connections.is_some() {
        Some("more instances help only if callers open `connections` to them")
    } else if matches!(service.balancing.balancer, BalancerConfig::Weighted { .. }) {
        Some("more instances help only as far as the weights of the balancer let them")
    } else if has_partitions {
        Some("either helps only with enough `partitions`")
    } else if hot >= 0.99 {
        Some("more instances do not help, as the hottest key alone saturates one")
    } else {
        None
    };
    if let Some(why_not) = why_not {
        return format!("raise `{place}s`, or reduce the work or the load; {why_not}");
    }
    // The instance with the hottest key also gets its share of all others.
    let needed = ((load - hot) / (1.0 - hot)).floor() + 1.0;
    let then = figure(hot + (load - hot) / needed);
    let key = service
        .autoscale
        .as_ref()
        .map_or("instances", |_| "autoscale.max");
    format!("`{key}: {needed}` would reduce it to {then} at best; or reduce the work or the load")
}

/// Warns of requests that compute for longer than the quota of a period.
pub(super) fn beyond_quota(
    graph: &Graph<'_>,
    answers: &Answers,
    flow: &Flow,
    out: &mut Warnings<'_>,
) {
    for (number, service) in graph.model.services.iter().enumerate() {
        let (Some(quota), Scheduling::ProcessorSharing { cores }) =
            (service.server.quota, service.server.scheduling)
        else {
            continue;
        };
        let allowed = cores * quota.period.as_nanos() as f64;
        let called = |endpoint: &usize| flow.rates[*endpoint] > 0.0;
        for endpoint in graph.endpoints_of(number).filter(called) {
            let work = answers.of[endpoint].work;
            // A request alone uses at most one core.
            if cores < 1.0 && work > allowed * (1.0 + 1e-9) {
                let message = format!(
                    "`{}` computes for {} on average, but the quota allows only {} in each {}: requests are throttled even without other load",
                    graph.name(endpoint),
                    format_ns(work),
                    format_ns(allowed),
                    quota.period
                );
                let path = format!("services.{}.quota", service.name);
                out.warn(&rules::BEYOND_QUOTA, &path, message, None);
            }
        }
    }
}

/// Warns of workers that slow each other down so much that fewer would do more.
pub(super) fn past_the_peak(graph: &Graph<'_>, answers: &Answers, out: &mut Warnings<'_>) {
    for (number, service) in graph.model.services.iter().enumerate() {
        let Some(contention) = service.server.contention else {
            continue;
        };
        let peak = contention.peak_concurrency();
        // Workers that also wait do not all compute at the same time.
        let mut own = graph
            .endpoints_of(number)
            .map(|endpoint| answers.of[endpoint]);
        let only_computes = own.all(|answer| answer.held <= answer.work * (1.0 + 1e-9));
        if only_computes && f64::from(service.workers) >= peak + 1.0 {
            let peak = peak.min(service.cores().ceil());
            let path = format!("services.{}.contention", service.name);
            let message = format!(
                "`{}` reaches its peak throughput with {peak:.0} requests at a time, and has {} workers",
                service.name, service.workers
            );
            out.warn(&rules::PAST_THE_PEAK, &path, message, None);
        }
    }
}
