//! Columns of CSV files as people and spreadsheets save them.

use super::{around_source, around_steps, ms};
use clock::{Duration, Instant};
use proptest::prelude::*;
use std::io;
use stormglass_model::{Distribution, Files, Report, Source, Step, load, read};

/// The same file under every name.
struct One<'t>(&'t str);

impl Files for One<'_> {
    fn read(&self, _: &str) -> io::Result<String> {
        Ok(self.0.to_owned())
    }
}

fn message(report: &Report) -> String {
    report.to_string()
}

/// The durations of a column in milliseconds.
fn durations(file: &str, asked: &str) -> Result<Vec<f64>, String> {
    let step = format!("[{{compute: {{empirical: {{file: t.csv, unit: ms, {asked}}}}}}}]");
    let loaded = read(&around_steps(&step), "m.yaml", &One(file), &[]).map_err(|r| message(&r))?;
    match &loaded.model.services[0].endpoints[0].steps[0] {
        Step::Compute(Distribution::Empirical(values), _) => {
            Ok(values.iter().map(|v| v / 1e6).collect())
        }
        other => panic!("{other:?}"),
    }
}

/// The arrivals of a recording.
fn arrivals(file: &str, asked: &str) -> Result<Vec<Duration>, String> {
    let source = format!("arrivals: {{trace: {{file: t.csv, {asked}}}}}");
    let loaded =
        read(&around_source(&source), "m.yaml", &One(file), &[]).map_err(|r| message(&r))?;
    match &loaded.model.workloads[0].source {
        Source::Times(times) => Ok(times.iter().map(|at| at.since(Instant::ZERO)).collect()),
        other => panic!("{other:?}"),
    }
}

#[test]
fn one_column_in_the_formats_of_many_programs() {
    let values = vec![1.5, 12.0, 1234.25];
    for (file, asked) in [
        ("name,ms\na,1.5\nb,12\nc,1234.25\n", "column: ms"),
        ("name,ms\r\na,1.5\r\nb,12\r\nc,1234.25\r\n", "column: ms"),
        ("1.5\r\n12\r\n1234.25\r\n", "column: 1"),
        ("name,ms\ra,1.5\rb,12\rc,1234.25", "column: 2"),
        ("\u{feff}name;ms\na;1,5\nb;12\nc;1.234,25\n", "column: ms"),
        ("name\tms\na\t1,5\nb\t12\nc\t1\u{a0}234,25\n", "column: ms"),
        (
            "sep=,\nname,ms\na,1.5\nb,12\nc,\"1,234.25\"\n",
            "column: ms",
        ),
        ("ms\n1,5\n12\n1234,25\n", "column: ms"),
        ("ms\n1,5\n12\n1234,25\n", "column: 1"),
        ("1,5\n12,0\n1234,25\n", "column: 1, decimal: comma"),
        (
            "Latencies of March\n\nname,ms\na,1.5\nb,12\nc,1234.25\n",
            "column: ms",
        ),
        (
            "Exported,by me\nname,other,ms\na,1,1.5\nb,2,12\nc,3,1234.25\n",
            "column: 3",
        ),
        (
            "name,ms\n(text),(ms)\na,1.5\nb,12\nc,1234.25\n",
            "column: ms",
        ),
        (
            "name, Ms ,\na,1.5,\n\n,,\nb,12,\nc,1234.25,\n,,\n",
            "column: ms",
        ),
        (
            "\"name\",\"ms\"\n\"a, x\",\"1.5\"\n\"b\",\"12\"\n\"c\",\"1234.25\"\n",
            "column: ms",
        ),
        ("t\n1.5 ms\n12000us\n1.23425 s\n", "column: t"),
        ("t\n0:00:00.0015\n12 Ms\n1s234.25ms\n", "column: t"),
        ("t\n1.5E0\n1.2e+1\n1.23425e3\n", "column: t"),
    ] {
        assert_eq!(
            durations(file, asked).as_ref(),
            Ok(&values),
            "{file:?} {asked}"
        );
    }
    assert_eq!(
        durations("1,5\n2,25\n", "column: 1, decimal: comma"),
        Ok(vec![1.5, 2.25])
    );
    assert_eq!(
        durations("1,5\n2,25\n", "column: 1, decimal: point"),
        Ok(vec![1.0, 2.0])
    );
    assert_eq!(durations("1,5\n2,25\n", "column: 2"), Ok(vec![5.0, 25.0]));
}

#[test]
fn a_duration_with_colons_has_hours_minutes_and_seconds() {
    let expected = f64::from((25 * 60 + 1) * 60_000);
    assert_eq!(durations("t\n25:01:00\n", "column: t"), Ok(vec![expected]));
    // It may be hours and minutes, or minutes and seconds.
    refuses([("t\n1:30\n", "column: t", "`1:30` is no number")]);
}

/// Each is a file, the column that the model names, and the reason why it is refused.
fn refuses<const N: usize>(cases: [(&str, &str, &str); N]) {
    for (file, column, cause) in cases {
        let why = durations(file, column).expect_err(file);
        assert!(why.contains(cause), "{file:?}: {why}");
    }
}

#[test]
fn ambiguous_and_invalid_numbers_are_refused() {
    refuses([
        (
            "1,5\n2,25\n",
            "column: 1",
            "`1,5` may be the number 1.5, or two columns",
        ),
        (
            "a;b\nx;1.234\n",
            "column: b",
            "line 2 of the file, `1.234` may be 1.234 or 1234",
        ),
        (
            "ms\n1.5\n\"2,25\"\n",
            "column: ms",
            "line 3 of the file, `2,25` has another decimal sign than line 2",
        ),
        (
            "ms\r\n1\r\n\r\nx\r\n",
            "column: 1",
            "line 4 of the file, `x` is no number",
        ),
        (
            "n/a\n1\n",
            "column: 1",
            "line 1 of the file, `n/a` is no number",
        ),
        (
            "a,b\n1,\n2,3\n",
            "column: b",
            "line 2 of the file, this column has an empty cell",
        ),
        ("a,b\n1,NaN\n", "column: b", "`NaN` is no number"),
        ("a,b\n1,#DIV/0!\n", "column: b", "`#DIV/0!` is no number"),
        (
            "a,b\n1,-5\n",
            "column: b",
            "`-5` is no duration of 0 or more",
        ),
        ("a,b\n1,5 EUR\n", "column: b", "`5 EUR` is no number"),
        (
            "a,b\nx,1\ny,2\nTotal,3\n",
            "column: b",
            "line 4 of the file, the last row looks like a total",
        ),
        (
            "a,b\nx,1\ny,2\nz,3\n,6\n",
            "column: b",
            "line 5 of the file, the last row looks like a total",
        ),
        (
            "a,b\nx,5\ny,7\n,12\n",
            "column: b",
            "line 4 of the file, the last row looks like a total",
        ),
    ]);
}

#[test]
fn ambiguous_and_invalid_columns_are_refused() {
    refuses([
        (
            "a,b\n1,5,2,25\n",
            "column: a",
            "line 2 of the file, this row has more cells than the 2 of the header",
        ),
        (
            "a,b\n1,\"2\n3,4\n",
            "column: a",
            "line 2 of the file, a quotation mark is never closed",
        ),
        (
            "ms,a,ms\n1,2,3\n",
            "column: ms",
            "the file has two columns `ms`",
        ),
        (
            "a,s\nx,s\ny,2\n",
            "column: s",
            "line 2 of the file, the unit `s` differs",
        ),
        (
            "a,b (s)\nx,1\n",
            "column: 2",
            "the column `b (s)` implies a different unit from the model's",
        ),
        (
            "a,b_us\nx,1\n",
            "column: b_us",
            "the column `b_us` implies a different unit from the model's",
        ),
        (
            "about 12.5\n3\n",
            "column: 1",
            "line 1 of the file, `about 12.5` is no number",
        ),
        (
            "```csv\na\n1\n```\n",
            "column: a",
            "line 1 of the file, this is a Markdown code fence",
        ),
        ("a,b\n", "column: b", "the file has no rows"),
        ("", "column: b", "the file is empty"),
    ]);
}

#[test]
fn what_only_looks_ambiguous_is_read() {
    assert_eq!(durations("Column 1\n1\n", "column: 1"), Ok(vec![1.0]));
    // The minimum in milliseconds.
    assert_eq!(durations("latency_min\n1\n", "column: 1"), Ok(vec![1.0]));
    // Values with a unit need no other.
    assert_eq!(durations("b (s)\n0.5s\n", "column: 1"), Ok(vec![500.0]));
    // Without labels in the column beside it, the last value is one like the others.
    assert!(durations("a,b\n,1\n,2\n,3\n", "column: b").is_ok());
    // A service may have this name.
    assert!(durations("a,b\nmedia,1\nx,2\nmedia,3\n", "column: b").is_ok());
}

#[test]
fn recordings_start_at_the_right_time() {
    let seconds = |list: &[f64]| {
        list.iter()
            .map(|s| Duration::from_secs_f64(*s))
            .collect::<Vec<_>>()
    };
    let expected = seconds(&[0.0, 0.25, 90.0]);
    for (file, asked) in [
        // Unix times, in every unit, exact to their last digit.
        (
            "at\n1772366400.25\n1772366400.5\n1772366490.25\n",
            "column: at, unit: s",
        ),
        (
            "at\n1772366400250\n1772366400500\n1772366490250\n",
            "column: at, unit: ms",
        ),
        (
            "at\n1772366400250000000\n1772366400500000000\n1772366490250000000\n",
            "column: at, unit: ns",
        ),
        // Dates, whatever the unit of numbers is.
        (
            "at\n2026-03-01T12:00:00.25Z\n2026-03-01T13:00:00.5+01:00\n2026-03-01T12:01:30.25Z\n",
            "column: at, unit: s",
        ),
        (
            "31/12/2025 23:59:00\n31/12/2025 23:59:00.25\n01/01/2026 00:00:30\n",
            "column: 1, unit: ms",
        ),
        (
            "at\n12:00:00.25\n12:00:00.5\n12:01:30.25\n",
            "column: at, unit: s",
        ),
        (
            "at\n2026-03-01 12:00:00,250\n2026-03-01 12:00:00,500\n2026-03-01 12:01:30,250\n",
            "column: at, unit: s",
        ),
        // Since the start of the recording.
        ("at\n0\n0.25\n90\n", "column: at, unit: s"),
        ("at\n7\n7.25\n97\n", "column: at, unit: s, start: first"),
        ("at\n3\n7\n7.25\n97\n", "column: at, unit: s, start: 7"),
        (
            "at\n2026-03-01 11:59:59\n2026-03-01 12:00:00\n2026-03-01 12:00:00.25\n2026-03-01 12:01:30\n",
            "column: at, unit: s, start: 2026-03-01 12:00:00",
        ),
    ] {
        assert_eq!(
            arrivals(file, asked),
            Ok(expected.clone()),
            "{file} {asked}"
        );
    }
    assert_eq!(
        arrivals("at\n7\n9\n", "column: at, unit: s"),
        Ok(seconds(&[7.0, 9.0]))
    );
    assert_eq!(
        arrivals(
            "at\n1772366400\n1772366402\n",
            "column: at, unit: s, scale: 2"
        ),
        Ok(seconds(&[0.0, 1.0]))
    );
    // With a common start, several recordings fit together.
    assert_eq!(
        arrivals("at\n1772366401\n", "column: at, unit: s, start: 1772366400"),
        Ok(vec![ms(1000)])
    );
}

#[test]
fn invalid_recordings() {
    for (file, asked, cause) in [
        ("at\n1772366400123\n", "unit: s", "no time within 200 years"),
        ("at\n2026-03-01\n", "unit: s", "it has no time of day"),
        (
            "at\n03/02/2026 12:00\n",
            "unit: s",
            "whether day or month comes first",
        ),
        (
            "at\n2026-03-01 12:00:00 CET\n",
            "unit: s",
            "has no known UTC offset",
        ),
        (
            "at\n2026-03-01 12:00:00\n2026-03-01 12:00:01Z\n",
            "unit: s",
            "line 3 of the file, this time has a different format",
        ),
        (
            "at\n2026-10-25 02:59:59\n2026-10-25 02:00:00\n",
            "unit: s",
            "line 3 of the file, times must be in ascending order",
        ),
        (
            "at\n7\n",
            "unit: s, start: 8",
            "no arrivals after this time",
        ),
        (
            "at\n7\n",
            "unit: s, start: soon",
            "expected `first` or a time, found `soon`",
        ),
        (
            "at\n7\n",
            "unit: s, start: 2026-03-01 12:00:00",
            "have different formats",
        ),
        (
            "at\n7\n",
            "unit: per_minute, start: first",
            "`start` needs a column of times",
        ),
    ] {
        let why = arrivals(file, &format!("column: at, {asked}")).expect_err(file);
        assert!(why.contains(cause), "{file:?}: {why}");
    }
}

/// 120 requests in the first five minutes, none in the next five, and then 30.
#[test]
fn recorded_counts_follow_their_dates() {
    let file = "at,host,count\n2026-03-14 12:15,a,0\n2026-03-14 12:10,a,30\n2026-03-14 12:00,a,60\n2026-03-14 12:00,b,60\n";
    let source = around_source("arrivals: {trace: {file: t.csv, column: count, unit: per_minute}}");
    let loaded = read(&source, "m.yaml", &One(file), &[]).unwrap();
    let Source::Poisson(profile) = &loaded.model.workloads[0].source else {
        panic!("counts are a rate");
    };
    let rates = profile.0.iter().map(|it| (it.at.as_secs_f64(), it.rate));
    assert_eq!(
        Vec::from_iter(rates),
        [(0.0, 0.4), (300.0, 0.0), (600.0, 0.1), (900.0, 0.0)]
    );
    let [note] = &loaded.sources.notes()[..] else {
        panic!("the interval is not the model's, and is named once");
    };
    assert!(note.message().contains("an interval of 300 s"));
}

proptest! {
    /// Any file is read or refused.
    #[test]
    fn any_file_is_read_or_refused(file in "([0-9aéT:.,;\"'/\n\r\t +-]|AM|\u{a0}|Mar|sep=|2026){0,60}") {
        for column in ["1", "a"] {
            let _ = durations(&file, &format!("column: {column}"));
            let _ = arrivals(&file, &format!("column: {column}, unit: s"));
            let counts = format!("arrivals: {{trace: {{file: t.csv, column: {column}, unit: per_minute}}}}");
            let _ = read(&around_source(&counts), "m.yaml", &One(&file), &[]);
        }
    }
}

/// Files on disk, in the encodings that programs write.
#[test]
fn encodings_of_models_and_their_files() {
    let folder = tempfile::tempdir().expect("a folder");
    let model = around_steps("[{compute: {empirical: {file: t.csv, column: Größe, unit: ms}}}]");
    let table = "Größe;b\r\n1,5;x\r\n";
    let utf16 = |text: &str| -> Vec<u8> {
        let units = text.encode_utf16().flat_map(u16::to_le_bytes);
        [0xff, 0xfe].into_iter().chain(units).collect()
    };
    let marked = |text: &str| [b"\xef\xbb\xbf", text.as_bytes()].concat();
    type Encode<'a> = &'a dyn Fn(&str) -> Vec<u8>;
    let encodings: [Encode<'_>; 3] = [&|text| text.as_bytes().to_vec(), &marked, &utf16];
    for encoded in encodings {
        std::fs::write(folder.path().join("m.yaml"), encoded(&model)).expect("written");
        std::fs::write(folder.path().join("t.csv"), encoded(table)).expect("written");
        let loaded = load(&folder.path().join("m.yaml"), &[]);
        let loaded = loaded.unwrap_or_else(|report| panic!("{report}"));
        let step = &loaded.model.services[0].endpoints[0].steps[0];
        assert_eq!(
            *step,
            Step::Compute(
                Distribution::Empirical(vec![1.5e6]),
                stormglass_model::Drawn::PerAttempt
            )
        );
    }
    std::fs::write(folder.path().join("t.csv"), b"Gr\xf6\xdfe;b\r\n1,5;x\r\n").expect("written");
    let report = load(&folder.path().join("m.yaml"), &[]).expect_err("a code page");
    assert!(message(&report).contains("save it as UTF-8"), "{report}");
    std::fs::write(folder.path().join("m.yaml"), b"run: {}\n# caf\xe9\n").expect("written");
    let report = load(&folder.path().join("m.yaml"), &[]).expect_err("a code page");
    let place = report.diagnostics()[0].location();
    assert_eq!((place.line, place.column), (2, 6), "{report}");
}
