//! The colours of a map of times to recover.

use paint::color::Rgb;

/// Colours from an immediate recovery to the slowest one: viridis without its dark end, on which text is hard
/// to read.
const FAST: Rgb = Rgb(0xB8, 0xDE, 0x29);

const MIDDLE: Rgb = Rgb(0x35, 0xB7, 0x79);

const SLOW: Rgb = Rgb(0x31, 0x68, 0x8E);

/// The colour of cells without a recovery.
pub(crate) const NEVER: Rgb = Rgb(0x44, 0x01, 0x54);

pub(crate) const SOMETIMES: Rgb = Rgb(0xCC, 0x79, 0xA7);

/// The colour from 0 (immediate recovery) to 1 (the slowest).
pub(crate) fn shade(share: f64) -> Rgb {
    if share < 0.5 {
        FAST.mixed(MIDDLE, share * 2.0)
    } else {
        MIDDLE.mixed(SLOW, share * 2.0 - 1.0)
    }
}
