//! The spend by month, as a chart and as a table. Without prices, it is the instances and nodes that the plan adds.

use super::monthly::{Look, MonthlyChart, Series};
use super::{Cell, Column, Content, Row, Slide};
use crate::review::plan::{Plan, Spend};
use crate::review::words::load;
use crate::review::{costs, dates, summary};
use itertools::chain;
use media::chart::plot::Color;
use media::style::Tone;
use media::units::{amount, only_if};
use media::words::capital;
use std::ops::Range;

const METHOD: &str = "A month costs the price of all instances and nodes that run at its daily peak. Autoscalers that scale in \
    at night make the real bill lower.";

/// `None` without dates or prices.
pub(in crate::review) fn chart(plan: &Plan<'_>) -> Option<Slide> {
    let (record, sum) = (plan.record, plan.spend(plan.months())?);
    let each =
        Option::<Vec<_>>::from_iter(plan.months().map(|month| plan.spend(month..month + 1)))?;
    let today = format!("today's cost: {}", costs::digits(each[0].today));
    let series = vec![
        Series::new(
            "cost with the plan",
            Look::Columns,
            Color::Sky,
            each.iter().map(|spend| spend.total()).collect(),
        ),
        Series::new(
            &today,
            Look::Level,
            Color::Black,
            each.iter().map(|spend| spend.today).collect(),
        ),
    ];
    let difference = match sum.added() {
        0.0 => "the same as".to_owned(),
        added => format!(
            "{} {} than",
            costs::sum(record, added.abs()),
            if added < 0.0 { "less" } else { "more" }
        ),
    };
    let title = format!(
        "{} costs {}, which is {difference} at today's rate",
        dates::span(record, plan.months()),
        costs::sum(record, sum.total())
    );
    let about = format!(
        "{} · what runs at the daily peak is counted for the whole month",
        costs::basis(record)
    );
    let chart = MonthlyChart::new(
        record,
        &format!("{} in the month", costs::name(record)),
        series,
    );
    Some(
        Slide::new(
            "spend",
            capital(&title),
            about,
            Content::Monthly(chart.into()),
        )
        .with_notes(costs::unpriced(record))
        .with_method(METHOD)
        .shown_if(each.iter().any(|spend| spend.added() != 0.0)),
    )
}

/// The parts of each month's spend; `None` without dates.
pub(in crate::review) fn table(plan: &Plan<'_>) -> Option<Slide> {
    let loads = dates::demand(plan.record).filter(|_| plan.timeline.is_dated)?;
    let Some(sum) = plan.spend(plan.months()) else {
        return Some(machines(plan, &loads));
    };
    let row = |months: Range<usize>, demand: String, tone| {
        let spend = plan.spend(months.clone()).unwrap_or_default();
        let part = |of: fn(&Spend) -> f64| only_if(of(&sum) != 0.0, costs::digits(of(&spend)));
        let texts = [
            capital(&dates::span(plan.record, months)),
            demand,
            costs::digits(spend.today),
            part(|spend| spend.purchases),
            part(|spend| -spend.savings),
            part(|spend| spend.autoscaling),
            costs::digits(spend.total()),
        ];
        Row::of(texts.map(|text| Cell::new(text, tone)))
    };
    let each = plan
        .months()
        .map(|month| row(month..month + 1, load(loads[month]), Tone::Plain));
    let rows = chain(each, [row(plan.months(), String::new(), Tone::Heading)]);
    let numbers = [
        "peak demand",
        "today's system",
        "purchases",
        "given back",
        "autoscaling",
        "total",
    ];
    let content = Content::table(
        chain([Column::text("month")], numbers.map(Column::number)),
        rows,
    );
    let note = (sum.autoscaling != 0.0).then(|| {
        "Autoscaling is what autoscalers add or give up by themselves as demand changes.".to_owned()
    });
    Some(
        Slide::new(
            "months",
            "The spend of each month".to_owned(),
            costs::basis(plan.record),
            content,
        )
        .with_notes(note),
    )
}

/// It takes the place of the chart, and has its name.
fn machines(plan: &Plan<'_>, loads: &[f64]) -> Slide {
    let rows = plan.months().map(|month| {
        let bought = plan.bought_for(month);
        let texts = [
            capital(&dates::month(plan.record, month)),
            load(loads[month]),
        ];
        let counts =
            [bought.instances, bought.nodes].map(|count| only_if(count > 0.0, amount(count)));
        Row::of(chain(texts, counts).map(Cell::plain))
    });
    let numbers = ["peak demand", "added instances", "added nodes"].map(Column::number);
    let about =
        "what the plan adds to today's system, counted in machines for lack of monthly prices";
    Slide::new(
        "spend",
        capital(&summary::expense(plan)),
        about,
        Content::table(chain([Column::text("month")], numbers), rows),
    )
}
