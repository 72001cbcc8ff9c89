//! Positions of the boxes of a graph, so that edges lead from left to right and rarely cross.
//!
//! The layered drawing of Sugiyama, Tagawa and Toda (1981): edges that close a cycle are reversed, nodes get
//! layers by their longest path, edges over several layers get a position in each, nodes within a layer are
//! ordered by the barycentres of their neighbours, and heights are the least squares solution that keeps order
//! and distance.

mod grid;

use grid::Grid;
use itertools::Itertools;

/// Distances, in the units of the drawing.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(crate) struct Spacing {
    /// Between two layers.
    pub(crate) layer: f64,
    /// Between the centres of two boxes of one layer.
    pub(crate) node: f64,
    /// Between an edge that passes through a layer and its neighbour.
    pub(crate) edge: f64,
}

/// A drawing: the centres of boxes, and the points of edges.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct Layout {
    /// The centre of each node.
    pub(crate) nodes: Vec<(f64, f64)>,
    /// The points of each edge, from its beginning to its end; empty for an edge from a node to itself.
    pub(crate) edges: Vec<Vec<(f64, f64)>>,
    /// The number of layers.
    pub(crate) layers: usize,
    /// The difference between the largest and the least y of any point.
    pub(crate) height: f64,
}

/// Lays out `count` nodes. Edges are pairs of nodes. Ties are decided by the nodes' numbers.
pub(crate) fn layout(count: usize, edges: &[(usize, usize)], spacing: Spacing) -> Layout {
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
    let starts = (0..count).sorted_by_key(|node| entered[*node] > 0);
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
fn rising(wanted: &[(f64, f64)]) -> Vec<f64> {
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

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    const SPACING: Spacing = Spacing {
        layer: 100.0,
        node: 50.0,
        edge: 20.0,
    };

    #[test]
    fn a_chain_is_a_straight_line_from_left_to_right() {
        let drawn = layout(3, &[(0, 1), (1, 2)], SPACING);
        assert_eq!(drawn.nodes, [(0.0, 0.0), (100.0, 0.0), (200.0, 0.0)]);
        assert_eq!((drawn.layers, drawn.height), (3, 0.0));
    }

    #[test]
    fn two_parallel_chains_do_not_cross_whatever_their_numbers() {
        // 0 -> 3 and 1 -> 2: in the order of numbers they would cross.
        let drawn = layout(4, &[(0, 3), (1, 2)], SPACING);
        let above = |a: usize, b: usize| drawn.nodes[a].1 < drawn.nodes[b].1;
        assert_eq!(above(0, 1), above(3, 2));
    }

    #[test]
    fn a_circle_and_a_loop_are_drawn_and_point_where_they_pointed() {
        let drawn = layout(2, &[(0, 1), (1, 0), (0, 0)], SPACING);
        assert_eq!(drawn.edges[0], [drawn.nodes[0], drawn.nodes[1]]);
        assert_eq!(drawn.edges[1], [drawn.nodes[1], drawn.nodes[0]]);
        assert!(drawn.edges[2].is_empty());
    }

    #[test]
    fn nothing_at_all_has_a_layout() {
        let drawn = layout(0, &[], SPACING);
        assert_eq!((drawn.layers, drawn.height), (0, 0.0));
    }

    #[test]
    fn a_rising_sequence_is_the_nearest_one() {
        // 3 and 1 meet in their mean; what rises already stays.
        let weights = |values: &[f64]| values.iter().map(|v| (*v, 1.0)).collect::<Vec<_>>();
        assert_eq!(rising(&weights(&[3.0, 1.0, 5.0])), [2.0, 2.0, 5.0]);
        assert_eq!(rising(&[(3.0, 3.0), (1.0, 1.0)]), [2.5, 2.5]);
    }

    proptest! {
        #[test]
        fn boxes_keep_their_distance_and_edges_their_ends(
            edges in prop::collection::vec((0usize..12, 0usize..12), 0..40),
        ) {
            let drawn = layout(12, &edges, SPACING);
            for (a, one) in drawn.nodes.iter().enumerate() {
                for other in &drawn.nodes[a + 1..] {
                    let apart = (one.1 - other.1).abs() >= SPACING.node - 1e-6;
                    prop_assert!(one.0 != other.0 || apart, "{one:?} {other:?}");
                }
            }
            for ((from, to), path) in edges.iter().zip(&drawn.edges) {
                if from == to {
                    prop_assert!(path.is_empty());
                    continue;
                }
                prop_assert_eq!(path[0], drawn.nodes[*from]);
                prop_assert_eq!(path[path.len() - 1], drawn.nodes[*to]);
                // One way or the other, but never back and forth.
                let steps: Vec<f64> = path.windows(2).map(|p| p[1].0 - p[0].0).collect();
                prop_assert!(steps.iter().all(|s| *s == SPACING.layer)
                    || steps.iter().all(|s| *s == -SPACING.layer));
            }
        }
    }
}
