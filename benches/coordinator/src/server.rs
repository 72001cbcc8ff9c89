//! A PostgreSQL server on loopback, which is stopped and deleted when dropped.

use anyhow::{Context, Result, ensure};
use std::os::unix::fs::MetadataExt;
use std::{env, fs, net::TcpListener, path::PathBuf, process::Command};
use tempfile::TempDir;

pub struct Server {
    pub port: u16,
    pg_ctl: PathBuf,
    directory: TempDir,
    as_root: bool,
}

impl Server {
    pub fn start() -> Result<Self> {
        let pg_ctl = find_pg_ctl().context(
            "pg_ctl is not in PATH, `pg_config --bindir` or /usr/lib/postgresql/*/bin; install the PostgreSQL server",
        )?;
        let directory = TempDir::with_prefix("coordinator-")?;
        let as_root = directory.path().metadata()?.uid() == 0;
        if as_root {
            execute(Command::new("chown").arg("postgres").arg(directory.path()))?;
        }
        let port = TcpListener::bind("127.0.0.1:0")?.local_addr()?.port();
        let server = Self {
            port,
            pg_ctl,
            directory,
            as_root,
        };
        server.control(&["init", "-o", "-A trust -U postgres --no-locale --no-sync"])?;
        let options = format!("-h 127.0.0.1 -p {port} -k '' --max_prepared_transactions=4");
        let log_path = server.directory.path().join("server.log");
        let started = server.control(&["start", "-l", "server.log", "-o", &options]);
        started.with_context(|| fs::read_to_string(log_path).unwrap_or_default())?;
        Ok(server)
    }

    fn control(&self, arguments: &[&str]) -> Result<()> {
        let mut command = Command::new(&self.pg_ctl);
        if self.as_root {
            // PostgreSQL refuses to run as root.
            command = Command::new("setpriv");
            command.args(["--reuid=postgres", "--regid=postgres", "--clear-groups"]);
            command.arg(&self.pg_ctl);
        }
        command.current_dir(&self.directory).env("PGDATA", "data");
        execute(command.args(arguments))
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        let running = self.directory.path().join("data/postmaster.pid").exists();
        if running && let Err(error) = self.control(&["stop", "-m", "immediate"]) {
            eprintln!("{error:#}");
        }
    }
}

fn find_pg_ctl() -> Option<PathBuf> {
    let mut directories =
        Vec::from_iter(env::split_paths(&env::var_os("PATH").unwrap_or_default()));
    if let Ok(output) = Command::new("pg_config").arg("--bindir").output() {
        directories.push(String::from_utf8_lossy(&output.stdout).trim().into());
    }
    if let Ok(versions) = fs::read_dir("/usr/lib/postgresql") {
        directories.extend(versions.flatten().map(|version| version.path().join("bin")));
    }
    let mut candidates = directories.iter().map(|directory| directory.join("pg_ctl"));
    candidates.find_map(|candidate| candidate.canonicalize().ok())
}

fn execute(command: &mut Command) -> Result<()> {
    let output = command.output().with_context(|| format!("{command:?}"))?;
    let stderr = String::from_utf8_lossy(&output.stderr);
    ensure!(output.status.success(), "{command:?} failed: {stderr}");
    Ok(())
}
