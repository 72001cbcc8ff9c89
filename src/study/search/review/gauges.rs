//! How the gain of a change is measured: in capacity, in bad minutes, or in lost requests.

use super::Headroom;
use super::chooser::{Gain, Gauge, Gauged, Seeds};
use super::proposal::{Proposal, Troubled};
use super::risks::{Class, Classes, costliest};
use super::setup::Setup;
use crate::capacity::{Bounded, estimate};
use crate::catalogue::{Entry, catalogue};
use crate::weakest::{Costs, Weakest};
use measure::objectives::Judgement;
use model::Set;
use record::Verdict;
use record::error::StudyError;
use sorted::SortedMap;
use stats::Paired;
use std::cell::RefCell;
use trials::effort::Effort;
use trials::stress::lost_work;

use std::rc::Rc;

/// The first replication of a search, and the first that confirms. All others of a review begin at 0.
const FIRST_RUN_OF_SEARCH: u32 = 1000;
const FIRST_RUN_OF_CONFIRMATION: u32 = 2000;
/// The most pairs of replications that confirm a gain in downtime, which hardly varies, and one in lost work.
const MAX_PAIRS: (u32, u32) = (3, 12);
/// A change costs capacity if the SLOs are certainly missed with it at this share of today's capacity.
const KEPT_CAPACITY: f64 = 0.9;
/// A change usually multiplies the capacity by about this.
const USUAL_GAIN: f64 = 1.25;
/// All changes together are tried on the classes of faults that cause this share of today's downtime, at most so many.
const TOGETHER: (f64, usize) = (0.95, 48);

impl Seeds {
    /// The gain by pairs of replications. A search looks at one; a confirmation goes on while a gain is likely but not certain.
    fn gain(
        self,
        most: u32,
        pair: impl Fn(u32) -> Result<Option<(f64, f64)>, StudyError>,
    ) -> Gauged {
        let (mut pairs, mut gain) = (Vec::new(), None);
        for number in match self {
            Self::Search => FIRST_RUN_OF_SEARCH..FIRST_RUN_OF_SEARCH + 1,
            Self::Fresh => FIRST_RUN_OF_CONFIRMATION..FIRST_RUN_OF_CONFIRMATION + most,
        } {
            let Some(pair) = pair(number)? else {
                return Ok(None);
            };
            pairs.push(pair);
            gain = paired(&pairs);
            if gain
                .as_ref()
                .is_none_or(|gain| gain.low > 0.0 || pairs.len() > 1 && gain.after >= gain.before)
            {
                break;
            }
        }
        Ok(gain)
    }
}

/// What was measured: by the changes and the first replication.
type Kept<T> = RefCell<SortedMap<(Vec<String>, u32), T>>;

fn key(changes: &[Set], first: u32) -> (Vec<String>, u32) {
    (changes.iter().map(Set::to_string).collect(), first)
}

fn kept<T: Clone>(
    all: &Kept<T>,
    key: (Vec<String>, u32),
    measure: impl FnOnce() -> Result<T, StudyError>,
) -> Result<T, StudyError> {
    if let Some(known) = all.borrow().get(&key) {
        return Ok(known.clone());
    }
    let new = measure()?;
    all.borrow_mut().insert(key, new.clone());
    Ok(new)
}

/// The capacity. It is measured once for each change: a gain counts if the loads around the two capacities do not overlap.
pub(super) struct OfCapacity<'a> {
    setup: &'a Setup<'a>,
    peak: f64,
    /// The load at which an estimate begins.
    expected: f64,
    /// Whether no limit was found today, so that none is sought with changes.
    is_open: bool,
    kept: Kept<Option<Bounded>>,
}

impl<'a> OfCapacity<'a> {
    pub(super) fn new(setup: &'a Setup<'a>, today: &Headroom) -> Self {
        let (case, value) = (&today.capacity.cases[0], today.limit().unwrap_or(0.0));
        let [low, high] = [case.low, case.high].map(|end| end.unwrap_or(value));
        let kept = SortedMap::from([(key(&[], 0), Some(Bounded { value, low, high }))]).into();
        let peak = today.capacity.own_load;
        Self {
            setup,
            peak,
            is_open: today.is_open(),
            expected: USUAL_GAIN * today.factor() * peak,
            kept,
        }
    }

    /// The SLOs at a load with these changes, on average.
    pub(super) fn judge(&self, load: f64, changes: &[Set]) -> Result<Judgement, StudyError> {
        let outcome = self.setup.near_capacity(load / self.peak, changes, None)?;
        Ok(outcome.judgement)
    }

    /// The capacity with these changes, if it is lower than `today`'s beyond chance.
    pub(super) fn if_lower(&self, today: f64, changes: &[Set]) -> Result<Option<f64>, StudyError> {
        let load = KEPT_CAPACITY * today;
        let test = |changes: &[Set], effort| {
            let model = self.setup.scaled_out(load / self.peak, changes)?;
            self.setup.bench.test_as_is(model, effort)
        };
        if self.judge(load, changes)?.holds() {
            return Ok(None);
        }
        let effort = Effort::CONFIRM_FIX.numbered_from(FIRST_RUN_OF_CONFIRMATION);
        if test(changes, effort)?.judgement.verdict != Verdict::Missed
            || !test(&[], effort)?.judgement.holds()
        {
            return Ok(None);
        }
        Ok(self
            .near(load, changes)?
            .map(|found| found.value)
            .filter(|capacity| *capacity < load))
    }

    /// The [`estimate`] with these changes; `None` if they are not valid.
    pub(super) fn with(&self, changes: &[Set]) -> Result<Option<Bounded>, StudyError> {
        self.near(self.expected, changes)
    }

    /// The same for changes that are `expected` to carry a load.
    pub(super) fn near(
        &self,
        expected: f64,

        changes: &[Set],
    ) -> Result<Option<Bounded>, StudyError> {
        let changes = if self.is_open { &[] } else { changes };
        kept(&self.kept, key(changes, 0), || {
            let estimate = |_| estimate(expected, |load| self.judge(load, changes));
            self.setup.model(changes).map(estimate).transpose()
        })
    }
}

impl Gauge for OfCapacity<'_> {
    fn gain(&self, change: &Proposal, given: &[Set], _: Seeds) -> Gauged {
        let both = self.with(given)?.zip(self.with(&change.after(given))?);
        Ok(both.map(|(before, after)| Gain {
            before: before.value,
            after: after.value,
            low: after.low - before.high,
            high: after.high - before.low,
        }))
    }
}

/// A model with some changes, and its catalogue.
type Changed<'a> = Rc<(Costs<'a>, Vec<Entry>)>;

/// The bad minutes a year. The faults on which a change is not tried keep those that they have today.
pub(super) struct OfOutages<'a> {
    setup: &'a Setup<'a>,
    pub(super) classes: Classes,
    /// The workload or queue whose minutes are counted.
    workload: String,
    today: f64,
    /// The part of those with everything up.
    calm: f64,
    incident: Vec<Set>,
    kept: Kept<SortedMap<Class, f64>>,
    models: Kept<Option<Changed<'a>>>,
}

impl<'a> OfOutages<'a> {
    pub(super) fn new(setup: &'a Setup<'a>, today: &Weakest) -> Self {
        let entries = catalogue(setup.own, &|_, _| true);
        let costliest = today
            .weaknesses
            .iter()
            .find_map(|weakness| entries.iter().find(|entry| entry.label() == weakness.name));
        let faults = costliest.map(|entry| {
            setup
                .stage_of(setup.own, &[])
                .fitted(&[entry])
                .lasting(&[entry])
                .sets()
        });
        Self {
            incident: [setup.steady.clone(), faults.unwrap_or_default()].concat(),
            setup,
            classes: Classes::of(setup, today),
            workload: today.workload.clone(),
            today: today.bad_minutes_per_year,
            calm: (today.budgets.first()).map_or(0.0, |it| it.calm_minutes_per_year),
            kept: Kept::default(),
            models: Kept::default(),
        }
    }

    /// The total with all these changes.
    pub(super) fn total(&self, changes: &[Set]) -> Result<Option<f64>, StudyError> {
        let (classes, today): (Vec<Class>, Vec<f64>) =
            costliest(self.classes.0.iter(), TOGETHER).cloned().unzip();
        let others = (self.today - today.iter().sum::<f64>()).max(0.0);
        Ok(self
            .minutes(changes, &classes, FIRST_RUN_OF_SEARCH)?
            .map(|minutes| others + minutes))
    }

    /// The bad minutes of some classes together, in one replication.
    fn minutes(
        &self,
        changes: &[Set],
        classes: &[Class],
        number: u32,
    ) -> Result<Option<f64>, StudyError> {
        let model = kept(&self.models, key(changes, 0), || {
            let bench = self.setup.bench.with(changes);
            let prepare = |loaded| {
                let entries = catalogue(&loaded, &|_, _| true);
                let stage = self.setup.stage_of(&loaded, changes);
                Ok(Rc::new((
                    Costs::new(bench.clone(), loaded, stage)?,
                    entries,
                )))
            };
            bench.loaded(&[]).map(prepare).transpose()
        })?;
        let Some((costs, entries)) = model.as_deref() else {
            return Ok(None);
        };
        let mut all = self.kept.borrow_mut();
        let known = all.entry(key(changes, number)).or_default();
        let is_new =
            |it: &&Entry| classes.contains(&Class::of(it)) && !known.contains_key(&Class::of(it));
        let entries = Vec::from_iter(entries.iter().filter(is_new).cloned());
        if !entries.is_empty() {
            let each = costs.of(&self.workload, &entries, number..number + 1)?;
            for (entry, minutes) in entries.iter().zip(each) {
                *known.entry(Class::of(entry)).or_default() += minutes.iter().sum::<f64>();
            }
        }
        Ok(Some(
            classes.iter().filter_map(|class| known.get(class)).sum(),
        ))
    }
}

impl Gauge for OfOutages<'_> {
    fn incident(&self) -> &[Set] {
        &self.incident
    }

    fn beyond_reach(&self) -> f64 {
        self.calm
    }

    fn gain(&self, change: &Proposal, given: &[Set], on: Seeds) -> Gauged {
        let classes = self.classes.for_change(change);
        let minutes = |changes: &[Set], number| self.minutes(changes, &classes, number);
        let gain = on.gain(MAX_PAIRS.0, |number| {
            Ok(minutes(given, number)?.zip(minutes(&change.after(given), number)?))
        })?;
        // The ranking has measured these faults on other seeds, so the gain counts as a share of its minutes.
        let ranked: f64 = self
            .classes
            .0
            .iter()
            .filter(|(class, _)| classes.contains(class))
            .map(|(_, minutes)| minutes)
            .sum();
        Ok(gain.map(|gain| {
            let scale = if gain.before > 0.0 {
                ranked / gain.before
            } else {
                1.0
            };
            Gain {
                before: self.today,
                after: self.today - scale * (gain.before - gain.after),
                low: scale * gain.low,
                high: scale * gain.high,
            }
        }))
    }
}

/// The share of the work that is lost in an incident.
pub(super) struct OfLostWork<'a> {
    setup: &'a Setup<'a>,
    /// The sets with which the model has the incident.
    incident: Vec<Set>,
    model: &'a Troubled<'a>,
    kept: Kept<Option<f64>>,
}

impl<'a> OfLostWork<'a> {
    pub(super) fn new(setup: &'a Setup<'a>, incident: Vec<Set>, model: &'a Troubled<'a>) -> Self {
        Self {
            setup,
            incident,
            model,
            kept: Kept::default(),
        }
    }
}

impl Gauge for OfLostWork<'_> {
    fn incident(&self) -> &[Set] {
        &self.incident
    }

    fn gain(&self, change: &Proposal, given: &[Set], on: Seeds) -> Gauged {
        let lost = |changes: &[Set], number| {
            kept(&self.kept, key(changes, number), || {
                let runs = (self.model)(changes)
                    .map(|model| self.setup.runs(model, Effort::ONCE.numbered_from(number)));
                Ok(runs.transpose()?.and_then(|runs| lost_work(&runs)[0]))
            })
        };
        on.gain(MAX_PAIRS.1, |number| {
            Ok(lost(given, number)?.zip(lost(&change.after(given), number)?))
        })
    }
}

/// How much a loss falls, from replications with the same requests. A single one has no bounds.
fn paired(pairs: &[(f64, f64)]) -> Option<Gain> {
    let pairs = Paired::from_iter(pairs.iter().copied());
    let (before, after) = pairs.first().mean().zip(pairs.second().mean())?;
    let half = pairs.difference().half_width(0.95).unwrap_or(f64::INFINITY);
    Some(Gain {
        before,
        after,
        low: before - after - half,
        high: before - after + half,
    })
}
