//! Finds and reads the times beside a column of counts.

use super::Column;
use crate::date::{SECOND, clock, spreadsheet_seconds, unix_seconds};
use crate::error::quoted;
use crate::words::{is_in, words};
use crate::{DayOrder, Error, Row, Timestamp, TimestampKind};
use itertools::Itertools;

pub(super) const HOUR: i64 = 3600 * SECOND;
/// The Unix times from 2001 to 2100, in seconds.
const UNIX_TIMES: std::ops::Range<f64> = 1e9..4.1e9;
const OF_TIMES: &str = "time timestamp date datetime day hour minute second zeit datum";
const OF_HOURS: &str = "hour hr stunde heure hora";
const WRITE: &str = "write the times as `2026-03-01T12:00:00Z`";

/// Where a row has its time: in one column, or as a day in one and a time of that day in another.
#[derive(Clone, Copy)]
pub(super) struct Dated {
    index: usize,
    time_of_day: Option<usize>,
}

impl Dated {
    pub(super) fn indices(&self) -> impl Iterator<Item = usize> {
        [self.index].into_iter().chain(self.time_of_day)
    }
}

impl Column<'_> {
    /// The columns that have a time in the first row.
    pub(super) fn dated(&self, first: &Row) -> Vec<Dated> {
        let header = &self.position.header;
        let others = (0..first.cells.len()).filter(|at| *at != self.position.index);
        let days = others
            .clone()
            .filter(|at| after_day(first.cell(*at)) == Some(""));
        let days = Vec::from_iter(days);
        // A day may have its time in another column, or its hour in one of that name.
        let clock = others.clone().find(|at| is_clock(first.cell(*at)));
        let hour = others
            .clone()
            .find(|at| is_in(OF_HOURS, &header.cell(*at).to_lowercase()));
        let time_of_day = clock
            .or(hour)
            .filter(|at| after_day(first.cell(*at)).is_none() && !days.is_empty());
        let timed = others
            .filter(|at| Some(*at) != time_of_day && has_time(header.cell(*at), first.cell(*at)));
        Vec::from_iter(timed.map(|index| Dated {
            index,
            time_of_day: time_of_day.filter(|_| days.contains(&index)),
        }))
    }

    /// The time of each row since the earliest; `None` unless a column has different times.
    pub(super) fn times(&self, dated: &[Dated], rows: &[Row]) -> Result<Option<Vec<i64>>, Error> {
        let mut found = Vec::new();
        for column in dated {
            let times = times_of(*column, rows)?;
            found.extend((!times.iter().all_equal()).then_some((column.index + 1, times)));
        }
        // The start and the end of each interval agree.
        if !found.iter().map(|(_, times)| times).all_equal() {
            let numbers = found.iter().map(|(number, _)| number).join(" and ");
            return Err(
                Error::new(format!("the columns {numbers} have different times"))
                    .help("keep only the one with the time of each count"),
            );
        }
        let times = found.pop().map(|(_, times)| times);
        let read = Vec::from_iter(dated.iter().flat_map(Dated::indices));
        let mut headings = self.position.header.cells.iter().enumerate();
        let unread =
            headings.find(|(at, it)| !read.contains(at) && is_in(OF_TIMES, &it.to_lowercase()));
        // Rows that only such a column tells apart must not be added up.
        if let Some((_, name)) = unread
            && times.as_ref().is_some_and(|it| !it.iter().all_unique())
        {
            let why = format!(
                "the column {} has a part of the time that cannot be read",
                quoted(name)
            );
            return Err(Error::new(why).help(WRITE));
        }
        Ok(times)
    }
}

/// What follows the date with which a cell begins.
fn after_day(cell: &str) -> Option<&str> {
    let day = DayOrder::DayFirst
        .day(cell)
        .or(DayOrder::MonthFirst.day(cell));
    day.map(|(_, rest)| rest)
}

fn is_clock(cell: &str) -> bool {
    cell.contains(':') && clock(cell).is_some()
}

fn has_time(heading: &str, cell: &str) -> bool {
    let is_named = words(heading).iter().any(|word| is_in(OF_TIMES, word));
    // A time in an unknown format must not pass for a label.
    let digits = cell.matches(|it: char| it.is_ascii_digit()).count();
    let looks_timed = cell.contains(':') && cell.contains(' ') && digits >= 8;
    after_day(cell).is_some()
        || is_clock(cell)
        || looks_timed
        || as_unix_time(cell).is_some() && !heading.to_lowercase().contains("byte")
        || as_spreadsheet_time(cell).is_some() && is_named
}

/// The times in a column, since its earliest.
fn times_of(column: Dated, rows: &[Row]) -> Result<Vec<i64>, Error> {
    let unclear = match DayOrder::of(rows.iter().map(|row| (row.line, row.cell(column.index)))) {
        Ok(order) => return times_in_order(column, rows, order),
        Err(error) => error,
    };
    // Within one day the order is of no account. Of a recording without gaps, only the right one has none.
    let orders = [DayOrder::DayFirst, DayOrder::MonthFirst].into_iter();
    let readings = orders.flat_map(|order| times_in_order(column, rows, order));
    let mut readings = Vec::from_iter(readings.dedup());
    if readings.len() > 1 {
        readings.retain(|times| steps(times).all_equal());
    }
    readings.into_iter().exactly_one().map_err(|_| unclear)
}

fn times_in_order(column: Dated, rows: &[Row], order: DayOrder) -> Result<Vec<i64>, Error> {
    let each = rows
        .iter()
        .map(|row| time(column, row, order).map_err(|error| error.at(row.line)));
    let stamps: Vec<Timestamp> = each.try_collect()?;
    if let Some(at) = stamps.iter().position(|it| it.kind != stamps[0].kind) {
        let error = Error::new("this time has another format than the first one");
        return Err(error.at(rows[at].line).help(WRITE));
    }
    let earliest = stamps.iter().map(|it| it.ns).min().unwrap_or_default();
    let times = Vec::from_iter(stamps.iter().map(|it| it.ns.saturating_sub(earliest)));
    // Times of the day cannot show that another day has begun.
    let is_sorted = times.is_sorted() || times.iter().rev().is_sorted();
    let jumps = times.windows(2).any(|it| (it[0] - it[1]).abs() > 12 * HOUR);
    if stamps[0].kind == TimestampKind::Clock && !is_sorted && jumps {
        return Err(Error::new("the times of the day may go on past midnight").help(WRITE));
    }
    Ok(times)
}

/// From each of some times to the next later one.
pub(super) fn steps(times: &[i64]) -> impl Iterator<Item = i64> {
    let different = times.iter().sorted().dedup();
    different.tuple_windows().map(|(a, b)| b - a)
}

fn as_unix_time(cell: &str) -> Option<f64> {
    let seconds = unix_seconds(cell.parse().ok()?);
    UNIX_TIMES.contains(&seconds).then_some(seconds)
}

fn as_spreadsheet_time(cell: &str) -> Option<f64> {
    spreadsheet_seconds(cell.replace(',', ".").parse().ok()?)
}

fn time(column: Dated, row: &Row, order: DayOrder) -> Result<Timestamp, Error> {
    let (cell, of_day) = (row.cell(column.index), row.cell(column.time_of_day));
    let read = if let Some(seconds) = as_unix_time(cell).or(as_spreadsheet_time(cell)) {
        let ns = (seconds * 1e3).round() as i64 * 1_000_000;
        let kind = TimestampKind::Zoned;
        Ok(Timestamp { ns, kind })
    } else if let Some((day, "")) = order.day(cell) {
        let minutes = if of_day.contains(':') { "" } else { ":00" };
        Timestamp::on(day, &format!("{of_day:0>2}{minutes}"))
    } else if let Some((ns, _)) = clock(cell).filter(|it| it.1.is_empty() && cell.contains(':')) {
        Ok(Timestamp {
            ns,
            kind: TimestampKind::Clock,
        })
    } else {
        Timestamp::read(cell, order)
            .unwrap_or_else(|| Err("other rows have one in this column".to_owned()))
    };
    read.map_err(|why| Error::new(format!("{} is no time: {why}", quoted(cell))).help(WRITE))
}
