//! desru: events are closures.

use crate::storm::{Storm, Totals};
use crate::workloads::{Following, OneQueue, ThreeTiers, Workload};
use crate::{Measured, measured};
use desru::{Event, EventScheduler};
use std::cell::RefCell;
use std::rc::Rc;

pub fn mm1(requests: u64) -> Measured {
    run(OneQueue::new(requests))
}

pub fn three_tier(requests: u64) -> Measured {
    run(ThreeTiers::new(requests))
}

pub fn storm(requests: u64) -> Measured<Totals> {
    run(Storm::new(requests))
}

fn schedule<W: Workload>(
    scheduler: &mut EventScheduler,
    workload: &Rc<RefCell<W>>,
    delay: f64,
    event: W::Event,
) {
    let workload = workload.clone();
    let happen = move |scheduler: &mut EventScheduler| {
        let now = scheduler.current_time;
        let following = Following::of(&mut *workload.borrow_mut(), now, event);
        for (delay, event) in following.each() {
            schedule(scheduler, &workload, delay, event);
        }
        None
    };
    let time = scheduler.current_time + delay;
    scheduler.schedule(Event::new(time, Some(Box::new(happen)), None));
}

fn run<W: Workload>(mut workload: W) -> Measured<W::Result> {
    let (delay, first) = workload.begin();
    let workload = Rc::new(RefCell::new(workload));
    let mut scheduler = EventScheduler::new();
    schedule(&mut scheduler, &workload, delay, first);
    measured(|| {
        // Without the second function, which drops all of it, the scheduler keeps a log of every event.
        scheduler.run(Box::new(|_| false), Some(Box::new(|_, _| false)));
        workload.borrow().result()
    })
}
