//! Positions of the boxes of a graph, so that edges lead from left to right and rarely cross.
//!
//! The layered drawing of Sugiyama, Tagawa and Toda (1981): edges that close a cycle are reversed, nodes get
//! layers by their longest path, edges over several layers get a position in each, nodes within a layer are
//! ordered by the barycentres of their neighbours, and heights are the least squares solution that keeps order
//! and distance.

mod grid;

use grid::Grid;
use itertools::Itertools;
use sorted::Ordered;

/// Distances, in the units of the drawing.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Spacing {
    /// Between two layers.
    pub layer: f64,
    /// Between the centres of two boxes of one layer.
    pub node: f64,
    /// Between an edge that passes through a layer and its neighbour.
    pub edge: f64,
}

/// A drawing: the centres of boxes, and the points of edges.
#[derive(Clone, PartialEq, Debug)]
pub struct Layout {
    /// The centre of each node.
    pub nodes: Vec<(f64, f64)>,
    /// The points of each edge, from its beginning to its end; empty for an edge from a node to itself.
    pub edges: Vec<Vec<(f64, f64)>>,
    /// The number of layers.
    pub layers: usize,
    /// The difference between the largest and the least y of any point.
    pub height: f64,
}

/// Lays out `count` nodes. Edges are pairs of nodes. Ties are decided by the nodes' numbers.
pub fn layout(count: usize, edges: &[(usize, usize)], spacing: Spacing) -> Layout {
    let turned = turned(count, edges);
    let layer = layers(count, edges, &turned);
    let mut grid = Grid::new(count, edges, &turned, layer);
    grid.order();
    grid.place(spacing);
    let heights = grid.y.iter().copied();
    let (lowest, highest) = heights.minmax().into_option().unwrap_or_default();
    let x = |cell: usize| grid.layer[cell] as f64 * spacing.layer;
    let at = |cell: usize| (x(cell), grid.y[cell] - lowest);
    let through = grid.paths.iter().zip(&turned).map(|(path, turned)| {
        let mut points: Vec<(f64, f64)> = path.iter().map(|cell| at(*cell)).collect();
        if *turned {
            points.reverse();
        }
        points
    });
    Layout {
        nodes: (0..count).map(at).collect(),
        edges: through.collect(),
        layers: grid.rows.len(),
        height: highest - lowest,
    }
}

/// Which edges must be reversed to leave no cycle: those that lead back to a node on the current path of a
/// depth-first search from the sources.
fn turned(count: usize, edges: &[(usize, usize)]) -> Vec<bool> {
    let mut out = vec![Vec::new(); count];
    let mut entered = vec![0usize; count];
    for (at, (from, to)) in edges.iter().enumerate() {
        if from != to {
            out[*from].push(at);
            entered[*to] += 1;
        }
    }
    let starts = (0..count).ordered_by_key(|node| entered[*node] > 0);
    let mut turned = vec![false; edges.len()];
    // 0: not visited, 1: on the current path, 2: done.
    let mut state = vec![0u8; count];
    for start in starts {
        if state[start] > 0 {
            continue;
        }
        let mut stack = vec![(start, 0)];
        state[start] = 1;
        while let Some((node, next)) = stack.last_mut() {
            let Some(edge) = out[*node].get(*next) else {
                state[*node] = 2;
                stack.pop();
                continue;
            };
            *next += 1;
            let to = edges[*edge].1;
            match state[to] {
                0 => {
                    state[to] = 1;
                    stack.push((to, 0));
                }
                1 => turned[*edge] = true,
                _ => {}
            }
        }
    }
    turned
}

/// The layer of each node: its longest path from a source. Nodes without incoming edges are then moved next to
/// the nodes that they call.
fn layers(count: usize, edges: &[(usize, usize)], turned: &[bool]) -> Vec<usize> {
    let arrows: Vec<(usize, usize)> = (edges.iter().zip(turned))
        .filter(|((from, to), _)| from != to)
        .map(|((from, to), turned)| if *turned { (*to, *from) } else { (*from, *to) })
        .collect();
    let mut layer = vec![0usize; count];
    // A path has at most `count` nodes, so this many rounds are enough.
    for _ in 0..count {
        let mut changed = false;
        for (from, to) in &arrows {
            if layer[*to] <= layer[*from] {
                layer[*to] = layer[*from] + 1;
                changed = true;
            }
        }
        if !changed {
            break;
        }
    }
    for node in 0..count {
        let entered = arrows.iter().any(|(_, to)| *to == node);
        let nearest = (arrows.iter().filter(|(from, _)| *from == node))
            .map(|(_, to)| layer[*to])
            .min();
        if let (false, Some(nearest)) = (entered, nearest) {
            layer[node] = nearest - 1;
        }
    }
    layer
}

/// The ascending sequence that is nearest to the wanted values by weighted least squares; neighbours that
/// violate the order are joined.
pub fn rising(wanted: &[(f64, f64)]) -> Vec<f64> {
    // Value, weight, number of values.
    let mut blocks: Vec<(f64, f64, usize)> = Vec::with_capacity(wanted.len());
    for (value, weight) in wanted {
        let mut block = (*value, *weight, 1);
        while let Some(last) = blocks.last()
            && last.0 > block.0
        {
            let weight = last.1 + block.1;
            let value = (last.0 * last.1 + block.0 * block.1) / weight;
            block = (value, weight, last.2 + block.2);
            blocks.pop();
        }
        blocks.push(block);
    }
    let values = blocks
        .iter()
        .flat_map(|(value, _, n)| std::iter::repeat_n(*value, *n));
    values.collect()
}
