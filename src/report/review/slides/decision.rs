//! The slide for those who decide, the plan behind it, and the fixes beside the plan.

use super::{Cell, Column, Content, Row, Slide, basis};
use crate::review::plan::Plan;
use crate::review::{deck, fixes, summary, words};
use itertools::chain;
use media::style::Tone;
use media::units::{only_if, plural};
use media::words::capital;
use study::review::Review;

/// The most months that the decision has room for.
const DECISION_ROWS: usize = 8;
/// The most changes that a month of an abridged decision names.
const NAMED_CHANGES: usize = 6;

const METHOD: &str = "Each month's peak demand plus the reserve was simulated on the system as planned so far, after the \
    stated loss and before autoscalers add instances. A change must be in place when its month begins. Delivery times are not \
    included. What is given back is needed by no later month, and leaves every resource at most 70 % utilized after a loss. \
    Costs come from the model's prices.";

/// At most so many months, with so many changes each.
fn table(plan: Option<&Plan<'_>>, months: usize, named: usize) -> Content {
    let rows = plan
        .into_iter()
        .flat_map(|plan| plan.rows(months, named))
        .map(|row| {
            let cells = [row.what, capital(&row.why), row.cost].map(Cell::plain);
            Row::of(chain([Cell::new(row.when, Tone::Heading)], cells))
        });
    Content::table(
        chain(
            ["from", "change", "why"].map(Column::text),
            [Column::number("change in cost")],
        ),
        rows,
    )
}

fn decision(record: &Review, months: usize, named: usize) -> Slide {
    let plan = Plan::advised(record);
    let about = plan
        .as_ref()
        .map(|plan| format!("planned {}", plan.conditions()));
    let table = table(plan.as_ref(), months, named);
    let about = about.unwrap_or(summary::title(record));
    Slide {
        tiles: summary::tiles(record),
        ..Slide::new("decision", summary::short_headline(record), about, table)
    }
    .with_method(METHOD)
}

/// With all months and all conclusions, for the report.
pub fn in_full(record: &Review) -> Slide {
    let slos = basis::slos(record).map(|(topic, slos)| format!("{topic}: {slos}."));
    let next_year = Plan::advised(record).and_then(|plan| plan.next_year());
    decision(record, usize::MAX, usize::MAX).with_notes(chain!(
        slos,
        summary::conclusions(record),
        next_year
    ))
}

/// The decision on one page, what it rests on, and the whole plan. That has news only if the decision has no room for it.
pub(super) fn slides(record: &Review) -> Vec<Slide> {
    let count = basis::warnings(record).len() as u64;
    let warnings = (count > 0).then(|| {
        format!(
            "{} could change the plan (next slide).",
            plural(count, "warning")
        )
    });
    let decision = |record, rows, named| decision(record, rows, named).with_notes(warnings.clone());
    let whole = decision(record, usize::MAX, usize::MAX);
    let is_whole = deck::fits(record, &whole);
    let abridged = (1..=DECISION_ROWS)
        .rev()
        .map(|rows| decision(record, rows, NAMED_CHANGES.min(rows + 1)));
    let first = super::first_that_fits(record, chain([whole], abridged));
    let plan = Plan::of(record)
        .filter(|plan| !plan.steps().is_empty())
        .map(|plan| {
            let title = match plan.steps().len() as u64 {
                _ if !plan.is_advised() => {
                    "Not advised yet: the plan for the assumed values".to_owned()
                }
                count => format!("The plan has {}", plural(count, "step")),
            };
            let table = table(Some(&plan), usize::MAX, usize::MAX);
            Slide::new(
                "plan",
                title,
                "each row starts from the one above it",
                table,
            )
            .with_method(METHOD)
            .shown_if(!is_whole && plan.is_advised())
        });
    chain!(first, [basis::slide(record)], plan).collect()
}

pub(super) fn changes(record: &Review) -> Option<Slide> {
    record.recommendations.first()?;
    let all = fixes::all(record);
    let rows = all.iter().map(|fix| {
        let status = if fix.is_optional {
            "Optional"
        } else {
            "Recommended"
        };
        let texts = [fixes::change(fix), fixes::effect(record, fix)].map(|text| capital(&text));
        Row::of(chain!([status.to_owned()], texts, [fixes::cost(record, fix)]).map(Cell::plain))
    });
    let title = match all.len() {
        0 => "No change is recommended beyond the plan".to_owned(),
        count => format!(
            "{} would make the system more resilient",
            plural(count as u64, "change")
        ),
    };
    let columns = chain(
        ["", "change", "effect"].map(Column::text),
        [Column::number("added cost")],
    );
    let about = format!(
        "each change was tried alone on today's system {}",
        only_if(record.studied_at.is_some(), words::studied(record))
    );
    let note = "These changes are not part of the plan, of its cost or of its patch.".to_owned();
    Some(Slide::new("changes", title, about, Content::table(columns, rows)).with_notes([note]))
}
