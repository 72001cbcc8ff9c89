//! Decides whether an event is a cause, by comparing the run with one without that event.

use super::content::cure::{CureSearch, LeftOut};
use super::content::diagnosis::{Incident, Symptom, Tail};
use super::content::explanation::{Burst, Explanation};
use super::evidence::bursts::{MIN_SHARE_OF_BURST, unintended};
use super::evidence::view::View;
use measure::figures::times::Statistic;
use measure::key::{Figure, MetricKey};
use record::profile::queue_of;
use record::{FaultSpan, RunRecord};

/// An event is a cause only if leaving it out prevents this share of the harm; the second if the evidence does not name it,
/// as any change may move a chance episode.
const MIN_SPARED: (f64, f64) = (0.25, 0.5);
/// Two counts differ by more than chance from so many standard deviations on.
const CLEAR: f64 = 3.0;

impl Explanation {
    /// Sets `is_cause` in the `left_out` of a search, and measures the onset and end of each burst from its causes.
    pub fn check_causes(&mut self, record: &RunRecord, search: &mut CureSearch) {
        for it in &mut search.left_out {
            let bursts = self.bursts.iter().enumerate();
            it.is_cause = Vec::from_iter(bursts.map(|burst| is_cause(record, it, burst)));
        }
        for (at, burst) in self.bursts.iter_mut().enumerate() {
            let checked = search
                .left_out
                .iter()
                .filter(|it| it.is_cause[at].is_some());
            if checked.clone().next().is_some() {
                let causes = checked.filter(|it| it.is_cause[at] == Some(true));
                time_by(record, &Vec::from_iter(causes), burst);
            }
        }
    }
}

/// `None` if the event begins after the burst, or if the rerun has no requests during the burst.
pub fn is_cause(record: &RunRecord, it: &LeftOut, (at, burst): (usize, &Burst)) -> Option<bool> {
    let first = spans(record, it).next();
    if first.is_some_and(|span| span.from_s >= burst.to_s) || it.requests[at] == 0 {
        return None;
    }
    // If the rerun has fewer requests, its failures are scaled up to the same number.
    let (failed, ended) = (it.failed[at] as f64, it.requests[at] as f64);
    let without = failed * (burst.requests as f64 / ended).max(1.0);
    let spared = burst.failed as f64 - without;
    let own = burst.roots.iter().filter(|root| root.label == it.cause);
    let met = own.map(|root| root.failed).sum::<u64>() as f64;
    let is_met = first.is_some() && met >= MIN_SHARE_OF_BURST * burst.failed as f64;
    let all: u64 = unintended(record).map(|row| row.count).sum();
    let (all, left) = (all as f64, it.failed_in_all as f64);
    let burst_shrinks = spared > CLEAR * (burst.failed as f64 + without).sqrt();
    let is_not_moved = all - left >= MIN_SPARED.0 * spared;
    let run_is_cured = left < MIN_SPARED.0 * all && all - left > CLEAR * (all + left).sqrt();
    // Unless the chains name the event, the burst may have vanished by chance, or moved to another time.
    let has_evidence = is_met || burst_shrinks && is_not_moved || run_is_cured;
    let least = if is_met { MIN_SPARED.0 } else { MIN_SPARED.1 };
    Some(spared >= least * burst.failed as f64 && has_evidence)
}

/// Whether a rerun has spared most of the failures of a burst, but these are so few that it may be chance.
pub fn are_too_few(failed: f64, without: f64) -> bool {
    let spared = failed - without;
    spared >= MIN_SPARED.1 * failed && spared <= CLEAR * (failed + without).sqrt()
}

/// Whether a rerun without a mechanism has about as many failures in a burst, or more.
pub fn is_no_better(failed: f64, without: f64) -> bool {
    failed - without < MIN_SPARED.0 * failed
}

/// For an incident that is no burst: its metric, the value of that in a rerun `without` an event, and whether this confirms
/// the event.
pub fn compare_metric(
    [with, without]: [&RunRecord; 2],
    incident: &Incident,
    tail: Option<&Tail>,
    is_named: bool,
) -> Option<(String, f64, bool)> {
    let tail_metric = if queue_of(&incident.subject).is_some() {
        Figure::Delay(Statistic::P99)
    } else {
        Figure::Latency(Statistic::P99)
    };
    // The metric, and its value where nothing is wrong.
    let (metric, healthy) = match incident.symptom {
        Symptom::Failed => (Figure::Availability, 1.0),
        Symptom::Degraded => (Figure::Degraded, 0.0),
        Symptom::DeadLetters | Symptom::Lost => (Figure::Lost, 0.0),
        Symptom::WrongOrders => (Figure::Wrong, 0.0),
        Symptom::Stuck => (Figure::Stuck, 0.0),
        Symptom::LostWrites => (Figure::LostWrites, 0.0),
        Symptom::RolledBack => return None,
        Symptom::Slow => (
            tail?
                .objective
                .as_deref()
                .and_then(Figure::named)
                .unwrap_or(tail_metric),
            tail?.ordinary.mean_ms,
        ),
    };
    let metric = MetricKey::of_subject(&incident.subject, metric).to_string();
    let [now, value] = [with, without].map(|record| record.metrics.get(&metric)?.mean);
    let (spared, affected) = match harmed_meanwhile([with, without], incident) {
        Some([before, after]) => (1.0 - after / before, before),
        None => (
            1.0 - (value? - healthy) / (now? - healthy),
            incident.affected as f64,
        ),
    };
    // A few failures are clear, too, if the rerun has none at all.
    let is_clear = spared == 1.0 || spared * affected > CLEAR * affected.sqrt();
    Some((
        metric,
        value?,
        if is_named {
            spared >= MIN_SPARED.0
        } else {
            spared >= MIN_SPARED.1 && is_clear
        },
    ))
}

/// The requests with the harm of an incident during its time, in a run and its rerun. A short incident hardly moves a metric of the whole run.
fn harmed_meanwhile(runs: [&RunRecord; 2], incident: &Incident) -> Option<[f64; 2]> {
    let [own, other] = runs.map(|record| {
        let limit_ms = record
            .series
            .slow
            .get(&incident.subject)
            .map(|slow| slow.limit_ms);
        let windows = incident.windows.clone()?;
        let harm = View { record, windows }.harm(&incident.subject, incident.symptom)?;
        Some((harm, (record.series.window_s, limit_ms)))
    });
    let ((own, units), (other, other_units)) = own.zip(other)?;
    // If the rerun has fewer requests, its harm is scaled up to the same number.
    let scale = (own.ended as f64 / other.ended as f64).max(1.0);
    (units == other_units && own.harmed > 0 && other.ended > 0)
        .then_some([own.harmed as f64, other.harmed as f64 * scale])
}

/// The times at which an event was active. Empty for settings and changes of load.
fn spans<'a>(record: &'a RunRecord, it: &'a LeftOut) -> impl Iterator<Item = &'a FaultSpan> {
    let events = record.causes.events.iter();
    events.filter(|span| record.causes.key_of(span) == Some(&it.path))
}

/// Measures the onset and the end of a burst from its causes alone.
fn time_by(record: &RunRecord, causes: &[&LeftOut], burst: &mut Burst) {
    let first = burst.roots.first().map(|root| &root.label);
    if causes.iter().all(|it| Some(&it.cause) != first) {
        burst.root_to_user_s = None;
    }
    let ends = causes.iter().map(|it| {
        let begun = spans(record, it).filter(|span| span.from_s < burst.to_s);
        let end = begun.map(|span| span.to_s).reduce(f64::max);
        end.filter(|end| *end < record.simulated_s - 1e-9)
    });
    let last = ends.collect::<Option<Vec<f64>>>();
    let last = last.and_then(|ends| ends.into_iter().reduce(f64::max));
    burst.end.after_root_s = last.map(|end| burst.to_s - end);
}
