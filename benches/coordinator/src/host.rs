//! The child process: performs the actions of the [`Coordinator`], and decides nothing itself.

use crate::{database::Database, log::DecisionLog, step};
use anyhow::{Result, bail, ensure};
use clock::{Duration, Instant};
use protocol::two_phase_commit::{Action, Coordinator, CoordinatorConfig, Message, Outcome, Site};

/// Stock and payment, numbered by their index among the databases.
const SITES: [Site; 2] = [Site(0), Site(1)];
/// A SQL call either responds or ends the process, so neither timers nor a clock are needed.
const CONFIG: CoordinatorConfig = CoordinatorConfig {
    vote_timeout: Duration::MAX,
    resend_interval: Duration::MAX,
};
const NOW: Instant = Instant::ZERO;

/// Recovers, then places an order if the arguments name one.
pub fn run(arguments: &[String]) -> Result<()> {
    let [log_path, stock_port, payment_port, request @ ..] = arguments else {
        bail!("expected LOG STOCK_PORT PAYMENT_PORT [ORDER CUSTOMER]");
    };
    let mut databases = [
        Database::connect("stock", stock_port.parse()?)?,
        Database::connect("payment", payment_port.parse()?)?,
    ];
    let (mut log, records) = DecisionLog::open(log_path.as_ref())?;
    step::completed("log: read")?;
    let mut actions = Vec::new();
    let mut coordinator = Coordinator::recover(CONFIG, NOW, &records, &mut actions)?;
    for (site, database) in SITES.into_iter().zip(&mut databases) {
        for txn in database.prepared()? {
            coordinator.on_message(NOW, site, Message::Inquiry { txn }, &mut actions);
        }
    }
    perform(&mut coordinator, &mut log, &mut databases, &mut actions)?;

    if let [order, customer] = request {
        let txn = databases[0].next_txn()?;
        for database in &mut databases {
            database.insert_order(order.parse()?, customer.parse()?)?;
        }
        coordinator.begin(NOW, txn, &SITES, &mut actions)?;
        perform(&mut coordinator, &mut log, &mut databases, &mut actions)?;
    }
    let unfinished = coordinator.unfinished().count();
    ensure!(unfinished == 0, "{unfinished} transactions are unfinished");
    Ok(())
}

/// Performs the actions in order, and those that follow from them.
fn perform(
    coordinator: &mut Coordinator,
    log: &mut DecisionLog,
    databases: &mut [Database],
    actions: &mut Vec<Action>,
) -> Result<()> {
    while !actions.is_empty() {
        match actions.remove(0) {
            Action::Send(site, message) => {
                if let Some(response) = databases[site.0 as usize].deliver(message)? {
                    coordinator.on_message(NOW, site, response, actions);
                }
            }
            Action::Force(record, token) => {
                log.append(&record)?;
                log.sync()?;
                coordinator.on_forced(NOW, token, actions);
            }
            Action::Write(record) => log.append(&record)?,
            Action::Decided(_, Outcome::Commit) => step::completed(step::COMMIT_RESPONSE)?,
            Action::Decided(_, Outcome::Abort) => step::completed("client: aborted")?,
            Action::CancelTimer(_) => {}
            action => bail!("unexpected {action:?}"),
        }
    }
    Ok(())
}
