//! The downtime of a year by the kind of event.

use super::{Cell, Column, Content, Row, Slide};
use crate::review::words::{self, minutes, rough_percent};
use itertools::{Itertools, chain};
use media::units::only_if;
use sorted::{Order, Ordered};
use study::review::Review;
use study::weakest::{Kind, Scope, Weakest, Weakness};

/// A service is named if it causes this share of the downtime. Less may be the noise of a fault that the workload never meets.
const NAMED_SHARE: f64 = 0.01;

fn event(weakness: &Weakness) -> &'static str {
    match weakness.parts.first().map(|part| (part.kind, part.place)) {
        Some((_, Some(Scope::Instance))) => "an instance fails",
        Some((_, Some(Scope::Node))) => "a node fails",
        Some((_, Some(Scope::Zone))) => "a zone fails",
        Some((_, Some(Scope::Part))) => "a part of a service fails",
        Some((Kind::Slow, Some(_))) => "a whole service is slow",
        Some((_, Some(_))) => "a whole service fails",
        Some((Kind::BadPush, _)) => "a bad release",
        Some((Kind::Restart, _)) => "a service restarts",
        Some((Kind::Failover, _)) => "a database fails over",
        Some((Kind::Surge, _)) => "the load surges",
        _ => "the model's own faults",
    }
}

/// Each event with its minutes and its costliest services, the largest first. The minutes add up to the total.
fn events(risks: &Weakest) -> Vec<(&'static str, f64, String)> {
    let total = risks.bad_minutes_per_year;
    let cost = |weakness: &&Weakness| {
        weakness
            .minutes_in_total
            .unwrap_or(weakness.bad_minutes_per_year)
    };
    let events = media::words::by_key(
        risks
            .weaknesses
            .iter()
            .map(|weakness| (event(weakness), weakness)),
    );
    let mut events = Vec::from_iter(events.iter().map(|(event, all)| {
        let each = all.iter().filter_map(|weakness| {
            Some((weakness.parts.first()?.service.as_ref()?, cost(weakness)))
        });
        let sums = media::words::by_key(each)
            .into_iter()
            .map(|(service, costs)| (service, costs.iter().sum::<f64>()));
        let named = sums
            .filter(|(_, sum)| *sum >= NAMED_SHARE * total)
            .ordered_by(|a, b| b.1.total_cmp(&a.1));
        (
            *event,
            all.iter().map(cost).sum::<f64>(),
            named.take(3).map(|(service, _)| service).join(", "),
        )
    }));
    let baseline = risks
        .budgets
        .first()
        .map_or(0.0, |budget| budget.calm_minutes_per_year);
    let others = total - baseline - events.iter().map(|(_, cost, _)| cost).sum::<f64>();
    events.push(("failures without any fault", baseline, String::new()));
    events.push((
        "other faults, until callers notice them",
        others,
        String::new(),
    ));
    events.retain(|(_, cost, _)| *cost > 1e-6 * total);
    events.order_by(|a, b| b.1.total_cmp(&a.1));
    events
}

pub fn slide(record: &Review) -> Option<Slide> {
    let risks = record.risks.as_ref()?;
    let total = risks.bad_minutes_per_year;
    let rows = events(risks).into_iter().map(|(event, cost, services)| {
        let cells = [
            media::words::capital(event),
            minutes(cost),
            rough_percent(cost / total),
            services,
        ];
        Row::of(cells.map(Cell::plain))
    });
    let columns = [
        Column::text("event"),
        Column::number("minutes a year"),
        Column::number("share"),
        Column::number("costliest services"),
    ];
    let untried = risks
        .coverage
        .first()
        .filter(|faults| faults.tried < faults.sets);
    let (lead, rates) = if words::is_estimate(record) {
        (
            "Rough estimate:",
            "default failure rates, which are guesses",
        )
    } else {
        ("Faults cause", "the model's failure rates")
    };
    let budget = risks
        .budget_minutes_per_year
        .map(|budget| format!("; the error budget is {}", minutes(budget)));
    let title = format!(
        "{lead} {}{} minutes of downtime a year{}",
        only_if(untried.is_some(), "at least "),
        minutes(total),
        budget.unwrap_or_default()
    );
    let about = format!(
        "today's system {} · for `{}`, which fares worst · at {rates}",
        words::studied(record),
        risks.workload
    );
    let untried = untried.map(|faults| format!("The {} most likely of {} possible faults were simulated; the others would add to the total.", faults.tried, faults.sets));
    let [low, high] = risks.uncertainty.rates.map(minutes);
    let notes = [
        format!("Today's total would be {low} to {high} minutes if faults were a third or three times as frequent."),
        "A minute in which a tenth of the requests fail or are too slow counts as a tenth of a minute.".to_owned(),
    ];
    Some(
        Slide::new("weakest", title, about, Content::table(columns, rows))
            .with_notes(chain(untried, notes)),
    )
}
