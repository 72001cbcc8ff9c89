//! The texts of a model, and the places of its keys in them.

use crate::syntax::assumption::Assumption;
use crate::syntax::files::{MAX_FILE, read_limited};
use crate::syntax::problem::{Problem, Span};
use crate::syntax::report::{Diagnostic, Location, Report};
use crate::syntax::set::{Set, find, value_at};
use crate::syntax::text::sanitized;
use crate::syntax::tree::Node;
use crate::syntax::yaml;
use miette::{LabeledSpan, NamedSource, Severity};
use sorted::Order;
use std::borrow::Cow;
use std::path::Path;
use std::sync::{Arc, OnceLock};
use table::NotText;

/// The texts of a model, and the places of its keys in them.
#[derive(Clone, Debug)]
pub struct Sources {
    pub(crate) texts: Vec<SourceText>,
    /// The tree that was read, `--set`s included, with the assumed values.
    pub(crate) tree: Option<Node>,
    /// Its `scenarios`, with their assumptions.
    pub(crate) scenarios: Option<Node>,
    /// The same for its `decisions`.
    pub(crate) decisions: Option<Node>,
    pub(crate) assumptions: Vec<Assumption>,
    pub(crate) notes: Vec<Problem>,
}

/// A file, or a `--set`.
#[derive(Clone, Debug)]
pub(crate) struct SourceText {
    pub(crate) name: String,
    pub(crate) text: Arc<str>,
    /// The path to which its tree belongs.
    pub(crate) base: String,
    pub(crate) tree: Option<Node>,
    /// The text without characters that control a terminal; made when it is first shown.
    shown: OnceLock<Arc<str>>,
}

impl SourceText {
    fn of_file(name: &str, text: &str) -> Self {
        Self {
            name: name.to_owned(),
            text: text.into(),
            base: String::new(),
            tree: None,
            shown: OnceLock::new(),
        }
    }

    fn of_set(set: &Set) -> Self {
        Self {
            base: set.path.clone(),
            ..Self::of_file("--set", &format!("{}={}", set.path, set.value))
        }
    }

    fn shown(&self) -> Arc<str> {
        let make = || match sanitized(&self.text) {
            Cow::Borrowed(_) => Arc::clone(&self.text),
            Cow::Owned(text) => text.into(),
        };
        Arc::clone(self.shown.get_or_init(make))
    }
}

/// The text of a model or an experiment. If the file is not text, the report shows where.
pub(crate) fn read_file(path: &Path) -> Result<String, Report> {
    read_limited(path, MAX_FILE).map_err(|error| {
        let not_text = error
            .get_ref()
            .and_then(|why| why.downcast_ref::<NotText>());
        let before = not_text.map_or("", |why| &why.before);
        let at = Span {
            start: before.len() as u32,
            end: before.len() as u32,
            ..Span::START
        };
        let problem = Problem::new(at, format!("the file cannot be read: {error}"));
        Sources::new(before, &path.display().to_string(), &[]).report(vec![problem])
    })
}

impl Sources {
    pub(crate) fn new(text: &str, name: &str, sets: &[Set]) -> Self {
        let file = std::iter::once(SourceText::of_file(name, text));
        Self {
            texts: file.chain(sets.iter().map(SourceText::of_set)).collect(),
            tree: None,
            scenarios: None,
            decisions: None,
            assumptions: Vec::new(),
            notes: Vec::new(),
        }
    }

    /// The tree of the file; `required` is the help for an empty one.
    pub(crate) fn parse(
        &self,
        required: &str,
        problems: &mut Vec<Problem>,
    ) -> Result<Node, Report> {
        yaml::parse(self.text(), 0, problems).ok_or_else(|| {
            if problems.is_empty() {
                problems
                    .push_mut(Problem::new(Span::START, "the file is empty"))
                    .help(required);
            }
            self.report(std::mem::take(problems))
        })
    }

    /// A report of the problems, first those of the file, then those of the sets, each in order.
    pub(crate) fn report(&self, mut problems: Vec<Problem>) -> Report {
        /// More are of no use: it is probably the wrong file.
        const MAX: usize = 100;
        problems.retain(|problem| !problem.implied);
        problems.order_by_key(|problem| problem.span);
        problems.dedup_by(|a, b| a.span == b.span && a.message == b.message);
        problems.truncate(MAX);
        Report::new(problems.iter().map(|one| self.describe(one)).collect())
    }

    /// The text of the model file as it was read; the file may have changed since, or be a pipe.
    pub fn text(&self) -> &str {
        &self.texts[0].text
    }

    /// The values that the model does not know, in the order of the file.
    pub fn assumptions(&self) -> &[Assumption] {
        &self.assumptions
    }

    /// The place of a path, such as `services.order` or `policies.interactive.retry`.
    pub fn locate(&self, path: &str) -> Option<Location> {
        Some(self.location(self.span_of(path)?))
    }

    /// The value at a path as YAML, after all sets and as it is assumed; `None` if the model leaves it out.
    pub fn value(&self, path: &str) -> Option<String> {
        value_at(self.tree.as_ref()?, path).map(yaml::flow_yaml)
    }

    /// The same as JSON.
    pub fn json(&self, path: &str) -> Option<serde_json::Value> {
        value_at(self.tree.as_ref()?, path).map(yaml::json)
    }

    /// A warning about a path. If the model leaves that out, it points at the nearest key above it.
    pub fn warning(
        &self,
        path: &str,
        message: impl Into<String>,
        help: Option<String>,
    ) -> Diagnostic {
        let mut paths = std::iter::successors(Some(path), |it| Some(it.rsplit_once('.')?.0));
        let span = paths.find_map(|it| self.span_of(it));
        let mut problem = Problem::new(span.unwrap_or(Span::START), message);
        problem.help = help;
        Diagnostic {
            key: path.to_owned(),
            severity: Severity::Warning,
            ..self.describe(&problem)
        }
    }

    /// How the files that the model names were read, where it does not show that itself.
    pub fn notes(&self) -> Vec<Diagnostic> {
        Vec::from_iter(self.notes.iter().map(|note| Diagnostic {
            severity: Severity::Advice,
            ..self.describe(note)
        }))
    }

    fn span_of(&self, path: &str) -> Option<Span> {
        find(self.tree.as_ref()?, path)
    }

    /// The line and column of a place.
    fn location(&self, span: Span) -> Location {
        let text = &self.texts[span.source as usize];
        let before = &text.text[..floor(&text.text, span.start)];
        let line_start = before.rfind('\n').map_or(0, |newline| newline + 1);
        let bom = usize::from(line_start == 0 && before.starts_with('\u{feff}'));
        Location {
            file: text.name.clone(),
            line: before.bytes().filter(|b| *b == b'\n').count() + 1,
            column: before[line_start..].chars().count() + 1 - bom,
        }
    }

    /// A problem as a diagnostic, with its file, line and key.
    pub(crate) fn describe(&self, problem: &Problem) -> Diagnostic {
        let text = &self.texts[problem.span.source as usize];
        let key = text.tree.as_ref().map_or_else(
            || text.base.clone(),
            |tree| tree.path_to(problem.span, &text.base),
        );
        let plain = |words: &str| sanitized(words).into_owned();
        let label = |span: Span, note: Option<String>| {
            let (start, end) = (floor(&text.text, span.start), floor(&text.text, span.end));
            LabeledSpan::new(note, start, end - start)
        };
        let here = label(problem.span, None);
        let mut labels = vec![LabeledSpan::new_primary_with_span(None, *here.inner())];
        // A snippet shows only one text.
        let notes = problem
            .notes
            .iter()
            .filter(|(at, _)| at.source == problem.span.source && *at != problem.span);
        labels.extend(notes.map(|(at, note)| label(*at, Some(plain(note)))));
        let short = labels
            .iter()
            .all(|label| line_length(&text.text, label.offset()) <= MAX_LINE);
        let mut location = self.location(problem.span);
        location.file = plain(&location.file);
        Diagnostic {
            source: short.then(|| NamedSource::new(&location.file, text.shown())),
            location,
            key: plain(&key),
            message: plain(&problem.message),
            help: problem.help.as_deref().map(plain),
            severity: Severity::Error,

            kind: problem.kind,
            labels,
        }
    }
}

/// Longer lines, in bytes, are not shown.
const MAX_LINE: usize = 400;

fn line_length(text: &str, offset: usize) -> usize {
    let start = text[..offset].rfind('\n').map_or(0, |newline| newline + 1);
    let end = text[offset..]
        .find('\n')
        .map_or(text.len(), |newline| offset + newline);
    end - start
}

/// The last character boundary at or before an offset.
fn floor(text: &str, offset: u32) -> usize {
    text.floor_char_boundary(offset as usize)
}
