//! The numbers of a model that are sized. Each is a count of steps, so that "one fewer" has a meaning for all.

use super::containers::Request;
use super::supply::{Supply, Unit};
use crate::price;
use model::{Dimension, Loaded, Model, Placement, Set, is_stateful, parse_quantity};
use record::bottleneck::{Bottleneck, Limit, Resource};
use record::error::StudyError;
use sorted::Order;
use std::str::FromStr;
use std::sync::Arc;
use trials::bench::Bench;
use trials::knob::Knob;
use trials::quantity::{number, written};

/// The most instances that a model may have.
const MAX_INSTANCES: u32 = 10_000;
/// The most nodes of a zone that are tried.
pub(super) const MAX_NODES: u32 = 1_000;
/// Where nodes are sized, an instance without a price weighs this share of a node, and one with a price at most that of a
/// node without.
const NEGLIGIBLE: f64 = 1e-4;
/// Without a range, another number goes up to this many times today's, and to at least this many steps.
const TIMES_TODAY: f64 = 16.0;
const STEPS: f64 = 1024.0;

/// A count for each knob.
pub(super) type Point = Vec<u32>;

/// A number to size instead of the instances: `PATH`, or `PATH=LOWEST..HIGHEST`.
#[derive(Clone, PartialEq, Debug)]
pub struct Varied {
    /// Where it stands in the model.
    pub path: String,
    /// The ends of its range.
    pub range: Option<(String, String)>,
}

impl FromStr for Varied {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        if text.contains('=') {
            let Knob { path, range, .. } = text.parse()?;
            let range = Some(range);
            return Ok(Self { path, range });
        }
        let set = format!("{text}=1").parse::<Set>();
        let path = set.map_err(|error| error.to_string())?.path;
        Ok(Self { path, range: None })
    }
}

/// A number that is sized.
#[derive(Clone)]
pub(crate) struct SizedKnob {
    pub(crate) path: String,
    pub(super) kind: Kind,
    pub(super) low: u32,
    pub(super) high: u32,
    /// Today's value, as the model writes it.
    pub(super) today: Option<String>,
    /// The price of one step, if the model has prices.
    pub(super) price: Option<f64>,
    /// What a step adds to the sum that the search makes small.
    pub(super) weight: f64,
    /// For instances: the CPU request and the limit that go with them, if these change.
    pub(super) request: Option<Request>,
    pub(super) limit: Option<Set>,
    /// The changes for a count, if it is not simply the value at the path.
    pub(super) changes: Option<Arc<dyn Fn(u32) -> Vec<Set> + Send + Sync>>,
    step: (Dimension, f64),
}

#[derive(Clone, PartialEq, Debug)]
pub(super) enum Kind {
    /// The instances of the service at this position, or the maximum of its autoscaler.
    Instances(usize),
    /// The minimum of the autoscaler whose maximum is the next knob. A run starts with it, by the path `start`.
    Minimum {
        start: String,
    },
    /// The nodes of this zone.
    Nodes(usize),
    /// The size of a machine or a pool, counted from that which it has.
    Size(Supply),
    Other,
}

impl SizedKnob {
    pub(super) fn text(&self, count: u32) -> String {
        written(self.step.0, self.step.1 * f64::from(count), 9)
    }

    /// Today's value in steps.
    pub(super) fn today(&self) -> Option<f64> {
        Some(number(self.today.as_ref()?)? / self.step.1)
    }

    /// Whether a higher count gives more of a supply.
    pub(super) fn provides(&self, model: &Model, supply: Supply) -> bool {
        match self.kind {
            Kind::Instances(service) => {
                supply
                    == Supply {
                        service,
                        unit: Unit::Instances,
                    }
            }
            Kind::Nodes(zone) => supply.unit == Unit::Nodes && supply.zones(model).contains(&zone),
            Kind::Size(own) => own == supply,
            Kind::Minimum { .. } | Kind::Other => false,
        }
    }

    pub(super) fn counting(path: String, kind: Kind, today: u32) -> Self {
        Self {
            path,
            kind,
            low: 1,
            high: MAX_INSTANCES,
            today: Some(today.to_string()),
            price: None,
            weight: 1.0,
            request: None,
            limit: None,
            changes: None,
            step: (Dimension::Number, 1.0),
        }
    }

    /// The number that gives more of a resource, from today's amount upwards; `None` if there is none.
    pub(super) fn relieving(short: &Bottleneck, loaded: &Loaded) -> Option<Self> {
        let model = &loaded.model;
        let id = model
            .services
            .iter()
            .position(|service| service.name == short.service)?;
        let service = &model.services[id];
        let key = match (short.resource, &short.pool) {
            _ if model.is_external(id)
                || short.node.is_some()
                || short.limit.is_some_and(|limit| limit != Limit::Bursts) =>
            {
                return None;
            }
            (Resource::Cores, _) if service.cores() < service.workers.into() => "cores".to_owned(),
            (Resource::Cores | Resource::Workers, _) => "workers".to_owned(),
            (Resource::Connections, Some(pool)) => format!("pools.{pool}.size"),
            _ => return None,
        };
        let path = format!("services.{}.{key}", service.name);
        let today = if key == "workers" {
            service.workers.into()
        } else {
            number(&loaded.sources.value(&path)?)?
        };
        let step = if today.fract() == 0.0 { 1.0 } else { today };
        let count = today / step;
        let knob = Self {
            low: count as u32,
            high: (TIMES_TODAY * count) as u32,
            today: Some(today.to_string()),
            // A larger machine costs in proportion.
            weight: price(loaded, service).unwrap_or(1.0) * f64::from(service.max_replicas())
                / count,
            step: (Dimension::Number, step),
            ..Self::counting(path, Kind::Other, 0)
        };
        // A pool of one is a lock.
        (short.pool.is_none() || today > 1.0).then_some(knob)
    }

    /// Keeps it within the range that the user has named.
    fn within(mut self, named: Option<&Varied>) -> Self {
        if let Some((low, high)) = named.and_then(|one| one.range.as_ref()) {
            self.low = low.parse().unwrap_or(self.low);
            self.high = high.parse().unwrap_or(self.high);
        }
        self
    }

    /// Whole numbers have steps of 1, others of a unit in the second digit of today's value.
    fn other(of: &Varied, loaded: &Loaded, bench: &Bench<'_>) -> Result<Self, StudyError> {
        let accepts = |value: &str| bench.model(&[Set::new(&of.path, value)]).is_some();
        let today = loaded.sources.value(&of.path);
        let ends = of.range.as_ref().map(|(low, high)| (&**low, &**high));
        let known = today.as_deref().filter(|today| number(today) != Some(0.0));
        let sample = known.or(ends.map(|ends| ends.1)).unwrap_or("1");
        let (dimension, value) = parse_quantity(sample).ok_or_else(|| StudyError::NoSize {
            why: format!("`{}` is `{sample}`, and not a number", of.path),
        })?;
        if !accepts(sample) {
            let why = format!("`{}` needs a range, as in `PATH=1ms..10s`", of.path);
            return Err(StudyError::NoSize { why });
        }
        let is_whole = sample.parse::<u32>().is_ok() && !accepts(&format!("{}.5", value - 1.0));
        let digit = libm::pow(10.0, libm::log10(value).floor() - 1.0);
        let step = if is_whole { 1.0 } else { digit };
        let steps = |text| Some((number(text)? / step * 1e6).round() / 1e6);
        let low = ends.and_then(|ends| steps(ends.0));
        let low = low.unwrap_or(if is_whole && accepts("0") { 0.0 } else { 1.0 });
        let high = ends.and_then(|ends| steps(ends.1));
        let high = high.unwrap_or((TIMES_TODAY * value / step).max(STEPS));
        Ok(Self {
            low: low.ceil() as u32,
            high: high.max(low.ceil()) as u32,
            today,
            step: (dimension, step),
            ..Self::counting(of.path.clone(), Kind::Other, 0)
        })
    }
}

/// The knobs of what is varied; if nothing is, those of all services that are neither external nor stateful, and of
/// all nodes with a size.
pub(super) fn knobs(
    loaded: &Loaded,
    varied: &[Varied],
    bench: &Bench<'_>,
    warnings: &mut Vec<String>,
) -> Result<Vec<SizedKnob>, StudyError> {
    let (mut knobs, mut others) = (Vec::new(), Vec::from_iter(varied));
    others.order_by_key(|one| &one.path);
    others.dedup_by_key(|one| &one.path);
    for (at, service) in loaded.model.services.iter().enumerate() {
        let path = |key: &str| format!("services.{}.{key}", service.name);
        let named = others.iter().position(|one| one.path == path("instances"));
        let named = named.map(|position| others.remove(position));
        let is_free = service.placement != Placement::External
            && !service.has_leader()
            && is_stateful(&loaded.model, at) != Some(true);
        if named.is_none() && !(varied.is_empty() && is_free) {
            continue;
        }
        let mut knob =
            SizedKnob::counting(path("instances"), Kind::Instances(at), service.instances);
        if let Some(scale) = &service.autoscale {
            let minimum = Kind::Minimum { start: knob.path };
            knobs.push(SizedKnob::counting(
                path("autoscale.min"),
                minimum,
                scale.min,
            ));
            knob = SizedKnob::counting(path("autoscale.max"), knob.kind, scale.max);
        }
        knob.price = price(loaded, service);
        knobs.push(knob.within(named));
    }
    for (at, zone) in loaded.model.zones.iter().enumerate() {
        let path = format!("zones.{}.nodes", zone.name);
        let size = loaded.model.zones[at].node_size;
        let named = others
            .iter()
            .position(|one| one.path == path && size.is_limited());
        let named = named.map(|position| others.remove(position));
        if named.is_some() || varied.is_empty() && size.is_limited() {
            let mut knob = SizedKnob::counting(path, Kind::Nodes(at), zone.nodes.unwrap_or(1));
            (knob.high, knob.price) = (MAX_NODES, size.price);
            knob.weight = size.cores.unwrap_or(1.0);
            knobs.push(knob.within(named));
        }
    }
    warnings.extend(weigh(&mut knobs));
    for one in others {
        knobs.push(SizedKnob::other(one, loaded, bench)?);
    }

    Ok(knobs)
}

/// The stateful services without replication whose instances are not sized.
pub(super) fn stateful(model: &Model, knobs: &[SizedKnob]) -> Vec<String> {
    let services = model.services.iter().enumerate();
    let fixed = services.filter(|(at, service)| {
        is_stateful(model, *at) == Some(true)
            && !service.has_leader()
            && knobs.iter().all(|knob| knob.kind != Kind::Instances(*at))
    });
    fixed.map(|(_, service)| service.name.clone()).collect()
}

/// Sets the weights of instances, and of nodes, which have their cores as weights before. Says if a price is missing.
pub(super) fn weigh(knobs: &mut [SizedKnob]) -> Option<String> {
    let nodes = knobs.iter().filter(|it| matches!(it.kind, Kind::Nodes(_)));
    let nodes = Vec::from_iter(nodes.map(|it| (it.price, it.weight)));
    let warning = match nodes.iter().filter(|it| it.0.is_none()).count() {
        _ if nodes.is_empty() => fill_prices(knobs),
        0 => None,
        _ if knobs.iter().all(|it| it.price.is_none()) => None,
        some => Some(format!(
            "nodes without a `price` ({some} zones) count by their cores, and there is no total cost"
        )),
    };
    let dearest = knobs.iter().filter_map(|it| it.price).fold(1.0, f64::max);
    let per_core = nodes
        .iter()
        .filter_map(|(price, cores)| Some((*price)? / cores));
    let per_core = per_core.reduce(f64::max).unwrap_or(dearest / NEGLIGIBLE);
    let of_node = |(price, cores): (Option<f64>, f64)| price.unwrap_or(cores * per_core);
    let cheapest = nodes.into_iter().map(of_node).reduce(f64::min);
    for knob in knobs {
        knob.weight = match knob.kind {
            Kind::Nodes(_) => of_node((knob.price, knob.weight)),
            Kind::Minimum { .. } => 0.0,
            _ => knob
                .price
                .unwrap_or(cheapest.map_or(1.0, |node| NEGLIGIBLE * node)),
        };
    }
    warning
}

/// If only some services have a price, gives the others their mean, and says so.
fn fill_prices(knobs: &mut [SizedKnob]) -> Option<String> {
    let prices = Vec::from_iter(knobs.iter().filter_map(|knob| knob.price));
    let mean = prices.iter().copied().reduce(|a, b| a + b)? / prices.len() as f64;
    let mut missing = 0;
    for knob in knobs {
        if knob.price.is_none() && matches!(knob.kind, Kind::Instances(_)) {
            knob.price = Some(mean);
            missing += 1;
        }
    }
    (missing > 0).then(|| {
        format!("services without a `price` ({missing}) are assumed to cost the mean of the others")
    })
}

/// Corrects a point so that no autoscaler's minimum is above its maximum.
pub(super) fn valid(knobs: &[SizedKnob], point: &Point) -> Point {
    let count = |(at, knob): (usize, &SizedKnob)| match knob.kind {
        Kind::Minimum { .. } => point[at].min(point[at + 1]),
        _ => point[at],
    };
    knobs.iter().enumerate().map(count).collect()
}

/// The changes that give a model the numbers of a point.
pub(super) fn sets(knobs: &[SizedKnob], point: &Point) -> Vec<Set> {
    let mut sets = Vec::new();
    for (knob, count) in knobs.iter().zip(valid(knobs, point)) {
        if let Kind::Minimum { start } = &knob.kind {
            sets.push(Set::new(start, knob.text(count)));
        }
        match &knob.changes {
            Some(changes) => sets.extend(changes(count)),
            None => sets.push(Set::new(&knob.path, knob.text(count))),
        }
        sets.extend(knob.request.iter().map(|it| it.of(count)));
        sets.extend(knob.limit.clone());
    }
    sets
}
