//! Any question as one type, and as JSON: for hosts in other languages and processes.

use crate::questions::*;
use crate::values::values;
use crate::{Answer, Error, File, Job, Progress, Project, Question, Render, Set, Style, Written};
use base64::prelude::{BASE64_STANDARD, Engine};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::path::PathBuf;

macro_rules! questions {
    ($($name:ident($request:ty),)*) => {
        /// Any request. Its JSON has one key, the name of the question: `{"run": {"seed": 2}}`.
        #[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
        #[serde(rename_all = "snake_case")]
        #[non_exhaustive]
        #[allow(missing_docs, reason = "the requests have the documentation")]
        pub enum Request { $($name($request),)* }

        /// The result of a [`Request`], under the same name.
        #[derive(Clone, Debug, Serialize, JsonSchema)]
        #[serde(rename_all = "snake_case")]
        #[non_exhaustive]
        #[allow(missing_docs, reason = "the results have the documentation")]
        pub enum AnyResult { $($name(Box<<$request as Question>::Result>),)* }

        impl Question for Request {
            type Result = AnyResult;

            fn prepare(self, project: &Project) -> Result<Job<AnyResult>, Error> {
                Ok(match self {
                    $(Self::$name(it) => it.prepare(project)?.map(|it| AnyResult::$name(it.into())),)*
                })
            }
        }

        impl AnyResult {
            /// For its page, files and report.
            pub fn render(&self) -> &dyn Render {
                match self { $(Self::$name(result) => &**result,)* }
            }
        }
    };
}

questions! {
    Check(CheckRequest),
    Run(RunRequest),
    Replay(ReplayRequest),
    Scenarios(ScenariosRequest),
    Explain(ExplainRequest),
    Trace(TraceRequest),
    Compare(CompareRequest),
    Change(ChangeRequest),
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
    Synthetic(SyntheticRequest),
    Outline(OutlineRequest),
    Edit(EditRequest),
    Complete(CompleteRequest),
    View(ViewRequest),
}

/// A request, and what it adds to the project.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct Message {
    /// The question.
    request: Request,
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
    Report,
    Files,
}

/// An answer or an error.
#[derive(Serialize, JsonSchema)]
#[serde(untagged)]
enum Reply {
    Answered {
        answer: Answer<AnyResult>,
        /// The summary as text.
        #[serde(skip_serializing_if = "Option::is_none")]
        page: Option<String>,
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
    pub fn ask_json(&self, message: &str, progress: &Progress) -> String {
        let reply = self.reply(message, progress);
        let reply = reply.unwrap_or_else(|error| Reply::Failed { error });
        serde_json::to_string(&reply).expect("the maps of results have names as keys")
    }

    fn reply(&self, message: &str, progress: &Progress) -> Result<Reply, Error> {
        let message: Message = serde_json::from_str(message)
            .map_err(|error| Error::input(format!("the message is not valid: {error}")))?;
        let mut project = self.clone().with_sets(values(&message.set));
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
        let wanted = |part| (message.render.contains(&part)).then(|| answer.result.render());
        let files = wanted(Part::Files).map(Render::files).transpose()?;
        Ok(Reply::Answered {
            page: wanted(Part::Page).map(|it| it.page(&Style::default())),
            report: wanted(Part::Report).and_then(|it| it.report(None)),
            files: files.into_iter().flatten().filter_map(as_text).collect(),
            answer,
        })
    }
}

fn as_text(file: File) -> Option<(String, String)> {
    let text = String::from_utf8(file.bytes).ok()?;
    (!file.name.ends_with(".parquet")).then_some((file.name, text))
}

/// The JSON Schema of the messages of [`Project::ask_json`], with all requests and their defaults.
pub fn message_schema() -> String {
    study::to_json(&schemars::schema_for!(Message))
}

/// The JSON Schema of its replies.
pub fn reply_schema() -> String {
    study::schema_of::<Reply>()
}
