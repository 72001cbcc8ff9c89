//! Compares several settings under the same random numbers, by their paired differences.
//!
//! Replication `r` of every setting has the same seed and number, hence the same arrivals and
//! demands; the differences of a pair are independent from replication to replication, and their
//! mean has a Student's t interval. All settings are compared with the first.

mod judge;
mod precision;
mod record;

pub use judge::Correction;
pub use precision::{Precision, Width};
pub use record::{Comparison, Difference, FullAnswers, SettingRecord, Verdict};

use crate::StudyError;
use crate::metrics::{Metric, find_metric, is_of_workload};
use crate::progress::Progress;
use crate::run::{Options, chain};
use crate::standing::Standing;
use crate::trial::{Trial, Trials};
use judge::{Pairing, judge};
use model::{Model, Warmup};
use rayon::prelude::*;
use stats::next_look;

/// One of the compared settings.
#[derive(Clone, Debug)]
pub struct Setting {
    /// Its name.
    pub name: String,
    /// The model file.
    pub file: String,
    /// What is changed in it, as PATH=VALUE.
    pub sets: Vec<String>,
    /// The model with these changes.
    pub model: Model,
}

/// How a comparison is made.
#[derive(Clone, Debug)]
pub struct ComparePlan {
    /// The seed of every setting; that of the first model if absent.
    pub seed: Option<u64>,
    /// The initial number of pairs; at least 2.
    pub replications: u32,
    /// The precision at which to stop adding pairs.
    pub precision: Option<Precision>,
    /// The maximum number of replications, if a precision is given.
    pub most: u32,
    /// The metrics to compare; when empty, availability, throughput, median and 99 % quantile of every workload.
    pub metrics: Vec<String>,
    /// The correction for comparing several metrics at once.
    pub correction: Correction,
    /// For each replication.
    pub limits: cluster::Limits,
}

/// Runs all settings and compares each with the first, on the current rayon pool.
///
/// The record is the same, byte for byte, for any number of threads. If `progress` requests a stop, it has the
/// replications that were finished in all settings.
///
/// # Errors
///
/// [`StudyError::Stopped`] if there is none; [`StudyError::NoMetric`] for a metric that the first model, or all
/// others, lack; [`StudyError::Width`] for a precision in a unit other than its metric's.
pub fn compare(
    settings: &[Setting],
    plan: &ComparePlan,
    progress: &Progress,
) -> Result<Comparison, StudyError> {
    let seed = plan.seed.unwrap_or(settings[0].model.run.seed);
    let options = Options {
        seed: Some(seed),
        replications: None,
        limits: plan.limits,
    };
    // Wrong names are reported before anything is simulated.
    let names: Vec<Vec<Metric>> = settings
        .iter()
        .map(|setting| Trials::metrics_of(&setting.model, &options, progress))
        .collect();
    let (pairings, missing) = pairings(settings, &names, plan)?;
    let goals = goals(&names[0], &pairings, plan.precision.as_ref())?;

    let trials = ready(settings, &options, progress)?;
    let mut done: Vec<Vec<Trial>> = vec![Vec::new(); settings.len()];
    let mut goal = plan.replications.max(2);
    let most = plan
        .precision
        .as_ref()
        .map_or(goal, |_| plan.most.max(goal));
    for setting in settings {
        let once = setting.model.run.duration;
        progress.foresee(once.saturating_mul(most.into()));
    }
    let mut stopped = None;
    let (differences, precise) = loop {
        let whole = run_up_to(goal, settings, &trials, &mut done, progress);
        let differences = judge(&pairings, &done, plan.correction);
        match whole {
            Err(StudyError::Stopped) if !done[0].is_empty() => {
                let finished = done[0].len();
                stopped = Some(format!(
                    "stopped by the user after {finished} of {goal} replications of each setting"
                ));
                break (differences, plan.precision.as_ref().map(|_| false));
            }
            other => other?,
        }
        let Some(precision) = &plan.precision else {
            break (differences, None);
        };
        let next = goals
            .iter()
            .filter_map(|i| {
                let found = &differences[*i];
                let half = found.half_width?;
                let target = precision.target(found.unit, found.baseline.unwrap_or_default());
                next_look(half, target, goal)
            })
            .max();
        match next {
            None => break (differences, Some(true)),
            Some(_) if goal >= plan.most => break (differences, Some(false)),
            Some(next) => goal = next.min(plan.most),
        }
    };

    let mut warnings = about_spans_and_seeds(settings, &trials, plan.seed, seed);
    for ((setting, trials), done) in settings.iter().zip(&trials).zip(&done) {
        let own = trials.warnings().iter().cloned();
        let cut = done.iter().filter_map(|trial| {
            let cut = trial.cut.as_ref()?;
            Some(format!("replication {}: {cut}", trial.replication))
        });
        warnings.extend(
            own.chain(cut)
                .map(|what| format!("{}: {what}", setting.name)),
        );
    }
    Ok(Comparison {
        stopped,
        seed,
        replications: done[0].len() as u32,
        confidence: judge::CONFIDENCE,
        correction: plan.correction,
        family: differences.iter().filter(|d| d.p.is_some()).count() as u32,
        precise,
        settings: (settings.iter().zip(&trials).zip(&done))
            .map(|((setting, trials), done)| recorded(setting, trials, done))
            .collect(),
        differences,
        missing,
        warnings,
        violations: done
            .iter()
            .flatten()
            .map(|t| t.violations.len() as u64)
            .sum(),
        values: values(&pairings, settings.len(), &done),
    })
}

/// Prepares the models. If the warm-up is found automatically, all use the longest one, so that pairs are
/// measured over the same time.
fn ready<'a>(
    settings: &'a [Setting],
    options: &'a Options,
    progress: &'a Progress,
) -> Result<Vec<Trials<'a>>, StudyError> {
    let found: Result<Vec<Trials<'a>>, StudyError> = settings
        .par_iter()
        .map(|setting| Trials::new(&setting.model, options, progress))
        .collect();
    let mut found = found?;
    let automatic = |setting: &Setting| setting.model.run.warmup == Warmup::Auto;
    let longest = (settings.iter().zip(&found))
        .filter(|(setting, _)| automatic(setting))
        .map(|(_, trials)| trials.warmup())
        .max();
    if let Some(longest) = longest {
        for (setting, trials) in settings.iter().zip(&mut found) {
            if automatic(setting) {
                trials.cut_warmup(longest);
            }
        }
    }
    Ok(found)
}

/// Runs the missing replications of every setting, up to `goal`. After a stop it keeps those that all settings have
/// finished, up to the first gap.
fn run_up_to(
    goal: u32,
    settings: &[Setting],
    trials: &[Trials<'_>],
    done: &mut [Vec<Trial>],
    progress: &Progress,
) -> Result<(), StudyError> {
    let first = done[0].len() as u32;
    for setting in settings {
        let once = setting.model.run.duration;
        progress.expect_foreseen(once.saturating_mul((goal - first).into()));
    }
    let jobs: Vec<(usize, u32)> = (first..goal)
        .flat_map(|replication| (0..settings.len()).map(move |setting| (setting, replication)))
        .collect();
    let results: Vec<Result<Trial, StudyError>> = jobs
        .par_iter()
        .map(|(setting, replication)| trials[*setting].run(*replication))
        .collect();
    let mut results = results.into_iter();
    for _ in first..goal {
        let pair: Result<Vec<Trial>, StudyError> = results.by_ref().take(settings.len()).collect();
        for (done, trial) in done.iter_mut().zip(pair?) {
            done.push(trial);
        }
    }
    Ok(())
}

/// What to compare: each metric in each setting but the first; and what cannot be compared.
fn pairings(
    settings: &[Setting],
    names: &[Vec<Metric>],
    plan: &ComparePlan,
) -> Result<(Vec<Pairing>, Vec<String>), StudyError> {
    let first = &names[0];
    let named = !plan.metrics.is_empty();
    let mut chosen = if named { Vec::new() } else { usual(first) };
    let sought = plan.precision.iter().map(|precision| &precision.metric);
    for word in plan.metrics.iter().chain(sought) {
        let at = find_metric(first, word).ok_or_else(|| StudyError::no_metric(word, first))?;
        if !chosen.contains(&at) {
            chosen.push(at);
        }
    }
    // The share of degraded answers is shown beside the availability.
    let degraded = |all: &[Metric], metric: &Metric| {
        let workload = metric.name.strip_suffix(".availability")?;
        let name = format!("{workload}.degraded");
        all.iter().position(|other| other.name == name)
    };
    let mut pairings = Vec::new();
    let mut missing = Vec::new();
    for (of, (setting, known)) in settings.iter().zip(names).enumerate().skip(1) {
        let before = pairings.len();
        for at in &chosen {
            let metric = &first[*at];
            match known.iter().position(|other| other.name == metric.name) {
                Some(there) => pairings.push(Pairing {
                    setting: setting.name.clone(),
                    of,
                    metric: metric.clone(),
                    here: *at,
                    there,
                    degraded: degraded(first, metric).zip(degraded(known, metric)),
                }),
                None => missing.push(format!("{} has no `{}`", setting.name, metric.name)),
            }
        }
        if pairings.len() == before {
            let word = chosen.first().map_or("availability", |at| &first[*at].name);
            return Err(StudyError::no_metric(word, known));
        }
        let more = usual(known)
            .into_iter()
            .filter(|at| known[*at].name.ends_with(".availability"))
            .filter(|at| first.iter().all(|m| m.name != known[*at].name))
            .map(|at| format!("only {} has `{}`", setting.name, known[at].name));
        if !named {
            missing.extend(more);
        }
    }
    Ok((pairings, missing))
}

/// The metrics that are compared by default.
fn usual(metrics: &[Metric]) -> Vec<usize> {
    const USUAL: [&str; 4] = [
        ".availability",
        ".latency.p50",
        ".latency.p99",
        ".throughput",
    ];
    let is_usual = |name: &str| match is_of_workload(name) {
        true => USUAL.iter().any(|end| name.ends_with(end)),
        false => name.starts_with("queues.") && name.ends_with(".delay.p99"),
    };
    let all = metrics.iter().enumerate();
    all.filter(|(_, metric)| is_usual(&metric.name))
        .map(|(at, _)| at)
        .collect()
}

/// The pairings that must reach the precision.
fn goals(
    first: &[Metric],
    pairings: &[Pairing],
    precision: Option<&Precision>,
) -> Result<Vec<usize>, StudyError> {
    let Some(precision) = precision else {
        return Ok(Vec::new());
    };
    let at = find_metric(first, &precision.metric)
        .ok_or_else(|| StudyError::no_metric(&precision.metric, first))?;
    let metric = &first[at];
    precision.check(metric)?;
    let goals: Vec<usize> = (0..pairings.len())
        .filter(|i| pairings[*i].metric.name == metric.name)
        .collect();
    if goals.is_empty() {
        let compared: Vec<Metric> = pairings.iter().map(|p| p.metric.clone()).collect();
        return Err(StudyError::no_metric(&precision.metric, &compared));
    }
    Ok(goals)
}

fn about_spans_and_seeds(
    settings: &[Setting],
    trials: &[Trials<'_>],
    asked: Option<u64>,
    seed: u64,
) -> Vec<String> {
    let mut warnings = Vec::new();
    let (first, rest) = (&settings[0], &settings[1..]);
    for (setting, own) in rest.iter().zip(&trials[1..]) {
        if setting.model.run.duration != first.model.run.duration {
            warnings.push(format!(
                "{} runs for {} and {} for {}: different time spans affect the comparison",
                first.name, first.model.run.duration, setting.name, setting.model.run.duration
            ));
        } else if own.warmup() != trials[0].warmup() {
            warnings.push(format!(
                "{} cuts off {} as its warm-up and {} {}: different time spans affect the comparison",
                first.name,
                trials[0].warmup(),
                setting.name,
                own.warmup()
            ));
        }
        if asked.is_none() && setting.model.run.seed != seed {
            warnings.push(format!(
                "the seed of {} is not used: all settings share seed {seed}, for common random numbers",
                setting.name
            ));
        }
    }
    warnings
}

fn recorded(setting: &Setting, trials: &Trials<'_>, done: &[Trial]) -> SettingRecord {
    let fingerprint = done.iter().map(|t| t.fingerprint).reduce(chain);
    SettingRecord {
        name: setting.name.clone(),
        model: setting.model.name.clone(),
        file: setting.file.clone(),
        set: setting.sets.clone(),
        simulated_s: setting.model.run.duration.as_secs_f64(),
        warmup_s: trials.warmup().as_secs_f64(),
        events: done.iter().map(|t| t.events).sum(),
        fingerprint: format!("{:016x}", fingerprint.unwrap_or_default()),
        objectives: Standing::of(&setting.model, trials, done),
    }
}

/// By metric's name, then setting, then replication; settings that lack a metric have no values.
fn values(
    pairings: &[Pairing],
    settings: usize,
    done: &[Vec<Trial>],
) -> Vec<(String, Vec<Vec<Option<f64>>>)> {
    let mut values: Vec<(String, Vec<Vec<Option<f64>>>)> = Vec::new();
    for pairing in pairings {
        let of = |setting: usize, at: usize| -> Vec<Option<f64>> {
            done[setting].iter().map(|trial| trial.values[at]).collect()
        };
        let name = &pairing.metric.name;
        let place = values.iter().position(|(known, _)| known == name);
        let place = place.unwrap_or_else(|| {
            let mut all = vec![Vec::new(); settings];
            all[0] = of(0, pairing.here);
            values.push((name.clone(), all));
            values.len() - 1
        });
        values[place].1[pairing.of] = of(pairing.of, pairing.there);
    }
    values
}

#[cfg(test)]
mod tests;
