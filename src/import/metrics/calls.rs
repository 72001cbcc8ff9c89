//! Which operation calls which, and how often. Metrics count the calls between services; the changing mix of routes shows
//! which route makes them.

use super::families::OF_CALLED_ROUTE;
use super::operations::{Operation, Operations};
use super::regression::{self, divide};
use super::series::{Period, Series};
use super::traffic::{self, SKEW, Traffic};
use sorted::SortedMap;
use system::System;
use system::notation::{percent, requests};

/// Counters of two services are read at different times. For that, their totals may differ by this share.
const COUNT_NOISE: f64 = 0.01;
/// A fitted number of calls may be off by so many standard errors, or by the error of dividing it among operations.
const STANDARD_ERRORS: f64 = 3.0;
const DIVISION_ERROR: f64 = 0.1;

/// The calls of one operation to another. A job is called through a queue.
#[derive(Clone, Copy)]
pub(super) struct Call {
    pub(super) to: usize,
    /// For each request of the caller.
    pub(super) each: f64,
    /// Whether the metrics show that it is this operation that makes them.
    pub(super) is_shown: bool,
    /// The standard error of `each`; infinite if it is a guess.
    error: f64,
}

pub(super) struct Calls {
    /// For each operation.
    pub(super) of: Vec<Vec<Call>>,
    /// For each operation: the share of its requests that come from outside.
    pub(super) outside: Vec<f64>,
}

/// Calls of one operation to any of a service's.
struct Source {
    from: usize,
    each: f64,
    is_shown: bool,
    error: f64,
    /// The operations whose paths the caller's metrics name; empty if they name none.
    targets: Vec<usize>,
}

impl Calls {
    pub(super) fn new(
        operations: &Operations<'_>,
        traffic: &Traffic<'_>,
        windows: &[Period],
        system: &mut System,
    ) -> Self {
        let all = &operations.all;
        let mut calls = Self {
            of: vec![Vec::new(); all.len()],
            outside: vec![0.0; all.len()],
        };
        let counted = counted_callers(operations, traffic, windows);
        let named = named_callers(system);
        let has_callers = |service: &str| {
            let mut named = named.get(service).into_iter().flatten();
            counted.contains_key(service) || named.any(|caller| !operations.of(caller).is_empty())
        };
        let is_front = |one: &Operation<'_>| !one.is_job() && !has_callers(&one.service);
        let front = Vec::from_iter((0..all.len()).filter(|at| is_front(&all[*at])));
        for (service, own) in &operations.by_service {
            let mut served = Vec::new();
            for &to in own {
                let from = match &all[to].seen_by {
                    Some(caller) => operations.of(caller).to_vec(),
                    None if all[to].is_job() => producers(service, operations, &front, system),
                    None => {
                        served.push(to);
                        continue;
                    }
                };
                calls.outside[to] = f64::from(from.is_empty());
                for source in sources(&all[to].counts, &from, all) {
                    let Source {
                        each,
                        is_shown,
                        error,
                        ..
                    } = source;
                    calls.of[source.from].push(Call {
                        to,
                        each,
                        is_shown,
                        error,
                    });
                }
            }
            let mut left = Vec::from_iter(
                (0..windows.len())
                    .map(|at| served.iter().map(|to| all[*to].counts[at]).sum::<f64>()),
            );
            let total: f64 = left.iter().sum();
            let (mut found, callers) =
                (Vec::new(), counted.get(&**service).filter(|_| total > 0.0));
            for (caller, counts) in callers.into_iter().flatten() {
                let targets = asked_for(traffic, caller, &served, all);
                let own = sources(counts, operations.of(caller), all).into_iter();
                found.extend(own.map(|source| Source {
                    targets: targets.clone(),
                    ..source
                }));
                left.iter_mut()
                    .zip(counts)
                    .for_each(|(left, count)| *left -= count);
            }
            // What a gateway has passed on comes from outside, whoever else names the service.
            let passed = traffic.passed.iter().filter(|((_, to), _)| to == service);
            let mut from_gateways = 0.0;
            for (_, routes) in passed {
                for (left, count) in left.iter_mut().zip(traffic::counts(routes, windows)) {
                    let count = count.min(left.max(0.0));
                    (*left, from_gateways) = (*left - count, from_gateways + count);
                }
            }
            let mut rest: f64 = left.iter().sum();
            // The files may name callers that do not count their calls.
            let silent = named.get(service).into_iter().flatten();
            let silent = silent.filter(|it| callers.is_none_or(|all| !all.contains_key(&***it)));
            let from = Vec::from_iter(silent.flat_map(|caller| operations.of(caller)).copied());
            if rest <= SKEW * total && (from_gateways == 0.0 || rest <= COUNT_NOISE * total) {
                if rest > SKEW / 5.0 * total {
                    let text = format!(
                        "{} of its requests have no known caller: they are treated as a scraping error, and left out",
                        percent(rest / total)
                    );
                    system.note(service, text);
                }
                rest = 0.0;
            } else if !from.is_empty() {
                let text = "no metric counts who calls it: the callers that the files name are assumed to make its requests";
                system.note(service, text);
                found.extend(sources(&left, &from, all));
                rest = 0.0;
            }
            calls.spread(&found, rest + from_gateways, &served, all);
        }
        calls.prefer_whole_numbers(all);
        calls
    }

    /// Rounds all calls to an operation, if each is within the error of its fit, and together they explain its requests.
    fn prefer_whole_numbers(&mut self, all: &[Operation<'_>]) {
        let mut explained = vec![Some(0.0); all.len()];
        for (caller, calls) in all.iter().zip(&self.of) {
            for Call {
                to, each, error, ..
            } in calls
            {
                let is_near =
                    (each - each.round()).abs() <= (STANDARD_ERRORS * error).max(DIVISION_ERROR);
                explained[*to] = explained[*to]
                    .filter(|_| is_near)
                    .map(|sum| sum + each.round() * caller.count);
            }
        }
        for calls in &mut self.of {
            for Call { to, each, .. } in calls.iter_mut() {
                let called = all[*to].count * (1.0 - self.outside[*to]);
                if explained[*to].is_some_and(|sum| (sum - called).abs() <= COUNT_NOISE * called) {
                    *each = each.round();
                }
            }
            calls.retain(|call| call.each > 0.0);
        }
    }

    /// Divides calls to a service, and the `outside` requests, among its operations: by how the numbers follow each other,
    /// fitted in turn to the totals of the operations and to those of the sources.
    fn spread(
        &mut self,
        sources: &[Source],
        outside: f64,
        served: &[usize],
        all: &[Operation<'_>],
    ) {
        let kinds = Vec::from_iter(sources.iter().map(|source| &*all[source.from].counts));
        let made = sources
            .iter()
            .map(|source| source.each * all[source.from].count);
        let made = Vec::from_iter(made.chain([outside]));
        let first = |to: &usize| {
            // A source with as many calls as the operation has requests is likely to make them.
            let is_as_many = |at: usize| (made[at] / all[*to].count - 1.0).abs() < SKEW / 2.0;
            let is_clear = (0..sources.len()).filter(|at| is_as_many(*at)).count() == 1;
            let likely = |at: usize| {
                if is_clear && !is_as_many(at) {
                    0.02
                } else {
                    1.0
                }
            };
            let guess = Vec::from_iter((0..sources.len()).map(|at| likely(at) * sources[at].each));
            let each = divide(&all[*to].counts, &kinds, &guess, 1.0).each;
            let counts = (0..sources.len()).map(|at| {
                let Source { from, targets, .. } = &sources[at];
                let is_possible = targets.is_empty() || targets.contains(to);
                f64::from(is_possible)
                    * (likely(at) * each[at] + 0.001 * guess[at])
                    * all[*from].count
            });
            Vec::from_iter(counts.chain([outside * all[*to].count / made.iter().sum::<f64>()]))
        };
        let mut table = Vec::from_iter(served.iter().map(first));
        for _ in 0..30 {
            for (row, to) in table.iter_mut().zip(served) {
                let factor = all[*to].count / row.iter().sum::<f64>().max(1e-12);
                row.iter_mut().for_each(|count| *count *= factor);
            }
            for (at, made) in made.iter().enumerate() {
                let factor = made / table.iter().map(|row| row[at]).sum::<f64>().max(1e-12);
                table.iter_mut().for_each(|row| row[at] *= factor);
            }
        }
        for (at, source) in sources.iter().enumerate() {
            // A small part of the calls, and of the requests that the operation gets, is noise.
            let rows = table.iter().map(|row| row[at]).zip(served);
            let is_large =
                |(count, to): &(f64, &usize)| *count > 0.15 * made[at].min(all[**to].count);
            let (large, small): (Vec<_>, Vec<_>) = rows.partition(is_large);
            let kept = if large.is_empty() { small } else { large };
            let sum: f64 = kept.iter().map(|(count, _)| count).sum();
            let is_shown = source.is_shown;
            let call = |(count, to): (f64, &usize)| Call {
                to: *to,
                each: source.each * count / sum,
                is_shown,
                error: source.error,
            };
            self.of[source.from].extend(kept.into_iter().map(call).filter(|call| call.each > 0.0));
        }
        for (row, to) in table.iter().zip(served) {
            self.outside[*to] = (row[sources.len()] / all[*to].count).min(1.0);
        }
    }
}

/// Which of the operations `from` make these calls.
fn sources(counts: &[f64], from: &[usize], all: &[Operation<'_>]) -> Vec<Source> {
    let total: f64 = counts.iter().sum();
    let kinds = Vec::from_iter(from.iter().map(|at| &*all[*at].counts));
    // Slow routes are more likely to call; above all one with as many requests as there are calls.
    let is_as_many = |at: &usize| (all[*at].count / total - 1.0).abs() < 0.02;
    let is_clear = from.iter().filter(|at| is_as_many(at)).count() == 1;
    let likely = |at: &usize| {
        if is_clear {
            f64::from(is_as_many(at))
        } else {
            all[*at].times.mean
        }
    };
    let mut found = divide(
        counts,
        &kinds,
        &Vec::from_iter(from.iter().map(likely)),
        1.0,
    );
    let most = found.each.iter().copied().fold(0.0, f64::max);
    for (each, error) in found.each.iter_mut().zip(&found.errors) {
        if *each < (2.5 * error).min(0.3 * most) && *error < 0.3 * most {
            *each = 0.0;
        }
    }
    regression::scale(&mut found.each, &kinds, total);
    let source = |at: usize| Source {
        from: from[at],
        each: found.each[at],
        is_shown: found.errors[at] < 0.3 * found.each[at],
        error: found.errors[at],
        targets: Vec::new(),
    };
    (0..from.len())
        .map(source)
        .filter(|source| source.each > 0.0)
        .collect()
}

/// Those of a service's operations that a caller asks for by their paths; none unless each of its calls has such a path.
fn asked_for(
    traffic: &Traffic<'_>,
    caller: &str,
    served: &[usize],
    all: &[Operation<'_>],
) -> Vec<usize> {
    let pair = (caller.to_owned(), all[served[0]].service.clone());
    let counters = traffic
        .sent
        .get(&pair)
        .map(traffic::counters)
        .unwrap_or_default();
    let of = |series: &Series| {
        let path = requests::route(series.values(OF_CALLED_ROUTE).next()?);
        let has_path = |to: &usize| {
            all[*to]
                .route
                .as_ref()
                .is_some_and(|route| route.split(' ').next_back() == Some(&path))
        };
        Some(Vec::from_iter(served.iter().copied().filter(has_path)))
            .filter(|found| !found.is_empty())
    };
    let found: Option<Vec<_>> = counters.into_iter().map(of).collect();
    found.unwrap_or_default().concat()
}

/// By callee and caller, the calls in each window that metrics count.
fn counted_callers<'a>(
    operations: &Operations<'_>,
    traffic: &'a Traffic<'_>,
    windows: &[Period],
) -> SortedMap<&'a str, SortedMap<&'a str, Vec<f64>>> {
    let mut counted: SortedMap<&str, SortedMap<&str, _>> = SortedMap::new();
    for ((caller, callee), routes) in traffic.calls() {
        if !operations.of(caller).is_empty() {
            let counts = traffic::counts(routes, windows);
            counted.entry(callee).or_default().insert(caller, counts);
        }
    }
    counted
}

/// By service: those whose files name it, or name a proxy in front of it.
fn named_callers(system: &System) -> SortedMap<String, Vec<String>> {
    let mut callers: SortedMap<String, Vec<String>> = SortedMap::new();
    for service in &system.services {
        for callee in service
            .callees
            .iter()
            .filter_map(|callee| system.find(&callee.value))
        {
            let behind = callee
                .routes
                .iter()
                .map(|(to, _)| to)
                .filter(|_| !callee.is_traced());
            for name in behind
                .chain([&callee.name])
                .filter(|name| **name != service.name)
            {
                callers
                    .entry(name.clone())
                    .or_default()
                    .push(service.name.clone());
            }
        }
    }
    callers
}

/// The operations that may send the jobs of a worker: those that know its broker, or else those of the `front`.
pub(super) fn producers(
    worker: &str,
    operations: &Operations<'_>,
    front: &[usize],
    system: &System,
) -> Vec<usize> {
    let brokers = system
        .find(worker)
        .map_or(&[][..], |worker| &worker.callees);
    let brokers = Vec::from_iter(brokers.iter().filter(|it| {
        operations
            .of(&it.value)
            .iter()
            .all(|at| operations.all[*at].seen_by.is_some())
    }));
    let senders = system
        .services
        .iter()
        .filter(|it| it.name != worker && brokers.iter().any(|broker| it.names(&broker.value)));
    let senders = senders
        .flat_map(|service| operations.of(&service.name))
        .copied();
    let senders = Vec::from_iter(
        senders.filter(|at| !operations.all[*at].is_job() && operations.all[*at].seen_by.is_none()),
    );
    if senders.is_empty() {
        front.to_vec()
    } else {
        senders
    }
}
