//! The fast path: an event loop for the common steps of requests.
//!
//! It works on the same state as the other files of the core. Before each step it checks that the step is a usual one;
//! if not, it leaves the step and all that follows from it to them. Results do not depend on the path: the tests
//! simulate random and shipped models with both, and compare trajectories and counters.
//!
//! The loop is compiled twice: with `NETWORK`, and for models whose messages all arrive at once.

mod calls;
mod workers;

use crate::core::handler::task::TaskState;
use crate::core::interface::messages::Messages;
use crate::core::{AgendaItem, Core, Event, Op, TaskId};
use clock::Instant;
use engine::{Bits, Engine, Stamp};
use policy::Outcome;

/// Why the fast path has returned.
pub(crate) enum Exit {
    /// There is no event before the end.
    Finished,
    /// It has taken this event, and not handled it.
    Event(Event, Stamp),
    /// It has handled an event, from which more may follow.
    Handled,
}

/// What follows a step of the fast path.
#[derive(Clone, Copy)]
enum Next {
    /// Nothing, until another event.
    Wait,
    /// This task runs its next operation.
    Run(TaskId),
    /// There may be work on the agenda, or facts.
    Check,
    /// The same after the next operations of this task.
    RunAndCheck(TaskId),
}

/// Takes the next event up to a time, and drops the cancelled timeouts of calls and stations.
#[inline(always)]
pub(super) fn next_event(
    engine: &mut Engine<Event>,
    (timers, messages): (&[Stamp], Option<&Messages>),
    until: Instant,
) -> Option<(Event, Stamp)> {
    engine.next(until, move |event, stamp| match event {
        Event::Timer(slot) => timers[slot as usize] == stamp,
        Event::StationTimer(slot) => messages.is_none_or(|it| !it.is_cancelled(slot, stamp)),
        _ => true,
    })
}

impl Core {
    /// Time has moved on.
    #[inline(always)]
    pub(crate) fn set_time(&mut self, now: Instant) {
        (self.now, self.reporter.now) = (now, now);
        self.steps_left = self.limits.steps_at_one_instant;
    }

    /// Handles events up to `until` and before the observer's next `tick`, as long as they are usual ones.
    #[inline(always)]
    pub(crate) fn run_fast(&mut self, until: Instant, tick: Instant) -> Exit {
        if !self.may_run_fast() {
            let next = next_event(
                &mut self.engine,
                (&self.timers, Some(&self.messages)),
                until,
            );
            return next.map_or(Exit::Finished, |(event, stamp)| Exit::Event(event, stamp));
        }
        let exit = if self.network.is_instant() {
            self.events::<false>(until, tick)
        } else {
            self.events::<true>(until, tick)
        };
        self.depth = 0;
        exit
    }

    #[inline(never)]
    fn events<const NETWORK: bool>(&mut self, until: Instant, tick: Instant) -> Exit {
        loop {
            let Some((event, stamp)) = next_event(
                &mut self.engine,
                (&self.timers, Some(&self.messages)),
                until,
            ) else {
                return Exit::Finished;
            };
            let now = self.engine.now();
            if now >= tick || self.engine.events() >= self.limits.events {
                return Exit::Event(event, stamp);
            }
            if now > self.now {
                self.set_time(now);
            } else if self.steps_left < 2 {
                return Exit::Event(event, stamp);
            }
            self.depth = 0;
            let mut next = match event {
                Event::Finish(task) => self.fast_finish(task, stamp),
                Event::Deliver(root) if NETWORK => self.fast_deliver::<NETWORK>(root),
                Event::Answer(root) if NETWORK => self.fast_receive(root),
                Event::Arrival(w) if self.workloads[w as usize].has_plain_request(stamp) => {
                    self.fast_arrival::<NETWORK>(w)
                }
                Event::Timer(slot) => self.slow_path(|core| core.timer(slot, stamp)),
                Event::Think(w) => self.slow_path(|core| core.issue_request(w)),
                Event::SharedWork(instance) => {
                    self.after_work(|core| core.shared_work_done(instance, stamp))
                }
                Event::Cores(node) => self.after_work(|core| core.cores_due(node, stamp)),
                Event::StationTimer(timer) if self.messages.is_cancelled(timer, stamp) => {
                    Next::Wait
                }
                _ => return Exit::Event(event, stamp),
            };
            self.steps_left -= 1;
            while let Next::Run(task) = next {
                next = self.fast_step::<NETWORK>(task);
            }
            if !matches!(next, Next::Wait) {
                self.count_general();
                let is_done =
                    matches!(next, Next::Check) && self.agenda.is_empty() && !self.needs_world();
                if !is_done && !self.run_agenda::<NETWORK>(next) {
                    return Exit::Handled;
                }
            }
        }
    }

    /// Leaves a step to the general code.
    #[inline(always)]
    fn slow_path(&mut self, step: impl FnOnce(&mut Self)) -> Next {
        std::hint::cold_path();
        step(self);
        Next::Check
    }

    /// Lets the general code end some work on shared cores, and goes on with its task. Mostly nothing else follows.
    #[inline(always)]
    fn after_work(&mut self, end: impl FnOnce(&mut Self) -> Option<TaskId>) -> Next {
        match end(self) {
            None => Next::Check,
            task if self.urgent => self.slow_path(|core| core.continue_after_work(task)),
            Some(task) if self.agenda.is_empty() && !self.reporter.is_due() => Next::Run(task),
            Some(task) => Next::RunAndCheck(task),
        }
    }

    /// Whether the world must handle urgent work, facts or a limit before anything else.
    #[inline(always)]
    fn needs_world(&mut self) -> bool {
        self.urgent || self.reporter.is_due() || self.steps_left < 2 || self.is_full()
    }

    /// Runs the agenda until it is empty. Returns `false` if it stops earlier, as the world is needed.
    #[inline(never)]
    fn run_agenda<const NETWORK: bool>(&mut self, mut next: Next) -> bool {
        loop {
            while let Next::Run(task) | Next::RunAndCheck(task) = next {
                next = self.fast_step::<NETWORK>(task);
            }
            if self.needs_world() {
                return false;
            }
            let Some(item) = self.agenda.pop() else {
                return true;
            };
            (self.steps_left, self.depth) = (self.steps_left - 1, 0);
            next = match item {
                AgendaItem::Deliver(root) if NETWORK => self.fast_deliver::<NETWORK>(root),
                AgendaItem::Deliver(root) => self.slow_path(|core| core.deliver(root)),
                AgendaItem::Answer(root) if NETWORK => self.fast_receive(root),
                AgendaItem::Answer(root) => self.slow_path(|core| core.receive(root)),
                AgendaItem::Resume(id)
                    if self.tasks[id].state == TaskState::Runnable
                        && self.tasks[id].outcome == Outcome::Success =>
                {
                    Next::Run(id)
                }
                AgendaItem::Resume(id) => self.slow_path(|core| core.resume(id)),
            };
        }
    }

    /// As [`Self::arrive`].
    #[inline(always)]
    fn fast_arrival<const NETWORK: bool>(&mut self, w: u32) -> Next {
        let new = self.workloads[w as usize].next_request(w, self.now, &self.reporter.counters);
        let next = self.fast_call::<NETWORK>(new);
        self.workloads[w as usize].schedule_arrival(w, &mut self.engine);
        next
    }

    /// As one round of [`Self::run_program`].
    #[inline(always)]
    fn fast_step<const NETWORK: bool>(&mut self, id: TaskId) -> Next {
        let task = &self.tasks[id];
        match self.program.ops[task.pc as usize] {
            Op::End if task.root != id => {
                if self.steps_left < 2 || !self.rewind(id) {
                    return self.slow_path(|core| core.task_ended(id, Outcome::Success));
                }
                (self.steps_left, self.depth) = (self.steps_left - 1, 0);
                Next::Run(id)
            }
            Op::End => self.fast_end::<NETWORK>(id),
            Op::Call { site, optional } if !optional || self.instances[task.instance].open => {
                self.fast_call::<NETWORK>(self.call_of(id, site))
            }
            Op::Choose { table } => {
                self.tasks[id].pc = self
                    .program
                    .alternative(table, self.program.step_bits(task).unit());
                Next::Run(id)
            }
            Op::Jump { to } => {
                self.tasks[id].pc = to;
                Next::Run(id)
            }
            _ => self.other_step(id),
        }
    }

    /// Apart, so that the common steps are told from each other by a few comparisons.
    #[inline(never)]
    fn other_step(&mut self, id: TaskId) -> Next {
        match self.program.ops[self.tasks[id].pc as usize] {
            Op::Read { table } => {
                self.read(id, table);
                return Next::Run(id);
            }
            Op::Fail { ratio, .. } if self.program.step_bits(&self.tasks[id]).unit() >= ratio => {
                self.tasks[id].pc += 1;
                return Next::Run(id);
            }
            Op::Compute { .. } => self.begin_compute(id),
            _ => self.run_program(id),
        }
        Next::Check
    }
}
