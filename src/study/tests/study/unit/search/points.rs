//! Tests of `search::points`.

use model::Experiment;
use search::points::*;

fn experiment(text: &str) -> Experiment {
    let text = format!("model: m.yaml\n{text}");
    model::read_experiment(&text, "e.yaml").unwrap_or_else(|error| panic!("{error:?}"))
}

fn of(text: &str) -> Vec<String> {
    let points = points(&experiment(text), 1).unwrap();
    points.iter().map(|point| point.join(" ")).collect()
}

#[test]
fn a_grid_has_every_combination_and_its_last_axis_moves_fastest() {
    let cells = of("vary: {a: [1, 2], b: {from: 10ms, to: 30ms, steps: 3}}");
    assert_eq!(
        cells,
        ["1 10ms", "1 20ms", "1 30ms", "2 10ms", "2 20ms", "2 30ms"]
    );
}

#[test]
fn a_zip_takes_the_first_of_each() {
    assert_eq!(
        of("vary: {a: [1, 2], b: [x, y]}\nsampling: zip"),
        ["1 x", "2 y"]
    );
}

#[test]
fn constraints_leave_cells_out() {
    let cells = of("vary: {a: [500ms, 2s], b: [1s, 3s]}\nconstraints: ['a < b', 'b != 3s']");
    assert_eq!(cells, ["500ms 1s"]);
    let wrong = experiment("vary: {a: [x], b: [y]}\nconstraints: ['a < b']");
    assert!(points(&wrong, 1).unwrap_err().contains("`x` and `y`"));
}

#[test]
fn each_part_of_a_latin_hypercube_holds_one_point() {
    let points = latin_hypercube(3, 20, 7);
    for axis in 0..3 {
        let mut parts: Vec<usize> = points.iter().map(|p| (p[axis] * 20.0) as usize).collect();
        parts.sort_unstable();
        assert_eq!(parts, (0..20).collect::<Vec<_>>());
    }
    assert_ne!(points, latin_hypercube(3, 20, 8));
}

#[test]
fn sobol_points_fill_every_box_of_a_net() {
    // A (0, 4, 2)-net: each elementary box of area 1/16 holds one of 16 points, in every shape.
    let points = sobol(2, 16, 3).unwrap();
    for (columns, rows) in [(16, 1), (8, 2), (4, 4), (2, 8), (1, 16)] {
        let mut boxes: Vec<usize> = points
            .iter()
            .map(|p| (p[0] * columns as f64) as usize * rows + (p[1] * rows as f64) as usize)
            .collect();
        boxes.sort_unstable();
        assert_eq!(boxes, (0..16).collect::<Vec<_>>(), "{columns} x {rows}");
    }
}

#[test]
fn a_grid_too_large_is_refused() {
    let axis = "{from: 1, to: 9, steps: 2000}";
    let large = experiment(&format!("vary: {{a: {axis}, b: {axis}}}"));
    assert!(points(&large, 1).unwrap_err().contains("1000000"));
}
