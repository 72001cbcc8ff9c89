//! The answer of parallel branches.

use super::Answer;
use sorted::Order;

/// The answer of parallel branches, of which `require` must succeed.
pub(super) fn joined(branches: &[Answer], require: usize, blocking: bool) -> Answer {
    let all = require == branches.len();
    let most = |of: fn(&Answer) -> f64| branches.iter().map(of).fold(0.0, f64::max);
    let kth = |of: fn(&Answer) -> f64| {
        let mut values: Vec<f64> = branches.iter().map(of).collect();
        values.order_by(f64::total_cmp);
        values[require - 1]
    };
    let work: f64 = branches.iter().map(|branch| branch.work).sum();
    let least = kth(|branch| branch.least);
    let mut typical = kth(|branch| branch.typical);
    if !all && typical.is_finite() {
        // The k-th of n exponentials takes (1/n + … + 1/(n-k+1)) means on top of the minimum. Exact for equal
        // branches.
        let n = branches.len();
        let sum: f64 = (n - require + 1..=n).map(|i| 1.0 / i as f64).sum();
        typical = least + (typical - least) * sum.min(1.0);
    }
    if all && blocking && work.is_finite() {
        // One worker does the work of all branches.
        typical = typical.max(work);
    }
    Answer {
        ok: quorum(branches, require),
        typical,
        least,
        work,
        // Branches that are no longer needed still hold the worker.
        held: most(|branch| branch.held).max(work),
    }
}

/// The probability that `require` branches succeed.
fn quorum(branches: &[Answer], require: usize) -> f64 {
    /// With more branches, the mean number of successes decides.
    const FEW: usize = 32;
    if require == branches.len() {
        return branches.iter().map(|branch| branch.ok).product();
    }
    if branches.iter().filter(|branch| branch.ok == 1.0).count() >= require {
        return 1.0;
    }
    if branches.len() > FEW {
        let expected: f64 = branches.iter().map(|branch| branch.ok).sum();
        return f64::from(u8::from(expected >= require as f64));
    }
    // The probabilities of 0, 1, … successes among the branches so far.
    let mut counts = vec![1.0];
    for branch in branches {
        counts.push(0.0);
        for i in (0..counts.len()).rev() {
            let one_less = if i == 0 { 0.0 } else { counts[i - 1] };
            counts[i] = counts[i] * (1.0 - branch.ok) + one_less * branch.ok;
        }
    }
    counts[require..].iter().sum::<f64>().min(1.0)
}
