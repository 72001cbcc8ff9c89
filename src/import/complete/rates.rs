//! Gives workloads the rates that metrics have recorded.

use sorted::{Order, SortedSet};
use system::{Rate, Recorded, Sourced, System};

/// Sets the rates of workloads to those recorded for their services, in proportion to the traces.
pub(crate) fn apply(system: &mut System) {
    let mut recorded = std::mem::take(&mut system.recorded);
    // The rate of a service is more exact than its share of a total.
    recorded.order_by_key(|one| one.service.is_some());
    let mut seen = SortedSet::new();
    for Recorded { service, rate } in recorded {
        let about = service.clone().unwrap_or_else(|| "rates".into());
        if !seen.insert(service.clone()) {
            let text = format!(
                "has a recorded rate already, so this one is left out ({})",
                rate.origin.comment()
            );
            system.note(about, text);
            continue;
        }
        let of = |name: &str| service.as_deref().is_none_or(|service| service == name);
        let own = system.workloads.iter().filter(|w| of(&w.service));
        let all: f64 = own.map(|w| w.rate.value.mean()).sum();
        if all == 0.0 {
            let text =
                "has a recorded rate, and no workload: its callers decide how often it is called";
            system.note(about, text);
            continue;
        }
        for workload in &mut system.workloads {
            if of(&workload.service) {
                let share = workload.rate.value.mean() / all;
                workload.rate = Sourced::new(rate.value.scaled(share), rate.origin.clone());
                workload.users = None;
            }
        }
        if let Rate::Profile(_, length) = rate.value
            && system
                .length
                .as_ref()
                .is_none_or(|(longest, _)| length > *longest)
        {
            system.length = Some((length, rate.origin));
        }
    }
}
