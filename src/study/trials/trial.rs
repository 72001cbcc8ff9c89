//! The world of one replication of one variant. Every world of a study runs as such a trial.

use crate::memory_limit::MemoryShare;
use crate::progress::Progress;
use crate::run::Options;
use clock::Instant;
use cluster::{Ended, Limits, Observer, World};
use model::Model;

/// A world within the limits of its run and the memory budget of its study.
pub(crate) struct Trial {
    pub(crate) world: World,
    end: Instant,
    limits: Limits,
    /// After the world, so that it is given back when that is gone.
    _share: MemoryShare,
}

impl Trial {
    /// Waits while there is no memory for it.
    pub(crate) fn new(
        model: &Model,
        options: &Options,
        progress: &Progress,
        replication: u32,
    ) -> Self {
        let share = MemoryShare::of(model, progress.budget());
        let mut world = World::new(model, options.seed_for(model), replication);
        share.bound(&mut world, &options.limits);
        Self {
            world,
            end: Instant::ZERO + model.run.duration,
            limits: options.limits,
            _share: share,
        }
    }

    /// Runs to the end, or until the observer or a limit stops it.
    pub(crate) fn run(&mut self, observer: &mut dyn Observer) -> Ended {
        self.world.run(observer, self.end, &self.limits)
    }

    /// Quicker than dropping it.
    pub(crate) fn discard(self) {
        self.world.discard();
    }
}
