//! Output that a page shows, which may leave out lines, and how to bring it up to date.

use std::collections::BTreeMap;
use std::ops::Range;

/// A line that stands for omitted output.
const GAP: &str = "…";

/// What a page should show of `printed`. That is all of it, unless `shown` has gaps: then each
/// excerpt between them becomes the printed lines that are most like it.
pub(crate) fn refreshed(shown: &str, printed: &str) -> String {
    let shown: Vec<&str> = shown.lines().collect();
    let printed: Vec<&str> = printed.trim_end().lines().collect();
    let excerpts: Vec<&[&str]> = shown.split(|line| line.trim() == GAP).collect();
    let mut rest = &printed[..];
    let mut fresh = Vec::new();
    for (index, excerpt) in excerpts.iter().enumerate() {
        let (is_first, is_last) = (index == 0, index + 1 == excerpts.len());
        if !excerpt.is_empty() || excerpts.len() == 1 {
            let length = rest.len();
            let ranges = (0..length)
                .flat_map(|start| (start + 1..=length).map(move |end| start..end))
                .filter(|range| {
                    (!is_first || range.start == 0) && (!is_last || range.end == length)
                });
            let range = most_similar(excerpt, rest, ranges);
            fresh.extend(&rest[range.clone()]);
            rest = &rest[range.end..];
        }
        if !is_last {
            fresh.push(GAP);
        }
    }
    let lines = fresh.iter().flat_map(|line| [line.trim_end(), "\n"]);
    lines.collect()
}

/// The words of some output, without the one value that varies: the wall time of a run.
pub(crate) fn words(output: &str) -> Vec<&str> {
    let mut words: Vec<&str> = output.split_whitespace().collect();
    for index in 0..words.len() {
        if let ["events", "in", number, unit, ..] = &mut words[index..] {
            (*number, *unit) = ("some", "time");
        }
    }
    words
}

/// Removes the progress reports that a command prints if it takes long, as on a busy machine.
pub(crate) fn without_progress(printed: &str) -> String {
    let mut in_report = false;
    let kept = printed.split_inclusive('\n').filter(|line| {
        in_report = line.starts_with("stormglass: ") || (in_report && line.starts_with("  "));
        !in_report
    });
    kept.collect()
}

/// Ranks by the Dice coefficient of the words. Of equally similar ranges, the shortest wins, and
/// then the earliest.
fn most_similar(
    excerpt: &[&str],
    printed: &[&str],
    ranges: impl Iterator<Item = Range<usize>>,
) -> Range<usize> {
    let wanted = word_counts(excerpt);
    let scored = ranges.map(|range| {
        let found = word_counts(&printed[range.clone()]);
        let in_both = |(word, count): (&&str, &u32)| *count.min(found.get(word).unwrap_or(&0));
        let shared: u32 = wanted.iter().map(in_both).sum();
        let total: u32 = wanted.values().chain(found.values()).sum();
        (f64::from(shared) / f64::from(total.max(1)), range)
    });
    let best = scored.min_by(|a, b| b.0.total_cmp(&a.0).then(a.1.len().cmp(&b.1.len())));
    best.map(|(_, range)| range).unwrap_or_default()
}

fn word_counts<'a>(lines: &[&'a str]) -> BTreeMap<&'a str, u32> {
    let mut counts = BTreeMap::new();
    for word in lines.iter().flat_map(|line| line.split_whitespace()) {
        *counts.entry(word).or_default() += 1;
    }
    counts
}

#[test]
fn excerpts_follow_the_output() {
    let printed = "Title\n\nCapacity 34 req/s,\n  or less\n\nFiles\n  a.csv\n";
    for (shown, expected) in [
        ("Title\n", printed),
        ("Old Title\n…\n", "Title\n…\n"),
        (
            "…\nCapacity 35 req/s, or less\n…\n",
            "…\nCapacity 34 req/s,\n  or less\n…\n",
        ),
        ("Title\n…\nFiles\n", "Title\n…\nFiles\n  a.csv\n"),
    ] {
        assert_eq!(refreshed(shown, printed), expected);
    }
}

#[test]
fn only_the_wall_time_may_differ() {
    assert_eq!(words("5 events in 9 ms"), words("5 events in\n  1.2 s"));
    assert_ne!(words("5 events in 9 ms"), words("6 events in 9 ms"));
    let slow = "stormglass: 12 %\n  capacity: about 9/s\nReview\n  Capacity 9 req/s\n";
    assert_eq!(without_progress(slow), "Review\n  Capacity 9 req/s\n");
}
