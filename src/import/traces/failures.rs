//! The timeouts and retries that traces show. A file's settings come first.

use super::Traces;
use super::handler::Retries;
use super::requests::{EndpointId, Target};
use recordings::quantiles::median;
use recordings::spans::Name;
use sorted::SortedMap;
use system::notation::{digits, duration, guess};
use system::{CallSettings, Origin, Slot, Sourced, Step, System, users_of};

/// Where a timeout may be. One that traces show is that of an attempt.
const TIMEOUTS: [Slot; 4] = [
    Slot::AttemptTimeout,
    Slot::Timeout,
    Slot::TimeLimit,
    Slot::OuterTimeLimit,
];

/// The attempts of one service's calls to an endpoint.
#[derive(Default)]
pub(super) struct Attempts {
    /// The times of those that succeeded.
    pub(super) answered: Vec<u64>,
    /// The times of those that failed without an answer, each with whether the callee worked on.
    pub(super) unanswered: Vec<(u64, bool)>,
}

impl Traces {
    pub(super) fn add_failure_handling(&self, system: &mut System) {
        let mut retries: SortedMap<(Name, EndpointId), Retries> = SortedMap::new();
        for (from, target, seen) in &self.retries {
            if let Target::Endpoint(id) = target {
                retries
                    .entry((self.requests.service_of(*from), *id))
                    .or_default()
                    .add(seen);
            }
        }
        for ((from, id), seen) in retries.iter().filter(|(_, seen)| seen.attempts > 1) {
            let is_independent = !self.add_transient_failures((*from, *id), seen, system);
            let (from, layer) = (&self.naming.services[from], retry(seen, is_independent));
            self.add_layer(from, *id, &[Slot::Retry], layer, system);
        }
        for ((from, id), attempts) in self.attempts().iter() {
            self.add_unanswered(&self.naming.services[from], *id, attempts, system);
        }
        for users in &self.users {
            let Some(id) = users.endpoint(self) else {
                continue;
            };
            let from = users_of(&users.name);
            if users.retries.attempts > 1 {
                self.add_layer(
                    &from,
                    id,
                    &[Slot::Retry],
                    retry(&users.retries, true),
                    system,
                );
            }
            self.add_unanswered(&from, id, &users.attempts, system);
        }
    }

    /// Adds the timeout that explains the attempts without an answer, or else a doubt that the model lacks them.
    fn add_unanswered(&self, from: &str, id: EndpointId, attempts: &Attempts, system: &mut System) {
        /// Fewer are within the tolerance of a comparison of availabilities.
        const MIN_SHARE: f64 = 0.01;
        let count = attempts.unanswered.len();
        let all = count + attempts.answered.len();
        // The failed calls of a callee without spans are its own failures.
        let has_spans = !self.requests.endpoints[id as usize].unrecorded;
        if let Some(layer) = attempts.timeout() {
            self.add_layer(from, id, &TIMEOUTS, layer, system);
        } else if has_spans && count as f64 >= MIN_SHARE * all as f64 && count > 1 {
            let (service, endpoint) = self.naming.of(&self.requests, id);
            let text = format!(
                "{count} calls from {from} failed without an error in its own spans, as during an outage: the model lacks \
                 these failures, so add their cause to `faults`"
            );
            system.doubt(format!("{service}.{endpoint}"), text);
        }
    }

    /// In the model, each attempt fails alike. If retries succeeded far more often than that, the callee only keeps the
    /// error rate that explains the lost calls, and the other retries become second calls. Returns whether that is so.
    fn add_transient_failures(
        &self,
        (from, id): (Name, EndpointId),
        seen: &Retries,
        system: &mut System,
    ) -> bool {
        /// If so many lost calls are expected, chance seldom leaves less than half of them.
        const MIN_EXPECTED: f64 = 10.0;
        let (caller, (callee, name)) = (
            &self.naming.services[&from],
            self.naming.of(&self.requests, id),
        );
        let [calls, failed, lost, attempts] =
            [seen.calls, seen.failed, seen.lost, seen.attempts].map(f64::from);
        let expected = calls * libm::pow(failed / calls, attempts);
        let callers =
            system.names_of(|service| service.calls().any(|call| call == (&*callee, &*name)));
        if expected < MIN_EXPECTED.max(2.0 * lost) || callers != [&**caller] {
            return false;
        }
        let mut endpoints = system.service(&callee).endpoints.iter_mut();
        let last = endpoints
            .find(|endpoint| endpoint.name == name)
            .and_then(|endpoint| endpoint.steps.last_mut());
        let Some(Step::Fail(rate)) = last else {
            return false;
        };
        *rate = Sourced::recorded(
            libm::pow(lost / calls, 1.0 / attempts),
            "the calls that failed in spite of their retries",
        );
        let retries = seen.pauses.iter().map(Vec::len).sum::<usize>() as f64;
        let attempts_per_call = (1.0 - lost / calls) / (1.0 - rate.value);
        let twice = (((calls + retries) / attempts_per_call - calls) as u32).min(seen.calls);
        for own in &mut system.service(caller).endpoints {
            Step::replace(&mut own.steps, &|step| match &step {
                Step::Call {
                    service, endpoint, ..
                } if *service == callee && *endpoint == name => {
                    let ways = [
                        (seen.calls - twice, vec![step.clone()]),
                        (twice, vec![step; 2]),
                    ];
                    vec![Step::Choose(
                        ways.into_iter().filter(|(weight, _)| *weight > 0).collect(),
                    )]
                }
                _ => vec![step],
            });
        }
        let text = format!(
            "its failures are not independent: {failed} first attempts failed, but only {lost} calls in the end. The model \
             has the successful retries as second calls, so it does not show what fewer attempts would lose"
        );
        system.doubt(format!("{callee}.{name}"), text);
        true
    }

    /// Adds a layer in the first of the slots, unless a file has set one of them.
    fn add_layer(
        &self,
        from: &str,
        id: EndpointId,
        slots: &[Slot],
        layer: Sourced<String>,
        system: &mut System,
    ) {
        let (to, endpoint) = self.naming.of(&self.requests, id);
        let fitting = system
            .settings
            .iter()
            .filter(|known| known.fits(from, &to, &endpoint).is_some());
        let is_hedged =
            slots == [Slot::Retry] && fitting.clone().any(|known| known.grpc_hedge.is_some());
        let mut layers = fitting.flat_map(|known| &known.layers);
        if !is_hedged
            && !layers.any(|(slot, layer)| slots.contains(slot) && !layer.origin.is_assumed())
        {
            let mut settings = CallSettings::between(from, &to);
            settings.endpoint = Some(endpoint);
            settings.layers.push((slots[0], layer));
            system.settings.push(settings);
        }
    }

    fn attempts(&self) -> SortedMap<(Name, EndpointId), Attempts> {
        let requests = &self.requests;
        let mut all: SortedMap<(Name, EndpointId), Attempts> = SortedMap::new();
        for request in &requests.all {
            for call in requests.calls(request) {
                let Target::Endpoint(id) = call.target else {
                    continue;
                };
                let attempts = all
                    .entry((requests.service_of(request.endpoint), id))
                    .or_default();
                let time = call.end - call.start;
                match call.callee.map(|at| &requests.all[at as usize]) {
                    _ if !call.failed => attempts.answered.push(time),
                    // A span may end just after its response was sent.
                    Some(callee)
                        if callee.unsuccessful && (call.answered || callee.duration <= time) => {}
                    callee => attempts
                        .unanswered
                        .push((time, callee.is_some_and(|callee| callee.duration > time))),
                }
            }
        }
        all
    }
}

impl Attempts {
    /// The layer with the time at which most unanswered attempts ended, if no answer took longer. Timers are late, never early.
    fn timeout(&self) -> Option<Sourced<String>> {
        let longest = self.answered.iter().copied().max().unwrap_or(0);
        // Refused connections end at once.
        let late = self
            .unanswered
            .iter()
            .filter(|(time, _)| *time >= longest / 20 * 19);
        let usual = median(late.clone().map(|(time, _)| *time));
        let alike: Vec<&(u64, bool)> = late
            .clone()
            .filter(|(time, _)| time.abs_diff(usual) <= usual / 20)
            .collect();
        let is_certain = alike.iter().any(|(_, worked_on)| *worked_on);
        let stands_out =
            !self.answered.is_empty() && usual / 2 > median(self.answered.iter().copied());
        // The slowest of many slow errors are alike, too.
        let slow = self
            .unanswered
            .iter()
            .filter(|(time, _)| *time >= usual / 2);
        let is_timeout = 2 * alike.len() > late.count().max(slow.count())
            && (is_certain || alike.len() > 1 && stands_out);
        let earliest = alike
            .iter()
            .map(|(time, _)| *time as f64)
            .reduce(f64::min)
            .filter(|time| is_timeout && *time >= 1e6)?;
        // People write two digits.
        let unit = libm::pow(10.0, libm::log10(earliest * 1.002).floor() - 1.0);
        let time = (earliest * 1.002 / unit).floor() * unit;
        if alike.len() == 1 {
            let [time, high] = [time, 10.0 * time].map(duration);
            let guess = guess::between(&time, &time, high, "the client's timeout");
            let why = "only one call was given up, which may have had another cause";
            return Some(Sourced::assumed(format!("timeout: {guess}"), why));
        }
        let origin = Origin::Measured(self.answered.len() + self.unanswered.len());
        Some(Sourced::new(format!("timeout: {}", duration(time)), origin))
    }
}

/// The layer for these retries. Only a call that has failed for good shows how many attempts there are.
fn retry(seen: &Retries, is_independent: bool) -> Sourced<String> {
    let pauses: Vec<f64> = seen
        .pauses
        .iter()
        .map(|pauses| median(pauses.iter().copied()) as f64)
        .collect();
    let backoff = match *pauses {
        [first, second, ..] if first >= 5e6 && second > 1.4 * first => {
            format!(
                ", backoff: {{exponential: {{initial: {}, factor: {}}}}}",
                duration(first),
                digits(second / first)
            )
        }
        [first, ..] if first >= 5e6 => format!(", backoff: {}", duration(first)),
        _ => String::new(),
    };
    if seen.exhausted == seen.attempts {
        let text = format!("retry: {{attempts: {}{backoff}}}", seen.attempts.min(100));
        return Sourced::new(text, Origin::Measured(seen.calls as usize));
    }
    // In the model each attempt fails alike: it needs so many that none of the traced calls would have failed.
    let share = f64::from(seen.failed) / f64::from(seen.calls);
    let failing = |attempts: &u32| f64::from(seen.calls) * share.powi(*attempts as i32);
    let least = seen.attempts.min(100);
    let enough = (least..=10)
        .find(|attempts| failing(attempts) < if *attempts == least { 0.5 } else { 0.02 });
    let attempts = if seen.calls < 8 || !is_independent {
        least
    } else {
        enough.unwrap_or(10).max(least)
    };
    let attempts = guess::between(
        attempts,
        least,
        (attempts + 2).min(100),
        "the client's number of retries",
    );
    let why = format!(
        "{} attempts were seen, and no call that used up all",
        seen.attempts
    );
    Sourced::assumed(format!("retry: {{attempts: {attempts}{backoff}}}"), &why)
}
