//! The results that `jmeter -l` writes, in CSV or XML, as "Introduction to listeners" in its manual has them.
//!
//! With the settings that JMeter comes with, a time stamp is the start of its request.

use super::log::CUT_OFF;
use super::{Log, Table};
use crate::system::ParseError;
use std::io::{BufRead, Read};

pub(super) const COLUMNS: [&str; 4] = ["timeStamp", "elapsed", "label", "success"];
/// How the message of a transaction controller begins.
const TRANSACTION: &str = "Number of samples in transaction";

/// Whether the first line of a file is already a sample.
pub(super) fn lacks_header(line: &str) -> bool {
    let cells = Vec::from_iter(line.split(',').take(8));
    matches!(cells[..], [time, elapsed, .., "true" | "false"]
        if cells.len() == 8 && time.len() == 13 && time.parse::<u64>().is_ok() && elapsed.parse::<u64>().is_ok())
}

pub(super) fn csv(content: &mut dyn BufRead) -> Result<Log, ParseError> {
    let (mut table, [time, elapsed, label, success]) = Table::new(content, COLUMNS)?;
    let [message, threads, thread, samples] =
        ["responseMessage", "allThreads", "threadName", "SampleCount"]
            .map(|name| table.column(name));
    let mut log = Log {
        is_coarse: true,
        ..Log::default()
    };
    let (mut parent, mut parts) = ([String::new(), String::new()], 0);
    while table.next()? {
        let (name, thread) = (table.text(label), table.text(thread));
        // Redirects and embedded resources follow their request as `LABEL-0`, `LABEL-1` and so on.
        let number = name
            .strip_prefix(&parent[0])
            .and_then(|rest| rest.strip_prefix('-'));
        let is_part = thread == parent[1]
            && number.is_some_and(|it| it.split('-').all(|it| it.parse::<u32>().is_ok()));
        if is_part || table.text(message).starts_with(TRANSACTION) {
            parts += 1;
            continue;
        }
        if let Some(samples) = samples.filter(|at| table.number(*at).is_ok_and(|count| count > 1.0))
        {
            return Err(table.wrong(samples, "1: save each sample, without `mode=Statistical`"));
        }
        let is_ok = match &*table.text(success).to_ascii_lowercase() {
            "true" => true,
            "false" => false,
            _ => return Err(table.wrong(success, "`true` or `false`")),
        };
        let (start, ms) = (table.time(time)?, table.whole(elapsed)?);
        log.is_coarse &= start.fract() == 0.0;
        add(
            &mut log,
            &name,
            [start, ms],
            is_ok,
            threads.map(|at| table.number(at)).transpose()?,
        );
        parent = [name.into_owned(), thread.into_owned()];
    }
    Ok(finish(log, parts, table.is_cut_off))
}

pub(super) fn xml(content: &mut dyn BufRead) -> Result<Log, ParseError> {
    let (mut log, mut bytes, mut line, mut parts) = (Log::default(), Vec::new(), 1, 0);
    // For each sample that is open: whether it is a request, or a part of one.
    let mut open: Vec<bool> = Vec::new();
    loop {
        line += bytes.iter().filter(|byte| **byte == b'\n').count();
        bytes.clear();
        if content.take(16 << 20).read_until(b'<', &mut bytes)? == 0 {
            return Ok(finish(log, parts, false));
        }
        let text = String::from_utf8_lossy(&bytes);
        if text.starts_with("/httpSample") || text.starts_with("/sample>") {
            open.pop();
        }
        if !matches!(
            text.split_whitespace().next(),
            Some("httpSample" | "sample")
        ) {
            continue;
        }
        let Some((tag, _)) = text.rsplit_once('>') else {
            return Ok(finish(log, parts, true));
        };
        let pieces = Vec::from_iter(tag.split('"'));
        let attribute = |name: &str| {
            let is_it = |pair: &&[&str]| {
                pair[0]
                    .split_whitespace()
                    .last()
                    .and_then(|it| it.strip_suffix('='))
                    == Some(name)
            };
            pieces.chunks_exact(2).find(is_it).map(|pair| pair[1])
        };
        let number = |name: &str| {
            attribute(name)?
                .parse()
                .ok()
                .filter(|it: &f64| (0.0..1e15).contains(it))
        };
        let is_inside = open.contains(&true);
        let is_transaction = attribute("rm").is_some_and(|it| it.starts_with(TRANSACTION));
        if !tag.ends_with('/') {
            open.push(!is_transaction);
        }
        if is_inside || is_transaction {
            parts += 1;
            continue;
        }
        let (Some(start), Some(ms), Some(label), Some(success)) =
            (number("ts"), number("t"), attribute("lb"), attribute("s"))
        else {
            let why =
                "a sample needs the numbers `ts` and `t`, `lb` and `s`: save the results with them";
            return Err(ParseError::at(line, why));
        };
        let label = label
            .replace("&lt;", "<")
            .replace("&gt;", ">")
            .replace("&amp;", "&");
        add(
            &mut log,
            &label,
            [start / 1e3, ms],
            success == "true",
            number("na"),
        );
    }
}

fn add(log: &mut Log, label: &str, [start, ms]: [f64; 2], is_ok: bool, threads: Option<f64>) {
    log.add(["", label], start, ms, is_ok);
    if let Some(threads) = threads {
        log.users.insert((start + ms / 1e3) as i64, threads);
    }
}

fn finish(mut log: Log, parts: usize, is_cut_off: bool) -> Log {
    let notes = [
        (parts > 0).then(|| {
            format!("{parts} samples are transactions or parts of a request, and are left out")
        }),
        (log.users.is_empty()).then(|| {
            "it has no `allThreads`, so its requests are taken to come whatever the answers".into()
        }),
        is_cut_off.then(|| CUT_OFF.to_owned()),
    ];
    log.notes.extend(notes.into_iter().flatten());
    log
}
