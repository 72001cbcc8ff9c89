//! Tests of `media::document::grid`.

use media::document::{Document, Table};
use media::page::wrap;
use media::style::Style;
use media::words::shorten::shorten;
use proptest::prelude::*;
use unicode_width::UnicodeWidthStr;

fn table(headings: &[&str], rows: &[&[&str]], note: &str, style: &Style) -> String {
    let mut table = Table::of(rows).notes(|_| [note.to_owned()]);
    for (at, heading) in headings.iter().enumerate() {
        table = table.column(heading, |row| row[at].to_owned());
    }
    Document::write(|doc| table.write(doc)).page(style)
}

#[test]
fn figures_are_aligned_right_and_names_left() {
    let out = table(
        &["service", "n"],
        &[&["a", "1"], &["bb", "1,000"]],
        "",
        &Style::default(),
    );
    assert_eq!(
        out,
        "  service      n\n  a            1\n  bb       1,000\n"
    );
}

#[test]
fn a_number_is_not_separated_from_its_unit() {
    assert_eq!(wrap("(target ≥ 99 %)", 13), ["(target", "≥ 99 %)"]);
    assert_eq!(
        wrap("well after 2.17 min, at last", 16),
        ["well after", "2.17 min, at", "last"]
    );
    assert_eq!(wrap("level 5 service", 8), ["level 5", "service"]);
}

#[test]
fn headings_of_several_lines_end_above_the_figures() {
    let headings = ["cell", "users.\nlatency.p99", "runs"];
    let out = table(&headings, &[&["0", "12 ms", "4"]], "", &Style::default());
    assert_eq!(
        out,
        "             users.\n  cell  latency.p99  runs\n  0           12 ms     4\n"
    );
}

#[test]
fn a_row_without_room_becomes_a_paragraph() {
    let headings = ["service", "utilization", "queue mean", "refused"];
    let cells = ["gateway", "9.79 %", "2.35", "1,000"];
    let style = Style {
        width: 40,
        ..Style::default()
    };
    let out = table(&headings, &[&cells], "a word", &style);
    assert_eq!(
        out,
        "  gateway\n    utilization 9.79 %  queue mean 2.35\n    refused 1,000\n    a word\n"
    );
}

proptest! {
    #[test]
    fn no_line_of_a_table_is_wider_than_the_terminal(
        cells in proptest::collection::vec("\\PC{0,60}", 1..9),
        width in 0usize..130,
        unicode: bool,
    ) {
        let style = Style { width, unicode, color: false };
        let headings: Vec<&str> = ["name", "calls", "per call", "availability", "±", "max", "p99", "runs"]
            .into_iter()
            .take(cells.len())
            .collect();
        prop_assume!(headings.len() == cells.len());
        let row: Vec<&str> = cells.iter().map(String::as_str).collect();
        let out = table(&headings, &[&row], row[0], &style);
        for line in out.lines() {
            prop_assert!(line.width() <= style.columns(), "{line:?}");
        }
    }

    #[test]
    fn nothing_is_wider_than_asked(name in "\\PC{0,120}", width in 2usize..60) {
        let style = Style::default();
        prop_assert!(shorten(&name, width, &style).width() <= width);
        for line in wrap(&name, width) {
            prop_assert!(line.width() <= width);
        }
    }
}
