//! Tests whether a system recovers after a person has acted on an outage.

use crate::bench::Bench;
use crate::conditions::Conditions;
use crate::effort::Effort;
use crate::follow::Following;
use crate::times::Times;
use clock::{Duration, Instant};
use measure::cascade::windows_before;
use measure::history::{History, all_recovered};
use model::Set;
use record::error::StudyError;

/// An action comes after the first share of an outage. One that has to be taken back lasts until the second.
const ACTION: (f64, f64) = (0.1, 0.6);
/// The run is measured between these shares of the outage, so that it shows what follows the action, and a relapse.
const MEASURED: (f64, f64) = (0.8, 1.3);

/// An outage that lasts to the end of a run.
pub struct Outage {
    /// When its harm begins.
    pub onset_s: f64,
    /// The same, or the last fault if that is later.
    pub start_s: f64,
    pub end_s: f64,
}

impl Outage {
    /// When an action is taken, and when it is taken back.
    pub fn action(&self) -> (Duration, Duration) {
        (self.after(ACTION.0), self.after(ACTION.1))
    }

    pub fn conditions(&self) -> Conditions {
        Conditions::default().lasting(Times::given(self.after(MEASURED.0), self.after(MEASURED.1)))
    }

    /// The longest time from an action until all workloads and queues have recovered. `None` if one of them does not in
    /// some replication, or if the action is not valid.
    pub fn recovery(
        &self,
        bench: &Bench<'_>,
        action: &[Set],
        effort: Effort,
    ) -> Result<Option<Duration>, StudyError> {
        let Some(model) = bench.model(&[action, &self.conditions().sets()].concat()) else {
            return Ok(None);
        };
        let onset = Instant::ZERO + Duration::from_secs_f64(self.onset_s);
        let read = |history: History<'_>| {
            let before = windows_before(onset, history.schedule);
            all_recovered(history.recoveries(&before, Instant::ZERO + self.action().0, None))
        };
        let run = |effort| {
            bench.follow(
                model.clone(),
                &self.conditions(),
                effort,
                Following::default(),
                read,
            )
        };
        // Most actions do not help, which the first replication shows.
        let mut times = run(Effort::ONCE)?;
        if times[0].is_some() {
            times.extend(run(Effort::exactly(effort.least.min - 1).numbered_from(1))?);
        }
        Ok(all_recovered(times))
    }

    fn after(&self, share: f64) -> Duration {
        Duration::from_secs_f64((self.start_s + share * (self.end_s - self.start_s)).ceil())
    }
}
