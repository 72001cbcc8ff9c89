//! What the tables of `compare` and `sweep` call a paired difference.

use record::keywords;
use record::unit::Better;
use stats::Paired;

/// With this probability, no interval and no verdict of a comparison is wrong.
pub const CONFIDENCE: f64 = 0.95;

keywords! {
    /// The verdict on a difference.
    Verdict {
        /// It changed in the desired direction.
        Better = "better",
        /// It changed in the other direction.
        Worse = "worse",
        /// It grew, which is neither good nor bad. For a latency: it may only have answers that the first setting fails.
        More = "more",
        /// It fell, which is neither good nor bad. For a latency: it may only lack answers that now fail.
        Less = "less",
        /// The difference may be due to chance.
        Indistinguishable = "indistinguishable",
        /// It is the same in every replication.
        Same = "same",
        /// There are fewer than two pairs, or a run did not finish.
        Unknown = "unknown",
    }
}

/// Whether the pairs count among the tests of a comparison. Those that never differ cannot give a false finding, and would
/// only weaken the others.
pub fn is_tested(pairs: &Paired) -> bool {
    let difference = pairs.difference();
    difference.count() > 1 && (difference.mean(), difference.variance()) != (Some(0.0), Some(0.0))
}

pub fn verdict(better: Better, pairs: &Paired, p_adjusted: Option<f64>) -> Verdict {
    let (Some(p), Some(mean)) = (p_adjusted, pairs.difference().mean()) else {
        return Verdict::Unknown;
    };
    if !is_tested(pairs) {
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
