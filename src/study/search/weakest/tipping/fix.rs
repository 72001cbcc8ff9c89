//! Searches for settings with which a fault no longer cascades.

use super::FRESH;
use super::probe::{Case, Probe};
use super::record::{TippingEffect as Effect, TippingFix};
use crate::record::advice::Advice;
use crate::record::error::StudyError;
use crate::search::advice::ModelFile;
use crate::search::cure::{Budget, CommonCases, Leads, Lever, Outcome, Search};
use model::{Loaded, Set};

/// A fix is sought for a fault of so many times the tipping point, so that it does more than move that a little.
const HARDER: f64 = 4.0;
/// The most changes that are tried on fresh seeds.
const MAX_CONFIRMED: usize = 3;
/// The harm of a cascade in which no request is lost, as in a queue.
const MIN_HARM: f64 = 0.05;

/// The change that holds at the largest size of the fault; of equal ones, the least burden.
pub(super) fn fix(
    probe: &Probe<'_>,
    (loaded, file): (&Loaded, ModelFile<'_>),
    (point, effect): (Case<'_>, Effect),
    leads: &Leads,
    events: u64,
) -> Result<Option<TippingFix>, StudyError> {
    let largest = point.trigger.sizes.end().max(2.0 * point.size);
    let harder = Case {
        size: largest.min(HARDER * point.size),
        ..point
    };
    let measure = |sets: &[Set]| {
        let damage = probe.with(sets).damage(harder, false)?;
        Ok(damage.map(|damage| {
            Outcome::of(if damage.has(effect) {
                MIN_HARM + damage.loss
            } else {
                0.0
            })
        }))
    };
    let mut search = Search::new(
        (&probe.bench, loaded),
        leads,
        &measure,
        Budget {
            usual: 0,
            most: events,
        },
    );
    search.allows = &Lever::is_protection;
    let found = search.run()?;
    let mut cases = CommonCases::new(&probe.bench, loaded);
    for size in [largest, harder.size] {
        'changes: for change in found.iter().take(MAX_CONFIRMED).map(|found| &found.change) {
            let fixed = probe.with(&change.sets());
            for (replication, size) in FRESH.zip([size, point.size]) {
                if fixed.shows(
                    Case {
                        size,
                        replication,
                        ..point
                    },
                    effect,
                )? != Some(false)
                {
                    continue 'changes;
                }
            }
            let worse = cases.worst(&change.sets(), &[])?;
            if worse.as_ref().is_none_or(|worse| worse.fault.is_some()) {
                return Ok(Some(TippingFix {
                    change: change.words(),
                    advice: Advice::new(file, &change.folded(&probe.bench), |_| true),
                    holds_at: point.trigger.factor(size).unwrap_or(size),
                    is_partial: size < largest,
                    drawbacks: worse
                        .iter()
                        .map(ToString::to_string)
                        .chain(change.caveat_words())
                        .collect(),
                }));
            }
        }
    }
    Ok(None)
}
