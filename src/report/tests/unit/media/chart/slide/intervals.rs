//! Tests of `media::chart::slide::intervals`.

use media::chart::slide::intervals::beside;

#[test]
fn a_value_steps_aside_from_the_line_of_the_slo() {
    let middle = |mark, slo| beside(mark, 30.0, (0.0, 300.0), Some(slo));
    assert_eq!(
        [
            middle(50.0, 150.0),
            middle(145.0, 150.0),
            middle(155.0, 150.0)
        ],
        [50.0, 115.0, 185.0]
    );
    // Its own side has no room.
    assert_eq!(middle(290.0, 280.0), 245.0);
}
