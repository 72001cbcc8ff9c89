//! The results that `jmeter -l` writes, in CSV or XML, as "Introduction to listeners" in its manual has them.
//!
//! With the settings that JMeter comes with, a time stamp is the start of its request.

use super::log::{CUT_OFF, Outcome};
use super::{Log, MAX_LINE_BYTES, Table};
use quick_xml::events::Event;
use quick_xml::name::QName;
use quick_xml::{Reader, XmlVersion};
use std::collections::{BTreeMap, BTreeSet};
use std::io::{BufRead, Read};
use system::ParseError;
use system::notation::median;

pub(super) const COLUMNS: [&str; 4] = ["timeStamp", "elapsed", "label", "success"];
/// How the message of a transaction controller begins.
const TRANSACTION: &str = "Number of samples in transaction";
/// JMeter's default label of an HTTP sampler.
const DEFAULT_LABEL: &str = "HTTP Request";
/// A sampler without a URL that usually takes no longer than this has only run a script, or set variables.
const HELPER_MS: f64 = 1.0;
/// More groups of threads, on all engines together, are not told apart.
const MAX_GROUPS: usize = 1_000;

/// One line of CSV, or one element of XML.
struct Sample<'a> {
    label: &'a str,
    /// In seconds.
    start: f64,
    ms: f64,
    outcome: Outcome,
    is_transaction: bool,
    /// `None` if the file does not say it.
    has_url: Option<bool>,
    /// The active threads of its engine.
    threads: Option<f64>,
    /// Its engine's host, and the name of its thread.
    thread: [&'a str; 2],
}

#[derive(Default)]
struct Samples {
    requests: Log,
    transactions: Log,
    /// The number of samples that are parts of a request.
    parts: usize,
    /// The kinds of requests that have a URL, and those that have none.
    with_url: BTreeSet<u16>,
    without_url: BTreeSet<u16>,
    /// By second: the active threads of one engine.
    threads: BTreeMap<i64, f64>,
    /// By the number of a group of threads, its engine's host and its name: from when to when it ran.
    groups: BTreeMap<(u32, String, String), (f64, f64)>,
}

impl Samples {
    fn add(&mut self, sample: &Sample<'_>) {
        let Sample {
            label,
            start,
            ms,
            outcome,
            ..
        } = *sample;
        let end = start + ms / 1e3;
        if sample.is_transaction {
            self.transactions.add(["", label], start, ms, outcome);
        } else {
            let kind = self.requests.add(["", label], start, ms, outcome);
            self.with_url
                .extend((sample.has_url == Some(true)).then_some(kind));
            self.without_url
                .extend((sample.has_url == Some(false)).then_some(kind));
        }
        self.threads
            .extend(sample.threads.map(|threads| (end as i64, threads)));
        // `ENGINE-GROUP 1-7` is thread 7 of group 1; only a distributed test has the engine (`makeThread`).
        let [host, thread] = sample.thread;
        if let Some((name, numbers)) = thread.rsplit_once(' ')
            && let Some(Ok(group)) = numbers.split_once('-').map(|(group, _)| group.parse())
            && self.groups.len() < MAX_GROUPS
        {
            let key = (group, host.to_owned(), name.to_owned());
            let (from, to) = self.groups.entry(key).or_insert((start, end));
            (*from, *to) = (from.min(start), to.max(end));
        }
    }

    /// How many engines ran at a time. Each runs the whole plan, and so has its own group of each number.
    fn engines(&self, time: f64) -> usize {
        let running = self
            .groups
            .iter()
            .filter(|(_, (from, to))| (*from..=*to).contains(&time));
        let numbers = Vec::from_iter(running.map(|((number, ..), _)| *number));
        numbers.chunk_by(u32::eq).map(<[_]>::len).max().unwrap_or(1)
    }

    /// Leaves out the samples that asked no server, and returns their labels.
    fn remove_helpers(&mut self) -> Vec<String> {
        // A test of a database has quick requests, and no URL at all.
        if self.with_url.is_empty() && self.transactions.requests.is_empty() {
            return Vec::new();
        }
        let mut times = BTreeMap::from_iter(
            self.without_url
                .difference(&self.with_url)
                .map(|kind| (*kind, Vec::new())),
        );
        let Log {
            requests, kinds, ..
        } = &mut self.requests;
        for request in &*requests {
            times
                .entry(request.kind)
                .and_modify(|times| times.push(f64::from(request.ms)));
        }
        times.retain(|_, times| median(std::mem::take(times)).is_some_and(|ms| ms <= HELPER_MS));
        requests.retain(|request| !times.contains_key(&request.kind));
        let helpers = kinds.iter().filter(|(_, kind)| times.contains_key(kind));
        let helpers: Vec<_> = helpers.map(|(label, _)| (&**label, 0.0)).collect();
        system::notation::requests::settled(&helpers).names
    }

    fn finish(mut self, is_cut_off: bool) -> Log {
        let helpers = self.remove_helpers();
        let engines = self
            .threads
            .keys()
            .map(|second| self.engines(*second as f64 + 0.5));
        let engines = Vec::from_iter(engines);
        let has_requests = !self.requests.requests.is_empty();
        let (mut log, left_out) = if has_requests {
            (self.requests, self.parts + self.transactions.requests.len())
        } else {
            (self.transactions, self.parts)
        };
        let all = self.threads.into_iter().zip(&engines);
        log.users = all
            .map(|((second, threads), engines)| (second, threads * *engines as f64))
            .collect();
        log.is_coarse = log
            .requests
            .iter()
            .all(|request| request.start.fract() == 0.0);
        let notes = [
            (left_out > 0).then(|| format!("{left_out} samples are transactions or parts of a request, and are left out")),
            (!has_requests).then(|| {
                "it has only transactions, and each is treated as one request: for those of several, save the requests \
                 without `Generate parent sample`"
                    .into()
            }),
            (!helpers.is_empty()).then(|| format!("samples without a URL that take no time are left out: {}", helpers.join(", "))),
            (engines.into_iter().max().filter(|most| *most > 1)).map(|most| format!("{most} engines ran it, and each is taken to have `allThreads` users")),
            (log.users.is_empty()).then(|| {
                "it has no `allThreads`, so its requests are assumed to arrive independently of the responses".into()
            }),
            is_cut_off.then(|| CUT_OFF.to_owned()),
        ];
        log.notes.extend(notes.into_iter().flatten());
        log
    }
}

/// Whether the first line of a file is already a sample.
pub(super) fn lacks_header(line: &str) -> bool {
    let cells = Vec::from_iter(line.split(',').take(8));
    matches!(cells[..], [time, elapsed, .., "true" | "false"]
        if cells.len() == 8 && time.len() == 13 && time.parse::<u64>().is_ok() && elapsed.parse::<u64>().is_ok())
}

pub(super) fn csv(content: &mut dyn BufRead) -> Result<Log, ParseError> {
    let (mut table, [time, elapsed, label, success]) = Table::new(content, COLUMNS)?;
    let [message, threads, thread, count] =
        ["responseMessage", "allThreads", "threadName", "SampleCount"]
            .map(|name| table.column(name));
    let [status, url, host] = ["responseCode", "URL", "Hostname"].map(|name| table.column(name));
    let (mut samples, mut parent) = (Samples::default(), [String::new(), String::new()]);
    while table.next()? {
        let (name, thread) = (table.text(label), table.text(thread));
        // Redirects and embedded resources follow their request as `LABEL-0`, `LABEL-1` and so on.
        let number = name
            .strip_prefix(&*parent[0])
            .and_then(|rest| rest.strip_prefix('-'));
        let is_part = thread == parent[1]
            && number.is_some_and(|it| it.split('-').all(|it| it.parse::<u32>().is_ok()));
        if is_part {
            samples.parts += 1;
            continue;
        }
        if let Some(count) = count.filter(|at| table.number(*at).is_ok_and(|count| count > 1.0)) {
            return Err(table.wrong(count, "1: save each sample, without `mode=Statistical`"));
        }
        let is_ok = match &*table.text(success).to_ascii_lowercase() {
            "true" => true,
            "false" => false,
            _ => return Err(table.wrong(success, "`true` or `false`")),
        };
        let is_transaction = table.text(message).starts_with(TRANSACTION);
        let address = table.text(url);
        let has_url = address.contains("://");
        samples.add(&Sample {
            label: if has_url && name == DEFAULT_LABEL {
                address
            } else {
                name
            },
            start: table.time(time)?,
            ms: table.whole(elapsed)?,
            outcome: Outcome::of(is_ok, status.map(|at| table.text(at))),
            is_transaction,
            has_url: url.map(|_| has_url),
            threads: threads.map(|at| table.number(at)).transpose()?,
            thread: [table.text(host), thread],
        });
        if !is_transaction {
            parent = [name.to_owned(), thread.to_owned()];
        }
    }
    Ok(samples.finish(table.is_cut_off))
}

pub(super) fn xml(content: &mut dyn BufRead) -> Result<Log, ParseError> {
    let (mut samples, mut bytes, mut line) = (Samples::default(), Vec::new(), 1);
    let mut reader = Reader::from_reader(content.take(0));
    // How many samples are open within a request, with that request.
    let mut depth = 0_usize;
    let is_sample = |name: QName<'_>| matches!(name.as_ref(), "httpSample" | "sample");
    loop {
        line += bytes.iter().filter(|byte| **byte == b'\n').count();
        bytes.clear();
        reader.get_mut().set_limit(MAX_LINE_BYTES);
        let event = reader.read_event_into(&mut bytes);
        if reader.get_ref().limit() == 0 {
            let why = format!(
                "a value is longer than {} MiB: save the results without responses",
                MAX_LINE_BYTES >> 20
            );
            return Err(ParseError::at(line, why));
        }
        let (tag, is_open) = match event {
            Ok(Event::Start(tag)) if is_sample(tag.name()) => (tag, true),
            Ok(Event::Empty(tag)) if is_sample(tag.name()) => (tag, false),
            Ok(Event::End(tag)) if is_sample(tag.name()) => {
                depth = depth.saturating_sub(1);
                continue;
            }
            Ok(Event::Eof) => return Ok(samples.finish(false)),
            Ok(_) => continue,
            Err(quick_xml::Error::Syntax(_)) if reader.get_mut().fill_buf()?.is_empty() => {
                return Ok(samples.finish(true));
            }
            Err(_) => {
                return Err(ParseError::at(
                    line,
                    "this is not XML in UTF-8: save the results again",
                ));
            }
        };
        let attribute = |name: &str| {
            let value = tag.try_get_attribute(name).ok()??;
            Some(
                value
                    .normalized_value(XmlVersion::Implicit1_0)
                    .ok()?
                    .into_owned(),
            )
        };
        let number = |name: &str| {
            attribute(name)?
                .parse()
                .ok()
                .filter(|it: &f64| (0.0..1e15).contains(it))
        };
        let is_part = depth > 0;
        let is_transaction = attribute("rm").is_some_and(|it| it.starts_with(TRANSACTION));
        depth += usize::from(is_open && (is_part || !is_transaction));
        if is_part {
            samples.parts += 1;
            continue;
        }
        let (Some(start), Some(ms), Some(label), Some(success)) =
            (number("ts"), number("t"), attribute("lb"), attribute("s"))
        else {
            let why =
                "a sample needs the numbers `ts` and `t`, `lb` and `s`: save the results with them";
            return Err(ParseError::at(line, why));
        };
        let [host, thread] = ["hn", "tn"].map(|name| attribute(name).unwrap_or_default());
        samples.add(&Sample {
            label: &label,
            start: start / 1e3,
            ms,
            outcome: Outcome::of(success == "true", attribute("rc").as_deref()),
            is_transaction,
            has_url: Some(tag.name().as_ref() == "httpSample"),
            threads: number("na"),
            thread: [&host, &thread],
        });
    }
}
