//! Gives the queues on Kafka their preset, their brokers, and the settings of their producers and consumers.

use sorted::Order;
use system::kafka::{HEARTBEAT, INITIAL_DELAY, KafkaPart, KafkaSettings, PROTOCOL, SESSION};
use system::notation::{guess, names, units};
use system::{Origin, Queue, QueueKeys, Service, Site, Sourced, Step, System};

const SOFTWARE: &str = "Kafka 4.3";
const LINGER: &str = "producer.linger";
/// Its default of `linger.ms`.
const DEFAULT_LINGER_NS: f64 = 5e6;

/// The one Kafka of a system.
pub(super) struct Cluster {
    broker: String,
    /// The services that use it, and no other broker; all if no file shows who does, and there is no other.
    clients: Vec<String>,
}

/// Makes one service of all brokers, and lets the clients name it. Settings without a service get placeholders.
pub(super) fn find_cluster(system: &mut System) -> Option<Cluster> {
    let named = |service: &Service| {
        system
            .kafka
            .iter()
            .any(|settings| settings.brokers.contains(&service.name))
    };
    let brokers =
        system.names_of(|service| (service.is_kafka || named(service)) && !service.is_traced());
    if brokers.is_empty() && system.kafka.is_empty() {
        return None;
    }
    let broker = merge(&brokers, system);
    let origin = Origin::Default(SOFTWARE.into());
    let service = system.service(&broker);
    (service.is_broker, service.is_third_party, service.entry) = (true, false, false);
    service
        .stateful
        .get_or_insert(Sourced::new(true, origin.clone()));
    let others = system.names_of(|service| service.is_broker && service.name != broker);
    let uses_it = |service: &Service| service.names(&broker) && !service.is_broker;
    let is_unused = system.queues.is_empty() && system.names_of(uses_it).is_empty();
    for at in 0..system.kafka.len() {
        let KafkaSettings {
            part,
            service,
            group,
            ..
        } = system.kafka[at].clone();
        let service = match part {
            KafkaPart::Consumer if is_unused => service.or(group).or(Some("consumer".into())),
            KafkaPart::Consumer => service.or(group.filter(|group| system.find(group).is_some())),
            KafkaPart::Producer => service,
            KafkaPart::Broker | KafkaPart::Topic => None,
        };
        if let Some(service) = &service {
            system.add_call(service, &broker, origin.clone());
        }
        system.kafka[at].service = service;
    }
    let users = system.names_of(uses_it);
    let has_producer = users
        .iter()
        .any(|user| role(user, system) != Some(KafkaPart::Consumer));
    if system.queues.is_empty()
        && !has_producer
        && (!users.is_empty() || system.services.len() == 1)
    {
        system.add_call("producer", &broker, origin);
        system.note(
            &broker,
            "no file shows who sends to it: producer is a placeholder",
        );
    }
    let clients = system.names_of(|service| {
        others.is_empty() && users.is_empty()
            || uses_it(service) && !others.iter().any(|other| service.names(other))
    });
    Some(Cluster { broker, clients })
}

/// Whether a service is a producer or a consumer, if it has the settings of only one of them.
pub(super) fn role(service: &str, system: &System) -> Option<KafkaPart> {
    let own = system
        .kafka
        .iter()
        .filter(|settings| settings.is_stated && settings.service.as_deref() == Some(service));
    let mut parts = own.map(|settings| settings.part);
    parts
        .next()
        .filter(|first| parts.all(|part| part == *first))
}

/// Returns the name of the service that has the instances of all of these.
fn merge(brokers: &[String], system: &mut System) -> String {
    let [first, _, ..] = brokers else {
        return brokers.first().map_or("kafka", String::as_str).to_owned();
    };
    let stem = first.trim_end_matches(|c: char| c.is_ascii_digit() || c == '-' || c == '_');
    let stem = &names::unreserved(stem);
    let name = if stem.is_empty() || system.find(stem).is_some() {
        first
    } else {
        stem
    }
    .to_owned();
    let count = brokers
        .iter()
        .map(|broker| system.service(broker).instance_count())
        .sum();
    let mut merged = system.service(first).clone();
    merged.name.clone_from(&name);
    merged.instances = Some(Sourced::new(count, Origin::Declared(brokers.join(", "))));
    merged.callees.clear();
    system
        .services
        .retain(|service| !brokers.contains(&service.name));
    system.settings.retain(|calls| !brokers.contains(&calls.to));
    *system.service(&name) = merged;
    let callees = system
        .services
        .iter_mut()
        .flat_map(|service| &mut service.callees);
    for callee in callees.filter(|callee| brokers.contains(&callee.value)) {
        callee.value.clone_from(&name);
    }
    system.note_list(
        brokers,
        format!("are assumed to be one Kafka cluster: they are the instances of {name}"),
    );
    name
}

impl Cluster {
    /// Needs the steps of all services.
    pub(super) fn configure_queues(&self, system: &mut System) {
        for at in 0..system.queues.len() {
            let queue = system.queues[at].clone();
            let is_on_kafka = match &queue.broker {
                Some(broker) => *broker == self.broker,
                None => self
                    .clients
                    .iter()
                    .any(|client| consumes(client, &queue) || publishes(client, &queue, system)),
            };
            if is_on_kafka {
                let mut keys = stated_keys(&queue, system);
                self.add_brokers(&queue, &mut keys, system);
                add_group(&queue, &mut keys, system);
                match_traced_publish(&queue, &mut keys, system);
                // What traces have shown gives way only to a setting in a file.
                keys.retain(|key, value| {
                    value.origin.is_declared() || !queue.keys.contains_key(key)
                });
                system.queues[at].keys.extend(keys);
                let text = "is taken to be a Kafka topic with messages of 200 bytes and without keys: set its `message_size`, \
                            and `keys` in the workloads";
                system.note(queue.name, text);
            }
        }
        note_unused(system);
    }

    fn add_brokers(&self, queue: &Queue, keys: &mut QueueKeys, system: &mut System) {
        let origin = match queue.broker {
            Some(_) => Origin::Default(SOFTWARE.into()),
            None => Origin::assumed("its clients know no other broker"),
        };
        keys.insert("preset", Sourced::new("kafka".into(), origin.clone()));
        keys.insert("broker", Sourced::new(self.broker.clone(), origin));
        if system.service(&self.broker).autoscaler.take().is_some() {
            system.doubt(
                &self.broker,
                "its autoscaler is left out: partitions do not move to new brokers",
            );
        }
        if let Some(least) = count(keys, "replicas.min_in_sync").filter(|least| *least > 1) {
            let brokers = system
                .service(&self.broker)
                .instances
                .as_ref()
                .map_or(u32::MAX, |count| count.value);
            let usual = (least + 1).min(brokers).to_string();
            keys.entry("replicas.count").or_insert(Sourced::assumed(
                usual,
                "by `min.insync.replicas`; see `kafka-topics.sh --describe`",
            ));
        }
        let service = system.service(&self.broker);
        if let Some(replicas) = count(keys, "replicas.count") {
            service.instances.get_or_insert(Sourced::new(
                replicas,
                Origin::Default("a broker for each replica".into()),
            ));
        }
        let mut most = service.instance_count();
        for path in ["replicas.count", "replicas.min_in_sync"] {
            let own = count(keys, path).unwrap_or(1);
            if own > most {
                keys.insert(
                    path,
                    Sourced::assumed(most.to_string(), "there are no more"),
                );
                system.doubt(
                    &queue.name,
                    format!("the files ask for {own} replicas in `{path}`, but have only {most}"),
                );
            }
            most = most.min(own);
        }
    }
}

fn count(keys: &QueueKeys, path: &str) -> Option<u32> {
    keys.get(path)?.value.parse().ok()
}

fn consumes(service: &str, queue: &Queue) -> bool {
    queue
        .consumers
        .iter()
        .any(|(consumer, _)| consumer == service)
}

fn publishes(service: &str, queue: &Queue, system: &System) -> bool {
    let mut endpoints = system
        .find(service)
        .into_iter()
        .flat_map(|service| &service.endpoints);
    endpoints.any(|endpoint| Step::publishes(&endpoint.steps, &queue.name))
}

fn applies(settings: &KafkaSettings, queue: &Queue, system: &System) -> bool {
    match (&settings.service, settings.part) {
        (None, _) => true,
        (Some(service), KafkaPart::Consumer) => consumes(service, queue),
        (Some(service), _) => publishes(service, queue, system),
    }
}

/// What the brokers, the producers and the consumers of a queue say.
fn stated_keys(queue: &Queue, system: &mut System) -> QueueKeys {
    let mut all = Vec::from_iter(
        system
            .kafka
            .iter()
            .filter(|settings| applies(settings, queue, system))
            .cloned(),
    );
    all.order_by_key(|settings| (settings.part, settings.is_stated));
    // A queue has the settings of one producer and one consumer.
    for part in [KafkaPart::Producer, KafkaPart::Consumer] {
        let mut own = Vec::from_iter(all.extract_if(.., |settings| settings.part == part));
        let Some(chosen) = own.pop() else { continue };
        let plain = |settings: &KafkaSettings| {
            Vec::from_iter(
                settings
                    .values
                    .iter()
                    .map(|(path, known)| (*path, known.value.clone())),
            )
        };
        if own.iter().any(|other| plain(other) != plain(&chosen)) {
            let whose = chosen.service.as_deref().unwrap_or("the last file");
            system.doubt(&queue.name, format!("its clients differ in their Kafka settings, and the model has those of {whose}: give each a queue of its own"));
        }
        all.push(chosen);
    }
    let mut values = all.iter().flat_map(|settings| &settings.values);
    let broker_assigns = values.any(|(path, known)| *path == PROTOCOL && known.value == "consumer");
    let mut keys = QueueKeys::new();
    for KafkaSettings {
        part,
        values,
        sites,
        ..
    } in all
    {
        keys.extend(
            values
                .into_iter()
                .filter(|(path, _)| part.decides(path, broker_assigns)),
        );
        if let Some(known) = &mut system.sites {
            known.all.extend(sites.into_iter().map(|site| Site {
                service: queue.name.clone(),
                ..site
            }));
        }
    }
    if keys.contains_key(INITIAL_DELAY) && !broker_assigns {
        keys.entry(HEARTBEAT)
            .or_insert(Sourced::new("3s".into(), Origin::Default(SOFTWARE.into())));
    }
    keys
}

/// A simulated producer waits for its batch, and the traced time of a publish may have that wait already.
fn match_traced_publish(queue: &Queue, keys: &mut QueueKeys, system: &mut System) {
    let Some(traced_ns) = queue.publish_ns else {
        return;
    };
    let stated_ns = keys.get(LINGER).and_then(|it| units::nanos(&it.value, 1.0));
    let linger_ns = stated_ns.unwrap_or(DEFAULT_LINGER_NS);
    if traced_ns > linger_ns {
        for endpoint in system.services.iter_mut().flat_map(|it| &mut it.endpoints) {
            shorten_publishes(&mut endpoint.steps, &queue.name, linger_ns);
        }
    } else if traced_ns > 0.0 && stated_ns.is_none() {
        let why = "a traced publish takes less than the default";
        keys.insert(LINGER, Sourced::assumed("0s".into(), why));
    } else {
        let evidence = "handlers go on before a batch is sent";
        keys.insert("producer.wait", Sourced::recorded("false".into(), evidence));
    }
}

/// Takes so many nanoseconds from the step in front of each publish to a queue, which has its traced time.
fn shorten_publishes(steps: &mut [Step], queue: &str, ns: f64) {
    let mut is_before_publish = false;
    for step in steps.iter_mut().rev() {
        if let (true, Step::Wait(time) | Step::Compute(time)) = (is_before_publish, &mut *step)
            && !time.value.is_zero()
        {
            time.value = time.value.scaled(1.0 - ns / time.value.mean());
        }
        is_before_publish = matches!(step, Step::Publish(name) if name == queue);
        for inner in step.step_lists_mut() {
            shorten_publishes(inner, queue, ns);
        }
    }
}

/// Guesses the partitions, and leaves out what Kafka would refuse.
fn add_group(queue: &Queue, keys: &mut QueueKeys, system: &mut System) {
    let time = |path| units::nanos(&keys.get(path)?.value, 1.0);
    if time(HEARTBEAT) >= time(SESSION).or(Some(45e9)) {
        keys.remove(HEARTBEAT);
        system.doubt(&queue.name, "Kafka refuses a heartbeat interval that is not below the session timeout: it is left out");
    }
    let consumers = queue
        .consumers
        .iter()
        .filter_map(|(service, _)| system.find(service));
    let most = |service: &Service| {
        service
            .autoscaler
            .as_ref()
            .map_or(service.instance_count(), |scaler| scaler.value.max)
    };
    let readers = consumers
        .map(most)
        .max()
        .unwrap_or(1)
        .saturating_mul(count(keys, "concurrency").unwrap_or(1))
        .clamp(1, 1_000);
    let guessed = guess::between(
        readers,
        1,
        (4 * readers).min(1_000),
        "kafka-topics.sh --describe",
    );
    keys.entry("partitions")
        .or_insert(Sourced::assumed(guessed, "one for each consumer"));
}

/// Adds a doubt for the settings of a client that no queue has taken.
fn note_unused(system: &mut System) {
    let topics = Vec::from_iter(system.queues.iter().filter(|queue| queue.is_topic()));
    let is_unused = |settings: &&KafkaSettings| {
        settings
            .values
            .iter()
            .any(|(_, known)| known.origin.is_declared())
            && !topics.iter().any(|queue| applies(settings, queue, system))
    };
    for KafkaSettings { part, service, .. } in
        Vec::from_iter(system.kafka.iter().filter(is_unused).cloned())
    {
        let text = format!(
            "the settings of its {} are left out, as no file shows for which topic they are: import traces",
            part.name()
        );
        system.doubt(service.unwrap_or("Kafka".into()), text);
    }
}
