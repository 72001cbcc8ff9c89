//! The command of a search: the flags of its request, and the file, its changes, the threads and the output.

use crate::args::Format;
use crate::args::{Output, Threads, Values, input_file};
use crate::exit::Exit;
use crate::terminal;
use api::disk::Saved;
use api::{Project, Question};
use api::{Variant, Written};
use clap::{Arg, Args};
use report::{page, verbose_weakest_document};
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
    threads: Threads,

    #[command(flatten)]
    output: Output,
}

impl<Q: Args + Question<Result: Saved + Send + 'static>, C: Args> Search<Q, C> {
    /// Reads the file with `open`, searches, prints and saves the result.
    pub(crate) fn run(self, open: fn(&C, &Path) -> Project) -> Result<Exit, Exit> {
        let (project, threads) = (open(&self.changes, &self.file), self.threads.threads);
        self.output.deliver(&project, self.request, threads)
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
    /// Compare the capacity with that of a changed copy of the model; `;` separates several changes.
    #[arg(long = "with", value_name = "[NAME:] PATH=VALUE")]
    with: Vec<Written<Variant>>,
}

impl CapacityArgs {
    pub(crate) fn run(self) -> Result<Exit, Exit> {
        let Self {
            search,
            others,
            with,
        } = self;
        if others.is_empty() && with.is_empty() {
            return search.run(Values::project);
        }
        let mut request = api::CapacitiesRequest::default();
        (request.capacity, request.others, request.with) = (search.request, others, with);
        search.output.deliver(
            &search.changes.project(&search.file),
            request,
            search.threads.threads,
        )
    }
}

/// Options of `weakest`.
#[derive(Args, Debug)]
pub(crate) struct WeakestArgs {
    #[command(flatten)]
    search: Search<api::WeakestRequest>,
    /// Print every tipping point with its command, and the ranking by downtime.
    #[arg(long)]
    verbose: bool,
}

impl WeakestArgs {
    pub(crate) fn run(self) -> Result<Exit, Exit> {
        let Search {
            file,
            request,
            changes,
            threads,
            output,
        } = self.search;
        let print = |record: &_| match output.format {
            Format::Text if self.verbose => {
                terminal::print(&page(&verbose_weakest_document(record), &terminal::style()))
            }
            Format::Markdown if self.verbose => {
                terminal::print(&verbose_weakest_document(record).markdown())
            }
            format => format.print(record),
        };
        Ok(Exit::after(&output.answer_and_print(
            &changes.project(&file),
            request,
            threads.threads,
            print,
        )?))
    }
}

/// Gives the file of a search a name and a help of its own.
pub(crate) fn file(name: &'static str, help: &'static str) -> impl FnOnce(Arg) -> Arg {
    let help = format!("{help}. `-` is standard input");
    move |file| file.value_name(name).help(help)
}
