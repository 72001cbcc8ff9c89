//! Finds out what one set of faults does: whether it hurts, and what it costs.
//!
//! A set is a weakness if it breaks an SLO after callers and autoscalers have had time to react, if the system does not
//! recover after it, or if it does lasting harm. A single fault that only costs requests until it is noticed is
//! tolerated.

use super::course::{Courses, Scale};
use super::minutes::Odds;
use super::staged::{Staged, Tested};
use crate::catalogue::{Entry, Kind, YEAR};
use itertools::Itertools;
use measure::objectives::Verdict;
use measure::topology::steps;
use model::{Model, Step};
use record::error::StudyError;
use std::iter::zip;
use std::sync::{Mutex, PoisonError};
use trials::effort::FAR_MISSED;

/// A set is confirmed if it leaves less than this of an objective, and this much less than is left without faults.
const SUSPECT: (f64, f64) = (0.25, 0.1);
/// A fault that takes less than this of each objective is not felt.
const UNFELT: f64 = 0.05;
/// The cost of a set that takes less than this share of each budget is measured once.
const CHEAP: f64 = 0.002;
/// The cost of a set that misses by far is measured twice, not three times, if it is plain or a run has more events.
const LONG_RUN: u64 = 200_000;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Effect {
    None,
    Unclear,
    Hurts,
}

/// What a set and its mirror images do.
#[derive(Clone, Debug)]
pub(super) struct Finding {
    pub(super) effect: Effect,
    /// `None` if these faults cannot happen together.
    pub(super) judged: Option<Tested>,
    /// The margins of its first test.
    screened: Vec<f64>,
    /// The courses of single faults, and of sets that hurt.
    pub(super) courses: Courses,
}

impl Finding {
    fn of(screened: Option<Tested>) -> Self {
        let each = screened.iter().flat_map(|it| &it.judgement.each);
        Self {
            effect: Effect::None,
            screened: each.map(|it| it.margin).collect(),
            judged: screened,
            courses: Courses::default(),
        }
    }

    /// Whether its first test had exactly these figures.
    pub(super) fn was_screened_as(&self, other: &Tested) -> bool {
        let margins = other.judgement.each.iter().map(|it| &it.margin);
        margins.eq(&self.screened)
    }
}

/// Examines sets of faults.
pub(super) struct Examiner<'a> {
    pub(super) staged: Staged<'a>,
    pub(super) entries: Vec<Entry>,
    pub(super) scale: Scale,
    /// The search's replication without faults.
    pub(super) calm: Tested,
    /// By service: whether others can feel its faults only through its requests.
    only_serves: Vec<bool>,
    /// The most requests per second of any service.
    busiest: f64,
    /// The names of the weaknesses so far, for the progress alone.
    found: Mutex<Vec<String>>,
}

impl<'a> Examiner<'a> {
    pub(super) fn new(
        model: &Model,
        staged: Staged<'a>,
        entries: Vec<Entry>,
        (scale, calm): (Scale, Tested),
    ) -> Self {
        let has_transactions = model
            .services
            .iter()
            .flat_map(steps)
            .any(|it| matches!(it, Step::Transaction(_)));
        let has_data = has_transactions || !model.stores.is_empty() || !model.variables.is_empty();
        let own = model
            .services
            .iter()
            .map(|it| it.lifecycle.startup_steps.is_none() && !it.has_leader() && !has_data);
        let mut only_serves = Vec::from_iter(own);
        for service in model::infrastructure_services(model) {
            only_serves[service] = false;
        }
        let busiest = staged
            .usual
            .rates
            .iter()
            .copied()
            .fold(f64::MIN_POSITIVE, f64::max);
        Self {
            staged,
            entries,
            scale,
            calm,
            only_serves,
            busiest,
            found: Mutex::default(),
        }
    }

    pub(super) fn entries(&self, set: &[usize]) -> Vec<&Entry> {
        set.iter().map(|at| &self.entries[*at]).collect()
    }

    /// Tells the progress of a weakness. The likeliest are tried first, and so come first.
    fn tell(&self, entries: &[&Entry]) {
        let mut found = self.found.lock().unwrap_or_else(PoisonError::into_inner);
        found.push(super::name(entries.iter().copied()));
        let text = format!("{} ({})", found.len(), found.iter().take(4).join(", "));
        self.staged.bench.progress.tell("weaknesses", text);
    }

    /// The share of the requests of the busiest service that a fault can meet: 1 unless it hits only one service.
    pub(super) fn reach(&self, at: usize) -> f64 {
        let rates = &self.staged.usual.rates;
        let entry = &self.entries[at];
        let own = entry
            .service
            .filter(|it| self.only_serves[*it] && entry.kind != Kind::Own);
        own.map_or(1.0, |it| rates[it] / self.busiest)
    }

    /// `parts`: what is known of the sets with one fault less.
    pub(super) fn examine(&self, set: &[usize], parts: &[&Finding]) -> Result<Finding, StudyError> {
        if let [at] = set
            && self.reach(*at) == 0.0
        {
            return Ok(Finding::of(Some(self.calm.clone())));
        }
        // A set gets a glance only if a glance was enough for each of its parts.
        let mut tested = parts.iter().flat_map(|it| &it.judged);
        let may_be_clear = tested.all(|it| it.is_glance);
        let screened = (self.staged).screen_quickly(&self.entries(set), may_be_clear)?;
        let is_suspect = (screened.as_ref()).is_some_and(|it| self.is_suspect(it, parts));
        self.complete(set, Finding::of(screened), is_suspect)
    }

    /// Whether the screen of a set leaves so little of an objective that it must be confirmed. Not if a part had hardly
    /// more on the same seed, and was then confirmed with twice the difference to spare.
    fn is_suspect(&self, screened: &Tested, parts: &[&Finding]) -> bool {
        let each = zip(&screened.judgement.each, &self.calm.judgement.each);
        each.enumerate().any(|(at, (own, calm))| {
            let is_cleared = |part: &&Finding| {
                let confirmed = part.judged.as_ref().filter(|it| it.is_confirmed);
                let both = part.screened.get(at).zip(confirmed);
                both.is_some_and(|(screened, confirmed)| {
                    let left = confirmed.judgement.each.get(at).map_or(0.0, |it| it.margin);
                    2.0 * (screened - own.margin).abs() < left
                })
            };
            own.margin < SUSPECT.0.min(calm.margin - SUSPECT.1) && !parts.iter().any(is_cleared)
        })
    }

    /// Adds to what is known of a set: a test on fresh seeds if it is to be `confirmed`, and its cost.
    pub(super) fn complete(
        &self,
        set: &[usize],
        mut found: Finding,
        confirmed: bool,
    ) -> Result<Finding, StudyError> {
        let (staged, entries) = (&self.staged, self.entries(set));
        let Some(screened) = found.judged.clone() else {
            return Ok(found);
        };
        let is_far = screened.margin() <= FAR_MISSED;
        if screened.margin() <= staged.depth.obvious_miss
            && screened.judgement.verdict == Verdict::Missed
        {
            found.judged = Some(Tested {
                is_confirmed: true,
                ..screened.clone()
            });
        } else if confirmed && !screened.is_confirmed {
            found.judged = staged.confirm(&entries, if is_far { 1 } else { 2 })?;
        }
        let judged = found.judged.as_ref().filter(|it| it.is_confirmed);
        found.effect = judged.map_or(Effect::None, effect_of);
        let may_cost = set.len() == 1 && !self.is_unfelt(entries[0], &screened);
        if found.courses.0.is_empty() && (may_cost || found.effect == Effect::Hurts) {
            found.courses = self.courses(&entries, &screened, found.effect)?;
        }
        if found.courses.is_stuck() {
            found.effect = Effect::Hurts;
        }
        if found.effect == Effect::Hurts {
            self.tell(&entries);
        }
        Ok(found)
    }

    /// Slowness and load cost no more at their onset than later, unless something piles up.
    fn is_unfelt(&self, entry: &Entry, screened: &Tested) -> bool {
        let mut each = zip(&screened.judgement.each, &self.calm.judgement.each);
        matches!(entry.kind, Kind::Slow | Kind::Surge)
            && (screened.is_glance || !self.staged.depth.has_details)
            && each.all(|(own, calm)| own.margin >= calm.margin - UNFELT)
    }

    /// Whether a set takes too little of each budget to be worth a further replication.
    fn is_cheap(&self, entries: &[&Entry], courses: &Courses) -> bool {
        let mut each = courses
            .0
            .iter()
            .flat_map(|all| all.iter().zip(&self.scale.0));
        each.all(|(course, subject)| {
            let budget = subject.allowed.unwrap_or(0.0) * YEAR / 60.0;
            Odds::of(entries, 1.0).minutes(course, 0.0) <= CHEAP * budget
        })
    }

    /// By one to three replications.
    fn courses(
        &self,
        entries: &[&Entry],
        screened: &Tested,
        effect: Effect,
    ) -> Result<Courses, StudyError> {
        let (staged, is_far) = (&self.staged, screened.margin() <= FAR_MISSED);
        let watch = |replications, may_be_plain: bool| {
            if may_be_plain && (is_far || screened.is_glance) {
                self.scale.watch_quickly(staged, entries, replications)
            } else {
                self.scale.watch(staged, entries, None, replications)
            }
        };
        let mut courses = watch(0..1, true)?;
        // If it does not recover in further ones, a set that seemed harmless is a weakness.
        let is_settled = (effect == Effect::Hurts || courses.are_plain()) && !courses.is_stuck();
        let is_done = !staged.depth.repeats_downtime && !courses.is_stuck()
            || is_settled && self.is_cheap(entries, &courses);
        if courses.may_vary() && !is_done {
            let is_enough = is_far && (courses.are_plain() || staged.usual.events > LONG_RUN);
            let further = watch(1..if is_enough { 2 } else { 3 }, courses.are_plain())?;
            courses.0.extend(further.0);
        }
        Ok(courses)
    }
}

pub(super) fn effect_of(confirmed: &Tested) -> Effect {
    match confirmed.judgement.verdict {
        Verdict::Missed => Effect::Hurts,
        _ if confirmed.margin() < 0.0 => Effect::Unclear,
        _ => Effect::None,
    }
}
