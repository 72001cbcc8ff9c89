//! The one judge of what a change makes worse than the baseline: for `compare --under-faults`, for fixes, and for `tune`.

use crate::baseline::{STANDARD_ERRORS, TOLERANCE, percent};
use crate::difference::{Difference, paired};
use crate::variant::Variant;
use measure::key::{Figure, Kind, MetricKey};
use measure::metrics::Metric;
use measure::objectives::{Harm, Objective, Verdict, objectives_of};
use measure::observed::per;
use measure::sample::ERROR;
use stats::Paired;
use std::fmt;

/// The tolerances of a share and of a time, without and with a fault. That of a time is a part of its old value.
const SHARE_TOLERANCE: (f64, f64) = (0.001, TOLERANCE);
const TIME_TOLERANCE: (f64, f64) = (0.1, 0.25);
const MIN_TOLERANCE_MS: f64 = 1.0;
/// If this share more of the requests or messages is left at the end, their times only show the length of the run.
const UNFINISHED: f64 = 0.05;
/// A queue may always have so many more messages at the end.
const MIN_BACKLOG: f64 = 10.0;

/// How strict the judge is.
#[derive(Clone, Copy)]
pub struct Rules {
    /// The probability that a metric is called better or worse by chance. A search that checks its advice has too few
    /// runs for that, and would rather suspect a good change than advise a bad one.
    pub error: Option<f64>,
    /// Multiplies the tolerances of shares and times.
    pub tolerance: f64,
    /// Multiplies that of lasting harm.
    pub harm_tolerance: f64,
    /// Without faults, users feel a regression all year.
    pub is_calm: bool,
}

impl Rules {
    pub const AS_WRITTEN: Self = Self {
        error: None,
        tolerance: 1.0,
        harm_tolerance: 1.0,
        is_calm: false,
    };
    /// A fix may spend a little of the error budget on normal days, as any shorter timeout does.
    pub const WITHOUT_FAULTS: Self = Self {
        is_calm: true,
        tolerance: 5.0,
        ..Self::AS_WRITTEN
    };

    fn scaled(self, (calm, with_fault): (f64, f64)) -> f64 {
        self.tolerance * if self.is_calm { calm } else { with_fault }
    }

    pub fn share_tolerance(self) -> f64 {
        self.scaled(SHARE_TOLERANCE)
    }
}

/// The runs before and after a change. Its methods take the key of a metric on each side, as a workload may be renamed.
pub struct Judge<'a> {
    both: [&'a Variant<'a>; 2],
    rules: Rules,
    /// The SLOs after the change.
    slos: Vec<Objective>,
}

/// How a value has moved of which less is better.
#[derive(Clone, Copy)]
pub struct Shift {
    pub before: f64,
    pub after: f64,
    pub pairs: Paired,
    pub tolerance: f64,
    pub difference: Difference,
}

impl Shift {
    pub fn is_worse(&self) -> bool {
        matches!(self.difference, Difference::Worse(_))
    }
}

impl<'a> Judge<'a> {
    pub fn new(both: [&'a Variant<'a>; 2], rules: Rules) -> Self {
        let slos = objectives_of(&both[1].model);
        Self { both, rules, slos }
    }

    /// The pairs of a value that follows from some figures of a component.
    pub fn pairs<const N: usize>(
        &self,
        keys: [MetricKey<'_>; 2],
        figures: [Figure; N],
        value: fn([Option<f64>; N]) -> Option<f64>,
    ) -> Paired {
        let [before, after] = [0, 1].map(|side| {
            let columns = figures.map(|figure| self.both[side].values(keys[side].with(figure)));
            let runs = 0..self.both[side].runs.len();
            Vec::from_iter(runs.map(|run| value(columns.each_ref().map(|column| column[run]))))
        });
        paired(&before, &after)
    }

    /// Without a test, the difference must exceed `noise`.
    fn shift(&self, pairs: Paired, tolerance: f64, noise: f64) -> Option<Shift> {
        let (before, after) = (pairs.first().mean()?, pairs.second().mean()?);
        let difference = match self.rules.error {
            Some(error) => Difference::of(&pairs, tolerance, error),
            None => Difference::beyond(after - before, tolerance, noise),
        };
        Some(Shift {
            before,
            after,
            pairs,
            tolerance,
            difference,
        })
    }

    /// Any metric, with a tolerance that follows from its old value.
    pub fn metric(
        &self,
        keys: [MetricKey<'_>; 2],
        tolerance: impl Fn(f64) -> f64,
    ) -> Option<Shift> {
        let pairs = self.pairs(keys, [keys[1].figure], |[value]| value);
        self.shift(pairs, tolerance(pairs.first().mean()?), noise(&pairs, 0.0))
    }

    pub fn target(&self, key: MetricKey<'_>) -> Option<f64> {
        Some(self.slos.iter().find(|slo| slo.key() == key)?.target)
    }

    /// The requests of a workload that fail.
    pub fn failures(&self, keys: [MetricKey<'_>; 2]) -> Option<Shift> {
        let pairs = self.pairs(
            keys,
            [Figure::Availability, Figure::Issued, Figure::Hanging],
            failed,
        );
        self.share(
            keys[1],
            pairs,
            self.target(keys[1].with(Figure::Availability)),
        )
    }

    /// The requests of a workload that fail or get a degraded response.
    pub fn incomplete(&self, keys: [MetricKey<'_>; 2]) -> Option<Shift> {
        let figures = [
            Figure::Availability,
            Figure::Issued,
            Figure::Hanging,
            Figure::Degraded,
        ];
        let pairs = self.pairs(keys, figures, |[others @ .., degraded]| {
            Some(failed(others)? + degraded.iter().sum::<f64>())
        });
        self.share(keys[1], pairs, None)
    }

    /// Even with a fault, an availability that meets its `target` may not fall below it.
    fn share(&self, workload: MetricKey<'_>, pairs: Paired, target: Option<f64>) -> Option<Shift> {
        let (before, after) = (pairs.first().mean()?, pairs.second().mean()?);
        let room = Some(1.0 - before - target.unwrap_or(0.0)).filter(|room| *room >= 0.0);
        let tolerance = self.rules.share_tolerance().min(room.unwrap_or(1.0));
        let requests = self.both[1].mean(workload.with(Figure::Issued))?.max(1.0);
        let noise = noise(&pairs, after * (1.0 - after) / requests);
        self.shift(
            pairs,
            tolerance.max(self.rules.tolerance * SHARE_TOLERANCE.0),
            noise,
        )
    }

    /// With a fault, a percentile that meets its SLO may rise up to it.
    pub fn time(&self, keys: [MetricKey<'_>; 2]) -> Option<Shift> {
        self.metric(keys, |old| {
            let tolerance = match self
                .target(keys[1])
                .filter(|target| !self.rules.is_calm && old <= *target)
            {
                Some(target) => (target - old).max(self.rules.tolerance * TIME_TOLERANCE.0 * old),
                None => self.rules.scaled(TIME_TOLERANCE) * old,
            };
            tolerance.max(MIN_TOLERANCE_MS)
        })
    }

    /// A component that a model does not have, or does not use, does no harm.
    pub fn harm(&self, keys: [MetricKey<'_>; 2]) -> Option<Shift> {
        self.lasting(
            self.pairs(keys, [keys[1].figure], |[share]| share.or(Some(0.0))),
            keys[1].harm()?,
        )
    }

    /// Harm does not heal, so even a fault may add hardly any, and a search takes any that it sees seriously.
    pub fn lasting(&self, pairs: Paired, harm: Harm) -> Option<Shift> {
        let least = if harm == Harm::Growth {
            SHARE_TOLERANCE.1
        } else {
            SHARE_TOLERANCE.0
        };
        let tolerance = least.max(TIME_TOLERANCE.0 * pairs.first().mean()?);
        let shift = self.shift(pairs, self.rules.harm_tolerance * tolerance, 0.0);
        shift.filter(|shift| shift.before + shift.after > 0.0)
    }

    /// The messages that were refused, or are still in a queue at the end.
    fn unhandled(&self, queue: MetricKey<'_>) -> Option<Shift> {
        let [published, refused, left] = [Figure::Published, Figure::Refused, Figure::FinalDepth]
            .map(|figure| self.pairs([queue; 2], [figure], |[count]| count));
        let (due, accepted) = (
            published.first().mean()?.max(1.0),
            published.second().mean()?,
        );
        let refused = (due - accepted).clamp(0.0, refused.second().mean()?);
        let (before, after, all) = (
            left.first().mean()?,
            left.second().mean()? + refused,
            due.max(accepted),
        );
        // Messages that a change lets through for the first time are no loss.
        let tolerance = all - due + (UNFINISHED * all).max(MIN_BACKLOG);
        self.shift(
            Paired::from_iter([(before / all, after / all)]),
            tolerance / all,
            0.0,
        )
    }
}

/// Users who have asked, or hang, and got no response have no availability.
fn failed([available, issued, hanging]: [Option<f64>; 3]) -> Option<f64> {
    let has_asked = issued > Some(0.0) || hanging > Some(0.0);
    available
        .map(|share| 1.0 - share)
        .or(has_asked.then_some(1.0))
}

/// By how much the mean of a few pairs may be off. Each has at least this variance, which a single one cannot show.
fn noise(pairs: &Paired, least: f64) -> f64 {
    let variance = pairs
        .difference()
        .variance()
        .map_or(least, |own| own.max(least));
    STANDARD_ERRORS * (variance / pairs.difference().count() as f64).sqrt()
}

/// A share that is worse with a change than without it.
#[derive(Clone, Debug)]
pub struct Regression {
    pub kind: Worse,
    /// A workload or a queue; the metric of an SLO.
    pub subject: String,
    pub before: f64,
    pub after: f64,
    /// Whether the workload loses nothing on the whole, if a degraded response is half as bad as a failure.
    pub is_offset: bool,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Worse {
    Failures,
    DegradedResponses,
    LostMessages,
    WrongOrders,
    UnfinishedRequests,
    UnhandledMessages,
    /// Without faults, an SLO that was met is missed. It counts as a share that rises from 0 to 1.
    MissedSlo,
}

/// The work that a change loses, degrades or leaves undone.
pub fn regressions(today: &Variant<'_>, changed: &Variant<'_>, rules: Rules) -> Vec<Regression> {
    let judge = Judge::new([today, changed], rules);
    let mut all = if rules.is_calm {
        broken_slos(today, changed)
    } else {
        Vec::new()
    };
    let mut add = |kind, key: MetricKey<'_>, shift: Option<Shift>, is_offset| {
        if let Some(Shift { before, after, .. }) = shift.filter(Shift::is_worse) {
            all.push(Regression {
                kind,
                subject: key.component.to_owned(),
                before,
                after,
                is_offset,
            });
        }
    };
    for (id, workload) in today.model.workloads.iter().enumerate() {
        let key = Figure::Issued.of(workload);
        let left = judge.pairs(
            [key; 2],
            [Figure::Followed, Figure::Issued],
            |[left, all]| per(left?, all?),
        );
        let left = judge
            .shift(left, UNFINISHED, 0.0)
            .filter(|_| !today.model.has_sessions(id));
        add(Worse::UnfinishedRequests, key, left, false);
        let degraded = judge.share(
            key,
            judge.pairs([key; 2], [Figure::Degraded], |[share]| share),
            None,
        );
        let failures = judge.failures([key; 2]);
        let rise = |shift: Option<Shift>| shift.map_or(0.0, |shift| shift.after - shift.before);
        let is_offset = rise(failures) + rise(degraded) / 2.0 <= rules.share_tolerance();
        add(Worse::Failures, key, failures, is_offset);
        add(Worse::DegradedResponses, key, degraded, is_offset);
    }
    for key in changed.metrics().iter().map(Metric::key) {
        match (key.kind, key.figure) {
            (Kind::Queue, Figure::FinalDepth) => {
                add(Worse::UnhandledMessages, key, judge.unhandled(key), false)
            }
            (Kind::Queue, Figure::Lost) => {
                add(Worse::LostMessages, key, judge.harm([key; 2]), false)
            }
            (Kind::Orders, Figure::Wrong) => {
                add(Worse::WrongOrders, key, judge.harm([key; 2]), false)
            }
            _ => {}
        }
    }
    all
}

/// The SLOs that are met today, and clearly are not with a change.
pub fn broken_slos(today: &Variant<'_>, changed: &Variant<'_>) -> Vec<Regression> {
    let [old, new] = [today, changed].map(|variant| variant.judge(&[], ERROR));
    let broken = old.beside(&new).filter(|(old, new)| {
        let is_clear = old.one.verdict == Verdict::Met && !old.is_implied
            || new.one.verdict == Verdict::Missed;
        old.margin >= 0.0 && new.margin < 0.0 && is_clear
    });
    Vec::from_iter(broken.map(|(_, new)| Regression {
        kind: Worse::MissedSlo,
        subject: new.one.objective.metric(),
        before: 0.0,
        after: 1.0,
        is_offset: false,
    }))
}

impl fmt::Display for Regression {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let subject = &self.subject;
        let what = match self.kind {
            Worse::Failures => format!("requests of `{subject}` fail"),
            Worse::DegradedResponses => format!("responses to `{subject}` are degraded"),
            Worse::LostMessages => format!("messages of `{subject}` are lost"),
            Worse::UnfinishedRequests => {
                format!("requests of `{subject}` are unfinished at the end")
            }
            Worse::UnhandledMessages => format!("messages for `{subject}` are not handled"),
            Worse::WrongOrders => "orders go wrong".to_owned(),
            Worse::MissedSlo => return write!(f, "`{subject}` is missed"),
        };
        let [before, after] = [self.before, self.after].map(percent);
        write!(f, "{after} % of the {what} instead of {before} %")
    }
}
