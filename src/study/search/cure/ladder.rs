//! Finds the most modest amount of a lever that works, in a few runs.

use record::error::StudyError;
use sorted::SortedMap;
use trials::threshold::{Scale, Threshold, side};

/// An amount helps if it leaves less than this share of the harm.
pub(super) const HELPS: f64 = 0.9;
/// Among amounts that are not enough, a larger one is better only if it leaves less than this share of the harm.
const BETTER: f64 = 0.9;

/// The rungs of a lever, the most modest first, and the harm that is left at those that were tried.
pub struct Ladder<F> {
    harm_at: F,
    harms: SortedMap<usize, f64>,
}

impl<F: FnMut(usize) -> Result<f64, StudyError>> Ladder<F> {
    /// `harm_at` is 0 for a rung that works, and infinite for one that is not valid.
    pub fn new(harm_at: F) -> Self {
        Self {
            harm_at,
            harms: SortedMap::new(),
        }
    }

    /// The lowest rung that works, or else the one that comes closest. It begins at `probe`. Unless the lever is `likely` to help,
    /// it ends there if that leaves the harm of the `baseline`.
    pub fn climb(
        mut self,
        [probe, last]: [usize; 2],
        baseline: f64,
        is_likely: bool,
    ) -> Result<usize, StudyError> {
        let first = self.harm(probe)?;
        let helps = |harm: f64| harm < HELPS * baseline;
        if first > baseline / HELPS {
            // It may already be too much.
            if is_likely {
                self.harm(probe / 2)?;
            }
        } else if first > 0.0 && (is_likely || helps(first)) {
            let far = self.harm(last)?;
            // The amounts that work may lie between too little and too much.
            if far > 0.0 && helps(first.min(far)) {
                self.harm(usize::midpoint(probe, last))?;
                if far > first {
                    self.harm(probe / 2)?;
                }
            }
        }
        if let Some((works, _)) = self.harms.iter().find(|(_, harm)| **harm == 0.0) {
            let works = *works;
            return self.lowest(works);
        }
        let best = self.harms.iter().reduce(|best, next| {
            if *next.1 < BETTER * best.1 {
                next
            } else {
                best
            }
        });
        Ok(best
            .filter(|(_, harm)| helps(**harm))
            .map_or(probe, |(rung, _)| *rung))
    }

    /// The lowest rung that works, given one that does.
    pub(super) fn lowest(mut self, works: usize) -> Result<usize, StudyError> {
        let fails = self.harms.range(..works).next_back();
        let fails = fails.map_or(-1.0, |(rung, _)| *rung as f64);
        let mut search = Threshold::between(Scale::Index, fails, works as f64);
        search.run(|rung| self.harm(rung as usize).map(|harm| side(harm > 0.0)))?;
        Ok(search.bracket().1.map_or(works, |rung| rung as usize))
    }

    fn harm(&mut self, rung: usize) -> Result<f64, StudyError> {
        if !self.harms.contains_key(&rung) {
            self.harms.insert(rung, (self.harm_at)(rung)?);
        }
        Ok(self.harms[&rung])
    }
}
