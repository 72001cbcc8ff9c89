//! Reads at the owner of a store by another service. They take a round trip and no worker, and need one instance that responds.

use crate::core::handler::task::{Task, TaskState};
use crate::core::network::tcp::{CONNECTION_GIVES_UP, MAX_RTO, MIN_RTO};
use crate::core::{Address, Core, Event, Reach, SlotId, TaskId};
use clock::Duration;
use policy::Outcome;

impl Task {
    /// Whether it sleeps at a read because the owner has not responded.
    pub(in crate::core) fn awaits_owner(&self) -> bool {
        self.outcome == Outcome::Timeout
    }
}

impl Core {
    /// A task tries a read that it has begun at its time `due`. Returns whether it goes on at once.
    pub(in crate::core) fn read_remotely(&mut self, id: TaskId, table: u32) -> bool {
        let (task, owner) = (&self.tasks[id], self.program.table_owners[table as usize]);
        let (reader, waited) = (task.instance, self.now.since(task.due));
        let (time, outcome) = match self.find_server(reader, owner) {
            (Reach::Responds, server) => {
                let (here, there) = (Address::Instance(reader), Address::Instance(server));
                let key = self.program.step_key(task.key, task.pc);
                let request = self.keyed_latency(here, there, key);
                let round_trip = request.saturating_add(self.keyed_latency(there, here, !key));
                self.read(id, table);
                if round_trip.is_zero() {
                    self.tasks[id].outcome = Outcome::Success;
                    return true;
                }
                self.tasks[id].pc -= 1;
                (round_trip, Outcome::Success)
            }
            // TCP sends the request again.
            (Reach::Unresponsive, _) if waited < CONNECTION_GIVES_UP => {
                (waited.clamp(MIN_RTO, MAX_RTO), Outcome::Timeout)
            }
            _ => {
                self.record_owner_cause(id, owner);
                self.task_ended(id, self.passed_on(id, Outcome::Unavailable));
                return false;
            }
        };
        let task = &mut self.tasks[id];
        (task.stamp, task.outcome) = (
            self.engine.schedule(self.now + time, Event::Finish(id)),
            outcome,
        );
        self.reporter.set_state(id, task, TaskState::Sleeping);
        false
    }

    /// The best that a reader meets at the instances of an owner, and where. Readers are spread over them.
    fn find_server(&self, reader: SlotId, owner: u32) -> (Reach, SlotId) {
        let initial = self.call_graph.balancing[owner as usize].initial_instances;
        let (all, from) = (self.instances_of(owner), Address::Instance(reader));
        let usual =
            self.first_instances[owner as usize] + self.instances[reader].local % initial.max(1);
        // A service that scales to zero does not keep its store in its instances.
        if self.services[owner as usize].scales_to_zero
            || self.reach(from, usual, Duration::MAX) == Reach::Responds
        {
            return (Reach::Responds, usual);
        }
        let running = all.filter(|server| !self.instances[*server].is_standby);
        let met = running.map(|server| (self.reach(from, server, Duration::MAX), server));
        met.min().unwrap_or((Reach::Refuses, usual))
    }
}
