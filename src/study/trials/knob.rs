//! A value of a model that a search may change, and its range: `services.db.workers=1..64`.

use super::quantity::{ValueType, written};
use model::{Alternatives, Assumption, Dimension, Set, parse_quantity};
use std::str::FromStr;

const FORM: &str = "write PATH=LOWEST..HIGHEST, such as `services.db.workers=1..64`";

/// A path in a model, and the values that it can have.
#[derive(Clone, PartialEq, Debug)]
pub struct Knob {
    /// Where it stands in the model.
    pub path: String,
    /// The ends of the range, as they were written.
    pub range: (String, String),
    dimension: Dimension,
    is_whole: bool,
    low: f64,
    high: f64,
    /// Further places of the same value.
    aliases: Vec<String>,
    /// The values that it can have, if it has no range; each takes an equal part of the positions.
    pub choices: Vec<String>,
}

impl Knob {
    /// With a range between two quantities.
    ///
    /// # Errors
    /// A message, unless they have the same kind of unit and rise from 0 or above.
    pub(crate) fn new(path: &str, low: &str, high: &str) -> Result<Self, String> {
        let kind = ValueType::of([low, high].into_iter());
        let Some(((dimension, from), to)) = parse_quantity(low).zip(kind.number(high)) else {
            return Err(format!(
                "`{low}` and `{high}` are not two numbers with the same kind of unit; {FORM}"
            ));
        };
        if !(from >= 0.0 && from < to) {
            return Err(format!(
                "`{low}` must be less than `{high}`, and not below 0"
            ));
        }
        Ok(Self {
            path: path.to_owned(),
            range: (low.to_owned(), high.to_owned()),
            dimension,
            is_whole: kind == ValueType::Integer,
            low: from,
            high: to,
            aliases: Vec::new(),
            choices: Vec::new(),
        })
    }

    /// An assumed value; `None` if its range is a single value. `accepts` tells whether the model is valid with some
    /// changes: whole numbers stay whole unless it takes a fraction.
    pub fn assumed(of: &Assumption, accepts: &dyn Fn(&[Set]) -> bool) -> Option<Self> {
        let mut knob = match &of.range {
            Alternatives::Between(low, high) => Self::new(of.first_path(), low, high).ok()?,
            Alternatives::Or(_) => {
                let all = std::iter::once(&*of.assumed).chain(of.ends());
                Self {
                    range: (of.assumed.clone(), (*of.ends().last()?).to_owned()),
                    is_whole: false,
                    choices: all.map(str::to_owned).collect(),
                    ..Self::new(of.first_path(), "0", "1").ok()?
                }
            }
        };
        knob.aliases = of.paths[1..].to_vec();
        knob.is_whole = knob.is_whole && !accepts(&knob.sets(&(knob.low + 0.5).to_string()));
        Some(knob)
    }

    /// The changes that give it this value.
    pub fn sets(&self, value: &str) -> Vec<Set> {
        let paths = std::iter::once(&self.path).chain(&self.aliases);
        paths.map(|path| Set::new(path, value)).collect()
    }

    /// The position of each choice.
    pub fn positions(&self) -> impl Iterator<Item = f64> + use<> {
        let count = self.choices.len();
        (0..count).map(move |at| (at as f64 + 0.5) / count as f64)
    }

    /// The positions that a search tries next: a step to either side, or all choices.
    pub fn around(&self, at: f64, step: f64) -> Vec<f64> {
        if !self.choices.is_empty() {
            return self.positions().collect();
        }
        let next = |step| self.next(at, step);
        [-step, step].into_iter().filter_map(next).collect()
    }

    /// The value at a position in the range: 0 is the lowest, 1 the highest. The steps are equal factors, unless the
    /// range begins at 0.
    pub fn text(&self, at: f64) -> String {
        let at = at.clamp(0.0, 1.0);
        if let Some(last) = self.choices.len().checked_sub(1) {
            return self.choices[((at * self.choices.len() as f64) as usize).min(last)].clone();
        }
        if at == 0.0 {
            return self.range.0.clone();
        }
        if at == 1.0 {
            return self.range.1.clone();
        }
        let value = if self.low > 0.0 {
            self.low * libm::pow(self.high / self.low, at)
        } else {
            self.low + (self.high - self.low) * at
        };
        if self.is_whole {
            return format!("{value:.0}");
        }
        written(self.dimension, value, 3)
    }

    /// The next position in a direction with another value, at least `step` away; `None` at the end of the range.
    pub fn next(&self, at: f64, step: f64) -> Option<f64> {
        let here = self.text(at);
        let mut next = at;
        // Whole numbers may need several steps.
        while (0.0..=1.0).contains(&(next + step)) {
            next += step;
            if self.text(next) != here {
                return Some(next);
            }
        }
        let end = if step > 0.0 { 1.0 } else { 0.0 };
        (self.text(end) != here).then_some(end)
    }
}

impl FromStr for Knob {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let parts = text.split_once('=').and_then(|(path, range)| {
            let (low, high) = range.split_once("..")?;
            Some((path.trim(), low.trim(), high.trim()))
        });
        let (path, low, high) = parts.filter(|(path, ..)| !path.is_empty()).ok_or(FORM)?;
        Self::new(path, low, high)
    }
}
