//! A lock that makes one instance of a service its master, and the session that holds it (`agent/consul/session_ttl.go`).

use super::datacenter::{Datacenter, Process};
use super::{part_of, runs};
use crate::core::{Address, Core, Notice, SlotId};
use clock::{Duration, Instant};
use model::SessionLock;

/// The leader ends a session after this many TTLs without a renewal (`SessionTTLMultiplier`).
const TTL_MULTIPLIER: u64 = 2;

#[derive(Debug)]
pub(super) struct Lock {
    settings: SessionLock,
    session: Option<Session>,
    /// The end of the lock delay.
    free_at: Instant,
    /// The instance that acts as the master, and the one that has had the lock last.
    master: Option<SlotId>,
    last_holder: Option<SlotId>,
    /// One TTL after the last renewal. A master that is cut off from the servers gives up then (`RenewPeriodic`).
    trusted_until: Instant,
}

#[derive(Clone, Copy, Debug)]
struct Session {
    holder: SlotId,
    /// Whether the process that has created it is gone. The next one does not know it.
    is_orphaned: bool,
    renew_at: Instant,
    expires_at: Instant,
}

impl Lock {
    pub(super) fn new(settings: SessionLock) -> Self {
        Self {
            settings,
            session: None,
            free_at: Instant::ZERO,
            master: None,
            last_holder: None,
            trusted_until: Instant::ZERO,
        }
    }

    /// The first instance has held the lock for long.
    pub(super) fn start(&mut self, core: &mut Core, datacenter: &mut Datacenter) {
        let holder = core.first_instances[datacenter.service as usize];
        let age = part_of(self.renewal_interval(), datacenter.stream(core, holder));
        self.renew(core, datacenter, holder, age);
        self.master = Some(holder);
    }

    /// An instance gives the lock up, if it has it and can. No lock delay follows.
    pub(super) fn release(&mut self, core: &Core, datacenter: &Datacenter, id: SlotId) {
        let can_write = core.instances[id].pauses == 0 && datacenter.takes_writes(core, id);
        self.session
            .take_if(|session| session.holder == id && !session.is_orphaned && can_write);
    }

    pub(super) fn crashed(&mut self, id: SlotId) {
        if let Some(session) = &mut self.session {
            session.is_orphaned |= session.holder == id;
        }
    }

    pub(super) fn review(
        &mut self,
        core: &mut Core,
        datacenter: &Datacenter,
        has_new_leader: bool,
    ) {
        let lifetime = self.lifetime();
        // A new leader does not know when sessions were renewed.
        if let Some(session) = self.session.as_mut().filter(|_| has_new_leader) {
            session.expires_at = datacenter.deadline(core, lifetime);
        }
        if let Some(session) = self.session.filter(|_| datacenter.has_leader()) {
            self.review_session(core, datacenter, session);
        }
        if self.session.is_none()
            && self.free_at <= core.now
            && let Some(successor) = self.successor(core, datacenter)
        {
            self.renew(core, datacenter, successor, Duration::ZERO);
        }
        let holder = self
            .session
            .filter(|session| !session.is_orphaned)
            .map(|session| session.holder);
        let is_cut_off = |id: &SlotId| !datacenter.reaches_servers(core, Address::Instance(*id));
        let holder = match self.master.filter(is_cut_off) {
            Some(master)
                if holder.is_none_or(|it| it == master) && core.now < self.trusted_until =>
            {
                datacenter.deadline(core, self.trusted_until.since(core.now));
                Some(master)
            }
            _ => holder.filter(|id| !is_cut_off(id)),
        };
        let master = holder
            .filter(|&id| runs(core, id) && datacenter.agent(core, id).process == Process::Running);
        if std::mem::replace(&mut self.master, master) != master {
            let service = datacenter.service;
            core.notify(master.map_or(Notice::LockLost { service }, Notice::LockHeld));
        }
    }

    fn review_session(&mut self, core: &mut Core, datacenter: &Datacenter, session: Session) {
        let holder = session.holder;
        let can_write =
            !session.is_orphaned && runs(core, holder) && datacenter.takes_writes(core, holder);
        if session.expires_at <= core.now || !datacenter.agent(core, holder).is_alive {
            self.session = None;
            self.free_at = datacenter.deadline(core, self.settings.lock_delay);
        } else if can_write && session.renew_at <= core.now {
            self.renew(core, datacenter, holder, Duration::ZERO);
        }
    }

    /// The session of `holder` was created or renewed `age` ago.
    fn renew(&mut self, core: &mut Core, datacenter: &Datacenter, holder: SlotId, age: Duration) {
        self.last_holder = Some(holder);
        self.trusted_until = core.now + self.settings.ttl.saturating_sub(age);
        self.session = Some(Session {
            holder,
            is_orphaned: false,
            renew_at: datacenter.deadline(core, self.renewal_interval().saturating_sub(age)),
            expires_at: datacenter.deadline(core, self.lifetime().saturating_sub(age)),
        });
    }

    /// An instance that can take the lock. Those that have been waiting for it come first.
    fn successor(&self, core: &Core, datacenter: &Datacenter) -> Option<SlotId> {
        let candidates = core.instances_of(datacenter.service).filter(|&id| {
            runs(core, id)
                && !core.instances[id].terminating
                && datacenter.agent(core, id).is_alive
                && datacenter.takes_writes(core, id)
                && datacenter.answers_watch(core, Address::Instance(id))
        });
        candidates.min_by_key(|&id| Some(id) == self.last_holder)
    }

    /// Half of the TTL, as in Consul's client for Go.
    fn renewal_interval(&self) -> Duration {
        Duration::from_nanos(self.settings.ttl.as_nanos().div_ceil(2))
    }

    fn lifetime(&self) -> Duration {
        self.settings.ttl.saturating_mul(TTL_MULTIPLIER)
    }
}
