//! Figures that were measured under another load than that of the model.

use super::Target;
use crate::validation::{CheckedFigure, KnownAnswer};
use clock::Duration;
use measure::metrics::{Unit, require_metric};
use measure::wanted::Wanted;
use model::{Model, Source};
use record::error::StudyError;
use record::replication::summary;
use trials::bench::ModelBench;
use trials::conditions::{Conditions, LoadLevel};
use trials::effort::Effort;
use trials::evaluate::each;
use trials::progress::Progress;
use trials::times::Times;

/// A load, and the figures that were measured under it.
#[derive(Clone, Debug)]
pub struct MeasuredLoad {
    sources: Vec<Source>,
    times: Times,
    replications: u32,
    pub(super) targets: Vec<Target>,
    /// For each target: the metrics of which it is the sum, with their factors.
    terms: Vec<Vec<(String, f64)>>,
    /// What is added to each simulated time.
    delay_ms: f64,
}

impl MeasuredLoad {
    /// With a source for each workload of the model, and the runs that simulate it. `duration` includes `warmup`.
    pub fn new(
        sources: Vec<Source>,
        warmup: Duration,
        duration: Duration,
        replications: u32,
    ) -> Self {
        Self {
            sources,
            times: Times::given(warmup, duration),
            replications,
            targets: Vec::new(),
            terms: Vec::new(),
            delay_ms: 0.0,
        }
    }

    /// Its times were measured from so much further away than the model's clients are.
    #[must_use]
    pub fn delayed(self, delay_ms: f64) -> Self {
        Self { delay_ms, ..self }
    }

    /// Adds a figure, which is the sum of some metrics, each times a factor.
    pub fn expect(&mut self, known: KnownAnswer, terms: Vec<(String, f64)>) {
        self.targets.push(Target {
            known,
            during: None,
        });
        self.terms.push(terms);
    }

    /// The figures of a model under this load, and the events that they took.
    pub(super) fn measure(
        &self,
        model: &Model,
        progress: &Progress,
    ) -> Result<(Vec<CheckedFigure>, u64), StudyError> {
        let load = LoadLevel::Sources(self.sources.clone());
        let conditions = Conditions::default().at(load).lasting(self.times);
        let wanted = Wanted::USERS.and(self.terms.iter().flatten().map(|(metric, _)| &**metric));
        let bench = ModelBench::for_models(None, progress).measuring(wanted);
        let effort = Effort::exactly(self.replications);
        let variant = bench
            .test_model(model.clone(), &conditions, effort)?
            .variant;
        let metrics = variant.metrics();
        let mut figures = Vec::new();
        for (target, terms) in self.targets.iter().zip(&self.terms) {
            let unit = metrics[require_metric(metrics, &target.known.metric)?].unit;
            let is_time = unit == Unit::Milliseconds;
            let mut simulated = Some(if is_time { self.delay_ms } else { 0.0 });
            let mut half = Some(0.0);
            for (metric, factor) in terms {
                let values = summary(&variant.runs, require_metric(metrics, metric)?);
                simulated = simulated.and_then(|sum| Some(sum + factor * values.mean()?));
                half = half.and_then(|sum| Some(sum + factor.abs() * values.half_width(0.95)?));
            }
            figures.push(CheckedFigure {
                known: target.known.clone(),
                simulated,
                half,
                unit,
            });
        }
        Ok((figures, variant.events()))
    }

    pub(super) fn time(&self) -> Duration {
        self.times.duration.saturating_mul(self.replications.into())
    }
}

/// For each load, the figures of a model beside the measured ones, and the number of events that they took.
///
/// # Errors
/// [`StudyError::Stopped`], or [`StudyError::NoMetric`] for a figure that the model does not have.
pub fn compare(
    model: &Model,
    loads: &[MeasuredLoad],
    progress: &Progress,
) -> Result<Vec<(Vec<CheckedFigure>, u64)>, StudyError> {
    let compared = each(loads, |load| load.measure(model, progress));
    compared.into_iter().collect()
}
