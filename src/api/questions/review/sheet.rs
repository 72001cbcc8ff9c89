//! A forecast as spreadsheets save it: a column of months and one of requests per second, or two such rows. Each workload
//! may have a column or rows of its own.

use super::cell::quoted;
use super::column::{self, Column};
use super::table::{Table, cells};
use crate::Error;
use chardetng::{EncodingDetector, Iso2022JpDetection, Utf8Detection};
use itertools::Itertools;
use model::CsvColumns;

/// A forecast has a few lines; a larger file is something else.
pub(super) const MAX_BYTES: usize = 50_000;
pub(super) const MAX_CELLS: usize = 50_000;

/// The demand of a month, which is counted from the year 0.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(super) struct Row {
    pub(super) line: usize,
    pub(super) month: u32,
    pub(super) load: f64,
}

/// What was read.
#[derive(Debug, Default)]
pub(super) struct Sheet {
    /// The headings or the numbers of the demand's columns.
    pub(super) column: String,
    /// Of all workloads together: at least two months in their order, or none if there are only those `by_workload`.
    pub(super) rows: Vec<Row>,
    pub(super) by_workload: Vec<(String, Vec<Row>)>,
    /// Whether the heading of the `rows` says that they are per second, or that they are multiples of today's peak.
    pub(super) has_unit: bool,
    pub(super) has_multiples: bool,
    pub(super) warnings: Vec<String>,
}

/// What the user has said of a forecast.
#[derive(Clone, Copy, Default)]
pub(super) struct Wanted<'a> {
    pub(super) column: Option<&'a str>,
    pub(super) start: Option<u32>,
    /// The names of the workloads that have a rate, if there are several.
    pub(super) workloads: &'a [&'a str],
}

pub(super) fn read(bytes: Vec<u8>, wanted: Wanted<'_>) -> Result<Sheet, Error> {
    #[cfg(feature = "files")]
    if bytes.starts_with(b"PK\x03\x04") {
        return read_workbook(&bytes, wanted);
    }
    // Workbooks and UTF-16 have zero bytes, and the older code pages have none.
    let is_code_page = str::from_utf8(&bytes).is_err() && !bytes.contains(&0);
    if !is_code_page {
        return read_text(&model::decode(bytes).map_err(Error::input)?, wanted);
    }
    let mut detector = EncodingDetector::new(Iso2022JpDetection::Deny);
    detector.feed(&bytes[..bytes.len().min(MAX_BYTES)], true);
    let read_in =
        |encoding: &'static encoding_rs::Encoding| read_text(&encoding.decode(&bytes).0, wanted);
    // A few letters often do not tell the code page, and then the most common one is the better guess.
    read_in(detector.guess(None, Utf8Detection::Deny))
        .or_else(|error| read_in(encoding_rs::WINDOWS_1252).map_err(|_| error))
}

/// Reads the first sheet that is a forecast.
#[cfg(feature = "files")]
fn read_workbook(bytes: &[u8], wanted: Wanted<'_>) -> Result<Sheet, Error> {
    let sheets = super::workbook::sheets(bytes)?;
    let mut each = Vec::from_iter(
        sheets
            .iter()
            .map(|(name, text)| (name, read_text(text, wanted))),
    );
    let has_months =
        |text: &str| cells(text).is_ok_and(|[columns, rows]| Table::find(&columns, &rows).is_ok());
    let first = each.iter().position(|(_, read)| read.is_ok());
    let first = first.or(sheets.iter().position(|(_, text)| has_months(text)));
    let (name, found) = each.remove(first.unwrap_or(0));
    let mut sheet = found?;
    let others = sheets
        .iter()
        .filter(|(other, text)| other != name && has_months(text));
    let others = others.map(|(name, _)| quoted(name)).join(", ");
    if !others.is_empty() {
        sheet.warnings.push(format!(
            "the forecast is that of the sheet {}, and not that of {others}",
            quoted(name)
        ));
    }
    Ok(sheet)
}

fn read_text(text: &str, wanted: Wanted<'_>) -> Result<Sheet, Error> {
    let [columns, rows] = cells(text)?;
    let table = Table::find(&columns, &rows)?;
    let (numbers, mut columns) = (CsvColumns::new(text), table.columns());
    let chosen = wanted
        .column
        .map(|name| column::demand(&columns, Some(name)).map(|it| it.number))
        .transpose()?;
    let workload = |column: &Column<'_>| column::workload(&column.heading.text, wanted.workloads);
    // `users` alone is as likely their number.
    let has_parts = columns
        .iter()
        .any(|it| workload(it).is_some() && (it.is_per_second() || !it.is_about_something_else()));
    let is_part = |it: &mut Column<'_>| {
        it.has_numbers && workload(it).is_some() && (has_parts || chosen == Some(it.number))
    };
    let parts = Vec::from_iter(columns.extract_if(.., is_part));
    let (mut sheet, mut read) = (Sheet::default(), Vec::new());
    for part in &parts {
        let name = workload(part).unwrap_or_default();
        if chosen.is_some_and(|chosen| chosen != part.number) {
            sheet.warnings.push(format!(
                "the forecast's column {} is left out, as `--demand-column` names another",
                quoted(&part.name())
            ));
        } else if sheet.by_workload.iter().any(|(known, _)| known == name) {
            return Err(part
                .heading
                .wrong(&format!("is a second column of the workload `{name}`"))
                .help("keep one"));
        } else {
            let rows = table.rows(
                part.in_requests_per_second()?,
                (numbers, wanted.start),
                |_| true,
                &mut sheet.warnings,
            )?;
            sheet.by_workload.push((name.to_owned(), rows));
            read.push(part);
        }
    }
    if read.is_empty() {
        let demand = column::demand(&columns, wanted.column)?;
        table.add(demand, (&columns, numbers), wanted, &mut sheet)?;
        read.push(demand);
    } else if read.len() < wanted.workloads.len() && chosen.is_none() {
        match column::demand(&columns, None)
            .ok()
            .filter(|it| it.may_be_demand())
        {
            Some(total) => {
                sheet.rows = table.rows(
                    total,
                    (numbers, wanted.start),
                    |_| true,
                    &mut sheet.warnings,
                )?;
                read.push(total);
            }
            None => sheet
                .warnings
                .extend(columns.iter().filter(|it| it.has_numbers).map(|it| {
                    format!(
                        "the forecast's column {} is left out, as no workload has that name",
                        quoted(&it.name())
                    )
                })),
        }
    }
    let mut notes = table.all[table.months].iter();
    if let Some(note) = notes.find(|cell| chosen.is_none() && column::names_other_period(cell)) {
        let help = format!(
            "convert the demand to requests per second; if it has that unit, confirm it with `--demand-column {}`",
            read[0].number
        );
        return Err(note.wrong("names another unit").help(help));
    }
    sheet.column = read.iter().map(|it| it.name()).join(", ");
    sheet.warnings = sheet.warnings.into_iter().unique().collect();
    Ok(sheet)
}

#[cfg(test)]
mod tests {
    use super::super::calendar;
    use super::*;

    /// Each month counts from 1 for January 2027.
    fn months(sheet: &Sheet) -> Vec<(u32, f64)> {
        sheet
            .rows
            .iter()
            .map(|row| (row.month - 12 * 2027 + 1, row.load))
            .collect()
    }

    fn of(text: &str) -> Result<Sheet, Error> {
        read(text.into(), Wanted::default())
    }

    const MARCH_AND_APRIL: [(u32, f64); 2] = [(3, 980.0), (4, 1050.0)];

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
            "月份,峰值QPS\n2027年3月,980\n2027年4月,1050",
            "Forecast,\nJanuary 2027,\nmonth,peak\n03/27,980 RPS\n04/27,1050 RPS",
            "mes;pico\nmarzo de 2027;980\nabril de 2027;1050",
            "year,month,peak\n2027,3,980\n,4,1050",
            "Plan for 2027\nmonth,rps\nMar,980\nApr,1050",
            "month,total requests,peak rps\nmars 2027,9000000,~980\nАпрель 2027,9900000,1.05K",
            "202703,980\n202704,1050",
            "2027-03,980\n2027-04 (max),1050",
            "month,forecast,capacity (req/s)\n2027-03,980,12\n2027-04,1050,12",
            "month,avg req/s,peak\n2027-03,8,980\n2027-04,12,1050",
        ] {
            assert_eq!(months(&of(text).unwrap()), MARCH_AND_APRIL, "{text}");
        }
    }

    #[test]
    fn each_month_of_a_quarter_has_its_peak() {
        for [first, second] in [
            ["Q1 2027", "Q2 2027"],
            ["2027-Q1", "2027Q2"],
            ["1Q27", "Q2'27"],
        ] {
            let sheet = of(&format!("Quarter,Peak req/s\n{first},10\n{second},14")).unwrap();
            assert_eq!(
                months(&sheet),
                [
                    (1, 10.0),
                    (2, 10.0),
                    (3, 10.0),
                    (4, 14.0),
                    (5, 14.0),
                    (6, 14.0)
                ]
            );
        }
    }

    #[test]
    fn workloads_have_columns_or_rows_of_their_own() {
        let read = |text: &str| {
            let wanted = Wanted {
                workloads: &["users", "big_buyers"],
                ..Wanted::default()
            };
            let sheet = read(text.into(), wanted).ok()?;
            let mut each = sheet
                .by_workload
                .iter()
                .map(|(name, rows)| format!("{name} {}", rows[1].load));
            Some((each.join(", "), sheet.rows.len()))
        };
        for (text, parts, totals) in [
            (
                "month,users,Big Buyers,total\n2027-03,1,2,3\n2027-04,4,5,9",
                "users 4, big_buyers 5",
                0,
            ),
            (
                ",Mar 2027,Apr 2027\nusers,1,4\nbig_buyers,2,5",
                "users 4, big_buyers 5",
                0,
            ),
            (
                "month,peak big_buyers (req/s),total\n2027-03,2,3\n2027-04,5,9",
                "big_buyers 5",
                2,
            ),
            (
                "month,who,rps\n2027-03,users,1\n2027-03,big_buyers,2\n2027-04,users,4\n2027-04,big_buyers,5",
                "users 4, big_buyers 5",
                0,
            ),
            (
                "month,users,peak req/s\n2027-03,9000,3\n2027-04,9900,9",
                "",
                2,
            ),
        ] {
            assert_eq!(read(text), Some((parts.to_owned(), totals)), "{text}");
        }
        assert_eq!(
            read("month,who,rps\n2027-03,users,1\n2027-03,bots,2\n2027-04,users,4"),
            None
        );
    }

    #[test]
    fn older_code_pages_are_read() {
        for (encoding, text) in [
            (
                encoding_rs::WINDOWS_1252,
                "Monat;Spitze\nMär 27;980\nApr 27;1050",
            ),
            (encoding_rs::GBK, "月份,峰值\n2027年3月,980\n2027年4月,1050"),
            (
                encoding_rs::SHIFT_JIS,
                "年月,ピーク\n2027年3月,980\n2027年4月,1050",
            ),
        ] {
            let sheet = read(encoding.encode(text).0.into(), Wanted::default()).unwrap();
            assert_eq!(months(&sheet), MARCH_AND_APRIL, "{text}");
        }
    }

    #[test]
    fn the_user_chooses_between_two_columns_and_gives_a_missing_year() {
        let text = "month,low rps,high rps\nMar,1,980\nApr,2,1050";
        let march = Some(calendar::count(2027, 3));
        for column in ["High RPS", "3"] {
            let sheet = read(
                text.into(),
                Wanted {
                    column: Some(column),
                    start: march,
                    workloads: &[],
                },
            )
            .unwrap();
            assert_eq!(
                (&*sheet.column, months(&sheet)),
                ("high rps", MARCH_AND_APRIL.into())
            );
        }
        for (column, start) in [(None, march), (Some("rps"), march), (Some("3"), None)] {
            assert!(
                read(
                    text.into(),
                    Wanted {
                        column,
                        start,
                        workloads: &[]
                    }
                )
                .is_err(),
                "{column:?}"
            );
        }
    }

    #[test]
    fn what_has_two_readings_is_refused() {
        for text in [
            "3/1/2027,10\n3/2/2027,11\n3/3/2027,12",
            "1/2/2027,10\n3/4/2027,11",
            "2027-11,10\n2027-12,11\n2027-01,12",
            "Peak requests per minute\n2027-03,600\n2027-04,720",
            "1-Nov,10\n1-Dec,40",
            "31-Jan,10\n28-Feb,40",
            "FY2027\nmonth,rps\nDec,10\nJan,40",
            "month,peak users,calls\n2027-03,10,20\n2027-04,12,24",
            "month,req/min\n2027-03,600\n2027-04,720",
            "month,orders,rps\n2027-03,10,#REF!\n2027-04,12,#REF!",
        ] {
            assert!(of(text).is_err(), "{text}");
        }
    }

    #[test]
    fn only_a_whole_word_is_another_unit() {
        let read = |heading| of(&format!("month,{heading}\n2027-03,980\n2027-04,1050"));
        for heading in [
            "peak req/s (k8s)",
            "peak req/s api/http",
            "Spitze (Kunden-API)",
            "peak rps (Küche)",
            "peak rps s3/minio",
            "peak rps corpmail",
            "peak rps super minis",
        ] {
            assert_eq!(
                months(&read(heading).unwrap()),
                MARCH_AND_APRIL,
                "{heading}"
            );
        }
        for heading in [
            "peak req/h",
            "peak req/hour",
            "peak_rpm",
            "requests_per_minute",
            "peak (k)",
            "peak (k req/s)",
            "peak (krps)",
            "peak in thousands",
        ] {
            assert!(read(heading).is_err(), "{heading}");
        }
    }

    #[test]
    fn a_row_that_is_left_out_is_named() {
        for row in [
            "Total,7",
            ",2030",
            "2027-05,",
            "2027-05,TBD",
            "Massimo,1050",
        ] {
            let sheet = of(&format!("2027-03,980\n2027-04,1050\n{row}")).unwrap();
            assert_eq!(months(&sheet), MARCH_AND_APRIL);
            assert!(sheet.warnings[0].ends_with(" 3"), "{row}");
        }
    }

    #[test]
    fn an_error_names_its_line() {
        for wrong in [
            "2027-13,7",
            "2027-03,7",
            "2027-04,-5",
            "2027-04,#REF!",
            "2027-04,7-9",
            ",7",
            "2027-04 max,7",
        ] {
            let error = of(&format!("month,rps\n2027-03,5\n{wrong}\n2027-05,9")).unwrap_err();
            assert_eq!(error.diagnostics[0].line, Some(3), "{wrong}");
        }
    }

    #[test]
    fn a_wide_row_above_many_short_ones_is_refused() {
        assert!(cells(&format!("x{}\n{}", ",".repeat(2000), "1\n".repeat(2000))).is_err());
    }
}
