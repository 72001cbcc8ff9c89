//! What an imported model keeps for its export, as comments: its files, the names in its traces or metrics, and a checksum of each
//! value. With these, an export needs neither the traces nor the options of the import.

use super::values::{self, Values};
use config::Configuration;
use model::Sources;
use sorted::{SortedMap, SortedSet};
use system::notation::checksum::letters;
use system::{Client, System};

const TITLE: &str =
    "# For `stormglass export`: what was imported, with checksums. Keep these lines as they are.";
const INDENT: &str = "#   ";
/// The letters of a value's checksum: those of its place, and all.
const OF_PLACE: usize = 3;
const LETTERS: usize = 7;

/// How a file came into an import.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Role {
    Named,
    /// In a folder.
    Found,
    /// Another file refers to it.
    Part,
}

const ROLES: [(Role, &str); 3] = [
    (Role::Named, "file"),
    (Role::Found, "found"),
    (Role::Part, "part"),
];

#[derive(Default)]
pub(crate) struct Record {
    /// Name, role and checksum.
    pub(super) files: Vec<(String, Role, String)>,
    pub(super) namespaces: Vec<String>,
    /// The services that were known before the configuration was read: whether each is a store, and its other names.
    pub(super) traced: SortedMap<String, (bool, Vec<String>)>,
    /// The traced method and path, by `SERVICE.ENDPOINT`.
    pub(super) routes: SortedMap<String, String>,
    /// The services that names in code stand for, where the configuration does not show it.
    pub(super) aliases: SortedMap<String, String>,
    /// The services whose spans name Apache HttpClient.
    pub(super) with_apache: Vec<String>,
    pub(super) sums: SortedSet<String>,
}

impl Record {
    /// Of an import that has read these files, and has not yet added their content to the system. Each has its name and
    /// its checksum; `parts` are those that others refer to.
    pub(crate) fn new(
        configuration: &Configuration,
        parts: Vec<(String, String)>,
        namespaces: &[String],
        system: &System,
    ) -> Self {
        let added = configuration.added.iter().cloned().map(|(name, sum)| {
            let role = if configuration.is_found(&name) {
                Role::Found
            } else {
                Role::Named
            };
            (name, role, sum)
        });
        let parts = parts.into_iter().map(|(name, sum)| (name, Role::Part, sum));
        let traced = system.services.iter();
        let traced = traced.map(|it| (it.name.clone(), (it.is_store, it.aliases.clone())));
        Self {
            files: added.chain(parts).collect(),
            namespaces: namespaces.to_vec(),
            traced: traced.collect(),
            ..Self::default()
        }
    }

    /// The text of the model of this system, with the record before its `doubts`.
    pub(crate) fn written(&self, system: &System, sources: &Sources) -> String {
        let mut lines = Vec::new();
        for (name, role, sum) in &self.files {
            lines.push(format!("{} {sum} {name}", ROLES[*role as usize].1));
        }
        lines.extend(self.namespaces.iter().map(|it| format!("namespace {it}")));
        for (word, is_store) in [("traced", false), ("stores", true)] {
            let own = self.traced.iter().filter(|(_, it)| it.0 == is_store);
            let names = Vec::from_iter(own.map(|(name, (_, aliases))| {
                let others = SortedSet::from_iter(aliases.iter().filter(|it| *it != name));
                (others.iter()).fold(name.clone(), |all, alias| format!("{all}={alias}"))
            }));
            lines.extend(names.chunks(6).map(|it| format!("{word} {}", it.join(" "))));
        }
        let aliases = system.code_names.settled.iter();
        lines.extend(aliases.map(|(name, service)| format!("alias {service} {name}")));
        for service in &system.services {
            if service.client.apache == Some(Client::traced_apache()) {
                lines.push(format!("apache {}", service.name));
            }
            for endpoint in &service.endpoints {
                let route = endpoint.route.iter();
                lines.extend(
                    route.map(|it| format!("route {}.{} {it}", service.name, endpoint.name)),
                );
            }
        }
        let sums = Vec::from_iter(sums(&values::of(sources), sources).into_values());
        lines.extend(sums.chunks(15).map(|it| format!("values {}", it.concat())));
        let is_odd = |c: char| c.is_control() || c.is_whitespace();
        let line = |line: &String| format!("{INDENT}{}\n", line.replace(is_odd, " "));
        let (model, lines) = (sources.text(), String::from_iter(lines.iter().map(line)));
        let (start, end) = model.split_at(model.rfind("\ndoubts:\n").unwrap_or(model.len()));
        format!("{start}\n{TITLE}\n{lines}{end}")
    }

    /// The record in the text of a model, if it has one.
    pub(super) fn read(model: &str) -> Option<Self> {
        let mut lines = model.lines().skip_while(|line| line.trim() != TITLE);
        lines.next()?;
        let mut record = Self::default();
        for line in lines.map_while(|line| line.trim_start().strip_prefix(INDENT)) {
            let (word, rest) = line.split_once(' ').unwrap_or_default();
            let (first, others) = rest.split_once(' ').unwrap_or_default();
            if let Some((role, _)) = ROLES.iter().find(|(_, known)| *known == word) {
                record.files.push((others.into(), *role, first.into()));
            }
            match word {
                "namespace" => record.namespaces.push(rest.into()),
                "alias" => drop(record.aliases.insert(others.into(), first.into())),
                "apache" => record.with_apache.push(rest.into()),
                "route" => drop(record.routes.insert(first.into(), others.into())),
                "traced" | "stores" => record.traced.extend(rest.split(' ').map(|names| {
                    let mut names = names.split('=').map(str::to_owned);
                    (
                        names.next().unwrap_or_default(),
                        (word == "stores", names.collect()),
                    )
                })),
                "values" if rest.is_ascii() => {
                    let sums = rest.as_bytes().as_chunks::<LETTERS>().0.iter();
                    record
                        .sums
                        .extend(sums.map(|it| String::from_utf8_lossy(it).into()));
                }
                _ => {}
            }
        }
        Some(record)
    }

    /// The number of its values at whose places none of these is.
    pub(super) fn missing<'a>(&self, sums: impl Iterator<Item = &'a String>) -> usize {
        let places = SortedSet::from_iter(sums.map(|sum| &sum[..OF_PLACE]));
        let is_missing = |sum: &&String| !places.contains(&sum[..OF_PLACE]);
        self.sums.iter().filter(is_missing).count()
    }
}

/// The checksum of each item. One that is assumed as a whole has the same with any guess.
pub(super) fn sums(all: &Values, sources: &Sources) -> SortedMap<String, String> {
    let assumed = sources.assumptions().iter().flat_map(|it| &it.paths);
    let assumed = SortedSet::from_iter(assumed);
    let mut texts = SortedMap::<&String, String>::new();
    for ((item, name), value) in all.iter().filter(|(key, _)| !values::is_experiment(&key.0)) {
        let text = texts.entry(item).or_default();
        if !assumed.contains(item) {
            *text += &format!("{name}={}\n", value.text);
        }
    }
    let sum = |(item, text): (&String, String)| {
        let sum = letters(item, OF_PLACE) + &letters(&(text + item), LETTERS - OF_PLACE);
        (item.clone(), sum)
    };
    texts.into_iter().map(sum).collect()
}
