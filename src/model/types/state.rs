//! Which services hold data, and which endpoints write: as a model states it, or as its structure shows.

use super::Step;
use super::{Model, ServiceId, Target};
use std::collections::BTreeMap;

/// What a call of an endpoint does to data. A later kind allows fewer changes.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum EndpointKind {
    /// It changes nothing.
    Read,
    /// A second call has no further effect.
    IdempotentWrite,
    /// Each call has an effect.
    Write,
}

/// Whether a further instance of a service would lack the data of the others; `None` if the model does not tell.
///
/// Without `stateful`, a replicated service holds data, and one that already runs independent instances does not. A single
/// instance does if it has a store, a queue, a lock, `connections` or `contention`.
pub fn is_stateful(model: &Model, id: ServiceId) -> Option<bool> {
    let service = &model.services[id];
    let is_exclusive = |step: &Step| matches!(step, Step::Hold { usage, .. } if usage.is_exclusive);
    if service.is_stateful.is_some() {
        service.is_stateful
    } else if service.has_leader() || model.has_step(id, is_exclusive) {
        Some(true)
    } else if service.max_replicas() > 1 {
        Some(false)
    } else {
        let has_data = service.server.contention.is_some()
            || service.server.connection_rules.is_some()
            || service.pools.iter().any(|pool| pool.size == 1)
            || model.stores.iter().any(|store| store.owner == id)
            || model.queues.iter().any(|queue| queue.broker == Some(id));
        has_data.then_some(true)
    }
}

/// The kind of an endpoint; `None` if the model does not tell.
///
/// Without an entry in `endpoint_kinds`, it is the latest kind among its steps and the endpoints that it calls, in any
/// version. One unknown callee leaves it unknown, unless something else writes. If the steps do not tell, the `read_only` of
/// a standby does.
pub fn endpoint_kind(model: &Model, target: Target) -> Option<EndpointKind> {
    kind_of(model, target, &mut BTreeMap::new())
}

/// `known` also ends cycles of calls, which count as unknown.
fn kind_of(
    model: &Model,
    target: Target,
    known: &mut BTreeMap<Target, Option<EndpointKind>>,
) -> Option<EndpointKind> {
    let stated = model.services[target.service].endpoints[target.endpoint].kind;
    if stated.is_some() {
        return stated;
    }
    if let Some(kind) = known.get(&target) {
        return *kind;
    }
    known.insert(target, None);
    let (mut open, mut kinds) = (
        Vec::from_iter(model.steps_in_any_version(target)),
        Vec::new(),
    );
    while let Some(step) = open.pop() {
        open.extend(step.inner().into_iter().flatten());
        kinds.push(match step {
            Step::Read { .. } => Some(EndpointKind::Read),
            Step::Write { once: true, .. } => Some(EndpointKind::IdempotentWrite),
            Step::Write { .. } | Step::Replicate(_) | Step::Transaction(_) | Step::Publish(_) => {
                Some(EndpointKind::Write)
            }
            Step::Call { target, .. } => kind_of(model, *target, known),
            _ => continue,
        });
    }
    let latest = kinds.iter().copied().max().flatten();
    let standby = model.services[target.service].standby.as_ref();
    let of_standby = standby.map(|standby| {
        if standby.writes[target.endpoint] {
            EndpointKind::Write
        } else {
            EndpointKind::Read
        }
    });
    let kind = latest
        .filter(|kind| *kind == EndpointKind::Write || !kinds.contains(&None))
        .or(of_standby);
    known.insert(target, kind);
    kind
}
