//! Why a study has no result.

use itertools::Itertools;
use std::io;
use std::path::PathBuf;

/// Why a study has no result.
#[derive(Debug, thiserror::Error)]
pub enum StudyError {
    /// It was stopped before anything was measured.
    #[error("stopped before anything was measured")]
    Stopped,
    /// A metric that the model does not have.
    #[error(
        "there is no metric `{name}`{}; there are {}",
        nearest(name, known),
        related(name, known)
    )]
    NoMetric {
        /// The requested name.
        name: String,
        /// The names that exist.
        known: Vec<String>,
    },
    /// Several metrics that the model does not have.
    #[error("there are no metrics {}; there are {}", with_hints(names, known), related(names.first().map_or("", String::as_str), known))]
    NoMetrics {
        /// The requested names.
        names: Vec<String>,
        /// The names that exist.
        known: Vec<String>,
    },
    /// A half-width in a unit other than its metric's.
    #[error("`{width}` is not a valid half-width for `{metric}`; use {allowed}")]
    Width {
        /// The requested width.
        width: String,
        /// The metric.
        metric: String,
        /// What would be allowed.
        allowed: &'static str,
    },
    /// Something that does not exist in the model.
    #[error("there is no {kind} `{name}`{}; there are `{}`", nearest(name, known), known.join("`, `"))]
    NoSuch {
        /// The kind of thing.
        kind: &'static str,
        /// The requested name.
        name: String,
        /// The names that exist.
        known: Vec<String>,
    },
    /// A workload without a rate.
    #[error(
        "the load of `{workload}` cannot be varied: its requests {source_kind}; a workload with \
         `arrivals` of `poisson`, `deterministic`, `renewal` or `mmpp` has a rate, and so has a \
         `trace` of counts"
    )]
    NoRate {
        /// The workload.
        workload: String,
        /// How its requests arrive.
        source_kind: &'static str,
    },
    /// A model without SLOs.
    #[error(
        "the model has no SLOs; add them under `slo`, or with `--set slo.availability=99.9%` and `--set \
         slo.latency.p99=300ms`"
    )]
    NoObjective,
    /// A model without a fault that ends.
    #[error("{why}; a trigger is a fault with `at` and `for` that ends well before the run does")]
    NoTrigger {
        /// What is wrong with its faults.
        why: String,
    },
    /// A model without a number that can be sized.
    #[error("there is nothing to size: {why}")]
    NoSize {
        /// Why not.
        why: String,
    },
    /// An experiment or a goal that cannot be tuned.
    #[error("{why}")]
    NoTuning {
        /// Why not.
        why: String,
    },
    /// A model that is not valid with the changes that a search has made.
    #[error("{0}")]
    InvalidModel(model::Report),
    /// A model in which no fault can be tried.
    #[error("there are no faults to try: {why}")]
    NoFaults {
        /// Why not.
        why: String,
    },
    /// A model that is not valid under the conditions of a review.
    #[error("the model cannot be reviewed: {why}")]
    NoReview {
        /// Why not.
        why: String,
    },
    /// A run that cannot be simulated in parts.
    #[error("the run cannot be split: {why}")]
    NoParts {
        /// Why not, and what to do.
        why: String,
    },
    /// A model whose callers need more memory for what they know of instances than there is.
    #[error(
        "the model needs {gigabytes:.1} GB of memory, which this process cannot get: each of the {callers} instances \
         of `{caller}` keeps a record of each of the {instances} instances of `{service}`, for its `{key}`; simulate \
         fewer instances under less load, or remove `services.{service}.{key}`"
    )]
    TooLarge {
        /// For all services.
        gigabytes: f64,
        /// The calling service that needs most.
        caller: String,
        /// Its instances.
        callers: u32,
        /// The service that it calls.
        service: String,
        /// The instances of that.
        instances: u32,
        /// The setting that needs most.
        key: &'static str,
    },
    /// A file could not be written.
    #[error("cannot write `{}`: {source}; {}", path.display(), way_out(source))]
    Output {
        /// The file or folder.
        path: PathBuf,
        /// The error of the operating system.
        source: io::Error,
    },
    /// A file that would be replaced, but was not written by stormglass, or was changed since.
    #[error(
        "`{}` was not written by stormglass, or was changed since, and is not replaced; choose another path with `--out`",
        path.display()
    )]
    NotOurs {
        /// The file.
        path: PathBuf,
    },
    /// A folder, or a file in it, that is not the result of a command.
    #[error("cannot read `{}`: {why}; {way_out}", path.display())]
    Folder {
        /// The folder or file.
        path: PathBuf,
        /// What is wrong with it.
        why: String,
        /// What to do.
        way_out: String,
    },
}

impl StudyError {
    pub fn no_such(
        kind: &'static str,
        name: &str,
        known: impl IntoIterator<Item = String>,
    ) -> Self {
        Self::NoSuch {
            kind,
            name: name.to_owned(),
            known: known.into_iter().collect(),
        }
    }
}

/// The largest number of metrics that an error lists.
const MAX_LISTED: usize = 20;

/// The metrics of what a wrong name begins with, such as a service, or all of them if there is no such thing.
pub fn related(name: &str, known: &[String]) -> String {
    let whole = format!("{name}.");
    let scopes = whole.rmatch_indices('.').map(|(at, _)| &whole[..=at]);
    let of = |scope| Vec::from_iter(known.iter().filter(|one| one.starts_with(scope)));
    let near = scopes.chain([""]).map(of).find(|near| !near.is_empty());
    let near = near.unwrap_or_default();
    let mut names = near.iter().take(MAX_LISTED).map(|name| format!("`{name}`"));
    let names = names.join(", ");
    match known.len() - near.len().min(MAX_LISTED) {
        0 => names,
        more => format!(
            "{names} and {more} more; `stormglass run FILE --format json` lists all under `metrics`"
        ),
    }
}

fn with_hints(names: &[String], known: &[String]) -> String {
    names
        .iter()
        .map(|name| format!("`{name}`{}", nearest(name, known)))
        .join(", ")
}

/// A hint at the most similar name; empty if none is similar.
fn nearest(word: &str, known: &[String]) -> String {
    let distance = |name: &String| strsim::damerau_levenshtein(word, name);
    let nearest = known.iter().min_by_key(|name| distance(name));
    let nearest = nearest.filter(|name| distance(name) <= name.chars().count().div_ceil(3));
    // `lost_writes` is `lost_writes.count`, and `db.utilization` is `services.db.utilization`.
    let (start, end) = (format!("{word}."), format!(".{word}"));
    let longer = known.iter().find(|name| name.starts_with(&start));
    let found = longer
        .or(nearest)
        .or_else(|| known.iter().find(|name| name.ends_with(&end)));
    found.map_or_else(String::new, |name| format!(" (did you mean `{name}`?)"))
}

fn way_out(error: &io::Error) -> &'static str {
    match error.kind() {
        io::ErrorKind::StorageFull | io::ErrorKind::QuotaExceeded => {
            "free some disk space, or choose another folder with `--out`"
        }
        io::ErrorKind::PermissionDenied | io::ErrorKind::ReadOnlyFilesystem => {
            "choose a writable folder with `--out`"
        }
        _ => "choose another folder with `--out`",
    }
}
