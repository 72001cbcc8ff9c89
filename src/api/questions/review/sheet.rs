//! A forecast as spreadsheets save it: a column of months and one of requests per second, or two such rows.

use crate::Error;
use model::{CsvColumns, csv_rows};

/// In English, German, French, Spanish, Italian, Portuguese and Dutch, unless a name is the beginning of another.
const NAMES: [&str; 12] = [
    "january januari jänner janvier enero gennaio janeiro",
    "february februari février febrero febbraio fevereiro",
    "march märz mrz mars marzo março maart mrt",
    "aprile avril abril",
    "mayo maio maggio mei",
    "june junio juin giugno junho",
    "july julio juillet luglio julho",
    "augustus août agosto",
    "september septembre septiembre settembre setembro",
    "october oktober octobre octubre ottobre outubro",
    "november novembre noviembre novembro",
    "december dezember décembre diciembre dicembre dezembro",
];
/// The units of a demand, which also tell its column from others. If several have them, the words after them decide.
const UNITS: [&str; 6] = ["/s", "req/s", "rps", "qps", "per second", "per_second"];
const HEADINGS: [&[&str]; 3] = [
    &UNITS,
    &["peak"],
    &["demand", "load", "forecast", "requests"],
];
const SUMMARIES: [&str; 7] = ["gesamt", "total", "sum", "average", "avg", "mean", "max"];
const EXAMPLE: &str =
    "write a line for each month with its peak in requests per second, such as `2027-03,650`";

/// A cell, with its line.
type Cell = (u64, String);

/// The demand of a month, which is counted from the year 0.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(super) struct Row {
    pub(super) line: usize,
    pub(super) month: u32,
    pub(super) load: f64,
}

/// At least two months, in their order. Titles, notes and totals are no rows.
pub(super) fn read(text: &str) -> Result<Vec<Row>, Error> {
    let lines = csv_rows(text).map_err(Error::input)?;
    let width = lines
        .iter()
        .map(|(_, cells)| cells.len())
        .max()
        .unwrap_or(0);
    let cell = |(line, cells): &(u64, Vec<String>), at: usize| {
        (*line, cells.get(at).cloned().unwrap_or_default())
    };
    let rows = Vec::from_iter(
        lines
            .iter()
            .map(|line| Vec::from_iter((0..width).map(|at| cell(line, at)))),
    );
    let columns = Vec::from_iter(
        (0..width).map(|at| Vec::from_iter(lines.iter().map(|line| cell(line, at)))),
    );
    let is_month = |(_, text): &Cell| month(text, true).or(month(text, false)).is_some();
    let series = [&rows, &columns]
        .into_iter()
        .flat_map(|table| table.iter().rev().map(move |dates| (table, dates)));
    let found = series.max_by_key(|(_, dates)| dates.iter().filter(|cell| is_month(cell)).count());
    let Some((table, dates)) = found.filter(|(_, dates)| dates.iter().any(is_month)) else {
        return Err(Error::input("the forecast has no months").help(EXAMPLE));
    };
    let dated = Vec::from_iter((0..dates.len()).filter(|at| is_month(&dates[*at])));
    let loads = demand_column(table.iter().filter(|other| *other != dates), &dated)?;
    let is_summary = |(_, label): &Cell| {
        SUMMARIES
            .iter()
            .any(|word| label.to_lowercase().contains(word))
    };
    let is_row = |at: &usize| {
        dated.contains(at)
            || is_number(&loads[*at]) && !is_summary(&dates[*at]) && *at + 1 >= dated[0]
    };
    let (dates, loads): (Vec<_>, Vec<_>) = (0..dates.len())
        .filter(is_row)
        .map(|at| (dates[at].clone(), loads[at].clone()))
        .unzip();
    let loads = numbers(CsvColumns::new(text), &loads)?;
    // Of the two readings of `3/1/2027`, only the right one gives each row a month of its own.
    let [first, second] = [true, false].map(|is_day_first| in_order(&dates, &loads, is_day_first));
    first.or(second)
}

fn is_number((_, text): &Cell) -> bool {
    text.starts_with(|sign: char| sign.is_ascii_digit())
}

/// The only other series with numbers beside the months, or the one whose heading says so.
fn demand_column<'t>(
    others: impl Iterator<Item = &'t Vec<Cell>>,
    dated: &[usize],
) -> Result<&'t [Cell], Error> {
    let heading = |cells: &[Cell]| {
        cells[..dated[0]]
            .last()
            .map_or(String::new(), |(_, text)| text.to_lowercase())
    };
    let is_load = |cell: &Cell| is_number(cell) && !cell.1.ends_with('%');
    let mut left = Vec::from_iter(others.filter(|cells| {
        2 * dated.iter().filter(|at| is_load(&cells[**at])).count() >= dated.len()
    }));
    for words in HEADINGS {
        let is_named = |cells: &&Vec<Cell>| words.iter().any(|word| heading(cells).contains(word));
        if left.iter().any(is_named) {
            left.retain(is_named);
        }
    }
    match left[..] {
        [only] => Ok(only),
        [] => Err(Error::input("the forecast has no numbers beside its months").help(EXAMPLE)),
        [first, ..] => {
            let why = format!("{} columns of the forecast may be the demand", left.len());
            Err(wrong(&first[dated[0].saturating_sub(1)], why)
                .help("keep one of them, or name only that one `peak req/s`"))
        }
    }
}

fn numbers(columns: CsvColumns, cells: &[Cell]) -> Result<Vec<(usize, f64)>, Error> {
    let read = |cells: &[Cell]| {
        let found = columns.numbers(&Vec::from_iter(
            cells.iter().map(|(line, text)| (*line, &**text)),
        ))?;
        let is_load =
            |(load, unit): &(f64, &str)| *load > 0.0 && (unit.is_empty() || UNITS.contains(unit));
        Ok::<_, String>(Vec::from_iter(
            found
                .into_iter()
                .map(|number| Some(number.filter(is_load)?.0)),
        ))
    };
    // No forecast has three decimals, so `1,050` is above a thousand.
    let whole = |(line, text): &Cell| match text.split_once([',', '.']) {
        Some((thousands, rest)) if rest.len() == 3 => (*line, format!("{thousands}{rest}")),
        _ => (*line, text.clone()),
    };
    let found = read(cells)
        .or_else(|_| read(&Vec::from_iter(cells.iter().map(whole))))
        .map_err(Error::input)?;
    let each = found.into_iter().zip(cells).map(|(load, cell)| {
        let why = || {
            wrong(
                cell,
                format!(
                    "the demand `{}` is no number of requests per second above 0",
                    cell.1
                ),
            )
            .help(EXAMPLE)
        };
        Ok((cell.0 as usize, load.ok_or_else(why)?))
    });
    each.collect()
}

fn in_order(dates: &[Cell], loads: &[(usize, f64)], is_day_first: bool) -> Result<Vec<Row>, Error> {
    let mut rows = Vec::<Row>::new();
    for (date, &(line, load)) in dates.iter().zip(loads) {
        let month = month(&date.1, is_day_first)
            .ok_or_else(|| wrong(date, format!("`{}` is no month", date.1)).help(EXAMPLE))?;
        if let Some(same) = rows.iter().find(|row| row.month == month) {
            let why = format!("the month of `{}` is in line {} already", date.1, same.line);
            return Err(
                wrong(date, why).help("keep one line for each month, with its highest demand")
            );
        }
        rows.push(Row { line, month, load });
    }
    rows.sort_by_key(|row| row.month);
    if rows.len() < 2 {
        return Err(wrong(&dates[0], "the forecast has only one month".to_owned()).help(EXAMPLE));
    }
    Ok(rows)
}

fn wrong((line, _): &Cell, why: String) -> Error {
    Error::input(why).at_line(*line as usize)
}

/// Reads `2027-03`, `03/2027`, `Mar-27` and whole dates, whose day and time it ignores.
pub(super) fn month(text: &str, is_day_first: bool) -> Option<u32> {
    let date = text
        .split_once(':')
        .map_or(Some(text), |(start, _)| {
            Some(start.rsplit_once([' ', 'T'])?.0)
        })?
        .to_lowercase();
    let words = Vec::from_iter(
        date.split([' ', '-', '/', '.', ',', '\''])
            .filter(|word| !word.is_empty()),
    );
    let name = words.iter().find_map(|word| {
        NAMES.iter().position(|names| {
            word.len() >= 3 && names.split(' ').any(|name| name.starts_with(word))
        })
    });
    let numbers = Vec::from_iter(
        words
            .iter()
            .filter_map(|word| word.parse::<u16>().ok().map(u32::from)),
    );
    let (year, month) = match (name, &numbers[..]) {
        _ if numbers.len() + usize::from(name.is_some()) != words.len() => return None,
        (Some(name), &[year] | &[_, year]) => (year, name as u32 + 1),
        (
            None,
            &[year @ 1000..=9999, month]
            | &[year @ 1000..=9999, month, _]
            | &[month, year @ 1000..=9999],
        ) => (year, month),
        (None, &[first, second, year]) => (year, if is_day_first { second } else { first }),
        _ => return None,
    };
    let year = if year < 100 { 2000 + year } else { year };
    ((1000..=9999).contains(&year) && (1..=12).contains(&month)).then(|| 12 * year + month - 1)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn spreadsheets_give_the_same_forecast() {
        for text in [
            "2027-03,980\n2027-04,1050",
            "Mrz 27;980\navr.-27;1 050",
            "\u{feff}sep=;\r\nMonat;Spitze\r\n01.03.2027;980,0\r\n01.04.2027;1.050,0\r\n;\r\n",
            "Forecast 2027,,\n\nMonth,Orders,Peak req/s\n3/1/2027,12,980\n4/1/2027,13,\"1,050\"\nTotal,25,2030\nSource: sales",
            "month\tgrowth\tvalue\nApr-27\t7%\t1050/s\nMar-27\t2%\t980/s",
            ",March 2027,April 2027\nmean rps,400,500\npeak rps,980,1050",
            "load,date\n980,2027-03-31 00:00:00\n1050,2027-04-30 00:00:00",
        ] {
            let rows = read(text)
                .unwrap()
                .into_iter()
                .map(|row| (row.month - 12 * 2027 + 1, row.load));
            assert_eq!(Vec::from_iter(rows), [(3, 980.0), (4, 1050.0)], "{text}");
        }
    }

    #[test]
    fn an_error_names_its_line() {
        for wrong in [
            "2027-13,7",
            "2027-03,7",
            "2027-04,",
            "2027-04,-5",
            "2027-04,#REF!",
            "2027-04,7k",
            ",7",
        ] {
            let error = read(&format!("month,rps\n2027-03,5\n{wrong}\n2027-05,9")).unwrap_err();
            assert_eq!(error.diagnostics[0].line, Some(3), "{wrong}");
        }
    }
}
