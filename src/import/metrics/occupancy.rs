//! What services had in use on average. By Little's law, that is the time for which it was held in each second.

use super::cpu::{Cpu, of_services};
use super::families::{Fact, OF_SERVICE};
use super::naming::{Naming, candidates};
use super::platform::origin;
use super::series::{Period, Series, extent, rate, seconds, total};
use super::store::Recording;
use super::traffic::{Traffic, counters};
use sorted::SortedMap;
use system::{InUse, Pool, Sourced, System};

/// `calm` are the periods from which the model has its times; without them, the whole recording counts.
pub(super) fn add(
    recording: &Recording,
    (traffic, cpu): (&Traffic<'_>, &Cpu<'_>),
    naming: &Naming<'_>,
    calm: Option<&[Period]>,
    system: &mut System,
) {
    let mut held = of_services(recording, Fact::ConnectionUse, naming);
    for (name, routes) in &traffic.served {
        // Others count only a sample, or include the time before a request gets its thread.
        let is_own = routes
            .values()
            .all(|tally| !tally.family.is_of_spans && !tally.family.is_of_proxy);
        let (Some(name), requests) = (name.as_ref().filter(|_| is_own), counters(routes)) else {
            continue;
        };
        let whole = [extent(requests.iter().map(|series| series.span()))];
        let periods = calm.unwrap_or(&whole);
        let per_second = |all: Vec<&Series>| total(all, periods) / seconds(periods);
        let is_amount = |amount: &f64| *amount > 0.0 && amount.is_finite();
        let Some(rate) = Some(per_second(requests)).filter(is_amount) else {
            continue;
        };
        let connections = held
            .remove(name)
            .map(|all| Sourced::new(per_second(all.clone()), origin(all[0])));
        let connections = connections.filter(|count| is_amount(&count.value));
        let times = routes
            .values()
            .map(|tally| per_second(tally.sums()) * tally.unit / 1e9);
        let service = system.service(name);
        if connections.is_some() && service.runtime.pools.is_empty() {
            service.runtime.pools.push(Pool::new(None, None));
        }
        service.load.in_use = InUse {
            rate,
            connections,
            pool: None,
            requests: Some(times.sum()).filter(is_amount),
            cores: cpu.get(name).map(|usage| usage.cores(periods)),
        };
    }
    add_guarded_calls(recording, naming, system);
}

/// The calls per second under each name of Resilience4j. A breaker counts attempts, so it comes before a retry.
fn add_guarded_calls(recording: &Recording, naming: &Naming<'_>, system: &mut System) {
    for (_, all) in recording.stating(Fact::GuardedCalls) {
        let mut rates = SortedMap::new();
        for series in all {
            let service = candidates(series, OF_SERVICE)
                .find_map(|name| naming.at(series.label("namespace"), name));
            if let Some(key) = service.zip(series.label("name").map(str::to_owned)) {
                *rates.entry(key).or_default() += rate(&[series]);
            }
        }
        rates.extend(std::mem::take(&mut system.code_names.rates));
        system.code_names.rates = rates;
    }
}
