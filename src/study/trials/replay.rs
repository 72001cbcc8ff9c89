//! Repeats one replication up to an event, and shows what happened before it.
//!
//! A violation is reported with its seed, replication and event, from which the same state can be reproduced.

use crate::progress::{Progress, Ticker};
use crate::run::Options;
use crate::simulator::violations_of;
use crate::trial::Trial;
use clock::{Duration, Instant};
use cluster::{Counters, EdgeId, EndReason, GroupFact, Observer, Tick, TransactionFact};
use measure::figures::ModelParts;
use model::Model;
use policy::Outcome;
use record::Violation;
use std::collections::VecDeque;

/// The number of last facts that are kept.
pub const MAX_FACTS: usize = 40;

/// The time between two checks for a stop, in simulated time.
const LOOK: Duration = Duration::from_millis(100);

/// A replication up to an event.
#[derive(Clone, PartialEq, Debug, serde::Serialize, schemars::JsonSchema)]
pub struct Replay {
    /// The model's name.
    pub model: String,
    /// The seed.
    pub seed: u64,
    /// The number of the replication, from 0.
    pub replication: u32,
    /// The number of events that were handled.
    pub event: u64,
    /// Simulated seconds.
    pub at_s: f64,
    /// The hash of the trajectory so far.
    pub fingerprint: String,
    /// Whether the run ended before the requested event.
    pub ended_before: bool,
    /// The last facts, the oldest first: simulated seconds, and what happened.
    pub facts: Vec<(f64, String)>,
    /// Violated invariants until then.
    pub violations: Vec<Violation>,
}

/// Runs a replication of a model with its seed until event number `until` was handled, or until it ends.
pub fn replay(model: &Model, replication: u32, until: u64, progress: &Progress) -> Replay {
    let mut options = Options::default();
    options.limits.events = until;
    let mut trial = Trial::new(model, &options, progress, replication);
    progress.expect(model.run.duration);
    let mut last = RecentFacts {
        parts: ModelParts::of(model, &trial.world),
        facts: VecDeque::new(),
        ticker: Ticker::every(LOOK, progress),
    };
    let ended = trial.run(&mut last);
    Replay {
        model: model.name.clone(),
        seed: model.run.seed,
        replication,
        event: ended.events,
        at_s: ended.at.as_secs_f64(),
        fingerprint: format!("{:016x}", ended.fingerprint),
        ended_before: ended.reason == EndReason::Finished,
        facts: last.facts.into(),
        violations: violations_of(&ended, replication).collect(),
    }
}

/// Keeps the last facts.
struct RecentFacts<'a> {
    parts: ModelParts<'a>,
    facts: VecDeque<(f64, String)>,
    ticker: Ticker<'a>,
}

impl RecentFacts<'_> {
    fn note(&mut self, now: Instant, what: String) {
        if self.facts.len() == MAX_FACTS {
            self.facts.pop_front();
        }
        self.facts.push_back((now.as_secs_f64(), what));
    }

    fn at_edge(&mut self, now: Instant, edge: EdgeId, what: &str) {
        let text = format!("{}: {what}", self.parts.edges[edge]);
        self.note(now, text);
    }

    fn at_service(&mut self, now: Instant, service: usize, what: &str) {
        let text = format!("{}: {what}", self.parts.model.services[service].name);
        self.note(now, text);
    }
}

impl Observer for RecentFacts<'_> {
    fn tick(&mut self, now: Instant, _: &mut Counters) -> Tick {
        self.ticker.tick(now)
    }

    fn should_stop(&mut self) -> bool {
        self.ticker.should_stop()
    }

    fn call_started(&mut self, now: Instant, edge: EdgeId) {
        self.at_edge(now, edge, "a call begins");
    }

    fn attempt_sent(&mut self, now: Instant, edge: EdgeId, _: Instant) {
        self.at_edge(now, edge, "an attempt is sent");
    }

    fn call_ended(&mut self, now: Instant, edge: EdgeId, started: Instant, outcome: Outcome) {
        let time = now.since(started);
        self.at_edge(now, edge, &format!("a call ends, {outcome}, after {time}"));
    }

    fn call_lost(&mut self, now: Instant, edge: EdgeId, _: Instant) {
        self.at_edge(now, edge, "a call's caller is gone");
    }

    fn arrived(&mut self, now: Instant, service: usize) {
        self.at_service(now, service, "a request arrives");
    }

    fn refused(&mut self, now: Instant, service: usize) {
        self.at_service(now, service, "a request is refused");
    }

    fn completed(&mut self, now: Instant, service: usize) {
        self.at_service(now, service, "a response is sent");
    }

    fn transaction(&mut self, now: Instant, step: usize, started: Instant, fact: TransactionFact) {
        let what = match fact {
            TransactionFact::Started => "begins".to_owned(),
            TransactionFact::Ended { committed } => {
                let how = if committed { "commits" } else { "aborts" };
                format!("{how} after {}", now.since(started))
            }
            TransactionFact::Lost => "is lost with its handler".to_owned(),
            TransactionFact::Prepared => "a participant votes yes".to_owned(),
            TransactionFact::InDoubt(time) => format!("a participant was in doubt for {time}"),
            TransactionFact::Conflict => "a key is locked by another transaction".to_owned(),
            TransactionFact::LockTimeout => "a participant stops waiting for a key".to_owned(),
            TransactionFact::Locked(time) => format!("keys were locked for {time}"),
            TransactionFact::Message => "a message is sent".to_owned(),
            TransactionFact::Forced => "a log write is forced".to_owned(),
            TransactionFact::Compensated => "finished work is compensated".to_owned(),
            TransactionFact::Anomaly => "undecided data is read or changed".to_owned(),
        };
        let name = &self.parts.transactions[step].name;
        self.note(now, format!("{name}: transaction: {what}"));
    }

    fn group(&mut self, now: Instant, service: usize, fact: GroupFact) {
        let what = match fact {
            GroupFact::Candidate => "a replica stands for election".to_owned(),
            GroupFact::SplitVote => "the votes are split".to_owned(),
            GroupFact::Leads { leaderless } => {
                format!("a replica leads, after {leaderless} without a leader")
            }
            GroupFact::Leaderless => "the group has no leader".to_owned(),
            GroupFact::Buffered => "a request waits for a leader".to_owned(),
            GroupFact::Refused => "a request is refused because there is no leader".to_owned(),
            GroupFact::Message => "a replica sends a message".to_owned(),
            GroupFact::Forced => "a replica forces its log".to_owned(),
            GroupFact::Acknowledged => "a write is acknowledged".to_owned(),
            GroupFact::ReadOnly => "a write fails at an instance that is read-only".to_owned(),
            GroupFact::StaleRead(behind) => format!("a read is {behind} behind"),
        };
        self.at_service(now, service, &what);
    }

    fn sent_to_dead(&mut self, now: Instant, edge: EdgeId) {
        self.at_edge(now, edge, "an attempt goes to an instance that is down");
    }

    fn fault(&mut self, now: Instant, fault: usize, active: bool) {
        let label = self.parts.model.faults[fault].kind.label(self.parts.model);
        let what = if active { "begins" } else { "is over" };
        self.note(now, format!("fault: {label} {what}"));
    }
}
