//! What a fix may change: the `settings` that the language gives a role, and the recipes below.
//!
//! A recipe adds a layer, changes an order, or needs several keys. It has an id, its block of the language, the effort that it takes,
//! the part of a model that it changes, and a function with its condition, its edits, its sentence and its caveat. None clones a
//! database, repeats or drops a write, or makes users more patient.

mod admission;
mod allowed;
mod balancing;
mod calls;
mod choices;
mod dotnet;
mod eureka;
mod instances;
mod kafka;
mod keys;
mod order;
pub mod owner;
mod queues;
mod relations;
mod settings;
mod site;
mod software;
mod steps;

use super::change::{Change, Id, Lever, Step};
use super::leads::Leads;
use diagnosis::Effort;
use sorted::Order;

pub(crate) use keys::{Setting, policy_settings};
use model::{Loaded, Model, conflicts, rough_idle_time_ns};
pub(super) use owner::values_within;
use owner::{Owner, Part};
use site::Site;

pub(crate) use software::Software;
use std::sync::Arc;

/// So many parts are looked at. That bounds the work for a model of thousands of services.
const MAX_OWNERS: usize = 200;

macro_rules! catalogue {
    ($site:ident; $($recipe:ident = $id:literal in $block:literal, $effort:ident, $part:pat => $levers:expr;)*) => {
        /// A change that does more than move one setting.
        #[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
        pub enum Recipe {
            $($recipe,)*
        }

        impl Recipe {
            pub(super) fn name(self) -> &'static str {
                match self {
                    $(Self::$recipe => $id,)*
                }
            }

            pub(super) fn block(self) -> &'static str {
                match self {
                    $(Self::$recipe => $block,)*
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
    Scale = "scale_up" in "cores", Setting, Part::Service(id) => instances::scale(site, *id);
    MinInstances = "min_instances" in "autoscale", Setting, Part::Service(id) => instances::minimum(site, *id);
    ScaleOnBacklog = "scale_on_backlog" in "autoscale", Setting, Part::Service(id) => instances::scale_on_backlog(site, *id);
    SecondInstance = "second_instance" in "discovery", Setting, Part::Service(id) => instances::second(site, *id);
    Standby = "standby" in "replication", Platform, Part::Service(id) => instances::standby(site, *id);
    ReadReplicas = "read_replicas" in "instances", Platform, Part::Service(id) => instances::read_replicas(site, *id);
    HealthCheck = "health_check" in "discovery", Setting, Part::Service(id) => balancing::health_check(site, *id);
    Ejection = "outlier_ejection" in "outlier_ejection", Setting, Part::Service(id) | Part::ThirdParty(id) => balancing::ejection(site, *id);
    Balancer = "least_requests" in "balancer", Setting, Part::Service(id) => balancing::least_requests(site, *id);
    LocalCalls = "local_calls" in "balancer", Platform, Part::Service(id) => balancing::local_calls(site, *id);
    SlowStart = "slow_start" in "balancer", Setting, Part::Service(id) => balancing::slow_start(site, *id);
    Drain = "pre_stop" in "shutdown", Setting, Part::Service(id) => instances::drain(site, *id);
    MoreNodes = "more_nodes" in "nodes", Setting, Part::Zone(zone) => instances::more_nodes(site, *zone);
    ThirdZone = "third_zone" in "zones", Setting, Part::Zone(0) => instances::third_zone(site);

    ConcurrencyLimit = "concurrency_limit" in "admission", Setting, Part::Service(id) => admission::concurrency_limit(site, *id);
    AdmissionRate = "rate_limit" in "admission", Setting, Part::Service(id) => admission::rate_limit(site, *id);
    LimitPerKey = "rate_limit_per_key" in "admission", Setting, Part::Service(id) => admission::limit_per_key(site, *id);
    PriorityShedding = "priority_shedding" in "admission", Setting, Part::Service(_) => admission::priority_shedding(site);
    RefuseMinor = "shed_workload" in "refuse", Setting, Part::Service(id) => admission::refuse_minor(site, *id);
    Degrade = "degrade" in "fallback", Setting, Part::Service(id) => admission::degrade(site, *id);
    Block = "block_workload" in "refuse", Setting, Part::Workload(workload) => admission::block(site, *workload);
    Pooler = "pooler" in "pools", Platform, Part::Service(_) => admission::poolers(site);

    Timeout = "timeout" in "timeout", Setting, Part::Calls(calls) => calls::timeout(site, calls);
    Deadline = "deadline" in "deadline", Code, Part::Calls(calls) => calls::deadline(site, calls);
    Retry = "retry" in "retry", Setting, Part::Calls(calls) => calls::retry(site, calls);
    RetryWithTimeout = "retry_with_timeout" in "retry", Setting, Part::Calls(calls) => calls::retry_with_timeout(site, calls);
    RetryWithBackoff = "retry_with_backoff" in "retry", Setting, Part::Calls(calls) => calls::retry_with_backoff(site, calls);
    RetryBudget = "retry_budget" in "retry", Setting, Part::Calls(_) => calls::retry_budget(site);
    Backoff = "backoff" in "retry", Setting, Part::Calls(_) => calls::backoff(site);
    Hedge = "hedge" in "hedge", Setting, Part::Calls(calls) => calls::hedge(site, calls);
    Breaker = "circuit_breaker" in "circuit_breaker", Setting, Part::Calls(calls) => calls::breaker(site, calls);
    Bulkhead = "bulkhead" in "bulkhead", Setting, Part::Calls(calls) => calls::bulkhead(site, calls);
    Pacing = "pacing" in "rate_limit", Setting, Part::Calls(calls) => calls::pacing(site, calls);
    LayerOrder = "layer_order" in "order", Setting, Part::Calls(_) => order::layers(site);
    FailFast = "fail_fast" in "fallback", Code, Part::Calls(calls) => calls::fail_fast(site, calls);
    Fallback = "fallback" in "fallback", Code, Part::Calls(calls) => calls::fallback(site, calls);

    Cache = "cache" in "cache", Code, Part::Endpoint(_) => steps::caches(site);
    ServeStale = "serve_stale" in "cache", Setting, Part::Endpoint(_) => [steps::serve_stale(site)];
    TimeLimit = "time_limit" in "try", Code, Part::Endpoint(own) => steps::time_limit(site, *own);
    OwnInstances = "own_instances" in "instances", Platform, Part::Endpoint(own) => steps::own_instances(site, *own);
    OwnPool = "own_pool" in "hold", Code, Part::Endpoint(own) => steps::own_pools(site, *own);
    ShorterHold = "shorter_hold" in "hold", Code, Part::Endpoint(own) => steps::shorter_holds(site, *own);
    ReuseConnection = "reuse_connection" in "hold", Code, Part::Endpoint(_) => steps::reused_connections(site);

    LockOrder = "lock_order" in "transaction", Code, Part::Endpoint(_) => order::participants(site);
    SingleWriter = "single_writer" in "hold", Code, Part::Endpoint(own) => steps::single_writer(site, *own);
    QueueFirst = "queue_first" in "weight", Setting, Part::Queue(queue) => queues::read_first(site, *queue);
    DeadLetter = "dead_letter" in "max_deliveries", Setting, Part::Queue(id) => queues::dead_letters(site, *id);

    Canary = "canary" in "rollback", Setting, Part::Deployment => instances::canary(site);
}

/// The levers of a model along the paths of its harmed requests.
pub fn levers(loaded: &Loaded, leads: &Leads) -> Vec<Lever> {
    let weight = |owner: &Owner| leads.weight_at(&owner.path, &owner.places);
    let mut owners = Owner::all(loaded);
    owners.retain(|owner| weight(owner) > 0.0);
    owners.order_by(|a, b| weight(b).total_cmp(&weight(a)));
    of_owners(loaded, leads, owners.into_iter().take(MAX_OWNERS))
}

fn of_owners(loaded: &Loaded, leads: &Leads, owners: impl Iterator<Item = Owner>) -> Vec<Lever> {
    let levers = owners.flat_map(|owner| {
        let site = Site::new(loaded, leads, owner);
        // A missing layer is more often the mistake than a default that is as near.
        let all = recipes(&site).into_iter().chain(settings::levers(&site));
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
        Change::from_iter(steps)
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
