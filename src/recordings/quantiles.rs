//! Quantiles of recorded times.

pub fn median(times: impl Iterator<Item = u64>) -> u64 {
    quantile(times.collect(), 0.5)
}

/// The time below which this share is; 0 if there are none.
pub fn quantile(mut times: Vec<u64>, share: f64) -> u64 {
    let rank = (times.len() as f64 * share) as usize;
    if times.is_empty() {
        0
    } else {
        *times.select_nth_unstable(rank).1
    }
}
