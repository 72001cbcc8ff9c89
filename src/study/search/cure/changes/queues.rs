//! Recipes for message queues.

use super::site::{Site, edit};
use crate::cure::change::{Caveat, Lever};
use itertools::chain;
use model::{QueueId, Set};

/// Lets consumers read a queue before the others that they have.
pub(super) fn read_first(site: &Site<'_>, id: QueueId) -> Option<Lever> {
    let own = &site.model.queues[id];
    let is_shared = |service| own.consumers.iter().any(|target| target.service == service);
    let queues = site.model.queues.iter().filter(|queue| {
        queue
            .consumers
            .iter()
            .any(|target| is_shared(target.service))
    });
    let sets = Vec::from_iter(queues.map(|queue| {
        Set::new(
            format!("queues.{}.weight", queue.name),
            u8::from(queue.name == own.name).to_string(),
        )
    }));
    (sets.len() > 1).then(|| site.switch("let consumers read", "before all others", sets))
}

/// Gives up on messages that keep failing, unless an SLO limits how many may be lost.
pub(super) fn dead_letters(site: &Site<'_>, id: QueueId) -> Option<Lever> {
    let lost = format!("slo.{}.lost", site.owner.path);
    let queue = &site.model.queues[id];
    let after = |count| {
        let limit =
            (queue.max_deliveries != Some(count)).then(|| site.set("max_deliveries", count));
        let counting = (!queue.count_rejected).then(|| site.set("count_rejected", true));
        let words = format!("dead-letter a message after delivery {count}");
        edit(
            "let",
            words,
            chain!(counting, limit, [Set::new(&lost, "100%")]),
        )
    };
    // No delivery of a poison message would get its work done.
    let caveat = if queue.poison > 0.0 {
        Caveat::Assumes("dead letters are handled elsewhere, and allows them in `slo`")
    } else {
        Caveat::Drops("dead letters must be handled elsewhere, and it allows them in `slo`")
    };
    // A limit that does not count rejections may be enough once it does.
    let idle = queue.max_deliveries.filter(|_| !queue.count_rejected);
    let lower = [5, 3, 1]
        .into_iter()
        .filter(|count| queue.max_deliveries.is_none_or(|today| *count < today));
    let lever = site.lever(chain(idle, lower).map(after)).but(caveat);
    let lever = match (idle, queue.max_deliveries) {
        (Some(_), _) => lever.moving(site, "count_rejected", false),
        (None, Some(limit)) => lever.moving(site, "max_deliveries", limit),
        (None, None) => lever.moving(site, "max_deliveries", "null"),
    };
    (site.loaded.sources.value(&lost).is_none()).then_some(lever)
}
