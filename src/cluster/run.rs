//! The event loop: takes the next event, handles it, and everything that follows from it at the same instant.

use crate::core::{AgendaItem, Compact, Event, Exit, Rare, SLOT_BITS};
use crate::limits::{EndReason, Ended, Limits, Rations};
use crate::observer::{Observer, Tick};
use crate::world::World;
use clock::Instant;
use engine::Stamp;

impl World {
    /// Runs until `until`, or until the observer or a limit stops it. A finished run can be continued by
    /// another call; a stopped one cannot.
    pub fn run(&mut self, observer: &mut dyn Observer, until: Instant, limits: &Limits) -> Ended {
        std::mem::swap(&mut self.counters, &mut self.core.reporter.counters);
        let reason = self.run_with(observer, until, limits);
        let ended = self.end(observer, until, reason);
        self.core.take_readings(ended.at);
        self.counters = self.core.reporter.take_counters();
        ended
    }

    /// Continues a finished run. This is quick enough for many short steps, as it makes no checks and no readings.
    pub fn run_on(
        &mut self,
        observer: &mut dyn Observer,
        until: Instant,
        limits: &Limits,
    ) -> EndReason {
        std::mem::swap(&mut self.counters, &mut self.core.reporter.counters);
        let reason = self.run_with(observer, until, limits);
        self.counters = self.core.reporter.take_counters();
        reason
    }

    fn run_with(
        &mut self,
        observer: &mut dyn Observer,
        until: Instant,
        limits: &Limits,
    ) -> EndReason {
        if observer.wants_causes() {
            self.core.track_causes();
        }
        self.core.reporter.request_ends = observer.wants_request_ends();
        // The number of a timer must fit into an event, and half of the range may be used up between two
        // checks.
        let max = (1 << (SLOT_BITS - 1)) / self.core.stride;
        self.rations = Rations::of(*limits);
        self.core.limits = Limits {
            in_flight: limits.in_flight.min(max),
            steps_at_one_instant: self.rations.first_steps(),
            events: self.rations.events_after(self.core.engine.events()),
        };
        let alarm = self.core.in_flight_alarm.as_ref();
        let alarm_at = alarm.map_or(usize::MAX, |alarm| alarm.from);
        self.core.in_flight_check_at = alarm_at.min(self.core.limits.in_flight);
        let reason = self.events(observer, until);
        self.core.reporter.flush(observer);
        reason
    }

    fn end(&mut self, observer: &mut dyn Observer, until: Instant, reason: EndReason) -> Ended {
        // Simulated time advances to the end, even without an event there.
        let at = if reason == EndReason::Finished {
            until
        } else {
            self.core.engine.now()
        };
        if reason == EndReason::Finished {
            let mut tick = self.call_observer(observer, at);
            while let Tick::At(next) = tick
                && next <= at
            {
                tick = self.call_observer(observer, at);
            }
        }
        Ended {
            events: self.core.engine.events(),
            fingerprint: self.core.engine.fingerprint(),
            at,
            reason,
            violations: self
                .core
                .violations
                .iter()
                .cloned()
                .chain(self.audit())
                .collect(),
        }
    }

    fn events(&mut self, observer: &mut dyn Observer, until: Instant) -> EndReason {
        let mut tick = match self.call_observer(observer, self.core.engine.now()) {
            Tick::At(at) => at,
            Tick::Stop => return EndReason::Stopped,
        };
        self.core.set_time(self.core.engine.now());
        let compact_exit = if self.core.may_run_compact() {
            let mut compact = Compact::of(&self.core);
            let ended = self.run_compact(&mut compact, observer, until, &mut tick);
            compact.expand(&mut self.core);
            let left_over = matches!(ended, Ok(Exit::Event(..)));
            self.core.paths.counts.compact = self.core.engine.events() - u64::from(left_over);
            match ended {
                Ok(exit) => Some(exit),
                Err(reason) => return reason,
            }
        } else {
            None
        };
        self.core.start_sampling();
        self.observer_due = tick;
        tick = tick.min(self.core.next_sample());
        let mut exit = compact_exit.unwrap_or_else(|| self.core.run_fast(until, tick));
        loop {
            match exit {
                Exit::Finished => return EndReason::Finished,
                Exit::Handled => {}
                Exit::Event(event, stamp) => {
                    self.core.paths.counts.general += 1;
                    if let Err(reason) = self.advance_time(observer, &mut tick) {
                        return reason;
                    }
                    self.dispatch(event, stamp);
                    self.core.steps_left = self.core.steps_left.saturating_sub(1);
                }
            }
            self.core.reporter.flush_if_due(observer);
            while self.core.steps_left > 0
                && let Some(item) = self.next_agenda_item(observer)
            {
                self.run_agenda_item(item);
                self.core.reporter.flush_if_due(observer);
                self.core.steps_left -= 1;
                if self.core.steps_left.is_multiple_of(1024) && self.core.is_full() {
                    return self.in_flight_limit_reached();
                }
            }
            if self.core.steps_left == 0 {
                if let Err(reason) = self.renew_steps(observer) {
                    return reason;
                }
                // The agenda may have more.
                exit = Exit::Handled;
                continue;
            }
            // Checked before an event is taken, also after the last one, which may have been interrupted.
            if self.core.is_full() {
                return self.in_flight_limit_reached();
            }
            if self.core.engine.events() >= self.core.limits.events
                && let Err(reason) = self.renew_events(observer)
            {
                return reason;
            }
            exit = self.core.run_fast(until, tick);
        }
    }

    /// Lets the loops take further events, unless the run has to end.
    #[cold]
    fn renew_events(&mut self, observer: &mut dyn Observer) -> Result<(), EndReason> {
        if self.core.pushes.lacks_config {
            return Err(self.config_limit_reached());
        }
        let events = self.core.engine.events();
        if events >= self.rations.limits.events {
            return Err(self.event_limit_reached());
        }
        self.core.limits.events = self.rations.events_after(events);
        go_on(observer)
    }

    /// The same for further steps at this instant.
    #[cold]
    fn renew_steps(&mut self, observer: &mut dyn Observer) -> Result<(), EndReason> {
        self.core.steps_left = self.rations.more_steps(self.core.now);
        if self.core.steps_left == 0 {
            return Err(self.step_limit_reached());
        }
        go_on(observer)
    }

    /// Runs the compact form from one `tick` of the observer to the next, as far as it can.
    fn run_compact(
        &mut self,
        compact: &mut Compact,
        observer: &mut dyn Observer,
        until: Instant,
        tick: &mut Instant,
    ) -> Result<Exit, EndReason> {
        while *tick <= until && *tick != Instant::NEVER {
            let before = Instant::from_nanos(tick.as_nanos().saturating_sub(1));
            match self.run_compact_until(compact, observer, before)? {
                Exit::Finished => {
                    self.core.engine.advance(*tick);
                    *tick = self.tick(observer, *tick)?;
                    if self.core.reporter.details {
                        return Ok(Exit::Handled);
                    }
                }
                exit => return Ok(exit),
            }
        }
        self.run_compact_until(compact, observer, until)
    }

    fn run_compact_until(
        &mut self,
        compact: &mut Compact,
        observer: &mut dyn Observer,
        until: Instant,
    ) -> Result<Exit, EndReason> {
        loop {
            let exit = compact.run(&mut self.core, until);
            let rationed = self.core.limits.events..self.rations.limits.events;
            if !matches!(exit, Exit::Handled) || !rationed.contains(&self.core.engine.events()) {
                return Ok(exit);
            }
            self.renew_events(observer)?;
        }
    }

    /// Takes samples or calls the observer, whichever is due; returns when one of them is due again.
    #[inline(never)]
    fn sample_or_tick(
        &mut self,
        observer: &mut dyn Observer,
        now: Instant,
    ) -> Result<Instant, EndReason> {
        if now >= self.core.next_sample() {
            self.take_samples();
        }
        if now >= self.observer_due {
            self.observer_due = self.tick(observer, now)?;
        }
        Ok(self.observer_due.min(self.core.next_sample()))
    }

    /// Calls the observer; returns when it wants that again.
    fn tick(&mut self, observer: &mut dyn Observer, now: Instant) -> Result<Instant, EndReason> {
        match self.call_observer(observer, now) {
            Tick::At(_) if self.core.engine.exhausted() => Err(self.event_limit_reached()),
            Tick::At(next) => Ok(next),
            Tick::Stop => Err(EndReason::Stopped),
        }
    }

    #[inline(never)]
    fn call_observer(&mut self, observer: &mut dyn Observer, now: Instant) -> Tick {
        self.core.reporter.flush(observer);
        if observer.wants_readings(now) {
            self.core.take_readings(now);
        }
        let next = observer.tick(now, &mut self.core.reporter.counters);
        self.core.reporter.details = observer.wants_details();
        next
    }

    /// Moves to the time of the event that was taken, and calls the observer if its `tick` has come.
    #[inline(always)]
    fn advance_time(
        &mut self,
        observer: &mut dyn Observer,
        tick: &mut Instant,
    ) -> Result<(), EndReason> {
        let now = self.core.engine.now();
        if now > self.core.now {
            self.core.set_time(now);
            while now >= *tick {
                *tick = self.sample_or_tick(observer, now)?;
            }
        }
        Ok(())
    }

    #[inline(always)]
    fn dispatch(&mut self, event: Event, stamp: Stamp) {
        match event {
            Event::Finish(task) => self.core.finish_step(task, stamp),
            Event::Arrival(workload) => self.core.arrive(workload, stamp),
            Event::Deliver(task) => self.core.deliver(task),
            Event::Answer(task) => self.core.receive(task),
            Event::Timer(slot) => self.core.timer(slot, stamp),
            Event::Think(workload) => self.core.issue_request(workload),
            Event::SharedWork(instance) => {
                let task = self.core.shared_work_done(instance, stamp);
                self.core.continue_after_work(task);
            }
            Event::ProcessStarted(instance) => self.core.process_started(instance, stamp),
            Event::Fault(fault) => self.core.fault(fault),
            Event::Message(message) => self.message(message, stamp),
            Event::StationTimer(timer) => self.timer(timer, stamp),
            Event::Batch(instance) => self.core.batch_due(instance, stamp),
            Event::Cores(node) => {
                let task = self.core.cores_due(node, stamp);
                self.core.continue_after_work(task);
            }
            Event::Rare(bits) => match Rare::unpack(bits) {
                Rare::Eviction(node) => self.core.evict(node, stamp),
                Rare::Pause(id) => self.core.pause(id),
                Rare::EndOfPause(id) => self.core.end_pause(id),
                Rare::Retransmission(segment) => self.resend(segment, stamp),
            },
            Event::StepTimeout(task) => self.core.step_timeout(task, stamp),
        }
    }

    #[inline]
    fn next_agenda_item(&mut self, observer: &mut dyn Observer) -> Option<AgendaItem> {
        if self.core.urgent {
            self.do_urgent(observer);
        }
        self.core.agenda.pop()
    }

    #[inline(never)]
    fn do_urgent(&mut self, observer: &mut dyn Observer) {
        while self.core.urgent {
            self.core.urgent = false;
            self.dispatch_notices();
            self.core.reporter.flush_if_due(observer);
            // Before anything else of the core, so that nothing reaches a caller that is gone.
            self.core.abandon_calls();
            self.core.wake();
            // What follows from a missed event is done before the next one.
            if self.core.agenda.is_empty()
                && let Some((event, stamp)) = self.core.urgent_work.deferred_events.pop()
            {
                match event {
                    // The short path would treat it as if it had just arrived.
                    Event::Deliver(task) => self.core.deliver_general(task),
                    _ => self.dispatch(event, stamp),
                }
            }
            self.core.reporter.flush_if_due(observer);
            self.core.urgent |= !self.core.urgent_work.deferred_events.is_empty();
            if !self.core.agenda.is_empty() {
                break;
            }
        }
    }

    #[inline]
    fn run_agenda_item(&mut self, item: AgendaItem) {
        match item {
            AgendaItem::Deliver(task) => self.core.deliver(task),
            AgendaItem::Answer(task) => self.core.receive(task),
            AgendaItem::Resume(task) => self.core.resume(task),
        }
    }

    #[cold]
    fn event_limit_reached(&self) -> EndReason {
        EndReason::Limit(format!(
            "stopped after {} events, the limit",
            self.core.engine.events()
        ))
    }

    #[cold]
    fn config_limit_reached(&self) -> EndReason {
        EndReason::Limit(format!(
            "stopped at {}: too many config changes to different keys of one policy or endpoint are under way or were rolled \
             back; combine some of them, or remove their `strategy` and `rollback`",
            self.core.now
        ))
    }

    #[cold]
    fn in_flight_limit_reached(&self) -> EndReason {
        EndReason::Limit(format!(
            "stopped at {}: {} requests or calls in flight, the limit for one replication; requests arrive faster than \
             they are served: limit the queues (`queue: {{capacity: …}}`), give retries a `budget`, or lower the load",
            self.core.engine.now(),
            self.core.limits.in_flight
        ))
    }

    #[cold]
    fn step_limit_reached(&self) -> EndReason {
        EndReason::Limit(format!(
            "stopped at {}: {} steps without simulated time advancing; look for a loop that takes no time, such as \
             users without think time calling empty handlers, or a consumer that publishes to its own queue",
            self.core.now, self.rations.limits.steps_at_one_instant
        ))
    }
}

fn go_on(observer: &mut dyn Observer) -> Result<(), EndReason> {
    if observer.should_stop() {
        return Err(EndReason::Stopped);
    }
    Ok(())
}
