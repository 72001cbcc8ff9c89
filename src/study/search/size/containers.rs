//! The CPU requests and limits of instances. They change only where that saves nodes, or makes the objectives hold.

use super::Demand;
use super::knobs::{Kind, SizedKnob};
use super::{Container, Cores};
use model::{Loaded, Model, ServiceId, Set};
use trials::quantity::number;

/// A request is this many times what an instance uses on average, in hundredths of a core.
const RESERVE: f64 = 1.1;
/// A limit that throttles for this share of the time is multiplied by the second number.
const THROTTLED: f64 = 0.01;
const TIMES: f64 = 4.0;

/// A CPU request that follows the number of instances.
#[derive(Clone, Debug)]
pub(super) struct Request {
    path: String,
    /// The cores that all instances use together, and the most that one may request.
    used: f64,
    most: f64,
}

impl Request {
    pub(super) fn of(&self, instances: u32) -> Set {
        let cores = (100.0 * RESERVE * self.used / f64::from(instances))
            .ceil()
            .max(1.0)
            / 100.0;
        Set::new(&self.path, cores.min(self.most).to_string())
    }
}

/// The value of a key of a service, as the model writes it.
fn stated(loaded: &Loaded, service: ServiceId, key: &str) -> Option<f64> {
    let path = format!("services.{}.{key}", loaded.model.services[service].name);
    number(&loaded.sources.value(&path)?)
}

/// The cores of the smallest node on which a service may run.
pub(super) fn node_cores(model: &Model, service: ServiceId) -> Option<f64> {
    let zones = model.zones_of(service).into_iter();
    zones
        .filter_map(|zone| model.zones[zone].node_size.cores)
        .reduce(f64::min)
}

/// Other knobs: with requests that fit the use, and then also with higher limits where these throttle. An autoscaler's
/// target depends on the request, so those services keep theirs. `cores` without a `quota` may stand for a single thread.
pub(super) fn alternatives(
    loaded: &Loaded,
    knobs: &[SizedKnob],
    ample: &Demand,
    now: &Demand,
) -> Vec<Vec<SizedKnob>> {
    let model = &loaded.model;
    let (mut fitted, mut raised) = (knobs.to_vec(), knobs.to_vec());
    for (fitted, raised) in fitted.iter_mut().zip(&mut raised) {
        let Kind::Instances(at) = fitted.kind else {
            continue;
        };
        let service = &model.services[at];
        let Some(node) = node_cores(model, at).filter(|_| service.autoscale.is_none()) else {
            continue;
        };
        let path = |key: &str| format!("services.{}.{key}", service.name);
        let limit = stated(loaded, at, "cores");
        let throttles = now.throttled.get(at) > Some(&THROTTLED);
        let threads = stated(loaded, at, "quota.node_cores")
            .unwrap_or(node)
            .min(node);
        let higher = limit
            .filter(|it| throttles && *it < threads)
            .map(|it| (TIMES * it).min(threads));
        let used = ample.cores.get(at).copied();
        let used =
            used.filter(|_| model.services[at].requests.cpu.is_some() && model.may_share_cores(at));
        let request = |limit: Option<f64>| {
            let (path, most) = (path("requests.cpu"), limit.unwrap_or(node).min(node));
            used.map(|used| Request { path, used, most })
        };
        fitted.request = request(limit);
        raised.request = request(higher.or(limit));
        raised.limit = higher.map(|cores| Set::new(path("cores"), cores.to_string()));
    }
    let fitted = fitted
        .iter()
        .any(|it| it.request.is_some())
        .then_some(fitted);
    let raised = raised.iter().any(|it| it.limit.is_some()).then_some(raised);
    fitted.into_iter().chain(raised).collect()
}

/// The services that share nodes, today and in the model that was found, in which they have this demand.
pub(super) fn describe(today: &Loaded, best: &Loaded, demand: &Demand) -> Vec<Container> {
    let services = best.model.services.iter().enumerate();
    let shared = services.filter(|(at, _)| best.model.may_share_cores(*at));
    let both = |of: &dyn Fn(&Loaded) -> Option<f64>| Cores {
        today: of(today),
        best: of(best),
    };
    let container = |(at, service): (usize, &model::Service)| Container {
        service: service.name.clone(),
        instances: service.max_replicas(),
        used: demand.cores[at] / f64::from(service.max_replicas()),
        request: both(&|it| it.model.services[at].requests.cpu),
        limit: both(&|it| stated(it, at, "cores")),
    };
    shared.map(container).collect()
}
