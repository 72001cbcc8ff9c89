//! The cells of a sweep as settings for the one ranking.
//!
//! An axis is either a choice, such as a timeout, or a condition, such as the load. A setting is a combination of
//! choices, and is judged under all conditions.

use super::differences::baselines;
use super::{CellResult, Outline, SweepRecord};
use itertools::Itertools;
use measure::key::MetricKey;
use record::consequences::{Consequences, TableColumn};
use sorted::{Ordered, SortedMap};
use trials::consequences::consequences_of_nearest_rivals;
use trials::consequences::{Column, Reading, Results};
use trials::ranking::goal_of;
use trials::ranking::{Contender, MAX_RIVALS, RESOURCES, Ranks, Rationale, Score};

/// The settings of a sweep, best first.
#[derive(Clone, Debug, Default)]
pub struct SweepRanking {
    /// The positions of the axes with several values that are choices.
    pub choices: Vec<usize>,
    /// The positions of the other axes with several values.
    pub conditions: Vec<usize>,
    /// The cells of each setting. It is empty if there is no choice, or settings were tried under different conditions.
    pub settings: Vec<Vec<usize>>,
    /// It names each setting by its first cell.
    pub decision: Rationale<usize>,
    /// A cell with each combination of conditions, as the `decision` numbers them.
    pub of_conditions: Vec<usize>,
    /// Whether any model states an SLO.
    pub has_slos: bool,
    cells: usize,
    /// In the order of `settings`: the cell of each under each condition.
    by_condition: Vec<Vec<usize>>,
}

impl SweepRanking {
    /// Ranks the settings by the values that their cells have stored.
    pub fn of(outline: &Outline, record: &SweepRecord) -> Self {
        let cells = record.results.len();
        let value = |cell: usize, axis: usize| &*outline.cells[cell].values[axis];
        let values = |cell: usize, axes: &[usize]| {
            Vec::from_iter(axes.iter().map(|axis| value(cell, *axis)))
        };
        let varied = (0..outline.axes.len())
            .filter(|axis| (1..cells).any(|cell| value(cell, *axis) != value(0, *axis)));
        let (conditions, choices): (Vec<_>, Vec<_>) = varied.partition(|axis| {
            record
                .design
                .is_condition(outline, &outline.axes[*axis].path)
        });
        // By choices, then by conditions. Rounding can make several cells equal.
        let mut table: SortedMap<_, SortedMap<_, Vec<usize>>> = SortedMap::new();
        for cell in 0..cells {
            let setting = table.entry(values(cell, &choices)).or_default();
            setting
                .entry(values(cell, &conditions))
                .or_default()
                .push(cell);
        }
        let judged = record.results.iter().flat_map(|result| &result.compliance);
        let has_slos = judged
            .flat_map(|all| &all.objectives)
            .any(|slo| slo.objective.harm().is_none());
        let mut ranking = Self {
            choices,
            conditions,
            has_slos,
            cells,
            ..Self::default()
        };
        if table.len() < 2
            || !table
                .values()
                .map(|setting| setting.keys().collect_vec())
                .all_equal()
        {
            return ranking;
        }
        let settings = table.into_values().map(|setting| {
            let distinct = Vec::from_iter(setting.values().map(|equal| equal[0]));
            (
                Vec::from_iter(setting.into_values().flatten().ordered()),
                distinct,
            )
        });
        let (all, distinct): (Vec<_>, Vec<_>) = settings.ordered().unzip();
        let ranks = Ranks::of(&ranking.contenders(outline, record, &distinct));
        ranking.decision = ranks.decision.map(|setting| all[*setting][0]);
        ranking.of_conditions.clone_from(&distinct[0]);
        ranking.by_condition = ranks
            .numbered()
            .map(|(_, setting)| distinct[setting].clone())
            .collect();
        ranking.settings = ranks
            .groups
            .iter()
            .flatten()
            .map(|setting| all[*setting].clone())
            .collect();
        ranking
    }

    /// Each setting has a cell for each condition.
    fn contenders(
        &self,
        outline: &Outline,
        record: &SweepRecord,
        settings: &[Vec<usize>],
    ) -> Vec<Contender> {
        // With SLOs, the metrics of an experiment only say what to show.
        let named = record
            .figures
            .iter()
            .enumerate()
            .filter(|_| !self.has_slos && !outline.metrics.is_empty());
        let goals = Vec::from_iter(
            named.filter_map(|(at, figure)| Some((at, goal_of(MetricKey::parse(&figure.name)?)?))),
        );

        // Nearly always, all cells have the same figures.
        let mut keys = SortedMap::new();
        Vec::from_iter(settings.iter().map(|cells| {
            let scores = goals.iter().map(|(at, goal)| {
                Score::of_goal(
                    goal,
                    cells
                        .iter()
                        .map(|cell| record.column(*cell, *at))
                        .enumerate(),
                )
            });
            let resources = self.resources(outline, cells[0]);
            let mut contender = Contender::new(scores.collect(), resources.collect());
            for result in cells.iter().map(|cell| &record.results[*cell]) {
                let keys = keys
                    .entry(&result.figures)
                    .or_insert_with(|| keys_of(result));
                contender.add(result.compliance.as_ref(), keys, &|at| {
                    result.contributions(at)
                });
            }
            contender
        }))
    }

    /// The consequences of the first setting, the runner-up, the baseline and the best rival that objects; `None` unless the
    /// settings are ranked. `name` gives the words for the values of some axes in a cell.
    pub fn consequences(
        &self,
        outline: &Outline,
        record: &SweepRecord,
        name: &dyn Fn(usize, &[usize]) -> String,
    ) -> Option<Consequences> {
        let first = self.by_condition.first()?[0];
        let baseline =
            baselines(outline, record)[first].filter(|_| !record.design.baseline.is_empty());
        let is_baseline =
            |at: usize| baseline.is_some_and(|cell| self.settings[at].contains(&cell));
        let rivals = (0..self.settings.len()).filter(|at| *at <= MAX_RIVALS || is_baseline(*at));
        let columns = Vec::from_iter(rivals.map(|at| Column {
            heading: TableColumn {
                name: name(self.settings[at][0], &self.choices),
                rank: self.decision.standings[at].rank,
            },
            is_baseline: is_baseline(at),
            readings: self.readings(outline, record, &self.by_condition[at]),
        }));
        let conditions = Vec::from_iter(
            self.of_conditions
                .iter()
                .map(|cell| name(*cell, &self.conditions)),
        );
        let deciding = self
            .decision
            .lead
            .as_ref()
            .and_then(|lead| lead.evidence.as_ref());
        Some(consequences_of_nearest_rivals(
            columns, conditions, deciding,
        ))
    }

    fn readings(&self, outline: &Outline, record: &SweepRecord, cells: &[usize]) -> Vec<Reading> {
        let named = record
            .figures
            .iter()
            .filter(|_| !outline.metrics.is_empty());
        let named = Vec::from_iter(named.map(|figure| figure.name.clone()));
        let mut all = Vec::from_iter(
            self.resources(outline, cells[0])
                .map(|(path, amount)| Reading::cost(path, amount)),
        );
        for (scenario, result) in cells.iter().map(|cell| &record.results[*cell]).enumerate() {
            let results = Results {
                scenario,
                compliance: result.compliance.as_ref(),
                keys: &keys_of(result),
                estimate: &|at| result.estimate(at),
                runs: &|at| result.contributions(at),
                cases: &|_| None,
            };
            all.extend(results.readings(&named));
        }
        all
    }

    /// The chosen values of a cell of which less is cheaper.
    fn resources(&self, outline: &Outline, cell: usize) -> impl Iterator<Item = (String, f64)> {
        self.choices.iter().filter_map(move |&axis| {
            let (path, value) = (&outline.axes[axis].path, &outline.cells[cell].values[axis]);
            RESOURCES
                .contains(&path.rsplit('.').next()?)
                .then_some((path.clone(), value.parse().ok()?))
        })
    }

    /// Whether the settings are in the order of their ranks.
    pub fn is_ranked(&self) -> bool {
        !self.settings.is_empty()
    }

    /// All cells: those of the best setting first, or in the order of the plan.
    pub fn order(&self) -> Vec<usize> {
        if self.is_ranked() {
            self.settings.concat()
        } else {
            (0..self.cells).collect()
        }
    }
}

fn keys_of(result: &CellResult) -> Vec<(usize, MetricKey<'_>)> {
    let figures = result.figures.iter().enumerate();
    Vec::from_iter(figures.filter_map(|(at, figure)| Some((at, MetricKey::parse(&figure.name)?))))
}
