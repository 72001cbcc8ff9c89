//! Compose files and Swarm stacks (compose-spec, 2024): services, replicas, limits, and the addresses that
//! services get.

mod dependencies;
mod hosts;
mod instances;
mod join;
mod paths;

use super::files::{Files, Version};
use super::proxies::Container;
use super::roles::{is_called_at_startup, is_load_generator, is_monitoring, role, runs_once};
use super::tree::Node;
use super::units;
use super::unread::note_unread;
use crate::system::{Origin, Sourced, System};

/// A service in a file.
struct Service {
    file: usize,
    name: String,
    node: Node,
}

/// Services, kept until all files are read.
#[derive(Default)]
pub(crate) struct ComposeServices {
    services: Vec<Service>,
    /// The paths of the files in `configs` and `secrets`: the number of the Compose file, their name, and the path.
    configs: Vec<(usize, String, String)>,
    /// The names of the services in the model.
    model_names: Vec<String>,
}

impl ComposeServices {
    pub(crate) fn add(&mut self, file: usize, document: &Node) {
        for (name, service) in document.get("services").entries() {
            self.services.push(Service {
                file,
                name: name.clone(),
                node: service.clone(),
            });
        }
        for kind in ["configs", "secrets"] {
            for (name, config) in document.get(kind).entries() {
                let path = config.get("file").str();
                self.configs.push((file, name.clone(), path.to_owned()));
            }
        }
    }

    pub(crate) fn finish(&mut self, files: &mut Files, system: &mut System) {
        let all = join::joined(std::mem::take(&mut self.services), files, system);
        let active = files.variable("COMPOSE_PROFILES").unwrap_or_default();
        let (all, off): (Vec<Service>, Vec<Service>) = all.into_iter().partition(|service| {
            let profiles = service.node.get("profiles").items();
            let mut on = profiles.iter().filter_map(Node::text);
            profiles.is_empty() || on.any(|profile| active.split(',').any(|one| one == profile))
        });
        if !off.is_empty() && !all.is_empty() {
            let names: Vec<&str> = off.iter().map(|service| &*service.name).collect();
            let text = "need a profile, and none is active (`COMPOSE_PROFILES`): they are left out";
            system.note(names.join(", "), text);
        }
        let all = if all.is_empty() { off } else { all };
        let (mut left_out, mut names, mut once) = (Vec::new(), Vec::new(), Vec::new());
        let awaited = |name: &str| {
            let mut conditions = all
                .iter()
                .map(|one| one.node.get("depends_on").get(name).get("condition"));
            conditions.any(|condition| condition.text() == Some("service_completed_successfully"))
        };
        let ends: Vec<bool> = all
            .iter()
            .map(|one| runs_once(&one.name) || awaited(&one.name))
            .collect();
        for (service, ends) in all.into_iter().zip(ends) {
            if ends && !service.node.get("ports").exists() {
                once.push(service.name);
                continue;
            }
            let image = service.node.get("image").text();
            if is_monitoring(&service.name, image) || is_load_generator(&service.name) {
                names.push(service.name.clone());
                left_out.push(service);
            } else {
                self.services.push(service);
            }
        }
        let text = "monitoring or load generation: left out";
        system.note_list(&names, text);
        let text = "runs only at startup: left out";
        system.note_list(&once, text);
        let mut readers = Vec::new();
        for file in &files.settings {
            let mut services = self.services.iter();
            let reader = services.position(|service| self.reads(service, *file, files));
            readers.extend(reader.map(|reader| (*file, reader)));
        }
        let reader = |file| {
            let found = readers.iter().find(|(known, _)| *known == file);
            found.map(|(_, reader)| *reader)
        };
        self.model_names = instances::names(&self.services, &reader, files, system);
        self.add_hosts(files);
        let is_swarm = self.is_swarm(files);
        for (service, model_name) in self.services.iter().zip(&self.model_names) {
            service.add(model_name, files, system);
            service.add_health(model_name, is_swarm, system);
            service.add_links(model_name, files, system);
            let node = &service.node;
            let program = super::servers::Program::new(model_name, node.get("image").str())
                .with_command(node.get("entrypoint"), node.get("command"))
                .with_variables(environment(node, files));
            files.programs.push(program);
        }
        dependencies::note_shared_resources(&self.services, system);
        for service in &left_out {
            if is_load_generator(&service.name) {
                files.users(&environment(&service.node, files), system);
            }
        }
    }

    /// Records by what each service is reached, and which files it reads.
    fn add_hosts(&self, files: &mut Files) {
        let services = || self.services.iter().zip(&self.model_names);
        for (service, model_name) in services() {
            for name in hosts::names(service) {
                files.hosts.insert(name, model_name.clone());
            }
        }
        for (service, model_name) in services() {
            for (port, _) in hosts::published(&service.node) {
                files.published.insert(port, model_name.clone());
            }
            // An alias may hold in one network only.
            for other in hosts::aliases(service, files) {
                if !files.hosts.has(&other) {
                    files.hosts.insert(other, model_name.clone());
                }
            }
            let ports = hosts::published(&service.node).into_iter();
            files.containers.push(Container {
                service: model_name.clone(),
                image: image(&service.node).unwrap_or_default(),
                ports: ports.map(|(_, inside)| inside).collect(),
            });
            for (key, value, _) in environment(&service.node, files) {
                files.add_profiles(&key, &value);
            }
        }
        for file in files.settings.clone() {
            let reads = services().filter(|(service, _)| self.reads(service, file, files));
            let mut readers: Vec<&String> = reads.map(|(_, model_name)| model_name).collect();
            readers.dedup();
            // Of a folder that several services read, each takes the file with its name.
            let path = &files.names[file];
            let name = path.rsplit('/').next().unwrap_or(path).split('.').next();
            let own = readers.iter().find(|reader| name == Some(reader.as_str()));
            let only = readers.first().filter(|_| readers.len() == 1);
            if let Some(reader) = own.or(only) {
                let reader = (*reader).clone();
                files.readers.insert(file, reader);
            }
        }
    }

    /// Whether a service mounts this file, names it in an argument, or is built of it.
    fn reads(&self, service: &Service, file: usize, files: &Files) -> bool {
        let named = |name: &str, source: usize| {
            let mut parts = [service.node.get("configs"), service.node.get("secrets")]
                .into_iter()
                .flat_map(Node::items);
            let is_named = |part: &Node| part.text().or(part.get("source").text()) == Some(name);
            source == service.file && parts.any(is_named)
        };
        let path = &files.names[file];
        if let Some(name) = files.name_inside(file) {
            return *path == files.names[service.file] && named(name, service.file);
        }
        let base = &files.names[service.file];
        // A server of settings is built with files that are for others.
        let name = path.rsplit('/').next().unwrap_or(path).split('.').next();
        let is_of_another = self
            .services
            .iter()
            .any(|other| other.name != service.name && Some(&*other.name) == name);
        let mut configs = self.configs.iter();
        paths::mentions(&service.node, path, base)
            || paths::is_built_of(&service.node, path, base) && !is_of_another
            || configs.any(|(source, name, config)| {
                named(name, *source) && paths::is_path(config, path, base)
            })
    }

    pub(crate) fn note_unread(&self, system: &mut System) {
        for service in &self.services {
            service.node.dismiss(super::unread::harmless::COMPOSE);
            note_unread(&service.node, system);
        }
    }

    /// Whether the services run in a swarm, which acts on health checks.
    fn is_swarm(&self, files: &Files) -> bool {
        const KEYS: [&str; 4] = [
            "placement",
            "update_config",
            "restart_policy",
            "endpoint_mode",
        ];
        self.services.iter().any(|service| {
            let deploy = service.node.get("deploy");
            let name = files.names[service.file].to_ascii_lowercase();
            let named = ["stack", "swarm"].iter().any(|word| name.contains(word));
            named || KEYS.iter().any(|key| deploy.get(key).exists())
        })
    }
}

impl Service {
    fn add(&self, model_name: &str, files: &mut Files, system: &mut System) {
        let node = &self.node;

        let replicas = node.at("deploy.replicas").or(node.get("scale"));
        let count = replicas.integer();
        if node.at("deploy.mode").text() == Some("global") {
            let text = "runs once on each node, and the number of nodes is unknown: the model has one instance";
            system.note_at(node.at("deploy.mode"), text);
        }
        if count == Some(0) {
            system.note_at(replicas, "has no replicas: the model uses one instance");
        }
        let origin = if count.is_some() { replicas } else { node }.origin();
        let instances = Sourced::new(count.unwrap_or(1).max(1), origin);
        if let Some(role) = node.get("image").text().and_then(role) {
            system.note(model_name, role);
        }
        let service = system.service(model_name);
        let version = Version {
            service: model_name.to_owned(),
            labels: Vec::new(),
            instances: instances.value,
        };
        // Manifests of Kubernetes may describe the same service: their number counts.
        let of_compose = |known: &Version| known.service == model_name && known.labels.is_empty();
        match &mut service.instances {
            Some(known) if matches!(known.origin, Origin::Declared(..)) => {
                if files.versions.iter().any(of_compose) {
                    known.value += instances.value;
                }
            }
            known => *known = Some(instances),
        }
        service.entry |= !node.get("ports").items().is_empty()
            && !is_store(node)
            && !is_called_at_startup(model_name);
        let limit = node.at("deploy.resources.limits.cpus").or(node.get("cpus"));
        let cores = limit
            .text()
            .and_then(|text| units::cores(&files.expanded(text)));
        if let Some(cores) = cores.filter(|cores| *cores > 0.0) {
            let before = files.versions.iter().filter(|known| of_compose(known));
            let before = f64::from(before.map(|known| known.instances).sum::<u32>());
            let count = f64::from(version.instances);
            match &mut service.cores {
                // Instances of one service have one limit in the model.
                Some(known) if before > 0.0 && known.value != cores => {
                    known.value = (known.value * before + cores * count) / (before + count);
                    let text = format!(
                        "instances of {model_name} have different CPU limits: in the model, all have the mean"
                    );
                    system.note_at(limit, text);
                }
                Some(_) => {}
                none => *none = Some(Sourced::new(cores, limit.origin())),
            }
        }
        files.versions.push(version);
    }

    /// Adds its health check, and the time that it has to end.
    fn add_health(&self, model_name: &str, is_swarm: bool, system: &mut System) {
        let grace = self.node.get("stop_grace_period");
        if let Some(span) = grace.positive(1e9) {
            let text = format!("{{pre_stop: 0s, grace: {span}}}");
            system
                .service(model_name)
                .set("shutdown", text, grace.origin());
        }
        let check = self.node.get("healthcheck");
        if !check.exists() || check.get("disable").is_true() {
            return;
        }
        let span = |key: &str| check.get(key).positive(1e9).unwrap_or_else(|| "30s".into());
        let failures = check.get("retries").integer().unwrap_or(3).max(1);
        let (interval, timeout) = (span("interval"), span("timeout"));
        if is_swarm {
            let text =
                format!("{{interval: {interval}, timeout: {timeout}, failures: {failures}}}");
            system
                .service(model_name)
                .set("liveness", text, check.origin());
        } else {
            let text = "`healthcheck`: Compose uses it only for the start order, and does not replace an unhealthy \
                        container (Swarm does): it is left out";
            system.note_at(check, text);
        }
    }

    /// Adds a call to each service that variables, arguments or dependencies name.
    fn add_links(&self, model_name: &str, files: &Files, system: &mut System) {
        let node = &self.node;
        for (key, value, variable) in environment(node, files) {
            files.add_calls_in(model_name, &key, &value, variable, system);
        }
        for path in env_files(node) {
            if files.variables_of(path.str()).is_empty() {
                let text =
                    "this file is not among those imported: it may name services that are called";
                system.note_at(path, text);
            }
        }
        for key in ["command", "entrypoint"] {
            for argument in node.get(key).items() {
                let text = files.expanded(argument.str());
                files.add_calls_in(model_name, "", &text, argument, system);
            }
        }
    }
}

/// Variables with their values and places: a map, or a list of `KEY=value`. Those without a value come from `.env`.
fn environment<'a>(node: &'a Node, files: &Files) -> Vec<(String, String, &'a Node)> {
    let environment = node.get("environment");
    let mut variables = Vec::new();
    let mut add = |key: &str, value: Option<&str>, place| {
        let value = match value {
            Some(value) => files.expanded(value),
            None => {
                let value = files.variable(key).or_else(|| files.host_in(key));
                value.unwrap_or_default()
            }
        };
        variables.push((key.to_owned(), value, place));
    };
    for path in env_files(node) {
        for (key, value) in files.variables_of(path.str()) {
            add(key, Some(value), path);
        }
    }
    if environment.entries().is_empty() {
        for item in environment.items() {
            let text = item.str();
            match text.split_once('=') {
                Some((key, value)) => add(key, Some(value), item),
                None => add(text, None, item),
            }
        }
    }
    for (key, value) in environment.entries() {
        add(key, value.text(), value);
    }
    variables
}

/// The paths in `env_file`: texts, or maps with a `path`.
fn env_files(node: &Node) -> impl Iterator<Item = &Node> {
    let files = node.get("env_file").items().iter();
    files.map(|file| match file.text() {
        Some(_) => file,
        None => file.get("path"),
    })
}

/// The image of a service, or from what it is built.
fn image(node: &Node) -> Option<String> {
    let build = node.get("build");
    let keys = ["context", "dockerfile", "target"].map(|key| build.get(key).text());
    let built = build.exists().then(|| match build.text() {
        Some(context) => context.to_owned(),
        None => keys.map(Option::unwrap_or_default).join(" "),
    });
    node.get("image").text().map(str::to_owned).or(built)
}

fn is_store(node: &Node) -> bool {
    const STORES: [&str; 15] = [
        "valkey",
        "cassandra",
        "elasticsearch",
        "opensearch",
        "clickhouse",
        "zookeeper",
        "nats",
        "postgres",
        "mysql",
        "mariadb",
        "mongo",
        "redis",
        "memcached",
        "rabbitmq",
        "kafka",
    ];
    let image = node.get("image").str();
    STORES.iter().any(|store| image.contains(store))
}
