//! Tables of rates over time, as Grafana exports them: a column with the time, and one for each series, or a row for each
//! series and time. They become what Prometheus answers.

use super::tree::{Node, ParseError, Value};
use crate::sorted_map::SortedMap;
use model::CsvColumns;

/// The names of the column with the times.
const TIMES: [&str; 5] = ["time", "timestamp", "date", "datetime", "_time"];
/// What exports write where nothing was measured.
const GAPS: [&str; 8] = ["", "-", "null", "nan", "n/a", "na", "undefined", "no data"];

/// The times of a series in seconds, and its cells with their lines.
type Series<'a> = (Vec<f64>, Vec<(u64, &'a str)>);

/// Whether a file is such a table, whatever its name: its first line has several cells, and one of them names the times.
pub(super) fn begins_with_header(text: &str) -> bool {
    let first = text.lines().next().unwrap_or_default();
    let cells = first
        .split([',', ';', '\t'])
        .map(|cell| cell.trim_matches(['"', ' ']));
    let is_time = |cell: &str| TIMES.iter().any(|time| time.eq_ignore_ascii_case(cell));
    !first.starts_with(['#', '{', '[', '/'])
        && cells.clone().count() > 1
        && cells.take(2).any(is_time)
}

/// The series in a table.
pub(super) fn parse(text: &str) -> Result<Node, ParseError> {
    let whole = |message| ParseError { line: 0, message };
    let rows = model::csv_rows(text).map_err(whole)?;
    let column = |cells: &[String], names: &[&str]| {
        let is_named = |cell: &String| names.iter().any(|name| cell.eq_ignore_ascii_case(name));
        cells.iter().position(is_named)
    };
    let header = rows
        .iter()
        .enumerate()
        .find_map(|(at, (_, cells))| Some((at, column(cells, &TIMES)?)));
    let why = "there is no `time` column: request rates need one; use `stormglass fit` for other measurements";
    let (header, time) = header.ok_or_else(|| whole(why.into()))?;
    let (names, rows) = (&rows[header].1, &rows[header + 1..]);
    let is_too_long =
        |cells: &[String]| cells.iter().skip(names.len()).any(|cell| !cell.is_empty());
    if let Some((line, _)) = rows.iter().find(|(_, cells)| is_too_long(cells)) {
        let message =
            "this row has more cells than the header; numbers with a comma need quotes".into();
        return Err(ParseError {
            line: *line as usize,
            message,
        });
    }
    let columns = CsvColumns::new(text);
    let times: Vec<_> = rows
        .iter()
        .map(|(line, cells)| (*line, cell(cells, time)))
        .collect();
    let times = columns.times(&times).map_err(whole)?;

    let rows_of_series = column(names, &["series", "metric"]).zip(column(names, &["value"]));
    let mut series: SortedMap<&str, Series<'_>> = SortedMap::default();
    for ((line, cells), at) in rows.iter().zip(times) {
        let named = match rows_of_series {
            Some((name, value)) => vec![(cell(cells, name), value)],
            None => names.iter().map(String::as_str).zip(0..).collect(),
        };
        // A column without a name has the numbers of the rows.
        for (name, column) in named
            .into_iter()
            .filter(|&(name, column)| column != time && !name.is_empty())
        {
            let (times, values) = series.entry(name);
            times.push(at);
            values.push((*line, cell(cells, column)));
        }
    }
    let mut found = Vec::new();
    for (name, series) in series.iter() {
        found.extend(answer(name, series, columns)?);
    }
    let kind = Node::new(1, Value::Text("matrix".into()));
    let data = map(
        1,
        [
            ("resultType", kind),
            ("result", Node::new(1, Value::List(found))),
        ],
    );
    Ok(map(1, [("data", data)]))
}

fn map<const N: usize>(line: usize, entries: [(&str, Node); N]) -> Node {
    let entries = entries.map(|(key, value)| (key.to_owned(), value));
    Node::new(line, Value::Map(entries.into()))
}

fn cell(row: &[String], column: usize) -> &str {
    row.get(column).map_or("", String::as_str)
}

/// A series as Prometheus writes it; `None` if it has no numbers.
fn answer(
    name: &str,
    (times, cells): &Series<'_>,
    columns: CsvColumns,
) -> Result<Option<Node>, ParseError> {
    let numbers = columns.numbers(cells).map_err(|why| ParseError {
        line: 0,
        message: format!("`{name}`: {why}"),
    })?;
    let Some((_, unit)) = numbers.iter().flatten().next() else {
        return Ok(None);
    };
    let mut values = Vec::new();
    for ((&at, &(line, cell)), number) in times.iter().zip(cells).zip(&numbers) {
        let line = line as usize;
        if let Some((number, unit)) = number {
            let pair = [at, rate(*number, unit, name)]
                .map(|number| Node::new(line, Value::Text(number.to_string())));
            values.push(Node::new(line, Value::List(pair.into())));
        } else if !GAPS.iter().any(|gap| gap.eq_ignore_ascii_case(cell)) {
            let message = format!(
                "`{cell}` of `{name}` is not a number: correct it, or leave the cell empty"
            );
            return Err(ParseError { line, message });
        }
    }
    let line = values[0].line;
    let labels = Node::new(line, Value::Map(labels(name, unit, line)));
    let values = Node::new(line, Value::List(values));
    Ok(Some(map(line, [("metric", labels), ("values", values)])))
}

/// The labels of a series with this name and unit: `{service="web"}`, or a name alone.
fn labels(name: &str, unit: &str, line: usize) -> Vec<(String, Node)> {
    // Other figures than rates of requests have these in their names or units.
    const OTHERS: [&str; 14] = [
        "latency", "duration", "cpu", "memory", "p50", "p90", "p95", "p99", "error", " ms", " s",
        " %", "byte", " mib",
    ];
    const ALL: [&str; 5] = ["value", "total", "requests", "rps", "all"];
    let text = |text: &str| Node::new(line, Value::Text(text.to_owned()));
    let lower = format!("{name} {unit}").to_ascii_lowercase();
    let is_other = OTHERS.iter().any(|word| match word.strip_prefix(' ') {
        Some(unit) => lower.ends_with(&format!(" {unit}")),
        None => lower.contains(word),
    });
    let kind = if is_other { "other" } else { "requests" };
    let mut labels = vec![("__name__".to_owned(), text(kind))];
    let inside = name.split(['{', '}']).nth(1);
    for part in inside.unwrap_or_default().split(',') {
        if let Some((key, value)) = part.split_once('=') {
            labels.push((key.trim().to_owned(), text(value.trim().trim_matches('"'))));
        }
    }
    let first = name.split_whitespace().next().unwrap_or_default();
    if inside.is_none() && !ALL.contains(&&*first.to_ascii_lowercase()) {
        labels.push(("service".to_owned(), text(first)));
    }
    labels
}

/// The rate of a number with this text behind it, such as `K req/s`: requests per second. `name` is that of its series.
fn rate(number: f64, unit: &str, name: &str) -> f64 {
    let factor = match unit.chars().next() {
        Some('K' | 'k') => 1e3,
        Some('M') => 1e6,
        _ => 1.0,
    };
    let words = format!("{unit} {name}")
        .to_ascii_lowercase()
        .replace(" per ", "/");
    let seconds =
        words
            .split([' ', '(', ')', '[', ']'])
            .find_map(|word| match word.rsplit('/').next()? {
                "rpm" => Some(60.0),
                _ if !word.contains('/') => None,
                "m" | "min" | "minute" => Some(60.0),
                "h" | "hour" => Some(3600.0),
                _ => None,
            });
    number * factor / seconds.unwrap_or(1.0)
}
