//! Other changes, for when no number is enough. Each is tried at the numbers that came closest, and kept if it helps.
//! None touches the objectives or the faults.

use super::Trial;
use super::search::SMALLER;
use super::tester::{Effort, Tested, Tester};
use crate::StudyError;

use crate::record::bottleneck::{Bottleneck, Resource};

use model::{Discovery, Model, Placement, Service, Set, Sources, ZoneId};

/// A resource is short from this share on, and is multiplied by the second number.
const BUSY: f64 = 0.5;
const TIMES: u32 = 4;

/// A change in words, and as sets.
pub(super) type Change = (String, Vec<Set>);

/// Proposes a change of a model that has failed a trial.
type Proposal<'a> = &'a dyn Fn(&Model, &Trial) -> Option<Change>;

/// The changes that brought the objectives closer, and whether they hold with them.
pub(super) fn remedies(
    tester: &Tester<'_>,
    sources: &Sources,
    numbers: &[Set],
    mut now: Tested,
) -> Result<(Vec<Change>, bool), StudyError> {
    let (mut kept, mut sets) = (Vec::new(), Vec::new());
    // The least drastic first. More resources may be needed in two places.
    let proposals: [Proposal<'_>; 6] = [
        &|model, trial| more_zones(model, sources, trial),
        &discovery,
        &more_nodes,
        &more_resources,
        &more_resources,
        &more_instances,
    ];
    for remedy in proposals {
        let model = tester.bench.model(&[&sets, numbers].concat());
        let Some((words, change)) = model.and_then(|model| remedy(&model, &now.trial)) else {
            continue;
        };
        let is_sized = |set: &Set| numbers.iter().any(|number| number.path == set.path);
        if change.iter().all(is_sized) {
            continue;
        }
        let all = [&sets, &change, numbers].concat();
        let mut next = tester.test(&all, Effort::Quick, &now.demand.instances)?;
        if next.as_ref().is_some_and(|it| it.trial.holds) {
            next = tester.test(&all, Effort::Long, &now.demand.instances)?;
        }
        let Some(next) = next else { continue };
        if next.shortfall < SMALLER * now.shortfall || next.trial.lost.len() < now.trial.lost.len()
        {
            sets.extend(change.clone());
            kept.push((words, change));
            now = next;
        }
        if now.trial.holds {
            break;
        }
    }
    Ok((kept, now.trial.holds))
}

fn set(service: &Service, key: &str, value: impl ToString) -> Set {
    Set::new(
        format!("services.{}.{key}", service.name),
        value.to_string(),
    )
}

fn more_zones(model: &Model, sources: &Sources, trial: &Trial) -> Option<Change> {
    trial.lost.first()?;
    if let [only] = &model.zones[..] {
        let name = &only.name;
        let nodes = sources
            .value(&format!("zones.{name}"))
            .unwrap_or("{nodes: 2}".to_owned());
        let zones = ["", "-b", "-c"].map(|end| format!("{name}{end}: {nodes}"));
        let zones = Set::new("zones", format!("{{{}}}", zones.join(", ")));
        return Some(("three zones".to_owned(), vec![zones]));
    }
    let all = Vec::from_iter(model.zones.iter().map(|zone| &*zone.name)).join(", ");
    let is_pinned =
        |it: &&Service| matches!(&it.placement, Placement::Zones(own) if own.len() == 1);
    let spread = |service: &Service| {
        let path = format!("services.{}", service.name);
        // `zones` excludes `zone`, and a set cannot remove a key.
        match sources
            .value(&path)
            .zip(sources.value(&format!("{path}.zone")))
        {
            Some((whole, zone)) => {
                let (old, new) = (format!("zone: {zone}"), format!("zones: [{all}]"));
                Set::new(path, whole.replacen(&old, &new, 1))
            }
            None => set(service, "zones", format!("[{all}]")),
        }
    };
    let sets = model.services.iter().filter(is_pinned).map(spread);
    Some(("every service in all zones".to_owned(), sets.collect()))
}

/// For all services: the next loss hits others.
fn discovery(model: &Model, trial: &Trial) -> Option<Change> {
    trial.unaware.first()?;
    let services = model.services.iter().filter(|it| {
        let is_inside = it.placement != Placement::External;
        it.discovery == Discovery::Static && !it.has_leader() && is_inside
    });
    let sets = services.map(|it| set(it, "discovery", "health_check"));
    let words = "health checks, by which callers avoid lost instances";
    Some((words.to_owned(), sets.collect()))
}

/// The bottleneck, if it is short of something.
fn short<'a>(model: &'a Model, trial: &'a Trial) -> Option<(&'a Service, &'a Bottleneck)> {
    let found = trial.bottleneck.as_ref()?;
    let service = model.services.iter().find(|it| it.name == found.service)?;
    (found.busy >= BUSY || found.waiting >= 1.0).then_some((service, found))
}

/// The zone of the node that is the bottleneck.
fn full_zone(model: &Model, trial: &Trial) -> Option<ZoneId> {
    let (zone, _) = short(model, trial)?.1.node.as_ref()?.rsplit_once('-')?;
    model.zones.iter().position(|it| it.name == zone)
}

fn more_nodes(model: &Model, trial: &Trial) -> Option<Change> {
    let zone = &model.zones[full_zone(model, trial)?];
    let count = 2 * zone.nodes?;
    let set = Set::new(format!("zones.{}.nodes", zone.name), count.to_string());
    Some((format!("{count} nodes in zone `{}`", zone.name), vec![set]))
}

fn more_resources(model: &Model, trial: &Trial) -> Option<Change> {
    if let Some(zone) = full_zone(model, trial) {
        let (name, cores) = (&model.zones[zone].name, 2.0 * model.node_size(zone).cores?);
        let set = Set::new(format!("zones.{name}.cores"), cores.to_string());
        return Some((
            format!("nodes of {cores} cores in zone `{name}`"),
            vec![set],
        ));
    }
    let (service, found) = short(model, trial)?;
    let workers = f64::from(service.workers);
    let best = service.contention.map(|it| it.peak().round().max(1.0));
    let more = |now: f64| now * f64::from(TIMES);
    let (key, value) = match found.resource {
        Resource::Workers => {
            let best = best.unwrap_or(f64::INFINITY);
            ("workers".to_owned(), more(workers).min(best))
        }
        Resource::Cores => ("cores".to_owned(), more(service.cores())),
        Resource::Connections => {
            let mut pools = service.pools.iter();
            let pool = pools.find(|pool| Some(&pool.name) == found.pool.as_ref())?;
            (format!("pools.{}.size", pool.name), more(pool.size.into()))
        }
        Resource::Partition | Resource::Prefetch | Resource::Locks => return None,
    };
    let words = format!("`{}.{key}` of {value}", service.name);
    Some((words, vec![set(service, &key, value)]))
}

fn more_instances(model: &Model, trial: &Trial) -> Option<Change> {
    let (service, _) = short(model, trial)?;
    let count = TIMES * service.instances;
    let words = format!("{count} instances of `{}`", service.name);
    Some((words, vec![set(service, "instances", count)]))
}
