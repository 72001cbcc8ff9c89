//! Deployments on the page: when they began, how long they took and what failed meanwhile. For those that went
//! wrong: how long the rollback took, and what it cost.

use super::columns::{Columns, counts};
use super::explain::clock;
use super::{alone, heading, plain};
use crate::style::Ink::{Bad, Plain};
use crate::style::Style;
use crate::table::Table;
use crate::units::{NOTHING, count, seconds};
use study::record::Entry;

/// The tables of the changes; nothing if there are none.
pub(super) fn write(deployments: &[Entry], style: &Style, out: &mut String) {
    if deployments.is_empty() {
        return;
    }
    heading("Deployments", style, out);
    let mut table = Table::new(&["deployment", "began", "everywhere", "failed meanwhile"]);
    for change in deployments {
        let failed = change.count("failed_requests");
        let ink = if failed > 0 { Bad } else { Plain };
        table.row(vec![
            plain(change.label()),
            plain(alone(&change.estimate("began_s"), clock)),
            plain(through(change)),
            (count(failed), ink),
        ]);
        let notes = [
            ("held back", "held_back"),
            ("superseded", "overtaken"),
            ("rolled back", "rolled_back"),
            ("failed probes", "failed_probes"),
            ("given up", "given_up"),
            ("wrong writes", "wrong_writes"),
            ("undone", "undone_writes"),
            ("good writes lost", "lost_writes"),
        ];
        let notes: Vec<String> = counts(change, &notes).collect();
        if !notes.is_empty() {
            table.note(notes.join(" · "));
        }
    }
    table.render(style, out);
    alarms(deployments, style, out);
}

/// How long it took until all instances had the change, or why that is not known.
fn through(change: &Entry) -> String {
    match change.mean("rollout_s") {
        Some(mean) => format!("after {}", seconds(mean)),
        None if change.count("began") == 0 => NOTHING.into(),
        None if change.word("service") == "config" => NOTHING.into(),
        None => "never".into(),
    }
}

/// The alarms of detectors, and how long rollbacks took.
fn alarms(deployments: &[Entry], style: &Style, out: &mut String) {
    let alarmed = deployments.iter().filter(|d| d.count("detected") > 0);
    let columns = Columns::of(
        "deployments",
        &[
            ("alarms", "detected", Plain),
            ("false", "false_alarms", Bad),
            ("to detect", "detect_s", Plain),
            ("to react", "react_s", Plain),
            ("execute", "execute_s", Plain),
            ("verify", "verify_s", Plain),
        ],
    );
    let mut table = columns.table("deployment");
    for change in alarmed.clone() {
        table.row(columns.row(&change.label(), change));
    }
    if alarmed.count() > 0 {
        heading("Alarms and rollbacks", style, out);
        table.render(style, out);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use study::record::{Estimate, Value};

    fn sure(mean: f64) -> Value {
        Value::Estimate(Estimate {
            mean: Some(mean),
            ..Estimate::default()
        })
    }

    fn page<const N: usize>(figures: [(&'static str, Value); N]) -> String {
        let mut out = String::new();
        let change = Entry::from_iter(figures);
        write(&[change], &Style::default(), &mut out);
        out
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
    fn what_never_got_everywhere_says_so() {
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
}
