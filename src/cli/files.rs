//! The files that commands write. A folder is chosen and tried before anything runs; the files are written after the
//! page or the JSON has been printed, so that a full disk costs nothing that was measured.

use crate::args::{Format, Output};
use crate::exit::Exit;
use crate::{messages, terminal, work};
use api::disk::Saved;
use api::{Answer, Destination, File, Job, Project, Question, Render};
use std::fs;
use std::io::{self, ErrorKind, Write};
use std::path::Path;
use study::OutDir;

impl Output {
    /// Answers a question, prints the result and saves it.
    pub(crate) fn deliver<Q: Question<Result: Saved + Send + 'static>>(
        &self,
        project: &Project,
        request: Q,
    ) -> Result<Exit, Exit> {
        let print = |result: &Q::Result| self.format.print(result);
        Ok(Exit::after(&self.answer(project, request, print)?))
    }

    /// The same for a command that prints the result in its own way.
    pub(crate) fn answer<Q: Question<Result: Saved + Send + 'static>>(
        &self,
        project: &Project,
        request: Q,
        print: impl FnOnce(&Q::Result),
    ) -> Result<Answer<Q::Result>, Exit> {
        let job = work::prepare(project, request)?;
        let out_dir = self.open(&job)?;
        let answer = work::answer(job)?;
        print(&answer.result);
        if let Some(out_dir) = &out_dir {
            let out_dir = folder_of(&answer, out_dir);
            save(
                &answer.result,
                answer.result.files()?,
                &out_dir,
                self.format,
            )?;
        }
        Ok(answer)
    }

    /// With JSON and Markdown, files are written only with `--out`.
    pub(crate) fn has_folder(&self) -> bool {
        self.format == Format::Text || self.out.is_some()
    }

    /// The folder for the result of a job, if there is to be one.
    pub(crate) fn open<R: Saved>(&self, job: &Job<R>) -> Result<Option<OutDir>, Exit> {
        let open = || open::<R>(&job.destination, self.out.as_deref());
        self.has_folder().then(open).transpose()
    }
}

/// The folder for a result.
pub(crate) fn open<R: Saved>(
    destination: &Destination,
    out: Option<&Path>,
) -> Result<OutDir, Exit> {
    if let Some(file) = out.and_then(|out| out.ancestors().find(|it| it.is_file())) {
        let file = file.display();
        return Err(Exit::bad_input(format!(
            "`{file}` is a file; choose a folder with `--out`"
        )));
    }
    let out_dir = destination.open::<R>(out)?;
    if let Some(note) = &out_dir.note {
        messages::note(note);
    }
    Ok(out_dir)
}

/// The folder for the result of an answer. The user is told if that is not the planned one.
pub(crate) fn folder_of<R>(answer: &Answer<R>, planned: &OutDir) -> OutDir {
    let out_dir = answer.folder(planned);
    if let Some(note) = &out_dir.note {
        messages::note(note);
    }
    out_dir
}

/// Writes a result with its files. After a page it prints where they are.
///
/// # Errors
/// They could not be written, or not into the folder that the user named.
pub(crate) fn save(
    result: &impl Saved,
    files: Vec<File>,
    out_dir: &OutDir,
    format: Format,
) -> Result<(), Exit> {
    save_and(result, files, out_dir, |folder, names| {
        if format == Format::Text {
            terminal::print(&report::file_list(folder, names, &terminal::style()));
        }
    })
}

/// The same for a command that tells in its own way in which folder which files are.
pub(crate) fn save_and(
    result: &impl Saved,
    files: Vec<File>,
    out_dir: &OutDir,
    tell: impl FnOnce(&str, &[String]),
) -> Result<(), Exit> {
    if let Some(letter) = report::missing_character(&files) {
        terminal::eprint(&format!(
            "warning: the PNG charts show `?` for characters that their font lacks, such as `{letter}`; use the SVG files\n"
        ));
    }
    let saved = result.save(files, out_dir)?;
    let folder = saved.folder.display().to_string();
    tell(&folder, &saved.names);
    match saved.moved {
        Some(why) if out_dir.is_named => {
            Err(Exit::Failed(format!("{why}; the files are in `{folder}`")))
        }
        Some(why) => {
            messages::note(&why);
            Ok(())
        }
        None => Ok(()),
    }
}

/// Writes the whole text or nothing, and replaces no file.
pub(crate) fn write_new(out: &Path, text: &str) -> io::Result<()> {
    let part = out.with_file_name(format!(".stormglass-{}.part", std::process::id()));
    let written = fs::File::create_new(&part).and_then(|mut file| {
        file.write_all(text.as_bytes())?;
        file.sync_all()
    });
    let placed = written.and_then(|()| match fs::hard_link(&part, out) {
        // Some file systems have no links.
        Err(error) if error.kind() != ErrorKind::AlreadyExists => fs::rename(&part, out),
        linked => linked,
    });
    // An error while removing the rest would not help the user.
    let _ = fs::remove_file(&part);
    placed
}
