//! The page's section on the damage that spreads from faults, or outlasts them.

use crate::media::document::Document;
use crate::units::{joined, listed, percent, three_digits};
use crate::words::slo::recovery;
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
        mean("amplification")
            .map(|factor| format!("peak load on a service ×{}", three_digits(factor))),
    ];
    doc.say(&joined(&spread.map(Option::unwrap_or_default), " · "));
}
