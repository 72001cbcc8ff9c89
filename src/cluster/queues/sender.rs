//! Producers with a delivery timeout, as in `RecordAccumulator` and `Sender` of Kafka 4.3.1: they collect the messages of
//! each partition in batches, and send and retry these in the background, whether or not a step still waits.

use super::alarm::Alarm;
use super::setup::reach;
use super::{Body, Queues, Timer, Work};
use crate::core::{Core, Reach, SlotId, StepId};
use clock::{Duration, Instant};
use model::{Acks, BatchingProducer};
use policy::Outcome;
use protocol::broker::{Message, Origin, Publish};
use std::collections::{BTreeMap, VecDeque};

/// Kafka's `max.in.flight.requests.per.connection`.
const MAX_IN_FLIGHT: usize = 5;

/// What one instance sends to the partitions of one broker.
#[derive(Debug)]
pub(super) struct Sender {
    instance: SlotId,
    queue: u32,
    broker: u32,
    settings: BatchingProducer,
    /// Whom it takes for the leader. It asks again only after a failure.
    leader: Option<SlotId>,
    /// By partition, the oldest first; none is empty.
    unsent: BTreeMap<u32, VecDeque<Batch>>,
    in_flight: VecDeque<Request>,
    /// The failures since the last success, and the end of the backoff after the last one.
    failures: u32,
    retry_at: Instant,
    send_alarm: Alarm,
    timeout_alarm: Alarm,
}

#[derive(Debug)]
struct Request {
    times_out: Instant,
    batches: Vec<Batch>,
    /// The number of its messages that the broker has yet to accept or refuse.
    unanswered: usize,
}

#[derive(Debug)]
struct Batch {
    partition: u32,
    created: Instant,
    attempts: u32,
    /// Those that are not accepted yet, in order; at least one.
    records: VecDeque<Record>,
}

/// A message in a batch.
#[derive(Clone, Copy, Debug)]
pub(super) struct Record {
    pub(super) message: Message,
    pub(super) sequence: u64,
    pub(super) step: StepId,
}

impl Sender {
    pub(super) fn new(
        instance: SlotId,
        queue: u32,
        broker: u32,
        settings: BatchingProducer,
    ) -> Self {
        Self {
            instance,
            queue,
            broker,
            settings,
            leader: None,
            unsent: BTreeMap::new(),
            in_flight: VecDeque::new(),
            failures: 0,
            retry_at: Instant::ZERO,
            send_alarm: Alarm::default(),
            timeout_alarm: Alarm::default(),
        }
    }

    /// Adds a message to the last batch of its partition, or to a new one. Returns whether that has begun or filled a batch.
    pub(super) fn append(
        &mut self,
        now: Instant,
        partition: u32,
        record: Record,
        batch_size: usize,
    ) -> bool {
        let batches = self.unsent.entry(partition).or_default();
        if let Some(last) = batches
            .back_mut()
            .filter(|last| last.attempts == 0 && last.records.len() < batch_size)
        {
            last.records.push_back(record);
            return last.records.len() == batch_size;
        }
        batches.push_back(Batch {
            partition,
            created: now,
            attempts: 0,
            records: [record].into(),
        });
        true
    }

    /// Whether messages without a key go to its broker. They avoid one that refuses, or has let a request time out.
    pub(super) fn is_available(&self, core: &Core, leader: Option<SlotId>) -> bool {
        match reach(core, self.instance, leader) {
            Reach::Responds => true,
            Reach::Unresponsive => self.failures == 0,
            Reach::Refuses => false,
        }
    }

    /// All messages that it has.
    pub(super) fn messages(&self) -> impl Iterator<Item = Message> {
        let batches = self.sent().chain(self.unsent.values().flatten());
        batches
            .flat_map(|batch| &batch.records)
            .map(|record| record.message)
    }

    fn sent(&self) -> impl Iterator<Item = &Batch> {
        self.in_flight.iter().flat_map(|request| &request.batches)
    }

    /// The next batch of each partition.
    fn heads(&self) -> impl Iterator<Item = &Batch> {
        self.unsent.values().filter_map(VecDeque::front)
    }

    fn back_off(&mut self, now: Instant) {
        if self.retry_at <= now {
            let doubled = self
                .settings
                .backoff
                .saturating_mul(1 << self.failures.min(u32::BITS));
            self.retry_at = now + doubled.min(self.settings.max_backoff);
            self.failures = self.failures.saturating_add(1);
        }
    }

    /// When the next request can be sent. After a failure, there is one at a time.
    fn ready_at(&self, linger: Duration, batch_size: usize) -> Instant {
        if self.in_flight.len() >= if self.failures > 0 { 1 } else { MAX_IN_FLIGHT } {
            return Instant::NEVER;
        }
        let ready = self.heads().map(|batch| {
            let is_closed = batch.attempts > 0 || batch.records.len() >= batch_size;
            batch.created + if is_closed { Duration::ZERO } else { linger }
        });
        ready.fold(Instant::NEVER, Instant::min).max(self.retry_at)
    }

    /// Removes the batches whose delivery timeout is over.
    fn take_expired(&mut self, now: Instant) -> Vec<Batch> {
        let is_expired = |batch: &mut Batch| batch.created + self.settings.delivery_timeout <= now;
        let mut expired = Vec::new();
        for request in &mut self.in_flight {
            for batch in request.batches.extract_if(.., is_expired) {
                request.unanswered = request.unanswered.saturating_sub(batch.records.len());
                expired.push(batch);
            }
        }
        self.unsent.retain(|_, batches| {
            expired.extend(std::iter::from_fn(|| batches.pop_front_if(is_expired)));
            !batches.is_empty()
        });
        expired
    }
}

impl Queues {
    /// Lets a sender do what it can do now.
    pub(super) fn run_sender(&mut self, core: &mut Core, id: u32) {
        let (now, sender) = (core.now, &mut self.senders[id as usize]);
        let instance = &core.instances[sender.instance];
        if instance.pauses > 0 || sender.unsent.is_empty() && sender.in_flight.is_empty() {
            return;
        }
        let is_closing = instance.refuses_since != Instant::NEVER;
        let leader = reach(core, sender.instance, sender.leader);
        let is_broken = sender
            .in_flight
            .front()
            .is_some_and(|oldest| oldest.times_out <= now || leader == Reach::Refuses);
        let expired = sender.take_expired(now);
        // A request whose batches have all expired only matters for its timeout.
        sender
            .in_flight
            .retain(|request| !request.batches.is_empty() || leader != Reach::Responds);
        for batch in expired {
            self.end_batch(core, &batch, Outcome::Timeout);
        }
        // A connection ends with all of its requests.
        while is_broken && let Some(request) = self.senders[id as usize].in_flight.pop_front() {
            self.retry(core, id, request, Outcome::Timeout);
        }
        self.send_ready(core, id, is_closing);
        let sender = &mut self.senders[id as usize];
        let batches = sender.sent().chain(sender.heads());
        let expiries = batches.map(|batch| batch.created + sender.settings.delivery_timeout);
        let timeout = sender
            .in_flight
            .front()
            .map_or(Instant::NEVER, |oldest| oldest.times_out);
        let due = expiries.fold(timeout, Instant::min);
        sender.timeout_alarm.set(core, due, Timer::Sender(id));
    }

    /// Sends the batches that have lingered enough, or with `flush` all.
    fn send_ready(&mut self, core: &mut Core, id: u32, flush: bool) {
        loop {
            let sender = &mut self.senders[id as usize];
            let hosted = &self.queues[sender.queue as usize];
            let linger = if flush {
                Duration::ZERO
            } else {
                sender.settings.linger
            };
            let ready_at = sender.ready_at(linger, hosted.batch_size);
            if core.now < ready_at {
                return sender.send_alarm.set(core, ready_at, Timer::Sender(id));
            }
            // Without acknowledgements, a broker that no longer leads says so by closing the connection.
            let is_told = hosted.settings.acks == Acks::None
                && reach(core, sender.instance, sender.leader) == Reach::Responds;
            if sender.failures > 0 || sender.leader.is_none() || is_told {
                sender.leader = hosted.brokers[sender.broker as usize].instance;
            }
            match reach(core, sender.instance, sender.leader) {
                Reach::Refuses => sender.back_off(core.now),
                // No new connection comes about.
                Reach::Unresponsive if sender.failures > 0 => sender.back_off(core.now),
                _ => self.send_request(core, id),
            }
        }
    }

    /// Sends the next batch of each partition.
    fn send_request(&mut self, core: &mut Core, id: u32) {
        let sender = &mut self.senders[id as usize];
        let Sender {
            instance,
            queue,
            leader,
            ..
        } = *sender;
        let hosted = &self.queues[queue as usize];
        let (timeout, is_acknowledged) = (
            hosted.settings.producer.timeout,
            hosted.settings.acks != Acks::None,
        );
        let oldest = sender.sent().chain(sender.heads());
        let floor = oldest
            .map(|batch| batch.records[0].sequence)
            .min()
            .unwrap_or(0);
        let mut batches = Vec::new();
        sender.unsent.retain(|_, unsent| {
            batches.extend(unsent.pop_front());
            !unsent.is_empty()
        });
        let mut publishes = Vec::new();
        for batch in &mut batches {
            batch.attempts = batch.attempts.saturating_add(1);
            for &Record {
                message, sequence, ..
            } in &batch.records
            {
                self.ledger.retain(message);
                publishes.push(Publish {
                    origin: is_acknowledged.then_some(Origin {
                        producer: instance.into(),
                        sequence,
                        floor,
                    }),
                    patience: timeout,
                    ..Publish::new(message, batch.partition)
                });
            }
        }
        if is_acknowledged {
            let (times_out, unanswered) = (core.now + timeout, publishes.len());
            sender.in_flight.push_back(Request {
                times_out,
                batches,
                unanswered,
            });
        } else {
            sender.failures = 0;
            publishes
                .iter()
                .for_each(|publish| self.ledger.promise(publish.message));
            batches
                .iter()
                .for_each(|batch| self.end_batch(core, batch, Outcome::Success));
        }
        match leader {
            Some(leader) => self.stream(
                core,
                instance,
                leader,
                queue,
                Body::Batches(publishes.into()),
            ),
            None => publishes
                .into_iter()
                .for_each(|publish| self.arrive(core, queue, None, publish)),
        }
    }

    /// A broker has accepted or refused a message.
    pub(super) fn record_answered(
        &mut self,
        core: &mut Core,
        id: u32,
        from: Option<SlotId>,
        sequence: u64,
        accepted: bool,
    ) {
        let sender = &mut self.senders[id as usize];
        let found = sender
            .in_flight
            .iter()
            .enumerate()
            .find_map(|(at, request)| {
                request
                    .batches
                    .iter()
                    .enumerate()
                    .find_map(|(batch, Batch { records, .. })| {
                        let record =
                            records.binary_search_by_key(&sequence, |record| record.sequence);
                        Some((at, batch, record.ok()?))
                    })
            });
        let Some((at, batch, record)) = found.filter(|_| accepted || from == sender.leader) else {
            return;
        };
        let request = &mut sender.in_flight[at];
        request.unanswered = request.unanswered.saturating_sub(1);
        let is_answered = request.unanswered == 0;
        if accepted && let Some(record) = request.batches[batch].records.remove(record) {
            if request.batches[batch].records.is_empty() {
                request.batches.remove(batch);
            }
            sender.failures = 0;
            self.end_record(core, record, Outcome::Success);
        }
        if is_answered && let Some(request) = self.senders[id as usize].in_flight.remove(at) {
            if !request.batches.is_empty() {
                self.retry(core, id, request, Outcome::Rejected);
            }
            self.work.push_back(Work::Send(id));
        }
    }

    /// The batches of a request are sent again after a backoff, or fail if they have no retry left.
    fn retry(&mut self, core: &mut Core, id: u32, request: Request, outcome: Outcome) {
        self.senders[id as usize].back_off(core.now);
        for batch in request.batches {
            let sender = &mut self.senders[id as usize];
            if batch.attempts > self.queues[sender.queue as usize].settings.producer.retries {
                self.end_batch(core, &batch, outcome);
            } else {
                let unsent = sender.unsent.entry(batch.partition).or_default();
                let at = unsent.partition_point(|earlier| {
                    earlier.records[0].sequence < batch.records[0].sequence
                });
                unsent.insert(at, batch);
            }
        }
    }

    fn end_batch(&mut self, core: &mut Core, batch: &Batch, outcome: Outcome) {
        for &record in &batch.records {
            self.end_record(core, record, outcome);
        }
    }

    fn end_record(&mut self, core: &mut Core, record: Record, outcome: Outcome) {
        if self.batched.get(&record.step) == Some(&record.message) {
            self.batched.remove(&record.step);
            core.end_step(record.step, outcome);
        }
        self.ledger.release(record.message);
    }

    /// An instance is about to stop, and sends what lingers.
    pub(super) fn flush_senders(&mut self, core: &mut Core, instance: SlotId) {
        for id in 0..self.senders.len() {
            if self.senders[id].instance == instance {
                self.send_ready(core, id as u32, true);
            }
        }
    }

    /// An instance has crashed, and lost its batches.
    pub(super) fn drop_batches(&mut self, instance: SlotId) {
        for sender in self
            .senders
            .iter_mut()
            .filter(|sender| sender.instance == instance)
        {
            sender
                .messages()
                .for_each(|message| self.ledger.release(message));
            *sender = Sender::new(instance, sender.queue, sender.broker, sender.settings);
        }
    }
}
