//! A participant: does each step once, undoes it once, and answers repeated requests from memory.
//!
//! It is never in doubt: a step that is done is committed, and undoing it is another transaction.

use super::Action;
use super::log::{Forced, Record, Token};
use super::message::{Message, StepId};
use crate::ordered_map::OrderedMap;
use crate::transaction::{Few, Site, Txn};

/// The participant of one site in any number of sagas. See the [module](super) for the requirements on its host.
///
/// It remembers a step until the host [forgets](Self::forget) its saga, so that late and duplicated
/// messages get the same answer as before.
#[derive(Clone, Debug, Default)]
pub struct Participant {
    steps: Steps,
}

/// By saga: the numbers of its steps at this site, in order, with their states.
#[derive(Clone, Debug, Default)]
struct Steps(OrderedMap<Txn, Few<(u32, State)>>);

impl Steps {
    fn get(&self, id: StepId) -> Option<State> {
        let mut steps = self.0.get(&id.txn)?.iter();
        steps.find(|(step, _)| *step == id.step).map(|it| it.1)
    }

    fn get_mut(&mut self, id: StepId) -> Option<&mut State> {
        let mut steps = self.0.get_mut(&id.txn)?.iter_mut();
        steps.find(|(step, _)| *step == id.step).map(|it| &mut it.1)
    }

    fn insert(&mut self, id: StepId, state: State) {
        let steps = self.0.get_or_default(id.txn);
        match steps.binary_search_by_key(&id.step, |(step, _)| *step) {
            Ok(at) => steps[at].1 = state,
            Err(at) => steps.insert(at, (id.step, state)),
        }
    }
}

/// The state of a step; `to` is the site to answer.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum State {
    /// The host is doing the work.
    Working { to: Site },
    /// The work is done, and its record is being forced; `undo` if the step has to be undone right afterwards.
    RecordingDone { to: Site, undo: bool },
    /// It is done.
    Done,
    /// The host has failed, and the record that the step will never be done is being forced.
    RecordingRefused { to: Site },
    /// The host is compensating it.
    Undoing { to: Site },
    /// It has no effect any more, and the record of that is being forced.
    RecordingUndone { to: Site },
    /// It will never be done, or never again.
    Never,
}

impl Participant {
    /// Creates a participant without steps.
    pub fn new() -> Self {
        Self::default()
    }

    /// Recovers a participant after a crash from the stable part of its log, oldest record first. Work and
    /// compensations that were in progress are lost; the orchestrator requests again what it needs.
    pub fn recover<'a>(log: impl IntoIterator<Item = &'a Record>) -> Self {
        let mut this = Self::new();
        for record in log {
            match *record {
                Record::Done(step) => {
                    this.steps.insert(step, State::Done);
                }
                Record::Undone(step) => {
                    this.steps.insert(step, State::Never);
                }
                Record::Begun { .. } | Record::Committed { .. } | Record::Compensated { .. } => {}
            }
        }
        this
    }

    /// Handles a message; ignores one that is addressed to an orchestrator.
    pub fn on_message(&mut self, from: Site, msg: Message, out: &mut Vec<Action>) {
        match msg {
            Message::Do(step) => self.on_do(from, step, out),
            Message::Undo(step) => self.on_undo(from, step, out),
            Message::Answer { .. } | Message::Undone(_) => {}
        }
    }

    /// The host's answer to [`Action::Do`]: whether the work could be done. Ignored if the step was undone in the
    /// meantime; the host then rolls the work back.
    pub fn on_done(&mut self, step: StepId, done: bool, out: &mut Vec<Action>) {
        let Some(State::Working { to }) = self.steps.get(step) else {
            return;
        };
        if done {
            let undo = false;
            self.steps.insert(step, State::RecordingDone { to, undo });
            let token = Token(Forced::Done(step));
            out.push(Action::Force(Record::Done(step), token));
        } else {
            self.close(step, State::RecordingRefused { to }, out);
        }
    }

    /// The host's answer to [`Action::Undo`]: whether the compensation could be done. If it could
    /// not, the step stays done until the orchestrator asks again.
    pub fn on_undone(&mut self, step: StepId, undone: bool, out: &mut Vec<Action>) {
        let Some(State::Undoing { to }) = self.steps.get(step) else {
            return;
        };
        if undone {
            self.close(step, State::RecordingUndone { to }, out);
        } else {
            self.steps.insert(step, State::Done);
        }
    }

    /// The record of this token is stable.
    pub fn on_forced(&mut self, token: Token, out: &mut Vec<Action>) {
        let (Forced::Done(step) | Forced::Undone(step)) = token.0 else {
            return;
        };
        let Some(state) = self.steps.get_mut(step) else {
            return;
        };
        match (token.0, *state) {
            (Forced::Done(_), State::RecordingDone { to, undo: false }) => {
                *state = State::Done;
                let done = true;
                out.push(Action::Send(to, Message::Answer { step, done }));
            }
            (Forced::Done(_), State::RecordingDone { to, undo: true }) => {
                *state = State::Undoing { to };
                out.push(Action::Undo(step));
            }
            (Forced::Undone(_), State::RecordingRefused { to }) => {
                *state = State::Never;
                let done = false;
                out.push(Action::Send(to, Message::Answer { step, done }));
            }
            (Forced::Undone(_), State::RecordingUndone { to }) => {
                *state = State::Never;
                out.push(Action::Send(to, Message::Undone(step)));
            }
            _ => {}
        }
    }

    /// Whether the step is done and not undone.
    pub fn is_done(&self, step: StepId) -> bool {
        let state = self.steps.get(step);
        matches!(state, Some(State::Done | State::Undoing { .. }))
    }

    /// The steps whose work, record or compensation is in progress.
    pub fn unfinished(&self) -> impl Iterator<Item = StepId> {
        self.steps.0.iter().flat_map(|(&txn, steps)| {
            let steps = steps.iter();
            let unfinished =
                steps.filter(|(_, state)| !matches!(state, State::Done | State::Never));
            unfinished.map(move |&(step, _)| StepId { txn, step })
        })
    }

    fn on_do(&mut self, to: Site, step: StepId, out: &mut Vec<Action>) {
        let done = match self.steps.get(step) {
            None => {
                self.steps.insert(step, State::Working { to });
                out.push(Action::Do(step));
                return;
            }
            Some(State::Done) => true,
            Some(State::Never) => false,
            // Will be answered, or is no longer requested.
            Some(_) => return,
        };
        out.push(Action::Send(to, Message::Answer { step, done }));
    }

    fn on_undo(&mut self, to: Site, step: StepId, out: &mut Vec<Action>) {
        match self.steps.get_mut(step) {
            // A tombstone. The host's work is not committed, and its result will be ignored.
            None | Some(State::Working { .. }) => {
                self.close(step, State::RecordingUndone { to }, out)
            }
            Some(State::RecordingDone { undo, .. }) => *undo = true,
            Some(state @ State::Done) => {
                *state = State::Undoing { to };
                out.push(Action::Undo(step));
            }
            // The same record is being forced already; only the answer differs.
            Some(state @ State::RecordingRefused { .. }) => *state = State::RecordingUndone { to },
            Some(State::Undoing { .. } | State::RecordingUndone { .. }) => {}
            Some(State::Never) => out.push(Action::Send(to, Message::Undone(step))),
        }
    }

    fn close(&mut self, step: StepId, state: State, out: &mut Vec<Action>) {
        self.steps.insert(step, state);
        let token = Token(Forced::Undone(step));
        out.push(Action::Force(Record::Undone(step), token));
    }
}
