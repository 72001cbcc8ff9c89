//! The common look of all charts: dimensions, colours and text sizes.

use paint::color::{Rgb, WHITE};
pub use paint::{HEIGHT, WIDTH};

/// The space between the edge and the title.
pub const MARGIN: f64 = 48.0;

/// The text size of the title.
pub const TITLE: f64 = 36.0;
/// The text size of the line below the title, and of the axes' names.
pub const SUBTITLE: f64 = 22.0;
/// The text size of ticks, and of labels within the chart.
pub const LABEL: f64 = 22.0;
/// The height of a line of labels.
pub(crate) const LINE: f64 = 28.0;

/// The colour of text.
pub const TEXT: Rgb = Rgb(0x22, 0x26, 0x2B);
/// The colour of less important text.
pub const SOFT: Rgb = Rgb(0x5B, 0x63, 0x6D);
/// Grid lines.
pub const GRID: Rgb = Rgb(0xDD, 0xE1, 0xE6);
/// Behind every second column of a table.
pub const STRIPE: Rgb = Rgb(0xF3, 0xF5, 0xF8);

/// A variant of a colour that is dark enough for text on white.
pub fn darkened(color: Rgb) -> Rgb {
    let darker = |channel: u8| (f64::from(channel) * 0.78) as u8;
    Rgb(darker(color.0), darker(color.1), darker(color.2))
}

/// The text colour with the best contrast on a colour.
pub fn text_color_on(color: Rgb) -> Rgb {
    if TEXT.contrast(color) >= WHITE.contrast(color) {
        TEXT
    } else {
        WHITE
    }
}
