//! A kind of server: whether a program runs it, and what its settings make of it.

use super::settings::Settings;
use super::table::{NODE, SERVERS, TOMCAT};
use super::texts;
use crate::document::unread::malformed;
use crate::document::{Node, Notes};
use system::notation::Words;
use system::{Origin, Runtime, Sourced, System};

pub(super) struct Server {
    /// With the version whose defaults these are.
    pub(super) name: &'static str,
    pub(super) programs: Words,
    pub(super) images: Words,
    /// How the names of settings begin that only this server has.
    pub(super) marks: Words,
    /// The format of its settings file, and the options that name such a file.
    pub(super) format: &'static str,
    pub(super) file_options: Words,
    /// Whether it is set up in a file that nothing needs to name.
    pub(super) prefers_file: bool,
    /// What the variables begin with that stand for its options.
    pub(super) prefix: &'static str,
    pub(super) processes: Count,
    pub(super) mode: Mode,
    /// A setting, words in its value (none for any value), and the mode that they select.
    pub(super) other_modes: &'static [(Words, Words, Mode)],
    /// The same for modes that have one process, whatever `processes` says.
    pub(super) one_process_modes: &'static [(Words, Words, Mode)],
    pub(super) one_core: bool,
    /// The setting with the number of requests in a process above which it rejects new ones.
    pub(super) rejects_above: Count,
    /// If its threads are connections, and it refuses further ones: how many of them it keeps for administrators.
    pub(super) reserved_connections: Option<u32>,
    /// Whether options on its command line reach the application.
    pub(super) passes_options: bool,
    pub(super) see: &'static str,
}

pub(super) struct Count {
    /// See [`Settings::find`].
    pub(super) names: Words,
    pub(super) default: Option<u32>,
    pub(super) zero: Zero,
}

/// What a server makes of 0 processes or threads.
#[derive(Clone, Copy)]
pub(super) enum Zero {
    /// It does not start.
    Invalid,
    /// The same as without the setting.
    Default,
    /// One for each core of the machine.
    AllCores,
    /// It starts, and serves no request.
    Closed,
}

impl Count {
    pub(super) const fn with_zero(self, zero: Zero) -> Self {
        Self { zero, ..self }
    }

    /// The number in a setting; `None` if it is unknown.
    fn read(
        &self,
        (name, node): (&str, &Node),
        settings: &Settings,
        system: &mut System,
    ) -> Option<Sourced<u32>> {
        let count = settings.count(name, node, system)?;
        let value = match self.zero {
            _ if count.value > 0 => count.value,
            Zero::Invalid => {
                system.doubt_at(node, malformed(name, "0"));
                self.default?
            }
            Zero::Default => self.default?,
            Zero::AllCores => return None,
            Zero::Closed => {
                system.set(&settings.program.service, "refuse", "{}", node.origin());
                1
            }
        };
        Some(node.declares(value))
    }
}

/// How a process serves requests.
pub(super) struct Mode {
    pub(super) threads: Count,
    pub(super) blocks: bool,
}

pub(super) fn is_program(word: &str) -> bool {
    let name = super::command::program(word);
    SERVERS.iter().any(|server| server.programs.has(name))
}

/// The server of a program, and what shows that it is this one.
pub(super) fn find(settings: &Settings) -> Option<(&'static Server, Origin)> {
    let is_marked = |server: &Server| server.marks.iter().any(|mark| settings.has_any(mark));
    let has_file = |server: &Server| match server.format {
        texts::SPRING => false,
        // Applications have such settings, too.
        format @ (texts::PYTHON | texts::POSTGRESQL) => {
            settings.has_format(format) && settings.has_file_named(format)
        }
        format => settings.has_format(format),
    };
    // An image of a language may run anything; one of a store runs the store.
    let is_image = |server: &Server| {
        settings.is_image(server.images) && (server.programs.is_empty() || !settings.has_command())
    };
    let signs: [&dyn Fn(&Server) -> bool; 4] = [
        &|server| settings.runs(server.programs),
        &has_file,
        &is_image,
        &is_marked,
    ];
    let mut found = signs
        .iter()
        .filter_map(|sign| SERVERS.iter().find(|server| sign(server)));
    if let Some(server) = found.next() {
        return Some((server, Origin::Default(server.name.into())));
    }
    // Services of other languages may share a file of variables with this one.
    if settings.has_any("NODE_ENV") || settings.has_any("NODE_OPTIONS") {
        return Some((&NODE, Origin::assumed("its variables are those of Node.js")));
    }
    let is_spring = settings.has_any("spring.datasource") || settings.has_any("spring.jpa");
    let why = "Spring applications with JDBC mostly run in Tomcat";
    is_spring.then(|| (&TOMCAT, Origin::assumed(why)))
}

impl Server {
    /// `sure` is whether a command, an image or a setting names this server.
    pub(super) fn runtime(
        &self,
        settings: &Settings,
        sure: Origin,
        system: &mut System,
    ) -> Runtime {
        let single = self.selected(self.one_process_modes, settings);
        let (mode, chosen) = match single.or_else(|| self.selected(self.other_modes, settings)) {
            Some((mode, node)) => (mode, Some(node)),
            None => (&self.mode, None),
        };
        let unseen = self
            .unseen_settings(settings)
            .filter(|_| !sure.is_assumed());
        // What no setting changes is as sure as the server.
        let origin = |is_fixed: bool| match unseen {
            Some(what) if !is_fixed => Origin::Assumed(format!("{}'s default; {what}", self.name)),
            _ => sure.clone(),
        };
        let default =
            |count: &Count| Some(Sourced::new(count.default?, origin(count.names.is_empty())));
        let unknown = Sourced::assumed(1, "the number depends on the machine");
        let processes = match settings.find(self.prefix, self.processes.names) {
            _ if single.is_some() => chosen.map(|node| node.declares(1)),
            Some(found) => self
                .processes
                .read(found, settings, system)
                .or(Some(unknown)),
            None => default(&self.processes).or(Some(unknown)),
        };
        let threads = match settings.find(self.prefix, mode.threads.names) {
            Some(found) => mode.threads.read(found, settings, system),
            None => default(&mode.threads),
        };
        if let Some(found) = settings.find(self.prefix, self.rejects_above.names)
            && let Some(limit) = self.rejects_above.read(found, settings, system)
        {
            let all = limit
                .value
                .saturating_mul(processes.as_ref().map_or(1, |count| count.value));
            let text = format!("{{concurrency_limit: {{fixed: {}}}}}", all.min(1_000_000));
            system.set(&settings.program.service, "admission", text, limit.origin);
        }
        let known = threads
            .clone()
            .filter(|threads| !threads.origin.is_assumed());
        let max_connections = known.zip(self.reserved_connections).map(|(all, reserved)| {
            Sourced::new(all.value.saturating_sub(reserved).max(1), all.origin)
        });
        Runtime {
            max_connections,
            processes,
            threads,
            blocks: Some(Sourced::new(
                mode.blocks,
                chosen.map_or_else(|| origin(self.other_modes.is_empty()), Node::origin),
            )),
            one_core: Some(Sourced::new(self.one_core, sure)),
            see: Some(self.see),
            ..Runtime::default()
        }
    }

    /// The first of these modes that a setting selects, and that setting.
    fn selected<'a>(
        &self,
        modes: &'static [(Words, Words, Mode)],
        settings: &'a Settings,
    ) -> Option<(&'static Mode, &'a Node)> {
        for (names, words, mode) in modes {
            if let Some((_, node)) = settings.find(self.prefix, *names) {
                let value = settings.text(node).to_ascii_lowercase();
                if words.is_empty() || words.occur_in(&value) {
                    return Some((mode, node));
                }
            }
        }
        None
    }

    /// What may change the defaults, and was not imported.
    fn unseen_settings(&self, settings: &Settings) -> Option<&'static str> {
        if settings.has_format(self.format) {
            return None;
        }
        let is_set = |names| settings.find(self.prefix, names).is_some();
        let has_numbers = is_set(self.processes.names) || is_set(self.mode.threads.names);
        let is_started = settings.runs(self.programs) || settings.is_image(self.images);
        if self.prefers_file && !has_numbers {
            Some("its settings were not imported")
        } else if is_set(self.file_options) {
            Some("its settings file was not imported")
        } else if !is_started && !self.programs.is_empty() {
            Some("its command line is in the image")
        } else {
            None
        }
    }
}
