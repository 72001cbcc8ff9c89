//! Asks `size` what a load needs beyond what the system has.

use super::proposal::{Kind, Proposal};
use super::setup::Setup;
use super::{CapacityAfterLoss, Case, Headroom, LoadRow};
use crate::StudyError;
use crate::search::cure::listed;
use crate::search::size::{Survive, scale_up};
use crate::trials::quantity::significant;
use model::Discovery;

/// With so many replications, a size that stays unclear is judged by its means.
const MAX_REPLICATIONS: u32 = 8;

/// The capacity with one instance lost. Without any, spare instances would not help.
fn after_loss(headroom: &Headroom) -> Option<&CapacityAfterLoss> {
    let mut losses = headroom.after_loss.iter();
    losses.find(|loss| loss.case == Case::Instance && loss.capacity > 0.0)
}

/// Whether the load of a row is too much for the system as it is, with everything up or with one instance lost.
pub(super) fn is_short(row: &LoadRow, headroom: &Headroom) -> bool {
    !row.cells[0].trial.holds
        || after_loss(headroom).is_some_and(|loss| Some(loss.capacity) < row.load)
}

/// The change for the load of a row, with that load if it is enough; `None` if nothing is needed, or nothing helps.
pub(super) fn size_for(
    setup: &Setup<'_>,
    row: &LoadRow,
    headroom: &Headroom,
) -> Result<Option<(Proposal, Option<f64>)>, StudyError> {
    let load = row.load.unwrap_or(headroom.capacity.own_load);
    let sets = setup.at(load / headroom.capacity.own_load, &[]);
    let mut tester = setup.tester(
        &sets,
        after_loss(headroom).map(|_| Survive::Instance),
        MAX_REPLICATIONS,
    );
    // Single instances, failovers and callers that notice nothing are matters of the safeguards.
    let services = &setup.model.services;
    tester.spared = Vec::from_iter((0..services.len()).filter(|id| {
        let service = &services[*id];
        let is_blind = service.discovery == Discovery::Static && service.outlier_ejection.is_none();
        service.max_instances() == 1 || service.has_leader() || is_blind
    }));
    tester.survive = tester
        .survive
        .filter(|_| tester.spared.len() < services.len());
    let mut found = scale_up(&tester)?;
    if !found.as_ref().is_some_and(|found| found.holds) && tester.survive.take().is_some() {
        found = scale_up(&tester)?;
    }
    Ok(found.filter(|found| !found.sets.is_empty()).map(|found| {
        let mut words = listed(found.clauses);
        if found.holds {
            let spare = tester.survive.map_or("", |_| " with one instance lost");
            words += &format!(", to carry {} req/s{spare}", significant(load, 3));
        }
        let proposal = Proposal {
            words,
            sets: found.sets,
            drawback: None,
            sharing_cores: Vec::new(),
            kind: Kind::Capacity,
        };
        (proposal, found.holds.then_some(load))
    }))
}
