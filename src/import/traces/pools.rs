//! How many connections to a store a process holds at a time, and whether requests had to wait for one.

use super::Traces;
use super::requests::Call;
use recordings::occupancy::{AtLevel, Integral, Occupancy, Stay};
use recordings::spans::{CLOCK_ERROR_NS, Name, Place};
use sorted::SortedMap;
use system::{CallLimit, Origin, Pool, Sourced, System};

/// By service, store and process: the time in which the pool had no free connection.
pub(super) type Exhausted = SortedMap<(Name, Name, Place), Integral>;

impl Traces {
    /// Adds the sizes of pools where files leave them open.
    pub(super) fn add_pools(&self, system: &mut System) -> Exhausted {
        for ((from, to), limit) in &self.requests.limits {
            let [caller, callee] = [from, to].map(|name| &self.naming.services[name]);
            if let (Some(processes), Some(_)) = (self.processes.get(from), system.find(caller)) {
                let service = system.service(caller);
                let hidden = processes.hidden(service.instance_count(), &service.runtime);
                let of_process = match *limit {
                    CallLimit::Shared(size) => CallLimit::Shared(size.div_ceil(hidden)),
                    of_request => of_request,
                };
                service
                    .load
                    .call_limits
                    .insert(limit.pool(callee), of_process);
            }
        }
        let mut exhausted = Exhausted::default();
        for ((from, to), stays) in self.connections() {
            let (Some(processes), store) = (self.processes.get(&from), &self.naming.services[&to])
            else {
                continue;
            };
            if system.find(&self.naming.services[&from]).is_none() {
                continue;
            }
            let service = system.service(&self.naming.services[&from]);
            let places: Vec<(Place, Occupancy)> = stays
                .into_iter()
                .map(|(place, stays)| (place, Occupancy::new(stays, processes.slack)))
                .collect();
            let all: Vec<&Occupancy> = places.iter().map(|(_, occupancy)| occupancy).collect();
            let peak = all
                .iter()
                .map(|occupancy| occupancy.peak())
                .max()
                .unwrap_or(0)
                .max(1);
            let instances = service.instance_count();
            let seen = peak.div_ceil(processes.hidden(instances, &service.runtime));
            service.load.connections.insert(store.clone(), seen);
            let stated = service
                .runtime
                .pools_to(store)
                .find_map(|pool| pool.size.as_ref().filter(|size| size.origin.is_declared()));
            let full = AtLevel::new(&all, peak);
            // Here each request says when it came, so few waits are enough.
            let is_limit = stated.map_or(full.handover.is_some(), |size| seen >= size.value);
            if !is_limit {
                continue;
            }
            if stated.is_none() {
                let count = all.iter().map(|occupancy| occupancy.stays.len()).sum();
                let origin = if self.requests.doubtful_pools.contains(&(from, to)) {
                    Origin::assumed("statements wait for each other, here or at the store")
                } else {
                    Origin::Measured(count)
                };
                let size = Some(Sourced::new(seen, origin));
                let pool = Pool::new(Some(store.clone()), size);
                service.runtime.pools.insert(0, pool);
            }
            for (place, occupancy) in places {
                exhausted.insert((from, to, place), occupancy.time_at(peak));
            }
        }
        for ((from, to), peak) in self.requests.most_statements() {
            let [from_name, store] = [from, to].map(|name| &self.naming.services[&name]);
            if let (Some(processes), Some(_)) = (self.processes.get(&from), system.find(from_name))
            {
                let service = system.service(from_name);
                let seen =
                    peak.div_ceil(processes.hidden(service.instance_count(), &service.runtime));
                service.load.connections.insert(store.clone(), seen);
            }
        }
        exhausted
    }

    /// By service, store and process: from getting a connection to the end of the last call before the next one is got.
    fn connections(&self) -> SortedMap<(Name, Name), SortedMap<Place, Vec<Stay>>> {
        let requests = &self.requests;
        let store_of = |call: &Call| requests.store_of(call);
        let mut all: SortedMap<(Name, Name), SortedMap<Place, Vec<Stay>>> = SortedMap::new();
        for request in &requests.all {
            let calls = requests.calls(request);
            for (at, call) in calls.iter().enumerate() {
                let (Some([asked, got]), Some(store)) = (call.connect, store_of(call)) else {
                    continue;
                };
                let later = calls[at + 1..]
                    .iter()
                    .filter(|later| store_of(later) == Some(store));
                let end = later
                    .take_while(|later| later.connect.is_none())
                    .fold(call.end, |end, later| end.max(later.end));
                // Getting a free connection takes a moment, too.
                let came = Some(asked.saturating_add(CLOCK_ERROR_NS));
                let stay = Stay {
                    start: got,
                    end: end.max(got),
                    came,
                    trace: request.trace,
                };
                all.entry((requests.service_of(request.endpoint), store))
                    .or_default()
                    .entry(request.place)
                    .or_default()
                    .push(stay);
            }
        }
        all
    }
}
