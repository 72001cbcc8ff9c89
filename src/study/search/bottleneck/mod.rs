//! The one bottleneck: the resource that the diagnosis of a missed SLO names.
//!
//! Utilization alone cannot tell. Workers and connections are also taken while they wait for others, a few hot keys can be
//! locked all the time, and the busiest resource may be one that the failing requests never wait for.

mod usage;

use diagnosis::content::diagnosis::Factor;
use diagnosis::incidents::root_causes;
use measure::exhausted::{QUEUEING, SATURATED};
use measure::objectives::Judgement;
use measure::reach::Reach;
use model::Model;
use record::bottleneck::{Bottleneck, Limit, Resource};
use record::edge;
use record::error::StudyError;
use record::mechanism::Mechanism;
use record::unit::Unit;
use trials::load::find_workload;
use trials::outcome::Outcome;
use trials::variant::Variant;
use usage::{Usage, usage};

/// Workers that compute less than this share of the time while requests queue for them mostly wait for other services.
const MOSTLY_WAITING: f64 = 0.5;

/// All resources, each with the share that is taken as `busy`.
pub fn resources(variant: &Variant<'_>) -> Vec<Bottleneck> {
    let all = usage(variant).into_iter();
    all.map(|Usage { found, taken }| Bottleneck {
        busy: taken,
        ..found
    })
    .collect()
}

/// The most utilized of them. The depth of a queue is no utilization.
pub(crate) fn most_utilized(variant: &Variant<'_>) -> Option<Bottleneck> {
    let all = resources(variant).into_iter();
    all.filter(|used| used.queue.is_none())
        .max_by(|a, b| a.busy.total_cmp(&b.busy))
}

/// The resource for which the requests of the tightest SLO wait, by one further run. If they wait for none, it is the
/// [`fullest`]. Its utilization is that of the peak.
pub fn bottleneck(outcome: &Outcome<'_>) -> Result<Option<Bottleneck>, StudyError> {
    let (variant, judgement) = (&outcome.variant, &outcome.judgement);
    let peak = variant.at_peak()?;
    let measured = peak.as_ref().unwrap_or(variant);
    let fullest = fullest(measured, judgement);
    if let Some(tightest) = judgement.shown().first().filter(|_| variant.is_finished()) {
        let [failed, slow] = root_causes(&variant.profiled()?, &tightest.objective.workload);
        let reasons = if tightest.objective.unit == Unit::Ratio {
            [failed, slow]
        } else {
            [slow, failed]
        };
        let all = usage(measured);
        if let Some(found) = reasons
            .iter()
            .flatten()
            .find_map(|reason| named(reason, &all, &variant.model))
        {
            // Behind a saturated service, requests also wait for locks and queues that have plenty of room.
            let is_cause = |full: &Bottleneck| {
                matches!(full.resource, Resource::Workers | Resource::Cores)
                    && full.busy >= SATURATED
                    && found.busy < QUEUEING
                    && !is_consumer(&variant.model, &full.service)
            };
            return Ok(fullest.filter(is_cause).or(Some(found)));
        }
    }
    Ok(fullest)
}

/// Those who publish a message do not wait for such a service.
pub(crate) fn is_consumer(model: &Model, service: &str) -> bool {
    let mut consumers = model.queues.iter().flat_map(|queue| &queue.consumers);
    consumers.any(|target| model.services[target.service].name == service)
}

/// The most utilized resource on the path of the tightest SLO's workload; `None` if nothing was used.
pub(crate) fn fullest(variant: &Variant<'_>, judgement: &Judgement) -> Option<Bottleneck> {
    let model = &*variant.model;
    let tightest = judgement.shown().into_iter().next();
    let workload = tightest.and_then(|slo| find_workload(model, &slo.objective.workload).ok());
    let reach = workload.map(|workload| Reach::of_workload(model, workload));
    let is_on_path = |found: &Bottleneck| {
        let service = model
            .services
            .iter()
            .position(|service| service.name == found.service);
        let both = reach.as_ref().zip(service).filter(|_| found.node.is_none());
        both.is_none_or(|(reach, service)| found.queue.is_none() && reach.has_service(service))
    };
    let used = usage(variant)
        .into_iter()
        .filter(|used| used.taken > 0.0 && is_on_path(&used.found));
    // Of two resources that are taken alike, the one that works is the cause.
    let weight = |used: &Usage| used.taken + used.found.busy;
    Some(used.max_by(|a, b| weight(a).total_cmp(&weight(b)))?.found)
}

/// Whether a resource explains a missed SLO, and is not only the busiest of idle ones.
pub fn is_short(found: &Bottleneck) -> bool {
    let waits_for_others = found.waiting >= 1.0 && found.busy < MOSTLY_WAITING;
    let is_refused = found.resource == Resource::Connections && found.queue.is_some();
    found.busy >= QUEUEING
        || found.is_full
        || waits_for_others
        || is_refused
        || found.resource == Resource::Locks
}

/// The resource that a root cause is about, if any.
fn named(
    Factor {
        mechanism,
        at,
        holder,
        ..
    }: &Factor,
    all: &[Usage],
    model: &Model,
) -> Option<Bottleneck> {
    use Mechanism as M;
    let find = |is_named: &dyn Fn(&Bottleneck) -> bool| {
        let named = all.iter().filter(|used| is_named(&used.found));
        Some(&named.max_by(|a, b| a.taken.total_cmp(&b.taken))?.found)
    };
    let service = edge::callee(at);
    let limit = |limit| find(&|found| found.service == service && found.limit == Some(limit));
    let workers = || {
        all.iter()
            .map(|used| &used.found)
            .find(|found| found.service == service)
    };
    let locks = || find(&|found| found.resource == Resource::Locks && found.service == service);
    let pool = || {
        find(&|found| {
            found
                .pool
                .iter()
                .any(|pool| *at == format!("{}.{pool}", found.service))
        })
    };
    let found = match mechanism {
        M::RateLimit if edge::caller(at) != service => {
            return Some(Bottleneck {
                limit: Some(Limit::RateLimit),
                call: Some(at.clone()),
                ..Bottleneck::new(service, Resource::Workers, 1.0)
            });
        }
        M::Workers | M::Cores | M::HotInstance | M::CpuThrottling => workers(),
        M::LoadShedding => {
            find(&|found| found.service == service && found.queue.is_some()).or_else(workers)
        }
        M::NodeCores => find(&|found| found.node.is_some()),
        M::Pool => pool(),
        M::Deadlock => pool().or_else(locks).or_else(workers),
        M::Bulkhead => find(&|found| found.call.as_ref() == Some(at)),
        M::Lock => find(&|found| found.resource == Resource::Locks),
        M::RateLimit => limit(Limit::RateLimit),
        M::Contention => limit(Limit::Contention).or_else(workers),
        M::Partition | M::Prefetch | M::Poll | M::Redelivery | M::QueueFull => {
            let queue = model.queues.iter().find(|queue| queue.name == *at)?;
            find(&|found| found.queue.as_ref() == Some(at))
                .or_else(|| Some(&all[queue.consumers.first()?.service].found))
        }
        _ => None,
    };
    let mut found = found?.clone();
    if found.queue.is_none() && found.node.is_none() && found.resource != Resource::Locks {
        found.transaction.clone_from(holder);
    }
    Some(found)
}
