//! The results of a sweep: those of all its cells, and their common figures.

use super::cell::{CellResult, Figure};
use super::design::SweepDesign;
use super::outline::Outline;
use super::ranking::SweepRanking;
use measure::metrics::plain_name;
use measure::objectives::Verdict;
use record::Estimate;
use sorted::{SortedMap, SortedSet};
use std::sync::OnceLock;

/// The results of all cells of a sweep.
#[derive(Clone, Debug)]
pub struct SweepRecord {
    /// The figures in the tables.
    pub figures: Vec<Figure>,
    /// In the order of the plan.
    pub results: Vec<CellResult>,
    /// By cell and figure: the position in the cell's result; `None` if the model of the cell does not have it.
    places: Vec<Vec<Option<usize>>>,
    /// That of the outline.
    pub design: SweepDesign,
    ranking: OnceLock<SweepRanking>,
}

impl SweepRecord {
    /// Finds the figures that the outline requests; without a request, all figures that any cell has.
    pub fn new(outline: &Outline, results: Vec<CellResult>) -> Self {
        // Nearly always, all cells have the same figures.
        let groups = Vec::from_iter(results.chunk_by(|a, b| a.figures == b.figures));
        let mut seen = SortedSet::new();
        let all = groups.iter().flat_map(|alike| &alike[0].figures);
        let mut figures = Vec::from_iter(all.filter(|figure| seen.insert(*figure)).cloned());
        if !outline.metrics.is_empty() {
            let asked = outline.metrics.iter().map(|word| plain_name(word));
            let found = asked.filter_map(|name| figures.iter().find(|it| it.name == name));
            figures = found.cloned().collect();
        }
        let mut places: Vec<Vec<Option<usize>>> = Vec::with_capacity(results.len());
        for alike in groups {
            let positions = SortedMap::from_iter(alike[0].figures.iter().zip(0..));
            let found = figures.iter().map(|figure| positions.get(figure).copied());
            places.extend(std::iter::repeat_n(found.collect(), alike.len()));
        }
        Self {
            figures,
            results,
            places,
            design: outline.design.clone(),
            ranking: OnceLock::new(),
        }
    }

    /// The ranking of its settings, which all its tables and charts share.
    pub fn ranking(&self, outline: &Outline) -> &SweepRanking {
        (self.ranking).get_or_init(|| SweepRanking::of(outline, self))
    }

    /// The position of a figure in the result of a cell; `None` if its model does not have it.
    pub fn place(&self, cell: usize, figure: usize) -> Option<usize> {
        self.places[cell][figure]
    }

    /// What each replication of a cell contributes to a figure.
    pub(super) fn column(&self, cell: usize, figure: usize) -> Vec<Option<f64>> {
        let result = &self.results[cell];
        match self.place(cell, figure) {
            Some(at) => result.contributions(at),
            None => vec![None; result.values.len()],
        }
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
