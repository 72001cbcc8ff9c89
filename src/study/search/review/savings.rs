//! The instances and nodes that are not needed even at the horizon.

use super::Saving;
use super::sizing::Sizer;
use super::supply::{Supply, Unit, scales_out};
use crate::StudyError;
use crate::measure::exhausted::QUEUEING;
use crate::search::size::{Rigor, Survive};
use crate::search::{is_within, price};
use model::{Model, Set};

/// With fewer, a service or a cluster would become a single point of failure.
const MIN_COUNT: u32 = 2;
const MAX_TESTS: u32 = 3;

/// What can go from the model with these changes, at a multiple of the peak.
pub(super) fn savings(
    sizer: &Sizer<'_>,
    factor: f64,
    changes: &[Set],
) -> Result<Vec<Saving>, StudyError> {
    let mut kept = Vec::new();
    for _ in 0..MAX_TESTS {
        let Some(model) = sizer.model(factor, changes) else {
            break;
        };
        let is_free = |owner: &String| {
            !kept.contains(owner) && changes.iter().all(|set| !is_sized(set, owner))
        };
        let (found, sets) = by_utilization(sizer, model, factor, &is_free);
        if found.is_empty() {
            break;
        }
        let effort = sizer.setup.by_size(Rigor::Thorough, Rigor::Quick);
        let Some(tested) = sizer.test((factor, 1.0), &[changes, &sets].concat(), effort)? else {
            break;
        };
        if tested.trial.holds {
            return Ok(found);
        }
        // The bottleneck keeps what it has. If that is none of the services, the nodes do.
        let short = tested.trial.bottleneck.filter(|short| short.node.is_none());
        let short = short.filter(|short| found.iter().any(|saving| saving.name == short.service));
        let zones = Vec::from_iter(found.iter().filter(|saving| saving.is_zone));
        match short {
            Some(short) => kept.push(format!("services.{}", short.service)),
            None if zones.is_empty() => break,
            None => kept.extend(zones.iter().map(|zone| format!("zones.{}", zone.name))),
        }
    }
    Ok(Vec::new())
}

fn is_sized(set: &Set, owner: &str) -> bool {
    ["instances", "autoscale", "nodes", "cores", "workers"]
        .iter()
        .any(|key| is_within(&set.path, &format!("{owner}.{key}")))
}

/// Takes away what leaves nothing so busy that requests queue. That holds for the largest loss of the model, so that no
/// saving gives up what the plan was not asked for.
fn by_utilization(
    sizer: &Sizer<'_>,
    mut model: Model,
    factor: f64,
    is_free: &dyn Fn(&String) -> bool,
) -> (Vec<Saving>, Vec<Set>) {
    let setup = sizer.setup;
    let loss = if model.zones.len() > 1 {
        Survive::Zone
    } else {
        Survive::Node
    };
    let is_calm = |model: &Model, counts: &dyn Fn(Supply) -> bool| {
        let each =
            [loss, Survive::Instance].map(|loss| sizer.usage.fullest(model, Some(loss), counts));
        each.iter()
            .flatten()
            .all(|(_, share)| share * factor <= QUEUEING)
    };
    let (mut found, mut sets) = (Vec::new(), Vec::new());
    let mut save =
        |name: &String, is_zone, path: String, [from, to]: [u32; 2], each: Option<f64>| {
            let set = Set::new(path, to.to_string());
            let cost = each.map(|each| each * f64::from(from - to));
            found.push(Saving {
                name: name.clone(),
                is_zone,
                from,
                to,
                cost,
                setting: set.to_string(),
            });
            set
        };
    for (id, today) in setup.model.services.iter().enumerate() {
        let (owner, from) = (
            format!("services.{}", today.name),
            model.services[id].instances,
        );
        // The work of brokers and registries is not all simulated.
        let is_infrastructure = model::internal::infrastructure(&model).any(|used| used == id);
        if !scales_out(&model, id)
            || !is_free(&owner)
            || is_infrastructure
            || sizer.usage.spared.contains(&id)
        {
            continue;
        }
        let (mut unbound, mut least) = (today.clone(), MIN_COUNT);
        match &mut unbound.autoscale {
            Some(scale) if scale.min != from => continue,
            Some(scale) => {
                scale.min = MIN_COUNT.min(scale.max);
                least = setup.work.instances(id, &unbound, factor);
            }
            None => {}
        }
        let enough = (least..from).find(|count| {
            model.services[id].instances = *count;
            is_calm(&model, &|supply| {
                supply.service == id && supply.unit != Unit::Nodes
            })
        });
        model.services[id].instances = enough.unwrap_or(from);
        if let Some(to) = enough {
            let mut path = format!("{owner}.instances");
            if today.autoscale.is_some() {
                sets.push(Set::new(path, to.to_string()));
                path = format!("{owner}.autoscale.min");
            }
            sets.push(save(
                &today.name,
                false,
                path,
                [from, to],
                price(setup.own, today),
            ));
        }
    }
    let zones = setup.model.zones.iter().enumerate();
    let zones = Vec::from_iter(zones.filter(|(id, zone)| {
        model.node_size(*id).is_limited() && is_free(&format!("zones.{}", zone.name))
    }));
    // All zones give up a node at a time, so that they stay alike.
    while !zones.is_empty() && zones.iter().all(|(id, _)| model.zones[*id].nodes > Some(1)) {
        let mut fewer = model.clone();
        for (id, _) in &zones {
            fewer.zones[*id].nodes = model.zones[*id].nodes.map(|count| count - 1);
        }
        let has_room = fewer.placed().waiting.is_empty();
        if !has_room
            || fewer.limited_nodes().count() < MIN_COUNT as usize
            || !is_calm(&fewer, &|supply| supply.unit == Unit::Nodes)
        {
            break;
        }
        model = fewer;
    }
    for (id, zone) in zones {
        if let Some((from, to)) = zone
            .nodes
            .zip(model.zones[id].nodes)
            .filter(|(from, to)| to < from)
        {
            let path = format!("zones.{}.nodes", zone.name);
            sets.push(save(
                &zone.name,
                true,
                path,
                [from, to],
                model.node_size(id).price,
            ));
        }
    }
    found.sort_by(|a, b| b.cost.unwrap_or(0.0).total_cmp(&a.cost.unwrap_or(0.0)));
    (found, sets)
}
