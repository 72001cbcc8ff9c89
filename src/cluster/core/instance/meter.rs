//! The load meters of instances, for autoscalers.

use super::Instance;
use clock::Instant;
use stats::Gauge;

/// The load of an instance: its means since the last measurement, or since the instance was ready.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Meter {
    began: Instant,
    /// Busy workers, or busy cores if work shares them.
    busy: Gauge,
    /// Waiting requests.
    waiting: Gauge,
    /// The integrals of both until `began`.
    before: [u128; 2],
}

/// The mean load of an instance.
#[derive(Clone, Copy, Debug)]
pub(crate) struct MeanLoad {
    /// The share of its workers, or cores, that were busy.
    pub(crate) utilization: f64,
    pub(crate) waiting: f64,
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
            meter.busy.set(now.as_nanos(), busy);
            meter.waiting.set(now.as_nanos(), waiting);
        }
    }

    /// Busy workers or cores, and waiting requests.
    fn levels(&self) -> (u64, u64) {
        let busy = match self.cores() {
            Some(cores) => cores.busy(),
            None => self.busy,
        };
        (busy.into(), (self.waiting + self.unaccepted).into())
    }

    /// Whether the meter shows the current state.
    pub(crate) fn meter_is_right(&self) -> bool {
        let shows = |meter: &Meter| (meter.busy.level(), meter.waiting.level()) == self.levels();
        self.meter.as_deref().is_none_or(shows)
    }

    /// The mean load since the last call; `None` if that was at this instant.
    pub(crate) fn take_load(&mut self, now: Instant) -> Option<MeanLoad> {
        let meter = self.meter.as_mut()?;
        let time = now.since(meter.began).as_nanos() as f64;
        meter.began = now;
        let sums = [meter.busy, meter.waiting].map(|gauge| gauge.integral(now.as_nanos()));
        let before = std::mem::replace(&mut meter.before, sums);
        let [busy, waiting] = [0, 1].map(|i| (sums[i] - before[i]) as f64);
        let capacity = match self.cores() {
            Some(cores) => cores.capacity(self.workers),
            None => self.workers.into(),
        };
        (time > 0.0).then(|| MeanLoad {
            utilization: busy / time / capacity,
            waiting: waiting / time,
        })
    }
}
