//! The interval of a figure of a run: from the replications or, if there is only one, from batches within it.

use study::record::{Estimate, RunRecord};

/// The figure with its interval: from the replications or, if there is only one, from within it if that
/// interval is reliable.
pub(crate) fn with_interval(
    record: &RunRecord,
    metric: &str,
    over_replications: &Estimate,
) -> Estimate {
    let within = record.within_run.as_ref();
    match within.and_then(|within| within.metrics.get(metric)?.interval()) {
        Some([low, high]) => Estimate {
            mean: over_replications.mean,
            low: Some(low),
            high: Some(high),
        },
        None => *over_replications,
    }
}

/// How the intervals of a run were computed, by the name that tables use.
pub(crate) fn method(record: &RunRecord) -> &str {
    match &record.within_run {
        Some(within) if record.replications == 1 => &within.method,
        _ => "replications",
    }
}

/// What stands after `±`: the longer half of an interval, so that all of it is covered. `None` if it has no width.
pub(crate) fn half_width(of: Estimate) -> Option<f64> {
    let longer = (of.high? - of.mean?).max(of.mean? - of.low?);
    Some(longer).filter(|half| half.is_finite() && *half > 0.0)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_skewed_interval_lies_within_what_is_printed() {
        let (mean, low, high) = (Some(0.75), Some(0.25), Some(0.875));
        assert_eq!(half_width(Estimate { mean, low, high }), Some(0.5));
    }
}
