//! Kill points: the child process reports each step, then waits until its parent resumes or kills it.

use anyhow::{Context, Result, ensure};
use std::io::{self, BufRead, BufReader, Write};
use std::process::{Command, Stdio};

/// The response to the client, whose role the parent plays.
pub const COMMIT_RESPONSE: &str = "client: committed";

/// In the child: reports a completed step and waits for the parent.
pub fn completed(step: &str) -> Result<()> {
    writeln!(io::stdout(), "{step}")?;
    io::stdin().lines().next().context("the parent is gone")??;
    Ok(())
}

/// In the parent: runs a child to its end, or sends it SIGKILL after `kill_after` steps. Returns its steps.
pub fn run(mut command: Command, kill_after: Option<usize>) -> Result<Vec<String>> {
    command.stdin(Stdio::piped()).stdout(Stdio::piped());
    let mut child = command.spawn()?;
    let mut resume = child.stdin.take().expect("stdin is piped");
    let reports = BufReader::new(child.stdout.take().expect("stdout is piped"));
    let mut steps = Vec::new();
    for step in reports.lines() {
        steps.push(step?);
        if kill_after == Some(steps.len()) {
            child.kill()?;
            child.wait()?;
            return Ok(steps);
        }
        writeln!(resume)?;
    }
    let status = child.wait()?;
    ensure!(status.success(), "coordinator: {status} after {steps:?}");
    ensure!(kill_after.is_none(), "kill point not reached: {steps:?}");
    Ok(steps)
}
