//! What is kept of the replications of a run that have ended. It does not grow with their number.

use crate::simulator::{Simulated, Simulator};
use clock::Instant;
use cluster::EndReason;
use measure::figures::call::Call;
use measure::metrics::Metrics;
use measure::observed::Observed;
use measure::totals::Totals;
use measure::wanted::Wanted;
use record::Violation;
use record::replication::chain;

pub(super) struct EndedRuns {
    pub(super) count: u32,
    pub(super) events: u64,
    pub(super) reached: Instant,
    pub(super) fingerprint: Option<u64>,
    pub(super) violations: Vec<Violation>,
    /// By edge.
    pub(super) calls: Vec<Call>,
    /// The first replication that has reached a limit, and which one.
    limit: Option<(u32, String)>,
    /// Whether one was stopped half-way; it is then the only one.
    is_cut: bool,
    /// The first replication, once it is no longer among the `latest`.
    pub(super) first: Option<Observed>,
    /// Those that the `totals` lack. They wait because the list of metrics of a large model needs as much memory as its
    /// simulation, so that a usual run makes it only at its end.
    pub(super) latest: Vec<Observed>,
    pub(super) totals: Totals,
}

impl EndedRuns {
    pub(super) fn new(simulator: &Simulator<'_>) -> Self {
        Self {
            count: 0,
            events: 0,
            reached: Instant::ZERO,
            fingerprint: None,
            violations: Vec::new(),
            calls: Vec::new(),
            limit: None,
            is_cut: false,
            first: None,
            latest: Vec::new(),
            totals: Totals::new(simulator.model),
        }
    }

    /// Adds the next replication.
    pub(super) fn push(
        &mut self,
        Simulated {
            number,
            ended,
            observed,
            violations,
        }: Simulated,
    ) {
        self.count += 1;
        self.events += ended.events;
        self.reached = self.reached.max(ended.at);
        self.fingerprint = Some(match self.fingerprint {
            Some(before) => chain(before, ended.fingerprint),
            None => ended.fingerprint,
        });
        self.violations.extend(violations);
        match ended.reason {
            EndReason::Limit(what) => drop(self.limit.get_or_insert((number, what))),
            EndReason::Stopped => self.is_cut = true,
            EndReason::Finished => {}
        }
        self.calls.resize(observed.calls.len(), Call::default());
        for (sum, call) in self.calls.iter_mut().zip(&observed.calls) {
            sum.counts.add(&call.counts);
        }
        self.latest.push(observed);
    }

    /// Moves the latest replications into the totals.
    pub(super) fn add_up(&mut self, simulator: &Simulator<'_>) {
        let Some(parts) = simulator.parts() else {
            return;
        };
        let latest = std::mem::take(&mut self.latest);
        (self.totals).add(parts, &Metrics::of_parts(parts, &Wanted::ALL), &latest);
        self.first = self.first.take().or(latest.into_iter().next());
    }

    /// Why the run was stopped early: a limit, or the user.
    pub(super) fn why_stopped(&self, asked: u32) -> Option<String> {
        let interrupted = if self.is_cut {
            let time = shown_time(self.reached.as_secs_f64());
            Some(format!(
                "stopped by the user after {time} of its first replication"
            ))
        } else {
            let count = self.count;
            (count < asked)
                .then(|| format!("stopped by the user after {count} of {asked} replications"))
        };
        match (&self.limit, interrupted) {
            (Some((0, what)), None) => Some(what.clone()),
            (Some((number, what)), None) => Some(format!("replication {number}: {what}")),
            (Some((_, what)), Some(interrupted)) => Some(format!("{what}; {interrupted}")),
            (None, interrupted) => interrupted,
        }
    }
}

/// A simulated time for messages: `16 days`, `283 s`.
pub fn shown_time(s: f64) -> String {
    let (time, unit) = match s {
        s if s >= 2.0 * 86_400.0 => (s / 86_400.0, "days"),
        s if s >= 7200.0 => (s / 3600.0, "h"),
        s if s >= 600.0 => (s / 60.0, "min"),
        s => (s, "s"),
    };
    let time = format!("{time:.0$}", usize::from(time < 100.0));
    format!("{} {unit}", time.trim_end_matches(".0"))
}
