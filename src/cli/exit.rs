//! How the program ends: its last message, and its exit code.

use crate::{interrupt, terminal};
use std::fmt::Display;
use std::process::ExitCode;
use study::StudyError;

/// How the program ends.
pub(crate) enum Exit {
    /// All was done: 0.
    Done,
    /// Stormglass or the machine failed; this is why: 1.
    Failed(String),
    /// Bad input, with the whole message to print: 2. Clap uses the same code for bad arguments.
    BadInput(String),
    /// The objectives are not met, under `--fail-on`: 3.
    ObjectiveMissed,
    /// The requested precision was not reached; what was measured has been printed: 4.
    Imprecise,
    /// It was stopped, with a message unless a result was printed: 130 after an interrupt and 143 after SIGTERM, as
    /// for any program that a signal ends, so that a loop in a script ends too.
    Interrupted(Option<String>),
}

impl Exit {
    pub(crate) fn bad_input(why: impl Display) -> Self {
        Self::BadInput(format!("error: {why}\n"))
    }

    /// Prints the last message, and gives the exit code.
    pub(crate) fn report(self) -> ExitCode {
        let unwritten = terminal::write_error();
        if let Some(error) = &unwritten {
            terminal::eprint(&format!("error: cannot write the output: {error}\n"));
        }
        let code = match self {
            Self::Done if unwritten.is_some() => 1,
            Self::Done => 0,
            Self::Failed(why) => {
                terminal::eprint(&format!("error: {why}\n"));
                1
            }
            Self::BadInput(message) => {
                terminal::eprint(&message);
                2
            }
            Self::ObjectiveMissed => 3,
            Self::Imprecise => 4,
            Self::Interrupted(message) => {
                if let Some(message) = message {
                    terminal::eprint(&format!("{message}\n"));
                }
                interrupt::code()
            }
        };
        ExitCode::from(code)
    }
}

/// A disk that cannot be written is the machine's failure; everything else can be corrected in the input.
impl From<StudyError> for Exit {
    fn from(error: StudyError) -> Self {
        match error {
            StudyError::Stopped => Self::Interrupted(Some(error.to_string())),
            StudyError::Output { .. } => Self::Failed(error.to_string()),
            error => Self::bad_input(error),
        }
    }
}

/// How a command ends whose result has been shown and kept. `violations` are broken invariants of the simulation.
pub(crate) fn after_result(violations: u64, is_stopped: bool, is_precise: bool) -> Exit {
    if violations > 0 {
        return Exit::Failed(format!(
            "{violations} broken invariants: this is a bug in stormglass; please report it with your files. \
             `stormglass run` with the same settings and seed shows it"
        ));
    }
    match (is_stopped, is_precise) {
        (true, _) => Exit::Interrupted(None),
        (false, false) => Exit::Imprecise,
        (false, true) => Exit::Done,
    }
}
