//! Diagnoses a cascade, and not its trigger: only the requests to which it has spread, or those after its end.

use super::probe::Probe;
use super::record::{AsWritten, TippingEffect as Effect};
use super::suspect::Suspect;
use super::triggers::Nature;
use crate::cure::Leads;
use diagnosis::content::diagnosis::{Factor, Incident, Reason, Symptom};
use diagnosis::diagnose;
use itertools::Itertools;
use model::{Discovery, Loaded, Model, written_calls};
use record::error::StudyError;
use record::limits::short_location;
use record::mechanism::Mechanism;
use record::profile::queue_of;
use record::{CauseCount, RunRecord, Verdict, edge};
use std::mem::{Discriminant, discriminant};
use trials::bench::Bench;

/// The most events for the run of a model as it is written.
const EVENTS_AS_WRITTEN: u64 = 30_000_000;

/// Why a trigger costs more than it must.
pub(super) struct Cause {
    root: Option<Reason>,
    pub(super) words: Vec<String>,
    pub(super) leads: Leads,
}

impl Cause {
    /// `subject` is the workload or queue that suffers the effect.
    pub(super) fn of(
        probe: &Probe<'_>,
        &Suspect { case, effect, .. }: &Suspect<'_>,
        subject: &str,
    ) -> Result<Self, StudyError> {
        let model = probe
            .bench
            .model(
                &probe
                    .conditions(case, effect == Effect::LosesMessages)
                    .sets(),
            )
            .expect("it has been run");
        let mut record = probe.bench.record(&model, Some(1))?;
        let leads = Leads::of(&record);
        let from_s = match effect {
            Effect::NoRecovery | Effect::SlowRecovery => probe
                .end_of(case)
                .as_secs_f64()
                .midpoint(record.simulated_s),
            _ => 0.0,
        };
        let window_s = record.series.window_s;
        let is_cascade = |row: &CauseCount| {
            row.workload == subject && f64::from(row.window) * window_s >= from_s
        };
        let has_failures = record.causes.counts.iter().any(is_cascade);
        let symptoms: &[Symptom] = match effect {
            Effect::LosesMessages => &[Symptom::DeadLetters, Symptom::Lost],
            _ if has_failures => &[Symptom::Failed],
            _ => &[Symptom::Slow],
        };
        let whole = largest(&record, subject, symptoms);
        record
            .causes
            .counts
            .retain(|row| !has_failures || is_cascade(row));
        let part = largest(&record, subject, symptoms);
        let [of_whole_run, own] =
            [&whole, &part].map(|incident| Vec::from_iter(incident.iter().flat_map(factors)));
        let root = own
            .iter()
            .position(|factor| !repeats_the_fault(factor.mechanism))
            .unwrap_or(0);
        // The words of a factor may refer to those before it.
        let (first, further) = own.split_at(own.len().min(root + 1));
        // Retries that keep an overload going are a part of its cause.
        let (retries, further): (Vec<_>, Vec<_>) = further
            .iter()
            .partition(|factor| factor.mechanism == Mechanism::Retries && !factor.is_minor);
        // The words of the whole run compare with the time before the fault.
        let words = |factor: &&Factor| {
            of_whole_run
                .iter()
                .find(|other| reason(other) == reason(factor))
                .unwrap_or(factor)
                .words
                .clone()
        };
        Ok(Self {
            root: first.last().map(|factor| reason(factor)),
            words: first
                .iter()
                .chain(&retries)
                .map(words)
                .reduce(|before, next| format!("{before}; {next}"))
                .into_iter()
                .chain(further.iter().map(words))
                .collect(),
            leads,
        })
    }

    pub(super) fn location(&self, loaded: &Loaded) -> Option<String> {
        location(loaded, &self.root.as_ref()?.at)
    }
}

/// Whether two suspects show one weakness.
pub(super) fn is_same(
    model: &Model,
    (own, cause): (&Suspect<'_>, &Cause),
    (other, known): (&Suspect<'_>, &Cause),
) -> bool {
    let triggers = [own, other].map(|suspect| suspect.case.trigger);
    let [mechanism, known_mechanism] =
        [cause, known].map(|cause| cause.root.as_ref().map(|root| root.mechanism));
    let are_both = |effect| own.effect == effect && other.effect == effect;
    if [own, other]
        .iter()
        .any(|suspect| suspect.effect == Effect::LosesMessages)
    {
        return are_both(Effect::LosesMessages) && own.subject() == other.subject();
    }
    // Where one service lacks a health check or a graceful shutdown, the others usually do, too.
    let [discovery, known_discovery] = triggers.map(|trigger| {
        trigger
            .entry
            .service
            .map(|id| detection(&model.services[id].discovery))
    });
    let is_unnoticed = |mechanism| {
        repeats_the_fault(mechanism)
            || matches!(
                mechanism,
                Mechanism::StaleEndpoints | Mechanism::HotInstance | Mechanism::Participant
            )
    };
    let is_one_omission = triggers.iter().all(|trigger| trigger.has_peers(model))
        && discovery
            .zip(known_discovery)
            .is_none_or(|(own, known)| own == known)
        && [mechanism, known_mechanism]
            .into_iter()
            .flatten()
            .all(is_unnoticed)
        || mechanism == known_mechanism
            && triggers
                .iter()
                .all(|trigger| matches!(trigger.nature, Nature::Operation(_)));
    // A fault and an operation can meet the same mechanism, and need different fixes.
    let is_same_root = cause.root.is_some()
        && mechanism == known_mechanism
        && [cause, known]
            .iter()
            .flat_map(|cause| &cause.root)
            .map(|root| {
                if root.at.contains("->") {
                    edge::callee(&root.at)
                } else {
                    &root.at
                }
            })
            .all_equal()
        && triggers
            .iter()
            .map(|trigger| matches!(trigger.nature, Nature::Operation(_)))
            .all_equal();
    let has_no_own_cause = [mechanism, known_mechanism]
        .iter()
        .any(|mechanism| mechanism.is_none_or(repeats_the_fault));
    is_same_root
        || are_both(Effect::LosesWork) && is_one_omission
        || has_no_own_cause && triggers[0].stalls_as(triggers[1])
}

/// The diagnosis of a model that misses an SLO as it is written.
pub(in crate::weakest) fn as_written(
    bench: &Bench<'_>,
    loaded: &Loaded,
    warnings: &mut Vec<String>,
) -> Result<Option<AsWritten>, StudyError> {
    let record = bench
        .capped(EVENTS_AS_WRITTEN / u64::from(loaded.model.run.replications))
        .record(&loaded.model, None)?;
    if record.stopped.is_some() {
        warnings.push("the model's own run is too long to be repeated here; `stormglass explain` says whether it meets its SLOs".to_owned());
        return Ok(None);
    }
    let missed = record
        .slo
        .iter()
        .filter(|slo| !slo.met && slo.value.is_some())
        .min_by_key(|slo| slo.verdict != Verdict::Missed);
    Ok(missed.map(|slo| {
        let incident = diagnose(&record)
            .incidents
            .into_iter()
            .min_by_key(|incident| incident.subject != slo.workload);
        let root = incident
            .as_ref()
            .and_then(|incident| incident.root_causes.first());
        AsWritten {
            objective: slo.clone(),
            has_faults: model::has_disturbances(&loaded.model),
            root_cause: root.map(|root| root.words.clone()),
            location: root.and_then(|root| location(loaded, &root.at)),
        }
    }))
}

/// How callers learn that an instance has failed; `None` if nothing checks it.
fn detection(discovery: &Discovery) -> Option<Discriminant<Discovery>> {
    match discovery {
        Discovery::Static => None,
        Discovery::Kubernetes(endpoints) if endpoints.readiness.is_none() => None,
        other => Some(discriminant(other)),
    }
}

fn repeats_the_fault(mechanism: Mechanism) -> bool {
    matches!(
        mechanism,
        Mechanism::Paused
            | Mechanism::Down
            | Mechanism::Errors
            | Mechanism::Network
            | Mechanism::PacketLoss
            | Mechanism::SelfTime
    )
}

fn reason(factor: &Factor) -> Reason {
    Reason::new(factor.mechanism, &factor.at)
}

/// The largest incident with a root cause, if possible of this subject and with one of these symptoms.
fn largest(record: &RunRecord, subject: &str, symptoms: &[Symptom]) -> Option<Incident> {
    let explained = diagnose(record)
        .incidents
        .into_iter()
        .filter(|incident| !incident.root_causes.is_empty());
    explained.max_by_key(|incident| {
        (
            incident.subject == subject,
            queue_of(&incident.subject).is_some() == queue_of(subject).is_some(),
            symptoms.contains(&incident.symptom),
            incident.affected,
        )
    })
}

/// The first root cause, what made it worse, and the other root causes.
fn factors(incident: &Incident) -> impl Iterator<Item = &Factor> {
    itertools::chain!(
        &incident.root_causes[..1],
        &incident.made_worse,
        &incident.root_causes[1..]
    )
}

/// The file and line of the call, the pool, the endpoint, the queue or the service at which a factor acts.
fn location(loaded: &Loaded, at: &str) -> Option<String> {
    let Loaded { model, sources } = loaded;
    let calls = written_calls(loaded).into_iter().filter(|call| {
        let callee = &model.services[call.target.service];
        call.caller.service().is_some_and(|caller| {
            at == format!(
                "{}->{}.{}",
                model.services[caller].name,
                callee.name,
                callee.endpoints[call.target.endpoint].name
            )
        })
    });
    let (service, part) = edge::target(at).split_once('.').unwrap_or((at, "-"));
    let others = [
        format!("services.{service}.pools.{part}"),
        format!("services.{service}.endpoints.{part}"),
        format!("queues.{at}"),
        format!("services.{service}"),
    ];
    calls
        .map(|call| call.path)
        .chain(others)
        .find_map(|path| short_location(&sources.locate(&path)?))
}
