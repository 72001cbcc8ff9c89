//! Chooses among the changes against one concern: each is tried alone, and the best of each kind is confirmed on fresh
//! seeds.

use super::changes::{Change, Kind};
use super::setup::Setup;
use super::{Concern, NotRecommended, Rejection};
use crate::StudyError;
use crate::measure::objectives::Judgement;
use crate::record::Estimate;
use crate::search::assumptions::try_ends;
use model::{Assumption, Set};

/// A change must improve a figure by this share of it.
const MIN_GAIN: f64 = 0.05;
/// And by this share of what the best change gains.
const OF_BEST: f64 = 0.15;
/// Of one kind, the change that was proposed first is chosen if it has this share of the best gain.
const NEARLY: f64 = 0.75;
/// A change is harmful if this share of a workload's requests fails because of it, with everything up.
const HARM: f64 = 0.002;

/// Measures what a change does to a concern; `None` if the model is not valid with it.
pub(super) trait Gauge {
    /// The figure without the change and with it, on the seeds of the search. Both have the `given` sets.
    fn look(&self, change: &Change, given: &[Set]) -> Result<Option<[f64; 2]>, StudyError>;

    /// The same on fresh seeds.
    fn confirm(&self, change: &Change) -> Result<Option<Gain>, StudyError>;
}

/// What a change does to the figure of a concern.
pub(super) struct Gain {
    pub(super) before: f64,
    pub(super) after: f64,
    /// The 95 % interval of the improvement.
    pub(super) low: f64,
    pub(super) high: f64,
}

impl Gain {
    pub(super) fn estimate(&self) -> Estimate {
        Estimate {
            mean: Some((self.before - self.after).abs()),
            low: Some(self.low),
            high: Some(self.high),
        }
    }
}

/// A change that was confirmed.
pub(super) struct Chosen {
    pub(super) against: Concern,
    pub(super) change: Change,
    pub(super) gain: Gain,
    pub(super) not_if: Vec<String>,
}

/// Tries changes, and keeps what it has found.
pub(super) struct Choice<'a> {
    setup: &'a Setup<'a>,
    /// The objectives at the peak, with everything up.
    calm: Judgement,
    /// The assumptions at whose ends a gain is checked.
    doubts: Vec<&'a Assumption>,
    pub(super) chosen: Vec<Chosen>,
    pub(super) rejected: Vec<NotRecommended>,
}

impl<'a> Choice<'a> {
    pub(super) fn new(
        setup: &'a Setup<'a>,
        doubts: Vec<&'a Assumption>,
    ) -> Result<Self, StudyError> {
        let calm = calm(setup, &[])?;
        Ok(Self {
            setup,
            calm,
            doubts,
            chosen: Vec::new(),
            rejected: Vec::new(),
        })
    }

    /// Adds the changes that help, the one with the largest gain first. Fewer retries come before them, because they
    /// remove a cause, and fallbacks after them, because they change what users get.
    pub(super) fn among(
        &mut self,
        against: Concern,
        changes: Vec<Change>,
        gauge: &dyn Gauge,
    ) -> Result<(), StudyError> {
        let mut looked = Vec::new();
        for change in changes {
            looked.extend(gauge.look(&change, &[])?.map(|figures| (change, figures)));
        }
        let gain = |figures: &[f64; 2]| improvement(against, *figures);
        let best = |kind: Kind| {
            let of_kind = looked.iter().filter(|(it, _)| it.kind == kind);
            of_kind
                .map(|(_, figures)| gain(figures))
                .fold(0.0, f64::max)
        };
        let largest = looked.iter().map(|(_, it)| gain(it)).fold(0.0, f64::max);
        let is_good = |(it, figures): &&(Change, [f64; 2])| gain(figures) >= NEARLY * best(it.kind);
        let (first, others): (Vec<_>, Vec<_>) = looked.iter().partition(is_good);
        let (start, mut taken) = (self.chosen.len(), Vec::new());
        for (change, figures @ [before, after]) in first.into_iter().chain(others) {
            let why = if gain(figures) <= (MIN_GAIN * before).max(OF_BEST * largest) {
                Rejection::NoGain
            } else if self.chosen.iter().any(|it| it.change.is_like(change)) {
                taken.push(change.kind);
                Rejection::Duplicate
            } else if self.is_harmful(change)? {
                Rejection::Harmful
            } else if taken.contains(&change.kind) {
                Rejection::Alternative
            } else if let Some(confirmed) = gauge.confirm(change)?.filter(|it| it.low > 0.0) {
                let not_if = self.not_if(against, change, gauge, gain(figures))?;
                taken.push(change.kind);
                self.chosen.push(Chosen {
                    against,
                    change: change.clone(),
                    gain: confirmed,
                    not_if,
                });
                continue;
            } else {
                Rejection::NotConfirmed
            };
            let (change, before, after) = (change.words.clone(), *before, *after);
            self.rejected.push(NotRecommended {
                against,
                change,
                why,
                before,
                after,
            });
        }
        self.chosen[start..].sort_by(|a, b| {
            let order = |it: &Chosen| {
                (
                    it.change.kind != Kind::FewerRetries,
                    it.change.is_fallback(),
                )
            };
            let gain = |it: &Chosen| improvement(against, [it.gain.before, it.gain.after]);
            order(a).cmp(&order(b)).then(gain(b).total_cmp(&gain(a)))
        });
        Ok(())
    }

    fn is_harmful(&self, change: &Change) -> Result<bool, StudyError> {
        let changed = calm(self.setup, &change.sets)?;
        Ok(self
            .calm
            .each
            .iter()
            .zip(changed.each)
            .any(|(before, after)| {
                let both = before.one.value.mean.zip(after.one.value.mean);
                let fails_more = both.is_some_and(|(before, after)| after < before - HARM);
                before.margin >= 0.0 && after.margin < 0.0
                    || before.one.objective.is_least() && fails_more
            }))
    }

    /// The assumed values with which a change has less than half of its `usual` gain.
    fn not_if(
        &self,
        against: Concern,
        change: &Change,
        gauge: &dyn Gauge,
        usual: f64,
    ) -> Result<Vec<String>, StudyError> {
        let mut found = Vec::new();
        try_ends(&self.setup.bench, &self.doubts, Some(u64::MAX), |end| {
            let figures = gauge.look(change, &end.sets())?;
            if figures.is_some_and(|it| improvement(against, it) < usual / 2.0) {
                found.push(Set::new(end.path(), end.value).to_string());
            }
            Ok(())
        })?;
        Ok(found)
    }
}

/// A capacity improves by rising, all other figures by falling.
fn improvement(against: Concern, [before, after]: [f64; 2]) -> f64 {
    if against == Concern::Capacity {
        after - before
    } else {
        before - after
    }
}

fn calm(setup: &Setup<'_>, changes: &[Set]) -> Result<Judgement, StudyError> {
    let variant = setup
        .bench
        .screen(setup.valid(&setup.at(1.0, changes))?, 0..4)?;
    Ok(setup.bench.judge(&variant))
}
