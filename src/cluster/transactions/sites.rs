//! Where the state machines of transactions run.
//!
//! Each instance is a site. A participating service with a standby is one more: its log is replicated synchronously,
//! so the site moves to each new primary with its prepared transactions. The site of an instance that was removed moves to
//! another instance of its service, which finds the log in their database.

use super::disk::Disk;
use super::plan::Plan;
use super::transaction::Few;
use crate::core::{Address, Core, DrawNumbers, SlotId};
use model::Model;
use protocol::transaction::Site;
use std::ops::{Index, IndexMut};

/// All sites, by their numbers; none in a model without transactions.
#[derive(Debug, Default)]
pub(super) struct Sites {
    hosts: Vec<Host>,
    /// By service: the site that follows its primary.
    replicated: Vec<Option<Site>>,
}

/// What runs a site.
#[derive(Debug)]
pub(super) struct Host {
    pub(super) instance: SlotId,
    /// Whether that instance was the primary when it crashed, and no other one has been promoted yet.
    pub(super) awaits_promotion: bool,
    /// Whether that instance was removed, and no other one has taken over yet.
    pub(super) is_orphaned: bool,
    pub(super) disk: Disk,
    /// For its draws.
    pub(super) number: u64,
}

impl Sites {
    pub(super) fn new(model: &Model, core: &Core, plans: &[Plan]) -> Self {
        let mut sites = Self::default();
        if plans.is_empty() {
            return sites;
        }
        let mut numbers = DrawNumbers::default();
        for (id, instance) in core.instances.entries() {
            sites.add(id, numbers.next(Some(instance), 0));
        }
        for (service, &first) in model.services.iter().zip(&core.first_instances) {
            let site = service
                .standby
                .is_some()
                .then(|| sites.add(first, numbers.next(None, 0)));
            sites.replicated.push(site);
        }
        sites
    }

    fn add(&mut self, instance: SlotId, number: u64) -> Site {
        self.hosts.push(Host {
            instance,
            awaits_promotion: false,
            is_orphaned: false,
            disk: Disk::default(),
            number,
        });
        Site(self.hosts.len() as u32 - 1)
    }

    /// Timers at no site belong to the data of a service, which outlives its instances.
    pub(super) fn owner_of_timers(&self, site: Site) -> Address {
        (self.hosts.get(site.0 as usize)).map_or(Address::Nowhere, Host::address)
    }

    /// The sites of the instances of its service that an instance runs, which is usually its own.
    pub(super) fn run_by(&self, core: &Core, instance: SlotId) -> Few<Site> {
        let all = core.instances_of(core.instances[instance].service);
        Few::from_iter(
            all.map(Site::from)
                .filter(|site| self[*site].instance == instance),
        )
    }

    /// The site of a service with a standby.
    pub(super) fn replicated(&self, service: u32) -> Option<Site> {
        *self.replicated.get(service as usize)?
    }

    /// The site of a participant that is called at this instance.
    pub(super) fn of_participant(&self, service: u32, instance: SlotId) -> Site {
        self.replicated(service).unwrap_or(instance.into())
    }
}

impl Host {
    pub(super) fn address(&self) -> Address {
        Address::Instance(self.instance)
    }

    pub(super) fn is_up(&self, core: &Core) -> bool {
        !self.awaits_promotion && core.instances[self.instance].is_up()
    }
}

impl Index<Site> for Sites {
    type Output = Host;

    fn index(&self, site: Site) -> &Host {
        &self.hosts[site.0 as usize]
    }
}

impl IndexMut<Site> for Sites {
    fn index_mut(&mut self, site: Site) -> &mut Host {
        &mut self.hosts[site.0 as usize]
    }
}

impl From<SlotId> for Site {
    fn from(instance: SlotId) -> Self {
        Self(instance.into())
    }
}
