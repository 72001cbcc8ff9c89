//! The search for the values with the best agreement, and for their intervals.

mod few;

use super::{FittedValue, MeasuredLoad, Target, least_error, together};
use crate::validation::CheckedFigure;
use crate::with;
use measure::metrics::Unit;
use model::Set;
use record::error::StudyError;
use std::collections::BTreeMap;
use trials::evaluate::{fill, missing};
use trials::knob::Knob;
use trials::progress::Progress;

/// The first points, for each unknown value.
const FIRST: usize = 12;
/// The lengths of the steps from there, as shares of the range.
const STEPS: [f64; 5] = [0.12, 0.06, 0.03, 0.015, 0.0075];
/// The steps with which the others are adjusted when one value is held.
const ADJUST: [f64; 2] = [0.06, 0.015];
/// How often the search for the end of an interval is halved: to 1/256 of the range.
const HALVINGS: usize = 8;
/// The 95 % quantile of the chi-squared distribution with one degree of freedom.
const CHANCE: f64 = 3.84;
/// A figure that is off by more standard errors is not so by chance.
const FAR: f64 = 3.0;
/// The ratio of half of a 95 % interval to the standard error, for many observations.
const HALF: f64 = 1.96;

/// The position of a value that stays as the model has it.
const STAYS: f64 = -1.0;
/// In a rough search, no figure counts as more precise than so many times its least error.
const ROUGH: f64 = 2.0;

type Measure<'a> = dyn Fn(&[Set]) -> Result<Option<Vec<CheckedFigure>>, StudyError> + Sync + 'a;

/// A point of the search: a position in the range of each unknown value.
type Point = Vec<f64>;

pub(super) struct Search<'a> {
    unknowns: &'a [Knob],
    /// The number of measured figures.
    targets: usize,
    measure: &'a Measure<'a>,
    progress: &'a Progress,
    /// The figures of each model, by its values as they are written.
    tried: BTreeMap<Vec<String>, Option<Vec<CheckedFigure>>>,
    /// The variance of each difference: of the measured figure, and of the simulated one.
    variances: Vec<f64>,
    best: Point,
    /// The lower and the upper end of each value, where the data limit it.
    ends: Vec<[Option<String>; 2]>,
    /// For each value with choices, the choices that the data allow.
    possible: Vec<Vec<String>>,
    /// The disagreement that chance explains, beyond that of the best point.
    chance: f64,
    /// Whether the model may be wrong in other ways: then a figure that is far off does not outweigh all others.
    is_rough: bool,
}

impl<'a> Search<'a> {
    /// A search for the `own` targets of a model, and those of other loads.
    pub(super) fn new(
        unknowns: &'a [Knob],
        own: &[Target],
        loads: &[MeasuredLoad],
        measure: &'a Measure<'a>,
        progress: &'a Progress,
    ) -> Self {
        let parts = loads.iter().map(|load| &*load.targets).chain([own]);
        Self {
            unknowns,
            targets: parts.clone().map(<[_]>::len).sum(),
            measure,
            progress,
            tried: BTreeMap::new(),
            variances: Vec::new(),
            best: vec![0.5; unknowns.len()],
            ends: vec![[None, None]; unknowns.len()],
            possible: vec![Vec::new(); unknowns.len()],
            chance: CHANCE * parts.map(together).max().unwrap_or(1) as f64,
            is_rough: false,
        }
    }

    pub(super) fn tried(&self) -> usize {
        self.tried.len()
    }

    /// Tries points that are spread evenly over all ranges, and begins at the best of them.
    pub(super) fn spread(&mut self) -> Result<(), StudyError> {
        let dimensions = self.unknowns.len();
        let points: Vec<Point> = (0..FIRST * dimensions)
            .map(|number| (0..dimensions).map(|d| halton(number, d)).collect())
            .collect();
        self.try_all(&points)?;
        // The second time, the noise of the simulation is known.
        for _ in 0..2 {
            if let Some(best) = self.best_of(&points) {
                self.best = best;
            }
            self.variances = self.variances();
        }
        Ok(())
    }

    /// Walks to the best point, in smaller and smaller steps.
    pub(super) fn walk(&mut self) -> Result<(), StudyError> {
        self.best = self.settled(self.best.clone(), &STEPS, None)?;
        self.variances = self.variances();
        Ok(())
    }

    /// Finds out how far each value can be moved in both directions.
    pub(super) fn intervals(&mut self) -> Result<(), StudyError> {
        for number in 0..self.unknowns.len() {
            let unknown = &self.unknowns[number];
            for at in unknown.positions() {
                if self.is_allowed(&mut self.best.clone(), number, at)? {
                    self.possible[number].push(unknown.text(at));
                }
            }
            if !unknown.choices.is_empty() {
                continue;
            }
            for (side, edge) in [0.0, 1.0].into_iter().enumerate() {
                let end = self.furthest(number, edge)?;
                self.ends[number][side] = end.map(|at| self.unknowns[number].text(at));
            }
        }
        Ok(())
    }

    /// Whether each figure of the best point is so far off that chance does not explain it.
    pub(super) fn is_off(&self) -> Vec<bool> {
        let squares = self.squares(&self.best).into_iter().flatten();
        squares.map(|square| square > FAR * FAR).collect()
    }

    /// The values of the best point, with their intervals.
    pub(super) fn values(&self) -> Vec<FittedValue> {
        let all = self.unknowns.iter().zip(self.texts(&self.best)).enumerate();
        let found = all.map(|(number, (unknown, best))| FittedValue {
            path: unknown.path.clone(),
            best,
            low: self.ends[number][0].clone(),
            high: self.ends[number][1].clone(),
            range: unknown.range.clone().into(),
            choices: unknown.choices.clone(),
            possible: self.possible[number].clone(),
        });
        found.collect()
    }

    pub(super) fn best_sets(&self) -> Vec<Set> {
        sets(self.unknowns, &self.texts(&self.best))
    }

    pub(super) fn best_figures(&self) -> &[CheckedFigure] {
        self.figures(&self.best).unwrap_or_default()
    }

    /// The figures at a point; `None` if it was not tried, or has no model.
    fn figures(&self, point: &Point) -> Option<&[CheckedFigure]> {
        self.tried.get(&self.texts(point))?.as_deref()
    }

    /// The furthest position of one value towards an edge that chance still allows, with the others adjusted; `None`
    /// if that is the edge itself.
    fn furthest(&mut self, number: usize, edge: f64) -> Result<Option<f64>, StudyError> {
        let mut good = self.best.clone();
        let mut bad = edge;
        if self.is_allowed(&mut good, number, edge)? {
            return Ok(None);
        }
        for _ in 0..HALVINGS {
            let middle = (good[number] + bad) / 2.0;
            let text = |at| self.unknowns[number].text(at);
            if text(middle) == text(good[number]) || text(middle) == text(bad) {
                break;
            }
            if !self.is_allowed(&mut good, number, middle)? {
                bad = middle;
            }
        }
        Ok(Some(good[number]))
    }

    /// Whether chance explains the disagreement with one value at this position. If so, `good` moves there.
    fn is_allowed(&mut self, good: &mut Point, number: usize, at: f64) -> Result<bool, StudyError> {
        let steps = if self.is_rough { &ADJUST[..1] } else { &ADJUST };
        let point = self.settled(with(good, number, at), steps, Some(number))?;
        let allowed = self.loss(&point) <= self.loss(&self.best) + self.chance;
        if allowed {
            *good = point;
        }
        Ok(allowed)
    }

    /// Moves to the best neighbour as long as there is a better one, then with the next length of steps.
    fn settled(
        &mut self,
        mut point: Point,
        steps: &[f64],
        held: Option<usize>,
    ) -> Result<Point, StudyError> {
        self.try_all(std::slice::from_ref(&point))?;
        for step in steps {
            loop {
                let mut around: Vec<Point> = Vec::new();
                for (number, unknown) in self.unknowns.iter().enumerate() {
                    if held == Some(number) || point[number] == STAYS {
                        continue;
                    }
                    for at in unknown.around(point[number], *step) {
                        around.push(with(&point, number, at));
                    }
                }
                self.try_all(&around)?;
                match self.best_of(&around) {
                    Some(best) if self.loss(&best) < self.loss(&point) => point = best,
                    _ => break,
                }
            }
        }
        Ok(point)
    }

    /// Runs the models of these points that were not run yet.
    fn try_all(&mut self, points: &[Point]) -> Result<(), StudyError> {
        let texts: Vec<Vec<String>> = points.iter().map(|point| self.texts(point)).collect();
        self.progress
            .expect_cells(missing(&self.tried, &texts).len());
        fill(&mut self.tried, &texts, self.progress, |texts| {
            let figures = (self.measure)(&sets(self.unknowns, texts))?;
            self.progress.finish_cell();
            Ok(figures)
        })
    }

    fn texts(&self, point: &Point) -> Vec<String> {
        let pairs = self.unknowns.iter().zip(point);
        let text = |(unknown, at): (&Knob, &f64)| (*at != STAYS).then(|| unknown.text(*at));
        pairs.map(|pair| text(pair).unwrap_or_default()).collect()
    }

    fn best_of(&self, points: &[Point]) -> Option<Point> {
        let best = points
            .iter()
            .min_by(|a, b| self.loss(a).total_cmp(&self.loss(b)));
        best.cloned()
    }

    /// The disagreement of a point that was tried: squared differences in standard errors.
    fn loss(&self, point: &Point) -> f64 {
        self.squares(point).map_or(f64::INFINITY, Iterator::sum)
    }

    /// Each figure's part of the disagreement; `None` if there is no such model.
    fn squares(&self, point: &Point) -> Option<impl Iterator<Item = f64> + use<'_, 'a>> {
        /// For a figure that was not measured at all.
        const NOTHING: f64 = 1e6;
        let all = self.figures(point)?.iter().enumerate();
        let squares = all.map(|(number, figure)| {
            let expected = figure.known.expected;
            let variance = self.variances.get(number).copied();
            let variance = variance.unwrap_or_else(|| self.measured_variance(figure));
            let square = match figure.simulated {
                // A factor counts the same in both directions.
                Some(mean) if figure.unit != Unit::Ratio && mean > 0.0 && expected > 0.0 => {
                    libm::log(mean / expected).powi(2) * expected * expected / variance
                }
                Some(mean) => (mean - expected).powi(2) / variance,
                None => NOTHING,
            };
            // The pseudo-Huber loss: the square up to about two standard errors, and then a straight line.
            if self.is_rough {
                8.0 * ((1.0 + square / 4.0).sqrt() - 1.0)
            } else {
                square
            }
        });
        Some(squares)
    }

    /// The variances, with the noise of the simulation at the best point.
    fn variances(&self) -> Vec<f64> {
        let variance = |figure: &CheckedFigure| {
            // Times and rates are compared by their ratio, so their noise is a share of them.
            let mean = figure
                .simulated
                .filter(|mean| figure.unit != Unit::Ratio && *mean > 0.0);
            let scale = mean.map_or(1.0, |mean| figure.known.expected / mean);
            let scale = if scale > 0.0 { scale } else { 1.0 };
            let noise = scale * figure.half.unwrap_or(0.0) / HALF;
            self.measured_variance(figure) + noise * noise
        };
        self.best_figures().iter().map(variance).collect()
    }

    fn measured_variance(&self, CheckedFigure { known, unit, .. }: &CheckedFigure) -> f64 {
        let spread = known.spread / HALF;
        let least = least_error(known.expected, *unit) * if self.is_rough { ROUGH } else { 1.0 };
        let least = least.max(f64::MIN_POSITIVE.sqrt());
        spread * spread + least * least
    }
}

fn sets(knobs: &[Knob], texts: &[String]) -> Vec<Set> {
    let pairs = knobs.iter().zip(texts).filter(|(_, text)| !text.is_empty());
    pairs.flat_map(|(knob, text)| knob.sets(text)).collect()
}

/// Evenly spread numbers between 0 and 1 (J. H. Halton 1960), with another base for each dimension.
fn halton(number: usize, dimension: usize) -> f64 {
    const BASES: [usize; super::MOST_UNKNOWN] = [2, 3, 5, 7, 11, 13];
    let base = BASES[dimension];
    let (mut rest, mut share, mut sum) = (number + 1, 1.0, 0.0);
    while rest > 0 {
        share /= base as f64;
        sum += share * (rest % base) as f64;
        rest /= base;
    }
    sum
}
