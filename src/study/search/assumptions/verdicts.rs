//! Puts what was found about assumptions into results: an objective that depends on them is neither met nor missed.

use super::Ranges;
use measure::key::MetricKey;
use measure::objectives::Verdict;
use record::RunRecord;

/// Adds the ranges; objectives that depend on assumptions become unclear.
pub fn set_assumptions(record: &mut RunRecord, ranges: Option<Ranges>) {
    for one in &mut record.slo {
        let metric = MetricKey::from(&*one).to_string();
        let found = ranges
            .iter()
            .find_map(|all| all.of_objective(None, &metric));
        if let Some(found) = found {
            (one.verdict, one.doubt) = (Verdict::Unclear, Some(found.doubt()));
            one.confidence = "unclear".into();
        }
    }
    record.assumptions = ranges;
}
