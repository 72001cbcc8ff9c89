//! Tests of `search::cure::ladder`.

use search::cure::ladder::Ladder;

/// Today's harm is 1.
fn climb(harms: &[f64], probe: usize) -> (usize, usize) {
    let mut runs = 0;
    let ladder = Ladder::new(|rung| {
        runs += 1;
        Ok(harms[rung])
    });
    (
        ladder.climb([probe, harms.len() - 1], 1.0, true).unwrap(),
        runs,
    )
}

#[test]
fn the_lowest_rung_that_works_is_found_in_five_runs() {
    for lowest in 0..10 {
        let harms = Vec::from_iter((0..10).map(|rung| if rung < lowest { 0.5 } else { 0.0 }));
        let (rung, runs) = climb(&harms, 4);
        assert!(rung == lowest && runs <= 5, "{lowest}: {rung} in {runs}");
    }
}

#[test]
fn amounts_between_too_little_and_too_much_are_found() {
    assert_eq!(climb(&[1.0, 0.8, 0.5, 0.2, 0.0, 0.4, 3.0], 2).0, 4);
    assert_eq!(climb(&[0.5, 0.0, 2.0, 3.0, 3.0], 2).0, 1);
}

#[test]
fn of_amounts_that_help_alike_the_modest_one_is_taken() {
    assert_eq!(climb(&[0.9, 0.5, 0.5, 0.49, 0.49], 1).0, 1);
}
