//! `stormglass import`: a model of files that people have.

use crate::args::{Format, with_stdin};
use crate::exit::Exit;
use crate::prometheus::{PrometheusArgs, is_address};
use crate::{interrupt, messages, terminal, work};
use api::{ImportRequest, Project, Render};
use import::NamedMetric;
use std::fs;
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use study::shell_line;

/// Options of `import`.
#[derive(clap::Args, Debug)]
#[command(mut_arg("metrics", |flag| flag.value_parser(metric)))]
#[command(after_help = "\
Examples:
  stormglass import traces.json kubernetes/ --rate 200/s --out shop.yaml
  stormglass import http://prometheus:9090 kubernetes/ --since 6h --out shop.yaml

Traces: OTLP (JSON, protobuf), Jaeger, Zipkin v2, Tempo. Configuration: Kubernetes, Gateway API, \
Istio, Compose, Envoy, HAProxy, nginx, application servers, gRPC service config, Resilience4j, \
Spring Cloud Gateway, Polly. Metrics: Prometheus query results, `/metrics` pages, Grafana's CSV. Any file may be gzipped. The format of a file is recognised by its content.

Prometheus may need STORMGLASS_PROMETHEUS_TOKEN, or STORMGLASS_PROMETHEUS_USER and STORMGLASS_PROMETHEUS_PASSWORD, and \
STORMGLASS_PROMETHEUS_CA; Mimir also STORMGLASS_PROMETHEUS_TENANT. With _FILE at its end, each names a file with the value.")]
pub(crate) struct ImportArgs {
    /// Files that describe one system, folders of them, or the address of Prometheus; `-` is standard input.
    #[arg(required = true, value_name = "FILE")]
    files: Vec<PathBuf>,

    /// File for the model, which must not exist yet [default: `-`, standard output].
    #[arg(long, value_name = "MODEL.yaml")]
    out: Option<PathBuf>,

    #[command(flatten)]
    request: ImportRequest,

    /// What to print; `json` and `markdown` have all questions and notes, and only `json` has the model, too.
    #[arg(long, value_enum, default_value_t = Format::Text)]
    format: Format,

    #[command(flatten)]
    prometheus: PrometheusArgs,
}

/// Refuses a metric before Prometheus is asked for it.
fn metric(text: &str) -> Result<String, String> {
    text.parse::<NamedMetric>().map(|_| text.to_owned())
}

/// Reads the files and writes or prints the model, and checks it. What it lacks goes to standard error.
pub(crate) fn import(args: ImportArgs) -> Result<Exit, Exit> {
    let verbose = args.request.verbose;
    let out = args.out.as_deref().filter(|out| out.as_os_str() != "-");
    let existing = out.filter(|out| out.symlink_metadata().is_ok());
    // The same command with `--verbose` added finds its own model there.
    if let Some(out) = existing.filter(|out| !verbose || !out.is_file()) {
        return Err(exists(out));
    }
    let mut request = args.request;
    let named = Vec::from_iter(request.metrics.iter().filter_map(|text| text.parse().ok()));
    let answers = args.prometheus.fetch(&args.files, &named)?;
    request.verbose |= args.format == Format::Json;
    request.name = out
        .map(Path::to_owned)
        .or(is_address(&args.files[0]).then(|| "imported".into()));
    for file in args.files {
        if is_address(&file) {
            request
                .files
                .extend(answers.iter().map(|(name, _)| name.clone()));
        } else {
            request.files.push(file);
        }
    }
    let project = with_stdin(Project::open(&request.files[0]));
    let project = answers
        .into_iter()
        .fold(project, |project, (name, content)| {
            project.with_file(name, content)
        });
    let job = work::prepare(&project, request)?;
    let model = job.destination.model.clone().unwrap_or_default();
    if let (Some(out), None) = (out, existing) {
        crate::files::write_new(out, &model).map_err(|error| unwritable(out, &error))?;
    }
    let mut style = terminal::style();
    if out.is_none() {
        (style.width, style.color) = terminal::error_style();
    }
    let answer = work::answer(job)?;
    let checked = &answer.result.model;
    match out {
        None if args.format != Format::Text => {}
        None => terminal::print_data(checked),
        Some(out) if existing.is_none() => {
            replace(out, &model, checked).map_err(|error| unwritable(out, &error))?;
        }
        Some(out) if answer.stopped || fs::read(out).is_ok_and(|it| it == checked.as_bytes()) => {}
        Some(out) => return Err(exists(out)),
    }
    if answer.stopped && interrupt::has_come() {
        return Ok(Exit::Interrupted(None));
    }
    if args.format != Format::Text {
        args.format.print(&answer.result);
        return Ok(Exit::after(&answer));
    }
    let (lines, notes) = (answer.result.page(&style), &answer.result.notes);
    match out.map(|out| out.display().to_string()) {
        None => terminal::eprint(&lines),
        Some(out) => {
            let next = shell_line(["stormglass", "run", &out, "--load", "3x"]);
            let done = if existing.is_some() { "kept" } else { "wrote" };
            terminal::print(&format!("{done} {out}\n{lines}\nnext: {next}\n"));
        }
    }
    for note in notes.iter().filter(|_| verbose) {
        messages::note(&format!("{}: {}", note.about, note.text));
    }
    Ok(Exit::after(&answer))
}

/// Brings a file with the `old` model up to date.
fn replace(out: &Path, old: &str, new: &str) -> io::Result<()> {
    match new.strip_prefix(old) {
        Some("") => Ok(()),
        Some(end) => (fs::File::options().append(true).open(out)?).write_all(end.as_bytes()),
        None => fs::remove_file(out).and_then(|()| crate::files::write_new(out, new)),
    }
}

fn unwritable(out: &Path, error: &io::Error) -> Exit {
    Exit::Failed(format!("cannot write `{}`: {error}", out.display()))
}

fn exists(out: &Path) -> Exit {
    Exit::bad_input(format!(
        "`{}` already exists; remove it, or name another file",
        out.display()
    ))
}
