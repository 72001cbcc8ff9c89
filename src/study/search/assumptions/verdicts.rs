//! Puts what was found about assumptions into results: an objective that depends on them is neither met nor missed.

use super::{Dependence, Ranges};
use crate::measure::key::MetricKey;
use crate::measure::objectives::Verdict;
use crate::record::{Doubt, RunRecord};

impl Dependence {
    pub(crate) fn doubt(&self) -> Doubt {
        let paths: Vec<&str> = self.depends_on.iter().map(|on| on.path.as_str()).collect();
        Doubt::depends_on(&paths)
    }
}

impl RunRecord {
    /// Adds the ranges; objectives that depend on assumptions become unclear.
    pub fn set_assumptions(&mut self, ranges: Option<Ranges>) {
        for one in &mut self.slo {
            let metric = MetricKey::from(&*one).to_string();
            let found = ranges
                .iter()
                .find_map(|all| all.of_objective(None, &metric));
            if let Some(found) = found {
                (one.verdict, one.doubt) = (Verdict::Unclear, Some(found.doubt()));
                one.confidence = "unclear".into();
            }
        }
        self.assumptions = ranges;
    }
}
