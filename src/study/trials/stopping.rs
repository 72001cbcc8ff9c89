//! The one rule for how many replications are enough.

use record::error::StudyError;
use stats::next_check;

/// How precise a figure is, and has to be: halves of the widths of intervals.
pub struct HalfWidth {
    pub now: f64,
    pub wanted: f64,
}

/// Calls `run` with growing numbers of replications, from `min` to at most `max`, until all intervals that it returns are
/// narrow enough. Returns whether they are.
pub fn until_precise(
    min: u32,
    max: u32,
    mut run: impl FnMut(u32) -> Result<Vec<HalfWidth>, StudyError>,
) -> Result<bool, StudyError> {
    let mut count = min;
    loop {
        let widths = run(count)?.into_iter();
        let needs = widths.filter_map(|half| next_check(half.now, half.wanted, count));
        match needs.max() {
            None => return Ok(true),
            Some(_) if count >= max => return Ok(false),
            Some(next) => count = next.min(max),
        }
    }
}
