//! Names cut to a width, so that different ones stay different.

use crate::style::Style;
use crate::units::only_if;
use itertools::Itertools;
use std::collections::BTreeMap;
use unicode_width::{UnicodeWidthChar, UnicodeWidthStr};

/// The number of letters beside a difference that are kept with it.
const CONTEXT: usize = 3;

/// Shortens a name to at most `width` columns by replacing its middle by `…`, as names differ most at their
/// ends.
pub fn shorten(text: &str, width: usize, style: &Style) -> String {
    let text = clean(text);
    if text.width() <= width {
        return text;
    }
    let room = width.saturating_sub(1);
    let (head, used) = fitting(text.chars(), room.div_ceil(2));
    let (tail, _) = fitting(text.chars().rev(), room - used);
    head + ellipsis(style) + &String::from_iter(tail.chars().rev())
}

/// The first letters that fit into so many columns, and their width.
fn fitting(letters: impl Iterator<Item = char>, room: usize) -> (String, usize) {
    let (mut text, mut used) = (String::new(), 0);
    for letter in letters {
        let width = letter.width().unwrap_or(0);
        if used + width > room {
            break;
        }
        text.push(letter);
        used += width;
    }
    (text, used)
}

fn ellipsis(style: &Style) -> &'static str {
    if style.unicode { "…" } else { "~" }
}

/// Shortens each name to at most `width` columns. Names that differ only in their middle keep what differs; if there is
/// no room for that, they begin with the number of their first appearance, such as `#2`.
pub fn distinct(names: &[String], width: usize, style: &Style) -> Vec<String> {
    let names: Vec<String> = names.iter().map(|name| clean(name)).collect();
    let all = Vec::from_iter(names.iter().map(String::as_str).unique());
    let shorts = [by_ends, by_difference, without_common_ends]
        .into_iter()
        .map(|shorten_all| shorten_all(&all, width, style))
        .find(|shorts| shorts.iter().all_unique())
        .unwrap_or_else(|| numbered(&all, width, style));
    let shorts = BTreeMap::from_iter(all.into_iter().zip(shorts));
    names.iter().map(|name| shorts[&**name].clone()).collect()
}

fn by_ends(names: &[&str], width: usize, style: &Style) -> Vec<String> {
    names
        .iter()
        .map(|name| shorten(name, width, style))
        .collect()
}

/// Names that would look the same are cut where they are the same.
fn by_difference(names: &[&str], width: usize, style: &Style) -> Vec<String> {
    let mut shorts = by_ends(names, width, style);
    for group in alike(&shorts) {
        let letters: Vec<Vec<char>> = group
            .iter()
            .map(|at| names[*at].chars().collect())
            .collect();
        let (start, end) = common_ends(&letters);
        for (at, name) in group.iter().zip(&letters) {
            let from = start.saturating_sub(CONTEXT);
            let to = (name.len() - end + CONTEXT).min(name.len());
            // One cut if that is enough: before the difference, or after it.
            let cuts = [(from, name.len()), (0, to), (from, to)];
            let cut = |(from, to)| with_ends(name, from, to, width, style);
            if let Some(short) = cuts.into_iter().find_map(cut) {
                shorts[*at] = short;
            }
        }
    }
    shorts
}

/// Names that are too long lose the beginning and the end that all have: `…basic…` of `ts-basic-service`.
fn without_common_ends(names: &[&str], width: usize, style: &Style) -> Vec<String> {
    let letters: Vec<Vec<char>> = names.iter().map(|name| name.chars().collect()).collect();
    let (start, end) = common_ends(&letters);
    let ellipsis = ellipsis(style);
    let short = |(name, letters): (&&str, &Vec<char>)| {
        if name.width() <= width {
            return (*name).to_owned();
        }
        let cut = only_if(start > 0, ellipsis);
        let own = letters[start..letters.len() - end].iter().copied();
        let (own, _) = fitting(own, width.saturating_sub(cut.width() + 1));
        format!("{cut}{own}{ellipsis}")
    };
    names.iter().zip(&letters).map(short).collect()
}

fn numbered(names: &[&str], width: usize, style: &Style) -> Vec<String> {
    let mut shorts = by_ends(names, width, style);
    for at in alike(&shorts).into_iter().flatten() {
        shorts[at] = shorten(&format!("#{} {}", at + 1, names[at]), width, style);
    }
    shorts
}

/// The places of texts that are the same, by text.
fn alike(texts: &[String]) -> Vec<Vec<usize>> {
    let mut places: BTreeMap<&String, Vec<usize>> = BTreeMap::new();
    for (at, text) in texts.iter().enumerate() {
        places.entry(text).or_default().push(at);
    }
    places
        .into_values()
        .filter(|places| places.len() > 1)
        .collect()
}

/// The numbers of letters at the beginning and at the end that all names have in common.
fn common_ends(names: &[Vec<char>]) -> (usize, usize) {
    let shortest = names.iter().map(Vec::len).min().unwrap_or(0);
    let is_same = |letter: &dyn Fn(&[char]) -> char| names.iter().map(|it| letter(it)).all_equal();
    let start = (0..shortest)
        .take_while(|at| is_same(&|name| name[*at]))
        .count();
    let ends = (0..shortest - start).take_while(|at| is_same(&|name| name[name.len() - 1 - at]));
    (start, ends.count())
}

/// The letters from `from` to `to`, and as much of the name's ends as there is room for; nothing if there is none.
fn with_ends(name: &[char], from: usize, to: usize, width: usize, style: &Style) -> Option<String> {
    let ellipsis = ellipsis(style);
    let text = |head: usize, tail: usize| {
        let mut text: String = name[..head].iter().collect();
        text.push_str(if head < from { ellipsis } else { "" });
        text.extend(&name[from..to]);
        text.push_str(if to < tail { ellipsis } else { "" });
        text.extend(&name[tail..]);
        Some(text).filter(|text| text.width() <= width)
    };
    let (mut head, mut tail) = (from.min(1), to.max(name.len() - 1));
    let mut best = text(head, tail)?;
    loop {
        let before = (head, tail);
        for (more, less) in [(1, 0), (0, 1)] {
            let next = ((head + more).min(from), (tail - less).max(to));
            if let Some(text) = text(next.0, next.1) {
                (best, (head, tail)) = (text, next);
            }
        }
        if (head, tail) == before {
            return Some(best);
        }
    }
}

/// Removes control characters, so that a name can neither move the cursor nor change colours, and what else XML
/// cannot contain.
pub fn clean(text: &str) -> String {
    text.replace(paint::image::is_unprintable, "?")
}

/// A name in lines of about this width, broken between its words.
pub fn broken(name: &str, width: usize) -> String {
    let words: Vec<&str> = name.split_inclusive(['.', '>', '_', '-', ' ']).collect();
    // `->` stays whole.
    let words = Vec::from_iter(words.chunk_by(|_, next| *next == ">").map(<[_]>::concat));
    let width = words
        .iter()
        .map(|word| word.width())
        .fold(width, usize::max);
    let (mut lines, mut used) = (String::new(), 0);
    for word in words {
        if used > 0 && used + word.trim_end().width() > width {
            lines.truncate(lines.trim_end().len());
            lines.push('\n');
            used = 0;
        }
        lines.push_str(&word);
        used += word.width();
    }
    lines
}
