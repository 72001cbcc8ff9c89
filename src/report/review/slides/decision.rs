//! The slide for those who decide, and the list of all changes.

use super::{Cell, Column, Content, Row, Slide};
use crate::review::actions::{self, Action, MAX_ACTIONS};
use crate::review::{costs, summary};
use crate::style::Tone;
use crate::units::{only_if, plural};
use crate::words::capital;
use itertools::Itertools;
use study::review::Review;

/// The letters that fit into the line below the title.
const LINE_LENGTH: usize = 140;
/// A row cannot continue on the next slide.
const CHANGES_PER_ROW: usize = 12;

pub(super) fn decision(record: &Review) -> Slide {
    let rows = actions::all(record)
        .into_iter()
        .take(MAX_ACTIONS)
        .sorted_by_key(|action| action.when != actions::AT_ONCE)
        .map(|action| {
            Row::of([
                Cell::plain(capital(&action.when)),
                Cell::new(capital(&action.change), Tone::Heading)
                    .with_detail(capital(&action.effect)),
                Cell::plain(action.cost),
            ])
        });
    let columns = [
        Column::text("when"),
        Column::text("what to do"),
        Column::number(costs::heading(record)),
    ];
    let mut about = format!("{}.", summary::title(record));
    for concern in summary::concerns(record) {
        if about.len() + concern.len() < LINE_LENGTH {
            about = format!("{about} {concern}");
        }
    }
    let slide = Slide::new(
        "decision",
        summary::headline(record).1,
        about,
        Content::table(columns, rows),
    );
    Slide {
        tiles: summary::tiles(record),
        ..slide
    }
    .with_notes(itertools::chain(
        actions::totals(record, MAX_ACTIONS),
        super::capacity::default_limit(record),
    ))
}

/// It has news if the decision leaves out an action or its steps.
pub(super) fn changes(record: &Review) -> Option<Slide> {
    let mut all = actions::all(record);
    all.first()?;
    all.sort_by_key(|action| action.when != actions::AT_ONCE);
    let rows = all.iter().flat_map(|action| {
        let groups = action
            .steps
            .chunk_by(|a, b| a.1 == b.1)
            .flat_map(|group| group.chunks(CHANGES_PER_ROW));
        groups.map(|steps| {
            let changes = steps.iter().map(|(change, _)| capital(change)).join("\n");
            Row::of([capital(&action.when), changes, capital(&steps[0].1)].map(Cell::plain))
        })
    });
    let mut counts =
        crate::words::by_key(all.iter().map(|action| (&action.when, action.steps.len())))
            .into_iter()
            .map(|(when, steps)| {
                let count = plural(steps.iter().sum::<usize>() as u64, "change");
                format!(
                    "{count} {}{when}",
                    only_if(when == actions::ANY_TIME, "at ")
                )
            });
    let title = format!("The plan has {}", counts.join(", "));
    let table = Content::table(["when", "change", "why"].map(Column::text), rows);
    let about = "each change is stated against today's system";
    let has_news = all.len() > MAX_ACTIONS || all.iter().any(Action::is_abridged);
    Some(Slide::new("changes", title, about, table).shown_if(has_news))
}
