//! The lost work of each setting in each scenario, as a map.

use super::cells::TableCell;
use crate::media::chart::picture::{Body, Cell, Map, Maps, Picture};
use crate::media::chart::plot::Color;
use crate::units::only_if;
use paint::color::WHITE;
use study::internal::{Figure, ScenarioTable};
use study::objectives::Verdict;

/// The share of its colour that a cell without any loss has, so that its verdict still shows.
const PALEST: f64 = 0.15;

pub(super) fn picture(table: &ScenarioTable) -> Picture {
    let is_unclear = |cell: TableCell<'_>| cell.verdict() == Some(Verdict::Unclear);
    let cell = |cell: TableCell<'_>| {
        let strength =
            PALEST + (1.0 - PALEST) * cell.highest(Figure::LostWork).unwrap_or_default().sqrt();
        let color = WHITE.mixed(
            cell.verdict().map_or(Color::Blue, Color::of).rgb(),
            strength,
        );
        Some(Cell {
            is_missed: cell.verdict() == Some(Verdict::Missed),
            ..Cell::new(
                [only_if(is_unclear(cell), "? "), &cell.lost_work()].concat(),
                cell.degraded().map(|share| format!("{share} degraded")),
                color,
            )
        })
    };
    let cells = table
        .scenarios
        .iter()
        .map(|row| TableCell::of_row(table, row).map(cell).collect());
    let maps = Maps {
        down: "Scenario".to_owned(),
        across: "Setting".to_owned(),
        rows: table.scenarios.iter().map(|row| row.name.clone()).collect(),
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
    let whose = only_if(
        super::has_several(table, Figure::LostWork),
        ", of the workload or queue that is hit hardest",
    );
    let unclear = only_if(
        TableCell::all(table).any(is_unclear),
        " · ?: may miss an SLO",
    );
    let about = format!("share of requests that fail or are late{whose}{unclear}");
    Picture::new(
        "scenarios",
        &format!("Lost work: {}", super::title(table)),
        &about,
        Body::Maps(maps),
    )
}
