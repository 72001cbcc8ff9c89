//! A change that a search has tried, and the order in which such changes are worth a test.

use super::change::{Change, Lever, Standing};
use super::estimate;
use super::ladder::HELPS;
use itertools::Itertools;
use sorted::Ordered;
use trials::quantity::significant;

/// What each halving of the harm is worth in a change that is not enough, as a burden. It is chosen, not measured.
const BURDEN_PER_HALVED_HARM: f64 = 4.0;

/// What a measure says of a model.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Outcome {
    /// 0 if all is well.
    pub(crate) harm: f64,
    /// The work that is lost, as a share of what is lost today.
    pub(super) loss: f64,
    /// What is shown of a change that does not help.
    pub(super) metric: Option<f64>,
}

impl Outcome {
    pub(crate) fn of(harm: f64) -> Self {
        Self {
            harm,
            ..Self::default()
        }
    }
}

/// A change that was tried, at its best amount.
#[derive(Clone, Default)]
pub(crate) struct Found {
    pub(crate) change: Change,
    pub(super) outcome: Outcome,
    /// In instances or nodes of today's sizes.
    pub(crate) hardware: f64,
    /// The burden of being far from the root cause.
    pub(super) irrelevance: f64,
    /// Whether `check` has a new warning with it. It is then never offered, unless a further step ends that.
    pub(super) is_warned_of: bool,
}

impl Found {
    pub(crate) fn holds(&self) -> bool {
        self.outcome.harm == 0.0 && !self.is_warned_of
    }

    pub(super) fn is_policy(&self) -> bool {
        self.hardware == 0.0 && self.change.is_policy()
    }

    /// Whether it is sound, and enough without hiding failures.
    pub(super) fn is_full_fix(&self) -> bool {
        self.holds() && self.change.standing() == Standing::Sound && !self.change.hides()
    }

    /// Whether it is enough, and only changes settings that take nothing away.
    pub(super) fn is_plain_fix(&self) -> bool {
        self.holds() && self.change.levers().all(Lever::is_plain)
    }

    pub(super) fn is_free_fix(&self) -> bool {
        self.is_plain_fix() && self.hardware == 0.0
    }

    /// Whether it gives the same setting another value as a change does.
    pub(super) fn moves_as(&self, other: &Change) -> bool {
        let settings = self.change.setting().zip(other.setting());
        settings.is_some_and(|(own, theirs)| own.path == theirs.path)
            && self.change.kind() == other.kind()
            && self.change.standing() == other.standing()
    }

    /// The lower it is, the sooner the change is tested.
    pub(super) fn burden(&self) -> f64 {
        // A few lost requests may be chance, but a fix that lets most of them wait is unlikely to rank high.
        f64::from(self.holds()) * BURDEN_PER_HALVED_HARM * self.outcome.loss * self.outcome.loss
            + self.irrelevance
            + estimate::of(&self.change, self.hardware)
    }

    /// What is not enough comes last. Among these, less harm must be worth its burden.
    pub(super) fn order(&self, other: &Self) -> std::cmp::Ordering {
        let score = |found: &Self| {
            found.burden()
                + if found.holds() {
                    0.0
                } else {
                    BURDEN_PER_HALVED_HARM * libm::log2(found.outcome.harm)
                }
        };
        other
            .holds()
            .cmp(&self.holds())
            .then(score(self).total_cmp(&score(other)))
    }
}

/// The changes from which the bottleneck is followed: the best that lower the `harm` but are not enough, and the most relevant
/// free resource. That may do nothing alone, because the next limit is as tight.
pub(super) fn bases(found: &[Found], harm: f64, count: usize) -> Vec<Found> {
    let open = found
        .iter()
        .filter(|found| found.outcome.harm > 0.0 && found.change.standing() == Standing::Sound);
    let (helpful, others): (Vec<_>, Vec<_>) =
        open.partition(|found| found.outcome.harm < HELPS * harm);
    let is_free_resource = |found: &&Found| {
        found.hardware == 0.0
            && found
                .change
                .levers()
                .all(|lever| lever.is_resource && lever.is_plain())
    };
    let resource = others
        .into_iter()
        .filter(is_free_resource)
        .min_by(|a, b| a.irrelevance.total_cmp(&b.irrelevance));
    // Changes that leave the same harm probably work in the same way.
    let best = helpful.into_iter().ordered_by(|a, b| a.order(b));
    let best = best.unique_by(|found| significant(found.outcome.harm, 2).to_bits());
    let best = best.take(count.saturating_sub(resource.iter().len()).max(1));
    best.chain(resource).take(count).cloned().collect()
}
