//! Tests of `media::chart::plot::pattern`.

use media::chart::plot::pattern::Pattern;

#[test]
fn no_two_of_eight_lines_have_the_same_marker() {
    let look = |index| {
        let pattern = Pattern(index);
        (pattern.marker((0.0, 0.0), 1.0), pattern.is_filled())
    };
    for index in 0..8 {
        assert!((0..index).all(|earlier| look(earlier) != look(index)));
    }
}
