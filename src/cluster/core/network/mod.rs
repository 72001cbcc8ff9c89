//! The network: delays and loses messages.
//!
//! Between two instances the most specific rule applies; the current faults come on top. The clients of a
//! workload count as being in the zone of the instance that they call, so that their messages take
//! `within_zone` unless a rule names them.
//!
//! All that one instance knows of another has come this way: as a request or a response ([`transit`]), as one of the
//! [`signals`] or a station's message, or as what a connection meets ([`reach`]). [`outside`] lists the exceptions.

mod built_in;
pub(super) mod location;
pub(super) mod reach;
pub(super) mod signals;
pub(super) mod tcp;
pub(super) mod transit;

use crate::core::{NONE, sampler};
use clock::Duration;
use engine::{Bits, Keyed, Sampler};
use location::{Location, has_address};
use model::{Model, Place};
use sorted::Order;
use std::hint::select_unpredictable;
use tcp::{Connection, mean_wait_ns};

/// The delay and the loss of messages.
#[derive(Debug)]
struct Path {
    latency: Sampler,
    /// The probability, in units of 2^-53.
    loss: u64,
    /// For how long TCP resends the messages that it loses.
    tcp_timeout: Option<Duration>,
}

impl Path {
    fn is_instant(&self) -> bool {
        self.loss == 0 && matches!(self.latency, Sampler::Constant(0))
    }
}

#[derive(Default)]
struct MeanTransit {
    latency_ns: f64,
    /// The share of the messages that are lost.
    loss: f64,
}

#[derive(Clone, Copy, Debug)]
struct Rule {
    from: Place,
    to: Place,
}

/// A current disturbance, and the fault that causes it.
#[derive(Debug)]
struct Disturbance {
    fault: u32,
    kind: DisturbanceKind,
    /// For how long TCP resends the messages that it loses.
    tcp_timeout: Option<Duration>,
}

#[derive(Debug)]
pub(crate) enum DisturbanceKind {
    Delay {
        from: Option<Place>,
        to: Option<Place>,
        add: Sampler,
    },
    Loss {
        from: Option<Place>,
        to: Option<Place>,
        ratio: f64,
    },
    Partition {
        groups: Vec<Vec<Place>>,
    },
}

/// The number of a path, [`BY_ZONES`], or [`NONE`] where the path depends on the instances in another way.
pub(crate) type PathId = u32;

/// Stands for one of the two paths without a rule.
pub(crate) const BY_ZONES: PathId = NONE - 1;

/// The numbers of the paths without a rule; those of the rules follow.
const WITHIN_ZONE: PathId = 0;
const BETWEEN_ZONES: PathId = 1;
const FIRST_RULE: PathId = 2;

/// Delays and losses between all places.
#[derive(Debug)]
pub(crate) struct Network {
    /// By [`PathId`].
    paths: Vec<Path>,
    /// The ends of the paths with a rule.
    rules: Vec<Rule>,
    disturbances: Vec<Disturbance>,
    /// There is no delay, loss, rule or disturbance: every message arrives at once.
    ideal: bool,
    /// Whether any path loses messages.
    loses: bool,
}

impl Network {
    pub(crate) fn new(model: &Model) -> Self {
        let path = |link: &model::Link| Path {
            latency: sampler::lower(&link.latency),
            loss: (link.loss * (1_u64 << 53) as f64).ceil() as u64,
            tcp_timeout: link.tcp_timeout,
        };
        let links = model.network.links.iter();
        let mut links: Vec<_> = links.rev().collect(); // among equally close rules, the later one
        links.order_by_key(|rule| std::cmp::Reverse(closeness(rule.from) + closeness(rule.to)));
        let all = [&model.network.within_zone, &model.network.between_zones];
        let all = all
            .into_iter()
            .chain(links.iter().map(|rule| &rule.link))
            .map(path);
        let rules = links.iter().map(|rule| Rule {
            from: rule.from,
            to: rule.to,
        });
        let mut network = Self {
            paths: all.collect(),
            rules: rules.collect(),
            disturbances: Vec::new(),
            ideal: false,
            loses: false,
        };
        network.loses = network.paths.iter().any(|path| path.loss > 0);
        network.ideal = network.is_ideal();
        network
    }

    fn is_ideal(&self) -> bool {
        self.rules.is_empty()
            && self.disturbances.is_empty()
            && self.paths.iter().all(Path::is_instant)
    }

    /// Whether every message arrives at once, whatever its destination.
    #[inline]
    pub(crate) fn is_instant(&self) -> bool {
        self.ideal
    }

    /// Whether no fault disturbs the network, and most messages arrive.
    pub(crate) fn is_healthy(&self) -> bool {
        let most = |path: &Path| path.loss <= 1 << 52;
        self.disturbances.is_empty() && self.paths.iter().all(most)
    }

    /// How long a message takes; `None` if it is lost. `key` is that of the message.
    pub(crate) fn latency(&self, from: Location, to: Location, key: u64) -> Option<Duration> {
        if let (Location::Instance { id: a, .. }, Location::Instance { id: b, .. }) = (from, to)
            && a == b
        {
            return Some(Duration::ZERO);
        }
        let (latency, mut bits) = self.survive(self.path(from, to), key)?;
        if self.disturbances.is_empty() {
            return Some(latency.draw(bits));
        }
        let time = latency.sample(&mut bits);
        self.disturbed_latency(from, to, time, bits)
    }

    /// Whether a fault delays or loses messages.
    #[inline]
    pub(crate) fn is_disturbed(&self) -> bool {
        !self.disturbances.is_empty()
    }

    /// As [`Self::latency`] where the path is known, and not disturbed.
    #[inline(always)]
    pub(crate) fn latency_on(&self, path: PathId, key: u64) -> Option<Duration> {
        let (latency, bits) = self.survive(path, key)?;
        Some(latency.draw(bits))
    }

    /// The latency of a path, and the bits to draw it with; `None` if the message is lost.
    #[inline(always)]
    fn survive(&self, path: PathId, key: u64) -> Option<(&Sampler, Keyed)> {
        let mut bits = Keyed::new(key);
        let path = &self.paths[path as usize];
        if self.loses {
            if bits.next_u64() >> 11 < path.loss {
                return None;
            }
            // A path without loss uses up no draw.
            bits = select_unpredictable(path.loss > 0, bits, Keyed::new(key));
        }
        Some((&path.latency, bits))
    }

    /// The rest of [`Self::latency`] while faults disturb the network. Separate, to keep the common path short.
    #[cold]
    fn disturbed_latency(
        &self,
        from: Location,
        to: Location,
        mut time: Duration,
        mut bits: Keyed,
    ) -> Option<Duration> {
        for disturbance in &self.disturbances {
            match &disturbance.kind {
                DisturbanceKind::Delay {
                    from: a,
                    to: b,
                    add,
                } => {
                    if matches(*a, from) && matches(*b, to) {
                        time = time.saturating_add(add.sample(&mut bits));
                    }
                }
                DisturbanceKind::Loss {
                    from: a,
                    to: b,
                    ratio,
                } => {
                    if matches(*a, from) && matches(*b, to) && bits.unit() < *ratio {
                        return None;
                    }
                }
                DisturbanceKind::Partition { groups } => {
                    if divides(groups, from, to) {
                        return None;
                    }
                }
            }
        }
        Some(time)
    }

    #[inline(always)]
    fn path(&self, from: Location, to: Location) -> PathId {
        let fits = |rule: &Rule| has_address(rule.from, from) && has_address(rule.to, to);
        match self.rules.iter().position(fits) {
            Some(rule) => FIRST_RULE + rule as PathId,
            None => select_unpredictable(are_apart(from, to), BETWEEN_ZONES, WITHIN_ZONE),
        }
    }

    /// The path of all messages from one of these locations to one of those, or [`NONE`] if it is not always the same.
    /// None of them is in both lists.
    pub(crate) fn common_path(&self, from: &[Location], to: &[Location]) -> PathId {
        let (Some(&first), Some(&last)) = (from.first(), to.first()) else {
            return NONE;
        };
        for (number, rule) in self.rules.iter().enumerate() {
            let inside = |place, all: &[Location]| {
                all.iter().filter(|&&one| has_address(place, one)).count()
            };
            let (senders, receivers) = (inside(rule.from, from), inside(rule.to, to));
            if senders == from.len() && receivers == to.len() {
                return FIRST_RULE + number as PathId;
            }
            if senders > 0 && receivers > 0 {
                return NONE;
            }
        }
        // Clients are in the zone that they call.
        let has_client = [first, last]
            .iter()
            .any(|end| matches!(end, Location::Client(_)));
        let alike = |all: &[Location]| all.iter().all(|&one| zone(one) == zone(all[0]));
        if !(has_client || alike(from) && alike(to)) {
            return BY_ZONES;
        }
        if are_apart(first, last) {
            BETWEEN_ZONES
        } else {
            WITHIN_ZONE
        }
    }

    /// The fault that affects a message between two places: one that loses it, or one that delays it.
    pub(crate) fn disturbed_by(&self, from: Location, to: Location, lost: bool) -> Option<u32> {
        let joins = |a: Option<Place>, b: Option<Place>| {
            matches(a, from) && matches(b, to) || matches(a, to) && matches(b, from)
        };
        let met = self.disturbances.iter().find(|one| match &one.kind {
            DisturbanceKind::Delay { from: a, to: b, .. } => !lost && joins(*a, *b),
            DisturbanceKind::Loss { from: a, to: b, .. } => lost && joins(*a, *b),
            DisturbanceKind::Partition { groups } => lost && divides(groups, from, to),
        });
        met.map(|one| one.fault)
    }

    /// A fault that loses all messages between two places, in at least one direction.
    pub(in crate::core) fn cut_by(&self, one: Location, other: Location) -> Option<u32> {
        let cuts = |disturbance: &&Disturbance| match &disturbance.kind {
            DisturbanceKind::Delay { .. } => false,
            DisturbanceKind::Loss { from, to, ratio } => {
                let loses = |a, b| matches(*from, a) && matches(*to, b);
                *ratio >= 1.0 && one != other && (loses(one, other) || loses(other, one))
            }
            DisturbanceKind::Partition { groups } => divides(groups, one, other),
        };
        self.disturbances.iter().find(cuts).map(|cut| cut.fault)
    }

    /// Whether all messages between two places are lost, in at least one direction.
    pub(in crate::core) fn is_cut(&self, one: Location, other: Location) -> bool {
        self.cut_by(one, other).is_some()
            || self.loses
                && self
                    .mean_transit(one, other)
                    .loss
                    .max(self.mean_transit(other, one).loss)
                    >= 1.0
    }

    /// The mean time of a message and its response, including the waits until TCP has resent them.
    fn mean_round_trip(&self, one: Location, other: Location) -> Duration {
        let both = [self.mean_transit(one, other), self.mean_transit(other, one)];
        Duration::from_nanos_f64(
            both.iter()
                .map(|it| it.latency_ns + mean_wait_ns(it.loss))
                .sum(),
        )
    }

    /// What a link and the current faults together do to messages in one direction.
    fn mean_transit(&self, from: Location, to: Location) -> MeanTransit {
        if from == to {
            return MeanTransit::default();
        }
        let path = &self.paths[self.path(from, to) as usize];
        let mut latency_ns = path.latency.mean();
        let mut arriving = 1.0 - path.loss as f64 / (1_u64 << 53) as f64;
        for disturbance in &self.disturbances {
            match &disturbance.kind {
                DisturbanceKind::Delay {
                    from: a,
                    to: b,
                    add,
                } if matches(*a, from) && matches(*b, to) => latency_ns += add.mean(),
                DisturbanceKind::Loss {
                    from: a,
                    to: b,
                    ratio,
                } if matches(*a, from) && matches(*b, to) => arriving *= 1.0 - ratio,
                DisturbanceKind::Partition { groups } if divides(groups, from, to) => {
                    arriving = 0.0
                }
                _ => {}
            }
        }
        MeanTransit {
            latency_ns,
            loss: 1.0 - arriving,
        }
    }

    /// Whether no message is delayed or lost on a way.
    fn takes_no_time(&self, from: Location, to: Location) -> bool {
        let is_disturbed = |lost| self.disturbed_by(from, to, lost).is_some();
        from == to
            || self.paths[self.path(from, to) as usize].is_instant()
                && !is_disturbed(false)
                && !is_disturbed(true)
    }

    /// The connection that resends a lost message. The faults that lose messages in its direction decide that, or else its link
    /// does. Of several timeouts, the shortest counts.
    pub(in crate::core) fn resending(&self, from: Location, to: Location) -> Option<Connection> {
        let acts = |disturbance: &&Disturbance| match &disturbance.kind {
            DisturbanceKind::Delay { .. } => false,
            DisturbanceKind::Loss {
                from: a,
                to: b,
                ratio,
            } => *ratio > 0.0 && matches(*a, from) && matches(*b, to),
            DisturbanceKind::Partition { groups } => divides(groups, from, to),
        };
        let mut faults = self.disturbances.iter().filter(acts).peekable();
        let (timeout, fault) = match faults.peek() {
            Some(_) => faults
                .filter_map(|it| Some((it.tcp_timeout?, Some(it.fault))))
                .min_by_key(|it| it.0)?,
            None => (self.paths[self.path(from, to) as usize].tcp_timeout?, None),
        };
        Some(Connection {
            from,
            to,
            fault,
            timeout,
        })
    }

    /// The mean time there and back of messages that arrive, which TCP's smoothed estimate tends to.
    fn smoothed_round_trip(&self, one: Location, other: Location) -> Duration {
        let both = [self.mean_transit(one, other), self.mean_transit(other, one)];
        Duration::from_nanos_f64(both.iter().map(|it| it.latency_ns).sum())
    }

    /// A fault that partitions the network.
    pub(crate) fn partitioned_by(&self) -> Option<u32> {
        let mut disturbances = self.disturbances.iter();
        let divides = |one: &&Disturbance| matches!(one.kind, DisturbanceKind::Partition { .. });
        disturbances.find(divides).map(|one| one.fault)
    }

    pub(crate) fn add_disturbance(
        &mut self,
        fault: u32,
        kind: DisturbanceKind,
        tcp_timeout: Option<Duration>,
    ) {
        self.disturbances.push(Disturbance {
            fault,
            kind,
            tcp_timeout,
        });
        self.ideal = false;
    }

    pub(crate) fn remove_disturbance(&mut self, fault: u32) {
        self.disturbances
            .retain(|disturbance| disturbance.fault != fault);
        self.ideal = self.is_ideal();
    }
}

/// The path between two instances that [`BY_ZONES`] stands for.
#[inline(always)]
pub(crate) fn path_by_zones(one: Location, other: Location) -> PathId {
    let apart = (zone(one) != zone(other)) | (zone(one) == NONE);
    select_unpredictable(apart, BETWEEN_ZONES, WITHIN_ZONE)
}

fn zone(location: Location) -> u32 {
    match location {
        Location::Client(_) => NONE,
        Location::Instance { zone, .. } => zone,
    }
}

/// Whether two instances are in different zones. An instance outside all zones is apart from all but the
/// instances of its own service.
fn are_apart(from: Location, to: Location) -> bool {
    let of = |location| match location {
        Location::Client(_) => None,
        Location::Instance { zone, service, .. } => Some((zone, service)),
    };
    match (of(from), of(to)) {
        (Some((NONE, a)), Some((NONE, b))) => a != b,
        (Some((a, _)), Some((b, _))) => a != b,
        _ => false,
    }
}

/// Whether two locations are in different groups of a partition.
fn divides(groups: &[Vec<Place>], from: Location, to: Location) -> bool {
    let group = |l| {
        groups
            .iter()
            .position(|g| g.iter().any(|p| has_address(*p, l)))
    };
    matches!((group(from), group(to)), (Some(a), Some(b)) if a != b)
}

/// How specific a place is: a service more than a zone, an instance more than a service.
fn closeness(place: Place) -> u32 {
    match place {
        Place::Zone(_) => 1,
        Place::Node(..) => 2,
        Place::Service(_) | Place::Workload(_) => 4,
        Place::Instance(..) | Place::Part(_) => 8,
    }
}

fn matches(place: Option<Place>, location: Location) -> bool {
    place.is_none_or(|place| has_address(place, location))
}
