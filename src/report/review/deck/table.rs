//! Lays out a table in the largest letters that fit.

use super::shapes::{Align, Paragraph, Shape, Text};
use crate::review::slides::{Cell, Column, Rows};
use itertools::chain;
use media::chart::slide::labels::Area;
use media::style::Tone;
use media::words::capital;
use paint::color::Rgb;
use sorted::Ordered;

/// The sizes of text that are tried. The smallest is 12 pt.
const SIZES: [f64; 4] = [26.0, 24.0, 22.0, 20.0];
/// The size of headings, and of the second paragraph of a cell.
const SMALL: f64 = 20.0;
const INSET: (f64, f64) = (12.0, 6.0);
/// The most that a row grows to fill the page.
const MAX_PADDING: f64 = 56.0;

/// The cells in one size of text. The first row has the headings.
struct Grid {
    cells: Vec<Vec<Text>>,
    widths: Vec<f64>,
    heights: Vec<f64>,
    is_wrapped: bool,
}

pub(super) fn pages<'a>(table: &Rows, area: Area, description: &str) -> Vec<Vec<Shape<'a>>> {
    if table.rows.is_empty() {
        return vec![Vec::new()];
    }
    let room = area.bottom - area.top;
    let grids = SIZES.map(|size| Grid::of(table, size, area.right - area.left));
    let fits = |grid: &&Grid| grid.heights.iter().sum::<f64>() <= room;
    let unbroken = grids[..3].iter().filter(|grid| !grid.is_wrapped);
    let grid = chain(unbroken, &grids[1..]).find(fits).unwrap_or(&grids[3]);
    let height = |rows: &[usize]| chain(&[0], rows).map(|row| grid.heights[*row]).sum::<f64>();
    let rows = Vec::from_iter(1..grid.cells.len());
    // The fewest pages of equal length.
    let mut lengths = (1..=rows.len()).map(|pages| rows.len().div_ceil(pages));
    let length = lengths.find(|length| rows.chunks(*length).all(|page| height(page) <= room));
    let page = |rows: &[usize]| {
        let padding = ((room - height(rows)) / rows.len() as f64).clamp(0.0, MAX_PADDING);
        let (mut placed, mut top) = (Vec::new(), area.top);
        for &row in chain(&[0], rows) {
            let bottom = top + grid.heights[row] + if row > 0 { padding } else { 0.0 };
            let places = Vec::from_iter(grid.widths.iter().scan(area.left, |right, width| {
                *right += width;
                Some(Area::new((*right - width, *right), (top, bottom)))
            }));
            placed.push(places.into_iter().zip(grid.cells[row].clone()).collect());
            top = bottom;
        }
        vec![Shape::Table(placed, description.to_owned())]
    };
    rows.chunks(length.unwrap_or(1)).map(page).collect()
}

impl Grid {
    fn of(table: &Rows, size: f64, room: f64) -> Self {
        let headings = table.columns.iter().map(|column| {
            text(
                &Cell::new(capital(&column.heading), Tone::Faint),
                column,
                SMALL,
            )
        });
        let rows = table.rows.iter().map(|row| {
            let cells = row.cells.iter().zip(&table.columns);
            cells
                .map(|(cell, column)| text(cell, column, size))
                .collect()
        });
        let cells: Vec<Vec<Text>> = chain([headings.collect()], rows).collect();
        // A heading may take two lines.
        let mut widths = Vec::from_iter((0..table.columns.len()).map(|at| {
            let heading = cells[0][at].width();
            let widths = cells[1..].iter().map(|row| row[at].width());
            widths.fold(heading.min(heading / 2.0 + 3.0 * SMALL), f64::max)
        }));
        let spare = (room - widths.iter().sum::<f64>()) / widths.len() as f64;
        let most = widest(&widths, room);
        for width in &mut widths {
            *width = width.min(most) + spare.max(0.0);
        }
        let heights = cells.iter().map(|row| {
            let each = row
                .iter()
                .zip(&widths)
                .map(|(cell, width)| cell.height(*width));
            each.fold(0.0, f64::max)
        });
        Self {
            heights: heights.collect(),
            cells,
            widths,
            is_wrapped: spare < 0.0,
        }
    }
}

/// The width to which the widest columns must be narrowed, so that all fit.
fn widest(widths: &[f64], mut room: f64) -> f64 {
    for (at, width) in widths
        .iter()
        .copied()
        .ordered_by(f64::total_cmp)
        .enumerate()
    {
        let share = room / (widths.len() - at) as f64;
        if width > share {
            return share;
        }
        room -= width;
    }
    f64::INFINITY
}

fn text(cell: &Cell, column: &Column, size: f64) -> Text {
    Text {
        align: if column.is_number {
            Align::Right
        } else {
            Align::Left
        },
        inset: INSET,
        fill: match cell.tone {
            Tone::Good => Some(Rgb(0xDD, 0xF2, 0xE8)),
            Tone::Warning => Some(Rgb(0xFD, 0xF3, 0xD4)),
            Tone::Bad => Some(Rgb(0xFC, 0xE0, 0xCC)),
            _ => None,
        },
        ..Text::of(chain(
            cell.text
                .lines()
                .map(|line| Paragraph::new(line, size, cell.tone)),
            [Paragraph::new(&cell.detail, SMALL, Tone::Faint)],
        ))
    }
}
