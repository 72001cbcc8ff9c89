//! Places labels without overlaps, and shortens them only if there is no room, so that they stay readable.

use paint::font::{self, width};
use std::cmp::Reverse;

/// Text is made smaller, down to this factor, before it is shortened.
const SMALLEST: f64 = 0.78;
/// Characters between the parts of a name.
const BETWEEN: [char; 8] = [' ', '-', '_', '.', '/', ':', ',', '>'];

/// The width of the widest text; 0 if there is none.
pub(crate) fn widest(texts: impl Iterator<Item = impl AsRef<str>>, size: f64) -> f64 {
    let widths = texts.map(|text| width(text.as_ref(), size));
    widths.fold(0.0, f64::max)
}

/// Fits a text into `room`: returns the text and its size, which is smaller than `size` only if necessary.
pub(crate) fn squeeze(text: &str, size: f64, room: f64) -> (String, f64) {
    let share = room / width(text, size).max(f64::MIN_POSITIVE);
    let size = size * share.clamp(SMALLEST, 1.0);
    (fit(text, size, room), size)
}

/// Shortens a text to the width `room`: whole words or parts of a name are replaced by `…`, beginning in the
/// middle. Control characters, which SVG cannot contain, become `?`.
pub(crate) fn fit(text: &str, size: f64, room: f64) -> String {
    // Tolerance for rounding: a text that fits exactly is not shortened.
    let room = room * 1.000_001;
    if width(text, size) <= room {
        return font::fit(text, size, room);
    }
    let parts: Vec<&str> = text.split_inclusive(BETWEEN).collect();
    let cut = |head: usize, tail: usize| {
        let head = parts[..head].concat();
        let tail = parts[parts.len() - tail..].concat();
        format!("{}…{}", head.trim_end_matches(BETWEEN), tail.trim_start())
    };
    let mut best = None;
    let (mut head, mut tail) = (1, 1);
    while head + tail < parts.len() {
        let shorter = cut(head, tail);
        if width(&shorter, size) > room {
            break;
        }
        best = Some(shorter);
        // More is kept at the end, where similar names differ.
        if tail <= head { tail += 1 } else { head += 1 }
    }
    font::fit(best.as_deref().unwrap_or(text), size, room)
}

/// Shortens names that are shown together until each `fits`: `…` replaces their parts, first those that most of them
/// have. A name keeps its last part, and the first that each other name lacks; so it may still be too long.
pub(crate) fn abridged(names: &[&str], fits: impl Fn(&str) -> bool) -> Vec<String> {
    let has = |name: &str, part: &str| {
        name.split(BETWEEN)
            .any(|own| own == part.trim_end_matches(BETWEEN))
    };
    let abridge = |name: &&str| {
        let mut parts = Vec::from_iter(name.split_inclusive(BETWEEN));
        let telling = names
            .iter()
            .filter_map(|other| parts.iter().position(|part| !has(other, part)));
        let telling = Vec::from_iter(telling);
        let mut order =
            Vec::from_iter((0..parts.len().saturating_sub(1)).filter(|at| !telling.contains(at)));
        order
            .sort_by_key(|at| Reverse(names.iter().filter(|other| has(other, parts[*at])).count()));
        let mut text = (*name).to_owned();
        for at in order {
            if fits(&text) {
                break;
            }
            parts[at] = "…";
            let mut kept = parts.clone();
            kept.dedup_by(|a, b| (*a, *b) == ("…", "…"));
            text = kept.concat();
        }
        text
    };
    names.iter().map(abridge).collect()
}

/// Breaks a text into at most `most` lines, between the parts of a name; the last line is shortened if the rest
/// does not fit.
pub(crate) fn wrap(text: &str, size: f64, room: f64, most: usize) -> Vec<String> {
    let mut lines: Vec<String> = Vec::new();
    // A word is broken only if it is longer than a line.
    let parts = text.split_inclusive(' ').flat_map(|word| {
        let is_long = width(word.trim_end(), size) > room;
        word.split_inclusive(move |letter| is_long && BETWEEN.contains(&letter))
    });
    for part in parts {
        let is_last = lines.len() >= most.max(1);
        let fits = |line: &str| width(&format!("{line}{}", part.trim_end()), size) <= room;
        match lines.last_mut() {
            Some(line) if is_last || fits(line) => line.push_str(part),
            _ => lines.push(part.to_owned()),
        }
    }
    lines
        .iter()
        .map(|line| fit(line.trim_end(), size, room))
        .collect()
}

/// Moves heights apart to at least `gap`, keeping their order and moving them as little as possible, within
/// `low..=high` if they all fit. Returns the new heights in the order of the old ones.
pub(crate) fn spread(wanted: &[f64], gap: f64, low: f64, high: f64) -> Vec<f64> {
    let mut order: Vec<usize> = (0..wanted.len()).collect();
    order.sort_by(|&a, &b| wanted[a].total_cmp(&wanted[b]).then(a.cmp(&b)));

    // Least squares under the condition "each at least `gap` below the last": neighbours that overlap form a
    // pool, and each pool is placed around the mean of its members' wanted heights.
    let mut pools: Vec<(f64, usize)> = Vec::new();
    for (rank, &i) in order.iter().enumerate() {
        let mut sum = wanted[i] - rank as f64 * gap;
        let mut members = 1;
        while let Some(&(other, n)) = pools.last() {
            if other / n as f64 <= sum / members as f64 {
                break;
            }
            sum += other;
            members += n;
            pools.pop();
        }
        pools.push((sum, members));
    }
    let last = (wanted.len().saturating_sub(1)) as f64 * gap;
    let most = (high - last).max(low);
    let mut places = vec![0.0; wanted.len()];
    let mut rank = 0;
    for (sum, members) in pools {
        let base = (sum / members as f64).clamp(low, most);
        for _ in 0..members {
            places[order[rank]] = base + rank as f64 * gap;
            rank += 1;
        }
    }
    places
}

/// A rectangle.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(crate) struct Area {
    pub(crate) left: f64,
    pub(crate) top: f64,
    pub(crate) right: f64,
    pub(crate) bottom: f64,
}

impl Area {
    pub(crate) fn new((left, right): (f64, f64), (top, bottom): (f64, f64)) -> Self {
        Self {
            left,
            top,
            right,
            bottom,
        }
    }

    pub(crate) fn middle(&self) -> (f64, f64) {
        (
            (self.left + self.right) / 2.0,
            (self.top + self.bottom) / 2.0,
        )
    }
}

/// The row, counted from 0, in which a label `from..to` does not overlap those at its right; `None` if there is
/// none. `taken` has the start of the leftmost label in each row.
pub(crate) fn free_row(taken: &mut [f64], from: f64, to: f64) -> Option<usize> {
    let row = taken.iter().position(|start| to <= *start)?;
    taken[row] = from;
    Some(row)
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    #[test]
    fn labels_that_do_not_collide_stay() {
        assert_eq!(spread(&[50.0, 10.0], 20.0, 0.0, 100.0), [50.0, 10.0]);
        assert_eq!(spread(&[50.0, 50.0], 20.0, 0.0, 100.0), [40.0, 60.0]);
        assert_eq!(
            spread(&[0.0, 0.0, 90.0], 20.0, 0.0, 100.0),
            [0.0, 20.0, 90.0]
        );
        assert_eq!(spread(&[], 20.0, 0.0, 100.0), [0.0; 0]);
    }

    #[test]
    fn words_are_left_out_whole_and_only_where_there_is_no_room() {
        let text = "provider-of-payments crash, unnoticed";
        let whole = width(text, 20.0);
        assert_eq!(fit(text, 20.0, whole), text);
        for shorter in ["provider-of…unnoticed", "provider…unnoticed"] {
            assert_eq!(fit(text, 20.0, width(shorter, 20.0) + 1.0), shorter);
        }
        assert_eq!(squeeze(text, 20.0, whole * 0.8).0, text);
        // A single word can only be cut between letters.
        let cut = fit("abcdefghijklmnopqrstuvwxyz", 20.0, 100.0);
        assert!(cut.starts_with("ab") && cut.ends_with("yz"), "{cut}");
    }

    #[test]
    fn long_names_are_broken_between_their_parts() {
        let text = "{window: {time: 10s}, open_for: 5s}";
        let lines = wrap(text, 20.0, width("{window: {time: 10s},", 20.0), 3);
        assert_eq!(lines, ["{window: {time: 10s},", "open_for: 5s}"]);
        assert_eq!(wrap(text, 20.0, 120.0, 1).len(), 1);
    }

    #[test]
    fn similar_names_keep_what_differs() {
        let names = [
            "app-users-in-west-europe.p99",
            "app-users-in-east-europe.p99",
        ];
        let within = |most| abridged(&names, |text| text.chars().count() <= most);
        assert_eq!(within(28), names);
        assert_eq!(within(16), ["…west-europe.p99", "…east-europe.p99"]);
        assert_eq!(within(1), ["…west-…p99", "…east-…p99"]);
    }

    #[test]
    fn rows_fill_from_the_first() {
        let mut taken = [f64::INFINITY; 2];
        assert_eq!(free_row(&mut taken, 10.0, 20.0), Some(0));
        assert_eq!(free_row(&mut taken, 8.0, 15.0), Some(1));
        assert_eq!(free_row(&mut taken, 12.0, 16.0), None);
        assert_eq!(free_row(&mut taken, 0.0, 10.0), Some(0));
    }

    proptest! {
        #[test]
        fn a_shortened_label_fits(text in "[a-z -]{0,60}|\\PC{0,30}", room in 30.0f64..500.0) {
            let (text, size) = squeeze(&text, 22.0, room);
            prop_assert!(width(&text, size) <= room * 1.000_01, "{text}");
        }

        #[test]
        fn spread_labels_keep_their_distance(
            wanted in proptest::collection::vec(0.0f64..600.0, 0..20),
        ) {
            let places = spread(&wanted, 28.0, 0.0, 600.0);
            let mut sorted = places.clone();
            sorted.sort_by(f64::total_cmp);
            for pair in sorted.windows(2) {
                prop_assert!(pair[1] - pair[0] >= 28.0 - 1e-9);
            }
            for place in places {
                prop_assert!((-1e-9..=600.0 + 1e-9).contains(&place));
            }
        }
    }
}
