//! Dates and times as logs and spreadsheets write them. It reads no clock, and knows no time zone by name.

use crate::Error;
use crate::error::quoted;
use crate::unit::{SECONDS_PER_DAY, SECONDS_PER_HOUR};
use chrono::{Datelike, FixedOffset, NaiveDate, NaiveTime, Timelike, Weekday};

pub(crate) const SECOND: i64 = 1_000_000_000;
/// The formats that say which number is the day. With points, it comes first.
const DAYS: [&str; 14] = [
    "%Y-%m-%d",
    "%Y/%m/%d",
    "%Y.%m.%d",
    "%Y年%m月%d日",
    "%Y%m%dT",
    "%d.%m.%Y",
    "%d.%m.%y",
    "%d %B %Y",
    "%d. %B %Y",
    "%d/%B/%Y",
    "%d-%B-%Y",
    "%d-%B-%y",
    "%B %d, %Y",
    "%B %d %Y",
];
const DAY_FIRST: [&str; 3] = ["%d/%m/%Y", "%d-%m-%Y", "%d/%m/%y"];
const MONTH_FIRST: [&str; 3] = ["%m/%d/%Y", "%m-%d-%Y", "%m/%d/%y"];
const TIMES: [&str; 5] = [
    "%I:%M:%S%.f %p",
    "%I:%M %p",
    "%H:%M:%S%.f",
    "%H:%M",
    "%H%M%S%.f",
];
/// Other numbers are no years: `%Y` also takes a short year, or a day.
pub const YEARS: std::ops::RangeInclusive<u32> = 1900..=2199;

/// The days of a spreadsheet in the years from 2000 to 2064.
const SPREADSHEET_DAYS: std::ops::Range<f64> = 36_526.0..60_000.0;
/// 1970-01-01 in a spreadsheet, which counts its days from 1899-12-30.
const SPREADSHEET_DAY_OF_UNIX_EPOCH: f64 = 25_569.0;

/// A time that a cell names.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Timestamp {
    /// Nanoseconds since 1970-01-01, in UTC where `kind` is `Zoned`; or since midnight.
    pub ns: i64,
    /// What the cell says.
    pub kind: TimestampKind,
}

/// The format of a time.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum TimestampKind {
    /// Date, time and UTC offset.
    Zoned,
    /// Date and time without an offset.
    Local,
    /// The time of day alone.
    Clock,
}

/// Which of two numbers before a year is the day.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum DayOrder {
    /// `31/12/2026`
    DayFirst,
    /// `12/31/2026`
    MonthFirst,
}

impl DayOrder {
    /// That of the cells of a column, each with its line.
    ///
    /// # Errors
    /// The cells have both orders, or do not show which they have.
    pub fn of<T: AsRef<str>>(cells: impl IntoIterator<Item = (u64, T)>) -> Result<Self, Error> {
        const ISO: &str = "write dates with the year first, such as `2026-03-01 12:00:00`";
        let (mut known, mut open) = (None, None);
        for (line, cell) in cells {
            let read = |formats| day_in(cell.as_ref(), formats).map(|(day, _)| day);
            let wrong = |why| {
                let date = cell.as_ref().split(' ').next().unwrap_or_default();
                Error::new(format!("{} {why}", quoted(date)))
                    .at(line)
                    .help(ISO)
            };
            let own = match (read(&DAY_FIRST), read(&MONTH_FIRST)) {
                (Some(_), None) => Self::DayFirst,
                (None, Some(_)) => Self::MonthFirst,
                (one, other) if one == other => continue,
                _ => {
                    open.get_or_insert_with(|| wrong("does not show whether day or month comes first, nor does any other date"));
                    continue;
                }
            };
            if *known.get_or_insert(own) != own {
                return Err(wrong(
                    "has its day and its month in another order than the dates above",
                ));
            }
        }
        known
            .map(Ok)
            .or(open.map(Err))
            .unwrap_or(Ok(Self::MonthFirst))
    }

    /// The date with which a cell begins, and what follows it.
    pub(crate) fn day(self, cell: &str) -> Option<(NaiveDate, &str)> {
        let own = match self {
            Self::DayFirst => &DAY_FIRST,
            Self::MonthFirst => &MONTH_FIRST,
        };
        day_in(cell, &DAYS).or_else(|| day_in(cell, own))
    }
}

fn day_in<'c>(cell: &'c str, formats: &[&str]) -> Option<(NaiveDate, &'c str)> {
    let after_weekday = cell
        .split_once([',', ' '])
        .filter(|(word, _)| word.parse::<Weekday>().is_ok());
    let text = after_weekday.map_or(cell, |(_, rest)| rest.trim_start());
    formats.iter().find_map(|format| {
        let (day, rest) = NaiveDate::parse_and_remainder(text, format).ok()?;
        let is_whole =
            format.ends_with('T') || !rest.starts_with(|sign: char| sign.is_ascii_digit());
        (YEARS.contains(&day.year().try_into().ok()?) && is_whole).then_some((day, rest))
    })
}

impl Timestamp {
    /// The time in a cell; `None` if it does not look like one, and a reason if something is missing.
    pub fn read(cell: &str, order: DayOrder) -> Option<Result<Self, String>> {
        let cell = cell.trim_matches(['[', ']']);
        if let Some((day, rest)) = order.day(cell) {
            let rest = rest.trim_start_matches([' ', ',', 'T', 't', ':', '@', '\u{a0}']);
            return Some(Self::on(day, rest));
        }
        let kind = TimestampKind::Clock;
        match clock(cell).filter(|_| cell.contains(':')) {
            _ if cell.matches(':').count() == 1
                && cell
                    .chars()
                    .all(|it| it.is_ascii_digit() || ":.,".contains(it)) =>
            {
                Some(Err(
                    "that may be hours and minutes, or minutes and seconds".to_owned()
                ))
            }
            Some((ns, rest)) if rest.is_empty() => Some(Ok(Self { ns, kind })),
            Some(_) => Some(Err("it has no date".to_owned())),
            None => cell
                .contains(':')
                .then(|| Err("there is no such day or time".to_owned())),
        }
    }

    /// At a time of a day, which may have a UTC offset.
    pub(crate) fn on(day: NaiveDate, time: &str) -> Result<Self, String> {
        let (ns, zone) = clock(time).ok_or("it has no time of day")?;
        // After an offset, the name of the zone adds nothing: `+01:00[Europe/Berlin]`.
        let zone = zone.split('[').next().unwrap_or_default().trim();
        let (offset, kind) = match &*zone.to_uppercase().replace('−', "-") {
            "" => (0, TimestampKind::Local),
            "Z" | "UTC" | "GMT" => (0, TimestampKind::Zoned),
            text => {
                let offset = text
                    .parse::<FixedOffset>()
                    .or_else(|_| format!("{text}00").parse());
                let unknown = |_| {
                    format!(
                        "{} has no known UTC offset; write it as a number, such as `+01:00`",
                        quoted(zone)
                    )
                };
                (
                    offset.map_err(unknown)?.local_minus_utc(),
                    TimestampKind::Zoned,
                )
            }
        };
        let seconds = i64::from(day.to_epoch_days()) * 86_400 - i64::from(offset);
        let ns = seconds * SECOND + ns;
        Ok(Self { ns, kind })
    }

    /// To the microsecond.
    pub fn seconds(self) -> f64 {
        (self.ns / 1000) as f64 / 1e6
    }
}

/// The nanoseconds since midnight of the time with which a text begins, and what follows it.
pub(crate) fn clock(text: &str) -> Option<(i64, String)> {
    let text = text.replacen(',', ".", 1);
    let (time, rest) = TIMES
        .iter()
        .find_map(|format| NaiveTime::parse_and_remainder(&text, format).ok())?;
    // A leap second is the last one once more.
    let ns = i64::from(time.num_seconds_from_midnight()) * SECOND
        + i64::from(time.nanosecond()) % SECOND;
    Some((ns, rest.trim().to_owned()))
}

/// The seconds of a Unix time, which may count thousandths, millionths or billionths.
pub fn unix_seconds(number: f64) -> f64 {
    let unit = [1.0, 1e3, 1e6]
        .into_iter()
        .find(|unit| number / unit < 1e11);
    number / unit.unwrap_or(1e9)
}

/// The positions of the `times` with which an hour begins once more, as when clocks are set back. They are in seconds, and
/// follow each other by `step`, which is below zero if the newest comes first.
pub fn clock_changes(times: &[f64], step: f64) -> impl Iterator<Item = usize> {
    let repeating = step - SECONDS_PER_HOUR.copysign(step);
    (1..times.len()).filter(move |at| {
        let is_repeating = (times[*at] - times[at - 1] - repeating).abs() < 1.0;
        is_repeating && step != 0.0 && step.abs() <= SECONDS_PER_HOUR
    })
}

/// The Unix time of a date that has lost its format in a spreadsheet; `None` for other numbers.
pub(crate) fn spreadsheet_seconds(days: f64) -> Option<f64> {
    let seconds = (days - SPREADSHEET_DAY_OF_UNIX_EPOCH) * SECONDS_PER_DAY;
    SPREADSHEET_DAYS.contains(&days).then_some(seconds.round())
}

#[cfg(test)]
mod tests {
    use super::*;

    /// 2026-03-01 12:00:00 UTC, as `date -u -d 2026-03-01T12:00:00Z +%s` says.
    const NOON: i64 = 1_772_366_400;

    #[test]
    fn one_time_in_the_formats_of_many_programs() {
        for text in [
            "2026-03-01T12:00:00.25Z",
            "2026-03-01 12:00:00,250 UTC",
            "2026-03-01T13:00:00.25+01:00[Europe/Berlin]",
            "2026/03/01 07:00:00.25 -0500",
            "20260301T120000.25Z",
            "Mar 1, 2026 @ 12:00:00.250 Z",
            "[01/Mar/2026:12:00:00.25 +0000]",
            "Sun, 01 Mar 2026 12:00:00.25 GMT",
            "March 1, 2026 12:00:00.25 PM +00",
            "01.03.2026 12:00:00.25 Z",
            "1/3/2026 12:00:00.25Z",
        ] {
            let expected = Timestamp {
                ns: NOON * SECOND + 250_000_000,
                kind: TimestampKind::Zoned,
            };
            assert_eq!(
                Timestamp::read(text, DayOrder::DayFirst),
                Some(Ok(expected)),
                "{text}"
            );
        }
        let local = Timestamp::read("3/1/2026 12:00", DayOrder::MonthFirst);
        let expected = Timestamp {
            ns: NOON * SECOND,
            kind: TimestampKind::Local,
        };
        assert_eq!(local, Some(Ok(expected)));
    }

    #[test]
    fn numbers_are_not_dates() {
        for text in [
            "1772366400",
            "12.5",
            "1.234.567",
            "1,5",
            "-3",
            "",
            "ms",
            "1/2",
            "a b c",
        ] {
            assert_eq!(Timestamp::read(text, DayOrder::DayFirst), None, "{text}");
        }
    }

    #[test]
    fn incomplete_times_are_explained() {
        for (text, reason) in [
            ("2026-03-01", "no time of day"),
            ("2026-02-29 12:00:00", "no such day"),
            ("2026-03-01 12:00:00 CET", "has no known UTC offset"),
            ("30:12.5", "minutes and seconds"),
        ] {
            let why = Timestamp::read(text, DayOrder::DayFirst)
                .expect(text)
                .expect_err(text);
            assert!(why.contains(reason), "{text}: {why}");
        }
    }

    #[test]
    fn the_day_order_follows_from_the_column() {
        let order = |cells: &[&str]| DayOrder::of((1..).zip(cells)).map_err(|error| error.line);
        let noon = |day: &str| format!("{day}/2026 12:00");
        let (early, late, month) = (noon("02/03"), noon("13/03"), noon("03/13"));
        assert_eq!(order(&[&early, &late]), Ok(DayOrder::DayFirst));
        assert_eq!(order(&[&early, &month]), Ok(DayOrder::MonthFirst));
        assert_eq!(order(&[&early]), Err(Some(1)));
        assert!(order(&[&late, &month]).is_err());
        assert!(order(&[&noon("03/03"), "2026-03-01 12:00"]).is_ok());
    }
}
