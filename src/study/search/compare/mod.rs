//! Compares several settings under the same random numbers, by their paired differences.
//!
//! Replication `r` of every setting has the same seed and number, hence the same arrivals and
//! demands; the differences of a pair are independent from replication to replication, and their
//! mean has a Student's t interval. All settings are compared with the first.

pub mod assumed;
pub mod context;
mod judge;
pub mod other_choices;
mod pairing;
pub mod precision;
pub mod ranking;
mod record;
pub mod scenarios;
pub mod timeline;

pub use judge::Correction;
pub use precision::{Precision, Width};
pub use record::{Comparison, Difference, FullAnswers, SettingRecord};
pub use trials::verdict::Verdict;

use ::record::Verdict::Unclear;
use ::record::error::StudyError;
use ::record::replication::{fingerprint, violations};
use judge::{judge, low_percentiles};
use measure::metrics::Metric;
use measure::objectives::seldom;
use measure::wanted::Wanted;
use model::{Model, Warmup};
use pairing::{keep_repeated, pairings, to_refine, values};
use trials::bench::ModelBench;
use trials::conditions::Conditions;
use trials::effort::Effort;
use trials::evaluate::each;
use trials::outcome::Outcome;
use trials::progress::Progress;
use trials::stopping::{HalfWidth, until_precise};
use trials::variant::Variant;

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
    /// The metrics to compare; when empty, availability, throughput, median and 99 % quantile of every workload, and
    /// the attempts per request.
    pub metrics: Vec<String>,
    /// The correction for comparing several metrics at once.
    pub correction: Correction,
}

impl ComparePlan {
    /// The first number of replications, and the most that a precision leads to.
    fn counts(&self) -> (u32, u32) {
        let first = self.replications.max(2);
        (
            first,
            self.precision
                .as_ref()
                .map_or(first, |_| self.most.max(first)),
        )
    }
}

/// Tells the progress bar how much will be simulated.
fn reserve(settings: &[Setting], plan: &ComparePlan, progress: &Progress) {
    for setting in settings {
        progress.reserve(
            setting
                .model
                .run
                .duration
                .saturating_mul(plan.counts().1.into()),
        );
    }
}

/// A comparison with the runs behind it.
struct Measured<'a> {
    comparison: Comparison,
    variants: Vec<Variant<'a>>,
    /// Those of its warnings that concern only its differences.
    warnings_on_pairs: Vec<String>,
}

/// It `may_add` replications for an unclear verdict.
fn measure<'a>(
    settings: &[Setting],
    plan: &ComparePlan,
    may_add: bool,
    progress: &'a Progress,
) -> Result<Measured<'a>, StudyError> {
    let seed = plan.seed.unwrap_or(settings[0].model.run.seed);
    let bench = ModelBench::for_models(Some(seed), progress).measuring(Wanted::ALL);
    // Wrong names are reported before anything is simulated.
    let names = Vec::from_iter(
        settings
            .iter()
            .map(|it| Metric::of(&it.model, &Wanted::ALL)),
    );
    let (mut pairings, missing) = pairings(settings, &names, plan)?;
    to_refine(&names[0], &pairings, plan.precision.as_ref())?;

    let (first, most) = plan.counts();
    let effort = if may_add {
        Effort::SETTLE.starting_with(first)
    } else {
        Effort::exactly(first)
    };
    let mut outcomes = prepare(&bench, settings, effort)?;

    let (mut differences, mut asked) = (Vec::new(), first);
    let ended = until_precise(first, most, |count| {
        asked = count;
        let mut result = run_pairs(&bench, &mut outcomes, count);
        while result.is_ok()
            && let Some(more) = to_settle(&outcomes, effort).filter(|more| *more <= plan.most)
        {
            asked = more;
            result = run_pairs(&bench, &mut outcomes, more);
        }
        let done = Vec::from_iter(outcomes.iter().map(|outcome| &*outcome.variant.runs));
        keep_repeated(&mut pairings, &done);
        let samples = Vec::from_iter(outcomes.iter().map(|outcome| outcome.variant.sample()));
        differences = judge(&pairings, &done, &samples, plan.correction);
        result?;
        let refined = to_refine(&names[0], &pairings, plan.precision.as_ref())?;
        let widths = refined.iter().filter_map(|at| {
            let (found, precision) = (&differences[*at], plan.precision.as_ref()?);
            Some(HalfWidth {
                now: found.half_width?,
                wanted: precision.target(found.unit, found.baseline.unwrap_or_default()),
            })
        });
        Ok(widths.collect())
    });
    let variants = Vec::from_iter(outcomes.into_iter().map(|outcome| outcome.variant));
    let done = Vec::from_iter(variants.iter().map(|variant| &*variant.runs));
    let (is_precise, stopped) = match (ended, done[0].len()) {
        (Err(StudyError::Stopped), finished @ 1..) => {
            let why = format!(
                "{} after {finished} of {asked} replications of each setting",
                progress.why_stopped()
            );
            (false, Some(why))
        }
        (ended, _) => (ended?, None),
    };

    let mut warnings = span_and_seed_warnings(settings, &variants, plan.seed, seed);
    let mut on_pairs = Vec::new();
    for (of, (setting, variant)) in settings.iter().zip(&variants).enumerate() {
        let (sample, named) = (variant.sample(), |what| format!("{}: {what}", setting.name));
        let fault = sample
            .tally
            .seldom()
            .next()
            .map(|fault| seldom(fault, sample.tally));
        warnings.extend(
            variant
                .warnings(done[of])
                .into_iter()
                .chain(fault)
                .map(named),
        );
        on_pairs.extend(
            low_percentiles(&pairings, of, done[of], &sample)
                .into_iter()
                .map(named),
        );
    }
    warnings.extend(on_pairs.iter().cloned());

    let comparison = Comparison {
        assumptions: None,
        stopped,
        seed,
        replications: done[0].len() as u32,
        confidence: trials::verdict::CONFIDENCE,
        correction: plan.correction,
        family: differences
            .iter()
            .filter(|d| d.p.is_some() && d.verdict != Verdict::Same)
            .count() as u32,
        precise: plan.precision.as_ref().map(|_| is_precise),
        settings: settings.iter().zip(&variants).map(recorded).collect(),
        differences,
        missing,
        warnings,
        violations: done.iter().map(|done| violations(done)).sum(),
        values: values(&pairings, &done),
    };
    Ok(Measured {
        comparison,
        variants,
        warnings_on_pairs: on_pairs,
    })
}

/// Prepares the models. If the warm-up is found automatically, all use the longest one, so that pairs are
/// measured over the same time.
fn prepare<'a>(
    bench: &ModelBench<'a>,
    settings: &[Setting],
    effort: Effort,
) -> Result<Vec<Outcome<'a>>, StudyError> {
    let found = each(settings, |setting| {
        let mut outcome = bench.prepare(setting.model.clone(), &Conditions::default(), effort)?;
        outcome.variant = outcome.variant.with_timeline();
        Ok(outcome)
    });
    let mut found = found.into_iter().collect::<Result<Vec<_>, StudyError>>()?;
    let both = settings.iter().zip(&mut found);
    let automatic = both.filter(|(setting, _)| setting.model.run.warmup == Warmup::Auto);
    let automatic: Vec<_> = automatic.map(|(_, outcome)| &mut outcome.variant).collect();
    let longest = automatic.iter().map(|variant| variant.warmup()).max();
    for variant in automatic {
        variant.set_warmup(longest.unwrap_or_default());
    }
    Ok(found)
}

/// Runs the missing replications of every setting. After a stop it keeps those that all settings have finished.
fn run_pairs(
    bench: &ModelBench<'_>,
    outcomes: &mut [Outcome<'_>],
    count: u32,
) -> Result<(), StudyError> {
    // A time limit takes back a whole step, so the steps are small then.
    let first = if bench.progress.has_limit() {
        outcomes[0].replications() + 2
    } else {
        count
    };
    let mut steps = (first..count).step_by(2).chain([count]);
    let result = steps.try_for_each(|step| bench.extend(&mut *outcomes, step));
    let pairs = outcomes.iter().map(Outcome::replications).min();
    for outcome in outcomes {
        outcome
            .variant
            .runs
            .truncate(pairs.unwrap_or_default() as usize);
    }
    result
}

/// Twice the replications, if a verdict in the table is unclear and the effort pays for them.
fn to_settle(outcomes: &[Outcome<'_>], effort: Effort) -> Option<u32> {
    let (_, most) = effort.replications(outcomes.iter().map(Outcome::events_per_run).sum());
    let mut verdicts = outcomes
        .iter()
        .filter_map(|outcome| outcome.variant.compliance());
    Some(2 * outcomes[0].replications())
        .filter(|more| *more <= most && verdicts.any(|all| all.verdict == Unclear))
}

fn span_and_seed_warnings(
    settings: &[Setting],
    variants: &[Variant<'_>],
    asked: Option<u64>,
    seed: u64,
) -> Vec<String> {
    let mut warnings = Vec::new();
    let (first, spans) = (
        &settings[0].name,
        "different time spans affect the comparison",
    );
    for (Setting { name, model, .. }, own) in settings.iter().zip(variants).skip(1) {
        let durations = ("runs", variants[0].model.run.duration, model.run.duration);
        let warmups = ("warms up", variants[0].warmup(), own.warmup());
        if let Some((does, a, b)) = [durations, warmups].iter().find(|(_, a, b)| a != b) {
            warnings.push(format!(
                "{first} {does} for {a} and {name} for {b}: {spans}"
            ));
        }
        if asked.is_none() && model.run.seed != seed {
            warnings.push(format!(
                "the seed of {name} is not used: all settings share seed {seed}, for common random numbers"
            ));
        }
    }
    warnings
}

fn recorded((setting, variant): (&Setting, &Variant<'_>)) -> SettingRecord {
    SettingRecord {
        name: setting.name.clone(),
        model: setting.model.name.clone(),
        file: setting.file.clone(),
        set: setting.sets.clone(),
        simulated_s: setting.model.run.duration.as_secs_f64(),
        warmup_s: variant.warmup().as_secs_f64(),
        events: variant.events(),
        fingerprint: fingerprint(variant.runs.iter().map(|run| run.fingerprint)),
        objectives: variant.compliance(),
    }
}
