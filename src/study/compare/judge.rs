//! From pairs of replications to verdicts that hold for all comparisons together.

use super::pairing::Pairing;
use super::record::{Difference, FullAnswers, Verdict};
use crate::metrics::Better;
use crate::replicator::ReplicationResult;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use stats::{Paired, bonferroni, holm};

/// With this probability, no interval and no verdict of a comparison is wrong.
pub(super) const CONFIDENCE: f64 = 0.95;

/// The probability with which a difference as large as `detectable` is found.
const POWER: f64 = 0.8;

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
    done: &[Vec<ReplicationResult>],
    correction: Correction,
) -> Vec<Difference> {
    let pairs: Vec<Paired> = pairings.iter().map(|p| paired(p, done)).collect();
    let tested: Vec<usize> = (0..pairs.len())
        .filter(|i| pairs[*i].difference().count() > 1)
        .collect();
    let p: Vec<f64> = tested.iter().filter_map(|i| pairs[*i].p_value()).collect();
    let adjusted = match correction {
        Correction::Holm => holm(&p),
        Correction::Bonferroni => bonferroni(&p),
    };
    let level = 1.0 - (1.0 - CONFIDENCE) / tested.len().max(1) as f64;
    let place = |i| tested.iter().position(|tested| *tested == i);
    (pairings.iter().zip(&pairs).enumerate())
        .map(|(i, (pairing, pairs))| {
            let adjusted = place(i).map(|at| adjusted[at]);
            Difference {
                full: full_answers(pairing, done, level),
                ..difference(pairing, pairs, level, adjusted)
            }
        })
        .collect()
}

fn paired(pairing: &Pairing, done: &[Vec<ReplicationResult>]) -> Paired {
    let (first, other) = (&done[0], &done[pairing.of]);
    (first.iter().zip(other))
        .filter_map(|(a, b)| a.values[pairing.here].zip(b.values[pairing.there]))
        .collect()
}

/// `None` if no answer was degraded.
fn full_answers(
    pairing: &Pairing,
    done: &[Vec<ReplicationResult>],
    level: f64,
) -> Option<FullAnswers> {
    let (here, there) = pairing.degraded?;
    let (first, other) = (&done[0], &done[pairing.of]);
    let share = |run: &ReplicationResult, all: usize, degraded: usize| {
        let (all, degraded) = (run.values[all]?, run.values[degraded]?);
        Some((all - degraded, degraded))
    };
    let mut is_any = false;
    let pairs: Paired = (first.iter().zip(other))
        .filter_map(|(a, b)| {
            let a = share(a, pairing.here, here)?;
            let b = share(b, pairing.there, there)?;
            is_any |= a.1 > 0.0 || b.1 > 0.0;
            Some((a.0, b.0))
        })
        .collect();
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

fn verdict(better: Better, pairs: &Paired, p_adjusted: Option<f64>) -> Verdict {
    let (Some(p), Some(mean)) = (p_adjusted, pairs.difference().mean()) else {
        return Verdict::Unknown;
    };
    if mean == 0.0 && pairs.difference().variance() == Some(0.0) {
        return Verdict::Same;
    }
    if p > 1.0 - CONFIDENCE {
        return Verdict::Indistinguishable;
    }
    match (better, mean > 0.0) {
        (Better::More, true) | (Better::Less, false) => Verdict::Better,
        (Better::More, false) | (Better::Less, true) => Verdict::Worse,
        (Better::Neither, true) => Verdict::More,
        (Better::Neither, false) => Verdict::Less,
    }
}
