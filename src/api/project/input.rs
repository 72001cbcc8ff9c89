//! The models and experiments of a project. A question reads each once: pipes cannot be read again.

use super::{Project, normalized};
use crate::error::diagnostics;
use crate::{Diagnostic, Error, Progress};
use model::{Experiment, Loaded, Report, Set, Template, UsedColumn};
use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, OnceLock};
use study::assumptions::{Assumed, Ranges, untried_ranges};
use study::sweep::Source;
#[cfg(feature = "files")]
use study::sweep::{plain_path, source_of};

/// Each with the path of its file, as the model has it.
type UsedColumns = BTreeSet<(String, UsedColumn)>;

/// A model file that was read.
pub(crate) struct Input {
    pub(crate) file: PathBuf,
    pub(crate) template: Template,
    /// The first warnings about workloads that are not scaled, however many models are made.
    unscaled: OnceLock<Vec<Diagnostic>>,
    /// How the tables of the first model were read.
    notes: OnceLock<Vec<Diagnostic>>,
}

impl Project {
    /// Reads the main file as a model.
    pub(crate) fn input(&self) -> Result<Input, Error> {
        self.input_of(&self.file)
    }

    pub(crate) fn input_of(&self, file: &Path) -> Result<Input, Error> {
        #[cfg(feature = "files")]
        if self.is_on_disk(file) {
            crate::disk::check_path(file, "services")?;
        }
        Ok(Input {
            file: file.to_owned(),
            template: self.template(file)??,
            unscaled: OnceLock::new(),
            notes: OnceLock::new(),
        })
    }

    /// The inner error is the reader's: it has a place in the file.
    pub(crate) fn template(&self, file: &Path) -> Result<Result<Template, Report>, Error> {
        #[cfg(feature = "files")]
        if self.is_on_disk(file) {
            return Ok(Template::load(file, &self.registry).map(|it| self.lend_files(it)));
        }
        Ok(self.template_of(self.text(file)?, file))
    }

    pub(crate) fn template_of(&self, text: String, file: &Path) -> Result<Template, Report> {
        Template::of_text(text, file, &self.registry).map(|it| self.lend_files(it))
    }

    /// Makes a model find the files that it names in this project.
    fn lend_files(&self, template: Template) -> Template {
        let project = self.clone();
        template.with_files(move |name| project.lend(name))
    }

    /// The text of a file that a model names; `None` if the model is to read it from disk itself.
    fn lend(&self, name: &Path) -> Option<io::Result<String>> {
        #[cfg(feature = "files")]
        if self.is_on_disk(name) {
            return None;
        }
        let decode = |bytes: Vec<u8>| model::decode(&bytes).map_err(io::Error::other);
        Some(self.bytes(name).and_then(decode))
    }

    /// Makes a model add the files that it reads to `names`.
    pub(crate) fn list_files(
        &self,
        template: Template,
        names: &Arc<Mutex<Vec<PathBuf>>>,
    ) -> Template {
        let (project, names) = (self.clone(), Arc::clone(names));
        template.with_files(move |name| {
            names.lock().ok()?.push(name.to_owned());
            project.lend(name)
        })
    }

    /// The tables that the model names, such as recordings, by their paths from the model's folder. They have only the
    /// columns that it reads.
    ///
    /// # Errors
    /// Mistakes in the model, or one of the files cannot be read.
    pub fn data_files(&self) -> Result<BTreeMap<String, String>, Error> {
        self.tables(self.used_columns(&self.input()?.template)?)
    }

    /// The columns that a model and its scenarios read.
    pub(crate) fn used_columns(&self, template: &Template) -> Result<UsedColumns, Error> {
        template.scenarios(&template.loaded(&self.sets)?)?;
        Ok(template.used_columns())
    }

    /// The files with only these columns.
    pub(crate) fn tables(&self, columns: UsedColumns) -> Result<BTreeMap<String, String>, Error> {
        let mut by_file = BTreeMap::<_, Vec<_>>::new();
        for (path, column) in columns {
            by_file.entry(path).or_default().push(column);
        }
        let table = |(path, columns): (String, Vec<_>)| {
            let text = self.text(&self.folder_of_main().join(&path))?;
            Ok((path, table::only_columns(&text, &columns)))
        };
        by_file.into_iter().map(table).collect()
    }

    pub(crate) fn folder_of_main(&self) -> &Path {
        self.file.parent().unwrap_or(Path::new(""))
    }

    /// The main file, and all files that it names, as far as it can be read.
    #[cfg(feature = "files")]
    pub(super) fn named_files(&self) -> Vec<PathBuf> {
        let names = Arc::new(Mutex::new(vec![self.file.clone()]));
        let (mut files, mut sets) = (Vec::new(), self.sets.clone());
        if let Ok((input, experiment)) = self.model_or_experiment() {
            sets.extend(experiment.into_iter().flat_map(|it| it.set));
            let template = self.list_files(input.template, &names);
            if let Ok(loaded) = template.loaded(&sets) {
                template.valid_scenarios(&loaded);
            }
            files.push(input.file);
        }
        files.append(&mut names.lock().expect("no one panics with the lock"));
        files
    }

    /// Reads the main file as an experiment, and adds the project's changes to its own.
    pub(crate) fn experiment(&self) -> Result<(Experiment, Source), Error> {
        let (experiment, source) = self.read_experiment()?;
        Ok((self.changed(experiment)?, source))
    }

    /// Reads the main file as a model, or else as an experiment, and then its model.
    pub(crate) fn model_or_experiment(&self) -> Result<(Input, Option<Experiment>), Error> {
        let main = self.input()?;
        if main.template.has_section("services") && !main.template.has_section("vary") {
            return Ok((main, None));
        }
        let experiment = self.changed(self.experiment_of(main.template.text())?)?;
        Ok((self.input_of(&experiment.model)?, Some(experiment)))
    }

    fn changed(&self, mut experiment: Experiment) -> Result<Experiment, Error> {
        for set in &self.sets {
            if experiment.vary.iter().any(|axis| axis.path == set.path) {
                let why = format!("`{}` cannot be set: the experiment varies it", set.path);
                return Err(Error::input(why));
            }
            experiment.set.push(set.clone());
        }
        #[cfg(feature = "files")]
        self.check_is_model(&experiment)?;
        Ok(experiment)
    }

    /// An experiment may name a model outside of its folder, but must not show any other file by quoting its errors.
    #[cfg(feature = "files")]
    fn check_is_model(&self, experiment: &Experiment) -> Result<(), Error> {
        let file = &experiment.model;
        if !self.is_on_disk(file)
            || !file.is_file()
            || model::is_within(file, self.folder_of_main())
        {
            return Ok(());
        }
        let is_model =
            |it: Template| it.has_section("workloads") || it.loaded(&experiment.set).is_ok();
        if self.template(file)?.is_ok_and(is_model) {
            return Ok(());
        }
        let why = format!("its `model`, `{}`, is not a model", file.display());
        let check = study::shell_line(["stormglass", "check", &file.to_string_lossy()]);
        let help = format!(
            "errors do not quote a file outside of the experiment's folder; `{check}` shows the details"
        );
        Err(Error::input(why).help(help).in_file(&self.file))
    }

    fn read_experiment(&self) -> Result<(Experiment, Source), Error> {
        let file = &self.file;
        #[cfg(feature = "files")]
        if self.is_on_disk(file) {
            crate::disk::check_path(file, "vary")?;
            return Ok((model::load_experiment(file)?, source_of(file)));
        }
        let text = self.text(file)?;
        let source = Source::new(&file.display().to_string(), text.as_bytes());
        Ok((self.experiment_of(&text)?, source))
    }

    fn experiment_of(&self, text: &str) -> Result<Experiment, Report> {
        let name = self.file.display().to_string();
        // The path of its model is relative to the current folder, not to `/dev`.
        model::read_experiment(text, if name == "/dev/stdin" { "stdin" } else { &name })
    }

    /// The name and the hash of a file, for a manifest.
    pub(crate) fn source(&self, file: &Path) -> Source {
        #[cfg(feature = "files")]
        if self.is_on_disk(file) {
            return source_of(&plain_path(file));
        }
        let name = normalized(file).display().to_string();
        Source::new(&name, &self.bytes(file).unwrap_or_default())
    }
}

impl Input {
    /// The model with these changes.
    pub(crate) fn model(&self, sets: &[Set]) -> Result<Loaded, Error> {
        let loaded = self.template.loaded(sets)?;
        let fits = study::check_memory(&loaded.model);
        fits.map_err(|error| Error::from(error).in_file(&self.file))?;
        let unscaled = model::unscaled_load_warnings(&loaded);
        if !unscaled.is_empty() {
            self.unscaled.get_or_init(|| diagnostics(&unscaled));
        }
        self.notes
            .get_or_init(|| diagnostics(&loaded.sources.notes()));
        Ok(loaded)
    }

    /// About the models that were made so far.
    pub(crate) fn warnings(&self) -> Vec<Diagnostic> {
        let both = self.notes.get().into_iter().chain(self.unscaled.get());
        both.flatten().cloned().collect()
    }

    /// The model with these changes, for the search over its assumptions; `None` if it has none.
    pub(crate) fn assumed(&self, sets: &[Set]) -> Option<Assumed<'_>> {
        let assumed = Assumed::new(&self.template, sets, &self.template.loaded(sets).ok()?);
        (!assumed.assumptions().is_empty()).then_some(assumed)
    }
}

/// What a result owes to the assumptions of its models, by `search` unless `as_assumed`; `None` if they have none.
pub(crate) fn ranges(
    models: &[Assumed<'_>],
    as_assumed: bool,
    progress: &Progress,
    search: impl FnOnce() -> Option<Ranges>,
) -> Option<Ranges> {
    let untried = untried_ranges(models)?;
    let is_wanted = !as_assumed && !progress.is_stopped();
    is_wanted.then(search).flatten().or(Some(untried))
}
