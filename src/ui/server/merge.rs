//! Joins the changes that the page and an editor have made to one text. Changes of different lines never conflict, even
//! if the lines are neighbours.

use serde::Serialize;
use similar::{Algorithm, DiffTag, capture_diff_slices};
use std::ops::Range;

#[derive(Serialize)]
pub(super) struct Merged {
    text: String,
    /// Our lines and theirs, where both changed the same ones. The text has ours.
    conflicts: Vec<[String; 2]>,
}

/// Lines of the base, and what takes their place.
type Edit = (Range<usize>, String);

pub(super) fn merge(base: &str, ours: &str, theirs: &str) -> Merged {
    let base = lines(base);
    let (own, mut conflicts) = (edits(&base, ours), Vec::new());
    let mut all = own.clone();
    for edit in edits(&base, theirs)
        .into_iter()
        .filter(|edit| !own.contains(edit))
    {
        match own
            .iter()
            .find(|(at, _)| at.start < edit.0.end && edit.0.start < at.end)
        {
            Some((_, ours)) => conflicts.push([ours.clone(), edit.1]),
            None => all.push(edit),
        }
    }
    all.sort_by_key(|(at, _)| (at.start, at.end));
    let (mut text, mut next) = (String::new(), 0);
    for (at, new) in all {
        text += &(base[next..at.start].concat() + &new);
        next = at.end;
    }
    text += &base[next..].concat();
    Merged { text, conflicts }
}

fn lines(text: &str) -> Vec<String> {
    text.lines().map(|line| format!("{line}\n")).collect()
}

/// Replaced lines are paired one by one; those that are left over are added or removed after them.
fn edits(base: &[String], changed: &str) -> Vec<Edit> {
    let (changed, mut all) = (lines(changed), Vec::new());
    let steps = capture_diff_slices(Algorithm::Myers, base, &changed);
    for step in steps.iter().filter(|step| step.tag() != DiffTag::Equal) {
        let (old, new) = (step.old_range(), &changed[step.new_range()]);
        let pairs = old.len().min(new.len());
        all.extend(
            old.clone()
                .zip(new)
                .map(|(at, line)| (at..at + 1, line.clone())),
        );
        if old.len() != new.len() {
            all.push((old.start + pairs..old.end, new[pairs..].concat()));
        }
    }
    all
}
