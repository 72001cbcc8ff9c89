//! The check of an imported model: how well it agrees with the traces, and which of its assumptions matter.

use super::occupancy::{self, CapacityEstimate, Occupancy};
use super::rivals::Rival;
use super::{Calibration, account};
use crate::measured::{ENOUGH, Step, Steps, TOLERANCE, Traced};
use crate::range::{CapacityRange, Evidence};
use crate::{Agreement, Style};
use clock::Duration;
use import::{GapKind, MetricsAccount, RecordedUse, Successes, least_work};
use model::{Alternatives, Loaded, Model, Set, Template, Warmup};
use report::{rate, resource};
use schemars::JsonSchema;
use serde::Serialize;
use sorted::Order;
use study::assumptions::{Assumed, Ranges, ranked};
use study::{Load, Options, Progress, StudyError, Unit, first_limit};

/// Assumptions are ranked at this multiple of the load: at the traced one, few of them show.
const LOAD: f64 = 3.0;
/// The number of assumptions that are named.
const SHOWN: usize = 3;
/// With more, the ranking takes too long for the end of an import.
const MAX_ASSUMPTIONS: usize = 200;

/// A model whose run has more events is checked by a part of it.
const MAX_EVENTS: u64 = 3_000_000;
/// That part is one of so many.
const PARTS: u64 = 16;

/// A model that is not known to agree with its recordings is off by at least this factor, which makes its range wide.
const MIN_MISFIT: f64 = 1.25;

/// What runs of an imported model show.
#[derive(Clone, Debug, Default, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct SelfCheck {
    /// Whether there are traces of its requests.
    pub has_traces: bool,
    /// Its figures beside those of traces and steps of load, as `validate` gives them; `None` without either, and if its runs are too long or failed.
    pub agreement: Option<Agreement>,
    /// Why its runs failed.
    pub failure: Option<String>,
    /// The assumed value that was changed to make it agree with the traces.
    pub changed: Option<String>,
    /// The number of values that it assumes.
    pub assumed: usize,
    /// These, by how much they matter at three times the load; `None` if they were not tried.
    pub ranking: Option<Ranges>,
    /// What steps of load have shown, if the files have any.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub calibration: Option<Calibration>,
    /// What was read from metrics, and what they leave open, if the files have any.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub metrics: Option<MetricsAccount>,
    /// The connections, threads and CPU in use, beside those in the metrics.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub occupancy: Vec<Occupancy>,
    /// What limits the model; `None` if nothing has timed it, or if its runs are too long.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub capacity: Option<CapacityEstimate>,
    #[serde(skip)]
    has_steps: bool,
    #[serde(skip)]
    is_small: bool,
    /// Whether the agreement is of less than `validate` runs.
    #[serde(skip)]
    is_partial: bool,
    /// Why traces give nothing to compare with.
    #[serde(skip)]
    pub(super) why_unmeasured: Option<&'static str>,
    /// The load that the system has carried, if the model cannot.
    #[serde(skip)]
    unexplained_load: Option<f64>,
}

/// What a model is checked against.
pub(super) struct Recordings<'a> {
    pub(super) traced: &'a [Traced],
    /// The steps that calibrate it, with those of the traces.
    pub(super) steps: &'a mut Steps,
    /// The steps as `validate` has them.
    pub(super) untraced: &'a Steps,
}

impl SelfCheck {
    /// Checks a model. Changes its `text` if it disagrees with the traces, and a rival does not; or if steps of load
    /// show better values.
    pub(super) fn of(
        text: &mut String,
        template: &Template,
        loaded: &Loaded,
        recordings: Recordings<'_>,
        progress: &Progress,
    ) -> Self {
        let Recordings {
            traced,
            steps,
            untraced,
        } = recordings;
        let mut check = Self {
            has_traces: !traced.is_empty(),
            has_steps: steps.can_calibrate(),
            assumed: loaded.sources.assumptions().len(),
            ..Self::default()
        };
        if check.has_steps {
            let checked =
                Calibration::of(text, template, loaded, steps, progress).and_then(|found| {
                    check.calibration = Some(found);
                    check.validate(text, traced, untraced, progress)
                });
            check.failure = checked.err().map(|error| error.to_string());
            return check;
        }
        if !check.has_traces {
            return check;
        }
        match agreement(&loaded.model, traced, progress) {
            Ok((agreement, is_small)) => {
                (check.agreement, check.is_small) = (agreement, is_small);
                check.is_partial = !is_small || progress.is_stopped();
                let own = check.agreement.as_ref();
                let own = own.filter(|own| is_small && own.disagreeing() > 0);
                if let Some((rival, found)) =
                    own.and_then(|own| Rival::find(template, loaded, traced, own, progress))
                    && template.loaded(&rival.sets()).is_ok()
                    && let Some(new) = model::edited(text, &rival.sets())
                {
                    *text = new;
                    (check.agreement, check.changed) = (Some(found), Some(rival.described()));
                }
            }
            Err(error) => check.failure = Some(error.to_string()),
        }
        check
    }

    /// Compares the calibrated model as `validate` does.
    fn validate(
        &mut self,
        text: &str,
        traced: &[Traced],
        steps: &Steps,
        progress: &Progress,
    ) -> Result<(), StudyError> {
        let read = |sets: &[Set]| model::read(text, "imported", &(), sets).map(|it| it.model);
        let Ok(model) = read(&[]) else { return Ok(()) };
        let Ok(tested) = read(&steps.sets(&model)) else {
            return Ok(());
        };
        let (found, is_whole) = if traced.is_empty() {
            (None, true)
        } else {
            agreement(&model, traced, progress)?
        };
        let mut found = found.unwrap_or_default();
        found.add_steps(&tested, steps, progress)?;
        self.agreement = Some(found);
        self.is_partial = !is_whole || progress.is_stopped();
        Ok(())
    }

    /// Whether the model passes `validate` with the same files; `None` if that is not known, or if it has gaps that no
    /// comparison shows.
    fn verdict(&self) -> Option<bool> {
        if self.doubt_of_runs(false).is_some() {
            return Some(false);
        }
        let has_gaps = self.metrics.as_ref().is_some_and(|it| !it.gaps.is_empty());
        let is_compared = !self.agreement.as_ref()?.figures.is_empty();
        (is_compared && !self.is_partial && !has_gaps).then_some(true)
    }

    /// Ranks the assumptions by their effect on latency, unless that takes too long.
    pub(super) fn add_ranking(&mut self, assumed: &Assumed<'_>, progress: &Progress) {
        if self.is_small && self.assumed <= MAX_ASSUMPTIONS {
            self.ranking = ranked(assumed, LOAD, progress);
        }
    }

    /// Checks what the model has in use, once it has its final values.
    pub(super) fn add_occupancy(
        &mut self,
        model: &Model,
        in_use: &[RecordedUse],
        steps: &Steps,
        progress: &Progress,
    ) {
        let is_timed = self.has_traces || steps.has_successes() || !in_use.is_empty();
        let Some(limit) = is_timed.then(|| first_limit(model, progress)).flatten() else {
            return;
        };
        self.occupancy = in_use
            .iter()
            .filter_map(|used| Occupancy::of(used, model, &limit))
            .collect();
        self.capacity = Some(CapacityEstimate {
            load: limit.load,
            is_checked: self
                .occupancy
                .iter()
                .any(|used| used.confirms(&limit.bottleneck)),
            bottleneck: limit.bottleneck,
        });
    }

    /// What the recordings show of the capacity; `None` if nothing has timed the model.
    pub(super) fn evidence(
        &mut self,
        model: &Model,
        steps: &Steps,
        successes: Successes,
    ) -> Option<Evidence> {
        let capacity = self.capacity.as_ref()?.load;
        // `--rate` may be a load that the system has never had.
        let own = Load::of(model, None).ok()?.own().min(capacity);
        let (carried, overloads): (Vec<&Step>, Vec<&Step>) =
            steps.all.iter().partition(|step| step.is_carried());
        let recorded = successes.per_second.max(successes.share * own);
        let carried = carried.iter().map(|step| step.measured.throughput());
        let carried = carried.reduce(f64::max).unwrap_or(recorded);
        let overloads = overloads.iter().map(|step| step.measured.rate());
        self.unexplained_load = (carried > (1.0 + TOLERANCE) * capacity).then_some(carried);
        Some(Evidence {
            carried,
            overload: overloads.filter(|rate| *rate > carried).reduce(f64::min),
            misfit: self.misfit(),
        })
    }

    /// `run.work` with a narrower range, if the model agrees with steps of load that came close to its limit.
    pub(super) fn tested_work(&self, loaded: &Loaded, evidence: Evidence) -> Option<Set> {
        let work = loaded
            .sources
            .assumptions()
            .iter()
            .find(|value| value.first_path() == "run.work")?;
        let Alternatives::Between(low, high) = &work.range else {
            return None;
        };
        let share = least_work(evidence.carried / self.capacity.as_ref()?.load);
        let least = share * work.assumed.parse::<f64>().ok()?;
        let is_tested =
            self.calibration.is_some() && evidence.misfit == 1.0 && share > least_work(0.0);
        (is_tested && least > low.parse().ok()?).then(|| {
            Set::new(
                work.first_path(),
                format!(
                    "{{assumed: {}, between: [{least:.2}, {high}]}}",
                    work.assumed
                ),
            )
        })
    }

    /// The median factor by which the times and the resources in use are off, of those that disagree.
    fn misfit(&self) -> f64 {
        let off = Vec::from_iter(self.occupancy.iter().filter(|used| !used.agrees));
        let has_failed = self.failure.is_some() || self.unexplained_load.is_some();
        let has_wrong_times = match &self.calibration {
            Some(calibration) => calibration.misses_capacity(),
            None => self.verdict() == Some(false),
        };
        if off.is_empty() && !has_failed && !has_wrong_times {
            return 1.0;
        }
        // Near saturation, a small error of the capacity is a large one of the times. So those of load steps do not count.
        let figures = self
            .agreement
            .iter()
            .filter(|_| !self.has_steps)
            .flat_map(|all| &all.figures);
        let times = figures.filter(|figure| figure.unit == Unit::Milliseconds && !figure.agrees());
        let ratios = times
            .filter_map(|time| Some(1.0 + time.error()?))
            .chain(off.iter().map(|used| used.simulated / used.recorded));
        let mut factors = Vec::from_iter(
            ratios
                .filter(|ratio| ratio.is_normal())
                .map(|ratio| ratio.max(1.0 / ratio)),
        );
        factors.order_by(f64::total_cmp);
        factors
            .get(factors.len() / 2)
            .map_or(MIN_MISFIT, |median| median.max(MIN_MISFIT))
    }

    /// A capacity with a wide range is not checked, whatever agrees.
    pub(super) fn add_range(&mut self, range: Option<&CapacityRange>) {
        if let Some(capacity) = &mut self.capacity {
            capacity.is_checked &=
                self.unexplained_load.is_none() && range.is_some_and(|range| !range.is_wide());
        }
    }

    /// Adds the account of the metrics. An overload that the model repeats has shown its capacity.
    pub(super) fn add_account(&mut self, mut account: MetricsAccount, steps: &Steps) {
        let agrees = self
            .calibration
            .as_ref()
            .is_some_and(|found| !found.misses_capacity());
        if agrees && steps.has_bracketed_capacity() {
            account.gaps.retain(|gap| gap.kind != GapKind::Capacity);
            self.capacity
                .iter_mut()
                .for_each(|capacity| capacity.is_checked = true);
        }
        self.metrics = Some(account).filter(|account| *account != MetricsAccount::default());
    }

    /// Why the model is not to be trusted, and what to do.
    pub(super) fn doubts(&self, is_stopped: bool) -> Vec<String> {
        let of_metrics = self.metrics.iter().flat_map(account::doubts);
        let off = self.occupancy.iter().find(|one| !one.agrees);
        let of_occupancy = off.map(|one| {
            format!(
                "its capacity may be wrong ({}). Correct the model",
                one.described().replace(':', ",")
            )
        });
        of_metrics
            .chain(of_occupancy)
            .chain(
                self.contradiction()
                    .map(|it| format!("its capacity is too low ({it}). Correct the model")),
            )
            .chain(self.doubt_of_runs(is_stopped))
            .collect()
    }

    /// Says so if the model saturates below a load that the system has carried.
    fn contradiction(&self) -> Option<String> {
        let (carried, capacity) = self.unexplained_load.zip(self.capacity.as_ref())?;
        let (owner, resource) = resource(&capacity.bottleneck);
        Some(format!(
            "the system has carried {}, but in the model {owner} runs out of {resource} at about {}",
            rate(carried),
            rate(capacity.load)
        ))
    }

    fn doubt_of_runs(&self, is_stopped: bool) -> Option<String> {
        let advice = "Fit or correct the model";
        let files = if self.has_steps {
            "recordings"
        } else {
            "traces"
        };
        let calibration = self.calibration.as_ref();
        if let Some(step) = calibration.and_then(|it| it.missed_overloads.first()) {
            return Some(format!(
                "it stays healthy under a measured load that was too much ({step}). {advice}"
            ));
        }
        if is_stopped && self.has_steps && calibration.is_none() {
            return Some(
                "its calibration was interrupted. Run `fit --to` with its load test".into(),
            );
        }
        if is_stopped && (self.has_traces || self.has_steps) {
            return Some(format!(
                "its check was interrupted. Run `validate --against` with its {files}"
            ));
        }
        let agreement = self.agreement.as_ref()?;
        let (off, all) = (agreement.disagreeing(), agreement.figures.len());
        (off > 0)
            .then(|| format!("it disagrees with its {files} in {off} of {all} metrics. {advice}"))
    }

    /// How well the model fits, and what that says about its capacity.
    pub(super) fn page(&self, style: &Style) -> String {
        let capacity = match self.contradiction() {
            Some(title) => report::fit::summary(&title, Some(false), &[], &[], style),
            None => occupancy::capacity_line(self.capacity.as_ref(), style),
        };
        self.page_of_runs(style) + &occupancy::page(&self.occupancy, style) + &capacity
    }

    /// What the metrics gave and left open, and the assumptions that change the latency under load.
    pub(super) fn details(&self, style: &Style) -> String {
        let of_metrics = self
            .metrics
            .iter()
            .map(|metrics| account::page(metrics, style) + &account::gaps(metrics, style));
        let ranking = self.ranking.iter().map(|ranges| {
            let ranking = report::assumptions::ranking(ranges, SHOWN, style);
            format!("Assumptions at {LOAD} times the load\n{ranking}")
        });
        of_metrics
            .chain(ranking)
            .map(|section| format!("\n{section}"))
            .collect()
    }

    fn page_of_runs(&self, style: &Style) -> String {
        let count = self.assumed;
        if !self.has_traces && !self.has_steps {
            let why = self.why_unmeasured.unwrap_or("there are no traces");
            let verb = if count == 1 { "value is" } else { "values are" };
            let title = format!("latency is not checked: {why}, and {count} {verb} assumed");
            return report::fit::summary(&title, None, &[], &[], style);
        }
        let mut lines = match (&self.agreement, &self.failure) {
            (found, _) if let Some(calibration) = &self.calibration => {
                let figures = found.as_ref().map_or(&[][..], |it| &it.figures);
                calibration.page(self.verdict(), report::validation::disagreement(figures), style)
            }
            (Some(it), _) if self.verdict().is_none() && !it.figures.is_empty() => {
                let run = if self.is_partial { " in a short run" } else { "" };
                let title = format!("latency against the traces: all {} metrics agree{run}", it.figures.len());
                report::fit::summary(&title, None, &[], &[], style)
            }
            (Some(it), _) => report::validation::summary(&it.figures, it.undecided.len(), style),
            (None, Some(why)) => format!("not checked: {why}\n"),
            (None, None) => "not checked against the traces, as that would take long; run `validate --against`\n".into(),
        };
        if let Some(changed) = &self.changed {
            lines += &format!("  but only after changing a guess:\n  {changed}\n");
        }
        lines
    }
}

/// How the model agrees with the traces, unless that takes too long, and whether its runs are short.
fn agreement(
    model: &Model,
    traced: &[Traced],
    progress: &Progress,
) -> Result<(Option<Agreement>, bool), StudyError> {
    let mut part = model.clone();
    part.run.duration = Duration::from_nanos(model.run.duration.as_nanos() / PARTS);
    part.run.warmup = Warmup::Fixed(Duration::from_nanos(part.run.duration.as_nanos() / 5));
    let record = study::run(&part, &Options::default(), progress)?;
    let is_small = record.events * PARTS <= MAX_EVENTS;
    let issued = record
        .workloads
        .values()
        .map(|workload| workload.count("issued"));
    if !is_small && issued.sum::<u64>() < ENOUGH {
        return Ok((None, false));
    }
    let model = if is_small { model.clone() } else { part };
    Ok((Some(Agreement::of(model, traced, progress)?), is_small))
}
