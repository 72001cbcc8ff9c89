//! Reads the results of load tests, and cuts them into steps of steady load.
//!
//! A file has a line for each request (`log`), totals for each second (`locust`), or only the totals of the whole test.
//! No error quotes a value, as any may be a secret.
//!
//! Failed assertions and 4xx responses other than 408, 429, 460 and 499 lower the availability, but do not count as overload. Locust
//! records no status codes, so its failures count as overload only if they are slow or vary with the load.
#![allow(
    missing_docs,
    reason = "many items are public only to other crates and tests of stormglass"
)]

mod jmeter;
mod k6;
mod kinds;
mod locust;
mod log;
mod stretches;
mod table;
mod traced;

pub use kinds::add_kinds;
pub use traced::add_traced;

use self::table::Table;
use log::Log;
use std::io::BufRead;
use system::notation::names::shown;
use system::{LoadStep, Note, ParseError, System};

const READ: &str = "results of k6, Locust and JMeter are read";

/// Each line is held in memory. One with the body of a response is still far shorter.
const MAX_LINE_BYTES: u64 = 16 << 20;

const NO_REQUEST: &str = "it has no request: export the results of a test that has run";

const VEGETA: &str = "the output of vegeta: write its requests as CSV with the columns timeStamp, elapsed (in ms), label and success";

/// The kind of a file of a load generator.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Format {
    K6Json,
    K6Csv,
    K6Summary,
    LocustStats,
    LocustHistory,
    /// Its lists of failures and exceptions.
    LocustErrors,
    JmeterCsv,
    JmeterXml,
    /// One that is not read: what it is, and what to do.
    Other(&'static str),
}

impl Format {
    /// That of a file that begins like this.
    pub fn of(head: &[u8]) -> Option<Self> {
        let head = String::from_utf8_lossy(&head[..head.len().min(64 << 10)]);
        let head = head.trim_start_matches('\u{feff}').trim_start();
        let has = |parts: &[&str]| parts.iter().all(|part| head.contains(part));
        let has_columns = |names: &[&str]| ::table::Table::separator(head, names).is_some();
        let first = head.lines().next().unwrap_or_default();
        Some(if head.starts_with('{') {
            let has_type = has(&["\"Point\""]) || has(&["\"Metric\""]);
            if has_type && has(&["\"metric\"", "\"data\"", "\"type\""]) && !has(&["\"resultType\""])
            {
                Self::K6Json
            } else if has(&["\"root_group\""]) || has(&["\"metrics\"", "\"http_req_duration"]) {
                Self::K6Summary
            } else if first.starts_with("{\"attack\":") {
                Self::Other(VEGETA)
            } else {
                return None;
            }
        } else if head.starts_with('<') {
            has(&["<testResults"]).then_some(Self::JmeterXml)?
        } else if has_columns(&k6::COLUMNS[..2]) {
            Self::K6Csv
        } else if has_columns(&locust::HISTORY[..2]) {
            Self::LocustHistory
        } else if has_columns(&locust::STATS[..2]) {
            Self::LocustStats
        } else if has_columns(&["Method", "Name", "Error", "Occurrences"])
            || has_columns(&["Count", "Message", "Traceback"])
        {
            Self::LocustErrors
        } else if has_columns(&jmeter::COLUMNS[..2]) {
            Self::JmeterCsv
        } else if has_columns(&["Label", "# Samples"]) {
            Self::Other(
                "a report of JMeter, without the times of its requests: give the file that `jmeter -l` writes",
            )
        } else if jmeter::lacks_header(first) {
            Self::Other(
                "results of JMeter without a header: set `jmeter.save.saveservice.print_field_names=true`",
            )
        } else if has_columns(&["Name", "# requests"]) {
            Self::Other(
                "results of Locust before version 1: run a later one with `--csv NAME --csv-full-history`",
            )
        } else if head.lines().take(20).any(|line| line.starts_with("RUN\t"))
            // The binary log begins with the type of its first record, and the length and the text of the version.
            || matches!(head.as_bytes(), [0, 0, 0, 0, 5..=20, b'3'..=b'9', b'.', ..])
        {
            Self::Other(
                "a log of Gatling: write its requests as CSV with the columns timeStamp, elapsed, label and success",
            )
        } else if is_of_vegeta(first) {
            Self::Other(VEGETA)
        } else if first.contains(" INFO ")
            && (first.contains(" o.a.j.") || first.contains(" - jmeter."))
        {
            Self::Other(
                "the log of JMeter, without its requests: give the file that `jmeter -l` writes",
            )
        } else if first.starts_with("Running ") && first.contains(" test @ ") {
            Self::Other(
                "the output of wrk: write its metrics into a table for `fit --to`, with the columns metric and value",
            )
        } else if has(&["http_req_duration..", "avg="]) {
            Self::Other("the text that k6 prints: run it with `--out json=FILE`")
        } else {
            return None;
        })
    }
}

/// Whether a line begins as those of `vegeta encode --to csv` do: nanoseconds, status, latency, bytes out and in.
fn is_of_vegeta(line: &str) -> bool {
    let numbers = line.split(',').map_while(|cell| cell.parse::<u64>().ok());
    matches!(
        Vec::from_iter(numbers)[..],
        [1_000_000_000_000_000_000..=u64::MAX, 0 | 100..600, _, _, _]
    )
}

/// What a file shows.
#[derive(Default)]
struct Found {
    steps: Vec<LoadStep>,
    notes: Vec<String>,
    /// Its first and its last second; `None` for a summary.
    during: Option<(f64, f64)>,
}

/// The results in all files.
#[derive(Default)]
pub struct LoadTests(Vec<(String, Found)>);

impl LoadTests {
    /// Adds a file; returns what it is.
    pub fn add(
        &mut self,
        name: &str,
        format: Format,
        content: &mut dyn BufRead,
    ) -> Result<&'static str, ParseError> {
        let (tool, found) = match format {
            Format::K6Json => ("a load test of k6", k6::json(content)?.steps()?),
            Format::K6Csv => ("a load test of k6", k6::csv(content)?.steps()?),
            Format::K6Summary => ("a summary of k6", k6::summary(content)?),
            Format::LocustStats => ("a summary of Locust", locust::stats(content)?),
            Format::LocustHistory => ("a load test of Locust", locust::history(content)?),
            Format::LocustErrors => return Ok("errors of Locust, which are not needed"),
            Format::JmeterCsv => ("a load test of JMeter", jmeter::csv(content)?.steps()?),
            Format::JmeterXml => ("a load test of JMeter", jmeter::xml(content)?.steps()?),
            Format::Other(what) => {
                return Err(ParseError::of_file(format!("this is {what}. Only {READ}")));
            }
        };
        self.0.push((name.to_owned(), found));
        Ok(tool)
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Adds the steps of all files, and returns the notes that it has added. A test counts once, however many of its files there are.
    pub fn finish(self, system: &mut System) -> Vec<Note> {
        let before = system.notes.len();
        let has_details = self
            .0
            .iter()
            .any(|(_, it)| it.during.is_some() && !it.steps.is_empty());
        let mut taken: Vec<(String, f64, f64)> = Vec::new();
        for (name, found) in self.0 {
            if let Some((from, to)) = found.during {
                let overlaps = |other: &&(String, f64, f64)| {
                    to.min(other.2) - from.max(other.1) > (to - from) / 2.0
                };
                if let Some((other, ..)) = taken.iter().find(overlaps) {
                    let text = format!(
                        "is of the same time as {other}, and is left out; join the lines of several load generators in one file"
                    );
                    system.note(name, text);
                    continue;
                }
                taken.push((name.clone(), from, to));
            } else if has_details {
                system.note(
                    name,
                    "is only a summary, and is left out for the files that show the steps",
                );
                continue;
            }
            for text in found.notes {
                system.note(&name, text);
            }
            let named = |step| LoadStep {
                source: shown(&name),
                ..step
            };
            system.steps.extend(found.steps.into_iter().map(named));
        }
        let shown = |note: &Note| Note {
            about: shown(&note.about),
            text: shown(&note.text),
        };
        system.notes[before..].iter().map(shown).collect()
    }
}
