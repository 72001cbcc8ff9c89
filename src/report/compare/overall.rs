//! The title of a change. It follows from what users get, and from the objectives; counters within the system do not count.

use super::sentences::{consistency, harm, is_doubtful, is_load, is_significant};
use crate::style::Tone;
use study::compare::{Comparison, Difference, SettingRecord, Verdict};
use study::is_of_workload;
use study::objectives::Verdict::{Met, Missed};

/// The differences of a setting in a few words.
pub(super) fn overall(
    record: &Comparison,
    setting: &SettingRecord,
    all: &[&Difference],
) -> (Tone, String) {
    let affects_users = |d: &Difference| {
        let is_delay = d.metric.starts_with("queues.") && d.metric.contains(".delay.")
            || d.metric.starts_with("orders.completion.");
        is_of_workload(&d.metric)
            || harm(&d.metric).is_some()
            || consistency(&d.metric).is_some()
            || is_delay
    };
    // If no compared metric affects users, the title is based on all of them.
    let only_counters = !all.iter().any(|d| affects_users(d));
    let counted = Vec::from_iter(all.iter().filter(|d| affects_users(d) || only_counters));
    let with = |verdict| {
        let all = counted.iter().filter(move |d| d.verdict == verdict);
        Vec::from_iter(all.filter(|d| !is_doubtful(record, d) && !is_load(record, d)))
    };
    let (gains, losses) = (with(Verdict::Better), with(Verdict::Worse));
    let [before, now] =
        [&record.settings[0], setting].map(|it| Some(it.objectives.as_ref()?.verdict));
    let is_latency = |d: &Difference| d.metric.contains(".latency.");
    // A higher latency does not cancel other gains as long as it meets its objective.
    let is_worth_it = gains.iter().any(|d| !is_latency(d))
        && losses
            .iter()
            .all(|d| is_latency(d) && meets_latency_objectives(setting, d));
    let (tone, words) = match (!gains.is_empty(), !losses.is_empty()) {
        // The same fault fails a smaller share of a longer run, which would look like a gain.
        _ if setting.simulated_s != record.settings[0].simulated_s => {
            (Tone::Plain, "not judged, as the runs differ in length")
        }
        (true, false) => (Tone::Good, "better"),
        (false, true) => (Tone::Bad, "worse"),
        (true, true) if (before, now) == (Some(Met), Some(Missed)) => (Tone::Bad, "worse"),
        (true, true) if (before, now) == (Some(Missed), Some(Met)) || is_worth_it => {
            (Tone::Good, "better")
        }
        (true, true) => (Tone::Plain, "better in some ways, worse in others"),
        _ if counted.iter().any(|d| is_significant(d)) => {
            (Tone::Plain, "different, but not clearly better or worse")
        }
        _ if all.iter().any(|d| is_significant(d)) => {
            (Tone::Plain, "no significant difference for users")
        }
        _ => (Tone::Plain, "no significant difference"),
    };
    match now {
        Some(Missed) if tone == Tone::Good => (
            Tone::Warning,
            format!("{words}, but it misses an objective"),
        ),
        Some(Missed) => (Tone::Bad, format!("{words}; it misses an objective")),
        _ => (tone, words.to_owned()),
    }
}

/// Whether the workload of a latency has objectives for its latencies, and meets them.
fn meets_latency_objectives(setting: &SettingRecord, latency: &Difference) -> bool {
    let (stem, _) = latency.metric.rsplit_once('.').unwrap_or_default();
    let all = setting.objectives.iter().flat_map(|of| &of.objectives);
    let mut own = all
        .filter(|it| it.objective.metric().starts_with(stem))
        .peekable();
    own.peek().is_some() && own.all(|it| it.verdict == Met)
}
