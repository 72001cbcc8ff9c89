//! Faults: what goes wrong, when, and its name in results.

use super::{Distribution, Model, Part, Place, ServiceId};
use clock::{Duration, Instant};
use policy::Outcome;
use std::collections::BTreeSet;

/// A fault.
#[derive(Clone, PartialEq, Debug)]
pub struct Fault {
    /// When it happens.
    pub when: Occurrence,
    /// What goes wrong.
    pub kind: FaultKind,
}

/// When a fault happens.
#[derive(Clone, PartialEq, Debug)]
pub enum Occurrence {
    /// Once.
    Once {
        /// When it begins.
        at: Instant,
        /// How long it lasts; `None`: until the end.
        lasts: Option<Duration>,
    },
    /// Repeatedly: healthy for `mtbf`, faulty for `mttr`, each drawn again. A run begins at a random moment of this cycle.
    /// Only a single clock with a constant `mtbf` is a schedule, whose first healthy time begins with the run.
    Renewal {
        /// Time until it begins.
        mtbf: Distribution,
        /// Time until it is repaired.
        mttr: Distribution,
        /// What has a clock of its own at the place of the fault; `None`: there is one clock.
        each: Option<Each>,
    },
}

/// What a recurring fault hits independently.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Each {
    /// Each instance.
    Instance,
    /// The instances on each node.
    Node,
    /// The instances in each zone.
    Zone,
    /// The instances of each service.
    Service,
}

impl Fault {
    /// What goes wrong by each of its clocks.
    pub fn kinds_by_clock(&self, model: &Model) -> Vec<FaultKind> {
        let (
            Occurrence::Renewal {
                each: Some(each), ..
            },
            Some(place),
        ) = (&self.when, self.kind.place())
        else {
            return vec![self.kind.clone()];
        };
        let (Some(whole), false) = (place.part(), matches!(place, Place::Instance(..))) else {
            return vec![self.kind.clone()];
        };
        let mut seen = BTreeSet::new();
        let instances = model.instances_at(place).into_iter();
        let places = instances.filter_map(|(service, number, at)| {
            let part = match (each, at) {
                // An external instance is on a machine of its own.
                (Each::Instance, _) | (Each::Node | Each::Zone, None) => {
                    return Some(Place::Instance(service, number));
                }
                (Each::Node, Some((zone, node))) => Part {
                    zone: Some(zone),
                    node: Some(node),
                    ..whole
                },
                (Each::Zone, Some((zone, _))) => Part {
                    zone: Some(zone),
                    ..whole
                },
                (Each::Service, _) => Part {
                    service: Some(service),
                    ..whole
                },
            };
            seen.insert((part.service, part.zone, part.node))
                .then(|| part.place())
        });
        let mut places = Vec::from_iter(places);
        // Instances may move to a node that is empty at the start.
        let is_of_machines = whole.service.is_none()
            && whole.node.is_none()
            && matches!(each, Each::Node | Each::Zone);
        let nodes = model
            .limited_nodes()
            .filter(|it| is_of_machines && whole.zone.is_none_or(|zone| zone == it.0));
        for (zone, node) in nodes {
            let (zone, node) = (Some(zone), (*each == Each::Node).then_some(node));
            places.extend(seen.insert((None, zone, node)).then(|| {
                Part {
                    zone,
                    node,
                    ..whole
                }
                .place()
            }));
        }
        Vec::from_iter(places.into_iter().map(|place| self.kind.clone().at(place)))
    }
}

/// How callers notice that an instance has crashed.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum CrashMode {
    /// Connections are refused, and open ones break: callers get `unavailable`.
    #[default]
    Refuse,
    /// Messages are lost without an answer.
    Blackhole,
}

/// What goes wrong.
#[derive(Clone, PartialEq, Debug)]
pub enum FaultKind {
    /// Instances stop and lose their requests; they restart when the fault ends.
    Crash {
        /// Where.
        place: Place,
        /// How callers notice.
        mode: CrashMode,
    },
    /// The leader of a replicated service stops, as in a crash; without a leader nothing happens.
    CrashLeader {
        /// The service.
        service: ServiceId,
        /// How callers notice.
        mode: CrashMode,
        /// Whether only its server dies, while the agent of Patroni keeps running.
        only_server: bool,
    },
    /// Instances shut down gracefully; they restart when the fault ends.
    Stop {
        /// Where.
        place: Place,
        /// Whether they are replaced at once instead, as after `kubectl delete pod`.
        is_replaced: bool,
    },
    /// Nodes take no new instances, and theirs move elsewhere within their disruption budgets.
    Drain {
        /// A node or a zone.
        place: Place,
    },
    /// Instances freeze, keep their requests, and go on when the fault ends.
    Pause {
        /// Where.
        place: Place,
    },
    /// `compute` takes `factor` times as long.
    Slow {
        /// Where.
        place: Place,
        /// The only endpoint that is hit; `None`: all.
        endpoint: Option<super::Target>,
        /// Above 0; below 1 is faster.
        factor: f64,
    },
    /// Forced writes to disk that begin take `factor` times as long, and `add` more.
    SlowDisk {
        /// Where.
        place: Place,
        /// Above 0; below 1 is faster.
        factor: f64,
        /// Added after the multiplication.
        add: Duration,
    },
    /// Requests fail with this probability.
    Errors {
        /// Where.
        place: Place,
        /// The only endpoint that is hit; `None`: all.
        endpoint: Option<super::Target>,
        /// 0..=1.
        ratio: f64,
        /// What their callers get.
        outcome: Outcome,
        /// Whether they fail as they arrive, and not after they were served.
        is_before_work: bool,
    },
    /// Messages take longer in the given direction; without `from` or `to`, from or to anywhere.
    Latency {
        /// Where from.
        from: Option<Place>,
        /// Where to.
        to: Option<Place>,
        /// What is added to each message.
        add: Distribution,
    },
    /// Messages are lost in the given direction; without `from` or `to`, from or to anywhere.
    Loss {
        /// Where from.
        from: Option<Place>,
        /// Where to.
        to: Option<Place>,
        /// 0..=1.
        ratio: f64,
        /// For how long TCP resends them; `None`: they stay lost.
        tcp_timeout: Option<Duration>,
    },
    /// Messages between groups are lost; places in no group reach all others.
    Partition {
        /// At least two.
        groups: Vec<Vec<Place>>,
        /// For how long TCP resends the lost messages; `None`: they stay lost.
        tcp_timeout: Option<Duration>,
    },
    /// A bad configuration is pushed, and reverted when the fault ends.
    Config {
        /// The configuration of the push.
        config: u32,
        /// A label for results.
        label: String,
    },
    /// The rate of a workload is multiplied; for closed workloads, think times are divided.
    Surge {
        /// The workload.
        workload: usize,
        /// At least 0.
        factor: f64,
    },
}

/// What becomes of the instances that a fault shuts down gracefully.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Disruption {
    /// They stay down while it lasts.
    Stop,
    /// They are replaced at once.
    Delete,
    /// They are replaced on other nodes, within their disruption budgets.
    Drain,
}

impl FaultKind {
    /// What becomes of the instances, if it shuts them down gracefully.
    pub fn disruption(&self) -> Option<Disruption> {
        match self {
            Self::Stop {
                is_replaced: false, ..
            } => Some(Disruption::Stop),
            Self::Stop { .. } => Some(Disruption::Delete),
            Self::Drain { .. } => Some(Disruption::Drain),
            _ => None,
        }
    }

    /// Whether it takes instances down, by a crash or by a shutdown.
    pub fn takes_down(&self) -> bool {
        matches!(self, Self::Crash { .. } | Self::CrashLeader { .. }) || self.disruption().is_some()
    }

    /// The place that it hits, if there is one; for messages their receiver, or else their sender.
    pub fn place(&self) -> Option<Place> {
        self.clone().place_mut().copied()
    }

    /// The same fault at the instances that lead now; `leader` gives their numbers by service.
    #[must_use]
    pub fn at_leaders(mut self, leader: &dyn Fn(ServiceId) -> Option<u32>) -> Self {
        let places = match &mut self {
            Self::Latency { from, to, .. } | Self::Loss { from, to, .. } => {
                Vec::from_iter(from.iter_mut().chain(to))
            }
            Self::Partition { groups, .. } => Vec::from_iter(groups.iter_mut().flatten()),
            other => Vec::from_iter(other.place_mut()),
        };
        for place in places {
            if let Place::Instance(service, number @ Place::LEADER) = place {
                *number = leader(*service).unwrap_or(Place::LEADER);
            }
        }
        self
    }

    /// The same fault at another place.
    fn at(mut self, place: Place) -> Self {
        if let Some(own) = self.place_mut() {
            *own = place;
        }
        self
    }

    fn place_mut(&mut self) -> Option<&mut Place> {
        match self {
            Self::Crash { place, .. }
            | Self::Stop { place, .. }
            | Self::Drain { place }
            | Self::Pause { place }
            | Self::Slow { place, .. }
            | Self::SlowDisk { place, .. }
            | Self::Errors { place, .. } => Some(place),
            Self::Latency { from, to, .. } | Self::Loss { from, to, .. } => [to, from]
                .into_iter()
                .flatten()
                .find(|place| place.part().is_some()),
            Self::CrashLeader { .. }
            | Self::Partition { .. }
            | Self::Config { .. }
            | Self::Surge { .. } => None,
        }
    }

    /// A short name for results: `payment slow x8`, `node a-1 crash`, `a | b partition`.
    pub fn label(&self, model: &Model) -> String {
        let name = |place: &Place| place.label(model);
        let crash = |mode: &CrashMode| match mode {
            CrashMode::Refuse => "crash",
            CrashMode::Blackhole => "silent crash",
        };
        match self {
            FaultKind::Crash { place, mode } => format!("{} {}", name(place), crash(mode)),
            FaultKind::CrashLeader { service, mode, .. } => {
                format!("{} leader {}", model.services[*service].name, crash(mode))
            }
            FaultKind::Stop { place, .. } => format!("{} stop", name(place)),
            FaultKind::Drain { place } => format!("{} drain", name(place)),
            FaultKind::Pause { place } => format!("{} pause", name(place)),
            FaultKind::Slow {
                place,
                endpoint,
                factor,
            } => format!("{} slow x{factor}", place.label_with(*endpoint, model)),
            FaultKind::SlowDisk { place, factor, add } => {
                let mut label = format!("{} slow disk", name(place));
                if *factor != 1.0 {
                    label += &format!(" x{factor}");
                }
                if !add.is_zero() {
                    label += &format!(" +{add}");
                }
                label
            }
            FaultKind::Errors {
                place,
                endpoint,
                ratio,
                ..
            } => {
                format!(
                    "{} errors {}",
                    place.label_with(*endpoint, model),
                    percent(*ratio)
                )
            }
            FaultKind::Latency { from, to, add } => {
                let way = way(model, *from, *to);
                match add {
                    Distribution::Constant(time) => format!("{way} latency +{time}"),
                    _ => format!("{way} more latency"),
                }
            }
            FaultKind::Loss {
                from, to, ratio, ..
            } => {
                format!("{} loss {}", way(model, *from, *to), percent(*ratio))
            }
            FaultKind::Partition { groups, .. } => {
                let group =
                    |group: &Vec<Place>| group.iter().map(name).collect::<Vec<_>>().join(", ");
                let groups: Vec<String> = groups.iter().map(group).collect();
                format!("{} partition", groups.join(" | "))
            }
            FaultKind::Config { label, .. } => format!("config {label}"),
            FaultKind::Surge { workload, factor } => {
                format!("{} surge x{factor}", model.workloads[*workload].name)
            }
        }
    }
}

fn way(model: &Model, from: Option<Place>, to: Option<Place>) -> String {
    let name = |place: Place| place.label(model);
    match (from, to) {
        (Some(from), Some(to)) => format!("{} to {}", name(from), name(to)),
        (Some(from), None) => format!("from {}", name(from)),
        (None, Some(to)) => format!("to {}", name(to)),
        (None, None) => "network".to_owned(),
    }
}

/// 0.2 is `20%`, 0.0001 is `0.01%`: rounded where binary can't hold the decimal.
pub(super) fn percent(ratio: f64) -> String {
    format!("{}%", (ratio * 1e8).round() / 1e6)
}

impl Place {
    /// Its label, or that of one endpoint there.
    pub fn label_with(self, endpoint: Option<super::Target>, model: &Model) -> String {
        match endpoint {
            None => self.label(model),
            Some(target) if self == Self::Service(target.service) => model.target_name(target),
            Some(target) => format!("{} at {}", model.target_name(target), self.label(model)),
        }
    }
}
