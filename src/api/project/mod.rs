//! A model or an experiment, the files around it, and changes of the model.

mod data;
#[cfg(feature = "files")]
mod fence;
#[cfg(feature = "files")]
mod folder;
mod input;

pub(crate) use input::{Input, ranges};

use crate::{Answer, Error, ErrorKind, Progress, Question, Set};
use policy::custom::Registry;
use std::collections::BTreeMap;
use std::io::{self, BufRead, BufReader, Cursor, Read};
use std::path::{Component, Path, PathBuf};
use std::sync::Arc;
use study::sweep::Program;

/// Enough of a file to tell what it is.
const HEAD: usize = 64 * 1024;

/// What questions are asked about: a main file, which is a model or an experiment, and the files that it and the
/// requests name. Files are read anew for each question. A clone shares their contents.
#[derive(Clone)]
pub struct Project {
    #[doc(hidden)]
    pub file: PathBuf,
    pub(crate) sets: Vec<Set>,
    pub(crate) registry: Registry,
    pub(crate) program: Program,
    given: BTreeMap<PathBuf, Arc<Opener>>,
    /// Whether files that were not given are read from disk.
    #[cfg(feature = "files")]
    is_on_disk: bool,
    /// What of the disk a message may read.
    #[cfg(feature = "files")]
    fence: Option<Arc<fence::Fence>>,
    /// Or the one folder in which they are looked for.
    #[cfg(feature = "files")]
    folder: Option<folder::Folder>,
}

type Opener = dyn Fn() -> Box<dyn Read> + Send + Sync;

/// No files yet; the main one is called `model.yaml`.
impl Default for Project {
    fn default() -> Self {
        let version = env!("CARGO_PKG_VERSION");
        Self {
            file: "model.yaml".into(),
            sets: Vec::new(),
            registry: adapters::registry(),
            program: Program {
                version: version.to_owned(),
                hash: version.to_owned(),
            },
            given: BTreeMap::new(),
            #[cfg(feature = "files")]
            is_on_disk: false,
            #[cfg(feature = "files")]
            fence: None,
            #[cfg(feature = "files")]
            folder: None,
        }
    }
}

impl Project {
    /// A project in memory, with the name and the text of its main file.
    pub fn new(name: impl AsRef<Path>, text: impl Into<Vec<u8>>) -> Self {
        Self::default().with_file(&name, text).with_main(&name)
    }

    /// A project on disk, with the path of its main file. Files that are given later hide those on disk.
    #[cfg(feature = "files")]
    pub fn open(path: impl AsRef<Path>) -> Self {
        Self {
            is_on_disk: true,
            ..Self::default().with_main(path)
        }
    }

    /// A project whose names are paths within a folder. It reads nothing outside of that, whatever a message or a model
    /// names, and follows only symbolic links that stay inside.
    ///
    /// # Errors
    /// There is no such folder.
    #[cfg(feature = "files")]
    pub fn in_folder(path: impl AsRef<Path>) -> Result<Self, Error> {
        let path = path.as_ref();
        let folder = folder::Folder::new(path).map_err(|error| unreadable(path, &error))?;
        Ok(Self {
            folder: Some(folder),
            ..Self::default()
        })
    }

    /// Makes another file the main one.
    #[must_use]
    pub fn with_main(mut self, name: impl AsRef<Path>) -> Self {
        self.file = name.as_ref().to_owned();
        self
    }

    /// Adds or replaces a file. Names are paths: `data/times.csv` in `models/shop.yaml` is `models/data/times.csv`.
    #[must_use]
    pub fn with_file(self, name: impl AsRef<Path>, content: impl Into<Vec<u8>>) -> Self {
        let content: Arc<[u8]> = content.into().into();
        self.with_reader(name, move || Cursor::new(Arc::clone(&content)))
    }

    /// Adds or replaces a file that is not held in memory, such as a large export of traces.
    #[must_use]
    pub fn with_reader<R: Read + 'static>(
        mut self,
        name: impl AsRef<Path>,
        open: impl Fn() -> R + Send + Sync + 'static,
    ) -> Self {
        let open = Arc::new(move || Box::new(open()) as Box<dyn Read>);
        self.given.insert(normalized(name.as_ref()), open);
        self
    }

    /// Changes values of the model for all questions; later changes win. `run.load` scales all workloads.
    #[must_use]
    pub fn with_sets(mut self, sets: impl IntoIterator<Item = Set>) -> Self {
        self.sets.extend(sets);
        self
    }

    /// Changes the custom policies and balancers that models can name; those of `adapters` are there already.
    #[must_use]
    pub fn with_registry(mut self, change: impl FnOnce(Registry) -> Registry) -> Self {
        self.registry = change(self.registry);
        self
    }

    /// Names the build in manifests; by default, its version does. A sweep reuses only cells of the same build.
    #[must_use]
    pub fn with_program(mut self, program: Program) -> Self {
        self.program = program;
        self
    }

    /// Answers a question, on the current rayon pool.
    ///
    /// # Errors
    /// Mistakes in the files or in the request, or it was stopped before there was a result.
    pub fn ask<Q: Question<Result: 'static>>(
        &self,
        request: Q,
        progress: &Progress,
    ) -> Result<Answer<Q::Result>, Error> {
        request.prepare(self)?.answer(progress)
    }

    /// The project's changes, then these.
    pub(crate) fn sets_and(&self, more: impl IntoIterator<Item = Set>) -> Vec<Set> {
        self.sets.iter().cloned().chain(more).collect()
    }

    /// The names of the files that were given.
    pub(crate) fn names(&self) -> impl Iterator<Item = &PathBuf> {
        self.given.keys()
    }

    /// Whether this file is read from disk.
    #[cfg(feature = "files")]
    pub(crate) fn is_on_disk(&self, name: &Path) -> bool {
        self.is_on_disk
            && !self.given.contains_key(&normalized(name))
            && self.fence.as_ref().is_none_or(|fence| fence.allows(name))
    }

    /// The project for a message, which may come from anyone: of the disk, it reads only the folder of the main file, and
    /// the files that this names now.
    pub(crate) fn fenced(&self) -> Self {
        Self {
            #[cfg(feature = "files")]
            fence: self
                .is_on_disk
                .then(|| Arc::new(fence::Fence::around(self.clone()))),
            ..self.clone()
        }
    }

    /// Whether it reads some files from disk, but not all.
    #[cfg(feature = "files")]
    pub(crate) fn is_fenced(&self) -> bool {
        self.fence.is_some()
    }

    pub(crate) fn reader(&self, name: &Path) -> io::Result<Box<dyn BufRead>> {
        #[cfg(feature = "files")]
        if self.is_on_disk(name) {
            let file = std::fs::File::open(name)?;
            return Ok(Box::new(BufReader::with_capacity(HEAD, file)));
        }
        let missing = || io::Error::new(io::ErrorKind::NotFound, "the project has no such file");
        let name = normalized(name);
        #[cfg(feature = "files")]
        if let Some(folder) = &self.folder
            && !self.given.contains_key(&name)
        {
            let file = folder.open(&name)?;
            return Ok(Box::new(BufReader::with_capacity(HEAD, file)));
        }
        #[cfg(feature = "files")]
        if self.is_fenced() && !self.given.contains_key(&name) {
            return Err(folder::outside());
        }
        let open = self.given.get(&name).ok_or_else(missing)?;
        Ok(Box::new(BufReader::with_capacity(HEAD, open())))
    }

    pub(crate) fn bytes(&self, name: &Path) -> io::Result<Vec<u8>> {
        let mut bytes = Vec::new();
        self.reader(name)?.read_to_end(&mut bytes)?;
        Ok(bytes)
    }

    pub(crate) fn text(&self, name: &Path) -> Result<String, Error> {
        let bytes = self
            .bytes(name)
            .map_err(|error| Error::input(format!("cannot read `{}`: {error}", name.display())))?;
        model::decode(&bytes).map_err(|why| Error::input(why.to_string()).in_file(name))
    }
}

/// A file or a folder cannot be read.
pub(crate) fn unreadable(path: &Path, error: &io::Error) -> Error {
    let path = path.to_string_lossy().replace(char::is_control, "\u{fffd}");
    let kind = match error.kind() {
        io::ErrorKind::NotFound | io::ErrorKind::PermissionDenied => ErrorKind::Input,
        _ => ErrorKind::System,
    };
    Error::new(kind, format!("cannot read `{path}`: {error}"))
}

/// `experiments/../models/m.yaml` is `models/m.yaml`.
pub(crate) fn normalized(path: &Path) -> PathBuf {
    let mut plain = PathBuf::new();
    for part in path.components() {
        match (part, plain.components().next_back()) {
            (Component::CurDir, _) => {}
            (Component::ParentDir, Some(Component::Normal(_))) => drop(plain.pop()),
            _ => plain.push(part),
        }
    }
    plain
}
