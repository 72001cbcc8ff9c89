//! Asks a server of Prometheus for the metrics that `import` knows. The answers are files, as if someone had saved them.

mod client;

use crate::exit::Exit;
use client::{Client, Failure};
use flate2::write::GzEncoder;
use import::{Catalog, Description, MetricQuery, NamedMetric, Redaction};
use indicatif::{ProgressBar, ProgressStyle};
use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};
use std::io::{self, IsTerminal, Write};
use std::path::{Path, PathBuf};
use std::time::UNIX_EPOCH;

/// The points of a series whose course matters, and of any other. Prometheus allows 11,000.
const POINTS: u64 = 720;
const FEW_POINTS: u64 = 48;
/// A rate is taken over four scrapes, or over three where four take more seconds than this. Prometheus ends a series after
/// that long without a scrape.
const LONGEST_WINDOW: u64 = 300;
const HOUR: u64 = 3600;

/// Options for an address.
#[derive(clap::Args, Debug)]
#[command(next_help_heading = "Querying Prometheus")]
pub(crate) struct PrometheusArgs {
    /// The start: a duration before the end, such as `6h`, or a time, such as `2026-03-14T12:00:00Z` [default: 1h].
    #[arg(long, value_name = "TIME", value_parser = time)]
    since: Option<Time>,

    /// The end: a duration before now, or a time [default: now].
    #[arg(long, value_name = "TIME", value_parser = time)]
    until: Option<Time>,

    /// Read only series with these labels, such as `namespace="shop"`.
    #[arg(long, value_name = "MATCHERS")]
    selector: Option<String>,

    /// Save the responses in this new folder, which `import` reads in place of the address.
    #[arg(long, value_name = "FOLDER")]
    keep: Option<PathBuf>,
}

/// In seconds.
#[derive(Clone, Copy, Debug)]
enum Time {
    At(u64),
    Before(u64),
}

fn time(text: &str) -> Result<Time, String> {
    let of_date = || {
        chrono::DateTime::parse_from_rfc3339(text)
            .ok()?
            .timestamp()
            .try_into()
            .ok()
    };
    let of_number = text
        .parse::<f64>()
        .ok()
        .filter(|time| (1e9..1e10).contains(time))
        .map(|time| time as u64);
    let before = || {
        model::parse_duration(text)
            .ok()
            .map(|time| Time::Before(time.as_nanos() / 1_000_000_000))
    };
    let why = "write a duration such as `6h`, a time with its zone such as `2026-03-14T12:00:00Z`, or Unix seconds";
    of_number
        .or_else(of_date)
        .map(Time::At)
        .or_else(before)
        .ok_or(why.to_owned())
}

impl Time {
    fn from(self, end: u64) -> u64 {
        match self {
            Self::At(time) => time,
            Self::Before(seconds) => end.saturating_sub(seconds),
        }
    }
}

pub(crate) fn is_address(file: &Path) -> bool {
    let text = file.to_string_lossy().to_ascii_lowercase();
    text.starts_with("http://") || text.starts_with("https://")
}

/// A server, and what is asked of it. Times are Unix seconds.
struct Asking {
    client: Client,
    selector: String,
    start: u64,
    end: u64,
    /// Those in responses that are not kept.
    warnings: BTreeSet<String>,
}

/// A response of the API.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Response<T> {
    data: T,
    #[serde(default)]
    warnings: Vec<String>,
    /// VictoriaMetrics says so that some of its stores have not answered.
    #[serde(default)]
    is_partial: bool,
}

impl PrometheusArgs {
    /// The names and contents of the files with the answers of the server among `files`, if there is one.
    pub(crate) fn fetch(
        &self,
        files: &[PathBuf],
        named: &[NamedMetric],
    ) -> Result<Vec<(PathBuf, Vec<u8>)>, Exit> {
        let has_options =
            self.since.or(self.until).is_some() || self.selector.is_some() || self.keep.is_some();
        let address = match *Vec::from_iter(files.iter().filter(|file| is_address(file))) {
            [] if !has_options => return Ok(Vec::new()),
            [] => {
                return Err(Exit::bad_input(
                    "`--since`, `--until`, `--selector` and `--keep` need an address, such as `http://prometheus:9090`",
                ));
            }
            [address] => address.to_string_lossy(),
            _ => {
                return Err(Exit::bad_input(
                    "give one address; for several servers, save the responses of each with `--keep`, and import the folders",
                ));
            }
        };
        if let Some(keep) = self.keep.as_ref().filter(|keep| {
            keep.symlink_metadata().is_ok()
                && !keep.read_dir().is_ok_and(|mut all| all.next().is_none())
        }) {
            return Err(Exit::bad_input(format!(
                "`{}` already exists; import it in place of the address, or name another folder",
                keep.display()
            )));
        }

        let now = UNIX_EPOCH.elapsed().unwrap_or_default().as_secs();
        let end = self.until.map_or(now, |until| until.from(now));
        let start = self.since.unwrap_or(Time::Before(HOUR)).from(end);
        if start >= end {
            return Err(Exit::bad_input("`--since` must be before `--until`"));
        }
        let selector = self.selector.as_deref().unwrap_or_default().trim();
        let selector = selector
            .strip_prefix('{')
            .and_then(|it| it.strip_suffix('}'))
            .unwrap_or(selector)
            .to_owned();
        let mut asking = Asking {
            client: Client::new(&address).map_err(Exit::bad_input)?,
            selector,
            start,
            end,
            warnings: BTreeSet::new(),
        };
        let answers = asking.all(named).map_err(|why| {
            Exit::bad_input(format!("cannot import {}: {why}", asking.client.address))
        })?;
        let folder = self.keep.as_deref().unwrap_or(Path::new("prometheus"));
        let files = Vec::from_iter(
            answers
                .into_iter()
                .map(|(name, content)| (folder.join(name + ".json.gz"), content)),
        );
        if self.keep.is_some() {
            keep(folder, &files).map_err(|error| {
                Exit::Failed(format!("cannot write `{}`: {error}", folder.display()))
            })?;
        }
        Ok(files)
    }
}

/// Writes all files, or none.
fn keep(folder: &Path, files: &[(PathBuf, Vec<u8>)]) -> io::Result<()> {
    std::fs::create_dir_all(folder)?;
    let written = files
        .iter()
        .try_for_each(|(file, content)| std::fs::write(file, content));
    written.inspect_err(|_| {
        files
            .iter()
            .for_each(|(file, _)| drop(std::fs::remove_file(file)))
    })
}

impl Asking {
    /// For each metric that has series: its name, and the answers, packed.
    fn all(&mut self, named: &[NamedMetric]) -> Result<Vec<(String, Vec<u8>)>, String> {
        let catalog = self.catalog()?;
        let queries = catalog.queries(named);
        if queries.is_empty() {
            return Err(match catalog.names.len() {
                0 => "it has no metrics in this time. Check `--since` and `--until`".to_owned(),
                count => format!(
                    "none of its {count} metrics is a histogram or a counter of requests, or CPU usage. Name the histogram with `--metric`"
                ),
            });
        }
        let spacing = self.spacing(&queries)?;
        let length = self.end - self.start;
        let window = (4 * spacing).min(LONGEST_WINDOW).max(3 * spacing);
        if length < window {
            return Err(format!(
                "a rate needs {window} s of scrapes, and there are {length} s. Give an earlier `--since`, or ask later"
            ));
        }
        let style = ProgressStyle::with_template("{bar:20} asking for {msg}")
            .unwrap_or(ProgressStyle::default_bar());
        let bar = ProgressBar::new(queries.len() as u64).with_style(style);
        let mut files = Vec::new();
        for query in bar.wrap_iter(queries.iter()) {
            bar.set_message(query.name().to_owned());
            let step =
                spacing.max(length.div_ceil(if query.is_fine() { POINTS } else { FEW_POINTS }));
            let window = window.max(step);
            let points = (length - window) / step + 1;
            let text = query.text(&self.selector, window);
            let mut packed = GzEncoder::new(Vec::new(), flate2::Compression::fast());
            let (mut redaction, mut has_series, mut warnings) =
                (Redaction::default(), false, Vec::new());
            let found = self.range(
                &text,
                self.end - (points - 1) * step,
                step,
                points,
                &mut |answer| {
                    if answer.contains("\"metric\"") {
                        has_series = true;
                        return writeln!(packed, "{}", redaction.apply(&answer))
                            .map_err(|error| error.to_string());
                    }
                    warnings.extend(parsed::<Value>(&answer)?.1);
                    Ok(())
                },
            );
            found.inspect_err(|_| bar.finish_and_clear())?;
            self.warnings.extend(warnings);
            if !has_series || !io::stderr().is_terminal() {
                let what = if has_series {
                    "fetched"
                } else {
                    "no series in this time and selection:"
                };
                bar.suspend(|| {
                    crate::terminal::eprint(&format!("stormglass: {what} {}\n", query.name()))
                });
            }
            if has_series {
                files.push((
                    query.name().to_owned(),
                    packed.finish().map_err(|error| error.to_string())?,
                ));
            }
        }
        bar.finish_and_clear();
        if files.is_empty() {
            return Err("no series is in this time and selection. Check `--selector`, `--since` and `--until`".into());
        }
        if !self.warnings.is_empty() {
            let answer =
                json!({"data": {"resultType": "matrix", "result": []}, "warnings": self.warnings});
            let mut packed = GzEncoder::new(Vec::new(), flate2::Compression::fast());
            let packed = writeln!(packed, "{answer}").and_then(|()| packed.finish());
            files.push((
                "warnings".to_owned(),
                packed.map_err(|error| error.to_string())?,
            ));
        }
        Ok(files)
    }

    /// Its metrics. Only their names are needed: not every server has metadata, or takes selectors for a list of names.
    fn catalog(&mut self) -> Result<Catalog, String> {
        const NAMES: &str = "label/__name__/values";
        let range = [
            ("start", self.start.to_string()),
            ("end", self.end.to_string()),
        ];
        let answer = self.client.get(NAMES, &range).map_err(Failure::text)?;
        let (names, warnings): (Option<BTreeSet<String>>, _) = parsed(&answer)?;
        self.warnings.extend(warnings);
        let mut catalog = Catalog {
            names: names.unwrap_or_default(),
            ..Catalog::default()
        };
        let selectors = Catalog::selectors(&self.selector)
            .into_iter()
            .map(|selector| ("match[]", selector));
        let matching = Vec::from_iter(range.iter().cloned().chain(selectors));
        catalog.labelled = self
            .optional(NAMES, &matching)
            .unwrap_or_else(|| catalog.names.clone());
        let all: BTreeMap<String, Vec<Description>> =
            self.optional("metadata", &[]).unwrap_or_default();
        catalog.descriptions = all
            .into_iter()
            .filter_map(|(name, mut all)| Some((name, all.pop()?)))
            .collect();
        if catalog.names.iter().any(|name| name.contains('.')) {
            catalog.labels = self.optional("labels", &range).unwrap_or_default();
        }
        Ok(catalog)
    }

    fn optional<T: DeserializeOwned>(
        &self,
        path: &str,
        parameters: &[(&str, String)],
    ) -> Option<T> {
        let answer = self.client.attempt(path, parameters).ok()?;
        parsed(&answer).ok().map(|(data, _)| data)
    }

    /// The seconds between the scrapes of the series that has fewest. As series also begin and end, several times are tried.
    /// Moves the start to the first scrapes, if they are much later.
    fn spacing(&mut self, queries: &[MetricQuery]) -> Result<u64, String> {
        let asked = self.start;
        loop {
            let length = self.end - self.start;
            let (window, step) = (
                LONGEST_WINDOW.min(length.div_ceil(2)),
                length.div_ceil(FEW_POINTS),
            );
            let (mut longest, mut first) = (1, u64::MAX);
            for query in queries
                .iter()
                .filter(|query| query.is_fine() && !query.name().ends_with("_sum"))
            {
                let text = format!(
                    "min(count_over_time({}[{window}s]))",
                    query.series(&self.selector)
                );
                let mut most = 0;
                self.range(
                    &text,
                    self.end - length / step * step,
                    step,
                    length / step + 1,
                    &mut |answer| {
                        let (data, _) = parsed::<Value>(&answer)?;
                        for point in data["result"][0]["values"].as_array().into_iter().flatten() {
                            first =
                                first.min(point[0].as_f64().map_or(u64::MAX, |time| time as u64));
                            most = most.max(
                                point[1]
                                    .as_str()
                                    .and_then(|count| count.parse().ok())
                                    .unwrap_or(0),
                            );
                        }
                        Ok(())
                    },
                )?;
                longest = longest.max(if most == 0 { 0 } else { window.div_ceil(most) });
            }
            // The first scrape was in the step before the first point.
            let start = first.saturating_sub(step);
            if start >= self.end || start <= self.start + length / 10 {
                // Rates over a window that begins before it would be too low.
                if first > self.start + step && first < self.end || self.start > asked {
                    self.start = first.clamp(self.start, self.end - 1);
                }
                return Ok(longest);
            }
            self.start = start;
        }
    }

    /// Passes on the answer for so many points, or those for its halves if it is too large.
    fn range(
        &self,
        query: &str,
        start: u64,
        step: u64,
        points: u64,
        to: &mut dyn FnMut(String) -> Result<(), String>,
    ) -> Result<(), String> {
        match self.client.get(
            "query_range",
            &parameters(query, start, start + (points - 1) * step, step),
        ) {
            Ok(answer) => to(answer),
            Err(Failure::TooLarge(_) | Failure::Refused(_)) if points > 1 => {
                let half = points / 2;
                self.range(query, start, step, half, to)?;
                self.range(query, start + half * step, step, points - half, to)
            }
            Err(Failure::TooLarge(why)) => {
                Err(format!("{why}. Choose fewer series with `--selector`"))
            }
            Err(failure) => Err(failure.text()),
        }
    }
}

/// The data in a response, and its warnings.
fn parsed<T: DeserializeOwned>(answer: &str) -> Result<(T, Vec<String>), String> {
    let Response {
        data,
        mut warnings,
        is_partial,
    } = serde_json::from_str(answer).map_err(|_| {
        "its response is not from the Prometheus API. Give the address before `/api/v1`".to_owned()
    })?;
    warnings.extend(is_partial.then(|| "a response is partial".to_owned()));
    Ok((data, warnings))
}

fn parameters(query: &str, start: u64, end: u64, step: u64) -> [(&'static str, String); 4] {
    [
        ("query", query.to_owned()),
        ("start", start.to_string()),
        ("end", end.to_string()),
        ("step", step.to_string()),
    ]
}
