//! The numbers in the files that may give a value of the model, the likely ones first.

use super::file::{Edit, File, Line};
use super::numbers::{self, Fractions, Number};
use super::values::Value;
use model::Dimension;
use sorted::Order;
use std::rc::Rc;
use system::notation::Words;

/// So many are tried for one value.
const MOST: usize = 40;
/// Any number is tried within so many lines behind the origin of a value.
const NEAR: usize = 30;

/// A number in a line of a file.
#[derive(Clone)]
pub(super) struct Candidate {
    pub(super) file: usize,
    pub(super) at: usize,
    pub(super) number: Number,
    /// Known if it is the value itself, in some unit.
    pub(super) scale: Option<f64>,
    /// Whether it is near the origin of the value, and has its number or a name like it.
    pub(super) is_likely: bool,
    /// What the file calls it.
    pub(super) name: String,
    pub(super) text: String,
    fractions: Fractions,
}

/// All numbers that may give a value, which is `old` now. `origin` is the file and the line that its comment names.
pub(super) fn ranked(
    texts: &[Rc<Vec<Line>>],
    value: &Value,
    old: Option<(Dimension, f64)>,
    origin: Option<(usize, usize)>,
) -> Vec<Candidate> {
    let mut all = Vec::new();
    for (file, lines) in texts.iter().enumerate() {
        let has = |words| lines.iter().any(|line| Words(words).occur_in(&line.text));
        let is_protobuf = has("static_resources staticResources methodConfig");
        for (at, line) in lines.iter().enumerate() {
            let own = origin.filter(|origin| origin.0 == file);
            // Settings follow the start of their map.
            let distance = own.map(|(_, start)| match (at + 1).checked_sub(start) {
                Some(behind) => behind,
                None => 3 * (start - at),
            });
            for number in numbers::find(&line.text) {
                let scale = old.and_then(|old| number.scale(old, value.text.ends_with('%')));
                let name = name(lines, at, number.range.start);
                let is_akin = is_akin(&value.name, &name);
                let kind = match (scale.is_some(), is_akin) {
                    (true, true) => 0,
                    (true, false) => 20,
                    (false, true) => 40,
                    (false, false) if distance.is_some_and(|it| it < NEAR) => 60,
                    (false, false) => continue,
                };
                let fractions = match line.text.trim_end().ends_with(';') {
                    _ if is_protobuf => Fractions::Point,
                    _ if name == "fail_timeout" => Fractions::Refused,
                    true => Fractions::AnyUnit,
                    false => Fractions::SmallerUnit,
                };
                let text = line.text[number.range.clone()].to_owned();
                let rank = (kind + distance.map_or(NEAR, |it| it.min(NEAR)), distance);
                all.push((
                    rank,
                    Candidate {
                        file,
                        at,
                        number,
                        scale,
                        is_likely: kind < 60 && distance.is_some_and(|it| it < NEAR),
                        name,
                        text,
                        fractions,
                    },
                ));
            }
        }
    }
    all.order_by_key(|(rank, _)| *rank);
    all.into_iter().map(|(_, it)| it).take(MOST).collect()
}

/// Whether a name in a file sounds like the path of a value.
fn is_akin(path: &str, name: &str) -> bool {
    const OTHERS: [(&str, &str); 9] = [
        ("attempts", "retr tries count"),
        ("workers", "thread concurr proc conn children -w"),
        ("cores", "cpu worker proc -w"),
        ("instances", "replicas scale"),
        ("autoscale", "replicas util"),
        ("pools", "conn overflow"),
        ("concurrent", "conn request"),
        ("interval", "period"),
        ("backoff", "delay wait interval"),
    ];
    let name = name.to_lowercase();
    let mut own = path.split(['.', '_']).filter(|word| word.len() > 2);
    own.any(|word| name.contains(word.get(..4).unwrap_or(word)))
        || (OTHERS.iter())
            .any(|(word, others)| path.contains(word) && Words(others).occur_in(&name))
}

/// The words before a number: all of a short directive, otherwise the last. A `value` has the name in front of it.
fn name(lines: &[Line], at: usize, start: usize) -> String {
    let is_part = |c: char| c.is_alphanumeric() || "_-.".contains(c);
    let words = |text: &str| {
        let words = text
            .split(|c| !is_part(c))
            .filter(|it| it.contains(char::is_alphanumeric));
        Vec::from_iter(words.filter(|it| *it != "PT").map(str::to_owned))
    };
    let before = &lines[at].text[..start];
    let mut all = words(before);
    if all.len() <= 2
        && before
            .chars()
            .all(|c| c.is_alphabetic() || c.is_whitespace() || c == '_')
        && !all.is_empty()
    {
        return all.join(" ");
    }
    if all.last().is_none_or(|last| last == "value") {
        let last = all.pop();
        if all.is_empty() && at > 0 && (last.is_none() || lines[at - 1].text.contains("name")) {
            all = words(&lines[at - 1].text);
        } else if !before.contains("name") {
            all.extend(last);
        }
    }
    all.pop().unwrap_or_default()
}

impl Candidate {
    /// The others that are written just like it, as for the servers of a group.
    pub(super) fn twins<'a>(&self, all: &'a [Self]) -> impl Iterator<Item = &'a Self> {
        all.iter().filter(|it| {
            (it.file, &it.name, &it.text) == (self.file, &self.name, &self.text) && it.at != self.at
        })
    }

    /// Gives it and its `twins` another number; `None` if the file cannot have that.
    pub(super) fn edit(
        &self,
        twins: &[&Self],
        number: f64,
        kind: Dimension,
        lines: &[Line],
    ) -> Option<Edit> {
        let new = (self.number).spelled(number, kind, self.scale, self.fractions)?;
        let changed = |it: &&Self| {
            let mut text = lines[it.at].text.clone();
            text.replace_range(it.number.range.clone(), &new);
            (it.at, text)
        };
        let mut changed = Vec::from_iter(twins.iter().chain([&self]).map(changed));
        changed.order();
        changed.dedup_by_key(|(at, _)| *at);
        let (line, range) = (&lines[self.at].text, &self.number.range);
        let is_around = |quote: &&str| {
            line[..range.start].ends_with(quote) && line[range.end..].starts_with(quote)
        };
        let quote = ["\"", "'"].into_iter().find(is_around).unwrap_or_default();
        Some(Edit {
            file: self.file,
            lines: changed,
            name: self.name.clone(),
            old: Some(format!("{quote}{}{quote}", self.text)),
            new: format!("{quote}{new}{quote}"),
        })
    }
}

/// The file and the line that a comment names.
pub(super) fn place(comment: &str, files: &[File]) -> Option<(usize, usize)> {
    files.iter().enumerate().find_map(|(at, file)| {
        let rest = |start| Some(comment.split_once(&format!("{start}{}:", file.name))?.1);
        let rest = rest(": ").or_else(|| rest("("))?;
        Some((
            at,
            rest.split(|c: char| !c.is_ascii_digit())
                .next()?
                .parse()
                .ok()?,
        ))
    })
}
