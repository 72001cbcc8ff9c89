//! Asks a server of Prometheus for the metrics that `import` knows. The answers are files, as if someone had saved them.

mod client;

use crate::exit::Exit;
use client::{Client, Failure};
use flate2::write::GzEncoder;
use import::MetricQuery;
use indicatif::{ProgressBar, ProgressStyle};
use serde_json::Value;
use std::collections::BTreeSet;
use std::io::{self, IsTerminal, Write};
use std::path::{Path, PathBuf};
use std::time::UNIX_EPOCH;

/// The points of a series whose course matters, and of any other. Prometheus allows 11,000.
const POINTS: u64 = 720;
const FEW_POINTS: u64 = 48;
/// The most seconds that a rate is taken over because scrapes are rare: a series ends after that long without one.
const LONGEST_WINDOW: u64 = 300;
const HOUR: u64 = 3600;

/// Options for an address.
#[derive(clap::Args, Debug)]
#[command(next_help_heading = "Asking Prometheus")]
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

    /// Save the answers in this new folder, which `import` reads in place of the address.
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
}

impl PrometheusArgs {
    /// The names and contents of the files with the answers of the server among `files`, if there is one.
    pub(crate) fn fetch(&self, files: &[PathBuf]) -> Result<Vec<(PathBuf, Vec<u8>)>, Exit> {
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
                    "give one address; for several servers, `--keep` the answers of each, and import the folders",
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
        let asking = Asking {
            client: Client::new(&address).map_err(Exit::bad_input)?,
            selector,
            start,
            end,
        };
        let answers = asking.all().map_err(|why| {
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
    fn all(&self) -> Result<Vec<(String, Vec<u8>)>, String> {
        let range = [
            ("start", self.start.to_string()),
            ("end", self.end.to_string()),
        ];
        let names = self.json("label/__name__/values", &range)?;
        let names = names["data"]
            .as_array()
            .into_iter()
            .flatten()
            .filter_map(Value::as_str);
        let names = BTreeSet::from_iter(names.map(str::to_owned));
        let queries = MetricQuery::all(&names);
        if queries.is_empty() {
            return Err(match names.len() {
                0 => "it has no metrics in this time. Check `--since` and `--until`".to_owned(),
                count => format!(
                    "none of its {count} metrics is of OpenTelemetry, span metrics, a service graph, Istio, Linkerd, Micrometer, \
                     cAdvisor or kube-state-metrics. Save the answer to a query of your own, and import that file"
                ),
            });
        }
        let spacing = self.spacing(&queries)?;
        let length = self.end - self.start;
        let window = (4 * spacing).min(LONGEST_WINDOW);
        if length < window {
            return Err(format!(
                "a rate needs four scrapes, which take {window} s. Give an earlier `--since`"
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
            let mut packed = GzEncoder::new(Vec::new(), flate2::Compression::fast());
            let found = self.range(
                &query.text(&self.selector, window),
                self.end - (points - 1) * step,
                step,
                points,
                &mut packed,
            );
            let has_series = found.inspect_err(|_| bar.finish_and_clear())?;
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
        Ok(files)
    }

    fn json(&self, path: &str, parameters: &[(&str, String)]) -> Result<Value, String> {
        let text = self.client.get(path, parameters).map_err(Failure::text)?;
        serde_json::from_str(&text)
            .map_err(|_| "its answer is no JSON. Give the address before `/api/v1`".to_owned())
    }

    /// The seconds between the scrapes of the series that has fewest. As series also begin and end, several times are tried.
    fn spacing(&self, queries: &[MetricQuery]) -> Result<u64, String> {
        let window = LONGEST_WINDOW.min((self.end - self.start).div_ceil(2));
        let step = (self.end - self.start - window).div_ceil(8).max(1);
        let mut longest = 1;
        for query in queries
            .iter()
            .filter(|query| query.is_fine() && !query.name().ends_with("_sum"))
        {
            let text = format!(
                "min(count_over_time({}[{window}s]))",
                query.series(&self.selector)
            );
            let answer = self.json(
                "query_range",
                &parameters(&text, self.start + window, self.end, step),
            )?;
            let points = answer["data"]["result"][0]["values"]
                .as_array()
                .into_iter()
                .flatten();
            let most = points
                .filter_map(|point| point[1].as_str()?.parse::<u64>().ok())
                .max();
            longest = longest.max(most.map_or(0, |scrapes| window.div_ceil(scrapes.max(1))));
        }
        Ok(longest)
    }

    /// Writes the answer for so many points, or those for its halves if it is too large. Returns whether it has series.
    fn range(
        &self,
        query: &str,
        start: u64,
        step: u64,
        points: u64,
        to: &mut dyn Write,
    ) -> Result<bool, String> {
        match self.client.get(
            "query_range",
            &parameters(query, start, start + (points - 1) * step, step),
        ) {
            Ok(answer) => {
                let has_series = answer.contains("\"metric\"");
                writeln!(to, "{answer}").map_err(|error| error.to_string())?;
                Ok(has_series)
            }
            Err(Failure::TooLarge(_)) if points > 1 => {
                let half = points / 2;
                Ok(self.range(query, start, step, half, to)?
                    | self.range(query, start + half * step, step, points - half, to)?)
            }
            Err(Failure::TooLarge(why)) => {
                Err(format!("{why}. Choose fewer series with `--selector`"))
            }
            Err(failure) => Err(failure.text()),
        }
    }
}

fn parameters(query: &str, start: u64, end: u64, step: u64) -> [(&'static str, String); 4] {
    [
        ("query", query.to_owned()),
        ("start", start.to_string()),
        ("end", end.to_string()),
        ("step", step.to_string()),
    ]
}
