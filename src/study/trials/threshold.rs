//! The one search for the value at which an answer turns: a load, the size of a fault, the amount of a fix, or an assumed value.
//!
//! Each try has a *margin*, which is at least 0 below the threshold, and infinite if only its sign is known. The search steps
//! outwards until it has a value on each side. It then interpolates while that pays, and otherwise halves. Tries without a
//! clear answer form a band, which is narrowed from both sides. No statistical test is made.

use crate::quantity::significant;
use record::Verdict;

/// An interpolated value keeps this share of a gap from its ends.
const EDGE_SHARE: f64 = 0.05;
/// It also keeps this share of the wanted width from them, so that a good guess ends the search.
const CLOSING_SHARE: f64 = 0.8;
/// Beside a band without clear answers, little is gained in a gap of this share of the wanted width.
const BESIDE_UNCLEAR: f64 = 0.25;
/// Assumed values are told to this share, and counts up to the second number exactly.
const QUANTITY_WIDTH: f64 = 0.1;
const MAX_EXACT_COUNT: f64 = 32.0;

/// Which values can be tried, and when two are close enough.
#[derive(Clone, Copy, Debug)]
pub enum Scale {
    /// Loads with four digits, until they differ by this share.
    Load(f64),
    /// Any numbers, until they differ by so much.
    Level(f64),
    /// Whole numbers.
    Index,
    /// Values with two digits, which may span decades.
    Quantity { is_whole: bool },
}

/// How a search goes on while all tries are on one side.
#[derive(Clone, Copy, Debug, Default)]
pub struct Steps {
    pub start: f64,
    pub lowest: f64,
    pub highest: f64,
    /// The factor of the first step. Each further one is the square of the one before, up to `max_factor`.
    pub factor: f64,
    pub max_factor: f64,
}

/// A search, with its tries so far.
#[derive(Clone, Debug)]
pub struct Threshold {
    scale: Scale,
    steps: Steps,
    /// Rising values with their margins; `None` without a clear answer.
    pub tried: Vec<(f64, Option<f64>)>,
    /// Whether the last interpolation has come much closer.
    interpolation_pays: bool,
    /// How the margin is expected to change with the value, as long as that is not measured.
    pub slope: Option<f64>,
    /// A margin so close to 0 ends [`Self::run`].
    pub noise: f64,
}

/// The margin of a try of which only the side is known.
pub fn side(is_below: bool) -> f64 {
    if is_below {
        f64::INFINITY
    } else {
        f64::NEG_INFINITY
    }
}

/// The highest value that is met, below all that are missed, and the lowest that is missed.
pub fn bracket(tried: impl Iterator<Item = (f64, Verdict)> + Clone) -> (Option<f64>, Option<f64>) {
    let with = |wanted| {
        tried
            .clone()
            .filter_map(move |(value, verdict)| (verdict == wanted).then_some(value))
    };
    let high = with(Verdict::Missed).reduce(f64::min);
    let below = with(Verdict::Met).filter(|value| high.is_none_or(|high| *value < high));
    (below.reduce(f64::max), high)
}

impl Threshold {
    pub fn new(scale: Scale, steps: Steps) -> Self {
        Self {
            scale,
            steps,
            tried: Vec::new(),
            interpolation_pays: true,
            slope: None,
            noise: 0.0,
        }
    }

    /// A search between a value below the threshold and one above it.
    pub fn between(scale: Scale, low: f64, high: f64) -> Self {
        let tried = vec![(low, Some(side(true))), (high, Some(side(false)))];
        Self {
            tried,
            ..Self::new(scale, Steps::default())
        }
    }

    /// Adds a try, or replaces that of the same value.
    pub fn tell(&mut self, value: f64, margin: Option<f64>) {
        self.tried.retain(|(other, _)| *other != value);
        let position = self.tried.partition_point(|(other, _)| *other < value);
        self.tried.insert(position, (value, margin));
    }

    /// Tries values until the search is over.
    pub fn run<E>(&mut self, mut margin_at: impl FnMut(f64) -> Result<f64, E>) -> Result<(), E> {
        while let Some(value) = self.next() {
            let (margin, ends) = (margin_at(value)?, self.ends());
            let was_guess = self.interpolation_pays && self.crossing().is_some();
            self.tell(value, Some(margin));
            if let Some([(_, below), (_, above)]) = ends {
                self.interpolation_pays = !was_guess || margin.abs() < below.min(-above) / 2.0;
                // Unless the margin is steep here, other values would be just as close.
                if margin.abs() < self.noise && (below - margin).min(margin - above) > self.noise {
                    break;
                }
            }
        }
        Ok(())
    }

    /// The value to try; `None` if the search is over.
    pub fn next(&self) -> Option<f64> {
        let Some([(low, _), (high, _)]) = self.ends() else {
            return self.step();
        };
        let values = self.tried.iter().map(|(value, _)| *value);
        let unclear = Vec::from_iter(values.filter(|value| low < *value && *value < high));
        let (from, to) = match unclear.first().zip(unclear.last()) {
            Some((first, last)) if first - low >= high - last => (low, *first),
            Some((_, last)) => (*last, high),
            None => (low, high),
        };
        let (gap, width) = (to - from, self.scale.width(low, high));
        let edge = (CLOSING_SHARE * width).clamp(EDGE_SHARE * gap, gap / 2.0);
        let guess = self.crossing().filter(|_| self.interpolation_pays);
        let next = self.scale.inside(
            from,
            to,
            guess.map(|guess| guess.max(from + edge).min(to - edge)),
        );
        (high - low > width && gap > BESIDE_UNCLEAR * width && from < next && next < to)
            .then_some(next)
    }

    fn step(&self) -> Option<f64> {
        let Steps {
            start,
            lowest,
            highest,
            factor,
            max_factor,
        } = self.steps;
        let within_range = |value: f64| significant(value.max(lowest).min(highest), 4);
        let Some(((least, _), (most, _))) = self.tried.first().zip(self.tried.last()) else {
            return Some(within_range(start));
        };
        let factor = libm::pow(factor, libm::exp2(self.tried.len() as f64 - 1.0)).min(max_factor);
        match self.bracket() {
            (None, _) => Some(within_range(least / factor)).filter(|next| next < least),
            (Some(_), _) => Some(within_range(most * factor)).filter(|next| next > most),
        }
    }

    /// The nearest tries below and above the threshold.
    pub fn bracket(&self) -> (Option<f64>, Option<f64>) {
        let verdict = |margin: f64| {
            if margin >= 0.0 {
                Verdict::Met
            } else {
                Verdict::Missed
            }
        };
        bracket(
            self.tried
                .iter()
                .filter_map(|(value, margin)| Some((*value, verdict((*margin)?)))),
        )
    }

    /// Where the line through their margins crosses 0; `None` if they are not known.
    pub fn crossing(&self) -> Option<f64> {
        let [(low, below), (high, above)] = self.ends()?;
        let measured = Some((above - below) / (high - low)).filter(|slope| slope.is_finite());
        let value = high - above / measured.or(self.slope)?;
        value.is_finite().then(|| value.max(low))
    }

    pub fn ends(&self) -> Option<[(f64, f64); 2]> {
        let (low, high) = self.bracket();
        let with_margin =
            |end: f64| Some((end, self.tried.iter().find(|(value, _)| *value == end)?.1?));
        Some([with_margin(low?)?, with_margin(high?)?])
    }
}

impl Scale {
    fn width(self, low: f64, high: f64) -> f64 {
        match self {
            Self::Load(share) => share * low,
            Self::Level(width) => width,
            Self::Index => 1.0,
            Self::Quantity { is_whole: true }
                if high <= MAX_EXACT_COUNT && low.fract() + high.fract() == 0.0 =>
            {
                0.0
            }
            Self::Quantity { .. } => QUANTITY_WIDTH * low,
        }
    }

    /// The value for a guess, or else for the middle.
    fn inside(self, low: f64, high: f64, guess: Option<f64>) -> f64 {
        let middle = guess.unwrap_or(f64::midpoint(low, high));
        let geometric = || {
            significant(
                if low > 0.0 {
                    (low * high).sqrt()
                } else {
                    middle
                },
                2,
            )
        };
        match self {
            Self::Load(_) => significant(middle, 4),
            Self::Level(_) => middle,
            Self::Index => middle.ceil(),
            Self::Quantity { is_whole: true } if high - low >= 2.0 => {
                geometric().round().clamp(low + 1.0, high - 1.0)
            }
            Self::Quantity { .. } => geometric(),
        }
    }
}
