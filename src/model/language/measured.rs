//! A column of a CSV file as durations, or as the times of arrivals.

use crate::syntax::quantity::{parse_duration, scaled};
use table::{Column, DayOrder, Decimal, Error, Timestamp, TimestampKind, nanoseconds, split};

/// Larger numbers of seconds are Unix times: this is 1985 as a Unix time, but 16 years as a duration.
const MIN_UNIX_SECONDS: f64 = 5e8;

/// The times of a recording.
pub(crate) enum Recording {
    /// Since the start of the recording, in the unit of the column.
    Numbers(Vec<f64>),
    /// In nanoseconds, since 1970, since midnight, or since the start of the recording.
    Timestamps(Vec<i64>, Option<TimestampKind>),
}

/// In nanoseconds, at least one. `unit` is that of numbers without their own.
pub(crate) fn durations(column: &Column<'_>, unit: f64) -> Result<Vec<f64>, Error> {
    let (decimal, mut values) = (column.decimal()?, Vec::new());
    column.each(Some(unit), |cell, _| {
        let value = duration(cell, unit, decimal).ok_or_else(|| Error::of_cell(cell, "number"))?;
        if value < 0.0 {
            return Err(Error::of_cell(cell, "duration of 0 or more"));
        }
        values.push(value);
        Ok(value)
    })?;
    Ok(values)
}

/// Exact to the nanosecond if they are `shifted` or count from 1970.
pub(crate) fn times(column: &Column<'_>, unit: f64, shifted: bool) -> Result<Recording, Error> {
    let (decimal, order) = (column.decimal()?, column.day_order()?);
    let (mut numbers, mut stamps, mut kind, mut latest) = (Vec::new(), Vec::new(), None, 0);
    column.each(Some(unit), |cell, _| {
        let (format, number, ns) = time(cell, unit, decimal, order)?;
        if *kind.get_or_insert(format) != format {
            return Err(Error::new("this time has a different format from those before")
                .help("write all times of the column in one format, all with a UTC offset or none"));
        }
        if ns < std::mem::replace(&mut latest, ns) {
            return Err(Error::new("times must be in ascending order, but this one is earlier than the one before").help(
                "sort the file by this column; if clocks were set back, add the UTC offset. If these are numbers of \
                 arrivals, use a unit such as `per_minute`",
            ));
        }
        let is_unix = numbers.is_empty() && number * unit >= MIN_UNIX_SECONDS * 1e9;
        if shifted || format.is_some() || !stamps.is_empty() || is_unix {
            stamps.push(ns);
        } else {
            numbers.push(number);
        }
        Ok(number)
    })?;
    Ok(if stamps.is_empty() {
        Recording::Numbers(numbers)
    } else {
        Recording::Timestamps(stamps, kind.flatten())
    })
}

/// The `start` of a recording, in the form of [`times`].
pub(crate) fn start_time(text: &str, unit: f64) -> Option<(i64, Option<TimestampKind>)> {
    let read = time(text, unit, Decimal::Point, DayOrder::MonthFirst);
    read.map(|(kind, _, ns)| (ns, kind)).ok()
}

/// The format of a time, its number, and its nanoseconds.
fn time(
    cell: &str,
    unit: f64,
    decimal: Decimal,
    order: DayOrder,
) -> Result<(Option<TimestampKind>, f64, i64), Error> {
    if let Some((value, "")) = decimal.read(cell) {
        if value < 0.0 {
            return Err(Error::of_cell(cell, "time of 0 or later"));
        }
        let ns = match decimal
            .plain(split(cell).0)
            .and_then(|text| scaled(&text, unit as u64))
        {
            Some(ns) => i64::try_from(ns).ok(),
            // It has an exponent, or too many digits for whole numbers.
            None => Some(value * unit)
                .filter(|ns| *ns < 9e18)
                .map(|ns| ns as i64),
        };
        let help =
            "check the `unit`: Unix times of 13 digits are in `ms`, of 16 in `us`, of 19 in `ns`";
        let far = || Error::of_cell(cell, "time within 200 years").help(help);
        return Ok((None, value, ns.ok_or_else(far)?));
    }
    match (Timestamp::read(cell, order), duration(cell, unit, decimal)) {
        (Some(Ok(Timestamp { ns, kind })), _) => Ok((Some(kind), ns as f64 / unit, ns)),
        (_, Some(ns)) if (0.0..9e18).contains(&ns) => Ok((None, ns / unit, ns as i64)),
        (Some(Err(why)), _) => Err(Error::of_cell(cell, "complete time").help(format!(
            "{why}; a complete time looks like `2026-03-01T12:00:00.25Z`"
        ))),
        _ => Err(Error::of_cell(cell, "number")),
    }
}

/// In nanoseconds: `12.5`, `12.5 ms`, `1m30s`, `0:01:30`.
fn duration(cell: &str, unit: f64, decimal: Decimal) -> Option<f64> {
    let plain = decimal.read(cell).and_then(|(number, word)| match word {
        "" => Some(number * unit),
        word => Some(number * nanoseconds(word)?),
    });
    let clocked = || {
        let (hours, rest) = cell.split_once(':')?;
        let rest = Timestamp::read(&format!("0:{rest}"), DayOrder::DayFirst)?.ok()?;
        Some(f64::from(hours.parse::<u32>().ok()?) * 3600e9 + rest.ns as f64)
    };
    let written = || Some(parse_duration(cell).ok()?.as_nanos() as f64);
    plain
        .filter(|ns| ns.is_finite())
        .or_else(clocked)
        .or_else(written)
}
