//! Bad minutes a year: frequency × (onset + loss × duration + recovery), for faults that happen independently.

use super::course::Course;
use super::examiner::Effect;
use super::search::{Faults, Search};
use super::subject::Subject;
use crate::catalogue::{Entry, Rate, YEAR, manual_recovery};
use itertools::Itertools;
use model::Sources;
use sorted::SortedSet;
use stats::Summary;

/// Faults that are there for a smaller share of the time hardly ever make two weaknesses overlap.
const FREQUENT: f64 = 0.002;

/// How often some faults are there at the same time.
#[derive(Clone, Copy)]
pub(super) struct Odds {
    pub(super) per_year: f64,
    /// Its share of all time.
    pub(super) share: f64,
    /// Whether none of them passes by itself.
    pub(super) lasts: bool,
}

impl Odds {
    /// If each happens `scale` times as often as its rates say. Two overlap λ₁λ₂(d₁ + d₂) times a year.
    pub(super) fn of(entries: &[&Entry], scale: f64) -> Self {
        let mut all = Self {
            per_year: 0.0,
            share: 1.0,
            lasts: entries.iter().all(|entry| entry.passes.is_none()),
        };
        for entry in entries {
            let per_year = scale * entry.rates.iter().map(Rate::per_year).sum::<f64>();
            let share = match entry.passes {
                Some(time) => per_year * time.as_secs_f64() / YEAR,
                None => scale * entry.rates.iter().map(Rate::share).sum::<f64>(),
            };
            all.per_year = all.per_year * share.min(1.0) + per_year * all.share;
            all.share *= share.min(1.0);
        }
        all
    }

    /// The bad minutes a year of incidents with this course. The loss of one that `lasts` goes on for its whole duration.
    pub(super) fn minutes(self, course: &Course, manual_recovery_s: f64) -> f64 {
        let loss = course.loss + course.aftermath;
        let loss = if self.lasts { loss } else { 0.0 };
        let once = course.bad_s - loss * course.length_s + course.left * manual_recovery_s;
        (self.per_year * once + self.share * YEAR * loss).clamp(0.0, YEAR) / 60.0
    }
}

/// A mean with its 95 % interval.
#[derive(Clone, Copy, Default)]
pub(super) struct Minutes {
    pub(super) mean: f64,
    pub(super) noise: [f64; 2],
}

/// Turns what a search has measured into the bad minutes a year of one subject.
#[derive(Clone)]
pub(super) struct Ledger<'a> {
    search: &'a Search<'a>,
    subject: usize,
    entries: &'a [Entry],
    weaknesses: SortedSet<&'a Faults>,
    /// The entries that are often there, with their shares of the time.
    frequent: Vec<(usize, f64)>,
    manual_recovery_s: f64,
    scale: f64,
}

impl<'a> Ledger<'a> {
    /// One for each subject. The `entries` are those of the search, or the same with other rates. `scale` multiplies all
    /// frequencies.
    pub(super) fn all(
        search: &'a Search<'a>,
        entries: &'a [Entry],
        sources: &Sources,
        scale: f64,
    ) -> Vec<Self> {
        let shares = entries.iter().map(|entry| Odds::of(&[entry], scale).share);
        let frequent = shares.enumerate().filter(|(_, share)| *share >= FREQUENT);
        let first = Self {
            search,
            subject: 0,
            entries,
            weaknesses: SortedSet::from_iter(search.minimal(Effect::Hurts).concat()),
            frequent: frequent.collect(),
            manual_recovery_s: manual_recovery(sources).0,
            scale,
        };
        let of = |subject| Self {
            subject,
            ..first.clone()
        };
        (0..search.examiner.scale.0.len()).map(of).collect()
    }

    pub(super) fn subject(&self) -> &'a Subject {
        &self.search.examiner.scale.0[self.subject]
    }

    /// The bad minutes that its objectives allow.
    pub(super) fn budget(&self) -> Option<f64> {
        self.subject().allowed.map(|share| share * YEAR / 60.0)
    }

    /// The bad minutes with everything up.
    pub(super) fn calm(&self) -> f64 {
        self.subject().calm * YEAR / 60.0
    }

    /// What so many minutes weigh against those of other subjects.
    pub(super) fn weight(&self, minutes: f64) -> f64 {
        minutes / self.budget().map_or(1.0, |budget| budget.max(1e-9))
    }

    pub(super) fn odds(&self, set: &[usize]) -> Odds {
        let entries = set.iter().map(|at| &self.entries[*at]);
        Odds::of(&Vec::from_iter(entries), self.scale)
    }

    pub(super) fn courses(&self, set: &[usize]) -> Vec<Course> {
        let finding = self.search.finding(set);
        finding.map_or(Vec::new(), |finding| finding.courses.of(self.subject))
    }

    /// The bad minutes of a set; for several faults, only what they add to the cost of each.
    pub(super) fn minutes(&self, set: &[usize]) -> Minutes {
        let (odds, unshared) = (self.odds(set), self.unshared(set));
        let lasts = |at: &usize| self.entries[*at].passes.is_none();
        let minutes = |course: &Course| {
            let mut added = *course;
            for at in set.iter().filter(|_| set.len() > 1) {
                let alone = Course::mean(&self.courses(&[*at]));
                let longer = course.length_s - alone.length_s;
                let longer = if lasts(at) { longer } else { 0.0 };
                added.bad_s -= alone.bad_s + alone.loss * longer;
                added.loss -= alone.loss;
                added.aftermath -= alone.aftermath;
                added.left -= alone.left;
            }
            unshared * odds.minutes(&added, self.manual_recovery_s)
        };
        let all: Summary = self.courses(set).iter().map(minutes).collect();
        let mean = all.mean().unwrap_or(0.0);
        let half = all.half_width(0.95).unwrap_or(0.0);
        Minutes {
            mean,
            noise: [(mean - half).max(0.0), mean + half],
        }
    }

    /// The share of a weakness's losses that count for it. While one more fault completes other weaknesses, all of them
    /// share the loss.
    fn unshared(&self, set: &[usize]) -> f64 {
        let mut share = 1.0;
        for (other, odds) in self.frequent.iter().filter(|it| !set.contains(&it.0)) {
            let with_other = |part: Faults| part.into_iter().merge([*other]).collect_vec();
            let mut completed = Vec::from_iter(set.iter().copied().powerset().map(with_other));
            completed.retain(|with| self.weaknesses.contains(with));
            let losses = completed
                .iter()
                .map(|with| Course::mean(&self.courses(with)).loss);
            let (count, loss) = (completed.len() as f64, losses.fold(0.0, f64::max));
            share *= 1.0 - odds * loss * count / (count + 1.0);
        }
        share
    }

    /// The bad minutes of all weaknesses, of all other single faults, and with everything up.
    pub(super) fn total(&self) -> Minutes {
        let weaknesses = self.weaknesses.iter().map(|set| self.minutes(set));
        let all = weaknesses.chain(self.search.tolerated().map(|at| self.minutes(&[at])));
        let calm = Minutes {
            mean: self.calm(),
            noise: [self.calm(); 2],
        };
        all.fold(calm, |sum, one| Minutes {
            mean: (sum.mean + one.mean).min(YEAR / 60.0),
            noise: [0, 1].map(|end| sum.noise[end] + one.noise[end]),
        })
    }
}

/// The bad minutes a year of the subject with this name.
pub(super) fn total_of(ledgers: &[Ledger<'_>], name: &str) -> f64 {
    let ledger = ledgers.iter().find(|it| it.subject().name == name);
    ledger.map_or(0.0, |it| it.total().mean)
}
