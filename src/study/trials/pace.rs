//! How long the rest of a study takes.

use clock::Duration;

/// Estimates how long the rest of a study takes by its recent speed: a system that fills up becomes slower to simulate.
#[derive(Clone, Debug, Default)]
pub struct Pace {
    /// The elapsed seconds, and what was simulated by then.
    seen: Vec<(f64, Duration)>,
}

impl Pace {
    /// No estimate before this many seconds: threads start, and the system is still empty.
    const EARLIEST: f64 = 2.0;
    /// Two samples are at least this share of the elapsed time apart.
    const APART: f64 = 0.005;

    /// Adds a sample: how much has been simulated after this many seconds.
    pub fn observe(&mut self, seconds: f64, simulated: Duration) {
        if let [.., (before, _), (last, _)] = &*self.seen
            && last - before < seconds * Self::APART
        {
            self.seen.pop();
        }
        self.seen.push((seconds, simulated));
    }

    /// Seconds until everything is simulated; `None` while there is no estimate.
    pub fn left(&self, total: Duration) -> Option<f64> {
        let (now, done) = *self.seen.last().filter(|(now, _)| *now >= Self::EARLIEST)?;
        // The speed since the middle of the elapsed time, or since the last advance.
        let earlier = self.seen.iter().rev();
        let (then, before) = earlier
            .copied()
            .find(|(then, before)| *then <= now / 2.0 && *before < done)?;
        let left = total.saturating_sub(done).as_secs_f64();
        Some(left * (now - then) / done.saturating_sub(before).as_secs_f64())
    }
}
