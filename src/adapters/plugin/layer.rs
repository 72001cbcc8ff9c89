//! A layer whose decisions are those of an object in a plugin.

use super::Plugin;
use super::process::Process;
use super::protocol::{self, Traits};
use clock::{Duration, Instant};
use policy::custom::{Admit, Custom, Record};
use policy::{BreakerState, Outcome};
use std::sync::Arc;

#[derive(Debug)]
pub(super) struct PluginLayer {
    plugin: Arc<Plugin>,
    settings: Arc<str>,
    traits: Traits,
    state: Option<BreakerState>,
    /// Made for the first call, by the process of the thread that simulates it.
    object: Option<(Arc<Process>, u64)>,
    calls: u64,
}

/// Asks a process for a new object. The error is why it refuses the settings.
pub(super) fn create(
    plugin: &Plugin,
    process: &Process,
    settings: &str,
) -> Result<(u64, Traits), String> {
    let object = process.next_object();
    let made = process.ask(format_args!("new {object}{settings}"), protocol::made);
    Ok((object, made.unwrap_or_else(|why| plugin.fail(why))?))
}

impl PluginLayer {
    pub(super) fn new(plugin: &Arc<Plugin>, settings: Arc<str>, traits: Traits) -> Self {
        Self {
            plugin: Arc::clone(plugin),
            settings,
            traits,
            state: traits.state,
            object: None,
            calls: 0,
        }
    }

    fn ask<T>(
        &mut self,
        [verb, outcome]: [&str; 2],
        [call, now, seed]: [u64; 3],
        read: fn(&str) -> protocol::WithState<T>,
    ) -> T {
        let (plugin, settings) = (&*self.plugin, &self.settings);
        plugin.check();
        let (process, object) = self.object.get_or_insert_with(|| {
            let process = plugin.process();
            match create(plugin, &process, settings) {
                Ok((object, _)) => (process, object),
                Err(why) => plugin.fail(format!(
                    "refuses settings that it has accepted before: {why}"
                )),
            }
        });
        let space = if outcome.is_empty() { "" } else { " " };
        let request = format_args!("{verb} {object} {call} {now} {seed}{space}{outcome}");
        let (decision, state) = process
            .ask(request, read)
            .unwrap_or_else(|why| plugin.fail(why));
        self.state = self.state.and(state.or(self.state));
        decision
    }

    fn end(&mut self, now: Instant, call: u64, seed: u64, outcome: &str) -> Option<Duration> {
        self.ask(
            ["end", outcome],
            [call, now.as_nanos(), seed],
            protocol::ended,
        )
    }

    fn seed(&self, random: &mut dyn FnMut() -> u64) -> u64 {
        if self.traits.is_random { random() } else { 0 }
    }
}

impl Custom for PluginLayer {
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
        Box::new(Self::new(
            &self.plugin,
            Arc::clone(&self.settings),
            self.traits,
        ))
    }
}

impl Drop for PluginLayer {
    fn drop(&mut self) {
        if let Some((process, object)) = &self.object {
            process.forget(*object);
        }
    }
}
