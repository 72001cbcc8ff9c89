//! The signals of one link of a chain: by its kind, by what it is due to, and by its mechanism.

use super::{ATTENDS, DECIDES, PRECEDES, Reader, SPREADS, counter, decides_if};
use crate::diagnosis::content::diagnosis::Symptom;
use crate::diagnosis::settings::signal::Signal::*;
use crate::diagnosis::settings::written::{CONFIG, ZONES};
use crate::record::mechanism::{Mechanism as M, Role};
use crate::record::{Cause, CauseKind as C, DueKind, Feature, edge};

impl<'a> Reader<'_, 'a> {
    pub(super) fn link(&mut self, link: &'a Cause, position: usize) {
        let (at, service) = (&*link.at, edge::callee(&link.at));
        let is_root = at == self.witness.place();
        let nearness = decides_if(is_root, SPREADS);
        match link.what {
            C::Failed => self.call(at, link.how.as_deref(), position + 1),
            C::Waiting => self.call(at, None, position + 1),
            C::Refused if link.mechanism().is_none() => {
                self.add(BudgetSpent, at, decides_if(!self.is_overload(), ATTENDS))
            }
            C::Refused | C::NoConnection | C::Admission => {
                self.add(Rejected, at, SPREADS);
                // Each instance has a limit of its own.
                self.add_if(
                    is_root && self.is_overload(),
                    FewInstances,
                    edge::service(edge::caller(at)),
                    ATTENDS,
                );
            }
            C::Held | C::Connection | C::Paced => self.add(
                Held,
                at,
                decides_if(
                    self.holds_others(position) || self.symptom == Symptom::Slow,
                    ATTENDS,
                ),
            ),
            C::Full => self.add(Overflowed, at, DECIDES),
            C::Overdue => self.add(Overdue, at, nearness),
            C::Queued | C::InVain => {
                let nearness = nearness * decides_if(!self.is_chance_queue(), SPREADS);
                self.add(LongQueue, at, nearness);
                self.add(Admitted, at, nearness);
                self.add(Held, at, ATTENDS);
                let full = self
                    .view
                    .record
                    .services
                    .get(at)
                    .and_then(|own| own.mean("batches.full"));
                self.add_if(
                    full.is_some(),
                    Batched,
                    at,
                    PRECEDES * (1.0 - full.unwrap_or(1.0)).max(SPREADS),
                );
            }
            C::Missed => self.add(
                Missed,
                at,
                if self.is_overload() {
                    PRECEDES
                } else {
                    SPREADS
                },
            ),
            // A participant that refuses, fails or finds a key locked ends a transaction before any timer does.
            C::Aborted => self.add_if(
                !matches!(
                    self.witness.mechanism,
                    M::Participant | M::Lock | M::Errors | M::Down | M::StaleEndpoints
                ),
                Aborted,
                at,
                decides_if(
                    self.witness.mechanism.role() == Role::Activity,
                    if is_root { SPREADS } else { ATTENDS },
                ),
            ),
            C::Transaction => self.add(Undecided, at, SPREADS),
            C::QueueFull => self.add(NotPublished, at, SPREADS),
            _ => {}
        }
        if link.is_connecting() {
            let pools = self.view.record.pools.keys();
            for pool in pools.filter(|pool| edge::service(pool) == edge::caller(at)) {
                self.add(Connecting, pool, PRECEDES);
            }
        }
        match link.due_to.as_ref().map(|due| due.kind) {
            Some(DueKind::Config) => self.release(CONFIG),
            Some(DueKind::Deployment)
                if matches!(
                    link.what,
                    C::Failing | C::Computing | C::Sleeping | C::Changed
                ) =>
            {
                self.release(service)
            }
            Some(DueKind::Deployment) => self.add(
                Replaced,
                service,
                if link.how.is_none() || link.holder().is_some() {
                    PRECEDES
                } else {
                    ATTENDS
                },
            ),
            Some(DueKind::ColdCode) => self.add(Of(M::ColdCode), service, DECIDES),
            Some(DueKind::Liveness) => self.add(Of(M::Restarts), service, DECIDES),
            Some(DueKind::Memory) if link.what != C::Computing => {
                self.add(Of(M::OutOfMemory), service, DECIDES);
                self.add(FewInstances, service, ATTENDS);
            }
            Some(DueKind::Exit) => {
                self.add(Of(M::Exits), service, DECIDES);
                self.add(Absent, service, ATTENDS);
                if let Some(queue) = self.view.poisonous_queue(service) {
                    self.add(Poisoned, queue, DECIDES);
                }
            }
            Some(DueKind::NoRoom) => self.add(Of(M::NoRoom), ZONES, PRECEDES),
            Some(DueKind::Neighbour) => self.add(FullNodes, ZONES, DECIDES),
            Some(DueKind::Step) => self.add(Switched, service, DECIDES),
            _ => {}
        }
        if position == self.witness.root
            && matches!(
                self.witness.mechanism,
                M::Workers | M::Cores | M::HotInstance
            )
        {
            let is_uneven = self.witness.mechanism == M::HotInstance;
            self.add(
                Of(self.witness.mechanism),
                at,
                if is_uneven { PRECEDES } else { DECIDES },
            );
            self.capacity(service, DECIDES);
        }
        if let Some(mechanism) = link.mechanism() {
            self.mechanism(mechanism, position, nearness);
        }
    }

    fn mechanism(&mut self, mechanism: M, position: usize, nearness: f64) {
        let (link, record) = (self.witness.chain[position], self.view.record);
        let (at, service) = (&*link.at, edge::callee(&link.at));
        // An instance that no fault has hit was stopped on purpose.
        let is_stop = link
            .due_to
            .as_ref()
            .is_none_or(|due| due.kind == DueKind::Deployment);
        let is_unexplained = position + 1 == self.witness.chain.len();
        match mechanism {
            M::CircuitBreaker => {
                self.add(Of(mechanism), at, DECIDES);
                self.add(
                    SlowCalls,
                    at,
                    if is_unexplained { PRECEDES } else { ATTENDS },
                );
            }
            M::Connections => {
                let mut timeouts = self.view.settings("connections.idle_timeout", at);
                let closes = timeouts.any(|timeout| timeout.conflict.is_some());
                self.add_if(closes, Closed, at, DECIDES);
                self.add(Of(mechanism), at, decides_if(!closes, SPREADS));
            }
            M::ColdStart => {
                self.add(Of(mechanism), at, PRECEDES);
                self.capacity(service, SPREADS);
            }
            M::Workers | M::Cores => {
                self.add(Of(mechanism), at, nearness);
                self.capacity(service, nearness);
            }
            M::Blocked => self.add(Of(M::LoadShedding), at, DECIDES),
            M::Pool if self.witness.mechanism == M::Contention => self.add(Admitted, at, DECIDES),
            M::Pool => {
                let is_locked = self.view.is_behind_exclusive(at);
                self.add(Exclusive, at, decides_if(is_locked, SPREADS));
                self.add_if(
                    !is_locked,
                    Of(mechanism),
                    at,
                    decides_if(link.what == C::NoConnection, nearness),
                );
            }
            M::Contention => {
                self.add(Of(mechanism), at, nearness);
                self.add(Admitted, at, nearness);
                // The pools of its callers decide how many requests it has at a time.
                for pool in record.pools.keys() {
                    let calls = |link: &&Cause| {
                        edge::caller(&link.at) == edge::service(pool)
                            && edge::callee(&link.at) == at
                    };
                    self.add_if(
                        self.witness.chain.iter().any(calls),
                        Admitted,
                        pool,
                        nearness,
                    );
                }
            }
            M::Ejection => self.add(Ejected, service, DECIDES),
            M::StaleEndpoints | M::Paused | M::PacketLoss | M::ReadOnly => {
                self.add_if(
                    link.due_to.is_some() || mechanism != M::PacketLoss,
                    Unnoticed,
                    service,
                    DECIDES,
                );
                self.add(NotEjected, service, DECIDES);
                self.add(Of(mechanism), service, PRECEDES);
                self.add_if(
                    self.view.has(service, Feature::SelfPreservation),
                    Preserved,
                    service,
                    PRECEDES,
                );
                self.add_if(
                    is_stop && mechanism == M::StaleEndpoints,
                    StoppedEarly,
                    service,
                    PRECEDES,
                );
                self.leadership(service, mechanism);
            }
            M::Errors | M::SelfTime | M::Network if link.event().is_some() => {
                self.add(
                    NotEjected,
                    service,
                    decides_if(!self.is_overload(), SPREADS),
                );
                self.add(Unnoticed, service, ATTENDS);
            }
            M::InFlight => self.add(Killed, service, decides_if(is_stop, ATTENDS)),
            M::Down | M::NoEndpoints => {
                let is_dropped = mechanism == M::NoEndpoints
                    && counter(&record.discovery, service, "false_positives") > 0;
                self.add_if(is_dropped, Dropped, service, PRECEDES);
                self.add(Absent, service, nearness * decides_if(!is_dropped, SPREADS));
                self.add_if(!is_dropped, Absent, ZONES, nearness);
                let is_single = self
                    .view
                    .service(service)
                    .is_some_and(|own| own.instances == 1);
                self.add_if(is_single, FewInstances, service, DECIDES);
                self.leadership(service, mechanism);
            }
            M::Failover | M::Replication => {
                self.add(Of(mechanism), at, nearness);
                self.leadership(service, mechanism);
            }
            M::Lock | M::InDoubt => {
                for coordinator in record.transactions.keys().map(|step| edge::service(step)) {
                    self.add(Locked, coordinator, nearness);
                    self.add(
                        Undecided,
                        coordinator,
                        decides_if(mechanism == M::InDoubt, ATTENDS),
                    );
                }
            }
            // No failure of a handler explains it.
            M::Redelivery if is_unexplained => {
                self.add(AckOverdue, at, DECIDES);
                self.add_if(self.symptom == Symptom::Slow, Of(mechanism), at, SPREADS);
            }
            M::Redelivery if self.symptom != Symptom::Slow => {}
            M::Messaging if link.how.is_some() => self.add(Unacknowledged, at, nearness),
            M::Messaging if self.witness.mechanism != M::QueueFull => {
                self.add(Batched, at, nearness)
            }
            M::Messaging | M::QueueFull => {
                self.add(Of(M::QueueFull), at, PRECEDES);
                self.mechanism(M::Prefetch, position, DECIDES);
            }
            M::Prefetch | M::Partition => {
                self.add(Of(mechanism), at, nearness);
                self.view
                    .consumers(at)
                    .iter()
                    .for_each(|consumer| self.capacity(consumer, SPREADS));
            }
            // A limit that rejects a request decides its fate, whatever has filled it.
            _ => self.add(
                Of(mechanism),
                at,
                decides_if(!matches!(link.what, C::Held | C::Connection), nearness),
            ),
        }
    }
}
