//! One setting in one scenario.

use crate::compare::runs::runs;
use crate::sections::slo_cells::{self, short_percent, slo_cell};
use crate::units::{NOTHING, joined, only_if};
use crate::words::metric::metric;
use crate::words::slo::label_of;
use itertools::Itertools;
use study::objectives::{Compliance, Objective, ObjectiveVerdict, Verdict};
use study::record::Estimate;
use study::{Figure, Kind, MetricKey, ScenarioTable, TableColumn, TableRow, Unit, at_stake};

/// A run has collapsed if it loses so many times the work of the best run, and this share more. Noise stays below that.
const COLLAPSE_FACTOR: f64 = 3.0;
const COLLAPSE_SHARE: f64 = 0.1;

#[derive(Clone, Copy)]
pub(super) struct TableCell<'a> {
    pub(super) row: &'a TableRow,
    pub(super) column: &'a TableColumn,
}

impl<'a> TableCell<'a> {
    pub(super) fn all(table: &'a ScenarioTable) -> impl Iterator<Item = Self> {
        table
            .scenarios
            .iter()
            .flat_map(|row| Self::of_row(table, row))
    }

    /// The best setting comes first.
    pub(super) fn of_row(
        table: &'a ScenarioTable,
        row: &'a TableRow,
    ) -> impl Iterator<Item = Self> {
        table
            .settings
            .iter()
            .map(move |column| Self { row, column })
    }

    pub(super) fn metrics(self) -> impl Iterator<Item = (&'a String, &'a Estimate)> {
        self.row
            .metrics
            .get(&self.column.name)
            .into_iter()
            .flatten()
    }

    pub(super) fn mean(self, key: MetricKey<'_>) -> Option<f64> {
        self.row
            .metrics
            .get(&self.column.name)?
            .get(&key.to_string())?
            .mean
    }

    /// The highest mean of a figure among the workloads and queues.
    pub(super) fn highest(self, figure: Figure) -> Option<f64> {
        let is_wanted = |key: MetricKey<'_>| {
            key.figure == figure && matches!(key.kind, Kind::Workload | Kind::Queue)
        };
        let own = self
            .metrics()
            .filter(|(name, _)| MetricKey::parse(name).is_some_and(is_wanted));
        own.filter_map(|(_, value)| value.mean).reduce(f64::max)
    }

    /// The SLO at stake, or the lost work of a model without SLOs.
    pub(super) fn text(self, stake: Option<&Objective>) -> (String, Option<Verdict>) {
        let slos = self.compliance().map_or(&[][..], |all| &all.objectives);
        stake.map_or_else(
            || (self.lost_work(), self.verdict()),
            |stake| slo_cell(stake, slos),
        )
    }

    fn lost_work(self) -> String {
        self.highest(Figure::LostWork)
            .map_or(NOTHING.into(), short_percent)
    }

    /// `None` if no response is degraded.
    pub(super) fn degraded(self) -> Option<String> {
        self.highest(Figure::Degraded)
            .filter(|share| *share > 0.0)
            .map(short_percent)
    }

    /// The workload that has that share, unless the model has only one.
    pub(super) fn most_degraded(self) -> Option<&'a str> {
        let shares = self
            .metrics()
            .filter_map(|(name, value)| Some((MetricKey::parse(name)?, value.mean?)));
        let shares = Vec::from_iter(shares.filter(|(key, _)| key.kind == Kind::Workload));
        let degraded = shares
            .iter()
            .filter(|(key, _)| key.figure == Figure::Degraded);
        let (key, _) = degraded.max_by(|a, b| a.1.total_cmp(&b.1))?;
        (shares
            .iter()
            .any(|(other, _)| other.component != key.component))
        .then_some(key.component)
    }

    /// In how many of its runs it collapses, unless that is all or none.
    pub(super) fn split(self) -> Option<u32> {
        let record = &self.row.comparison;
        let slos = self.compliance().map_or(&[][..], |it| &it.objectives);
        let promised = Vec::from_iter(slos.iter().map(|slo| slo.objective.metric()));
        // As in the ranking, work without an SLO does not count beside work that has one.
        let subject = |name: &str| {
            MetricKey::parse(name)
                .filter(|key| key.harm().is_none())
                .map(MetricKey::subject)
        };
        let promised = Vec::from_iter(promised.iter().filter_map(|name| subject(name)));
        let counts = self
            .metrics()
            .filter(|(name, _)| {
                promised.is_empty() || subject(name).is_some_and(|it| promised.contains(&it))
            })
            .filter_map(|(name, value)| match Figure::of_metric(name)? {
                Figure::Recovered => {
                    Some(((1.0 - value.mean?) * f64::from(record.replications)).round() as u32)
                }
                Figure::LostWork => {
                    let losses = runs(record, &self.column.name, name)?.iter().flatten();
                    let limit = COLLAPSE_FACTOR * losses.clone().copied().reduce(f64::min)?
                        + COLLAPSE_SHARE;
                    Some(losses.filter(|lost| **lost > limit).count() as u32)
                }
                _ => None,
            });
        counts
            .filter(|count| (1..record.replications).contains(count))
            .max()
    }

    pub(super) fn compliance(self) -> Option<&'a Compliance> {
        let mut settings = self.row.comparison.settings.iter();
        settings
            .find(|setting| setting.name == self.column.name)?
            .objectives
            .as_ref()
    }

    pub(super) fn verdict(self) -> Option<Verdict> {
        Some(self.compliance()?.verdict)
    }

    pub(super) fn slo(self, key: MetricKey<'_>) -> Option<&'a ObjectiveVerdict> {
        let name = key.to_string();
        self.compliance()?
            .objectives
            .iter()
            .find(|slo| slo.objective.metric() == name)
    }
}

/// By scenario: the SLO that the baseline misses by most in it, or else the one at stake in all of them. `None` without SLOs.
pub(super) fn stakes(table: &ScenarioTable) -> Vec<Option<Objective>> {
    let each = table.scenarios.iter().map(|row| {
        let slos = &row.comparison.settings[0].objectives.as_ref()?.objectives;
        at_stake(slos)
            .filter(|_| slos.iter().any(|slo| slo.objective.harm().is_none()))
            .cloned()
    });
    let each = Vec::from_iter(each);
    let all = Vec::from_iter(each.iter().flatten().cloned());
    Vec::from_iter(each.iter().map(|own| {
        let own = own.as_ref()?;
        let usual = at_stake(&all).filter(|_| own.verdict == Verdict::Met);
        Some(usual.unwrap_or(own).objective.clone())
    }))
}

/// What the cells show, and the name of each scenario. That has its own metric, if they differ.
pub(super) fn labels(table: &ScenarioTable, stakes: &[Option<Objective>]) -> (String, Vec<String>) {
    let metrics = stakes
        .iter()
        .map(|stake| stake.as_ref().map_or("failed or late".to_owned(), label_of));
    let names = table.scenarios.iter().map(|row| row.name.clone());
    match metrics.clone().all_equal_value() {
        Ok(metric) => (metric, names.collect()),
        Err(_) => {
            let both = names
                .zip(metrics)
                .map(|(name, metric)| format!("{name}: {metric}"));
            ("SLO at stake".to_owned(), both.collect())
        }
    }
}

/// What the signs in the cells of these SLOs mean.
pub(super) fn signs(table: &ScenarioTable, stakes: &[Option<Objective>]) -> String {
    let cells = table.scenarios.iter().zip(stakes).flat_map(|(row, stake)| {
        TableCell::of_row(table, row).map(|cell| cell.text(stake.as_ref()))
    });
    slo_cells::signs(&Vec::from_iter(cells))
}

/// What the signs of these verdicts mean.
pub(super) fn legend<'a>(slos: impl Iterator<Item = &'a ObjectiveVerdict>) -> String {
    let open = Vec::from_iter(slos.filter(|slo| slo.verdict != Verdict::Met));
    let occurs = |verdict| open.iter().any(|slo| slo.verdict == verdict);
    let harm = open.iter().find(|slo| slo.objective.harm().is_some());
    let harm = harm.map(|slo| {
        format!(
            "Lasting harm, such as {}, counts as a missed SLO.",
            metric(&slo.objective.metric(), true)
        )
    });
    let signs = [
        only_if(occurs(Verdict::Missed), "✗ misses an SLO."),
        only_if(
            occurs(Verdict::Unclear),
            "? is too close to an SLO to tell.",
        ),
        harm.as_deref().unwrap_or_default(),
    ];
    joined(&signs, " ")
}

pub(crate) fn unit(metric: &str) -> Unit {
    MetricKey::parse(metric)
        .and_then(MetricKey::row)
        .map_or(Unit::Count, |row| row.unit)
}
