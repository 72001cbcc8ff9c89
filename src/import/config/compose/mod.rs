//! Compose files and Swarm stacks (compose-spec, June 2026): services, replicas, limits, and the addresses that
//! services get.

mod dependencies;
pub mod hosts;
mod instances;
mod join;
mod load;
mod machines;
pub mod paths;
mod projects;
mod resources;
mod volumes;

pub(super) use load::Open;

use super::document::Node;
use super::document::unread::note_unread;
use super::files::{Container, Files, Program, file_name};
use super::parts::{self, Mention, Running, Source};
use super::traced::{Identity, Traced, reported_name};
use sorted::{SortedMap, SortedSet};
use system::System;
use system::roles::Role;

/// A service in a file.
struct Service {
    file: usize,
    name: String,
    node: Node,
}

/// The content of a Compose file.
#[derive(Clone)]
struct Document {
    file: usize,
    node: Node,
}

/// Services, kept until all files are read.
#[derive(Default)]
pub(crate) struct ComposeServices {
    documents: Vec<Document>,
    /// The texts of files of variables, and of files that others refer to, by path.
    texts: SortedMap<String, String>,
    /// The paths of the files that were found in folders.
    found: SortedSet<String>,
    /// The paths of the files that were read because others refer to them.
    pub(super) opened: Vec<String>,
    /// The main file and the services of each project, until they are joined.
    projects: Vec<(String, Vec<Service>)>,
    services: Vec<Service>,
    /// The role of each service.
    roles: Vec<Role>,
    /// The paths of the files in `configs` and `secrets`: the number of the Compose file, their name, and the path.
    configs: Vec<(usize, String, String)>,
    /// The names of the services in the model.
    model_names: Vec<String>,
}

/// Whether a document is a Compose file.
pub(super) fn recognises(document: &Node) -> bool {
    let only_includes = document.entries().iter().all(|(key, _)| {
        ["include", "name", "version", "networks", "volumes"].contains(&&**key)
            || key.starts_with("x-")
    });
    // Other tools, and applications themselves, have a section with this name, too.
    const KEYS: [&str; 11] = [
        "image",
        "build",
        "extends",
        "environment",
        "ports",
        "deploy",
        "volumes",
        "depends_on",
        "command",
        "scale",
        "cpus",
    ];
    let is_container = |service: &Node| {
        service
            .entries()
            .iter()
            .any(|(key, _)| KEYS.contains(&&**key))
            && service.get("image").entries().is_empty()
    };
    let is_called_so = file_name(document.file()).contains("compose");
    document
        .get("services")
        .entries()
        .iter()
        .any(|(_, service)| is_called_so || is_container(service))
        || only_includes && document.get("include").exists()
}

impl ComposeServices {
    pub(crate) fn add(&mut self, file: usize, document: &Node) {
        let node = document.clone();
        self.documents.push(Document { file, node });
    }

    pub(super) fn is_empty(&self) -> bool {
        self.documents.is_empty()
    }

    /// Keeps a file of variables.
    pub(super) fn add_variables(&mut self, name: &str, text: &str) {
        self.texts
            .insert(paths::resolved(name, ""), text.to_owned());
    }

    /// Notes that a file was found in a folder, and not named.
    pub(super) fn set_found(&mut self, name: &str) {
        self.found.insert(paths::resolved(name, ""));
    }

    pub(super) fn is_found(&self, name: &str) -> bool {
        self.found.contains(&paths::resolved(name, ""))
    }

    fn add_configs(&mut self, document: &Document) {
        for kind in ["configs", "secrets"] {
            for (name, config) in document.node.get(kind).entries() {
                let path = config.get("file").str();
                self.configs
                    .push((document.file, name.clone(), path.to_owned()));
            }
        }
    }

    /// Keeps the services that run and get requests. Returns what traces call each of them, and the load generators.
    fn keep_running(
        &mut self,
        files: &mut Files,
        system: &mut System,
    ) -> (Vec<Option<String>>, Vec<Service>) {
        let all = std::mem::take(&mut self.services);
        let active = files.variable("COMPOSE_PROFILES").unwrap_or_default();
        let is_active = |profile: &str| {
            active
                .split(',')
                .any(|one| [profile, "*"].contains(&one.trim()))
        };
        let (all, off): (Vec<Service>, Vec<Service>) = all.into_iter().partition(|service| {
            let profiles = service.node.get("profiles");
            profiles.items().is_empty() || profiles.texts().any(is_active)
        });
        if !all.is_empty() {
            let names: Vec<&str> = off.iter().map(|service| &*service.name).collect();
            let text = "need a profile, and none is active (`COMPOSE_PROFILES`): they are left out";
            system.note_list(&names, text);
            files.left_out.extend(off.iter().flat_map(hosts::names));
        }
        let all = if all.is_empty() { off } else { all };
        let conditions = all
            .iter()
            .flat_map(|one| one.node.get("depends_on").entries());
        let ends = conditions
            .filter(|(_, it)| it.get("condition").str() == "service_completed_successfully");
        let ends: SortedSet<String> = ends.map(|(name, _)| name.clone()).collect();
        let traced = Traced::new(system, all.iter().map(|one| one.node.get("image").str()));
        let (mut names, mut generators) = (Vec::new(), Vec::new());
        for service in all {
            let (name, image) = (&service.name, service.node.get("image").text());
            let found = traced.find(&Identity {
                names: &hosts::names(&service),
                reported: reported_name(&environment(&service.node, files)).as_deref(),
                image: image.unwrap_or_default(),
            });
            let container = Running {
                name,
                image: image.unwrap_or_default(),
                hosts: &hosts::names(&service),
                is_traced: found.is_some(),
                may_end: !service.node.get("ports").exists(),
                is_spare: false,
                is_awaited: ends.contains(name),
            };
            match parts::admit(&container, files, system) {
                Role::LoadGenerator => generators.push(service),
                role if role.is_service() => {
                    names.push(found.map(str::to_owned));
                    self.roles.push(role);
                    self.services.push(service);
                }
                _ => {}
            }
        }
        (names, generators)
    }

    pub(crate) fn finish(&mut self, files: &mut Files, system: &mut System) {
        let (traced, generators) = self.keep_running(files, system);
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
        self.model_names = instances::names(&self.services, &traced, &reader, files, system);
        self.add_hosts(files);
        self.add_resources(files, system);
        self.report(files, system);
        for (service, model_name) in self.services.iter().zip(&self.model_names) {
            let node = &service.node;
            let program = Program::new(model_name, node.get("image").str())
                .with_command(node.get("entrypoint"), node.get("command"))
                .with_variables(environment(node, files));
            files.programs.push(program);
        }
        dependencies::note_shared_resources(&self.services, system);
        for service in &generators {
            files.users(&environment(&service.node, files), system);
        }
    }

    /// Reports the role of each service, and the addresses in its variables and arguments.
    fn report(&self, files: &Files, system: &mut System) {
        let services = || {
            self.services
                .iter()
                .map(|service| &service.node)
                .zip(&self.model_names)
        };
        let mut variables = Vec::new();
        for ((node, name), role) in services().zip(&self.roles) {
            let service = system.service(name);
            service.role = *role;
            service.has_only_port = service.entry;
            variables.extend(
                environment(node, files)
                    .into_iter()
                    .map(|variable| (&**name, variable)),
            );
        }
        parts::report_variables(&variables, files, system);
        for (node, from) in services() {
            for place in ["command", "entrypoint"]
                .iter()
                .flat_map(|key| node.get(key).items())
            {
                let (source, value) = (Source::Argument, place.str());
                Mention::new(from, source, "", value, place).report(files, system);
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
            let reported = reported_name(&environment(&service.node, files));
            for other in hosts::aliases(service, files).into_iter().chain(reported) {
                if !files.hosts.contains_key(&other) {
                    files.hosts.insert(other, model_name.clone());
                }
            }
            let ports = hosts::published(&service.node).into_iter();
            let variables = environment(&service.node, files).into_iter();
            files.containers.push(Container {
                service: model_name.clone(),
                image: image(&service.node).unwrap_or_default(),
                ports: ports.map(|(_, inside)| inside).collect(),
                variables: variables.map(|(name, value, _)| (name, value)).collect(),
                network: hosts::network(service, model_name, files),
                mounts: volumes::mounts(service, &self.services, files),
            });
        }
        for file in files.settings.clone() {
            let reads = services().filter(|(service, _)| self.reads(service, file, files));
            let mut readers: Vec<&String> = reads.map(|(_, model_name)| model_name).collect();
            readers.dedup();
            // Of a folder that several services read, each takes the file with its name.
            let path = &files.names[file];
            let name = file_name(path).split('.').next();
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
        let path = &paths::resolved(path, "");
        // A server of settings is built with files that are for others.
        let name = file_name(path).split('.').next();
        let is_of_another = || {
            name != Some(&service.name)
                && self.services.iter().any(|other| Some(&*other.name) == name)
        };
        let mut configs = self.configs.iter();
        paths::mentions(&service.node, path, base)
            || paths::is_built_of(&service.node, path, base) && !is_of_another()
            || configs.any(|(source, name, config)| {
                named(name, *source) && paths::is_path(config, path, base)
            })
    }

    pub(crate) fn note_unread(&self, system: &mut System) {
        for service in &self.services {
            service
                .node
                .dismiss(super::document::unread::harmless::COMPOSE);
            note_unread(&service.node, system);
        }
    }

    /// Whether the services run in a swarm, which acts on health checks.
    fn is_swarm(&self, files: &Files) -> bool {
        const KEYS: [&str; 3] = ["placement", "update_config", "endpoint_mode"];
        self.services.iter().any(|service| {
            let deploy = service.node.get("deploy");
            let mut words = file_name(&files.names[service.file]).split(['.', '-', '_']);
            let named = words.any(|word| ["stack", "swarm"].contains(&word));
            named || KEYS.iter().any(|key| deploy.get(key).exists())
        })
    }
}

/// Variables with their values and places. One that only the shell sets may name a host: `PAY_HOST` is `pay`.
fn environment<'a>(node: &'a Node, files: &Files) -> Vec<(String, String, &'a Node)> {
    let variables = node.get("environment").entries().iter();
    let variable = |(key, node): &'a (String, Node)| {
        let value = node
            .text()
            .map(str::to_owned)
            .or_else(|| files.host_in(key));
        (key.clone(), value.unwrap_or_default(), node)
    };
    variables.map(variable).collect()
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
