//! Puts what was found about assumptions into results: an objective that depends on them is neither met nor missed.

use super::{Dependence, Ranges};
use crate::measure::key::MetricKey;
use crate::measure::objectives::Verdict;
use crate::record::{ObjectiveRecord, RunRecord};
use itertools::Itertools;

/// How the doubt of such an objective begins.
const DEPENDS_ON: &str = "depends on ";

impl Dependence {
    pub(crate) fn doubt(&self) -> String {
        let mut paths = self.depends_on.iter().map(|on| &on.path);
        format!("{DEPENDS_ON}{}", paths.join(", "))
    }
}

impl ObjectiveRecord {
    /// Whether it is unclear because assumed values decide it.
    pub fn depends(&self) -> bool {
        self.doubt
            .as_ref()
            .is_some_and(|doubt| doubt.starts_with(DEPENDS_ON))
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
                (one.verdict, one.doubt) = (Some(Verdict::Unclear), Some(found.doubt()));
                one.confidence = "unclear".into();
            }
        }
        self.assumptions = ranges;
    }
}
