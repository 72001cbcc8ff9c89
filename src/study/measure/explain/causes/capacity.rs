//! A service that has too few workers or cores for its load.

use super::case::Case;
use super::instances::failing_probes;
use super::rule::Rule;
use crate::measure::explain::content::explanation::RootKind as K;
use crate::measure::explain::evidence::view::View;
use crate::measure::explain::evidence::witness::Witness;
use crate::measure::explain::units::{count, figure, sentences, share};
use crate::record::mechanism::Mechanism as M;
use crate::record::{CauseKind, Feature};

/// A rise of the load, or of the work for each request, is named from this factor on; less may come from retries or chance.
const MIN_RISE: f64 = 2.0;
/// The demand is compared with the capacity if it exceeds that by this factor.
const MIN_EXCESS: f64 = 1.1;
/// A rate is quoted from so many requests on, when its standard error is a tenth.
const MIN_REQUESTS: f64 = 100.0;
/// With less than this share of its capacity in demand, a service does not lack capacity.
const LOW_UTILIZATION: f64 = 0.5;

const WORKER_KEYS: &[&str] = &["workers", "instances", "threading", "queue", "endpoints"];
const CORE_KEYS: &[&str] = &["cores", "instances", "quota", "cpu_share", "endpoints"];

pub(super) const RULES: &[Rule] = &[
    Rule::new(M::Workers, K::Capacity, "{at} is overloaded")
        .label("overload at {at}")
        .time("queueing at {at}")
        .keys(WORKER_KEYS)
        .told(overload),
    Rule::new(M::Cores, K::Capacity, "{at} is overloaded")
        .label("overload at {at}")
        .time("waiting for a core of {at}")
        .keys(CORE_KEYS)
        .told(overload),
    Rule::new(
        M::HotInstance,
        K::HotInstance,
        "some instances of {at} are overloaded",
    )
    .label("overload at some instances of {at}")
    .time("queueing at {at}")
    .keys(WORKER_KEYS)
    .told(hot_instance),
    Rule::new(
        M::NodeCores,
        K::Capacity,
        "{at} waits for the cores of its node",
    )
    .time("{at} on a crowded node")
    .keys(CORE_KEYS)
    .told(node_cores),
    Rule::new(
        M::CpuThrottling,
        K::Limit,
        "{at} is throttled by its CPU limit",
    )
    .time("{at} under its CPU limit")
    .keys(CORE_KEYS)
    .told(Case::with_main_crowd),
    Rule::new(
        M::Contention,
        K::Contention,
        "concurrent requests slow each other down at {at}",
    )
    .told(Case::with_main_crowd),
    Rule::new(
        M::MemoryPressure,
        K::Limit,
        "{at} is slowed down by memory pressure",
    )
    .keys(&["memory"]),
];

fn overload(case: &Case<'_>) -> Option<String> {
    let (view, at) = (&case.view, case.at);
    let resource = if case.mechanism == M::Cores {
        "cores"
    } else {
        "workers"
    };
    let is_saturated = view.is_saturated(at);
    // Workers that wait are not utilized, and the utilization of a growing pool counts the most that it ever has.
    let has_no_rates = case.mechanism == M::Workers
        && (case.awaited().is_some() || view.has(at, Feature::VaryingWorkers));
    let rates = Rates::of(view, at).filter(|_| !has_no_rates);
    let state = if case.mechanism == M::Workers
        && view.amount("worker_growth.min", at).is_some()
        && !is_saturated
        && case.most(Witness::event_link).is_none()
    {
        format!("the pool of workers of `{at}` grows too slowly for its load")
    } else if has_no_rates || is_saturated || rates.is_some_and(Rates::is_overload) {
        format!("`{at}` has no free {resource}")
    } else if let Some(workload) =
        case.most(|witness| View::at(view.record, witness.window).spike(at))
    {
        format!("a traffic spike of `{workload}` takes all {resource} of `{at}`")
    } else {
        let utilization = share(view.of(at, |series| series.utilization_of_up())?);
        format!(
            "`{at}` has a mean utilization of {utilization} then, but at times no free {resource}"
        )
    };
    let further = [
        case.missing_timeout(),
        rates.and_then(|rates| rates.words(at, is_saturated)),
        rates.and_then(|rates| rise(case, rates)),
        instances(view, at),
        failing_probes(view, at)
            .map(|why| format!("callers drop instances of `{at}` that are up{why}")),
        endless_queue(case),
    ];
    Some(sentences(format!("{state}: {}", case.holders()), further))
}

/// What the callers of a service need and what it can serve, in requests per second.
#[derive(Clone, Copy)]
pub(super) struct Rates {
    pub(super) demand: f64,
    pub(super) capacity: f64,
    /// Whether they are those of the first third of the time.
    is_at_first: bool,
}

impl Rates {
    /// An overload builds up at first; the rest may be the time in which its backlog drains. `None` with too few requests.
    pub(super) fn of(view: &View<'_>, service: &str) -> Option<Self> {
        let whole = Self::during(view, service, false);
        let at_first =
            Self::during(&onset(view), service, true).filter(|rates| rates.is_overload());
        whole
            .filter(|rates| rates.demand >= MIN_EXCESS * rates.capacity)
            .or(at_first)
            .or(whole)
    }

    fn during(view: &View<'_>, service: &str, is_at_first: bool) -> Option<Self> {
        let demand = view.demand(service);
        let capacity = view.of(service, |series| &series.completed)?
            / view.of(service, |series| series.utilization_of_up())?;
        let has_enough = demand * (view.end_s() - view.start_s()) >= MIN_REQUESTS;
        (has_enough && capacity.is_normal()).then_some(Self {
            demand,
            capacity,
            is_at_first,
        })
    }

    /// A circuit breaker can keep the mean utilization of an overloaded service low.
    fn is_overload(self) -> bool {
        self.demand > self.capacity
    }

    fn words(self, service: &str, is_saturated: bool) -> Option<String> {
        if !self.is_overload() {
            let is_draining = is_saturated && self.demand < LOW_UTILIZATION * self.capacity;
            return is_draining.then(|| format!("`{service}` works off an earlier backlog"));
        }
        // Callers that wait for their responses ask for as much as they get.
        if self.demand < MIN_EXCESS * self.capacity {
            return None;
        }
        let when = if self.is_at_first { "at first, " } else { "" };
        let [capacity, demand] = [self.capacity, self.demand].map(figure);
        Some(format!(
            "{when}`{service}` can serve about {capacity} req/s, but its callers need {demand}"
        ))
    }
}

/// The first third of the time.
fn onset<'a>(view: &View<'a>) -> View<'a> {
    let mut onset = view.clone();
    onset.windows.end = view.windows.start + view.windows.len().div_ceil(3);
    onset
}

/// What has grown since the time before: the load, or the work for each request.
fn rise(case: &Case<'_>, rates: Rates) -> Option<String> {
    let (before, at) = (case.view.before(), case.at);
    let usual = Rates::during(&before, at, false)?;
    if rates.demand >= MIN_RISE * usual.demand {
        return Some(format!(
            "its load was {} req/s before",
            figure(usual.demand)
        ));
    }
    // A fault says itself how much slower it is, and a new mix of endpoints makes none of them slower.
    let is_unexplained =
        case.most(Witness::event_link).is_none() && case.view.endpoints_in_use(at) == 1;
    (is_unexplained && usual.capacity >= MIN_RISE * rates.capacity)
        .then(|| format!("it could serve {} req/s before", figure(usual.capacity)))
}

/// That a service has fewer instances than before.
fn instances(view: &View<'_>, service: &str) -> Option<String> {
    let wanted = view
        .record
        .series
        .services
        .get(service)?
        .instances
        .get(view.windows.clone());
    if let Some(&[from, .., to]) =
        wanted.filter(|wanted| wanted.last().map(|to| to + 1.0) <= wanted.first().copied())
    {
        return Some(format!(
            "the autoscaler shrinks `{service}` from {} to {} instances",
            count(from),
            count(to)
        ));
    }
    let most = view
        .instances_up(service)
        .map(|up| ("for most of the time", up));
    let (when, (up, all)) =
        most.or_else(|| Some(("at first", onset(view).instances_up(service)?)))?;
    Some(format!(
        "{when}, `{service}` has only {} of {} instances up",
        count(up),
        count(all)
    ))
}

/// Requests queue for longer than their callers wait.
fn endless_queue(case: &Case<'_>) -> Option<String> {
    case.most(|witness| {
        witness
            .behind()
            .iter()
            .find(|link| link.what == CauseKind::InVain && link.at == case.at)
            .map(drop)
    })?;
    case.view
        .has_endless_queue(case.at)
        .then(|| format!("the queue of `{}` has no limit", case.at))
}

fn hot_instance(case: &Case<'_>) -> Option<String> {
    let (view, at) = (&case.view, case.at);
    let wanted = &view.record.series.services.get(at)?.instances;
    let has_grown = view.mean(wanted) > wanted.first().copied();
    let imbalance = match () {
        () if view.has_unknown_instances(at) => {
            Some("callers never learn of the instances that the autoscaler adds")
        }
        () if view.has(at, Feature::Replication) => Some("requests go to its leader"),
        () if view.has(at, Feature::Shards) => Some("each tenant stays in its shard"),
        () if view.has(at, Feature::Weights) => Some("its balancer has weights"),
        () if view.has(at, Feature::Connections) && has_grown => Some(
            "the instances that the autoscaler adds stay idle until callers open new connections",
        ),
        () if view.has(at, Feature::Connections) => Some("callers keep their connections"),
        () => view
            .has(at, Feature::Hashing)
            .then_some("its balancer hashes keys"),
    };
    let busiest = view.record.services.get(at)?.word("busiest_instance.name");
    let state = format!(
        "only some instances of `{at}`, such as `{busiest}`, have no free {}",
        view.scarce(at)
    );
    Some(sentences(
        format!("{state}: {}", case.holders()),
        [imbalance.map(str::to_owned)],
    ))
}

fn node_cores(case: &Case<'_>) -> Option<String> {
    let node = case.view.saturated_node(case.at)?;
    let largest = case.view.record.nodes.get(node)?.word("largest.name");
    Some(format!(
        "`{}` waits for the cores of node `{node}`: `{largest}` uses most of them",
        case.at
    ))
}
