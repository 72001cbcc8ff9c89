//! Finds the queues that autoscalers follow.

use system::System;
use system::notation::names;

/// Gives each backlog its queue in the model: of those that the service consumes, the one with its name, or the only
/// one. Leaves out the others, and an autoscaler that then has no target.
pub(crate) fn find_queues(system: &mut System) {
    let mut left_out = Vec::new();
    for service in &mut system.services {
        let Some(autoscaler) = service.autoscaler.as_mut().map(|known| &mut known.value) else {
            continue;
        };
        autoscaler.backlogs.retain_mut(|backlog| {
            let queues = system.queues.iter();
            let consumed = queues.filter(|queue| {
                queue
                    .consumers
                    .iter()
                    .any(|(name, _)| *name == service.name)
            });
            let consumed = Vec::from_iter(consumed.map(|queue| &queue.name));
            let wanted = names::service(backlog.queue.rsplit('/').next().unwrap_or_default());
            let named = consumed
                .iter()
                .find(|name| name.replace('_', "-") == wanted.replace('_', "-"));
            let found = named.or(consumed.first().filter(|_| consumed.len() == 1));
            match found {
                Some(name) => backlog.queue.clone_from(name),
                None => left_out.push(backlog.place.clone()),
            }
            found.is_some()
        });
        if autoscaler.cpu.is_none() && autoscaler.backlogs.is_empty() {
            service.autoscaler = None;
        }
    }
    for place in left_out {
        let text = "scales by a queue that no file shows: this target is left out; import traces with its messages";
        system.doubt(place, text);
    }
}
