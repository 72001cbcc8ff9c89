//! A layer whose decisions are those of an object in a plugin.

use super::object::Object;
use super::protocol;
use clock::{Duration, Instant};
use policy::custom::{Admit, Custom, Record, Request};
use policy::{BreakerState, Outcome};

#[derive(Debug)]
pub(super) struct PluginLayer {
    object: Object,
    state: Option<BreakerState>,
    calls: u64,
    /// What version 2 of the protocol adds to the next line.
    more: String,
}

impl PluginLayer {
    pub(super) fn new(object: Object) -> Self {
        Self {
            state: object.traits.state,
            object,
            calls: 0,
            more: String::new(),
        }
    }

    fn ask<T>(
        &mut self,
        [verb, outcome]: [&str; 2],
        [call, now, seed]: [u64; 3],
        read: fn(&str) -> protocol::WithState<T>,
    ) -> T {
        let space = if outcome.is_empty() { "" } else { " " };
        let more = std::mem::take(&mut self.more);
        let arguments = format_args!("{call} {now} {seed}{space}{outcome}{more}");
        let (decision, state) = self.object.ask(verb, arguments, read);
        self.state = self.state.and(state.or(self.state));
        decision
    }

    fn end(&mut self, now: Instant, call: u64, seed: u64, outcome: &str) -> Option<Duration> {
        if self.more.is_empty() && self.object.sees_requests() {
            self.more.push_str(" -");
        }
        self.ask(
            ["end", outcome],
            [call, now.as_nanos(), seed],
            protocol::ended,
        )
    }

    fn seed(&self, random: &mut dyn FnMut() -> u64) -> u64 {
        if self.object.traits.is_random {
            random()
        } else {
            0
        }
    }
}

impl Custom for PluginLayer {
    fn arrives(&mut self, request: &Request<'_>) {
        if self.object.sees_requests() {
            self.more = protocol::request(request);
        }
    }

    fn waited(&mut self, _: &mut u64, time: Duration) {
        if self.object.sees_requests() {
            self.more = format!(" {}", time.as_nanos());
        }
    }

    fn admit(&mut self, now: Instant, call: &mut u64, random: &mut dyn FnMut() -> u64) -> Admit {
        self.calls += 1;
        *call = self.calls;
        let numbers = [*call, now.as_nanos(), self.seed(random)];
        self.ask(["admit", ""], numbers, protocol::admitted)
    }

    fn record(
        &mut self,
        now: Instant,
        call: &mut u64,
        outcome: Outcome,
        random: &mut dyn FnMut() -> u64,
    ) -> Record {
        let pause = self.end(now, *call, self.seed(random), outcome.name());
        pause.map_or(Record::End(outcome), Record::Again)
    }

    fn release(&mut self, now: Instant, call: &mut u64) {
        self.end(now, *call, 0, "cancelled");
    }

    fn breaker_state(&self) -> Option<BreakerState> {
        self.state
    }

    fn boxed_clone(&self) -> Box<dyn Custom> {
        Box::new(Self::new(self.object.fresh_copy()))
    }
}
