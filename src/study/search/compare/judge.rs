//! From pairs of replications to verdicts that hold for all comparisons together.

use super::pairing::{Pairing, is_attempts};
use super::record::{Difference, FullAnswers};
use itertools::Itertools;
use measure::figures::times::{Statistic, millis};
use measure::metrics::Basis;
use measure::sample::Sample;
use record::replication::{ReplicationResult, contributions, summary};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use stats::{Paired, bonferroni, holm, share_interval};
use std::iter::zip;
use trials::verdict::{CONFIDENCE, Verdict, is_tested, verdict};

/// The probability with which a difference as large as `detectable` is found.
const POWER: f64 = 0.8;

/// A mean of the percentiles of replications that is lower than that of all together by this share is too low.
const TOO_LOW: f64 = 0.1;

/// How the total error of many verdicts is kept at 5 %.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Correction {
    /// Holm's step-down procedure: finds everything that Bonferroni finds, and more.
    #[default]
    Holm,
    /// Each verdict at 5 % ÷ the number of verdicts, which agrees with the intervals.
    Bonferroni,
}

impl Correction {
    /// The name in results.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Holm => "Holm",
            Self::Bonferroni => "Bonferroni",
        }
    }
}

/// All differences, in the order of the pairings. A replication in which either side measured nothing does not
/// count as a pair.
pub(super) fn judge(
    pairings: &[Pairing],
    done: &[&[ReplicationResult]],
    samples: &[Sample<'_>],
    correction: Correction,
) -> Vec<Difference> {
    let pairs = Vec::from_iter(pairings.iter().map(|p| paired(p, done)));
    let tested = Vec::from_iter(pairs.iter().positions(is_tested));
    let p: Vec<f64> = tested.iter().filter_map(|i| pairs[*i].p_value()).collect();
    let adjusted = match correction {
        Correction::Holm => holm(&p),
        Correction::Bonferroni => bonferroni(&p),
    };
    let level = 1.0 - (1.0 - CONFIDENCE) / tested.len().max(1) as f64;
    let mut all = Vec::new();
    for (i, (pairing, pairs)) in pairings.iter().zip(&pairs).enumerate() {
        let adjusted = tested.binary_search(&i).ok().map(|at| adjusted[at]);
        let mut found = difference(pairing, pairs, level, adjusted.or(pairs.p_value()));
        found.full = full_answers(pairing, done, level);
        let sides = [done[0], done[pairing.of]];
        if sides.into_iter().flatten().any(|run| run.cut.is_some()) {
            found.verdict = Verdict::Unknown;
        } else if is_due_to_failures(pairing, &found, done, samples)
            || is_attempts(pairing.metric.key()) && is_below_one_attempt(&found)
        {
            found.verdict = match found.verdict {
                Verdict::Worse => Verdict::More,
                _ => Verdict::Less,
            };
        }
        let [first, other] = sides.map(|runs| runs.iter().map(|run| run.fingerprint));
        if matches!(pairing.metric.basis(), Basis::Share(_)) && first.ne(other) {
            widen(&mut found, samples[0].tally.trials(pairing.here), level);
        }
        // No run has differed, which does not show by how much another one may.
        if (found.mean, found.half_width) == (Some(0.0), Some(0.0)) {
            (found.low, found.high, found.half_width) = (None, None, None);
        }
        all.push(found);
    }
    all
}

/// Less than one attempt per call is no gain: the other calls were refused, or found no instance.
fn is_below_one_attempt(found: &Difference) -> bool {
    matches!(found.verdict, Verdict::Better | Verdict::Worse)
        && [found.baseline, found.value]
            .iter()
            .all(|it| *it <= Some(1.0))
}

/// Shares that differ in none of these cases may still differ in a few of as many others.
fn widen(found: &mut Difference, trials: u64, level: f64) {
    let least = share_interval(0.0, trials.max(1) as f64, (1.0 - level) / 2.0).high;
    if let (Some(mean), Some(half)) = (found.mean, found.half_width)
        && half < least
        && mean.abs() <= least
    {
        (found.low, found.high) = (Some(mean - least), Some(mean + least));
        found.half_width = Some(least);
        if !matches!(found.verdict, Verdict::Same | Verdict::Unknown) {
            found.verdict = Verdict::Indistinguishable;
        }
        found.detectable = found.detectable.map(|size| size.max(least));
    }
}

/// Whether one side may be faster only because it fails requests that the other answers slowly. The other side is then
/// measured without as many of its slowest answers; the verdict stands if it is still slower.
fn is_due_to_failures(
    pairing: &Pairing,
    found: &Difference,
    done: &[&[ReplicationResult]],
    samples: &[Sample<'_>],
) -> bool {
    let explained = || {
        let (here, there) = pairing.availability?;
        let (first, other) = ((0, pairing.here, here), (pairing.of, pairing.there, there));
        let (fast, slow) = match found.verdict {
            Verdict::Worse => (first, other),
            Verdict::Better => (other, first),
            _ => return None,
        };
        let answered = |(of, _, at): (usize, usize, usize)| summary(done[of], at).mean();
        let kept = Some(answered(fast)? / answered(slow)?).filter(|kept| *kept < 1.0)?;
        let Basis::Time(of, statistic) = samples[slow.0].metrics[slow.1].basis() else {
            return None;
        };
        let times = samples[slow.0].tally.times(of)?;
        let at = |probability: f64| times.quantile(probability).map(millis);
        let gain = match statistic {
            Statistic::Quantile(q) => at(q.probability())? - at(q.probability() * kept)?,
            Statistic::Max => at(1.0)? - at(kept)?,
            Statistic::Min => 0.0,
            // At most: as if all that are left out were as slow as the slowest.
            Statistic::Mean => (1.0 - kept) * at(1.0)?,
            Statistic::StandardDeviation => (1.0 - kept).sqrt() * at(1.0)?,
        };
        let size = found.mean?.abs();
        Some(gain >= (size - found.half_width?).max(size / 2.0))
    };
    explained().unwrap_or(false)
}

/// A warning for each percentile of a setting that is too low in its pairs, because the runs are short.
pub(super) fn low_percentiles(
    pairings: &[Pairing],
    of: usize,
    done: &[ReplicationResult],
    sample: &Sample<'_>,
) -> Vec<String> {
    let mut doubts = Vec::new();
    let own = pairings.iter().filter(|pairing| pairing.of == of.max(1));
    for at in own.map(|pairing| if of == 0 { pairing.here } else { pairing.there }) {
        let metric = &sample.metrics[at];
        if let Basis::Time(_, Statistic::Quantile(_)) = metric.basis()
            && let (Some(mean), Some(all)) = (summary(done, at).mean(), sample.record(at).mean)
            && mean < (1.0 - TOO_LOW) * all
        {
            doubts.push(format!(
                "`{}` is compared by its mean over replications, which is {:.0} % below that of all together: \
                 increase `run.duration`",
                metric.name,
                100.0 * (1.0 - mean / all)
            ));
        }
    }
    doubts
}

fn paired(pairing: &Pairing, done: &[&[ReplicationResult]]) -> Paired {
    // A stop may leave one side with more replications.
    let count = done[0].len().min(done[pairing.of].len());
    let (first, other) = (&done[0][..count], &done[pairing.of][..count]);
    let both = zip(
        contributions(first, pairing.here),
        contributions(other, pairing.there),
    );
    both.filter_map(|(a, b)| a.zip(b)).collect()
}

/// `None` if no answer was degraded.
fn full_answers(
    pairing: &Pairing,
    done: &[&[ReplicationResult]],
    level: f64,
) -> Option<FullAnswers> {
    let (here, there) = pairing.degraded?;
    let (first, other) = (done[0], done[pairing.of]);
    let both = |here, there| {
        zip(contributions(first, here), contributions(other, there)).map(|(a, b)| a.zip(b))
    };
    let shares = zip(both(pairing.here, pairing.there), both(here, there))
        .filter_map(|(all, degraded)| all.zip(degraded));
    let is_any = shares.clone().any(|(_, (a, b))| a > 0.0 || b > 0.0);
    let full = shares.map(|(all, degraded)| (all.0 - degraded.0, all.1 - degraded.1));
    let pairs = Paired::from_iter(full);
    let mean = pairs.difference().mean().filter(|_| is_any)?;
    Some(FullAnswers {
        mean,
        half_width: pairs.difference().half_width(level),
    })
}

fn difference(
    pairing: &Pairing,
    pairs: &Paired,
    level: f64,
    p_adjusted: Option<f64>,
) -> Difference {
    // Holm's test may find a difference that the simultaneous interval does not show. It then gets the interval of that test.
    let is_hidden = pairs
        .difference()
        .interval(level)
        .is_some_and(|interval| interval.low * interval.high <= 0.0);
    let level = match pairs.p_value().zip(p_adjusted) {
        Some((p, adjusted)) if is_hidden && p > 0.0 && adjusted <= 1.0 - CONFIDENCE => {
            1.0 - (1.0 - CONFIDENCE) * p / adjusted
        }
        _ => level,
    };
    let interval = pairs.difference().interval(level);
    let metric = &pairing.metric;
    Difference {
        setting: pairing.setting.clone(),
        metric: metric.name.clone(),
        unit: metric.unit,
        better: metric.better,
        pairs: pairs.difference().count() as u32,
        baseline: pairs.first().mean(),
        value: pairs.second().mean(),
        mean: pairs.difference().mean(),
        low: interval.map(|i| i.low),
        high: interval.map(|i| i.high),
        half_width: pairs.difference().half_width(level),
        detectable: pairs.detectable(level, POWER),
        p: pairs.p_value(),
        p_adjusted,
        variance_ratio: pairs.variance_ratio(),
        verdict: verdict(metric.better, pairs, p_adjusted),
        full: None,
    }
}
