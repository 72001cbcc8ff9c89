//! Statistics of simulation output: distributions, time averages, confidence intervals, warm-up.
//!
//! Values have no units here.

mod backlog;
mod batch_means;
mod counts;
mod gauge;
mod histogram;
mod interval;
mod multiple_testing;
mod paired;
mod series;
mod stopping;
mod student;
mod total_effects;
mod transient;
mod variance_shares;
mod warmup;

pub use backlog::Backlog;
pub use batch_means::{BATCHES, FINER, WithinRun, batch_means, sections};
pub use counts::{share_interval, tail_interval};
pub use gauge::Gauge;
pub use histogram::Histogram;
pub use interval::{Interval, Summary};
pub use multiple_testing::{bonferroni, holm};
pub use paired::Paired;
pub use series::{Batch, BoundedSeries};
pub use stopping::next_check;
pub use student::{student_t_quantile, student_t_two_sided};
pub use warmup::{Truncation, mser, mser5};

pub use total_effects::total_effects;
pub use transient::{Reading, Transient};
pub use variance_shares::{Factor, Share, variance_shares};

/// The sum of the values of a histogram that are above this one, to within 0.1 %.
pub fn sum_above(histogram: &crate::Histogram, value: u64) -> u128 {
    histogram.sum_above(value)
}
