//! `max_deliveries` is meant for poison messages. While a dependency of the consumer is down, good messages fail too, so
//! their deliveries must outlast its restart or failover.
//!
//! ```yaml
//! services:
//!   web: {endpoints: {submit: [publish: jobs]}}
//!   worker: {endpoints: {run: [call: db.query]}}
//!   db: {endpoints: {query: [compute: 2ms]}}
//! queues: {jobs: {consumer: worker.run, max_deliveries: 5}}
//! workloads: {users: {target: web.submit, arrivals: {poisson: {rate: 5/s}}}}
//! ```

use super::short_pre_stop::discovery_delay;
use super::{Conflict, Rule, round_up};
use crate::lint::format::format_ns;
use crate::lint::graph::Graph;
use crate::lint::layers::retry;
use crate::lint::outages::Outages;
use crate::lint::timeouts::pauses;
use crate::syntax::set::Set;
use crate::types::{MessageQueue, Model, Redelivery, ServiceId};

pub(super) const RULE: Rule = Rule {
    problem: "A message uses up its `max_deliveries` before a service that its consumer needs can restart or fail over",
    fix: "give `redelivery` a backoff, or raise `max_deliveries`",
};

/// A model may leave out how long a service takes to return. This is the default `promotion` of a standby.
const MIN_OUTAGE_NS: f64 = 30e9;

/// The advised deliveries last this many times as long as the outage, whose length varies.
const MARGIN: f64 = 2.0;

/// A higher limit is not meant to be reached.
const MAX_DELIVERIES: u32 = 10_000;

pub(super) fn check(graph: &Graph<'_>, outages: &Outages<'_>) -> Vec<Conflict> {
    let model = graph.model;
    let conflicts = model.queues.iter().enumerate().filter_map(|(id, queue)| {
        // A single delivery is a decision against retries.
        let deliveries = queue.max_deliveries.filter(|count| (2..=MAX_DELIVERIES).contains(count))?;
        let is_retried = queue.dead_letter.is_some_and(|next| model.queues[next].consumers == queue.consumers);
        if !queue.count_rejected || is_retried || model.slo.lost_messages.contains(&(id, 1.0)) {
            return None;
        }
        let consumers = queue.consumers.iter().map(|target| graph.endpoint(*target));
        let needs = consumers.flat_map(|consumer| outages.needed_by(consumer).map(move |needed| (consumer, needed)));
        let too_fast = needs.filter_map(|(consumer, needed)| {
            let each = outages.failure_ns(consumer, needed)? + backoff_ns(graph, consumer);
            let (lasts, outage) = (lasts_ns(queue, deliveries, each), outage_ns(model, needed));
            (lasts < outage).then_some((needed, lasts, outage))
        });
        let (needed, lasts, outage) = too_fast.max_by(|a, b| a.2.total_cmp(&b.2))?;
        let message = format!(
            "while `{}` is down, a message uses up its {deliveries} deliveries {}, and {}; a restart or a failover can \
             take {}",
            model.services[needed].name,
            if lasts > 0.0 { format!("in about {}", format_ns(lasts)) } else { "at once".to_owned() },
            if queue.dead_letter.is_some() { "becomes a dead letter" } else { "is lost" },
            format_ns(outage)
        );
        let (path, wanted) = (|key| format!("queues.{}.{key}", queue.name), MARGIN * outage);
        let fix = if queue.redeliver_at_timeout {
            let count = (wanted / queue.ack_timeout.as_nanos() as f64).ceil() + 1.0;
            Set::new(path("max_deliveries"), count.to_string())
        } else {
            let initial = round_up(wanted / (libm::exp2(f64::from(deliveries - 1)) - 1.0));
            Set::new(path("redelivery"), format!("{{initial: {initial}, factor: 2, max: {}}}", round_up(wanted)))
        };
        Some(Conflict::new(&RULE, path("max_deliveries"), message, vec![vec![fix]]))
    });
    conflicts.collect()
}

/// The time from the first delivery until the last has failed, if each fails after `each_ns`.
fn lasts_ns(queue: &MessageQueue, deliveries: u32, each_ns: f64) -> f64 {
    if queue.redeliver_at_timeout {
        return f64::from(deliveries - 1) * queue.ack_timeout.as_nanos() as f64 + each_ns;
    }
    let Redelivery {
        initial,
        factor,
        max,
    } = queue.redelivery;
    let next = |pause: &f64| Some((pause * factor).min(max.as_nanos() as f64));
    let pauses = std::iter::successors(Some(initial.as_nanos() as f64), next);
    pauses.take(deliveries as usize - 1).sum::<f64>() + f64::from(deliveries) * each_ns
}

/// The longest time for which a handler backs off between its own retries of a call.
fn backoff_ns(graph: &Graph<'_>, endpoint: usize) -> f64 {
    let sites = &graph.sites[graph.endpoints[endpoint].sites.clone()];
    let each = sites.iter().flat_map(|site| {
        let instances = graph.instances_called(site);
        let retries = graph.layers(site).iter().filter_map(|layer| retry(layer));
        retries.map(move |retry| pauses(retry, retry.attempts_at(instances)))
    });
    each.fold(0.0, f64::max)
}

/// The time until callers can use a service again after a crash.
fn outage_ns(model: &Model, id: ServiceId) -> f64 {
    let service = &model.services[id];
    let back = service
        .standby
        .as_ref()
        .map_or(&service.lifecycle.startup, |standby| &standby.promotion);
    (back.typical_ns() + discovery_delay(model, id).as_nanos() as f64).max(MIN_OUTAGE_NS)
}
