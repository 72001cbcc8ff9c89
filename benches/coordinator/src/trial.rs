//! One trial: places an order, injects the faults, recovers, and reads the result from the servers' tables.

use crate::database::{Database, PAYING_CUSTOMER, REFUSED_CUSTOMER};
use crate::{server::Server, step};
use anyhow::{Result, ensure};
use signal_hook::consts::{SIGHUP, SIGINT, SIGTERM};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::{env, fs, process::Command};
use tempfile::{NamedTempFile, TempPath};

#[derive(Clone, Copy, Default, Debug)]
pub struct Faults {
    pub kill_order_after: Option<usize>,
    pub kill_recovery_after: Option<usize>,
    pub delete_log: bool,
}

/// The final state of an order. Only the first two are correct.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum State {
    OnBoth,
    OnNeither,
    HalfDone,
    StillPrepared,
    LostCommit,
}

pub struct Trial {
    pub order_steps: Vec<String>,
    pub prepared_after_kill: usize,
    pub recovery_steps: usize,
    pub state: State,
}

pub struct Testbed {
    stock: Database,
    payment: Database,
    servers: [Server; 2],
    /// Shared by all trials, so that records are also appended where a torn line was.
    log_path: TempPath,
    last_order: i32,
    /// Turns a signal into an error, so that the servers are dropped.
    interrupted: Arc<AtomicBool>,
}

impl Testbed {
    pub fn start() -> Result<Self> {
        let interrupted = Arc::default();
        for signal in [SIGHUP, SIGINT, SIGTERM] {
            signal_hook::flag::register(signal, Arc::clone(&interrupted))?;
        }
        let servers = [Server::start()?, Server::start()?];
        let mut stock = Database::connect("stock", servers[0].port)?;
        let mut payment = Database::connect("payment", servers[1].port)?;
        stock.create_schema(&[PAYING_CUSTOMER, REFUSED_CUSTOMER])?;
        payment.create_schema(&[PAYING_CUSTOMER])?;
        let log_path = NamedTempFile::with_prefix("coordinator-")?.into_temp_path();
        Ok(Self {
            stock,
            payment,
            servers,
            log_path,
            last_order: 0,
            interrupted,
        })
    }

    pub fn run(&mut self, customer: i32, faults: Faults) -> Result<Trial> {
        ensure!(!self.interrupted.load(Ordering::Relaxed), "interrupted");
        self.last_order += 1;
        let order = self.last_order;
        let order_steps = self.run_child(&[order, customer], faults.kill_order_after)?;
        let prepared_after_kill = self.count_prepared()?;
        if faults.delete_log {
            fs::remove_file(&self.log_path)?;
        }
        let mut recovery_steps = self.run_child(&[], faults.kill_recovery_after)?;
        if faults.kill_recovery_after.is_some() {
            recovery_steps.extend(self.run_child(&[], None)?);
        }
        let mut reports = order_steps.iter().chain(&recovery_steps);
        let told_committed = reports.any(|report| report == step::COMMIT_RESPONSE);
        let state = match (self.stock.has_order(order)?, self.payment.has_order(order)?) {
            _ if self.count_prepared()? > 0 => State::StillPrepared,
            (true, true) => State::OnBoth,
            (false, false) if told_committed => State::LostCommit,
            (false, false) => State::OnNeither,
            _ => State::HalfDone,
        };
        Ok(Trial {
            order_steps,
            prepared_after_kill,
            recovery_steps: recovery_steps.len(),
            state,
        })
    }

    fn run_child(&self, request: &[i32], kill_after: Option<usize>) -> Result<Vec<String>> {
        let mut command = Command::new(env::current_exe()?);
        command.arg("child").arg(&self.log_path);
        command.args(self.servers.iter().map(|server| server.port.to_string()));
        command.args(request.iter().map(i32::to_string));
        step::run(command, kill_after)
    }

    fn count_prepared(&mut self) -> Result<usize> {
        Ok(self.stock.prepared()?.len() + self.payment.prepared()?.len())
    }
}
