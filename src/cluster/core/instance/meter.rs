//! The load meters of instances, for autoscalers.

use super::Instance;
use clock::Instant;

/// The load of an instance: its means since the last measurement, or since the instance was ready.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Meter {
    began: Instant,
    /// Busy workers, or busy cores if work shares them.
    busy: LevelIntegral,
    /// Waiting requests.
    waiting: LevelIntegral,
}

/// The mean load of an instance.
#[derive(Clone, Copy, Debug)]
pub(crate) struct MeanLoad {
    /// The share of its workers, or cores, that were busy.
    pub(crate) utilization: f64,
    pub(crate) waiting: f64,
}

/// A level, and its integral over time.
#[derive(Clone, Copy, Debug)]
struct LevelIntegral {
    /// Since `changed`.
    level: u32,
    changed: Instant,
    /// Level × nanoseconds until `changed`.
    sum: u128,
}

impl LevelIntegral {
    const NEW: Self = Self {
        level: 0,
        changed: Instant::ZERO,
        sum: 0,
    };

    fn set(&mut self, now: Instant, level: u32) {
        self.sum += u128::from(self.level) * u128::from(now.since(self.changed).as_nanos());
        (self.changed, self.level) = (now, level);
    }

    fn take_sum(&mut self, now: Instant) -> f64 {
        self.set(now, self.level);
        std::mem::take(&mut self.sum) as f64
    }
}

impl Meter {
    pub(crate) const fn new() -> Self {
        Self {
            began: Instant::ZERO,
            busy: LevelIntegral::NEW,
            waiting: LevelIntegral::NEW,
        }
    }
}

impl Instance {
    /// The activity of the instance, or its queue, has changed.
    #[inline]
    pub(crate) fn load_changed(&mut self, now: Instant) {
        if self.meter.is_some() {
            self.read_meter(now);
        }
    }

    #[cold]
    fn read_meter(&mut self, now: Instant) {
        let (busy, waiting) = self.levels();
        if let Some(meter) = &mut self.meter {
            meter.busy.set(now, busy);
            meter.waiting.set(now, waiting);
        }
    }

    /// Busy workers or cores, and waiting requests.
    fn levels(&self) -> (u32, u32) {
        let busy = match self.cores() {
            Some(cores) => cores.busy(),
            None => self.busy,
        };
        (busy, self.waiting + self.unaccepted)
    }

    /// Whether the meter shows the current state.
    pub(crate) fn meter_is_right(&self) -> bool {
        let shows = |meter: &Meter| (meter.busy.level, meter.waiting.level) == self.levels();
        self.meter.as_deref().is_none_or(shows)
    }

    /// The mean load since the last call; `None` if that was at this instant.
    pub(crate) fn take_load(&mut self, now: Instant) -> Option<MeanLoad> {
        let meter = self.meter.as_mut()?;
        let time = now.since(meter.began).as_nanos() as f64;
        meter.began = now;
        let (busy, waiting) = (meter.busy.take_sum(now), meter.waiting.take_sum(now));
        let places = match self.cores() {
            Some(cores) => cores.capacity(self.workers),
            None => self.workers.into(),
        };
        (time > 0.0).then(|| MeanLoad {
            utilization: busy / time / places,
            waiting: waiting / time,
        })
    }
}
