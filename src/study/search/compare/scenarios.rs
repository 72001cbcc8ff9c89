//! The same settings in several scenarios: a comparison for each scenario, and one ranking over all of them.

use super::pairing::usual;
use ::measure::metrics::no_metrics;
use trials::consequences::consequences_of;

use super::timeline::SettingTimeline;
use super::{ComparePlan, Comparison, Difference, Setting, Verdict, measure, reserve};
use ::measure::figures::times::Statistic;
use ::measure::key::{Figure, MetricKey};
use ::measure::metrics::{Metric, find_metric};
use ::measure::wanted::Wanted;
use itertools::{Itertools, chain};
use record::Estimate;
use record::Verdict::Missed;
use record::consequences::{Consequences, TableColumn};
use record::error::StudyError;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use trials::consequences::budget::error_budgets;
use trials::consequences::{Column, Reading, Results};
use trials::fairness::conditions;
use trials::progress::Progress;
use trials::ranking::{Criterion, Ranks, Rationale, contenders};
use trials::variant::Variant;

/// The least differences that separate settings: of a share of the requests, and of a p99 in relation to the baseline's.
const MIN_SHARE: f64 = 0.001;
const MIN_TIME_RATIO: f64 = 0.25;

/// Settings by scenarios.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct ScenarioTable {
    /// Whether all runs ended, and the settings have the same load, faults, SLOs and duration. Only then is one advised.
    pub is_fair: bool,
    /// The settings, the best first.
    pub settings: Vec<TableColumn>,
    /// Why the first one is first.
    pub decision: Rationale<String>,
    /// The metrics that were asked for by name.
    pub named_metrics: Vec<String>,
    /// In the order in which they were asked for.
    pub scenarios: Vec<TableRow>,
    /// The scenarios that a stop has left out.
    pub not_run: Vec<String>,
}

/// All settings in one scenario.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct TableRow {
    /// The name of the scenario; `no fault` or `as written` for the model itself.
    pub name: String,
    /// The command that diagnoses the baseline in it.
    pub explain: String,
    /// By setting, then by metric, as `run` reports them.
    pub metrics: BTreeMap<String, BTreeMap<String, Estimate>>,
    /// Those of the `warnings` that concern only the `differences`, and not these metrics.
    pub warnings_on_pairs: Vec<String>,
    /// By setting: its workloads over time; absent unless the scenario separates the settings.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub timelines: BTreeMap<String, SettingTimeline>,
    /// Each setting against the first.
    #[serde(flatten)]
    pub comparison: Comparison,
}

/// A row before it is run. All rows have the same settings, in the same order.
#[derive(Clone, Debug)]
pub struct PlannedRow {
    /// As in [`TableRow`].
    pub name: String,
    /// As in [`TableRow`].
    pub explain: String,
    /// Their models have the scenario.
    pub settings: Vec<Setting>,
    /// What it is in an error budget.
    pub role: RowRole,
}

/// What a row is in an error budget.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum RowRole {
    /// The model without a scenario, which stands for most of the period.
    Usual,
    /// A scenario that happens so often in a second.
    Incident(f64),
    /// It does not count.
    Uncounted,
}

impl ScenarioTable {
    /// Runs one row or more. It `may_add` replications to a row with an unclear verdict.
    ///
    /// The result is the same for any number of threads. After a stop, it has the replications that all settings have finished.
    /// `complete` gets the position and the comparison of each row, before the consequences are drawn from its verdicts.
    ///
    /// # Errors
    /// [`StudyError::Stopped`] if there is none; [`StudyError::NoMetric`] for a metric that the first model, or all
    /// others, lack; [`StudyError::Width`] for a precision in a unit other than its metric's.
    pub fn of(
        rows: &[PlannedRow],
        plan: &ComparePlan,
        may_add: bool,
        progress: &Progress,
        complete: &dyn Fn(usize, &mut Comparison),
    ) -> Result<(Self, Consequences), StudyError> {
        let known = Vec::from_iter(
            rows.iter()
                .map(|row| Metric::of(&row.settings[0].model, &Wanted::ALL)),
        );
        let is_unknown = |word: &&String| known.iter().all(|all| find_metric(all, word).is_none());
        let unknown = Vec::from_iter(
            plan.metrics
                .iter()
                .chain(plan.precision.iter().map(|it| &it.metric))
                .filter(is_unknown),
        );
        if !unknown.is_empty() {
            return Err(no_metrics(unknown, &known[known.len() - 1]));
        }
        let name = |word: &String| {
            known
                .iter()
                .find_map(|all| Some(all[find_metric(all, word)?].name.clone()))
        };
        let named_metrics = Vec::from_iter(plan.metrics.iter().filter_map(name).unique());
        rows.iter()
            .for_each(|row| reserve(&row.settings, plan, progress));
        let (mut scenarios, mut variants) = (Vec::new(), Vec::new());
        for (row, known) in rows.iter().zip(&known) {
            // Some metrics, such as the time to recover, exist only with a fault.
            let mut plan = plan.clone();
            plan.metrics
                .retain(|word| find_metric(known, word).is_some());
            plan.precision
                .take_if(|precision| find_metric(known, &precision.metric).is_none());
            let measured = match measure(&row.settings, &plan, may_add, progress) {
                Err(StudyError::Stopped) if !scenarios.is_empty() => break,
                other => other?,
            };
            let cells = row.settings.iter().zip(&measured.variants);
            let charted = cells
                .clone()
                .filter(|_| rows.len() == 1 || separates(&measured.comparison));
            scenarios.push(TableRow {
                timelines: charted
                    .map(|(setting, variant)| (setting.name.clone(), SettingTimeline::of(variant)))
                    .collect(),
                name: row.name.clone(),
                explain: row.explain.clone(),
                metrics: cells
                    .map(|(setting, variant)| {
                        (setting.name.clone(), estimates(variant, &named_metrics))
                    })
                    .collect(),
                warnings_on_pairs: measured.warnings_on_pairs,
                comparison: measured.comparison,
            });
            variants.push(measured.variants);
        }
        for (at, row) in scenarios.iter_mut().enumerate() {
            complete(at, &mut row.comparison);
        }
        let not_run = Vec::from_iter(rows[scenarios.len()..].iter().map(|row| row.name.clone()));
        let mut table = Self {
            is_fair: not_run.is_empty() && variants.iter().all(|row| is_fair(row)),
            settings: Vec::new(),
            decision: Rationale::default(),
            named_metrics,
            scenarios,
            not_run,
        };
        let consequences = table.rank(rows, &variants);
        Ok((table, consequences))
    }

    /// Ranks the settings by their runs in each row.
    fn rank(&mut self, rows: &[PlannedRow], variants: &[Vec<Variant<'_>>]) -> Consequences {
        let by_setting =
            (0..variants[0].len()).map(|at| variants.iter().map(|row| &row[at]).collect_vec());
        let by_setting = by_setting.collect_vec();
        let mut contenders = contenders(&by_setting, &self.named_metrics);
        let mut readings = Vec::new();
        for (setting, (own, contender)) in by_setting.iter().zip(&mut contenders).enumerate() {
            // A budget without some of its scenarios would look too good.
            let mut all = if self.not_run.is_empty() {
                budgets(rows, own)
            } else {
                Vec::new()
            };
            contender.add_period(&all);
            let budgeted = Vec::from_iter(all.iter().map(|it| it.metric.clone()));
            all.extend(contender.costs());
            for (at, (row, variant)) in self.scenarios.iter().zip(own).enumerate() {
                let compliance = row.comparison.settings[setting].objectives.as_ref();
                let mut own = variant.readings(at, compliance, &self.named_metrics);
                for reading in own.iter_mut().filter(|it| budgeted.contains(&it.metric)) {
                    match rows[at].role {
                        // The budget judges such an SLO, and a single incident does not.
                        RowRole::Incident(_) => reading.verdict = None,
                        // A few failures on every day can use more of it than all incidents.
                        RowRole::Usual => reading.is_needed = reading.count > Some(0.0),
                        RowRole::Uncounted => {}
                    }
                }
                all.extend(own);
            }
            readings.push(all);
        }
        let (ranks, settings) = (Ranks::of(&contenders), &rows[0].settings);
        self.decision = ranks.decision.map(|at| settings[*at].name.clone());
        self.settings = Vec::from_iter(ranks.numbered().map(|(rank, at)| TableColumn {
            name: settings[at].name.clone(),
            rank,
        }));
        self.consequences(&mut |at| std::mem::take(&mut readings[at]))
    }

    /// The consequences of a stored table without any. It has no single runs, so two settings differ if their intervals do.
    pub fn stored_consequences(&self) -> Consequences {
        self.consequences(&mut |setting| {
            let name = &self.scenarios[0].comparison.settings[setting].name;
            let inputs = self
                .decision
                .standings
                .iter()
                .filter(|it| it.setting == *name)
                .flat_map(|it| &it.inputs);
            let costs = inputs.filter(|it| it.criterion == Criterion::Cost);
            let costs = costs.filter_map(|it| Some(Reading::cost(it.metric.clone(), it.loss?)));
            let rows = self.scenarios.iter().enumerate();
            costs
                .chain(
                    rows.flat_map(|(at, row)| {
                        row.stored_readings(at, setting, &self.named_metrics)
                    }),
                )
                .collect()
        })
    }

    /// `readings` takes the position of a setting in the comparisons.
    fn consequences(&self, readings: &mut dyn FnMut(usize) -> Vec<Reading>) -> Consequences {
        let compared = &self.scenarios[0].comparison.settings;
        let columns = Vec::from_iter(self.settings.iter().filter_map(|heading| {
            let at = compared.iter().position(|it| it.name == heading.name)?;
            Some(Column {
                heading: heading.clone(),
                is_baseline: at == 0,
                readings: readings(at),
            })
        }));
        let names = self.scenarios.iter().map(|row| row.name.clone()).collect();
        let deciding = self
            .decision
            .lead
            .as_ref()
            .and_then(|lead| lead.evidence.as_ref());
        consequences_of(&columns, names, deciding, self.is_fair)
    }
}

impl TableRow {
    fn stored_readings(&self, scenario: usize, setting: usize, named: &[String]) -> Vec<Reading> {
        let own = &self.comparison.settings[setting];
        let mut metrics = self.metrics.get(&own.name).cloned().unwrap_or_default();
        let slos = own.objectives.iter().flat_map(|all| &all.objectives);
        metrics.extend(slos.map(|slo| (slo.objective.metric(), slo.value)));
        let keys = metrics
            .keys()
            .enumerate()
            .filter_map(|(at, name)| Some((at, MetricKey::parse(name)?)));
        let estimates = metrics.values().collect_vec();
        let results = Results {
            scenario,
            compliance: own.objectives.as_ref(),
            keys: &keys.collect_vec(),
            estimate: &|at| *estimates[at],
            runs: &|_| Vec::new(),
            cases: &|_| None,
        };
        results.readings(named)
    }
}

/// The error budgets of a setting with these runs of each row.
fn budgets(rows: &[PlannedRow], variants: &[&Variant<'_>]) -> Vec<Reading> {
    let both = || rows.iter().zip(variants);
    let incidents = both().filter_map(|(row, variant)| match row.role {
        RowRole::Incident(frequency) => Some((*variant, frequency)),
        RowRole::Usual | RowRole::Uncounted => None,
    });
    let usual = both().rfind(|(row, _)| row.role == RowRole::Usual);
    usual.map_or_else(Vec::new, |(_, usual)| {
        error_budgets(usual, &incidents.collect_vec())
    })
}

/// Whether all settings ran to their end, under the same conditions.
fn is_fair(variants: &[Variant<'_>]) -> bool {
    variants.iter().all(Variant::is_finished)
        && variants
            .iter()
            .map(|variant| conditions(&variant.model))
            .all_equal()
}

/// Whether only some settings miss an SLO, or users clearly get something else from them.
fn separates(row: &Comparison) -> bool {
    let verdicts = row.settings.iter().map(|own| own.objectives.as_ref());
    let mut misses = verdicts.map(|all| all.is_some_and(|all| all.verdict == Missed));
    let is_notable = |d: &Difference| {
        let size = d.mean.unwrap_or_default().abs();
        match Figure::of_metric(&d.metric) {
            Some(
                Figure::Availability | Figure::LostWork | Figure::Degraded | Figure::Recovered,
            ) => size >= MIN_SHARE,
            Some(Figure::Latency(Statistic::P99) | Figure::Delay(Statistic::P99)) => {
                size >= MIN_TIME_RATIO * d.baseline.unwrap_or_default()
            }
            _ => false,
        }
    };
    let is_clear = |d: &&Difference| matches!(d.verdict, Verdict::Better | Verdict::Worse);
    !misses.all_equal() || row.differences.iter().filter(is_clear).any(is_notable)
}

/// The usual metrics, the `named` ones, and those with an SLO.
fn estimates(variant: &Variant<'_>, named: &[String]) -> BTreeMap<String, Estimate> {
    let (all, sample) = (variant.metrics(), variant.sample());
    let slos = variant
        .compliance()
        .into_iter()
        .flat_map(|compliance| compliance.objectives);
    let further = chain(
        slos.flat_map(|slo| {
            [
                slo.objective.metric(),
                slo.objective.bad_requests().0.to_string(),
            ]
        }),
        named.iter().cloned(),
    );
    let positions = chain(
        usual(all),
        further.filter_map(|name| find_metric(all, &name)),
    );
    positions
        .map(|at| (all[at].name.clone(), sample.record(at).estimate()))
        .collect()
}
