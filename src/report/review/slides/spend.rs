//! The spend by month and over the year. Without prices, it is the instances and nodes that the plan adds.

use super::{Cell, Column, Content, Row, Slide};
use crate::review::plan::{Plan, Spend};
use crate::review::words::load;
use crate::review::{costs, dates, summary};
use crate::style::Tone;
use crate::units::{amount, only_if};
use crate::words::capital;
use itertools::chain;
use std::ops::Range;

/// The spend on one page, and with a row for each month if that is more.
pub(super) fn slides(plan: &Plan<'_>) -> (Option<Slide>, Option<Slide>) {
    match slide(plan, true) {
        Some(all) if !crate::review::deck::fits(plan.record, &all) => {
            let title = format!(
                "Every month from {}",
                dates::span(plan.record, plan.months())
            );
            (
                slide(plan, false),
                Some(Slide {
                    name: "months",
                    title,
                    ..all
                }),
            )
        }
        all => (all, None),
    }
}

/// Unless it `has_all` months, those after the first year share a row.
pub(in crate::review) fn slide(plan: &Plan<'_>, has_all: bool) -> Option<Slide> {
    let (record, loads) = (
        plan.record,
        dates::demand(plan.record).filter(|_| plan.timeline.is_dated)?,
    );
    let (year, all) = (plan.year(), plan.months());
    let is_priced = plan.spend(all.clone()).is_some();
    let spend = |months| plan.spend(months).filter(|_| is_priced);
    let each = Vec::from_iter(all.clone().filter_map(|month| spend(month..month + 1)));
    let total = |spend: &Spend| spend.today + spend.added();
    let highest = each.iter().map(total).fold(0.0, f64::max);
    let has_autoscaling = each.iter().any(|spend| spend.autoscaling != 0.0);
    let has_cents = each.iter().any(|spend| {
        [spend.today, spend.purchases, spend.autoscaling]
            .iter()
            .any(|part| part.fract() != 0.0)
    });
    let most = |months: Range<usize>, kind: usize| {
        months
            .map(|month| plan.bought_for(month).counts()[kind])
            .fold(0.0, f64::max)
    };
    let row = |months: Range<usize>, tone| {
        let (spend, is_sum) = (spend(months.clone()), months.len() > 1);
        let up_to = only_if(is_sum, "up to ");
        let demand = format!(
            "{up_to}{}",
            load(loads[months.clone()].iter().copied().fold(0.0, f64::max))
        );
        let digits = |money: f64| match costs::digits(money) {
            whole if has_cents && !whole.contains('.') => whole + ".00",
            text => text,
        };
        let money = spend.map(|spend| {
            [
                digits(spend.today),
                digits(spend.purchases),
                only_if(has_autoscaling, digits(spend.autoscaling)),
                digits(total(&spend)),
            ]
        });
        let counts = [0, 1].map(|kind| {
            only_if(
                !is_priced && most(all.clone(), kind) > 0.0,
                format!("{up_to}{}", amount(most(months.clone(), kind))),
            )
        });
        let texts = chain!(
            [capital(&dates::span(record, months)), demand],
            money.unwrap_or_default(),
            counts
        );
        Row {
            bar: spend.filter(|_| !is_sum).map(|spend| {
                [
                    spend.today.min(total(&spend)) / highest,
                    total(&spend) / highest,
                ]
            }),
            ..Row::of(texts.map(|text| Cell::new(text, tone)))
        }
    };
    let single = |month| row(month..month + 1, Tone::Plain);
    let later = year.end..all.end;
    let is_abridged = !has_all && later.len() > 1;
    let rows = chain!(
        year.clone().map(single),
        (is_priced && year.len() > 1).then(|| row(year.clone(), Tone::Heading)),
        later.clone().filter(|_| !is_abridged).map(single),
        is_abridged.then(|| row(later.clone(), Tone::Plain)),
        (is_priced && plan.budgeted() != year).then(|| row(all.clone(), Tone::Heading)),
    );
    let numbers = [
        "peak demand",
        "today's system",
        "purchases",
        "autoscaling",
        "total",
        "added instances",
        "added nodes",
    ];
    let table = Content::table(
        chain([Column::text("month")], numbers.map(Column::number)),
        rows,
    );
    let (title, about) = match spend(plan.budgeted()) {
        Some(sum) => (
            format!(
                "{} costs {}, which is {} {} than at today's rate",
                dates::span(record, plan.budgeted()),
                costs::sum(record, total(&sum)),
                costs::sum(record, sum.added().abs()),
                if sum.added() < 0.0 { "less" } else { "more" }
            ),
            format!(
                "{} · what runs at the daily peak is counted for the whole month",
                costs::basis(record)
            ),
        ),
        None => (
            summary::expense(plan),
            "what the plan adds to today's system, counted in machines for lack of monthly prices"
                .to_owned(),
        ),
    };
    let notes = [
        only_if(is_abridged, "The appendix has every month."),
        only_if(
            has_autoscaling,
            "Autoscaling is what autoscalers add or give up by themselves as demand changes.",
        ),
        &only_if(
            is_priced && plan.budgeted() != all,
            format!(
                "{} is the 13th month, so the sum leaves out its cost.",
                capital(&dates::month(record, year.end))
            ),
        ),
    ];
    let method = "A month costs the price of all instances and nodes that run at its daily peak. Autoscalers that scale in at \
        night make the real bill lower. The dark part of a bar is today's cost, and the light part is what is added.";
    let has_news = each.iter().any(|spend| spend.added() != 0.0)
        || !is_priced && most(all.clone(), 0) + most(all, 1) > 0.0;

    Some(
        Slide::new("spend", capital(&title), about, table)
            .with_notes(notes.map(str::to_owned))
            .with_method(method)
            .shown_if(has_news),
    )
}
