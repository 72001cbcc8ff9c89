//! The instances and cost that are needed, now and later, and those that can be saved.

use super::{Cell, Column, Content, Row, Slide};
use crate::review::costs::{self, HORIZON, STAGES, TODAY, running};
use crate::review::dates;
use crate::review::plan::Plan;
use crate::review::words::{self, counts};
use itertools::{Itertools, chain};
use media::style::Tone;
use media::units::{joined, only_if, plural};
use sorted::Ordered;
use study::review::{Footprint, Need, Review};

/// `3 × 2 cores (2–8)`. Workers are named if they are all that the model states, or if they change.
fn footprint(need: &Need, size: &Footprint) -> String {
    let has_other_workers = need.horizon.workers != need.today.workers;
    let workers = size
        .workers
        .filter(|_| size.cores.is_none() || has_other_workers);
    let workers = workers.map(|count| plural(count.into(), "worker"));
    let each = chain(size.cores.map(crate::size::cores), workers).join(", ");
    let range = size.min.map(|min| format!(" ({min}–{})", size.count));
    joined(&[running(size).to_string(), each], " × ") + &range.unwrap_or_default()
}

fn name(name: &str, is_zone: bool) -> String {
    format!("{}{name}", only_if(is_zone, "nodes in zone "))
}

/// Each service that changes. The others get one row, unless all fit into `most` rows.
pub(crate) fn needs(record: &Review, most: usize) -> Option<Slide> {
    record.needs.first()?;
    let added = |need: &Need| {
        costs::cost(&need.horizon).unwrap_or(0.0) - costs::cost(&need.today).unwrap_or(0.0)
    };
    let is_changed = |need: &&Need| need.horizon != need.today || need.now != need.today;
    let all = Vec::from_iter(
        record
            .needs
            .iter()
            .ordered_by(|a, b| added(b).total_cmp(&added(a))),
    );
    let (mut shown, mut others): (Vec<_>, Vec<_>) = all.iter().copied().partition(is_changed);
    let has_news = !shown.is_empty();
    if all.len() <= most || others.len() == 1 {
        shown.append(&mut others);
    }
    let has_prices = costs::total(if has_news { &shown } else { &all }, TODAY).is_some();
    let row = |name: String, group: &[&Need], tone| {
        let sizes = STAGES.map(|stage| match group {
            [need] if tone == Tone::Plain => footprint(need, stage(need)),
            _ => counts(
                group
                    .iter()
                    .map(|need| (need.is_zone, running(stage(need)))),
            ),
        });
        let prices = STAGES.map(|stage| {
            only_if(
                has_prices,
                costs::total(group, stage).map_or("–".to_owned(), costs::digits),
            )
        });
        let cells = [sizes, prices].map(|texts| {
            [0, 1, 2].map(|at| {
                Cell::new(
                    &texts[at],
                    if at > 0 && texts[at] != texts[at - 1] {
                        Tone::Heading
                    } else {
                        tone
                    },
                )
            })
        });
        Row::of(chain([Cell::new(name, tone)], cells.into_iter().flatten()))
    };
    let rows = chain!(
        shown
            .iter()
            .map(|need| row(name(&need.name, need.is_zone), &[need], Tone::Plain)),
        (!others.is_empty()).then(|| row("all others".to_owned(), &others, Tone::Faint)),
        [row("Total".to_owned(), &all, Tone::Heading)],
    );
    let horizon = dates::horizon(record);
    let columns = chain(
        [
            "service",
            "running today",
            "needed now",
            &format!("needed {horizon}"),
        ]
        .map(Column::text),
        ["cost today", "new cost now", &format!("cost {horizon}")].map(Column::number),
    );
    let about = [
        "instances at the peak × their size",
        only_if(
            shown.iter().any(|need| need.horizon.has_standby),
            "standbys are counted",
        ),
        only_if(
            shown.iter().any(|need| need.today.min.is_some()),
            "in brackets: the autoscaler's range",
        ),
        &only_if(has_prices, format!("costs in {}", costs::unit(record))),
    ];
    let single = Vec::from_iter(words::single_points_left(record));
    let single = (!single.is_empty()).then(|| {
        format!(
            "Not included: a standby or second instance of {}.",
            words::names_or_count(&single, "service")
        )
    });
    let unpriced = costs::unpriced(record).filter(|_| has_prices);
    let is_on_nodes = has_prices
        && all.iter().any(|need| need.is_zone)
        && all.iter().any(|need| need.today.cost == Some(0.0));
    let on_nodes = is_on_nodes
        .then(|| "Services without a cost of their own are paid for through the nodes.".to_owned());
    let [today, later] = [TODAY, HORIZON]
        .map(|stage| counts(all.iter().map(|need| (need.is_zone, running(stage(need))))));
    let title = format!("The system has {today} today, and {later} {horizon}");
    let is_temporary = Plan::of(record).is_some_and(|plan| {
        plan.timeline
            .purchases
            .iter()
            .any(|purchase| purchase.first > 0 && purchase.last.is_some())
    });
    let temporary =
        is_temporary.then(|| "Temporary purchases between these dates are not shown.".to_owned());
    Some(
        Slide::new(
            "needs",
            title,
            joined(&about, " · "),
            Content::table(columns, rows),
        )
        .with_notes(chain!(temporary, single, unpriced, on_nodes)),
    )
}

/// `4 instances can be removed, which saves 140 EUR/month`.
fn saved(record: &Review) -> Option<String> {
    let savings = &record
        .plan
        .as_ref()
        .filter(|plan| !plan.savings.is_empty())?
        .savings;
    let removed = counts(
        savings
            .iter()
            .map(|saving| (saving.is_zone, saving.from - saving.to)),
    );
    let cost = savings
        .iter()
        .map(|saving| saving.cost)
        .sum::<Option<f64>>()
        .filter(|cost| *cost > 0.0);
    let cost = cost.map(|cost| format!(", which saves {}", costs::money(record, cost)));
    Some(format!(
        "{removed} can be removed{}",
        cost.unwrap_or_default()
    ))
}

pub(crate) fn savings(record: &Review) -> Option<Slide> {
    let (title, plan) = (saved(record)?, Plan::of(record)?);
    let rows = plan.ends.savings.iter().map(|saving| {
        let cost = saving
            .cost
            .filter(|cost| *cost > 0.0)
            .map(|cost| costs::money(record, cost));
        let is_scaled = !saving.is_zone
            && words::today(record, &saving.name).is_some_and(|size| size.min.is_some());
        let cells = [
            name(&saving.name, saving.is_zone) + only_if(is_scaled, " (the autoscaler's minimum)"),
            saving.from.to_string(),
            saving.to.to_string(),
            cost.unwrap_or_default(),
        ];
        Row::of(cells.map(Cell::plain))
    });
    let numbers = ["today", "enough", "saves"].map(Column::number);
    let about = format!("no month needs these, {}", plan.conditions());
    let note = "The plan gives these back in its first month.".to_owned();
    Some(
        Slide::new(
            "savings",
            title,
            about,
            Content::table(chain([Column::text("service")], numbers), rows),
        )
        .with_notes([note]),
    )
}
