//! A PostgreSQL connection as a participant: maps the protocol's messages to SQL.

use crate::step;
use anyhow::{Result, bail};
use postgres::{Client, NoTls, error::SqlState};
use protocol::two_phase_commit::{Message, Outcome, Txn, Vote};

/// A customer that both servers know.
pub const PAYING_CUSTOMER: i32 = 1;
/// A customer that the payment server does not know.
pub const REFUSED_CUSTOMER: i32 = 2;

pub struct Database {
    name: &'static str,
    client: Client,
}

impl Database {
    pub fn connect(name: &'static str, port: u16) -> Result<Self> {
        let address = format!("host=127.0.0.1 port={port} user=postgres");
        let client = Client::connect(&address, NoTls)?;
        Ok(Self { name, client })
    }

    /// The foreign key is deferred, so the server refuses an unknown customer only at `PREPARE TRANSACTION`.
    pub fn create_schema(&mut self, customers: &[i32]) -> Result<()> {
        Ok(self.client.batch_execute(&format!(
            "CREATE SEQUENCE txn_ids;
             CREATE TABLE customers (id int PRIMARY KEY);
             CREATE TABLE orders (id int PRIMARY KEY, customer int REFERENCES customers INITIALLY DEFERRED);
             INSERT INTO customers SELECT unnest(ARRAY{customers:?})"
        ))?)
    }

    /// Draws an id from a sequence, which repeats none after a crash or the loss of the decision log.
    pub fn next_txn(&mut self) -> Result<Txn> {
        let row = self.client.query_one("SELECT nextval('txn_ids')", &[])?;
        Ok(Txn(row.get::<_, i64>(0).try_into()?))
    }

    /// Does this server's part of an order, and leaves the transaction open.
    pub fn insert_order(&mut self, order: i32, customer: i32) -> Result<()> {
        let sql = format!("BEGIN; INSERT INTO orders VALUES ({order}, {customer})");
        self.client.batch_execute(&sql)?;
        step::completed(&format!("{}: INSERT", self.name))
    }

    pub fn has_order(&mut self, order: i32) -> Result<bool> {
        let sql = "SELECT FROM orders WHERE id = $1";
        Ok(self.client.query_opt(sql, &[&order])?.is_some())
    }

    pub fn prepared(&mut self) -> Result<Vec<Txn>> {
        let sql = "SELECT gid FROM pg_prepared_xacts";
        let rows = self.client.query(sql, &[])?.into_iter();
        rows.map(|row| Ok(Txn(row.get::<_, &str>(0).parse()?)))
            .collect()
    }

    /// Executes a message from the coordinator, and returns the response if the protocol has one.
    pub fn deliver(&mut self, message: Message) -> Result<Option<Message>> {
        // A decision can arrive twice; the server then no longer knows the transaction.
        const FINISHED: SqlState = SqlState::UNDEFINED_OBJECT;
        const REFUSED: SqlState = SqlState::FOREIGN_KEY_VIOLATION;
        match message {
            Message::Prepare { txn, .. } => {
                let prepared = self.execute("PREPARE TRANSACTION", txn, REFUSED)?;
                let vote = if prepared { Vote::Yes } else { Vote::No };
                Ok(Some(Message::Vote { txn, vote }))
            }
            Message::Decision { txn, outcome } => {
                let (command, response) = match outcome {
                    Outcome::Commit => ("COMMIT PREPARED", Some(Message::Ack { txn })),
                    Outcome::Abort => ("ROLLBACK PREPARED", None),
                };
                self.execute(command, txn, FINISHED)?;
                Ok(response)
            }
            _ => bail!("{message:?} does not come from a coordinator"),
        }
    }

    /// Returns `false` if the command fails with the `tolerated` error.
    fn execute(&mut self, command: &str, txn: Txn, tolerated: SqlState) -> Result<bool> {
        let (succeeded, note) = match self.client.batch_execute(&format!("{command} '{}'", txn.0)) {
            Ok(()) => (true, ""),
            Err(error) if error.code() == Some(&tolerated) => (false, " fails"),
            Err(error) => return Err(error.into()),
        };
        step::completed(&format!("{}: {command}{note}", self.name))?;
        Ok(succeeded)
    }
}
