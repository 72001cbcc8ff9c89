//! Any question as one type, and as JSON: for hosts in other languages and processes.

use crate::questions::*;
use crate::values::values;
use crate::{Answer, Error, File, Job, Progress, Project, Question, Render, Set, Style, Written};
use base64::prelude::{BASE64_STANDARD, Engine};
use schemars::JsonSchema;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::path::PathBuf;

/// Declares a type for some requests, and one for their results.
macro_rules! questions {
    ($vis:vis $requests:ident, $results:ident; $($name:ident($request:ty),)*) => {
        /// Any request. Its JSON has one key, the name of the question: `{"run": {"seed": 2}}`.
        #[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
        #[serde(rename_all = "snake_case")]
        #[non_exhaustive]
        #[allow(missing_docs, reason = "the requests have the documentation")]
        $vis enum $requests { $($name($request),)* }

        /// The result of a [`Request`], under the same name.
        #[derive(Clone, Debug, Serialize, JsonSchema)]
        #[serde(rename_all = "snake_case")]
        #[non_exhaustive]
        #[allow(missing_docs, reason = "the results have the documentation")]
        $vis enum $results { $($name(Box<<$request as Question>::Result>),)* }

        impl Question for $requests {
            type Result = $results;

            fn prepare(self, project: &Project) -> Result<Job<$results>, Error> {
                Ok(match self {
                    $(Self::$name(it) => it.prepare(project)?.map(|it| $results::$name(it.into())),)*
                })
            }
        }

        impl Render for $results {
            fn page(&self, style: &Style) -> String {
                match self { $(Self::$name(result) => Render::page(&**result, style),)* }
            }

            fn markdown(&self) -> String {
                match self { $(Self::$name(result) => Render::markdown(&**result),)* }
            }

            fn files(&self) -> Result<Vec<File>, Error> {
                match self { $(Self::$name(result) => Render::files(&**result),)* }
            }

            fn report(&self, title: Option<&str>) -> Option<String> {
                match self { $(Self::$name(result) => Render::report(&**result, title),)* }
            }
        }
    };
}

questions! {
    pub Request, AnyResult;
    Check(CheckRequest),
    Run(RunRequest),
    Replay(ReplayRequest),
    Explain(ExplainRequest),
    Trace(TraceRequest),
    Compare(CompareRequest),
    Sweep(SweepRequest),
    Capacity(CapacityRequest),
    Size(SizeRequest),
    Tune(TuneRequest),
    Weakest(WeakestRequest),
    Review(ReviewRequest),
    Stability(StabilityRequest),
    Fit(FitRequest),
    Validate(ValidateRequest),
    Import(ImportRequest),
    Export(ExportRequest),
    New(NewRequest),
    Outline(OutlineRequest),
    Edit(EditRequest),
    Complete(CompleteRequest),
    View(ViewRequest),
    Cures(CuresRequest),
    Proof(ProofRequest),
    Tables(TablesRequest),
}

questions! {
    PageRequest, PageResult;
    Run(RunRequest),
    Compare(CompareRequest),
    Capacity(CapacityRequest),
    Size(SizeRequest),
    Weakest(WeakestRequest),
    Stability(StabilityRequest),
    Import(ImportRequest),
    Outline(OutlineRequest),
    Edit(EditRequest),
    Complete(CompleteRequest),
    View(ViewRequest),
    Cures(CuresRequest),
    Proof(ProofRequest),
    Review(ReviewRequest),
    Export(ExportRequest),
    Tables(TablesRequest),
}

/// A request, and what it adds to the project.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct Message<Q> {
    /// The question.
    request: Q,
    /// The name of the model or the experiment; by default the project's, or `model.yaml`.
    main: Option<PathBuf>,
    /// Files, by name.
    #[serde(default)]
    files: BTreeMap<String, Content>,
    /// Changes of the model, as `PATH=VALUE`.
    #[serde(default)]
    set: Vec<Written<Set>>,
    /// What the reply has beside the answer.
    #[serde(default)]
    render: Vec<Part>,
}

/// The text of a file, or its bytes.
#[derive(Deserialize, JsonSchema)]
#[serde(untagged, expecting = "a file must be a text, or {\"base64\": TEXT}")]
enum Content {
    Text(String),
    Bytes { base64: String },
}

#[derive(PartialEq, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
enum Part {
    Page,
    Markdown,
    Report,
    Files,
}

/// An answer or an error.
#[derive(Serialize, JsonSchema)]
#[serde(untagged)]
enum Reply<R> {
    Answered {
        answer: Answer<R>,
        /// The summary as text.
        #[serde(skip_serializing_if = "Option::is_none")]
        page: Option<String>,
        /// The same as Markdown.
        #[serde(skip_serializing_if = "Option::is_none")]
        markdown: Option<String>,
        /// The HTML report, if this kind of result has one.
        #[serde(skip_serializing_if = "Option::is_none")]
        report: Option<String>,
        /// The tables and charts that are text (CSV, SVG, JSON), by name.
        #[serde(skip_serializing_if = "BTreeMap::is_empty")]
        files: BTreeMap<String, String>,
    },
    Failed {
        error: Error,
    },
}

impl Project {
    /// Answers a message of [`message_schema`] with a reply of [`reply_schema`]. The project itself stays as it is.
    ///
    /// A message reads only within the folder of the project, and the files that its main file names already.
    pub fn ask_json(&self, message: &str, progress: &Progress) -> String {
        as_json(self.reply::<Request>(message, progress, Render::files))
    }

    /// The same for only the requests of the interactive page, and without the part `files`. A program that calls only
    /// this is much smaller, which matters for WebAssembly.
    pub fn ask_page_json(&self, message: &str, progress: &Progress) -> String {
        let no_files = |_: &_| Err(Error::input("this engine makes no `files`").of_key("render"));
        as_json(self.reply::<PageRequest>(message, progress, no_files))
    }

    fn reply<Q: Question<Result: Render + 'static> + DeserializeOwned>(
        &self,
        message: &str,
        progress: &Progress,
        files: impl Fn(&Q::Result) -> Result<Vec<File>, Error>,
    ) -> Result<Reply<Q::Result>, Error> {
        let message: Message<Q> = serde_json::from_str(message)
            .map_err(|error| Error::input(format!("the message is not valid: {error}")))?;
        let mut project = self.fenced().with_sets(values(&message.set));
        project.file = message.main.unwrap_or(project.file);
        for (name, content) in message.files {
            let invalid = |error| Error::input(format!("`{name}` is not Base64: {error}"));
            let bytes = match content {
                Content::Text(text) => text.into(),
                Content::Bytes { base64 } => BASE64_STANDARD.decode(base64).map_err(invalid)?,
            };
            project = project.with_file(name, bytes);
        }
        let answer = project.ask(message.request, progress)?;
        let wanted = |part| message.render.contains(&part).then_some(&answer.result);
        let files = wanted(Part::Files).map(files).transpose()?;
        Ok(Reply::Answered {
            page: wanted(Part::Page).map(|it| it.page(&Style::default())),
            markdown: wanted(Part::Markdown).map(Render::markdown),
            report: wanted(Part::Report).and_then(|it| it.report(None)),
            files: files.into_iter().flatten().filter_map(as_text).collect(),
            answer,
        })
    }
}

fn as_json<R: Serialize>(reply: Result<Reply<R>, Error>) -> String {
    let reply = reply.unwrap_or_else(|error| Reply::Failed { error });
    serde_json::to_string(&reply).expect("the maps of results have names as keys")
}

fn as_text(file: File) -> Option<(String, String)> {
    let text = String::from_utf8(file.bytes).ok()?;
    (!file.name.ends_with(".parquet")).then_some((file.name, text))
}

/// The JSON Schema of the messages of [`Project::ask_json`], with all requests and their defaults.
pub fn message_schema() -> String {
    study::to_json(&schemars::schema_for!(Message<Request>))
}

/// The JSON Schema of its replies.
pub fn reply_schema() -> String {
    study::schema_of::<Reply<AnyResult>>()
}
