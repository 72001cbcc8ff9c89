//! The load from outside: its rate over time, and how the system answered at each level of it.

use super::handlers::Evidence;
use super::operations::Operation;
use super::profile;
use super::series::{Form, Period, Series, in_each, seconds};
use super::timeline::{merged, windows};
use super::traffic::{self, Traffic};
use sorted::{SortedMap, SortedSet};
use system::notation::names::{self, UsedNames};
use system::{GapKind, LoadStep, Origin, Rate, Recorded, Sourced, StepRequests, System, Workload};

/// Gives the rates that services have recorded to the workloads of other files.
pub(super) fn add_rates(traffic: &Traffic<'_>, system: &mut System) {
    let mut starts: SortedMap<&str, f64> = SortedMap::new();
    for series in traffic.served.values().flat_map(traffic::counters) {
        let start = starts.entry(&series.file).or_insert(f64::MAX);
        *start = start.min(series.span().0);
    }
    let (are_services_open, has_names) = (
        system.services.is_empty(),
        traffic.served.keys().any(Option::is_some),
    );

    for (service, routes) in &traffic.served {
        if are_services_open && (service.is_some() || !has_names) {
            system
                .service(service.as_deref().unwrap_or("service"))
                .entry = true;
        }
        let own = traffic::counters(routes);
        let mut windows = windows(&own);
        let Some(&(first, _)) = windows.first() else {
            continue;
        };
        if own
            .iter()
            .all(|series| series.form == Form::Rate && series.points.len() == 2)
        {
            system.note(
                &*own[0].file,
                "is an instant query: use `query_range` to get the load over time",
            );
        }
        let mut counts = in_each(&own, &windows);
        // What other services send is no load from outside.
        let calls = traffic.calls().filter(|((from, to), _)| {
            Some(to) == service.as_ref() && system.find(from).is_some_and(|it| it.is_traced())
        });
        for (_, sent) in calls {
            counts
                .iter_mut()
                .zip(traffic::counts(sent, &windows))
                .for_each(|(all, sent)| *all = (*all - sent).max(0.0));
        }
        note_gaps(&own, system);
        // The first value of a rate is often missing. A series that begins still later had no load.
        let start = starts[&*own[0].file];
        if first - start > 0.99 * own[0].spacing {
            let is_late = first - start > 2.5 * own[0].spacing;
            counts.insert(
                0,
                if is_late {
                    0.0
                } else {
                    counts[0] * (first - start) / seconds(&windows[..1])
                },
            );
            windows.insert(0, (start, first));
            if is_late {
                system.note(
                    &*own[0].file,
                    "a series begins later than others: it has no load until then",
                );
            }
        }
        let counted = Vec::from_iter(windows.iter().copied().zip(counts));
        let is_guessed = routes.values().all(|tally| tally.family.is_other());
        let rate = profile::steps(&if is_guessed {
            counted
        } else {
            profile::without_chance(&counted)
        });
        let rate = Sourced::new(rate, Origin::Recorded(own[0].file.to_string()));
        system.recorded.push(Recorded {
            service: service.clone(),
            rate,
        });
        // Samples of traces show the mix of routes less well.
        let count = |workload: &Workload| {
            let mut routes = routes
                .iter()
                .filter(|((route, _), _)| names::endpoint(route) == workload.endpoint);
            routes
                .next()
                .map(|(_, tally)| tally.count(&merged(&windows)) / seconds(&windows))
                .filter(|rate| *rate > 0.0)
        };
        let mut own = Vec::from_iter(
            system
                .workloads
                .iter_mut()
                .filter(|it| Some(&it.service) == service.as_ref()),
        );
        let rates = own
            .iter()
            .map(|workload| count(workload))
            .collect::<Option<Vec<_>>>();
        own.iter_mut()
            .zip(rates.into_iter().flatten())
            .for_each(|(it, rate)| it.rate.value = Rate::Constant(rate));
    }
}

fn note_gaps(all: &[&Series], system: &mut System) {
    let most = all.iter().max_by(|a, b| a.missing.total_cmp(&b.missing));
    if let Some(series) = most.filter(|series| series.missing > 0.0) {
        let text = format!(
            "a series has no values for {:.0} s: it has no load in that time",
            series.missing
        );
        system.note(&*series.file, text);
    }
}

impl Evidence<'_> {
    /// The operations with requests from outside, each with their share of all its requests.
    fn entries(&self) -> impl Iterator<Item = (usize, &Operation<'_>, f64)> {
        let all = self
            .operations
            .all
            .iter()
            .zip(&self.calls.outside)
            .enumerate();
        all.map(|(at, (operation, share))| (at, operation, *share))
            .filter(|(.., share)| *share > 0.01)
    }

    /// The requests per second from outside, as they were counted.
    pub(super) fn rate(&self) -> f64 {
        let all = merged(&self.timeline.all);
        self.entries()
            .map(|(_, it, share)| share * it.tally.count(&all))
            .sum::<f64>()
            / seconds(&all)
    }

    /// Adds a workload for each entry. Those of one service rise and fall together. `origin` is that of their `factor`.
    pub(super) fn add_workloads(&self, factor: f64, origin: Option<Origin>, system: &mut System) {
        let (entries, windows) = (Vec::from_iter(self.entries()), &self.timeline.all);
        let mut taken = UsedNames::default();
        for own in entries.chunk_by(|(_, a, _), (_, b, _)| a.service == b.service) {
            let counters = Vec::from_iter(
                own.iter()
                    .flat_map(|(_, operation, _)| operation.tally.counters()),
            );
            note_gaps(&counters, system);
            let counted = Vec::from_iter(windows.iter().copied().zip(in_each(&counters, windows)));
            let all: f64 = counted.iter().map(|(_, count)| count).sum();
            let rate = match profile::steps(&profile::without_chance(&counted)) {
                Rate::Profile(steps, _) if steps.len() == 1 => Rate::Constant(steps[0].1),
                rate => rate,
            };
            for (_, operation, share) in own {
                let (service, name, tally) =
                    (&operation.service, &operation.name, &operation.tally);
                let count = share * tally.count(&merged(windows));
                let origin = origin
                    .clone()
                    .unwrap_or(Origin::Measured(count.max(1.0) as usize));
                if let Rate::Profile(_, length) = rate {
                    system.length = Some((
                        length,
                        Origin::Recorded("the length of the recording".into()),
                    ));
                }
                let is_plain = name == "request" || taken.contains_key(name);
                let own = if is_plain {
                    format!("{service}_{name}")
                } else {
                    name.clone()
                };
                system.workloads.push(Workload {
                    name: names::unused(&own, &mut taken),
                    service: service.clone(),
                    endpoint: name.clone(),
                    rate: Sourced::new(rate.scaled(factor * count / all), origin),
                    users: None,
                });
            }
        }
        let services = Vec::from_iter(
            entries
                .chunk_by(|a, b| a.1.service == b.1.service)
                .map(|own| &*own[0].1.service),
        );
        if services.len() > 1 {
            self.add_unknown_callers(services, system);
        }
    }

    /// Of several `services` with workloads, one that nothing connects to users or to another is likely to be called by one.
    fn add_unknown_callers(&self, services: Vec<&str>, system: &mut System) {
        let all = &self.operations.all;
        let mut connected =
            SortedSet::from_iter(self.traffic.passed.keys().map(|(_, callee)| &**callee));
        for (caller, calls) in all.iter().zip(&self.calls.of) {
            let callees = calls.iter().map(|call| &all[call.to]);
            for callee in callees.filter(|callee| callee.seen_by.is_none() && !callee.is_job()) {
                connected.extend([&*caller.service, &*callee.service]);
            }
        }
        let (known, isolated): (Vec<_>, Vec<_>) = services.into_iter().partition(|name| {
            connected.contains(name) || system.find(name).is_some_and(|service| service.entry)
        });
        if !isolated.is_empty() {
            let text = "nothing shows who calls them, so each has workloads of its own. A fault in a dependency does not \
                        reach its callers, and the load counts internal calls: import traces, metrics of clients, or \
                        files with the addresses that the services call";
            system.gap(GapKind::NoCalls, &names::listed(&isolated), text);
        }
        if known.len() > 1 {
            system.note_list(&known, "no metric or file shows who sends some of their requests: each has workloads of its own");
        }
    }

    /// Adds a step for each level of the load. `outside` are the nanoseconds that users wait longer than it shows.
    pub(super) fn add_levels(&self, factor: f64, outside: &[f64], system: &mut System) {
        for level in &self.timeline.levels {
            let periods: Vec<Period> = merged(level);
            let of = |(at, operation, share): (usize, &Operation<'_>, f64)| {
                let (tally, ms) = (&operation.tally, |time: f64| (time + outside[at]) / 1e6);
                let count = factor * share * tally.count(&periods);
                let quantiles = tally.quantiles(&[0.5, 0.95], &periods).into_iter();
                Some(StepRequests {
                    name: operation.route.clone().unwrap_or(operation.name.clone()),
                    target: Some(format!("{}.{}", operation.service, operation.name)),
                    count,
                    failed: count * tally.failing(&periods),
                    mean_ms: Some(ms(tally.times(&periods)?.mean)),
                    quantiles_ms: quantiles.map(|(share, time)| (share, ms(time))).collect(),
                    ..StepRequests::default()
                })
            };
            let requests = Vec::from_iter(self.entries().filter_map(of));
            let (source, seconds) = ("the metrics".to_owned(), seconds(level));
            if !requests.is_empty() {
                system.steps.push(LoadStep {
                    source,
                    seconds,
                    is_at_server: true,
                    requests,
                    ..LoadStep::default()
                });
            }
        }
    }
}
