//! The loads and faults under which a change is judged, those that matter most first.

use super::Version;
use crate::search::catalogue::{DEPLOYMENTS, Entry, FAULTS, Level, PUSHES, Stage, Way};
use crate::search::catalogue::{dependencies, yaml};
use crate::trials::load::Load;
use clock::Duration;
use model::{Model, Place, Scenario, ServiceId, Set, Source, Step};
use serde_json::Value;

const SURGE: f64 = 2.0;
const OF_A_SERVICE: [Way; 4] = [Way::Refusing, Way::Silent, SLOW, Way::Failing(0.2)];
const OF_AN_INSTANCE: [Way; 2] = [Way::Refusing, Way::Silent];
const SLOW: Way = Way::Slow(5.0);

/// A fault to which nothing has to react lasts for about so many requests, and at least for so many seconds.
const BRIEF: (f64, f64) = (4_000.0, 6.0);
/// So many faults of changed services are run however long that takes.
const REQUIRED: usize = 12;

/// The name of the case with more load.
pub(super) const OVERLOAD: &str = "twice the load";

/// The same load or fault for the model before and after the change.
#[derive(Clone)]
pub(super) struct Case {
    pub(super) name: String,
    /// What makes each of the two models this case.
    pub(super) sets: [Vec<Set>; 2],
    pub(super) is_calm: bool,
    /// Whether it is run however long that takes.
    pub(super) is_required: bool,
}

/// `scenarios` are those of the changed model.
pub(super) fn cases(versions: &[Version<'_>; 2], scenarios: &[Scenario]) -> Vec<Case> {
    let [old, new] = versions.each_ref().map(|it| &it.loaded.model);
    let stages = |level| versions.each_ref().map(|it| Stage::of(it.loaded, level));
    let (mean, peak) = (stages(Level::Mean), stages(Level::Peak));
    let seconds = Load::of(new, None).map(|load| (BRIEF.0 / load.own()).max(BRIEF.1).ceil());
    let brief = seconds.map_or(Duration::MAX, Duration::from_secs_f64);
    let scales = (old.services.iter().chain(&new.services)).any(|it| it.autoscale.is_some());
    let brief = if scales { Duration::MAX } else { brief };
    let mut cases = vec![staged("calm", &mean, [None, None], brief)];
    if peak.iter().any(|stage| stage.is_held) {
        cases.push(staged("peak load", &peak, [None, None], brief));
    }
    let surges = [old, new].map(surge);
    if surges.iter().all(Option::is_some) {
        cases.push(staged(OVERLOAD, &peak, surges, brief));
    }
    cases.extend(written(&versions[1], scenarios));

    let before = counterparts(&names(old), &names(new));
    let used = dependencies(new);
    let mut faults = Vec::new();
    for (service, before) in before.into_iter().enumerate() {
        let is_changed = before.is_none_or(|before| {
            old.services[before] != new.services[service]
                || calls_to(old, before) != calls_to(new, service)
        });
        let whole = if used.contains(&service) {
            &OF_A_SERVICE[..]
        } else {
            &[SLOW]
        };
        let mut add = |place: fn(ServiceId) -> Place, way: &Way, longest| {
            let entry = Entry::at(new, place(service), *way);
            let name = entry.label();
            let entries = [
                before.map(|it| Entry::at(old, place(it), *way)),
                Some(entry),
            ];
            faults.push((
                (!is_changed, longest),
                staged(&name, &peak, entries, longest),
            ));
        };
        whole.iter().for_each(|way| add(Place::Service, way, brief));
        let instances = before.map_or(0, |before| old.services[before].instances);
        if instances.max(new.services[service].instances) > 1 {
            let first = |service| Place::Instance(service, 0);
            OF_AN_INSTANCE
                .iter()
                .for_each(|way| add(first, way, Duration::MAX));
        }
    }
    faults.sort_by_key(|(order, _)| *order);
    for (at, ((is_unchanged, _), case)) in faults.into_iter().enumerate() {
        let is_required = !is_unchanged && at < REQUIRED;
        cases.push(Case {
            is_required,
            ..case
        });
    }
    cases
}

/// A short run, of which the fault takes the first two thirds: the rest shows whether the system recovers.
fn staged(name: &str, stages: &[Stage; 2], entries: [Option<Entry>; 2], longest: Duration) -> Case {
    let longer = |time: fn(&Stage) -> Duration| time(&stages[0]).max(time(&stages[1]));
    let (onset, length) = (longer(|it| it.onset), longer(Stage::length).min(longest));
    let end = onset.saturating_add(length.mul_f64(1.5));
    let sets = [0, 1].map(|side| {
        let mut sets = stages[side].calm.clone();
        sets.push(Set::new("run.duration", end.to_string()));
        sets.push(Set::new("run.warmup", onset.to_string()));
        if let Some(entry) = &entries[side] {
            let faults = Value::Array(entry.elements(FAULTS, onset, Some(length)));
            sets.retain(|set| set.path != FAULTS);
            sets.push(Set::new(FAULTS, yaml(&faults)));
        }
        sets
    });
    Case {
        name: name.to_owned(),
        sets,
        is_calm: entries[1].is_none(),
        is_required: true,
    }
}

fn surge(model: &Model) -> Option<Entry> {
    let has_rate = |at: &usize| !matches!(model.workloads[*at].source, Source::Batch { .. });
    let all = Vec::from_iter((0..model.workloads.len()).filter(has_rate));
    (!all.is_empty()).then(|| Entry::surge(model, &all, SURGE))
}

/// The faults and the scenarios of the changed model, for both models: a new fault is no regression.
fn written(new: &Version<'_>, scenarios: &[Scenario]) -> Vec<Case> {
    let (model, sources) = (&new.loaded.model, &new.loaded.sources);
    let faults = Set::new(
        FAULTS,
        sources.value(FAULTS).unwrap_or_else(|| "[]".to_owned()),
    );
    let duration = Set::new("run.duration", model.run.duration.to_string());
    let case = |name: String, own: &[Set]| {
        let own = Vec::from_iter(own.iter().filter(|set| set.path != "name").cloned());
        Case {
            name,
            sets: [
                [&[faults.clone(), duration.clone()], &own[..]].concat(),
                own,
            ],
            is_calm: false,
            is_required: true,
        }
    };
    let is_stated = |list| sources.value(list).is_some_and(|list| list != "[]");
    let has_own = [FAULTS, DEPLOYMENTS, PUSHES].into_iter().any(is_stated);
    let own = has_own.then(|| case("the model's own faults".to_owned(), &[]));
    let named = |it: &Scenario| case(format!("scenario {}", it.name), &it.sets);
    own.into_iter().chain(scenarios.iter().map(named)).collect()
}

fn names(model: &Model) -> Vec<&str> {
    model.services.iter().map(|it| &*it.name).collect()
}

/// For each new name, the position of the old one. Names that only one side has were renamed, in their order.
pub(super) fn counterparts(old: &[&str], new: &[&str]) -> Vec<Option<usize>> {
    let mut gone = (0..old.len()).filter(|at| !new.contains(&old[*at]));
    let before = |name| old.iter().position(|it| it == name).or_else(|| gone.next());
    new.iter().map(before).collect()
}

/// The calls of a service, each with its caller and the layers of its policy.
fn calls_to(model: &Model, service: ServiceId) -> Vec<impl PartialEq + use<'_>> {
    let layers = |policy: Option<usize>| policy.map(|it| &model.policies[it].config);
    let workloads = model.workloads.iter();
    let workloads = workloads.filter(|it| it.target.service == service);
    let mut calls = Vec::from_iter(workloads.map(|it| (&it.name, layers(it.policy), false)));
    for caller in &model.services {
        for endpoint in &caller.endpoints {
            Step::walk(&endpoint.steps, &mut |step| {
                if let Step::Call {
                    target,
                    policy,
                    optional,
                } = step
                    && target.service == service
                {
                    calls.push((&caller.name, layers(*policy), *optional));
                }
            });
        }
    }
    calls
}

#[cfg(test)]
mod tests {
    #[test]
    fn names_are_paired_by_name_and_then_by_order() {
        let found = super::counterparts(&["a", "b", "c"], &["c", "x", "a", "y"]);
        assert_eq!(found, [Some(2), Some(1), Some(0), None]);
    }
}
