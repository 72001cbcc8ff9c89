//! The loads and faults under which a change is judged, those that matter most first.

use super::Version;
use crate::catalogue::{
    DEPLOYMENTS, Entry, FAULTS, Kind, Level, Mirrors, PUSHES, SLOW, Scope, Stage, catalogue,
    dependencies, double_load, faults_of_instance, faults_of_service, incoming_calls,
};
use model::{Model, Part, Place, Scenario, ServiceId, Set};
use sorted::{Order, SortedMap};
use trials::times::Times;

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
    /// Whether it is part of every day, as a restart is.
    pub(super) is_calm: bool,
    /// If instances have moved: the kind of its place and its fault, and the number of places that it stands for.
    pub(super) moved: Option<((Scope, Kind), u32)>,
    /// Whether it is run however long that takes.
    pub(super) is_required: bool,
}

/// `scenarios` are those of the changed model.
pub(super) fn cases(versions: &[Version<'_>; 2], scenarios: &[Scenario]) -> Vec<Case> {
    let [old, new] = versions.each_ref().map(|it| &it.loaded.model);
    let stages = |level| versions.each_ref().map(|it| Stage::of(it.loaded, level));
    let (mean, peak) = (stages(Level::Mean), stages(Level::Peak));
    let mut cases = vec![staged("calm", [old, new], &mean, &[None, None])];
    if peak.iter().any(|stage| stage.is_held) {
        cases.push(staged("peak load", [old, new], &peak, &[None, None]));
    }
    let surges = [old, new].map(double_load);
    if surges.iter().all(Option::is_some) {
        cases.push(staged(OVERLOAD, [old, new], &peak, &surges));
    }
    cases.extend(written(&versions[1], scenarios));

    let before = counterparts(&names(old), &names(new));
    let [old_calls, new_calls] = [old, new].map(incoming_calls);
    let is_changed = |service: ServiceId| {
        before[service].is_none_or(|before| {
            old.services[before] != new.services[service] || old_calls[before] != new_calls[service]
        })
    };
    let have_moved = old.places() != new.places();
    let mut staged_faults = Vec::new();
    for (entries, count) in distinct([old, new], faults(versions, &before)) {
        let Some(entry) = &entries[1] else { continue };

        let is_outage = matches!(entry.kind, Kind::Refusing | Kind::Silent | Kind::Restart);
        let is_main = is_outage || entry.rates.is_empty();
        let longest = peak[1].brief(new, Some(entry));
        let is_unchanged = !entry.service.map_or(have_moved, is_changed);
        let machines = entry.scope.filter(|_| have_moved && entry.is_of_machines());
        let mut case = staged(&entry.label(), [old, new], &peak, &entries);
        case.moved = machines.map(|scope| ((scope, entry.kind), count));
        staged_faults.push(((!is_main, is_unchanged, longest), case));
    }
    staged_faults.order_by_key(|(order, _)| *order);
    for (at, ((_, is_unchanged, _), mut case)) in staged_faults.into_iter().enumerate() {
        case.is_required = !is_unchanged && at < REQUIRED;
        cases.push(case);
    }
    cases
}

/// The same fault for both models. The old one stays calm while a service fails that it does not have.
type Fault = [Option<Entry>; 2];

/// The faults of each service, and all that `weakest` would try in the new model. `before` has the old services.
fn faults(versions: &[Version<'_>; 2], before: &[Option<ServiceId>]) -> Vec<Fault> {
    let [old, new] = versions.each_ref().map(|it| &it.loaded.model);
    let (used, mut entries) = (dependencies(new), Vec::new());
    for (service, before) in before.iter().enumerate() {
        let is_used = used.contains(&service);
        let is_slow = |entry: &Entry| entry.place.is_some_and(|(_, way)| way == SLOW);
        let own = faults_of_service(new, service).into_iter();
        entries.extend(own.filter(|entry| is_used || is_slow(entry)));
        let instances = before.map_or(0, |before| old.services[before].instances);
        if instances.max(new.services[service].instances) > 1 {
            entries.extend(faults_of_instance(new, service));
        }
    }
    let [of_old, of_new] = versions.map(|it| catalogue(it.loaded, &|kind, _| kind != Kind::Own));
    // The surge of all workloads is a case already.
    let is_new = |it: &Entry| it.kind != Kind::Surge || it.hits.len() < new.workloads.len();
    entries.extend(of_new.into_iter().filter(is_new));
    // A node or a zone that the change has emptied no longer hurts.
    let machines = of_old.iter().filter(|it| it.is_of_machines());
    entries.extend(machines.filter_map(|entry| {
        let (place, way) = entry.place?;
        let same = Entry::at(new, counterpart([new, old], place, None)?, way);
        (same.name == entry.name && same.hits.is_empty()).then_some(same)
    }));
    let pair = |entry: Entry| {
        let service = entry.service.map(|service| before[service]);
        let mut same = match (entry.place, service) {
            (_, Some(None)) => return Some([None, Some(entry)]),
            (Some((place, way)), _) => {
                Entry::at(old, counterpart([old, new], place, service.flatten())?, way)
            }
            (None, Some(service)) => {
                let is_same = |it: &&Entry| (it.kind, it.service) == (entry.kind, service);
                of_old.iter().find(is_same)?.clone()
            }
            (None, None) => of_old.iter().find(|it| it.name == entry.name)?.clone(),
        };
        // A change of `failure_rates` is no regression.
        same.size = entry.size;
        Some([Some(same), Some(entry)])
    };
    entries.into_iter().filter_map(pair).collect()
}

/// The place of the first model that has the name of this one in the second, or else one of its kind; `None` if it has no zones.
fn counterpart([old, new]: [&Model; 2], place: Place, service: Option<ServiceId>) -> Option<Place> {
    let zone = |zone: usize| {
        let name = &new.zones[zone].name;
        let named = old.zones.iter().position(|it| it.name == *name);
        let at = named.unwrap_or(zone % old.zones.len());
        Some((at, old.zones[at].nodes?))
    };
    Some(match place {
        Place::Service(_) => Place::Service(service?),
        Place::Instance(_, Place::LEADER) => Place::Instance(
            service.filter(|it| old.services[*it].has_leader())?,
            Place::LEADER,
        ),
        Place::Instance(_, number) => {
            Place::Instance(service?, number % old.services[service?].instances.max(1))
        }
        Place::Zone(at) => Place::Zone(zone(at)?.0),
        Place::Node(at, node) => zone(at).map(|(at, nodes)| Place::Node(at, node % nodes))?,
        Place::Part(part) => Place::Part(Part {
            service,
            zone: Some(zone(part.zone?)?.0),
            ..part
        }),
        Place::Workload(_) => return None,
    })
}

/// One of each group of faults that are mirror images in both models, with the size of the group.
fn distinct(models: [&Model; 2], faults: Vec<Fault>) -> Vec<(Fault, u32)> {
    let shapes = [0, 1].map(|side| {
        let entries = Vec::from_iter(faults.iter().filter_map(|it| it[side].clone()));
        let (mirrors, mut positions) = (Mirrors::of(models[side], &entries), 0..);
        let mut next = || positions.next().map(|at| mirrors.shape(&[at]));
        let shape = |it: &Fault| it[side].as_ref().and_then(|_| next());
        Vec::from_iter(faults.iter().map(shape))
    });
    let (mut kept, mut firsts) = (Vec::<(Fault, u32)>::new(), SortedMap::new());
    for (at, fault) in faults.into_iter().enumerate() {
        // Nodes and zones are added up if instances have moved, so they are kept apart from what else hits the same.
        let machines = fault[1].as_ref().filter(|it| it.service.is_none());
        let key = (
            shapes[0][at],
            shapes[1][at],
            machines.and_then(|it| it.scope),
        );
        let first = *firsts.entry(key).or_insert(kept.len());
        match kept.get_mut(first) {
            Some((_, count)) => *count += 1,
            None => kept.push((fault, 1)),
        }
    }
    kept
}

/// The same fault at the same times in both models.
fn staged(name: &str, models: [&Model; 2], stages: &[Stage; 2], entries: &Fault) -> Case {
    let onset = stages[0].onset.max(stages[1].onset);
    let [old, new] = [0, 1].map(|side| stages[side].brief(models[side], entries[1].as_ref()));
    let passes = entries[1].as_ref().and_then(|it| it.passes);
    let length = old.max(new).max(passes.unwrap_or_default());
    let sets = [0, 1].map(|side| {
        let mut entry = entries[side].clone();
        entry.iter_mut().for_each(|it| it.passes = passes);
        stages[side].passing(entry.as_ref(), onset, length).sets()
    });
    Case {
        name: name.to_owned(),
        sets,
        is_calm: entries[1].iter().all(|it| it.kind == Kind::Restart),
        moved: None,
        is_required: true,
    }
}

/// The faults and the scenarios of the changed model, for both models: a new fault is no regression.
fn written(new: &Version<'_>, scenarios: &[Scenario]) -> Vec<Case> {
    let (model, sources) = (&new.loaded.model, &new.loaded.sources);
    let faults = Set::new(FAULTS, sources.value(FAULTS).unwrap_or("[]".to_owned()));
    let [duration, _] = Times::of(model).sets();
    let case = |name: String, own: &[Set]| {
        let own = Vec::from_iter(own.iter().filter(|set| set.path != "name").cloned());
        let of_old = [&[faults.clone(), duration.clone()], &own[..]].concat();
        Case {
            name,
            sets: [of_old, own],
            is_calm: false,
            moved: None,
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
pub fn counterparts(old: &[&str], new: &[&str]) -> Vec<Option<usize>> {
    let mut gone = (0..old.len()).filter(|at| !new.contains(&old[*at]));
    let before = |name| old.iter().position(|it| it == name).or_else(|| gone.next());
    new.iter().map(before).collect()
}
