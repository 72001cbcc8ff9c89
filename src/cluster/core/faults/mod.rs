//! Faults: what they affect, when they begin, and what is restored when they end.
//!
//! A fault acts on places; the instances there are fixed when the world is created.

mod crash;
mod pause;

use crate::core::handler::task::TaskState;
use crate::core::instance::Instance;
use crate::core::network::DisturbanceKind;
use crate::core::network::location::contains;
use crate::core::{Address, Core, Event, InstanceId, Table, sampler};
use clock::{Duration, Instant};
use engine::{Sampler, Stamp, Stream, stream_key};
use model::{CrashMode, FaultKind, Model, Occurrence, Place};

/// A fault while the world runs.
#[derive(Debug)]
pub(crate) struct Fault {
    when: Schedule,
    pub(crate) kind: FaultKind,
    /// The affected instances, for the kinds that act on instances; for the crash of a leader, the last one
    /// that crashed.
    instances: Vec<InstanceId>,
    pub(crate) active: bool,
    stream: Stream,
}

#[derive(Debug)]
enum Schedule {
    Once { at: Instant, until: Instant },
    Renewal { mtbf: Sampler, mttr: Sampler },
}

/// The faults of a model, by their numbers.
pub(crate) fn faults(
    model: &Model,
    all_instances: &Table<InstanceId, Instance>,
    seed: u64,
    replication: u32,
) -> Vec<Fault> {
    let located = |place: Place| {
        let there = all_instances.entries();
        let there = there.filter(|(_, i)| contains(place, i.location));
        there.map(|(id, _)| id).collect()
    };
    let faults = model
        .faults
        .iter()
        .enumerate()
        .map(|(number, fault)| Fault {
            when: match &fault.when {
                Occurrence::Once { at, lasts } => Once {
                    at: *at,
                    until: lasts.map_or(Instant::NEVER, |lasts| *at + lasts),
                },
                Occurrence::Renewal { mtbf, mttr } => Renewal {
                    mtbf: sampler::lower(mtbf),
                    mttr: sampler::lower(mttr),
                },
            },
            kind: fault.kind.clone(),
            instances: match fault.kind {
                FaultKind::Crash { place, .. }
                | FaultKind::Pause { place }
                | FaultKind::Slow { place, .. }
                | FaultKind::Errors { place, .. } => located(place),
                _ => Vec::new(),
            },
            active: false,
            stream: Stream::new(stream_key(
                seed,
                replication,
                &format!("faults.{number}"),
                "times",
            )),
        });
    use Schedule::{Once, Renewal};
    faults.collect()
}

/// The place of a fault whose instances are late to agree with others: to replicate an entry, commit a
/// transaction or store a message.
pub(crate) fn delays_agreement(kind: &FaultKind) -> Option<Place> {
    match kind {
        FaultKind::Pause { place } | FaultKind::SlowDisk { place, .. } => Some(*place),
        _ => None,
    }
}

impl Core {
    /// Schedules the beginning of every fault.
    pub(super) fn schedule_faults(&mut self) {
        for number in 0..self.faults.len() {
            let fault = &mut self.faults[number];
            let at = match &fault.when {
                Schedule::Once { at, .. } => *at,
                Schedule::Renewal { mtbf, .. } => Instant::ZERO + mtbf.sample(&mut fault.stream),
            };
            self.engine.schedule(at, Event::Fault(number as u32));
        }
    }

    /// A fault begins, or is over.
    #[cold]
    pub(crate) fn fault(&mut self, number: u32) {
        let fault = &mut self.faults[number as usize];
        fault.active = !fault.active;
        let active = fault.active;
        let next = match &fault.when {
            Schedule::Once { until, .. } => active.then_some(*until),
            Schedule::Renewal { mtbf, mttr } => {
                let time = if active { mttr } else { mtbf }.sample(&mut fault.stream);
                Some(self.now + time)
            }
        };
        if let Some(next) = next {
            self.engine.schedule(next, Event::Fault(number));
        }
        self.reporter.fault(number as usize, active);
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
        let instances = self.faults[number as usize].instances.clone();
        self.apply(number, &kind, &instances, active);
    }

    fn apply(&mut self, number: u32, kind: &FaultKind, instances: &[InstanceId], active: bool) {
        let disturbance = match kind {
            FaultKind::Crash { mode, .. } | FaultKind::CrashLeader { mode, .. } => {
                for &id in instances {
                    if active {
                        self.record_crash_cause(id, number);
                        self.crash(id, *mode);
                    } else {
                        self.restart(id);
                    }
                    self.instances[id].crash_mode = self.crash_mode(id);
                }
                return;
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
            FaultKind::Slow { .. } | FaultKind::Errors { .. } => {
                self.update_conditions(instances);
                return;
            }
            // A write asks when it begins.
            FaultKind::SlowDisk { .. } => return,
            FaultKind::Config { config, .. } => {
                if active {
                    self.push_config(*config);
                } else {
                    self.revert_config();
                }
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
            FaultKind::Loss { from, to, ratio } => DisturbanceKind::Loss {
                from: *from,
                to: *to,
                ratio: *ratio,
            },
            FaultKind::Partition { groups } => DisturbanceKind::Partition {
                groups: groups.clone(),
            },
        };
        if active {
            self.network.add_disturbance(number, disturbance);
        } else {
            self.network.remove_disturbance(number);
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

    /// Updates the speed and the errors of instances for the current faults; work in progress changes its
    /// speed, too.
    pub(crate) fn update_conditions(&mut self, instances: &[InstanceId]) {
        let mut changed: Vec<(InstanceId, f64)> = Vec::new();
        for &id in instances {
            let (mut slow, errors) = self.revisions.conditions(self.instances[id].revision);
            slow *= self.instances[id].cold_slowdown;
            let mut good = 1.0 - errors;
            let is_here = |place| contains(place, self.instances[id].location);
            for fault in self.faults.iter().filter(|fault| fault.active) {
                match fault.kind {
                    FaultKind::Slow { place, factor } if is_here(place) => slow *= factor,
                    FaultKind::Errors { place, ratio } if is_here(place) => good *= 1.0 - ratio,
                    _ => {}
                }
            }
            let instance = &mut self.instances[id];
            instance.error_ratio = 1.0 - good;
            instance.update_flags();
            if slow != instance.slowdown {
                changed.push((id, slow / instance.slowdown));
                instance.slowdown = slow;
            }
        }
        if changed.is_empty() {
            return;
        }
        let mut ratios = vec![1.0; self.instances.len()];
        for &(id, ratio) in &changed {
            ratios[id.index()] = ratio;
            let instance = &mut self.instances[id];
            for left in instance.frozen.values_mut() {
                *left = left.mul_f64(ratio);
            }
            self.set_shared_speed(id);
        }
        for id in self.tasks.ids() {
            let task = &mut self.tasks[id];
            // Work that is paused, or shares cores, has no event of its own.
            if matches!(task.state, TaskState::Computing(_)) && task.stamp != Stamp::NONE {
                let ratio = ratios[task.instance.index()];
                if ratio != 1.0 {
                    task.due = self.now + task.due.since(self.now).mul_f64(ratio);
                    task.stamp = self.engine.schedule(task.due, Event::Finish(id));
                }
            }
        }
    }

    /// How long a forced write takes that begins now, at a disk that would otherwise need `time`.
    pub(super) fn write_time(&self, time: Duration, owner: Address) -> Duration {
        let Address::Instance(id) = owner else {
            return time;
        };
        let (mut slower, mut more) = (1.0, Duration::ZERO);
        for fault in self.faults.iter().filter(|fault| fault.active) {
            if let FaultKind::SlowDisk { place, factor, add } = fault.kind
                && contains(place, self.instances[id].location)
            {
                slower *= factor;
                more = more.saturating_add(add);
            }
        }
        time.mul_f64(slower).saturating_add(more)
    }

    fn set_shared_speed(&mut self, id: InstanceId) {
        let instance = &mut self.instances[id];
        let Some(sharing) = &mut instance.sharing else {
            return;
        };
        sharing.set_speed(
            self.now,
            if instance.pauses > 0 {
                0.0
            } else {
                1.0 / instance.slowdown
            },
        );
        self.shared_work_changed(id);
    }

    /// How callers find out that an instance is down: while any of its crashes makes the machine vanish, no
    /// connection is refused.
    pub(crate) fn crash_mode(&self, id: InstanceId) -> CrashMode {
        let location = self.instances[id].location;
        let vanished = |fault: &Fault| {
            fault.active
                && match fault.kind {
                    FaultKind::Crash { place, mode } => {
                        mode == CrashMode::Blackhole && contains(place, location)
                    }
                    FaultKind::CrashLeader { mode, .. } => {
                        mode == CrashMode::Blackhole && fault.instances.contains(&id)
                    }
                    _ => false,
                }
        };
        if self.faults.iter().any(vanished) {
            CrashMode::Blackhole
        } else {
            CrashMode::Refuse
        }
    }
}
