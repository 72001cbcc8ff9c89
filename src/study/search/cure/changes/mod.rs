//! The catalogue of changes: the `settings` that the language gives a role, and the recipes below.
//!
//! A recipe has an id, the effort that it takes, the part of a model that it changes, and a function with its condition, its
//! edits, its sentence and its caveat. None clones a database, repeats or drops a write, or makes users more patient.

mod admission;
mod balancing;
mod calls;
mod choices;
mod dotnet;
mod eureka;
mod instances;
mod kafka;
mod keys;
mod order;
mod owner;
mod queues;
mod relations;
mod releases;
mod settings;
mod site;
mod software;
mod steps;
#[cfg(test)]
mod tests;

use super::change::{Change, Id, Lever, Step};
use super::leads::Leads;
use crate::diagnosis::Effort;

pub(crate) use keys::{Setting, policy_settings};
use model::{Loaded, Model, conflicts, rough_idle_time_ns};
pub(super) use owner::values_within;
use owner::{Owner, Part};
use site::Site;

pub(crate) use software::Software;
use std::sync::Arc;

/// Beside the parts that have a lead, so many others are looked at. That bounds the work for a model of thousands of services.
const MAX_OWNERS_WITHOUT_LEAD: usize = 100;

macro_rules! catalogue {
    ($site:ident; $($recipe:ident = $id:literal, $effort:ident, $part:pat => $levers:expr;)*) => {
        /// A change that does more than move one setting.
        #[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
        pub(crate) enum Recipe {
            $($recipe,)*
        }

        impl Recipe {
            pub(super) fn name(self) -> &'static str {
                match self {
                    $(Self::$recipe => $id,)*
                }
            }
        }

        fn recipes($site: &Site<'_>) -> Vec<Lever> {
            let mut all = Vec::new();
            $(if let $part = &$site.owner.part {
                all.extend($levers.into_iter().map(|lever| Lever {
                    id: Id::Apply(Recipe::$recipe),
                    effort: lever.effort.max(Effort::$effort),
                    ..lever
                }));
            })*
            all
        }
    };
}

catalogue! { site;
    Scale = "scale_up", Setting, Part::Service(id) => instances::scale(site, *id);
    MinInstances = "min_instances", Setting, Part::Service(id) => instances::minimum(site, *id);
    ScaleOnBacklog = "scale_on_backlog", Setting, Part::Service(id) => instances::scale_on_backlog(site, *id);
    SecondInstance = "second_instance", Setting, Part::Service(id) => instances::second(site, *id);
    Standby = "standby", Platform, Part::Service(id) => instances::standby(site, *id);
    ReadReplicas = "read_replicas", Platform, Part::Service(id) => instances::read_replicas(site, *id);
    SpreadZones = "spread_zones", Setting, Part::Service(id) => instances::spread_zones(site, *id);
    HealthCheck = "health_check", Setting, Part::Service(id) => balancing::health_check(site, *id);
    Ejection = "outlier_ejection", Setting, Part::Service(id) | Part::ThirdParty(id) => balancing::ejection(site, *id);
    Balancer = "least_requests", Setting, Part::Service(id) => balancing::least_requests(site, *id);
    LocalCalls = "local_calls", Platform, Part::Service(id) => balancing::local_calls(site, *id);
    SlowStart = "slow_start", Setting, Part::Service(id) => balancing::slow_start(site, *id);
    Drain = "pre_stop", Setting, Part::Service(id) => instances::drain(site, *id);
    DisruptionBudget = "disruption_budget", Setting, Part::Service(id) => instances::disruption_budget(site, *id);
    DeepProbe = "deep_probe", Setting, Part::Service(id) => instances::deep_probes(site, *id);
    Recycle = "recycle", Setting, Part::Service(id) => instances::recycle(site, *id);
    MoreNodes = "more_nodes", Setting, Part::Zone(zone) => instances::more_nodes(site, *zone);
    ThirdZone = "third_zone", Setting, Part::Zone(0) => instances::third_zone(site);

    ConcurrencyLimit = "concurrency_limit", Setting, Part::Service(id) => admission::concurrency_limit(site, *id);
    AdmissionRate = "rate_limit", Setting, Part::Service(id) => admission::rate_limit(site, *id);
    LimitPerKey = "rate_limit_per_key", Setting, Part::Service(id) => admission::limit_per_key(site, *id);
    PriorityShedding = "priority_shedding", Setting, Part::Service(_) => admission::priority_shedding(site);
    RefuseMinor = "shed_workload", Setting, Part::Service(id) => admission::refuse_minor(site, *id);
    Degrade = "degrade", Setting, Part::Service(id) => admission::degrade(site, *id);
    Block = "block_workload", Setting, Part::Workload(workload) => admission::block(site, *workload);
    SpreadBatch = "spread_batch", Setting, Part::Workload(workload) => admission::spread_batch(site, *workload);
    Pooler = "pooler", Platform, Part::Service(_) => admission::poolers(site);

    Timeout = "timeout", Setting, Part::Calls(calls) => calls::timeout(site, calls);
    Deadline = "deadline", Code, Part::Calls(calls) => calls::deadline(site, calls);
    Retry = "retry", Setting, Part::Calls(calls) => calls::retry(site, calls);
    RetryWithTimeout = "retry_with_timeout", Setting, Part::Calls(calls) => calls::retry_with_timeout(site, calls);
    RetryWithBackoff = "retry_with_backoff", Setting, Part::Calls(calls) => calls::retry_with_backoff(site, calls);
    RetryBudget = "retry_budget", Setting, Part::Calls(_) => calls::retry_budget(site);
    Backoff = "backoff", Setting, Part::Calls(_) => calls::backoff(site);
    NoRetry = "no_retry", Setting, Part::Calls(_) => calls::no_retry(site);
    Hedge = "hedge", Setting, Part::Calls(calls) => calls::hedge(site, calls);
    Breaker = "circuit_breaker", Setting, Part::Calls(calls) => calls::breaker(site, calls);
    Bulkhead = "bulkhead", Setting, Part::Calls(calls) => calls::bulkhead(site, calls);
    Pacing = "pacing", Setting, Part::Calls(calls) => calls::pacing(site, calls);
    CallsPerKey = "calls_per_key", Setting, Part::Calls(_) => calls::limit_per_key(site);
    LayerOrder = "layer_order", Setting, Part::Calls(_) => order::layers(site);
    FailFast = "fail_fast", Code, Part::Calls(calls) => calls::fail_fast(site, calls);
    Fallback = "fallback", Code, Part::Calls(calls) => calls::fallback(site, calls);

    Cache = "cache", Code, Part::Endpoint(_) => steps::caches(site);
    SpreadTtl = "spread_ttl", Setting, Part::Endpoint(_) => steps::spread_ttl(site);
    ServeStale = "serve_stale", Setting, Part::Endpoint(_) => [steps::serve_stale(site)];
    JitterWaits = "jitter_waits", Code, Part::Endpoint(_) => steps::jitter_waits(site);
    TimeLimit = "time_limit", Code, Part::Endpoint(own) => steps::time_limit(site, *own);
    OwnInstances = "own_instances", Platform, Part::Endpoint(own) => steps::own_instances(site, *own);
    OwnPool = "own_pool", Code, Part::Endpoint(own) => steps::own_pools(site, *own);
    ShorterHold = "shorter_hold", Code, Part::Endpoint(own) => steps::shorter_holds(site, *own);
    ReuseConnection = "reuse_connection", Code, Part::Endpoint(_) => steps::reused_connections(site);

    LockOrder = "lock_order", Code, Part::Endpoint(_) => order::participants(site);
    SingleWriter = "single_writer", Code, Part::Endpoint(own) => steps::single_writer(site, *own);
    RedeliveryBackoff = "redelivery_backoff", Setting, Part::Queue(id) => queues::backoff(site, *id);
    QueueFirst = "queue_first", Setting, Part::Queue(queue) => queues::read_first(site, *queue);
    DeadLetter = "dead_letter", Setting, Part::Queue(id) => queues::dead_letters(site, *id);
    StaticMembers = "static_members", Setting, Part::Queue(id) => kafka::static_members(site, *id);
    OtherAssignor = "other_assignor", Setting, Part::Queue(id) => kafka::other_assignor(site, *id);
    Replicate = "replicate", Platform, Part::Queue(id) => kafka::replicate(site, *id);

    Rollback = "rollback", Setting, Part::Deployment | Part::Push => releases::rollback(site);
    Canary = "canary", Setting, Part::Deployment => releases::canary(site);
    SurgeRollout = "surge_rollout", Setting, Part::Deployment => releases::surge(site);
    PushedValue = "pushed_value", Setting, Part::Deployment | Part::Push => releases::pushed_values(site);
    Revert = "revert", Setting, Part::Deployment | Part::Push => releases::revert(site);
    ShorterPauses = "shorter_pauses", Code, Part::Fault => releases::shorter_pauses(site);
}

/// The levers of a model, at its parts with leads and at some others.
pub(super) fn levers(loaded: &Loaded, leads: &Leads) -> Vec<Lever> {
    let (led, others): (Vec<_>, Vec<_>) = Owner::all(loaded)
        .into_iter()
        .partition(|owner| owner.places.iter().any(|place| leads.weight(place) > 0.0));
    let others = others.into_iter().take(MAX_OWNERS_WITHOUT_LEAD);
    of_owners(loaded, leads, led.into_iter().chain(others))
}

fn of_owners(loaded: &Loaded, leads: &Leads, owners: impl Iterator<Item = Owner>) -> Vec<Lever> {
    let levers = owners.flat_map(|owner| {
        let site = Site::new(loaded, leads, owner);
        let all = settings::levers(&site).into_iter().chain(recipes(&site));
        Vec::from_iter(all.filter_map(|lever| software::deployable(&site, lever)))
    });
    let conflicts = conflicts(&loaded.model);
    levers
        .filter(|lever| !lever.rungs.is_empty())
        .map(|lever| relations::resolving(&conflicts, lever))
        .collect()
}

/// For each condition: its levers, each at its first amount that is at least so many times today's.
pub(crate) fn moved(
    loaded: &Loaded,
    factor: f64,
    wanted: &[&dyn Fn(&Lever) -> bool],
) -> Vec<Change> {
    let levers = of_owners(loaded, &Leads::default(), Owner::all(loaded).into_iter());
    let levers = Vec::from_iter(levers.into_iter().map(Arc::new));
    let change = |is_wanted: &&dyn Fn(&Lever) -> bool| {
        let steps = levers
            .iter()
            .filter(|lever| is_wanted(lever))
            .map(|lever| Step {
                rung: lever
                    .rungs
                    .iter()
                    .position(|edit| edit.reach >= factor)
                    .unwrap_or(0),
                lever: Arc::clone(lever),
            });
        Change(steps.collect())
    };
    wanted.iter().map(change).collect()
}

/// The mean time of the slowest of these endpoints without load, roughly; at least a millisecond.
fn usual_ms(model: &Model, targets: impl IntoIterator<Item = model::Target>) -> f64 {
    let times = targets
        .into_iter()
        .map(|own| rough_idle_time_ns(model, own));
    times.fold(1e6, f64::max) / 1e6
}
