//! The part of an operation's own time that is work on a CPU.

use super::{Evidence, Handler};
use crate::regression::divide;
use crate::series::{Period, seconds};
use crate::timeline::{Timeline, merged};
use system::{CpuShare, IDLE, System};

/// The nanoseconds of CPU time that a request may need outside of its duration, if that is shorter. More is idle work.
const OUTSIDE: f64 = 5e6;

impl Evidence<'_> {
    /// Divides the CPU time of a service among its operations. The busy windows give its amount, since idle work weighs
    /// least in them. `crowding` is the chance of a wait for a core.
    pub(super) fn add_work(
        &self,
        service: &str,
        own: &[usize],
        crowding: f64,
        handlers: &mut [Handler],
        system: &mut System,
    ) {
        let (all, Timeline { calm, busy, .. }) = (&self.operations.all, self.timeline);
        // The time of a callee without metrics is all work, of which its CPU usage is a share.
        let Some(usage) = self
            .cpu
            .get(service)
            .filter(|_| all[own[0]].seen_by.is_none())
        else {
            return;
        };
        let total = |windows: &[Period], each: &[f64]| {
            own.iter()
                .zip(each)
                .map(|(at, each)| each * all[*at].tally.count(windows))
                .sum::<f64>()
        };
        let ones = vec![1.0; own.len()];
        let windows = [busy, calm].map(|windows| merged(windows));
        let Some(windows) = windows.iter().find(|windows| total(windows, &ones) > 0.0) else {
            return;
        };
        let times = Vec::from_iter(own.iter().map(|at| handlers[*at].own.mean));
        let possible = total(
            windows,
            &Vec::from_iter(times.iter().map(|time| time + time.max(OUTSIDE))),
        );
        let used = 1e9 * usage.cores(windows) * seconds(windows) / self.sampling;
        let unstretched = Vec::from_iter(times.iter().map(|time| time * (1.0 - crowding)));
        let idle =
            1e9 * IDLE * f64::from(system.service(service).instance_count()) * seconds(windows)
                / self.sampling;
        let work = (used - idle)
            .max(used.min(total(windows, &unstretched)))
            .min(possible);
        if work < 0.8 * used {
            system.note(service, "uses more CPU than its requests explain: the rest is treated as background work, and left out");
        }
        let used = work;
        let share = used / total(windows, &unstretched);
        let mut shares = unstretched.clone();
        if share >= 1.0 {
            // What is outside of the durations grows with the messages that are decoded and reported.
            let messages =
                |at: &usize| 1.0 + self.calls.of[*at].iter().map(|call| call.each).sum::<f64>();
            let messages = Vec::from_iter(own.iter().map(messages));
            let each = (used - total(windows, &unstretched)) / total(windows, &messages);
            shares
                .iter_mut()
                .zip(messages)
                .for_each(|(time, count)| *time += each * count);
        } else if let Some(used) = usage.in_each(calm) {
            // The more of their time is work, the less can routes differ in that.
            let kinds = Vec::from_iter(own.iter().map(|at| &*all[*at].counts));
            let found = divide(&used, &kinds, &unstretched, 1.0 - share).each;
            let factor = share * total(windows, &unstretched) / total(windows, &found).max(1e-12);
            shares.iter_mut().zip(found).for_each(|(time, found)| {
                *time = (found * factor).clamp(0.1 * share * *time, *time)
            });
        }
        let factor = used / total(windows, &shares);
        for (at, share) in own.iter().zip(&shares) {
            let work = share * factor;
            let handler = &mut handlers[*at];
            (handler.work, handler.stretched) = (Some(work), work / (1.0 - crowding));
            // As in a queue with processor sharing and constant work.
            let of_sharing = 0.75 * crowding * handler.stretched * handler.stretched;
            handler.own.variance = (handler.own.variance - of_sharing).max(0.0);
        }
        let service = system.service(service);
        service.cpu_used = None;
        let origin = service
            .runtime
            .one_core
            .as_ref()
            .map(|known| known.origin.clone());
        service.cpu = origin
            .filter(|_| service.runtime.is_event_loop())
            .map_or(CpuShare::All, CpuShare::InTurn);
    }
}
