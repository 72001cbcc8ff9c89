//! What a change makes worse, with or without an SLO for it. Every fix is checked here, and by the same rules.

use super::change::{Change, Id};
use super::changes::values_within;
use super::price;
use crate::overlap;
use measure::figures::times::Statistic;
use measure::key::{Figure, Kind};
use measure::lost_work::request_limit;
use model::{Dimension, Loaded, Model, Source, Workload, has_disturbances, parse_quantity};
use record::edge;
use trials::baseline::{TOLERANCE, percent};
use trials::quantity::written;
use trials::ranking::UNNOTICED;
use trials::regression::{Judge, Regression, Rules, Shift, Worse, regressions};
use trials::variant::Variant;

/// Users wait longer if their p99 rises by this factor and by these milliseconds.
const LONGER_FACTOR: f64 = 2.0;
const LONGER_MS: f64 = 500.0;
/// A callee gets more load if the attempts per call rise by this factor.
const MORE_ATTEMPTS: f64 = 1.25;
/// An autoscaler that runs so many more instances on average makes a change cost them.
const MORE_INSTANCES: f64 = 0.25;

const UNFINISHED_RELEASE: &str = "a release does not reach all instances within the run";
const BEYOND_THE_RUN: &str =
    "its time is longer than the run, which cannot show what happens after it";

/// The work that a change loses or degrades. Without a fault, users feel that all year, so less of it counts.
pub(super) fn lost_or_degraded(today: &Variant<'_>, changed: &Variant<'_>) -> Vec<Regression> {
    let rules = if has_disturbances(&today.model) {
        Rules::AS_WRITTEN
    } else {
        Rules::WITHOUT_FAULTS
    };
    let mut all = regressions(today, changed, rules);
    all.retain(|worse| worse.kind != Worse::MissedSlo);
    all
}

/// What the runs with a change show against those of today.
pub(super) fn measured(today: &Variant<'_>, changed: &Variant<'_>) -> Vec<String> {
    let (model, mut all) = (&today.model, Vec::new());
    let judge = Judge::new([today, changed], Rules::AS_WRITTEN);
    let rise = |key, limit: fn(f64) -> f64| {
        let shift = judge
            .metric([key; 2], |old| limit(old) - old)
            .filter(Shift::is_worse)?;
        Some((shift.before, shift.after))
    };
    all.extend(
        lost_or_degraded(today, changed)
            .iter()
            .map(ToString::to_string),
    );
    for (id, workload) in model.workloads.iter().enumerate() {
        let name = &workload.name;
        let p99 = Figure::Latency(Statistic::P99).of(workload);
        // A lasting session is not slow, and a late response is no worse than the failure that it replaces.
        let failures = judge.failures([Figure::Availability.of(workload); 2]);
        let replaces_failures = failures.is_some_and(|it| it.after + TOLERANCE < it.before)
            && rise(Figure::LostWork.of(workload), |old| {
                (1.0 + UNNOTICED) * old + TOLERANCE
            })
            .is_none();
        let [was_late, is_late] = [today, changed].map(|runs| late_share(runs, workload));
        let longer = rise(p99, |old| (LONGER_FACTOR * old).max(old + LONGER_MS))
            .filter(|_| !model.has_sessions(id))
            .map(|(old, new)| [old, new].map(|ms| written(Dimension::Duration, ms, 2)));
        let waits_longer = longer.is_some() && !replaces_failures;
        // The share comes first, so that the prices of all fixes have one unit.
        let least = TOLERANCE.max(UNNOTICED * was_late) * f64::from(!waits_longer);
        if is_late > was_late + least {
            let limit = written(
                Dimension::Duration,
                request_limit(model, id).as_millis_f64(),
                2,
            );
            let share = percent(is_late);
            let tail = longer.map_or_else(String::new, |[old, new]| {
                format!(", and their p99 rises from {old} to {new}")
            });
            all.push(format!(
                "{share} % of the requests of `{name}` take over {limit}{tail}"
            ));
        } else if let Some([old, new]) = longer.filter(|_| waits_longer) {
            all.push(format!("the p99 of `{name}` rises from {old} to {new}"));
        }
        // Latencies count from when a request is sent, and users wait from when they want it.
        if let Some(changed) = changed.model.workloads.get(id)
            && let (Source::Batch { jitter: old, .. }, Source::Batch { jitter: new, .. }) =
                (&workload.source, &changed.source)
            && new > old
        {
            all.push(format!("requests of `{name}` start up to {new} later"));
        }
    }
    for call in changed.keyed().keys(Kind::Call, Figure::Amplification) {
        if let Some((old, new)) = rise(call, |old| MORE_ATTEMPTS * old.max(1.0)) {
            let words = format!(
                "`{}` gets {new:.1} attempts per call instead of {old:.1}",
                edge::target(call.component)
            );
            all.push(words);
        }
    }
    for service in &model.services {
        if let Some((old, new)) = rise(Figure::MemoryKills.of(service), |old| 2.0 * old + 0.5) {
            let name = &service.name;
            all.push(format!(
                "`{name}` runs out of memory {new:.1} times per run instead of {old:.1}"
            ));
        }
    }
    if stops_a_release(today, changed) {
        all.push(UNFINISHED_RELEASE.to_owned());
    }

    all
}

/// How a change only moves the trigger beyond the end of the run, if it does.
pub(super) fn postponed(
    loaded: &Loaded,
    change: &Change,
    today: &Variant<'_>,
    changed: &Variant<'_>,
) -> Option<String> {
    let changes_a_wait = change.levers().any(|lever| match &lever.id {
        Id::Raise(_) => !lever.is_resource,
        Id::Lower(key) => key == "startup.timeout",
        Id::Set(key) => key.ends_with("strategy"),
        _ => false,
    });
    if changes_a_wait && stops_a_release(today, changed) {
        return Some(UNFINISHED_RELEASE.to_owned());
    }
    outlasts_the_run(loaded, change).then(|| BEYOND_THE_RUN.to_owned())
}

/// Whether a release stops short that is not rolled back for being bad.
fn stops_a_release(today: &Variant<'_>, changed: &Variant<'_>) -> bool {
    let [old, new] = [today, changed].map(|variant| {
        variant
            .model
            .deployments
            .iter()
            .map(|release| &release.rollback)
    });
    let mut rollouts = changed.keyed().keys(Kind::Deployment, Figure::Everywhere);
    old.eq(new)
        && rollouts.any(|key| {
            today.mean(key) >= Some(0.5) && changed.mean(key).is_some_and(|share| share < 0.5)
        })
}

/// The requests that get a response, but too late.
fn late_share(runs: &Variant<'_>, workload: &Workload) -> f64 {
    let [lost, available] =
        [Figure::LostWork, Figure::Availability].map(|figure| runs.mean(figure.of(workload)));
    lost.zip(available)
        .map_or(0.0, |(lost, available)| lost + available - 1.0)
}

/// What autoscalers add on average, beyond the hardware that the settings of a change show.
pub(crate) struct Scaling {
    pub(crate) instances: f64,
    pub(super) nodes: f64,
}

impl Scaling {
    pub(crate) fn between(today: &Variant<'_>, changed: &Variant<'_>) -> Self {
        let (mut instances, mut nodes) = (0.0, 0.0);
        let services = today.model.services.iter().zip(&changed.model.services);
        for (before, after) in services.filter(|(before, _)| before.autoscale.is_some()) {
            let more = |figure: Figure| {
                let metric = figure.of(before);
                changed
                    .mean(metric)
                    .zip(today.mean(metric))
                    .map_or(0.0, |(new, old)| new - old)
            };
            let (_, priced) = price::more_instances(before, after);
            instances += if priced > 0 {
                (more(Figure::MeanInstances) - f64::from(priced)).max(0.0)
            } else {
                more(Figure::MeanInstances)
            };
            nodes += more(Figure::NodesAdded);
        }
        let instances = if instances > MORE_INSTANCES {
            instances
        } else {
            0.0
        };
        Self {
            instances,
            nodes: nodes.max(0.0),
        }
    }
}

/// Whether a change raises a time from within the length of the run to beyond it.
fn outlasts_the_run(Loaded { model, sources }: &Loaded, change: &Change) -> bool {
    let longest = |value: &str| {
        let quantities = value
            .split([' ', ',', '{', '}', '[', ']'])
            .filter_map(parse_quantity);
        quantities
            .filter(|(dimension, _)| *dimension == Dimension::Duration)
            .map(|(_, ms)| ms)
            .fold(0.0, f64::max)
    };
    let run_ms = model.run.duration.as_millis_f64();
    let mut moved = change
        .steps
        .iter()
        .filter(|step| step.edit().reach > 1.0)
        .flat_map(|step| &step.edit().sets);
    moved.any(|set| {
        longest(&set.value) >= run_ms
            && sources
                .value(&set.path)
                .is_some_and(|old| longest(&old) < run_ms)
    })
}

/// The ways in which a change may work only because the run does not show what it does.
pub(super) fn unseen(today: &Loaded, change: &Change, changed: &Model) -> Vec<String> {
    let (Loaded { model, sources }, sets) = (today, change.sets());
    let mut all =
        Vec::from_iter(outlasts_the_run(today, change).then(|| BEYOND_THE_RUN.to_owned()));
    let opens_more = |id: &Id| matches!(id, Id::Raise(key) if key.ends_with("connections"));
    if change.levers().any(|lever| opens_more(&lever.id)) {
        all.push(
            "each instance of a caller keeps that many open, at a cost that the run leaves out"
                .to_owned(),
        );
    }
    let lists = ["config.pushes", "deployments", "faults"].map(|path| sources.json(path));
    let maps = lists
        .iter()
        .flatten()
        .flat_map(|list| values_within(list, ""))
        .filter(|(path, _)| path.ends_with(".set"));
    let mut later = maps
        .filter_map(|(_, map)| map.as_object())
        .flat_map(|map| map.keys());
    if later.any(|path| sets.iter().any(|set| overlap(path, &set.path))) {
        all.push("a later release or config change sets the same part, and may undo it".to_owned());
    }
    let before = model.placed().waiting;
    let unplaced = changed
        .placed()
        .waiting
        .into_iter()
        .find(|(service, _)| before.iter().all(|(old, _)| old != service));
    all.extend(unplaced.map(|(service, _)| {
        format!(
            "instances of `{}` find no room at the start",
            changed.services[service].name
        )
    }));
    all
}
