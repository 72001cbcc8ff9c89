//! Tests of `media::chart::slide::theme`.

use media::chart::slide::theme::*;
use paint::color::viridis;

#[test]
fn every_amount_can_be_read() {
    for step in 0..=100 {
        let color = viridis(f64::from(step) / 100.0);
        let contrast = text_color_on(color).contrast(color);
        // What WCAG 2 asks of large letters is 3.
        assert!(contrast > 3.8, "{step}: {contrast}");
    }
}
