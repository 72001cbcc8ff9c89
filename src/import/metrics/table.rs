//! Tables of rates over time, as Grafana exports them: a column with the time, and one for each series, or a row for each
//! series and time.

use super::series::{LONGEST, Labels};
use super::store::{NAME, Raw, Store};
use ::table::{Row, Table, Unit, clock_changes};
use std::collections::BTreeMap;
use system::ParseError;
use system::notation::{Words, median};

/// The names of the column with the times.
const TIMES: [&str; 5] = ["time", "timestamp", "date", "datetime", "_time"];
/// What exports write where nothing was measured.
const GAPS: [&str; 8] = ["", "-", "null", "nan", "n/a", "na", "undefined", "no data"];

/// The times of a series in seconds, and its cells with their lines.
type Series<'a> = (Vec<f64>, Vec<(u64, &'a str)>);

/// Whether a file is such a table, whatever its name: its first line has several cells, and one of them names the times.
pub(crate) fn is_table(text: &str) -> bool {
    let first = text.lines().next().unwrap_or_default();
    let cells = first
        .split([',', ';', '\t'])
        .map(|cell| cell.trim_matches(['"', ' ']));
    let is_time = |cell: &str| TIMES.iter().any(|time| time.eq_ignore_ascii_case(cell));
    !first.starts_with(['#', '{', '[', '/'])
        && cells.clone().count() > 1
        && cells.take(2).any(is_time)
}

/// Adds the series in a table.
pub(super) fn add(file: &str, text: &str, store: &mut Store) -> Result<(), ParseError> {
    let column = |row: &Row, names: &[&str]| names.iter().filter_map(|name| row.column(name)).min();
    let why = "there is no `time` column: request rates need one; use `stormglass fit` for other measurements";
    let table = Table::of_text(text, |row| column(row, &TIMES).is_some())?;
    let mut table = table.ok_or_else(|| ParseError::of_file(why))?;
    let (rows, time) = (table.rest()?, column(&table.header, &TIMES));
    let times = table.times(&Vec::from_iter(
        rows.iter().map(|row| (row.line, row.cell(time))),
    ))?;
    if let Some((Row { line, .. }, _)) = rows
        .iter()
        .zip(&times)
        .find(|(_, at)| (*at - times[0]).abs() > LONGEST)
    {
        let message = "this time is more than five years from the first: correct it";
        return Err(ParseError::at(*line as usize, message));
    }

    let rows_of_series =
        column(&table.header, &["series", "metric"]).zip(table.header.column("value"));
    // By name and column, as several columns may have one name.
    let mut series: BTreeMap<(&str, usize), Series<'_>> = BTreeMap::new();
    for (row, at) in rows.iter().zip(times) {
        let named = match rows_of_series {
            Some((name, value)) => vec![(row.cell(name), value)],
            None => table
                .header
                .cells
                .iter()
                .map(String::as_str)
                .zip(0..)
                .collect(),
        };
        // A column without a name has the numbers of the rows.
        for (name, column) in named
            .into_iter()
            .filter(|&(name, column)| Some(column) != time && !name.is_empty())
        {
            let (times, values) = series.entry((name, column)).or_default();
            times.push(at);
            values.push((row.line, row.cell(column)));
        }
    }
    let (mut found, mut before) = (Vec::new(), "");
    for ((name, column), mut series) in series {
        if std::mem::replace(&mut before, name) == name {
            store.note(
                file,
                format!("several columns are called `{name}`: they are added up"),
            );
        }
        if let Some(line) = without_clock_change(&mut series)? {
            let text =
                "an hour repeats here, as when clocks are set back: it is read as the next hour";
            store.note(&format!("{file}:{line}"), text);
        }
        if let Some(mut raw) = raw(name, &series, &table)? {
            raw.labels.insert("column".to_owned(), column.to_string());
            found.push(raw);
        }
    }
    // A table of anything else has columns that look like names of services, too.
    let is_of = |raw: &&Raw, metric: &str| raw.labels[NAME].starts_with(metric);
    let unnamed = found
        .iter()
        .filter(|raw| is_of(raw, "requests"))
        .filter_map(|raw| raw.labels.get("service"));
    if let Some(name) = unnamed.into_iter().find(|name| is_no_service(name)) {
        return Err(ParseError::of_file(format!(
            "this is not a table of request rates: its column `{name}` names no service. Keep only the time, and a column \
             with the requests per second of each service"
        )));
    }
    let file = file.into();
    found.into_iter().for_each(|raw| store.add(&file, "", raw));
    Ok(())
}

/// Whether the name of a column is a number or a figure, as in the results of a test or in a log.
fn is_no_service(name: &str) -> bool {
    const FIGURES: Words = Words(
        "elapsed bytes count min max mean median average avg stddev size id status code responsecode threads vus \
         temperature price amount",
    );
    !name.contains(char::is_alphabetic) || FIGURES.has(&name.to_ascii_lowercase())
}

/// Moves the times after the end of daylight saving time by an hour, and returns the line at which that is. Refuses other
/// times that have two values.
fn without_clock_change((times, cells): &mut Series<'_>) -> Result<Option<u64>, ParseError> {
    const HOUR: f64 = 3600.0;
    let gaps = times.windows(2).map(|pair| pair[1] - pair[0]);
    // It is below zero if the newest row comes first.
    let usual = median(gaps.filter(|gap| *gap != 0.0).collect()).unwrap_or(0.0);
    let hour = HOUR.copysign(usual);
    let change = clock_changes(times, usual).next();
    if let Some(first) = change {
        times[first..].iter_mut().for_each(|time| *time += hour);
    }
    let mut seen = BTreeMap::new();
    for (time, (line, cell)) in times.iter().zip(&*cells) {
        if !cell.is_empty()
            && seen
                .insert(time.to_bits(), cell)
                .is_some_and(|other| other != cell)
        {
            let message =
                "this time has another value above: export the times with seconds, and in UTC";
            return Err(ParseError::at(*line as usize, message));
        }
    }
    Ok(change.map(|first| cells[first].0))
}

/// A series with its labels; `None` if it has no numbers.
fn raw(
    name: &str,
    (times, cells): &Series<'_>,
    table: &Table<'_>,
) -> Result<Option<Raw>, ParseError> {
    let numbers = table.numbers(cells)?;
    let Some((_, unit)) = numbers.iter().flatten().next() else {
        return Ok(None);
    };
    let mut points = Vec::new();
    for ((&at, &(line, cell)), number) in times.iter().zip(cells).zip(&numbers) {
        let line = line as usize;
        if let Some((number, unit)) = number {
            points.push((at, rate(*number, unit, name)));
        } else if !GAPS.iter().any(|gap| gap.eq_ignore_ascii_case(cell)) {
            let message = format!(
                "the value of `{name}` is not a number: correct it, or leave the cell empty"
            );
            return Err(ParseError { line, message });
        }
    }

    let numbers: Vec<f64> = numbers
        .iter()
        .flatten()
        .map(|(number, _)| *number)
        .collect();
    let labels = labels(name, metric(name, unit, &numbers));
    Ok(Some(Raw::new(labels, points)))
}

/// The name of a metric that says what a series with this name, unit and values measures.
fn metric(name: &str, unit: &str, values: &[f64]) -> &'static str {
    // Other figures than rates of requests have these in their names or units.
    const OTHERS: [&str; 15] = [
        "latency", "duration", "memory", "p50", "p90", "p95", "p99", "error", "throttl", "limit",
        " ms", " s", " %", "byte", " mib",
    ];
    let own = name.split('{').next().unwrap_or_default().trim();
    let is_named = !own.contains('(') && (own.ends_with("_total") || own.ends_with("_count"));
    // A legend may have the name of a counter for its rate. A counter only falls when it begins anew.
    let grows = |pair: &[f64]| pair[1] >= pair[0] || pair[1] < pair[0] / 2.0;
    let is_huge = values.iter().all(|value| *value > 1e6);
    let is_counter = !unit.contains('/')
        && (is_named || is_huge)
        && values.windows(2).any(|pair| pair[1] != pair[0])
        && (values.windows(2).all(grows)
            || values.windows(2).all(|pair| grows(&[pair[1], pair[0]])));
    let lower = format!("{own} {unit}").to_ascii_lowercase();
    let is_other = OTHERS.iter().any(|word| match word.strip_prefix(' ') {
        Some(unit) => lower.ends_with(&format!(" {unit}")),
        None => lower.contains(word) && !own.contains("_count"),
    });
    match (is_other, lower.contains("cpu"), is_counter) {
        (false, true, true) => "cpu_seconds_total",
        // Without a unit, a dashboard's CPU may be cores or per cent.
        (false, true, false) if lower.contains("cores") || lower.contains("cpu_") => "cpu",
        (false, false, true) => "requests_total",
        (false, false, false) => "requests",
        _ => "other",
    }
}

/// The labels of a series with this name: `{service="web"}`, or a name alone.
fn labels(name: &str, metric: &str) -> Labels {
    const ALL: [&str; 5] = ["value", "total", "requests", "rps", "all"];
    let mut labels = Labels::from([(NAME.to_owned(), metric.to_owned())]);
    let inside = name.split(['{', '}']).nth(1);
    for part in inside.unwrap_or_default().split(',') {
        if let Some((key, value)) = part.split_once('=') {
            labels
                .entry(key.trim().to_owned())
                .or_insert(value.trim().trim_matches('"').to_owned());
        }
    }
    let first = name.split_whitespace().next().unwrap_or_default();
    let is_query = first.contains('(') || first.ends_with("_total") || first.ends_with("_count");
    if inside.is_none() && !is_query && !ALL.contains(&&*first.to_ascii_lowercase()) {
        labels.insert("service".to_owned(), first.to_owned());
    }
    labels
}

/// The rate of a number with this text behind it, such as `K req/s`: requests per second. `name` is that of its series.
fn rate(number: f64, unit: &str, name: &str) -> f64 {
    const PREFIXES: [(&str, f64); 10] = [
        ("Mil", 1e6),
        ("Bil", 1e9),
        ("K", 1e3),
        ("k", 1e3),
        ("M", 1e6),
        ("G", 1e9),
        ("m", 1e-3),
        ("µ", 1e-6),
        ("μ", 1e-6),
        ("n", 1e-9),
    ];
    // `msg/s` has no prefix.
    const UNITS: [&str; 9] = [" ", "/", "req", "rps", "rpm", "ops", "c/", "msg", "core"];
    let is_unit = |rest: &str| rest.is_empty() || UNITS.iter().any(|unit| rest.starts_with(unit));
    let prefix = PREFIXES
        .iter()
        .find(|(prefix, _)| unit.strip_prefix(prefix).is_some_and(is_unit));
    let factor = prefix.map_or(1.0, |(_, factor)| *factor);
    // A label may have a path such as `/day`.
    let own = Unit::of(name.split('{').next().unwrap_or_default());
    match (Unit::of(unit).period_s, own.period_s) {
        (None, Some(seconds)) => number * factor * own.factor / seconds,
        (seconds, _) => number * factor / seconds.unwrap_or(1.0),
    }
}
