//! Probes: the machine of an instance checks it repeatedly, as Kubernetes' kubelet does.
//!
//! Discovery is informed which instances are ready. Deployments restart those that fail their liveness probe.

pub(crate) mod events;

use crate::core::{Address, Core, DrawNumbers, NewJob, Notice, Origin, SlotId, Writes};
use crate::span::JobTrigger;
use crate::stations::Station;
use clock::Duration;
use engine::{Bits, Keyed, stream_key};
use events::{Job, Timer};
use model::{Discovery, Model, Probe};
use policy::Outcome;

/// All probers.
#[derive(Debug)]
pub(crate) struct Probes {
    list: Vec<Prober>,
    key: u64,
}

/// What follows from failures.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Purpose {
    /// Callers leave the instance out.
    Readiness,
    /// The instance restarts.
    Liveness,
    /// Nothing: it is a `periodic` job.
    Work,
}

/// Probes one instance.
#[derive(Debug)]
struct Prober {
    purpose: Purpose,
    instance: SlotId,
    /// For its draws.
    draws: u64,
    probe: Probe,
    /// The first operation of the endpoint that a probe runs.
    entry: Option<u32>,
    incarnation: u32,
    /// The number of the last probe, and whether it is still unanswered.
    number: u32,
    is_waiting: bool,
    /// Whether the next one was due meanwhile: it follows at once.
    is_due: bool,
    /// The number of consecutive failures.
    failures: u32,
    /// The last result of the probes.
    is_ready: bool,
}

impl Prober {
    /// Ends its probes, until the instance has started again.
    fn stop(&mut self) {
        self.incarnation += 1;
        (self.is_waiting, self.is_due) = (false, false);
    }
}

impl Probes {
    pub(crate) fn new(model: &Model, core: &Core, seed: u64, replication: u32) -> Self {
        let (mut list, mut numbers) = (Vec::new(), DrawNumbers::default());
        for (number, service) in model.services.iter().enumerate() {
            let readiness = match &service.discovery {
                Discovery::Kubernetes(kubernetes) => kubernetes.readiness,
                _ => None,
            };
            let readiness = readiness.map(|probe| (Purpose::Readiness, probe));
            let liveness = service
                .lifecycle
                .liveness
                .map(|probe| (Purpose::Liveness, probe));
            let instances = core.instances_of(number as u32);
            let jobs = model.services[number].periodic.iter().map(
                |&model::PeriodicJob { endpoint, interval }| {
                    (
                        Purpose::Work,
                        Probe {
                            interval,
                            timeout: interval,
                            failures: 1,
                            endpoint: Some(endpoint),
                        },
                    )
                },
            );
            let probes = readiness.into_iter().chain(liveness).chain(jobs);
            let probers = (0..)
                .zip(probes)
                .flat_map(|probe| instances.clone().map(move |id| (probe, id)));
            list.extend(probers.map(|((which, (purpose, probe)), instance)| Prober {
                draws: numbers.next(Some(&core.instances[instance]), which),
                purpose,
                instance,
                probe,
                entry: probe.endpoint.map(|e| core.program.entries[number][e]),
                incarnation: 0,
                number: 0,
                is_waiting: false,
                is_due: false,
                failures: 0,
                is_ready: true,
            }));
        }
        Self {
            list,
            key: stream_key(seed, replication, "services", "probes"),
        }
    }

    fn set_timer(core: &mut Core, after: Duration, timer: Timer) {
        let timer = crate::events::Timer::Probe(timer);
        core.set_timer(core.now + after, Address::Nowhere, timer);
    }

    pub(crate) fn timer(&mut self, core: &mut Core, timer: Timer) {
        match timer {
            Timer::Next {
                prober,
                incarnation,
            } if self.list[prober as usize].incarnation == incarnation => {
                let known = &mut self.list[prober as usize];
                if known.is_waiting {
                    known.is_due = true;
                    Self::set_timer(core, known.probe.interval, timer);
                } else {
                    self.probe(core, prober);
                }
            }
            Timer::Next { .. } => {}
            // The kubelet is paused, too.
            Timer::Timeout(job)
                if core.is_machine_frozen(self.list[job.prober as usize].instance) => {}
            Timer::Timeout(job) => self.answered(core, job, false),
        }
    }

    fn probe(&mut self, core: &mut Core, number: u32) {
        let prober = &mut self.list[number as usize];
        prober.number += 1;
        prober.is_waiting = true;
        let was_due = std::mem::take(&mut prober.is_due);
        let (incarnation, instance, entry) = (prober.incarnation, prober.instance, prober.entry);
        let job = Job {
            prober: number,
            number: prober.number,
        };
        let Probe {
            timeout, interval, ..
        } = prober.probe;
        // The timeout first: if both are due at once, the old probe ends before the new one.
        Self::set_timer(core, timeout, Timer::Timeout(job));
        if !was_due {
            let prober = number;
            Self::set_timer(
                core,
                interval,
                Timer::Next {
                    prober,
                    incarnation,
                },
            );
        }
        match entry {
            Some(entry) => {
                _ = core.run_job(NewJob {
                    job: crate::events::Job::Probe(job),
                    instance,
                    entry,
                    key: Keyed::child(Keyed::child(self.key, prober.draws), job.number.into()),
                    origin: Origin::NONE,
                    cause: if prober.purpose == Purpose::Work {
                        JobTrigger::Refresh
                    } else {
                        JobTrigger::Probe
                    },
                    writes: Writes::Final,
                })
            }
            None if core.instances[instance].pauses == 0 => self.answered(core, job, true),
            None => {}
        }
    }

    /// The endpoint of a probe has ended.
    pub(crate) fn job_ended(&mut self, core: &mut Core, job: Job, outcome: Outcome) {
        self.answered(core, job, outcome.is_success());
    }

    /// A probe was answered, well or badly, or its time is over. Late answers are ignored.
    fn answered(&mut self, core: &mut Core, job: Job, is_healthy: bool) {
        let prober = &mut self.list[job.prober as usize];
        if !prober.is_waiting || prober.number != job.number {
            return;
        }
        prober.is_waiting = false;
        prober.failures = if is_healthy { 0 } else { prober.failures + 1 };
        if prober.purpose == Purpose::Liveness {
            if prober.failures == prober.probe.failures {
                // It is not probed again before it has started again.
                prober.stop();
                core.notify(Notice::Unhealthy(prober.instance));
            }
        } else if prober.purpose == Purpose::Readiness {
            let is_ready = is_healthy || prober.is_ready && prober.failures < prober.probe.failures;
            if std::mem::replace(&mut prober.is_ready, is_ready) != is_ready {
                let instance = prober.instance;
                core.notify(Notice::Readiness { instance, is_ready });
            }
        }
        if self.list[job.prober as usize].is_due {
            self.probe(core, job.prober);
        }
    }

    fn of(&self, instance: SlotId) -> Vec<u32> {
        let all = (0..).zip(&self.list);
        let own = all.filter(|(_, prober)| prober.instance == instance);
        own.map(|(number, _)| number).collect()
    }
}

impl Station for Probes {
    /// Starts the probes as if everything had worked for a long time, spread over their interval.
    fn start(&mut self, core: &mut Core) {
        for (number, prober) in (0..).zip(&self.list) {
            if core.instances[prober.instance].is_up() {
                let mut bits = Keyed::new(Keyed::child(self.key, prober.draws.rotate_left(32)));
                let first = prober.probe.interval.mul_f64(bits.unit());
                let (prober, incarnation) = (number, 0);
                Self::set_timer(
                    core,
                    first,
                    Timer::Next {
                        prober,
                        incarnation,
                    },
                );
            }
        }
    }

    fn crashed(&mut self, _: &mut Core, instance: SlotId) {
        for number in self.of(instance) {
            self.list[number as usize].stop();
        }
    }

    /// An instance that is to stop is not restarted.
    fn terminating(&mut self, _: &mut Core, instance: SlotId) {
        for number in self.of(instance) {
            let prober = &mut self.list[number as usize];
            if prober.purpose == Purpose::Liveness {
                prober.stop();
            }
        }
    }

    /// An instance that is starting is not ready until a probe succeeds.
    fn started(&mut self, core: &mut Core, instance: SlotId) {
        for number in self.of(instance) {
            let prober = &mut self.list[number as usize];
            prober.failures = 0;
            prober.is_ready = false;
            self.probe(core, number);
        }
    }

    /// An instance that resumes after a pause answers the probes that it has missed.
    fn pause_changed(&mut self, core: &mut Core, instance: SlotId) {
        if core.instances[instance].pauses > 0 {
            return;
        }
        for prober in self.of(instance) {
            let Prober { entry, number, .. } = self.list[prober as usize];
            if entry.is_none() {
                self.answered(core, Job { prober, number }, true);
            }
        }
    }
}
