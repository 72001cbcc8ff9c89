//! The title of a change. It follows from what users get, and from the objectives; counters within the system do not count.

use super::sentences::{
    effect_size, is_consistency, is_doubtful, is_implied, is_load, is_significant, key, several,
};
use media::style::Tone;
use media::units::listed;
use media::words::metric::{from_to, metric};
use study::compare::{Comparison, Difference, SettingRecord, Verdict};
use study::objectives::Compliance;
use study::objectives::Verdict::{Met, Missed};
use study::{Figure, Kind, at_stake};

/// The title of a setting.
pub struct Overall<'r> {
    pub(crate) tone: Tone,
    /// `better: availability rises from 83.4 % to 100 %`.
    pub words: String,
    /// The largest of the differences that decide.
    pub largest: Option<&'r Difference>,
}

/// The differences of a setting in a few words.
pub fn overall<'r>(record: &'r Comparison, setting: &SettingRecord) -> Overall<'r> {
    let all = Vec::from_iter(
        record
            .differences
            .iter()
            .filter(|d| d.setting == setting.name),
    );
    let affects_users = |d: &Difference| {
        let key = key(d);
        key.kind == Kind::Workload
            || key.harm().is_some()
            || is_consistency(key.figure)
            || matches!(
                key.figure,
                Figure::Delay(_) | Figure::Completion(_) | Figure::LostWork
            )
    };
    // If no compared metric affects users, the title is based on all of them.
    let only_counters = !all.iter().any(|d| affects_users(d));
    let counted = Vec::from_iter(
        all.iter()
            .copied()
            .filter(|d| affects_users(d) || only_counters),
    );
    let with =
        |verdict| {
            let all = counted
                .iter()
                .copied()
                .filter(move |d| d.verdict == verdict);
            Vec::from_iter(all.filter(|d| {
                !is_doubtful(record, d) && !is_load(record, d) && !is_implied(record, d)
            }))
        };
    let (gains, losses) = (with(Verdict::Better), with(Verdict::Worse));
    let [before, now] =
        [&record.settings[0], setting].map(|it| Some(it.objectives.as_ref()?.verdict));
    let is_latency = |d: &Difference| matches!(key(d).figure, Figure::Latency(_));
    // A higher latency does not cancel other gains as long as it meets its objective.
    let is_worth_it = gains.iter().any(|d| !is_latency(d))
        && losses
            .iter()
            .all(|d| is_latency(d) && meets_latency_objectives(setting, d));
    // The share of runs that recover often goes from none to all, which would outweigh what users notice.
    let weight = |d: &Difference| {
        if key(d).figure == Figure::Recovered {
            0.0
        } else {
            effect_size(d)
        }
    };
    // The SLO at stake comes first, and then any other metric with an SLO.
    let slos = [&record.settings[0], setting].map(|it| it.objectives.as_ref());
    let standing = |d: &Difference, slos: Option<&Compliance>| {
        let stake = slos.and_then(|all| at_stake(&all.objectives));
        let is_at_stake =
            stake.is_some_and(|slo| slo.objective.metric() == d.metric && slo.verdict != Met);
        (
            is_at_stake,
            slos.is_some_and(|all| all.target(&d.metric).is_some()),
        )
    };
    let largest = |of: &[&'r Difference], slos| {
        of.iter().copied().max_by(|a, b| {
            let by_slos = standing(a, slos).cmp(&standing(b, slos));
            by_slos.then(weight(a).total_cmp(&weight(b)))
        })
    };
    let (gain, loss) = (largest(&gains, slos[0]), largest(&losses, slos[1]));
    let better = (Tone::Good, "better", [gain, None]);
    let worse = (Tone::Bad, "worse", [loss, None]);
    let plain = |words| (Tone::Plain, words, [None; 2]);
    let (tone, words, deciding) = match (gain.is_some(), loss.is_some()) {
        // The same fault fails a smaller share of a longer run, which would look like a gain.
        _ if setting.simulated_s != record.settings[0].simulated_s => {
            plain("not judged, as the runs differ in length")
        }
        (true, false) => better,
        (false, true) => worse,
        (true, true) if (before, now) == (Some(Met), Some(Missed)) => worse,
        (true, true) if (before, now) == (Some(Missed), Some(Met)) || is_worth_it => better,
        (true, true) => (Tone::Plain, "a trade-off", [gain, loss]),
        _ if counted.iter().any(|d| is_significant(d)) => {
            plain("different, but not clearly better or worse")
        }
        _ if all.iter().any(|d| is_significant(d)) => plain("no significant difference for users"),
        _ => plain("no significant difference"),
    };
    let deciding = Vec::from_iter(deciding.into_iter().flatten());
    let effect = |d: &&Difference| {
        Some(from_to(
            &metric(&d.metric, several(record)),
            d.unit,
            d.baseline?,
            d.value?,
        ))
    };
    let words = match listed(deciding.iter().filter_map(effect), 2, ", but ") {
        Some(effects) => format!("{words}: {effects}"),
        None => words.to_owned(),
    };
    let (tone, words) = match now {
        Some(Missed) if tone == Tone::Good => {
            (Tone::Warning, format!("{words}, but an SLO is missed"))
        }
        Some(Missed) => (Tone::Bad, format!("{words}; an SLO is missed")),
        Some(Met) if before == Some(Missed) && tone == Tone::Good => {
            (tone, format!("{words}, and all SLOs are now met"))
        }
        _ => (tone, words),
    };
    Overall {
        tone,
        words,
        largest: largest(&deciding, slos[0]),
    }
}

/// Whether the workload of a latency has objectives for its latencies, and meets them.
fn meets_latency_objectives(setting: &SettingRecord, latency: &Difference) -> bool {
    let all = setting.objectives.iter().flat_map(|of| &of.objectives);
    let mut own = all
        .filter(|slo| {
            slo.objective.workload == key(latency).component && slo.objective.unit == latency.unit
        })
        .peekable();
    own.peek().is_some() && own.all(|it| it.verdict == Met)
}
