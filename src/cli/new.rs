//! `stormglass new`: a commented model and an experiment to start from, or a large synthetic model.

use crate::exit::Exit;
use crate::files::write_new;
use crate::terminal;
use api::{NewRequest, Progress, Project, STARTER};
use std::fs;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};
use study::shell_line;

/// Options of `new`.
#[derive(clap::Args, Debug)]
#[command(after_help = "\
Examples:
  stormglass new shop
  stormglass new --like alibaba --services 1000")]
pub(crate) struct NewArgs {
    /// The folder for the files; it is created if necessary. With `--like` it must not exist
    /// [default with `--like`: alibaba-N].
    #[arg(required_unless_present = "like")]
    dir: Option<PathBuf>,

    #[command(flatten)]
    request: NewRequest,
}

/// Writes the files of a new model, or none when one of them exists.
pub(crate) fn new(NewArgs { dir, request }: NewArgs) -> Result<Exit, Exit> {
    let dir = dir.unwrap_or_else(|| format!("alibaba-{}", request.services).into());
    if request.like.is_some() && dir.symlink_metadata().is_ok() {
        return Err(exists(&dir, ": name a folder that does not exist"));
    }
    let [model, experiment] = STARTER.map(|(name, _)| dir.join(name));
    for path in [&model, &experiment] {
        if path.symlink_metadata().is_ok() {
            return Err(exists(path, ""));
        }
    }
    fs::create_dir_all(&dir).map_err(|error| unwritable(&dir, &error))?;
    let texts = Project::default().ask(request, &Progress::new())?.result;
    write(&model, &texts.model)?;
    match texts.experiment {
        Some(text) => {
            write(&experiment, &text)?;
            to_run(&[("run", &model), ("sweep", &experiment)]);
        }
        None => to_run(&[("run", &model)]),
    }
    Ok(Exit::Done)
}

fn write(path: &Path, text: &str) -> Result<(), Exit> {
    write_new(path, text).map_err(|error| unwritable(path, &error))?;
    terminal::print(&format!("wrote {}\n", path.display()));
    Ok(())
}

/// Prints the commands for the new files.
fn to_run(files: &[(&str, &Path)]) {
    let pronoun = if files.len() == 1 { "it" } else { "them" };
    terminal::print(&format!("\nTo run {pronoun}:\n"));
    for (command, file) in files {
        let file = file.display().to_string();
        let line = shell_line(["stormglass", command, &*file]);
        terminal::print(&format!("  {line}\n"));
    }
}

fn exists(path: &Path, advice: &str) -> Exit {
    let path = path.display();
    Exit::bad_input(format!(
        "`{path}` already exists; nothing was written{advice}"
    ))
}

fn unwritable(path: &Path, error: &std::io::Error) -> Exit {
    let message = format!("cannot write `{}`: {error}", path.display());
    match error.kind() {
        // The path is wrong, not the machine.
        ErrorKind::NotADirectory | ErrorKind::AlreadyExists => Exit::bad_input(message),
        _ => Exit::Failed(message),
    }
}
