//! Outlier ejection: excludes instances for some time that fail while the others do not (Envoy's outlier
//! detection).
//!
//! The behaviour is that of Envoy's `source/common/upstream/outlier_detection_impl.cc` and the panic mode of its
//! balancers (`source/extensions/load_balancing_policies/common/load_balancer_impl.cc`).
//! [`EjectionRules::Grpc`] and [`EjectionRules::Nginx`] choose that of grpc-go or nginx. Every detection is enforced.
//! An instance that violates both rates is ejected once (Envoy counts it twice). Not implemented: separate counters for gateway errors and errors of local
//! origin (all failures are of one kind here), the jitter of the ejection time (0 by default), and monitors from extensions.
//!
//! Instances are identified by their index.
//!
//! grpc-go ejects until the maximum is reached, so its last ejection may exceed it. Its failure rate must be strictly
//! above the threshold.

use crate::balance::Usable;
use crate::config::{EjectionRules, OutlierConfig, SuccessRate};
use crate::outcome::Outcome;
use clock::{Duration, Instant};

mod members;
mod nginx;

/// One caller's record of failures of the instances of one service.
///
/// Rates are evaluated, and ejected instances return, at multiples of `interval` from the clock's origin. There
/// is no timer: the next call to any method catches up with these times. A call at exactly such a time comes
/// after the evaluation.
#[derive(Clone, Debug)]
pub struct OutlierDetector {
    config: OutlierConfig,
    /// Nanoseconds, at least 1.
    interval: u64,
    /// The time of the next evaluation; `None`: never.
    next: Option<u64>,
    hosts: Box<[Host]>,
    /// The instances that are not ejected, ascending; only maintained while there are ejected ones.
    usable: Vec<u32>,
    ejected: u32,
    /// The number of instances that exist.
    members: u32,
    /// Whether the running interval has seen a request.
    counted: bool,
    rates: Vec<(u32, f64)>,
    among: Vec<u32>,
}

/// The record of one instance.
#[derive(Clone, Copy, Debug, Default)]
struct Host {
    failures_in_row: u32,
    /// Requests of the running interval, and how many of them succeeded.
    total: u32,
    succeeded: u32,
    /// An ejection lasts this many times `base_ejection_time`; decreases with each interval in which the
    /// instance is healthy.
    multiplier: u32,
    is_ejected: bool,
    /// Whether no instance has this index at present.
    is_absent: bool,
    /// The time of its ejection if it is ejected, otherwise that of its last return. With nginx's rules, that of its last
    /// failure or test.
    since: u64,
    /// With nginx's rules: whether a request was sent to test it since its last failure.
    is_tested: bool,
}

impl OutlierDetector {
    /// No instance is ejected yet. `instances` is the maximum number there will ever be.
    pub fn new(config: &OutlierConfig, instances: u32) -> Self {
        let interval = config.interval.as_nanos().max(1);
        Self {
            config: *config,
            interval,
            next: Some(interval),
            hosts: vec![Host::default(); instances as usize].into_boxed_slice(),
            usable: Vec::new(),
            ejected: 0,
            members: instances,
            counted: false,
            rates: Vec::new(),
            among: Vec::new(),
        }
    }

    /// A request to `instance` has ended.
    ///
    /// Instances outside of the number given to [`new`](Self::new) are ignored.
    #[inline]
    pub fn record(&mut self, now: Instant, instance: u32, outcome: Outcome) {
        self.advance(now);
        let host = self.hosts.get_mut(instance as usize);
        let Some(host) = host.filter(|host| !host.is_absent) else {
            return;
        };
        self.counted = true;
        host.total = host.total.saturating_add(1);
        let failed = self.config.failure_on.covers(outcome, false);
        if self.config.rules == EjectionRules::Nginx {
            return self.record_as_nginx(now, instance, failed);
        }
        if !failed {
            host.succeeded = host.succeeded.saturating_add(1);
            host.failures_in_row = 0;
            return;
        }
        host.failures_in_row = host.failures_in_row.saturating_add(1);
        // Only the failure that completes the run ejects. While an instance is ejected, its failures are still
        // counted, and its return resets them.
        if Some(host.failures_in_row) == self.config.consecutive && !host.is_ejected {
            host.failures_in_row = 0;
            self.eject(instance, now.as_nanos());
        }
    }

    /// An instance that is healthy has passed an active health check, which ends its ejection.
    pub fn check_passed(&mut self, now: Instant, instance: u32) {
        self.advance(now);
        if self.config.uneject_on_health_check && self.is_ejected(instance) {
            let host = &mut self.hosts[instance as usize];
            (host.is_ejected, host.since, host.failures_in_row) = (false, now.as_nanos(), 0);
            self.ejected -= 1;
            self.list();
        }
    }

    /// The next evaluation that may eject an instance or return one, unless a request ends before.
    pub fn next_change(&self) -> Option<Instant> {
        let next = self.next?;
        let ejected = self.hosts.iter().filter(|host| host.is_ejected);
        let at = match self.ejected {
            _ if self.counted => Some(next),
            0 => None,
            _ => ejected.filter_map(|host| self.may_return(host, next)).min(),
        };
        at.map(Instant::from_nanos)
    }

    /// The usable instances: all if none is ejected, and also all in panic mode, when too few of them would be
    /// left.
    #[inline]
    pub fn usable(&mut self, now: Instant) -> Usable<'_> {
        self.advance(now);
        if self.ejected == 0 || self.panics(self.ejected as usize, self.hosts.len()) {
            return Usable::All;
        }
        Usable::Some(&self.usable)
    }

    /// The usable instances among `known`, to which the panic mode then applies. Inspects each of them while
    /// there are ejected instances; free otherwise.
    #[inline]
    pub fn usable_among<'a>(&'a mut self, now: Instant, known: Usable<'a>) -> Usable<'a> {
        self.advance(now);
        let Usable::Some(list) = known else {
            return self.usable(now);
        };
        if self.ejected == 0 {
            return known;
        }
        let mut among = core::mem::take(&mut self.among);
        among.clear();
        among.extend(list.iter().copied().filter(|&i| !self.is_ejected(i)));
        self.among = among;
        if self.panics(list.len() - self.among.len(), list.len()) {
            return known;
        }
        Usable::Some(&self.among)
    }

    /// Whether an instance was ejected at the last call.
    #[inline]
    pub fn is_ejected(&self, instance: u32) -> bool {
        self.hosts
            .get(instance as usize)
            .is_some_and(|host| host.is_ejected)
    }

    /// The number of ejected instances at the last call.
    #[inline]
    pub fn ejected(&self) -> u32 {
        self.ejected
    }

    /// Envoy's panic: the share of healthy instances is below the threshold.
    #[inline]
    fn panics(&self, ejected: usize, of: usize) -> bool {
        ((of - ejected) as f64) < self.config.panic_threshold * of as f64
    }

    /// Catches up with the evaluations that are due until `now`.
    #[inline]
    pub fn advance(&mut self, now: Instant) {
        if let Some(next) = self.next
            && now.as_nanos() >= next
        {
            self.evaluate_up_to(next, now.as_nanos());
        }
    }

    /// Carries out the evaluations from `first` to the last one that is not after `now`. Only the first of them
    /// has requests to judge by. What the others do to an instance does not depend on other instances.
    #[cold]
    fn evaluate_up_to(&mut self, first: u64, now: u64) {
        let last = now - now % self.interval;
        let grpc = self.config.rules == EjectionRules::Grpc;
        if !grpc {
            self.uneject(first, first);
        }
        if self.counted {
            self.counted = false;
            self.evaluate_rates(first);
        }
        if grpc {
            self.uneject(first, first);
        }
        self.decay_multipliers(first, first);
        if last > first {
            let second = first + self.interval;
            self.uneject(second, last);
            self.decay_multipliers(second, last);
        }
        self.next = last.checked_add(self.interval);
    }

    /// Returns the instances whose ejection ends at one of the evaluations `first..=last`.
    fn uneject(&mut self, first: u64, last: u64) {
        if self.ejected == 0 {
            return;
        }
        for instance in 0..self.hosts.len() {
            let host = &self.hosts[instance];
            if !host.is_ejected {
                continue;
            }
            if let Some(at) = self.may_return(host, first).filter(|&at| at <= last) {
                let host = &mut self.hosts[instance];
                host.is_ejected = false;
                if self.config.rules != EjectionRules::Nginx {
                    host.since = at;
                    host.failures_in_row = 0;
                }
                self.ejected -= 1;
            }
        }
        self.list();
    }

    /// The first evaluation, from `first` on, at which the ejection of this instance is over.
    fn may_return(&self, host: &Host, first: u64) -> Option<u64> {
        let over = host
            .since
            .checked_add(self.ejection_time(host.multiplier).as_nanos())?;
        over.max(first).checked_next_multiple_of(self.interval)
    }

    /// Lowers the multiplier of all healthy instances, once for each of the times `first..=last` that is at
    /// least an interval after their return.
    fn decay_multipliers(&mut self, first: u64, last: u64) {
        for host in &mut self.hosts {
            if host.is_ejected || host.multiplier == 0 {
                continue;
            }
            let from = host.since.saturating_add(self.interval).max(first);
            if from <= last {
                let times = (last - from) / self.interval + 1;
                let times = u32::try_from(times).unwrap_or(u32::MAX);
                host.multiplier = host.multiplier.saturating_sub(times);
            }
        }
    }

    /// Ejects by the rates of the interval that ends at `at`, and begins the next one.
    fn evaluate_rates(&mut self, at: u64) {
        let mut rates = core::mem::take(&mut self.rates);
        if let Some(SuccessRate {
            factor,
            minimum_hosts,
            request_volume,
        }) = self.config.success_rate
        {
            self.rates_from(request_volume, &mut rates);
            if rates.len() >= minimum_hosts as usize
                && let Some((_, threshold)) = threshold(rates.iter().map(|r| r.1), factor)
            {
                for &(instance, rate) in &rates {
                    if rate < threshold {
                        self.eject(instance, at);
                    }
                }
            }
        }
        if let Some(rule) = self.config.failure_percentage {
            self.rates_from(rule.request_volume, &mut rates);
            if rates.len() >= rule.minimum_hosts as usize {
                for &(instance, _) in &rates {
                    let Host {
                        total, succeeded, ..
                    } = self.hosts[instance as usize];
                    // A quotient of whole numbers is rounded correctly: 85 of 100 is 0.85.
                    let failed = f64::from(total - succeeded) / f64::from(total);
                    let too_many = match self.config.rules {
                        EjectionRules::Grpc => failed > rule.threshold,
                        EjectionRules::Envoy | EjectionRules::Nginx => failed >= rule.threshold,
                    };
                    if too_many {
                        self.eject(instance, at);
                    }
                }
            }
        }
        self.rates = rates;
        for host in &mut self.hosts {
            host.total = 0;
            host.succeeded = 0;
        }
    }

    /// The success rates, in per cent as in Envoy, of the instances that are not ejected and have enough requests.
    fn rates_from(&self, request_volume: u32, rates: &mut Vec<(u32, f64)>) {
        rates.clear();
        let hosts = (0..).zip(&self.hosts);
        rates.extend(
            hosts
                .filter(|(_, host)| !host.is_ejected && host.total >= request_volume.max(1))
                .map(|(i, host)| (i, f64::from(host.succeeded) * 100.0 / f64::from(host.total))),
        );
    }

    /// Whether one more instance may be ejected.
    fn has_room(&self) -> bool {
        let share = |ejected: u32| f64::from(ejected) / f64::from(self.members);
        let within = match self.config.rules {
            EjectionRules::Envoy => share(self.ejected + 1) <= self.config.max_ejection,
            EjectionRules::Grpc => share(self.ejected) < self.config.max_ejection,
            EjectionRules::Nginx => true,
        };
        within || self.config.always_eject_one && self.ejected == 0
    }

    /// Ejects unless too many are already.
    fn eject(&mut self, instance: u32, at: u64) {
        if !self.has_room() {
            return;
        }
        let multiplier = self.hosts[instance as usize].multiplier;
        // The product may exceed the maximum once, as in Envoy, so it takes one step more to decrease.
        let limit = self
            .config
            .max_ejection_time
            .saturating_add(self.config.base_ejection_time);
        let grows = self
            .config
            .base_ejection_time
            .saturating_mul(u64::from(multiplier))
            < limit;
        let host = &mut self.hosts[instance as usize];
        host.is_ejected = true;
        host.since = at;
        host.multiplier += u32::from(grows);
        self.ejected += 1;
        self.list();
    }

    /// How long an ejection lasts.
    fn ejection_time(&self, multiplier: u32) -> Duration {
        if self.config.rules == EjectionRules::Nginx {
            return self.config.base_ejection_time;
        }
        self.config
            .base_ejection_time
            .saturating_mul(u64::from(multiplier))
            .min(self.config.max_ejection_time)
    }

    fn list(&mut self) {
        self.usable.clear();
        let hosts = (0..).zip(&self.hosts);
        self.usable
            .extend(hosts.filter(|(_, host)| !host.is_ejected).map(|(i, _)| i));
    }
}

/// The mean of the rates, and the one below which an instance is an outlier: the mean less `factor`
/// standard deviations of the whole population. `None` without rates.
pub(crate) fn threshold(
    rates: impl ExactSizeIterator<Item = f64> + Clone,
    factor: f64,
) -> Option<(f64, f64)> {
    if rates.len() == 0 {
        return None;
    }
    let n = rates.len() as f64;
    let mean = rates.clone().sum::<f64>() / n;
    let variance = rates.map(|rate| (rate - mean) * (rate - mean)).sum::<f64>() / n;
    Some((mean, mean - factor * libm::sqrt(variance)))
}

#[cfg(test)]
mod tests;
