//! The files that were read, and the service to which each belongs.

pub mod addresses;
pub(super) mod application;
mod containers;
mod format;
mod hosts;
mod program;
pub(super) mod sockets;
mod variables;

pub(super) use containers::{Container, Network, Proxy};
pub(super) use format::{Caller, Format};
pub(super) use hosts::{is_loopback, local_port};
pub(super) use program::Program;

use super::document::variables::Variables;
use hosts::Hosts;
use sorted::{SortedMap, SortedSet};
use system::System;
use system::notation::{Words, names};

/// The files, and the services behind the hosts in them.
#[derive(Default)]
pub struct Files {
    pub(super) names: Vec<String>,
    /// The files with settings of callers and proxies.
    pub(super) settings: Vec<usize>,
    /// The length of the path of the folder in which all files are; 0 for a single file.
    common_folder: usize,
    /// For a file inside of another: what it is called there.
    inside: SortedMap<usize, String>,
    pub(super) hosts: Hosts,
    /// By host name in Compose files: the number of addresses that Docker's DNS gives for it.
    pub(super) dns: SortedMap<String, u32>,
    /// The services that manifests or Compose files describe, each with its namespace if a file names one.
    pub(super) described: SortedMap<String, Option<String>>,
    /// The hosts of containers that are no part of the system.
    pub(super) left_out: SortedSet<String>,
    /// The names under which users reach the system.
    pub(super) public_hosts: SortedSet<String>,
    /// The namespaces that are imported; all if there is none.
    pub(super) namespaces: Vec<String>,
    /// By port of the machine on which the containers run: the service.
    pub(super) published: SortedMap<String, String>,
    /// By service in manifests: its versions.
    pub(super) versions: SortedMap<String, Vec<Version>>,
    /// By file: the service that reads it.
    pub(super) readers: SortedMap<usize, String>,
    /// Files of variables, with their names.
    pub variables: Vec<(String, Variables)>,

    pub(super) proxies: Vec<Proxy>,
    pub(super) containers: Vec<Container>,
    /// What the main container of each service runs.
    pub(super) programs: Vec<Program>,
}

/// Pods with the same labels.
pub(super) struct Version {
    pub(super) labels: Vec<(String, String)>,
    pub(super) instances: u32,
}

impl Files {
    /// Adds a file, and returns its number.
    pub(super) fn add(&mut self, name: &str) -> usize {
        self.names.push(name.to_owned());
        self.names.len() - 1
    }

    /// Adds a file that is a value in another one, where it has this name.
    pub(super) fn add_inside(&mut self, file: usize, name: &str) -> usize {
        let inside = self.add(&self.names[file].clone());
        self.inside.insert(inside, name.to_owned());
        inside
    }

    /// Whether objects of this namespace are imported. One without a namespace goes wherever it is applied.
    pub(super) fn is_chosen(&self, namespace: Option<&str>) -> bool {
        let chosen = &self.namespaces;
        chosen.is_empty() || namespace.is_none_or(|name| chosen.iter().any(|one| one == name))
    }

    pub(super) fn versions_of(&self, service: &str) -> &[Version] {
        self.versions.get(service).map_or(&[], Vec::as_slice)
    }

    /// Finds the folder in which all files are.
    pub(super) fn find_common_folder(&mut self) {
        let first = self.names.first().map_or("", |name| &**name);
        let mut common = first.len();
        for name in &self.names {
            let same = first.bytes().zip(name.bytes()).take_while(|(a, b)| a == b);
            common = common.min(same.count());
        }
        if self.names.iter().any(|name| name != first) {
            let end = first.as_bytes()[..common]
                .iter()
                .rposition(|byte| matches!(byte, b'/' | b'\\'));
            self.common_folder = end.map_or(0, |end| end + 1);
        }
    }

    /// A path without the folder in which all files are.
    pub(super) fn relative<'a>(&self, path: &'a str) -> &'a str {
        let common = self
            .names
            .first()
            .map_or("", |first| &first[..self.common_folder]);
        path.strip_prefix(common).unwrap_or(path)
    }

    /// Whether some file has the settings of a service under that service's name, as a config server keeps them.
    pub(super) fn has_shared_settings(&self) -> bool {
        let stem = |file: &usize| {
            file_name(&self.names[*file])
                .rsplit_once('.')
                .map(|(stem, _)| stem)
        };
        self.settings
            .iter()
            .filter_map(stem)
            .any(|stem| self.hosts.contains_key(stem))
    }

    /// What a file is called that is a value in another one.
    pub(super) fn name_inside(&self, file: usize) -> Option<&str> {
        self.inside.get(&file).map(|name| &**name)
    }

    /// The service that is known to read a file.
    pub(super) fn reader(&self, file: usize) -> Option<&str> {
        if let Some(reader) = self.readers.get(&file) {
            return Some(reader);
        }
        // A server of settings has a file for each service.
        let path = &self.names[file];
        let named = file_name(path)
            .rsplit_once('.')
            .and_then(|(name, _)| self.hosts.get(name));
        if let Some(service) = named.filter(|_| !self.inside.contains_key(&file)) {
            return Some(service);
        }
        // `frontend-proxy/envoy.yaml` is read by `frontend-proxy`; the folder of all files may have any name.
        let folders = self.relative(path).rsplit(['/', '\\']).skip(1);
        let mut found = folders.filter_map(|folder| self.hosts.get(folder));
        found.next().map(|service| &**service)
    }

    /// The service that a file configures: the one that reads it, otherwise one with a similar name, otherwise one
    /// with the name of the file.
    pub(super) fn configured_service(&self, file: usize, system: &System) -> String {
        if let Some(reader) = self.reader(file) {
            return reader.to_owned();
        }
        let path = self.inside.get(&file).unwrap_or(&self.names[file]);
        // `stock/src/main/resources/application.yml` is about `stock`.
        const ANY: [&str; 3] = ["application", "appsettings", "bootstrap"];
        let name = file_name(path);
        let mut stem = name.split('.').next().unwrap_or(name);
        if ANY.iter().any(|any| stem.starts_with(any)) {
            stem = project_name(path).unwrap_or(stem);
        }
        let letters = |text: &str| text.replace(['-', '_'], "").to_ascii_lowercase();
        // `service-red-abort.yaml` is about `service_red`.
        let begins = |host: &str| letters(stem).starts_with(&letters(host)) && host.len() > 2;
        let services = system
            .services
            .iter()
            .map(|service| (&service.name, &service.name));
        let begun = self
            .hosts
            .iter()
            .chain(services)
            .filter(|(host, _)| begins(host));
        // `order-service` is a part of `shop-order-service`.
        let end = format!("-{stem}");
        let longer = || self.hosts.iter().find(|(host, _)| host.ends_with(&end));
        let found = begun.max_by_key(|(host, _)| host.len()).or_else(longer);
        (found.map(|(_, service)| service.clone()))
            .or_else(|| self.only_other(stem))
            .unwrap_or_else(|| names::service(stem))
    }

    /// The only service with this word in its name for which no file is known: `front-envoy` reads `envoy.yaml`.
    fn only_other(&self, word: &str) -> Option<String> {
        let read = |service: &String| self.readers.values().any(|reader| reader == service);
        let mut others = self.hosts.iter().filter(|(host, service)| {
            host.split(['-', '_']).any(|part| part == word) && !read(service)
        });
        let (_, first) = others.next()?;
        others
            .all(|(_, service)| service == first)
            .then(|| first.clone())
    }
}

/// Whether an address is a file, as `/run/app.sock`, `unix:/run/app.sock` or HAProxy's `unix@/run/app.sock`.
pub(super) fn is_socket(address: &str) -> bool {
    Words("/ unix: unix@ http://unix:").begin(address)
}

/// The folder of a file.
pub(super) fn folder(path: &str) -> &str {
    path.rsplit_once(['/', '\\'])
        .map_or("", |(folder, _)| folder)
}

/// The project that a file is in: `stock` for `stock/src/main/resources/application.yml`.
pub(super) fn project_name(path: &str) -> Option<&str> {
    const INSIDE: Words = Words("src main resources config conf wwwroot . ..");
    let (project, is_root) = path
        .split_once("src/main/")
        .map_or((path, false), |(project, _)| (project, true));
    let mut folders = project.rsplit(['/', '\\']).skip(1);
    folders.find(|part| !INSIDE.has(part) || is_root && !part.starts_with('.'))
}

/// The last part of a path.
pub(super) fn file_name(path: &str) -> &str {
    path.rsplit(['/', '\\']).next().unwrap_or(path)
}

/// The host and port of a URL, which may lack its scheme. All before its last `@` may be a password.
pub(super) fn authority(url: &str) -> &str {
    let rest = url.split_once("://").map_or(url, |(_, rest)| rest);
    // A path such as `/@vite/client`.
    let rest = rest.split("/@").next().unwrap_or_default();
    let rest = rest.rsplit('@').next().unwrap_or_default();
    rest.split(['/', '?', '#']).next().unwrap_or_default()
}
