//! In the grids here, availability is 99.9 % ± 0.25 in the first cell and 2 points less for each step along an axis;
//! p99 is 21 ms ± 2.5 there and 1.7 times as long for each step.

use crate::unit::sweep::fixture::{Axis, breakers, grid, judged, swept};
use media::document::Document;
use media::style::Style;
use stormglass_report::sweep::{sweep_document, sweep_page};
use study::SweepRanking as Ranking;
use study::sweep::{Outline, SweepRecord, ValueType};

const ATTEMPTS: Axis<'_> = (
    "policies.p.retry.attempts",
    ValueType::Integer,
    &["3", "2", "1"],
);
const RATE: Axis<'_> = ("workloads.users.rate", ValueType::PerS, &["50/s", "100/s"]);

/// The headline and the details, a line each.
fn advice((outline, mut record): (Outline, SweepRecord), targets: &[(&str, f64)]) -> String {
    if !targets.is_empty() {
        judged(&mut record, targets);
    }
    let ranking = Ranking::of(&outline, &record);
    let advice = Document::write(|doc| {
        stormglass_report::sweep::advice::write(&outline, &record, &ranking, doc)
    });
    let page = advice.page(&Style {
        width: 1000,
        ..Style::default()
    });
    let lines = page
        .lines()
        .map(|line| line.trim_start_matches([' ', '✓', '✗', '·']));
    Vec::from_iter(lines).join("\n")
}

#[test]
fn the_page_says_which_setting_to_take_and_names_it_in_every_table() {
    let (outline, record) = breakers();
    let page = sweep_page(&outline, &record, &Style::default());
    let (head, tables) = page.split_once("\n\n").unwrap();
    let head = Vec::from_iter(head.split_whitespace()).join(" ");
    for says in [
        "`consecutive 5, half_open_calls 1` ranks first",
        "--set 'policies.guarded.circuit_breaker={window: {consecutive: 5}, open_for: 5s, half_open_calls: 1}'",
    ] {
        assert!(head.contains(says), "no {says:?} in\n{page}");
    }
    let (_, legend) = tables.split_once("! is a price").unwrap();
    let (_, tables) = legend.split_once("\n\n").unwrap();
    assert!(!tables.contains(['{', '…']), "{page}");
    let best_first = [
        "consecutive 5, half_open_calls 1",
        "consecutive 5, failsafe",
        // These miss an SLO, and both workloads together lose 27.2, 27.8, 34.9 and 45.3 points.
        "polly",
        "time 10s",
        "consecutive 1000000",
        "resilience4j",
    ];
    for table in tables.split("\n\n") {
        let rows = table
            .lines()
            .skip_while(|line| !line.contains("circuit_breaker"))
            .skip(1);
        let names = Vec::from_iter(
            rows.take(6)
                .filter_map(|row| row.trim_start().split("  ").next()),
        );
        assert_eq!(names, best_first, "{page}");
    }
    assert!(
        tables.contains("✗ 550 ") && !tables.contains("✗ 90 "),
        "{page}"
    );
}

#[test]
fn a_setting_is_taken_only_if_it_meets_the_objectives() {
    let with = |target| advice(grid(&[ATTEMPTS]), &[("users.availability", target)]);
    assert!(with(0.99).starts_with("Take `attempts 3`. It meets"));
    assert!(with(0.999).starts_with("Take `attempts 3`. It may miss"));
    let missed = advice(grid(&[ATTEMPTS]), &[("users.latency.p99", 10.0)]);
    assert!(
        missed.contains("Each setting misses an SLO") && missed.contains("✗ 21 ms"),
        "{missed}"
    );
}

#[test]
fn a_load_is_no_choice() {
    let with = |sweep, target| advice(sweep, &[("users.availability", target)]);
    assert!(
        with(grid(&[ATTEMPTS, RATE]), 0.97).starts_with("Take `attempts 3`. It meets its SLOs.")
    );
    assert!(with(grid(&[ATTEMPTS, RATE]), 0.99).contains("misses an SLO in `rate 100/s`"));
    assert_eq!(
        with(grid(&[RATE]), 0.99),
        "the SLOs are met in 1 of 2 cells, missed in 1"
    );
    // The first setting was tried only under the lower load.
    let unfair = with(swept(&[ATTEMPTS, RATE], &[vec![0, 0], vec![1, 1]]), 0.99);
    assert!(unfair.contains("no setting is called the best"), "{unfair}");
    assert_eq!(advice(grid(&[RATE]), &[]), "");
}

#[test]
fn of_instances_the_fewest_that_are_enough_are_taken() {
    let instances: Axis<'_> = (
        "services.web.instances",
        ValueType::Integer,
        &["8", "4", "2"],
    );
    let (outline, mut record) = grid(&[instances]);
    judged(&mut record, &[("users.availability", 0.97)]);
    // Four instances meet the SLO, but serve two points fewer of the requests.
    assert_eq!(Ranking::of(&outline, &record).order(), [0, 1, 2]);
    for run in &mut record.results[1].values {
        run[0] = Some(0.995);
    }
    assert_eq!(Ranking::of(&outline, &record).order(), [1, 0, 2]);
}

#[test]
fn advice_says_what_it_does_not_know() {
    let text = advice(grid(&[ATTEMPTS]), &[]);
    assert!(
        text.starts_with("Take `attempts 3`. The model has no SLOs."),
        "{text}"
    );
    // A step along either axis has the same effect.
    let timeout: Axis<'_> = ("policies.p.timeout", ValueType::Ms, &["1s", "2s"]);
    let text = advice(
        swept(&[ATTEMPTS, timeout], &[vec![0, 1], vec![1, 0]]),
        &[("users.latency.p99", 99.0)],
    );
    assert!(
        text.contains("no gain over `attempts 2, timeout 1s`"),
        "{text}"
    );
    // No SLO limits the failures, and both settings have them.
    assert!(text.contains("97.9 %"), "{text}");
}

#[test]
fn markdown_has_the_consequences_and_one_table_of_metrics() {
    let (outline, record) = breakers();
    let markdown = sweep_document(&outline, &record).markdown();
    assert_eq!(markdown.matches("\n| --- |").count(), 2, "{markdown}");
    for figure in &record.figures {
        let heading = format!("| {} |", figure.name);
        assert!(markdown.contains(&heading), "no {heading:?} in\n{markdown}");
    }
}
