//! Active health checks of one instance by one caller: periodic probes, and a count of consecutive results.

use super::{ConfigError, positive};
use clock::{Duration, Instant};

/// The settings of a health check.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct HealthCheckConfig {
    /// The time from one probe to the next; above 0.
    pub interval: Duration,
    /// The time to answer a probe; above 0, and at most `interval`, so that there is one probe at a time, except
    /// for [`HealthChecker::envoy`].
    pub timeout: Duration,
    /// The number of consecutive failures that make a healthy instance unhealthy; at least 1.
    pub unhealthy: u32,
    /// The number of consecutive successes that make an unhealthy instance healthy; at least 1.
    pub healthy: u32,
}

/// What the host has to do.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum HealthAction {
    /// Send a probe with this number, and report its answer to [`HealthChecker::on_result`].
    Probe(u64),
    /// Call [`HealthChecker::on_timer`] at this time.
    SetTimer(HealthTimer, Instant),
    /// The instance is now considered healthy (`true`) or unhealthy.
    Changed(bool),
}

/// A timer of a [`HealthChecker`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum HealthTimer {
    /// To send the next probe.
    Probe,
    /// The timeout of the probe with this number.
    Timeout(u64),
}

/// How a probe has ended.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ProbeResult {
    /// The instance has answered as expected.
    Passed,
    /// It has answered with another status, such as 503.
    Unhealthy,
    /// The connection was refused, or the answer did not come in time.
    Unreachable,
}

/// One caller's view of one instance.
///
/// A new checker considers the instance healthy until the first result, which is decisive on its own,
/// as in Envoy. Later changes need as many consecutive results as configured.
///
/// ```
/// use clock::{Duration, Instant};
/// use stormglass_protocol::discovery::{HealthAction, HealthCheckConfig, HealthChecker, ProbeResult};
///
/// let config = HealthCheckConfig {
///     interval: Duration::from_secs(10),
///     timeout: Duration::from_secs(1),
///     unhealthy: 3,
///     healthy: 2,
/// };
/// let mut checker = HealthChecker::new(config, 0)?;
/// let mut out = Vec::new();
/// checker.start(Instant::ZERO, Duration::ZERO, &mut out);
/// let Some(HealthAction::SetTimer(timer, at)) = out.pop() else { panic!() };
/// checker.on_timer(at, timer, &mut out);
/// assert_eq!(out[0], HealthAction::Probe(1));
/// checker.on_result(at, 1, ProbeResult::Unreachable, &mut out);
/// assert!(!checker.is_healthy());
/// # Ok::<(), stormglass_protocol::discovery::ConfigError>(())
/// ```
#[derive(Clone, Debug)]
pub struct HealthChecker {
    config: HealthCheckConfig,
    is_healthy: bool,
    /// Whether a result, or the host, has confirmed `is_healthy`.
    is_confirmed: bool,
    /// The number of consecutive results that contradict `is_healthy`.
    contradictions: u32,
    /// The number of the last probe.
    number: u64,
    is_waiting: bool,
    /// See [`Self::envoy`].
    is_envoy: bool,
}

impl HealthChecker {
    /// Creates a checker without results. Its probes are numbered from `first_number` + 1.
    ///
    /// # Errors
    /// If a duration or a number is zero, or the timeout is longer than the interval.
    pub fn new(config: HealthCheckConfig, first_number: u64) -> Result<Self, ConfigError> {
        let checker = Self::envoy(config, first_number)?;
        if config.timeout > config.interval {
            return Err(ConfigError::TooLong("timeout", "interval"));
        }
        Ok(Self {
            is_envoy: false,
            ..checker
        })
    }

    /// The same with the rules of Envoy (`health_checker_base_impl.cc`): the interval begins when a probe has ended, so the
    /// timeout may be longer, and one [`ProbeResult::Unhealthy`] is decisive.
    ///
    /// # Errors
    /// If a duration or a number is zero.
    pub fn envoy(config: HealthCheckConfig, first_number: u64) -> Result<Self, ConfigError> {
        positive("interval", config.interval.is_zero())?;
        positive("timeout", config.timeout.is_zero())?;
        positive("unhealthy", config.unhealthy == 0)?;
        positive("healthy", config.healthy == 0)?;
        Ok(Self {
            config,
            is_healthy: true,
            is_confirmed: false,
            contradictions: 0,
            number: first_number,
            is_waiting: false,
            is_envoy: true,
        })
    }

    /// Forgets all results, as when its process restarts. Its probes are numbered from `first_number` + 1.
    pub fn reset(&mut self, first_number: u64) {
        (self.is_healthy, self.is_confirmed, self.is_waiting) = (true, false, false);
        (self.contradictions, self.number) = (0, first_number);
    }

    /// Treats the instance as confirmed to be healthy, as after many successful probes.
    #[must_use]
    pub fn assured(mut self) -> Self {
        self.is_confirmed = true;
        self
    }

    /// The settings.
    pub fn config(&self) -> HealthCheckConfig {
        self.config
    }

    /// Whether the instance is considered healthy.
    pub fn is_healthy(&self) -> bool {
        self.is_healthy
    }

    /// Starts the checks. The first probe is due after `first`: callers that start together draw it from
    /// 0..`interval`, so that their probes do not arrive in bursts.
    pub fn start(&mut self, now: Instant, first: Duration, out: &mut Vec<HealthAction>) {
        out.push(HealthAction::SetTimer(HealthTimer::Probe, now + first));
    }

    /// A timer has fired.
    pub fn on_timer(&mut self, now: Instant, timer: HealthTimer, out: &mut Vec<HealthAction>) {
        match timer {
            HealthTimer::Probe => {
                if self.is_waiting {
                    // The process was paused until both timers were due.
                    self.conclude(ProbeResult::Unreachable, out);
                }
                self.number += 1;
                self.is_waiting = true;
                out.push(HealthAction::Probe(self.number));
                // The timeout first: if both are due at once, the old probe ends before the new one.
                let timeout = HealthTimer::Timeout(self.number);
                out.push(HealthAction::SetTimer(timeout, now + self.config.timeout));
                if !self.is_envoy {
                    self.start(now, self.config.interval, out);
                }
            }
            HealthTimer::Timeout(number) => {
                self.on_result(now, number, ProbeResult::Unreachable, out);
            }
        }
    }

    /// The probe with this number has ended. Returns `false` if that comes too late, and is ignored.
    pub fn on_result(
        &mut self,
        now: Instant,
        number: u64,
        result: ProbeResult,
        out: &mut Vec<HealthAction>,
    ) -> bool {
        let counts = self.is_waiting && number == self.number;
        if counts {
            self.conclude(result, out);
            if self.is_envoy {
                self.start(now, self.config.interval, out);
            }
        }
        counts
    }

    fn conclude(&mut self, result: ProbeResult, out: &mut Vec<HealthAction>) {
        let is_good = result == ProbeResult::Passed;
        let is_decisive = self.is_envoy && result == ProbeResult::Unhealthy;
        self.is_waiting = false;
        let was_confirmed = core::mem::replace(&mut self.is_confirmed, true);
        if is_good == self.is_healthy {
            self.contradictions = 0;
            return;
        }
        self.contradictions += 1;
        let needed = if is_good {
            self.config.healthy
        } else {
            self.config.unhealthy
        };
        if self.contradictions >= needed || !was_confirmed || is_decisive {
            self.contradictions = 0;
            self.is_healthy = is_good;
            out.push(HealthAction::Changed(is_good));
        }
    }
}
