//! Recorded numbers of requests as a rate over time. They follow the dates beside them, or else the order of their rows.

use super::dated::{Dated, HOUR, steps};
use super::total::names_a_total;
use super::{Column, UsedColumn};
use crate::date::{SECOND, clock_changes};
use crate::error::quoted;
use crate::words::{is_in, words};
use crate::{Decimal, Error, Row, Unit};
use itertools::Itertools;
use std::collections::{BTreeMap, BTreeSet};

/// A heading with one of these words is that of a count, also if its numbers have fractions.
const COUNTS: &str = "count counts sum total increase requests hits anzahl";

/// A part of a recording with one rate.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Period {
    /// Since the start of the recording.
    pub start_ns: u64,
    /// The requests in `length_s`.
    pub count: f64,
    /// The seconds that the count is for.
    pub length_s: f64,
}

/// A recording of numbers of requests.
#[derive(Debug)]
pub struct Counts {
    /// The last has no requests.
    pub periods: Vec<Period>,
    /// The columns that have their times.
    pub time_columns: Vec<UsedColumn>,
    /// The interval and the unit that were read, if the file has others than the model.
    pub note: Option<String>,
}

impl Column<'_> {
    /// Rows without times follow each other by `period_s`.
    ///
    /// # Errors
    /// A number or a time is not valid, or can be read in several ways.
    pub fn counts(&self, period_s: u32) -> Result<Counts, Error> {
        let (decimal, mut rows, mut counts) = (self.decimal_of_counts()?, Vec::new(), Vec::new());
        let (mut unit, mut dated) = (Unit::of(self.heading()), None);
        self.each(None, |cell, row| {
            let number = decimal
                .read(cell)
                .map(|(number, rest)| (number, Unit::with_other_words(rest)));
            let number = number.filter(|(number, (_, others))| *number >= 0.0 && others.is_empty());
            let (number, (own, _)) =
                number.ok_or_else(|| Error::of_cell(cell, "number of 0 or more"))?;
            if own.is_unclear || !unit.adopt(own.period_s) {
                return Err(Error::of_cell(cell, "number in the unit of its column"));
            }
            if !dated.get_or_insert_with(|| self.dated(row)).is_empty() {
                rows.push(row.clone());
            }
            counts.push(number * own.factor * unit.factor);
            Ok(number)
        })?;
        self.check_not_cumulative(&counts)?;
        let (dated, period) = (dated.unwrap_or_default(), i64::from(period_s) * SECOND);
        let has_other_unit = unit.period_s.is_some_and(|own| own != f64::from(period_s));
        let times = match self.times(&dated, &rows)? {
            Some(times) => times,
            None if has_other_unit => {
                let why = format!("the column is in {unit}, which differs from the model's `unit`");
                return Err(Error::new(why)
                    .help("correct `unit`, or add a column with the time of each row"));
            }
            None => Vec::from_iter((0..counts.len() as i64).map(|row| row * period)),
        };
        let mut by_time = BTreeMap::<i64, f64>::new();
        for (time, count) in times.iter().zip(&counts) {
            *by_time.entry(*time).or_default() += count;
        }
        let interval = interval(&times).unwrap_or(period);
        if by_time.len() < times.len() {
            self.check_repetitions(&rows, &times, interval)?;
        }
        let seconds = interval as f64 / 1e9;
        let is_count = words(self.heading()).iter().any(|word| is_in(COUNTS, word));
        let may_be_rates = !is_count && counts.iter().any(|it| it.fract() != 0.0);
        if unit.period_s.is_none() && interval != period && may_be_rates {
            let why =
                format!("the column may have the requests in each {seconds} s, or their rate");
            return Err(Error::new(why)
                .help("call it `count`, or add its unit to its name, as in `web (req/s)`"));
        }
        let periods = periods(&by_time, interval, unit.period_s);
        unit.period_s.get_or_insert(seconds);
        let note = format!(
            "the times beside this column have an interval of {seconds} s, and its numbers are read as {unit}"
        );
        let indices = dated.iter().flat_map(Dated::indices);
        let used = self.used();
        Ok(Counts {
            periods,
            time_columns: Vec::from_iter(indices.map(|index| UsedColumn { index, ..used })),
            note: (interval != period || has_other_unit).then_some(note),
        })
    }

    /// Under the heading `count`, numbers are whole, so the sign in `1,234` separates thousands.
    fn decimal_of_counts(&self) -> Result<Decimal, Error> {
        self.decimal().or_else(|error| {
            let is_whole = Unit::of(self.heading()).period_s.is_none()
                && words(self.heading()).iter().any(|it| it == "count");
            let signs = self.cells().map(|(_, cell)| cell);
            let signs = signs.filter(|cell| cell.contains(['.', ',']));
            let open = signs.map(|cell| (Decimal::shown_by(&cell), cell.contains(',')));
            match open.dedup().exactly_one() {
                Ok((None, true)) if is_whole => Ok(Decimal::Point),
                Ok((None, false)) if is_whole => Ok(Decimal::Comma),
                _ => Err(error),
            }
        })
    }

    fn check_not_cumulative(&self, counts: &[f64]) -> Result<(), Error> {
        let rises = counts.len() > 2 && counts.is_sorted() && !counts.iter().all_equal();
        let heading = self.heading();
        if rises && (heading.contains("_total") || heading.to_lowercase().contains("cumul")) {
            let why = format!(
                "the column {} is a counter that only rises",
                quoted(heading)
            );
            return Err(Error::new(why).help("export its increase in each interval"));
        }
        Ok(())
    }

    /// Rows with one time are added up, so none may have the requests of another.
    fn check_repetitions(&self, rows: &[Row], times: &[i64], interval: i64) -> Result<(), Error> {
        if let Some(total) = rows.iter().find(|row| row.filled().any(names_a_total)) {
            let error = Error::new("this row looks like a total of others with the same time");
            return Err(error
                .at(total.line)
                .help("keep either the totals or their parts"));
        }
        let header = &self.position.header;
        // Without all its labels, a file cannot show what tells rows apart.
        if header.width() == 0 || header.filled().count() < header.cells.len() {
            return Ok(());
        }
        let labels = |row: &Row| {
            let mut cells = row.cells.clone();
            cells[self.position.index].clear();
            cells
        };
        let mut seen = BTreeSet::new();
        let repeated = Vec::from_iter(rows.iter().filter(|row| !seen.insert(labels(row))));
        let has_single = times.iter().counts().values().contains(&1);
        let seconds = Vec::from_iter(times.iter().map(|ns| *ns as f64 / 1e9));
        let step = (interval as f64 / 1e9).copysign(seconds[seconds.len() - 1] - seconds[0]);
        let set_back = clock_changes(&seconds, step)
            .exactly_one()
            .ok()
            .map(|at| &rows[at]);
        // Hosts without a name repeat each time, and not only some.
        match repeated.first().copied().or(set_back.filter(|_| interval < HOUR)) {
            Some(row) if has_single => Err(Error::new("this row repeats the time of an earlier one").at(row.line).help(
                "if clocks were set back, export the times in UTC; if exports overlap, remove the line; else add a column that tells the rows apart",
            )),
            _ => Ok(()),
        }
    }
}

/// The shortest step between times if all steps are multiples of it, and else their median; `None` for one time.
fn interval(times: &[i64]) -> Option<i64> {
    let steps = Vec::from_iter(steps(times).sorted());
    let shortest = *steps.first()?;
    let is_regular = steps.iter().all(|step| step % shortest == 0);
    let median = steps[steps.len() / 2];
    Some(if is_regular { shortest } else { median })
}

/// Each value lasts until the next time, unless an interval is missing between them. Values are counts, or rates in a unit of
/// so many seconds.
fn periods(by_time: &BTreeMap<i64, f64>, interval: i64, unit_s: Option<f64>) -> Vec<Period> {
    let nexts = by_time.keys().skip(1).copied().map(Some).chain([None]);
    let mut all = Vec::new();
    for ((&start, &count), next) in by_time.iter().zip(nexts) {
        let next = next.filter(|next| next - start < interval + interval / 2);
        let length = next.map_or(interval, |next| next - start);
        let length_s = unit_s.unwrap_or(length as f64 / 1e9);
        let start_ns = start as u64;
        all.push(Period {
            start_ns,
            count,
            length_s,
        });
        if next.is_none() {
            all.push(Period {
                start_ns: start_ns + length as u64,
                count: 0.0,
                length_s,
            });
        }
    }
    all
}

#[cfg(test)]
mod tests {
    use crate::{Column, Error, only_columns};

    /// The start of each period in seconds, with its rate. The model says that the second column is per minute.
    fn rates(text: &str) -> Result<Vec<(u64, f64)>, Error> {
        let read = |text| {
            let column = Column::find(text, "2", None, |_| String::new())?;
            let counts = column.counts(60)?;
            let (periods, mut used) = (counts.periods, counts.time_columns);
            used.push(column.used());
            let rates = periods
                .iter()
                .map(|it| (it.start_ns / 1_000_000_000, it.count / it.length_s));
            Ok((Vec::from_iter(rates), used))
        };
        let (rates, used) = read(text)?;
        let copy = only_columns(text, &used);
        assert_eq!(read(&copy).unwrap().0, rates, "{copy}");
        Ok(rates)
    }

    #[test]
    fn counts_follow_their_dates() {
        for text in [
            "at,n\n2026-03-14 12:00,120\n2026-03-14 12:01,6",
            "at,n\n2026-03-14 12:01,6\n2026-03-14 12:00,120",
            "at,n,host\n2026-03-14 12:00,60,a\n2026-03-14 12:01,6,a\n2026-03-14 12:00,60,b",
            "at,n\n12:00,60\n12:00,60\n12:01,2\n12:01,4",
            "day;n;time\n14.03.2026;6;00:00\n13.03.2026;120;23:59",
            "at,n\n03/04/2026 12:00,120\n03/04/2026 12:01,6",
            "at,n,end\n1773489660000,6,2026-03-14T12:02:00Z\n1773489600000,120,2026-03-14T12:01:00Z",
            "at,web (req/s),exported\n2026-03-14 12:00,2,2026-04-01\n2026-03-14 12:01,0.1,2026-04-01",
            "time,n\n46095.500694,6\n46095.5,120",
            "label,n\na,120\nb,6",
        ] {
            assert_eq!(
                rates(text).unwrap(),
                [(0, 2.0), (60, 0.1), (120, 0.0)],
                "{text}"
            );
        }
    }

    #[test]
    fn an_interval_is_that_of_the_dates_and_a_gap_has_no_requests() {
        assert_eq!(
            rates("at,count\n12:00:00,60\n12:05:00,30\n12:20:00,600").unwrap(),
            [(0, 0.2), (300, 0.1), (600, 0.0), (1200, 2.0), (1500, 0.0)]
        );
        assert_eq!(
            rates("at,rpm\n12:00:00,60\n12:00:15,30").unwrap(),
            [(0, 1.0), (15, 0.5), (30, 0.0)]
        );
        assert_eq!(
            rates("day,n,hour\n2026-03-14,3600,23\n2026-03-15,7200,0").unwrap(),
            [(0, 1.0), (3600, 2.0), (7200, 0.0)]
        );
    }

    #[test]
    fn an_interval_or_a_unit_that_the_model_does_not_state_is_named() {
        for (text, read) in [
            (
                "at,n\n12:00,6\n12:05,3\n12:20,9",
                Some(("300 s", "req/5 min")),
            ),
            ("at,rpm\n12:00:00,6\n12:00:15,3", Some(("15 s", "req/min"))),
            ("at,rps\n12:00,6\n12:01,3", Some(("60 s", "req/s"))),
            ("at,n\n12:00,6\n12:01,3", None),
            ("label,n\na,6\nb,3", None),
        ] {
            let column = Column::find(text, "2", None, |_| String::new()).unwrap();
            let expected = read.map(|(interval, unit)| {
                format!("the times beside this column have an interval of {interval}, and its numbers are read as {unit}")
            });
            assert_eq!(column.counts(60).unwrap().note, expected, "{text}");
        }
    }

    #[test]
    fn a_count_is_a_whole_number() {
        assert_eq!(
            rates("at,Count of records\n12:00,\"1,200\"").unwrap()[0],
            (0, 20.0)
        );
        assert!(rates("at,web\n12:00,\"1,200\"").is_err());
    }

    #[test]
    fn what_has_two_readings_is_refused() {
        for text in [
            "at,web\n12:00:00,1.5\n12:00:15,2.5",
            "label,req/s\na,1\nb,2",
            "date,n,minute\n2026-03-14,1,0\n2026-03-14,2,1\n2026-03-15,3,0\n2026-03-15,4,1",
            "at,n\n23:59,1\n00:00,2\n00:01,3",
            "at,n\n03/04/2026 12:00,1\n03/04/2026 13:00,1\n03/05/2026 12:00,2",
            "at,n,seen\n12:00,1,12:30\n12:01,2,12:45",
            "at,n,host\n12:00,1,a\n12:00,1,total\n12:01,1,a\n12:01,1,total\n12:02,1,a",
            "at,n\n01:30,1\n02:00,2\n02:30,3\n02:00,4\n02:30,5\n03:00,6",
            "at,n,ms\n01:30,1,11\n02:00,2,12\n02:30,3,13\n02:00,4,14\n02:30,5,15\n03:00,6,16",
            "at,n,ms\n03:00,6,16\n02:30,5,15\n02:00,4,14\n02:30,3,13\n02:00,2,12\n01:30,1,11",
            "at,http_requests_total\n12:00,100\n12:01,160\n12:02,220",
            "at,n\n2026-03-14 12:00,1\nlater,2",
            "at,n\n14 Mrz 2026 12:00,1\n14 Mrz 2026 12:05,2",
        ] {
            assert!(rates(text).is_err(), "{text}");
        }
    }
}
