//! How often faults happen and how long they last: as the model states under `failure_rates`, or else assumed.

use crate::is_within;
use model::{Dimension, Sources, parse_quantity};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Seconds of a year of 365 days.
pub(crate) const YEAR: f64 = 365.0 * DAY;
const DAY: f64 = 24.0 * HOUR;
const HOUR: f64 = 60.0 * MINUTE;
const MINUTE: f64 = 60.0;

/// The section of a model.
pub(crate) const SECTION: &str = "failure_rates";

/// The defaults: key, `mtbf`, `mttr`, and the source of those that have one. The others are guesses.
/// Other faults happen only if they are stated.
///
/// `node.refusing` is near Ford et al. (OSDI 2010), as others quote them: a storage node is out for 15 min or more every
/// 4.3 months, including planned reboots. `bad_push` is one in ten weekly deployments; in summaries of DORA 2024, only the
/// best teams recover within an hour.
const DEFAULTS: &[(&str, f64, f64, Option<&str>)] = &[
    ("instance.refusing", 30.0 * DAY, 5.0 * MINUTE, None),
    ("instance.silent", YEAR, 15.0 * MINUTE, None),
    ("instance.slow", YEAR, 15.0 * MINUTE, None),
    ("instance.failing", YEAR, 15.0 * MINUTE, None),
    ("node.refusing", 122.0 * DAY, 15.0 * MINUTE, None),
    ("node.silent", YEAR, 15.0 * MINUTE, None),
    ("node.slow", YEAR, 15.0 * MINUTE, None),
    ("node.failing", 4.0 * YEAR, 15.0 * MINUTE, None),
    ("zone.refusing", YEAR, 4.0 * HOUR, Some(GOOGLE_CLOUD)),
    ("zone.silent", 4.0 * YEAR, HOUR, None),
    ("zone.slow", 4.0 * YEAR, HOUR, None),
    ("zone.failing", 4.0 * YEAR, HOUR, None),
    ("dependency.refusing", YEAR, 30.0 * MINUTE, None),
    ("dependency.silent", YEAR, 30.0 * MINUTE, None),
    ("dependency.slow", 90.0 * DAY, 30.0 * MINUTE, None),
    ("dependency.failing", YEAR, 30.0 * MINUTE, None),
    ("part.failing", 4.0 * YEAR, 30.0 * MINUTE, None),
    ("failover", YEAR, MINUTE, None),
    ("surge", 90.0 * DAY, 30.0 * MINUTE, None),
    ("restart", 7.0 * DAY, MINUTE, None),
    ("bad_push", 70.0 * DAY, 30.0 * MINUTE, None),
];
/// For any other key.
const OTHER: (f64, f64) = (YEAR, 15.0 * MINUTE);
const GOOGLE_CLOUD: &str = "the downtime is half of what Google Cloud's target for one zone, 99.9 %, allows; the frequency is a guess";

/// The default `factor` and `ratio`.
const FACTOR: f64 = 2.0;
const RATIO: f64 = 0.5;
/// The default of `manual_recovery`.
const MANUAL_RECOVERY: f64 = 30.0 * MINUTE;

/// How often a fault happens, and how long it lasts.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Rate {
    /// Where a model states it.
    pub key: String,
    /// The mean time from a repair to the next fault, in seconds.
    pub mtbf_s: f64,
    /// The mean time to repair, in seconds.
    pub mttr_s: f64,
    /// Whether either is a default, or is written as an assumption.
    pub assumed: bool,
    /// What the default follows from; null for a guess, and for a rate that the model states.
    pub source: Option<String>,
}

impl Rate {
    pub(crate) fn per_year(&self) -> f64 {
        YEAR / (self.mtbf_s + self.mttr_s)
    }

    /// The share of time in which the fault lasts.
    pub(crate) fn share(&self) -> f64 {
        self.mttr_s / (self.mtbf_s + self.mttr_s)
    }

    /// For a fault of the model that has no rate.
    pub(super) fn guessed(key: String) -> Self {
        Self::new(key, OTHER, true)
    }

    pub(super) fn new(key: String, (mtbf_s, mttr_s): (f64, f64), assumed: bool) -> Self {
        Self {
            key,
            mtbf_s,
            mttr_s,
            assumed,
            source: None,
        }
    }
}

/// A rate, and the sizes of its fault.
pub(super) struct Stated {
    pub(super) rate: Rate,
    pub(super) factor: f64,
    pub(super) ratio: f64,
}

/// What the model says of a key such as `instance.slow`, for one service or for all; `None` if that never happens.
pub(super) fn stated(sources: &Sources, service: Option<&str>, key: &str) -> Option<Stated> {
    let paths = paths_of(sources, service, key)?;
    let read = |field: &str| {
        let mut paths = paths.iter().map(|path| format!("{path}.{field}"));
        paths.find_map(|path| Some((number(sources, &path)?, is_assumed(sources, &path))))
    };
    let default = DEFAULTS.iter().find(|(known, ..)| *known == key);
    if default.is_none() && paths.is_empty() {
        return None;
    }
    let (mtbf_s, mttr_s) = default.map_or(OTHER, |(_, mtbf, mttr, _)| (*mtbf, *mttr));
    let source = default.and_then(|(.., source)| *source);
    let source = source.filter(|_| read("mtbf").or(read("mttr")).is_none());
    let mtbf = read("mtbf").unwrap_or((mtbf_s, true));
    // These have no `mttr`.
    let mttr = read("mttr").unwrap_or((mttr_s, !["restart", "failover"].contains(&key)));
    let path = paths.first().cloned();
    let path = path.unwrap_or_else(|| format!("{SECTION}.{key}"));
    Some(Stated {
        rate: Rate {
            source: source.map(str::to_owned),
            ..Rate::new(path, (mtbf.0, mttr.0), mtbf.1 || mttr.1)
        },
        factor: read("factor").map_or(FACTOR, |(factor, _)| factor),
        ratio: read("ratio").map_or(RATIO, |(ratio, _)| ratio),
    })
}

/// Where the model states a key, the most specific first; `None` if it says that this never happens.
pub(crate) fn paths_of(sources: &Sources, service: Option<&str>, key: &str) -> Option<Vec<String>> {
    let own = service.map(|name| format!("{SECTION}.services.{name}"));
    let mut paths = Vec::new();
    for section in own.as_deref().into_iter().chain([SECTION]) {
        let path = format!("{section}.{key}");
        let parent = path.rsplit_once('.').map_or("", |(parent, _)| parent);
        let is_none = |path: &str| sources.value(path).as_deref() == Some("none");
        if is_none(&path) || is_none(parent) {
            if paths.is_empty() {
                return None;
            }
        } else if sources.value(&path).is_some() {
            paths.push(path);
        }
    }
    Some(paths)
}

/// Seconds until a person ends a failure that outlives its fault, and whether that is assumed.
pub(crate) fn manual_recovery(sources: &Sources) -> (f64, bool) {
    let path = format!("{SECTION}.manual_recovery");
    number(sources, &path).map_or((MANUAL_RECOVERY, true), |seconds| {
        (seconds, is_assumed(sources, &path))
    })
}

/// Whether an assumption stands at a path, or within it.
pub(super) fn is_assumed(sources: &Sources, path: &str) -> bool {
    let mut paths = sources.assumptions().iter().flat_map(|one| &one.paths);
    paths.any(|own| is_within(own, path))
}

/// Durations are in seconds.
fn number(sources: &Sources, path: &str) -> Option<f64> {
    match parse_quantity(sources.value(path)?.trim_matches('"'))? {
        (Dimension::Duration, ms) => Some(ms / 1e3),
        (_, number) => Some(number),
    }
}
