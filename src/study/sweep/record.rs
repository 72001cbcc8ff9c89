//! The results of a sweep: those of all its cells, and their common figures.

use super::cell::{CellResult, Figure};
use super::outline::Outline;
use crate::metrics::plain_name;
use crate::objectives::Verdict;
use crate::record::Estimate;

/// The results of all cells of a sweep.
#[derive(Clone, Debug)]
pub struct SweepRecord {
    /// The figures in the tables.
    pub figures: Vec<Figure>,
    /// In the order of the plan.
    pub results: Vec<CellResult>,
    /// By cell and figure: the position in the cell's result; `None` if the model of the cell does not have it.
    places: Vec<Vec<Option<usize>>>,
}

impl SweepRecord {
    /// Finds the figures that the outline requests; without a request, all figures that any cell has.
    pub fn new(outline: &Outline, results: Vec<CellResult>) -> Self {
        let mut figures: Vec<Figure> = Vec::new();
        let mut seen: Option<&[Figure]> = None;
        for result in &results {
            // Nearly always, all cells have the same figures.
            if seen == Some(&result.figures) {
                continue;
            }
            for figure in &result.figures {
                if !figures.contains(figure) {
                    figures.push(figure.clone());
                }
            }
            seen = Some(&result.figures);
        }
        if !outline.metrics.is_empty() {
            let asked = outline.metrics.iter().map(|word| plain_name(word));
            figures = asked
                .filter_map(|name| figures.iter().find(|figure| figure.name == name))
                .cloned()
                .collect();
        }
        let mut places: Vec<Vec<Option<usize>>> = Vec::with_capacity(results.len());
        for (at, result) in results.iter().enumerate() {
            let same = at > 0 && results[at - 1].figures == result.figures;
            let find = |figure| result.figures.iter().position(|other| other == figure);
            places.push(match same {
                true => places[at - 1].clone(),
                false => figures.iter().map(find).collect(),
            });
        }
        Self {
            figures,
            results,
            places,
        }
    }

    /// The position of a figure in the result of a cell; `None` if its model does not have it.
    pub fn place(&self, cell: usize, figure: usize) -> Option<usize> {
        self.places[cell][figure]
    }

    /// The mean and the interval of a figure in a cell; empty if its model does not have the figure.
    pub fn estimate(&self, cell: usize, figure: usize) -> Estimate {
        let place = self.place(cell, figure);
        place.map_or_else(Estimate::default, |at| self.results[cell].estimate(at))
    }

    /// Whether a cell meets the objectives of its model; `None` if there are none.
    pub fn verdict(&self, cell: usize) -> Option<Verdict> {
        Some(self.results[cell].compliance.as_ref()?.verdict)
    }

    /// The number of cells that have not reached the requested precision.
    pub fn imprecise(&self) -> usize {
        let wide = self.results.iter().filter(|r| r.precise == Some(false));
        wide.count()
    }
}
