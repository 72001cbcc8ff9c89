//! The objectives with today's numbers, with those that were found, and with one fewer of each.

use super::{headline, title, trials};
use crate::sections::objectives::objective_column;
use media::Error;
use media::chart::picture::{Body, Picture};
use media::chart::{Chart, slide};
use study::objectives::Objective;
use study::size::Size;

/// The most objectives that are shown.
const COLUMNS: usize = 3;

pub(crate) fn picture(record: &Size) -> Picture {
    let trials = trials(record);
    // Those that decide; today's numbers may be far from all of them.
    let mut shown: Vec<&Objective> = Vec::new();
    for (_, trial) in trials.iter().skip(1).chain(trials.first()) {
        if let Some(closest) = trial.objectives.first()
            && !shown.contains(&&closest.objective)
        {
            shown.push(&closest.objective);
        }
    }
    let rows = || trials.iter().map(|(_, trial)| &*trial.objectives);
    let columns = shown
        .into_iter()
        .take(COLUMNS)
        .map(|it| objective_column(it, rows()));
    let title = format!("{}: {}", title(record), headline(record).1);
    let about = "the tightest SLOs, in the worst case; the lower rows show one fewer · mean and 95 % interval, \
                dashed: SLO";
    let names = trials
        .iter()
        .map(|(name, it)| (name.clone(), Some(it.verdict)));
    let body = Body::intervals(names, columns.collect());
    Picture::new("size", &title, about, body)
}

/// The chart of a size, `size`: the objectives with the numbers that were found, and with one fewer of each.
///
/// # Errors
/// When it cannot be drawn, which is a defect of this crate.
pub(crate) fn draw(record: &Size) -> Result<Chart, Error> {
    slide::draw(&picture(record), "")
}
