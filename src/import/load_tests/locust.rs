//! The files that Locust 2.48 writes with `--csv`, as its `stats.py` has them.
//!
//! Counts and means are those since the start, and times include those of failures. Percentiles are those since the
//! start, too, but those of the last ten seconds with `--csv-full-history`, which also adds a row for each name.

use super::log::CUT_OFF;
use super::stretches::{self, Tick};
use super::{Found, NO_REQUEST, Table};
use std::collections::BTreeMap;
use std::io::BufRead;
use system::notation::bisect;
use system::notation::requests::{self, RequestNames};
use system::{LoadStep, Pace, ParseError, StepRequests};

pub(super) const STATS: [&str; 7] = [
    "Request Count",
    "Failure Count",
    "Name",
    "Type",
    "Average Response Time",
    "Requests/s",
    "Min Response Time",
];
pub(super) const HISTORY: [&str; 8] = [
    "Timestamp",
    "User Count",
    "Name",
    "Type",
    "Total Request Count",
    "Total Failure Count",
    "Total Average Response Time",
    "Total Min Response Time",
];
/// The name of the row for all requests.
const ALL: &str = "Aggregated";
/// The seconds that the percentiles of a full history are about.
const WINDOW: f64 = 10.0;
const PERCENTS: [u8; 9] = [50, 66, 75, 80, 90, 95, 98, 99, 100];

/// Requests, failures, and the milliseconds of all requests together.
type Totals = [f64; 3];
/// Shares of requests, each with the time that they stay below; both rise.
type Quantiles = Vec<(f64, f64)>;

/// The quantiles in the row, from the shortest time on. None if there was no request.
fn quantiles(table: &Table<'_>, shortest: usize) -> Result<Quantiles, ParseError> {
    let mut all = Vec::new();
    for percent in PERCENTS {
        let column = table.column(&format!("{percent}%"));
        if let Some(column) = column.filter(|at| !matches!(table.text(*at), "N/A" | "")) {
            all.push((f64::from(percent) / 100.0, table.whole(column)?));
        }
    }
    all.retain(|(_, ms)| *ms > 0.0);
    if let Some((_, first)) = all.first() {
        all.insert(0, (0.0, table.number(shortest)?.min(*first)));
    }
    Ok(all)
}

fn requests(
    [method, name]: &[String; 2],
    [count, failed, ms]: Totals,
    quantiles_ms: Quantiles,
    names: &mut RequestNames,
) -> StepRequests {
    StepRequests {
        name: if is_all(method, name) {
            String::new()
        } else {
            names.read(method, name)
        },
        count,
        failed: failed.min(count),
        mean_ms: Some(ms / count),
        quantiles_ms,
        ..StepRequests::default()
    }
}

/// Gives all requests their final names, and returns the notes about those.
fn settle_names(steps: &mut [LoadStep]) -> Vec<String> {
    let all = steps.iter().flat_map(|step| &step.requests);
    let counted: Vec<_> = all.map(|kind| (&*kind.name, kind.count)).collect();
    let settled = requests::settled(&counted);
    let all = steps.iter_mut().flat_map(|step| &mut step.requests);
    for (kind, name) in all.zip(settled.names) {
        kind.name = name;
    }
    settled.notes.into_iter().collect()
}

fn is_all(method: &str, name: &str) -> bool {
    name == ALL && matches!(method, "" | "None")
}

/// `NAME_stats.csv`.
pub(super) fn stats(content: &mut dyn BufRead) -> Result<Found, ParseError> {
    let (mut table, [count, failed, name, method, mean, rate, shortest]) =
        Table::new(content, STATS)?;
    let (mut step, mut all_rates) = (LoadStep::default(), 0.0);
    let mut names = RequestNames::default();
    while table.next()? {
        let name = [method, name].map(|at| table.text(at).to_owned());
        let count = table.whole(count)?;
        if count > 0.0 && !is_all(&name[0], &name[1]) {
            let totals = [count, table.whole(failed)?, count * table.number(mean)?];
            step.requests.push(requests(
                &name,
                totals,
                quantiles(&table, shortest)?,
                &mut names,
            ));
            step.seconds += count;
            all_rates += table.number(rate)?;
        }
    }
    if all_rates == 0.0 {
        return Err(ParseError::of_file(NO_REQUEST));
    }
    step.seconds /= all_rates;
    let note = "a summary is taken as one steady load that does not wait for responses: `_stats_history.csv` shows steps and users";
    let notes = [note]
        .into_iter()
        .chain(table.is_cut_off.then_some(CUT_OFF));
    let mut steps = vec![step];
    let of_names = settle_names(&mut steps);
    Ok(Found {
        steps,
        notes: notes.map(str::to_owned).chain(of_names).collect(),
        during: None,
    })
}

/// A row of a history.
struct Row {
    time: f64,
    users: f64,
    /// Since the row before.
    added: Totals,
    quantiles: Quantiles,
}

/// `NAME_stats_history.csv`.
pub(super) fn history(content: &mut dyn BufRead) -> Result<Found, ParseError> {
    let (mut table, [time, users, name, method, count, failed, mean, shortest]) =
        Table::new(content, HISTORY)?;
    let mut series: BTreeMap<[String; 2], (Totals, Vec<Row>)> = BTreeMap::new();
    while table.next()? {
        let (before, rows) = series
            .entry([method, name].map(|at| table.text(at).to_owned()))
            .or_default();
        let count = table.whole(count)?;
        let now = [count, table.whole(failed)?, count * table.number(mean)?];
        // The statistics may have been reset.
        let from = if count < before[0] { [0.0; 3] } else { *before };
        let row = Row {
            time: table.time(time)?,
            users: table.whole(users)?,
            added: [0, 1, 2].map(|at| (now[at] - from[at]).max(0.0)),
            quantiles: quantiles(&table, shortest)?,
        };
        if rows.last().is_some_and(|last| last.time > row.time) {
            return Err(table.wrong(
                time,
                "later than in the rows above: keep the order that Locust wrote",
            ));
        }
        *before = now;
        rows.push(row);
    }
    let all = series
        .iter()
        .find(|([method, name], _)| is_all(method, name));
    let Some((_, (_, all))) = all.filter(|(_, (totals, _))| totals[0] > 0.0) else {
        let why =
            format!("no row `{ALL}` has a request: export the results of a test that has run");
        return Err(ParseError::of_file(why));
    };
    let is_full = series.len() > 1;
    let tick = |pair: &[Row]| Tick {
        // Rows are a little more than a second apart, and their times are whole seconds.
        seconds: if pair[1].time - pair[0].time > 2.0 {
            pair[1].time - pair[0].time
        } else {
            1.0
        },
        requests: pair[1].added[0],
        users: pair[1].users,
        is_first: false,
    };
    let ticks = Vec::from_iter(all.windows(2).map(tick));
    let mut steps = Vec::new();
    let mut names = RequestNames::default();
    for range in stretches::steady(&ticks) {
        let (from, to) = (all[range.start].time, all[range.end].time);
        let mut step = LoadStep {
            seconds: to - from,
            ..LoadStep::default()
        };
        for (name, (_, rows)) in series
            .iter()
            .filter(|(name, _)| is_all(&name[0], &name[1]) != is_full)
        {
            let totals = total(during(rows, from, to));
            let windows = during(rows, from + WINDOW - 1.0, to)
                .iter()
                .filter(|row| is_full && !row.quantiles.is_empty());
            let count = |row: &Row| total(during(rows, row.time - WINDOW, row.time))[0];
            let windows = Vec::from_iter(windows.map(|row| (count(row), &row.quantiles)));
            let quantiles = [0.5, 0.95]
                .into_iter()
                .filter_map(|share| Some((share, pooled(&windows, share)?)));
            step.requests.extend(
                (totals[0] > 0.0).then(|| requests(name, totals, quantiles.collect(), &mut names)),
            );
        }
        let users = ticks[range.clone()]
            .iter()
            .map(|tick| tick.users)
            .sum::<f64>()
            / range.len() as f64;
        let [count, _, waited] = total(during(all, from, to));
        step.pace = Pace::of_users(users, step.seconds, count, waited);
        steps.extend((!step.requests.is_empty()).then_some(step));
    }
    let used = steps.iter().map(|step| step.rate() * step.seconds).sum();
    let notes = [
        stretches::left_out(used, total(all)[0]),
        (!is_full).then(|| "it has only the mean of all requests for each step: `--csv-full-history` adds names and percentiles".into()),
        table.is_cut_off.then(|| CUT_OFF.to_owned()),
    ];
    let during = Some((all[0].time, all[all.len() - 1].time));
    let of_names = settle_names(&mut steps);
    Ok(Found {
        steps,
        notes: notes.into_iter().flatten().chain(of_names).collect(),
        during,
    })
}

/// The rows after one time, up to another.
fn during(rows: &[Row], from: f64, to: f64) -> &[Row] {
    let [from, to] = [from.min(to), to].map(|time| rows.partition_point(|row| row.time <= time));
    &rows[from..to]
}

fn total(rows: &[Row]) -> Totals {
    [0, 1, 2].map(|at| rows.iter().map(|row| row.added[at]).sum())
}

/// A quantile of the requests of all windows, each of which has so many. Their distributions are added up: a mean of
/// quantiles is no quantile.
fn pooled(windows: &[(f64, &Quantiles)], share: f64) -> Option<f64> {
    let all: f64 = windows.iter().map(|(count, _)| count).sum();
    let below =
        |quantiles: &Quantiles, ms: f64| match quantiles.iter().position(|(_, own)| *own > ms) {
            None => 1.0,
            Some(0) => 0.0,
            Some(at) => {
                let [(low, from), (high, to)] = [quantiles[at - 1], quantiles[at]];
                low + (high - low) * (ms - from) / (to - from)
            }
        };
    let times = windows
        .iter()
        .flat_map(|(_, quantiles)| quantiles.iter().map(|(_, ms)| *ms));
    let is_below = |ms: f64| {
        let reached = windows.iter().map(|(count, own)| count * below(own, ms));
        reached.sum::<f64>() < share * all
    };
    let (_, high) = bisect((0.0, times.fold(0.0, f64::max)), 40, &is_below);
    (all > 0.0).then_some(high)
}
