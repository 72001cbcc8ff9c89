//! The decision log: one record per line. A record counts only once its newline is written.

use crate::step;
use anyhow::{Context, Result, bail};
use protocol::two_phase_commit::{Record, Site, Txn};
use std::fs::{self, File};
use std::io::Write;
use std::path::Path;

pub struct DecisionLog(File);

impl DecisionLog {
    /// Opens or creates the log, cuts off a torn last line, and returns the records.
    pub fn open(path: &Path) -> Result<(Self, Vec<Record>)> {
        let file = File::options().append(true).create(true).open(path)?;
        let bytes = fs::read(path)?;
        let last_newline = bytes.iter().rposition(|&byte| byte == b'\n');
        let intact_len = last_newline.map_or(0, |index| index + 1);
        file.set_len(intact_len as u64)?;
        // Recovery may only act on stable records, and the last process may have died before its fsync.
        file.sync_all()?;
        File::open(path.parent().context("the log has no directory")?)?.sync_all()?;
        let lines = str::from_utf8(&bytes[..intact_len])?.lines();
        let records = lines.map(|line| parse(line).with_context(|| format!("bad record {line:?}")));
        Ok((Self(file), records.collect::<Result<_>>()?))
    }

    /// Appends a record in two writes, so that a kill between them leaves a torn line.
    pub fn append(&mut self, record: &Record) -> Result<()> {
        let (kind, sites): (_, &[Site]) = match record {
            Record::Commit { participants, .. } => ("commit", participants),
            Record::Abort { .. } => ("abort", &[]),
            Record::End { .. } => ("end", &[]),
            _ => bail!("{record:?} is a participant's record"),
        };
        let sites: String = sites.iter().map(|site| format!(" {}", site.0)).collect();
        let line = format!("{kind} {}{sites}\n", record.txn().0);
        // The worst place to tear a commit: it still parses, but lacks its last participant.
        let (head, tail) = line.split_at(line.rfind(' ').expect("a space follows the kind"));
        self.0.write_all(head.as_bytes())?;
        step::completed(&format!("log: {kind} partly written"))?;
        self.0.write_all(tail.as_bytes())?;
        step::completed(&format!("log: {kind} written"))
    }

    pub fn sync(&self) -> Result<()> {
        self.0.sync_all()?;
        step::completed("log: fsync")
    }
}

fn parse(line: &str) -> Option<Record> {
    let mut fields = line.split(' ');
    let (kind, txn) = (fields.next()?, Txn(fields.next()?.parse().ok()?));
    let sites = fields.map(|field| field.parse().ok().map(Site));
    let participants = sites.collect::<Option<_>>()?;
    match kind {
        "commit" => Some(Record::Commit { txn, participants }),
        "abort" => Some(Record::Abort { txn }),
        "end" => Some(Record::End { txn }),
        _ => None,
    }
}
