//! Finds the limits at a caller that have no spans: pools of connections, as with JDBC, Npgsql and `database/sql`, pools
//! of workers that make calls, and locks. A wait for one looks like the handler's own time, or like a slow callee.

use super::{Call, Request, Requests, Target};
use recordings::occupancy::{AtLevel, MAX_HANDOVER_NS, Occupancy, Stay};
use recordings::quantiles::median;
use recordings::spans::{CLOCK_ERROR_NS, Name, Place, is_whole_tick};
use sorted::{Order, SortedMap};
use system::CallLimit;

/// With fewer requests that show a limit, it may be chance.
const MIN_REQUESTS: usize = 10;
/// Shorter calls also end in order if they only wait for a core, or for their caller's event loop.
const MIN_LOCKED_NS: f64 = 5e6;
/// The share of waiting calls that may overtake another one, as few locks are strictly fair.
const MAX_OVERTAKING: f64 = 0.05;
/// How far the time with a lock may differ after a wait, as a share of that time and of the wait.
pub(super) const LOCK_TOLERANCE: f64 = 0.25;

/// The use of one connection, worker or lock.
#[derive(Clone, Copy)]
struct Use {
    /// The positions of its request and of its first call.
    request: usize,
    call: usize,
    /// When the handler's own time before that call began.
    free: u64,
    stay: Stay,
}

/// By caller and callee, and then by process.
type Uses = SortedMap<(Name, Name), SortedMap<Place, Vec<Use>>>;

impl Requests {
    /// Gives calls their waits for a connection, where the number of statements at a time shows a limit.
    pub(super) fn find_unseen_pools(&mut self) {
        // A transaction keeps its connection between statements; otherwise each statement gets its own.
        for in_a_row in [true, false] {
            for ((service, _), places) in self.uses(Self::store_of, in_a_row) {
                let occupancies: Vec<Occupancy> =
                    places.values().map(|uses| occupancy(uses)).collect();
                let peak = occupancies.iter().map(Occupancy::peak).max().unwrap_or(0);
                let all: Vec<&Occupancy> = occupancies.iter().collect();
                // A limit of workers is a limit of connections, too.
                if AtLevel::new(&all, peak).is_limit() && self.peak_at(service) > peak {
                    self.add_waits(&places, &occupancies, peak, |call, asked| {
                        call.connect = Some([asked, call.start])
                    });
                }
            }
        }
    }

    /// Finds the locks and pools that calls wait for, apart from connections, and gives the calls their waits.
    pub(super) fn find_call_limits(&mut self) {
        for (pair, places) in self.uses(Self::callee_of, false) {
            let limit = self
                .find_lock(&places)
                .or_else(|| self.find_pool(pair.0, &places));
            self.limits.extend(limit.map(|limit| (pair, limit)));
        }
    }

    /// Behind a lock within their spans, calls end in order, each one usual time after the one before.
    fn find_lock(&mut self, places: &SortedMap<Place, Vec<Use>>) -> Option<CallLimit> {
        // By target: the time and the number of the calls that met no other.
        let mut unhindered: SortedMap<Target, (f64, f64)> = SortedMap::new();
        let mut waits = Vec::new();
        for uses in places.values() {
            let (mut uses, mut released) = (uses.clone(), 0);
            uses.order_by_key(|one| one.stay);
            for Use { call, stay, .. } in uses {
                // A callee with spans shows by itself where its requests wait.
                if self.calls[call].callee.is_some() || self.calls[call].connect.is_some() {
                    return None;
                } else if stay.start < released {
                    waits.push((call, released.min(stay.end)));
                } else {
                    let (time, count) = unhindered.entry(self.calls[call].target).or_default();
                    (*time, *count) = (*time + (stay.end - stay.start) as f64, *count + 1.0);
                }
                released = released.max(stay.end);
            }
        }
        let [mut usual, mut served, mut waited, mut overtaking] = [0.0; 4];
        for (call, got) in waits.iter().map(|(at, got)| (&self.calls[*at], *got)) {
            usual += unhindered
                .get(&call.target)
                .map_or(0.0, |(time, count)| time / count);
            served += (call.end - got) as f64;
            waited += (got - call.start) as f64;
            overtaking += f64::from(call.end == got);
        }
        let is_lock = waits.len() >= MIN_REQUESTS
            && usual >= MIN_LOCKED_NS * waits.len() as f64
            && overtaking <= MAX_OVERTAKING * waits.len() as f64
            && (served - usual).abs() < LOCK_TOLERANCE * usual.min(waited);
        is_lock.then(|| {
            for (at, got) in waits {
                let call = &mut self.calls[at];
                (call.queued, call.start) = (got - call.start, got);
            }
            CallLimit::Shared(1)
        })
    }

    /// With a pool, calls never exceed its size, and one request's call begins as soon as that of another ends.
    fn find_pool(
        &mut self,
        caller: Name,
        places: &SortedMap<Place, Vec<Use>>,
    ) -> Option<CallLimit> {
        let occupancies = Vec::from_iter(places.values().map(|uses| occupancy(uses)));
        let size = occupancies.iter().map(Occupancy::peak).max()?;
        let requests = places
            .values()
            .flat_map(|uses| uses.chunk_by(|a, b| a.request == b.request));
        let large = requests.filter(|uses| size > 1 && uses.len() > size as usize);
        let filling = large
            .clone()
            .filter(|uses| occupancy(uses).peak() == size)
            .count();
        let has_lanes = filling >= MIN_REQUESTS;
        let is_limit = AtLevel::new(&Vec::from_iter(&occupancies), size).is_limit();
        if is_limit && (has_lanes || self.peak_at(caller) > size) {
            self.add_waits(places, &occupancies, size, |call, asked| {
                call.queued = call.start - asked
            });
            return Some(CallLimit::Shared(size));
        }
        (has_lanes && 2 * filling > large.count()).then_some(CallLimit::MaybeShared(size))
    }

    fn callee_of(&self, call: &Call) -> Option<Name> {
        match call.target {
            Target::Endpoint(id) => Some(self.service_of(id)),
            Target::Queue(_) => None,
        }
    }

    /// By service and store without spans for connections: the most statements that one process had at a time.
    pub(crate) fn most_statements(&self) -> impl Iterator<Item = ((Name, Name), u32)> {
        self.uses(Self::store_of, false)
            .into_iter()
            .map(|(pool, places)| {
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

    /// The calls to some callees for which no wait is known. With `in_a_row`, those that follow each other count as one.
    fn uses(&self, callee_of: fn(&Self, &Call) -> Option<Name>, in_a_row: bool) -> Uses {
        let (mut all, mut known) = (Uses::new(), SortedMap::new());
        for (request, of) in self.all.iter().enumerate() {
            let service = self.service_of(of.endpoint);
            let (mut free, mut last_callee) = (of.start, None);
            for (at, call) in of.calls_at().zip(self.calls(of)) {
                let callee = callee_of(self, call);
                if let Some(callee) = callee {
                    // A span without a length only marks that a connection was got.
                    *known.entry((service, callee)).or_default() |=
                        call.connect.is_some_and(|[asked, got]| asked < got);
                    let uses = all.entry((service, callee)).or_default();
                    let uses = uses.entry(of.place).or_default();
                    let follows = in_a_row
                        && call.connect.is_none()
                        && last_callee == Some(callee)
                        && call.start + CLOCK_ERROR_NS >= free;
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
                (free, last_callee) = (free.max(call.end), callee);
            }
        }
        all.retain(|pool, _| known.get(pool) == Some(&false));
        all
    }

    /// The most requests that one process of a service had at a time.
    fn peak_at(&self, service: Name) -> u32 {
        let mut places: SortedMap<Place, Vec<Stay>> = SortedMap::new();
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
        places: &SortedMap<Place, Vec<Use>>,
        occupancies: &[Occupancy],
        size: u32,
        set_asked: fn(&mut Call, u64),
    ) {
        let mut uses: Vec<(Use, bool)> = Vec::new();
        for (of_place, occupancy) in places.values().zip(occupancies) {
            let exhausted = occupancy.time_at(size);
            uses.extend(of_place.iter().map(|one| {
                let (free, got) = (one.free, one.stay.start);
                let was_exhausted_last =
                    exhausted.between(free.max(got.saturating_sub(MAX_HANDOVER_NS)), got) > 0.0;
                let was_exhausted_mostly = 2.0 * exhausted.between(free, got) > (got - free) as f64;
                (*one, was_exhausted_last || was_exhausted_mostly)
            }));
        }
        let mut own_times: SortedMap<Target, Vec<u64>> = SortedMap::new();
        for (one, _) in uses.iter().filter(|(_, has_waited)| !has_waited) {
            let times = own_times.entry(self.calls[one.call].target).or_default();
            times.push(one.stay.start - one.free);
        }
        let usual: SortedMap<Target, u64> = own_times
            .into_iter()
            .map(|(target, times)| (target, median(times.into_iter())))
            .collect();
        for (one, has_waited) in uses {
            let (call, got) = (&mut self.calls[one.call], one.stay.start);
            let ready = one.free + usual.get(&call.target).copied().unwrap_or(0);
            let asked = if has_waited { ready.min(got) } else { got };
            set_asked(call, asked);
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
    Occupancy::new(stays, if is_coarse { CLOCK_ERROR_NS } else { 0 })
}
