//! Hands each fact that the world reports to the part of the recorder that counts it.

use super::Recorder;
use super::marks::Starts;
use clock::{Duration, Instant};
use cluster::{
    ChainId, Counters, DeploymentFact, DiscoveryFact, EdgeId, GroupFact, MessageFact, Observer,
    Tick, TransactionFact,
};
use policy::Outcome;

impl Observer for Recorder<'_> {
    fn tick(&mut self, now: Instant, counters: &mut Counters) -> Tick {
        self.pass(now, counters);
        let is_over = now >= self.schedule.end;
        if let Some(time) = self.checks.pass(now, is_over, counters) {
            self.progress.advance(time);
        }
        if self.has_seen_enough || self.progress.is_stopped() {
            return Tick::Stop;
        }
        if is_over {
            // Called once more after the last events.
            self.before_end.get_or_insert_with(|| Starts::of(counters));
            return Tick::At(Instant::NEVER);
        }
        let mut next = (now + self.checks.interval()).min(self.window_end());
        if !self.warm {
            next = next.min(self.schedule.warmup_end);
        }
        if let Some(due) = self.steps.due {
            next = next.min(due);
        }
        Tick::At(next.min(self.next_reading.1).min(self.schedule.end))
    }

    fn should_stop(&mut self) -> bool {
        self.progress.poll()
    }

    fn wants_readings(&self, now: Instant) -> bool {
        let ends_warmup = !self.warm && now >= self.schedule.warmup_end;
        ends_warmup || now >= self.window_end().min(self.next_reading.1)
    }

    fn wants_details(&self) -> bool {
        false
    }

    fn wants_causes(&self) -> bool {
        self.causes.is_some()
    }

    fn request_failed(
        &mut self,
        now: Instant,
        edge: EdgeId,
        _started: Instant,
        outcome: Outcome,
        chain: ChainId,
    ) {
        if let Some(causes) = &mut self.causes {
            causes.count(now, edge, outcome, chain);
        }
    }

    fn degraded(&mut self, now: Instant, edge: EdgeId, started: Instant, chain: ChainId) {
        if let Some(causes) = &mut self.causes
            && started >= self.schedule.warmup_end
        {
            causes.count(now, edge, Outcome::Degraded, chain);
        }
    }

    fn transaction(&mut self, now: Instant, step: usize, started: Instant, fact: TransactionFact) {
        if let TransactionFact::Ended { committed: false } | TransactionFact::Lost = fact {
            self.transactions[step].aborts.0 += 1;
        }
        if started.as_nanos() >= self.schedule.warmup_end.as_nanos() {
            self.transactions[step].count(now, started, fact);
        }
    }

    fn abort_finished(&mut self, _now: Instant, step: usize) {
        self.transactions[step].aborts.1 += 1;
    }

    fn group(&mut self, now: Instant, service: usize, fact: GroupFact) {
        let mut groups = self.groups.iter_mut();
        if let Some((_, facts)) = groups.find(|(of, _)| *of == service) {
            facts.count(now, fact, self.warm);
        }
    }

    fn start_noticed(&mut self, _now: Instant, service: usize, after: Duration) {
        if self.warm {
            self.discovery[service].starts.add(after);
        }
    }

    fn stop_noticed(&mut self, _now: Instant, service: usize, after: Duration) {
        if self.warm {
            self.discovery[service].stops.add(after);
        }
    }

    fn leader_resumed(&mut self, _now: Instant, service: usize) {
        let mut groups = self.groups.iter_mut();
        if let Some((_, facts)) = groups.find(|(of, _)| *of == service && self.warm) {
            facts.leader_resumed();
        }
    }

    fn failed_over(&mut self, _now: Instant, service: usize, lost_writes: u64) {
        let mut groups = self.groups.iter_mut();
        if let Some((_, facts)) = groups.find(|(of, _)| *of == service) {
            facts.failed_over(lost_writes);
        }
    }

    fn old_primary_wrote(&mut self, now: Instant, service: usize) {
        let mut groups = self.groups.iter_mut();
        if let Some((_, facts)) = groups.find(|(of, _)| *of == service) {
            facts.old_primary_wrote(now);
        }
    }

    fn replica_read(&mut self, _now: Instant, store: usize, behind: Option<Duration>) {
        if self.warm {
            self.stores[store].count(behind);
        }
    }

    fn discovery(&mut self, now: Instant, service: usize, fact: DiscoveryFact) {
        self.discovery[service].count(now, self.warm, fact);
    }

    fn message(&mut self, now: Instant, queue: usize, published: Instant, fact: MessageFact) {
        if let MessageFact::Published = fact {
            self.queues[queue].update_unhandled(now, |level, groups| level + groups);
        }
        self.queues[queue].count(self.schedule.warmup_end, published, fact);
    }

    fn message_done(
        &mut self,
        now: Instant,
        queue: usize,
        workload: usize,
        started: Instant,
        loss: Option<MessageFact>,
    ) {
        self.queues[queue].update_unhandled(now, |level, _| level.saturating_sub(1));
        if loss.is_none() {
            self.queues[queue].handled(now.since(started));
        }
        if started >= self.schedule.warmup_end {
            self.queues[queue].done(now.since(started), loss.is_some());
            self.queue_workloads
                .add_delay(queue, workload, now.since(started), loss);
        }
    }

    fn message_left(
        &mut self,
        _now: Instant,
        queue: usize,
        workload: usize,
        published: Instant,
        fact: MessageFact,
    ) {
        if published >= self.schedule.warmup_end {
            self.queue_workloads.count(queue, workload, Some(fact));
        }
    }

    fn batch(&mut self, _now: Instant, service: usize, size: u32) {
        if let Some(batches) = self.batches.get_mut(&service).filter(|_| self.warm) {
            batches.count(size);
        }
    }

    fn metered_instance_up(&mut self, now: Instant, service: usize, instance: u32, up: bool) {
        self.busiest.set_up(now, service, instance, up);
    }

    fn queue_depth(&mut self, now: Instant, queue: usize, depth: u64) {
        self.queues[queue].set_depth(now, depth);
    }

    fn deployment(
        &mut self,
        now: Instant,
        change: usize,
        fact: DeploymentFact,
        counters: &Counters,
    ) {
        if let Some(facts) = self.deployments.get_mut(change) {
            facts.count(now, fact, || counters.failed());
        }
    }

    fn fault(&mut self, now: Instant, fault: usize, active: bool) {
        self.faults
            .set(now, self.schedule.warmup_end, fault, active);
    }
}
