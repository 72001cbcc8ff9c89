//! Which of the imported Compose files make a project, and which are only parts of others.

use super::ComposeServices;
use super::load::{AddFile, Loader, Open, Services, default_place};
use super::paths::{parent, resolved};
use crate::document::Node;
use crate::document::Notes;
use crate::document::variables::{self, Variables, interpolated, known};
use crate::files::file_name;
use crate::parts::{Description, Platform};
use sorted::{Order, SortedMap, SortedSet};
use system::System;

impl ComposeServices {
    /// Loads the services of all Compose files. Those of one folder are one project. Returns the `.env` files.
    pub(crate) fn load(
        &mut self,
        open: Open<'_>,
        add_file: AddFile<'_>,
        system: &mut System,
    ) -> Vec<(String, Variables)> {
        let mut loader = Loader {
            documents: SortedMap::new(),
            included: SortedSet::new(),
            dot_envs: Vec::new(),
            compose: self,
            add_file,
            open,
            system,
        };
        let mut paths = Vec::new();
        for mut document in std::mem::take(&mut loader.compose.documents) {
            let path = resolved(document.node.file(), "");
            match loader.documents.get(&path) {
                // Several documents in one file are merged.
                Some(first) => document.node = super::join::merged(&first.node, &document.node, ""),
                None => paths.push(path.clone()),
            }
            loader.documents.insert(path, document);
        }
        let given = loader.given_variables();
        let mut folders: Vec<&str> = paths.iter().map(|path| parent(path)).collect();
        let mut seen = SortedSet::new();
        folders.retain(|folder| seen.insert(*folder));
        let mut projects = Vec::new();
        for folder in folders {
            let mut variables = loader.dot_env(folder, &given);
            variables.extend(given.iter().cloned());
            let own = paths.iter().filter(|path| parent(path) == folder);
            projects.push((Vec::from_iter(own.cloned()), variables));
        }
        let parts = loader.parts(&projects);
        let is_circle = paths.iter().all(|path| parts.contains(path));
        for (mut own, variables) in projects {
            own.retain(|path| is_circle || !parts.contains(path));
            loader.choose(&mut own, &variables);
            let together = if own.iter().all(|path| loader.stands_alone(path)) {
                1
            } else {
                own.len()
            };
            for paths in own.chunks(together) {
                let file = loader.documents[&paths[0]].node.file().to_owned();
                let services = loader.load(paths, variables.clone(), 0);
                loader.compose.projects.push((file, services));
            }
        }
        loader.dot_envs
    }

    /// What each project runs.
    pub(crate) fn descriptions(&self) -> impl Iterator<Item = Description> {
        self.projects.iter().map(|(file, services)| {
            let containers = services
                .iter()
                .map(|one| (one.name.clone(), one.node.get("image").peek().to_owned()));
            Description {
                platform: Platform::Compose,
                file: file.clone(),
                is_named: !self.is_found(file),
                containers: containers.collect(),
                objects: Vec::new(),
            }
        })
    }

    /// Makes one system of the projects, without those of the `unused` files.
    pub(crate) fn join_projects(&mut self, unused: &SortedSet<String>, system: &mut System) {
        let mut services = Services::default();
        let used = self
            .projects
            .drain(..)
            .filter(|(file, _)| !unused.contains(file));
        for service in used.flat_map(|(_, services)| services) {
            match services.get(&service.name) {
                Some(known) if is_whole(&service.node) => {
                    let text = "is overridden by a file in another folder: import one application at a time";
                    system.note_at(&known.node, text);
                    services.replace(service);
                }
                _ => services.merge(service),
            }
        }
        self.services = services.all;
    }
}

/// Whether a service is defined here, and not just changed.
fn is_whole(service: &Node) -> bool {
    ["image", "build", "extends"]
        .iter()
        .any(|key| service.get(key).exists())
}

impl Loader<'_> {
    /// Whether a file in a folder is a project of its own, as `compose.dev.yaml` is beside `compose.prod.yaml`.
    fn stands_alone(&self, path: &str) -> bool {
        let mut services = self.documents[path].node.get("services").children();
        self.compose.found.contains(path) && default_place(path).is_none() && services.all(is_whole)
    }

    /// The variables of files that were named, and that no service has as its `env_file`: they are as `--env-file`.
    fn given_variables(&self) -> Variables {
        let lists = self
            .documents
            .values()
            .flat_map(|one| one.node.find_all("env_file"));
        let paths = lists
            .flat_map(Node::items)
            .map(|file| file.get("path").or(file).str());
        let used: SortedSet<&str> = paths.map(file_name).collect();
        let folders: SortedSet<&str> = self.documents.keys().map(|path| parent(path)).collect();
        let is_default = |path: &str| file_name(path) == ".env" && folders.contains(parent(path));
        let compose = &self.compose;
        let given = compose.texts.iter().filter(|(path, _)| {
            !compose.found.contains(*path) && !used.contains(file_name(path)) && !is_default(path)
        });
        given
            .flat_map(|(_, text)| variables::read(text, &|_| None))
            .collect()
    }

    /// The paths of the files that others include or extend.
    fn parts(&self, projects: &[(Vec<String>, Variables)]) -> SortedSet<String> {
        let mut parts = SortedSet::new();
        for (paths, variables) in projects {
            for path in paths {
                let node = &self.documents[path].node;
                let full = |named: &Node| {
                    resolved(
                        &interpolated(named.str(), &|name| known(variables, name)).0,
                        path,
                    )
                };
                let included = node.get("include").items().iter();
                let included = included
                    .flat_map(|one| one.get("path").or(one).items())
                    .map(full);
                let services = node.get("services").children();
                let extended = services.map(|service| full(service.at("extends.file")));
                // A file that overrides the main one may also extend its services.
                let extended = extended
                    .filter(|other| default_place(other).is_none() || !paths.contains(other));
                parts.extend(included.chain(extended).filter(|other| other != path));
            }
        }
        parts
    }

    /// Puts the files of a project in order. Of a folder, it keeps those that `docker compose up` reads there.
    fn choose(&mut self, paths: &mut Vec<String>, variables: &Variables) {
        // A shell puts `compose.prod.yaml` before `compose.yaml`.
        paths.order_by_key(|path| file_name(path).matches('.').count());
        let Some(main) = paths
            .iter()
            .find(|path| default_place(path) == Some(1))
            .cloned()
        else {
            return;
        };
        let listed = known(variables, "COMPOSE_FILE").unwrap_or_default();
        let listed: Vec<String> = listed
            .split([':', ';'])
            .map(|path| resolved(path, &main))
            .collect();
        let found = &self.compose.found;
        paths.retain(|path| {
            let is_read = !found.contains(path) || default_place(path).is_some() || listed.contains(path);
            if !is_read {
                let text = "left out: Compose reads it only if it is named; to merge it, name the files in place of their folder";
                self.system.doubt(path, text);
            }
            is_read
        });
        let (stem, ending) = main.rsplit_once('.').unwrap_or_default();
        let other = format!("{stem}.override.{ending}");
        if !self.documents.contains_key(&other) && (self.open)(&other).is_ok() {
            let text = "was not named, and is left out, but `docker compose up` reads it: name it, or the folder";
            self.system.doubt(other, text);
        }
    }
}
