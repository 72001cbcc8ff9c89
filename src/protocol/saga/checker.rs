//! Checks what sites send, log and decide against the rules of a saga.
//!
//! The checker shares no code with the orchestrator and the participant, and can check any other implementation.
//!
//! The main rule is that of Garcia-Molina and Salem 1987, section 2: a saga runs `T1 … Tn`, or `T1 … Tk`
//! and then `Ck … C1`. The other rules keep a crash or a late message from breaking it.
//! Whether every saga ends is left to the host, which knows when failures have stopped: see
//! [`Checker::half_done`].

use super::log::Record;
use super::message::{Message, StepId};
use super::violation::Violation;
use crate::ordered_map::OrderedMap;
use crate::transaction::{Few, Outcome, Site, Traffic, Txn};

/// Checks any number of sagas. The host reports events as they happen.
#[derive(Clone, Debug, Default)]
pub struct Checker {
    txns: OrderedMap<Txn, Saga>,
    violations: Vec<Violation>,
}

#[derive(Clone, Debug, Default)]
struct Saga {
    /// In the order of the steps.
    steps: Few<Step>,
    begun_logged: bool,
    commit_logged: bool,
    decided: Option<Outcome>,
    ended: bool,
    traffic: Traffic,
}

/// The stable records of a step.
#[derive(Clone, Copy, Debug, Default)]
struct Step {
    done: bool,
    undone: bool,
}

impl Step {
    fn stands(self) -> bool {
        self.done && !self.undone
    }
}

impl Checker {
    /// Creates a checker that has seen no events.
    pub fn new() -> Self {
        Self::default()
    }

    /// A saga begins with this many steps. To be reported before anything else about it.
    pub fn begun(&mut self, txn: Txn, steps: usize) {
        let saga = self.txns.get_or_default(txn);
        saga.steps.resize(steps, Step::default());
    }

    /// A site sends a message to another site or to itself.
    pub fn sent(&mut self, from: Site, to: Site, msg: &Message) {
        let step = msg.step();
        let saga = self.txns.get_or_default(step.txn);
        saga.traffic.messages += u64::from(from != to);
        let before = step.step.checked_sub(1).map(|n| saga.step(n));
        let this = saga.step(step.step);
        let broken = match msg {
            Message::Do(_) if !saga.begun_logged => Violation::BegunBeforeLog(step),
            Message::Do(_) if before.is_some_and(|before| !before.done) => {
                Violation::DoneOutOfOrder(step)
            }
            Message::Answer { done: true, .. } if !this.done => Violation::AnswerBeforeLog(step),
            Message::Answer { done: false, .. } | Message::Undone(_) if !this.undone => {
                Violation::AnswerBeforeLog(step)
            }
            Message::Undo(_) if saga.decided == Some(Outcome::Commit) => {
                Violation::UndoneAfterCommit(step)
            }
            _ => return,
        };
        self.violations.push(broken);
    }

    /// A forced write is requested.
    pub fn forced(&mut self, txn: Txn) {
        let saga = self.txns.get_or_default(txn);
        saga.traffic.forced += 1;
    }

    /// A record has become stable: it or a later one was forced, or it was found after
    /// a crash. To be reported once per record, and before the state machine learns of it.
    pub fn stable(&mut self, record: &Record) {
        let saga = self.txns.get_or_default(record.txn());
        match *record {
            Record::Begun { .. } => saga.begun_logged = true,
            Record::Committed { .. } => saga.commit_logged = true,
            Record::Compensated { .. } => {}
            Record::Done(step) => self.done(step),
            Record::Undone(step) => self.undone(step),
        }
    }

    fn done(&mut self, step: StepId) {
        let saga = self.txns.get_or_default(step.txn);
        let this = saga.step(step.step);
        if this.done {
            self.violations.push(Violation::DoneTwice(step));
        }
        if this.undone {
            self.violations.push(Violation::DoneAfterUndo(step));
        } else if saga.ended && saga.decided == Some(Outcome::Abort) {
            self.violations.push(Violation::LeftDone(step));
        }
        if let Some(this) = saga.steps.get_mut(step.step as usize) {
            this.done = true;
        }
    }

    fn undone(&mut self, step: StepId) {
        let saga = self.txns.get_or_default(step.txn);
        let this = saga.step(step.step);
        if this.undone {
            self.violations.push(Violation::UndoneTwice(step));
        }
        if saga.decided == Some(Outcome::Commit) {
            self.violations.push(Violation::UndoneAfterCommit(step));
        }
        let later = (step.step + 1..).zip(saga.steps.iter().skip(step.step as usize + 1));
        if this.done
            && let Some((later, _)) = later.into_iter().find(|(_, later)| later.stands())
        {
            let (undone, txn) = (step, step.txn);
            let later = StepId { txn, step: later };
            let broken = Violation::UndoneOutOfOrder { undone, later };
            self.violations.push(broken);
        }
        if let Some(this) = saga.steps.get_mut(step.step as usize) {
            this.undone = true;
        }
    }

    /// The orchestrator reports the outcome.
    pub fn decided(&mut self, txn: Txn, outcome: Outcome) {
        let saga = self.txns.get_or_default(txn);
        match saga.decided {
            Some(first) if first != outcome => self.violations.push(Violation::Reversal(txn)),
            Some(_) => return,
            None => saga.decided = Some(outcome),
        }
        if outcome == Outcome::Abort || saga.steps.is_empty() {
            return;
        }
        if !saga.commit_logged {
            self.violations.push(Violation::CommitBeforeLog(txn));
        }
        for (step, _) in saga.steps_where(|step| !step.stands()) {
            let missing = Violation::CommitWithoutStep(StepId { txn, step });
            self.violations.push(missing);
        }
    }

    /// The orchestrator reports the end of the saga.
    pub fn ended(&mut self, txn: Txn) {
        let saga = self.txns.get_or_default(txn);
        if saga.ended {
            return;
        }
        saga.ended = true;
        if saga.decided != Some(Outcome::Commit) {
            for (step, _) in saga.steps_where(Step::stands) {
                self.violations
                    .push(Violation::LeftDone(StepId { txn, step }));
            }
        }
    }

    /// The violations so far, in the order in which they happened.
    pub fn violations(&self) -> &[Violation] {
        &self.violations
    }

    /// The cost of a saga so far; `None` if it is unknown.
    pub fn traffic(&self, txn: Txn) -> Option<Traffic> {
        self.txns.get(&txn).map(|saga| saga.traffic)
    }

    /// The reported outcome of a saga.
    pub fn decision(&self, txn: Txn) -> Option<Outcome> {
        self.txns.get(&txn)?.decided
    }

    /// The number of steps of a saga that were done, and how many of these were undone.
    pub fn counts(&self, txn: Txn) -> (usize, usize) {
        let steps = self.txns.get(&txn).map_or(&[][..], |saga| &saga.steps);
        let done = steps.iter().filter(|step| step.done);
        (
            done.clone().count(),
            done.filter(|step| step.undone).count(),
        )
    }

    /// The visible steps of uncommitted sagas: done and not undone.
    pub fn half_done(&self) -> impl Iterator<Item = StepId> {
        let open = self.txns.iter();
        let open = open.filter(|(_, saga)| saga.decided != Some(Outcome::Commit));
        open.flat_map(|(&txn, saga)| {
            let steps = saga.steps_where(Step::stands);
            steps.map(move |(step, _)| StepId { txn, step })
        })
    }

    /// Forgets a saga about which nothing more will be reported. Its violations are kept.
    pub fn forget(&mut self, txn: Txn) {
        self.txns.remove(&txn);
    }
}

impl Saga {
    fn step(&self, number: u32) -> Step {
        let step = self.steps.get(number as usize);
        step.copied().unwrap_or_default()
    }

    fn steps_where(&self, wanted: impl Fn(Step) -> bool) -> impl Iterator<Item = (u32, Step)> {
        let steps = (0..).zip(self.steps.iter().copied());
        steps.filter(move |&(_, step)| wanted(step))
    }
}
