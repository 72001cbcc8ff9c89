//! The settings of a program by name, from its options, its files and its variables.

use super::{command, server, texts};
use crate::document::Notes;
use crate::document::unread::{harmless, note_unread, note_unread_by_name};
use crate::document::{Node, Value};
use crate::files::{Caller, Files, Program, file_name};
use system::notation::Words;
use system::notation::units::letters;
use system::{Sourced, System};

/// Variables whose values are further options.
const OPTIONS: Words = Words(
    "GUNICORN_CMD_ARGS JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS JAVA_OPTS CATALINA_OPTS POSTGRESQL_EXTRA_FLAGS \
     MYSQL_EXTRA_FLAGS",
);

/// The sections of Spring's settings that are not an application's own.
const FRAMEWORK: Words = Words("spring server resilience4j feign management logging eureka");

/// The settings of a program, from all their sources.
pub(super) struct Settings<'a> {
    pub(super) program: &'a Program,
    pub(super) files: &'a Files,
    /// The words of the command that keeps running.
    words: Vec<String>,
    pub(super) options: Vec<(String, Node)>,
    own: Vec<&'a Caller>,
    /// The values in its files by their paths, without punctuation.
    keys: Vec<(String, &'a Node)>,
    /// In the files of Spring and PasteDeploy: the application's own keys, its connection strings and its clients' timeouts.
    properties: Vec<(String, &'a Node)>,
}

impl<'a> Settings<'a> {
    pub(super) fn new(program: &'a Program, own: Vec<&'a Caller>, files: &'a Files) -> Self {
        let mut settings = Self {
            program,
            files,
            words: Vec::new(),
            options: Vec::new(),
            keys: Vec::new(),
            properties: Vec::new(),
            own,
        };
        for file in &settings.own {
            let mut keys = Vec::new();
            flatten("", &file.document, &mut keys);
            for (path, value) in keys {
                settings.keys.push((letters(&path), value));
                let section = path.split('.').next().unwrap_or_default();
                let is_own = !FRAMEWORK.has(section)
                    || path.starts_with("spring.http.client")
                    || path.starts_with("spring.data")
                        && (path.ends_with("url") || path.ends_with("uri"));
                if file.format.has_profiles && is_own {
                    settings.properties.push((path, value));
                } else if file.format.name == texts::PASTE {
                    // Kinto calls its database `storage`.
                    let name = path.replace("kinto.storage_", "db_");
                    settings.properties.push((name, value));
                }
            }
        }
        let further = OPTIONS.iter().filter_map(|name| settings.variable(name));
        let further = settings.split(further);
        let all = settings.split(program.entrypoint.iter().chain(&program.arguments));
        // Commands before the server prepare it, and those behind it keep the container alive.
        let prepares = |(word, _): &(String, _)| matches!(&**word, "install" | "ci" | "add");
        let idles = |(word, _): &(String, _)| matches!(&**word, "wait" | "tail" | "sleep" | "tee");
        let mut commands = all.rsplit(|(word, _)| word == ";");
        let last = commands.find(|words| {
            words.first().is_some_and(|first| !idles(first)) && !words.iter().any(prepares)
        });
        let last = last.unwrap_or_default();
        // The options of a wrapper are not those of the server.
        let start = last.iter().position(|(word, _)| server::is_program(word));
        for words in [&further, &last[start.unwrap_or(0)..]] {
            let texts: Vec<&str> = words.iter().map(|(word, _)| &**word).collect();
            for (name, value, at) in command::options(&texts) {
                let value = words[at].1.with(Value::Text(value.to_owned()));
                settings.options.push((name.to_owned(), value));
            }
        }
        settings.words = last.iter().map(|(word, _)| word.clone()).collect();
        settings
    }

    /// What the application may read itself, so that only the names tell what it is: its variables and properties.
    pub(super) fn named(&self) -> impl Iterator<Item = (&str, &Node)> {
        let variables = self.program.variables.iter();
        let variables = variables.map(|(name, value)| (&**name, value));
        variables.chain(
            self.properties
                .iter()
                .map(|(name, value)| (&**name, *value)),
        )
    }

    /// The words of some texts, each with its place.
    fn split(&self, parts: impl Iterator<Item = &'a Node>) -> Vec<(String, &'a Node)> {
        let mut all = Vec::new();
        for part in parts {
            let words = command::words(&self.text(part));
            all.extend(words.into_iter().map(|word| (word, part)));
        }
        all
    }

    /// Whether the command has one of these programs, behind whatever wraps it.
    pub(super) fn runs(&self, programs: Words) -> bool {
        let mut words = self.words.iter().enumerate();
        words.any(|(at, word)| {
            // `--host postgres` and `gosu node` name no program.
            let before = at.checked_sub(1).map_or("", |at| &*self.words[at]);
            let is_value = Words("gosu su-exec -h --host --user -u").has(before);
            !is_value && programs.has(command::program(word))
        })
    }

    /// Whether it has a command that replaces that of its image, and not only options for it.
    pub(super) fn has_command(&self) -> bool {
        self.words
            .first()
            .is_some_and(|word| !word.starts_with('-'))
    }

    /// Whether the image has one of these names; `:fpm` is a word of its tag.
    pub(super) fn is_image(&self, names: Words) -> bool {
        let image = file_name(&self.program.image);
        let (name, tag) = image.split_once([':', '@']).unwrap_or((image, ""));
        names.iter().any(|known| match known.strip_prefix(':') {
            Some(word) => tag.split('-').any(|part| part == word),
            None => known == name,
        })
    }

    pub(super) fn has_format(&self, name: &str) -> bool {
        let is_spring = name == texts::SPRING;
        self.own
            .iter()
            .any(|file| file.format.name == name || is_spring && file.format.has_profiles)
    }

    /// Its settings of Spring.
    pub(super) fn of_spring(&self) -> impl Iterator<Item = &Node> {
        let own = self.own.iter().filter(|file| file.format.has_profiles);
        own.map(|file| &file.document)
    }

    /// Whether it has a file whose name begins like that of this format.
    pub(super) fn has_file_named(&self, format: &str) -> bool {
        let mut names = self.own.iter().map(|file| file_name(file.document.file()));
        names.any(|name| letters(name).starts_with(&letters(format)))
    }

    /// Whether the name of any setting begins like this, in any spelling.
    pub(super) fn has_any(&self, start: &str) -> bool {
        let start = letters(start);
        let named = self.options.iter().chain(&self.program.variables);
        let mut names = named.map(|(name, _)| letters(name));
        names.any(|name| name.starts_with(&start))
            || self.keys.iter().any(|(name, _)| name.starts_with(&start))
    }

    pub(super) fn variable(&self, name: &str) -> Option<&'a Node> {
        let mut variables = self.program.variables.iter();
        let found = variables.find(|(known, _)| known == name);
        found.map(|(_, value)| value)
    }

    /// The setting with one of these names, in any spelling: an option, otherwise a key in a file, otherwise a
    /// variable with this prefix. `-w` is an option only, and `$NAME` a variable without the prefix.
    pub(super) fn find(&self, prefix: &str, names: Words) -> Option<(&str, &Node)> {
        let long = names.iter().filter(|name| !name.starts_with(['-', '$']));
        let long: Vec<(&str, String)> = long.map(|name| (name, letters(name))).collect();
        let named = |plain: &str| Some(long.iter().find(|(_, known)| known == plain)?.0);
        let mut found: Vec<(&str, &Node)> = Vec::new();
        for (name, value) in self.options.iter().rev() {
            if names.has(name) || named(&letters(name)).is_some() {
                found.push((name, value));
            }
        }
        for (key, value) in self.keys.iter().rev() {
            found.extend(named(key).map(|name| (name, *value)));
        }
        for (name, value) in &self.program.variables {
            let rest = name.to_ascii_uppercase();
            let rest = rest.strip_prefix(prefix).map(letters);
            if rest.is_some_and(|rest| named(&rest).is_some()) {
                found.push((name, value));
            }
        }
        for name in names.iter().filter_map(|name| name.strip_prefix('$')) {
            found.extend(self.variable(name).map(|value| (name, value)));
        }
        // Those that another one overrides have no effect.
        found.retain(|(_, value)| !value.str().is_empty());
        found.first().copied()
    }

    /// Lists the long options that nothing has read. Those of an unknown program are judged by their names.
    pub(super) fn note_unread_options(&self, is_known_server: bool, system: &mut System) {
        let long = self
            .options
            .iter()
            .filter(|(name, _)| name.starts_with("--") || !name.starts_with('-'))
            .filter(|(name, _)| !name.trim_start_matches('-').is_empty());
        let options =
            long.map(|(name, value)| (name.trim_start_matches('-').to_owned(), value.clone()));
        let options = Node::new(0, Value::Map(options.collect()));
        options.dismiss(harmless::SERVERS);
        if is_known_server {
            note_unread(&options, system);
        } else {
            note_unread_by_name(&options, system);
        }
    }

    /// A value with the variables in it replaced.
    pub(super) fn text(&self, value: &Node) -> String {
        let value_of = |name: &str| {
            let own = self.variable(name).map(|value| value.str().to_owned());
            let property = || {
                let found = self.keys.iter().rfind(|(key, _)| *key == letters(name));
                found.map(|(_, value)| value.str().to_owned())
            };
            own.or_else(|| self.files.variable(name)).or_else(property)
        };
        command::expanded(value.str(), &value_of).trim().to_owned()
    }

    /// A number, which may be 0. Any other value is a doubt, without its text.
    pub(super) fn count(
        &self,
        name: &str,
        value: &Node,
        system: &mut System,
    ) -> Option<Sourced<u32>> {
        let text = self.text(value);
        // Puma has the least and the most: `5:16`. Celery has the most first: `16,5`.
        let most = text.rsplit(':').next().unwrap_or_default();
        let most = most
            .split_once(',')
            .filter(|_| letters(name).ends_with("autoscale"))
            .map_or(most, |(most, _)| most);
        let Ok(count) = most.parse::<u32>() else {
            let text = format!(
                "`{name}` is not a plain number (it may depend on the machine): its value is unknown"
            );
            system.doubt_at(value, text);
            return None;
        };
        Some(value.declares(count.min(1_000_000)))
    }
}

fn flatten<'a>(path: &str, node: &'a Node, keys: &mut Vec<(String, &'a Node)>) {
    for (key, value) in node.entries() {
        flatten(format!("{path}.{key}").trim_start_matches('.'), value, keys);
    }
    if matches!(node.value, Value::Text(_)) {
        keys.push((path.to_owned(), node));
    }
}
