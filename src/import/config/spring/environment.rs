//! The settings of an application as Spring Boot (3.5) puts them together: its documents for active profiles, the
//! variables and options of its container over them, and placeholders replaced.

use super::properties::merge;
use crate::document::Notes;
use crate::document::{Node, Value};
use crate::files::application::{self, name};
use crate::files::{Caller, Files, file_name};
use crate::servers::Overrides;
use sorted::{Order, SortedMap};
use system::System;
use system::notation::Words;
use system::notation::units::{flag, letters};

/// A profile with one of these words in its name is assumed to be off, where no file says which are on.
const OF_DEVELOPERS: Words =
    Words("dev development local test tests testing integration it e2e ci");
/// How often placeholders may refer to further ones in one value.
const MAX_PLACEHOLDERS: u32 = 64;

impl Files {
    /// Joins the settings of each Spring application in one document, with what its container overrides.
    pub(crate) fn applications(
        &mut self,
        callers: Vec<Caller>,
        system: &mut System,
    ) -> Vec<Caller> {
        let (spring, mut all): (Vec<Caller>, Vec<Caller>) =
            callers.into_iter().partition(|one| one.format.has_profiles);
        let mut documents = Vec::new();
        for caller in spring {
            for document in caller.document.items().iter().cloned() {
                self.add_name(caller.file, &document);
                documents.push(Caller { document, ..caller });
            }
        }
        for name in documents.iter().filter_map(|one| name(&one.document)) {
            if self.service(name).is_none() {
                let service = self.service_or_new(name);
                self.hosts.insert(name.to_ascii_lowercase(), service);
            }
        }
        let (shared, own): (Vec<&Caller>, Vec<&Caller>) =
            documents.iter().partition(|one| self.is_for_all(one.file));
        let mut groups: Vec<(Option<String>, Vec<&Caller>)> = Vec::new();
        for one in &own {
            let mut candidates = [one].into_iter().chain(&own);
            let named = candidates.find(|other| {
                name(&other.document).is_some() && self.belong_together(one.file, other.file)
            });
            let named = named.unwrap_or(one);
            let service = application::service(named.file, &named.document, self, system);
            match groups
                .iter_mut()
                .find(|(known, _)| service.is_some() && *known == service)
            {
                Some((_, group)) => group.push(one),
                None => groups.push((service, vec![one])),
            }
        }
        for one in &shared {
            let text = "applies to the applications whose settings are in the same folder: only those are imported";
            system.note_at(&one.document, text);
        }
        // By port: the application that listens there, unless several do.
        let mut ports: SortedMap<String, Option<String>> = SortedMap::new();
        for (service, group) in groups {
            let Caller { file, format, .. } = *group[0];
            let beside = shared
                .iter()
                .filter(|one| self.folder(one.file) == self.folder(file));
            let documents = beside.chain(&group).map(|one| &one.document).collect();
            let overrides = Overrides::of(service.as_deref().unwrap_or_default(), self);
            if let Some(mut document) = self.joined(documents, &overrides, system) {
                resolve(&mut document, &overrides, self);
                let port = format!(":{}", document.at("server.port").peek());
                ports
                    .entry(port)
                    .and_modify(|known| *known = None)
                    .or_insert(service);
                all.push(Caller {
                    file,
                    document,
                    format,
                });
            }
        }
        for (port, service) in ports {
            if let Some(service) =
                service.filter(|_| port.len() > 1 && !self.hosts.contains_key(&port))
            {
                self.hosts.insert(port, service);
            }
        }
        all
    }

    /// The profiles that the variables of containers turn on.
    fn profiles_of_containers(&self) -> Vec<String> {
        let variables = self.containers.iter().flat_map(|one| &one.variables);
        let lists = variables.filter(|(name, _)| name == "SPRING_PROFILES_ACTIVE");
        lists.flat_map(|(_, list)| names(list)).collect()
    }

    /// The documents that are active, those for a profile over the others.
    fn joined(
        &self,
        mut documents: Vec<&Node>,
        overrides: &Overrides,
        system: &mut System,
    ) -> Option<Node> {
        documents.order_by_key(|document| profiles(document).is_some());
        let plain = documents
            .iter()
            .filter(|document| profiles(document).is_none());
        let plain: Vec<&Node> = plain.copied().collect();
        let setting = |path: &str| {
            let values = plain.iter().rev().map(|document| document.at(path));
            let value = overrides
                .get(path)
                .into_iter()
                .chain(values)
                .find(|value| value.exists());
            let texts = value.into_iter().flat_map(Node::texts);
            let value_of = |name: &str| overrides.get(name).map(|value| value.str().to_owned());
            Vec::from_iter(
                texts.flat_map(|text| names(&replaced(text, &value_of, &mut { MAX_PLACEHOLDERS }))),
            )
        };
        let mut active = setting("spring.profiles.active");
        let of_containers = self.profiles_of_containers();
        if !overrides.has_container() && !of_containers.is_empty() {
            active = of_containers;
        }
        let is_known = !active.is_empty();
        for profile in active.clone() {
            active.extend(setting(&format!("spring.profiles.group.{profile}")));
        }
        active.extend(setting("spring.profiles.include"));
        let is_on = |profile: &str| {
            let is_of_developers = profile
                .split(['-', '_'])
                .any(|word| OF_DEVELOPERS.has(word));
            active.iter().any(|known| known == profile) || !is_known && !is_of_developers
        };
        // The profile that is named last counts most.
        documents.order_by_key(|document| {
            let named = profiles(document).map(|text| names(&text))?;
            Some(active.iter().rposition(|profile| named.contains(profile)))
        });
        let mut joined: Option<Node> = None;
        for document in documents {
            if let Some(profiles) = profiles(document) {
                if !holds(&profiles, &is_on) {
                    let text = format!(
                        "is for the profile `{profiles}`, which is not active: it is left out"
                    );
                    system.note_at(document, text);
                    continue;
                }
                if !is_known {
                    let text = format!(
                        "is for the profile `{profiles}`, which is assumed to be active: no file sets `spring.profiles.active`"
                    );
                    system.note_at(document, text);
                }
            }
            match &mut joined {
                Some(joined) => merge(joined, document.clone()),
                None => joined = Some(document.clone()),
            }
        }
        joined
    }

    /// Keeps the name under which an application is registered, if it is known in which service it runs.
    fn add_name(&mut self, file: usize, document: &Node) {
        let reader = self.reader(file).map(str::to_owned);
        if let (Some(name), Some(reader)) = (name(document), reader)
            && !self.hosts.contains_key(name)
        {
            self.hosts.insert(name.to_owned(), reader);
        }
    }

    fn folder(&self, file: usize) -> &str {
        let path = &self.names[file];
        &path[..path.len() - file_name(path).len()]
    }

    /// Whether two files are read by one application: `application.yml` and `application-prod.yml` beside it.
    fn belong_together(&self, one: usize, other: usize) -> bool {
        let is_usual = |file: usize| {
            let name = file_name(&self.names[file]);
            self.name_inside(file).is_none()
                && (name.starts_with("application") || name.starts_with("bootstrap"))
        };
        one == other || is_usual(one) && is_usual(other) && self.folder(one) == self.folder(other)
    }

    /// Whether a file has settings for all applications, whose own ones are beside it.
    fn is_for_all(&self, file: usize) -> bool {
        let stem = |file: usize| {
            file_name(&self.names[file])
                .split('.')
                .next()
                .unwrap_or_default()
        };
        let is_beside = |other: &usize| {
            self.folder(*other) == self.folder(file) && self.hosts.contains_key(stem(*other))
        };
        stem(file) == "application"
            && self.name_inside(file).is_none()
            && self.settings.iter().any(is_beside)
    }
}

fn names(list: &str) -> Vec<String> {
    let names = list
        .split(',')
        .map(str::trim)
        .filter(|name| !name.is_empty() && !name.contains('$'));
    names.map(str::to_owned).collect()
}

/// The profiles for which a document only holds.
fn profiles(document: &Node) -> Option<String> {
    let named = document
        .at("spring.config.activate.on-profile")
        .or(document.at("spring.profiles"));
    let named = named.texts().collect::<Vec<_>>().join(",");
    // `application-docker.yml` is for the profile `docker`.
    let of_file = file_name(document.file()).strip_prefix("application-");
    let of_file = of_file.and_then(|rest| rest.split('.').next());
    Some(named)
        .filter(|named| !named.is_empty())
        .or(of_file.map(str::to_owned))
}

/// Whether an expression such as `prod & !eu, test` is true. Brackets are ignored.
fn holds(expression: &str, is_on: &dyn Fn(&str) -> bool) -> bool {
    expression.split([',', '|']).any(|all| {
        all.split('&').all(|one| {
            let one = one.trim_matches([' ', '(', ')']);
            one.strip_prefix('!')
                .map_or_else(|| is_on(one), |not| !is_on(not))
        })
    })
}

/// Puts in the values that a container overrides, and replaces placeholders.
fn resolve(document: &mut Node, overrides: &Overrides, files: &Files) {
    const FRAMEWORK: [&str; 4] = ["spring", "server", "resilience4j", "feign"];
    let mut values: SortedMap<String, String> = SortedMap::new();
    overrides.apply(document);
    document.visit_texts("", &mut |path, node| {
        values.insert(letters(path), node.peek().to_owned());
    });
    document.visit_texts("", &mut |path, node| {
        // A variable that only an application's own key refers to is still to be read by its name.
        let is_read = FRAMEWORK.iter().any(|start| path.starts_with(start));
        let value_of = |name: &str| {
            let set = overrides
                .get(name)
                .map(|value| if is_read { value.str() } else { value.peek() });
            let set = set.map(str::to_owned).or_else(|| files.variable(name));
            set.or_else(|| values.get(&letters(name)).cloned())
        };
        let text = replaced(node.peek(), &value_of, &mut { MAX_PLACEHOLDERS });
        node.value = Value::Text(flag(&text).map_or(text, |flag| flag.to_string()));
    });
}

/// Replaces `${name}` and `${name:default}`; one that nothing sets stays.
fn replaced(text: &str, value_of: &dyn Fn(&str) -> Option<String>, left: &mut u32) -> String {
    let Some((before, rest)) = text.split_once("${").filter(|_| *left > 0) else {
        return text.to_owned();
    };
    *left -= 1;
    let mut depth = 1;
    let closes = |c: char| {
        depth += i32::from(c == '{') - i32::from(c == '}');
        depth == 0
    };
    let Some((inside, after)) = rest.split_once(closes) else {
        return text.to_owned();
    };
    let (name, default) = inside
        .split_once(':')
        .map_or((inside, None), |(name, rest)| (name, Some(rest)));
    // A key may take the variable with its own name: `db.host: ${DB_HOST:db}`.
    let value = value_of(name).filter(|value| !value.contains(&format!("${{{inside}}}")));
    let value = match value.as_deref().or(default) {
        Some(value) => replaced(value, value_of, left),
        None => format!("${{{name}}}"),
    };
    format!("{before}{value}{}", replaced(after, value_of, left))
}
