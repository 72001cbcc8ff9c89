//! Up to which load a system holds, by the size of its triggers.

use super::{StressTest, of_slos};
use crate::baseline::Cascade;
use crate::effort::Effort;
use crate::outcome::Outcome;
use crate::threshold::{Scale, Steps, Threshold, side};
use diagnosis::content::fix_table::{Border, Stress};
use model::Set;
use record::error::StudyError;

const SIZES: [f64; 5] = [0.25, 0.5, 1.0, 1.5, 2.0];
const LOADS: Steps = Steps {
    start: 1.0,
    lowest: 0.1,
    highest: 3.0,
    factor: 1.5,
    max_factor: 4.0,
};
/// A chart cannot show a load more exactly, and neither can a single run.
const PRECISION: Scale = Scale::Load(0.1);

impl StressTest<'_> {
    /// Bisects the load today and with a fix. `None` if no trigger has a size.
    pub fn border(&self, fix: &[Set], is_of_recovery: bool) -> Result<Option<Border>, StudyError> {
        if self
            .today
            .cells
            .iter()
            .all(|(stress, _)| *stress != Stress::HarderTriggers)
        {
            return Ok(None);
        }
        let holds = |outcome: Outcome<'_>| {
            if is_of_recovery {
                Cascade::of(&outcome.variant).recovery_s.is_some()
            } else {
                of_slos(&outcome).holds()
            }
        };
        let loads = |sets: &[Set]| {
            let (mut found, mut start) = (Vec::new(), LOADS.start);
            for size in SIZES {
                let mut search = Threshold::new(PRECISION, Steps { start, ..LOADS });
                search.run(|load| {
                    self.scaled(sets, (size, load), Effort::ONCE)
                        .map(|outcome| side(outcome.is_some_and(holds)))
                })?;
                found.push(search.bracket().0);
                start = search.bracket().0.unwrap_or(LOADS.start);
            }
            Ok::<_, StudyError>(found)
        };
        Ok(Some(Border {
            is_of_recovery,
            loads: [LOADS.lowest, LOADS.highest],
            sizes: SIZES.to_vec(),
            today: loads(&[])?,
            fixed: loads(fix)?,
        }))
    }
}
