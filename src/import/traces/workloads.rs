//! Requests from outside: how often each endpoint is called, and how long the answers took.

use super::Traces;
use super::parts::unweighted;
use super::requests::{EndpointId, Requests};
use super::simulated::Runs;
use sorted::{Order, SortedMap};
use system::notation::names::{self, UsedNames};
use system::{Measured, Origin, Rate, Sourced, System, Workload};

/// The endpoints that are called from outside, and how often. `makes_load` recognises a load generator by the
/// name of its service: each endpoint that it calls gets a workload.
pub(super) fn arrivals(
    requests: &Requests,
    makes_load: &dyn Fn(EndpointId) -> bool,
) -> SortedMap<EndpointId, u64> {
    let mut arrivals: SortedMap<EndpointId, u64> = SortedMap::new();
    for request in requests.all.iter().filter(|request| request.root) {
        if !makes_load(request.endpoint) {
            *arrivals.entry(request.endpoint).or_default() += u64::from(request.weight);
            continue;
        }
        for id in requests.callees(request) {
            *arrivals.entry(id).or_default() += u64::from(request.weight);
        }
    }
    if !arrivals.is_empty() || !requests.delivered.is_empty() {
        return arrivals;
    }
    // If the first spans of all traces are missing, endpoints without a caller in the file are called from
    // outside.
    let mut called = vec![false; requests.endpoints.len()];
    for request in &requests.all {
        for id in requests.callees(request) {
            called[id as usize] = true;
        }
    }
    for request in &requests.all {
        if !called[request.endpoint as usize] {
            *arrivals.entry(request.endpoint).or_default() += u64::from(request.weight);
        }
    }
    arrivals
}

/// Requests from outside to one endpoint.
pub(super) struct Arrivals {
    service: String,
    endpoint: String,
    pub(super) weight: f64,
    /// The name of the workload, if the traces have it.
    name: Option<String>,
}

impl Arrivals {
    pub(super) fn new(service: &str, endpoint: &str, weight: f64) -> Self {
        Self {
            service: service.into(),
            endpoint: endpoint.into(),
            weight,
            name: None,
        }
    }

    pub(super) fn named(self, name: &str) -> Self {
        let name = Some(name.to_owned());
        Self { name, ..self }
    }
}

impl Traces {
    /// The share of all requests that the traces have, by the real `rate` or by their sampler.
    pub(super) fn share_seen(&self, rate: Option<f64>) -> f64 {
        let share = match rate {
            Some(rate) => self.weight / self.stats.seconds / rate,
            None if let Some(runs) = Runs::of(&self.users) => runs.share_traced(),
            None => 1.0 / self.requests.scale.unwrap_or(1.0),
        };
        // A rate is seldom exact.
        if share < 0.7 { share.max(1e-6) } else { 1.0 }
    }

    /// Adds the workloads. `rate` is that of all together, if the user has said it.
    pub(super) fn add_workloads(
        &self,
        outside: Vec<Arrivals>,
        rate: Option<f64>,
        system: &mut System,
    ) {
        let traced = self.weight * self.requests.scale.unwrap_or(1.0) / self.stats.seconds;
        let (rate, origin) = match (rate, self.requests.scale) {
            (Some(rate), _) => (
                rate,
                Origin::Declared("--rate, by its share of the traces".into()),
            ),
            _ if !traced.is_finite() => (
                10.0,
                Origin::assumed("a single request gives no rate: see --rate"),
            ),
            (None, Some(_)) => (traced, Origin::Measured(self.stats.roots)),
            (None, None) => (
                traced,
                Origin::assumed("as in the traces, which may be a sample: see --rate"),
            ),
        };
        if origin.is_assumed() {
            let text = "traces are often sampled or truncated: the request rate is a guess without `--rate` or metrics";
            system.note("rates", text);
        }
        let mut names = UsedNames::default();
        for Arrivals {
            service,
            endpoint,
            weight,
            name,
        } in outside
        {
            let name = match name {
                Some(name) => name,
                None if names.contains_key(&endpoint) => format!("{service}_{endpoint}"),
                None => endpoint.clone(),
            };
            system.workloads.push(Workload {
                name: names::unused(&name, &mut names),
                service,
                endpoint,
                rate: Sourced::new(Rate::Constant(rate * weight / self.weight), origin.clone()),
                users: None,
            });
        }
    }
}

/// How long the requests at these positions took, to compare them with the workload that stands for them.
pub(super) fn measured(target: String, requests: &Requests, places: &[u32]) -> Measured {
    let mut all: Vec<_> = places
        .iter()
        .map(|place| &requests.all[*place as usize])
        .collect();
    all.order_by_key(|request| request.start);
    const FAILED: u64 = u64::MAX;
    let outcomes = all.iter().map(|request| {
        (
            if request.unsuccessful {
                FAILED
            } else {
                request.duration
            },
            request.weight,
        )
    });
    let mut times = unweighted(outcomes.collect());
    times.retain(|time| *time != FAILED);
    Measured {
        target,
        requests: places.len(),
        failed: places.len() - times.len(),
        latency_ms: times.iter().map(|time| *time as f64 / 1e6).collect(),
    }
}

/// When the same requests came, and whether each succeeded; nothing if a sampler has preferred some.
pub(super) fn starts(requests: &Requests, places: &[u32]) -> Vec<(f64, bool)> {
    let mut all = Vec::from_iter(places.iter().map(|place| &requests.all[*place as usize]));
    if all.windows(2).any(|pair| pair[0].weight != pair[1].weight) {
        return Vec::new();
    }
    all.order_by_key(|request| request.start);
    Vec::from_iter(
        all.iter()
            .map(|it| (it.start as f64 / 1e9, !it.unsuccessful)),
    )
}
