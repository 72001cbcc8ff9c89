//! The operations of the services: what was measured of each, in the calm windows.

use super::families::Side;
use super::histogram::Times;
use super::series::{ALWAYS, Period, in_each};
use super::tally::Tally;
use super::timeline::merged;
use super::traffic::{Routes, Traffic};
use sorted::{Order, SortedMap};
use system::System;
use system::notation::names::{self, UsedNames};

/// A service keeps so many routes apart. More are likely to have an identifier in them.
const MAX_ROUTES: usize = 30;

/// An endpoint of the model.
pub(super) struct Operation<'a> {
    pub(super) service: String,
    pub(super) name: String,
    /// Its method and path.
    pub(super) route: Option<String>,
    pub(super) tally: Tally<'a>,
    /// Its requests in each window, and in all.
    pub(super) counts: Vec<f64>,
    pub(super) count: f64,
    pub(super) times: Times,
    /// The share that failed.
    pub(super) failing: f64,
    /// Its caller, if only that has measured it.
    pub(super) seen_by: Option<String>,
}

#[derive(Default)]
pub(super) struct Operations<'a> {
    pub(super) all: Vec<Operation<'a>>,
    /// By service: their positions.
    pub(super) by_service: SortedMap<String, Vec<usize>>,
    names: SortedMap<String, UsedNames>,
}

impl Operation<'_> {
    pub(super) fn is_job(&self) -> bool {
        self.tally.family.side == Side::Consumer
    }
}

impl<'a> Operations<'a> {
    pub(super) fn new(traffic: &Traffic<'a>, windows: &[Period], system: &mut System) -> Self {
        let mut operations = Self::default();
        for (service, routes) in &traffic.served {
            if let Some(service) = service {
                operations.add(service, None, routes, windows, system);
            }
        }
        let served = operations.by_service.clone();
        for ((caller, callee), routes) in &traffic.sent {
            // A proxy passes the calls on to services that have metrics.
            let passes_on = system
                .service(callee)
                .routes
                .iter()
                .any(|(to, _)| served.contains_key(to));
            if !served.contains_key(callee) && !passes_on {
                if served.contains_key(caller) {
                    operations.add(callee, Some(caller), routes, windows, system);
                } else {
                    system.note(
                        caller,
                        format!(
                            "has no metrics of its requests: its calls of {callee} are left out"
                        ),
                    );
                }
            }
        }
        operations
    }

    fn add(
        &mut self,
        service: &str,
        caller: Option<&String>,
        routes: &Routes<'a>,
        windows: &[Period],
        system: &mut System,
    ) {
        let periods = merged(windows);
        let mut routes = Vec::from_iter(
            routes
                .iter()
                .map(|((route, _), tally)| (route.clone(), tally.clone())),
        );
        let absent = routes.extract_if(.., |(_, tally)| tally.count(&periods) == 0.0);
        for (route, _) in absent.filter(|(_, tally)| tally.count(&[ALWAYS]) > 0.0) {
            let text = "has requests only while the system was slow, so its time is unknown: it is left out";
            system.note(format!("{service}.{}", names::endpoint(&route)), text);
        }
        if routes.len() > MAX_ROUTES {
            system.note(
                service,
                format!(
                    "has {} routes: the rare ones are joined as `other`",
                    routes.len()
                ),
            );
            routes
                .order_by_cached_key(|(_, tally)| std::cmp::Reverse(tally.count(&periods) as u64));
            for (_, rare) in routes.split_off(MAX_ROUTES) {
                match routes[MAX_ROUTES - 1..]
                    .iter_mut()
                    .find(|(_, it)| std::ptr::eq(it.family, rare.family) && it.unit == rare.unit)
                {
                    Some((_, other)) => other.parts.extend(rare.parts),
                    None => routes.push((String::new(), rare)),
                }
            }
            routes[MAX_ROUTES - 1..]
                .iter_mut()
                .for_each(|(route, _)| *route = "other".to_owned());
        }
        let all = Vec::from_iter(routes.iter().map(|(route, _)| route.clone()));
        for (route, tally) in routes {
            let Some(times) = tally.times(&periods) else {
                continue;
            };
            let name = match caller {
                Some(caller) => names::endpoint(&format!("{caller} {route}")),
                None => names::endpoint_beside(&route, |other| all.iter().any(|own| own == other)),
            };
            let counts = in_each(&tally.counters(), windows);
            self.by_service
                .entry(service.to_owned())
                .or_default()
                .push(self.all.len());
            self.all.push(Operation {
                service: service.to_owned(),
                name: names::unused(&name, self.names.entry(service.to_owned()).or_default()),
                route: route.contains(" /").then_some(route),
                count: counts.iter().sum(),
                counts,
                times,
                failing: tally.failing(&periods),
                tally,
                seen_by: caller.cloned(),
            });
        }
    }

    pub(super) fn of(&self, service: &str) -> &[usize] {
        self.by_service.get(service).map_or(&[], Vec::as_slice)
    }
}
