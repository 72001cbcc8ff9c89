//! Tests of `media::html::picture`.

use media::html::picture::*;
use paint::color::WHITE;
use paint::color::viridis;

#[test]
fn letters_can_be_read_on_every_colour() {
    for step in 0..=100 {
        let color = viridis(f64::from(step) / 100.0);
        // WCAG 2, AA.
        assert!(BLACK.contrast(color).max(WHITE.contrast(color)) >= 4.5);
    }
}
