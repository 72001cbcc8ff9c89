//! What a comparison owes to assumed values.

use super::{Comparison, Difference, Verdict};
use crate::assumptions::{Asked, Assumed, Claim, Figure, Probe, Ranges, WORK};
use measure::objectives::compliance::holds;
use record::Verdict::Unclear;
use trials::progress::Progress;

/// A difference no longer counts below this share of itself.
const GONE: f64 = 0.1;

/// What the differences and verdicts of a comparison owe to the assumptions of its settings; `None` if they have none.
/// An assumption that several settings share has the same value in all of them. The `scenarios` of a table share the work.
pub fn of_comparison(
    settings: &[Assumed<'_>],
    record: &Comparison,
    scenarios: usize,
    progress: &Progress,
) -> Option<Ranges> {
    let warmups = record.settings.iter().map(|setting| setting.warmup_s);
    let mut asked = Asked::new(settings, Some(record.seed), warmups.collect());
    for (at, setting) in record.settings.iter().enumerate() {
        let all = record.differences.iter();
        for difference in all.filter(|one| one.setting == setting.name) {
            asked.difference(at, difference);
        }
    }
    for (at, setting) in record.settings.iter().enumerate() {
        let all = setting.objectives.iter().flat_map(|all| &all.objectives);
        for judged in all.filter(|it| it.objective.harm().is_none()) {
            let (slo, value) = (&judged.objective, judged.value.mean);
            let holds = value.is_some() && holds(slo, judged.verdict, value);
            asked.objective(at, Some(&setting.name), slo, value, holds);
        }
    }
    let events = record.settings.iter().map(|setting| setting.events).sum();
    asked.answer(
        events,
        record.replications,
        WORK / scenarios as u64,
        progress,
    )
}

impl Asked<'_> {
    fn difference(&mut self, setting: usize, of: &Difference) {
        let mut figure = Figure::new(&of.metric, Some(&of.setting), of.unit, of.mean);
        (figure.subject.is_difference, figure.reference) = (true, of.baseline);
        let mean = of.mean.unwrap_or(0.0);
        let tolerance = figure.tolerance(mean);
        let figure = self.add(Probe::Difference(setting), figure);
        let (verdict, edge) = (of.verdict.name(), (GONE * mean.abs()).min(tolerance));
        let (bounds, otherwise) = match of.verdict {
            Verdict::Unknown => return,
            Verdict::Indistinguishable | Verdict::Same => {
                let far = mean.abs() + tolerance;
                ((-far, far), "different".to_owned())
            }
            _ if mean > 0.0 => ((edge, f64::INFINITY), format!("no longer {verdict}")),
            _ => ((f64::NEG_INFINITY, -edge), format!("no longer {verdict}")),
        };
        self.claims.push(Claim {
            figure,
            bounds,
            unmeasured: None,
            words: (verdict.to_owned(), otherwise),
        });
    }
}

impl Comparison {
    /// Adds the ranges; objectives that depend on assumptions become unclear.
    pub fn set_assumptions(&mut self, ranges: Option<Ranges>) {
        for setting in &mut self.settings {
            let (Some(ranges), Some(compliance)) = (&ranges, &mut setting.objectives) else {
                continue;
            };
            for one in &mut compliance.objectives {
                let metric = one.objective.metric();
                if let Some(found) = ranges.of_objective(Some(&setting.name), &metric) {
                    (one.verdict, one.doubt) = (Unclear, Some(found.doubt()));
                }
            }
            let verdicts = compliance.objectives.iter().map(|one| one.verdict);
            let weakest = record::Verdict::weakest(verdicts);
            compliance.verdict = weakest.unwrap_or(compliance.verdict);
        }
        self.assumptions = ranges;
    }
}
