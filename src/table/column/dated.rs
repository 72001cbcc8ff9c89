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
    pub(super) index: usize,
    pub(super) time_of_day: Option<usize>,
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
        let is_read = |at: usize| {
            dated
                .iter()
                .any(|it| it.index == at || it.time_of_day == Some(at))
        };
        let mut unread = self
            .position
            .header
            .cells
            .iter()
            .enumerate()
            .filter(|(at, _)| !is_read(*at));
        // Rows that only such a column tells apart must not be added up.
        if let Some((_, name)) = unread.find(|(_, name)| is_in(OF_TIMES, &name.to_lowercase()))
            && times
                .as_ref()
                .is_some_and(|times| times.iter().sorted().dedup().count() < times.len())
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
    let read = |order| {
        let times = rows
            .iter()
            .map(|row| time(column, row, order).map_err(|error| error.at(row.line)));
        let times: Vec<Timestamp> = times.try_collect()?;
        if let Some(at) = times.iter().position(|it| it.kind != times[0].kind) {
            let error = Error::new("this time has another format than the first one");
            return Err(error.at(rows[at].line).help(WRITE));
        }
        // Times of the day cannot show that another day has begun.
        let is_sorted = times.is_sorted_by_key(|it| it.ns) || times.is_sorted_by_key(|it| -it.ns);
        let lack_days = times[0].kind == TimestampKind::Clock;
        if lack_days
            && !is_sorted
            && times
                .iter()
                .tuple_windows()
                .any(|(a, b)| (a.ns - b.ns).abs() > 12 * HOUR)
        {
            return Err(Error::new("the times of the day may go on past midnight").help(WRITE));
        }
        let earliest = times.iter().map(|it| it.ns).min().unwrap_or_default();
        Ok(Vec::from_iter(
            times.iter().map(|it| it.ns.saturating_sub(earliest)),
        ))
    };
    let unclear = match DayOrder::of(rows.iter().map(|row| (row.line, row.cell(column.index)))) {
        Ok(order) => return read(order),
        Err(error) => error,
    };
    // Within one day the order is of no account. Of a recording without gaps, only the right one has none.
    let both = [DayOrder::DayFirst, DayOrder::MonthFirst]
        .map(read)
        .into_iter()
        .flatten();
    let both = Vec::from_iter(both.dedup());
    let is_steady = |times: &&Vec<i64>| {
        times
            .iter()
            .sorted()
            .dedup()
            .tuple_windows()
            .map(|(a, b)| b - a)
            .all_equal()
    };
    let only = both
        .iter()
        .exactly_one()
        .or_else(|_| both.iter().filter(is_steady).exactly_one());
    only.cloned().map_err(|_| unclear)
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
