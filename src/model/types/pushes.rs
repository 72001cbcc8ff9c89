//! Which changes are in effect after some pushes, when others among them were reverted or have not reached an instance yet.
//!
//! The changes are numbered from 1. Configuration n is what the n-th one gives if no rollback has happened. The configurations
//! that rollbacks and stages can give follow after the last of these.

use super::{Model, Push, ServiceId, Strategy};
use std::collections::BTreeSet;

/// Each configuration is read and compiled before the run. Beyond so many, fewer pushes can be left out at once.
const MAX_CONFIGS: usize = 256;

/// What the pushes of a model have that [`Push`] has no field for.
#[derive(Clone, PartialEq, Debug, Default)]
pub(crate) struct PushOptions {
    /// By configuration: its changes, in order.
    pub(crate) configs: Vec<Vec<u32>>,
    /// By change, from the first: the services that it concerns.
    pub(crate) services: Vec<BTreeSet<ServiceId>>,
}

/// The pushes of a model, in their order.
#[derive(Clone, Debug, Default)]
pub struct PushPlan {
    pushes: Vec<Push>,
    options: PushOptions,
}

impl PushPlan {
    /// That of a model.
    pub fn of(model: &Model) -> Self {
        let pushes = model.config.iter().flat_map(|centre| &centre.pushes);
        Self {
            pushes: pushes.cloned().collect(),
            options: model
                .config
                .as_ref()
                .map(|it| it.prepared.clone())
                .unwrap_or_default(),
        }
    }

    /// All pushes.
    pub fn pushes(&self) -> &[Push] {
        &self.pushes
    }

    /// In which stages a push reaches the instances.
    pub fn strategy(&self, push: usize) -> Strategy {
        self.pushes[push].strategy
    }

    /// The changes after the first `made` pushes, without those that are left out. A fault has ended before the next push.
    pub fn changes(&self, made: usize, is_left_out: impl Fn(usize) -> bool) -> Vec<u32> {
        let (mut changes, mut after) = (Vec::new(), vec![Vec::new()]);
        for (number, push) in self.pushes[..made].iter().enumerate() {
            if push.config as usize >= after.len() {
                after.push([&changes[..], &[push.config]].concat());
            }
            let has_ended = push.fault.is_some() && number + 1 < made;
            if !has_ended && !is_left_out(number) {
                changes.clone_from(&after[(push.config as usize).min(after.len() - 1)]);
            }
        }
        changes
    }

    /// The configuration with these changes; `None` if it was not prepared.
    pub fn config(&self, changes: &[u32]) -> Option<u32> {
        let found = self.options.configs.iter().position(|it| it == changes);
        found.map(|config| config as u32)
    }

    /// The number by which results name a configuration: that of its last change.
    pub fn last_change(&self, config: u32) -> u32 {
        let changes = self.options.configs.get(config as usize);
        changes.map_or(config, |changes| changes.last().copied().unwrap_or(0))
    }

    /// The services whose settings, or the policies of whose calls, a push changes.
    pub fn services(&self, push: usize) -> BTreeSet<ServiceId> {
        let before = BTreeSet::from_iter(self.changes(push + 1, |it| it == push));
        let after = BTreeSet::from_iter(self.changes(push + 1, |_| false));
        let changed = before.symmetric_difference(&after);
        let services = changed.filter_map(|change| self.options.services.get(*change as usize - 1));
        services.flatten().copied().collect()
    }

    /// The changes of each configuration that a run may need.
    pub(crate) fn all_configs(&self) -> Vec<Vec<u32>> {
        let mut all = vec![Vec::new()];
        for (number, push) in self.pushes.iter().enumerate() {
            if push.config as usize == all.len() {
                all.push(self.changes(number + 1, |_| false));
            }
        }
        let may_miss = |push: &usize| {
            self.pushes[*push].rollback.is_some() || self.strategy(*push) != Strategy::AllAtOnce
        };
        let optional = Vec::from_iter((0..self.pushes.len()).filter(may_miss));
        let mut known = BTreeSet::from_iter(all.clone());
        // Each round leaves out one more push.
        let mut left_out = vec![Vec::<usize>::new()];
        for round in 0..optional.len() {
            let longer = left_out.iter().flat_map(|set| {
                let later = optional.iter().filter(|push| Some(*push) > set.last());
                later.map(|push| [&set[..], &[*push]].concat())
            });
            left_out = longer.take(MAX_CONFIGS.max(optional.len()) + 1).collect();
            let mut new = Vec::new();
            for set in &left_out {
                let each = (set[round] + 1..=self.pushes.len())
                    .map(|made| self.changes(made, |it| set.contains(&it)));
                new.extend(each.filter(|changes| known.insert(changes.clone())));
            }
            if round > 0 && (all.len() + new.len()).max(left_out.len()) > MAX_CONFIGS {
                break;
            }
            all.append(&mut new);
        }
        all
    }
}
