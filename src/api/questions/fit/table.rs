//! Measured figures in a CSV file, checked against the units of their metrics.

use crate::measured::TOLERANCE;
use crate::{Error, Project};
use ::table::{Decimal, Row, Table};
use model::{Dimension, parse_quantity};
use std::io::BufRead;
use std::path::Path;
use study::fit::Target;
use study::validation::KnownAnswer;
use study::{Figure, StudyError, Unit};

/// The unit of a metric of the model.
type Units<'a> = &'a dyn Fn(&str) -> Result<Unit, StudyError>;

/// Reads a table of figures with the columns `metric` and `value`, and maybe `spread`, `from` and `to`. `None` if the
/// file is something else.
pub fn table(
    project: &Project,
    file: &Path,
    units: Units<'_>,
) -> Result<Option<Vec<Target>>, Error> {
    let shown = file.display();
    let refuse = |line: u64, why: String| Error::input(why).in_file(file).at_line(line as usize);
    if !(file.extension()).is_some_and(|it| it.eq_ignore_ascii_case("csv")) {
        return Ok(None);
    }
    let is_load_test =
        |mut content: Box<dyn BufRead>| content.fill_buf().is_ok_and(import::is_load_test);
    if project.reader(file).is_ok_and(is_load_test) {
        return Ok(None);
    }
    let text = project.text(file)?;
    // One in UTF-16 is recognised only now.
    if import::is_load_test(text.as_bytes()) {
        return Ok(None);
    }
    let unreadable = |error| Error::of_table(error, file);
    let is_header = |row: &Row| row.column("metric").and(row.column("value")).is_some();
    let Some(mut table) = Table::of_text(&text, is_header).map_err(unreadable)? else {
        let why = "no line names the columns `metric` and `value`";
        return Err(refuse(1, why.to_owned()));
    };
    let columns = ["metric", "value", "spread", "from", "to"].map(|name| table.header.column(name));
    let mut targets = Vec::new();
    for row @ Row { line, .. } in &table.rest().map_err(unreadable)? {
        let [metric, value, spread, from, to] = columns.map(|at| row.cell(at));
        let refuse = |why| refuse(*line, why);
        if metric.is_empty() || value.is_empty() {
            let missing = if metric.is_empty() { "metric" } else { "value" };
            return Err(refuse(format!("the column `{missing}` is empty here")));
        }
        let unit = units(metric)
            .map_err(|error| Error::from(error).in_file(file).at_line(*line as usize))?;
        let expected = number(value, unit).map_err(refuse)?;
        let during = during(from, to).map_err(refuse)?;
        targets.push(Target {
            known: KnownAnswer {
                group: "figures".into(),
                what: match &during {
                    Some((from, to)) => format!("{metric} from {from} to {to}"),
                    None => metric.to_owned(),
                },
                metric: metric.to_owned(),
                expected,
                spread: spread_of(spread, expected, unit).map_err(refuse)?,
                tolerance: tolerance(metric, expected),
                source: format!("{shown}:{line}"),
            },
            during,
        });
    }
    if targets.is_empty() {
        return Err(refuse(1, "it contains no metrics".to_owned()));
    }
    Ok(Some(targets))
}

/// By what part of its value a figure may be off. An availability may be off by a point, or by that part of its failures.
fn tolerance(metric: &str, value: f64) -> f64 {
    if Figure::of_metric(metric) == Some(Figure::Availability) && value > 0.5 {
        (TOLERANCE * (1.0 - value)).max(0.01) / value
    } else {
        TOLERANCE
    }
}

/// A quantity as models write it, from one as spreadsheets do: `20,5 ms`.
fn plain(text: &str) -> Result<String, String> {
    let (number, unit) = ::table::split(text);
    let decimal = Decimal::of([(0, number)], false).map_err(|_| {
        format!(
            "the comma in `{text}` may separate thousands: leave it out, or write a decimal point"
        )
    })?;
    let number = decimal
        .read(number)
        .map_or(number.to_owned(), |(value, _)| value.to_string());
    Ok((number + unit)
        .replace(char::is_whitespace, "")
        .replace(['µ', 'μ'], "u"))
}

/// A value in the unit of a metric; a bare number has that unit.
fn number(text: &str, unit: Unit) -> Result<f64, String> {
    let (dimension, kind) = match unit {
        Unit::Ratio => (Dimension::Number, "a share, such as `99.5%` or `0.995`"),
        Unit::Milliseconds => (Dimension::Duration, "a time, such as `129ms`"),
        Unit::PerSecond => (Dimension::Rate, "a rate, such as `40/s`"),
        Unit::Count => (Dimension::Number, "a number, such as `12`"),
    };
    let plain = plain(text)?;
    let (least, most) = unit.bounds();
    let value = parse_quantity(&plain).filter(|(found, value)| {
        let is_percent = plain.ends_with('%');
        let has_unit =
            [dimension, Dimension::Number].contains(found) && (unit == Unit::Ratio || !is_percent);
        has_unit && (least..=most).contains(value)
    });
    let value = value.map(|(_, value)| value);
    value.ok_or_else(|| format!("`{text}` is not a value of this metric, which is {kind}"))
}

/// The spread of a value. A percentage means points of a share, and a part of any other value.
fn spread_of(text: &str, value: f64, unit: Unit) -> Result<f64, String> {
    match text {
        "" => Ok(0.0),
        _ if text.ends_with('%') && unit != Unit::Ratio => Ok(value * number(text, Unit::Ratio)?),
        _ => number(text, unit),
    }
}

/// The part of the run from one time to another; `None` for the model's own.
fn during(from: &str, to: &str) -> Result<Option<(String, String)>, String> {
    if from.is_empty() && to.is_empty() {
        return Ok(None);
    }
    let time = |text: &str| {
        if text.is_empty() {
            return Err("`from` and `to` go together: fill in both, or neither".to_owned());
        }
        let plain = plain(text)?;
        let time = model::parse_duration(&plain)
            .map_err(|why| format!("`{text}` is not a time: {why}"))?;
        Ok((time, plain))
    };
    let (start, end) = (time(from)?, time(to)?);
    if start.0 >= end.0 {
        return Err(format!(
            "`from` must be before `to`, but they are {from} and {to}"
        ));
    }
    Ok(Some((start.1, end.1)))
}
