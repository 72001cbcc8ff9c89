//! The folders that commands write to. A folder is chosen and tried before anything runs; the files are written
//! after the page or the JSON has been printed, so that a full disk costs nothing that was measured.

use crate::args::{Format, Output};
use crate::exit::Exit;
use crate::terminal;
use report::{File, Style};
use std::path::{Path, PathBuf};
use study::{Contents, OutDir, PlannedOutput, ResultKind};

/// What a command will write, and where the user wants it.
pub(crate) struct Destination<'a> {
    pub(crate) kind: ResultKind,
    /// The files that the command reads.
    pub(crate) from: Vec<&'a Path>,
    /// The text of the model, where that is written, too.
    pub(crate) model: Option<&'a str>,
    /// `--out`.
    pub(crate) out: Option<&'a Path>,
    /// The name of the folder in `output`, without `--out`.
    pub(crate) name: String,
}

impl Destination<'_> {
    /// The folder.
    ///
    /// # Errors
    /// Nothing can be written there, or only in the place of files that stormglass did not write.
    pub(crate) fn out_dir(&self) -> Result<OutDir, Exit> {
        let out_dir = match self.out {
            Some(file) if file.is_file() => {
                let file = file.display();
                return Err(Exit::Failed(format!(
                    "`{file}` is a file; choose a folder with `--out`"
                )));
            }
            Some(folder) => OutDir::named(folder, self.planned()),
            None => OutDir::default_or_next(&self.default_folder(), self.planned()),
        }?;
        if let Some(note) = &out_dir.note {
            terminal::eprint(&format!("note: {note}\n"));
        }
        Ok(out_dir)
    }

    /// The path of the folder, without creating it.
    pub(crate) fn path(&self) -> PathBuf {
        match self.out {
            Some(folder) => folder.to_owned(),
            None => {
                let out_dir = OutDir::choose(&self.default_folder(), self.planned());
                out_dir.folder().to_owned()
            }
        }
    }

    fn planned(&self) -> PlannedOutput {
        let from = self.from.iter().map(|file| file.display().to_string());
        PlannedOutput {
            kind: self.kind,
            from: from.collect(),
            model: self.model.map(str::to_owned),
        }
    }

    fn default_folder(&self) -> PathBuf {
        Path::new("output").join(safe_name(&self.name))
    }
}

/// Where the result of a command goes: to standard output, and into a folder.
pub(crate) struct Sink {
    kind: ResultKind,
    format: Format,
    /// `None` when JSON is printed and there is no `--out`.
    pub(crate) out_dir: Option<OutDir>,
}

impl Sink {
    /// For the result of these files, with the text of the model where that is written, too. `name` is that of the
    /// default folder.
    ///
    /// # Errors
    /// Those of [`Destination::out_dir`].
    pub(crate) fn open(
        output: &Output,
        kind: ResultKind,
        from: Vec<&Path>,
        name: String,
        model: Option<&str>,
    ) -> Result<Self, Exit> {
        let (format, out) = (output.format, output.out.as_deref());
        let destination = Destination {
            kind,
            from,
            model,
            out,
            name,
        };
        let out_dir = match (out, format) {
            (None, Format::Json) => None,
            _ => Some(destination.out_dir()?),
        };
        Ok(Self {
            kind,
            format,
            out_dir,
        })
    }

    /// Prints a result as a page or as JSON, then writes that JSON and its other files.
    ///
    /// # Errors
    /// Those of [`save`].
    pub(crate) fn deliver<R>(
        &self,
        result: &R,
        json: fn(&R) -> String,
        page: fn(&R, &Style) -> String,
        files: fn(&R) -> Result<Vec<File>, report::Error>,
    ) -> Result<(), Exit> {
        self.format
            .print(|style| page(result, style), || json(result));
        let Some(out_dir) = &self.out_dir else {
            return Ok(());
        };
        let main = (self.kind.file(), (json(result) + "\n").into());
        save(out_dir, self.format, files(result), [main])
    }
}

/// Writes the files of a result. After a page it prints where they are.
///
/// # Errors
/// They could not be written, or not into the folder that the user named.
pub(crate) fn save<'a>(
    out_dir: &OutDir,
    format: Format,
    files: Result<Vec<File>, report::Error>,
    more: impl IntoIterator<Item = (&'static str, Contents<'a>)>,
) -> Result<(), Exit> {
    let files = files.map_err(|error| Exit::Failed(error.to_string()))?;
    let bytes = |file: File| (file.name, Contents::Bytes(file.bytes));
    let more = more.into_iter().map(|(name, it)| (name.to_owned(), it));
    let saved = out_dir.save(files.into_iter().map(bytes).chain(more).collect())?;
    let folder = saved.folder.display().to_string();
    if format == Format::Text {
        let list = report::text::files(&folder, &saved.names, &terminal::style());
        terminal::print(&list);
    }
    match saved.moved {
        Some(why) if out_dir.is_named => {
            Err(Exit::Failed(format!("{why}; the files are in `{folder}`")))
        }
        Some(why) => {
            terminal::eprint(&format!("note: {why}\n"));
            Ok(())
        }
        None => Ok(()),
    }
}

/// A name with only those characters that are safe in the name of a folder.
fn safe_name(name: &str) -> String {
    let safe = |c: char| c.is_alphanumeric() || matches!(c, '-' | '_' | '.');
    let name = name.replace(|c| !safe(c), "-");
    let name = name.trim_start_matches('.');
    if name.is_empty() { "model" } else { name }.to_owned()
}
