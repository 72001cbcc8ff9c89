//! Ctrl-C and SIGTERM. The first signal stops the study, so that what is finished is shown and kept; the second one
//! ends the program at once.

use crate::exit::Exit;
use std::io::{self, IsTerminal};
use std::sync::atomic::{AtomicU8, Ordering::Relaxed};
use std::sync::{Arc, OnceLock};
use study::{Progress, Stopwatch};

/// SIGINT has this number on every system.
const INTERRUPT: u8 = 2;
/// The last signal.
static SIGNAL: AtomicU8 = AtomicU8::new(INTERRUPT);
/// Since the first signal.
static FIRST: OnceLock<Stopwatch> = OnceLock::new();
/// A second signal that follows within this time is the same one: programs such as `timeout` pass on what the terminal has
/// sent to all.
const SAME_S: f64 = 0.3;

/// Makes signals stop the study.
///
/// # Errors
/// The operating system refuses.
pub(crate) fn stop_on_signal(progress: &Arc<Progress>) -> Result<(), Exit> {
    let progress = Arc::clone(progress);
    let stop = move |signal: u8| {
        SIGNAL.store(signal, Relaxed);
        if FIRST.get_or_init(Stopwatch::start).seconds() > SAME_S {
            crate::plugins::stop();
            std::process::exit(code().into());
        }
        adapters::plugin::stop_waiting();
        if progress.is_stopped() {
            return;
        }
        progress.stop();
        if io::stderr().is_terminal() {
            eprintln!("\nstopping; finished results will be shown (Ctrl-C again exits at once)");
        }
    };
    watch(stop).map_err(|error| Exit::Failed(format!("cannot watch for signals: {error}")))
}

/// Makes a write beyond the limit on file sizes fail, instead of ending the program before it can clean up.
pub(crate) fn survive_file_size_limit() {
    // If this fails, the signal keeps its usual effect.
    #[cfg(unix)]
    let _ = signal_hook::flag::register(signal_hook::consts::SIGXFSZ, Arc::default());
}

/// Whether there has been a signal.
pub(crate) fn has_come() -> bool {
    FIRST.get().is_some()
}

/// The exit code: 128 and the number of the signal, as shells have it.
pub(crate) fn code() -> u8 {
    128 + SIGNAL.load(Relaxed)
}

#[cfg(unix)]
fn watch(mut stop: impl FnMut(u8) + Send + 'static) -> io::Result<()> {
    use signal_hook::consts::{SIGINT, SIGTERM};
    let mut signals = signal_hook::iterator::Signals::new([SIGINT, SIGTERM])?;
    let listen = move || {
        for signal in signals.forever() {
            stop(u8::try_from(signal).unwrap_or(INTERRUPT));
        }
    };
    let thread = std::thread::Builder::new().name("signals".to_owned());
    thread.spawn(listen).map(|_| ())
}

#[cfg(not(unix))]
fn watch(mut stop: impl FnMut(u8) + Send + 'static) -> io::Result<()> {
    ctrlc::set_handler(move || stop(INTERRUPT)).map_err(io::Error::other)
}
