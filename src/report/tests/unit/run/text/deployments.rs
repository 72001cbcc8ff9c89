//! Tests of `run::text::deployments`.

use media::document::Document;
use media::style::Style;
use stormglass_report::run::text::deployments::*;
use study::record::Entry;
use study::record::{Estimate, Value};

fn sure(mean: f64) -> Value {
    Value::Estimate(Estimate {
        mean: Some(mean),
        ..Estimate::default()
    })
}

fn page<const N: usize>(figures: [(&'static str, Value); N]) -> String {
    let change = Entry::from_iter(figures);
    Document::write(|doc| write(&[change], doc)).page(&Style::default())
}

#[test]
fn a_deployment_tells_what_happened_without_an_alarm() {
    let page = page([
        ("service", Value::Word("web".into())),
        ("label", Value::Word("web restart".into())),
        ("began", 1.into()),
        ("everywhere", 1.into()),
        ("began_s", sure(120.0)),
        ("rollout_s", sure(45.0)),
        ("failed_requests", 1_234.into()),
    ]);
    let row = page.lines().find(|line| line.contains("web restart"));
    let cells: Vec<&str> = row.unwrap().split("  ").map(str::trim).collect();
    let cells: Vec<&str> = cells.into_iter().filter(|cell| !cell.is_empty()).collect();
    assert_eq!(cells, ["web restart", "2:00", "after 45 s", "1,234"]);
    assert!(!page.contains("alarms"), "{page}");
}

#[test]
fn an_incomplete_rollout_says_never() {
    let page = page([
        ("service", Value::Word("web".into())),
        ("version", 2.into()),
        ("began", 1.into()),
        ("overtaken", 1.into()),
        ("began_s", sure(60.0)),
    ]);
    assert!(page.contains("web version 2"), "{page}");
    assert!(page.contains("never"), "{page}");
    assert!(page.contains("superseded: 1"), "{page}");
}
