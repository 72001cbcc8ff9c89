//! Turns message brokers into queues. Configuration shows who knows a broker, but not who sends and who receives.

use super::kafka::role;
use system::kafka::KafkaPart;
use system::notation::Words;
use system::roles::{Role, is_front};
use system::{Queue, Service, Step, System, telling_words};

/// Words in the names of services that take messages.
const CONSUMERS: Words = Words("worker consumer processor listener subscriber handler queue");

/// Whether the name of a service says that it takes messages.
pub(super) fn is_worker(service: &Service) -> bool {
    telling_words(&service.name)
        .iter()
        .any(|word| CONSUMERS.end(word))
}

/// A service that publishes to a queue.
pub(crate) struct Producer {
    pub(super) service: String,
    pub(super) queue: String,
}

/// Replaces the calls to each broker by a queue with its consumers. What traces show of a service stays as it is.
pub(crate) fn add_queues(system: &mut System) -> Vec<Producer> {
    let mut all = Vec::new();
    for broker in system.names_of(|service| service.is_broker && !service.is_traced()) {
        let is_asked = |service: &Service| {
            service.entry
                || is_front(&service.name)
                || system.is_named(&service.name)
                || role(&service.name, system).is_some()
        };
        let is_named = |service: &Service| {
            let by_name = is_worker(service);
            role(&service.name, system).map_or(by_name, |part| part == KafkaPart::Consumer)
        };
        let users = system
            .services
            .iter()
            .filter(|one| one.names(&broker) && !one.is_traced() && !one.is_broker);
        let (mut producers, mut consumers): (Vec<&Service>, Vec<&Service>) =
            users.partition(|one| is_asked(one) && !is_named(one));
        if consumers.is_empty() && producers.len() > 1 {
            // One of its clients must receive. That is most likely one that nothing calls, and that calls no sender.
            let may_receive = |at: &usize| {
                let one = producers[*at];
                role(&one.name, system).is_none()
                    && !is_front(&one.name)
                    && !producers.iter().any(|other| one.names(&other.name))
            };
            let likely = (0..producers.len())
                .filter(may_receive)
                .max_by_key(|at| !system.is_named(&producers[*at].name));
            consumers.extend(likely.map(|at| producers.remove(at)));
        }
        let first = consumers
            .iter()
            .position(|one| !is_named(one))
            .filter(|_| producers.is_empty());
        let [mut producers, mut consumers] = [producers, consumers]
            .map(|all| all.iter().map(|one| one.name.clone()).collect::<Vec<_>>());
        if let Some(first) = first {
            producers.push(consumers.remove(first));
        }
        for service in &mut system.services {
            service.callees.retain(|callee| callee.value != broker);
        }
        if producers.is_empty() {
            system.note(broker, "is a message broker, but no file shows who sends to it: import traces with its messages");
            continue;
        }
        let text = format!(
            "is a message broker, and becomes one queue. No file says who sends and who receives: {} assumed to send; \
             import traces to know",
            producers.join(", ") + if producers.len() == 1 { " is" } else { " are" }
        );
        system.note(&broker, text);
        let how =
            "No file shows it, so the model has a guess. Import traces with its messages, too.";
        system.ask(&format!("Who sends to {broker}, and who receives?"), how);
        let queue = format!("{broker}-messages");
        all.extend(producers.into_iter().map(|service| Producer {
            service,
            queue: queue.clone(),
        }));
        let has_consumer_settings = system
            .kafka
            .iter()
            .any(|settings| settings.part == KafkaPart::Consumer && settings.is_stated);
        if consumers.is_empty()
            && !has_consumer_settings
            && system.service(&broker).role == Role::Broker
        {
            system.note(
                &queue,
                format!("no file shows its consumers: its messages end in {broker}"),
            );
            consumers.push(broker.clone());
        }
        let consumer = |service: String| {
            let first = system.service(&service).endpoints.first();
            let endpoint = first.map_or("request".to_owned(), |endpoint| endpoint.name.clone());
            (service, endpoint)
        };
        let consumers = consumers.into_iter().map(consumer).collect();
        system.queues.push(Queue {
            name: queue,
            consumers,
            broker: Some(broker),
            ..Queue::default()
        });
    }
    all
}

/// Lets each request of the producers publish a message, once they have their steps.
pub(crate) fn publish(producers: Vec<Producer>, system: &mut System) {
    for Producer { service, queue } in producers {
        for endpoint in &mut system.service(&service).endpoints {
            endpoint.steps.push(Step::Publish(queue.clone()));
        }
    }
}
