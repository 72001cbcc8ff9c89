use crate::unit::media::chart::slide::tests::{labels, says};
use crate::unit::sweep::fixture::{Axis, breakers, grid, judged, swept};
use media::chart::Chart;
use media::chart::picture::Body;
use media::chart::plot::CurveKind;
use stormglass_report::sweep::by_interest;
use stormglass_report::sweep::chart::design::Design;
use stormglass_report::sweep::chart::draw;
use study::Unit;
use study::objectives::{Compliance, Objective, ObjectiveVerdict, Verdict};
use study::record::Estimate;
use study::sweep::{Outline, SweepRecord, ValueType};

fn stems((outline, record): &(Outline, SweepRecord)) -> Vec<String> {
    let charts = draw(outline, record).unwrap();
    for chart in &charts {
        assert!(chart.svg.ends_with("</svg>\n"));
    }
    for picture in stormglass_report::sweep::chart::pictures(outline, record, 6) {
        labels(&picture, "");
    }
    charts.iter().map(Chart::stem).collect()
}

const ATTEMPTS: Axis<'_> = (
    "policies.p.retry.attempts",
    ValueType::Integer,
    &["1", "2", "4"],
);
const RATE: Axis<'_> = ("workloads.users.rate", ValueType::PerS, &["50/s", "100/s"]);
const BREAKER: Axis<'_> = (
    "policies.p.breaker",
    ValueType::Text,
    &["none", "{window: 5}"],
);

#[test]
fn one_axis_gives_lines_or_rows() {
    assert_eq!(stems(&grid(&[ATTEMPTS])), ["lines"]);
    assert_eq!(stems(&grid(&[BREAKER])), ["rows"]);
    // One of the axes has a single value.
    let still: Axis<'_> = ("run.duration", ValueType::Ms, &["2m"]);
    assert_eq!(stems(&grid(&[still, ATTEMPTS])), ["lines"]);
    assert!(stems(&grid(&[still])).is_empty());
}

#[test]
fn two_axes_give_a_map_for_each_metric_that_was_measured() {
    assert_eq!(
        stems(&grid(&[ATTEMPTS, RATE])),
        [
            "lines",
            "heatmap-users.availability",
            "heatmap-users.latency.p99",
            "effects"
        ]
    );
    assert_eq!(stems(&grid(&[BREAKER, RATE])).len(), 4);
    assert_eq!(stems(&grid(&[ATTEMPTS, RATE, BREAKER])).len(), 5);
    let more: Axis<'_> = ("run.seed", ValueType::Integer, &["1", "2"]);
    assert_eq!(stems(&grid(&[ATTEMPTS, RATE, BREAKER, more])).len(), 5);
}

fn paper_figure(axes: &[Axis<'_>]) -> String {
    let (outline, record) = grid(axes);
    let file = stormglass_report::sweep::chart::paper_figures(&outline, &record).remove(0);
    assert_eq!(file.name, "figure-users.availability.svg");
    String::from_utf8(file.bytes).unwrap()
}

#[test]
fn a_figure_for_a_paper_has_units_intervals_and_lines_that_differ_in_grey() {
    let load: Axis<'_> = (
        "run.load",
        ValueType::PerS,
        &["50/s", "100/s", "150/s", "200/s"],
    );
    let svg = paper_figure(&[load, ATTEMPTS]);
    assert!(svg.contains(r#"width="240pt""#), "{svg}");
    for text in [
        "Offered load (req/s)",
        "150",
        "Availability (%)",
        "Retry attempts:",
    ] {
        assert!(svg.contains(&format!(">{text}</text>")), "{text}: {svg}");
    }
    assert_eq!(svg.matches(r#"class="intervals""#).count(), 3);
    let dashes = svg
        .split("stroke-dasharray=")
        .skip(1)
        .map(|rest| rest.split('>').next());
    // The first line is solid.
    assert_eq!(std::collections::BTreeSet::from_iter(dashes).len(), 2);
}

#[test]
fn names_stay_text_in_figures_and_in_editable_slides() {
    let names: Axis<'_> = ("services.db.balancer", ValueType::Text, &["<b>&", "random"]);
    let (outline, record) = grid(&[names]);
    for svg in [
        paper_figure(&[names]),
        draw(&outline, &record).unwrap().remove(0).svg,
    ] {
        assert!(svg.contains(">&lt;b&gt;&amp;</text>"), "{svg}");
    }
}

#[test]
fn file_names_have_safe_letters_only() {
    let chart = Chart {
        name: "heatmap",
        of: Some("calls.a->b/../c.failed".into()),
        svg: String::new(),
        png: Vec::new(),
    };
    assert_eq!(chart.stem(), "heatmap-calls.a-b-..-c.failed");
}

#[test]
fn samples_give_scatter_plots_and_zipped_paths_one_axis() {
    let numbers: Vec<String> = (0..40).map(|n| (n * n).to_string()).collect();
    let numbers: Vec<&str> = numbers.iter().map(String::as_str).collect();
    let x: Axis<'_> = ("a.x", ValueType::Integer, &numbers);
    let y: Axis<'_> = ("a.y", ValueType::Integer, &numbers);
    // A Latin square: no value occurs twice.
    let cube: Vec<Vec<usize>> = (0..40).map(|n| vec![n, n * 7 % 40]).collect();
    let named = ["scatter-users.availability", "scatter-users.latency.p99"];
    assert_eq!(stems(&swept(&[x, y], &cube)), named);
    let zip: Vec<Vec<usize>> = (0..3).map(|n| vec![n, n]).collect();
    let (outline, record) = swept(&[ATTEMPTS, x], &zip);
    let design = Design::of(&outline, &record, 6);
    assert_eq!(design.axes.len(), 1);
    assert_eq!(design.axes[0].name, "retry attempts and a x");
}

#[test]
fn numbers_rise_whatever_their_unit() {
    let times: Axis<'_> = ("t", ValueType::Ms, &["2s", "300ms", "1s"]);
    let (outline, record) = grid(&[times]);
    let axis = &Design::of(&outline, &record, 6).axes[0];
    let labels: Vec<&str> = axis.levels.iter().map(|l| l.label.as_str()).collect();
    assert_eq!(labels, ["300ms", "1s", "2s"]);
    assert_eq!(axis.of_cell, [2, 0, 1]);
}

/// After a stop, the numbers of the cells are not their places in the record.
#[test]
fn the_report_of_a_stopped_sweep_has_the_figures_of_its_cells() {
    let cells = [vec![0], vec![2]];
    let (mut outline, record) = swept(&[("a.b", ValueType::Integer, &["1", "2", "3"])], &cells);
    outline.cells[1].index = 7;
    outline.stopped = Some("stopped by the user after 2 of 9 cells".into());
    let page = stormglass_report::sweep_html(&outline, &record, &media::html::About::default());
    // 1 - 0.02 × 2 - 0.001.
    assert!(page.contains("95.9 %"), "{page}");
    assert!(page.contains("after 2 of 9 cells"), "{page}");
}

#[test]
fn figures_with_an_objective_come_first() {
    let cells = [vec![0], vec![1]];
    let (_, mut record) = swept(&[("a.b", ValueType::Integer, &["1", "2"])], &cells);
    assert_eq!(by_interest(&record), (vec![0, 2, 1], 2));
    let objective = Objective {
        objective: "amplification".into(),
        workload: "calls.a->b.c".into(),
        target: 2.0,
        unit: Unit::Count,
        period_s: None,
    };
    record.results[0].compliance = Some(Compliance {
        verdict: Verdict::Met,
        sure: true,
        objectives: vec![ObjectiveVerdict {
            doubt: None,
            objective,
            value: Estimate::default(),
            verdict: Verdict::Met,
        }],
    });
    assert_eq!(by_interest(&record), (vec![1, 0, 2], 3));
}

#[test]
fn rows_are_best_first_with_their_verdicts_and_no_values_collide() {
    let (outline, record) = breakers();
    let picture = &stormglass_report::sweep::chart::pictures(&outline, &record, 6)[0];
    let Body::Intervals(intervals) = &picture.body else {
        panic!("{picture:?}")
    };
    assert_eq!(
        intervals.rows[..2],
        [
            "consecutive 5, half_open_calls 1",
            "consecutive 5, failsafe"
        ]
    );
    assert_eq!(
        intervals.verdicts[1..3],
        [Some(Verdict::Met), Some(Verdict::Missed)]
    );
    // The highest value of a column is beside the lowest of the next.
    assert!(says(picture, "99.9907 %") && says(picture, "26.3 ms"));
    let logs = intervals
        .columns
        .iter()
        .filter(|it| it.name.ends_with(", log scale"));
    assert_eq!(Vec::from_iter(logs.map(|it| it.axis.log)), [true]);
}

/// Availability is 99.9 % in the first cell and 2 points less for each step along an axis; 97 % are wanted.
#[test]
fn cells_that_miss_an_objective_look_missed_on_every_line_and_on_its_own_map() {
    let (outline, mut record) = grid(&[ATTEMPTS, RATE]);
    judged(&mut record, &[("users.availability", 0.97)]);
    let pictures = stormglass_report::sweep::chart::pictures(&outline, &record, 6);
    assert_eq!(pictures.len(), 4);
    for picture in pictures.iter().filter(|it| it.name != "effects") {
        match &picture.body {
            Body::Panels(plots) => {
                for plot in plots {
                    assert_eq!(plot.curves[0].missed, [false, false, true]);
                    assert_eq!(plot.curves[1].missed, [false, true, true]);
                }
            }
            Body::Maps(maps) if picture.of.as_deref() != Some("users.availability") => {
                assert!(maps.cells().all(|cell| !cell.is_missed));
                continue;
            }
            Body::Maps(maps) => {
                let missed = Vec::from_iter(maps.cells().map(|cell| cell.is_missed));
                assert_eq!(missed, [false, true, true, false, false, true]);
            }
            other => panic!("{other:?}"),
        }
        let labels = labels(picture, "");
        assert!(
            labels
                .iter()
                .any(|label| label.text.ends_with("misses an SLO"))
        );
    }
}

#[test]
fn a_label_keeps_its_look_in_another_order_and_beside_other_labels() {
    use stormglass_report::sweep::chart::lines::looks;
    let alone = ["1", "2", "3"].map(|label| looks(&[label])[0]);
    assert_eq!(looks(&["3", "1", "2"]), [alone[2], alone[0], alone[1]]);
    // More labels than colours must meet, and still get a marker each.
    let mut many = looks(&["a", "g", "m", "s", "y", "b", "h", "n"]);
    many.sort_unstable();
    assert_eq!(many, [0, 1, 2, 3, 4, 5, 6, 7]);
}

#[test]
fn a_mean_and_its_interval_end_at_the_same_digit() {
    let (outline, mut record) = grid(&[ATTEMPTS, RATE]);
    for (run, value) in record.results[0]
        .values
        .iter_mut()
        .zip([1.0132, 1.014, 1.0148])
    {
        run[1] = Some(value);
    }
    let record = SweepRecord::new(&outline, record.results);
    let design = Design::of(&outline, &record, 6);
    for (figure, mean, interval) in [(1, "1.014", "± 0.002"), (2, "21.0 ms", "± 2.5 ms")] {
        let text = design.written(0, figure).unwrap();
        assert_eq!(
            (&*text.mean, text.interval.as_deref()),
            (mean, Some(interval))
        );
    }
}

#[test]
fn without_an_slo_no_cell_misses_one() {
    let (outline, mut record) = grid(&[ATTEMPTS, RATE]);
    judged(&mut record, &[("users.availability", 0.97)]);
    assert_eq!(
        stormglass_report::sweep::chart::alarm(&outline, &record),
        "3 of 6 cells miss an SLO"
    );
    for result in &mut record.results {
        result.compliance.as_mut().unwrap().objectives[0]
            .objective
            .objective = "growth".into();
    }
    let record = SweepRecord::new(&outline, record.results);
    assert_eq!(
        stormglass_report::sweep::chart::alarm(&outline, &record),
        "lasting harm in 3 of 6 cells"
    );
    let design = Design::of(&outline, &record, 6);
    assert!((0..6).all(|cell| design.verdict(cell).is_none()));
}

#[test]
fn a_label_with_brackets_stays_as_it_is_and_the_ticks_have_the_unit() {
    let (outline, mut record) = grid(&[RATE]);
    record
        .design
        .labels
        .insert(RATE.0.into(), "Load (%)".into());
    let svg = stormglass_report::sweep::chart::figures(&outline, &record, 1)[0]
        .1
        .svg();
    assert!(
        svg.contains(">Load (%)<") && svg.contains(">50/s<"),
        "{svg}"
    );
}

#[test]
fn two_points_are_not_joined() {
    for (axis, kind) in [(RATE, CurveKind::Dots), (ATTEMPTS, CurveKind::Line)] {
        let (outline, record) = grid(&[axis, BREAKER]);
        let Body::Panels(plots) =
            &stormglass_report::sweep::chart::pictures(&outline, &record, 1)[0].body
        else {
            panic!("{axis:?}")
        };
        assert_eq!(plots[0].curves[0].kind, kind);
    }
}

#[test]
fn the_name_of_an_axis_stands_apart_from_the_names_of_the_columns() {
    let (outline, record) = grid(&[ATTEMPTS, RATE]);
    let all = labels(
        &stormglass_report::sweep::chart::pictures(&outline, &record, 1)[1],
        "",
    );
    let [column, axis] =
        ["2", "Retry attempts"].map(|text| all.iter().find(|it| it.text == text).unwrap().down);
    assert!(
        axis.0 - column.1 > (column.1 - column.0) / 2.0,
        "{column:?} {axis:?}"
    );
}
