//! Kafka's settings: its own properties files, `spring.kafka.*`, and the variables of a broker's container.

mod syntax;

pub(super) use syntax::{flat, is_typical, part_by_name};

use super::document::Node;
use super::files::{Caller, Files, Format, Program, application, authority};
use crate::document::Notes;
use crate::document::Sites;
use syntax::{leaves, relaxed, value};
use system::kafka::KafkaPart::{self, Broker, Consumer, Producer, Topic};
use system::kafka::{KAFKA_KEYS, KafkaSettings, KafkaValue};
use system::notation::units::letters;
use system::notation::{Words, names};
use system::{Addition, Origin, Site, Sourced, System};

/// Such a file is read by [`add`], together with all others.
pub(super) static FORMAT: Format = Format::caller("Kafka", |_, _, _, _| {});

const SPRING: &str = "Spring Kafka 4.1";
/// Parts of the keys that have no effect on a model, without punctuation.
const HARMLESS: Words = Words(
    "serializer clientid autooffsetreset ssl sasl security jaas schemaregistry springjson defaulttopic listeners listenername \
     nodeid brokerid logdir controllerquorum zookeeperconnect transactionstatelog offsetstopicnumpartitions logcleaner \
     logsegment observationenabled",
);
/// The keys for which Spring Boot has a property of its own. All others go below `properties`.
const SPRING_NAMES: [(&str, &str); 12] = [
    ("bootstrap.servers", "bootstrap-servers"),
    ("group.id", "group-id"),
    ("max.poll.records", "max-poll-records"),
    ("max.poll.interval.ms", "max-poll-interval"),
    ("heartbeat.interval.ms", "heartbeat-interval"),
    ("enable.auto.commit", "enable-auto-commit"),
    ("auto.commit.interval.ms", "auto-commit-interval"),
    ("fetch.max.wait.ms", "fetch-max-wait"),
    ("fetch.min.bytes", "fetch-min-size"),
    ("acks", "acks"),
    ("retries", "retries"),
    ("batch.size", "batch-size"),
];

/// Adds the settings of all files and containers.
pub(super) fn add(callers: &[Caller], files: &Files, system: &mut System) {
    let mut applications = Vec::new();
    for Caller {
        file,
        document,
        format,
    } in callers
    {
        if std::ptr::eq(*format, &FORMAT) {
            let source = Source::new(files.reader(*file), document, None, &[], false);
            for part in source.parts() {
                source.add(part, files, system);
            }
        } else if format.has_profiles {
            applications.extend(
                application::service(*file, document, files, system)
                    .map(|service| (service, document)),
            );
        }
    }
    let nothing = Node::default();
    for program in &files.programs {
        if system
            .find(&program.service)
            .is_some_and(|service| service.is_kafka)
        {
            Source::new(
                Some(&program.service),
                &nothing,
                Some(program),
                &["kafkacfg", "kafka"],
                false,
            )
            .add(Broker, files, system);
        } else if applications
            .iter()
            .all(|(service, _)| *service != program.service)
        {
            applications.push((program.service.clone(), &nothing));
        }
    }
    for (service, document) in applications {
        let program = files
            .programs
            .iter()
            .find(|program| program.service == service);
        let source = Source::new(
            Some(&service),
            document.at("spring.kafka"),
            program,
            &["springkafka"],
            true,
        );
        if !source.values.is_empty() {
            source.add(Consumer, files, system);
            source.add(Producer, files, system);
        }
    }
}

/// The settings in a file, and in the variables over it.
struct Source<'a> {
    service: Option<&'a str>,
    document: &'a Node,
    /// By their keys, which only in a file have dots; the first of a key counts.
    values: Vec<(String, &'a Node)>,
    is_spring: bool,
}

impl<'a> Source<'a> {
    /// Takes the variables of a program that have one of the `prefixes`.
    fn new(
        service: Option<&'a str>,
        document: &'a Node,
        program: Option<&'a Program>,
        prefixes: &[&str],
        is_spring: bool,
    ) -> Self {
        let variables = program
            .iter()
            .flat_map(|program| &program.variables)
            .filter_map(|(name, value)| {
                let name = letters(name);
                Some((
                    prefixes
                        .iter()
                        .find_map(|prefix| name.strip_prefix(prefix))?
                        .to_owned(),
                    value,
                ))
            });
        let written = leaves("", document)
            .into_iter()
            .map(|(key, value)| (relaxed(&key), value));
        let values = Vec::from_iter(variables.chain(written));
        for (_, value) in values
            .iter()
            .filter(|(key, _)| HARMLESS.occur_in(&letters(key)))
        {
            value.dismiss_all();
        }
        Self {
            service,
            document,
            values,
            is_spring,
        }
    }

    fn find(&self, key: &str) -> Option<&'a Node> {
        let keys = [relaxed(key), letters(key)];
        let mut found = self
            .values
            .iter()
            .filter(|(known, _)| keys.contains(known))
            .map(|(_, value)| *value);
        let first = found.next();
        found.for_each(Node::dismiss_all);
        first
    }

    /// The parts that a properties file is for.
    fn parts(&self) -> Vec<KafkaPart> {
        let has_key = |&part: &KafkaPart| {
            let rows = KAFKA_KEYS
                .iter()
                .filter(|row| row.0 == part && row.1 != "request.timeout.ms");
            let others = match part {
                Broker => Words("process.roles log.dirs"),
                Topic => Words(""),
                Producer => Words("key.serializer"),
                Consumer => Words("group.id auto.offset.reset enable.auto.commit"),
            };
            rows.map(|row| row.1)
                .chain(others.iter())
                .any(|key| self.find(key).is_some())
        };
        match part_by_name(self.document.file()) {
            Some(part) => vec![part],
            None if has_key(&Broker) => vec![Broker],
            None => [Topic, Producer, Consumer]
                .into_iter()
                .filter(has_key)
                .collect(),
        }
    }

    /// Where this source has a key of Kafka, in the order in which they count.
    fn places(&self, part: KafkaPart, key: &str) -> Vec<String> {
        if !self.is_spring {
            return vec![key.to_owned()];
        }
        let section = if part == Consumer {
            "consumer"
        } else {
            "producer"
        };
        let own = SPRING_NAMES.iter().find(|(known, _)| *known == key);
        let mut places = vec![format!("{section}.properties.{key}")];
        places.extend(own.map(|(_, name)| format!("{section}.{name}")));
        places.push(format!("properties.{key}"));
        places
    }

    fn get(&self, part: KafkaPart, key: &str) -> Option<&'a Node> {
        self.places(part, key)
            .iter()
            .find_map(|place| self.find(place))
    }

    fn add(&self, part: KafkaPart, files: &Files, system: &mut System) {
        let sections = Words(if part == Consumer {
            "consumer listener"
        } else {
            "producer template"
        });
        let servers = self
            .get(part, "bootstrap.servers")
            .or(self.find("bootstrap-servers"));
        let addresses = servers
            .into_iter()
            .flat_map(Node::texts)
            .flat_map(|list| list.split(','));
        let broker = |address: &str| {
            let host = authority(address.trim())
                .split(':')
                .next()
                .unwrap_or_default();
            files
                .service(host)
                .map_or_else(|| names::service(host), str::to_owned)
        };
        let mut settings = KafkaSettings {
            part,
            service: self.service.map(str::to_owned),
            is_stated: !self.is_spring || self.values.iter().any(|(key, _)| sections.begin(key)),
            group: self
                .get(part, "group.id")
                .and_then(Node::text)
                .map(names::service),
            brokers: addresses.map(broker).collect(),
            values: Vec::new(),
            sites: Vec::new(),
        };
        let known_sites = system.sites.as_ref().map_or(0, |sites| sites.all.len());
        for &(_, key, path, kind) in KAFKA_KEYS
            .iter()
            .filter(|row| row.0 == part || (row.0, part) == (Topic, Broker))
        {
            let node = self.get(part, key);
            let value = node.and_then(|node| Some(node.declares(value(node, path, kind)?)));
            settings.values.extend(
                value
                    .filter(|value| !value.value.is_empty())
                    .map(|value| (path, value)),
            );
            self.allow(&self.places(part, key)[0], path, kind, node, system);
        }
        match part {
            Consumer => self.add_poll_loop(&mut settings, system),
            Producer => add_idempotence(&mut settings),
            Broker => self.add_broker(&mut settings, system),
            Topic => {}
        }
        settings.sites.extend(
            system
                .sites
                .iter_mut()
                .flat_map(|sites| sites.all.split_off(known_sites)),
        );
        system.kafka.push(settings);
    }

    /// Lets an export add a key, or change its word.
    fn allow(
        &self,
        key: &str,
        path: &str,
        kind: KafkaValue,
        known: Option<&Node>,
        system: &mut System,
    ) {
        match (kind, known, &mut system.sites) {
            (KafkaValue::Words(words), Some(known), Some(sites)) if !known.peek().is_empty() => {
                sites.all.extend(words.iter().map(|(word, _)| Site {
                    service: String::new(),
                    value: path.to_owned(),
                    file: known.file().to_owned(),
                    lines: vec![known.line],
                    addition: Addition::Switch,
                    text: format!("{key}: {word}"),
                    replaces: Some(known.peek().to_owned()),
                }));
            }
            (_, Some(_), _) | (.., None) => {}
            (KafkaValue::Words(words), ..) => {
                system.allow_switch(
                    "",
                    self.document,
                    path,
                    key,
                    &Vec::from_iter(words.iter().map(|(word, _)| *word)),
                );
            }
            _ => system.allow_keys("", self.document, &[(path, &format!("{key}: {{}}"))]),
        }
    }

    /// What the application or Spring's listener container does around `poll`.
    fn add_poll_loop(&self, settings: &mut KafkaSettings, system: &mut System) {
        let default = |value: &str| Sourced::new(value.to_owned(), Origin::Default(SPRING.into()));
        let auto_commit = self.get(Consumer, "enable.auto.commit");
        let values = &mut settings.values;
        if !self.is_spring {
            values.push((
                "concurrency",
                Sourced::assumed("1".into(), "one thread polls and handles"),
            ));
            if auto_commit.is_some_and(|node| !node.is_true()) {
                values.push((
                    "commit_interval",
                    Sourced::assumed("0s".into(), "the code commits after each poll"),
                ));
            }
            return;
        }
        let (key, kind) = ("listener.concurrency", KafkaValue::Count(1, 1_000));
        let threads = self
            .find(key)
            .and_then(|node| Some(node.declares(value(node, key, kind)?)));
        self.allow(key, "concurrency", kind, self.find(key), system);
        values.push(("concurrency", threads.unwrap_or_else(|| default("1"))));
        // DefaultErrorHandler.
        values.push(("max_deliveries", default("10")));
        if auto_commit.is_some_and(Node::is_true) {
            return;
        }
        values.push(("commit_interval", default("0s")));
        if let Some(mode) = self.find("listener.ack-mode") {
            match &*letters(mode.str()) {
                "batch" | "manual" => {}
                "record" | "manualimmediate" => {
                    values.push(("commit_each", mode.declares("true".into())))
                }
                _ => system.doubt_at(
                    mode,
                    "this `ack-mode` is modelled as `batch`: set the queue's `commit_interval`",
                ),
            }
        }
    }

    fn add_broker(&self, settings: &mut KafkaSettings, system: &mut System) {
        if let Some(node) = self.find("leader.imbalance.check.interval.seconds")
            && let Some(interval) = node.positive(1e9)
        {
            settings
                .values
                .insert(0, ("replicas.restore_every", node.declares(interval)));
        }
        let is_controller = self
            .find("process.roles")
            .is_some_and(|roles| roles.str() == "controller");
        if let Some(service) = self.service {
            let service = system.service(service);
            (service.is_broker, service.is_kafka) = (true, !is_controller);
        }
    }
}

/// Kafka turns idempotence off where other settings rule it out.
fn add_idempotence(settings: &mut KafkaSettings) {
    let conflict = settings.values.iter().find(|(path, known)| {
        matches!(
            (*path, &*known.value),
            ("producer.acks", "leader" | "none") | ("producer.retries", "0")
        )
    });
    if conflict.is_some() {
        let origin = Origin::Default("Kafka 4.3 with these `acks` or `retries`".into());
        settings
            .values
            .push(("producer.idempotent", Sourced::new("false".into(), origin)));
    }
}
