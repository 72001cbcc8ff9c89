//! A quick search among many assumed values: it changes as few as explain the figures, one after the other.
//!
//! Few figures leave most values open. Those stay as they were assumed, and not where a search happened to end.

use super::{CHANCE, Point, STAYS, Search};
use crate::with;
use record::error::StudyError;
use sorted::Order;

/// The most values that are changed.
const MOST: usize = 3;
/// So many of the values that have an effect are searched.
const CANDIDATES: usize = 10;
/// The first positions of a value, beside its ends.
const POSITIONS: [f64; 5] = [1.0 / 6.0, 2.0 / 6.0, 0.5, 4.0 / 6.0, 5.0 / 6.0];
/// So many of the best values are tried in finer steps, before one is chosen.
const FINALISTS: usize = 3;
const COARSE: [f64; 2] = [0.08, 0.04];
const FINE: [f64; 2] = [0.04, 0.015];
/// The distances from the best position at which an interval may end.
const DISTANCES: [f64; 4] = [0.04, 0.1, 0.2, 0.4];

impl Search<'_> {
    /// Changes few values, and finds their intervals. After `most` models it begins nothing new.
    pub(in super::super) fn few(&mut self, most: usize) -> Result<(), StudyError> {
        (self.best, self.is_rough) = (vec![STAYS; self.unknowns.len()], true);
        let mut candidates = self.with_effect()?;
        for round in 0..MOST {
            if round > 0 && self.tried() > most {
                break;
            }
            let mut leads = Vec::new();
            for number in &candidates {
                let points = self.along(*number, &POSITIONS);
                self.try_all(&points)?;
                leads.extend(self.best_of(&points).map(|point| (*number, point)));
            }
            leads.order_by(|a, b| self.loss(&a.1).total_cmp(&self.loss(&b.1)));
            leads.truncate(FINALISTS);
            for (_, point) in &mut leads {
                *point = self.settled(point.clone(), &COARSE, None)?;
            }
            let best = leads
                .into_iter()
                .min_by(|a, b| self.loss(&a.1).total_cmp(&self.loss(&b.1)));
            let Some((number, point)) =
                best.filter(|(_, it)| self.loss(it) + self.chance < self.loss(&self.best))
            else {
                break;
            };
            candidates.retain(|other| *other != number);
            self.best = point;
        }
        self.best = self.settled(self.best.clone(), &FINE, None)?;
        // What the model cannot explain makes its values less sure.
        self.chance *= (self.loss(&self.best) / self.targets as f64).max(1.0);
        for number in 0..self.unknowns.len() {
            if self.best[number] != STAYS {
                self.rough_interval(number, 2 * most)?;
            }
        }
        Ok(())
    }

    /// The values whose ends change the figures, by how much.
    fn with_effect(&mut self) -> Result<Vec<usize>, StudyError> {
        let ends = Vec::from_iter((0..self.unknowns.len()).map(|number| self.along(number, &[])));
        self.try_all(&[vec![self.best.clone()], ends.concat()].concat())?;
        let squares = |point: &Point| Vec::from_iter(self.squares(point).into_iter().flatten());
        let own = squares(&self.best);
        let change = |point: &Point| {
            own.iter()
                .zip(squares(point))
                .map(|(a, b)| (a - b).abs())
                .sum::<f64>()
        };
        let effects = ends
            .iter()
            .map(|points| points.iter().map(change).fold(0.0, f64::max));
        let mut effects =
            Vec::from_iter(effects.enumerate().filter(|(_, effect)| *effect > CHANCE));
        effects.order_by(|a, b| b.1.total_cmp(&a.1));
        effects.truncate(CANDIDATES);
        Ok(effects.into_iter().map(|(number, _)| number).collect())
    }

    /// The best point with each choice of a value, or with its ends and these positions.
    fn along(&self, number: usize, between: &[f64]) -> Vec<Point> {
        let mut positions = Vec::from_iter(self.unknowns[number].positions());
        if positions.is_empty() {
            positions = [between, &[0.0, 1.0]].concat();
        }
        let moved = |at| with(&self.best, number, at);
        positions.into_iter().map(moved).collect()
    }

    /// Ends an interval at the first position that the figures exclude. After `most` models, only the ends of the range are tried.
    fn rough_interval(&mut self, number: usize, most: usize) -> Result<(), StudyError> {
        let unknown = &self.unknowns[number];
        for at in unknown.positions() {
            if self.tried() > most || self.is_allowed(&mut self.best.clone(), number, at)? {
                self.possible[number].push(unknown.text(at));
            }
        }
        if !unknown.choices.is_empty() {
            return Ok(());
        }
        for (side, sign) in [(0, -1.0), (1, 1.0)] {
            let mut good = self.best.clone();
            let (best, end) = (self.best[number], f64::midpoint(1.0, sign));
            let near = DISTANCES.map(|distance| best + sign * distance);
            let near = near.into_iter().filter(|at| (0.0..1.0).contains(at));
            for at in near.chain([end]) {
                if at == best || at != end && self.tried() > most {
                    continue;
                }
                if !self.is_allowed(&mut good, number, at)? {
                    self.ends[number][side] = Some(unknown.text(at));
                    break;
                }
            }
        }
        Ok(())
    }
}
