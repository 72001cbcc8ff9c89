//! Processor sharing: jobs on an instance share its cores evenly, none faster than one core. With contention,
//! all are slower by the same factor.
//!
//! The service that jobs have received is stored as one number for all of them (virtual time): every job gains
//! the same, so a job ends when that number has grown by the job's demand since its start. The core time that
//! jobs use is stored in the same way. It differs from the received service if the cores are slow, or paused.

use super::quota::Quota;
use crate::core::id::ShareId;
use crate::core::rounding::{nanos, rounded};
use crate::core::{Slab, TaskId};
use crate::facts::QuotaFact;
use crate::quota_meter::QuotaMeter;
use clock::{Duration, Instant};
use model::{Contention, Scheduling, Service};
use std::cmp::Reverse;
use std::collections::BinaryHeap;

/// The jobs of one instance.
#[derive(Debug)]
pub struct ProcessorSharing {
    /// The average number of cores.
    cores: f64,
    /// The number of cores that can work at the same time: more than `cores` if a quota limits them.
    max_parallel: f64,
    quota: Option<Box<Quota>>,
    /// How much jobs slow each other down.
    contention: Option<Contention>,
    /// Whether busy cores are counted, or busy workers as where nothing is shared.
    counts_cores: bool,
    /// As last reported.
    reported_busy: u32,
    reported_throttled: bool,
    /// The number of parts in which a core is counted.
    parts: f64,
    /// 1 at the normal speed, 0 while paused.
    speed: f64,
    /// The service that a job has received that was there from the beginning, in nanoseconds.
    attained: f64,
    /// The core time that such a job has used, in nanoseconds.
    used: f64,
    at: Instant,
    jobs: Slab<ShareId, Work>,
    /// The number of jobs.
    count: u32,
    /// The ends of all jobs. Those of removed jobs stay for a while, but are never on top.
    pub ends: BinaryHeap<Reverse<VirtualEnd>>,
    started: u64,
    /// The busy cores, the cores per job, and the service per job and nanosecond: see [`Self::update_rates`].
    working: f64,
    share: f64,
    rate: f64,
}

/// A job that is over.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct EndedWork {
    pub task: TaskId,
    /// Core time since its start.
    pub used: Duration,
}

#[derive(Clone, Copy, Debug)]
struct Work {
    /// Its place in the order of starts, from 1; 0 once it is over.
    number: u64,
    task: TaskId,
    /// The core time used at its start.
    since: f64,
}

/// The order of jobs: by their end in virtual time, then by their start.
#[derive(Clone, Copy, Debug)]
pub struct VirtualEnd {
    at: f64,
    number: u64,
    job: ShareId,
}

impl Ord for VirtualEnd {
    fn cmp(&self, other: &Self) -> std::cmp::Ordering {
        // The bits of positive numbers have their order.
        (self.at.to_bits(), self.number).cmp(&(other.at.to_bits(), other.number))
    }
}

impl PartialOrd for VirtualEnd {
    fn partial_cmp(&self, other: &Self) -> Option<std::cmp::Ordering> {
        Some(self.cmp(other))
    }
}

impl PartialEq for VirtualEnd {
    fn eq(&self, other: &Self) -> bool {
        self.cmp(other).is_eq()
    }
}

impl Eq for VirtualEnd {}

impl ProcessorSharing {
    /// `None` if the speed of work does not depend on other work.
    pub(crate) fn of(service: &Service, shares_node: bool) -> Option<Box<Self>> {
        let mut sharing = match service.server.scheduling {
            Scheduling::ProcessorSharing { cores } => Self::new(cores),
            // Each job has a worker, and so a core, of its own.
            Scheduling::Fcfs => Self {
                counts_cores: false,
                ..Self::new(f64::INFINITY)
            },
        };
        if !sharing.counts_cores && service.server.contention.is_none() && !shares_node {
            return None;
        }
        sharing.contention = service.server.contention;
        sharing.parts = f64::from(service.core_parts());
        if let Some(quota) = service.server.quota {
            sharing.max_parallel = quota.node_cores.map_or(f64::INFINITY, f64::from);
            sharing.quota = Some(Box::new(Quota::new(sharing.cores, quota.period)));
        }
        Some(Box::new(sharing))
    }

    pub fn new(cores: f64) -> Self {
        Self {
            cores,
            max_parallel: cores,
            quota: None,
            contention: None,
            counts_cores: true,
            reported_busy: 0,
            reported_throttled: false,
            parts: 1.0,
            speed: 1.0,
            attained: 0.0,
            used: 0.0,
            at: Instant::ZERO,
            jobs: Slab::new(),
            count: 0,
            ends: BinaryHeap::new(),
            started: 0,
            working: 0.0,
            share: 0.0,
            rate: 0.0,
        }
    }

    pub(crate) fn counts_cores(&self) -> bool {
        self.counts_cores
    }

    /// The number of cores, in the parts in which busy cores are counted.
    pub(crate) fn capacity(&self, workers: u32) -> f64 {
        self.cores.min(f64::from(workers)) * self.parts
    }

    /// The number of busy cores, in parts.
    pub fn busy(&self) -> u32 {
        rounded(self.working * self.parts) as u32
    }

    /// Comes after any change of the jobs, the speed or the quota. The cores of a paused instance count as busy.
    #[inline(always)]
    fn update_rates(&mut self) {
        let jobs = f64::from(self.count);
        (self.working, self.share) = if self.is_throttled() || self.count == 0 {
            (0.0, 0.0)
        } else if jobs <= self.max_parallel {
            (jobs, 1.0)
        } else {
            (self.max_parallel, self.max_parallel / jobs)
        };
        self.rate = self.speed * self.share;
        if let Some(contention) = self.contention {
            self.rate /= contention.slowdown(jobs);
        }
    }

    fn is_throttled(&self) -> bool {
        self.quota.as_ref().is_some_and(|quota| quota.is_used_up())
    }

    /// How many parts of cores are busy beyond those of the last report; 0 unless cores are counted.
    #[inline(always)]
    pub(crate) fn take_busy_change(&mut self) -> i32 {
        let busy = if self.counts_cores { self.busy() } else { 0 };
        busy.wrapping_sub(std::mem::replace(&mut self.reported_busy, busy)) as i32
    }

    /// Comes after a change of the busy cores was taken.
    #[inline(always)]
    pub(crate) fn count_demand(&mut self, now: Instant, is_starting: bool) {
        if let Some(quota) = &mut self.quota {
            quota.meter.set(now, self.reported_busy, is_starting);
        }
    }

    /// `None` without a quota.
    pub(crate) fn quota_meter(&mut self) -> Option<&mut QuotaMeter> {
        Some(&mut self.quota.as_mut()?.meter)
    }

    /// What its quota has done since the last report, if anything.
    #[inline(always)]
    pub(crate) fn take_quota_fact(&mut self) -> Option<QuotaFact> {
        let periods = self.quota.as_mut()?.take_counts();
        let is_stopped = self.is_throttled() && self.count > 0 && self.speed > 0.0;
        let fact = QuotaFact {
            worked: periods.worked,
            used_up: periods.used_up,
            throttled: (
                std::mem::replace(&mut self.reported_throttled, is_stopped),
                is_stopped,
            ),
        };
        (!fact.is_empty()).then_some(fact)
    }

    /// Whether there is work that waits because of its quota.
    pub(crate) fn lacks_quota(&self, now: Instant) -> bool {
        let quota = self.quota.as_ref();
        quota.is_some_and(|quota| quota.was_used_up(now))
    }

    /// The share of a core that each job gets, and the share of that which contention leaves.
    pub(crate) fn progress(&self) -> (f64, f64) {
        let jobs = f64::from(self.count.max(1));
        let slowdown = self
            .contention
            .map_or(1.0, |contention| contention.slowdown(jobs));
        ((self.max_parallel / jobs).min(1.0), 1.0 / slowdown)
    }

    /// The number of jobs.
    pub fn len(&self) -> usize {
        self.count as usize
    }

    /// The number of cores that run: those of a paused instance do not.
    pub(crate) fn running(&self) -> f64 {
        if self.speed > 0.0 { self.working } else { 0.0 }
    }

    #[inline(always)]
    fn advance(&mut self, now: Instant) {
        if now != self.at {
            self.advance_by(now, nanos(now.since(self.at)));
        }
    }

    /// Moves to `now` with the progress of `worked` nanoseconds. If that is less than the time that has passed, as the node
    /// has too few cores, the period of a quota must not have ended before `now`.
    #[inline(always)]
    pub(crate) fn advance_by(&mut self, now: Instant, worked: f64) {
        self.attained += worked * self.rate;
        self.used += worked * self.share;
        if self.quota.is_some() {
            self.charge_quota(now, worked);
        }
        self.at = now;
    }

    #[inline(never)]
    fn charge_quota(&mut self, now: Instant, worked: f64) {
        let using = self.running();
        if let Some(quota) = &mut self.quota {
            quota.refund(using * (nanos(now.since(self.at)) - worked));
            quota.advance(self.at, now, using);
        }
        self.update_rates();
    }

    /// The service that the next job to end still needs.
    #[inline(always)]
    fn next_need(&self) -> Option<f64> {
        Some(self.ends.peek()?.0.at - self.attained)
    }

    /// The nanoseconds at full speed until the next job ends or the quota is used up, while jobs are running.
    pub(crate) fn time_to_next_event(&self) -> f64 {
        let done = self.next_need().unwrap_or(f64::INFINITY) / self.rate;
        let used_up = self.quota.as_ref().map(|it| it.left() / self.running());
        used_up.map_or(done, |it| done.min(it)).max(0.0)
    }

    /// When the period of its quota ends; `None` without one.
    pub(crate) fn end_of_period(&self) -> Option<Instant> {
        self.quota.as_ref().map(|quota| quota.end_of_period())
    }

    /// A job starts; returns its number here.
    #[inline(always)]
    pub fn add(&mut self, now: Instant, task: TaskId, demand: Duration) -> ShareId {
        self.advance(now);
        if let Some(quota) = &mut self.quota {
            quota.begin(now);
        }
        self.started += 1;
        self.count += 1;
        let (number, since, at) = (self.started, self.used, self.attained + nanos(demand));
        let job = self.jobs.insert(Work {
            number,
            task,
            since,
        });
        self.ends.push(Reverse(VirtualEnd { at, number, job }));
        self.update_rates();
        job
    }

    /// What is left of a job takes so many times as long.
    pub(crate) fn stretch(&mut self, now: Instant, job: ShareId, ratio: f64) {
        self.advance(now);
        let mut ends = std::mem::take(&mut self.ends).into_vec();
        for Reverse(end) in ends
            .iter_mut()
            .filter(|end| end.0.number == self.jobs[job].number)
        {
            end.at = self.attained + (end.at - self.attained).max(0.0) * ratio;
        }
        self.ends = ends.into();
        self.drop_removed_ends();
    }

    /// When the next job ends, or a quota changes how fast jobs run; `None`: never.
    #[inline(always)]
    pub fn due(&self) -> Option<Instant> {
        let need = self.next_need()?;
        let done =
            (self.rate > 0.0).then(|| self.at + Duration::from_nanos(rounded(need / self.rate)));
        match &self.quota {
            Some(quota) if self.speed > 0.0 => {
                let changes = quota.next_change(self.at, self.working);
                done.into_iter().chain(changes).min()
            }
            _ => done,
        }
    }

    /// Handles the event of [`Self::due`]: removes the job that has ended, or stops all if the quota is used up.
    #[inline(always)]
    pub fn finish(&mut self, now: Instant) -> Option<EndedWork> {
        self.advance(now);
        let (using, need) = (self.running(), self.next_need()?);
        // Times are whole nanoseconds, so that this much may be left of a finished job.
        if let Some(quota) = &mut self.quota
            && need > self.speed.max(1.0)
        {
            quota.throttle_if_used_up(now, using);
            self.update_rates();
            return None;
        }
        let Reverse(end) = *self.ends.peek()?;
        // Most often it is the only one.
        if self.ends.len() == 1 {
            self.ends.clear();
        } else {
            self.ends.pop();
        }
        if need > 0.0 {
            self.attained = end.at;
        }
        Some(self.close(end.job))
    }

    /// Removes the unfinished job of a task; `None` if it is finished.
    pub fn remove(&mut self, now: Instant, task: TaskId, job: ShareId) -> Option<EndedWork> {
        self.advance(now);
        self.contains(task, job).then(|| self.close(job))
    }

    #[inline(always)]
    fn close(&mut self, job: ShareId) -> EndedWork {
        let work = &mut self.jobs[job];
        work.number = 0;
        let (task, used) = (
            work.task,
            Duration::from_nanos(rounded(self.used - work.since)),
        );
        self.jobs.remove(job);
        self.count -= 1;
        if self.ends.len() > self.len() {
            self.drop_removed_ends();
        }
        if self.count == 0 {
            // Reset while there is no job, so that the numbers do not lose precision.
            (self.attained, self.used) = (0.0, 0.0);
        }
        self.update_rates();
        EndedWork { task, used }
    }

    /// Drops removed jobs from the top of the heap, and from the whole heap once they outnumber the live ones.
    #[inline(never)]
    fn drop_removed_ends(&mut self) {
        let is_live = |end: &Reverse<VirtualEnd>| self.jobs[end.0.job].number == end.0.number;
        if self.ends.len() > 2 * self.count as usize {
            self.ends.retain(is_live);
        }
        while self.ends.peek().is_some_and(|end| !is_live(end)) {
            self.ends.pop();
        }
    }

    /// The core time that an unfinished job has had.
    pub(crate) fn used_by(&self, now: Instant, job: ShareId) -> Duration {
        Duration::from_nanos(rounded(
            self.used + nanos(now.since(self.at)) * self.share - self.jobs[job].since,
        ))
    }

    /// Whether a task has an unfinished job with this number.
    pub(crate) fn contains(&self, task: TaskId, job: ShareId) -> bool {
        job.index() < self.jobs.slots() && self.jobs[job].task == task && self.jobs[job].number != 0
    }

    /// 0 pauses all jobs.
    pub fn set_speed(&mut self, now: Instant, speed: f64) {
        self.advance(now);
        self.speed = speed;
        self.update_rates();
    }
}
