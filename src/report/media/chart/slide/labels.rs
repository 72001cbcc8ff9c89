//! Places labels without overlaps, and shortens them only if there is no room, so that they stay readable.

use paint::font::{self, width};
use sorted::Order;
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
pub fn squeeze(text: &str, size: f64, room: f64) -> (String, f64) {
    let share = room / width(text, size).max(f64::MIN_POSITIVE);
    let size = size * share.clamp(SMALLEST, 1.0);
    (fit(text, size, room), size)
}

/// Shortens a text to the width `room`: whole words or parts of a name are replaced by `…`, beginning in the
/// middle. Control characters, which SVG cannot contain, become `?`.
pub fn fit(text: &str, size: f64, room: f64) -> String {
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
pub fn abridged(names: &[&str], fits: impl Fn(&str) -> bool) -> Vec<String> {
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
        order.order_by_key(|at| {
            Reverse(names.iter().filter(|other| has(other, parts[*at])).count())
        });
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
pub fn wrap(text: &str, size: f64, room: f64, most: usize) -> Vec<String> {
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
pub fn spread(wanted: &[f64], gap: f64, low: f64, high: f64) -> Vec<f64> {
    let mut order: Vec<usize> = (0..wanted.len()).collect();
    order.order_by(|&a, &b| wanted[a].total_cmp(&wanted[b]).then(a.cmp(&b)));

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
pub struct Area {
    pub left: f64,
    pub top: f64,
    pub right: f64,
    pub bottom: f64,
}

impl Area {
    pub fn new((left, right): (f64, f64), (top, bottom): (f64, f64)) -> Self {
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
pub fn free_row(taken: &mut [f64], from: f64, to: f64) -> Option<usize> {
    let row = taken.iter().position(|start| to <= *start)?;
    taken[row] = from;
    Some(row)
}
