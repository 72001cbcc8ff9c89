//! Which files of a folder stormglass has written, and are unchanged since.
//!
//! Every result has one file that determines its kind. It has a [`Checksums`] of all files that were written with
//! it.

use crate::migration::format_1;
use crate::output::atomic_swap::{exists, is_plain};
use crate::output::checksums::Checksums;
use crate::output::read_json;
use serde_json::Value;
use std::fs;
use std::path::Path;

/// The kind of a result.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ResultKind {
    /// From `stormglass run`.
    Run,
    /// From `stormglass sweep` or `merge`.
    Sweep,
    /// From `stormglass compare`.
    Comparison,
    /// From `stormglass compare --under-faults`.
    Change,
    /// From `stormglass capacity`.
    Capacity,
    /// From `stormglass stability`.
    Stability,
    /// From `stormglass trace`.
    Traces,
    /// From `stormglass size`.
    Size,
    /// From `stormglass tune`.
    Tune,
    /// From `stormglass weakest`.
    Weakest,
    /// From `stormglass review`.
    Review,
    /// From `stormglass explain`.
    Explanation,
}

/// The result of a command in a folder.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct ResultFiles {
    pub(crate) kind: ResultKind,
    /// The model files, or the experiment, by the given paths; empty if they were not recorded.
    pub(crate) from: Vec<String>,
    /// Whether its command ran to its end.
    pub(crate) is_finished: bool,
    /// The names of its files.
    pub(crate) names: Vec<String>,
    /// The files that are unchanged.
    pub(crate) intact: Vec<String>,
}

impl ResultKind {
    pub(crate) const ALL: [Self; 12] = [
        Self::Run,
        Self::Sweep,
        Self::Comparison,
        Self::Change,
        Self::Capacity,
        Self::Stability,
        Self::Traces,
        Self::Size,
        Self::Tune,
        Self::Weakest,
        Self::Review,
        Self::Explanation,
    ];

    /// The file that determines this kind of result.
    pub fn file(self) -> &'static str {
        self.always()[0]
    }

    /// The command that creates it.
    pub fn command(self) -> &'static str {
        match self {
            Self::Run => "run",
            Self::Sweep => "sweep",
            Self::Comparison => "compare",
            Self::Change => "compare --under-faults",
            Self::Capacity => "capacity",
            Self::Stability => "stability",
            Self::Traces => "trace",
            Self::Size => "size",
            Self::Tune => "tune",
            Self::Weakest => "weakest",
            Self::Review => "review",
            Self::Explanation => "explain",
        }
    }

    /// Files that every result of this kind has; the first is the one that determines it.
    pub fn always(self) -> &'static [&'static str] {
        match self {
            Self::Run => &[
                "result.json",
                "details.json",
                "manifest.json",
                "model.yaml",
                "summary.csv",
                "timeseries.csv",
                "latency.svg",
                "latency.png",
                "availability.svg",
                "availability.png",
                "ccdf.svg",
                "ccdf.png",
                "percentiles.svg",
                "percentiles.png",
            ],
            Self::Sweep => &[
                "sweep.json",
                "manifest.json",
                "sweep.csv",
                "replications.csv",
            ],
            Self::Comparison => &[
                "comparison.json",
                "differences.csv",
                "replications.csv",
                "differences.svg",
                "differences.png",
            ],
            Self::Change => &["change.json", "change.csv", "change.md"],
            Self::Capacity => &["capacity.json", "capacity.csv"],
            Self::Stability => &[
                "stability.json",
                "stability.csv",
                "stability.svg",
                "stability.png",
            ],
            Self::Traces => &["traces.chrome.json", "traces.otlp.json"],
            Self::Size => &["size.json", "size.csv", "size.svg", "size.png"],
            Self::Tune => &["tune.json", "tune.csv", "tune.svg", "tune.png"],
            Self::Weakest => &["weakest.json", "weakest.csv"],
            Self::Review => &["review.json", "review.html", "recommendations.csv"],
            Self::Explanation => &["explanation.json"],
        }
    }
}

/// The results in a folder, each kind once.
pub(crate) fn results_in(folder: &Path) -> Vec<ResultFiles> {
    let kinds = ResultKind::ALL.into_iter();
    kinds.filter_map(|kind| result_in(folder, kind)).collect()
}

fn result_in(folder: &Path, kind: ResultKind) -> Option<ResultFiles> {
    let path = folder.join(kind.file());
    let checksums = match Checksums::at_the_end(&path) {
        Some(checksums) => checksums,
        None => {
            // It is of format 1, or the user has formatted it anew.
            let value: Value = read_json(&path)?;
            let Some(checksums) = value.get("folder") else {
                return format_1::files(folder, kind, &value);
            };
            serde_json::from_str(&checksums.to_string()).ok()?
        }
    };
    // The user may have changed the list.
    let names = Vec::from_iter(checksums.names().filter(|name| is_plain(name)).cloned());
    let is_intact = |name: &&String| checksums.is_intact(folder, name, kind.file());
    Some(ResultFiles {
        kind,
        intact: names.iter().filter(is_intact).cloned().collect(),
        names,
        is_finished: !checksums.partial,
        from: checksums.from,
    })
}

/// The first of these files that exists, was not written by stormglass, and differs from the new content.
pub(crate) fn conflicting_file<'n>(
    folder: &Path,
    ours: &[ResultFiles],
    coming: impl IntoIterator<Item = (&'n str, Option<&'n [u8]>)>,
) -> Option<String> {
    let is_ours = |name: &str| {
        let mut all = ours.iter().flat_map(|existing| &existing.intact);
        all.any(|own| own == name)
    };
    let mut coming = coming.into_iter();
    let found = coming.find(|(name, bytes)| {
        exists(&folder.join(name)) && !is_ours(name) && !is_same(folder, name, *bytes)
    });
    found.map(|(name, _)| name.to_owned())
}

/// Whether a file has exactly these bytes.
fn is_same(folder: &Path, name: &str, bytes: Option<&[u8]>) -> bool {
    bytes.is_some_and(|bytes| fs::read(folder.join(name)).is_ok_and(|there| there == bytes))
}
