//! Faults: what they affect, when they begin, and what is restored when they end.
//!
//! A fault acts on places; the instances there are fixed when the world is created, unless it draws a share of them or
//! they move to another node.

pub(super) mod conditions;
mod crash;
mod pause;

use crate::core::instance::Instance;
use crate::core::network::DisturbanceKind;
use crate::core::network::location::{Location, contains};
use crate::core::{Address, Core, Event, Notice, SlotId, Table, sampler};
use clock::{Duration, Instant};
use engine::{Bits, Keyed, Sampler, Stream, stream_key};
use model::{
    CrashMode, Disruption, Distribution, FaultKind, Model, Occurrence, Part, Place, ZoneId,
};

/// A fault while the world runs.
#[derive(Debug)]
pub(crate) struct Fault {
    /// Its number in the model, which all clocks of a fault with `each` have in common.
    pub(crate) number: u32,
    when: Schedule,
    /// What the model says, which may name a leader.
    written: FaultKind,
    /// The same with the instance that led when it last began.
    pub(crate) kind: FaultKind,
    /// The instances at its place, in order; for a share of them or the crash of a leader, those of the last time.
    instances: Vec<SlotId>,
    pub(crate) active: bool,
    stream: Stream,
    /// Draws a share of the instances.
    victims: Keyed,
}

#[derive(Debug)]
enum Schedule {
    Once {
        at: Instant,
        until: Instant,
    },
    Renewal {
        mtbf: Sampler,
        mttr: Sampler,
        /// When it first begins.
        first: Instant,
        /// If the run begins during a failure: what is left of that, until it has begun.
        rest_of_repair: Option<Duration>,
    },
}

impl Schedule {
    /// A fault that has been recurring for long, so that the run begins at a random moment of its cycle. Only a single
    /// clock with a constant `mtbf` begins with the run, as it is a schedule.
    fn renewal(
        mtbf: &Distribution,
        mttr: &Distribution,
        has_clocks: bool,
        mut state: Keyed,
        stream: &mut Stream,
    ) -> Self {
        let is_schedule = !has_clocks && matches!(mtbf, Distribution::Constant(_));
        let is_down =
            !is_schedule && state.unit() * (mtbf.mean_ns() + mttr.mean_ns()) < mttr.mean_ns();
        let is_memoryless = !has_clocks && matches!(mtbf, Distribution::Exponential { .. });
        let (mtbf, mttr) = (sampler::lower(mtbf), sampler::lower(mttr));
        let first = if is_down {
            Duration::ZERO
        } else if is_schedule || is_memoryless {
            mtbf.sample(stream)
        } else {
            rest_of_period(&mtbf, stream)
        };
        Self::Renewal {
            first: Instant::ZERO + first,
            rest_of_repair: is_down.then(|| rest_of_period(&mttr, stream)),
            mtbf,
            mttr,
        }
    }
}

impl Fault {
    /// Whether it affects an instance now.
    pub(crate) fn hits(&self, id: SlotId) -> bool {
        self.active && self.instances.binary_search(&id).is_ok()
    }
}

/// The faults of a model in order, each once for each of its clocks.
pub(crate) fn faults(
    model: &Model,
    all_instances: &Table<SlotId, Instance>,
    seed: u64,
    replication: u32,
) -> Vec<Fault> {
    let mut faults = Vec::new();
    for (number, fault) in (0..).zip(&model.faults) {
        let has_clocks = matches!(fault.when, Occurrence::Renewal { each: Some(_), .. });
        for kind in fault.kinds_by_clock(model) {
            let place = kind.place();
            let name = match place.filter(|_| has_clocks) {
                Some(place) => format!("faults.{number}.{}", place.label(model)),
                None => format!("faults.{number}"),
            };
            let key = |purpose| stream_key(seed, replication, &name, purpose);
            let mut stream = Stream::new(key("times"));
            faults.push(Fault {
                number,
                when: match &fault.when {
                    Occurrence::Once { at, lasts } => Schedule::Once {
                        at: *at,
                        until: lasts.map_or(Instant::NEVER, |lasts| *at + lasts),
                    },
                    Occurrence::Renewal { mtbf, mttr, .. } => Schedule::renewal(
                        mtbf,
                        mttr,
                        has_clocks,
                        Keyed::new(key("state")),
                        &mut stream,
                    ),
                },
                written: kind.clone(),
                kind,
                instances: place.map_or_else(Vec::new, |place| located(place, all_instances)),
                active: false,
                stream,
                victims: Keyed::new(key("instances")),
            });
        }
    }
    faults
}

/// The instances at a place, in order.
fn located(place: Place, instances: &Table<SlotId, Instance>) -> Vec<SlotId> {
    let there = instances
        .entries()
        .filter(|(_, it)| contains(place, it.location));
    there.map(|(id, _)| id).collect()
}

/// The rest of the period in which a random moment lies. Such a moment is more likely to lie in a long period.
fn rest_of_period(length: &Sampler, stream: &mut Stream) -> Duration {
    const PERIODS: usize = 256;
    let periods: [f64; PERIODS] = std::array::from_fn(|_| length.sample(stream).as_nanos() as f64);
    let mut rest = -stream.unit() * periods.iter().sum::<f64>();
    for period in periods {
        rest += period;
        if rest > 0.0 {
            break;
        }
    }
    Duration::from_nanos_f64(rest.max(0.0))
}

/// Whether a fault makes its instances late to agree with others: to replicate an entry, commit a transaction or
/// store a message.
pub(crate) fn delays_agreement(kind: &FaultKind) -> bool {
    matches!(kind, FaultKind::Pause { .. } | FaultKind::SlowDisk { .. })
}

impl Core {
    /// Schedules the beginning of every fault.
    pub(super) fn schedule_faults(&mut self) {
        for (number, fault) in (0..).zip(&self.faults) {
            let (Schedule::Once { at, .. } | Schedule::Renewal { first: at, .. }) = fault.when;
            self.engine.schedule(at, Event::Fault(number));
        }
    }

    /// A fault begins, or is over.
    #[cold]
    pub(crate) fn fault(&mut self, number: u32) {
        let fault = &mut self.faults[number as usize];
        fault.active = !fault.active;
        let active = fault.active;
        let next = match &mut fault.when {
            Schedule::Once { until, .. } => active.then_some(*until),
            Schedule::Renewal {
                mtbf,
                mttr,
                rest_of_repair,
                ..
            } => {
                let length = if active { mttr } else { mtbf };
                let time = rest_of_repair
                    .take()
                    .unwrap_or_else(|| length.sample(&mut fault.stream));
                Some(self.now + time)
            }
        };
        if let Some(next) = next {
            self.engine.schedule(next, Event::Fault(number));
        }
        self.reporter.fault(fault.number as usize, active);
        if active {
            let leader =
                |service: usize| Some(self.instances[self.services[service].leader?].local);
            fault.kind = fault.written.clone().at_leaders(&leader);
            if let (Some(Place::Instance(_, Place::LEADER)), Some(place)) =
                (fault.written.place(), fault.kind.place())
            {
                fault.instances = located(place, &self.instances);
            }
        }
        let kind = fault.kind.clone();
        if !active {
            self.healthy_since = self.now;
        }
        if let FaultKind::CrashLeader { service, .. } = kind
            && active
        {
            // The instance is remembered, so that the same one starts again.
            let leader = self.services[service].leader;
            self.faults[number as usize].instances = leader.into_iter().collect();
        }
        if let Some(Place::Part(part @ Part { share: Some(_), .. })) = kind.place()
            && active
        {
            self.draw_victims(number as usize, part);
        }
        let instances = self.faults[number as usize].instances.clone();
        match kind {
            FaultKind::Crash { place, mode } => self.set_lost(place, mode, active),
            FaultKind::Pause { place } => self.set_frozen(place, active),
            FaultKind::Drain { place } => self.set_cordoned(place, active),
            _ => {}
        }
        self.apply(number, &kind, &instances, active);
        if matches!(
            kind,
            FaultKind::Crash { .. }
                | FaultKind::Stop { .. }
                | FaultKind::Drain { .. }
                | FaultKind::Pause {
                    place: Place::Zone(_) | Place::Node(..)
                }
        ) && !active
        {
            self.place_waiting();
        }
    }

    /// An instance that is down gets another node, or loses its own. Faults of the old place leave it, and those of the new
    /// one reach it.
    pub(super) fn move_instance(&mut self, id: SlotId, to: Option<(ZoneId, u32)>) {
        self.instances[id].location = self.instances[id].location.moved(to);
        self.relocate(id);
        for number in 0..self.faults.len() {
            let fault = &mut self.faults[number];
            let Some((place, part)) = fault.kind.place().and_then(|it| Some((it, it.part()?)))
            else {
                continue;
            };
            // The end of a crash may have given it a node in the meantime.
            let is_there = contains(place, self.instances[id].location);
            match fault.instances.binary_search(&id) {
                Ok(at) if !is_there => drop(fault.instances.remove(at)),
                Err(at) if is_there && part.share.is_none() => fault.instances.insert(at, id),
                _ => continue,
            }
            let is_of_messages = matches!(
                fault.kind,
                FaultKind::Latency { .. } | FaultKind::Loss { .. }
            );
            if fault.active
                && !is_of_messages
                && fault.kind.disruption() != Some(Disruption::Delete)
            {
                let kind = fault.kind.clone();
                self.apply(number as u32, &kind, &[id], is_there);
            }
        }
    }

    /// Draws the share of the instances that a fault hits, among those that are not on standby.
    fn draw_victims(&mut self, number: usize, part: Part) {
        let mut all = located(Place::Part(part), &self.instances);
        all.retain(|&id| !self.instances[id].is_standby);
        let (fault, count) = (&mut self.faults[number], part.count_of(all.len()));
        let draw = |_| all.swap_remove(fault.victims.below(all.len() as u32) as usize);
        let mut drawn = Vec::from_iter((0..count).map(draw));
        drawn.sort_unstable();
        fault.instances = drawn;
    }

    fn apply(&mut self, number: u32, kind: &FaultKind, instances: &[SlotId], active: bool) {
        let mut resent_for = None;
        let disturbance = match kind {
            FaultKind::Crash { mode, .. } | FaultKind::CrashLeader { mode, .. } => {
                for &id in instances {
                    if active {
                        self.record_crash_cause(id, self.faults[number as usize].number);
                        self.crash(id, *mode);
                    } else {
                        self.restart(id);
                        if *mode == CrashMode::Blackhole && self.instances[id].crashes == 0 {
                            self.notify(Notice::Rebooted(id));
                        }
                    }
                    self.instances[id].crash_mode = self.crash_mode(id);
                }
                return;
            }
            FaultKind::Stop { .. } | FaultKind::Drain { .. } => {
                return self.disrupt(number, instances, active);
            }
            FaultKind::Pause { .. } => {
                for &id in instances {
                    if active {
                        self.pause(id);
                    } else {
                        self.end_pause(id);
                    }
                }
                return;
            }
            &FaultKind::Slow {
                endpoint: Some(target),
                factor,
                ..
            } => {
                return self.slow_endpoint(
                    instances,
                    target,
                    if active { factor } else { 1.0 / factor },
                );
            }
            FaultKind::Slow { .. } | FaultKind::Errors { .. } => {
                self.update_conditions(instances);
                return;
            }
            // A write asks when it begins.
            FaultKind::SlowDisk { .. } => return,
            FaultKind::Config { config, .. } => {
                self.push_by_fault(*config, active);
                return;
            }
            FaultKind::Surge { workload, .. } => {
                self.surge(*workload, self.surge_factor(*workload));
                return;
            }
            FaultKind::Latency { from, to, add } => DisturbanceKind::Delay {
                from: *from,
                to: *to,
                add: sampler::lower(add),
            },
            &FaultKind::Loss {
                from,
                to,
                ratio,
                tcp_timeout,
            } => {
                resent_for = tcp_timeout;
                DisturbanceKind::Loss { from, to, ratio }
            }
            FaultKind::Partition {
                groups,
                tcp_timeout,
            } => {
                resent_for = *tcp_timeout;
                DisturbanceKind::Partition {
                    groups: self.with_built_in_registry(groups),
                }
            }
        };
        if active {
            self.network
                .add_disturbance(number, disturbance, resent_for);
        } else {
            self.network.remove_disturbance(number);
        }
        self.notify(Notice::NetworkChanged);
    }

    /// A stop or a drain reaches these instances, or leaves them.
    fn disrupt(&mut self, number: u32, instances: &[SlotId], begins: bool) {
        let fault = &self.faults[number as usize];
        let Some(disruption) = fault.kind.disruption() else {
            return;
        };
        let by = (fault.number, disruption);
        for &instance in instances {
            // Otherwise the successor of one instance could be deleted in its turn.
            if disruption != Disruption::Delete || self.instances[instance].is_current {
                self.notify(Notice::Disrupted {
                    instance,
                    by,
                    begins,
                });
            }
        }
    }

    /// The product of the current surges.
    fn surge_factor(&self, of: usize) -> f64 {
        let factors = self
            .faults
            .iter()
            .filter(|fault| fault.active)
            .map(|fault| match fault.kind {
                FaultKind::Surge { workload, factor } if workload == of => factor,
                _ => 1.0,
            });
        factors.product()
    }

    /// How long a forced write takes that begins now, at a disk that would otherwise need `time`.
    pub(super) fn write_time(&self, time: Duration, owner: Address) -> Duration {
        let Address::Instance(id) = owner else {
            return time;
        };
        let (mut slower, mut more) = (1.0, Duration::ZERO);
        for fault in self.faults.iter().filter(|fault| fault.hits(id)) {
            if let FaultKind::SlowDisk { factor, add, .. } = fault.kind {
                slower *= factor;
                more = more.saturating_add(add);
            }
        }
        time.mul_f64(slower).saturating_add(more)
    }

    /// The numbers in the model of the faults that affect an instance now.
    pub(crate) fn faults_at(&self, id: SlotId) -> impl Iterator<Item = usize> {
        let faults = self.faults.iter().filter(move |fault| fault.hits(id));
        faults.map(|fault| fault.number as usize)
    }

    /// The number and the mode of a crash of the zone that a location is in.
    pub(in crate::core) fn zone_crash(&self, at: Location) -> Option<(u32, CrashMode)> {
        let mut active = self.faults.iter().filter(|fault| fault.active);
        active.find_map(|fault| match fault.kind {
            FaultKind::Crash {
                place: place @ Place::Zone(_),
                mode,
            } if contains(place, at) => Some((fault.number, mode)),
            _ => None,
        })
    }

    /// Whether a fault has killed the server of an instance, and left its agent running.
    pub(crate) fn has_lost_only_server(&self, id: SlotId) -> bool {
        let mut own = self.faults.iter().filter(|fault| fault.hits(id));
        own.any(|fault| {
            matches!(
                fault.kind,
                FaultKind::CrashLeader {
                    only_server: true,
                    ..
                }
            )
        })
    }

    /// Whether a `stop` keeps a slot empty at present.
    pub(crate) fn is_stopped(&self, id: SlotId) -> bool {
        let mut stops = self
            .faults
            .iter()
            .filter(|it| it.kind.disruption() == Some(Disruption::Stop));
        stops.any(|fault| fault.hits(id))
    }

    /// Whether the machine of an instance is gone, so that it neither refuses nor closes connections.
    pub(crate) fn has_vanished(&self, id: SlotId) -> bool {
        self.instances[id].crashes > 0 && self.instances[id].crash_mode == CrashMode::Blackhole
    }

    /// Whether the whole machine of an instance is paused, with its kubelet and its agents.
    pub(crate) fn is_machine_frozen(&self, id: SlotId) -> bool {
        self.faults.iter().any(|fault| match fault.kind {
            FaultKind::Pause { place } => {
                fault.hits(id) && place.part().is_some_and(|part| part.service.is_none())
            }
            _ => false,
        })
    }

    /// How callers find out that an instance is down: while any of its crashes makes the machine vanish, no
    /// connection is refused.
    pub(crate) fn crash_mode(&self, id: SlotId) -> CrashMode {
        let vanished = |fault: &Fault| match fault.kind {
            FaultKind::Crash { mode, .. } | FaultKind::CrashLeader { mode, .. } => {
                mode == CrashMode::Blackhole && fault.hits(id)
            }
            _ => false,
        };
        if self.faults.iter().any(vanished) {
            CrashMode::Blackhole
        } else {
            CrashMode::Refuse
        }
    }
}
