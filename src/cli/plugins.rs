//! `--plugin`, the only way to have stormglass start a program that decides for a policy.

use crate::exit::Exit;
use crate::terminal;
use adapters::plugin::{Failure, Plugin};
use api::Project;
use std::io::{self, IsTerminal};
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::sync::{Arc, OnceLock};
use std::time::Duration;
use study::{keep_in_commands, plugin_flag, shell_line};

/// Those of this command line, which all its projects share.
static PLUGINS: OnceLock<Vec<Arc<Plugin>>> = OnceLock::new();
/// `--plugin-timeout`, unless it has its default.
static TIMEOUT_FLAG: OnceLock<Option<String>> = OnceLock::new();

const DEFAULT_TIMEOUT: Duration = Duration::from_secs(10);
const MAX_TIMEOUT: Duration = Duration::from_hours(24);

/// The programs that decide for `custom` layers and balancers.
#[derive(clap::Args, Clone, Debug)]
pub(crate) struct Plugins {
    /// Run COMMAND, and let it decide for each `custom` layer or balancer whose `implementation` is NAME.
    #[arg(long = "plugin", value_name = "NAME=COMMAND", value_parser = name_and_command)]
    commands: Vec<(String, String)>,

    /// How long a plugin may take for a response; it has 30 times as long to start.
    #[arg(long, value_name = "TIME", default_value = "10s", value_parser = timeout, hide_short_help = true)]
    plugin_timeout: Duration,
}

fn name_and_command(text: &str) -> Result<(String, String), String> {
    let is_name = |name: &str| !name.is_empty() && !name.contains([' ', '/']);
    match text.split_once('=') {
        Some((name, command)) if is_name(name) && !command.trim().is_empty() => {
            Ok((name.to_owned(), command.to_owned()))
        }
        _ => {
            Err("write a name and a command, such as `gobreaker=plugins/gobreaker/run`".to_owned())
        }
    }
}

fn timeout(text: &str) -> Result<Duration, String> {
    let time = Duration::from_nanos(model::parse_duration(text)?.as_nanos());
    let is_in_range = !time.is_zero() && time <= MAX_TIMEOUT;
    is_in_range
        .then_some(time)
        .ok_or("it must be above 0, and at most 24h".to_owned())
}

impl Plugins {
    /// Lets the models of a project name the plugins. Of two with the same name, the last counts.
    pub(crate) fn add_to(&self, project: Project) -> Project {
        let new = |(name, command): &(String, String)| {
            let thread_number = || rayon::current_thread_index().unwrap_or(0);
            Plugin::new(name, command, self.plugin_timeout, thread_number)
        };
        TIMEOUT_FLAG.get_or_init(|| self.timeout_flag());
        keep_in_commands(flags_of_results);
        let plugins = PLUGINS.get_or_init(|| self.commands.iter().map(new).collect());
        project.with_registry(|known| {
            plugins
                .iter()
                .fold(known, |known, plugin| plugin.register(known))
        })
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.commands.is_empty()
    }

    /// The same flags for another command line.
    pub(crate) fn words(&self) -> Vec<String> {
        let flags = self
            .commands
            .iter()
            .map(|(name, command)| format!("--plugin={name}={command}"));
        flags.chain(self.timeout_flag()).collect()
    }

    fn timeout_flag(&self) -> Option<String> {
        let ms = self.plugin_timeout.as_millis().max(1);
        (self.plugin_timeout != DEFAULT_TIMEOUT).then(|| format!("--plugin-timeout={ms}ms"))
    }
}

/// The flags as results have them: with the name and the version of each plugin, and without its command.
fn flags_of_results() -> String {
    let plugins = all().iter().map(|plugin| flag_of_results(plugin));
    let flags = plugins.chain(TIMEOUT_FLAG.get().cloned().flatten());
    flags.map(|flag| format!(" {flag}")).collect()
}

fn flag_of_results(plugin: &Plugin) -> String {
    plugin_flag(plugin.name(), plugin.version())
}

/// A text for the terminal of the user who has typed the commands of the plugins, so that its commands can be copied.
pub(crate) fn with_commands(text: &str) -> String {
    // A plugin is started for its version, so only a text with such a flag may ask for that.
    let plugins = all().iter().filter(|_| text.contains("--plugin="));
    plugins.fold(text.to_owned(), |text, plugin| {
        let typed = format!("--plugin={}={}", plugin.name(), plugin.command());
        text.replace(&flag_of_results(plugin), &shell_line([&*typed]))
    })
}

fn all() -> &'static [Arc<Plugin>] {
    PLUGINS.get().map_or(&[], Vec::as_slice)
}

/// The name and the version of each, sorted.
pub(crate) fn versions() -> Vec<String> {
    let mut versions = Vec::from_iter(
        all()
            .iter()
            .map(|plugin| format!("{} {}", plugin.name(), plugin.version())),
    );
    versions.sort();
    versions
}

pub(crate) fn stop() {
    all().iter().for_each(|plugin| plugin.stop());
}

/// Describes a failure. The command of the plugin may hold a secret, so it is shown only on a terminal and stays out of logs.
fn explained(failure: &Failure) -> String {
    match all().iter().rfind(|plugin| plugin.name() == failure.plugin) {
        Some(plugin) if io::stderr().is_terminal() => {
            format!("{failure}\n  its command is: {}", plugin.command())
        }
        _ => failure.to_string(),
    }
}

/// Runs a command, which the failure of a plugin may end at any point, and then ends all plugins.
pub(crate) fn around(command: impl FnOnce() -> Exit) -> Exit {
    let ended = catch_unwind(AssertUnwindSafe(command));
    stop();
    let exit = ended.unwrap_or_else(|payload| match payload.downcast::<Failure>() {
        Ok(_) if crate::interrupt::has_come() => {
            Exit::Interrupted(Some("stopped while waiting for a plugin".to_owned()))
        }
        Ok(failure) => Exit::Failed(explained(&failure)),
        Err(panic) => resume_unwind(panic),
    });
    for plugin in all()
        .iter()
        .filter(|it| matches!(exit, Exit::Done) && !it.is_used())
    {
        let name = plugin.name();
        terminal::eprint(&format!(
            "warning: the plugin `{name}` had no effect: no layer or balancer is `custom: {{implementation: {name}}}`\n"
        ));
    }
    exit
}
