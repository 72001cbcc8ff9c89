//! One process of a plugin: its pipes, a watchdog for its responses, and its end.

use super::locked;
use std::fmt;
use std::io::{BufRead, BufReader, Read, Write};
use std::process::{Child, ChildStdin, ChildStdout, Command, ExitStatus, Stdio};
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering::Relaxed};
use std::sync::{Arc, Mutex};
use std::thread;
use std::time::Duration;

/// The watchdog counts these, and reads no clock: a process that was suspended with us has not hung.
const TICK: Duration = Duration::from_millis(50);
/// The first line may take this many timeouts, because the command may have to build the plugin.
const TIMEOUTS_TO_START: u32 = 30;
/// How long a process has to end by itself after its input is closed.
const GRACE_MS: u32 = 500;
/// How long a response may take once the user has asked to stop.
const TIMEOUT_WHEN_STOPPING: Duration = Duration::from_millis(500);
/// A longer line is no response, and may never end.
const MAX_LINE: u64 = 4096;
/// As much of a line as an error shows.
const SHOWN: usize = 200;

static IS_STOPPING: AtomicBool = AtomicBool::new(false);

/// From now on, a plugin fails unless it responds at once.
pub fn stop_waiting() {
    IS_STOPPING.store(true, Relaxed);
}

#[derive(Debug)]
pub(super) struct Process {
    pipes: Mutex<Pipes>,
    life: Arc<Life>,
    objects: AtomicU64,
    timeout: Duration,
}

#[derive(Debug)]
struct Pipes {
    input: Option<ChildStdin>,
    output: BufReader<ChildStdout>,
    /// What goes with the next request.
    unsent: Vec<u8>,
    response: Vec<u8>,
}

/// What the watchdog shares.
#[derive(Debug)]
struct Life {
    child: Mutex<Option<Child>>,
    guard: Mutex<Option<Child>>,
    /// Counts each start and each end of a wait, so that it is odd during one.
    waits: AtomicU64,
    has_hung: AtomicBool,
}

impl Process {
    /// Errors complete the sentence "the plugin …", here and below.
    pub(super) fn start(command: &str, timeout: Duration) -> Result<Self, String> {
        let started = shell(command)
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .spawn();
        let mut child = started.map_err(|error| format!("cannot be started: {error}"))?;
        let pipes = Pipes {
            input: child.stdin.take(),
            output: BufReader::new(child.stdout.take().expect("it is piped")),
            unsent: Vec::new(),
            response: Vec::new(),
        };
        let life = Arc::new(Life {
            guard: Mutex::new(guard(&child)),
            child: Mutex::new(Some(child)),
            waits: AtomicU64::new(0),
            has_hung: AtomicBool::new(false),
        });
        let watched = Arc::clone(&life);
        let process = Self {
            pipes: Mutex::new(pipes),
            life,
            objects: AtomicU64::new(0),
            timeout,
        };
        let watchdog = thread::Builder::new().spawn(move || watched.watch(timeout));
        watchdog.map_err(|error| format!("cannot be watched: {error}"))?;
        Ok(process)
    }

    pub(super) fn next_object(&self) -> u64 {
        self.objects.fetch_add(1, Relaxed) + 1
    }

    /// Reads the line with which it starts.
    pub(super) fn greeting<T>(
        &self,
        read: impl Fn(&str) -> Result<T, &'static str>,
    ) -> Result<T, String> {
        self.exchange(&mut locked(&self.pipes), read)
    }

    pub(super) fn ask<T>(
        &self,
        request: fmt::Arguments<'_>,
        read: impl Fn(&str) -> Result<T, &'static str>,
    ) -> Result<T, String> {
        let pipes = &mut *locked(&self.pipes);
        let _ = writeln!(pipes.unsent, "{request}");
        self.exchange(pipes, read)
    }

    /// A request that has no response. It is sent with the next one that has.
    pub(super) fn tell(&self, request: fmt::Arguments<'_>) {
        let _ = writeln!(locked(&self.pipes).unsent, "{request}");
    }

    fn exchange<T>(
        &self,
        pipes: &mut Pipes,
        read: impl Fn(&str) -> Result<T, &'static str>,
    ) -> Result<T, String> {
        self.life.waits.fetch_add(1, Relaxed);
        pipes.response.clear();
        // A pipe that is broken shows as a missing response.
        if let Some(input) = &mut pipes.input {
            let _ = input.write_all(&pipes.unsent);
        }
        let _ = (&mut pipes.output)
            .take(MAX_LINE)
            .read_until(b'\n', &mut pipes.response);
        self.life.waits.fetch_add(1, Relaxed);
        let response = match pipes.response.strip_suffix(b"\n").map(str::from_utf8) {
            Some(Ok(line)) => read(line.trim_end()),
            _ => Err("one line of text"),
        };
        let expected = match response {
            Ok(_) if !pipes.output.buffer().is_empty() => {
                pipes.response.extend_from_slice(pipes.output.buffer());
                "only one line; anything else belongs on standard error"
            }
            Ok(value) => {
                pipes.unsent.clear();
                return Ok(value);
            }
            Err(expected) => expected,
        };
        Err(self.what_went_wrong(pipes, expected))
    }

    #[cold]
    fn what_went_wrong(&self, pipes: &Pipes, expected: &str) -> String {
        let shown = |text: &str| String::from_iter(text.trim_end().escape_debug().take(SHOWN));
        let (when, limit) = match String::from_utf8_lossy(&pipes.unsent).lines().next_back() {
            Some(request) => (
                format!("its response to `{}`", shown(request)),
                self.timeout,
            ),
            None => (
                "its first line".to_owned(),
                self.timeout * TIMEOUTS_TO_START,
            ),
        };
        if self.life.has_hung.load(Relaxed) {
            return format!(
                "has not written {when} within {limit:?}\n  it must flush each line; `--plugin-timeout` gives it more time"
            );
        }
        if pipes.response.is_empty() {
            let status = self
                .life
                .end(GRACE_MS)
                .map_or(String::new(), |status| format!(" ({status})"));
            return format!("ended before {when}{status}");
        }
        let response = shown(&String::from_utf8_lossy(&pipes.response));
        format!("wrote `{response}` as {when}\n  expected {expected}")
    }

    /// Closes its input, unless a request is waiting for it.
    pub(super) fn close(&self) {
        if let Ok(mut pipes) = self.pipes.try_lock() {
            pipes.input = None;
        }
    }

    pub(super) fn stop(&self) {
        self.life.end(GRACE_MS);
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        self.close();
        self.stop();
    }
}

impl Life {
    /// Ends the process if one wait lasts too long, which also ends the wait.
    fn watch(&self, timeout: Duration) {
        let (mut last, mut waited) = (0, Duration::ZERO);
        while locked(&self.child).is_some() {
            thread::sleep(TICK);
            let waits = self.waits.load(Relaxed);
            let is_same_wait = std::mem::replace(&mut last, waits) == waits && waits % 2 == 1;
            waited = if is_same_wait {
                waited + TICK
            } else {
                Duration::ZERO
            };
            let limit = if waits == 1 {
                timeout * TIMEOUTS_TO_START
            } else {
                timeout
            };
            if waited >= limit || waited >= TIMEOUT_WHEN_STOPPING && IS_STOPPING.load(Relaxed) {
                self.has_hung.store(true, Relaxed);
                self.end(0);
            }
        }
    }

    /// Kills the process and its children, if they have not ended within this time.
    fn end(&self, grace_ms: u32) -> Option<ExitStatus> {
        let mut running = locked(&self.child);
        let mut child = running.take()?;
        for _ in 0..grace_ms {
            if !matches!(child.try_wait(), Ok(None)) {
                break;
            }
            thread::sleep(Duration::from_millis(1));
        }
        kill_children(&child);
        if let Some(mut guard) = locked(&self.guard).take() {
            let _ = guard.wait();
        }
        let _ = child.kill();
        child.wait().ok()
    }
}

/// In a process group of its own, it does not get the terminal's Ctrl-C, and can be ended with all its children.
#[cfg(unix)]
fn shell(command: &str) -> Command {
    use std::os::unix::process::CommandExt;
    let mut shell = Command::new("/bin/sh");
    shell.args(["-c", command]).process_group(0);
    shell
}

/// A member of the plugin's process group, which kills that group when its input closes. The system closes it even if
/// stormglass is killed.
#[cfg(unix)]
fn guard(child: &Child) -> Option<Child> {
    use std::os::unix::process::CommandExt;
    let mut guard = shell("read -r line; kill -s KILL 0");
    guard.process_group(child.id().try_into().ok()?);
    guard
        .stdin(Stdio::piped())
        .stdout(Stdio::null())
        .stderr(Stdio::null())
        .spawn()
        .ok()
}

#[cfg(not(unix))]
fn guard(_: &Child) -> Option<Child> {
    None
}

#[cfg(unix)]
fn kill_children(child: &Child) {
    use rustix::process::{Pid, Signal, kill_process_group};
    let _ = kill_process_group(Pid::from_child(child), Signal::KILL);
}

#[cfg(not(unix))]
fn shell(command: &str) -> Command {
    let mut shell = Command::new("cmd");
    shell.args(["/C", command]);
    shell
}

#[cfg(not(unix))]
fn kill_children(child: &Child) {
    let tree = ["/F", "/T", "/PID", &child.id().to_string()];
    let _ = Command::new("taskkill").args(tree).output();
}
