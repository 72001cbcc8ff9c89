//! Forecasts as people keep them.

use super::*;

/// Each month counts from 1 for January 2027.
fn months(sheet: &Forecast) -> Vec<(u32, f64)> {
    sheet
        .total
        .as_ref()
        .unwrap()
        .months
        .iter()
        .map(|row| (row.month - 12 * 2027 + 1, row.load))
        .collect()
}

fn of(text: &str) -> Result<Forecast, Error> {
    read(text.as_bytes(), Wanted::default())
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
        "week,rps\n2027-W10,980\n2027-W11,970\n2027-W15,1050",
        "what,growth / month,Mar-27,Q1 2027,Apr-27,FY27\npeak,4%,980,2900,1050,9000",
        "marzec 2027,980\nNisan 2027,1050",
        "mrt-27,980\n1 апреля 2027,1050",
        "Mon 1 März 2027,980\nThursday 1 aprile 2027,1050",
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
fn each_year_may_have_a_column() {
    for headings in [
        "Plan 2027 to 2028\nmonth,2027,2028,YoY",
        ",peak req/s,,growth\nmonth,2027,2028,YoY",
    ] {
        let sheet = of(&format!("{headings}\nJan,10,13,30%\nFeb,20,24,20%")).unwrap();
        assert_eq!(
            months(&sheet),
            [(1, 10.0), (2, 20.0), (13, 13.0), (14, 24.0)]
        );
    }
    for text in [
        "month,2027,2028\n2027-01,10,13\n2027-02,20,24",
        "month,2027,2028\nDec,10,13\nJan,20,24",
        ",low,high\nmonth,2027,2028\nJan,10,13\nFeb,20,24",
        "month,2027,2027\nJan,10,13\nFeb,20,24",
    ] {
        assert!(of(text).is_err(), "{text}");
    }
}

#[test]
fn workloads_have_columns_or_rows_of_their_own() {
    let read = |text: &str| {
        let wanted = Wanted {
            workloads: &["users", "big_buyers"],
            ..Wanted::default()
        };
        let sheet = read(text.as_bytes(), wanted).ok()?;
        let mut each = sheet
            .by_workload
            .iter()
            .map(|(name, rows)| format!("{name} {}", rows.months[1].load));
        Some((each.join(", "), sheet.total.map_or(0, |it| it.months.len())))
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
            "Peak TPS\nwhat,owner,Mar-27,Apr-27\nusers,Ann,1,4\nbig_buyers,Bob,2,5\nAll journeys,,3,9",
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
    let grouped = ",Base case,\nmonth,users,big_buyers\n2027-03,1,2\n2027-04,4,5";
    assert_eq!(read(grouped), Some(("users 4, big_buyers 5".to_owned(), 0)));
    for unmatched in [
        "month,users,big_buyers\n2027-03,1,\n2027-04,4,",
        "month,who,rps\n2027-03,users,1\n2027-03,bots,2\n2027-04,users,4",
        "month,big_buyers,bots\n2027-03,1,2\n2027-04,4,5",
        "month,Rider quotes,Driver pings,Total\n2027-03,1,2,3\n2027-04,4,5,9",
    ] {
        assert_eq!(read(unmatched), None, "{unmatched}");
    }
}

/// Two months with a number in each of these columns, for a model with three workloads.
fn of_shop(headings: &str, column: Option<&str>) -> Result<Forecast, Error> {
    let numbers = ",7".repeat(headings.split(',').count());
    let text = format!("month,{headings}\n2027-03{numbers}\n2027-04{numbers}");
    let wanted = Wanted {
        workloads: &["browse", "search", "checkout"],
        column,
        ..Wanted::default()
    };
    read(text.as_bytes(), wanted)
}

#[test]
fn a_column_that_looks_like_a_workload_and_matches_none_is_refused() {
    for (others, unmatched) in [
        ("browse,search", "orders"),
        ("browse,search", "user login"),
        ("browse,search,total peak req/s", "bots"),
        ("browse rps,search rps,checkout rps", "order rps"),
        ("browse peak rps,search peak rps", "customer API peak rps"),
    ] {
        let error = of_shop(&format!("{others},{unmatched}"), None).expect_err(unmatched);
        let expected = format!("`{unmatched}` matches no workload of the model");
        assert_eq!(error.message, expected);
    }
}

#[test]
fn a_column_of_numbers_that_is_left_out_is_named() {
    for (headings, column, left_out) in [
        ("browse,search,growth", None, "`growth`"),
        (
            "browse,search,checkout,orders,total",
            None,
            "`orders`, `total`",
        ),
        ("browse rps,search rps,orders", None, "`orders`"),
        ("browse rps,search rps,podcast rps", None, "`podcast rps`"),
        ("users,avg rps,peak rps", None, "`users`, `avg rps`"),
        (",peak rps", None, "column 2"),
        ("browse,search,orders", Some("browse"), "`search`, `orders`"),
        (
            "browse low,search low,browse high",
            Some("low"),
            "`browse high`",
        ),
    ] {
        assert_eq!(
            of_shop(headings, column).expect(headings).warnings,
            [format!(
                "the forecast was read without the numbers of {left_out}"
            )]
        );
    }
    let late = of("month,peak rps,launch\n2027-03,980,\n2027-04,1050,40").unwrap();
    assert!(late.warnings[0].ends_with("`launch`"));
}

#[test]
fn lines_of_totals_that_are_left_out_are_named() {
    let text = "month,who,rps\n2027-03,a,1\n2027-03,b,2\n2027-03,total,3\n2027-04,a,4\n2027-04,b,5";
    let wanted = Wanted {
        workloads: &["a", "b"],
        ..Wanted::default()
    };
    assert!(read(text.as_bytes(), wanted).unwrap().warnings[0].contains("without its totals"));
}

#[test]
fn remarks_shares_and_dates_need_no_warning() {
    let sheet = of(
        "month,rps,note,growth,due\n2027-03,980,sale,2%,2027-01-05\n2027-04,1050,,7%,2027-02-05",
    )
    .unwrap();
    assert_eq!(months(&sheet), MARCH_AND_APRIL);
    assert_eq!(sheet.warnings, [""; 0]);
}

#[test]
fn the_user_chooses_between_two_columns_and_gives_a_missing_year() {
    let read = |column, start| {
        let wanted = Wanted {
            column,
            start,
            ..Wanted::default()
        };
        read(b"month,low rps,high rps\nMar,1,980\nApr,2,1050", wanted)
    };
    let march = Some(12 * 2027 + 2);
    for column in ["High RPS", "3"] {
        let sheet = read(Some(column), march).unwrap();
        assert_eq!(months(&sheet), MARCH_AND_APRIL);
        assert_eq!(sheet.total.unwrap().column, "high rps");
    }
    for (column, start) in [(None, march), (Some("rps"), march), (Some("3"), None)] {
        assert!(read(column, start).is_err(), "{column:?}");
    }
}

#[test]
fn what_has_two_readings_is_refused() {
    for text in [
        "3/1/2027,10\n3/2/2027,11\n3/3/2027,12",
        "1/2/2027,10\n3/4/2027,11",
        "2027-11,10\n2027-12,11\n2027-01,12",
        "1-Nov,10\n1-Dec,40",
        "31-Jan,10\n28-Feb,40",
        "FY2027\nmonth,rps\nDec,10\nJan,40",
        "month,peak users,calls\n2027-03,10,20\n2027-04,12,24",
        "month,Requests per month\n2027-03,600\n2027-04,720",
        "month,Hourly peak\n2027-03,600\n2027-04,720",
        "month,avg req/s\n2027-03,600\n2027-04,720",
        "month,peak\n2027-03,110%\n2027-04,200%",
        "month,peak req/s\n2027-03,6 req/min\n2027-04,7 req/min",
        "In thousands\nmonth,peak req/s\n2027-03,6\n2027-04,7",
        "Fiscal year\nquarter,rps\nQ1 2027,6\nQ2 2027,7",
        "2027-03,6\n2027-04 (low),6\n2027-04 (high),7",
        "month,region,rps\n2027-03,a,6\n2027-03,b,6\n2027-04,a,7",
        "month,orders,rps\n2027-03,10,#REF!\n2027-04,12,#REF!",
    ] {
        assert!(of(text).is_err(), "{text}");
    }
}

#[test]
fn a_unit_is_converted_wherever_it_stands() {
    for (text, unit) in [
        (
            "month,Peak requests / minute\n2027-03,58800\n2027-04,63000",
            "req/min",
        ),
        (
            "Peak traffic (requests / minute)\n2027-03,58800\n2027-04,63000",
            "req/min",
        ),
        (
            "month,peak\n2027-03,58800 req/min\n2027-04,63000 req/min",
            "req/min",
        ),
        ("month,peak\n,rpm\n2027-03,58800\n2027-04,63000", "req/min"),
        (
            "month,peak\n2027-03,58800\n2027-04,63000\nAll figures are per minute",
            "req/min",
        ),
        (
            "what,unit,Mar-27,Apr-27\npeak,req/h,3528000,3780000",
            "req/h",
        ),
        (
            "month,Peak req/s (x1000)\n2027-03,0.98\n2027-04,1.05",
            "1000 req/s",
        ),
        ("month,peak (k)\n2027-03,0.98\n2027-04,1.05", "1000 req/s"),
        (
            "month,peak rps corpmail\n2027-03,980\n2027-04,1050",
            "req/s",
        ),
        (
            "\"Traffic forecast, in thousands\"\nmonth,peak\n2027-03,0.98\n2027-04,1.05",
            "1000 req/s",
        ),
    ] {
        let sheet = of(text).unwrap();
        assert_eq!(months(&sheet), MARCH_AND_APRIL, "{text}");
        assert_eq!(sheet.total.unwrap().unit.unwrap().to_string(), unit);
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
        assert_eq!(error.line, Some(3), "{wrong}");
    }
}

#[test]
fn a_wide_row_above_many_short_ones_is_refused() {
    let error = of(&format!("x{}\n{}", ",x".repeat(2000), "1\n".repeat(2000))).unwrap_err();
    assert!(error.message.contains("at most"), "{error}");
}

/// Each sheet of the workbook is named after what is special about it. March has 980 req/s, and April 1,050.
#[cfg(feature = "workbooks")]
#[test]
fn the_user_chooses_among_sheets_which_are_read_as_they_are_shown() {
    let read = |sheet| {
        read(
            include_bytes!("sheets.xlsx"),
            Wanted {
                sheet,
                ..Wanted::default()
            },
        )
    };
    let choice = read(None).unwrap_err().help.unwrap();
    for sheet in ["hidden", "far remark", "format per minute", "merged"] {
        assert!(choice.contains(sheet), "{choice}");
        let found = read(Some(sheet)).unwrap();
        assert_eq!(months(&found)[..2], MARCH_AND_APRIL, "{sheet}");
        assert_eq!(found.sheet.as_deref(), Some(sheet));
    }
    assert_eq!(months(&read(Some("merged")).unwrap())[2..], [(5, 1050.0)]);
    for (sheet, line) in [
        ("error", Some(3)),
        ("formula", Some(3)),
        ("lost dates", Some(2)),
    ] {
        assert!(choice.contains(sheet), "{choice}");
        let error = read(Some(sheet)).unwrap_err();
        assert!(
            error.line == line && error.message.contains(sheet),
            "{error}"
        );
    }
    assert!(
        !choice.contains("revenue")
            && read(Some("per cent")).is_err()
            && read(Some("other")).is_err()
    );
}
