//! The options that several commands share.

use crate::plugins::Plugins;
use crate::terminal;
use api::{Project, Render};
use clap::Arg;
use clap::ValueEnum;
use clap::builder::{PathBufValueParser, PossibleValue, PossibleValuesParser, TypedValueParser};
use model::{LoadLevel, Set};
use report::Latex;
use serde::Serialize;
use std::path::{Path, PathBuf};

/// New values for the model, by their paths, and the plugins that it needs.
#[derive(clap::Args, Clone, Debug)]
pub(crate) struct Sets {
    /// Change a value of the model, such as `policies.browser.timeout=2s`, in every run of this command.
    #[arg(long = "set", value_name = "PATH=VALUE")]
    pub(crate) sets: Vec<Set>,

    #[command(flatten)]
    pub(crate) plugins: Plugins,
}

impl Sets {
    /// The project of a file, with these changes.
    pub(crate) fn project(&self, file: &Path) -> Project {
        self.plugins
            .add_to(Project::open(file).with_sets(self.sets.clone()))
    }
}

/// New values for the model, and its load.
#[derive(clap::Args, Clone, Debug)]
pub(crate) struct Values {
    #[command(flatten)]
    pub(crate) by_path: Sets,

    /// Scale all workloads: by a factor, such as `3x`, or to a total rate, such as `300/s`.
    #[arg(long, value_name = "LOAD", value_parser = load)]
    pub(crate) load: Option<Set>,
}

impl Values {
    /// All of them as sets; `--load` wins over `--set`.
    pub(crate) fn sets(&self) -> Vec<Set> {
        let sets = self.by_path.sets.iter();
        sets.chain(&self.load).cloned().collect()
    }

    /// The project of a file, with these changes.
    pub(crate) fn project(&self, file: &Path) -> Project {
        (self.by_path.plugins).add_to(Project::open(file).with_sets(self.sets()))
    }

    /// The same for an experiment. On standard input, it names its model from the current folder.
    pub(crate) fn experiment(&self, file: &Path) -> Project {
        self.project(file).with_reader(STDIN, std::io::stdin)
    }
}

fn load(text: &str) -> Result<Set, String> {
    text.parse::<LoadLevel>()?;
    Ok(Set::new("run.load", text))
}

/// Where a result goes.
#[derive(clap::Args, Clone, Debug)]
pub(crate) struct Output {
    /// What to print; with `json` and `markdown`, files are written only with `--out`.
    #[arg(long, value_enum, default_value_t = Format::Text)]
    pub(crate) format: Format,

    /// Output folder [default: a folder in `output`, named after the model].
    #[arg(long, value_name = "DIR")]
    pub(crate) out: Option<PathBuf>,
}

/// What is printed.
#[derive(ValueEnum, Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Format {
    /// A summary for the terminal.
    Text,
    /// One JSON object; see `stormglass schema`.
    Json,
    /// A summary for a pull request or a wiki.
    Markdown,
    /// Only for the commands that [ask for it](Self::with_latex), and that print it themselves.
    #[value(skip)]
    Latex,
}

impl Format {
    /// Prints a result in this format.
    pub(crate) fn print(self, result: &(impl Render + Serialize)) {
        match self {
            Self::Text => terminal::print(&result.page(&terminal::style())),
            Self::Json => terminal::print_json(&study::to_json(result)),
            Self::Markdown => terminal::print(&result.markdown()),
            Self::Latex => unreachable!("a command that offers LaTeX prints it"),
        }
    }

    /// Adds `latex` to the values of `--format`.
    pub(crate) fn with_latex(format: Arg) -> Arg {
        let usual = Self::value_variants()
            .iter()
            .filter_map(Self::to_possible_value);
        let latex =
            PossibleValue::new("latex").help("Tables for a paper, with the package booktabs");
        let read = |word: String| Self::from_str(&word, false).unwrap_or(Self::Latex);
        format.value_parser(PossibleValuesParser::new(usual.chain([latex])).map(read))
    }
}

/// Prints tables, and their warnings on standard error.
pub(crate) fn print_latex(latex: &Latex) {
    terminal::print(&latex.text);
    for warning in &latex.warnings {
        terminal::eprint(&format!("warning: {warning}\n"));
    }
}

/// Makes `-` among traces and configuration files mean standard input.
pub(crate) fn with_stdin(project: Project) -> Project {
    project.with_reader("-", std::io::stdin)
}

/// The file of standard input.
pub(crate) const STDIN: &str = "/dev/stdin";

/// The path of a file to read; `-` is standard input, where the system has a file for that.
pub(crate) fn input_file() -> impl TypedValueParser<Value = PathBuf> {
    PathBufValueParser::new().map(|path| {
        if cfg!(unix) && path == Path::new("-") {
            PathBuf::from(STDIN)
        } else {
            path
        }
    })
}
