//! Reruns that show what a person can do to end an outage.

use super::changes::values_within;
use super::leads::Leads;
use super::trial::Trial;
use crate::advice::settings;
use crate::catalogue::yaml;
use clock::{Duration, Instant};
use diagnosis::{Recovery, explain};
use itertools::Itertools;
use measure::key::Figure;
use measure::wanted::Wanted;
use model::{FaultKind, Loaded, Model, Occurrence, Place, Set, Source, Variable, VariableScope};
use record::RunRecord;
use record::error::StudyError;
use serde_json::{Value, json};
use sorted::Ordered;
use trials::baseline::TOLERANCE;
use trials::conditions::Conditions;
use trials::effort::Effort;
use trials::outage::Outage;

/// The most faults that are ended in turn, and the most services that are acted on.
const EVENTS: usize = 6;
const SERVICES: usize = 3;

/// So many messages at the end of a run may be an outage.
const BACKLOG: f64 = 20.0;

/// The actions that end an outage which would last beyond the end of the run, without failing more requests in all.
pub(super) fn recoveries(
    trial: &Trial<'_>,
    run: &RunRecord,
    leads: &Leads,
) -> Result<Vec<Recovery>, StudyError> {
    let (loaded, mut found) = (trial.loaded, Vec::new());
    let Some(outage) = outage(loaded, run) else {
        return Ok(found);
    };
    let bench = trial.bench.measuring(Wanted::USERS);
    if outage.recovery(&bench, &[], Effort::SPOT_CHECK)?.is_some() {
        return Ok(found);
    }
    let availability = |sets: &[Set]| {
        let outcome = bench.test(sets, &Conditions::default(), Effort::ONCE)?;
        Ok::<_, StudyError>(outcome.and_then(|outcome| outcome.variant.share(Figure::Availability)))
    };
    let least = availability(&[])?.map(|today| today - TOLERANCE);
    let confirmation = Effort::CONFIRM_FIX.at_cost(trial.cost.0);
    let (at, until) = outage.action();
    let actions = actions(loaded, leads, &at.to_string(), &until.to_string());
    for (words, action) in actions.into_iter().chain(repairs(&loaded.model, at)) {
        if let Some(time) = outage.recovery(&bench, &action, confirmation)?
            && availability(&action)? >= least
        {
            let seconds = time.as_secs_f64().ceil().max(1.0);
            found.push(Recovery {
                change: format!("{words}; the system then recovers within {seconds} s"),
                settings: settings(&[action, outage.conditions().sets()].concat()),
            });
        }
    }
    Ok(found)
}

/// When the trouble of a run has begun; `None` if it was there from the start.
fn outage(loaded: &Loaded, run: &RunRecord) -> Option<Outage> {
    let burst = explain(run).bursts.into_iter().max_by_key(|it| it.failed);
    let ends = loaded.model.faults.iter().filter_map(|it| match it.when {
        Occurrence::Once { at, lasts } => Some(
            (at + lasts.unwrap_or_default())
                .since(Instant::ZERO)
                .as_secs_f64(),
        ),
        _ => None,
    });
    // Without failures, the outage is a backlog.
    let backlogs = run.series.queues.values().filter_map(|it| {
        let last = *it.depth.last()?;
        let low = it.depth.iter().rposition(|depth| *depth <= last / 20.0)?;
        (last >= BACKLOG).then(|| (low + 1) as f64 * run.series.window_s)
    });
    // Without failures or a backlog, the outage is the late answers since the last event, or since something first ran out.
    let batches = loaded
        .model
        .workloads
        .iter()
        .filter_map(|it| match it.source {
            Source::Batch { at, jitter, .. } => Some((at + jitter).as_secs_f64()),
            _ => None,
        });
    let events = run.causes.events.iter().map(|it| it.from_s).chain(batches);
    let last_event = events.filter(|it| *it < run.simulated_s).reduce(f64::max);
    let ran_out = run.exhausted.iter().map(|it| it.since_s).reduce(f64::min);
    let began = burst
        .map(|it| it.from_s)
        .or(backlogs.reduce(f64::min))
        .or(last_event.map(|it| it.max(ran_out.unwrap_or(0.0))));
    let start = ends
        .filter(|it| *it < run.simulated_s)
        .fold(began.unwrap_or(0.0), f64::max);
    (start > 0.0).then(|| Outage {
        onset_s: began.unwrap_or(start),
        start_s: start,
        end_s: run.simulated_s,
    })
}

/// Ends each fault that lasts beyond a time, and is no surge.
fn repairs(model: &Model, time: Duration) -> impl Iterator<Item = (String, Vec<Set>)> {
    let faults = model::fault_events(model).take(EVENTS);
    faults.filter_map(move |(fault, event)| {
        let Occurrence::Once { at, lasts } = fault.when else {
            return None;
        };
        let how = match fault.kind {
            FaultKind::Surge { .. } => return None,
            ref kind if kind.takes_down() || matches!(kind, FaultKind::Pause { .. }) => {
                "a restart or a replacement"
            }
            _ => "a repair",
        };
        let (length, label) = ((Instant::ZERO + time).since(at), fault.kind.label(model));
        (!length.is_zero() && lasts.is_none_or(|it| it > length)).then(|| {
            let set = Set::new(format!("{}.for", event.path), length.to_string());
            (format!("end `{label}` at {time}, by {how}"), vec![set])
        })
    })
}

/// What a person can do `at` a time, in words and as sets. A block is lifted at `until`.
fn actions(
    Loaded { model, sources }: &Loaded,
    leads: &Leads,
    at: &str,
    until: &str,
) -> Vec<(String, Vec<Set>)> {
    let appended = |path: &str, more: Vec<Value>| {
        let own = sources
            .json(path)
            .and_then(|it| it.as_array().cloned())
            .unwrap_or_default();
        Set::new(path, yaml(&[own, more].concat().into()))
    };
    let restart = |names: &[&str]| {
        vec![appended(
            "deployments",
            names
                .iter()
                .map(|it| json!({"service": it, "at": at}))
                .collect(),
        )]
    };
    let push = |key: String, value: Value| {
        appended(
            "config.pushes",
            vec![json!({"at": at, "set": {key: value}})],
        )
    };
    let own = (0..model.services.len()).filter(|id| !model.is_external(*id));
    let own = own.ordered_by(|a, b| {
        leads
            .weight(&model.services[*b].name)
            .total_cmp(&leads.weight(&model.services[*a].name))
    });
    let (ids, own): (Vec<_>, Vec<_>) = own.map(|id| (id, &model.services[id])).unzip();
    // A deployment would hang at an instance that stays down, and only keep callers away from it.
    let stays_down = model.faults.iter().any(|it| {
        matches!(
            (&it.kind, &it.when),
            (
                FaultKind::Crash { .. } | FaultKind::Stop { .. } | FaultKind::Drain { .. },
                Occurrence::Once { lasts: None, .. }
            )
        )
    });
    let mut all = Vec::new();
    for (id, service) in ids.into_iter().zip(&own).take(SERVICES) {
        let name = &service.name;
        if !stays_down {
            all.push((
                format!("restart `{name}` by a deployment at {at}"),
                restart(&[name]),
            ));
        }
        let crash = json!({"at": at, "for": "1s", "crash": {"service": name}});
        all.push((
            format!("kill and restart all instances of `{name}` at {at}, and lose their requests"),
            vec![appended("faults", vec![crash])],
        ));
        if service.has_leader() {
            let crash = json!({"at": at, "crash": {"leader": name}});
            let words = format!("take the leader of `{name}` down at {at}, so that it fails over");
            all.push((words, vec![appended("faults", vec![crash])]));
        }
        let killed = service.endpoints.iter().filter_map(|endpoint| {
            let path = format!("services.{name}.endpoints.{}", endpoint.name);
            Some(Set::new(
                &path,
                format!("[{{try: {}, kill_at: {at}}}]", sources.value(&path)?),
            ))
        });
        all.push((
            format!("kill the requests that `{name}` is serving at {at}"),
            killed.collect(),
        ));
        // An autoscaler keeps its maximum, so that nothing changes before the push.
        let count = service
            .autoscale
            .as_ref()
            .map_or(2 * service.instances, |it| it.max);
        let room = Set::new(
            format!("services.{name}.autoscale"),
            format!("{{max: {count}, metrics: []}}"),
        );
        let mut sets = Vec::from_iter(service.autoscale.is_none().then_some(room));
        sets.push(push(format!("services.{name}.autoscale.min"), count.into()));
        all.extend((model::is_stateful(model, id) != Some(true)).then(|| {
            (
                format!("scale `{name}` by hand to {count} instances at {at}"),
                sets,
            )
        }));
    }
    let restart_all = restart(&Vec::from_iter(own.iter().map(|it| &*it.name)));
    if own.len() > 1 && !stays_down {
        let words = format!("restart all services by deployments at {at}");
        all.push((words, restart_all.clone()));
    }
    if !model.queues.is_empty() && !stays_down {
        let purge = |it: &model::MessageQueue| Set::new(format!("queues.{}.purge_at", it.name), at);
        all.push((
            format!("purge all queues and restart all services at {at}, and lose the messages"),
            model.queues.iter().map(purge).chain(restart_all).collect(),
        ));
    }
    let places = model
        .faults
        .iter()
        .take(EVENTS)
        .flat_map(|it| match it.kind {
            FaultKind::Latency { from, to, .. } | FaultKind::Loss { from, to, .. } => [from, to],
            _ => [it.kind.place(), None],
        });
    for place in places.flatten().dedup() {
        if let Place::Instance(service, number) = place {
            let name = &model.services[service].name;
            let instance = format!("{name}-{}", number + 1);
            all.push((
                format!("take `{instance}` out of rotation at {at}"),
                vec![push(format!("services.{name}.drained"), json!([instance]))],
            ));
        }
    }
    for name in model.queues.iter().take(SERVICES).map(|it| &it.name) {
        all.push((
            format!("purge queue `{name}` at {at}, and lose its messages"),
            vec![Set::new(format!("queues.{name}.purge_at"), at)],
        ));
    }
    for service in own.iter().take(SERVICES) {
        let (name, path) = (&service.name, format!("services.{}", service.name));
        let value = sources.json(&path).unwrap_or_default();
        let caches = values_within(&value, &path).into_iter();
        // A flush that the model has must not be moved away.
        let caches = caches
            .filter(|it| it.1["cache"]["miss"].is_array() && it.1["cache"]["flush_at"].is_null());
        let sets =
            Vec::from_iter(caches.map(|it| Set::new(format!("{}.cache.flush_at", it.0), at)));
        if !sets.is_empty() {
            all.push((format!("empty the cache of `{name}` at {at}"), sets));
        }
    }
    let is_stored = |it: &&Variable| it.scope == VariableScope::Model && it.follows.is_none();
    for Variable { name, .. } in model.variables.iter().filter(is_stored).take(SERVICES) {
        let service = format!("{{endpoints: {{reset: [reset: {name}]}}}}");
        let workload = format!("{{target: by-hand.reset, batch: {{size: 1, at: {at}}}}}");
        all.push((
            format!("reset `{name}` to its start at {at}"),
            vec![
                Set::new("services.by-hand", service),
                Set::new("workloads.reset-by-hand", workload),
            ],
        ));
    }
    if model
        .config
        .iter()
        .any(|it| it.pushes.iter().any(|it| it.fault.is_none()))
    {
        let back = appended("config.pushes", vec![json!({"at": at, "back_to": 0})]);
        all.push((format!("take back all pushes at {at}"), vec![back]));
    }
    let entries = model
        .workloads
        .iter()
        .map(|it| format!("services.{}.refuse", model.services[it.target.service].name));
    let block = json!({"at": at, "set": Value::from_iter(entries.map(|it| (it, json!({}))))});
    let lifted = json!({"at": until, "back_to": model.config.as_ref().map_or(0, model::ConfigCentre::change_count)});
    all.push((
        format!("block all traffic from {at} to {until}"),
        vec![appended("config.pushes", vec![block, lifted])],
    ));
    all
}
