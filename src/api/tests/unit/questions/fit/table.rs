//! Tests of `questions::fit::table`.

use stormglass_api::Project;
use stormglass_api::questions::fit::table::*;
use study::Unit;
use study::fit::Target;

/// The figures of a file with this content: metric, value, spread and the line.
fn read(content: &str) -> Result<Vec<(String, f64, f64, String)>, String> {
    let project = Project::new("figures.csv", content);
    let units = |metric: &str| match metric {
        "u.availability" => Ok(Unit::Ratio),
        _ => Ok(Unit::Milliseconds),
    };
    let targets = table(&project, &project.file, &units).map_err(|error| error.to_string())?;
    let targets = targets.expect("a table");
    let figure = |Target { known, .. }| {
        let line = known.source.rsplit(':').next().unwrap().to_owned();
        (known.metric, known.expected, known.spread, line)
    };
    Ok(targets.into_iter().map(figure).collect())
}

#[test]
fn figures_are_read_as_spreadsheets_save_them() {
    let expected = |lines: [&str; 2]| {
        let [one, two] = lines.map(str::to_owned);
        let latency = ("u.latency.p50".to_owned(), 13.5, 0.4, one);
        Ok(vec![
            latency,
            ("u.availability".to_owned(), 0.995, 0.0, two),
        ])
    };
    for (text, lines) in [
        (
            "metric,value,spread\nu.latency.p50,13.5,0.4\nu.availability,99.5%,\n",
            ["2", "3"],
        ),
        (
            "metric;value;spread\r\nu.latency.p50;13.5ms;0.4\r\n\r\nu.availability;0.995;\r\n",
            ["2", "4"],
        ),
        (
            "sep=,\nMetric,Value,Spread\nu.latency.p50,1.35E+01,0.4\n,,\nu.availability,0.995,\n",
            ["3", "5"],
        ),
        (
            "Measured in May\n\nmetric,value,spread\nu.latency.p50,13.5,0.4\nu.availability,0.995,\n",
            ["4", "5"],
        ),
        (
            "metric;value;spread\nu.latency.p50;13,5 ms;400 µs\nu.availability;99,5 %;\n",
            ["2", "3"],
        ),
    ] {
        assert_eq!(read(text), expected(lines), "{text:?}");
    }
}

#[test]
fn a_spread_in_per_cent_is_a_part_of_a_time_and_points_of_a_share() {
    let found =
        read("metric,value,spread\nu.latency.p50,20ms,5%\nu.availability,80%,5%\n").unwrap();
    assert_eq!((found[0].2, found[1].2), (1.0, 0.05));
}

#[test]
fn an_invalid_figure_is_reported_with_its_line() {
    for (text, why) in [
        (
            "metric,value\nu.latency.p50,\n",
            "2: the column `value` is empty here",
        ),
        (
            "metric;value\r\nu.latency.p50;1,500\r\n",
            "2: the comma in `1,500`",
        ),
        (
            "metric,value\nu.availability,99.5\n",
            "2: `99.5` is not a value of this metric, which is a share",
        ),
        ("metric,value\nu.latency.p50,40/s\n", "which is a time"),
        ("metric,value\nu.latency.p50,5%\n", "which is a time"),
        ("metric,value\nu.latency.p50,-3\n", "which is a time"),
        (
            "metric,value,from,to\nu.latency.p50,3ms,8s,2s\n",
            "2: `from` must be before `to`",
        ),
        (
            "metric,value\nu.latency.p50,NaN\n",
            "2: `NaN` is not a value",
        ),
        (
            "a,b\n1,2\n",
            "no line names the columns `metric` and `value`",
        ),
    ] {
        let found = read(text).expect_err(text);
        assert!(found.contains(why), "{found}");
    }
}
