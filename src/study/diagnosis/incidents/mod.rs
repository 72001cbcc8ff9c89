//! Divides what went wrong in a run into incidents, and gives each its time.
//!
//! Incidents that overlap in time are told as one, unless they have different triggers. The incident of a queue lasts until no
//! message is late, which may be before the queue is empty.

mod outcomes;
mod tails;
pub mod triggers;
mod weighing;

use super::content::diagnosis::{Diagnosis, Incident, Reason, Recovered, Symptom};
use super::evidence::bursts::{self, MIN_SHARE_OF_BURST, MIN_STEADY_SHARE};
use super::evidence::view::{MAX_QUIET_WINDOWS, View};
use super::evidence::witness::{self, Harm, Witness, core_windows, ranked};
use super::evidence::{backlog, periods};
use outcomes::misses;
use record::mechanism::{Mechanism, Role};
use record::profile::{Fate, Profile, queue_of};
use record::unit::Unit;
use record::{CauseCount, RunRecord};
use sorted::{Order, SortedMap};
use std::ops::Range;
use triggers::{SPAN_MARGIN, preceding};
use weighing::of_witnesses;
pub use weighing::root_causes;

/// With fewer samples of slow requests, their largest wait may be chance.
const MIN_SAMPLES: u64 = 5;
/// Without an SLO, slow requests are an incident only if they take so many times as long as the others.
const MIN_SLOWDOWN: f64 = 3.0;
/// Fewer requests may all fall into one half of the time by chance.
const MIN_FOR_AN_EPISODE: u64 = 10;

/// The incidents of a run, from its record alone. No trigger is confirmed, and there are no stories yet.
pub(super) fn find(record: &RunRecord) -> Diagnosis {
    let bursts = bursts::find(record);
    let mut ranges = bursts.clone();
    let (mut in_bursts, mut steady) = bursts::divide(record, &ranges);
    steady.retain(|row| !bursts::is_intended(record, row));
    bursts::add_stragglers(record, &mut ranges, &mut in_bursts, &mut steady);
    let mut finder = Finder {
        record,
        before: periods::before(record, &ranges),
        incidents: Vec::new(),
    };
    finder.failures(&ranges, &in_bursts, steady);
    finder.degraded();
    let mut tails = Vec::new();
    for (subject, _) in record.subjects() {
        let Some(profile) = record.profile(&subject) else {
            continue;
        };
        finder
            .incidents
            .extend(of_dead_letters(record, &subject, profile));
        let [slow, ordinary] =
            [Fate::Slow, Fate::Ordinary].map(|fate| witness::of_times(record, profile, fate));
        if profile.slow.count > 0 && !slow.is_empty() {
            finder.slow(&subject, profile, [&slow, &ordinary]);
            tails.push(tails::tail(subject, profile, [&slow, &ordinary]));
        }
    }
    let Finder {
        before,
        mut incidents,
        ..
    } = finder;
    for incident in (incidents.iter_mut()).filter(|incident| incident.triggers.is_empty()) {
        incident.preceded_by = incident.span_s.and_then(|span_s| preceding(record, span_s));
    }
    incidents.extend(outcomes::all(record, &incidents));
    incidents
        .iter_mut()
        .for_each(|incident| add_backlog_cause(record, incident));
    sort(&mut incidents);
    tails.order_by_key(|tail| (tail.objective.is_none(), std::cmp::Reverse(tail.slow.count)));
    Diagnosis {
        recovery: Recovered::all(record),
        slo: record.slo.clone(),
        incidents,
        tails,
        bursts,
        before,
        ..Diagnosis::default()
    }
}

/// The incidents of requests and messages so far.
struct Finder<'a> {
    record: &'a RunRecord,
    /// The windows before the first event or burst.
    before: Range<usize>,
    incidents: Vec<Incident>,
}

impl<'a> Finder<'a> {
    /// One incident for each burst, and one for the `steady` failures outside of them.
    fn failures(
        &mut self,
        bursts: &[Range<usize>],
        in_bursts: &[Vec<&'a CauseCount>],
        mut steady: Vec<&'a CauseCount>,
    ) {
        let record = self.record;
        // The failures of the warm-up often have other causes, such as caches that are still empty.
        steady.retain(|row| f64::from(row.window + 1) * record.series.window_s > record.warmup_s);
        let usual = witness::of_failures(record, &within(&steady, &self.before));
        for (number, (range, rows)) in bursts.iter().zip(in_bursts).enumerate() {
            let Some(incident) = self.episode(Symptom::Failed, rows, range, &usual) else {
                continue;
            };
            let start = bursts::stalled_since(record, &incident.subject, range.start);
            self.incidents.push(Incident {
                burst: Some(number),
                misses_slo: incident.misses_slo && record.span_s(range)[1] > record.warmup_s,
                ..self.timed(incident, Some(start..range.end))
            });
        }
        self.rest(Symptom::Failed, steady, bursts, &usual);
    }

    /// The same for degraded responses.
    fn degraded(&mut self) {
        let (record, mut rows) = (self.record, Vec::from_iter(&self.record.causes.degraded));
        if rows.is_empty() {
            return;
        }
        let episodes = record.series.workloads.iter().flat_map(|(name, series)| {
            periods::of_requests(record, name, &series.degraded, &self.before)
        });
        let episodes = periods::joined(record, episodes.collect());
        let usual = witness::of_failures(record, &within(&rows, &self.before));
        for range in &episodes {
            let incident = self.episode(Symptom::Degraded, &within(&rows, range), range, &usual);
            self.incidents.extend(incident);
        }
        rows.retain(|row| {
            episodes
                .iter()
                .all(|range| !range.contains(&(row.window as usize)))
        });
        self.rest(Symptom::Degraded, rows, &episodes, &usual);
    }

    /// The incident of the requests in some windows. Their causes count as far as they exceed the `usual` ones.
    fn episode(
        &self,
        symptom: Symptom,
        rows: &[&'a CauseCount],
        windows: &Range<usize>,
        usual: &[Witness<'_>],
    ) -> Option<Incident> {
        let [total, before] = [windows, &self.before]
            .map(|own| self.record.causes.ended_in(|window| own.contains(&window)));
        let usual = scaled(usual, total as f64 / before.max(1) as f64);
        let witnesses = witness::of_failures(self.record, rows);
        let incident = of_rows(self.record, symptom, [&witnesses, &usual], total)?;
        Some(self.timed(incident, Some(windows.clone())))
    }

    /// Outside of the `episodes`, a stretch with clearly more than `usual` is an incident, although no single window stands
    /// out. The others are one together if they are frequent, or why an SLO is missed.
    fn rest(
        &mut self,
        symptom: Symptom,
        mut rows: Vec<&'a CauseCount>,
        episodes: &[Range<usize>],
        usual: &[Witness<'_>],
    ) {
        let record = self.record;
        let ended =
            |windows: &Range<usize>| record.causes.ended_in(|window| windows.contains(&window));
        let usual_share = weight(usual) / ended(&self.before).max(1) as f64;
        let most = (periods::MIN_RISE * usual_share).max(MIN_STEADY_SHARE);
        let mut total = ended(&self.before);
        for gap in periods::gaps(record, &self.before, episodes) {
            let own = within(&rows, &gap);
            let count: u64 = own.iter().map(|row| row.count).sum();
            if !bursts::is_burst(
                count.saturating_sub(bursts::MIN_REQUESTS),
                ended(&gap),
                most,
            ) {
                total += ended(&gap);
                continue;
            }
            let windows = core_windows(&witness::of_failures(record, &own), SPAN_MARGIN);
            let incident = self.episode(symptom, &within(&own, &windows), &windows, usual);
            self.incidents.extend(incident);
            rows.retain(|row| !gap.contains(&(row.window as usize)));
        }
        let witnesses = witness::of_failures(record, &rows);
        let Some(all) = of_rows(record, symptom, [&witnesses, &[]], total) else {
            return;
        };
        let is_explained = self.incidents.iter().any(|other| {
            (other.symptom, &other.subject) == (symptom, &all.subject)
                && other.affected > all.affected
        });
        if usual_share >= MIN_STEADY_SHARE || all.misses_slo && !is_explained {
            let windows = self.time_of(&witnesses, episodes, weight(usual) as u64);
            // Its causes are those of the time in which it is measured.
            let before =
                of_rows(record, symptom, [usual, &[]], total).filter(|_| windows.is_none());
            let affected = all.affected;
            self.incidents.push(self.timed(
                Incident {
                    affected,
                    ..before.unwrap_or(all)
                },
                windows,
            ));
        }
    }

    /// One incident for each episode of slow requests or messages; without any, one for all of them if they matter.
    fn slow(&mut self, subject: &str, profile: &Profile, [slow, ordinary]: [&[Witness<'_>]; 2]) {
        let record = self.record;
        let has_limit = profile.objective.is_some() || profile.has_default_limit;
        let episodes = match (queue_of(subject), record.series.slow.get(subject)) {
            (Some(queue), _) if has_limit => {
                periods::of_messages(record, queue, profile.limit_ms / 1e3, &self.before)
            }
            (None, Some(series))
                if profile.objective.is_some() || self.is_served_before(subject) =>
            {
                periods::of_requests(record, subject, &series.rate, &self.before)
            }
            _ => Vec::new(),
        };
        let (inside, outside): (Vec<_>, Vec<_>) = (slow.iter().cloned())
            .partition(|witness| episodes.iter().any(|range| range.contains(&witness.window)));
        for range in &episodes {
            let own = inside
                .iter()
                .filter(|witness| range.contains(&witness.window));
            let incident = of_slow(
                record,
                subject,
                profile,
                [&Vec::from_iter(own.cloned()), ordinary],
            );
            self.incidents
                .push(self.timed(incident, Some(range.clone())));
        }
        let incident = of_slow(record, subject, profile, [&outside, ordinary]);
        let incident = self.timed(
            incident,
            self.time_of(&outside, &episodes, profile.slow.samples),
        );
        let matters = if episodes.is_empty() {
            incident.misses_slo || self.stands_out(&incident, profile)
        } else {
            incident.misses_slo && incident.windows.is_none() && self.is_slow_before(subject)
        };
        if matters {
            let is_ordinary = !has_limit && !incident.misses_slo;
            self.incidents.push(Incident {
                is_ordinary,
                ..incident
            });
        }
    }

    /// Whether slow requests or messages matter although they miss no SLO, and nothing else explains them.
    fn stands_out(&self, slow: &Incident, profile: &Profile) -> bool {
        let (record, subject) = (self.record, &slow.subject);
        let is_behind =
            queue_of(subject).is_some_and(|queue| backlog::state(record, queue).is_some());
        let is_new = slow.span_s.is_some_and(|[from, to]| {
            let mut known = self.incidents.iter().filter_map(|other| other.span_s);
            known.all(|[start, end]| end < from || to < start)
        });
        let is_much_slower = is_new
            && !record.causes.events.is_empty()
            && profile.slow.mean_ms >= MIN_SLOWDOWN * profile.ordinary.mean_ms
            && (record.slo.iter())
                .all(|slo| slo.workload != *subject || slo.unit() != Unit::Milliseconds);
        let has_dead_letters = (self.incidents.iter())
            .any(|other| other.symptom == Symptom::DeadLetters && other.subject == *subject);
        !has_dead_letters && (is_behind || is_much_slower)
    }

    /// Without that and without an SLO, nothing tells what is slow for a workload.
    fn is_served_before(&self, workload: &str) -> bool {
        let ended = self.record.causes.ended.get(workload).into_iter().flatten();
        ended.take(self.before.end).any(|count| *count > 0)
    }

    fn is_slow_before(&self, workload: &str) -> bool {
        let before = View {
            record: self.record,
            windows: self.before.clone(),
        };
        before.misses_slo(workload, Symptom::Slow)
    }

    /// The windows of some evidence outside of `episodes`; `None` if it is there all the time, and needs no trigger. It rests on
    /// so many requests or samples.
    fn time_of(
        &self,
        witnesses: &[Witness<'_>],
        episodes: &[Range<usize>],
        count: u64,
    ) -> Option<Range<usize>> {
        let among = |windows: &Range<usize>| {
            Vec::from_iter(
                witnesses
                    .iter()
                    .filter(|witness| windows.contains(&witness.window))
                    .cloned(),
            )
        };
        let early = among(&self.before);
        let core = core_windows(&early, SPAN_MARGIN);
        if !early.is_empty() {
            let is_episode = 2 * core.len() <= self.before.len() && count >= MIN_FOR_AN_EPISODE;
            // Trouble that has set in before the first event may go on after it.
            let goes_on = core.end + MAX_QUIET_WINDOWS >= self.before.end && episodes.is_empty();
            return is_episode.then(|| {
                if goes_on {
                    core.start..core_windows(witnesses, SPAN_MARGIN).end
                } else {
                    core
                }
            });
        }
        let gaps = periods::gaps(self.record, &self.before, episodes);
        let own = gaps
            .iter()
            .map(among)
            .max_by(|a, b| weight(a).total_cmp(&weight(b)))?;
        Some(core_windows(&own, SPAN_MARGIN)).filter(|windows| !windows.is_empty())
    }

    fn timed(&self, mut incident: Incident, windows: Option<Range<usize>>) -> Incident {
        // What is there before the events is not due to them, although its chains name them while they last.
        if windows.is_none() {
            (incident.triggers).retain(|trigger| trigger.start_s <= Some(self.record.warmup_s));
        }
        Incident {
            span_s: windows.as_ref().map(|windows| self.record.span_s(windows)),
            windows,
            ..incident
        }
    }
}

fn within<'a>(rows: &[&'a CauseCount], windows: &Range<usize>) -> Vec<&'a CauseCount> {
    Vec::from_iter(
        rows.iter()
            .copied()
            .filter(|row| windows.contains(&(row.window as usize))),
    )
}

fn weight(witnesses: &[Witness<'_>]) -> f64 {
    witnesses.iter().map(|witness| witness.weight).sum()
}

fn scaled<'a>(witnesses: &[Witness<'a>], factor: f64) -> Vec<Witness<'a>> {
    Vec::from_iter(witnesses.iter().map(|witness| Witness {
        weight: factor * witness.weight,
        ..witness.clone()
    }))
}

/// Those that miss an SLO first; among them failures, from the root cause with the most on, then slow requests.
fn sort(incidents: &mut [Incident]) {
    let failures = incidents
        .iter()
        .filter(|incident| incident.symptom == Symptom::Failed);
    let cause = |incident: &Incident| incident.root_causes.first().map(|root| root.mechanism);
    let by_cause = ranked(
        failures
            .clone()
            .map(|failure| (cause(failure), failure.affected as f64)),
    );
    let place = |incident: &Incident| {
        incident
            .root_causes
            .first()
            .map(|root| Reason::new(root.mechanism, &root.at))
    };
    let by_place = SortedMap::from_iter(ranked(
        failures
            .clone()
            .map(|failure| (place(failure), failure.affected as f64)),
    ));
    let most_failed = failures.map(|failure| failure.affected).max().unwrap_or(0) as f64;
    incidents.order_by_key(|incident| {
        let is_minor = incident.symptom == Symptom::Failed
            && (incident.affected as f64) < MIN_SHARE_OF_BURST * most_failed;
        (
            !incident.misses_slo,
            is_minor,
            incident.symptom == Symptom::Slow,
            by_cause
                .iter()
                .position(|(own, _)| incident.symptom == Symptom::Failed && *own == cause(incident))
                .unwrap_or(usize::MAX),
            std::cmp::Reverse(
                (incident.symptom == Symptom::Failed).then(|| by_place[&place(incident)] as u64),
            ),
        )
    });
}

/// Messages that expire or find no room are lost because the others wait, so the cause of that wait is theirs, too.
fn add_backlog_cause(record: &RunRecord, incident: &mut Incident) {
    if incident.symptom == Symptom::Lost
        && let Some(root) = incident
            .root_causes
            .first_mut()
            .filter(|root| root.mechanism != Mechanism::Broker)
        && let Some(profile) = record.profile(&incident.subject)
    {
        let all = [Fate::Slow, Fate::Ordinary].map(|fate| witness::of_times(record, profile, fate));
        let waits = all
            .into_iter()
            .max_by_key(|own| own.iter().map(|witness| witness.weight).sum::<f64>() as u64);
        let delay = of_witnesses(
            record,
            Symptom::Slow,
            &incident.subject,
            &waits.unwrap_or_default(),
            &[],
        );
        let cause = delay
            .root_causes
            .into_iter()
            .next()
            .filter(|cause| cause.mechanism.role() != Role::Activity);
        let why = cause.map(|cause| format!("the others wait because {}", cause.clauses[0]));
        root.tell(root.clauses.iter().cloned().chain(why).collect());
    }
}

/// The incident of some failed or degraded requests among a `total`, if there are any.
fn of_rows(
    record: &RunRecord,
    symptom: Symptom,
    [witnesses, usual]: [&[Witness<'_>]; 2],
    total: u64,
) -> Option<Incident> {
    let objectives: &[_] = if symptom == Symptom::Failed {
        &["availability", "hanging", "growth"]
    } else {
        &["degraded"]
    };
    let rows = witnesses.iter().filter_map(|witness| witness.row);
    let workloads = ranked(rows.clone().map(|row| (&row.workload, row.count as f64)));
    let missed = workloads
        .iter()
        .find(|(workload, _)| misses(record, workload, objectives));
    let (subject, _) = missed.or(workloads.first())?;
    Some(Incident {
        misses_slo: missed.is_some(),
        affected: rows.map(|row| row.count).sum(),
        total,
        workloads: Vec::from_iter(workloads.iter().map(|(name, _)| (*name).clone())),
        ..of_witnesses(record, symptom, subject, witnesses, usual)
    })
}

fn of_dead_letters(record: &RunRecord, subject: &str, profile: &Profile) -> Option<Incident> {
    let queue = record.queues.get(queue_of(subject)?)?;
    let view = View::whole(record);
    let witnesses = profile
        .of(Fate::Failed)
        .map(|(row, chain)| Witness::new(&view, chain, row.weight, Harm::Failure));
    let affected = Some(queue.count("dead_lettered")).filter(|count| *count > 0)?;
    Some(Incident {
        misses_slo: misses(record, subject, &["lost"])
            || profile.objective.is_none()
                && record
                    .slo
                    .iter()
                    .any(|slo| slo.workload == subject && !slo.met),
        affected,
        total: queue.count("published"),
        ..of_witnesses(
            record,
            Symptom::DeadLetters,
            subject,
            &Vec::from_iter(witnesses),
            &[],
        )
    })
}

/// The incident of some of the `slow` samples.
fn of_slow(
    record: &RunRecord,
    subject: &str,
    profile: &Profile,
    [slow, ordinary]: [&[Witness<'_>]; 2],
) -> Incident {
    // The weights of all slow samples add up to their mean latency, and so must those that are compared with the others.
    let part = weight(slow) / profile.slow.mean_ms;
    let has_enough = (part * profile.slow.samples as f64).round() as u64 >= MIN_SAMPLES;
    let evidence = if has_enough {
        scaled(slow, 1.0 / part)
    } else {
        Vec::new()
    };
    Incident {
        misses_slo: profile.objective.is_some()
            || queue_of(subject).is_some() && misses(record, subject, &["growth"]),
        affected: (part * profile.slow.count as f64).round() as u64,
        total: profile.slow.count + profile.ordinary.count,
        ..of_witnesses(record, Symptom::Slow, subject, &evidence, ordinary)
    }
}
