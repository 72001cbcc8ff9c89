//! How many writes a primary has acknowledged, and how many of them have reached each of its asynchronous standbys.

use crate::core::{Address, Core, SlotId};
use clock::{Duration, Instant};
use std::collections::VecDeque;

/// The writes of a service with a standby. A position is a number of writes, like PostgreSQL's LSN or Redis' offset.
#[derive(Debug, Default)]
pub(crate) struct WriteLog {
    /// The number in its service of the instance that is the primary, or was last.
    primary: u32,
    /// The position of the primary.
    end: u64,
    /// The time until the primary sends a write.
    lag: Duration,
    /// By instance.
    standbys: Vec<Standby>,
}

#[derive(Clone, Debug, Default)]
struct Standby {
    /// Whether it gets no further writes.
    has_stopped: bool,
    /// Without what is in transit.
    position: u64,
    in_transit: VecDeque<Shipment>,
}

/// The writes up to a position, on their way to a standby.
#[derive(Clone, Copy, Debug)]
struct Shipment {
    position: u64,
    leaves: Instant,
    arrives: Instant,
}

impl Standby {
    /// Shipments arrive in their order.
    fn position(&self, now: Instant) -> u64 {
        let arrived = self.in_transit.iter().take_while(|it| it.arrives <= now);
        arrived.last().map_or(self.position, |it| it.position)
    }

    fn ship(&mut self, now: Instant, shipment: Shipment) {
        self.in_transit.push_back(shipment);
        while let Some(first) = self.in_transit.pop_front_if(|it| it.arrives <= now) {
            self.position = first.position;
        }
    }
}

impl WriteLog {
    pub(crate) fn new(instances: u32, lag: Duration) -> Self {
        Self {
            lag,
            standbys: vec![Standby::default(); instances as usize],
            ..Self::default()
        }
    }

    /// The number of acknowledged writes that an instance lacks.
    pub(crate) fn missing(&self, now: Instant, instance: u32) -> u64 {
        self.end - self.position(now, instance)
    }

    /// An instance becomes the primary, and all others discard the writes that it lacks.
    pub(crate) fn hand_over(&mut self, now: Instant, successor: u32) {
        let end = self.position(now, successor);
        let standbys = (0..self.standbys.len() as u32).map(|instance| Standby {
            has_stopped: true,
            position: self.position(now, instance).min(end),
            in_transit: VecDeque::new(),
        });
        self.standbys = standbys.collect();
        (self.primary, self.end) = (successor, end);
    }

    fn position(&self, now: Instant, instance: u32) -> u64 {
        if instance == self.primary {
            return self.end;
        }
        self.standbys[instance as usize].position(now)
    }
}

impl Core {
    /// Whether a standby receives writes from now on. One that does gets all that it lacks in one message.
    pub(crate) fn set_following(&mut self, id: SlotId, follows: bool) {
        let (now, instance) = (self.now, &self.instances[id]);
        let log = &mut self.services[instance.service as usize].write_log;
        let standby = &mut log.standbys[instance.local as usize];
        let had_stopped = std::mem::replace(&mut standby.has_stopped, !follows);
        if !follows {
            standby.in_transit.retain(|it| it.leaves <= now);
        } else if had_stopped {
            self.ship_writes(id, now);
        }
    }

    /// The primary sends a standby the writes up to its own position.
    fn ship_writes(&mut self, to: SlotId, leaves: Instant) {
        let (service, local) = (
            self.instances[to].service as usize,
            self.instances[to].local,
        );
        let log = &self.services[service].write_log;
        let (from, position) = (self.first_instances[service] + log.primary, log.end);
        let key = self.instances[to].place_key() ^ self.startup_key;
        let arrives =
            leaves + self.keyed_latency(Address::Instance(from), Address::Instance(to), key);
        let shipment = Shipment {
            position,
            leaves,
            arrives,
        };
        self.services[service].write_log.standbys[local as usize].ship(self.now, shipment);
    }

    /// An instance of a service with a standby tells its caller that a write has succeeded.
    pub(super) fn acknowledge_write(&mut self, id: SlotId) {
        let (service, local) = (self.instances[id].service, self.instances[id].local);
        let log = &mut self.services[service as usize].write_log;
        if local == log.primary {
            log.end += 1;
            let leaves = self.now + log.lag;
            for (number, standby) in self.instances_of(service).enumerate() {
                if standby != id
                    && !self.services[service as usize].write_log.standbys[number].has_stopped
                {
                    self.ship_writes(standby, leaves);
                }
            }
        } else {
            self.reporter.old_primary_wrote(service as usize);
        }
        (self.reporter).group(service as usize, crate::facts::GroupFact::Acknowledged);
    }
}
