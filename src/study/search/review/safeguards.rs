//! The changes that are tried against the outages of a year. One try takes a run for each kind of fault, which is too much
//! for a search, so only the usual safeguards are tried, each at all services that it may help.

use super::DeploymentCause;
use super::proposal::{Kind, Proposal};
use super::setup::Setup;
use measure::topology::falls_back;

use crate::catalogue::{self, DEPLOYMENTS, catalogue, yaml};
use crate::cure::{Change, Id, Lever, Recipe, listed, moved};
use itertools::Itertools;
use model::{
    CallSite, Caller, EndpointKind, EventId, Loaded, Model, RollbackMode, Set, Step, Target,
    endpoint_kind, timeline, written_calls,
};

pub const ROLLBACK: &str = "{mode: automatic, detect: {error_rate: 10%, over: 10s}}";

/// Health checks, second instances, standbys, timeouts, ejection and a better balancer for these services. Each has its most
/// modest amount, so that a timeout does not fire without a fault.
pub(super) fn common(setup: &Setup<'_>, hurt: &[&str]) -> Vec<Proposal> {
    let is_hurt = |lever: &Lever| lever.places.iter().any(|place| hurt.contains(&&**place));
    let is = |lever: &Lever, recipe| {
        lever.id == Id::Apply(recipe) && (recipe == Recipe::HealthCheck || is_hurt(lever))
    };
    let wanted: [&dyn Fn(&Lever) -> bool; 6] = [
        &|lever| is(lever, Recipe::HealthCheck),
        &|lever| is(lever, Recipe::HealthCheck) || is(lever, Recipe::SecondInstance),
        &|lever| is(lever, Recipe::Standby),
        &|lever| is(lever, Recipe::Timeout),
        &|lever| is(lever, Recipe::Ejection),
        &|lever| is(lever, Recipe::Balancer) && lever.is_plain(),
    ];
    let changes = moved(setup.own, 1.0, &wanted);
    let mut all = Vec::from_iter(
        changes
            .iter()
            .filter_map(|change| Proposal::of(setup, change)),
    );
    all.dedup_by(|a, b| a.is_like(b));
    all
}

/// A delay before the instances of these services stop, in the model that is `deploying` them.
pub(super) fn pre_stop(
    setup: &Setup<'_>,
    deploying: &[Set],
    causes: &[DeploymentCause],
) -> Option<Proposal> {
    let is_wanted = |lever: &Lever| {
        lever.id == Id::Apply(Recipe::Drain)
            && causes
                .iter()
                .any(|cause| lever.places.contains(&cause.service))
    };
    let loaded = setup.bench.template.loaded(&setup.sets(deploying)).ok()?;
    Proposal::of(setup, &moved(&loaded, 1.0, &[&is_wanted])[0])
}

/// An automatic rollback for the deployments of these services. A model states one with a deployment, so those that
/// have none get one that changes nothing.
pub fn rollback(own: &Loaded, services: &[&str]) -> Option<Proposal> {
    let stated =
        Vec::from_iter((0..).map_while(|at| own.sources.value(&format!("{DEPLOYMENTS}.{at}"))));
    let (mut names, mut added, mut sets) = (Vec::new(), Vec::new(), Vec::new());
    let events = timeline(&own.model);
    for restart in catalogue(own, &|kind, _| kind == catalogue::Kind::Restart) {
        let Some(at) = restart.service else { continue };
        let name = &own.model.services[at].name;
        let first = events.iter().find_map(|event| match event.id {
            EventId::Deployment(number) if event.target == Some(at) => {
                Some((&own.model.deployments[number], &event.path))
            }
            _ => None,
        });
        match first {
            _ if !services.contains(&&**name) => continue,
            Some((it, _)) if it.restart || it.rollback.mode == RollbackMode::Automatic => {
                continue;
            }
            Some((_, path)) => sets.push(Set::new(format!("{path}.rollback"), ROLLBACK)),
            None => {
                let middle = own.model.run.duration.mul_f64(0.5);
                for element in restart.elements(DEPLOYMENTS, middle, None) {
                    let more = format!(", change: {{slow: 1}}, rollback: {ROLLBACK}}}");
                    added.extend(
                        yaml(&element)
                            .strip_suffix('}')
                            .map(|keys| format!("{keys}{more}")),
                    );
                }
            }
        }
        names.push(format!("`{name}`"));
    }
    if !added.is_empty() {
        let all = [stated, added].concat().join(", ");
        sets.insert(0, Set::new(DEPLOYMENTS, format!("[{all}]")));
    }
    let words = format!("roll back bad releases of {} automatically", listed(names));
    let assumes = Some("the pipeline watches the errors of each release");
    Proposal::given(Kind::Rollback, Change::given(words, sets, assumes))
}

/// Makes the calls of a service optional, if it only reads and no user asks for it alone.
pub(super) fn fallback(own: &Loaded, name: &str) -> Option<Proposal> {
    let model = &own.model;
    let (service, callee) = model
        .services
        .iter()
        .find_position(|own| own.name == name)?;
    let (calls, others): (Vec<_>, Vec<_>) = written_calls(own)
        .into_iter()
        .partition(|call| call.target.service == service);

    let kind = |endpoint| endpoint_kind(model, Target { service, endpoint });
    let reads = (0..callee.endpoints.len()).all(|at| kind(at) == Some(EndpointKind::Read));
    let is_needed = calls.iter().any(|call| is_needed(model, call, &others));
    if !reads || is_needed || calls.iter().all(|call| falls_back(model, call)) {
        return None;
    }
    let steps = calls.iter().filter(|call| call.caller.service().is_some());
    let paths = steps.map(|step| format!("{}.optional", step.path));
    let sets = paths
        .filter(|path| own.sources.value(path).is_none())
        .map(|path| Set::new(path, "true"));
    let words = format!("respond without `{name}` when it fails");
    let assumes = Some("the product allows that users get less");
    Proposal::given(
        Kind::Fallback(service),
        Change::given(words, sets.collect(), assumes),
    )
}

/// Whether the endpoint that makes a call makes none of the `others`, or also writes or holds a connection.
fn is_needed(model: &Model, call: &CallSite, others: &[CallSite]) -> bool {
    use Step::{Hold, Transaction, Write};
    let Caller::Endpoint(endpoint) = call.caller else {
        return false;
    };
    let writes = |step: &Step| matches!(step, Hold { .. } | Write { .. } | Transaction { .. });
    others.iter().all(|other| other.caller != call.caller)
        || Step::any(model.steps(endpoint), &writes)
}
