//! Parts 2 to 7 of a review: what was assumed, and what was found.

use super::list;
use crate::chart::plot::ValueFormat::{Milliseconds, Rate, Share};
use crate::chart::review as charts;
use crate::html::plot::Plots;
use crate::html::table::{Cell, HtmlTable};
use crate::html::{capital, command, picture, prose, verdict_mark};
use crate::review::summary::{events, total};
use crate::review::words::{self, load, minutes, whole_percent};
use crate::size::what;
use crate::units::{bound, figure, listed, objective_name, percent, seconds, three_digits};
use crate::weakest::{cause, frequency, origin, plainly};
use maud::{Markup, html};
use study::objectives::Verdict;
use study::review::{Measurements, Overload, Review, ReviewOutcome, SURGE};

/// The kinds of events whose causes are told.
const CAUSES: usize = 3;

/// For a part without results: why it has none.
fn missing(record: &Review, why: &str) -> Markup {
    let is_stopped = record.outcome == ReviewOutcome::Unfinished;
    html! { p.soft { @if is_stopped { "The review was stopped before this part." } @else { (why) } } }
}

pub(super) fn assumed(record: &Review) -> Markup {
    let objectives = |name: &str| {
        let own = record.objectives.iter().filter(|it| it.workload == name);
        let each = own.map(|it| {
            format!(
                "{} {}",
                objective_name(&it.objective),
                bound(it.is_least(), it.target, it.unit, it.period_s)
            )
        });
        listed(each, usize::MAX, ", ").unwrap_or_else(|| "none".to_owned())
    };
    let workloads = HtmlTable::of(&record.workloads)
        .words("workload", |it| it.name.clone())
        .figures("load", "at the peak", |it| {
            Cell::number(Rate, Some(it.load))
        })
        .figures("availability", "with everything up", |it| {
            Cell::number(Share, it.availability)
        })
        .figures("p50", "", |it| Cell::number(Milliseconds, it.p50))
        .figures("p99", "", |it| Cell::number(Milliseconds, it.p99))
        .words(
            if record.has_objectives {
                "objectives"
            } else {
                "counts as keeping up with"
            },
            |it| objectives(&it.name),
        );
    let values = HtmlTable::of(record.assumptions.iter().flat_map(|it| &it.values))
        .words("assumed value", |it| it.path.clone())
        .words("is", |it| it.assumed.clone())
        .words("may be", |it| {
            it.between
                .as_ref()
                .map_or(it.or.join(" or "), |ends| ends.join(" to "))
        })
        .words("look it up in", |it| it.see.clone().unwrap_or_default());
    html! {
        p { "The workloads at their peak, with everything up and without the model's own faults:" }
        (workloads.draw("workloads"))
        h3 { "Assumed values" }
        @if record.assumptions.is_none() { p { "The model marks none of its values as assumed." } }
        @if let Some(rates) = record.risks.as_ref().map(|it| &it.rates).filter(|all| all.iter().any(|it| it.assumed)) {
            p { (rates.iter().filter(|it| it.assumed).count()) " of the " (rates.len()) " rates of failure are guesses, and so are all bad minutes; part 6 lists them." }
        }
        (list(&record.warnings))
        (crate::assumptions::draw(record.assumptions.as_ref()))
        (values.draw("values"))
        @if let Some(found) = &record.measurements { h3 { "Agreement with measurements" } (measurements(found)) }
        @if !record.lacks.is_empty() { h3 { "What this review lacks" } (list(&record.lacks)) }
    }
}

fn measurements(found: &Measurements) -> Markup {
    let agreeing = found.figures.iter().filter(|it| it.agrees).count();
    let table = HtmlTable::of(&found.figures)
        .words("figure", |it| it.what.clone())
        .figures("traces", "", |it| {
            Cell::labelled(figure(it.measured, it.unit, None), Some(it.measured))
        })
        .figures("model", "", |it| {
            Cell::labelled(
                figure(it.simulated.unwrap_or(f64::NAN), it.unit, None),
                it.simulated,
            )
            .bad_if(!it.agrees)
        })
        .words("agrees", |it| if it.agrees { "yes" } else { "no" });
    html! {
        p {
            (agreeing) " of " (found.figures.len()) " figures agree with the traces"
            @if let Some(error) = found.median_error { "; the median error is " (whole_percent(error)) }
            ". That is at the model's own load, and says little about higher ones."
        }
        (table.draw("measured"))
        (list(&found.undecided))
    }
}

pub(super) fn objectives(record: &Review, plots: &mut Plots) -> Markup {
    let Some(chart) = charts::objectives(record) else {
        return missing(record, "");
    };
    // Each case where it first fails; if it never does, at the highest load.
    let cases = record.loads[0].cells.iter().filter_map(|first| {
        let cells = record
            .loads
            .iter()
            .filter_map(|row| Some((row, row.cells.iter().find(|it| it.case == first.case)?)));
        cells
            .clone()
            .find(|(_, it)| !it.trial.holds)
            .or(cells.clone().next_back())
    });
    let table = HtmlTable::of(cases)
        .words("with", |(_, cell)| words::case(cell.case))
        .words("load", |(row, _)| words::level(record, row))
        .words("objectives", |(_, cell)| {
            verdict_mark(Some(cell.trial.verdict))
        })
        .words("closest objective, and cause", |(_, cell)| {
            prose(&what(&cell.trial))
        });
    let is_unclear = record
        .loads
        .iter()
        .flat_map(|row| &row.cells)
        .any(|it| it.trial.verdict == Verdict::Unclear);
    html! {
        (picture::draw([&chart], plots))
        @if is_unclear { p.about { "Unclear: the runs do not tell with 95 % confidence. With a margin, the objectives are met on average." } }
        (table.draw("cases"))
        @if let Some(own) = &record.own_faults {
            p {
                "As the model is written, with its own faults, it "
                (listed(own.missed.iter().cloned(), 4, ", ").map_or("misses no objective".to_owned(), |it| format!("misses {it}"))) "."
                @if let Some(causes) = listed(own.causes.iter().cloned(), 4, "; ") { " Requests fail because of: " (causes) "." }
            }
        }
    }
}

pub(super) fn headroom(record: &Review, plots: &mut Plots) -> Markup {
    let Some(headroom) = &record.headroom else {
        return missing(record, "No workload has a rate that could grow.");
    };
    let capacity = &headroom.capacity;
    let case = &capacity.cases[0];
    let ((_, mut answer), mut details) = crate::capacity::answer(capacity, case);
    if let Some(limit) = headroom.limit().filter(|_| case.low.is_none()) {
        answer = format!("about {}", load(limit));
        let full = case.bottleneck.iter().zip(case.high);
        details = Vec::from_iter(full.map(|(it, high)| {
            format!(
                "at {}, {}",
                load(high),
                crate::capacity::bottleneck::words(it)
            )
        }));
        details.push("that is by the means: the runs are too short to tell with 95 % confidence, and `capacity` makes longer ones".to_owned());
    }
    let date = headroom.months.zip(record.growth.as_ref());
    let date = date.map(|(left, growth)| {
        format!(
            "at a growth of {growth}, the peak reaches that {}",
            words::months(left)
        )
    });
    let fixed = headroom.fills.iter().filter_map(|it| {
        Some(format!(
            "{}, full at {}: {}",
            words::resource(&it.used),
            load(it.full_at),
            it.fixed.as_ref()?
        ))
    });
    let fixed = Vec::from_iter(fixed);
    html! {
        p { "The highest load that meets the objectives: " b { (prose(&answer)) } }
        (list(details.into_iter().chain(date)))
        (picture::draw(&charts::headroom(record), plots))
        h3 { "What cannot be scaled out" }
        @if fixed.is_empty() {
            p { "Nothing that the model shows. But it does not know which services keep data that their instances cannot share." }
        } @else { (list(fixed)) }
        (picture::draw(charts::curves(record).first(), plots))
    }
}

pub(super) fn dependencies(record: &Review, plots: &mut Plots) -> Markup {
    let Some(chart) = charts::dependencies(record, usize::MAX) else {
        return missing(record, "No service calls another.");
    };
    let fatal = record
        .dependencies
        .iter()
        .filter(|it| it.effects.iter().any(|it| it.failed >= 0.5));
    html! {
        p {
            "Of " (record.dependencies.len()) " services that others need, " (fatal.count())
            " can each stop most requests of a workload."
        }
        div.dense { (picture::draw([&chart], plots)) }
    }
}

pub(super) fn risks(record: &Review, plots: &mut Plots) -> Markup {
    let Some(risks) = &record.risks else {
        return missing(
            record,
            "No faults were ranked: most requests fail without any, or `failure_rates` has turned all off.",
        );
    };
    let events = events(risks);
    let budget = risks.budget_minutes_per_year.filter(|it| *it > 0.0);
    let mut table = HtmlTable::of(&events)
        .words("event", |(event, _)| *event)
        .figures("times a year", "", |(_, all)| {
            Cell::written(minutes, all.iter().map(|it| it.times_per_year).sum())
        })
        .figures("bad minutes a year", "", |(_, all)| {
            Cell::written(minutes, total(all))
        });
    if let Some(budget) = budget {
        table = table.figures("of the budget", "", |(_, all)| {
            Cell::written(whole_percent, total(all) / budget)
        });
    }
    let tolerated: f64 = risks
        .tolerated
        .iter()
        .map(|it| it.bad_minutes_per_year)
        .sum();
    let [low, high] = risks.uncertainty.rates.map(minutes);
    let rates = HtmlTable::of(&risks.rates)
        .words("rate", |it| it.key.clone())
        .words("happens", frequency)
        .words("from", origin);
    html! {
        p {
            "Single faults cost " b { (minutes(risks.bad_minutes_per_year)) " bad minutes a year" } ", or " (low) " to " (high)
            " if they are a third or three times as frequent."
            @if tolerated > 0.0 { " Of these, " (minutes(tolerated)) " come from faults that break no objective once callers have reacted." }
        }
        (table.draw("events"))
        @for (event, all) in events.iter().take(CAUSES) {
            @let worst = all[0];
            h4 { (capital(event)) ": " (plainly(worst)) }
            p {
                (percent(worst.loss)) " of the requests fail or are too slow while it lasts"
                @if worst.recovery_s.is_none() { ", and the system does not recover by itself" } ". "
                @if let Some(cause) = cause(worst) { "Why: " (prose(&cause)) "." }
            }
        }
        (picture::draw(&charts::risks(record), plots))
        @for it in risks.coverage.iter().filter(|it| it.tried < it.sets) {
            p.note { "Only the " (it.tried) " most likely of " (it.sets) " faults were tried, so the total is too low; a higher " code { "--effort" } " tries more." }
        }
        details {
            summary { "The rates of failure, and notes" }
            p { "State your own rates under " code { "failure_rates" } "." }
            (rates.draw("rates"))
            (list(&risks.warnings))
        }
    }
}

pub(super) fn overload(record: &Review, plots: &mut Plots) -> Markup {
    let Some((chart, last)) = charts::overload(record).zip(record.overloads.last()) else {
        return missing(record, "No workload has a rate that could surge.");
    };
    let table = HtmlTable::of(record.overloads.iter().enumerate())
        .words("from", |(at, it)| {
            format!(
                "{}, {}",
                if at == 0 {
                    "the peak"
                } else {
                    "near the capacity"
                },
                load(it.load)
            )
        })
        .figures("surge", "", |(_, it)| {
            Cell::labelled(
                format!("{} for {}", load(SURGE * it.load), seconds(it.lasts_s)),
                Some(it.load),
            )
        })
        .figures(
            "goodput in the surge",
            "answered in time, in the second half of the surge",
            |(_, it)| Cell::written(load, it.goodput),
        )
        .figures(
            "lost in all",
            "of the requests before, during and after the surge",
            |(_, it)| Cell::written(whole_percent, it.lost),
        )
        .words("afterwards", |(_, it)| words::comes_back(it));
    html! {
        (table.draw("surges"))
        (list(causes(last)))
        (picture::draw([&chart], plots))
        details { summary { "The command of the last surge" } (command(&last.command)) }
    }
}

/// What gives way in an overload that does harm, and the retries that add to it.
fn causes(it: &Overload) -> Vec<String> {
    let full = it.bottleneck.iter().filter(|_| it.lost >= 0.01);
    let full = full.map(|full| {
        format!(
            "what gives way from {}: {}",
            load(it.load),
            words::resource(full)
        )
    });
    let retries = words::amplified(it).take(3).map(|it| {
        format!(
            "the retry of `{}` adds to the overload: {} attempts per call (policy `{}`)",
            it.call,
            three_digits(it.attempts),
            it.policy
        )
    });
    full.chain(retries).collect()
}
