//! The cells of a table that shows the SLO at stake.

use media::document::Cell;
use media::style::Tone;
use media::units::{NOTHING, figure, joined, only_if, percent, significant};
use study::objectives::{Harm, Objective, ObjectiveVerdict, Verdict};

const OTHER_MISS: char = '*';

/// A share with two digits, so that more settings fit beside each other.
pub(crate) fn short_percent(share: f64) -> String {
    match 100.0 * share {
        0.0 | 99.0.. => percent(share),
        ..0.01 => "<0.01 %".to_owned(),
        points => format!(
            "{} %",
            significant(points, if points < 0.1 { 1 } else { 2 })
        ),
    }
}

/// A figure with a sign if it misses an SLO, or may.
pub(crate) fn marked(text: String, verdict: Option<Verdict>) -> Cell {
    match verdict {
        Some(Verdict::Missed) => (format!("✗ {text}"), Tone::Bad).into(),
        Some(Verdict::Unclear) => (format!("? {text}"), Tone::Warning).into(),
        Some(Verdict::Met) | None => text.into(),
    }
}

/// The value and the verdict of one SLO among those of a setting. A star says that another one is missed.
pub(crate) fn slo_cell(stake: &Objective, slos: &[ObjectiveVerdict]) -> (String, Option<Verdict>) {
    let own = slos
        .iter()
        .find(|slo| slo.objective.metric() == stake.metric());
    // A harm without an SLO is listed only where it occurs.
    let verdict = own.map_or(Verdict::Met, |slo| slo.verdict);
    let mut text = match (stake.harm(), own) {
        (Some(Harm::Growth), _) if verdict == Verdict::Met => "stable".to_owned(),
        (Some(Harm::Growth), _) if verdict == Verdict::Unclear => "may grow".to_owned(),
        (Some(Harm::Growth), _) => "grows".to_owned(),
        (Some(_), None) => figure(0.0, stake.unit, None),
        (_, own) => (own.and_then(|slo| slo.value.mean)).map_or(NOTHING.into(), |mean| {
            figure(mean, stake.unit, Some(stake.target))
        }),
    };
    if verdict != Verdict::Missed && slos.iter().any(|slo| slo.verdict == Verdict::Missed) {
        text.push(OTHER_MISS);
    }
    (text, Some(verdict))
}

/// The legend of an unclear verdict.
pub(crate) const MAY_MISS: &str = "? may miss an SLO.";

/// What the signs of these cells mean, beside the cross.
pub(crate) fn signs(cells: &[(String, Option<Verdict>)]) -> String {
    let is_unclear = cells
        .iter()
        .any(|(_, verdict)| *verdict == Some(Verdict::Unclear));
    let has_star = cells.iter().any(|(text, _)| text.ends_with(OTHER_MISS));
    let signs = [
        only_if(is_unclear, MAY_MISS),
        only_if(has_star, "* misses another SLO."),
    ];
    joined(&signs, " ")
}
