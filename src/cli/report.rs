//! `stormglass report`: a result as one HTML page.

use crate::exit::Exit;
use crate::{messages, terminal};
use std::path::{Path, PathBuf};
use study::CommentSyntax;
use study::folder::results;
use ui::Model;

/// The name of the page, unless the user gives another.
const FILE: &str = "report.html";

/// Options of `report`.
#[derive(clap::Args, Debug)]
#[command(after_help = "\
Examples:
  stormglass report output/checkout
  stormglass report output/checkout --title 'Checkout, week 12' --out review.html
  stormglass report output/checkout --live")]
pub(crate) struct ReportArgs {
    /// The folder that `run`, `sweep`, `compare` or a search such as `size` wrote.
    dir: PathBuf,

    /// The file to write [default: DIR/report.html].
    #[arg(long, value_name = "FILE")]
    out: Option<PathBuf>,

    /// Title of the page [default: the name of the model or of the experiment].
    #[arg(long, value_name = "TEXT")]
    title: Option<String>,

    /// Write the page of `stormglass ui` with the model of a run, so that readers can change it. DIR may be a model file.
    #[arg(long)]
    live: bool,
}

/// Reads the folder, writes the page, prints where it is.
pub(crate) fn report(args: ReportArgs) -> Result<Exit, Exit> {
    if args.live {
        return live(args);
    }
    let page = api::disk::report(&args.dir, args.title.as_deref())?;
    if let [newest, others @ ..] = &results(&args.dir)[..]
        && !others.is_empty()
    {
        let others: Vec<&str> = others.iter().map(|kind| kind.command()).collect();
        messages::note(&format!(
            "the report is of the newest result, from `stormglass {}`; the folder also has one from `{}`",
            newest.command(),
            others.join("`, `")
        ));
    }
    write(page, &args.out.unwrap_or_else(|| args.dir.join(FILE)))
}

fn live(args: ReportArgs) -> Result<Exit, Exit> {
    let (model, usual) = if args.dir.is_file() {
        (Model::open(&args.dir)?, args.dir.with_extension("html"))
    } else {
        (Model::of_run(&args.dir)?, args.dir.join(FILE))
    };
    let page = ui::standalone(Some(model.titled(args.title)))?;
    write(page, &args.out.unwrap_or(usual))
}

/// Writes a page, but not over a file of the user, and prints where it is.
pub(crate) fn write(page: String, out: &Path) -> Result<Exit, Exit> {
    let (folder, name) = split(out)?;
    let page = CommentSyntax::Html.sign(page.into());
    study::write_signed(&folder, &[(name, page)], CommentSyntax::Html)?;
    terminal::print(&format!("{}\n", out.display()));
    Ok(Exit::Done)
}

/// The folder of a file and its name in it.
fn split(out: &Path) -> Result<(PathBuf, String), Exit> {
    let name = out.file_name().and_then(|name| name.to_str());
    match name {
        Some(name) if !out.is_dir() => {
            let folder = out.parent().filter(|folder| !folder.as_os_str().is_empty());
            Ok((folder.unwrap_or(Path::new(".")).to_owned(), name.to_owned()))
        }
        _ => Err(Exit::bad_input(format!(
            "`--out {}` is a folder; name a file, such as `{}`",
            out.display(),
            out.join(FILE).display()
        ))),
    }
}
