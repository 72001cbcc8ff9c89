//! The first screen of a review, in words for those who do not know the model.

use super::words::{
    amplified, comes_back, gain, load, minutes, months, price, resource, whole_percent,
};
use crate::style::Tone;
use crate::units::{joined, listed, plural, significant};
use study::objectives::Verdict;
use study::review::{Concern, Level, Review, ReviewOutcome};
use study::weakest::{Kind, Scope, Weakest, Weakness};

/// The risks and the changes on the first screen.
const SHOWN: usize = 3;

/// A figure, and what it means.
pub(crate) struct Tile {
    pub(crate) name: &'static str,
    pub(crate) value: String,
    pub(crate) notes: Vec<String>,
    pub(crate) tone: Tone,
}

/// A risk or a change, with its figures.
pub(crate) type Item = (String, Vec<String>);

pub(crate) fn title(record: &Review) -> String {
    format!("Capacity review of {}", record.model)
}

pub(crate) fn headline(record: &Review) -> (Tone, String) {
    let at = match record.peak() {
        Some(row) if row.level == Level::Peak => "at its peak",
        _ => "at today's load",
    };
    let (holds, misses) = if record.has_objectives {
        ("meets its objectives", "misses its objectives")
    } else {
        ("keeps up", "does not keep up")
    };
    match record.outcome {
        ReviewOutcome::Holds if record.calm_loss().is_some() => (
            Tone::Warning,
            format!("the system {holds} {at}, but loses requests"),
        ),
        ReviewOutcome::Holds => (Tone::Good, format!("the system {holds} {at}")),
        ReviewOutcome::AtRisk => (
            Tone::Warning,
            format!("the system {holds} {at}, but is at risk"),
        ),
        ReviewOutcome::Misses => (Tone::Bad, format!("the system {misses} {at}")),
        ReviewOutcome::Unclear => (
            Tone::Warning,
            format!("it is not clear whether the system {holds} {at}"),
        ),
        ReviewOutcome::Unfinished => (
            Tone::Warning,
            "the review was stopped: it has only the parts that were finished".to_owned(),
        ),
    }
}

/// A sentence for each thing that is wrong.
pub(crate) fn concerns(record: &Review) -> Vec<String> {
    let calm = record.peak().and_then(|row| row.cells.first());
    let depends = record
        .assumptions
        .iter()
        .flat_map(|it| &it.depends)
        .flat_map(|it| &it.depends_on);
    let depends = listed(depends.map(|it| format!("`{}`", it.path)), 2, ", ");
    let depends =
        depends.map(|paths| format!("That depends on values that were assumed: {paths}."));
    let each = record.concerns.iter().filter_map(|concern| {
        Some(match concern {
            Concern::Capacity => match calm.filter(|it| !it.trial.holds) {
                Some(calm) => format!("With everything up: {}.", crate::size::what(&calm.trial)),
                None => format!(
                    "At this growth, the capacity is used up {}.",
                    months(record.headroom.as_ref()?.months?)
                ),
            },
            Concern::Outages => {
                let risks = record.risks.as_ref();
                let times = risks
                    .and_then(|it| Some(it.bad_minutes_per_year / it.budget_minutes_per_year?));
                let loss = risks
                    .and_then(crate::weakest::loss)
                    .map(|it| format!("{}.", it.replacen("faults", "Faults", 1)));
                let downtime = match times {
                    Some(..=1.0) => return loss,
                    None if loss.is_some() => return loss,
                    Some(times) if times.is_finite() => format!(
                        "Failures would cost about {} times the downtime that the objectives allow{}.",
                        significant(times, if times < 3.0 { 2 } else { 1 }),
if risks.iter().flat_map(|it| &it.rates).any(|it| it.assumed) { ", at guessed rates of failure" } else { "" }
),
Some(_) => {
                        "Failures would cost downtime, and the objectives allow none.".to_owned()
                    }
                    None => "The loss of a single instance can stop it.".to_owned(),
                };
                joined(&[downtime, loss.unwrap_or_default()], " ")
            }
            Concern::Overload => return None,
            Concern::OwnFaults => {
                let causes = listed(record.own_faults.as_ref()?.causes.iter().cloned(), 2, "; ");
                let causes = causes
                    .map(|causes| format!(" ({causes})"))
                    .unwrap_or_default();
                format!("It misses its objectives under the faults that the model describes{causes}.")
            }
            Concern::Deployments => "It misses its objectives while new versions are deployed.".to_owned(),
        })
    });
    let first = [fails_in_calm(record), depends].into_iter().flatten();
    first
        .chain(each)
        .chain(stops(record))
        .chain(stays_down(record))
        .collect()
}

/// `1 in 40 requests of checkout fails today`: no fault costs as much as what fails all year.
fn fails_in_calm(record: &Review) -> Option<String> {
    let (workload, lost) = record.calm_loss()?;
    let share = match 1.0 / lost {
        one_in @ 5.0.. => format!(
            "1 in {} requests of `{workload}` fails",
            significant(one_in, 2)
        ),
        _ => format!(
            "{} of the requests of `{workload}` fail",
            whole_percent(lost)
        ),
    };
    Some(format!("{share} today, with everything up."))
}

/// The smallest loss that fails most requests of a workload.
fn stops(record: &Review) -> Option<String> {
    let mut cells = record.peak()?.cells.iter();
    cells.next().filter(|calm| calm.trial.holds)?;
    cells.find_map(|cell| {
        let worst = cell
            .trial
            .objectives
            .iter()
            .find(|it| it.objective.is_least())?;
        let lost = Some(1.0 - worst.value.mean?).filter(|it| *it > 0.5)?;
        let (place, name) = cell.trial.without.as_ref()?.split_once(':')?;
        let (share, workload) = (whole_percent(lost), &worst.objective.workload);
        Some(format!(
            "One lost {place} stops it: without `{name}`, {share} of `{workload}` fail."
        ))
    })
}

/// Also if that takes more load than is expected.
fn stays_down(record: &Review) -> Option<String> {
    let at = record.overloads.iter().position(|it| !it.comes_back())?;
    let surge = &record.overloads[at];
    let retry = amplified(surge).next().map(|it| {
        format!(
            ": retries of `{}` add to it",
            it.call.split(['>', '.']).nth(1).unwrap_or(&it.call)
        )
    });
    let retry = retry.unwrap_or_default();
    Some(if at == 0 {
        format!("After a short overload it does not come back{retry}.")
    } else {
        format!(
            "At {} it would not come back after a short overload{retry}.",
            load(surge.load)
        )
    })
}

/// The parts that were finished, each as one figure.
pub(crate) fn tiles(record: &Review) -> Vec<Tile> {
    let all = [
        today(record),
        headroom(record),
        outages(record),
        overload(record),
    ];
    all.into_iter().flatten().collect()
}

fn tone(record: &Review, concern: Concern) -> Tone {
    if record.concerns.contains(&concern) {
        Tone::Bad
    } else {
        Tone::Good
    }
}

fn today(record: &Review) -> Option<Tile> {
    let row = record.peak()?;
    let (calm, losses) = row.cells.split_first()?;
    let names = |holds: bool| {
        let cells = losses.iter().filter(|it| it.trial.holds == holds);
        listed(
            cells.map(|it| super::words::case(it.case).to_owned()),
            usize::MAX,
            ", ",
        )
    };
    let (value, tone) = match calm.trial.verdict {
        Verdict::Met if names(false).is_some() || record.calm_loss().is_some() => {
            ("holds", Tone::Warning)
        }
        Verdict::Met => ("holds", Tone::Good),
        Verdict::Unclear if calm.trial.holds => ("likely holds", Tone::Warning),
        Verdict::Unclear => ("likely fails", Tone::Bad),
        Verdict::Missed => ("fails", Tone::Bad),
    };
    let notes = [
        Some(row.load.map_or("with everything up".to_owned(), |it| {
            format!("at {} requests a second (/s)", significant(it, 3))
        })),
        names(true).map(|names| format!("also with {names}")),
        names(false)
            .filter(|_| calm.trial.holds)
            .map(|names| format!("not with {names}")),
    ];
    let name = if row.level == Level::Peak {
        "At the peak"
    } else {
        "Today"
    };
    Some(Tile {
        name,
        value: value.to_owned(),
        notes: notes.into_iter().flatten().collect(),
        tone,
    })
}

fn headroom(record: &Review) -> Option<Tile> {
    let headroom = record.headroom.as_ref()?;
    let (name, case) = ("Room to grow", headroom.capacity.cases.first()?);
    let Some(limit) = headroom.limit() else {
        let notes = vec!["no load meets the objectives".to_owned()];
        return Some(Tile {
            name,
            value: "none".to_owned(),
            notes,
            tone: Tone::Bad,
        });
    };
    let times = limit / headroom.capacity.own_load;
    let is_open = headroom.is_open();
    let value = match times {
        _ if is_open => format!("over {} times", significant(times, 2)),
        ..1.0 => "none".to_owned(),
        ..2.0 => format!("{} % more", significant(100.0 * (times - 1.0), 2)),
        _ => format!("{} times", significant(times, 2)),
    };
    let mut ranges = record.assumptions.iter().flat_map(|it| &it.figures);
    let range = ranges
        .find(|it| it.matters)
        .and_then(|it| it.low.zip(it.high));
    let date = headroom
        .months
        .filter(|_| !is_open && times > 1.0)
        .zip(record.growth.as_ref());
    let notes = [
        Some(if is_open {
            format!("no limit up to {}", load(limit))
        } else {
            format!("up to {}", load(limit))
        }),
        range.map(|(low, high)| format!("{} to {} with other assumptions", load(low), load(high))),
        date.map(|(left, growth)| format!("reached {} at {growth}", months(left))),
        case.bottleneck
            .as_ref()
            .filter(|_| !is_open)
            .map(|it| format!("first to fill: {}", resource(it))),
    ];
    Some(Tile {
        name,
        value,
        notes: notes.into_iter().flatten().collect(),
        tone: tone(record, Concern::Capacity),
    })
}

fn outages(record: &Review) -> Option<Tile> {
    let risks = record.risks.as_ref()?;
    let budget = risks.budget_minutes_per_year;
    let [low, high] = risks.uncertainty.rates.map(minutes);
    let mut notes = vec![budget.map_or("no budget is set".to_owned(), |it| {
        format!("the objectives allow {}", minutes(it))
    })];
    notes.extend(crate::weakest::whose(risks));
    if risks.rates.iter().any(|rate| rate.assumed) {
        notes.push(format!(
            "a guess from assumed rates of failure: {low} to {high}"
        ));
    }
    Some(Tile {
        name: "Bad minutes a year",
        value: minutes(risks.bad_minutes_per_year),
        notes,
        tone: match budget {
            Some(budget) if risks.bad_minutes_per_year > budget => Tone::Bad,
            Some(_) if record.outcome != ReviewOutcome::Misses && risks.worst_loss().is_none() => {
                Tone::Good
            }
            _ => Tone::Plain,
        },
    })
}

fn overload(record: &Review) -> Option<Tile> {
    let (first, last) = record.overloads.first().zip(record.overloads.last())?;
    let (value, tone) = match (first.comes_back(), last.comes_back()) {
        (false, _) => ("stays down", Tone::Bad),
        (true, false) => ("recovers today", Tone::Warning),
        (true, true) if first.harm.is_some() => ("recovers, with losses", Tone::Warning),
        (true, true) => ("recovers", Tone::Good),
    };
    let each = record.overloads.iter();
    let notes = each.map(|it| format!("from {}: {}", load(it.load), comes_back(it)));
    Some(Tile {
        name: "After twice the load",
        value: value.to_owned(),
        notes: notes.collect(),
        tone,
    })
}

/// The weaknesses by the kind of event, the most costly first.
pub(crate) fn events(risks: &Weakest) -> Vec<(&'static str, Vec<&Weakness>)> {
    let mut events: Vec<(&str, Vec<&Weakness>)> = Vec::new();
    for weakness in &risks.weaknesses {
        let event = match weakness.parts.first().map(|part| (part.kind, part.place)) {
            Some((_, Some(Scope::Instance))) => "one instance fails",
            Some((_, Some(Scope::Node))) => "a node fails",
            Some((_, Some(Scope::Zone))) => "a zone fails",
            Some((_, Some(Scope::Part))) => "a part of a service fails",
            Some((Kind::Slow, Some(_))) => "a whole service is slow",
            Some((_, Some(_))) => "a whole service fails",
            Some((Kind::BadPush, _)) => "a bad version is released",
            Some((Kind::Restart, _)) => "a service is restarted",
            Some((Kind::Failover, _)) => "a database fails over",
            Some((Kind::Surge, _)) => "the load surges",
            _ => "a fault that the model describes",
        };
        match events.iter_mut().find(|(known, _)| *known == event) {
            Some((_, all)) => all.push(weakness),
            None => events.push((event, vec![weakness])),
        }
    }
    events.sort_by(|a, b| total(&b.1).total_cmp(&total(&a.1)));
    events
}

pub(crate) fn total(weaknesses: &[&Weakness]) -> f64 {
    let each = weaknesses
        .iter()
        .map(|it| it.minutes_in_total.unwrap_or(it.bad_minutes_per_year));
    each.sum()
}

pub(crate) fn risks(record: &Review) -> Vec<Item> {
    let Some(risks) = &record.risks else {
        return Vec::new();
    };
    let each = events(risks)
        .into_iter()
        .filter(|(_, all)| total(all) > 0.0)
        .map(|(event, all)| {
            let mut places: Vec<String> = Vec::new();
            for part in all.iter().flat_map(|it| &it.parts) {
                let place = part.service.as_ref().map(|name| format!("`{name}`"));
                places.extend(place.filter(|it| !places.contains(it)));
            }
            let share = whole_percent(total(&all) / risks.bad_minutes_per_year);
            let size = format!(
                "{} bad minutes a year, {share} of all",
                minutes(total(&all))
            );
            let places = listed(places.into_iter().take(SHOWN), SHOWN, ", ")
                .map(|names| format!("worst with {names}"));
            (event.to_owned(), [size].into_iter().chain(places).collect())
        });
    each.take(SHOWN).collect()
}

pub(crate) fn changes(record: &Review) -> Vec<Item> {
    let enough = record.together.as_ref().and_then(|it| it.within_budget);
    let (mut items, shown) = (
        Vec::<Item>::new(),
        enough.map_or(SHOWN, |it| SHOWN.max(it.changes)),
    );
    for one in &record.recommendations {
        if items.len() < shown && items.iter().all(|(known, _)| *known != one.change) {
            let price = price(
                (one.instances, one.nodes, one.cores),
                one.cost,
                one.drawback.as_deref(),
            );
            items.push((
                one.change.clone(),
                vec![
                    format!("gain: {}", gain(record, one)),
                    format!("price: {price}"),
                ],
            ));
        }
    }
    items
}

/// What all changes do together.
pub(crate) fn together(record: &Review) -> Option<String> {
    let all = record
        .together
        .as_ref()
        .filter(|_| record.recommendations.len() > 1)?;
    let figures = [
        all.capacity.filter(|it| *it > 0.0).map(|it| {
            let each = record
                .recommendations
                .iter()
                .filter(|one| one.against == Concern::Capacity);
            let best = each.map(|one| one.after).fold(0.0, f64::max);
            let less = if it < 0.9 * best {
                " (the others cost some of it)"
            } else {
                ""
            };
            format!("a capacity of {}{less}", load(it))
        }),
        all.bad_minutes_per_year
            .map(|it| format!("{} bad minutes a year", minutes(it))),
        Some(price((all.instances, all.nodes, all.cores), all.cost, None)),
    ];
    let changes = plural(record.recommendations.len() as u64, "recommendation");
    let budget = record
        .risks
        .as_ref()
        .and_then(|it| it.budget_minutes_per_year);
    let is_over = all
        .bad_minutes_per_year
        .zip(budget)
        .is_some_and(|(left, budget)| left > budget);
    let over = if is_over {
        " That is still above the budget."
    } else {
        ""
    };
    let enough = all
        .within_budget
        .filter(|it| it.changes < record.recommendations.len());
    let enough = enough.map_or(String::new(), |enough| {
        let (count, left) = (enough.changes, enough.bad_minutes_per_year);
        let first = if count == 1 {
            "first change meets".to_owned()
        } else {
            format!("first {count} changes meet")
        };
        format!(
            "The {first} the budget, with {} bad minutes a year. ",
            minutes(left)
        )
    });
    Some(format!(
        "{enough}With all {changes}: {}.{over}",
        listed(figures.into_iter().flatten(), usize::MAX, ", ")?
    ))
}

/// What is missing, in a line.
pub(crate) fn lacks(record: &Review) -> Option<String> {
    let names = record
        .lacks
        .iter()
        .filter_map(|it| Some(it.split_once(':')?.0.to_owned()));
    let names = listed(names, usize::MAX, ", ")?;
    Some(format!("this review lacks {names}"))
}
