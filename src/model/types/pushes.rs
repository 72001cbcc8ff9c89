//! Config changes, and which of them are in effect when others were reverted or have not reached an instance yet.
//!
//! The changes are numbered from 1, and what an instance has is a list of these numbers. Any list may come about, so the model
//! is not read for each. It is read for each value that a [`Changeable`] part can get, and a run puts the parts together.

use super::{Caller, Distribution, PolicyId, Rollback, ServiceId, Strategy};
use clock::{Duration, Instant};
use std::collections::{BTreeMap, BTreeSet};

/// The configuration changes of a model.
#[derive(Clone, PartialEq, Debug)]
pub struct ConfigCentre {
    /// How running instances learn of a change.
    pub propagation: Propagation,
    /// In the order of their times.
    pub pushes: Vec<Push>,
    /// By change, from the first: the services whose settings, or the policies of whose calls, it changes.
    pub(crate) concerned: Vec<BTreeSet<ServiceId>>,
    /// Of each part that is ever changed.
    pub(crate) histories: BTreeMap<Changeable, History>,
}

/// How running instances learn of a change of configuration. One that starts has the latest.
#[derive(Clone, PartialEq, Debug)]
pub enum Propagation {
    /// Each instance is notified.
    Watch {
        /// The time from the push until an instance has it, drawn for each.
        latency: Distribution,
    },
    /// Each instance polls, starting at a random time.
    Poll {
        /// The time between two polls; above 0.
        interval: Duration,
    },
}

/// A change of configuration.
#[derive(Clone, PartialEq, Debug)]
pub struct Push {
    /// When it is pushed.
    pub at: Instant,
    /// The end of its fault; [`Instant::NEVER`] without one.
    pub until: Instant,
    /// The number of its change. With that of an earlier one, or 0, it reverts everything since.
    pub config: u32,
    /// A label for results: `services.payment.workers = 2`, `back to 1`.
    pub label: String,
    /// The index of the fault that pushes it, and reverts it when the fault ends.
    pub fault: Option<usize>,
    /// In which stages it reaches the instances.
    pub strategy: Strategy,
    /// How a bad change is detected and rolled back; `None`: it is not.
    pub rollback: Option<Rollback>,
}

/// A part of a model that config changes alter independently of all others.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Changeable {
    /// A policy.
    Policy(PolicyId),
    /// A setting of a service.
    Setting(ServiceId, ChangeableSetting),
    /// The steps of an endpoint or of a startup, with the policies of their calls.
    Handler(Caller),
}

/// A setting of a service that can change while it runs.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum ChangeableSetting {
    /// `workers`.
    Workers,
    /// `queue.capacity`.
    QueueCapacity,
    /// `abandoned`.
    Abandoned,
    /// The layers of `admission`.
    Admission,
    /// `refuse`.
    Refuse,
    /// `degrade`.
    Degrade,
    /// `drained`.
    Drained,
    /// `instances` and `autoscale.min`.
    Instances,
}

/// How changes take a part from one value to the next. A value is named by the first configuration that has it.
#[derive(Clone, PartialEq, Debug, Default)]
pub(crate) struct History {
    /// The changes that set something in the part.
    pub(crate) changes: BTreeSet<u32>,
    /// By value and change: the value after it.
    pub(crate) next: BTreeMap<(u32, u32), u32>,
}

impl History {
    fn value_after(&self, changes: &[u32]) -> Option<u32> {
        let mut own = changes
            .iter()
            .filter(|change| self.changes.contains(change));
        own.try_fold(0, |value, change| self.next.get(&(value, *change)).copied())
    }
}

impl ConfigCentre {
    /// The number of pushes that set values, and do not go back.
    pub fn change_count(&self) -> u32 {
        self.pushes
            .iter()
            .map(|push| push.config)
            .max()
            .unwrap_or(0)
    }

    /// The changes after the first `made` pushes, without those that are left out, or whose fault has ended by the last.
    pub fn changes(&self, made: usize, is_left_out: impl Fn(usize) -> bool) -> Vec<u32> {
        let (mut changes, mut after) = (Vec::new(), vec![Vec::new()]);
        for (number, push) in self.pushes[..made].iter().enumerate() {
            if push.config as usize >= after.len() {
                after.push([&changes[..], &[push.config]].concat());
            }
            let has_ended = push.until <= self.pushes[made - 1].at;
            if !has_ended && !is_left_out(number) {
                changes.clone_from(&after[(push.config as usize).min(after.len() - 1)]);
            }
        }
        changes
    }

    /// The services whose settings, or the policies of whose calls, a push changes.
    pub fn services(&self, push: usize) -> BTreeSet<ServiceId> {
        let before = BTreeSet::from_iter(self.changes(push + 1, |it| it == push));
        let after = BTreeSet::from_iter(self.changes(push + 1, |_| false));
        let changed = before.symmetric_difference(&after);
        let services = changed.flat_map(|change| &self.concerned[*change as usize - 1]);
        services.copied().collect()
    }

    /// Whether every part was read with the value that these changes give it. Only a part with very many values lacks some.
    pub fn is_prepared(&self, changes: &[u32]) -> bool {
        (self.histories.values()).all(|history| history.value_after(changes).is_some())
    }

    /// The configuration whose [revisions](super::Revision) have a part as these changes leave it, if they are prepared.
    pub fn config_of(&self, part: Changeable, changes: &[u32]) -> Option<u32> {
        (self.histories.get(&part)).map_or(Some(0), |history| history.value_after(changes))
    }

    /// Whether a configuration is the first that has its value of a part.
    pub fn introduces(&self, config: u32, part: Changeable) -> bool {
        let history = self.histories.get(&part);
        config == 0 || history.is_some_and(|it| it.next.values().any(|value| *value == config))
    }
}
