//! The colours of all charts, each declared once for paper and for the light and dark page. `measure` assigns
//! them to what is measured.

use paint::color::Rgb;
use study::objectives::Verdict;

macro_rules! colors {
    ($($(#[$about:meta])* $color:ident: $light:literal, $dark:literal;)*) => {
        /// A colour of a curve.
        #[derive(Clone, Copy, PartialEq, Eq, Debug)]
        pub enum Color { $($(#[$about])* $color,)* }

        impl Color {
            /// Every colour.
            pub const ALL: &[Self] = &[$(Self::$color,)*];

            /// The colour on white and on the dark page: 0xRRGGBB.
            pub const fn shades(self) -> (u32, u32) {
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
    pub const OWN: [Self; 6] = [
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
    pub fn of(verdict: Verdict) -> Self {
        match verdict {
            Verdict::Met => Self::Green,
            Verdict::Missed => Self::Vermilion,
            Verdict::Unclear => Self::Grey,
        }
    }

    /// The colour with this index; grey if there are not enough colours.
    pub fn own(number: usize) -> Self {
        Self::OWN.get(number).copied().unwrap_or(Self::Grey)
    }

    /// The colour of a name by its position among the chosen ones; grey for all others.
    pub fn among(chosen: &[&String], name: &String) -> Self {
        let position = chosen.iter().position(|known| *known == name);
        position.map_or(Self::Grey, Self::own)
    }

    /// The colour of one of `count` settings; for numbers, colours follow their order.
    pub fn level(is_number: bool, at: usize, count: usize) -> Self {
        if is_number && count > 2 {
            Self::step(at, count)
        } else {
            Self::own(at)
        }
    }

    pub fn step(at: usize, count: usize) -> Self {
        let last = Self::STEPS.len() - 1;
        let place = (at * last).checked_div(count.saturating_sub(1));
        Self::STEPS[place.unwrap_or(0).min(last)]
    }

    /// The colour on paper.
    pub fn rgb(self) -> Rgb {
        rgb(self.shades().0)
    }

    /// The CSS class for this colour.
    pub fn class(self) -> String {
        format!("ink-{self:?}")
    }

    /// The CSS classes of all colours.
    pub fn style_sheet() -> String {
        let rules = Self::ALL.iter().map(|color| {
            let (light, dark) = color.shades();
            let class = color.class();
            format!(".{class}{{color:light-dark(#{light:06x},#{dark:06x})}}")
        });
        rules.collect()
    }
}

pub fn rgb(shade: u32) -> Rgb {
    let [_, red, green, blue] = shade.to_be_bytes();
    Rgb(red, green, blue)
}
