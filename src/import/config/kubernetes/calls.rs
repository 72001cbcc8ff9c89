//! Finds calls between services: variables, arguments and configuration files that name other services.

use super::objects::Objects;
use super::pods::{containers, is_sidecar, keeps_running, spec};
use super::variables::arguments;
use super::{Manifests, Workload};
use crate::document::Node;
use crate::files::Files;
use crate::parts::{self, Mention, Source};
use sorted::SortedMap;

use system::System;

impl Manifests {
    /// Reports where the settings of workloads may name other services.
    pub(super) fn report_mentions(
        &self,
        workloads: &[Workload<'_>],
        objects: &Objects,
        files: &Files,
        system: &mut System,
    ) {
        let mut variables = Vec::new();
        for workload in workloads {
            let own =
                containers(workload).flat_map(|container| objects.variables(workload, container));
            variables.extend(own.map(|variable| (&*workload.service, variable)));
        }
        parts::report_variables(&variables, files, system);
        for workload in workloads {
            let from = &workload.service;
            let report = |source, key, value: &str, place: &Node, system: &mut System| {
                Mention::new(from, source, key, value, place).report(files, system);
            };
            let arguments =
                |container| arguments(container, &objects.variables(workload, container));
            for container in containers(workload) {
                for place in &arguments(container) {
                    report(Source::Argument, "", place.str(), place, system);
                }
                for file in mounted(workload, container, objects) {
                    if self.files_of(file.map, file.key).is_empty() {
                        report(
                            Source::Mounted(file.key),
                            "",
                            file.text,
                            file.volume,
                            system,
                        );
                    }
                }
            }
            let first = spec(workload).get("initContainers").items().iter();
            for place in first
                .filter(|container| !keeps_running(container))
                .flat_map(arguments)
            {
                let apart = |c: char| !c.is_ascii_alphanumeric() && !matches!(c, '-' | '.');
                // `db.yaml` is no host.
                let words = place.str().split(apart);
                for host in
                    words.filter(|word| word.contains(".svc") || files.hosts.contains_key(*word))
                {
                    report(Source::StartOrder, "initContainers", host, &place, system);
                }
            }
        }
    }

    /// Records which service reads each file in a ConfigMap. If several mount it, that is the one that runs its program.
    pub(super) fn add_readers(
        &self,
        workloads: &[Workload<'_>],
        objects: &Objects,
        files: &mut Files,
    ) {
        let mut readers: SortedMap<usize, (bool, &str)> = SortedMap::new();
        for workload in workloads {
            for container in containers(workload) {
                let mounted = mounted(workload, container, objects).into_iter();
                for file in mounted.flat_map(|mounted| self.files_of(mounted.map, mounted.key)) {
                    let proxy = files.proxies.iter().find(|proxy| proxy.file == file);
                    let runs = match proxy {
                        Some(proxy) => container.get("image").str().contains(proxy.program),
                        None => !is_sidecar(container),
                    };
                    let known = readers.entry(file).or_insert((runs, &workload.service));
                    if runs && !known.0 {
                        *known = (runs, &workload.service);
                    }
                }
            }
        }
        let readers = readers.into_iter();
        files
            .readers
            .extend(readers.map(|(file, (_, service))| (file, service.to_owned())));
    }
}

/// A value of a ConfigMap that is a file in a container.
struct Mounted<'a> {
    volume: &'a Node,
    map: &'a Node,
    key: &'a str,
    text: &'a str,
}

/// The values that a container has as files. Where a manifest has no mounts, all containers have all volumes.
fn mounted<'a>(
    workload: &Workload<'a>,
    container: &Node,
    objects: &'a Objects,
) -> Vec<Mounted<'a>> {
    let has_mounts = containers(workload).any(|one| one.get("volumeMounts").exists());
    let mut found = Vec::new();
    for volume in spec(workload).get("volumes").items() {
        let is_mounted = |path: &str| {
            let mut mounts = container.get("volumeMounts").items().iter();
            mounts.any(|mount| {
                mount.get("name").text() == volume.get("name").text()
                    && mount
                        .get("subPath")
                        .text()
                        .is_none_or(|part| path.starts_with(part))
            })
        };
        let projected = volume.at("projected.sources").items().iter();
        for source in projected
            .chain([volume])
            .map(|source| source.get("configMap"))
        {
            let name = source.get("name").text();
            let Some(map) =
                name.and_then(|name| objects.get(workload.namespace(), "ConfigMap", name))
            else {
                continue;
            };
            let items = source.get("items").items();
            for (key, value) in map.node.get("data").entries() {
                let item = items.iter().find(|item| item.get("key").str() == key);
                let path = item.map_or(&**key, |item| item.get("path").str());
                if (items.is_empty() || item.is_some()) && (!has_mounts || is_mounted(path)) {
                    found.push(Mounted {
                        volume,
                        map: &map.node,
                        key,
                        text: value.str(),
                    });
                }
            }
        }
    }
    found
}
