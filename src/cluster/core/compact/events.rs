//! The event loop of the compact form: arrivals, and ends of compute steps.

use super::{Request, Route, Workers};
use crate::core::balancing::Peers;
use crate::core::caller::state::SINGLE_INSTANCE;
use crate::core::fast::next_event;
use crate::core::handler::program::draws::step_key;
use crate::core::id::SiteId;
use crate::core::workload::Workload;
use crate::core::{Compact, Core, Event, Exit, Op, Origin, Program, SlotId, TaskId};
use crate::counters::{CallCounters, Latencies, ServiceCounters};
use clock::{Duration, Instant};
use engine::{Bits, Engine, Keyed, Sampler, Stamp};
use policy::Outcome;
use std::hint::select_unpredictable;

/// What the loop works on. As a local variable with slices, it tells the compiler that no list moves or grows.
///
/// It is compiled twice: for `ANY` such model, and for [one queue](Compact::one_queue).
struct Loop<'a, const ANY: bool> {
    engine: &'a mut Engine<Event>,
    now: Instant,
    requests: &'a mut [Request],
    free: TaskId,
    workers: &'a mut [Workers],
    routes: &'a [Route],
    program: &'a Program,
    ops: &'a [Op],
    demands: &'a [Sampler],
    workloads: &'a mut [Workload],
    peers: &'a mut [Peers],
    timers: &'a mut [Stamp],
    stride: usize,
    calls: &'a mut [CallCounters],
    services: &'a mut [ServiceCounters],
    latencies: &'a mut [Latencies],
    /// The end of the warm-up.
    from: Instant,
}

impl Compact {
    /// Handles events up to a time. Unless it returns [`Exit::Finished`], the core has to take over.
    pub(crate) fn run(&mut self, core: &mut Core, until: Instant) -> Exit {
        loop {
            // An event needs at most one new slot.
            if self.free == TaskId::NONE {
                if self.requests.len() + 1 >= core.in_flight_check_at {
                    return Exit::Handled;
                }
                self.add_slot(core);
            }
            let exit = if self.one_queue {
                self.run_while_there_is_room::<false>(core, until)
            } else {
                self.run_while_there_is_room::<true>(core, until)
            };
            match exit {
                Exit::Handled if core.engine.events() < core.limits.events => {}
                exit => return exit,
            }
        }
    }

    fn add_slot(&mut self, core: &mut Core) {
        self.free = TaskId::from(self.requests.len() as u32);
        self.requests.push(Request {
            key: 0,
            started: Instant::ZERO,
            since: Instant::ZERO,
            demand_or_due: 0,
            stamp: Stamp::NONE,
            pc: 0,
            instance: SlotId::NONE,
            parent: TaskId::NONE,
            site: SiteId::NONE,
            next: TaskId::NONE,
            admitted: false,
        });
        core.timers
            .resize(self.requests.len() * core.stride, Stamp::NONE);
    }

    #[inline(never)]
    fn run_while_there_is_room<const ANY: bool>(
        &mut self,
        core: &mut Core,
        until: Instant,
    ) -> Exit {
        let (limits, mut steps_left) = (core.limits, core.steps_left);
        let counters = &mut core.reporter.counters;
        let mut run = Loop::<ANY> {
            engine: &mut core.engine,
            now: core.now,
            requests: &mut self.requests,
            free: self.free,
            workers: &mut self.workers,
            routes: &self.routes,
            program: &core.program,
            ops: &core.program.ops,
            demands: &self.demands,
            workloads: &mut core.workloads,
            peers: &mut core.peers,
            timers: &mut core.timers,
            stride: core.stride,
            calls: &mut counters.calls,
            services: &mut counters.services,
            latencies: &mut counters.latencies,
            from: counters.from,
        };
        if !ANY {
            // Checked here, so that the loop checks no bounds.
            assert!(run.workloads.len() == 1 && run.latencies.len() == 1 && run.calls.len() == 1);
            assert!(run.routes.len() == 1 && run.workers.len() == 1 && run.services.len() == 1);
        }
        let exit = loop {
            if run.free == TaskId::NONE || run.engine.events() >= limits.events {
                break Exit::Handled;
            }
            let Some((event, stamp)) = next_event(run.engine, (run.timers, None), until) else {
                break Exit::Finished;
            };
            if run.engine.now() > run.now {
                (run.now, steps_left) = (run.engine.now(), limits.steps_at_one_instant);
            } else if steps_left < 2 {
                std::hint::cold_path();
                break Exit::Event(event, stamp);
            }
            match event {
                Event::Arrival(workload) => run.arrive(workload),
                Event::Finish(id) => run.finish(id),
                _ => break Exit::Event(event, stamp),
            }
            steps_left -= 1;
        };
        let Loop { now, free, .. } = run;
        self.free = free;
        core.set_time(now);
        core.steps_left = steps_left;
        exit
    }
}

impl Request {
    /// Draws the demand of its step, before it waits for a worker: the processor then does other work during the draw.
    #[inline(always)]
    fn draw(&mut self, demands: &[Sampler]) {
        let bits = Keyed::new(step_key(self.key, self.pc));
        self.demand_or_due = demands[self.pc as usize].draw(bits).as_nanos();
    }
}

impl<const ANY: bool> Loop<'_, ANY> {
    /// An index into one of the lists that have a single entry in a model of one queue.
    #[inline(always)]
    fn at(index: usize) -> usize {
        if ANY { index } else { 0 }
    }

    #[inline(always)]
    fn arrive(&mut self, w: u32) {
        let workload = &mut self.workloads[Self::at(w as usize)];
        // Drawn first, so that the processor has the time when the next event is chosen.
        let (next, key) = (workload.draw_arrival(self.now), workload.next_key());
        self.call(w.into(), 0, key, TaskId::NONE);
        self.workloads[Self::at(w as usize)].schedule(w, next, self.engine);
    }

    /// The caller's instance number `local` begins a call, whose request arrives at once.
    #[inline(always)]
    fn call(&mut self, site: SiteId, local: u32, key: u64, parent: TaskId) {
        let (id, route) = (self.free, &self.routes[Self::at(site.index())]);
        let calls = &mut self.calls[Self::at(route.edge as usize)];
        calls.begins(self.now);
        calls.attempts[usize::from(self.now >= self.from)] += 1;
        if ANY && let Some(class) = route.timeout {
            let slot = id.index() * self.stride;
            self.timers[slot] = self.engine.arm(class, Event::Timer(slot as u32));
        }
        let mut on = route.first_instance;
        if ANY && route.peers != SINGLE_INSTANCE {
            on = on
                + self.peers[(route.peers + local).index()].pick(self.now, key, Origin::NONE, &[]);
        }
        let request = &mut self.requests[id.index()];
        self.free = request.next;
        (request.key, request.started, request.pc) = (key, self.now, route.entry);
        (request.instance, request.parent, request.site) = (on, parent, site);
        self.acquire(id, on, true);
    }

    /// A request gets a worker, or waits for one.
    #[inline(always)]
    fn acquire(&mut self, id: TaskId, on: SlotId, is_new: bool) {
        let (request, workers) = (
            &mut self.requests[id.index()],
            &mut self.workers[Self::at(on.index())],
        );
        let service = &mut self.services[Self::at(workers.service as usize)];
        service.arrived += u64::from(is_new);
        request.since = self.now;
        request.draw(self.demands);
        if workers.idle > 0 {
            workers.idle -= 1;
            service.busy.rise(self.now.as_nanos());
            if is_new {
                service.served(self.now, self.now, self.from);
            }
            self.compute(id);
        } else {
            service.queue.rise(self.now.as_nanos());
            (request.next, request.admitted) = (TaskId::NONE, !is_new);
            // Branchless: whether the queue is empty is unpredictable.
            let is_empty = workers.first == TaskId::NONE;
            let behind_last = &mut self.requests[workers.last.index()].next;
            *select_unpredictable(is_empty, &mut workers.first, behind_last) = id;
            workers.last = id;
        }
    }

    /// A worker is free: the first request of the queue gets it.
    #[inline(always)]
    fn release(&mut self, on: SlotId) {
        let workers = &mut self.workers[Self::at(on.index())];
        let (id, service) = (workers.first, workers.service as usize);
        let Some(request) = self.requests.get_mut(id.index()) else {
            workers.idle += 1;
            return self.services[Self::at(service)]
                .busy
                .fall(self.now.as_nanos());
        };
        workers.first = request.next;
        let (arrived, admitted) = (
            std::mem::replace(&mut request.since, self.now),
            request.admitted,
        );
        self.compute(id);
        self.services[Self::at(service)]
            .queue
            .fall(self.now.as_nanos());
        if !ANY || !admitted {
            self.services[Self::at(service)].served(self.now, arrived, self.from);
        }
    }

    #[inline(always)]
    fn compute(&mut self, id: TaskId) {
        let request = &mut self.requests[id.index()];
        let time = Duration::from_nanos(request.demand_or_due);
        (request.demand_or_due, request.admitted) = ((self.now + time).as_nanos(), true);
        request.stamp = self.engine.schedule_in(time, Event::Finish(id));
    }

    /// A compute step is over: runs the handler, and those that wait for its answer, until one has to wait.
    #[inline(always)]
    fn finish(&mut self, mut id: TaskId) {
        if !ANY {
            self.end(id);
            return;
        }
        let Request {
            instance, mut pc, ..
        } = self.requests[id.index()];
        if !self.workers[Self::at(instance.index())].blocking {
            self.release(instance);
        }
        pc += 1;
        loop {
            let op = &self.ops[pc as usize];
            if let Op::End = op {
                id = self.end(id);
                match self.requests.get(id.index()) {
                    Some(parent) => pc = parent.pc + 1,
                    None => return,
                }
                continue;
            }
            let request = &mut self.requests[id.index()];
            request.pc = pc;
            let (key, on) = (step_key(request.key, pc), request.instance);
            let workers = &self.workers[Self::at(on.index())];
            match *op {
                Op::Call { site, .. } => {
                    let site = SiteId::from(site) + self.workloads.len() as u32;
                    return self.call(site, workers.local, key, id);
                }
                Op::Choose { table } => {
                    pc = self.program.alternative(table, Keyed::new(key).unit())
                }
                Op::Jump { to } => pc = to,
                _ if workers.blocking => {
                    request.draw(self.demands);
                    return self.compute(id);
                }
                _ => return self.acquire(id, on, false),
            }
        }
    }

    /// A request is answered, and its call ends. Returns the request that has made the call, if any.
    #[inline(always)]
    fn end(&mut self, id: TaskId) -> TaskId {
        let on = self.requests[id.index()].instance;
        let workers = &self.workers[Self::at(on.index())];
        self.services[Self::at(workers.service as usize)].completed += 1;
        if !ANY || workers.blocking {
            self.release(on);
        }
        let request = &mut self.requests[id.index()];
        request.next = std::mem::replace(&mut self.free, id);
        let Request {
            started,
            parent,
            site,
            ..
        } = *request;
        let (route, phase) = (
            &self.routes[Self::at(site.index())],
            usize::from(started >= self.from),
        );
        if ANY && route.timeout.is_some() {
            self.timers[id.index() * self.stride] = Stamp::NONE;
        }
        self.calls[Self::at(route.edge as usize)].ends(self.now, phase, Outcome::Success);
        if !ANY || parent == TaskId::NONE {
            self.latencies[Self::at(site.index())].record(self.now, phase, started);
        }
        parent
    }
}
