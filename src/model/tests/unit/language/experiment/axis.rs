//! Tests of `language::experiment::axis`.

use stormglass_model::language::experiment::axis::*;

fn range(from: f64, to: f64, steps: u32, log: bool, whole: bool) -> Axis {
    Axis {
        path: "p".into(),
        values: AxisValues::Range {
            from,
            to,
            unit: "/s".into(),
            steps,
            log,
            whole,
        },
    }
}

fn all(axis: &Axis) -> Vec<String> {
    (0..axis.len()).map(|i| axis.value(i)).collect()
}

#[test]
fn a_range_is_even_and_has_its_ends() {
    let axis = range(100.0, 400.0, 7, false, true);
    let values = [
        "100/s", "150/s", "200/s", "250/s", "300/s", "350/s", "400/s",
    ];
    assert_eq!(all(&axis), values);
    assert_eq!(
        all(&range(0.1, 0.3, 3, false, false)),
        ["0.1/s", "0.2/s", "0.3/s"]
    );
    assert_eq!(
        all(&range(1.0, 100.0, 3, true, true)),
        ["1/s", "10/s", "100/s"]
    );
    assert_eq!(all(&range(5.0, 9.0, 1, false, true)), ["5/s"]);
}

#[test]
fn each_whole_number_of_a_range_has_an_equal_part() {
    for (from, to, expected) in [
        (1.0, 3.0, ["1/s", "2/s", "3/s"]),
        (3.0, 1.0, ["3/s", "2/s", "1/s"]),
    ] {
        let axis = range(from, to, 5, false, true);
        let at = [0.0, 0.33, 0.34, 0.66, 0.67, 1.0].map(|place| axis.at(place));
        assert_eq!(at[..], expected.map(|value| [value; 2]).concat());
    }
}

#[test]
fn a_list_is_cut_into_equal_parts() {
    let axis = Axis {
        path: "p".into(),
        values: AxisValues::List(vec!["a".into(), "b".into()]),
    };
    let at: Vec<_> = [0.0, 0.49, 0.5, 1.0].map(|p| axis.at(p)).into();
    assert_eq!(at, ["a", "a", "b", "b"]);
}
