//! The charts of a run. A new chart is a file that gives a [`Picture`], and a line in the list below.

pub mod anatomy;
pub(crate) mod availability;
pub mod cascade;
pub mod failures;
pub mod graph;
mod instances;
pub mod latency;
mod limits;
mod nodes;
pub(crate) mod over_time;
pub mod queues;
mod retries;
pub mod tail;
mod traffic;
pub mod workloads;

use super::text::verdict::{headline, missed};
use crate::explain;
use media::Error;
use media::chart::plot::FAILING;
use media::chart::{Chart, Picture, slide};
use media::style::Tone;
use media::units::{joined, listed, percent};
use media::words::slo::name;
use study::record::RunRecord;

/// The charts of a run, in the order in which people look for them. A chart without data is left out.
const OF_A_RUN: [fn(&RunRecord) -> Option<Picture>; 12] = [
    latency::picture,
    availability::picture,
    failures::picture,
    queues::picture,
    instances::picture,
    nodes::picture,
    limits::picture,
    anatomy::picture,
    cascade::picture,
    tail::ccdf,
    tail::percentiles,
    explain::chart::of_run,
];

/// The charts of a run.
///
/// # Errors
/// When one cannot be drawn, which is a defect of this crate.
pub fn draw(record: &RunRecord) -> Result<Vec<Chart>, Error> {
    slide::draw_all(&pictures(record), &alarm(record))
}

pub fn pictures(record: &RunRecord) -> Vec<Picture> {
    OF_A_RUN.iter().filter_map(|of| of(record)).collect()
}

/// `objective missed: p99 of admins · 56 % of the requests of shoppers failed`.
pub fn alarm(record: &RunRecord) -> String {
    let is_several = record.workloads.len() > 1;
    let of = |workload: &str| {
        let is_only = !is_several && record.workloads.contains_key(workload);
        if is_only {
            String::new()
        } else {
            format!(" of {workload}")
        }
    };
    let missed = missed(record).map(|one| name(one) + &of(&one.workload));
    // Names of workloads may be long.
    let most = if is_several { 1 } else { 3 };
    let verdict = match (listed(missed, most, ", "), headline(record)) {
        (Some(missed), _) => format!("SLO missed: {missed}"),
        (None, (words, tone)) if tone != Tone::Good && tone != Tone::Heading => {
            words.replace('`', "")
        }
        _ => String::new(),
    };
    let shares = (record.workloads.iter())
        .filter_map(|(name, w)| Some((name, 1.0 - w.mean("availability")?)));
    let worst = shares.max_by(|a, b| a.1.total_cmp(&b.1));
    let failed = worst.filter(|(_, share)| *share > FAILING);
    let failed = failed
        .map(|(name, share)| format!("{} of the requests{} failed", percent(share), of(name)));
    joined(&[verdict, failed.unwrap_or_default()], " · ")
}
