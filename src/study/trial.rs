//! Runs a model one replication at a time, for sweeps, comparisons and searches.
//!
//! The same model, seed and replication always give the same trial.

use crate::StudyError;
use crate::metrics::Metric;
use crate::plan::Plan;
use crate::progress::Progress;
use crate::record::{Violation, WithinRunRecord};
use crate::run::Options;
use crate::simulation::Study;
use crate::windows::Windows;
use crate::within_run::within_run;
use clock::{Duration, Instant};
use cluster::Reason;
use model::Model;
use stats::Summary;

/// A model that is ready to run: its warm-up and the names of its metrics are known.
pub struct Trials<'a> {
    study: Study<'a>,
    plan: Plan,
    metrics: Vec<Metric>,
    warnings: Vec<String>,
}

/// The result of one replication.
#[derive(Clone, PartialEq, Debug)]
pub struct Trial {
    /// Its number, from 0.
    pub replication: u32,
    /// By metric; `None` where nothing was measured.
    pub values: Vec<Option<f64>>,
    /// Events of the world.
    pub events: u64,
    /// The hash of its trajectory.
    pub fingerprint: u64,
    /// The limit that ended it early.
    pub cut: Option<String>,
    /// Violated invariants.
    pub violations: Vec<Violation>,
    /// Intervals within it; only if it is the only replication, and the model does not change at a set time.
    pub within: Option<WithinRunRecord>,
}

impl<'a> Trials<'a> {
    /// Prepares a model. With `warmup: auto`, replication 0 is simulated once to find the warm-up.
    ///
    /// # Errors
    ///
    /// [`StudyError::Stopped`] if it was stopped in the meantime.
    pub fn new(
        model: &'a Model,
        options: &'a Options,
        progress: &'a Progress,
    ) -> Result<Self, StudyError> {
        let study = Study::new(model, options, progress);
        let warmup = study.warmup()?;
        let metrics = Metric::all(study.parts());
        Ok(Self {
            study,
            plan: Plan::of(model, warmup.length),
            metrics,
            warnings: warmup.warnings,
        })
    }

    /// There will be only one trial, which gets intervals within it.
    pub fn alone(mut self) -> Self {
        self.study.be_alone();
        self
    }

    /// The warm-up of each trial.
    pub fn warmup(&self) -> Duration {
        self.plan.warmup_end.since(Instant::ZERO)
    }

    /// The measured part of each trial that runs to its end.
    pub fn measured_seconds(&self) -> f64 {
        self.plan.end.since(self.plan.warmup_end).as_secs_f64()
    }

    /// The length of a window.
    pub(crate) fn window(&self) -> Duration {
        self.plan.window
    }

    /// Sets the warm-up, whatever was found before.
    pub fn cut_warmup(&mut self, length: Duration) {
        self.plan.warmup_end = Instant::ZERO + length;
    }

    /// The figures that every trial has.
    pub fn metrics(&self) -> &[Metric] {
        &self.metrics
    }

    /// Warnings about the warm-up, and about those of these trials that a limit ended early.
    pub fn warnings(&self, trials: &[Trial]) -> Vec<String> {
        let cut = trials.iter().filter_map(|trial| {
            let cut = trial.cut.as_ref()?;
            Some(format!("replication {}: {cut}", trial.replication))
        });
        self.warnings.iter().cloned().chain(cut).collect()
    }

    /// Runs one replication.
    ///
    /// # Errors
    /// [`StudyError::Stopped`] when it was stopped before its end.
    pub fn run(&self, replication: u32) -> Result<Trial, StudyError> {
        Ok(self.run_in_windows(replication)?.0)
    }

    /// Runs one replication, and also returns its windows, which have the length of [`window`](Self::window).
    pub(crate) fn run_in_windows(&self, replication: u32) -> Result<(Trial, Windows), StudyError> {
        let (one, pooled) = self
            .study
            .measure(replication, &self.plan)
            .ok_or(StudyError::Stopped)?;
        let cut = match one.ended.reason {
            Reason::Stopped => return Err(StudyError::Stopped),
            Reason::Limit(what) => Some(what),
            Reason::Finished => None,
        };
        let values = self.metrics.iter().map(|m| m.value(&one.observed));
        let trial = Trial {
            replication,
            values: values.collect(),
            events: one.ended.events,
            fingerprint: one.ended.fingerprint,
            cut,
            violations: one.violations,
            within: within_run(&self.metrics, &one.observed),
        };
        Ok((trial, pooled.windows))
    }
}

/// The values of a metric in the trials that measured it.
pub(crate) fn summary(trials: &[Trial], metric: usize) -> Summary {
    trials.iter().filter_map(|t| t.values[metric]).collect()
}

/// The number of violated invariants.
pub(crate) fn violations(trials: &[Trial]) -> u64 {
    trials.iter().map(|t| t.violations.len() as u64).sum()
}
