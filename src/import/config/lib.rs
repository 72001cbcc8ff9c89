//! Reads the configuration of other tools: which services run with how many instances, and what callers do
//! about failures. Each format has a reader here, and is recognised by the content.
//!
//! Readers build on `document` and `files`, and on the readers of the formats that theirs can contain.
#![allow(
    missing_docs,
    reason = "many items are public only to other crates and tests of stormglass"
)]

pub mod compose;
pub mod document;
mod dotnet;
mod embedded;
mod envoy;
mod evidence;
pub mod files;
mod formats;
mod grpc;
mod haproxy;
mod illegal;
mod inventory;
mod kafka;
mod kubernetes;
mod memory;
mod mesh;
mod nginx;
mod parts;
mod proxies;
mod recognition;
mod resilience4j;
mod servers;
mod spring;
mod templates;
mod traced;

/// The keys that libraries have for the settings of a policy.
pub mod keys {
    pub use crate::document::Rows;
    pub use crate::envoy::keys as envoy;
    pub use crate::mesh::istio::keys as istio;
    pub use crate::resilience4j::sites as resilience4j;
}

pub use document::{Node, ParseError, Value as NodeValue, yaml};
pub use recognition::{NOTHING_KNOWN, is_properties_file, is_settings_file};

use document::unread;
use files::{Caller, Files};
use sorted::SortedSet;
use system::notation::names;
use system::{Origin, System, Unreadable};

/// The content of all configuration, kept until all files are read, as they refer to each other.
#[derive(Default)]
pub struct Configuration {
    files: Files,
    inventory: inventory::Inventory,
    manifests: kubernetes::Manifests,
    compose: compose::ComposeServices,
    /// The settings of callers and proxies.
    callers: Vec<Caller>,
    kustomizations: Vec<Node>,
    /// The namespaces of all objects, imported or not.
    namespaces: SortedSet<String>,
    /// File and line of each document that nothing reads.
    unknown: Vec<String>,
    /// Answers of Prometheus that are not strict JSON, as such, with their files.
    pub answers: Vec<(String, String)>,
    /// Words with letters that a model's names cannot have: some are names of services.
    foreign: Vec<String>,
    /// The name and the checksum of each file that was added.
    pub added: Vec<(String, String)>,
}

impl Configuration {
    /// For the objects of these namespaces; for all if there is none.
    pub fn new(namespaces: &[String]) -> Self {
        let mut configuration = Self::default();
        configuration.files.namespaces = namespaces.to_vec();
        configuration
    }

    /// Notes that a file was found in a folder, and not named.
    pub fn set_found(&mut self, name: &str) {
        self.compose.set_found(name);
    }

    pub fn is_found(&self, name: &str) -> bool {
        self.compose.is_found(name)
    }

    /// Reads the files that others refer to, and returns their names. Refuses files that are not what a cluster gets.
    pub fn resolve(
        &mut self,
        open: compose::Open<'_>,
        system: &mut System,
    ) -> Result<Vec<String>, Unreadable> {
        self.check_kustomizations(system)?;
        let all = Vec::from_iter(self.namespaces.iter().map(String::as_str));
        let mut chosen = self.files.namespaces.iter();
        if let Some(missing) =
            chosen.find(|name| !all.is_empty() && !self.namespaces.contains(*name))
        {
            let all = all.join(", ");
            let message = format!("no object is in `{missing}`; the files have {all}");
            return Err(Unreadable::of("--namespace", message));
        }
        let others = all
            .into_iter()
            .filter(|name| !self.files.is_chosen(Some(name)));
        system.note_list(&Vec::from_iter(others), "other namespaces: left out");
        for object in &self.manifests.others {
            unread::settle(object, system);
        }
        let mut compose = std::mem::take(&mut self.compose);
        let mut add_file = |document: &Node, text: &str| {
            let file = self.files.add(document.file());
            self.add_embedded(file, document, text);
            file
        };
        let dot_envs = compose.load(open, &mut add_file, system);
        self.files.variables.extend(dot_envs);
        self.compose = compose;
        self.choose_files(system);
        Ok(std::mem::take(&mut self.compose.opened))
    }

    /// Adds the content of all files to the system. Returns what finds the service at a host name that is used in a namespace.
    pub fn finish(
        mut self,
        system: &mut System,
    ) -> impl Fn(Option<&str>, &str) -> Option<String> + use<> {
        for location in &self.unknown {
            let text = "this document has an unknown format, and is left out";
            system.note(location, text);
        }
        for service in &system.services {
            self.files
                .hosts
                .insert(service.name.clone(), service.name.clone());
        }
        self.files.find_common_folder();
        self.files.settings = self.callers.iter().map(|caller| caller.file).collect();
        self.files.settings.dedup();
        let objects = self.manifests.finish(&mut self.files, system);
        self.compose.finish(&mut self.files, system);
        self.files.find_readers();
        let is_found = |file: &str| self.compose.is_found(file);
        let applications = evidence::applications(&self.callers, &self.files, is_found);
        let unused = parts::place_applications(applications, &mut self.files, system);
        self.callers.retain(|caller| !unused.contains(&caller.file));
        // What a proxy calls is in its own configuration; what others call may be known from Compose only.
        let (proxies, mut others): (Vec<Caller>, Vec<Caller>) =
            (self.callers.into_iter()).partition(|caller| caller.format.proxy.is_some());
        let mut proxies = nginx::join(proxies, &self.files);
        proxies.retain(|proxy| {
            !is_found(proxy.document.file())
                || parts::runs_proxy(proxy.file, &mut self.files, system)
        });
        read_all(proxies, &self.files, system);
        self.compose.add_dependencies(&self.files, system);
        let is_dotnet = |caller: &&mut Caller| caller.format.name == formats::DOTNET.name;
        for caller in others.iter_mut().filter(is_dotnet) {
            let service = self.files.configured_service(caller.file, system);
            servers::Overrides::of(&service, &self.files).apply(&mut caller.document);
        }
        let others = self.files.applications(others, system);
        kafka::add(&others, &self.files, system);
        servers::add(&others, &self.files, system);
        read_all(others, &self.files, system);
        self.compose.add_discovery(&self.files, system);
        self.compose.note_unread(system);
        mesh::add(&objects, &mut self.files, system);
        objects.note_left_out(system);
        memory::fit_requests(system);
        self.inventory.close(&self.files, system);
        for text in &self.foreign {
            system.original(&names::service(text), text);
        }
        move |namespace, host| self.files.service_in(namespace, host).map(str::to_owned)
    }
}

fn read_all(callers: Vec<Caller>, files: &Files, system: &mut System) {
    for mut caller in callers {
        if let Some(other) = files.replaced_by(caller.file) {
            let text = format!(
                "no container runs this, and {other} proxies the same servers: it is left out"
            );
            system.note(&files.names[caller.file], text);
            continue;
        }
        files.resolve(caller.file, &mut caller.document);
        let (known, earlier) = (
            system.settings.len(),
            system.names_of(|one| !one.routes.is_empty()),
        );
        (caller.format.read)(caller.file, &caller.document, files, system);
        if caller.format.proxy.is_some() {
            // A proxy that also passes requests to its own service runs beside an application.
            let has_own_server =
                |name: &str| system.settings[known..].iter().any(|it| it.to == name);
            for name in system.names_of(|one| {
                !one.routes.is_empty() && !earlier.contains(&one.name) && !has_own_server(&one.name)
            }) {
                let origin = Origin::Declared(files.names[caller.file].clone());
                system.set(
                    &name,
                    "proxy",
                    caller.format.name.to_ascii_lowercase(),
                    origin,
                );
            }
        }
        caller.document.dismiss(caller.format.harmless);
        if caller.format.name == formats::DOTNET.name {
            unread::note_unread_by_name(&caller.document, system);
        } else {
            unread::note_unread(&caller.document, system);
        }
    }
}
