//! Chooses among the changes against one concern: each is tried alone, `choose` ranks those that gain, and the best of each
//! kind is confirmed on fresh seeds.

use super::planner::Planner;
use super::proposal::{Kind, Proposal, merged};
use super::setup::Setup;
use super::{Concern, NotRecommended, Rejection};
use crate::assumptions::try_ends;
use crate::cure::Fixer;
use itertools::Itertools;
use model::{Assumption, Set};
use record::Estimate;
use record::error::StudyError;
use sorted::Order;
use trials::conditions::Conditions;
use trials::regression::{Rules, regressions};
use trials::variant::Variant;

/// A change must improve a figure by this share of it.
const MIN_GAIN: f64 = 0.05;
/// With less, a surge is as much of an outage as before, and only ends a little sooner.
const MIN_GAIN_IN_SURGE: f64 = 0.2;
/// A change must also reach this share of what the best change gains.
const OF_BEST: f64 = 0.15;

/// The gain of a change; `None` if the model is not valid with it.
pub(super) type Gauged = Result<Option<Gain>, StudyError>;

/// Measures what a change does to a concern.
pub(super) trait Gauge {
    /// With and without the change, the model has the `given` sets.
    fn gain(&self, change: &Proposal, given: &[Set], on: Seeds) -> Gauged;

    /// The sets of the incident that these changes are to fix; of many, the costliest.
    fn incident(&self) -> &[Set] {
        &[]
    }

    /// The part of its figure that is not what these changes are for.
    fn beyond_reach(&self) -> f64 {
        0.0
    }
}

/// The replications on which a change is measured.
#[derive(Clone, Copy)]
pub(super) enum Seeds {
    /// The seeds of the search.
    Search,
    /// Other seeds, which confirm a change.
    Fresh,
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
    /// A capacity improves by rising, all other figures by falling.
    fn improvement(&self, against: Concern) -> f64 {
        match against {
            Concern::Capacity => self.after - self.before,
            _ => self.before - self.after,
        }
    }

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
    pub(super) change: Proposal,
    pub(super) gain: Gain,
    pub(super) not_if: Vec<String>,
}

impl Chosen {
    /// Whether another change is a part of it, or only takes it to more places for the sake of downtime.
    fn repeats(&self, other: &Proposal, against: Concern) -> bool {
        let own = &self.change;
        let is_part = |part: &Proposal, whole: &Proposal| {
            part.sets.iter().all(|set| whole.sets.contains(set))
        };
        let is_wider = against == Concern::Outages
            && self.against != against
            && own.kind == other.kind
            && is_part(own, other);
        own.is_like(other) || is_part(other, own) || is_wider
    }
}

/// An assumption at whose ends a gain is checked.
pub(super) struct Doubt<'a> {
    pub(super) assumption: &'a Assumption,
    /// If not, it is left out for gains in capacity.
    pub(super) moves_capacity: bool,
}

/// Tries changes, and keeps what it has found.
pub(super) struct Chooser<'a> {
    setup: &'a Setup<'a>,
    /// The runs at the peak, with everything up.
    calm: &'a Variant<'a>,
    doubts: Vec<Doubt<'a>>,
    /// Its highest demand must also be met with the other changes.
    planner: Option<&'a Planner<'a>>,
    pub(super) chosen: Vec<Chosen>,
    pub(super) rejected: Vec<NotRecommended>,
}

impl<'a> Chooser<'a> {
    pub(super) fn new(
        setup: &'a Setup<'a>,
        calm: &'a Variant<'a>,
        doubts: Vec<Doubt<'a>>,
        planner: Option<&'a Planner<'a>>,
    ) -> Self {
        Self {
            setup,
            calm,
            doubts,
            planner,
            chosen: Vec::new(),
            rejected: Vec::new(),
        }
    }

    /// Adds the changes that help, the best first.
    pub(super) fn among(
        &mut self,
        against: Concern,
        changes: Vec<Proposal>,
        gauge: &dyn Gauge,
    ) -> Result<(), StudyError> {
        let mut looked = Vec::new();
        for change in changes {
            let found = gauge.gain(&change, &[], Seeds::Search)?;
            looked.extend(found.map(|it| (change, it.improvement(against), it)));
        }
        let largest = looked.iter().map(|(_, gain, _)| *gain).fold(0.0, f64::max);
        let share = if against == Concern::Overload {
            MIN_GAIN_IN_SURGE
        } else {
            MIN_GAIN
        };
        let least = |seen: &Gain| share * (seen.before - gauge.beyond_reach());
        let gaining = (0..looked.len()).filter(|at| {
            let (_, gain, seen) = &looked[*at];
            *gain > least(seen).max(OF_BEST * largest)
        });
        let mut gaining = Vec::from_iter(gaining);
        // The incident is only one of all outages. Where it does not tell two safeguards apart, the larger gain comes first.
        if against == Concern::Outages {
            gaining.order_by(|a, b| looked[*b].1.total_cmp(&looked[*a].1));
        }
        let incident = self.setup.bench.with(gauge.incident());
        let changes = Vec::from_iter(gaining.iter().map(|at| looked[*at].0.change.clone()));
        let mut ranked = Vec::new();
        for (position, priced) in
            Fixer::best_first((&incident, &Conditions::default()), changes, usize::MAX)?
        {
            looked[gaining[position]].0.change = priced;
            ranked.push(gaining[position]);
        }
        let (start, mut taken) = (self.chosen.len(), Vec::new());
        for at in ranked.iter().copied().chain(0..looked.len()).unique() {
            let (change, gain, seen) = &looked[at];
            let why = if !gaining.contains(&at) {
                Rejection::NoGain
            } else if self.chosen.iter().any(|one| one.repeats(change, against)) {
                taken.push(change.kind);
                Rejection::Duplicate
            } else if !ranked.contains(&at) || self.is_harmful(change)? {
                Rejection::Harmful
            } else if taken.contains(&change.kind)
                || !self.adds(against, change, gauge, least(seen))?
            {
                Rejection::Alternative
            } else if self.undoes_size(change)? {
                Rejection::Harmful
            } else if let Some(confirmed) = gauge.gain(change, &[], Seeds::Fresh)?
                && confirmed.low > 0.0
            {
                taken.push(change.kind);
                self.setup
                    .bench
                    .progress
                    .tell("latest recommendation", change.change.words());
                self.chosen.push(Chosen {
                    against,
                    change: change.clone(),
                    gain: confirmed,
                    not_if: self.not_if(against, change, gauge, *gain)?,
                });
                continue;
            } else {
                Rejection::NotConfirmed
            };
            self.rejected.push(NotRecommended {
                against,
                change: change.change.words(),
                why,
                before: seen.before,
                after: seen.after,
            });
        }
        self.drop_parts(start);
        Ok(())
    }

    /// Adds a size that is already confirmed.
    pub(super) fn accept_size(
        &mut self,
        change: Proposal,
        gauge: &dyn Gauge,
    ) -> Result<(), StudyError> {
        let against = Concern::Capacity;
        if let Some(gain) = gauge.gain(&change, &[], Seeds::Fresh)? {
            let not_if = self.not_if(against, &change, gauge, gain.improvement(against))?;
            self.chosen.push(Chosen {
                against,
                change,
                gain,
                not_if,
            });
        }
        Ok(())
    }

    /// Of the changes from `start` on, rejects those that are a part of another one.
    fn drop_parts(&mut self, start: usize) {
        let all = Vec::from_iter(self.chosen[start..].iter().map(|it| it.change.sets.clone()));
        let is_part = |it: &mut Chosen| {
            let sets = &it.change.sets;
            (all.iter())
                .any(|whole| whole.len() > sets.len() && sets.iter().all(|set| whole.contains(set)))
        };
        let parts = self.chosen.extract_if(start.., is_part);
        self.rejected.extend(parts.map(|it| NotRecommended {
            against: it.against,
            change: it.change.change.words(),
            why: Rejection::Alternative,
            before: it.gain.before,
            after: it.gain.after,
        }));
    }

    /// Whether a change still gains the `least` on top of those that were chosen against the same concern. Safeguards
    /// against outages each have their own faults, and fewer retries remove a cause of overload, so these always count.
    fn adds(
        &self,
        against: Concern,
        change: &Proposal,
        gauge: &dyn Gauge,
        least: f64,
    ) -> Result<bool, StudyError> {
        let chosen = self.chosen.iter().filter(|it| it.against == against);
        let given = merged(self.setup, chosen.map(|it| &it.change));
        if given.is_empty()
            || against == Concern::Outages
            || change.kind == Kind::Retries && against != Concern::Deployments
        {
            return Ok(true);
        }
        let gain = gauge.gain(change, &given, Seeds::Search)?;
        Ok(gain.is_some_and(|it| it.improvement(against) > least))
    }

    fn is_harmful(&self, change: &Proposal) -> Result<bool, StudyError> {
        // A rollback is tried on deployments that are no part of the advice.
        if change.kind != Kind::Rollback && self.setup.added_warning(&change.sets).is_some() {
            return Ok(true);
        }
        let changed = self.setup.calm(&change.sets, self.calm.runs.len() as u32)?;
        let found = regressions(self.calm, &changed, Rules::WITHOUT_FAULTS);
        Ok(found.iter().any(|worse| !worse.is_offset))
    }

    /// A limit that suits today's size may reject the load for which the system is to grow.
    fn undoes_size(&self, change: &Proposal) -> Result<bool, StudyError> {
        let Some(planner) = self.planner.filter(|_| change.kind != Kind::Rollback) else {
            return Ok(false);
        };
        let all = self.chosen.iter().map(|one| &one.change).chain([change]);
        planner.is_undone_by(&merged(self.setup, all))
    }

    /// The assumed values with which a change has less than half of its `usual` gain.
    fn not_if(
        &self,
        against: Concern,
        change: &Proposal,
        gauge: &dyn Gauge,
        usual: f64,
    ) -> Result<Vec<String>, StudyError> {
        let mut found = Vec::new();
        let doubts = self
            .doubts
            .iter()
            .filter(|it| it.moves_capacity || against != Concern::Capacity);
        let doubts = Vec::from_iter(doubts.map(|it| it.assumption));
        try_ends(&self.setup.bench, &doubts, Some(u64::MAX), |end| {
            let gain = gauge.gain(change, &end.sets(), Seeds::Search)?;
            if gain.is_some_and(|it| it.improvement(against) < usual / 2.0) {
                found.push(Set::new(end.path(), end.value).to_string());
            }
            Ok(())
        })?;
        Ok(found)
    }
}
