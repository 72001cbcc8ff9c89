//! The colours of all charts, each declared once for paper and for the light and dark page. `measure` assigns
//! them to what is measured.

use paint::color::Rgb;
use study::objectives::Verdict;

macro_rules! colors {
    ($($(#[$about:meta])* $color:ident: $light:literal, $dark:literal;)*) => {
        /// A colour of a curve.
        #[derive(Clone, Copy, PartialEq, Eq, Debug)]
        pub(crate) enum Color { $($(#[$about])* $color,)* }

        impl Color {
            /// Every colour.
            const ALL: &[Self] = &[$(Self::$color,)*];

            /// The colour on white and on the dark page: 0xRRGGBB.
            const fn shades(self) -> (u32, u32) {
                match self { $(Self::$color => ($light, $dark),)* }
            }
        }
    };
}

colors! {
    /// Text and totals.
    Black: 0x22262B, 0xE8EBEE;
    /// Curves without a name of their own.
    Grey: 0x8A93A0, 0x8B95A1;
    // Six colours for workloads, queues or settings.
    Blue: 0x0B4F9E, 0x4A90E2;
    Ochre: 0xE09A00, 0xF5C542;
    Green: 0x018559, 0x2EDC9A;
    Pink: 0xA85A96, 0xC0709C;
    Sky: 0x58B5EB, 0xC8E7FB;
    Brown: 0x6B2F08, 0xC65A1F;
    // Kinds of failure have warm colours.
    Vermilion: 0xD04F05, 0xF97A1B;
    Amber: 0xFBB829, 0xF2CD80;
    Magenta: 0xC450A2, 0xC060A8;
    Crimson: 0x720808, 0xB02015;
    Clay: 0x8C775E, 0x917965;
    Sand: 0xDDD0C0, 0xFBF4E8;
    Plum: 0x400838, 0xB8B0B0;
    // Percentiles: the higher, the stronger the colour.
    Blue1: 0x86B8E2, 0x3F6188;
    Blue2: 0x5898D2, 0x4F86C0;
    Blue3: 0x2F74BA, 0x6BA8E5;
    Blue4: 0x0B4F9E, 0xA0D0FA;
    Blue5: 0x061C42, 0xF0F8FF;
    // Settings that are numbers: viridis, without the end that is invisible on the background.
    Step0: 0x440154, 0x8A5FA8;
    Step1: 0x453781, 0x7A7AC8;
    Step2: 0x33638D, 0x4F95C4;
    Step3: 0x238A8D, 0x2FB0AE;
    Step4: 0x20A387, 0x35C79B;
    Step5: 0x55C667, 0x78D97B;
    Step6: 0x8BC42A, 0xB0E050;
    Step7: 0xC2CC0C, 0xE4F06A;
}

impl Color {
    /// Colours for workloads, queues and the like. They can be distinguished with any colour vision.
    pub(crate) const OWN: [Self; 6] = [
        Self::Blue,
        Self::Ochre,
        Self::Green,
        Self::Pink,
        Self::Sky,
        Self::Brown,
    ];

    const STEPS: [Self; 8] = [
        Self::Step0,
        Self::Step1,
        Self::Step2,
        Self::Step3,
        Self::Step4,
        Self::Step5,
        Self::Step6,
        Self::Step7,
    ];

    /// The colour of a verdict.
    pub(crate) fn of(verdict: Verdict) -> Self {
        match verdict {
            Verdict::Met => Self::Green,
            Verdict::Missed => Self::Vermilion,
            Verdict::Unclear => Self::Grey,
        }
    }

    /// The colour with this index; grey if there are not enough colours.
    pub(crate) fn own(number: usize) -> Self {
        Self::OWN.get(number).copied().unwrap_or(Self::Grey)
    }

    /// The colour of a name by its position among the chosen ones; grey for all others.
    pub(crate) fn among(chosen: &[&String], name: &String) -> Self {
        let position = chosen.iter().position(|known| *known == name);
        position.map_or(Self::Grey, Self::own)
    }

    /// The colour of one of `count` settings; for numbers, colours follow their order.
    pub(crate) fn level(is_number: bool, at: usize, count: usize) -> Self {
        if is_number && count > 2 {
            Self::step(at, count)
        } else {
            Self::own(at)
        }
    }

    fn step(at: usize, count: usize) -> Self {
        let last = Self::STEPS.len() - 1;
        let place = (at * last).checked_div(count.saturating_sub(1));
        Self::STEPS[place.unwrap_or(0).min(last)]
    }

    /// The colour on paper.
    pub(crate) fn rgb(self) -> Rgb {
        rgb(self.shades().0)
    }

    /// The CSS class for this colour.
    pub(crate) fn class(self) -> String {
        format!("ink-{self:?}")
    }

    /// The CSS classes of all colours.
    pub(crate) fn style_sheet() -> String {
        let rules = Self::ALL.iter().map(|color| {
            let (light, dark) = color.shades();
            let class = color.class();
            format!(".{class}{{color:light-dark(#{light:06x},#{dark:06x})}}")
        });
        rules.collect()
    }
}

fn rgb(shade: u32) -> Rgb {
    let [_, red, green, blue] = shade.to_be_bytes();
    Rgb(red, green, blue)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::media::chart::plot::measure;
    use crate::media::chart::plot::measure::Measure;

    /// Matrices that simulate normal vision and the lack of each kind of cones, on linear RGB. G. Machado, M.
    /// Oliveira, L. Fernandes: A Physiologically-based Model for Simulation of Color Vision Deficiency, 2009,
    /// severity 1.0.
    const EYES: [[[f64; 3]; 3]; 4] = [
        [[1.0, 0.0, 0.0], [0.0, 1.0, 0.0], [0.0, 0.0, 1.0]],
        [
            [0.152_286, 1.052_583, -0.204_868],
            [0.114_503, 0.786_281, 0.099_216],
            [-0.003_882, -0.048_116, 1.051_998],
        ],
        [
            [0.367_322, 0.860_646, -0.227_968],
            [0.280_085, 0.672_501, 0.047_413],
            [-0.011_820, 0.042_940, 0.968_881],
        ],
        [
            [1.255_528, -0.076_749, -0.178_779],
            [-0.078_411, 0.930_809, 0.147_602],
            [0.004_733, 0.691_367, 0.303_900],
        ],
    ];

    /// The CIE L*a*b* value (D65) of a colour as seen with this kind of vision.
    fn seen(shade: u32, eye: &[[f64; 3]; 3]) -> [f64; 3] {
        let Rgb(red, green, blue) = rgb(shade);
        let linear = [red, green, blue].map(|channel| {
            let share = f64::from(channel) / 255.0;
            if share <= 0.040_45 {
                share / 12.92
            } else {
                ((share + 0.055) / 1.055).powf(2.4)
            }
        });
        let dot = |row: &[f64; 3], of: &[f64; 3]| -> f64 {
            row.iter().zip(of).map(|(a, b)| a * b).sum::<f64>()
        };
        let rgb = eye.map(|row| dot(&row, &linear).clamp(0.0, 1.0));
        let root = |t: f64| {
            if t > 0.008_856 {
                t.cbrt()
            } else {
                7.787 * t + 16.0 / 116.0
            }
        };
        let x = root(dot(&[0.4124, 0.3576, 0.1805], &rgb) / 0.950_47);
        let y = root(dot(&[0.2126, 0.7152, 0.0722], &rgb));
        let z = root(dot(&[0.0193, 0.1192, 0.9505], &rgb) / 1.088_83);
        [116.0 * y - 16.0, 500.0 * (x - y), 200.0 * (y - z)]
    }

    /// Asserts that colours of one chart differ by at least `least` for every kind of vision, on white and on
    /// the dark page. A difference of 2.3 is barely visible.
    fn told_apart(colors: &[Color], least: f64) {
        for (at, a) in colors.iter().enumerate() {
            for b in &colors[..at] {
                let (a_shades, b_shades) = (a.shades(), b.shades());
                for (x, y) in [(a_shades.0, b_shades.0), (a_shades.1, b_shades.1)] {
                    for eye in &EYES {
                        let (x, y) = (seen(x, eye), seen(y, eye));
                        let square = x.iter().zip(y).map(|(x, y)| (x - y).powi(2));
                        let distance = square.sum::<f64>().sqrt();
                        assert!(distance > least, "{a:?} and {b:?}: {distance:.1}");
                    }
                }
            }
        }
    }

    #[test]
    fn colours_of_one_chart_are_told_apart_with_any_colour_vision() {
        told_apart(&Color::OWN, 15.0);
        let colors = |all: &[Measure]| -> Vec<Color> { all.iter().map(|one| one.color).collect() };
        told_apart(&colors(&measure::FAILURES), 15.0);
        told_apart(
            &colors(&[measure::SUCCEEDED, measure::DEGRADED, measure::FAILED]),
            15.0,
        );
        // Percentiles may be more similar, as their order is known: a higher one is never below a lower one.
        told_apart(
            &colors(&[
                measure::P50,
                measure::P90,
                measure::P95,
                measure::P99,
                measure::P99_9,
            ]),
            10.0,
        );
    }

    #[test]
    fn failures_are_warm_and_success_is_not() {
        let warm = |color: Color| {
            let Rgb(red, green, blue) = color.rgb();
            red > green && red > blue
        };
        for kind in measure::FAILURES {
            assert!(warm(kind.color), "{}", kind.name);
        }
        assert!(warm(measure::FAILED.color));
        assert!(!warm(measure::SUCCEEDED.color) && !warm(measure::DEGRADED.color));
    }

    #[test]
    fn numbers_rise_from_the_first_step_to_the_last() {
        assert_eq!(
            (Color::step(0, 3), Color::step(2, 3)),
            (Color::Step0, Color::Step7)
        );
        assert_eq!(Color::step(0, 1), Color::Step0);
        let mut all: Vec<String> = (0..8).map(|at| Color::step(at, 8).class()).collect();
        all.dedup();
        assert_eq!(all.len(), 8, "a colour for each line of a slide");
        assert!(Color::style_sheet().contains(".ink-Blue{color:light-dark(#0b4f9e,#4a90e2)}"));
    }
}
