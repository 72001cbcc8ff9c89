//! Requests that a mesh or a gateway divides among services, where no trace shows how many each gets.

use system::{Origin, Step, System};

/// Turns the calls of each split into a choice, and gives workloads their share of the assumed rate.
pub(crate) fn apply(system: &mut System) {
    for split in std::mem::take(&mut system.splits) {
        let Some(from) = &split.from else {
            let sum: f64 = split.shares.iter().map(|(_, own)| f64::from(*own)).sum();
            for workload in &mut system.workloads {
                let rate = &mut workload.rate;
                if let (Some(weight), Origin::Assumed(_)) =
                    (split.weight(&workload.service), &rate.origin)
                {
                    rate.value = rate.value.scaled(f64::from(weight) / sum);
                }
            }
            continue;
        };
        for endpoint in &mut system.service(from).endpoints {
            let mut ways = Vec::new();
            endpoint.steps.retain(|step| {
                let weight = match step {
                    Step::Call { service, .. } => split.weight(service),
                    _ => None,
                };
                ways.extend(weight.map(|weight| (weight, vec![step.clone()])));
                weight.is_none()
            });
            endpoint
                .steps
                .extend((!ways.is_empty()).then_some(Step::Choose(ways)));
        }
    }
}
