//! Which effects of an order a compensation takes back, and when.
//!
//! A model does not say what a compensation writes, so it takes back one write of each table that its step can write.
//! If it calls the table's owner, directly or not, that happens when the owner has served such a request. Otherwise it happens when
//! the compensation succeeds. A compensation that finds no write changes nothing, as a refund needs a charge.

use super::store::TakenBack;
use crate::core::{Core, OrderId, Program, TaskId};
use model::{
    Caller, EndpointKind, Model, Participant, ServiceId, Step, Table, Target, calls_behind,
    endpoint_kind,
};
use std::collections::BTreeMap;

/// A set of the effects of an order, with a bit for each.
pub(super) type Effects = u16;

/// The compensations of all participants.
#[derive(Debug, Default)]
pub(in crate::core) struct Compensations {
    /// By `transaction` step and participant; empty without orders.
    reach: Vec<Vec<Reach>>,
    /// The endpoints that take effects back for a compensation, with the effects in the stores of their service.
    takers: BTreeMap<Target, Effects>,
    /// By effect.
    tables: Vec<u32>,
}

/// What the work of a participant can write, by what takes it back.
#[derive(Clone, Copy, Default, Debug)]
struct Reach {
    /// In its own local transaction.
    local: Effects,
    /// Through calls and messages, at owners that the compensation reaches.
    by_owner: Effects,
    /// The same at the other owners.
    by_success: Effects,
}

impl Compensations {
    pub(super) fn new(model: &Model, program: &Program) -> Self {
        let mut all = Self::default();
        let Some(orders) = &model.orders else {
            return all;
        };
        all.tables = Vec::from_iter(orders.effects.iter().map(|it| program.table(*it)));
        for (_, transaction) in &program.transactions {
            let is_atomic = transaction.protocol.is_two_phase();
            let parts = transaction.participants.iter().filter(|_| !is_atomic);
            let reach = Vec::from_iter(parts.map(|part| all.add(model, &orders.effects, part)));
            all.reach.push(reach);
        }
        all
    }

    fn add(&mut self, model: &Model, effects: &[Table], part: &Participant) -> Reach {
        let local = written_by(model, effects, part.work);
        let remote = behind(model, part.work).map(|target| written_by(model, effects, target));
        let remote = remote.fold(0, |all, own| all | own);
        let mut by_owner = 0;
        for target in part.undo.into_iter().flat_map(|undo| behind(model, undo)) {
            let owned = select(effects, |table| {
                model.stores[table.store].owner == target.service
            });
            if owned & remote != 0
                && target.service != part.work.service
                && endpoint_kind(model, target) != Some(EndpointKind::Read)
            {
                self.takers.insert(target, owned);
                by_owner |= owned & remote;
            }
        }
        Reach {
            local,
            by_owner,
            by_success: remote & !by_owner,
        }
    }

    /// The services that must look at each request, as it may take an effect back.
    pub(in crate::core) fn services(&self) -> impl Iterator<Item = ServiceId> {
        self.takers.keys().map(|target| target.service)
    }

    fn reach(&self, (step, part): (u32, u32)) -> Reach {
        let parts = self.reach.get(step as usize);
        parts.map_or_else(Reach::default, |parts| parts[part as usize])
    }
}

/// The endpoints that one can lead to.
fn behind(model: &Model, endpoint: Target) -> impl Iterator<Item = Target> {
    let calls = calls_behind(model, [Caller::Endpoint(endpoint)]);
    calls.into_iter().map(|call| call.target)
}

fn written_by(model: &Model, effects: &[Table], endpoint: Target) -> Effects {
    let steps = model.steps_in_any_version(endpoint);
    select(effects, |effect| {
        Step::any(
            steps.clone(),
            &|step| matches!(step, Step::Write { table, .. } if *table == effect),
        )
    })
}

fn select(effects: &[Table], is_wanted: impl Fn(Table) -> bool) -> Effects {
    let wanted = (0..).zip(effects).filter(|(_, table)| is_wanted(**table));
    wanted.fold(0, |all, (number, _): (u32, _)| all | 1 << number)
}

impl Core {
    /// The compensation of a participant of a `transaction` step begins. Returns the number that it carries in the place of its order's.
    pub(crate) fn begin_compensation(&mut self, order: OrderId, of: (u32, u32)) -> OrderId {
        let effects = self.data.compensations.reach(of).by_owner;
        self.data.orders.begin_compensation(order, effects)
    }

    /// Its handler has succeeded.
    pub(crate) fn compensation_succeeded(&mut self, order: OrderId, of: (u32, u32)) {
        self.take_back(order, self.data.compensations.reach(of).by_success);
    }

    /// A participant has logged that work which it had committed is undone.
    pub(crate) fn work_undone(&mut self, order: OrderId, of: (u32, u32)) {
        self.take_back(order, self.data.compensations.reach(of).local);
    }

    /// The handler of a request has succeeded, which may be one that a compensation has caused.
    pub(in crate::core) fn serve_compensation(&mut self, root: TaskId) {
        let task = &self.tasks[root];
        let order = task.origin.order;
        if let Some(effects) = self.data.orders.compensated_by(order)
            && let Some(endpoint) = self.program.endpoint_at(task.pc)
        {
            let target = Target {
                service: self.instances[task.instance].service as usize,
                endpoint: endpoint as usize,
            };
            let owned = self.data.compensations.takers.get(&target);
            self.take_back(order, effects & owned.unwrap_or(&0));
        }
    }

    fn take_back(&mut self, order: OrderId, effects: Effects) {
        let data = &mut self.data;
        let order = data.orders.order_of(order);
        let tables = (0..).zip(&data.compensations.tables);
        for (_, &table) in tables.filter(|(number, _): &(u32, _)| effects >> number & 1 == 1) {
            if let Some(effect) = data.orders.effect(order, table)
                && let Some(is_corrupt) = data.orders.take_back(effect)
            {
                data.stores.log_compensation(TakenBack {
                    at: self.now,
                    table,
                    effect,
                    is_corrupt,
                });
            }
        }
    }
}
