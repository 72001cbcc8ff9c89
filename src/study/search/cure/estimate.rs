//! How far-fetched a change is, in points. This only decides what is tested first; measurements rank the fixes.

use super::change::{Caveat, Change, Fact};
use diagnosis::Effort;
use itertools::Itertools;

/// The points of each further step or assumption, and of more effort than a setting.
pub(super) const HURDLE: f64 = 0.8;
/// Those of each doubling or halving of an amount, and the most that an amount can have.
const REACH: (f64, f64) = (0.25, 1.25);

/// Any `hardware` costs one point, and each doubling of it one more.
pub(super) fn of(change: &Change, hardware: f64) -> f64 {
    let caveats = change.caveats().map(|caveat| match caveat {
        Caveat::Unknown(Fact::Threaded, _) => 6.0 * HURDLE,
        Caveat::Unknown(..) | Caveat::Assumes(_) | Caveat::Unprotects => HURDLE,
        Caveat::Guesses(_) | Caveat::Drops(_) | Caveat::Hides => 3.0 * HURDLE,
    });
    // The same step at several owners counts once.
    let steps = Vec::from_iter(
        change
            .steps
            .iter()
            .unique_by(|step| step.lever.id.to_string()),
    );
    let sizes = steps
        .iter()
        .map(|step| (REACH.0 * libm::log2(step.edit().reach)).min(REACH.1));
    let further = steps.len().saturating_sub(1) + usize::from(change.effort() != Effort::Setting);
    f64::from(hardware > 0.0)
        + libm::log2(1.0 + hardware)
        + caveats.chain(sizes).sum::<f64>()
        + HURDLE * further as f64
}
