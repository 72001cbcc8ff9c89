//! `details.json`: the parts of a run that are not in `result.json`.

use diagnosis::settings::written::named_limits;
use record::limits::{Limit, Limits, WrittenEvent};
use record::profile::Profile;
use record::{Causes, Clues, InstanceSeries, RunRecord, Series, SlowSeries, Topology};
use serde::{Deserialize, Serialize};
use std::borrow::Cow;
use std::collections::BTreeMap;

/// Folders with another format have to be created again.
pub(super) const DETAILS_FORMAT: u32 = 1;

type ByName<'a, T> = Cow<'a, BTreeMap<String, T>>;

/// The file. Earlier releases did not write the keys that have a default.
#[derive(Serialize, Deserialize)]
pub(super) struct Details<'a> {
    pub(super) details_format: u32,
    series: Cow<'a, Series>,
    topology: Cow<'a, Topology>,
    causes: Cow<'a, Causes>,
    #[serde(default)]
    profiles: ByName<'a, Profile>,
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    instances: ByName<'a, InstanceSeries>,
    #[serde(default)]
    limits: Cow<'a, [Limit]>,
    #[serde(default)]
    events: Cow<'a, [WrittenEvent]>,
    #[serde(default)]
    further_series: FurtherSeries<'a>,
}

/// The fields of [`Series`] that the file has under a key of their own.
#[derive(Default, Serialize, Deserialize)]
struct FurtherSeries<'a> {
    slow: ByName<'a, SlowSeries>,
    workers: ByName<'a, Vec<f64>>,
    pools: ByName<'a, Vec<f64>>,
}

impl<'a> Details<'a> {
    pub(super) fn of(record: &'a RunRecord) -> Self {
        Self {
            details_format: DETAILS_FORMAT,
            series: Cow::Borrowed(&record.series),
            topology: Cow::Borrowed(&record.topology),
            causes: Cow::Borrowed(&record.causes),
            profiles: Cow::Borrowed(&record.clues.profiles),
            instances: Cow::Borrowed(&record.series.instances),
            limits: Cow::Borrowed(named_limits(record)),
            events: Cow::Borrowed(&record.clues.limits.events),
            further_series: FurtherSeries {
                slow: Cow::Borrowed(&record.series.slow),
                workers: Cow::Borrowed(&record.series.workers),
                pools: Cow::Borrowed(&record.series.pools),
            },
        }
    }

    pub(super) fn add_to(self, record: &mut RunRecord) {
        record.series = Series {
            instances: self.instances.into_owned(),
            slow: self.further_series.slow.into_owned(),
            workers: self.further_series.workers.into_owned(),
            pools: self.further_series.pools.into_owned(),
            ..self.series.into_owned()
        };
        record.topology = self.topology.into_owned();
        record.causes = self.causes.into_owned();
        let limits = Limits {
            written: None,
            found: self.limits.into_owned().into(),
            events: self.events.into_owned(),
        };
        record.clues = Clues {
            profiles: self.profiles.into_owned(),
            limits: limits.into(),
        };
    }
}
