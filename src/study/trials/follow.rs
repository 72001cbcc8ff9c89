//! Follows replications over time, for searches that ask how an incident goes and need no verdict.

use crate::bench::Bench;
use crate::conditions::Conditions;
use crate::effort::Effort;
use crate::evaluate::evaluate;
use crate::pilot::fixed_warmup;
use crate::simulator::{IsOver, Simulator};
use clock::Duration;
use cluster::EndReason;
use measure::history::History;
use measure::schedule::Schedule;
use model::Model;
use record::error::StudyError;

/// How a replication is followed. The default has the windows of `run` for requests and messages, up to the end.
#[derive(Clone, Copy, Default)]
pub struct Following<'a> {
    /// Another length of the windows.
    pub window: Option<Duration>,
    /// Whether services have windows, too.
    pub has_resources: bool,
    pub is_over: Option<&'a IsOver<'a>>,
}

impl<T: Clone + Sync> Bench<'_, T> {
    /// What `read` finds in each of the least replications of an effort. The model has the scenario of its conditions.
    pub fn follow<R: Send>(
        &self,
        model: Model,
        conditions: &Conditions,
        effort: Effort,
        following: Following<'_>,
        read: impl Fn(History<'_>) -> R + Sync,
    ) -> Result<Vec<R>, StudyError> {
        let model = &conditions.apply(model)?;
        let mut schedule = Schedule::of(model, fixed_warmup(model));
        schedule.window = following.window.unwrap_or(schedule.window);
        let mut simulator = Simulator::new(model, &self.options, self.progress, schedule.clone());
        simulator.windowed.services = following.has_resources;
        simulator.windowed.resources = following.has_resources;
        (simulator.is_judged, simulator.is_over) = (false, following.is_over);
        let numbers = effort.first..effort.first + effort.least.min;
        let mut all = evaluate(&[(simulator, numbers.clone())], &|_, run, own| {
            self.count(run.ended.events, run.violations.len() as u64);
            let history = History {
                model,
                schedule: &schedule,
                windows: &own.windows,
                is_cut: run.ended.reason != EndReason::Finished,
            };
            (run.ended.reason != EndReason::Stopped).then(|| read(history))
        });
        all.pop()
            .filter(|found| found.len() == numbers.len())
            .ok_or(StudyError::Stopped)
    }
}
