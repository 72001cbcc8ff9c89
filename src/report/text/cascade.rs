//! The page's section on the damage that spreads from faults, or outlasts them.

use crate::document::Document;
use crate::units::{joined, listed, milliseconds, percent, three_digits};
use study::internal::Recovered;
use study::record::RunRecord;

/// The most workloads and queues whose recovery is named.
const MAX_NAMED: usize = 3;

pub(super) fn write(record: &RunRecord, doc: &mut Document) {
    let mean = |name: &str| record.metrics.get(&format!("cascade.{name}"))?.mean;
    let Some(services) = mean("services") else {
        return;
    };
    doc.heading("Cascade");
    let mut all = Vec::from_iter(Recovered::all(record));
    all.sort_by(|(_, a), (_, b)| {
        (a.share, b.time_ms)
            .partial_cmp(&(b.share, a.time_ms))
            .expect("means are numbers")
    });
    let recoveries = listed(
        all.iter()
            .map(|(name, own)| format!("{name} {}", recovery(own))),
        MAX_NAMED,
        "; ",
    );
    doc.say(
        recoveries
            .as_deref()
            .unwrap_or("recovery is not known: no fault ends well before the run does"),
    );
    let spread = [
        mean("collateral").map(|share| format!("collateral failures {}", percent(share))),
        Some(format!(
            "other services affected {}",
            three_digits(services)
        )),
        mean("amplification").map(|factor| format!("load amplification ×{}", three_digits(factor))),
    ];
    doc.say(&joined(&spread.map(Option::unwrap_or_default), " · "));
}

/// What follows the name of a workload: `recovers 12 s after the fault`.
pub(super) fn recovery(&Recovered { share, time_ms }: &Recovered) -> String {
    match time_ms {
        None => "does not recover by the end of the run".to_owned(),
        Some(ms) if share < 1.0 => format!(
            "recovers in only {} of the replications, after {}",
            percent(share),
            milliseconds(ms)
        ),
        Some(0.0) => "is healthy when the fault ends".to_owned(),
        Some(ms) => format!("recovers {} after the fault", milliseconds(ms)),
    }
}
