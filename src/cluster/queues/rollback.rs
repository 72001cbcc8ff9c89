//! The instructions of a rollback for a queue: to stop the deliveries to some consumer groups for a while, and to replay them.
//! A broker that is down carries a replay out when it is back.

use super::Queues;
use crate::core::{Core, QueueControl};

impl Queues {
    /// An instruction for a queue, from a deployment or configuration push, or from its rollback.
    pub(crate) fn control(
        &mut self,
        core: &mut Core,
        queue: u32,
        change: u32,
        control: QueueControl,
    ) {
        let now = core.now;
        let hosted = &mut self.queues[queue as usize];
        match control {
            QueueControl::Mark => {
                // Also for brokers that are down, which would miss it.
                let brokers = hosted.brokers.iter();
                let open = brokers.filter_map(|host| host.machine.oldest_open());
                let mark = open.min().map_or(now, |oldest| oldest.min(now));
                hosted.replay_from.insert(change, mark);
            }
            // New messages are still accepted, and delivered ones can still be acknowledged.
            QueueControl::Stop(groups) => {
                for host in &mut hosted.brokers {
                    host.machine.set_stopped(groups, true);
                    host.checker.set_stopped(groups, true);
                }
            }
            // Logs keep processed messages only for queues that a rollback of the model replays.
            QueueControl::Replay(groups) => {
                let from = hosted.replay_from.get(&change).copied().unwrap_or(now);
                for broker in 0..hosted.brokers.len() as u32 {
                    let host = &mut self.queues[queue as usize].brokers[broker as usize];
                    host.replays.push((from, groups));
                    if host.is_up {
                        self.replay(core, queue, broker);
                    }
                }
            }
        }
        self.do_work(core);
    }

    /// A broker that is up carries out the replays that it was asked for, and resumes their deliveries.
    pub(super) fn replay(&mut self, core: &mut Core, queue: u32, broker: u32) {
        let (now, hosted) = (core.now, &mut self.queues[queue as usize]);
        let has_log = !hosted.settings.deletes_acknowledged;
        for (from, groups) in std::mem::take(&mut hosted.brokers[broker as usize].replays) {
            // The groups are rewound while they are stopped, so that nothing is delivered before its ledger is ready.
            self.is_rolling_back = true;
            let rewound = if has_log { groups } else { 0 };
            self.with_broker(core, queue, broker, |machine, out| {
                machine.replay(now, from, rewound, out)
            });
            self.is_rolling_back = false;
            let host = &mut self.queues[queue as usize].brokers[broker as usize];
            host.machine.set_stopped(groups, false);
            host.checker.set_stopped(groups, false);
            self.with_broker(core, queue, broker, |machine, out| {
                machine.replay(now, from, 0, out)
            });
            self.wake_clients(queue);
        }
    }
}
