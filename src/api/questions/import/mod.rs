//! A model of the traces and configuration files that people have.

mod account;
mod calibration;
mod check;
mod occupancy;
mod questions;
mod rivals;

pub use calibration::{Calibration, CalibrationErrors};
pub use check::SelfCheck;
pub use occupancy::{CapacityEstimate, Occupancy};
pub use questions::OpenQuestion;

use crate::measured::{self, Steps};
use crate::project::unreadable;
use crate::range::CapacityRange;
use crate::request::request;
use crate::values::values;
use crate::{Answer, Destination, Error, ErrorKind, Job, Project, Question};
use crate::{Rate, Render, Set, Style, Written, limits};
use import::{Findings, Imported, Options, Outcome, Source, Unreadable};
use schemars::JsonSchema;
use serde::Serialize;
use std::io::{self, BufRead, Read};
use std::path::{Path, PathBuf};
use study::assumptions::untried_ranges;
use study::assumptions::{Assumed, Ranges};
use study::{Limits, TimeLimit};

/// The lines of a screen of 24 that are left for the summary and the questions.
const MAX_LINES: usize = 19;

request! {
    /// Builds a model from files of the project, checks it against their traces, and calibrates it by their load tests.
    ImportRequest with flags {
        /// Total request rate of all workloads, such as `200/s`; sampled traces do not show it.
        #[arg(value_name = "RATE")]
        rate: Option<Written<Rate>>,
        /// Concurrent requests per instance, for services whose files do not say.
        #[range(limits::WORKERS)]
        workers: Option<u32>,
        /// Read only this namespace of Kubernetes; may be repeated; by default all.
        #[arg(long = "namespace", value_name = "NAME", value_delimiter = ',')]
        namespaces: Vec<String>,
        /// The histogram that times the requests, and what its labels mean, such as `shop_latency,route=action,unit=ms`; by
        /// default it is found by type, unit and labels.
        #[arg(long = "metric", value_name = "NAME")]
        metrics: Vec<String>,
        /// The service that a name in code stands for, such as `paymentCB=payment` for an instance of Resilience4j.
        /// `order/paymentCB=payment` applies to one caller, and `paymentCB=all` to all calls.
        #[arg(long = "alias", value_name = "NAME=SERVICE")]
        aliases: Vec<String>,
        /// A value of the model that you know, such as `zones.vm.cores=1`; it applies before anything is derived.
        #[arg(value_name = "PATH=VALUE")]
        set: Vec<Written<Set>>,
        /// Stop checking the model after this time, such as `30s`; the range of its capacity is found in any case.
        #[arg(value_name = "TIME")]
        time: Option<Written<TimeLimit>>,
        /// List all questions, and all that was left out or guessed.
        verbose: bool,
    } and without flags {
        /// Files that describe one system, or folders on disk; by default all files that were given to the project.
        files: Vec<PathBuf>,
        /// The file for which the model is meant, and after which it is named; by default the first of `files`.
        name: Option<PathBuf>,
    }
}

/// An imported model.
#[derive(Clone, Debug, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct ImportResult {
    /// Its text, with its `doubts`.
    pub model: String,
    /// What was left out or guessed.
    pub notes: Vec<Note>,
    /// How well it agrees with the traces and load tests.
    pub check: SelfCheck,
    /// What the files leave open, ordered by the effect on the results.
    pub questions: Vec<OpenQuestion>,
    /// The range of its capacity; null without recordings.
    assumptions: Option<Ranges>,
    /// The recording that would narrow a wide range most, with its command.
    #[serde(skip_serializing_if = "Option::is_none")]
    next_recording: Option<String>,
    /// Why the check or the questions are incomplete.
    #[serde(skip_serializing_if = "Option::is_none")]
    stopped: Option<String>,
    /// What was read, in one sentence.
    #[serde(skip)]
    read: String,
    #[serde(skip)]
    doubts: usize,
    #[serde(skip)]
    verbose: bool,
}

/// Something that is missing in an imported model, or differs from the files.
#[derive(Clone, Debug, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct Note {
    /// The file and the line, or the subject.
    pub about: String,
    /// What was done with it, and why.
    pub text: String,
}

impl ImportResult {
    /// A wide range of the capacity, what was read, and how well the model fits it.
    fn summary(&self, style: &Style) -> String {
        let range = report::assumptions::wide_capacity(self.assumptions.as_ref()).map(|range| {
            report::fit::summary(&range, None, &[], self.next_recording.as_slice(), style)
        });
        let read = report::fit::summary(&self.read, None, &[], self.stopped.as_slice(), style);
        range.unwrap_or_default() + &read + &self.check.page(style)
    }
}

impl Render for ImportResult {
    fn markdown(&self) -> String {
        let unwrapped = Style {
            width: usize::MAX,
            ..Style::default()
        };
        let fit = self.summary(&unwrapped);
        let fit = fit.lines().map(|line| line.trim().to_owned());
        let sections = [
            ("Import", Vec::from_iter(fit)),
            (
                "Questions",
                self.questions.iter().map(OpenQuestion::described).collect(),
            ),
            (
                "Notes",
                self.notes
                    .iter()
                    .map(|Note { about, text }| format!("{about}: {text}"))
                    .collect(),
            ),
        ];
        let sections = sections.iter().filter(|(_, lines)| !lines.is_empty());
        let sections =
            sections.map(|(title, lines)| format!("## {title}\n{}", report::markdown_notes(lines)));
        Vec::from_iter(sections).join("\n")
    }

    fn page(&self, style: &Style) -> String {
        let page = self.summary(style);
        if self.verbose {
            return page + &questions::page(&self.questions, style) + &self.check.details(style);
        }
        let fits = |count: &usize| {
            page.lines().count()
                + questions::page(&self.questions[..*count], style)
                    .lines()
                    .count()
                <= MAX_LINES
        };
        let most = self.questions.len().min(questions::SHOWN);
        let (shown, others) = self
            .questions
            .split_at((1..=most).rfind(fits).unwrap_or(most.min(1)));
        let hidden = [
            (others.len(), "more question"),
            (self.doubts, "doubt"),
            (self.notes.len(), "note"),
        ];
        let hidden = Vec::from_iter(
            hidden
                .iter()
                .filter(|(count, _)| *count > 0)
                .map(|(count, what)| counted(*count, what)),
        );
        let rest = (!hidden.is_empty()).then(|| {
            format!(
                "\n`--verbose` lists what was left out or guessed: {}\n",
                hidden.join(", ")
            )
        });
        page + &questions::page(shown, style) + &rest.unwrap_or_default()
    }
}

fn counted(count: usize, what: &str) -> String {
    format!("{count} {what}{}", if count == 1 { "" } else { "s" })
}

/// `NAME=SERVICE`.
fn alias(text: &str) -> Result<(String, String), Error> {
    let is_name = |name: &str| {
        !name.is_empty()
            && name
                .chars()
                .all(|c| c.is_ascii_alphanumeric() || "-_".contains(c))
    };
    let parts = text
        .split_once('=')
        .filter(|(name, service)| !name.is_empty() && is_name(service));
    let (name, service) = parts.ok_or_else(|| {
        Error::input(format!(
            "`aliases`: `{text}` is not `NAME=SERVICE`, such as `paymentCB=payment`"
        ))
    })?;
    Ok((name.to_owned(), service.to_owned()))
}

impl Question for ImportRequest {
    type Result = ImportResult;

    /// The text of the model is in the job's `destination`: it can be saved before it is checked. The check adds
    /// lines at its end, and changes assumed values if the model agrees better with its traces or load tests with others.
    fn prepare(self, project: &Project) -> Result<Job<ImportResult>, Error> {
        self.check_ranges()?;
        let named = self.metrics.iter().map(|text| {
            text.parse()
                .map_err(|why| Error::input(format!("`metrics`: {why}")))
        });
        let options = Options {
            name: name(self.name.as_ref().or(self.files.first())),
            rate: self.rate.as_ref().map(|rate| rate.0),
            workers: self.workers,
            namespaces: self.namespaces.clone(),
            open: None,
            sets: values(&self.set),
            metrics: named.collect::<Result<_, _>>()?,
            aliases: self
                .aliases
                .iter()
                .map(|text| alias(text))
                .collect::<Result<_, _>>()?,
        };
        let (imported, findings) = read(project, &self.files, &options)?;
        let Findings {
            steps,
            account,
            formats,
            left_out,
            in_use,
            questions: asked,
            measured_names,
            why_unmeasured,
            successes,
        } = findings;
        let Imported {
            mut model,
            notes,
            measured,
        } = imported?;
        let invalid = |report| {
            let why = "the generated model cannot be read; please report this, with the files if you may share them";
            Error::new(ErrorKind::Bug, why).followed_by(&report)
        };
        let time = self.time.as_deref().copied();
        let file = self
            .name
            .as_ref()
            .map_or("MODEL.yaml".into(), |file| file.display().to_string());
        let is_work_stated = options
            .sets
            .iter()
            .any(|set| set.path.split('.').take(2).eq(["run", "work"]));
        let project = project.clone();
        let template_of =
            move |text: &str| project.template_of(text.to_owned(), Path::new("the imported model"));
        let template = template_of(&model).map_err(invalid)?;
        let loaded = template.loaded(&[]).map_err(invalid)?;
        let destination = Destination {
            name: options.name,
            model: Some(model.clone()),
            ..Destination::default()
        };
        let note = |import::Note { about, text }| Note { about, text };
        let mut notes: Vec<Note> = notes.into_iter().map(note).collect();
        // Its own notes are among those of the import.
        let known = steps.notes.len();
        let untraced = Steps::untraced(&loaded.model, steps.clone());
        let mut steps = Steps::of(&loaded.model, steps);
        notes.extend(
            steps.notes[known..]
                .iter()
                .cloned()
                .map(|(about, text)| Note { about, text }),
        );
        Ok(Job::new(Vec::new(), destination, move |progress| {
            progress.begin_open_part("comparing the model with its recordings (step 1 of 3)");
            let traced = measured::of_workloads(&loaded.model, &measured, &measured_names);
            let recordings = check::Recordings {
                traced: &traced,
                steps: &mut steps,
                untraced: &untraced,
            };
            let mut check = SelfCheck::of(&mut model, &template, &loaded, recordings, progress);
            check.why_unmeasured = why_unmeasured;
            let is_unchecked = progress.is_stopped();

            progress.begin_open_part("finding the range of its capacity (step 2 of 3)");
            let mut template = template_of(&model).map_err(invalid)?;
            let mut loaded = template.loaded(&[]).map_err(invalid)?;
            check.add_occupancy(&loaded.model, &in_use, &steps, progress);
            let evidence = check.evidence(&loaded.model, &steps, successes);
            let work = evidence
                .filter(|_| !is_work_stated)
                .and_then(|evidence| check.tested_work(&loaded, evidence));
            if let Some(narrowed) = work.and_then(|work| model::edited(&model, &[work])) {
                model = narrowed;
                template = template_of(&model).map_err(invalid)?;
                loaded = template.loaded(&[]).map_err(invalid)?;
            }
            let assumed = Assumed::new(&template, &[], &loaded);
            let limits = evidence.and_then(|_| Limits::find(assumed.clone(), progress));
            let range = limits
                .as_ref()
                .zip(evidence)
                .map(|(limits, evidence)| CapacityRange::new(limits, evidence));
            check.add_account(account, &steps);
            check.add_range(range.as_ref());
            let mut assumptions = None;
            if let Some(range) = &range {
                model = range.written(&model);
                assumptions = untried_ranges(std::slice::from_ref(&assumed));
                range.add_to(&mut assumptions, None, &loaded);
            }

            progress.begin_open_part("ranking the questions (step 3 of 3)");
            let effects = limits.as_ref().map(Limits::effects).unwrap_or_default();
            check.add_ranking(&assumed, progress);
            let gaps = check
                .metrics
                .as_ref()
                .map_or(&[][..], |metrics| &metrics.gaps);
            let questions = questions::all(asked, gaps, (range.as_ref(), &effects));
            let doubts = check.doubts(is_unchecked);
            if !doubts.is_empty() && loaded.sources.value("doubts").is_none() {
                model += "\ndoubts:\n";
            }
            for doubt in doubts {
                model += &format!("  - {doubt}, then remove this line of `doubts`\n");
            }
            let [services, workloads] = [
                (loaded.model.services.len(), "service"),
                (loaded.model.workloads.len(), "workload"),
            ]
            .map(|(count, what)| counted(count, what));
            let left_out =
                (left_out > 0).then(|| format!("; {} left out", counted(left_out, "file")));
            let left_out = left_out.unwrap_or_default();
            Ok(Answer::plain(ImportResult {
                read: format!(
                    "{services} and {workloads}, from {}{left_out}",
                    formats.join(", ")
                ),
                doubts: model
                    .split_once("\ndoubts:\n")
                    .map_or(0, |(_, list)| list.lines().count()),
                verbose: self.verbose,
                assumptions,
                next_recording: range.and_then(|range| range.next_recording(&file)),
                stopped: progress
                    .is_stopped()
                    .then(|| format!("the check was {}", progress.why_stopped())),
                questions,
                model,
                notes,
                check,
            }))
        })
        .within(time))
    }
}

/// What these files and folders describe, and what else they show. Steps of load may be there without a model.
pub(crate) fn read(
    project: &Project,
    named: &[PathBuf],
    options: &Options<'_>,
) -> Result<(Result<Imported, Error>, Findings), Error> {
    let files = files(project, named)?;
    let reader = |file: &Path| {
        project
            .reader(file)
            .and_then(closed_if_small)
            .map_err(|error| unreadable(file, &error))
    };
    let contents = files.iter().map(|(file, _)| reader(file));
    let mut contents = contents.collect::<Result<Vec<_>, _>>()?;
    let sources = files
        .iter()
        .zip(&mut contents)
        .map(|((file, found), content)| Source {
            name: file.display().to_string(),
            content: &mut **content,
            found: *found,
        });
    let open = |path: &str| open(project, Path::new(path));
    let options = Options {
        open: Some(&open),
        ..options.clone()
    };
    let broken = |it: Unreadable| {
        Error::input(it.message)
            .in_file(Path::new(&it.name))
            .at_line(it.line)
    };
    let Outcome { imported, findings } = import::import(sources.collect(), &options);
    Ok((imported.map_err(broken), findings))
}

/// Reads a small file at once, because a repository may have more files than a process may keep open.
fn closed_if_small(mut file: Box<dyn BufRead>) -> io::Result<Box<dyn BufRead>> {
    const SMALL_BYTES: usize = 128 << 10;
    let mut start = Vec::new();
    let is_small = file
        .by_ref()
        .take(SMALL_BYTES as u64)
        .read_to_end(&mut start)?
        < SMALL_BYTES;
    let start = io::Cursor::new(start);
    Ok(if is_small {
        Box::new(start)
    } else {
        Box::new(start.chain(file))
    })
}

/// Opens a file that another one refers to. A pipe or a device might never end.
fn open(project: &Project, path: &Path) -> io::Result<Box<dyn BufRead>> {
    #[cfg(feature = "files")]
    if project.is_on_disk(path) && !path.metadata()?.is_file() {
        return Err(io::Error::other("it is not a plain file"));
    }
    project.reader(path)
}

/// The files to read, each with whether it was only found: then it is left out if its format is unknown.
fn files(project: &Project, named: &[PathBuf]) -> Result<Vec<(PathBuf, bool)>, Error> {
    if named.is_empty() {
        return Ok(project.names().map(|name| (name.clone(), true)).collect());
    }
    let mut files = Vec::new();
    for path in named {
        #[cfg(feature = "files")]
        if project.is_on_disk(path) && path.is_dir() {
            let found = crate::disk::importable(path)?;
            files.extend(found.into_iter().map(|file| (file, true)));
            continue;
        }
        files.push((path.clone(), false));
    }
    Ok(files)
}

/// The name of a model that is called after this file.
fn name(file: Option<&PathBuf>) -> String {
    let file = file.and_then(|file| file.file_name()).unwrap_or_default();
    let file = file.to_string_lossy();
    let stem = file.split('.').next().unwrap_or_default();
    let name = stem.replace(|c: char| !c.is_ascii_alphanumeric() && c != '_', "-");
    match name.trim_matches('-') {
        "" => "imported".into(),
        name => name.to_owned(),
    }
}
