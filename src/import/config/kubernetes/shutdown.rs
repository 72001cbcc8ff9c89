//! How long a pod continues to serve after it was asked to stop, and when it is killed.

use super::Workload;
use super::pods::{containers, main_container, spec};
use crate::document::Node;
use crate::document::Notes;
use crate::files::file_name;
use system::notation::{Words, guess};
use system::{Origin, System};

const DEFAULT_GRACE_SECONDS: u32 = 30;
const SHELLS: Words = Words("sh bash ash dash ksh zsh");
/// Programs that run the rest of their command line.
const LAUNCHERS: Words = Words("busybox env exec");
/// Commands that end at once, and do nothing to the server.
const INSTANT_COMMANDS: Words = Words("echo printf date true : set");
/// The suffixes that GNU coreutils and BusyBox accept, with their seconds.
const SLEEP_UNITS: [(char, f64); 4] = [('s', 1.0), ('m', 60.0), ('h', 3_600.0), ('d', 86_400.0)];

/// What a `preStop` hook does.
struct Hook {
    /// The seconds for which it sleeps.
    sleeps: f64,
    /// Whether it does nothing else.
    is_understood: bool,
}

pub(super) fn add(workload: &Workload<'_>, system: &mut System) {
    let main = main_container(workload);
    // The kubelet stops each container as soon as its own hook has ended.
    for other in containers(workload).filter(|other| !std::ptr::eq(*other, main)) {
        let hook = other.at("lifecycle.preStop");
        if hook.exists() {
            hook.dismiss_all();
            let text = "this hook delays only its own container, which is not the main one";
            system.note_at(hook, text);
        }
    }
    let (node, stated) = (
        main.at("lifecycle.preStop"),
        spec(workload).get("terminationGracePeriodSeconds"),
    );
    if !node.or(stated).exists() {
        return;
    }
    let grace = stated.integer().unwrap_or(DEFAULT_GRACE_SECONDS).max(1);
    let hook = Hook::read(node);
    let mut pre_stop = within_grace(hook.sleeps, grace);
    let mut origin = node.or(stated).origin();
    if !hook.is_understood {
        node.dismiss_all();
        let text = "this `preStop` hook is not a plain `sleep`: how long the pod serves during it is an assumed value";
        system.doubt_at(node, text);
        let longest = within_grace(f64::INFINITY, grace);
        pre_stop = guess::between(pre_stop, "0s", longest, "what its preStop hook does");
        origin = Origin::Assumed(format!("the time of the hook ({})", origin.comment()));
    }
    let text = format!("{{pre_stop: {pre_stop}, grace: {grace}s}}");
    system.set(&workload.service, "shutdown", text, origin);
}

/// The time of a hook as the model writes it. One that takes longer than the grace period is killed with the pod.
fn within_grace(seconds: f64, grace: u32) -> String {
    let seconds = (seconds * 1e3).round() / 1e3;
    if seconds < f64::from(grace) {
        format!("{seconds}s")
    } else {
        format!("{}s", grace - 1)
    }
}

impl Hook {
    fn read(hook: &Node) -> Self {
        let arguments = Vec::from_iter(hook.at("exec.command").texts());
        let times = match launched(&arguments) {
            _ if !hook.exists() => Vec::new(),
            [] => vec![hook.at("sleep.seconds").integer().map(f64::from)],
            [shell, .., option, script] if is_script(shell, option) => script_times(script),
            command => vec![command_time(command)],
        };
        Self {
            sleeps: times.iter().flatten().fold(0.0, |sum, time| sum + time),
            is_understood: !times.contains(&None),
        }
    }
}

/// Whether these words make a shell run the next one, as `sh -c` and `bash -ec` do.
fn is_script(program: &str, option: &str) -> bool {
    SHELLS.has(file_name(program)) && option.starts_with('-') && option.contains('c')
}

/// A command without the programs that only launch it.
fn launched<'a, 'b>(mut command: &'a [&'b str]) -> &'a [&'b str] {
    while let [program, rest @ ..] = command
        && LAUNCHERS.has(file_name(program))
    {
        command = rest;
    }
    command
}

/// The seconds of each command of a script; `None` where they are unknown.
fn script_times(script: &str) -> Vec<Option<f64>> {
    let lines = script.lines().filter_map(|line| line.split('#').next());
    let commands = lines.flat_map(|line| line.split("&&").flat_map(|part| part.split(';')));
    let mut times = Vec::new();
    for command in commands.filter(|command| !command.trim().is_empty()) {
        let words = command.split_whitespace();
        let words = Vec::from_iter(words.map(|word| word.trim_matches(['"', '\''])));
        // Pipes, substitutions and jobs in the background run further commands.
        let is_simple = !command.contains(['|', '&', '`', '(']);
        times.push(command_time(launched(&words)).filter(|_| is_simple));
    }
    times
}

fn command_time(command: &[&str]) -> Option<f64> {
    let (program, operands) = command.split_first()?;
    match file_name(program) {
        // Several operands add up.
        "sleep" if !operands.is_empty() => operands.iter().copied().map(sleep_operand).sum(),
        program => INSTANT_COMMANDS.has(program).then_some(0.0),
    }
}

/// The seconds of `10`, `7.5`, `1.5m` or `infinity`.
fn sleep_operand(text: &str) -> Option<f64> {
    let mut units = SLEEP_UNITS.iter();
    let with_unit = units.find_map(|(unit, seconds)| Some((text.strip_suffix(*unit)?, *seconds)));
    let (number, unit) = with_unit.unwrap_or((text, 1.0));
    let number: f64 = number.parse().ok()?;
    (number >= 0.0).then_some(number * unit)
}
