//! `stormglass export`: the values of a model as a diff of the files that it was imported from, or a load test.

use crate::args::{Format, Values, input_file};
use crate::exit::Exit;
use crate::{terminal, work};
use api::{ExportRequest, Render};
use std::path::PathBuf;

const RENDERED: &str = "What the import read from standard input, such as the output of `helm template`. `-` is standard input";

/// Options of `export`.
#[derive(clap::Args, Debug)]
#[command(mut_arg("rendered", |flag| flag.value_parser(input_file()).help(RENDERED)))]
#[command(after_help = "\
Examples:
  stormglass export shop.yaml --set policies.to-catalog.timeout=2s | git apply
  stormglass export shop.yaml --k6 --load 300/s > test.js")]
pub(crate) struct ExportArgs {
    /// The model file. `-` is standard input.
    #[arg(value_name = "MODEL.yaml", value_parser = input_file())]
    file: PathBuf,

    #[command(flatten)]
    request: ExportRequest,

    /// Print the `transformers` of a kustomization for rendered manifests instead.
    #[arg(long, conflicts_with_all = ["k6", "format"])]
    kustomize: bool,

    /// What to print.
    #[arg(long, value_enum, default_value_t = Format::Text)]
    format: Format,

    #[command(flatten)]
    values: Values,
}

/// Prints the diff, the patches or the script. What they change, and what they cannot, goes to standard error.
pub(crate) fn export(args: ExportArgs) -> Result<Exit, Exit> {
    let project = args.values.project(&args.file);
    let answer = work::ask(&project, args.request)?;
    let (result, files) = (&answer.result, &answer.result.files);
    if answer.stopped {
        return Ok(Exit::Interrupted(None));
    } else if args.format != Format::Text {
        args.format.print(result);
    } else if let Some(script) = &result.k6 {
        terminal::print_data(script);
        files
            .notes
            .iter()
            .for_each(|it| terminal::eprint(&format!("warning: {it}\n")));
    } else {
        let patches = files.kustomize.as_deref().unwrap_or_default();
        terminal::print_data(if args.kustomize { patches } else { &files.diff });
        let mut style = terminal::style();
        (style.width, style.color) = terminal::error_style();
        terminal::eprint(&result.page(&style));
        if !args.kustomize && !patches.is_empty() {
            terminal::eprint("`--kustomize` prints the kustomize patch\n");
        }
        if !args.kustomize && files.apply != "git apply" {
            let why = "a line that may hold a secret is left out";
            terminal::eprint(&format!("{why}: use `{}`\n", files.apply));
        }
    }
    Ok(Exit::after(&answer))
}
