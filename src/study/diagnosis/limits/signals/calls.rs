//! The signals of the policy of a call.

use super::{ATTENDS, DECIDES, PRECEDES, Reader, SPREADS, decides_if};
use crate::diagnosis::evidence::witness::MIN_LOAD_FACTOR;
use crate::diagnosis::settings::signal::Signal::*;
use crate::record::mechanism::{Mechanism as M, Role};
use crate::record::{Cause, CauseKind as C};

impl<'a> Reader<'_, 'a> {
    /// A call that has ended with an `outcome`, or goes on. The links from `next` on explain that.
    pub(super) fn call(&mut self, at: &'a str, outcome: Option<&str>, next: usize) {
        let rest = &self.witness.chain[next..];
        let is_last = rest
            .iter()
            .all(|link| !matches!(link.what, C::Failed | C::Waiting));
        let is_sent = rest
            .first()
            .is_none_or(|link| link.what != C::Refused || link.at != at);
        self.add(Switched, at, PRECEDES);
        if self.is_overload() {
            let attempts = self.view.attempts(at).unwrap_or(1.0);
            self.add_if(
                attempts >= MIN_LOAD_FACTOR,
                Of(M::Retries),
                at,
                (attempts - 1.0).min(1.0) * PRECEDES,
            );
            self.add_if(
                is_last && is_sent,
                Admitted,
                at,
                decides_if(!self.is_chance_queue(), ATTENDS),
            );
        }
        match outcome {
            None => self.open_call(at, next, is_last),
            Some(outcome) => {
                self.timeout(at, outcome, next);
                if is_sent {
                    self.last_attempt(at, is_last);
                }
            }
        }
    }

    fn timeout(&mut self, at: &'a str, outcome: &str, next: usize) {
        let (rest, root) = (&self.witness.chain[next..], self.witness.mechanism);
        // A breaker hides the timeouts to which it reacts.
        let is_reaction = |link: &Cause| {
            link.what == C::Refused
                && link
                    .mechanism()
                    .is_none_or(|own| own.role() == Role::Reaction)
        };
        let attempt = rest
            .iter()
            .find(|link| link.what != C::Changed && !is_reaction(link));
        let was_at_work = attempt.is_some_and(|link| {
            matches!(
                link.what,
                C::Waiting | C::Queued | C::Computing | C::Sleeping | C::Travelling | C::Paused
            )
        });
        let would_answer = root.role() == Role::Activity
            || matches!(root, M::Paused | M::Failover)
            || self.is_chance_queue()
            || rest.iter().any(|link| link.what == C::BackingOff);
        let nearness = decides_if(
            would_answer,
            if self.is_overload() { SPREADS } else { ATTENDS },
        );
        self.add_if(outcome == "timeout" || was_at_work, TimedOut, at, nearness);
    }

    fn last_attempt(&mut self, at: &'a str, is_last: bool) {
        let is_everywhere = self.is_overload() && self.witness.mechanism != M::HotInstance;
        let nearness = if is_everywhere {
            ATTENDS
        } else {
            decides_if(is_last, SPREADS)
        };
        if self.view.withholds_attempts(at) {
            self.add(BudgetSpent, at, nearness);
        } else {
            self.add(GaveUp, at, nearness);
            // A later attempt only helps against what passes.
            let passes = !matches!(
                self.witness.mechanism,
                M::StaleEndpoints | M::Errors | M::SelfTime | M::ReadOnly
            );
            self.add_if(
                self.view.attempts(at) > Some(1.0),
                RetriedEarly,
                at,
                nearness * decides_if(passes, ATTENDS),
            );
        }
    }

    fn open_call(&mut self, at: &'a str, next: usize, is_last: bool) {
        let (series, rest) = (&self.view.record.series, &self.witness.chain[next..]);
        let (is_struck, holds) = (
            rest.iter().any(|link| link.event().is_some()),
            self.holds_others(next),
        );
        // Users gain nothing by giving up sooner, unless they try again.
        let is_final = next == 0 && !series.max_attempts.contains_key(at);
        let is_between_attempts = rest.first().is_some_and(|link| link.what == C::BackingOff);
        let nearness = match (is_last, is_struck || !self.is_overload()) {
            _ if is_final || is_between_attempts => ATTENDS,
            (true, true) => DECIDES,
            (false, false) => ATTENDS,
            _ => SPREADS,
        };
        self.add(Waiting, at, nearness);
        self.add_if(holds, Admitted, at, nearness);
        self.add_if(is_last, FanOut, at, decides_if(!is_struck, ATTENDS));
        let open = series
            .breakers
            .get(at)
            .and_then(|open| self.view.mean(open));
        self.add_if(
            open.is_some() && is_struck,
            BreakerClosed,
            at,
            nearness * decides_if(open < Some(0.5), SPREADS),
        );
    }
}
