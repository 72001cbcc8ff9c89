//! The results of k6 1.2: `--out json`, `--out csv`, `--summary-export`, and what `handleSummary` gets.
//!
//! A point has the time at which its request or iteration ended. No file says whether a scenario is open or closed.

use super::log::{CUT_OFF, Outcome};
use super::{Found, Log, MAX_LINE_BYTES, Table, table};
use recordings::k6::{Line, METRICS, Tags, point};
use serde_json::Value;
use std::io::{BufRead, Read};
use system::{LoadStep, Pace, ParseError, StepRequests};

pub(super) const COLUMNS: [&str; 3] = ["metric_name", "metric_value", "timestamp"];
const NO_POINT: &str = "this is no point of k6, which has a time and a value of at least 0: give the file as \
                        `--out json` writes it, with one in each line";

#[derive(Default)]
struct Points {
    log: Log,
    dropped: f64,
}

impl Points {
    fn add(&mut self, metric: &str, end: f64, value: f64, tags: Tags) {
        let (log, start) = (&mut self.log, end - value / 1e3);
        match metric {
            "vus" => drop(log.users.insert(end as i64, value)),
            "dropped_iterations" => self.dropped += value,
            "iteration_duration" => {
                for second in (start.max(end - 3_600.0) as i64)..=end as i64 {
                    *log.busy.entry(second).or_default() +=
                        end.min(second as f64 + 1.0) - start.max(second as f64);
                }
            }
            // They prepare the test.
            _ if tags.group.starts_with("::setup") || tags.group.starts_with("::teardown") => {}
            _ => {
                let status = tags.status.parse::<u16>();
                let is_ok = match &*tags.expected_response {
                    "" if metric.starts_with("grpc") => status.unwrap_or(0) == 0,
                    "" => (200..400).contains(&status.unwrap_or(200)),
                    said => said.eq_ignore_ascii_case("true"),
                };
                log.add(
                    [&tags.method, &tags.name],
                    start,
                    value,
                    Outcome::of(
                        is_ok,
                        Some(&*tags.status).filter(|status| !status.is_empty()),
                    ),
                );
                let first = log.parts.entry(tags.scenario).or_insert(start);
                *first = first.min(start);
            }
        }
    }

    fn finish(mut self, is_cut_off: bool) -> Log {
        self.log
            .notes
            .extend(is_cut_off.then(|| CUT_OFF.to_owned()));
        if self.dropped > 0.0 {
            let text = "iterations were dropped for lack of VUs: the load is the one that was sent";
            self.log.notes.push(format!("{} {text}", self.dropped));
        }
        self.log
    }
}

pub(super) fn json(content: &mut dyn BufRead) -> Result<Log, ParseError> {
    let (mut points, mut bytes) = (Points::default(), Vec::new());
    for number in 1.. {
        bytes.clear();
        if content.take(MAX_LINE_BYTES).read_until(b'\n', &mut bytes)? == 0 {
            break;
        }
        let wrong = || ParseError::at(number, NO_POINT);
        let Line { metric, data, .. } = match point(&bytes) {
            Ok(Some(line)) => line,
            Ok(None) => continue,
            Err(error) if error.is_eof() && !bytes.ends_with(b"\n") => {
                return Ok(points.finish(true));
            }
            Err(_) => return Err(wrong()),
        };
        let time = data
            .time
            .and_then(|time| table::date(&time))
            .ok_or_else(wrong)?;
        let value = data
            .value
            .filter(|value| (0.0..1e12).contains(value))
            .ok_or_else(wrong)?;
        points.add(&metric, time, value, data.tags.unwrap_or_default());
    }
    Ok(points.finish(false))
}

pub(super) fn csv(content: &mut dyn BufRead) -> Result<Log, ParseError> {
    let (mut table, [metric, value, time]) = Table::new(content, COLUMNS)?;
    let tags = [
        "method",
        "name",
        "scenario",
        "group",
        "status",
        "expected_response",
    ]
    .map(|name| table.column(name));
    let mut points = Points::default();
    points.log.is_coarse = true;
    while table.next()? {
        let metric = table.text(metric);
        if !METRICS.contains(&metric) {
            continue;
        }
        let [method, name, scenario, group, status, expected_response] =
            tags.map(|at| table.text(at).to_owned());
        let tags = Tags {
            method,
            name,
            scenario,
            group,
            status,
            expected_response,
        };
        let mut end = table.time(time)?;
        points.log.is_coarse &= end.fract() == 0.0;
        if points.log.is_coarse {
            // Somewhere in that second: these shares are spread evenly, whichever points get them.
            end += (points.log.requests.len() as f64 * 0.618_034).fract();
        }
        points.add(metric, end, table.number(value)?, tags);
    }
    Ok(points.finish(table.is_cut_off))
}

pub(super) fn summary(content: &mut dyn BufRead) -> Result<Found, ParseError> {
    let why = "this summary of k6 is not JSON: export it again";
    let all: Value = serde_json::from_reader(content.take(64 << 20))
        .map_err(|error| ParseError::at(error.line(), why))?;
    let figure = |metric: &str, key: &str| {
        let metric = &all["metrics"][metric];
        let figure = metric.get("values").unwrap_or(metric)[key].as_f64();
        figure.filter(|figure| (0.0..1e15).contains(figure))
    };
    let positive = |key| figure("http_reqs", key).filter(|figure| *figure > 0.0);
    let Some((count, rate)) = positive("count").zip(positive("rate")) else {
        let why = "this summary of k6 has no `count` and `rate` of `http_reqs`: run k6 with `--out json=FILE`";
        return Err(ParseError::of_file(why));
    };
    let times = [
        "http_req_duration{expected_response:true}",
        "http_req_duration",
    ];
    let time = |key: &str| times.iter().find_map(|metric| figure(metric, key));
    let quantiles = [(0.5, time("med").or(time("p(50)"))), (0.95, time("p(95)"))];
    let requests = StepRequests {
        count,
        // The metric is true for a failure.
        failed: figure("http_req_failed", "passes")
            .unwrap_or(0.0)
            .min(count),
        mean_ms: time("avg"),
        quantiles_ms: Vec::from_iter(
            quantiles
                .iter()
                .filter_map(|(share, time)| Some((*share, (*time)?))),
        ),
        ..StepRequests::default()
    };
    let seconds = count / rate;
    let busy = figure("iterations", "rate").zip(figure("iteration_duration", "avg"));
    let is_busy =
        |users: &f64| busy.is_some_and(|(rate, ms)| (rate * ms / 1e3 / users - 1.0).abs() < 0.1);
    let users = figure("vus", "max").filter(is_busy).unwrap_or(0.0);
    let waited = count * figure("http_req_duration", "avg").unwrap_or(0.0);
    let step = LoadStep {
        seconds,
        pace: Pace::of_users(users, seconds, count, waited),
        requests: vec![requests],
        ..LoadStep::default()
    };
    let note = "a summary is taken as one steady load, which is wrong for a test in stages: `--out json=FILE` shows them";
    Ok(Found {
        steps: vec![step],
        notes: vec![note.into()],
        during: None,
    })
}
