//! `--threads`, and the pool in which a command runs from its first read to its last file.

use crate::exit::Exit;
use clap::{Arg, ArgMatches, Command};

const FLAG: &str = "threads";
/// The commands that have no work to share. All others take the flag.
const ON_ONE_THREAD: [&str; 5] = ["new", "trace", "schema", "completions", "man"];
/// That of a main thread.
const STACK_BYTES: usize = 8 << 20;

/// Gives a command the flag, if it can use several threads.
pub(crate) fn with_flag(command: Command) -> Command {
    if ON_ONE_THREAD.contains(&command.get_name()) {
        return command;
    }
    let flag = Arg::new(FLAG)
        .long(FLAG)
        .value_name("N")
        .value_parser(clap::value_parser!(u16).range(1..))
        .help("Number of threads; the results do not depend on it [default: one for each core]")
        .help_heading(None);
    command.arg(flag)
}

/// The number of threads for a command line; `None` is one for each core.
pub(crate) fn count(matches: &ArgMatches) -> Option<u16> {
    let (name, flags) = matches.subcommand()?;
    if ON_ONE_THREAD.contains(&name) {
        return Some(1);
    }
    flags.get_one(FLAG).copied()
}

/// Runs a command on so many threads.
pub(crate) fn run_on(count: Option<u16>, command: impl FnOnce() -> Exit + Send) -> Exit {
    let builder = rayon::ThreadPoolBuilder::new()
        .num_threads(count.map_or(0, usize::from))
        .stack_size(STACK_BYTES);
    match builder.build() {
        Ok(pool) => pool.install(command),
        Err(error) => Exit::Failed(format!("cannot start threads: {error}")),
    }
}
