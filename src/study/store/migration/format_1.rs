//! Folders of format 1 have no list of their files, so these are recognised by name.

use crate::output::ownership::{ResultFiles, ResultKind};
use crate::output::read_json;
use search::hash::sha256;
use serde_json::Value;
use sorted::Order;
use std::fs;
use std::path::Path;
use std::time::Duration;

/// The files of a result are written one after the other, within this time.
const WRITE_TIME: Duration = Duration::from_secs(10);

/// A result of format 1. Files that were changed after its last file belong to the user.
pub(crate) fn files(folder: &Path, kind: ResultKind, value: &Value) -> Option<ResultFiles> {
    let from: Vec<String> = match kind {
        ResultKind::Run => {
            value.get("fingerprint")?;
            Vec::from_iter(of_model(folder, "file"))
        }
        ResultKind::Sweep => vec![value["experiment"]["file"].as_str()?.to_owned()],
        ResultKind::Comparison => {
            let settings = value["settings"].as_array()?.iter();
            let files = settings.filter_map(|setting| setting["file"].as_str());
            files.map(str::to_owned).collect()
        }
        ResultKind::Capacity => value.get("cases").map(|_| Vec::new())?,
        ResultKind::Stability => value.get("settings").map(|_| Vec::new())?,
        ResultKind::Traces => value.get("traceEvents").map(|_| Vec::new())?,
        _ => return None,
    };
    let entries = fs::read_dir(folder).ok()?.flatten();
    let found = entries.filter_map(|entry| entry.file_name().into_string().ok());
    let known = |name: &String| {
        let fixed = kind.always().iter().chain(kind.optional_in_format_1());
        fixed.into_iter().any(|own| own == name) || kind.was_chart(name)
    };
    let mut names: Vec<String> = found.filter(known).collect();
    names.order();
    let written = fs::metadata(folder.join(kind.file())).and_then(|meta| meta.modified());
    let written = written.ok()?;
    let is_intact = |name: &&String| {
        let path = folder.join(name);
        let meta = path.symlink_metadata().ok().filter(|meta| meta.is_file());
        let time = meta.and_then(|meta| meta.modified().ok());
        let later = time.map(|time| time.duration_since(written).unwrap_or_default());
        let copy = *name != "model.yaml" || is_copy(folder, &from);
        later.is_some_and(|later| later < WRITE_TIME) && copy
    };
    Some(ResultFiles {
        kind,
        intact: names.iter().filter(is_intact).cloned().collect(),
        names,
        is_finished: true,
        from,
    })
}

/// Whether the `model.yaml` of a run of format 1 is a copy of its model, and not the model itself.
fn is_copy(folder: &Path, from: &[String]) -> bool {
    let [from] = from else {
        return false;
    };
    let copy = folder.join("model.yaml");
    let recorded = of_model(folder, "sha256");
    let same = recorded
        .is_some_and(|recorded| fs::read(&copy).is_ok_and(|bytes| sha256(&bytes) == recorded));
    let itself = match (fs::canonicalize(from), fs::canonicalize(&copy)) {
        (Ok(model), Ok(copy)) => model == copy,
        // The path may be relative to another folder, perhaps to this one.
        _ => from == "model.yaml" || from == "./model.yaml",
    };
    same && !itself
}

/// What the manifest of a run says about its model.
fn of_model(folder: &Path, key: &str) -> Option<String> {
    let manifest: Value = read_json(&folder.join("manifest.json"))?;
    Some(manifest["model"][key].as_str()?.to_owned())
}

impl ResultKind {
    /// Further files in folders of format 1. This list never grows.
    fn optional_in_format_1(self) -> &'static [&'static str] {
        match self {
            Self::Run => &[
                "queues.csv",
                "transactions.csv",
                "groups.csv",
                "deployments.csv",
                "failures.svg",
                "failures.png",
                "anatomy.svg",
                "anatomy.png",
                "cascade.svg",
                "cascade.png",
            ],
            Self::Sweep => &[
                "sweep.parquet",
                "replications.parquet",
                "lines.svg",
                "lines.png",
                "rows.svg",
                "rows.png",
            ],
            Self::Capacity => &[
                "capacity.parquet",
                "latency_load.svg",
                "latency_load.png",
                "availability_load.svg",
                "availability_load.png",
            ],
            Self::Stability => &["stability.parquet"],
            _ => &[],
        }
    }

    /// Whether a sweep of format 1 had a chart of this name: there was one for each of some metrics.
    fn was_chart(self, name: &str) -> bool {
        let drawn = name.ends_with(".svg") || name.ends_with(".png");
        let of_metric = name.starts_with("heatmap-") || name.starts_with("scatter-");
        self == Self::Sweep && drawn && of_metric
    }
}
