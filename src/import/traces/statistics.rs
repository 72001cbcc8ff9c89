//! Statistics over all requests, counted in one pass: a file may have millions of them.

use super::quota::median;
use super::requests::{Request, Requests, Target};
use super::span::Name;
use crate::sorted_map::SortedMap;

#[derive(Default)]
pub(super) struct Statistics {
    /// By endpoint: the positions of its requests in [`Requests::all`].
    pub(super) requests_of: Vec<Vec<u32>>,
    /// By endpoint without its own spans: how long each of its callers waited.
    pub(super) waited: Vec<Vec<u64>>,
    /// By endpoint without its own spans: how many calls to it failed.
    pub(super) refused: Vec<usize>,
    /// The number of requests of each service.
    pub(super) requests_at: SortedMap<Name, usize>,
    /// By the services of caller and callee: how much longer each caller waited than the callee worked.
    pub(super) transits: SortedMap<(Name, Name), Vec<u64>>,
    /// The median of all these.
    pub(super) median_transit: u64,
    /// By endpoint: how many requests failed.
    pub(super) failed: Vec<usize>,
    /// By service: the queues that it sends messages to.
    pub(super) sends: SortedMap<(Name, Name), ()>,
    /// The number of requests from outside, and the seconds in which they came.
    pub(super) roots: usize,
    pub(super) seconds: f64,
}

impl Statistics {
    pub(super) fn new(requests: &Requests) -> Self {
        let mut stats = Self {
            requests_of: vec![Vec::new(); requests.endpoints.len()],
            waited: vec![Vec::new(); requests.endpoints.len()],
            refused: vec![0; requests.endpoints.len()],
            failed: vec![0; requests.endpoints.len()],
            ..Self::default()
        };
        let (mut first, mut last) = (u64::MAX, 0);
        for (place, request) in (0u32..).zip(&requests.all) {
            stats.requests_of[request.endpoint as usize].push(place);
            let service = requests.service_of(request.endpoint);
            *stats.requests_at.entry(service) += 1;
            stats.failed[request.endpoint as usize] += usize::from(request.unsuccessful);
            if request.root {
                stats.roots += 1;
                first = first.min(request.start);
                last = last.max(request.start);
            }
            stats.add_calls(requests, request, service);
        }
        stats.seconds = last.saturating_sub(first) as f64 / 1e9;
        let transits = stats.transits.iter().flat_map(|(_, transits)| transits);
        stats.median_transit = median(transits.copied());
        stats
    }

    fn add_calls(&mut self, requests: &Requests, request: &Request, from: Name) {
        for call in requests.calls(request) {
            let id = match call.target {
                Target::Endpoint(id) => id,
                Target::Queue(queue) => {
                    self.sends.entry((from, queue));
                    continue;
                }
            };
            let callee = &requests.endpoints[id as usize];
            if callee.unrecorded {
                self.waited[id as usize].push(call.end - call.start);
                self.refused[id as usize] += usize::from(call.failed);
            }
            if let Some(transit) = call.transit {
                self.transits.entry((from, callee.service)).push(transit);
            }
        }
    }
}
