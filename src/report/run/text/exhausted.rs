//! Resources that were used up, one line for each below the services: workers, cores, connections, queues.

use super::components::MIN_WAIT;
use crate::media::document::Document;
use crate::style::Tone;
use crate::units::{only_if, percent, seconds};
use study::record::{Exhausted, Feature, Resource, RunRecord};

/// The largest number of lines; the files have all.
const MAX_LINES: usize = 6;
/// Resources that were used up for a smaller share of the time are only in the files.
const MIN_TIME: f64 = 0.01;

pub(super) fn write(record: &RunRecord, doc: &mut Document) {
    // If a service waits for its node's cores, this time is undercounted. The table of services shows that wait instead.
    let is_starved = |it: &Exhausted| {
        let wait = record
            .services
            .get(&it.service)
            .and_then(|it| it.mean("cpu.wait"));
        it.resource == Resource::Cores && wait >= Some(MIN_WAIT)
    };
    let mut long = record
        .exhausted
        .iter()
        .filter(|e| e.time >= MIN_TIME && !is_starved(e));
    for exhausted in long.clone().take(MAX_LINES) {
        doc.item(Tone::Warning, 2, &format!("! {}", words(exhausted, record)));
    }
    if long.any(|it| it.resource != Resource::Quota) {
        let (least, after) = (
            seconds(Exhausted::MIN_WINDOWS as f64 * record.series.window_s),
            only_if(record.warmup_s > 0.0, " after the warm-up"),
        );
        let note = format!(
            "only periods of {least} or more{after} are counted, over all instances together"
        );
        doc.paragraph(Tone::Faint, 4, &note);
    }
}

/// `web ran out of workers for 40 % of the time, first after 20 s; its cores are 41 % busy on average`.
fn words(exhausted: &Exhausted, record: &RunRecord) -> String {
    let Exhausted { service, .. } = exhausted;
    let lacks_cores = record
        .exhausted
        .iter()
        .any(|it| (&it.service, it.resource) == (service, Resource::Cores));
    let what = match (exhausted.resource, &exhausted.call) {
        (Resource::Queue, _) => format!("the queue of {service} stayed full"),
        (Resource::Connections, Some(call)) => {
            format!("{service} ran out of bulkhead slots for {call}")
        }
        (Resource::Connections, None) => {
            let pool = exhausted.pool.as_deref().unwrap_or_default();
            format!("{service} ran out of connections in its pool {pool}")
        }
        (resource, _) => format!("{service} ran out of {resource}"),
    };
    // Where both run out, only the cores count.
    let further = only_if(
        exhausted.resource == Resource::Workers && lacks_cores,
        "a further ",
    );
    let first = match exhausted.since_s {
        0.0 => format!("within {}", seconds(record.series.window_s)),
        since => format!("after {}", seconds(since)),
    };
    let time = percent(exhausted.time);
    let mut words = format!("{what} for {further}{time} of the time, first {first}");
    // If the cores were the limit, they would be listed as the exhausted resource instead.
    let cores = record.services.get(service);
    // Then the utilization is a share of fewer cores.
    let settings = record
        .causes
        .settings
        .as_ref()
        .and_then(|it| it.services.get(service));
    let has_spare_cores = settings.is_some_and(|it| it.features.contains(&Feature::SpareCores));
    let cores = cores
        .filter(|s| s.get("workers_held").is_some() && !has_spare_cores)
        .and_then(|s| s.mean("utilization"));
    if let (Resource::Workers, Some(busy)) = (exhausted.resource, cores) {
        words.push_str(&format!("; its mean CPU utilization is {}", percent(busy)));
    }
    words
}
