//! Gives the traced steps their times, without the waiting that the simulation adds by itself.

use super::Traces;
use super::parts::{self, Part, Spent};
use super::pools::Exhausted;
use super::quota::Quota;
use super::variant::Interval;
use super::work::{AllWork, Work};
use recordings::spans::Name;
use sorted::SortedMap;
use system::notation::Distribution;
use system::{Origin, Sourced, Step, System};

/// With fewer undisturbed times, all are used.
const FEW: usize = 8;

impl Traces {
    pub(super) fn add_times(
        &self,
        work: &AllWork,
        quotas: &SortedMap<Name, Quota>,
        pools: &Exhausted,
        system: &mut System,
    ) {
        let steps = parts::steps(&self.parts, &self.requests, |part| {
            self.times(part, work, quotas, pools)
        });
        for endpoint in system
            .services
            .iter_mut()
            .flat_map(|service| &mut service.endpoints)
        {
            fill(&mut endpoint.steps, &steps);
        }
        for (name, work) in work.services.iter() {
            let service = &self.naming.services[name];
            let (around, origin) = match quotas.get(name) {
                Some(quota) => (quota.around, Origin::Throttled(quota.calls)),
                None => (work.around, Origin::Outside),
            };
            let receiving = work
                .receiving
                .iter()
                .filter(|(callee, time)| **time > 0 && !quotas.contains_key(callee));
            let receiving = SortedMap::from_iter(
                receiving.map(|(callee, time)| (&self.naming.services[callee], *time as f64)),
            );
            let step = Step::Compute(Sourced::new(Distribution::Constant(around as f64), origin));
            for endpoint in system.service(service).endpoints.iter_mut() {
                let unseen = (work.unseen > 0).then_some(Step::Unseen(work.unseen as f64));
                let first = unseen.into_iter().chain((around > 0).then(|| step.clone()));
                endpoint.steps.splice(..0, first);
                Step::replace(&mut endpoint.steps, &|step| {
                    let time = match &step {
                        Step::Call { service, .. } => receiving.get(service),
                        _ => None,
                    };
                    let work = time.map(|time| Step::work(*time, Origin::Outside));
                    [step].into_iter().chain(work).collect()
                });
            }
            // Users wait for that, too.
            let is_here = |target: &str| {
                target
                    .split_once('.')
                    .is_some_and(|(own, _)| own == service)
            };
            for measured in system
                .measured
                .iter_mut()
                .filter(|measured| is_here(&measured.target))
            {
                measured
                    .latency_ms
                    .iter_mut()
                    .for_each(|time| *time += (around + work.turn + work.unseen) as f64 / 1e6);
            }
        }
    }

    /// The work in the intervals of a part, each with its request.
    fn times(
        &self,
        part: &Part,
        all: &AllWork,
        quotas: &SortedMap<Name, Quota>,
        pools: &Exhausted,
    ) -> Vec<(u32, u64)> {
        let none = Work::default();
        let work = all.services.get(&part.service).unwrap_or(&none);
        let request = |interval: &Interval| &self.requests.all[interval.request as usize];
        let longest = quotas
            .get(&part.service)
            .map_or(u64::MAX, Quota::longest_work);
        let is_undisturbed = |interval: &&Interval| match part.spent {
            Spent::Own | Spent::Held => interval.end - interval.start < longest,
            Spent::Unrecorded => self.is_prompt(interval, all),
            Spent::Publish(queue) => !work.publishing.contains(&queue),
            Spent::Connect(store) => {
                let exhausted = pools.get(&(part.service, store, request(interval).place));
                self.is_prompt(interval, all)
                    && exhausted
                        .is_none_or(|time| time.between(interval.start, interval.end) == 0.0)
            }
        };
        let time = |interval: &Interval| {
            let caller = all
                .services
                .get(&self.requests.service_of(request(interval).endpoint));
            let turn = caller.map_or(0, |caller| caller.turn);
            let time = match part.spent {
                Spent::Own => work.alone(request(interval).place, interval) + turn,
                Spent::Held => work.alone(request(interval).place, interval),
                Spent::Unrecorded => {
                    let time = work.alone(self.place_of(part, interval), interval);
                    time.saturating_sub(turn).max(time / 2)
                }
                Spent::Connect(_) | Spent::Publish(_) => interval.end - interval.start,
            };
            (interval.request, time)
        };
        let times: Vec<(u32, u64)> = part
            .intervals
            .iter()
            .filter(is_undisturbed)
            .map(time)
            .collect();
        let is_enough =
            times.len() >= FEW.min(part.intervals.len().div_ceil(2)) || part.spent.is_wait();
        if is_enough {
            times
        } else {
            part.intervals.iter().map(time).collect()
        }
    }
}

/// Replaces the traced steps by those with their times; some have none, as theirs are in another.
fn fill(steps: &mut Vec<Step>, timed: &[Option<Step>]) {
    steps.retain_mut(|step| {
        step.step_lists_mut()
            .into_iter()
            .for_each(|inner| fill(inner, timed));
        let Step::Traced(part) = step else {
            return true;
        };
        timed[*part].clone().map(|timed| *step = timed).is_some()
    });
}
