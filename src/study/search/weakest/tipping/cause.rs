//! Diagnoses a cascade, and not its fault: only the requests to which it has spread, or those after its end.

use super::probe::{Case, Probe};
use super::record::TippingEffect as Effect;
use crate::measure::explain::diagnosis::{Factor, Reason, Symptom};
use crate::measure::explain::incidents::diagnose;
use crate::record::error::StudyError;
use crate::record::mechanism::Mechanism;
use crate::record::{CauseCount, RunRecord};
use crate::search::cure::Leads;

/// Why a fault cascades.
pub(super) struct Cause {
    pub(super) root: Option<Reason>,
    pub(super) words: Vec<String>,
    pub(super) leads: Leads,
}

impl Cause {
    /// `subject` is the workload or queue that suffers the effect.
    pub(super) fn of(
        probe: &Probe<'_>,
        case: Case<'_>,
        effect: Effect,
        subject: &str,
    ) -> Result<Self, StudyError> {
        let model = probe
            .bench
            .model(&probe.conditions(case, false).sets())
            .expect("it has been run");
        let mut record = probe.bench.record(&model, Some(1))?;
        let leads = Leads::of(&record);
        let over = probe.onset.saturating_add(case.trigger.duration(case.size));
        let from_s = if effect == Effect::Spreads {
            0.0
        } else {
            over.as_secs_f64().midpoint(record.simulated_s)
        };
        let window_s = record.series.window_s;
        let is_cascade = |row: &CauseCount| {
            row.workload == subject && f64::from(row.window) * window_s >= from_s
        };
        let has_failures = record.causes.counts.iter().any(is_cascade);
        let of_whole_run = factors(&record, subject, has_failures);
        record
            .causes
            .counts
            .retain(|row| !has_failures || is_cascade(row));
        let mut own = factors(&record, subject, has_failures);
        // These only repeat the fault.
        own.sort_by_key(|factor| matches!(factor.mechanism, Mechanism::Paused | Mechanism::Down));
        let reason = |factor: &Factor| Reason::new(factor.mechanism, &factor.at);
        // The words of the whole run compare with the time before the fault.
        let words = |factor| {
            of_whole_run
                .iter()
                .find(|other| reason(other) == reason(factor))
                .unwrap_or(factor)
                .words
                .clone()
        };
        Ok(Self {
            root: own.first().map(reason),
            words: own.iter().map(words).collect(),
            leads,
        })
    }
}

/// Of the subject's largest incident: the first root cause, what made it worse, and the other root causes.
fn factors(record: &RunRecord, subject: &str, has_failures: bool) -> Vec<Factor> {
    let explained = diagnose(record)
        .incidents
        .into_iter()
        .filter(|incident| !incident.root_causes.is_empty());
    let worst = explained.max_by_key(|incident| {
        (
            incident.subject == subject,
            has_failures == (incident.symptom == Symptom::Failed),
            incident.affected,
        )
    });
    worst.map_or_else(Vec::new, |incident| {
        [
            &incident.root_causes[..1],
            &incident.made_worse,
            &incident.root_causes[1..],
        ]
        .concat()
    })
}
