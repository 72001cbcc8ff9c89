//! Errors and warnings as data. They name the keys of requests, never the flags of a front end.

use itertools::Itertools;
use model::{Loaded, Location, Report};
use schemars::JsonSchema;
use serde::Serialize;
use std::fmt::{self, Display};
use std::path::Path;
use study::StudyError;

/// Why a question has no answer. Its `source` is the [`StudyError`], if there is one.
#[derive(Debug, Serialize, JsonSchema)]
pub struct Error {
    /// What kind of thing is wrong.
    #[serde(flatten)]
    pub kind: ErrorKind,
    /// Everything that is wrong; at least one.
    pub diagnostics: Vec<Diagnostic>,
    #[serde(skip)]
    source: Option<Box<StudyError>>,
}

/// What kind of thing is wrong.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, JsonSchema)]
#[serde(tag = "kind", rename_all = "snake_case")]
#[non_exhaustive]
pub enum ErrorKind {
    /// Mistakes in models or experiments.
    Model,
    /// A cell of a sweep has an invalid model. The first diagnostic names the cell.
    InvalidCell,
    /// A mistake in the request, or in another file.
    Input,
    /// The model has scenarios, but not this one.
    NoScenario,
    /// A comparison has only one setting.
    NothingToCompare,
    /// Two settings of a comparison have the same name.
    SameName,
    /// A fit has nothing to find: the model assumes nothing.
    NoUnknowns {
        /// Values that could be searched, as `PATH=LOWEST..HIGHEST`.
        examples: Vec<String>,
    },
    /// A fit has nothing to find: no assumed value changes the figures.
    NoEffect,
    /// Traces have too few requests to judge a model.
    TooFewRequests,
    /// The model is too large for an interactive page.
    TooLarge,
    /// It was stopped before there was a result.
    Stopped,
    /// The machine failed, such as a full disk.
    System,
    /// A bug in stormglass.
    Bug,
}

/// A mistake or a warning. It displays as `file:line:column: key: message (help)`, without the parts that it lacks.
#[derive(Clone, Debug, Default, Serialize, JsonSchema)]
pub struct Diagnostic {
    /// The file; `set` for a change of the model.
    pub file: Option<String>,
    /// Counted from 1.
    pub line: Option<usize>,
    /// In characters, counted from 1.
    pub column: Option<usize>,
    /// The path in the model, or the key of the request.
    pub key: Option<String>,
    /// What is wrong.
    pub message: String,
    /// What to do about it.
    pub help: Option<String>,
    #[serde(skip)]
    origin: Option<model::Diagnostic>,
}

impl Error {
    /// An error with one message.
    pub fn new(kind: ErrorKind, message: impl Display) -> Self {
        let diagnostic = Diagnostic {
            message: message.to_string(),
            ..Diagnostic::default()
        };
        Self::of(kind, vec![diagnostic])
    }

    fn of(kind: ErrorKind, diagnostics: Vec<Diagnostic>) -> Self {
        Self {
            kind,
            diagnostics,
            source: None,
        }
    }

    pub(crate) fn input(message: impl Display) -> Self {
        Self::new(ErrorKind::Input, message)
    }

    pub(crate) fn bug(message: impl Display) -> Self {
        Self::new(ErrorKind::Bug, message)
    }

    /// The values of all results, or all their mistakes at once.
    pub(crate) fn collect<T>(
        results: impl IntoIterator<Item = Result<T, Self>>,
    ) -> Result<Vec<T>, Self> {
        let (values, errors): (Vec<T>, Vec<Self>) = results.into_iter().partition_result();
        let mistakes = Vec::from_iter(errors.into_iter().flat_map(|error| error.diagnostics));
        if mistakes.is_empty() {
            Ok(values)
        } else {
            Err(Self::of(ErrorKind::Model, mistakes))
        }
    }

    /// The error of a study, with the place in the model that it is about.
    pub(crate) fn located(error: StudyError, file: &Path, loaded: &Loaded) -> Self {
        let key = match &error {
            StudyError::Stopped | StudyError::Output { .. } => return error.into(),
            StudyError::NoRate { workload, .. } => Some(format!("workloads.{workload}")),
            StudyError::NoSuch { kind, .. } if *kind == "workload" => Some("workloads".to_owned()),
            StudyError::NoTrigger { .. } => Some("faults".to_owned()),
            _ => None,
        };
        let mut error = Self::from(error).in_file(file);
        if let Some(location) = key.and_then(|key| loaded.sources.locate(&key)) {
            error.diagnostics[0].locate(&location);
        }
        error
    }

    pub(crate) fn in_file(mut self, file: &Path) -> Self {
        self.diagnostics[0].file = Some(file.display().to_string());
        self
    }

    /// Line 0 is the whole file.
    pub(crate) fn at_line(mut self, line: usize) -> Self {
        self.diagnostics[0].line = (line > 0).then_some(line);
        self
    }

    /// Why a table in a file cannot be read.
    pub(crate) fn of_table(error: table::Error, file: &Path) -> Self {
        let line = error.line.unwrap_or_default() as usize;
        let mut own = Self::input(error.message).in_file(file).at_line(line);
        own.diagnostics[0].help = error.help;
        own
    }

    pub(crate) fn of_key(mut self, key: &str) -> Self {
        self.diagnostics[0].key = Some(key.to_owned());
        self
    }

    pub(crate) fn help(mut self, help: impl Display) -> Self {
        self.diagnostics[0].help = Some(help.to_string());
        self
    }

    pub(crate) fn followed_by(mut self, report: &Report) -> Self {
        self.diagnostics.extend(diagnostics(report.diagnostics()));
        self
    }
}

impl From<Report> for Error {
    fn from(report: Report) -> Self {
        Self::of(ErrorKind::Model, diagnostics(report.diagnostics()))
    }
}

impl From<StudyError> for Error {
    fn from(error: StudyError) -> Self {
        let kind = match error {
            StudyError::Stopped => ErrorKind::Stopped,
            StudyError::Output { .. } => ErrorKind::System,
            _ => ErrorKind::Input,
        };
        let plain = Self::new(kind, without_flags(&error.to_string()));
        Self {
            source: Some(Box::new(error)),
            ..plain
        }
    }
}

impl From<report::Error> for Error {
    fn from(error: report::Error) -> Self {
        Self::bug(error)
    }
}

impl Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.diagnostics.iter().join("\n"))
    }
}

impl std::error::Error for Error {
    fn source(&self) -> Option<&(dyn std::error::Error + 'static)> {
        Some(self.source.as_deref()?)
    }
}

impl Diagnostic {
    /// For one about a model or an experiment: the form that can be drawn with the lines of the file.
    pub fn origin(&self) -> Option<&model::Diagnostic> {
        self.origin.as_ref()
    }

    fn locate(&mut self, at: &Location) {
        let is_set = at.file == "--set";
        self.file = Some(if is_set { "set" } else { &at.file }.to_owned());
        (self.line, self.column) = (Some(at.line), Some(at.column));
    }
}

impl Display for Diagnostic {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let numbers = [self.line, self.column].into_iter().flatten();
        let numbers: String = numbers.map(|number| format!(":{number}")).collect();
        let place = self.file.as_ref().map(|file| format!("{file}{numbers}"));
        for part in place.iter().chain(&self.key) {
            write!(f, "{part}: ")?;
        }
        f.write_str(&self.message)?;
        self.help.iter().try_for_each(|help| write!(f, " ({help})"))
    }
}

pub(crate) fn diagnostics(of_model: &[model::Diagnostic]) -> Vec<Diagnostic> {
    let diagnostic = |origin: &model::Diagnostic| {
        let mut diagnostic = Diagnostic {
            key: Some(origin.key().to_owned()).filter(|key| !key.is_empty()),
            message: without_flags(origin.message()),
            help: origin.help().map(without_flags),
            origin: Some(origin.clone()),
            ..Diagnostic::default()
        };
        diagnostic.locate(origin.location());
        diagnostic
    };
    of_model.iter().map(diagnostic).collect()
}

/// The messages of `model` and `study` name flags; requests have keys of the same names.
fn without_flags(message: &str) -> String {
    let message = message.replace("`stormglass run FILE --format json`", "a run");
    let keys = ["set", "out", "split", "warmup", "replications"];
    keys.iter().fold(message, |message, key| {
        message.replace(&format!("`--{key}"), &format!("`{key}"))
    })
}
