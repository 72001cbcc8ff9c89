//! Tests of `media::html::layered`.

use media::html::layered::*;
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
