//! The limit on requests and calls in flight, and a callback that comes before it.

use crate::core::Core;

/// A callback for when a world has many requests or calls in flight.
pub(crate) struct InFlightAlarm {
    /// The number of requests or calls in flight at which it is called.
    pub(crate) from: usize,
    pub(crate) callback: Box<dyn FnOnce() + Send>,
}

impl Core {
    /// Whether the limit is reached.
    #[inline]
    pub(crate) fn is_full(&mut self) -> bool {
        // A call that waits in its policy has no request in flight.
        let in_flight = self.tasks.slots().max(self.calls.slots());
        in_flight >= self.in_flight_check_at && self.check_in_flight_limit(in_flight)
    }

    #[cold]
    fn check_in_flight_limit(&mut self, in_flight: usize) -> bool {
        self.in_flight_check_at = self.limits.in_flight;
        if in_flight < self.in_flight_check_at {
            if let Some(alarm) = self.in_flight_alarm.take() {
                (alarm.callback)();
            }
            return false;
        }
        true
    }
}
