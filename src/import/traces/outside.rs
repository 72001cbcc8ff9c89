//! The CPU time that no handler's own time has: sending, receiving and decoding. Between services on one machine there is
//! no network, so the time from one span to the next is such work.

use super::Traces;
use super::requests::{Request, Target};
use super::work::AllWork;
use recordings::contention::{Dependence, SIGNIFICANT_Z_SCORE};
use recordings::occupancy::{Integral, Occupancy, Stay};
use recordings::quantiles::{median, quantile};
use recordings::spans::{Name, Place};
use sorted::SortedMap;
use system::machines::{Kind, Machine};
use system::{Origin, Step, System};

/// With fewer times, they say too little.
const FEW: usize = 8;
/// A longer gap is a wait.
const LONGEST: u64 = 10_000_000;

/// The CPU time of a request outside of its span, where no caller's span shows it. A server that does little in its
/// spans is taken to need a fifth of that.
const UNSEEN: u64 = 1_000_000;
/// With more cores, one more trace stretches the gaps no more than shared caches do.
const MAX_CORES: u32 = 2;

/// Times between spans, each with whether no other trace was on the machine meanwhile.
#[derive(Default)]
struct Gaps(Vec<(u64, bool)>);

impl Gaps {
    /// The work in a gap, if it can be work.
    fn work(&self) -> Option<u64> {
        let quiet = Vec::from_iter(
            self.0
                .iter()
                .filter(|(_, is_quiet)| *is_quiet)
                .map(|(time, _)| *time),
        );
        let time = match quiet.len() {
            FEW.. => median(quiet.into_iter()),
            _ => quantile(self.0.iter().map(|(time, _)| *time).collect(), 0.1),
        };
        (self.0.len() >= FEW && time <= LONGEST).then_some(time)
    }
}

impl Traces {
    /// The cores of the machine with these processes, if its gaps show them: they grow as soon as each core has a trace.
    /// Steps that are shorter than a time slice show nothing else.
    pub(super) fn cores_by_gaps(&self, places: &[(Name, Place)], system: &System) -> Option<f64> {
        let requests = &self.requests;
        let place = |request: &Request| (requests.service_of(request.endpoint), request.place);
        // A gap at any other process may be a wait for that process alone.
        let unlimited = Vec::from_iter(places.iter().copied().filter(|(name, _)| {
            system
                .find(&self.naming.services[name])
                .is_some_and(|service| {
                    service
                        .runtime
                        .one_core
                        .as_ref()
                        .is_some_and(|one_core| !one_core.value)
                        && service
                            .runtime
                            .threads
                            .as_ref()
                            .is_none_or(|threads| threads.value > MAX_CORES)
                        && service
                            .cores
                            .as_ref()
                            .is_none_or(|cores| cores.origin.is_assumed())
                })
        }));
        let is_unlimited = |request: &&Request| unlimited.binary_search(&place(request)).is_ok();
        let traces = traces_in(
            requests
                .all
                .iter()
                .filter(|request| places.binary_search(&place(request)).is_ok()),
        );
        // Each with the traces that were in progress when its call began, and its endpoint.
        let mut gaps = Vec::new();
        for call in requests
            .all
            .iter()
            .filter(is_unlimited)
            .flat_map(|caller| requests.calls(caller))
        {
            let callee = call
                .callee
                .map(|at| &requests.all[at as usize])
                .filter(is_unlimited);
            if let Some((callee, gap)) = callee.zip(call.transit) {
                gaps.push((
                    traces.before(call.start + 1),
                    callee.endpoint as usize,
                    gap.min(LONGEST) as f64,
                ));
            }
        }
        let is_shared = |cores: &u32| {
            let at = |level: u32| gaps.iter().filter(move |(traces, ..)| *traces == level);
            let mean =
                |level| at(level).map(|(.., gap)| gap).sum::<f64>() / at(level).count() as f64;
            let both = at(*cores).chain(at(cores + 1));
            let points = both.map(|(traces, endpoint, gap)| {
                Dependence::point(*endpoint, f64::from(*traces), *gap, *gap)
            });

            // One trace more stretches all by `1 / cores`; more than half of that is nearer to it than to none.
            mean(cores + 1) > mean(*cores) * (1.0 + 0.5 / f64::from(*cores))
                && Dependence::of(points.collect()).sureness() > SIGNIFICANT_Z_SCORE
        };
        (1..=MAX_CORES)
            .find(is_shared)
            .map(f64::from)
            .filter(|_| self.seen >= 1.0)
    }

    /// Turns the gaps on each machine into work: the callee's before its span, the caller's after it, and that of
    /// publishing and receiving a message.
    pub(super) fn add_outside_work(&self, work: &mut AllWork, system: &mut System) {
        let is_one = |machine: &&Machine| machine.kind != Kind::Unknown || machine.cores.is_some();
        let machines = Vec::from_iter(
            system
                .machines
                .iter()
                .filter(is_one)
                .map(|machine| machine.name.clone()),
        );
        if machines.is_empty() {
            return;
        }
        let requests = &self.requests;
        let service_of = |request: &Request| requests.service_of(request.endpoint);
        let has_cores = Vec::from_iter(
            system
                .machines
                .iter()
                .filter(is_one)
                .map(|machine| machine.cores.is_some()),
        );
        let mut places = SortedMap::new();
        for (service, processes) in &self.processes {
            for place in processes.all.keys() {
                let name = self.machine_of(*service, *place, system);
                places.insert(
                    (*service, *place),
                    machines.iter().position(|one| Some(&**one) == name),
                );
            }
        }
        let machine_of = |request: &Request| places[&(service_of(request), request.place)];
        let on_known_cores =
            |request: &Request| machine_of(request).is_some_and(|at| has_cores[at]);
        work.crowded = Crowded::new(&requests.all, &machine_of, machines.len(), places.clone());
        let (mut before, mut publishing) =
            (SortedMap::<Name, Gaps>::new(), SortedMap::<_, Gaps>::new());
        let mut whole = SortedMap::<[Name; 2], Gaps>::new();
        for trace in requests.all.chunk_by(|a, b| a.trace == b.trace) {
            for caller in trace.iter().filter(|caller| machine_of(caller).is_some()) {
                let is_quiet = |start, end| {
                    work.crowded
                        .is_quiet(service_of(caller), caller, start, end)
                };
                let is_beside = |callee: &&Request| machine_of(callee) == machine_of(caller);
                for call in requests.calls(caller) {
                    let callee = call
                        .callee
                        .map(|at| &requests.all[at as usize])
                        .filter(is_beside);
                    if let (Some(callee), Some(transit)) = (callee, call.transit) {
                        let mut gap = (transit, is_quiet(call.start, call.end));
                        let sides = [caller, callee].map(service_of);
                        // A coarse clock does not show which process has spent the time. On known cores, only the sum matters.
                        if sides.iter().all(|side| self.processes[side].slack == 0) {
                            whole.entry(sides).or_default().0.push(gap);
                            gap.0 = transit.min(callee.start.saturating_sub(call.start));
                        } else if !on_known_cores(caller) {
                            continue;
                        }
                        before.entry(service_of(callee)).or_default().0.push(gap);
                    }
                    let Target::Queue(queue) = call.target else {
                        continue;
                    };
                    let end = call.awaited_until();
                    let gap = (end - call.start, is_quiet(call.start, end));
                    publishing
                        .entry((service_of(caller), queue))
                        .or_default()
                        .0
                        .push(gap);
                    let consumers = requests
                        .consumers
                        .get(&queue)
                        .map_or(&[][..], Vec::as_slice);
                    let takes = |one: &&Request| {
                        consumers.contains(&one.endpoint) && one.end() > call.start
                    };
                    if let Some(consumer) = trace.iter().take(64).find(takes).filter(is_beside) {
                        let gap = (
                            consumer.start.saturating_sub(call.end),
                            is_quiet(call.start, consumer.start),
                        );
                        before.entry(service_of(consumer)).or_default().0.push(gap);
                    }
                }
            }
        }
        // Only on known cores does the simulation add the waits again, so other links keep them.
        work.crowded
            .places
            .retain(|_, machine| machine.is_some_and(|at| has_cores[at]));
        for (service, gaps) in before {
            if let (Some(time), Some(work)) = (gaps.work(), work.services.get_mut(&service)) {
                work.around = work.around.max(time.saturating_sub(work.turn));
            }
        }
        for ([caller, callee], gaps) in whole {
            let at_callee = work
                .services
                .get(&callee)
                .map_or(0, |work| work.around + work.turn);
            if let (Some(time), Some(work)) = (gaps.work(), work.services.get_mut(&caller)) {
                work.receiving
                    .insert(callee, time.saturating_sub(at_callee + work.turn));
            }
        }
        // By service: its own time, and its requests.
        let mut own: SortedMap<Name, (u64, u64)> = SortedMap::new();
        for request in requests
            .all
            .iter()
            .filter(|one| one.root && on_known_cores(one))
        {
            let (time, count) = own.entry(service_of(request)).or_default();
            (*time, *count) = (time.saturating_add(request.compute), *count + 1);
        }
        for (name, (time, count)) in own {
            let service = system.find(&self.naming.services[&name]);
            let has_no_metrics = service.is_some_and(|service| service.cpu_used.is_none());
            let work = work.services.get_mut(&name);
            if let Some(work) = work.filter(|work| has_no_metrics && work.around == 0) {
                work.unseen = UNSEEN.min(time / count / 5);
            }
        }
        for ((service, queue), gaps) in publishing {
            let (Some(time), Some(work)) = (gaps.work(), work.services.get_mut(&service)) else {
                continue;
            };
            work.publishing.insert(queue);
            let service = &self.naming.services[&service];
            let step = Step::work(time as f64, Origin::Measured(gaps.0.len()));
            let publish = Step::Publish(self.naming.queues[&queue].clone());
            let services = system
                .services
                .iter_mut()
                .filter(|one| one.name == *service);
            for endpoint in services.flat_map(|service| &mut service.endpoints) {
                Step::replace(&mut endpoint.steps, &|old| {
                    if old == publish {
                        vec![step.clone(), old]
                    } else {
                        vec![old]
                    }
                });
            }
        }
    }
}

/// When the traces of these requests were in progress. Those of one trace follow each other.
fn traces_in<'a>(requests: impl IntoIterator<Item = &'a Request>) -> Occupancy {
    let mut stays: Vec<Stay> = Vec::new();
    for request in requests {
        let (start, end, trace) = (request.start, request.end(), request.trace);
        match stays.last_mut().filter(|last| last.trace == trace) {
            Some(last) => (last.start, last.end) = (last.start.min(start), last.end.max(end)),
            None => stays.push(Stay::new(start, end, trace)),
        }
    }
    Occupancy::new(stays, 0)
}

/// When the machines had several traces in progress.
#[derive(Default)]
pub(super) struct Crowded {
    /// By service and process: the position of its machine.
    places: SortedMap<(Name, Place), Option<usize>>,
    times: Vec<Integral>,
}

impl Crowded {
    fn new(
        requests: &[Request],
        machine_of: &dyn Fn(&Request) -> Option<usize>,
        machines: usize,
        places: SortedMap<(Name, Place), Option<usize>>,
    ) -> Self {
        let mut guests = vec![Vec::new(); machines];
        for request in requests {
            if let Some(at) = machine_of(request) {
                guests[at].push(request);
            }
        }
        let times = guests
            .into_iter()
            .map(|requests| traces_in(requests).time_at(2));
        Self {
            places,
            times: times.collect(),
        }
    }

    /// Whether a request of this service had its machine for itself in this time, as far as is known.
    pub(super) fn is_quiet(&self, service: Name, request: &Request, start: u64, end: u64) -> bool {
        let machine = self
            .places
            .get(&(service, request.place))
            .copied()
            .flatten();
        machine.is_none_or(|at| self.times[at].between(start, end) == 0.0)
    }
}
