//! Confirms the triggers of incidents: repeats their run, on the same seed, without each event and without the settings that
//! its root causes name.

use super::change::listed;
use diagnosis::content::diagnosis::{Diagnosis, Factor, Incident, Trigger};
use diagnosis::diagnose;
use diagnosis::incidents::triggers::left_out as left_out_trigger;
use diagnosis::reruns::{are_too_few, compare_metric, is_cause, is_no_better};
use diagnosis::settings::events::events;
use diagnosis::{Burst, CureSearch, LeftOut, explain_with, stories, unintended};
use itertools::Itertools;
use measure::causes::event_label;
use measure::key::{Figure, Kind, MetricKey};
use model::{Loaded, Model, Set, Template, timeline, without_faults};
use record::error::StudyError;
use record::limits::short_location;
use record::mechanism::Mechanism;
use record::{RunRecord, edge};
use sorted::{Order, Ordered};
use trials::baseline::DEFAULT_AVAILABILITY;
use trials::bench::Bench;
use trials::incident::{MIN_RERUNS, RunCost};
use trials::progress::Progress;
use trials::run::{Options, run_with_profile};

/// An event or a setting, and the changes that leave it out.
struct Candidate {
    label: String,
    path: String,
    removal: Vec<Set>,
    start_s: f64,
    /// For a setting: the mechanism that it brings about at a service, and what it does, as a clause.
    effect: Option<Effect>,
}

/// What a setting of a service does.
struct Effect {
    mechanism: Mechanism,
    service: String,
    /// The setting as a noun.
    name: &'static str,
}

impl Effect {
    /// A rerun without the setting is no better, so its mechanism only follows from the root cause. If the incident has shown no
    /// other, that is the one of the rerun.
    fn refute(&self, incident: &mut Incident, without: &RunRecord) {
        let mut roots = incident.root_causes.iter();
        let Some(position) = roots.position(|root| {
            root.mechanism == self.mechanism && edge::callee(&root.at) == self.service
        }) else {
            return;
        };
        let mut refuted = incident.root_causes.remove(position);
        refuted.tell(vec![format!(
            "{}, but a rerun without that does no better",
            refuted.clauses[0]
        )]);
        if incident.root_causes.is_empty() {
            let alike = diagnose(without).incidents.into_iter().filter(|other| {
                (other.symptom, &other.subject) == (incident.symptom, &incident.subject)
            });
            let root = alike
                .max_by_key(|other| other.affected)
                .and_then(|other| other.root_causes.into_iter().next());
            incident
                .root_causes
                .extend(root.map(|root| Factor { share: 0.0, ..root }));
        }
        if let Some(root) = incident
            .root_causes
            .first_mut()
            .filter(|root| root.share == 0.0 || edge::callee(&root.at) == self.service)
        {
            root.share += refuted.share;
        }
        incident.made_worse.insert(0, refuted);
    }
}

/// The same run with a profile, if it lacks one that its diagnosis needs: it is of an older version, or the fastest event loop
/// has simulated it. `None` if it has one, or if the model no longer gives the same run.
///
/// # Errors
/// Only those of any run.
pub fn with_profile(
    model: &Model,
    run: &RunRecord,
    progress: &Progress,
) -> Result<Option<RunRecord>, StudyError> {
    if run.stopped.is_some()
        || run
            .subjects()
            .any(|(subject, _)| run.profile(&subject).is_some())
    {
        return Ok(None);
    }
    let options = Options {
        replications: Some(run.replications),
        ..Options::seeded(Some(run.seed))
    };
    let again = run_with_profile(model, &options, progress, true)?;
    Ok((again.fingerprint == run.fingerprint).then_some(again))
}

/// The diagnosis of a run of a model with these `sets`, after reruns without its likeliest triggers, and with other settings.
///
/// # Errors
/// Only those of any run.
pub fn confirm_triggers(
    template: &Template,
    loaded: &Loaded,
    sets: &[Set],
    run: &RunRecord,
    progress: &Progress,
) -> Result<Diagnosis, StudyError> {
    let (bench, mut diagnosis) = (Bench::new(template, sets, None, progress), diagnose(run));
    match leave_out(
        &mut diagnosis,
        &mut CureSearch::default(),
        (&bench, loaded),
        run,
        MIN_RERUNS,
    )
    .and_then(|()| super::blame::find_setting(&mut diagnosis, (&bench, loaded), run))
    {
        Err(StudyError::Stopped) => diagnosis.notes.push(progress.why_stopped()),
        other => other?,
    }
    Ok(diagnosis)
}

/// Confirms the triggers of a diagnosis by at `most` so many reruns, and fills `left_out`, `triggers` and `missed_without`.
pub(super) fn leave_out(
    diagnosis: &mut Diagnosis,
    search: &mut CureSearch,
    (bench, loaded): (&Bench<'_>, &Loaded),
    run: &RunRecord,
    most: usize,
) -> Result<(), StudyError> {
    if diagnosis.incidents.is_empty() && missed(run).is_empty() {
        return Ok(());
    }
    let bursts = explain_with(run, diagnosis).bursts;
    let mut bench = bench.capped(RunCost::cap(run));
    bench.options.seed = Some(run.seed);
    let singles = candidates(diagnosis, &loaded.model, run.warmup_s);
    let unchecked = singles.len().saturating_sub(most);
    for candidate in singles
        .into_iter()
        .take(most)
        .chain(all_faults(&loaded.model))
    {
        // Of several events that are each enough, no single one is confirmed.
        let is_open = |incident: &Incident| {
            incident
                .triggers
                .iter()
                .all(|trigger| trigger.confirmed != Some(true))
        };
        let is_joint = candidate.path.is_empty();
        let is_needed = diagnosis.incidents.iter().any(is_open)
            || search.triggers.is_empty() && !missed(run).is_empty();
        if is_joint && (!is_needed || search.left_out.len() >= most) {
            break;
        }
        let model = bench.model(&candidate.removal);
        let without = model.map(|model| bench.record(&model, Some(run.replications)));
        let Some(without) = without
            .transpose()?
            .filter(|without| without.stopped.is_none())
        else {
            let label = &candidate.label;
            diagnosis.notes.push(format!("{label} was not checked as a trigger: without it the model is not valid, or has far more events"));
            continue;
        };
        let left_out = count_failures(&candidate, &bursts, &without);
        let location = loaded.sources.locate(&candidate.path);
        let location = location
            .filter(|_| !is_joint)
            .and_then(|place| short_location(&place));
        for incident in diagnosis
            .incidents
            .iter_mut()
            .filter(|incident| !is_joint || is_open(incident))
        {
            let named = incident.triggers.iter().position(|trigger| {
                trigger.confirmed.is_none() && trigger.path.as_ref() == Some(&candidate.path)
            });
            let is_named = named.is_some()
                || settings(incident, &loaded.model)
                    .iter()
                    .any(|setting| setting.path == candidate.path);
            let tail = diagnosis
                .tails
                .iter()
                .find(|tail| tail.subject == incident.subject);
            let (metric, value, is_confirmed) = match incident.burst {
                // What is there all the time is not due to an event, whatever that adds to the whole run.
                None if incident.is_background() && candidate.start_s > run.warmup_s => continue,
                _ if candidate.start_s
                    >= incident.span_s.map_or(run.simulated_s, |[_, end]| end) =>
                {
                    continue;
                }
                Some(burst)
                    if let Some(is_cause) = is_cause(run, &left_out, (burst, &bursts[burst])) =>
                {
                    (None, left_out.failed[burst] as f64, is_cause)
                }
                None if let Some((metric, value, is_cause)) =
                    compare_metric([run, &without], incident, tail, is_named) =>
                {
                    (Some(metric), value, is_cause)
                }
                _ => continue,
            };
            if let Some(named) = named {
                incident.triggers.remove(named);
            }
            let is_unclear =
                !is_confirmed && metric.is_none() && are_too_few(incident.affected as f64, value);
            let mut trigger = left_out_trigger(
                run,
                &candidate.label,
                (!is_joint).then_some(&candidate.path),
                incident.span_s.map_or(run.simulated_s, |[_, end]| end),
            );
            if let Some(effect) = &candidate.effect {
                trigger.words = format!("`{}` has {}", effect.service, effect.name);
                // The failures of a burst may only have moved to another time.
                let all: u64 = unintended(run).map(|row| row.count).sum();
                let is_refuted = metric.is_some()
                    || is_no_better(incident.affected as f64, value)
                    || left_out.failed_in_all >= all;
                if !is_confirmed && is_refuted {
                    effect.refute(incident, &without);
                }
            } else if is_joint {
                trigger.words = "several faults or changes come together".to_owned();
            }
            incident.triggers.push(Trigger {
                location: location.clone(),
                confirmed: (!is_unclear).then_some(is_confirmed),
                without: Some(value),
                metric,
                ..trigger
            });
        }
        let name = if is_joint {
            candidate.label
        } else {
            format!("{} ({})", candidate.label, left_out.path)
        };
        match missed(&without) {
            _ if missed(run).is_empty() || without.causes.ended_in(|_| true) == 0 => {}
            metrics if metrics.is_empty() => search.triggers.push(name),
            metrics => search
                .missed_without
                .push(format!("{name}: it misses {}", listed(metrics))),
        }
        search.left_out.extend((!is_joint).then_some(left_out));
    }
    for Incident { triggers, .. } in &mut diagnosis.incidents {
        if triggers
            .iter()
            .any(|trigger| trigger.confirmed == Some(true))
        {
            triggers.retain(|trigger| trigger.confirmed == Some(true));
        }
    }
    for Incident { triggers, .. } in &mut diagnosis.incidents {
        // An event comes before a setting that it needs.
        triggers.order_by_key(|trigger| trigger.start_s.is_none());
    }
    stories::tell(run, diagnosis);
    if unchecked > 0 {
        diagnosis.notes.push(format!(
            "the {most} likeliest triggers were checked by reruns, and {unchecked} others were not"
        ));
    }
    Ok(())
}

/// The metrics whose SLOs a run misses, as code.
fn missed(run: &RunRecord) -> Vec<String> {
    let stated = run
        .slo
        .iter()
        .filter(|objective| !objective.met && objective.value.is_some());
    let stated = stated.map(MetricKey::from);
    let has_none = run
        .slo
        .iter()
        .all(|objective| objective.implied().is_some());
    let failing = (run.workloads.iter()).filter(|(_, workload)| {
        has_none
            && workload
                .mean("availability")
                .is_some_and(|share| share < DEFAULT_AVAILABILITY)
    });
    stated
        .chain(failing.map(|(name, _)| Kind::Workload.key(name, Figure::Availability)))
        .map(|key| format!("`{key}`"))
        .collect()
}

/// The likeliest first: for each incident in turn, what its evidence names, or else the last event before its end.
fn candidates(diagnosis: &Diagnosis, model: &Model, warmup_s: f64) -> Vec<Candidate> {
    let events = events(model, warmup_s);
    let events = events.map(|event| Candidate {
        label: event_label(model, event.id),
        path: event.path,
        removal: event
            .renumbering
            .into_iter()
            .chain([event.removal])
            .collect(),
        start_s: event.start.map_or(0.0, |start| start.as_secs_f64()),
        effect: None,
    });
    let incidents = &diagnosis.incidents;
    let own = incidents
        .iter()
        .flat_map(|incident| settings(incident, model));
    let mut all = Vec::from_iter(
        own.chain(events)
            .unique_by(|candidate| candidate.path.clone()),
    );
    all.retain(|candidate| candidate.start_s < model.run.duration.as_secs_f64());
    let orders = incidents.iter().map(|incident| {
        let [start_s, end_s] = incident.span_s.unwrap_or([0.0, f64::INFINITY]);
        let own = settings(incident, model);
        let begun = (0..all.len()).filter(|position| all[*position].start_s < end_s);
        Vec::from_iter(begun.ordered_by_key(|position| {
            let candidate = &all[*position];
            let named = incident
                .triggers
                .iter()
                .position(|trigger| trigger.path.as_ref() == Some(&candidate.path));
            let named = named.or(own
                .iter()
                .any(|setting| setting.path == candidate.path)
                .then_some(incident.triggers.len()));
            (
                named.unwrap_or(usize::MAX),
                (1e3 * (candidate.start_s - start_s).abs()) as u64,
            )
        }))
    });
    let orders = Vec::from_iter(orders);
    let rank = |position| {
        orders
            .iter()
            .enumerate()
            .filter_map(|(incident, order)| {
                Some((order.iter().position(|own| *own == position)?, incident))
            })
            .min()
    };
    let ranked = all
        .into_iter()
        .enumerate()
        .ordered_by_key(|(position, _)| rank(*position).unwrap_or((usize::MAX, 0)));
    ranked.map(|(_, candidate)| candidate).collect()
}

/// The settings that a model can do without, and that cause the mechanisms of an incident.
fn settings(incident: &Incident, model: &Model) -> Vec<Candidate> {
    let roots = incident.root_causes.iter().flat_map(|root| {
        let behind = root
            .behind
            .iter()
            .map(|behind| (behind.mechanism, &behind.at));
        behind.chain([(root.mechanism, &root.at)])
    });
    let settings = roots.flat_map(|(mechanism, place)| {
        let name = edge::callee(place);
        let number = model
            .services
            .iter()
            .position(|service| service.name == name);
        let mut settings = Vec::new();
        if let Some(number) = number {
            let service = &model.services[number];
            let mut add = |is_set: bool, key: &str, words: &str, noun| {
                let path = format!("services.{name}.{key}");
                settings.extend(is_set.then(|| Candidate {
                    label: format!("{words} {name}"),
                    removal: vec![Set::new(&path, "null")],
                    path,
                    start_s: 0.0,
                    effect: Some(Effect {
                        mechanism,
                        service: name.to_owned(),
                        name: noun,
                    }),
                }));
            };
            match mechanism {
                Mechanism::Restarts => {
                    add(
                        service.lifecycle.liveness.is_some(),
                        "liveness",
                        "liveness probe of",
                        "a liveness probe",
                    );
                    add(
                        service.lifecycle.startup_timeout.is_some(),
                        "startup.timeout",
                        "startup probe of",
                        "a startup probe",
                    );
                }
                Mechanism::ColdCode => add(
                    service.lifecycle.warm_up.is_some(),
                    "warm_up",
                    "cold code of",
                    "a `warm_up`",
                ),
                Mechanism::Contention => add(
                    service.server.contention.is_some(),
                    "contention",
                    "contention at",
                    "`contention`",
                ),
                Mechanism::MemoryPressure => add(
                    service
                        .server
                        .memory
                        .is_some_and(|it| it.pressure.is_some()),
                    "memory.pressure",
                    "memory pressure at",
                    "`memory.pressure`",
                ),
                _ => {}
            }
        }
        settings
    });
    settings.collect()
}

/// All events besides those of the load, if there are several. It has no path.
fn all_faults(model: &Model) -> Option<Candidate> {
    let faults = timeline(model)
        .into_iter()
        .filter(|event| !event.id.is_load());
    (faults.count() > 1).then(|| Candidate {
        label: "all faults and changes together".to_owned(),
        path: String::new(),
        removal: without_faults(model),
        start_s: 0.0,
        effect: None,
    })
}

/// The requests and failures of a rerun during each burst.
fn count_failures(candidate: &Candidate, bursts: &[Burst], without: &RunRecord) -> LeftOut {
    let is_in = |burst: &Burst, window: usize| {
        let time = (window as f64 + 0.5) * without.series.window_s;
        (burst.from_s..=burst.to_s).contains(&time.min(without.simulated_s))
    };
    let failed = |is_counted: &dyn Fn(usize) -> bool| {
        let rows = unintended(without).filter(|row| is_counted(row.window as usize));
        rows.map(|row| row.count).sum()
    };
    let own = candidate.removal.last();
    LeftOut {
        cause: candidate.label.clone(),
        path: own.map_or(String::new(), |set| set.path.clone()),
        value: own.map_or(String::new(), |set| set.value.clone()),
        requests: bursts
            .iter()
            .map(|burst| without.causes.ended_in(|window| is_in(burst, window)))
            .collect(),
        failed: bursts
            .iter()
            .map(|burst| failed(&|window| is_in(burst, window)))
            .collect(),
        failed_in_all: failed(&|_| true),
        is_cause: Vec::new(),
    }
}
