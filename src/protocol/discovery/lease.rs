//! The clients of a registry: an instance that renews its lease, and a caller that fetches the list.

use super::{ConfigError, positive};
use clock::{Duration, Instant};

/// What the host of a [`LeaseHolder`] has to do.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum LeaseAction {
    /// Request a lease from the registry.
    Register,
    /// Renew the lease, and report the answer *unknown* to [`LeaseHolder::on_unknown`].
    Renew,
    /// Call [`LeaseHolder::on_timer`] at this time.
    SetTimer(Instant),
}

/// An instance's lease at one registry. A lost renewal is not repeated before the next one is due.
#[derive(Clone, Debug)]
pub struct LeaseHolder {
    heartbeat: Duration,
}

impl LeaseHolder {
    /// Creates a lease holder that renews at this interval.
    ///
    /// # Errors
    /// If the heartbeat is zero.
    pub fn new(heartbeat: Duration) -> Result<Self, ConfigError> {
        positive("heartbeat", heartbeat.is_zero())?;
        Ok(Self { heartbeat })
    }

    /// The instance has started, and registers.
    pub fn start(&self, now: Instant, out: &mut Vec<LeaseAction>) {
        out.push(LeaseAction::Register);
        out.push(LeaseAction::SetTimer(now + self.heartbeat));
    }

    /// The instance is registered already; its next renewal is due after `first`.
    pub fn go_on(&self, now: Instant, first: Duration, out: &mut Vec<LeaseAction>) {
        out.push(LeaseAction::SetTimer(now + first));
    }

    /// A renewal is due.
    pub fn on_timer(&self, now: Instant, out: &mut Vec<LeaseAction>) {
        out.push(LeaseAction::Renew);
        out.push(LeaseAction::SetTimer(now + self.heartbeat));
    }

    /// The registry does not know the instance: it was evicted, or the registry has restarted.
    pub fn on_unknown(&self, out: &mut Vec<LeaseAction>) {
        out.push(LeaseAction::Register);
    }
}

/// The settings of a [`Subscriber`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct SubscriberConfig {
    /// The time from one fetch to the next; above 0.
    pub refresh: Duration,
    /// The time for a registry to answer; above 0, and at most `refresh` unless it is [supervised](Subscriber::supervised).
    pub timeout: Duration,
    /// The number of registries, at least 1.
    pub registries: u32,
}

/// What the host of a [`Subscriber`] has to do.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum SubscriberAction {
    /// Request the list from a registry. The answer carries the number of the fetch.
    Fetch {
        /// The registry, below [`SubscriberConfig::registries`].
        registry: u32,
        /// The number of the fetch.
        number: u64,
    },
    /// Call [`Subscriber::on_timer`] at this time.
    SetTimer(SubscriberTimer, Instant),
}

/// A timer of a [`Subscriber`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum SubscriberTimer {
    /// To start the next fetch.
    Refresh,
    /// The timeout of the fetch with this number.
    Timeout(u64),
}

/// A caller that fetches the list of instances. It asks the registry that answered last; if that fails, the
/// others in turn, each once. If none answers, the caller keeps its list.
#[derive(Clone, Debug)]
pub struct Subscriber {
    config: SubscriberConfig,
    preferred: u32,
    /// The number of registries that have failed in this refresh.
    failed: u32,
    number: u64,
    /// The number of the oldest fetch that it waits for.
    waits_from: Option<u64>,
    supervisor: Option<Supervisor>,
}

/// Postpones the next fetch when one has outlasted the refresh interval.
#[derive(Clone, Copy, Debug)]
struct Supervisor {
    /// The head of its shuffled list of registries.
    first_registry: u32,
    /// Whether the preferred registry has answered since it was chosen.
    has_session: bool,
    delay: Duration,
    is_backing_off: bool,
}

/// The longest back-off of a supervisor, in refresh intervals (`cacheRefreshExecutorExponentialBackOffBound`).
const MAX_BACKOFF_INTERVALS: u64 = 10;

impl Subscriber {
    /// Creates a subscriber that starts with the first registry. Its fetches are numbered from `first_number` + 1.
    ///
    /// # Errors
    /// If a duration or the number of registries is zero, or the timeout is longer than the refresh.
    pub fn new(config: SubscriberConfig, first_number: u64) -> Result<Self, ConfigError> {
        let subscriber = Self::checked(config, first_number)?;
        if config.timeout > config.refresh {
            return Err(ConfigError::TooLong("timeout", "refresh"));
        }
        Ok(subscriber)
    }

    /// Creates one that follows `TimedSupervisorTask` and `RetryableEurekaHttpClient` of Eureka 2.0.4, and has been
    /// using a registry. A fetch that outlasts the refresh interval goes on until its timeout. Meanwhile, the same registry is
    /// asked again after pauses that double. If the one in use fails, it goes through all from the `first`, which may be the same.
    ///
    /// # Errors
    /// If a duration or the number of registries is zero.
    pub fn supervised(
        config: SubscriberConfig,
        in_use: u32,
        first: u32,
    ) -> Result<Self, ConfigError> {
        let mut subscriber = Self::checked(config, 0)?;
        subscriber.preferred = in_use % config.registries;
        subscriber.supervisor = Some(Supervisor {
            first_registry: first % config.registries,
            has_session: true,
            delay: config.refresh,
            is_backing_off: false,
        });
        Ok(subscriber)
    }

    fn checked(config: SubscriberConfig, first_number: u64) -> Result<Self, ConfigError> {
        positive("refresh", config.refresh.is_zero())?;
        positive("timeout", config.timeout.is_zero())?;
        positive("registries", config.registries == 0)?;
        Ok(Self {
            config,
            preferred: 0,
            failed: 0,
            number: first_number,
            waits_from: None,
            supervisor: None,
        })
    }

    /// Forgets all but its settings. Its fetches are numbered from `first_number` + 1.
    pub fn restart(&mut self, first_number: u64) {
        (self.preferred, self.failed) = (0, 0);
        (self.number, self.waits_from) = (first_number, None);
        if let Some(supervisor) = &mut self.supervisor {
            self.preferred = supervisor.first_registry;
            supervisor.has_session = false;
            (supervisor.delay, supervisor.is_backing_off) = (self.config.refresh, false);
        }
    }

    /// The registry that it asks next.
    pub fn preferred(&self) -> u32 {
        self.preferred
    }

    /// The settings.
    pub fn config(&self) -> SubscriberConfig {
        self.config
    }

    /// Starts to fetch; the first fetch is due after `first`.
    pub fn start(&mut self, now: Instant, first: Duration, out: &mut Vec<SubscriberAction>) {
        let at = now + first;
        out.push(SubscriberAction::SetTimer(SubscriberTimer::Refresh, at));
    }

    /// A timer has fired.
    pub fn on_timer(
        &mut self,
        now: Instant,
        timer: SubscriberTimer,
        out: &mut Vec<SubscriberAction>,
    ) {
        match timer {
            SubscriberTimer::Refresh => {
                let backoff = self.back_off();
                if backoff.is_none() {
                    self.failed = 0;
                    self.fetch(now, out);
                }
                let next = now + backoff.unwrap_or(self.config.refresh);
                out.push(SubscriberAction::SetTimer(SubscriberTimer::Refresh, next));
            }
            SubscriberTimer::Timeout(number) => self.on_failed(now, number, out),
        }
    }

    /// A registry has answered the fetch with this number. Returns whether to use its list: late answers are ignored.
    #[must_use]
    pub fn on_list(&mut self, number: u64) -> bool {
        let is_awaited = self.stop_waiting(number);
        if let Some(supervisor) = &mut self.supervisor {
            supervisor.has_session |= is_awaited;
        }
        is_awaited
    }

    /// A registry has refused, or not answered in time. Asks the next one, unless all have been asked.
    pub fn on_failed(&mut self, now: Instant, number: u64, out: &mut Vec<SubscriberAction>) {
        if !self.stop_waiting(number) {
            return;
        }
        if let Some(supervisor) = &mut self.supervisor
            && core::mem::take(&mut supervisor.has_session)
        {
            self.preferred = supervisor.first_registry;
        } else {
            self.preferred = (self.preferred + 1) % self.config.registries;
            self.failed += 1;
        }
        if self.failed < self.config.registries {
            self.fetch(now, out);
        }
    }

    /// Returns whether it was waiting for the fetch with this number.
    fn stop_waiting(&mut self, number: u64) -> bool {
        let last = self.number;
        self.waits_from
            .take_if(|first| (*first..=last).contains(&number))
            .is_some()
    }

    /// A refresh is due. Returns for how long the supervisor postpones it, if it does.
    fn back_off(&mut self) -> Option<Duration> {
        let supervisor = self.supervisor.as_mut()?;
        if core::mem::take(&mut supervisor.is_backing_off) {
            return None;
        }
        if self.waits_from.is_none() {
            supervisor.delay = self.config.refresh;
            return None;
        }
        let longest = self.config.refresh.saturating_mul(MAX_BACKOFF_INTERVALS);
        supervisor.delay = supervisor.delay.saturating_mul(2).min(longest);
        supervisor.is_backing_off = true;
        Some(supervisor.delay)
    }

    fn fetch(&mut self, now: Instant, out: &mut Vec<SubscriberAction>) {
        self.number += 1;
        let earlier = self.waits_from.filter(|_| self.supervisor.is_some());
        self.waits_from = earlier.or(Some(self.number));
        let (registry, number) = (self.preferred, self.number);
        out.push(SubscriberAction::Fetch { registry, number });
        let at = now + self.config.timeout;
        let timer = SubscriberTimer::Timeout(number);
        out.push(SubscriberAction::SetTimer(timer, at));
    }
}
