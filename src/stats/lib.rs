//! Statistics of simulation output: distributions, time averages, confidence intervals, warm-up. This crate is not
//! for users, and may change with any version.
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
mod peak;
mod ratio;
mod series;
mod sparse;
mod stopping;
mod student;
mod total_effects;
mod transient;
mod variance_shares;
mod warmup;

pub use backlog::Backlog;
pub use batch_means::{BATCHES, FINER, WithinRun, sections};
pub use counts::{share_interval, tail_interval};
pub use gauge::Gauge;
pub use histogram::Histogram;
pub use interval::{Interval, Summary};
pub use multiple_testing::{bonferroni, holm};
pub use paired::Paired;
pub use peak::peak_ratio;
pub use ratio::Ratio;
pub use series::{Batch, BoundedSeries};
pub use sparse::SparseHistogram;
pub use stopping::next_check;
pub use student::{student_t_quantile, student_t_two_sided};
pub use total_effects::total_effects;
pub use transient::{Reading, Transient};
pub use variance_shares::{Factor, Share, variance_shares};
pub use warmup::{Truncation, mser};
