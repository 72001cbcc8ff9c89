//! The processes and instances of a service as its spans show them, and how many requests each serves at a time.

use super::requests::{Request, Requests};
use super::statistics::Statistics;
use recordings::occupancy::{AtLevel, Occupancy, Stay};
use recordings::spans::{CLOCK_ERROR_NS, Name, Place, is_whole_tick};
use sorted::{SortedMap, SortedSet};
use system::{CALLERS_LIMIT, Origin, Runtime, Sourced};

/// An instance: its host, and its port, as a host may have several.
pub(super) type Instance = (Name, u16);

/// The processes of one service.
#[derive(Debug, Default)]
pub(super) struct Processes {
    /// Each with its instance, and the requests in it.
    pub(super) all: SortedMap<Place, (Instance, Occupancy)>,
    pub(super) requests: usize,
    /// How far their clock may be off.
    pub(super) slack: u64,
    /// Whether all requests come from callers without spans: a limit may be that of their connections.
    is_entry: bool,
}

impl Processes {
    /// Those of each service that has spans of its own.
    pub(super) fn of_all(requests: &Requests, stats: &Statistics) -> SortedMap<Name, Self> {
        // A call that took much longer than usual beyond its callee's span may have waited before that span.
        let mut came = vec![None; requests.all.len()];
        for call in requests
            .all
            .iter()
            .flat_map(|request| requests.calls(request))
        {
            if let (Some(at), Some(transit)) = (call.callee, call.transit) {
                let callee = &requests.all[at as usize];
                let usual = stats.quickest.get(&requests.service_of(callee.endpoint));
                let wait = transit.saturating_sub(2 * usual.copied().unwrap_or(0));
                came[at as usize] = Some(callee.start.saturating_sub(wait));
            }
        }
        let mut stays: SortedMap<(Name, Place), (u16, Vec<Stay>)> = SortedMap::new();
        for (request, came) in requests.all.iter().zip(came) {
            let (port, stays) = stays
                .entry((requests.service_of(request.endpoint), request.place))
                .or_default();
            *port = request.port.max(*port);
            let (start, end, trace) = (request.start, request.end(), request.trace);
            stays.push(Stay {
                start,
                end,
                came,
                trace,
            });
        }
        let mut all: SortedMap<Name, Self> = SortedMap::new();
        for ((service, place), (port, stays)) in stays {
            let processes = all.entry(service).or_default();
            if stays.iter().all(|stay| is_whole_tick(stay.start)) {
                processes.slack = CLOCK_ERROR_NS;
            }
            processes.requests += stays.len();
            let occupancy = Occupancy::new(stays, processes.slack);
            processes.all.insert(place, ((place.host, port), occupancy));
        }
        let inner = requests.all.iter().filter(|request| !request.root);
        let inner =
            SortedSet::from_iter(inner.map(|request| requests.service_of(request.endpoint)));
        for (service, processes) in &mut all {
            processes.is_entry = !inner.contains(service);
        }
        all
    }

    pub(super) fn instance_of(&self, request: &Request) -> Instance {
        self.all[&request.place].0
    }

    /// Whether the spans tell processes apart.
    pub(super) fn are_named(&self) -> bool {
        self.all.iter().all(|(place, _)| place.process.is_some())
    }

    /// The most processes that ran at the same time.
    pub(super) fn count(&self) -> u32 {
        at_once(
            self.all
                .iter()
                .map(|(_, (_, occupancy))| occupancy.lifetime()),
        )
    }

    /// The most requests that one process had at a time.
    pub(super) fn peak(&self) -> u32 {
        self.all
            .iter()
            .map(|(_, (_, occupancy))| occupancy.peak())
            .max()
            .unwrap_or(0)
            .max(1)
    }

    pub(super) fn at_peak(&self) -> AtLevel {
        let places: Vec<&Occupancy> = self
            .all
            .iter()
            .map(|(_, (_, occupancy))| occupancy)
            .collect();
        AtLevel::new(&places, self.peak())
    }

    /// The most hosts and ports that served at the same time, and how many there were in all.
    pub(super) fn addresses(&self) -> (u32, usize) {
        let mut lifetimes: SortedMap<Instance, Option<[u64; 2]>> = SortedMap::new();
        for (instance, occupancy) in self.all.values() {
            let [start, end] = occupancy.lifetime();
            let known = lifetimes
                .entry(*instance)
                .or_default()
                .get_or_insert([start, end]);
            *known = [known[0].min(start), known[1].max(end)];
        }
        (
            at_once(lifetimes.values().flatten().copied()),
            lifetimes.len(),
        )
    }

    /// The number of instances, if the spans name hosts or processes.
    pub(super) fn instances(&self) -> Option<Sourced<u32>> {
        let (at_once, all) = self.addresses();
        let has_hosts = self.all.iter().any(|(place, _)| place.host.is_some());
        let measured = Origin::Measured(self.requests);
        let (count, origin) = if at_once as usize != all && self.requests < 8 * all {
            (
                at_once,
                Origin::Assumed(format!("the spans name {all}, but not at the same time")),
            )
        } else if has_hosts || all > 1 {
            (at_once, measured)
        } else if !self.are_named() {
            return None;
        } else if self.count() == 1 {
            (1, measured)
        } else if self.peak() == 1 {
            (
                1,
                Origin::assumed(
                    "the spans name no host; processes with one request each are workers",
                ),
            )
        } else {
            (
                self.count(),
                Origin::assumed("the spans name no host: one for each process"),
            )
        };
        Some(Sourced::new(count, origin))
    }

    /// Completes what files state with what the spans show. A sample of the traces shows no limit.
    pub(super) fn complete(&self, instances: u32, is_sample: bool, runtime: &mut Runtime) {
        let measured = |value| Some(Sourced::new(value, Origin::Measured(self.requests)));
        let is_stated = |value: &Option<Sourced<u32>>| {
            value
                .as_ref()
                .is_some_and(|value| value.origin.is_declared())
        };
        let seen = self.count().div_ceil(instances);
        let known = runtime
            .processes
            .as_ref()
            .map_or(0, |processes| processes.value);
        // Workers that were forked may look like one; event loops are started one by one.
        let mut guess = runtime.processes.iter();
        let is_settled = runtime.is_event_loop() && guess.any(|count| count.origin.is_assumed());
        if self.are_named() && !is_stated(&runtime.processes) && (seen > known || is_settled) {
            runtime.processes = measured(seen);
        }
        let threads = self.peak().div_ceil(self.hidden(instances, runtime));
        let full = self.at_peak();
        let known = runtime.threads.as_ref().map(|threads| threads.value);
        let is_event_loop = runtime.blocks.as_ref().is_some_and(|blocks| !blocks.value);
        if known.is_some_and(|known| known < threads) && !is_stated(&runtime.threads) {
            runtime.threads = None;
        }
        if is_stated(&runtime.threads) || is_event_loop || is_sample {
            return;
        }
        // Forked workers that never have two requests need no queue to be recognised.
        let is_forked = self.peak() == 1 && seen > 1 && full.held_back >= 20.0;
        if full.is_limit() && !is_forked && self.is_entry && known != Some(threads) {
            runtime.threads = Some(Sourced::assumed(threads, CALLERS_LIMIT));
        } else if full.is_limit() || is_forked {
            runtime.threads = measured(threads);
            runtime.blocks = runtime
                .blocks
                .take()
                .or(Some(Sourced::new(true, Origin::Measured(self.requests))));
        }
    }

    /// How many processes look like one in the spans.
    pub(super) fn hidden(&self, instances: u32, runtime: &Runtime) -> u32 {
        let processes = runtime.process_count();
        (instances.saturating_mul(processes) / self.count()).max(1)
    }
}

/// The most lifetimes that overlap.
fn at_once(lifetimes: impl Iterator<Item = [u64; 2]>) -> u32 {
    let stays = lifetimes.map(|[start, end]| Stay::new(start, end, 0));
    Occupancy::new(stays.collect(), 0).peak().max(1)
}
