//! Start-up steps: an instance whose process is up runs them, and serves requests once they have succeeded.

pub(crate) mod events;

use crate::core::{Address, Core, NewJob, Origin, SlotId, Writes};
use crate::span::JobTrigger;
use crate::stations::Station;
use clock::{Duration, Instant};
use events::Attempt;
use model::Model;
use policy::Outcome;

/// What instances do before they are ready.
#[derive(Debug)]
pub(crate) struct Startups {
    /// By service: the pause after a failure.
    retries: Vec<Duration>,
    /// By instance: how often it has crashed.
    incarnations: Vec<u32>,
}

impl Startups {
    pub(crate) fn new(model: &Model, core: &Core) -> Self {
        let retry = |service: &model::Service| {
            let steps = service.lifecycle.startup_steps.as_ref();
            steps.map_or(Duration::ZERO, |steps| steps.retry)
        };
        Self {
            retries: model.services.iter().map(retry).collect(),
            incarnations: vec![0; core.instances.len()],
        }
    }

    /// An instance is up, and begins with its steps.
    pub(crate) fn initialize(&mut self, core: &mut Core, instance: SlotId) {
        let incarnation = self.incarnations[instance.index()];
        self.attempt(
            core,
            Attempt {
                instance,
                incarnation,
            },
        );
    }

    /// Sets the timer for a start that must end by some time.
    pub(crate) fn limit(&self, core: &mut Core, instance: SlotId, until: Instant) {
        let incarnation = self.incarnations[instance.index()];
        let timer = crate::events::Timer::StartupTimeout(Attempt {
            instance,
            incarnation,
        });
        core.set_timer(until, Address::Nowhere, timer);
    }

    /// The instance of a start that has not ended.
    pub(crate) fn still_starting(&self, core: &Core, start: Attempt) -> Option<SlotId> {
        let id = start.instance;
        (self.incarnations[id.index()] == start.incarnation && !core.instances[id].has_started())
            .then_some(id)
    }

    /// The steps begin, or begin again.
    pub(crate) fn attempt(&mut self, core: &mut Core, attempt: Attempt) {
        let Attempt {
            instance,
            incarnation,
        } = attempt;
        let service = core.instances[instance].service as usize;
        let Some(entry) = core.program.startups[service] else {
            return;
        };
        if self.incarnations[instance.index()] != incarnation {
            return;
        }
        let key = core.next_startup_key(instance);
        core.run_job(NewJob {
            job: crate::events::Job::Startup(attempt),
            instance,
            entry,
            key,
            origin: Origin::NONE,
            cause: JobTrigger::Startup,
            writes: Writes::Final,
        });
    }

    pub(crate) fn job_ended(&self, core: &mut Core, attempt: Attempt, outcome: Outcome) {
        let Attempt {
            instance,
            incarnation,
        } = attempt;
        if self.incarnations[instance.index()] != incarnation {
            return;
        }
        if outcome.is_success() {
            core.finish_initializing(instance);
            return;
        }
        let service = core.instances[instance].service as usize;
        core.reporter.start_failed(service);
        let at = core.now + self.retries[service];
        core.set_timer(
            at,
            Address::Instance(instance),
            crate::events::Timer::Startup(attempt),
        );
    }
}

impl Station for Startups {
    fn crashed(&mut self, _: &mut Core, instance: SlotId) {
        self.incarnations[instance.index()] += 1;
    }
}
