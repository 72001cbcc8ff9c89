//! Transactions, by the step that runs them.
//!
//! A transaction counts if its step was reached after the warm-up, with all its later events.

use super::times::{Statistic, Times, millis};
use super::{ComponentKind, Table, named};
use crate::growth::Growth;
use crate::metrics::Better::{Less, More, Neither};
use crate::metrics::Unit::{Count, Milliseconds, Ratio};
use crate::observed::per;
use clock::{Duration, Instant};
use cluster::{OverdueTransactions, TransactionFact, UnfinishedTransaction};
use record::Value;
use stats::Histogram;

/// Counts the events of the transactions of one step.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct TransactionRecorder {
    pub(crate) counts: TransactionCounts,
    /// From the start of the run: those that have aborted, and those of them that have nothing left to undo.
    pub(crate) aborts: (u64, u64),
    pub(crate) overdue: OverdueTransactions,
    growth: Growth,
    /// Participants that have voted and not learned the outcome.
    in_doubt: u64,
    /// The latencies of committed transactions, until the step knew the outcome.
    latency: Histogram,
    doubt: Histogram,
    locked: Histogram,
    longest_half_done: Duration,
    /// The longest time in doubt that has not ended with the run.
    longest_open_doubt: Option<Duration>,
}

/// The number of events.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(crate) struct TransactionCounts {
    pub(crate) stuck: u64,
    started: u64,
    committed: u64,
    aborted: u64,
    lost: u64,
    messages: u64,
    forced_writes: u64,
    compensations: u64,
    anomalies: u64,
    conflicts: u64,
    lock_timeouts: u64,
}

impl TransactionCounts {
    /// Transactions whose step does not know the outcome.
    fn in_flight(&self) -> u64 {
        self.started
            .saturating_sub(self.committed + self.aborted + self.lost)
    }
}

impl TransactionRecorder {
    /// An event of a transaction that counts.
    #[inline(always)]
    pub fn count(&mut self, now: Instant, started: Instant, fact: TransactionFact) {
        let counts = &mut self.counts;
        match fact {
            TransactionFact::Started => counts.started += 1,
            TransactionFact::Ended { committed: true } => {
                counts.committed += 1;
                self.latency.add(now.since(started).as_nanos());
            }
            TransactionFact::Ended { committed: false } => counts.aborted += 1,
            TransactionFact::Lost => counts.lost += 1,
            TransactionFact::Prepared => self.in_doubt += 1,
            TransactionFact::InDoubt(time) => {
                self.in_doubt = self.in_doubt.saturating_sub(1);
                self.doubt.add(time.as_nanos());
            }
            TransactionFact::Conflict => counts.conflicts += 1,
            TransactionFact::LockTimeout => counts.lock_timeouts += 1,
            TransactionFact::Locked(time) => self.locked.add(time.as_nanos()),
            TransactionFact::Message => counts.messages += 1,
            TransactionFact::Forced => counts.forced_writes += 1,
            TransactionFact::Compensated => {
                counts.compensations += 1;
                self.longest_half_done = self.longest_half_done.max(now.since(started));
            }
            TransactionFact::Anomaly => counts.anomalies += 1,
        }
    }

    /// A transaction that counts is not over at the `end` of the run.
    pub(crate) fn count_unfinished(&mut self, end: Instant, transaction: UnfinishedTransaction) {
        let in_doubt = transaction.in_doubt_since.map(|vote| end.since(vote));
        self.longest_open_doubt = self.longest_open_doubt.max(in_doubt);
        if transaction.is_half_done {
            self.longest_half_done = self.longest_half_done.max(end.since(transaction.started));
        }
    }

    pub(crate) fn read_backlog(&mut self) {
        let (aborted, finished) = self.aborts;
        self.growth.read(aborted.saturating_sub(finished), aborted);
    }

    pub fn finish(&self) -> Transaction {
        let has_ended = self.counts.in_flight() < self.counts.started;
        let longest_doubt = self
            .doubt
            .max()
            .max(self.longest_open_doubt.map(Duration::as_nanos));
        Transaction {
            longest_doubt: longest_doubt.or(has_ended.then_some(0)).map(millis),
            longest_half_done: has_ended.then(|| {
                self.longest_half_done
                    .max(self.overdue.longest_half_done)
                    .as_millis_f64()
            }),
            overdue: self.overdue,
            growth: self.growth.share(),
            counts: self.counts,
            in_doubt: self.in_doubt,
            latency: Times::of(&self.latency),
            doubt: Times::of(&self.doubt),
            locked: Times::of(&self.locked),
        }
    }
}

/// The transactions of one step in one replication.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Transaction {
    counts: TransactionCounts,
    overdue: OverdueTransactions,
    growth: f64,
    in_doubt: u64,
    latency: Option<Times>,
    doubt: Option<Times>,
    locked: Option<Times>,
    /// In milliseconds; `None` before anything has happened.
    longest_doubt: Option<f64>,
    longest_half_done: Option<f64>,
}

pub fn kind() -> ComponentKind {
    let mut t = Table::<Transaction>::new(|observed, step| observed.transactions.get(step));
    t.label("protocol", "string", |parts, _, step| {
        Some(Value::Word(parts.transactions[step].protocol.into()))
    })
    .help("The transaction protocol");
    t.sum("started", Neither, |tx| tx.counts.started)
        .help("Transactions started = committed + aborted + lost + in flight");
    t.sum("committed", More, |tx| tx.counts.committed)
        .help("Transactions whose handler saw a commit");
    t.sum("aborted", Less, |tx| tx.counts.aborted)
        .help("Transactions whose handler saw an abort");
    t.sum("lost", Less, |tx| tx.counts.lost)
        .help("Transactions whose handler crashed before it saw the outcome");
    t.sum("in_flight", Neither, |tx| tx.counts.in_flight())
        .help("Transactions whose handler was still waiting at the end of the run");
    t.ratio("commit_rate", (Ratio, More), |tx| {
        let TransactionCounts {
            committed, aborted, ..
        } = tx.counts;
        (committed, committed + aborted)
    })
    .help("Committed ÷ (committed + aborted)");
    t.times("latency_ms", &Statistic::ALL, |tx| tx.latency)
        .help("Duration of the step for committed transactions");
    t.sum("in_doubt", Less, |tx| tx.in_doubt)
        .help("Participants that had voted and did not know the outcome when the run ended");
    t.times("in_doubt_ms", &Statistic::FEW, |tx| tx.doubt)
        .help("From the vote of a participant until it learned the outcome");
    t.times("lock_ms", &[Statistic::Mean, Statistic::P99], |tx| {
        tx.locked
    })
    .help("How long participants held their keys");
    t.sum("lock_timeouts", Less, |tx| tx.counts.lock_timeouts)
        .help("Participants that failed because they had waited for their keys for `lock_timeout`")
        .only("with `lock_timeout`", |parts, step| {
            parts.transactions[step].has_lock_timeout
        });
    t.share("conflicts", Less, |tx| {
        (tx.counts.conflicts, tx.counts.started)
    })
    .help("Transactions that found a key locked by another one");
    t.sum("messages", Less, |tx| tx.counts.messages)
        .help("Protocol messages between instances, including lost ones");
    t.sum("forced_writes", Less, |tx| tx.counts.forced_writes)
        .help("Records forced to a log");
    t.sum("compensations", Less, |tx| tx.counts.compensations)
        .help("Finished work that was undone; 0 with `two_phase_commit`");
    t.sum("anomalies", Less, |tx| tx.counts.anomalies).help(
        "Reads and writes of data whose transaction was still undecided; 0 with \
             `two_phase_commit`",
    );
    t.mean("messages_each", Count, Less, |tx| {
        per(tx.counts.messages as f64, tx.counts.started as f64)
    })
    .help("Protocol messages ÷ transactions started");
    t.mean("forced_writes_each", Count, Less, |tx| {
        per(tx.counts.forced_writes as f64, tx.counts.started as f64)
    })
    .help("Records forced to a log ÷ transactions started");
    t.share("stuck", Less, |tx| (tx.counts.stuck, tx.counts.started))
        .help("Transactions whose undo or confirmation still fails at the end, more often than any that succeeded; 0 unless one has failed twice as often as those, and four times");
    t.mean("growth", Ratio, Less, |tx| (tx.counts.aborted + tx.counts.lost > 0).then_some(tx.growth))
        .help("The share of the last aborts by which those that wait for their undo still grow at the end; 0 if they do not")
        .total();
    t.mean("longest_in_doubt_ms", Milliseconds, Less, |tx| {
        tx.longest_doubt
    })
    .help("The longest time in doubt, also if it lasts to the end of the run; 0 for a saga");
    t.mean("longest_half_done_ms", Milliseconds, Less, |tx| tx.longest_half_done)
        .help("The longest time from the start of an aborted transaction until its work was compensated, or the run ended; or the longest of `left_half_done`. It is 0 for two-phase commit");
    t.worst_run("longest_in_doubt_ms", Milliseconds, |tx| tx.longest_doubt);
    t.worst_run("longest_half_done_ms", Milliseconds, |tx| {
        tx.longest_half_done
    });
    t.sum("left_in_doubt", Less, |tx| tx.overdue.in_doubt)
        .help("Transactions with a participant that was in doubt for over 20 times the mean work of all participants, and over 1 s");
    t.sum("left_half_done", Less, |tx| tx.overdue.half_done)
        .help("Sagas with a step that was neither committed nor undone for that long, or whose undo was given up");
    ComponentKind {
        key: "transactions",
        singular: "transaction",
        about: "The transactions of one step that began after the warm-up",
        rows: t.finish(),
        names: |parts| named(parts.transactions.iter().map(|step| &step.name)),
    }
}
