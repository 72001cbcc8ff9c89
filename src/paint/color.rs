//! Colours as red, green and blue: mixing them, and their contrast.

/// Red, green and blue (sRGB).
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct Rgb(pub u8, pub u8, pub u8);

/// The colour of an empty canvas.
pub const WHITE: Rgb = Rgb(0xFF, 0xFF, 0xFF);

impl Rgb {
    /// A mixture of this colour (0) and another (1).
    pub fn mixed(self, other: Self, share: f64) -> Self {
        let mix = |a: u8, b: u8| (f64::from(a) + share * (f64::from(b) - f64::from(a))) as u8;
        Self(
            mix(self.0, other.0),
            mix(self.1, other.1),
            mix(self.2, other.2),
        )
    }

    /// Relative luminance as defined by WCAG 2.
    fn luminance(self) -> f64 {
        let [r, g, b] = [self.0, self.1, self.2].map(|channel| {
            let share = f64::from(channel) / 255.0;
            if share <= 0.040_45 {
                share / 12.92
            } else {
                ((share + 0.055) / 1.055).powf(2.4)
            }
        });
        0.2126 * r + 0.7152 * g + 0.0722 * b
    }

    /// The contrast of two colours, from 1 to 21 (WCAG 2).
    pub fn contrast(self, other: Self) -> f64 {
        let (a, b) = (self.luminance(), other.luminance());
        (a.max(b) + 0.05) / (a.min(b) + 0.05)
    }
}

/// Evenly spaced points of viridis, whose steps also look even to colour-blind people and in grey. S. van der
/// Walt, N. Smith: mpl colormaps, 2015 (CC0).
const VIRIDIS: [Rgb; 11] = [
    Rgb(0x44, 0x01, 0x54),
    Rgb(0x48, 0x24, 0x75),
    Rgb(0x41, 0x44, 0x87),
    Rgb(0x35, 0x5F, 0x8D),
    Rgb(0x2A, 0x78, 0x8E),
    Rgb(0x21, 0x91, 0x8C),
    Rgb(0x22, 0xA8, 0x84),
    Rgb(0x44, 0xBF, 0x70),
    Rgb(0x7A, 0xD1, 0x51),
    Rgb(0xBD, 0xDF, 0x26),
    Rgb(0xFD, 0xE7, 0x25),
];

/// The colour of a value from 0 (least) to 1 (most).
pub fn viridis(share: f64) -> Rgb {
    let place = share.clamp(0.0, 1.0) * (VIRIDIS.len() - 1) as f64;
    let before = (place as usize).min(VIRIDIS.len() - 2);
    VIRIDIS[before].mixed(VIRIDIS[before + 1], place - before as f64)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn contrast_is_that_of_wcag() {
        assert!((WHITE.contrast(Rgb(0, 0, 0)) - 21.0).abs() < 1e-9);
        // #767676 is the lightest grey that passes AA on white.
        assert!(WHITE.contrast(Rgb(0x76, 0x76, 0x76)) >= 4.5);
        assert!(WHITE.contrast(Rgb(0x77, 0x77, 0x77)) < 4.5);
    }

    #[test]
    fn amounts_rise_from_dark_to_light() {
        let light: Vec<f64> = (0..=100)
            .map(|step| viridis(f64::from(step) / 100.0).luminance())
            .collect();
        assert!(light.windows(2).all(|two| two[0] < two[1]));
        assert_eq!(viridis(0.0), VIRIDIS[0]);
        assert_eq!(viridis(2.0), VIRIDIS[10]);
    }
}
