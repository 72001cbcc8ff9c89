//! What the user is told: notes about the model, and why a file is refused.

use super::{System, Weight};
use crate::notation::names::shown;
use recordings::naming;
use sorted::{SortedMap, SortedSet};
use std::borrow::Borrow;

/// The doubt about requests with a status that says that their callers had given up.
pub const ABANDONED: &str = "these requests count as failures, but their callers had given up: if that was a \
                                    timeout, add it to the callers, and remove the step `fail`";

/// Something that is missing in the model, or differs from the files.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct Note {
    /// The file and the line, or the subject.
    pub about: String,
    /// What was done with it, and why.
    pub text: String,
}

/// Something that the files leave open, and that changes the model.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Question {
    /// What is asked.
    pub text: String,
    /// How to find the answer, and how to give it.
    pub how: String,
}

/// A file that cannot be read.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Unreadable {
    /// The file.
    pub name: String,
    /// Counted from 1; 0 for the whole file.
    pub line: usize,
    /// What is wrong, and what to do.
    pub message: String,
}

/// Why a file cannot be read, and the line; 0 for the whole file.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ParseError {
    pub line: usize,
    pub message: String,
}

impl From<std::io::Error> for ParseError {
    fn from(error: std::io::Error) -> Self {
        Self::of_file(error)
    }
}

impl ParseError {
    pub fn at(line: usize, why: impl ToString) -> Self {
        let message = why.to_string();
        Self { line, message }
    }

    pub fn of_file(why: impl ToString) -> Self {
        Self::at(0, why)
    }
}

impl From<table::Error> for ParseError {
    fn from(error: table::Error) -> Self {
        Self::at(error.line.unwrap_or_default() as usize, error)
    }
}

impl Unreadable {
    /// Of a whole file, or of an option.
    pub fn of(name: &str, message: String) -> Self {
        Self {
            name: name.to_owned(),
            line: 0,
            message,
        }
    }
}

impl std::fmt::Display for Unreadable {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self.line {
            0 => write!(f, "{}: {}", self.name, self.message),
            line => write!(f, "{}:{line}: {}", self.name, self.message),
        }
    }
}

impl std::error::Error for Unreadable {}

/// A sentence as users get it: one line, without the logins, paths and queries of the addresses that it quotes. The names of these files stay whole.
pub fn said(text: &str, files: &SortedSet<String>) -> String {
    let is_kept = |word: &str| {
        let without_line = word.rsplit_once(':').map_or(word, |(file, _)| file);
        files.contains(word) || files.contains(without_line)
    };
    shown(&naming::sentence(text, &is_kept))
}

impl System {
    /// [`said`], with the files of this import.
    pub fn said(&self, text: &str) -> String {
        said(text, &self.files)
    }

    /// The notes, with equal ones about several places joined.
    pub fn joined_notes(&self) -> Vec<Note> {
        self.joined(&self.notes)
    }

    /// The doubts, with those about failure handling first.
    pub fn joined_doubts(&self) -> Vec<Note> {
        let all = [
            self.ledger.doubts(Weight::FailureHandling),
            self.ledger.doubts(Weight::FailureHandlingElsewhere),
            self.doubts.clone(),
            self.ledger.doubts(Weight::Container),
            self.ledger.doubts(Weight::Unknown),
        ];
        self.joined(&all.concat())
    }

    fn joined(&self, notes: &[Note]) -> Vec<Note> {
        const SHOWN: usize = 12;
        let mut joined: Vec<(&str, Vec<&str>)> = Vec::new();
        let (mut seen, mut places) = (SortedSet::new(), SortedMap::new());
        for note in notes.iter().filter(|note| seen.insert(*note)) {
            let place = *places.entry(&note.text).or_insert(joined.len());
            match joined.get_mut(place) {
                Some((_, places)) => places.push(&note.about),
                None => joined.push((&note.text, vec![&note.about])),
            }
        }
        let join = |(text, places): (&str, Vec<&str>)| {
            let mut about = String::new();
            let mut file = "";
            for place in &places[..places.len().min(SHOWN)] {
                let (own, line) = place.rsplit_once(':').unwrap_or((place, ""));
                // For places in the same file, the line is enough.
                let rest = if own == file && !line.is_empty() {
                    line
                } else {
                    place
                };
                let joint = if about.is_empty() { "" } else { ", " };
                about += &format!("{joint}{rest}");
                file = own;
            }
            if places.len() > SHOWN {
                about += &format!(" and {} others", places.len() - SHOWN);
            }
            let (about, text) = (self.said(&about), self.said(text));
            Note { about, text }
        };
        joined.into_iter().map(join).collect()
    }

    /// Adds one note about all of these names, if there are any.
    pub fn note_list(&mut self, names: &[impl Borrow<str>], text: impl Into<String>) {
        if !names.is_empty() {
            self.note(names.join(", "), text);
        }
    }

    /// Adds a note about something that the model lacks although it can change the results. It becomes a doubt, too.
    pub fn doubt(&mut self, about: impl Into<String>, text: impl Into<String>) {
        self.note(about, text);
        self.doubts.extend(self.notes.last().cloned());
    }

    pub fn ask(&mut self, text: &str, how: &str) {
        let (text, how) = (self.said(text), self.said(how));
        self.open
            .push(format!("{}{text} {how}", model::OPEN_QUESTION));
        self.questions.push(Question { text, how });
    }

    /// Asks before all that was asked so far.
    pub fn ask_first(&mut self, text: &str, how: &str) {
        self.ask(text, how);
        self.open.rotate_right(1);
        self.questions.rotate_right(1);
    }

    pub fn note(&mut self, about: impl Into<String>, text: impl Into<String>) {
        self.notes.push(Note {
            about: about.into(),
            text: text.into(),
        });
    }
}
