//! What the judge says of one setting of a search, and what searches read from that.

use super::compliance::ObjectiveVerdict;
use record::{Doubt, Harm, Verdict};
use sorted::Order;

/// The margin of an objective of which nothing was measured because no request was answered.
pub const WORST: f64 = -1e6;

/// All objectives of a setting, with the implied ones.
#[derive(Clone, PartialEq, Debug)]
pub struct Judgement {
    pub verdict: Verdict,
    /// In the order of the objectives.
    pub each: Vec<Judged>,
    /// A setting that drives a replication into a limit of the simulator meets nothing.
    is_finished: bool,
}

/// One objective.
#[derive(Clone, PartialEq, Debug)]
pub struct Judged {
    pub one: ObjectiveVerdict,
    /// The share of what it allows that is left; below 0 if the estimate misses it.
    pub margin: f64,
    pub is_implied: bool,
}

impl Judged {
    pub fn is_shown(&self) -> bool {
        !self.is_implied || self.one.verdict != Verdict::Met
    }

    /// Makes its verdict unclear for this reason.
    pub fn doubt(&mut self, why: String) {
        (self.one.verdict, self.one.doubt) = (Verdict::Unclear, Some(Doubt::unsettled(why)));
    }

    /// Whether it is a limit that the search has set itself.
    pub fn is_limit(&self) -> bool {
        self.is_implied && self.one.objective.harm().is_none()
    }

    /// Whether it has had no traffic to be judged by.
    pub fn is_idle(&self) -> bool {
        self.one.value.mean.is_none() && self.one.verdict == Verdict::Unclear
    }
}

impl Judgement {
    /// The judgement of a setting that has not been run.
    pub const NONE: Self = Self {
        verdict: Verdict::Unclear,
        each: Vec::new(),
        is_finished: true,
    };

    pub fn of(each: Vec<Judged>, is_finished: bool) -> Self {
        let cut = (!is_finished).then_some(Verdict::Missed);
        let verdicts = each.iter().map(|it| it.one.verdict).chain(cut);
        Self {
            verdict: Verdict::weakest(verdicts).unwrap_or(Verdict::Met),
            each,
            is_finished,
        }
    }

    /// The judgement of only some objectives.
    pub fn only(&self, counts: impl Fn(&Judged) -> bool) -> Self {
        let each = self.each.iter().filter(|it| counts(it)).cloned();
        Self::of(each.collect(), self.is_finished)
    }

    /// Each objective of a `changed` setting, after the same of this one.
    pub fn beside<'a>(
        &'a self,
        changed: &'a Self,
    ) -> impl Iterator<Item = (&'a Judged, &'a Judged)> {
        changed.each.iter().filter_map(|after| {
            let is_same = |it: &&Judged| {
                let (own, other) = (&it.one.objective, &after.one.objective);
                (&own.workload, &own.objective) == (&other.workload, &other.objective)
            };
            Some((self.each.iter().find(is_same)?, after))
        })
    }

    fn margins(&self) -> impl Iterator<Item = f64> {
        let cut = (!self.is_finished).then_some(WORST);
        self.each.iter().map(|it| it.margin).chain(cut)
    }

    /// The smallest margin.
    pub fn margin(&self) -> f64 {
        self.margins().fold(1.0, f64::min)
    }

    /// By the means where the verdict is unclear.
    pub fn holds(&self) -> bool {
        self.verdict != Verdict::Missed && self.margin() >= 0.0
    }

    pub fn is_met(&self) -> bool {
        self.verdict == Verdict::Met
    }

    /// Whether each objective is met, or has at least this margin.
    pub fn is_met_or_has(&self, margin: f64) -> bool {
        self.is_finished
            && self
                .each
                .iter()
                .all(|it| it.one.verdict == Verdict::Met || it.margin >= margin)
    }

    /// How far all objectives together are from being met, in logarithms of their margins. It guides searches, and does not rank.
    pub fn gap(&self) -> f64 {
        let each = self.margins().map(|it| libm::log1p(-it.min(0.0)));
        each.sum::<f64>().abs()
    }

    /// How far the objectives are from being met; 0 only if they hold.
    pub fn harm(&self) -> f64 {
        if self.holds() {
            0.0
        } else {
            self.gap().max(1e-3)
        }
    }

    /// The objectives that readers see, the worst first. Missed SLOs come before the limits of a search, and
    /// these before a backlog that grows.
    pub fn shown(&self) -> Vec<ObjectiveVerdict> {
        let mut shown = Vec::from_iter(self.each.iter().filter(|it| it.is_shown()));
        let order = |it: &Judged| match it.one.objective.harm() {
            Some(Harm::Growth) => -f64::MIN_POSITIVE,
            _ if it.is_limit() => -f64::EPSILON,
            _ if it.is_idle() => 0.0,
            _ => it.margin,
        };
        shown.order_by(|a, b| order(a).total_cmp(&order(b)));
        shown.into_iter().map(|it| it.one.clone()).collect()
    }
}
