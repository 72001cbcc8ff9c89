//! The SLO at stake for each setting in each scenario, as a map.

use super::decision::Answered;
use crate::sections::criteria::shade;
use crate::sections::slo_cells::{short_percent, signs, slo_cell};
use itertools::Itertools;
use media::chart::picture::{Body, Cell, Map, Maps, Picture};
use media::chart::plot::Color;
use media::units::{NOTHING, joined, only_if};
use media::words::slo::label_of;
use paint::color::WHITE;
use study::objectives::{Compliance, Objective, Verdict};
use study::{Figure, MetricKey, ScenarioTable, TableColumn, TableRow, at_stake};

/// The share of its verdict's colour that any cell has, and what the largest shortfall adds. Its text stays readable.
const LEAST_COLOR: f64 = 0.15;
const COLOR_RANGE: f64 = 0.6;

pub(super) fn picture(decision: &Answered) -> Picture {
    let (table, stakes) = (&decision.table, stakes(&decision.table));
    let metrics = Vec::from_iter(
        stakes
            .iter()
            .map(|stake| stake.map_or("failed or late".to_owned(), label_of)),
    );
    let common = metrics.iter().all_equal_value().ok();
    let (mut texts, mut cells) = (Vec::new(), Vec::new());
    for (condition, (row, stake)) in table.scenarios.iter().zip(&stakes).enumerate() {
        cells.push(Vec::from_iter(table.settings.iter().enumerate().map(
            |(at, setting)| {
                let (text, own) = text(row, setting, *stake);
                texts.push((text.clone(), own));
                let verdict = compliance(row, setting).map(|all| all.verdict);
                let is_fine = matches!(verdict, Some(Verdict::Met | Verdict::Unclear));
                let share = LEAST_COLOR
                    + only_if(
                        !is_fine,
                        COLOR_RANGE * shade(&table.decision.standings, at, condition),
                    );
                let color = WHITE.mixed(verdict.map_or(Color::Blue, Color::of).rgb(), share);
                let degraded =
                    highest(row, setting, Figure::Degraded, *stake).filter(|share| *share > 0.0);
                let text = [only_if(own == Some(Verdict::Unclear), "? "), &text].concat();
                Some(Cell {
                    is_missed: verdict == Some(Verdict::Missed),
                    ..Cell::new(
                        text,
                        degraded.map(|share| format!("{} degraded", short_percent(share))),
                        color,
                    )
                })
            },
        )));
    }
    let names = table.scenarios.iter().zip(&metrics);
    let maps = Maps {
        down: "Scenario".to_owned(),
        across: "Setting".to_owned(),
        rows: Vec::from_iter(names.map(|(row, metric)| {
            row.name.clone() + &only_if(common.is_none(), format!(": {metric}"))
        })),
        columns: table.settings.iter().map(|it| it.name.clone()).collect(),
        maps: vec![Map {
            title: String::new(),
            cells,
            lines: Vec::new(),
        }],
        key: None,
    };
    let colors = only_if(
        stakes.iter().any(Option::is_some),
        "green meets the SLOs, orange misses one, and darker is further short",
    );
    let about = joined(
        &[
            common.map_or("SLO at stake", |metric| metric),
            colors,
            &signs(&texts),
        ],
        " · ",
    );
    Picture::new("scenarios", &decision.title(), &about, Body::Maps(maps))
}

pub(super) fn compliance<'a>(row: &'a TableRow, setting: &TableColumn) -> Option<&'a Compliance> {
    let own = row
        .comparison
        .settings
        .iter()
        .find(|it| it.name == setting.name)?;
    own.objectives.as_ref()
}

/// The SLO at stake, or the lost work of a model without SLOs.
fn text(
    row: &TableRow,
    setting: &TableColumn,
    stake: Option<&Objective>,
) -> (String, Option<Verdict>) {
    let all = compliance(row, setting);
    match stake {
        Some(stake) => slo_cell(stake, all.map_or(&[], |all| &all.objectives)),
        None => (
            highest(row, setting, Figure::LostWork, None).map_or(NOTHING.into(), short_percent),
            all.map(|all| all.verdict),
        ),
    }
}

/// The mean of a figure of the workload at `stake`, or else its highest.
fn highest(
    row: &TableRow,
    setting: &TableColumn,
    figure: Figure,
    stake: Option<&Objective>,
) -> Option<f64> {
    let is_wanted = |key: MetricKey<'_>| {
        key.figure == figure && stake.is_none_or(|slo| slo.workload == key.subject())
    };
    let own = row
        .metrics
        .get(&setting.name)?
        .iter()
        .filter(|(name, _)| MetricKey::parse(name).is_some_and(is_wanted));
    own.filter_map(|(_, value)| value.mean).reduce(f64::max)
}

/// By scenario: the SLO that the baseline misses by most in it, or else that of the first scenario with a miss. `None` without SLOs.
fn stakes(table: &ScenarioTable) -> Vec<Option<&Objective>> {
    let each = Vec::from_iter(table.scenarios.iter().map(|row| {
        let slos = &row.comparison.settings[0].objectives.as_ref()?.objectives;
        at_stake(slos).filter(|_| slos.iter().any(|slo| slo.objective.harm().is_none()))
    }));
    let usual = each
        .iter()
        .flatten()
        .find_or_first(|slo| slo.verdict != Verdict::Met);
    Vec::from_iter(each.iter().map(|own| {
        let own = (*own)?;
        Some(
            &usual
                .filter(|_| own.verdict == Verdict::Met)
                .map_or(own, |it| *it)
                .objective,
        )
    }))
}
