//! Loads the services of Compose files as `docker compose config` does: with variables put in, `extends` and `include`
//! followed, files merged, and `env_file` read.

use super::paths::{parent, resolved};
use super::{ComposeServices, Document, Service, join};
use crate::document::Notes;
use crate::document::unread::add_unread;
use crate::document::variables::{self, Variables, interpolated, known};
use crate::document::{Node, Value, yaml};
use crate::files::file_name;
use sorted::{SortedMap, SortedSet};
use std::rc::Rc;
use system::System;
use system::notation::Words;

/// The longest chain of `extends` or `include`.
const MAX_DEPTH: usize = 50;
/// The keys of a file that are read, or have no effect.
const KEYS: Words = Words("services include name version networks volumes configs secrets");

/// Reads a file that another one refers to. Fails with the reason, or without one if there is no such file.
pub(crate) type Open<'a> = &'a dyn Fn(&str) -> Result<String, Option<String>>;

/// Adds a file that another one refers to, by its document and its text, and returns its number.
pub(super) type AddFile<'a> = &'a mut dyn FnMut(&Node, &str) -> usize;

pub(super) struct Loader<'a> {
    pub(super) compose: &'a mut ComposeServices,
    pub(super) add_file: AddFile<'a>,
    /// The `.env` files that were read, with their paths.
    pub(super) dot_envs: Vec<(String, Variables)>,
    pub(super) open: Open<'a>,
    pub(super) system: &'a mut System,
    /// The Compose files that were read, by path.
    pub(super) documents: SortedMap<String, Document>,
    /// The paths of the files whose services were added; each is included once.
    pub(super) included: SortedSet<String>,
}

/// Compose files that are merged, and their variables.
pub(super) struct Project {
    variables: Variables,
    /// Files with the variables put in, by path.
    interpolated: SortedMap<String, Rc<Document>>,
}

/// Services in the order of the files, each name once.
#[derive(Default)]
pub(super) struct Services {
    pub(super) all: Vec<Service>,
    places: SortedMap<String, usize>,
}

impl Services {
    pub(super) fn get(&self, name: &str) -> Option<&Service> {
        self.places.get(name).map(|place| &self.all[*place])
    }

    /// Adds a service, or merges it into the one with its name.
    pub(super) fn merge(&mut self, service: Service) {
        match self.get(&service.name) {
            Some(known) => self.replace(Service {
                file: known.file,
                node: join::merged(&known.node, &service.node, ""),
                name: service.name,
            }),
            None => self.replace(service),
        }
    }

    pub(super) fn replace(&mut self, service: Service) {
        let place = *self
            .places
            .entry(service.name.clone())
            .or_insert(self.all.len());
        match self.all.get_mut(place) {
            Some(known) => *known = service,
            None => self.all.push(service),
        }
    }
}

impl Loader<'_> {
    /// The services of the files with these paths, which have these variables.
    pub(super) fn load(
        &mut self,
        paths: &[String],
        variables: Variables,
        depth: usize,
    ) -> Vec<Service> {
        let mut project = Project {
            variables,
            interpolated: SortedMap::new(),
        };
        let mut services = Services::default();
        for path in paths {
            if !self.included.insert(path.clone()) {
                continue;
            }
            let document = self.interpolated(path, &mut project);
            for include in document.node.get("include").items() {
                for service in self.include(include, &project, depth) {
                    services.merge(service);
                }
            }
            self.compose.add_configs(&document);
            for (key, value) in document.node.entries() {
                if !KEYS.has(key) && !key.starts_with("x-") {
                    add_unread(key, value, self.system);
                }
            }
            for (name, node) in document.node.get("services").entries() {
                if let Some(known) = services.get(name) {
                    let text =
                        "is also in a later file: they are merged, as with `docker compose -f`";
                    self.system.note_at(&known.node, text);
                }
                let mut node = self.extended(node, &document, &mut project, 0);
                if is_rendered(&document.node) {
                    remove(&mut node, "profiles");
                }
                services.merge(Service {
                    file: document.file,
                    name: name.clone(),
                    node,
                });
            }
        }
        services
            .all
            .retain(|service| !join::is_reset(&service.node));
        for service in &mut services.all {
            join::remove_tags(&mut service.node);
            self.add_environment(&mut service.node, &project);
        }
        services.all
    }

    /// A file that was read, with the variables put in.
    fn interpolated(&mut self, path: &str, project: &mut Project) -> Rc<Document> {
        let document = project.interpolated.entry(path.to_owned()).or_insert_with(|| {
            let mut document = self.documents[path].clone();
            document.node.walk_mut(&mut |node| {
                if let Value::Text(text) = &mut node.value
                    && text.contains('$')
                {
                    let is_whole;
                    (*text, is_whole) = interpolated(text, &|name| known(&project.variables, name));
                    if !is_whole {
                        // Its name may be a part of a password with a `$`.
                        let text = "has a variable that no `.env` sets, and that counts as empty: if your shell sets \
                                    it, import the output of `docker compose config`";
                        self.system.note_at(node, text);
                    }
                }
            });
            Rc::new(document)
        });
        Rc::clone(document)
    }

    /// The services of an entry of `include`, which is a project of its own. The variables of the outer one come first.
    fn include(&mut self, include: &Node, outer: &Project, depth: usize) -> Vec<Service> {
        let named = include.get("path").or(include).items().iter();
        let paths: Vec<String> = named.filter_map(|path| self.read(path)).collect();
        let Some(first) = paths.first().filter(|_| depth < MAX_DEPTH) else {
            return Vec::new();
        };
        let folder = include.get("project_directory").text();
        let folder = folder.map_or(parent(first).to_owned(), |it| resolved(it, include.file()));
        let mut variables = Variables::new();
        let outside = |name: &str| known(&outer.variables, name);
        for path in include.get("env_file").items() {
            variables.extend(variables::read(
                &self.required(path).unwrap_or_default(),
                &outside,
            ));
        }
        if !include.get("env_file").exists() {
            variables = self.dot_env(&folder, &outer.variables);
        }
        variables.extend(outer.variables.iter().cloned());
        self.load(&paths, variables, depth + 1)
    }

    /// A service with what it takes over from the one in `extends`.
    fn extended(
        &mut self,
        node: &Node,
        document: &Rc<Document>,
        project: &mut Project,
        depth: usize,
    ) -> Node {
        let (mut own, extends) = (node.clone(), node.get("extends"));
        let Some(name) = extends.get("service").or(extends).text() else {
            return own;
        };
        remove(&mut own, "extends");
        let other = match extends.get("file") {
            file if file.exists() => self
                .read(file)
                .map(|path| self.interpolated(&path, project)),
            _ => Some(Rc::clone(document)),
        };
        let Some(other) = other else { return own };
        let base = other.node.get("services").get(name);
        if !base.exists() || depth == MAX_DEPTH {
            let text = "extends a service that does not exist, or itself, which Compose refuses: it is left out";
            self.system.doubt_at(extends, text);
            return own;
        }
        join::merged(&self.extended(base, &other, project, depth + 1), &own, "")
    }

    /// Makes `environment` a map that also has the variables of `env_file`.
    fn add_environment(&mut self, service: &mut Node, project: &Project) {
        let outside = |name: &str| known(&project.variables, name);
        let mut variables = Variables::new();
        let mut entries: Vec<(String, Node)> = Vec::new();
        for file in service.get("env_file").items() {
            let path = file.get("path").or(file);
            let text = if file.get("required").str() == "false" {
                self.text(&resolved(path.str(), path.file())).ok()
            } else {
                self.required(path)
            };
            let lookup = |name: &str| outside(name).or_else(|| known(&variables, name));
            let read = match (text, file.get("format").str()) {
                (Some(text), "raw") => variables::read_raw(&text),
                (text, _) => variables::read(&text.unwrap_or_default(), &lookup),
            };
            let nodes = read.iter().cloned();
            entries.extend(nodes.map(|(key, value)| (key, path.with(Value::Text(value)))));
            variables.extend(read);
        }
        for (key, node) in join::as_map(service.get("environment")).entries() {
            let passed = outside(key).filter(|_| node.value == Value::Null);
            entries.push((
                key.clone(),
                passed.map_or(node.clone(), |it| node.with(Value::Text(it))),
            ));
        }
        // Of two variables with one name, the last counts.
        let mut seen = SortedSet::new();
        entries.reverse();
        entries.retain(|(key, _)| seen.insert(key.clone()));
        entries.reverse();
        remove(service, "env_file");
        remove(service, "environment");
        let environment = service.with(Value::Map(entries));
        if let (Value::Map(keys), false) = (&mut service.value, seen.is_empty()) {
            keys.push(("environment".to_owned(), environment));
        }
    }

    /// The variables of the `.env` in a folder, if there is one.
    pub(super) fn dot_env(&mut self, folder: &str, outer: &Variables) -> Variables {
        let path = resolved(".env", &format!("{folder}/"));
        let path = if folder.is_empty() { ".env" } else { &path };
        let text = self.text(path).unwrap_or_else(|why| {
            if let Some(why) = why {
                self.system.doubt(path, format!("left out: {why}"));
            }
            String::new()
        });
        let variables = variables::read(&text, &|name| known(outer, name));
        self.dot_envs.push((path.to_owned(), variables.clone()));
        variables
    }

    /// The text of a file, or why it cannot be read; no reason if it is not there.
    pub(super) fn text(&mut self, path: &str) -> Result<String, Option<String>> {
        if let Some(file) = self.compose.texts.get(path) {
            return Ok(file.clone());
        }
        let text = (self.open)(path)?;
        self.compose.texts.insert(path.to_owned(), text.clone());
        self.compose.opened.push(path.to_owned());
        Ok(text)
    }

    /// The text of the file whose path a value is. Notes if there is none.
    fn required(&mut self, path: &Node) -> Option<String> {
        let why = match self.text(&resolved(path.str(), path.file())) {
            Ok(text) => return Some(text),
            Err(why) => why.map_or("is not among those imported".into(), |why| {
                format!("cannot be read ({why})")
            }),
        };
        let name = crate::files::file_name(path.str());
        let example = resolved(&format!("{}.example", path.str()), path.file());
        let mut text = format!("`{name}` {why}, so the services and settings in it are missing");
        if self.compose.is_found(&example) {
            text += &format!(". Copy `{name}.example` to it");
        }
        self.system.doubt_at(path, text);
        None
    }

    /// Reads the Compose file whose path a value is, and returns the whole path.
    fn read(&mut self, path: &Node) -> Option<String> {
        let full = resolved(path.str(), path.file());
        if self.documents.contains_key(&full) {
            return Some(full);
        }
        let text = self.required(path)?;
        let mut node = match yaml::parse(&text) {
            Ok(documents) => documents.into_iter().next().unwrap_or_default(),
            Err(error) => {
                let text = format!("left out: {}", error.message);
                self.system.doubt(format!("{full}:{}", error.line), text);
                return None;
            }
        };
        node.set_file(&full);
        let file = (self.add_file)(&node, &text);
        self.documents.insert(full.clone(), Document { file, node });
        Some(full)
    }
}

/// Whether `docker compose config` wrote a file, which puts the name of the project before those of its networks. It
/// has only the services that are active, but keeps their profiles.
fn is_rendered(document: &Node) -> bool {
    let project = document.get("name").peek();
    let mut networks = document.get("networks").entries().iter();
    networks.any(|(key, network)| network.get("name").peek() == format!("{project}_{key}"))
}

fn remove(map: &mut Node, key: &str) {
    if let Value::Map(entries) = &mut map.value {
        entries.retain(|(known, _)| known != key);
    }
}

/// Whether Compose reads a file with this path without being told: 1 for the main one, 2 for the one that overrides it.
pub(super) fn default_place(path: &str) -> Option<u8> {
    let name = file_name(path).trim_start_matches("docker-");
    match name.strip_suffix(".yaml").or(name.strip_suffix(".yml"))? {
        "compose" => Some(1),
        "compose.override" => Some(2),
        _ => None,
    }
}
