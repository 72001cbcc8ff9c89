//! The command of a search: the flags of its request, and the file, its changes and the output.

use crate::args::{Output, Values, input_file};
use crate::exit::Exit;
use api::disk::Saved;
use api::{Project, Question};
use clap::{Arg, Args};
use std::path::{Path, PathBuf};

/// The options of a search with the request `Q`. `C` has the flags that change the model.
#[derive(Args, Debug)]
pub(crate) struct Search<Q: Args, C: Args = Values> {
    /// The model file. `-` is standard input.
    #[arg(value_parser = input_file())]
    file: PathBuf,

    #[command(flatten)]
    pub(crate) request: Q,

    #[command(flatten)]
    changes: C,

    #[command(flatten)]
    output: Output,
}

impl<Q: Args + Question<Result: Saved + Send + 'static>, C: Args> Search<Q, C> {
    /// Reads the file with `open`, searches, prints and saves the result.
    pub(crate) fn run(self, open: fn(&C, &Path) -> Project) -> Result<Exit, Exit> {
        let project = open(&self.changes, &self.file);
        self.output.deliver(&project, self.request)
    }
}

/// Options of `capacity`.
#[derive(Args, Debug)]
pub(crate) struct CapacityArgs {
    #[command(flatten)]
    search: Search<api::CapacityRequest>,
    /// Other model files, whose capacities are compared with that of the first.
    #[arg(index = 2, value_name = "OTHER", value_parser = input_file())]
    others: Vec<PathBuf>,
}

impl CapacityArgs {
    pub(crate) fn run(mut self) -> Result<Exit, Exit> {
        self.search.request.others = self.others;
        self.search.run(Values::project)
    }
}

/// Gives the file of a search a name and a help of its own.
pub(crate) fn file(name: &'static str, help: &'static str) -> impl FnOnce(Arg) -> Arg {
    let help = format!("{help}. `-` is standard input");
    move |file| file.value_name(name).help(help)
}
