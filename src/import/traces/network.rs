//! Splits the difference between client and server spans into network round trip, queueing and CPU throttling.

use super::Traces;
use super::quota::{Quota, THROTTLED, quota};
use super::requests::Target;
use super::work::AllWork;
use recordings::quantiles::median;
use recordings::spans::Name;
use sorted::{Order, SortedMap};
use system::notation::{Distribution, digits, duration};
use system::{CpuShare, Origin, Sourced, System};

/// With fewer calls, their times are no distribution.
const FEW: usize = 8;
/// A longer round trip is worth a note.
const LONG: u64 = 20_000_000;

/// The times that the calls from one service to another took beyond the callee's span.
#[derive(Default)]
struct Transits {
    /// Of all, without the time in which the callee had no room.
    rest: Vec<u64>,
    /// Of those that found both sides free.
    free: Vec<u64>,
    /// The whole times of the calls.
    calls: Vec<u64>,
    /// Whether some shared the cores of a machine with other traces.
    is_crowded: bool,
}

impl Traces {
    /// Adds a link for each caller and callee. Returns the CPU limits that have stopped services.
    pub(super) fn add_network(
        &self,
        work: &AllWork,
        system: &mut System,
    ) -> SortedMap<Name, Quota> {
        let transits = self.transits(work);
        let quotas = self.add_quotas(&transits, system);
        for ((from, to), transits) in transits {
            let (mut rest, free) = (transits.rest, transits.free);
            let [caller, callee] = [from, to].map(|name| self.naming.services[&name].clone());
            let [sides, other] = [from, to].map(|name| work.services.get(&name));
            // The handlers of a load generator are not in the model.
            let Some(sides) = sides.zip(other) else {
                continue;
            };
            let latency = if let Some(quota) = quotas.get(&to) {
                Sourced::new(
                    Distribution::Constant(quota.transit as f64),
                    Origin::Throttled(quota.calls),
                )
            } else {
                let mut times = if free.len() >= FEW.min(rest.len()) {
                    free
                } else {
                    // Only the shortest have not waited for a core.
                    if transits.is_crowded {
                        rest.order();
                        rest.truncate(FEW.max(rest.len() / 10));
                    }
                    rest
                };
                note_long(&times, &caller, &callee, system);
                // Steps of the model have these.
                let receiving = sides.0.receiving.get(&to).copied().unwrap_or(0);
                let in_steps = sides.0.turn + sides.1.turn + sides.1.around + receiving;
                for time in &mut times {
                    let of_network = if receiving > 0 { 0 } else { *time / 10 };
                    *time = time.saturating_sub(in_steps).max(of_network);
                }
                Sourced::new(
                    Distribution::of_part(&mut times, median(transits.calls.into_iter())),
                    Origin::Measured(times.len()),
                )
            };
            system.links.push((caller, callee, latency));
        }
        quotas
    }

    fn transits(&self, work: &AllWork) -> SortedMap<(Name, Name), Transits> {
        let requests = &self.requests;
        let mut all: SortedMap<(Name, Name), Transits> = SortedMap::new();
        for caller in &requests.all {
            for call in requests.calls(caller) {
                let (Target::Endpoint(id), Some(transit), Some(callee)) =
                    (call.target, call.transit, call.callee)
                else {
                    continue;
                };
                let (from, to) = (
                    requests.service_of(caller.endpoint),
                    requests.service_of(id),
                );
                let callee = &requests.all[callee as usize];
                let held_back = work
                    .services
                    .get(&to)
                    .map_or(0, |work| work.held_back(callee, transit));
                let is_late = work
                    .services
                    .get(&from)
                    .is_some_and(|work| work.was_busy(caller, call.end, transit));
                let is_crowded = !work.crowded.is_quiet(from, caller, call.start, call.end);
                let transits = all.entry((from, to)).or_default();
                transits.is_crowded |= is_crowded;
                transits.calls.push(call.end - call.start);
                transits.rest.push(transit.saturating_sub(held_back));
                transits
                    .free
                    .extend((held_back == 0 && !is_late && !is_crowded).then_some(transit));
            }
        }
        all
    }

    /// Adds the CPU limits that explain what waits for workers do not.
    fn add_quotas(
        &self,
        transits: &SortedMap<(Name, Name), Transits>,
        system: &mut System,
    ) -> SortedMap<Name, Quota> {
        let mut by_callee: SortedMap<Name, Vec<u64>> = SortedMap::new();
        for ((_, callee), transits) in transits.iter() {
            by_callee.entry(*callee).or_default().extend(&transits.free);
        }
        let mut quotas = SortedMap::new();
        for (callee, transits) in by_callee {
            let name = &self.naming.services[&callee];
            let stated = system.find(name).and_then(|service| service.cores.as_ref());
            let stated = stated
                .filter(|cores| cores.origin.is_declared())
                .map(|cores| cores.value);
            let Some(quota) = quota(self, callee, transits, stated) else {
                continue;
            };
            let service = system.service(name);
            if stated.is_none() {
                service.cores = Some(Sourced::new(quota.cores, Origin::Throttled(quota.calls)));
            }
            service.cpu = CpuShare::All;
            let text = format!(
                "a CPU limit throttles it: its callers' wait times match {} cores and {} of work per request outside its \
                 span",
                digits(quota.cores),
                duration(quota.around as f64)
            );
            system.note(name, text);
            quotas.insert(callee, quota);
        }
        quotas
    }
}

/// Notes times that are long for a network.
fn note_long(times: &[u64], caller: &str, callee: &str, system: &mut System) {
    let (calls, usual) = (times.len(), median(times.iter().copied()));
    let long = times.iter().filter(|time| THROTTLED.contains(time)).count();
    if calls >= FEW && long * 20 > calls {
        let text = format!(
            "{long} of {calls} calls to {callee} took 60 to 300 ms longer than the work there. Likely causes are CPU \
             throttling (100 ms periods) or retransmitted packets (200 ms); the model treats it as latency"
        );
        system.note(caller, text);
    } else if usual > LONG {
        let [usual, longest] =
            [usual, times.iter().copied().max().unwrap_or(0)].map(|time| duration(time as f64));
        let text = format!(
            "waited {usual} longer than {callee} worked, and up to {longest}: it is treated as the network round trip"
        );
        system.note(caller, text);
    }
}
