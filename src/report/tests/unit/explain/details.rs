//! Tests of `explain::details`.

use media::units::clock;

#[test]
fn moments_are_read_as_on_a_clock() {
    assert_eq!(clock(0.0), "0:00");
    assert_eq!(clock(125.0), "2:05");
    assert_eq!(clock(3725.0), "1:02:05");
    assert_eq!(clock(1.25), "0:01.25");
}
