//! The sentences above the table: what to do, and at which price.

use super::cells::{label, place, value};
use itertools::Itertools;
use media::style::Tone;
use media::units::{joined, only_if};
use sorted::Order;
use std::cmp::Reverse;
use study::objectives::Verdict;
use study::{Choice, Consequence, Consequences, Effect, PriceItem, Subject};

/// The verdict names so many rows of the price, and the table marks all.
pub(super) const NAMED_IN_PRICE: usize = 2;

/// What to do with the first setting, and whether that meets its SLOs.
pub(crate) fn headline(table: &Consequences) -> (Tone, String) {
    let first = &table.settings[0].name;
    let choice = match table.choice {
        Choice::Take => format!("Take `{first}`."),
        Choice::Keep => format!("Keep `{first}`."),
        Choice::TradeOff => format!("Trade-off: `{first}` ranks first."),
        Choice::Unclear => {
            let baseline = &table.settings[table.baseline.unwrap_or_default()].name;
            format!("`{first}` is not clearly better than `{baseline}`.")
        }
        Choice::None if table.settings.len() == 1 => String::new(),
        Choice::None => {
            let why = "No setting is advised: they differ in their load, faults, SLOs or duration, or a run did not finish.";
            return (Tone::Plain, why.to_owned());
        }
    };
    let (tone, standing) = standing(table);
    let is_advised = matches!(table.choice, Choice::Take | Choice::Keep | Choice::None);
    let tone = if tone == Tone::Good && !is_advised {
        Tone::Plain
    } else {
        tone
    };
    (tone, joined(&[choice, standing], " "))
}

fn standing(table: &Consequences) -> (Tone, String) {
    let with = |verdict| {
        table
            .rows
            .iter()
            .filter(move |row| row.cells[0].verdict == Some(verdict))
    };
    let (harms, slos): (Vec<_>, Vec<_>) =
        with(Verdict::Missed).partition(|row| row.subject == Subject::Harm);
    let within = |rows: &[&Consequence]| match Vec::from_iter(
        rows.iter().filter_map(|row| row.scenario).unique(),
    )[..]
    {
        _ if rows.iter().any(|row| row.scenario.is_none()) => " over its period".to_owned(),
        _ if table.scenarios.len() == 1 => String::new(),
        [_] => format!(" in `{}`", place(table, rows[0])),
        ref all => format!(" in {} scenarios", all.len()),
    };
    let is_common =
        |row: &Consequence| row.cells.len() > 1 && row.cells.iter().all(Effect::is_missed);
    let are_common = with(Verdict::Missed).all(is_common);
    let it = if are_common { "Each setting" } else { "It" };
    let text = match (&slos[..], &harms[..]) {
        ([], []) if with(Verdict::Unclear).next().is_some() => "It may miss an SLO.".to_owned(),
        ([], []) if table.has_slos => return (Tone::Good, "It meets its SLOs.".to_owned()),
        ([], []) => return (Tone::Plain, "The model has no SLOs.".to_owned()),
        ([], _) => format!("{it} does lasting harm{}.", within(&harms)),
        (_, []) => format!("{it} misses an SLO{}.", within(&slos)),
        _ => format!("{it} misses an SLO, and does lasting harm."),
    };
    let all_miss = (0..table.settings.len()).all(|at| misses_an_slo(table, at));
    let others = only_if(
        all_miss && !are_common && table.settings.len() > 1,
        "No setting meets all SLOs.".to_owned(),
    );
    (Tone::Warning, joined(&[text, others], " "))
}

fn misses_an_slo(table: &Consequences, setting: usize) -> bool {
    let mut slos = table.rows.iter().filter(|row| row.subject != Subject::Harm);
    slos.any(|row| row.cells[setting].is_missed())
}

/// The price of the first setting, the weightiest row first: objections, misses, and then by subject and by size.
pub(super) fn weighed_price(table: &Consequences) -> Vec<PriceItem<'_>> {
    let objections = table.objections();
    let mut price = table.price();
    price.order_by_cached_key(|it| {
        let is_objection = objections.iter().any(|own| std::ptr::eq(own.row, it.row));
        let is_minor =
            it.row.cells[0].verdict == Some(Verdict::Met) || it.row.subject == Subject::Other;
        let size = it.row.cells[it.rival].advantage.map_or(0.0, |own| {
            own.mean.max(0.0) / own.tolerance.max(f64::MIN_POSITIVE)
        });
        (
            !is_objection,
            is_minor,
            it.row.subject,
            Reverse(size.to_bits()),
        )
    });
    // The same subject, or else the same metric, in a second scenario tells less than another one.
    let new_subject = price
        .iter()
        .position(|it| it.row.subject != price[0].row.subject);
    let new_metric = price
        .iter()
        .position(|it| it.row.metric != price[0].row.metric);
    if let Some(other) = new_subject.or(new_metric) {
        price[1..=other].rotate_right(1);
    }
    price
}

/// One row as a sentence with both values. Of two settings, the rival needs no name.
fn contrast(table: &Consequences, word: &str, PriceItem { row, rival }: PriceItem<'_>) -> String {
    let place = only_if(row.scenario.is_some(), place(table, row));
    let [own, other] = [0, rival].map(|at| value(row, &row.cells[at]));
    format!(
        "{word}{}: {}, {own} against {other}{}.",
        only_if(!place.is_empty(), format!(" in `{place}`")),
        label(table, row),
        only_if(
            table.settings.len() > 2,
            format!(" with `{}`", table.settings[rival].name)
        ),
    )
}

/// The weightiest row in which the first setting is clearly better than the baseline, or else than the runner-up.
pub(super) fn gain(table: &Consequences) -> Option<PriceItem<'_>> {
    let rival = table.baseline.filter(|at| *at > 0).unwrap_or(1);
    table.settings.get(rival)?;
    let row = table
        .rows
        .iter()
        .filter(|row| row.is_worse(rival))
        .min_by_key(|row| {
            let other = &row.cells[rival];
            let size = other.advantage.map_or(0.0, |it| (-it.mean).max(0.0));
            let avoids_a_miss = other.is_missed() && !row.cells[0].is_missed();
            (
                !avoids_a_miss,
                !other.is_missed(),
                row.subject != Subject::Budget,
                row.subject,
                Reverse(size.to_bits()),
            )
        })?;
    Some(PriceItem { row, rival })
}

/// Sentences on the gain and the price of the first setting, and on a runner-up that may be as good.
pub(crate) fn price(table: &Consequences) -> Vec<String> {
    let price = weighed_price(table).into_iter().take(NAMED_IN_PRICE);
    let mut sentences = Vec::from_iter(gain(table).map(|it| contrast(table, "Gain", it)));
    sentences.extend(price.map(|it| contrast(table, "Price", it)));
    let is_tied = |at: usize| {
        table
            .settings
            .get(at)
            .is_some_and(|it| it.rank == table.settings[0].rank)
    };
    if matches!(table.choice, Choice::Take | Choice::Keep)
        && is_tied(1)
        && !table.rows.iter().any(|row| row.is_worse(1))
    {
        sentences.push(format!(
            "These runs show no gain over `{}`.",
            table.settings[1].name
        ));
    }
    sentences
}
