//! Tells the work of a service from the time that its requests lost to each other: in front of its workers, on its
//! cores, in its event loop.

use super::Traces;
use super::outside::Crowded;
use super::parts::{Part, Spent};
use super::processes::{Instance, Processes};
use super::requests::Request;
use recordings::contention::{Piece, Share, by_exclusion, by_slowdown, lost, occupancy};
use recordings::occupancy::{Integral, MAX_HANDOVER_NS, Occupancy, Stay};
use sorted::{Order, SortedMap, SortedSet};

use super::software::add_software;
use super::variant::Interval;
use recordings::quantiles::quantile;
use recordings::spans::{CLOCK_ERROR_NS, Name, Place};
use system::{CpuShare, Origin, Service, Sourced, System};

/// What requests did to each other at one service.
#[derive(Default)]
pub(super) struct Work {
    /// By process: the time in which all its workers were busy, and in which it computed while others had to wait.
    full: SortedMap<Place, Integral>,
    computing: SortedMap<Place, Integral>,
    /// The time lost on shared cores, by process; all of an instance have the same if they share only its cores.
    lost: Vec<Integral>,
    lost_at: SortedMap<Place, usize>,
    pub(super) has_spans: bool,
    /// The work of a request outside of its span.
    pub(super) around: u64,
    /// By callee on its machine: the work for a call after the callee's span has ended.
    pub(super) receiving: SortedMap<Name, u64>,
    /// The queues for which the time of a publish is work.
    pub(super) publishing: SortedSet<Name>,
    /// A guess of the CPU time for each request that the traces do not show.
    pub(super) unseen: u64,
    /// The work between two stretches of own time in an event loop, such as for sending and receiving.
    pub(super) turn: u64,
}

/// The work of all services.
#[derive(Default)]
pub(super) struct AllWork {
    pub(super) services: SortedMap<Name, Work>,
    pub(super) crowded: Crowded,
}

/// Pieces of own time by process, each ordered by start.
pub(super) type Pieces = SortedMap<Place, Vec<Piece>>;

impl Work {
    /// How much of this time before a request's span its process had no room for it.
    pub(super) fn held_back(&self, request: &Request, time: u64) -> u64 {
        let of = |by_process: &SortedMap<Place, Integral>| {
            let integral = by_process.get(&request.place);
            integral.map_or(0.0, |integral| {
                integral.between(request.start.saturating_sub(time), request.start)
            })
        };
        of(&self.full).max(of(&self.computing)) as u64
    }

    /// Whether the process of a request computed for others in this time before `end`: then an answer had to wait.
    pub(super) fn was_busy(&self, request: &Request, end: u64, time: u64) -> bool {
        let computing = self.computing.get(&request.place);
        computing.is_some_and(|computing| {
            computing.between(end.saturating_sub(time), end.saturating_sub(CLOCK_ERROR_NS)) > 0.0
        })
    }

    /// An interval in this process, without what it lost to others.
    pub(super) fn alone(&self, place: Place, interval: &Interval) -> u64 {
        let lost = self.lost(place, interval.start, interval.end);
        (interval.end - interval.start).saturating_sub(lost as u64)
    }

    /// What a piece of own time in this process has lost to others.
    pub(super) fn lost(&self, place: Place, start: u64, end: u64) -> f64 {
        let at = self.lost_at.get(&place);
        at.map_or(0.0, |at| self.lost[*at].between(start, end))
    }

    pub(super) fn set_lost(&mut self, place: Place, lost: Integral) {
        self.lost_at.insert(place, self.lost.len());
        self.lost.push(lost);
    }
}

impl Traces {
    /// Finds the work of all services, and adds to each what that shows about it.
    pub(super) fn work(&self, system: &mut System) -> AllWork {
        let mut parts: SortedMap<Name, Vec<usize>> = SortedMap::new();
        for (at, part) in self.parts.iter().enumerate() {
            if !part.spent.is_wait() {
                parts.entry(part.service).or_default().push(at);
            }
        }
        let (mut all, mut all_pieces) = (AllWork::default(), SortedMap::new());
        // The times of a service without spans are known once its callers' work is.
        for recorded in [true, false] {
            for (name, parts) in parts
                .iter()
                .filter(|(name, _)| self.processes.contains_key(name) == recorded)
            {
                let service = system.service(&self.naming.services[name]);
                let pieces = self.pieces(parts, &all);
                let work = self.work_of(*name, &pieces, service);
                all.services.insert(*name, work);
                all_pieces.insert(*name, pieces);
            }
        }
        let shared = self.share_machines(&all_pieces, &mut all, system);
        self.shorten_handovers(&mut all);
        self.add_outside_work(&mut all, system);
        for machine in shared {
            self.share_with_outside_work(machine, &mut all);
        }
        for (name, work) in &all.services {
            let service = system.service(&self.naming.services[name]);
            self.add_load(*name, &parts[name], &all_pieces[name], work, service);
        }
        all
    }

    /// The time from one request to the next is measured while all workers are busy, so that shared cores stretch it.
    fn shorten_handovers(&self, all: &mut AllWork) {
        const MOMENT: u64 = 100_000;
        let mut kept: SortedMap<Name, Vec<u64>> = SortedMap::new();
        for request in &self.requests.all {
            let name = self.requests.service_of(request.endpoint);
            let work = all.services.get(&name).filter(|work| work.around > 0);
            if let Some(work) = work.filter(|work| work.held_back(request, 2 * work.around) > 0) {
                let lost = work.lost(
                    request.place,
                    request.start,
                    request.start.saturating_add(MOMENT),
                );
                let time = work.around as f64 * (1.0 - lost / MOMENT as f64);
                kept.entry(name).or_default().push(time as u64);
            }
        }
        for (name, times) in kept {
            all.services.entry(name).or_default().around = quantile(times, 0.5);
        }
    }

    /// The process in which an interval of a part was spent.
    pub(super) fn place_of(&self, part: &Part, interval: &Interval) -> Place {
        let request = &self.requests.all[interval.request as usize];
        if part.spent == Spent::Unrecorded {
            Place::default()
        } else {
            request.place
        }
    }

    /// Whether a caller was free to take the answer that ends this interval.
    pub(super) fn is_prompt(&self, interval: &Interval, work: &AllWork) -> bool {
        let request = &self.requests.all[interval.request as usize];
        let caller = work
            .services
            .get(&self.requests.service_of(request.endpoint));
        let time = (interval.end - interval.start).min(MAX_HANDOVER_NS);
        !caller.is_some_and(|caller| caller.was_busy(request, interval.end, time))
    }

    fn pieces(&self, parts: &[usize], callers: &AllWork) -> Pieces {
        let mut pieces = Pieces::default();
        for at in parts {
            let part = &self.parts[*at];
            for interval in &part.intervals {
                let (start, end) = (interval.start, interval.end);
                let trace = self.requests.all[interval.request as usize].trace;
                let is_clean = part.spent != Spent::Unrecorded || self.is_prompt(interval, callers);
                let stay = Stay::new(start, end, trace);
                pieces
                    .entry(self.place_of(part, interval))
                    .or_default()
                    .push(Piece {
                        stay,
                        step: is_clean.then_some(*at),
                    });
            }
        }
        pieces.iter_mut().for_each(|(_, pieces)| pieces.order());
        pieces
    }

    fn work_of(&self, name: Name, pieces: &Pieces, service: &mut Service) -> Work {
        let mut work = Work::default();
        let Some(processes) = self.processes.get(&name) else {
            work.share_cores(pieces, None, service);
            return work;
        };
        work.has_spans = true;
        let instances = service.instance_count();
        let runtime = &mut service.runtime;
        add_software(name, &self.requests, &self.spans, runtime);
        processes.complete(instances, self.seen < 1.0, runtime);
        let hidden = processes.hidden(instances, runtime);
        let threads = runtime.threads.as_ref().map(|threads| threads.value);
        let mut is_often_full = false;
        if threads.is_some_and(|threads| processes.peak() >= threads.saturating_mul(hidden)) {
            let full = processes.at_peak();
            (work.around, is_often_full) = (full.handover.unwrap_or(0), full.share > 0.1);
            for (place, (_, occupancy)) in processes.all.iter() {
                work.full
                    .insert(*place, occupancy.time_at(processes.peak()));
            }
        }
        let own_cores = runtime.own_cores().map(f64::from);
        let limit = service.cores.as_ref().map(|cores| cores.value);
        let is_one_at_a_time = threads == Some(1);
        if is_one_at_a_time
            || own_cores.is_none_or(|own| limit.is_some_and(|limit| limit < own && own > 1.0))
        {
            work.share_cores(pieces, Some(processes), service);
        }
        if !is_one_at_a_time && work.lost.is_empty() {
            let may_exclude = hidden == 1 && !is_often_full;
            work.share_process(pieces, processes, hidden, may_exclude, service);
        }
        work
    }

    /// Adds how much of the service one request from outside takes.
    fn add_load(
        &self,
        name: Name,
        parts: &[usize],
        pieces: &Pieces,
        work: &Work,
        service: &mut Service,
    ) {
        let instances = service.instance_count();
        let weight = |at: u32| f64::from(self.requests.all[at as usize].weight) / self.weight / 1e9;
        let (load, mut times) = (&mut service.load, Vec::new());
        let mut in_long_steps = 0.0;
        for part in parts.iter().map(|at| &self.parts[*at]) {
            let is_long = part.is_long();
            for interval in &part.intervals {
                let time = work.alone(self.place_of(part, interval), interval)
                    + work.turn * u64::from(part.spent == Spent::Own);
                load.working += time as f64 * weight(interval.request);
                in_long_steps += f64::from(is_long) * time as f64 * weight(interval.request);
                times.push(time);
            }
        }
        load.long_work = quantile(times, 0.99) as f64;
        if let Some(processes) = self.processes.get(&name) {
            let own = (self.requests.endpoints.iter().zip(&self.stats.requests_of))
                .filter(|(endpoint, _)| endpoint.service == name)
                .flat_map(|(_, requests)| requests);
            load.requests = own.clone().map(|at| 1e9 * weight(*at)).sum();
            load.working += load.requests * (work.around + work.unseen) as f64 / 1e9;
            for at in own.clone() {
                for callee in self.requests.callees(&self.requests.all[*at as usize]) {
                    let callee = self.requests.service_of(callee);
                    *load
                        .calls
                        .entry(self.naming.services[&callee].clone())
                        .or_default() += 1e9 * weight(*at);
                    load.working += work
                        .receiving
                        .get(&callee)
                        .map_or(0.0, |time| *time as f64 * weight(*at));
                }
            }

            load.may_hide_limit |=
                2.0 * in_long_steps > load.working && service.runtime.own_cores().is_none();
            load.serving = own
                .map(|at| self.requests.all[*at as usize].duration as f64 * weight(*at))
                .sum();
            load.has_spans = true;
            load.peak = processes
                .peak()
                .div_ceil(processes.hidden(instances, &service.runtime));
        } else {
            load.serving = load.working;
            let peaks = pieces.values().map(|pieces| occupancy(pieces, 0).peak());
            load.peak = peaks.max().unwrap_or(1).div_ceil(instances);
        }
    }
}

impl Work {
    /// Looks for requests that slow each other down on the cores of their instance.
    fn share_cores(
        &mut self,
        pieces: &Pieces,
        processes: Option<&Processes>,
        service: &mut Service,
    ) {
        let instance_of = |place: &Place| {
            processes
                .and_then(|all| all.all.get(place))
                .map(|(instance, _)| *instance)
        };
        let mut instances: SortedMap<Option<Instance>, Vec<Piece>> = SortedMap::new();
        for (place, pieces) in pieces.iter() {
            instances
                .entry(instance_of(place))
                .or_default()
                .extend(pieces);
        }
        let keys: Vec<_> = instances.keys().copied().collect();
        let mut instances: Vec<Vec<Piece>> = instances.into_values().collect();
        instances.iter_mut().for_each(|pieces| pieces.order());
        // Several instances may look like one.
        let stated = service.instance_count();
        let hidden = (stated / processes.map_or(1, |processes| processes.addresses().0)).max(1);
        let limit = service
            .cores
            .as_ref()
            .map(|cores| cores.value.ceil() as u32);
        let own = service.runtime.own_cores().unwrap_or(u32::MAX);
        let rivals = limit.map_or(vec![1, 2, 4], |limit| vec![limit.max(1)]);
        let tried: Vec<(u32, (Share, f64))> = rivals
            .into_iter()
            .filter(|cores| *cores < own)
            .map(|cores| (cores, by_slowdown(&instances, cores.saturating_mul(hidden))))
            .collect();
        let too_few = tried.iter().take_while(|(_, (share, _))| share.high < 1.0);
        service.load.too_few_cores = too_few.last().map_or(0, |(cores, _)| *cores);
        let best = tried.into_iter().min_by(|a, b| a.1.1.total_cmp(&b.1.1));
        let Some((cores, (share, _))) = best else {
            return;
        };
        let count = instances.iter().map(Vec::len).sum();
        let declared = service.cpu.declared();
        let share = declared.map_or(rounded(share), |value| Share { value, ..share });
        if share.is_shown && (limit.is_some() || share.value >= 0.5) {
            for pieces in &instances {
                self.lost.push(lost(
                    &occupancy(pieces, 0),
                    share.value,
                    cores.saturating_mul(hidden),
                ));
            }
            for place in pieces.keys() {
                self.lost_at.insert(
                    *place,
                    keys.partition_point(|key| *key < instance_of(place)),
                );
            }
            let origin = Origin::assumed(
                "no limit is stated, but requests slow each other down as if they shared this many",
            );
            service
                .cores
                .get_or_insert(Sourced::new(f64::from(cores), origin));
            // The spans of its callers cannot tell its cores from other limits on the way.
            let share = share.value;
            match declared {
                Some(_) => {}
                None if limit.is_none() && processes.is_none() => {
                    service.cpu = CpuShare::Likely { share, low: 0.0 };
                }
                None => {
                    service.cpu = CpuShare::Shared(Sourced::new(share, Origin::Measured(count)));
                }
            }
        } else if limit.is_some()
            && declared.is_none()
            && share.high < 1.0
            && mean_length(&instances) >= 25e6 * f64::from(cores)
        {
            // Under a quota, only long stretches are in each other's way.
            service.cpu = CpuShare::Unknown {
                likely: Some(share.value.min(share.high / 2.0)),
                high: 1.0,
            };
        }
    }

    /// Looks for requests that are in each other's way within a process, as they are if it has one core.
    fn share_process(
        &mut self,
        pieces: &Pieces,
        processes: &Processes,
        hidden: u32,
        may_exclude: bool,
        service: &mut Service,
    ) {
        let one_core = service
            .runtime
            .one_core
            .as_ref()
            .map(|one_core| one_core.value);
        if one_core == Some(false) {
            return;
        }
        let own: Vec<Occupancy> = pieces
            .values()
            .map(|pieces| occupancy(pieces, processes.slack.max(1)))
            .collect();
        let (excluded, turn) = if may_exclude {
            by_exclusion(&own.iter().collect::<Vec<_>>())
        } else {
            (Share::ANY, None)
        };
        if one_core.is_none() && !excluded.is_shown {
            return;
        }
        let lists: Vec<Vec<Piece>> = pieces.values().cloned().collect();
        let (slowed, _) = by_slowdown(&lists, hidden);
        // Each kind of process has its way to show; the other counts where it is certain.
        let is_loop = service.runtime.is_event_loop() && may_exclude;
        let (usual, other) = if is_loop {
            (excluded, slowed)
        } else {
            (slowed, excluded)
        };
        let with_other = |share: f64| {
            1.0 - (1.0 - share)
                * if other.is_shown {
                    1.0 - other.value
                } else {
                    1.0
                }
        };
        let share = rounded(Share {
            value: with_other(usual.value),
            high: with_other(usual.high),
            is_shown: usual.is_shown || other.is_shown,
        });
        let declared = service.cpu.declared();
        let share = declared.map_or(share, |value| Share { value, ..share });
        if !share.is_shown {
            if declared.is_some() {
                return;
            }
            let likely = (share.high < 1.0).then(|| share.value.min(share.high / 2.0));
            service.cpu = CpuShare::Unknown {
                likely,
                high: share.high,
            };
            return;
        }
        let origin = Origin::Measured(processes.requests);
        service
            .runtime
            .one_core
            .get_or_insert(Sourced::new(true, origin.clone()));
        for (at, ((place, pieces), own)) in pieces.iter().zip(&own).enumerate() {
            self.lost
                .push(lost(&occupancy(pieces, 0), share.value, hidden));
            self.lost_at.insert(*place, at);
            if share.value >= 0.5 {
                self.computing.insert(*place, own.time_at(hidden));
            }
        }
        self.turn = turn.unwrap_or(0);
        if declared.is_some() {
            return;
        }
        service.cpu =
            if share.value >= 1.0 && excluded.value > 0.5 && !service.runtime.has_threads() {
                CpuShare::InTurn(origin)
            } else {
                CpuShare::Shared(Sourced::new(share.value, origin))
            };
    }
}

/// A share near 1 is taken for 1: handlers seldom sleep, and some CPU time is outside of their spans.
fn rounded(share: Share) -> Share {
    let is_all = share.is_shown && (share.value >= 0.75 || share.high >= 1.0 && share.value >= 0.5);
    Share {
        value: if is_all { 1.0 } else { share.value },
        ..share
    }
}

/// The length of the piece that a moment of own time is in, on average.
fn mean_length(places: &[Vec<Piece>]) -> f64 {
    let lengths = || {
        places
            .iter()
            .flatten()
            .map(|piece| (piece.stay.end - piece.stay.start) as f64)
    };
    lengths().map(|length| length * length).sum::<f64>() / lengths().sum::<f64>().max(1.0)
}
