//! Observes the facts about single requests and follows all of them: each fact must be possible for its
//! request, and every request must end.

use clock::{Duration, Instant};
use std::collections::BTreeMap;
use stormglass_cluster::{
    Activity, CallId, Counters, JobTrigger, Observer, SpanFact, TaskId, Tick,
};

/// The time between two checks of the limits of a run.
const TICK: Duration = Duration::from_millis(1);

/// All requests in progress.
#[derive(Debug, Default)]
pub(crate) struct SpanChecker {
    now: Instant,
    calls: BTreeMap<CallId, Call>,
    tasks: BTreeMap<TaskId, Task>,
    /// Facts that were impossible.
    pub(crate) wrong: Vec<String>,
}

#[derive(Clone, Copy, Debug)]
struct Call {
    edge: u32,
    /// Whether it has not ended, and its caller is up.
    open: bool,
    lost: bool,
    /// The number of attempts whose answers it waits for.
    out: u32,
}

#[derive(Clone, Copy, Debug, Default)]
struct Task {
    call: Option<CallId>,
    /// Whether its caller waits for it.
    waited_for: bool,
    /// Whether it has reached its instance, or began there.
    works: bool,
    /// Whether it has answered, or was stopped.
    left: bool,
}

impl SpanChecker {
    /// The number of calls at an edge that have not ended.
    pub(crate) fn in_flight(&self, edge: usize) -> u64 {
        let open = self.calls.values().filter(|call| call.open);
        open.filter(|call| call.edge as usize == edge).count() as u64
    }

    fn refuse(&mut self, fact: SpanFact, why: &str) {
        if self.wrong.len() < 5 {
            self.wrong.push(format!("{}: {fact:?}: {why}", self.now));
        }
    }

    fn call(&mut self, fact: SpanFact, call: CallId) -> Option<&mut Call> {
        if !self.calls.get(&call).is_some_and(|call| call.open) {
            self.refuse(fact, "no such call is open");
            return None;
        }
        self.calls.get_mut(&call)
    }

    /// Returns a task that is at work.
    fn worker(&mut self, fact: SpanFact, task: TaskId) -> Option<&mut Task> {
        let works = |task: &Task| task.works && !task.left;
        if !self.tasks.get(&task).is_some_and(works) {
            self.refuse(fact, "no such task works");
            return None;
        }
        self.tasks.get_mut(&task)
    }

    /// Assigns a slot to a task.
    fn begin(&mut self, fact: SpanFact, slot: TaskId, task: Task) {
        let before = self.tasks.insert(slot, task);
        if before.is_some_and(|before| before.waited_for) {
            self.refuse(fact, "a task still waits for the former owner of the slot");
        }
    }

    /// An instance accepts a request, or a protocol runs a handler there.
    fn arrives(&mut self, fact: SpanFact, task: TaskId, cause: Option<JobTrigger>) {
        let works = Task {
            works: true,
            ..Task::default()
        };
        match (cause, self.tasks.get_mut(&task)) {
            (Some(_), _) => self.begin(fact, task, works),
            (None, Some(sent)) if sent.call.is_some() && !sent.works && !sent.left => {
                sent.works = true;
            }
            (None, _) => self.refuse(fact, "no caller sent it"),
        }
        if let Some(JobTrigger::Message { delivery: 0, .. }) = cause {
            self.refuse(fact, "deliveries count from 1");
        }
    }

    /// The caller of a task no longer waits for it.
    fn unwanted(&mut self, fact: SpanFact, task: TaskId) {
        let Some(known) = self.tasks.get_mut(&task) else {
            return self.refuse(fact, "no such task");
        };
        if !core::mem::take(&mut known.waited_for) {
            return self.refuse(fact, "nothing waited for it");
        }
        match known.call.and_then(|call| self.calls.get_mut(&call)) {
            Some(call) if (call.open || call.lost) && call.out > 0 => call.out -= 1,
            _ => self.refuse(fact, "its call is over"),
        }
    }
}

impl Observer for SpanChecker {
    fn tick(&mut self, now: Instant, _: &mut Counters) -> Tick {
        Tick::At(now + TICK)
    }

    fn span(&mut self, now: Instant, fact: SpanFact) {
        if now < self.now {
            self.refuse(fact, "time goes back");
        }
        self.now = now;
        match fact {
            SpanFact::CallBegins { call, by, edge, .. } => {
                if let Some(by) = by {
                    self.worker(fact, by);
                }
                let begun = Call {
                    edge,
                    open: true,
                    lost: false,
                    out: 0,
                };
                if self.calls.insert(call, begun).is_some_and(|call| call.open) {
                    self.refuse(fact, "the slot is taken");
                }
            }
            SpanFact::CallWaits { call, .. } | SpanFact::CallRefused { call, .. } => {
                self.call(fact, call);
            }
            SpanFact::CallEnds { call, .. } => {
                if let Some(call) = self.call(fact, call) {
                    call.open = false;
                    if call.out > 0 {
                        self.refuse(fact, "attempts are out");
                    }
                }
            }
            SpanFact::CallLost { call } => {
                if let Some(call) = self.call(fact, call) {
                    (call.open, call.lost) = (false, true);
                }
            }
            SpanFact::Sent { task, call, .. } => {
                let is_detached = u32::from(call) == u32::MAX;
                if !is_detached && let Some(of) = self.call(fact, call) {
                    of.out += 1;
                }
                let sent = Task {
                    call: Some(call),
                    waited_for: !is_detached,
                    ..Task::default()
                };
                self.begin(fact, task, sent);
            }
            SpanFact::MessageLost { task } => {
                if !self.tasks.get(&task).is_some_and(|s| s.waited_for) {
                    self.refuse(fact, "nothing waits for it");
                }
            }
            SpanFact::AnswerReceived { task, .. } | SpanFact::GivenUp { task, .. } => {
                self.unwanted(fact, task);
            }
            SpanFact::Arrives { task, cause, .. } => self.arrives(fact, task, cause),
            SpanFact::Branches { task, by, .. } => {
                self.worker(fact, by);
                let works = Task {
                    works: true,
                    ..Task::default()
                };
                self.begin(fact, task, works);
            }
            SpanFact::Activity {
                task,
                what: Activity::AwaitingLeader | Activity::AwaitingInstance,
            } => {
                let sent = |s: &Task| s.call.is_some() && !s.works && !s.left;
                if !self.tasks.get(&task).is_some_and(sent) {
                    self.refuse(fact, "it is not at a door");
                }
            }
            SpanFact::Activity { task, .. } | SpanFact::Note { task, .. } => {
                self.worker(fact, task);
            }
            SpanFact::Refused { task, .. } => {
                // A branch whose result is not needed ends by itself.
                self.worker(fact, task);
            }
            SpanFact::Served { task, .. } => {
                if let Some(task) = self.worker(fact, task) {
                    task.left = true;
                }
            }
            SpanFact::Stopped { task } => {
                if let Some(task) = self.tasks.get_mut(&task) {
                    task.left = true;
                }
            }
            SpanFact::DeadLetter { message, letter } => {
                if letter <= message {
                    self.refuse(fact, "a letter is a new message");
                }
            }
        }
    }
}
