//! The doubts of an imported model, in short.

use super::by_key;
use crate::units::plural;
use itertools::Itertools;
use study::{DOUBT, INCOMPLETE, OPEN_QUESTION};

/// Whether a warning is a doubt that begins like this.
fn begins(warning: &str, start: &str) -> bool {
    let text = warning
        .strip_prefix(DOUBT)
        .and_then(|rest| rest.split_once(": "));
    text.is_some_and(|(_, text)| text.starts_with(start))
}

/// Whether a warning says that some services of the model get no requests.
pub fn is_incomplete(warning: &str) -> bool {
    begins(warning, INCOMPLETE)
}

/// Whether a warning stands before all else on the terminal.
pub fn is_leading(warning: &str) -> bool {
    is_incomplete(warning) || begins(warning, OPEN_QUESTION)
}

/// The warnings, with the doubts of each kind as one: the number of their places, and their first sentence. Doubts are of one kind
/// if that sentence differs only in the names that it quotes. Of the open questions, only the first is told.
pub fn by_kind(warnings: &[String]) -> Vec<String> {
    let kinds = by_key(warnings.iter().map(|warning| match Doubt::of(warning) {
        Some(doubt) if begins(warning, OPEN_QUESTION) => (OPEN_QUESTION.to_owned(), Ok(doubt)),
        Some(doubt) => (doubt.sentence.split('`').step_by(2).join("`"), Ok(doubt)),
        None => (warning.clone(), Err(warning)),
    }));
    let lines = kinds.iter().map(|(kind, all)| {
        let doubts = || all.iter().flatten();
        match (
            &all[0],
            &Vec::from_iter(doubts().flat_map(|doubt| &doubt.places).unique())[..],
        ) {
            (Err(warning), _) => (*warning).clone(),
            (Ok(first), _) if kind == OPEN_QUESTION && all.len() > 1 => {
                let more = plural(all.len() as u64 - 1, "more question");
                format!(
                    "{DOUBT}{}: {} ({more} in `doubts`)",
                    first.places[0], first.sentence
                )
            }
            (Ok(first), [only]) => format!("{DOUBT}{only}: {}", first.sentence),
            (Ok(first), several) if doubts().all(|doubt| doubt.sentence == first.sentence) => {
                format!("{DOUBT}{} places: {}", several.len(), first.sentence)
            }
            (Ok(first), several) => format!(
                "{DOUBT}{} places, such as {}: {}",
                several.len(),
                first.places[0],
                first.sentence
            ),
        }
    });
    lines.collect()
}

/// `doubt about MODEL: PLACE, PLACE: SENTENCE. MORE`; without places, it is about the model.
struct Doubt<'a> {
    places: Vec<&'a str>,
    sentence: &'a str,
}

impl<'a> Doubt<'a> {
    fn of(warning: &'a str) -> Option<Self> {
        let (model, text) = warning.strip_prefix(DOUBT)?.split_once(": ")?;
        let is_place = |place: &str| !place.contains(' ') || place.contains('/');
        let (places, text) = match text.split_once(": ") {
            Some((places, rest)) if places.split(", ").all(is_place) => {
                (places.split(", ").collect(), rest)
            }
            _ => (vec![model], text),
        };
        let sentence = text.split_once(". ").map_or(text, |(first, _)| first);
        Some(Self { places, sentence })
    }
}
