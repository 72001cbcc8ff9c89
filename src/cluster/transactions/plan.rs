//! The `transaction` steps of a model, and what is drawn when a transaction begins: the participating
//! instances, and the keys that they lock.

use super::events::JobKind;
use super::sites::Sites;
use super::transaction::{Few, NOWHERE, Part};
use crate::core::{Core, Keys, NO_KEY, NONE, Origin, Program, SlotId, sampler};
use clock::Duration;
use engine::{Keyed, Sampler};
use model::{
    Model, OnConflict, Participant, PolicyId, RecoveryJob, Target, TransactionKeys,
    TransactionProtocol,
};

/// Separates the draws that are made from the key of a transaction.
pub(crate) mod purpose {
    pub(crate) const PICK: u64 = 0x7069_636b_0000_0000;
    pub(crate) const KEYS: u64 = 0x6b65_7973_0000_0000;
    pub(crate) const WORK: u64 = 0x776f_726b_0000_0000;
    pub(crate) const UNDO: u64 = 0x756e_646f_0000_0000;
    pub(crate) const CONFIRM: u64 = 0x636f_6e66_0000_0000;
    pub(crate) const RACE: u64 = 0x7261_6365_0000_0000;
    pub(crate) const FORCE: u64 = 0x666f_7263_6500_0000;
}

/// A `transaction` step of a model, as results name it.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct TransactionStep {
    /// `service.endpoint` of its handler. From the second step of one handler on, with its number:
    /// `service.endpoint#2`.
    pub name: String,
    /// The name of the protocol in the model language.
    pub protocol: &'static str,
    /// Whether it has a `lock_timeout`.
    pub has_lock_timeout: bool,
}

/// A `transaction` step, in the form that the simulation needs.
#[derive(Debug)]
pub(crate) struct Plan {
    pub(crate) protocol: TransactionProtocol,
    pub(crate) parts: Vec<Participation>,
    /// The coordinating service, if that is not the handler's own.
    pub(crate) coordinator: Option<u32>,
    pub(crate) timeout: Duration,
    pub(crate) retry: Duration,

    pub(crate) force: Sampler,
    pub(crate) on_conflict: OnConflict,
    pub(crate) lock_timeout: Option<Duration>,
    /// `None`: the key of the request.
    keys: Option<(Keys, u32)>,
    /// By participant: the keys that it has instead.
    own_keys: Vec<Option<(Keys, u32)>>,
}

/// A participating service.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Participation {
    pub(crate) service: u32,
    endpoints: Participant,
    /// That of the calls for its work.
    pub(crate) policy: Option<PolicyId>,
}

impl Participation {
    /// Whether its work is undone after it has certainly failed in this way.
    pub(super) fn undoes(&self, failure: policy::Outcome) -> bool {
        self.endpoints.undo_on.contains(failure)
    }

    /// `None` if a message is enough.
    pub(super) fn target(&self, kind: JobKind) -> Option<Target> {
        match kind {
            JobKind::Work => Some(self.endpoints.work),
            JobKind::Undo => self.endpoints.undo,
            JobKind::Confirm => self.endpoints.confirm,
        }
    }
}

/// The steps of a model, by their numbers, with the names in results.
pub(crate) fn steps(program: &Program, model: &Model) -> Vec<TransactionStep> {
    let mut steps: Vec<TransactionStep> = Vec::new();
    for (target, transaction) in &program.transactions {
        let name = model.target_name(*target);
        let numbered = |step: &TransactionStep| step.name.split('#').next() == Some(&name);
        let before = steps.iter().filter(|step| numbered(step)).count();
        let protocol = match transaction.protocol {
            TransactionProtocol::Xa { .. } => "xa",
            TransactionProtocol::TwoPhaseCommit { .. } => "two_phase_commit",
            TransactionProtocol::Saga { .. } => "saga",
            TransactionProtocol::Tcc { .. } => "tcc",
        };
        let name = match before {
            0 => name,
            n => format!("{name}#{}", n + 1),
        };
        steps.push(TransactionStep {
            name,
            protocol,
            has_lock_timeout: transaction.lock_timeout.is_some(),
        });
    }
    steps
}

impl Plan {
    /// The plan of the step with this number.
    pub(crate) fn new(program: &Program, step: usize) -> Self {
        let (handler, transaction) = &program.transactions[step];
        let parts = transaction
            .participants
            .iter()
            .map(|&endpoints| Participation {
                service: endpoints.work.service as u32,
                endpoints,
                policy: endpoints.policy,
            });
        let parts = parts.collect();
        // For a coordinator in the handler's own service, the handler's instance is chosen.
        let coordinator = (transaction.coordinator).filter(|service| *service != handler.service);
        Self {
            protocol: transaction.protocol,
            parts,
            coordinator: coordinator.map(|service| service as u32),
            timeout: transaction.prepare_timeout,
            retry: transaction.retry_interval,
            force: sampler::lower(&transaction.force),
            on_conflict: transaction.on_conflict,
            lock_timeout: transaction.lock_timeout,
            keys: drawn(transaction.keys),
            own_keys: (transaction.participants.iter())
                .map(|part| drawn(part.keys?))
                .collect(),
        }
    }

    pub(super) fn is_xa(&self) -> bool {
        matches!(self.protocol, TransactionProtocol::Xa { .. })
    }

    /// Whether a try of TCC still reserves after its cancel.
    pub(super) fn lacks_fence(&self) -> bool {
        matches!(
            self.protocol,
            TransactionProtocol::Tcc {
                has_fence: false,
                ..
            }
        )
    }

    /// Whether keys are locked as PostgreSQL locks rows.
    pub(super) fn has_row_locks(&self) -> bool {
        self.on_conflict == OnConflict::Race
    }

    pub(super) fn recovery(&self) -> Option<RecoveryJob> {
        match self.protocol {
            TransactionProtocol::Xa { recovery } => recovery,
            _ => None,
        }
    }

    pub(super) fn undo_attempts(&self) -> Option<u32> {
        match self.protocol {
            TransactionProtocol::Saga { undo_attempts } => undo_attempts,
            _ => None,
        }
    }

    /// Whether its instances are chosen before they are called, as *Prepare* names all of them.
    pub(super) fn is_pinned(&self) -> bool {
        matches!(self.protocol, TransactionProtocol::TwoPhaseCommit { .. })
    }

    /// Whether lost messages are sent again.
    pub(crate) fn retransmits(&self) -> bool {
        self.is_xa() || self.timeout == Duration::MAX
    }

    /// The keys that the participant with this number locks, in order.
    fn keys(&self, key: u64, part: u64, origin: Origin) -> Few<u32> {
        let own = self.own_keys.get(part as usize).and_then(Option::as_ref);
        let Some((keys, each)) = own.or(self.keys.as_ref()) else {
            return match origin.key {
                NO_KEY => Few::new(),
                key => Few::from(&[key]),
            };
        };
        let mut bits = Keyed::new(Keyed::child(key ^ purpose::KEYS, part));
        let mut drawn = Few::new();
        for _ in 0..*each {
            let key = keys.draw(&mut bits);
            if !drawn.contains(&key) {
                drawn.push(key);
            }
        }
        drawn
    }

    /// The participants of a new transaction. For the handler's own service, the handler's instance takes part. In
    /// two-phase commit, the coordinator's balancers pick the others now; `None` if one knows no instance.
    pub(super) fn pick_parts(
        &self,
        core: &mut Core,
        sites: &Sites,
        (key, origin): (u64, Origin),
        [handler, coordinator]: [SlotId; 2],
    ) -> Option<Vec<Part>> {
        let parts = (0..)
            .zip(&self.parts)
            .map(|(number, &Participation { service, .. })| {
                let keys = self.keys(key, number, origin);
                let instance = if service == core.instances[handler].service {
                    handler
                } else if !self.is_pinned() {
                    return Some(Part::new(SlotId::NONE, NOWHERE, keys));
                } else {
                    let key = Keyed::child(key ^ purpose::PICK, number);
                    pick_at(core, service, key, origin, coordinator)?
                };
                Some(Part::new(
                    instance,
                    sites.of_participant(service, instance),
                    keys,
                ))
            });
        parts.collect()
    }
}

/// The distribution of keys, and how many are drawn; `None` for the key of the request.
fn drawn(keys: TransactionKeys) -> Option<(Keys, u32)> {
    match keys {
        TransactionKeys::OfRequest => None,
        TransactionKeys::Drawn { count, zipf, each } => {
            Some((Keys::new(model::Keys { count, zipf }), each))
        }
    }
}

/// The instance of a service that a caller picks: itself, if that is its own service.
pub(super) fn pick_at(
    core: &mut Core,
    service: u32,
    key: u64,
    origin: Origin,
    caller: SlotId,
) -> Option<SlotId> {
    if service == core.instances[caller].service {
        return Some(caller);
    }
    let peers = core.peers_of(caller, service);
    let local = core.peers[peers].pick(core.now, key, origin, &core.instances);
    (local != NONE).then(|| core.first_instances[service as usize] + local)
}
