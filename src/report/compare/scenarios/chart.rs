//! The SLO at stake for each setting in each scenario, as a map.

use super::cells::{TableCell, labels, signs, stakes};
use crate::media::chart::picture::{Body, Cell, Map, Maps, Picture};
use crate::media::chart::plot::Color;
use crate::sections::criteria::shade;
use crate::units::{joined, only_if};
use paint::color::WHITE;
use study::ScenarioTable;
use study::objectives::Verdict;

/// The share of its verdict's colour that any cell has, and what the largest shortfall adds. Its text stays readable.
const LEAST_COLOR: f64 = 0.15;
const COLOR_RANGE: f64 = 0.6;

pub(super) fn picture(table: &ScenarioTable) -> Picture {
    let stakes = stakes(table);
    let (metric, names) = labels(table, &stakes);
    let cells = table
        .scenarios
        .iter()
        .zip(&stakes)
        .enumerate()
        .map(|(condition, (row, stake))| {
            Vec::from_iter(
                TableCell::of_row(table, row)
                    .enumerate()
                    .map(|(setting, cell)| {
                        let share = match cell.verdict() {
                            Some(Verdict::Met | Verdict::Unclear) => LEAST_COLOR,
                            _ => {
                                LEAST_COLOR
                                    + COLOR_RANGE
                                        * shade(&table.decision.standings, setting, condition)
                            }
                        };
                        let color =
                            WHITE.mixed(cell.verdict().map_or(Color::Blue, Color::of).rgb(), share);
                        let (value, verdict) = cell.text(stake.as_ref());
                        let text =
                            [only_if(verdict == Some(Verdict::Unclear), "? "), &value].concat();
                        Some(Cell {
                            is_missed: cell.verdict() == Some(Verdict::Missed),
                            ..Cell::new(
                                text,
                                cell.degraded().map(|share| format!("{share} degraded")),
                                color,
                            )
                        })
                    }),
            )
        });
    let maps = Maps {
        down: "Scenario".to_owned(),
        across: "Setting".to_owned(),
        rows: names,
        columns: table
            .settings
            .iter()
            .map(|setting| setting.name.clone())
            .collect(),
        maps: vec![Map {
            title: String::new(),
            cells: cells.collect(),
            lines: Vec::new(),
        }],
        key: None,
    };
    let about = joined(&[metric, signs(table, &stakes)], " · ");
    Picture::new("scenarios", &super::title(table), &about, Body::Maps(maps))
}
