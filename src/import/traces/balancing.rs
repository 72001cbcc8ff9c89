//! Finds callers that take the instances of a service in turn. At random, a call goes to the same one as the call before
//! it once in so many times as there are instances; in turn, nearly never.

use super::Traces;
use super::processes::Instance;
use recordings::spans::{Name, Place};
use sorted::{Order, SortedMap};
use system::{Origin, System};

/// So many repeats would be expected at random, at least.
const ENOUGH: usize = 20;

/// A service and its process; `None` for users, who count as one.
type Caller = Option<(Name, Place)>;

impl Traces {
    /// Adds the balancer of services for which no file states one.
    pub(super) fn add_balancers(&self, system: &mut System) {
        let requests = &self.requests;
        // By callee and calling process: when each call began, and where it went.
        let mut calls: SortedMap<(Name, Caller), Vec<(u64, Instance)>> = SortedMap::new();
        for request in &requests.all {
            let from = Some((requests.service_of(request.endpoint), request.place));
            let callees = requests.calls(request).iter();
            let callees = callees
                .filter_map(|call| Some((from, call.start, &requests.all[call.callee? as usize])));
            for (from, start, callee) in
                callees.chain(request.root.then_some((None, request.start, request)))
            {
                let to = requests.service_of(callee.endpoint);
                calls
                    .entry((to, from))
                    .or_default()
                    .push((start, self.processes[&to].instance_of(callee)));
            }
        }
        let mut counts: SortedMap<Name, [usize; 2]> = SortedMap::new();
        for ((to, _), calls) in calls.iter_mut() {
            calls.order();
            let [all, repeats] = counts.entry(*to).or_default();
            *all += calls.len() - 1;
            *repeats += calls
                .windows(2)
                .filter(|pair| pair[0].1 == pair[1].1)
                .count();
        }
        for (to, [all, repeats]) in counts {
            let instances = self.processes[&to].addresses().0 as usize;
            let name = &self.naming.services[&to];
            let is_open = system
                .find(name)
                .is_some_and(|service| service.get("balancer").is_none());
            if is_open
                && instances > 1
                && all / instances >= ENOUGH
                && 3 * repeats < all / instances
            {
                system.set(name, "balancer", "round_robin", Origin::Measured(all));
            }
        }
    }
}
