//! Finds and reads the times beside a column of counts.

use super::Column;
use crate::date::{SECOND, clock, unix_seconds};
use crate::error::quoted;
use crate::named::SPREADSHEET_DAYS;
use crate::unit::{is_in, words};
use crate::{DayOrder, Error, Row, Timestamp, TimestampKind};
use itertools::Itertools;

pub(super) const HOUR: i64 = 3600 * SECOND;
/// The Unix times from 2001 to 2100, in seconds.
const UNIX_TIMES: std::ops::Range<f64> = 1e9..4.1e9;
const OF_TIMES: &str = "time timestamp date datetime day hour minute second zeit datum";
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
        let others = (0..first.cells.len()).filter(|at| *at != self.position.index);
        let day = |at: usize| {
            DayOrder::DayFirst
                .day(first.cell(at))
                .or(DayOrder::MonthFirst.day(first.cell(at)))
        };
        let is_clock =
            |at: &usize| first.cell(*at).contains(':') && clock(first.cell(*at)).is_some();
        let is_day = |at: usize| day(at).is_some_and(|(_, rest)| rest.is_empty());
        // A day may have its hour in a column of that name.
        let is_hour = |at: &usize| {
            is_in(
                "hour hr stunde heure hora",
                &self.position.header.cell(*at).to_lowercase(),
            )
        };
        let time_of_day = others
            .clone()
            .find(is_clock)
            .or(others.clone().find(is_hour));
        let time_of_day = time_of_day.filter(|at| day(*at).is_none() && others.clone().any(is_day));
        let is_unix = |at: usize| {
            let heading = self.position.header.cell(at).to_lowercase();
            first
                .cell(at)
                .parse()
                .is_ok_and(|it| UNIX_TIMES.contains(&unix_seconds(it)))
                && !heading.contains("byte")
        };
        // A spreadsheet counts days, whose format may have been lost.
        let is_of_spreadsheet = |at: usize| {
            let is_named = words(self.position.header.cell(at))
                .iter()
                .any(|word| is_in(OF_TIMES, word));
            is_named && spreadsheet_seconds(first.cell(at)).is_some()
        };
        let has_time = |at: &usize| {
            let cell = first.cell(*at).trim_start_matches('[');
            // A time in an unknown format must not pass for a label.
            let looks_timed = cell.contains(':')
                && cell.matches(|it: char| it.is_ascii_digit()).count() >= 8
                && cell.contains(' ');
            Some(*at) != time_of_day
                && (day(*at).is_some()
                    || is_clock(at)
                    || is_unix(*at)
                    || looks_timed
                    || is_of_spreadsheet(*at))
        };
        let all = others.clone().filter(has_time).map(|index| Dated {
            index,
            time_of_day: time_of_day.filter(|_| is_day(index)),
        });
        all.collect()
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

/// The Unix time of a number of days in a spreadsheet, which counts them from 1900.
fn spreadsheet_seconds(cell: &str) -> Option<f64> {
    const EPOCH: f64 = 25_569.0;
    let days: f64 = cell
        .replace(',', ".")
        .parse()
        .ok()
        .filter(|it| SPREADSHEET_DAYS.contains(it))?;
    Some(((days - EPOCH) * 86_400.0).round())
}

fn time(column: Dated, row: &Row, order: DayOrder) -> Result<Timestamp, Error> {
    let (cell, of_day) = (row.cell(column.index), row.cell(column.time_of_day));
    let read = if let Some(unix) = cell
        .parse()
        .ok()
        .map(unix_seconds)
        .filter(|it| UNIX_TIMES.contains(it))
        .or(spreadsheet_seconds(cell))
    {
        let (ns, kind) = (
            (unix * 1e3).round() as i64 * 1_000_000,
            TimestampKind::Zoned,
        );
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
