//! How well a model agrees with traces: the latencies and failures of each kind of request.

use super::{QUANTILES, Quantile, REQUESTS, Steps, TAIL_PROBABILITY, TOLERANCE, Traced};
use crate::{Render, Style};
use model::Model;
use report::validation::REPEATED_INPUT;
use schemars::JsonSchema;
use serde::{Serialize, Serializer};
use sorted::Order;
use stats::{Interval, share_interval};
use study::record::RunRecord;
use study::validation::{CheckedFigure, KnownAnswer};
use study::{Figure, Options, Progress, Statistic, StudyError};

/// The number of simulated requests of each kind that makes quantiles comparable.
pub(crate) const ENOUGH: u64 = 1_000;
/// How many times longer than the model says a run may be to reach it.
const LONGEST: u64 = 60;
/// A run is not made longer than this many events.
const MAX_EVENTS: u64 = 5_000_000;

/// Known figures beside simulated ones.
#[derive(Clone, Debug, Default, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct Agreement {
    /// Those that can be judged.
    #[serde(serialize_with = "with_verdicts")]
    #[schemars(with = "Vec<JudgedFigure<'static>>")]
    pub figures: Vec<CheckedFigure>,
    /// For each figure that cannot be judged, the reason; and what was left out of load tests.
    pub undecided: Vec<String>,
    /// The positions of the figures that only repeat an input of their model. The headline does not count them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub repeated_inputs: Vec<usize>,
    /// The positions of the figures that disagree, and are documented as limits of the simulation.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub known_misses: Vec<usize>,
}

#[derive(Serialize, JsonSchema)]
struct JudgedFigure<'a> {
    #[serde(flatten)]
    figure: &'a CheckedFigure,
    /// The relative error of the simulated value.
    error: Option<f64>,
    /// Whether it is within the tolerance, or within the spread.
    agrees: bool,
}

fn with_verdicts<S: Serializer>(figures: &[CheckedFigure], to: S) -> Result<S::Ok, S::Error> {
    to.collect_seq(figures.iter().map(|figure| JudgedFigure {
        figure,
        error: figure.error(),
        agrees: figure.agrees(),
    }))
}

impl Render for Agreement {
    fn page(&self, style: &Style) -> String {
        let notes = self.undecided.iter().map(|line| format!("\n{line}\n"));
        report::validation::document(&self.shown()).page(style) + &String::from_iter(notes)
    }

    fn markdown(&self) -> String {
        report::validation::document(&self.shown()).markdown()
            + &report::markdown_notes(&self.undecided)
    }
}

impl Agreement {
    /// The number of figures that are outside their tolerance.
    pub fn disagreeing(&self) -> usize {
        self.figures.iter().filter(|it| !it.agrees()).count()
    }

    /// The figures, with those that repeat an input in a group of their own at the end.
    fn shown(&self) -> Vec<CheckedFigure> {
        let mut figures = self.figures.clone();
        for (position, figure) in figures.iter_mut().enumerate() {
            if self.repeated_inputs.contains(&position) {
                figure.known.group = REPEATED_INPUT.into();
            }
        }
        figures.order_by_key(|figure| figure.known.group == REPEATED_INPUT);
        figures
    }

    /// Runs the model, and compares.
    pub(crate) fn of(
        mut model: Model,
        traced: &[Traced],
        progress: &Progress,
    ) -> Result<Self, StudyError> {
        let mut record = study::run(&model, &Options::default(), progress)?;
        // Quantiles of rare requests need a longer run. Faults have their times, so that another run is another story.
        let issued = |one: &Traced| record.workloads[&one.workload].count("issued").max(1);
        let fewest = traced.iter().map(issued).min().unwrap_or(ENOUGH);
        let most = LONGEST.min(MAX_EVENTS / record.events.max(1));
        let longer = ENOUGH.div_ceil(fewest).min(most);
        if longer > 1 && model.faults.is_empty() && !progress.is_stopped() {
            model.run.duration = model.run.duration.saturating_mul(longer);
            record = study::run(&model, &Options::default(), progress)?;
        }
        let mut agreement = Self::beside(traced, &record, TAIL_PROBABILITY);
        // Of many metrics, some are outside their own intervals by chance. Bonferroni's intervals hold all at once.
        let count = agreement.figures.len();
        if agreement.disagreeing() > 0
            && Self::beside(traced, &record, TAIL_PROBABILITY / count as f64).disagreeing() == 0
        {
            for figure in agreement.figures.extract_if(.., |it| !it.agrees()) {
                let (what, percent) = (&figure.known.what, 100.0 * figure.error().unwrap_or(0.0));
                agreement.undecided.push(format!(
                    "{what}: the model is off by {percent:+.1} %, which among {count} metrics may be chance; trace more requests"
                ));
            }
        }
        Ok(agreement)
    }

    /// Adds the figures of steps of load. The clients of the `model` give up when those of the steps did ([`Steps::sets`]).
    pub(crate) fn add_steps(
        &mut self,
        model: &Model,
        steps: &Steps,
        progress: &Progress,
    ) -> Result<(), StudyError> {
        let all = steps.all.iter();
        let loads = Vec::from_iter(all.map(|step| step.load(model, REQUESTS, "step")));
        for (figures, _) in study::fit::compare(model, &loads, progress)? {
            self.figures.extend(figures);
        }
        Ok(())
    }

    /// Compares a run with intervals whose ends are each wrong with the probability `tail`.
    fn beside(traced: &[Traced], record: &RunRecord, tail: f64) -> Self {
        let mut agreement = Self::default();
        for one in traced {
            let quantiles = one.quantiles(&one.latency_ms, 1, tail);
            if quantiles.len() < QUANTILES.len() {
                agreement.undecided.extend(one.gap());
            }
            for quantile in quantiles {
                agreement.add_latency(quantile, one.service.as_deref(), record);
            }
            if let Some(figure) = availability(one, record, tail) {
                agreement.add_availability(figure);
            }
        }
        agreement
    }

    /// Adds an availability, unless it is far off and only agrees because the traces have few requests.
    fn add_availability(&mut self, figure: CheckedFigure) {
        let (what, source) = (&figure.known.what, &figure.known.source);
        let expected = &figure.known.expected;
        match figure.simulated {
            Some(simulated) if figure.agrees() && (simulated - expected).abs() > TOLERANCE => {
                let [traced, simulated] = [*expected, simulated].map(|share| 100.0 * share);
                self.undecided.push(format!(
                    "{what}: too few requests. {source} show {traced:.0} %, and the model has {simulated:.0} %"
                ));
            }
            _ => self.figures.push(figure),
        }
    }

    /// Adds a measured quantile beside the simulated one, with the interval on the side of the latter.
    fn add_latency(&mut self, quantile: Quantile, service: Option<&str>, record: &RunRecord) {
        let (mut known, low, high) = (quantile.known, quantile.low, quantile.high);
        let mean = |metric: &str| record.metrics.get(metric).and_then(|metric| metric.mean);
        let Some(simulated) = mean(&known.metric) else {
            return self.figures.extend(known.beside(record));
        };
        let is_above = simulated > known.expected;
        known.spread = if is_above {
            high.map_or(0.0, |high| high - known.expected)
        } else {
            known.expected - low
        };
        let Some(figure) = known.beside(record) else {
            return;
        };
        let known = &figure.known;
        let (what, source, expected) = (&known.what, &known.source, known.expected);
        // A span begins when a worker takes the request.
        let is_median = Figure::of_metric(&known.metric) == Some(Figure::Latency(Statistic::P50));
        let statistic = if is_median { "mean" } else { "p99" };
        let wait = service.and_then(|name| mean(&format!("services.{name}.wait.{statistic}")));
        if !is_above || figure.agrees() {
            self.figures.push(figure);
        } else if high.is_none() {
            self.undecided.push(format!(
                "{what}: too few requests. {source} show that it is {low:.3} ms at least, and the model has {simulated:.3} ms"
            ));
        } else if let Some((service, wait)) = service.zip(wait)
            && simulated - wait <= expected + known.spread.max(TOLERANCE * expected)
        {
            self.undecided.push(format!(
                "{what}: spans show {expected:.3} ms, and the model has {simulated:.3} ms. The queueing delay at {service}, \
                 which no span shows, may be the difference"
            ));
        } else {
            self.figures.push(figure);
        }
    }
}

/// The share of requests that succeeded, beside the simulated one. They agree within a point, or within the
/// interval of so many requests (Clopper and Pearson's).
fn availability(traced: &Traced, record: &RunRecord, tail: f64) -> Option<CheckedFigure> {
    let count = traced.requests as f64;
    let expected = 1.0 - traced.failed as f64 / count;
    let metric = format!("{}.availability", traced.workload);
    let simulated = record.metrics.get(&metric)?.mean?;
    let Interval { low, high } = share_interval(expected, count, tail);
    let end = if simulated > expected { high } else { low };
    let known = KnownAnswer {
        group: "trace".into(),
        what: format!("{} availability", traced.workload),
        metric,
        expected,
        spread: (end - expected).abs(),
        tolerance: 0.01,
        source: format!("{} requests", traced.requests),
    };
    known.beside(record).filter(|_| traced.requests > 1)
}
