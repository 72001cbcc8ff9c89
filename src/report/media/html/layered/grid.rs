//! The order of the boxes within each layer, and their heights.

use super::{Spacing, rising};
use itertools::Itertools;
use sorted::{Order, Ordered};
use std::collections::BTreeMap;

/// The number of sweeps over all layers in each direction; more sweeps changed nothing on the largest models.
const SWEEPS: usize = 12;

/// The cells of the layers: nodes, and the positions of edges that pass through a layer.
pub(super) struct Grid {
    /// The layer of each cell; nodes come first.
    pub(super) layer: Vec<usize>,
    /// The number of cells that are nodes.
    nodes: usize,
    /// Neighbours in the previous layer, and in the next one.
    before: Vec<Vec<usize>>,
    behind: Vec<Vec<usize>>,
    pub(super) rows: Vec<Vec<usize>>,
    /// The cells of each edge, from left to right.
    pub(super) paths: Vec<Vec<usize>>,
    pub(super) y: Vec<f64>,
}

impl Grid {
    pub(super) fn new(
        count: usize,
        edges: &[(usize, usize)],
        turned: &[bool],
        mut layer: Vec<usize>,
    ) -> Self {
        let mut paths = Vec::with_capacity(edges.len());
        // Edges with the same ends share their cells.
        let mut known: BTreeMap<(usize, usize), Vec<usize>> = BTreeMap::new();
        for ((from, to), turned) in edges.iter().zip(turned) {
            if from == to {
                paths.push(Vec::new());
                continue;
            }
            let (from, to) = if *turned { (*to, *from) } else { (*from, *to) };
            let path = known.entry((from, to)).or_insert_with(|| {
                let mut path = vec![from];
                for between in layer[from] + 1..layer[to] {
                    path.push(layer.len());
                    layer.push(between);
                }
                path.push(to);
                path
            });
            paths.push(path.clone());
        }
        let cells = layer.len();
        let mut grid = Self {
            nodes: count,
            before: vec![Vec::new(); cells],
            behind: vec![Vec::new(); cells],
            rows: vec![Vec::new(); layer.iter().max().map_or(0, |last| last + 1)],
            layer,
            paths,
            y: vec![0.0; cells],
        };
        for path in known.values() {
            for step in path.windows(2) {
                grid.behind[step[0]].push(step[1]);
                grid.before[step[1]].push(step[0]);
            }
        }
        for cell in grid.walk() {
            let row = grid.layer[cell];
            grid.rows[row].push(cell);
        }
        grid
    }

    /// All cells in the order of a depth-first search: a first order with few crossings.
    fn walk(&self) -> Vec<usize> {
        let mut seen = vec![false; self.layer.len()];
        let mut all = Vec::with_capacity(self.layer.len());
        for start in (0..self.layer.len()).ordered_by_key(|cell| self.layer[*cell]) {
            let mut stack = vec![start];
            while let Some(cell) = stack.pop() {
                if !std::mem::replace(&mut seen[cell], true) {
                    all.push(cell);
                    stack.extend(self.behind[cell].iter().rev());
                }
            }
        }
        all
    }

    /// Orders each layer by the positions of its neighbours, in both directions, and keeps the best order.
    pub(super) fn order(&mut self) {
        let mut best = (self.crossings(), self.rows.clone());
        for sweep in 0..2 * SWEEPS {
            let is_forward = sweep % 2 == 0;
            let mut place = self.places();
            for step in 1..self.rows.len() {
                let (row, beside) = if is_forward {
                    (step, &self.before)
                } else {
                    (self.rows.len() - 1 - step, &self.behind)
                };
                let weight = |cell: usize| {
                    let sum: f64 = beside[cell].iter().map(|other| place[*other]).sum();
                    match beside[cell].len() {
                        0 => place[cell],
                        n => sum / n as f64,
                    }
                };
                self.rows[row].order_by(|a, b| weight(*a).total_cmp(&weight(*b)));
                self.exchange(row, &mut place);
            }
            let crossings = self.crossings();
            if crossings < best.0 {
                best = (crossings, self.rows.clone());
            }
        }
        self.rows = best.1;
    }

    /// Swaps neighbours in a layer as long as that removes crossings.
    fn exchange(&mut self, row: usize, place: &mut [f64]) {
        self.renumber(row, place);
        for _ in 0..self.rows[row].len() {
            let mut better = false;
            for at in 1..self.rows[row].len() {
                let (a, b) = (self.rows[row][at - 1], self.rows[row][at]);
                let crossed = |a: usize, b: usize| {
                    pairs_crossed(&self.before[a], &self.before[b], place)
                        + pairs_crossed(&self.behind[a], &self.behind[b], place)
                };
                if crossed(b, a) < crossed(a, b) {
                    self.rows[row].swap(at - 1, at);
                    better = true;
                }
            }
            self.renumber(row, place);
            if !better {
                break;
            }
        }
    }

    fn renumber(&self, row: usize, place: &mut [f64]) {
        let cells = &self.rows[row];
        for (at, cell) in cells.iter().enumerate() {
            // Positions are relative to the centre of the layer, so that short layers are not drawn to the top.
            place[*cell] = at as f64 - cells.len() as f64 / 2.0;
        }
    }

    fn places(&self) -> Vec<f64> {
        let mut place = vec![0.0; self.layer.len()];
        for row in 0..self.rows.len() {
            self.renumber(row, &mut place);
        }
        place
    }

    fn crossings(&self) -> usize {
        let place = self.places();
        let rows = self.rows.iter();
        let pairs = rows.flat_map(|cells| cells.iter().copied().array_combinations());
        let crossed = |[a, b]: [usize; 2]| pairs_crossed(&self.behind[a], &self.behind[b], &place);
        pairs.map(crossed).sum()
    }

    /// Sets the heights: each cell as near to the mean of its neighbours as order and distance allow.
    pub(super) fn place(&mut self, spacing: Spacing) {
        let offsets = Vec::from_iter(self.rows.iter().map(|row| self.offsets(row, spacing)));
        let mut rows = Vec::from_iter(self.rows.iter().zip(&offsets));
        for &(row, offsets) in &rows {
            for (cell, offset) in row.iter().zip(offsets) {
                // Centred around zero.
                self.y[*cell] = offset - offsets[row.len() - 1] / 2.0;
            }
        }
        for _ in 0..4 * SWEEPS {
            for &(row, offsets) in &rows {
                // The wanted positions minus the space of the cells before: then only the order must be kept.
                let wanted = row.iter().map(|cell| self.wanted(*cell)).zip(offsets);
                let wanted = wanted.map(|((y, weight), offset)| (y - offset, weight));
                let levels = rising(&Vec::from_iter(wanted));
                for ((cell, level), offset) in row.iter().zip(levels).zip(offsets) {
                    self.y[*cell] = level + offset;
                }
            }
            rows.reverse();
        }
    }

    /// The least distance of each cell of a layer from the first one.
    fn offsets(&self, row: &[usize], spacing: Spacing) -> Vec<f64> {
        let room = |cell: usize| {
            if cell < self.nodes {
                spacing.node
            } else {
                spacing.edge
            }
        };
        let mut offsets = vec![0.0];
        for at in 1..row.len() {
            offsets.push(offsets[at - 1] + (room(row[at - 1]) + room(row[at])) / 2.0);
        }
        offsets
    }

    /// The mean height of a cell's neighbours, and how much it matters.
    fn wanted(&self, cell: usize) -> (f64, f64) {
        let (mut sum, mut weight) = (0.0, 0.0);
        for &other in self.before[cell].iter().chain(&self.behind[cell]) {
            // Straight edges are more important than boxes near their neighbours.
            let is_within_edge = cell >= self.nodes && other >= self.nodes;
            let one = if is_within_edge { 8.0 } else { 1.0 };
            sum += one * self.y[other];
            weight += one;
        }
        match weight {
            0.0 => (self.y[cell], 0.1),
            _ => (sum / weight, weight),
        }
    }
}

/// The number of crossings between edges of the upper cell `a` and of the lower cell `b`, to one side.
fn pairs_crossed(a: &[usize], b: &[usize], place: &[f64]) -> usize {
    a.iter()
        .map(|x| b.iter().filter(|y| place[**y] < place[*x]).count())
        .sum()
}
