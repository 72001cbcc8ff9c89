//! The values of a model, written back into the files that it was imported from; or a load test of its workloads.

mod folder;
mod k6;

mod library;

use crate::project::Input;
use crate::request::request;
use crate::{Answer, Error, Job, Project, Question, Render, Set, Style};
use folder::ImportFolder;
use import::Exporter;
use model::Loaded;
use schemars::JsonSchema;
use serde::Serialize;
use std::path::PathBuf;
use study::advice::{Advice, Export, FileChange};

request! {
    /// Writes the values in which an imported model differs from its files as a diff of those. Changes no file.
    ExportRequest with flags {
        /// The folder of the import, outside of which nothing is read; by default the current one, or the model's.
        #[arg(value_name = "DIR")]
        folder: Option<PathBuf>,
        /// A file with what the import read from standard input, such as the output of `helm template`.
        #[arg(value_name = "FILE")]
        rendered: Option<PathBuf>,
        /// Print a load test for k6 instead, whose thresholds are the predicted metrics.
        #[arg(conflicts_with_all = ["folder", "rendered"])]
        k6: bool,
    }
}

/// The changes of the files, or a load test.
#[derive(Clone, Debug, Default, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct ExportResult {
    /// Empty for a load test.
    #[serde(flatten)]
    pub files: Export,
    /// The script for k6, if it was asked for.
    pub k6: Option<String>,
}

impl Render for ExportResult {
    fn page(&self, style: &Style) -> String {
        (self.k6.clone()).unwrap_or_else(|| report::export_document(&self.files).page(style))
    }

    fn markdown(&self) -> String {
        let Export {
            diff, kustomize, ..
        } = &self.files;
        let texts = [
            ("js", self.k6.as_ref()),
            ("diff", Some(diff)),
            ("yaml", kustomize.as_ref()),
        ];
        let block = |(language, text): (_, Option<&String>)| {
            Some(report::code_block(language, text.filter(|it| !it.is_empty())?) + "\n")
        };
        let list = match self.k6 {
            Some(_) => "## Load test\n".to_owned(),
            None => format!(
                "## In your files\n\n{}",
                report::export_document(&self.files).markdown()
            ),
        };
        Vec::from_iter(std::iter::once(list).chain(texts.into_iter().filter_map(block))).join("\n")
    }
}

impl Question for ExportRequest {
    type Result = ExportResult;

    fn prepare(self, project: &Project) -> Result<Job<ExportResult>, Error> {
        let input = project.input()?;
        if self.k6 {
            return k6::prepare(&input, &project.sets);
        }
        let loaded = input.model(&project.sets)?;
        let Some(exporter) = Exporter::of(input.template.text()) else {
            let help =
                "`stormglass import` writes them in a comment: import the files again, and keep it";
            let error = Error::input("this model does not say which files it was imported from");
            return Err(error.in_file(&input.file).help(help));
        };
        let mut folder = ImportFolder::new(project, self.folder.as_deref(), &exporter)?;
        folder.rendered = self.rendered.map(|file| project.text(&file)).transpose()?;
        let mut job = Job::unsaved(input.warnings(), move |_| {
            let files = export(&exporter, &loaded, &folder);
            Ok(Answer::plain(ExportResult { files, k6: None }))
        });
        job.is_parallel = false;
        Ok(job)
    }
}

fn export(exporter: &Exporter, loaded: &Loaded, folder: &ImportFolder) -> Export {
    let found = exporter.export(&loaded.sources, &|name| folder.read(name));
    let mut export = Export::default();
    let option = if found.lacks_context {
        " --unidiff-zero"
    } else {
        ""
    };
    export.apply = format!("git apply{option}");
    (export.diff, export.notes, export.kustomize) = (found.diff, found.notes, found.kustomize);
    export
        .notes
        .extend(folder.note.clone().filter(|_| !export.diff.is_empty()));
    for it in found.changes {
        let mut change = FileChange::default();
        (change.path, change.file, change.line) = (it.path, it.file, it.line);
        (change.name, change.old, change.new) = (it.name, it.old, it.new);
        export.changes.push(change);
    }
    export.by_hand = found.by_hand.into_iter().map(library::by_hand).collect();
    export
}

/// Gives the advice of a search its changes in the keys of libraries, and in the files that the model was imported from
/// if they are at hand. `sets` are those of the question. WebAssembly has no files, and is smaller without the latter.
pub(super) fn add_to<'a>(
    all: impl IntoIterator<Item = &'a mut Advice>,
    project: &Project,
    input: &Input,
    sets: &[Set],
) {
    let mut all = Vec::from_iter(all);
    for advice in &mut all {
        library::add_to(advice, input, sets);
    }
    if !cfg!(feature = "files") {
        return;
    }
    let Some(exporter) = Exporter::of(input.template.text()) else {
        return;
    };
    let folder = ImportFolder::new(project, None, &exporter).ok();
    let Some(folder) = folder.filter(|folder| folder.has_any(&exporter)) else {
        return;
    };
    let with = |sets: &[Set]| {
        Some(export(
            &exporter,
            &input.template.loaded(sets).ok()?,
            &folder,
        ))
    };
    let before = std::cell::LazyCell::new(|| with(sets).unwrap_or_default().by_hand);
    for advice in all.into_iter().filter(|it| it.command.is_some()) {
        advice.export = with(advice.sets());
        // What the model had before, such as fitted times, is no part of the advice.
        if let Some(export) = &mut advice.export {
            export
                .by_hand
                .retain(|it| before.iter().all(|old| old.value != it.value));
        }
        advice
            .export
            .take_if(|it| it.changes.is_empty() && it.by_hand.is_empty());
    }
}
