//! The short faults that a model implies.

use super::probe::Probe;
use super::triggers::{Nature, Trigger};
use crate::catalogue::{Entry, Kind, Way, dependencies, surging};
use itertools::{Itertools, chain};
use model::{Model, Place};
use std::ops::RangeInclusive;
use trials::quantity::significant;

/// The shortest faults in seconds. A shorter crash is no different, as it loses the same state.
const MIN_PAUSE_S: f64 = 0.125;
const MIN_CRASH_S: f64 = 1.0;

/// What a slowdown and a surge of all traffic add to a factor of 1.
const SLOWDOWNS: RangeInclusive<f64> = 0.125..=31.0;
pub(super) const SURGES: RangeInclusive<f64> = 0.05..=3.0;

/// A small workload may add as many requests as a surge of all traffic, up to this multiple of its own.
const MAX_SURGE_OF_ONE: f64 = 9.0;

/// The shares of requests that fail. From half on, circuit breakers are meant to fail the others, too.
const ERROR_RATIOS: RangeInclusive<f64> = 0.005..=0.3;

/// Those that most often cascade come first. Of the instances of a service, the first stands for all.
pub(super) fn faults(model: &Model, catalogue: &[Entry], probe: &Probe<'_>) -> Vec<Trigger> {
    let services = || model.services.iter().enumerate();
    let whole = Vec::from_iter(services().map(|(id, _)| Place::Service(id)));
    let used = Vec::from_iter(dependencies(model).into_iter().map(Place::Service));
    let several =
        services().filter(|(id, service)| service.instances > 1 && !model.is_external(*id));
    let (leaders, firsts): (Vec<_>, Vec<_>) =
        several.partition(|(_, service)| service.has_leader());
    let leaders = Vec::from_iter(
        leaders
            .iter()
            .map(|(id, _)| Place::Instance(*id, Place::LEADER)),
    );
    let firsts = Vec::from_iter(firsts.iter().map(|(id, _)| Place::Instance(*id, 0)));
    let zones = Vec::from_iter(
        (0..model.zones.len())
            .filter(|_| model.zones.len() > 1)
            .map(Place::Zone),
    );
    let at = |places: &[&[Place]], words: &str, way: Way| {
        Vec::from_iter(places.concat().into_iter().map(|place| {
            let entry = match way {
                Way::Silent => Entry::cut_off(model, place),
                Way::Failing(ratio) => Entry::unavailable(model, place, ratio),
                way => Entry::at(model, place, way),
            };
            fault(format!("{} {words}", place.label(model)), entry, probe)
        }))
    };
    let own = catalogue
        .iter()
        .filter(|entry| entry.kind == Kind::Own && entry.has_length() && entry.place.is_none());
    chain!(
        at(&[&whole, &leaders], "pauses", Way::Paused(None)),
        surges(model, probe),
        at(&[&whole], "slows down", Way::Slow(1.0)),
        at(
            &[&leaders, &firsts, &zones, &whole],
            "is down",
            Way::Refusing
        ),
        own.map(|entry| fault(entry.name.clone(), entry.clone(), probe)),
        at(&[&whole], "fails", Way::Failing(0.0)),
        at(&[&firsts], "pauses", Way::Paused(None)),
        at(&[&leaders, &used], "is cut off", Way::Silent),
    )
    .collect()
}

fn fault(name: String, entry: Entry, probe: &Probe<'_>) -> Trigger {
    let sizes = match entry.kind {
        Kind::Slow => SLOWDOWNS,
        Kind::Surge => SURGES,
        Kind::Failing => ERROR_RATIOS,
        Kind::Refusing => MIN_CRASH_S..=probe.longest.as_secs_f64(),
        _ => MIN_PAUSE_S..=probe.longest.as_secs_f64(),
    };
    Trigger {
        name,
        length: entry.size.map(|_| probe.longest),
        entry,
        nature: Nature::Fault,
        sizes,
    }
}

fn surges(model: &Model, probe: &Probe<'_>) -> Vec<Trigger> {
    let all = surging(model);
    let together = (all.len() > 1).then(|| {
        fault(
            "all traffic surges".to_owned(),
            Entry::surge(model, &all, 1.0),
            probe,
        )
    });
    let each = all.iter().map(|&id| {
        let largest = SURGES.end() * probe.normal.load / probe.normal.subjects[id].rate;
        let name = format!("traffic of {} surges", model.workloads[id].name);
        Trigger {
            sizes: *SURGES.start()..=significant(largest.min(MAX_SURGE_OF_ONE), 1),
            ..fault(name, Entry::surge(model, &[id], 1.0), probe)
        }
    });
    chain(together, each).collect_vec()
}
