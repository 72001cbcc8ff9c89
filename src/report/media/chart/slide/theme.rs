//! The common look of all charts: dimensions, colours and text sizes.

use paint::color::{Rgb, WHITE};
pub(crate) use paint::{HEIGHT, WIDTH};

/// The space between the edge and the title.
pub(crate) const MARGIN: f64 = 48.0;

/// The text size of the title.
pub(crate) const TITLE: f64 = 36.0;
/// The text size of the line below the title, and of the axes' names.
pub(crate) const SUBTITLE: f64 = 22.0;
/// The text size of ticks, and of labels within the chart.
pub(crate) const LABEL: f64 = 22.0;
/// The height of a line of labels.
pub(crate) const LINE: f64 = 28.0;

/// The colour of text.
pub(crate) const TEXT: Rgb = Rgb(0x22, 0x26, 0x2B);
/// The colour of less important text.
pub(crate) const SOFT: Rgb = Rgb(0x5B, 0x63, 0x6D);
/// Grid lines.
pub(crate) const GRID: Rgb = Rgb(0xDD, 0xE1, 0xE6);
/// Behind every second column of a table.
pub(crate) const STRIPE: Rgb = Rgb(0xF3, 0xF5, 0xF8);

/// A variant of a colour that is dark enough for text on white.
pub(crate) fn darkened(color: Rgb) -> Rgb {
    let darker = |channel: u8| (f64::from(channel) * 0.78) as u8;
    Rgb(darker(color.0), darker(color.1), darker(color.2))
}

/// The text colour with the best contrast on a colour.
pub(crate) fn text_color_on(color: Rgb) -> Rgb {
    if TEXT.contrast(color) >= WHITE.contrast(color) {
        TEXT
    } else {
        WHITE
    }
}

#[cfg(test)]
mod tests {
    use super::*;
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
}
