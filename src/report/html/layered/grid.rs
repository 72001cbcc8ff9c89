//! The order of the boxes within each layer, and their heights.

use super::{Spacing, rising};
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
        let mut starts: Vec<usize> = (0..self.layer.len()).collect();
        starts.sort_by_key(|cell| self.layer[*cell]);
        for start in starts {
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
            let last = self.rows.len();
            let rows: Vec<usize> = match sweep % 2 {
                0 => (1..last).collect(),
                _ => (0..last.saturating_sub(1)).rev().collect(),
            };
            let mut place = self.places();
            for row in rows {
                let beside = if sweep % 2 == 0 {
                    &self.before
                } else {
                    &self.behind
                };
                let weight = |cell: usize| {
                    let sum: f64 = beside[cell].iter().map(|other| place[*other]).sum();
                    match beside[cell].len() {
                        0 => place[cell],
                        n => sum / n as f64,
                    }
                };
                let mut weighed: Vec<(f64, usize)> = self.rows[row]
                    .iter()
                    .map(|cell| (weight(*cell), *cell))
                    .collect();
                weighed.sort_by(|a, b| a.0.total_cmp(&b.0));
                self.rows[row] = weighed.into_iter().map(|(_, cell)| cell).collect();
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
        let in_row = |cells: &Vec<usize>| -> usize {
            let pairs = cells
                .iter()
                .enumerate()
                .flat_map(|(at, a)| cells[at + 1..].iter().map(move |b| (*a, *b)));
            pairs
                .map(|(a, b)| pairs_crossed(&self.behind[a], &self.behind[b], &place))
                .sum()
        };
        self.rows.iter().map(in_row).sum()
    }

    /// Sets the heights: each cell as near to the mean of its neighbours as order and distance allow.
    pub(super) fn place(&mut self, spacing: Spacing) {
        let room = |cell: usize| {
            if cell < self.nodes {
                spacing.node
            } else {
                spacing.edge
            }
        };
        for row in &self.rows {
            let mut y = 0.0;
            for (at, cell) in row.iter().enumerate() {
                if at > 0 {
                    y += (room(row[at - 1]) + room(*cell)) / 2.0;
                }
                self.y[*cell] = y;
            }
            // Centred around zero.
            for cell in row {
                self.y[*cell] -= y / 2.0;
            }
        }
        for sweep in 0..4 * SWEEPS {
            let mut rows: Vec<&Vec<usize>> = self.rows.iter().collect();
            if sweep % 2 == 1 {
                rows.reverse();
            }
            for row in rows {
                // The wanted positions minus the space of the cells before: then only the order must be kept.
                let mut offset = 0.0;
                let mut wanted = Vec::with_capacity(row.len());
                for (at, cell) in row.iter().enumerate() {
                    if at > 0 {
                        offset += (room(row[at - 1]) + room(*cell)) / 2.0;
                    }
                    let near = self.before[*cell].iter().chain(&self.behind[*cell]);
                    // Straight edges are more important than boxes near their neighbours.
                    let straight = |other: usize| {
                        if *cell >= self.nodes && other >= self.nodes {
                            8.0
                        } else {
                            1.0
                        }
                    };
                    let (sum, weight) = near.fold((0.0, 0.0), |(sum, weight), other| {
                        let one = straight(*other);
                        (sum + one * self.y[*other], weight + one)
                    });
                    let mean = if weight > 0.0 {
                        sum / weight
                    } else {
                        self.y[*cell]
                    };
                    wanted.push((mean - offset, weight.max(0.1), offset));
                }
                let levels = rising(&wanted.iter().map(|w| (w.0, w.1)).collect::<Vec<_>>());
                for ((cell, level), (.., offset)) in row.iter().zip(levels).zip(wanted) {
                    self.y[*cell] = level + offset;
                }
            }
        }
    }
}

/// The number of crossings between edges of the upper cell `a` and of the lower cell `b`, to one side.
fn pairs_crossed(a: &[usize], b: &[usize], place: &[f64]) -> usize {
    a.iter()
        .map(|x| b.iter().filter(|y| place[**y] < place[*x]).count())
        .sum()
}
