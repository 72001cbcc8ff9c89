//! One thing that can go wrong, as plain data: its name, what it hits, and what it adds to a model.

use super::ROLLOUT;
use super::places::{instances, place_keys};
use super::rates::Rate;
use clock::Duration;
use measure::topology::steps;
use model::{Model, Place, Service, ServiceId, Step};
use record::keywords;
use serde_json::{Value, json};
use trials::quantity::significant;

keywords! {
    /// A kind of fault in the catalogue.
    Kind {
        /// Instances are down, and refuse connections.
        Refusing = "refusing",
        /// Instances are down, and do not answer.
        Silent = "silent",
        /// Instances freeze.
        Paused = "paused",
        /// Work takes longer.
        Slow = "slow",
        /// Some requests fail.
        Failing = "failing",
        /// More requests come.
        Surge = "surge",
        /// A primary is down for a moment, and its standby is promoted.
        Failover = "failover",
        /// A service is deployed without a change.
        Restart = "restart",
        /// A service is deployed with errors.
        BadPush = "bad_push",
        /// A fault, a deployment or a push that the model has.
        Own = "own",
    }
}

keywords! {
    /// A kind of place that refuses, is silent, is slow or fails.
    Scope {
        /// One instance.
        Instance = "instance",
        /// All instances on a node.
        Node = "node",
        /// All instances in a zone.
        Zone = "zone",
        /// All instances of a service that another one uses.
        Dependency = "dependency",
        /// A part of a service, such as its instances in one zone.
        Part = "part",
    }
}

/// How a place fails.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(crate) enum Way {
    Refusing,
    Silent,
    /// For so long; `None`: until it is repaired.
    Paused(Option<Duration>),
    /// By this factor.
    Slow(f64),
    /// For this share of requests.
    Failing(f64),
}

/// How large a fault is.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(crate) enum Size {
    Factor(f64),
    Ratio(f64),
}

impl Size {
    /// The ratio at level 1 is so many times that at level 0.
    pub(crate) const RATIOS: f64 = 1e3;

    /// On a logarithmic scale, on which 1 is this size and 0 is no fault: a factor of 1, or a thousandth of the ratio.
    pub(crate) fn at(self, level: f64) -> Self {
        match self {
            Self::Factor(factor) => Self::Factor(significant(libm::pow(factor, level), 3)),
            Self::Ratio(ratio) => {
                Self::Ratio(significant(ratio * libm::pow(Self::RATIOS, level - 1.0), 2))
            }
        }
    }

    pub(crate) fn value(self) -> f64 {
        let (Self::Factor(value) | Self::Ratio(value)) = self;
        value
    }

    fn words(self) -> String {
        match self {
            Self::Factor(factor) => format!("x{factor}"),
            Self::Ratio(ratio) => format!("{}%", significant(100.0 * ratio, 6)),
        }
    }
}

/// The lists of a model to which an entry can add.
pub(crate) const FAULTS: &str = "faults";
pub(crate) const DEPLOYMENTS: &str = "deployments";
pub(crate) const PUSHES: &str = "config.pushes";

/// An element of one of these lists, without its times.
#[derive(Clone, Debug)]
pub(super) struct Element {
    pub(super) list: &'static str,
    pub(super) keys: Value,
    /// Where the entry's size stands in `keys`, as a JSON pointer.
    pub(super) size_at: Option<&'static str>,
    /// If what stands there is the time that a factor adds to this one.
    pub(super) stretches: Option<Duration>,
}

impl Element {
    pub(super) fn of(list: &'static str, keys: Value) -> Self {
        Self {
            list,
            keys,
            size_at: None,
            stretches: None,
        }
    }

    pub(super) fn sized(self, pointer: &'static str) -> Self {
        let size_at = Some(pointer);
        Self { size_at, ..self }
    }
}

/// What a fault hits.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) enum Hit {
    Instance(ServiceId, u32),
    Workload(usize),
}

/// One thing that can go wrong.
#[derive(Clone, Debug)]
pub(crate) struct Entry {
    /// Without its size: `payment slow`.
    pub(crate) name: String,
    pub(crate) kind: Kind,
    pub(crate) scope: Option<Scope>,
    /// If a place fails: which, and how.
    pub(crate) place: Option<(Place, Way)>,
    /// If it hits only one.
    pub(crate) service: Option<ServiceId>,
    pub(crate) size: Option<Size>,
    /// What it does to all that it hits, without its size: the same word for the same effect.
    pub(crate) effect: String,
    /// In order; empty if that is not known.
    pub(crate) hits: Vec<Hit>,
    /// If it passes by itself, such as a pause or a restart: about how long it takes.
    pub(crate) passes: Option<Duration>,
    /// How often it happens; several if it has several causes.
    pub(crate) rates: Vec<Rate>,
    pub(super) elements: Vec<Element>,
}

impl Entry {
    /// An entry that hits nothing known, and has no rate.
    pub(super) fn new(name: String, kind: Kind, elements: Vec<Element>) -> Self {
        Self {
            effect: name.clone(),
            name,
            kind,
            scope: None,
            place: None,
            service: None,
            size: None,
            hits: Vec::new(),
            passes: None,
            rates: Vec::new(),
            elements,
        }
    }

    /// An entry without a name, which adds these keys to lists of the model.
    pub(crate) fn adding(
        kind: Kind,
        service: Option<ServiceId>,
        added: impl IntoIterator<Item = (&'static str, Value)>,
    ) -> Self {
        let elements = added
            .into_iter()
            .map(|(list, keys)| Element::of(list, keys));
        Self {
            service,
            ..Self::new(String::new(), kind, elements.collect())
        }
    }

    /// A place that fails in some way.
    pub(crate) fn at(model: &Model, place: Place, way: Way) -> Self {
        let (scope, service) = match place {
            Place::Instance(service, _) => (Scope::Instance, Some(service)),
            Place::Service(service) => (Scope::Dependency, Some(service)),
            Place::Part(part) => (Scope::Part, part.service),
            Place::Node(..) => (Scope::Node, None),
            Place::Zone(_) | Place::Workload(_) => (Scope::Zone, None),
        };
        let fault = |kind: &str, more: Option<(&str, Value)>| {
            let mut keys = place_keys(model, place);
            keys.extend(more.map(|(key, value)| (key.to_owned(), value)));
            Element::of(FAULTS, json!({kind: keys}))
        };
        let (kind, size, element) = match way {
            Way::Refusing => (Kind::Refusing, None, fault("crash", None)),
            Way::Silent => {
                let mode = Some(("mode", "blackhole".into()));
                (Kind::Silent, None, fault("crash", mode))
            }
            Way::Paused(_) => (Kind::Paused, None, fault("pause", None)),
            Way::Slow(factor) => {
                let stretches = service.and_then(|service| only_waits(model, service));
                let mut element = if stretches.is_some() {
                    let keys = json!({"latency": {"to": place_keys(model, place), "add": 0}});
                    Element::of(FAULTS, keys).sized("/latency/add")
                } else {
                    fault("slow", Some(("factor", 0.into()))).sized("/slow/factor")
                };
                element.stretches = stretches;
                (Kind::Slow, Some(Size::Factor(factor)), element)
            }
            Way::Failing(ratio) => {
                let element = fault("errors", Some(("ratio", 0.into())));
                let size = Some(Size::Ratio(ratio));
                (Kind::Failing, size, element.sized("/errors/ratio"))
            }
        };
        let passes = match way {
            Way::Paused(time) => time.filter(|time| !time.is_zero() && *time <= ROLLOUT),
            _ => None,
        };
        let length = passes.map_or(String::new(), |time| format!(" for {time}"));
        let name = format!("{} {}{length}", place.label(model), kind.name());
        let hits = instances(model, place);
        let effect = if hits.is_empty() { &name } else { kind.name() };
        Self {
            scope: Some(scope),
            place: Some((place, way)),
            service,
            size,
            effect: effect.to_owned(),
            hits,
            passes,
            ..Self::new(name, kind, vec![element])
        }
    }

    /// A place that keeps running, while all packets to it and from it are lost, and TCP sends them again.
    pub(crate) fn cut_off(model: &Model, place: Place) -> Self {
        let loss = |end: &str| {
            Element::of(
                FAULTS,
                json!({"loss": {end: place_keys(model, place), "ratio": "100%", "retransmit": true}}),
            )
        };
        Self {
            elements: vec![loss("to"), loss("from")],
            ..Self::at(model, place, Way::Silent)
        }
    }

    /// A place that answers some requests as unavailable, to which retries, breakers and ejection all react.
    pub(crate) fn unavailable(model: &Model, place: Place, ratio: f64) -> Self {
        let mut entry = Self::at(model, place, Way::Failing(ratio));
        entry.elements[0].keys["errors"]["with"] = "unavailable".into();
        entry
    }

    /// More requests of these workloads.
    pub(crate) fn surge(model: &Model, workloads: &[usize], factor: f64) -> Self {
        let name = |at: &usize| &model.workloads[*at].name;
        let element = |at| {
            let keys = json!({"surge": {"workload": name(at), "factor": 0}});
            Element::of(FAULTS, keys).sized("/surge/factor")
        };
        let name = match workloads {
            [one] => format!("{} surge", name(one)),
            _ => "all workloads surge".to_owned(),
        };
        Self {
            size: Some(Size::Factor(factor)),
            effect: Kind::Surge.name().to_owned(),
            hits: workloads.iter().copied().map(Hit::Workload).collect(),
            ..Self::new(name, Kind::Surge, workloads.iter().map(element).collect())
        }
    }

    /// `payment slow x2`.
    pub(crate) fn label(&self) -> String {
        match self.size {
            Some(size) => format!("{} {}", self.name, size.words()),
            None => self.name.clone(),
        }
    }

    /// Its effect with its size and length: equal for entries that do the same to what they hit.
    pub(super) fn whole_effect(&self) -> String {
        format!("{} {:?} {:?}", self.effect, self.size, self.passes)
    }

    /// The services of which it hits every instance.
    pub(crate) fn whole_services<'m>(&self, model: &'m Model) -> impl Iterator<Item = &'m Service> {
        let is_whole = |(id, service): &(usize, &Service)| {
            (0..service.instances).all(|number| self.hits.contains(&Hit::Instance(*id, number)))
        };
        model
            .services
            .iter()
            .enumerate()
            .filter(is_whole)
            .map(|(_, service)| service)
    }

    /// Whether a node or a zone fails.
    pub(crate) fn is_of_machines(&self) -> bool {
        matches!(self.scope, Some(Scope::Node | Scope::Zone))
    }

    /// This entry with its size at another [level](Size::at).
    pub(crate) fn resized(&self, level: f64) -> Self {
        let size = self.size.map(|size| size.at(level));
        Self {
            size,
            ..self.clone()
        }
    }

    /// What it adds to a list of a model, if it begins `at` a time and `lasts` so long, or to the end.
    pub(crate) fn elements(&self, list: &str, at: Duration, lasts: Option<Duration>) -> Vec<Value> {
        let timed = |element: &Element| {
            let mut keys = element.keys.clone();
            let slot = element.size_at.and_then(|at| keys.pointer_mut(at));
            if let (Some(slot), Some(size)) = (slot, self.size) {
                *slot = match (size, element.stretches) {
                    (_, Some(time)) => {
                        let added = time.mul_f64((size.value() - 1.0).max(0.0));
                        added.to_string().into()
                    }
                    (Size::Factor(factor), None) if factor.fract() == 0.0 => (factor as u64).into(),
                    (Size::Factor(factor), None) => factor.into(),
                    (Size::Ratio(_), None) => size.words().into(),
                };
            }
            keys["at"] = at.to_string().into();
            if let (FAULTS, Some(lasts)) = (list, lasts) {
                keys["for"] = lasts.to_string().into();
            }
            keys
        };
        let own = self.elements.iter().filter(|element| element.list == list);
        own.map(timed).collect()
    }

    /// Whether it is made of faults, which have a length.
    pub(crate) fn has_length(&self) -> bool {
        self.elements.iter().all(|element| element.list == FAULTS)
    }
}

/// The mean `wait` of a service without `compute`, on which `slow` would have no effect.
fn only_waits(model: &Model, service: ServiceId) -> Option<Duration> {
    let (mut waits, mut computes) = (Vec::new(), false);
    for step in steps(&model.services[service]) {
        match step {
            Step::Wait(time, _) | Step::Pause(time) => waits.push(time.mean_ns()),
            Step::Compute(_, _) => computes = true,
            _ => {}
        }
    }
    let mean = waits.iter().sum::<f64>() / waits.len() as f64;
    (!computes && mean.is_finite()).then(|| Duration::from_nanos_f64(significant(mean, 3)))
}
