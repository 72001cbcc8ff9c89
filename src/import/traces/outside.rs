//! The CPU time that no handler's own time has: sending, receiving and decoding. Between services on one machine there is
//! no network, so the time from one span to the next is such work.

use super::Traces;
use super::occupancy::{Integral, Occupancy, Stay};
use super::requests::{Request, Target};
use super::span::{Name, Place};
use super::statistics::{median, quantile};
use super::work::AllWork;
use crate::system::{Origin, Step, System};
use std::collections::BTreeMap;

/// With fewer times, they say too little.
const FEW: usize = 8;
/// A longer gap is a wait.
const LONGEST: u64 = 10_000_000;

/// The CPU time of a request outside of its span, where no caller's span shows it. A server that does little in its
/// spans is taken to need a fifth of that.
const UNSEEN: u64 = 1_000_000;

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
    /// Turns the gaps on these machines into work: before a request or a message is handled, and for publishing one.
    pub(super) fn add_outside_work(
        &self,
        machines: &[String],
        work: &mut AllWork,
        system: &mut System,
    ) {
        if machines.is_empty() {
            return;
        }
        let requests = &self.requests;
        let service_of = |request: &Request| requests.service_of(request.endpoint);
        let mut places = BTreeMap::new();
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
        work.crowded = Crowded::new(&requests.all, &machine_of, machines.len(), places.clone());
        let (mut before, mut publishing) =
            (BTreeMap::<Name, Gaps>::new(), BTreeMap::<_, Gaps>::new());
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
                        let gap = (transit, is_quiet(call.start, call.end));
                        before.entry(service_of(callee)).or_default().0.push(gap);
                    }
                    let Target::Queue(queue) = call.target else {
                        continue;
                    };
                    let gap = (call.end - call.start, is_quiet(call.start, call.end));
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
        for (service, gaps) in before {
            if let (Some(time), Some(work)) = (gaps.work(), work.services.get_mut(&service)) {
                work.around = work.around.max(time.saturating_sub(work.turn));
            }
        }
        // By service: its own time, and its requests.
        let mut own: BTreeMap<Name, (u64, u64)> = BTreeMap::new();
        for request in requests
            .all
            .iter()
            .filter(|one| one.root && machine_of(one).is_some())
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
            let (Some(time), service) = (gaps.work(), &self.naming.services[&service]) else {
                continue;
            };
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

/// When the machines whose cores are known had several traces in progress.
#[derive(Default)]
pub(super) struct Crowded {
    /// By service and process: the position of its machine.
    places: BTreeMap<(Name, Place), Option<usize>>,
    times: Vec<Integral>,
}

impl Crowded {
    fn new(
        requests: &[Request],
        machine_of: &dyn Fn(&Request) -> Option<usize>,
        machines: usize,
        places: BTreeMap<(Name, Place), Option<usize>>,
    ) -> Self {
        let mut stays = vec![Vec::<Stay>::new(); machines];
        for request in requests {
            let Some(stays) = machine_of(request).map(|at| &mut stays[at]) else {
                continue;
            };
            let (start, end, trace) = (request.start, request.end(), request.trace);
            match stays.last_mut().filter(|last| last.trace == trace) {
                Some(last) => (last.start, last.end) = (last.start.min(start), last.end.max(end)),
                None => stays.push(Stay::new(start, end, trace)),
            }
        }
        let times = stays
            .into_iter()
            .map(|stays| Occupancy::new(stays, 0).time_at(2));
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
