//! A model file that is read once, for many models with different sets.

use crate::language::file::{Ends, drop_extensions, read_tree, read_with};
use crate::language::root;
use crate::language::variants::{Scenario, read_each, read_scenarios};
use crate::syntax::files::{Files, Folder, MAX_FILE};
use crate::syntax::report::Report;
use crate::syntax::set::{self, Set};
use crate::syntax::sources::{Sources, read_file};
use crate::syntax::tree::Node;
use crate::syntax::yaml;
use crate::types::{Loaded, Model};
use policy::custom::Registry;
use std::collections::BTreeSet;
use std::fmt;
use std::io;
use std::path::Path;
use std::sync::{Mutex, PoisonError};
use table::UsedColumn;

/// A model file and the files that it names, as they were when they were first read. Later changes of the
/// files have no effect.
#[derive(Debug)]
pub struct Template {
    name: String,
    text: String,
    tree: Node,
    files: CachedFiles,
    registry: Registry,
}

impl Template {
    /// Reads a model file. It may be valid only together with sets.
    ///
    /// # Errors
    /// When it cannot be read, or is not YAML.
    pub fn load(path: &Path, registry: &Registry) -> Result<Self, Report> {
        Self::of_text(read_file(path)?, path, registry)
    }

    /// [`load`](Self::load), if the file at `path` had this text.
    ///
    /// # Errors
    /// When it is not YAML, or too large.
    pub fn of_text(text: String, path: &Path, registry: &Registry) -> Result<Self, Report> {
        let name = path.display().to_string();
        let files = CachedFiles {
            folder: Folder::containing(path),
            given: Given(Box::new(|_| None)),
            texts: Mutex::default(),
            columns: Mutex::default(),
        };
        let mut problems = Vec::new();
        let fits = text.len() as u64 <= MAX_FILE;
        let tree = fits.then(|| yaml::parse(&text, 0, &mut problems)).flatten();
        let Some(tree) = tree.filter(|_| problems.is_empty()) else {
            let report = read_with(&text, &name, &files, &[], registry);
            return Err(report.expect_err("it is not YAML, or too large"));
        };

        Ok(Self {
            name,
            text,
            tree,
            files,
            registry: registry.clone(),
        })
    }

    /// Takes the files that the model names from `given`, which gets their paths joined to the model's folder. Where
    /// it returns `None`, the file is read from disk.
    #[must_use]
    pub fn with_files(
        mut self,
        given: impl Fn(&Path) -> Option<io::Result<String>> + Send + Sync + 'static,
    ) -> Self {
        self.files.given = Given(Box::new(given));
        self
    }

    /// The text of the file.
    pub fn text(&self) -> &str {
        &self.text
    }

    /// The model with these sets; the same as from [`load`](crate::load).
    ///
    /// # Errors
    /// All errors of the file and of the sets.
    pub fn with(&self, sets: &[Set]) -> Result<Model, Report> {
        self.loaded(sets).map(|loaded| loaded.model)
    }

    /// The model with these sets, and the places of everything in its text.
    ///
    /// # Errors
    /// All errors of the file and of the sets.
    pub fn loaded(&self, sets: &[Set]) -> Result<Loaded, Report> {
        self.read(sets, Ends::Checked)
    }

    /// The file with these sets as JSON, with its keys in their order, its assumptions and its scenarios.
    ///
    /// # Errors
    /// All errors of the file and of the sets.
    pub fn json(&self, sets: &[Set]) -> Result<String, Report> {
        self.loaded(sets)?;
        let mut tree = self.tree.clone();
        for (index, set) in sets.iter().enumerate() {
            set::apply(&mut tree, set, &sets[..index], 1, &mut Vec::new());
        }
        drop_extensions(&mut tree);
        Ok(yaml::json_text(&tree, false))
    }

    /// The model with sets that give its assumptions other values; `None` if they exclude each other. The ranges of the
    /// remaining assumptions need not fit these values.
    pub fn assuming(&self, sets: &[Set]) -> Option<Model> {
        Some(self.read(sets, Ends::Unchecked).ok()?.model)
    }

    fn read(&self, sets: &[Set], ends: Ends) -> Result<Loaded, Report> {
        let sources = Sources::new(&self.text, &self.name, sets);
        let cx = root::reader(&self.files, &self.registry);
        read_tree(self.tree.clone(), sources, &self.name, sets, ends, cx)
    }

    /// The columns that its models and scenarios have read so far, each with the path of its file as that is written.
    pub fn used_columns(&self) -> BTreeSet<(String, UsedColumn)> {
        let columns = self.files.columns.lock();
        columns.unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// The scenarios of a model that [`loaded`](Self::loaded) has made.
    ///
    /// # Errors
    /// All errors of all scenarios.
    pub fn scenarios(&self, loaded: &Loaded) -> Result<Vec<Scenario>, Report> {
        read_scenarios(loaded, &self.files, &self.registry)
    }

    /// Whether the file has this key at its top level.
    pub fn has_section(&self, key: &str) -> bool {
        self.tree.get(key).is_some()
    }

    /// The scenarios that can run, and the name of each other one with its first error.
    pub fn valid_scenarios(&self, loaded: &Loaded) -> (Vec<Scenario>, Vec<(String, String)>) {
        let (mut scenarios, mut errors) = (Vec::new(), Vec::new());
        for (name, read) in read_each(loaded, &self.files, &self.registry) {
            match read {
                Ok(scenario) => scenarios.push(scenario),
                Err(problems) => {
                    errors.extend(problems.into_iter().next().map(|it| (name, it.message)))
                }
            }
        }
        (scenarios, errors)
    }

    /// Each scenario and then each option, or its errors.
    pub fn each_scenario(&self, loaded: &Loaded) -> Vec<Result<Scenario, Report>> {
        let all = read_each(loaded, &self.files, &self.registry).into_iter();
        Vec::from_iter(all.map(|(_, read)| read.map_err(|own| loaded.sources.report(own))))
    }
}

/// Files that are each read once.
#[derive(Debug)]
struct CachedFiles {
    folder: Folder,
    given: Given,
    texts: Mutex<Vec<(String, String)>>,
    columns: Mutex<BTreeSet<(String, UsedColumn)>>,
}

/// Files that are not read from disk.
struct Given(Box<ReadGiven>);

type ReadGiven = dyn Fn(&Path) -> Option<io::Result<String>> + Send + Sync;

impl fmt::Debug for Given {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Given")
    }
}

impl Files for CachedFiles {
    fn read(&self, path: &str) -> io::Result<String> {
        let mut texts = self.texts.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some((_, text)) = texts.iter().find(|(known, _)| known == path) {
            return Ok(text.clone());
        }
        let given = (self.given.0)(&self.folder.join(path));
        let text = given.unwrap_or_else(|| self.folder.read(path))?;
        texts.push((path.to_owned(), text.clone()));
        Ok(text)
    }

    fn may_quote(&self, path: &str) -> bool {
        self.folder.may_quote(path)
    }

    fn note_column(&self, path: &str, column: UsedColumn) {
        let mut columns = self.columns.lock().unwrap_or_else(PoisonError::into_inner);
        columns.insert((path.to_owned(), column));
    }
}
