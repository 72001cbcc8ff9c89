//! Creates a model of an existing system from traces, manifests and configuration files. This crate is a part of the
//! program, and not meant for other programs: use `stormglass-api`.
//!
//! The crate `system` holds what is known of a system, each value with its origin. The crates `traces`, `metrics`, `config` and
//! `load_tests` fill it. Here, `complete` guesses what is missing, and marks the guesses. `write` creates the text of the model, and
//! `export` goes back from a changed model to the files.
//!
//! Nothing is simulated here but single servers that a CPU limit throttles (in `traces`).
#![allow(
    missing_docs,
    reason = "many items are public only to other crates and tests of stormglass"
)]

mod answers;
pub mod complete;
pub mod export;
mod impossible;
mod input;
mod write;

pub use complete::least_work;
pub use export::library::{
    LibraryChange, eureka_change, kafka_change, library_changes, native_name,
};
pub use export::{Change, Exported, Exporter, FileReader};
pub use metrics::{Catalog, Description, MetricQuery, NamedMetric, Redaction};
pub use system::routes::path_template;
pub use system::{Gap, GapKind, MetricUse, MetricsAccount, Question, RecordedUse, UsedResource};
pub use system::{LoadStep, LoadSteps, Measured, Note, Pace, StepRequests, Successes, Unreadable};

use config::{Configuration, NOTHING_KNOWN, ParseError};
use input::Content;
use sorted::SortedSet;
use std::cell::RefCell;
use std::collections::BTreeMap;
use std::io::{self, BufRead};
use system::System;
use system::notation::names;
use traces::Traces;

/// The result of an import.
#[derive(Debug)]
pub struct Outcome {
    /// An error if a file has no known format or is broken, or a namespace is in no file.
    pub imported: Result<Imported, Unreadable>,
    /// What was found, even without a model.
    pub findings: Findings,
}

/// What an import finds beside the model.
#[derive(Default, Debug)]
pub struct Findings {
    /// The steps of steady load. If all files could be read, they are there even if the files describe no service.
    pub steps: LoadSteps,
    /// Empty without metrics.
    pub account: MetricsAccount,
    /// The formats of the files, in a few words.
    pub formats: Vec<String>,
    /// The number of files that could not be read.
    pub left_out: usize,
    /// What services had in use while they were recorded.
    pub in_use: Vec<RecordedUse>,
    /// What only the user can say, the most important first.
    pub questions: Vec<Question>,
    /// By position in [`Imported::measured`]: the name of the workload, where simulated traces have it.
    pub measured_names: BTreeMap<usize, String>,
    /// Why there are traces, and nothing is measured.
    pub why_unmeasured: Option<&'static str>,
    /// The successful requests in traces or metrics.
    pub successes: Successes,
}

/// What the user has said, and the files cannot provide.
#[derive(Clone, Default)]
pub struct Options<'a> {
    /// The name of the model.
    pub name: String,
    /// Requests per second, of all workloads together.
    pub rate: Option<f64>,
    /// The number of requests that an instance of a service processes at the same time.
    pub workers: Option<u32>,
    /// The namespaces of Kubernetes whose objects are read; all if there are none.
    pub namespaces: Vec<String>,
    /// The metrics of requests.
    pub metrics: Vec<NamedMetric>,
    /// By `NAME` or `CALLER/NAME` in code: the service that is called.
    pub aliases: BTreeMap<String, String>,
    /// Values of the model, which win over the files.
    pub sets: Vec<model::Set>,
    /// Lets the import ask for the files that Compose files refer to: `.env`, `env_file`, `include` and `extends`.
    pub open: Option<&'a Opener<'a>>,
}

/// Opens the file with a path, which is relative to the same folder as the names of the sources.
pub type Opener<'a> = dyn Fn(&str) -> io::Result<Box<dyn BufRead>> + 'a;

/// A file that was opened.
pub struct Source<'a> {
    /// Its name in messages.
    pub name: String,
    /// Its bytes.
    pub content: &'a mut dyn BufRead,
    /// Whether it was found in a folder, and not named: then it is left out if nothing in it is known.
    pub found: bool,
}

/// A model, and notes about it.
#[derive(Clone, PartialEq, Debug)]
pub struct Imported {
    /// The text of the model.
    pub model: String,
    /// What was left out or guessed.
    pub notes: Vec<Note>,
    /// Measurements of workloads in traces.
    pub measured: Vec<Measured>,
}

/// Follows after a file was refused as unknown.
const FORMATS: &str = ". Supported formats: traces (OTLP, Jaeger, Zipkin, Tempo), Kubernetes, Gateway API, Istio, Compose, Envoy, \
                       HAProxy, nginx, gRPC's service config, Resilience4j, Polly, metrics of Prometheus, k6, Locust and JMeter. Of a \
                       Helm chart, import the output of `helm template`";

/// Creates one model from files that describe the same system.
pub fn import(sources: Vec<Source<'_>>, options: &Options<'_>) -> Outcome {
    let mut findings = Findings::default();
    let files = SortedSet::from_iter(sources.iter().map(|source| source.name.clone()));
    let shown = |error: Unreadable| Unreadable {
        name: names::shown(&error.name),
        message: system::said(&error.message, &files),
        ..error
    };
    let imported = model_of(sources, options, &mut findings).map_err(shown);
    Outcome { imported, findings }
}

/// Whether a file that begins like this is of a load generator.
pub fn is_load_test(head: &[u8]) -> bool {
    load_tests::Format::of(head).is_some()
}

impl Options<'_> {
    /// The text of a file that a source refers to.
    fn text(&self, path: &str) -> Result<String, Option<String>> {
        let why =
            |error: io::Error| (error.kind() != io::ErrorKind::NotFound).then(|| error.to_string());
        let mut content = self.open.ok_or(None)?(path).map_err(why)?;
        input::text(path, &mut content).map_err(Some)
    }
}

fn model_of(
    sources: Vec<Source<'_>>,
    options: &Options<'_>,
    findings: &mut Findings,
) -> Result<Imported, Unreadable> {
    let steps = &mut findings.steps;
    let mut inputs = input::Inputs {
        configuration: Configuration::new(&options.namespaces),
        metrics: metrics::MetricFiles::new(&options.metrics),
        ..Default::default()
    };
    let mut made_of = Vec::new();
    let mut system = System::default();
    system.code_names.aliases = options.aliases.clone().into_iter().collect();
    system.files = sources.iter().map(|source| source.name.clone()).collect();
    let mut unknown = None;
    let found_files = sources.iter().filter(|source| source.found);
    let found_files = Vec::from_iter(found_files.map(|source| source.name.clone()));
    for source in sources {
        let (name, found) = (source.name, source.found);
        if found {
            inputs.configuration.set_found(&name);
        }
        let before = inputs.spans.all.len();
        let ParseError { line, message } = match input::read(&name, source.content, &mut inputs) {
            Ok(content) => {
                made_of.push((name, content));
                continue;
            }
            Err(error) => error,
        };
        let is_unknown = message == NOTHING_KNOWN;
        let refusal = Unreadable {
            name: name.clone(),
            line,
            message: message.clone() + if is_unknown { FORMATS } else { "" },
        };
        if !found && is_unknown && config::is_settings_file(&name) {
            made_of.push((name.clone(), Content::Other("not read")));
            unknown.get_or_insert(refusal);
        } else if !found || inputs.spans.all.len() > before {
            // Spans that were read cannot be taken back.
            return Err(refusal);
        }
        let place = if line == 0 {
            name
        } else {
            format!("{name}:{line}")
        };
        findings.left_out += 1;
        system.note(place, format!("left out: {message}"));
    }
    let (spans, mut configuration, tests) = (inputs.spans, inputs.configuration, inputs.tests);
    let traces = (!spans.all.is_empty()).then(|| Traces::add(spans, options.rate, &mut system));
    let metrics = inputs
        .metrics
        .add(&options.namespaces, options.rate.is_some(), &mut system);
    let parts = RefCell::new(Vec::new());
    let open = |path: &str| {
        let text = options.text(path)?;
        (parts.borrow_mut()).push((path.to_owned(), system::notation::checksum::of_file(&text)));
        Ok(text)
    };
    let opened = configuration.resolve(&open, &mut system)?;
    system.files.extend(opened.iter().cloned());
    let record = export::Record::new(&configuration, parts.take(), &options.namespaces, &system);
    made_of.extend(
        opened
            .into_iter()
            .map(|path| (path, Content::Other("a part of a Compose project"))),
    );
    findings.formats = input::formats(&made_of);
    let made_of = input::listed(&made_of);
    let hosts = configuration.finish(&mut system);
    // Each reader may find further services and machines, and may guess what the user knows.
    answers::declare(&options.sets, &mut system);
    metrics.measure(&hosts, options.rate, &mut system);
    if let Some(traces) = traces {
        traces.add_placement(&mut system);
        answers::declare(&options.sets, &mut system);
        traces.measure(&mut system);
    }
    answers::declare(&options.sets, &mut system);
    let has_tests = !tests.is_empty();
    steps.notes = tests.finish(&mut system);
    if system.is_empty() {
        steps.steps.clone_from(&system.steps);
        system.note_gaps();
        if has_tests {
            let text = "it does not show what is behind its address: import it with traces, metrics or deployment files";
            system.note("a load test", text);
        }
        return Err(unknown.unwrap_or_else(|| no_service(&made_of, &system)));
    }
    complete::complete(options.rate, options.workers, &mut system);
    let mut aliases = options.aliases.keys();
    if let Some(name) = aliases.find(|name| !system.code_names.settled.contains_key(*name)) {
        let message = format!(
            "no instance of Resilience4j, client of Feign or route is called `{name}`; check its spelling"
        );
        return Err(Unreadable::of("--alias", message));
    }
    findings.successes = system.recorded_successes();
    load_tests::add_kinds(&mut system);
    load_tests::add_traced(&mut system);
    steps.steps = std::mem::take(&mut system.steps);
    let mut origins = system
        .workloads
        .iter()
        .map(|workload| &workload.rate.origin);
    let is_rate_guessed = options.rate.is_none() && origins.any(|it| it.is_assumed());
    write::doubt_unreached(&mut system);
    let model = loop {
        let model = write::write(&options.name, &made_of, &system, is_rate_guessed);
        let model = answers::written(&options.sets, &system, model)?;
        match model::read(&model, "imported.yaml", &(), &[]) {
            Ok(loaded) => {
                metrics::add_guessed_limits(loaded.sources.assumptions(), &mut system);
                break record.written(&system, &loaded.sources);
            }
            Err(report) if impossible::withdraw(&model, &report, &found_files, &mut system) => {}
            Err(report) => break impossible::refusal(&model, &report).map_or(Ok(model), Err)?,
        }
    };
    system.note_gaps();
    findings.account = std::mem::take(&mut system.account);
    findings.measured_names = std::mem::take(&mut system.measured_names)
        .into_iter()
        .collect();
    findings.why_unmeasured = system.why_unmeasured;
    findings.in_use = system.recorded_use();
    findings.questions = std::mem::take(&mut system.questions);
    Ok(Imported {
        model,
        notes: system.joined_notes(),
        measured: system.measured,
    })
}

/// Says that these files describe no service, with the notes about them.
fn no_service(made_of: &[String], system: &System) -> Unreadable {
    let notes = system.joined_notes().into_iter();
    let notes = notes.map(|note| format!("; {}: {}", note.about, note.text));
    Unreadable {
        name: if made_of.is_empty() {
            "these files".into()
        } else {
            made_of.join(", ")
        },
        line: 0,
        message: format!("no service is described{}", notes.collect::<String>()),
    }
}
