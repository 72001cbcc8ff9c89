//! Effects of a loss beyond less capacity: services without any instance, and callers that still send to lost
//! instances.

use clock::Duration;
use cluster::World;
use itertools::Itertools;
use measure::key::{Figure, Kind};
use model::{Model, Place, ReplicationProtocol, Service};
use record::edge;
use record::error::StudyError;
use trials::loss::Loss;
use trials::scales::startup;
use trials::variant::Variant;

/// Callers that send less than this share of their attempts to lost instances have detected the loss.
const FOUND_OUT: f64 = 0.01;

/// Services that are called, or hold a message queue, and have no instance left; then those that have no majority.
pub fn gone(model: &Model, loss: &Loss) -> Result<[Vec<String>; 2], StudyError> {
    let places = loss.places(model)?;
    let world = World::new(model, model.run.seed, 0);
    let mut left = world.instances_outside(&places);
    for (service, left) in left.iter_mut().enumerate() {
        if *left == 0 && moves(model, service, &places) {
            *left = 1;
        }
    }
    let is_called = |name: &str| {
        let mut targets = world.edges().iter().map(|edge| edge.target.as_str());
        targets.any(|target| edge::service(target) == name)
    };
    let holds_queue = |name: &str| {
        let mut brokers = model.queues.iter().filter_map(|queue| queue.broker);
        brokers.any(|broker| model.services[broker].name == name)
    };
    let names = |is_wanted: &dyn Fn(&Service, u32) -> bool| {
        let services = model
            .services
            .iter()
            .zip(&left)
            .filter(|(it, left)| is_wanted(it, **left));
        services.map(|(it, _)| it.name.clone()).collect()
    };
    let votes = |it: &Service| {
        it.replication
            .as_ref()
            .is_some_and(|it| it.protocol != ReplicationProtocol::PrimaryBackup)
    };
    Ok([
        names(&|it, left| left == 0 && (is_called(&it.name) || holds_queue(&it.name))),
        names(&|it, left| left > 0 && votes(it) && 2 * left <= it.instances),
    ])
}

/// Whether an instance of a service that is lost with its node starts on another one while the run lasts.
fn moves(model: &Model, service: usize, lost: &[Place]) -> bool {
    let is_left = |(zone, node)| {
        !lost.contains(&Place::Zone(zone)) && !lost.contains(&Place::Node(zone, node))
    };
    if !model.needs_room(service) || lost.contains(&Place::Service(service)) {
        return false;
    }
    let placed = model.placed();
    placed.places[service].iter().flatten().any(|&own| {
        let waiting = model.reschedule_after(service, own.0);
        !is_left(own)
            && waiting.is_some_and(|it| it < model.run.duration)
            && placed.scheduler.find(service, own, is_left).is_some()
    })
}

/// The time after which the last instance of some lost nodes or zones has started elsewhere; `None` if none moves.
pub(crate) fn moving(model: &Model, lost: &[Place]) -> Option<Duration> {
    let zones = lost.iter().filter_map(|place| match place {
        Place::Zone(zone) | Place::Node(zone, _) => Some((*place, *zone)),
        _ => None,
    });
    let each = zones.flat_map(|(place, zone)| {
        let instances = model.instances_at(place).into_iter();
        instances.filter_map(move |(id, ..)| {
            let starting = Duration::from_secs_f64(startup(&model.services[id]));
            Some(model.reschedule_after(id, zone)?.saturating_add(starting))
        })
    });
    each.max()
}

/// Services with an instance that fits on no node at the start.
pub(crate) fn no_room(model: &Model) -> Vec<String> {
    let waiting = model.has_limited_nodes().then(|| model.placed().waiting);
    let services = waiting
        .into_iter()
        .flatten()
        .map(|(service, _)| service)
        .dedup();
    services.map(|it| model.services[it].name.clone()).collect()
}

/// Services whose callers sent a considerable share of their attempts to instances that were down.
pub(crate) fn unaware(variant: &Variant<'_>) -> Vec<String> {
    let calls = variant.keyed().keys(Kind::Call, Figure::SentToDead);
    let unaware = calls.filter(|key| {
        variant
            .values(*key)
            .iter()
            .any(|share| *share > Some(FOUND_OUT))
    });
    unaware
        .map(|key| edge::callee(key.component).to_owned())
        .unique()
        .collect()
}
