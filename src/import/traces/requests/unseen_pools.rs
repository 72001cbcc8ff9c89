//! Finds pools of connections that have no spans, as with JDBC, Npgsql and `database/sql`. A wait for such a pool
//! looks like the handler's own time before a statement.

use super::super::occupancy::{AtLevel, HANDOVER, Occupancy, Stay};
use super::super::span::{CLOCK, Name, Place, is_whole_tick};
use super::super::statistics::median;
use super::{Call, Request, Requests, Target};
use std::collections::BTreeMap;

/// The use of one connection.
#[derive(Clone, Copy)]
struct Use {
    /// The positions of its request and of its first call.
    request: usize,
    call: usize,
    /// When the handler's own time before that call began.
    free: u64,
    stay: Stay,
}

/// By service and store, and then by process.
type Uses = BTreeMap<(Name, Name), BTreeMap<Place, Vec<Use>>>;

impl Requests {
    /// Gives calls their waits for a connection, where the number of statements at a time shows a limit.
    pub(super) fn find_unseen_pools(&mut self) {
        // A transaction keeps its connection between statements; otherwise each statement gets its own.
        for in_a_row in [true, false] {
            for ((service, _), places) in self.uses(in_a_row) {
                let occupancies: Vec<Occupancy> =
                    places.values().map(|uses| occupancy(uses)).collect();
                let peak = occupancies.iter().map(Occupancy::peak).max().unwrap_or(0);
                let all: Vec<&Occupancy> = occupancies.iter().collect();
                // A limit of workers is a limit of connections, too.
                if AtLevel::new(&all, peak).is_limit() && self.peak_at(service) > peak {
                    self.add_waits(&places, &occupancies, peak);
                }
            }
        }
    }

    /// By service and store without spans for connections: the most statements that one process had at a time.
    pub(crate) fn most_statements(&self) -> impl Iterator<Item = ((Name, Name), u32)> {
        self.uses(false).into_iter().map(|(pool, places)| {
            let peaks = places.values().map(|uses| occupancy(uses).peak());
            (pool, peaks.max().unwrap_or(0).max(1))
        })
    }

    /// The store that a call goes to.
    pub(crate) fn store_of(&self, call: &Call) -> Option<Name> {
        let Target::Endpoint(id) = call.target else {
            return None;
        };
        let callee = &self.endpoints[id as usize];
        callee.store.then_some(callee.service)
    }

    /// The calls to stores for which no wait is known. With `in_a_row`, those that follow each other count as one.
    fn uses(&self, in_a_row: bool) -> Uses {
        let (mut all, mut known) = (Uses::new(), BTreeMap::new());
        for (request, of) in self.all.iter().enumerate() {
            let service = self.service_of(of.endpoint);
            let (mut free, mut last_store) = (of.start, None);
            for (at, call) in of.calls_at().zip(self.calls(of)) {
                let store = self.store_of(call);
                if let Some(store) = store {
                    // A span without a length only marks that a connection was got.
                    *known.entry((service, store)).or_default() |=
                        call.connect.is_some_and(|[asked, got]| asked < got);
                    let uses = all.entry((service, store)).or_default();
                    let uses = uses.entry(of.place).or_default();
                    let follows = in_a_row
                        && call.connect.is_none()
                        && last_store == Some(store)
                        && call.start + CLOCK >= free;
                    match uses.last_mut().filter(|_| follows) {
                        Some(last) => last.stay.end = last.stay.end.max(call.end),
                        None => uses.push(Use {
                            request,
                            call: at,
                            free: free.min(call.start),
                            stay: stay(of, call.start, call.end),
                        }),
                    }
                }
                (free, last_store) = (free.max(call.end), store);
            }
        }
        all.retain(|pool, _| known.get(pool) == Some(&false));
        all
    }

    /// The most requests that one process of a service had at a time.
    fn peak_at(&self, service: Name) -> u32 {
        let mut places: BTreeMap<Place, Vec<Stay>> = BTreeMap::new();
        for request in &self.all {
            if self.service_of(request.endpoint) == service {
                let stays = places.entry(request.place).or_default();
                stays.push(stay(request, request.start, request.end()));
            }
        }
        let peaks = places
            .into_values()
            .map(|stays| Occupancy::new(stays, 0).peak());
        peaks.max().unwrap_or(0)
    }

    /// A call before which the pool was exhausted has waited for as long as it began later than usual.
    fn add_waits(
        &mut self,
        places: &BTreeMap<Place, Vec<Use>>,
        occupancies: &[Occupancy],
        size: u32,
    ) {
        let mut uses: Vec<(Use, bool)> = Vec::new();
        for (of_place, occupancy) in places.values().zip(occupancies) {
            let exhausted = occupancy.time_at(size);
            uses.extend(of_place.iter().map(|one| {
                let (free, got) = (one.free, one.stay.start);
                let was_exhausted_last =
                    exhausted.between(free.max(got.saturating_sub(HANDOVER)), got) > 0.0;
                let was_exhausted_mostly = 2.0 * exhausted.between(free, got) > (got - free) as f64;
                (*one, was_exhausted_last || was_exhausted_mostly)
            }));
        }
        let mut own_times: BTreeMap<Target, Vec<u64>> = BTreeMap::new();
        for (one, _) in uses.iter().filter(|(_, has_waited)| !has_waited) {
            let times = own_times.entry(self.calls[one.call].target).or_default();
            times.push(one.stay.start - one.free);
        }
        let usual: BTreeMap<Target, u64> = own_times
            .into_iter()
            .map(|(target, times)| (target, median(times.into_iter())))
            .collect();
        for (one, has_waited) in uses {
            let (call, got) = (&mut self.calls[one.call], one.stay.start);
            let ready = one.free + usual.get(&call.target).copied().unwrap_or(0);
            let asked = if has_waited { ready.min(got) } else { got };
            call.connect = Some([asked, got]);
            let request = &mut self.all[one.request];
            request.compute = request.compute.saturating_sub(got - asked);
        }
    }
}

fn stay(request: &Request, start: u64, end: u64) -> Stay {
    Stay::new(start, end, request.trace)
}

fn occupancy(uses: &[Use]) -> Occupancy {
    let is_coarse = uses.iter().all(|one| is_whole_tick(one.stay.start));
    let stays = uses.iter().map(|one| one.stay).collect();
    Occupancy::new(stays, if is_coarse { CLOCK } else { 0 })
}
