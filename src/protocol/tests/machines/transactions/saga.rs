//! Sagas in the network, with hosts that can have bugs.

use super::net::{Input, Protocol, Task};
use crate::random::Random;
use clock::Instant;
use std::collections::BTreeSet;
use stormglass_protocol::saga::*;

/// A bug of the host. The state machines are always correct.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Bug {
    None,
    /// The orchestrator treats a refused step as done.
    IgnoreRefusal,
    /// A participant that is asked to undo a step that it has not done logs nothing.
    NoTombstone,
    /// After a crash, the last step of a saga is forgotten.
    ForgetStep,
    /// The first record is not written.
    SkipBegun,
    /// The commit record is not written.
    SkipCommitted,
}

/// A saga to run: the site of each step, and the step that fails.
pub(crate) struct Plan {
    pub(crate) steps: Vec<Site>,
    pub(crate) fails: Option<u32>,
}

pub(crate) struct Sagas {
    pub(crate) checker: Checker,
    pub(crate) plans: Vec<Plan>,
    /// When each saga was decided, and when it ended.
    pub(crate) decided: Vec<Option<Instant>>,
    pub(crate) ended: Vec<Option<Instant>>,
    config: OrchestratorConfig,
    /// The probability that a compensation fails, while there are failures.
    failing: f64,
    bug: Bug,
    /// The steps that each site was asked to do.
    asked: BTreeSet<(Site, StepId)>,
}

pub(crate) struct Machines {
    pub(crate) orchestrator: Orchestrator,
    pub(crate) participant: Participant,
}

#[derive(Clone, Copy)]
pub(crate) enum Job {
    Do(StepId),
    Undo(StepId),
}

impl Sagas {
    pub(crate) fn new(
        plans: Vec<Plan>,
        config: OrchestratorConfig,
        failing: f64,
        bug: Bug,
    ) -> Self {
        let mut checker = Checker::new();
        for (n, plan) in (0..).zip(&plans) {
            checker.begun(Txn(n), plan.steps.len());
        }
        Self {
            checker,
            decided: vec![None; plans.len()],
            ended: vec![None; plans.len()],
            plans,
            config,
            failing,
            bug,
            asked: BTreeSet::new(),
        }
    }
}

impl Protocol for Sagas {
    type Machines = Machines;
    type Action = Action;
    type Message = Message;
    type Record = Record;
    type Token = Token;
    type Timer = TimerId;
    type Job = Job;
    type Violation = Violation;

    fn recover(
        &mut self,
        now: Instant,
        _: Site,
        log: &[Record],
        out: &mut Vec<Action>,
    ) -> Machines {
        let mut read = log.to_vec();
        if self.bug == Bug::ForgetStep {
            for record in &mut read {
                if let Record::Begun { steps, .. } = record {
                    *steps = steps[..steps.len() - 1].into();
                }
            }
        }
        let orchestrator = Orchestrator::recover(self.config, now, &read, out);
        Machines {
            orchestrator: orchestrator.expect("intervals"),
            participant: Participant::recover(log),
        }
    }

    fn drive(
        &mut self,
        m: &mut Machines,
        now: Instant,
        site: Site,
        input: Input<Self>,
        out: &mut Vec<Action>,
    ) {
        match input {
            Input::Start(n) => {
                let txn = Txn(n as u64);
                let steps = &self.plans[n].steps;
                let known = m.orchestrator.begin(now, txn, steps, out);
                known.expect("started once");
            }
            Input::Message(from, mut msg) => {
                if let Message::Answer { done, .. } = &mut msg
                    && self.bug == Bug::IgnoreRefusal
                {
                    *done = true;
                }
                if let Message::Undo(step) = msg
                    && self.bug == Bug::NoTombstone
                    && !self.asked.contains(&(site, step))
                {
                    return out.push(Action::Send(from, Message::Undone(step)));
                }
                if matches!(msg, Message::Answer { .. } | Message::Undone(_)) {
                    m.orchestrator.on_message(now, from, msg, out);
                } else {
                    m.participant.on_message(from, msg, out);
                }
            }
            Input::Timer(timer) => m.orchestrator.on_timer(now, timer, out),
            Input::Forced(token) => {
                m.orchestrator.on_forced(now, token, out);
                m.participant.on_forced(token, out);
            }
            Input::Job(Job::Do(step), done) => m.participant.on_done(step, done, out),
            Input::Job(Job::Undo(step), done) => m.participant.on_undone(step, done, out),
        }
    }

    fn translate(&mut self, now: Instant, site: Site, action: Action) -> Task<Self> {
        match action {
            Action::Send(to, msg) => return Task::Send(to, msg),
            Action::SetTimer(timer, at) => return Task::SetTimer(timer, at),
            Action::CancelTimer(timer) => return Task::CancelTimer(timer),
            Action::Force(record, token) => {
                let skipped = matches!(
                    (self.bug, &record),
                    (Bug::SkipBegun, Record::Begun { .. })
                        | (Bug::SkipCommitted, Record::Committed { .. })
                );
                if skipped {
                    return Task::SkipForce(token);
                }
                return Task::Force(record, token);
            }
            Action::Write(record) => return Task::Write(record),
            Action::Do(step) => {
                self.asked.insert((site, step));
                return Task::Job(Job::Do(step));
            }
            Action::Undo(step) => return Task::Job(Job::Undo(step)),
            Action::Decided(txn, outcome) => {
                self.checker.decided(txn, outcome);
                self.decided[txn.0 as usize].get_or_insert(now);
            }
            Action::Ended(txn) => {
                self.checker.ended(txn);
                self.ended[txn.0 as usize].get_or_insert(now);
            }
        }
        Task::Nothing
    }

    fn succeeds(&self, _: Site, job: Job, calm: bool, random: &mut Random) -> bool {
        match job {
            Job::Do(step) => self.plans[step.txn.0 as usize].fails != Some(step.step),
            Job::Undo(_) => calm || !random.chance(self.failing),
        }
    }

    fn sent(&mut self, from: Site, to: Site, msg: &Message) {
        self.checker.sent(from, to, msg);
    }

    fn requested(&mut self, record: &Record) {
        self.checker.forced(record.txn());
    }

    fn stable(&mut self, _: Site, record: &Record) {
        self.checker.stable(record);
    }
    fn violations(&self) -> &[Violation] {
        self.checker.violations()
    }

    fn is_finished(m: &Machines) -> bool {
        m.orchestrator.unfinished().next().is_none() && m.participant.unfinished().next().is_none()
    }
}
