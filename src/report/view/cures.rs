//! Cures as a page offers them: a line each, with the changes that apply it.

use crate::explain::cures::{
    figures, further, outcome, price, ranked, title, trade_offs, tried, verdict,
};
use media::units::significant;
use serde::Serialize;
use study::Set;
use study::explain::{Cure, CureOutcome, CureSearch};

/// What a search for cures has found, in words.
#[derive(Clone, Debug, Serialize)]
pub struct Offers {
    /// Empty if the first cure is enough.
    outcome: String,
    cures: Vec<Offer>,
    /// What does not help, and how much was tried.
    notes: Vec<String>,
}

#[derive(Clone, Debug, Serialize)]
struct Offer {
    change: String,
    /// What it achieves, in a few words.
    result: String,
    is_enough: bool,
    /// Whether the model has it as an option or a scenario.
    is_given: bool,
    /// Its figures and its price.
    details: Vec<String>,
    drawbacks: Vec<String>,
    /// Each path that it changes, and its new value.
    sets: Vec<(String, String)>,
}

impl Offers {
    /// What was only set for the question, such as the faults of a scenario, is `asked`, and no part of a cure.
    pub fn new(cures: &[Cure], search: &CureSearch, asked: &[Set]) -> Self {
        let offer = |cure: &Cure| Offer {
            change: title(cure),
            result: result(cure, search.has_objectives),
            is_enough: cure.is_sure && !cure.hides,
            is_given: cure.row.name.is_some(),
            details: [
                vec![verdict(cure).to_owned()],
                figures(cure),
                Vec::from_iter(crate::explain::fix_table::in_words(cure, search)),
                vec![format!("cost: {}", price(&cure.price))],
            ]
            .concat(),
            drawbacks: trade_offs(cure),
            sets: (cure.fix.advice.sets().iter())
                .filter(|set| !asked.contains(set))
                .map(|set| (set.path.clone(), set.value.clone()))
                .collect(),
        };
        let others = further(search).into_iter();
        let others = others.flat_map(|(heading, lines)| {
            lines
                .into_iter()
                .map(move |line| format!("{heading}: {line}"))
        });
        let notes = others.chain([tried(search)]).chain(search.warnings.clone());
        let is_needed = search.outcome != CureOutcome::NotNeeded;
        Self {
            outcome: outcome(cures, search).1,
            cures: ranked(cures, search).into_iter().map(offer).collect(),
            notes: notes.filter(|_| is_needed).collect(),
        }
    }
}

/// `meets all SLOs, +2.8 points of availability`, with the gain of the workload that gains most.
fn result(cure: &Cure, has_objectives: bool) -> String {
    let aim = if has_objectives { "all SLOs" } else { "99.9 %" };
    let verdict = match cure {
        Cure { holds: false, .. } => "helps, but not enough".to_owned(),
        Cure { hides: true, .. } => format!("meets {aim} by degraded responses"),
        Cure { is_sure: false, .. } => format!("meets {aim} on average"),
        _ => format!("meets {aim}"),
    };
    let shares = (cure.figures.iter()).filter(|figure| figure.objective.is_least());
    let gains = shares.filter_map(|it| Some(100.0 * (it.after.mean? - it.before.mean?)));
    match gains.reduce(f64::max).filter(|gain| *gain >= 0.05) {
        Some(gain) => format!(
            "{verdict}, +{} points of availability",
            significant(gain, 2)
        ),
        None => verdict,
    }
}
