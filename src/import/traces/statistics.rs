//! Statistics over all requests, counted in one pass: a file may have millions of them.

use super::requests::{Call, Endpoint, EndpointId, Request, Requests, Target};
use super::variant::Interval;
use recordings::quantiles::quantile;
use recordings::spans::Name;
use sorted::{Order, SortedMap, SortedSet};

#[derive(Default)]
pub(super) struct Statistics {
    /// By endpoint: the positions of its requests in [`Requests::all`].
    pub(super) requests_of: Vec<Vec<u32>>,
    /// By endpoint without its own spans: each call to it, and whether it failed.
    pub(super) calls_to: Vec<Vec<(Interval, bool)>>,
    /// By service: how much longer than its span the quickest tenth of the calls to it took.
    pub(super) quickest: SortedMap<Name, u64>,
    /// By service: the queues that it sends messages to.
    pub(super) sends: SortedSet<(Name, Name)>,
    /// The number of requests from outside, and the seconds in which they came.
    pub(super) roots: usize,
    pub(super) seconds: f64,
}

/// The nanoseconds in which requests came at these times, without the pauses between recordings.
fn recorded(mut starts: Vec<u64>) -> u64 {
    const PAUSE: u64 = 120_000_000_000;
    /// Fewer requests are a burst.
    const RECORDING: usize = 100;
    starts.order();
    let length = |starts: &[u64]| starts.last().map_or(0, |last| last - starts[0]);
    let parts = starts.chunk_by(|a, b| b - a < PAUSE);
    if parts.clone().all(|part| part.len() >= RECORDING) {
        return parts.map(length).sum();
    }
    length(&starts)
}

impl Statistics {
    pub(super) fn new(requests: &Requests) -> Self {
        let mut stats = Self {
            requests_of: vec![Vec::new(); requests.endpoints.len()],
            calls_to: vec![Vec::new(); requests.endpoints.len()],
            ..Self::default()
        };
        let mut transits: SortedMap<Name, Vec<u64>> = SortedMap::new();
        let mut starts = Vec::new();
        for (place, request) in (0u32..).zip(&requests.all) {
            stats.requests_of[request.endpoint as usize].push(place);
            if request.root {
                stats.roots += 1;
                starts.push(request.start);
            }
            for call in requests.calls(request) {
                stats.add_call(requests, place, request, call);
                if let (Target::Endpoint(id), Some(transit)) = (call.target, call.transit) {
                    transits
                        .entry(requests.service_of(id))
                        .or_default()
                        .push(transit);
                }
            }
        }
        // Without requests from outside, the messages from outside show the length of the recording.
        if starts.is_empty() {
            let consumers = requests
                .delivered
                .keys()
                .flat_map(|queue| requests.consumers.get(queue));
            let places = consumers
                .flatten()
                .flat_map(|id| &stats.requests_of[*id as usize]);
            starts.extend(places.map(|place| requests.all[*place as usize].start));
            stats.roots = starts.len();
        }
        stats.seconds = recorded(starts) as f64 / 1e9;
        for (service, transits) in transits {
            stats.quickest.insert(service, quantile(transits, 0.1));
        }
        stats
    }

    fn add_call(&mut self, requests: &Requests, place: u32, request: &Request, call: &Call) {
        match call.target {
            Target::Queue(queue) => {
                self.sends
                    .insert((requests.service_of(request.endpoint), queue));
            }
            Target::Endpoint(id) if requests.endpoints[id as usize].unrecorded => {
                let interval = Interval {
                    request: place,
                    start: call.start,
                    end: call.end,
                };
                self.calls_to[id as usize].push((interval, call.failed));
            }
            Target::Endpoint(_) => {}
        }
    }

    /// The endpoints that have requests or calls.
    pub(super) fn endpoints<'a>(
        &'a self,
        requests: &'a Requests,
    ) -> impl Iterator<Item = (EndpointId, &'a Endpoint)> {
        let all = (0..).zip(&requests.endpoints);
        all.filter(|(id, endpoint)| !endpoint.unrecorded || !self.calls_to[*id as usize].is_empty())
    }
}
