//! The SLOs: what they are, and whether they are met at each load, after each loss, and with the plan.

use super::{Cell, Column, Content, Row, Slide};
use crate::media::chart::plot::ValueFormat::Share;
use crate::review::words::{self, load};
use crate::review::{dates, summary};
use crate::style::Tone;
use crate::units::{
    NOTHING, figure, listed, milliseconds, objective_name, only_if, plural, required,
};
use crate::words::capital;
use crate::words::search::metric;
use itertools::{Itertools, chain};
use study::review::{Case, Concern, Level, LoadRow, Review, ReviewOutcome};
use study::size::Trial;

pub(crate) fn verdicts(record: &Review) -> Option<Slide> {
    let peak = record.peak()?;
    let (baseline, faults) = peak.cells.split_first()?;
    let row = |system: &str, row: &LoadRow| {
        let cells = peak.cells.iter().map(|column| {
            let cell = row.cells.iter().find(|cell| cell.case == column.case);
            cell.map_or(Cell::new("not simulated", Tone::Faint), |cell| {
                if std::ptr::eq(cell, baseline) && record.outcome == ReviewOutcome::Unclear {
                    Cell::new("unclear", Tone::Warning)
                } else {
                    verdict(&cell.trial)
                }
            })
        });
        Row::of(chain(
            [Cell::new(system, Tone::Heading).with_detail(dates::level(record, row))],
            cells,
        ))
    };
    let today = record
        .loads
        .iter()
        .filter(|row| row.level != Level::Mean || !row.cells[0].trial.holds)
        .map(|one| row("Today's system", one));
    let checked = record.plan.as_ref().and_then(|plan| plan.check.as_ref());
    let planned = chain(record.together.as_ref().map(|all| &all.peak), checked)
        .map(|one| row("With the plan", one));
    let headings = chain([""], peak.cells.iter().map(|cell| words::case(cell.case)));
    let table = Content::table(headings.map(Column::text), chain(today, planned));
    let at = peak
        .load
        .map_or(String::new(), |rate| format!(" at {}", load(rate)));
    let title = match summary::cases(peak, false) {
        _ if !baseline.trial.holds => format!("Today, the SLOs are missed{at} even without faults"),
        Some(cases) => format!("Today, the SLOs are missed{at} {cases}"),
        None => format!("Today, the SLOs are met{at} in every case that was simulated"),
    };
    let mut cells = chain!(
        &record.loads,
        record.together.as_ref().map(|all| &all.peak),
        checked
    )
    .filter(|row| row.level != Level::Mean || !row.cells[0].trial.holds)
    .flat_map(|row| &row.cells);
    let is_unsure = cells.any(|cell| cell.trial.verdict == study::objectives::Verdict::Unclear);
    let about = format!(
        "the worst loss of each kind, once callers have noticed it{}",
        only_if(
            is_unsure,
            " · likely: on average, but not with 95 % confidence"
        )
    );
    let missed = if baseline.trial.holds {
        faults
    } else {
        std::slice::from_ref(baseline)
    };
    let (deployed, losses): (Vec<_>, Vec<_>) = missed
        .iter()
        .filter(|cell| !cell.trial.holds)
        .partition(|cell| cell.case == Case::Deployment);
    let causes = crate::words::by_key(losses.iter().filter_map(|cell| {
        let case = cell
            .trial
            .without
            .as_deref()
            .map_or("everything up".to_owned(), words::lost);
        Some((words::cause(&cell.trial)?, case))
    }));
    let causes = causes
        .iter()
        .map(|(cause, cases)| format!("Today, with {}, {cause}.", cases.join(" or ")));
    let causes = chain(causes, deployed.first().map(|_| deployments(record)));
    Some(Slide::new("objectives", title, about, table).with_notes(causes))
}

fn verdict(trial: &Trial) -> Cell {
    let (text, tone) = words::verdict(trial);
    let missed = trial
        .objectives
        .first()
        .filter(|_| !trial.holds)
        .map(|slo| match slo.value.mean {
            Some(mean) if slo.objective.is_met_by(mean) => {
                format!("{} worsens over time", metric(&slo.objective))
            }
            Some(mean) if slo.objective.harm().is_none() => {
                format!(
                    "{} {}",
                    metric(&slo.objective),
                    figure(mean, slo.objective.unit, Some(slo.objective.target))
                        .replace(' ', "\u{a0}")
                )
            }
            _ => crate::words::search::measured(slo),
        });
    Cell::new(text, tone).with_detail(missed.unwrap_or_default())
}

/// Whose deployment misses the SLOs, why, and what helps.
fn deployments(record: &Review) -> String {
    let causes = crate::words::by_key(
        record
            .deployment_causes
            .iter()
            .map(|found| (&found.cause, &found.service)),
    );
    let causes = causes
        .into_iter()
        .take(2)
        .map(|(cause, services)| format!("Deploying {}: {cause}.", words::names(services)));
    let fixes = record
        .recommendations
        .iter()
        .filter(|fix| fix.against == Concern::Deployments);
    let mut planned = record.together.iter().flat_map(|all| &all.peak.cells);
    let is_solved = planned.any(|cell| cell.case == Case::Deployment && cell.trial.holds);
    let fix = match listed(fixes.map(|fix| &fix.change), usize::MAX, "; ") {
        Some(changes) if is_solved => format!("Fix: {changes}."),
        Some(changes) => format!("This helps, but is not enough: {changes}."),
        None if is_solved => "With the plan, deployments meet the SLOs.".to_owned(),
        None => "No fix for deployments was found.".to_owned(),
    };
    chain(causes, [fix]).join(" ")
}

/// The loads and SLOs on which everything rests.
pub(crate) fn workloads(record: &Review) -> Option<Slide> {
    record.workloads.first()?;
    let slos = |name: &str| {
        let own = record.objectives.iter().filter(|slo| slo.workload == name);
        let each = own.map(|slo| format!("{} {}", objective_name(&slo.objective), required(slo)));
        listed(each, usize::MAX, ", ").unwrap_or_else(|| "none".to_owned())
    };
    let rows = record.workloads.iter().map(|workload| {
        let found = [
            workload.availability.map(|share| Share.text(share)),
            workload.p50.map(milliseconds),
            workload.p99.map(milliseconds),
        ];
        let found = found.map(|text| text.unwrap_or(NOTHING.to_owned()));
        Row::of(
            chain(
                [
                    workload.name.clone(),
                    slos(&workload.name),
                    load(workload.load),
                ],
                found,
            )
            .map(Cell::plain),
        )
    });
    let kind = format!("{}SLOs", only_if(!record.has_objectives, "default "));
    let columns = chain(
        ["workload", &kind].map(Column::text),
        ["peak load", "availability", "median", "latency p99"].map(Column::number),
    );
    let peak = record
        .peak()
        .and_then(|row| row.load)
        .map(|rate| format!("a peak of {} from ", load(rate)));
    let title = format!(
        "The review assumes {}{}, with these {kind}",
        peak.unwrap_or_default(),
        plural(record.workloads.len() as u64, "workload")
    );
    let others = record.objectives.iter().filter(|slo| {
        slo.harm().is_none()
            && record
                .workloads
                .iter()
                .all(|workload| workload.name != slo.workload)
    });
    let others = listed(
        others.map(|slo| format!("{} {}", metric(slo), required(slo))),
        usize::MAX,
        "; ",
    )
    .map(|slos| format!("Further SLOs: {slos}."));
    let compared = match &record.measurements {
        Some(found) => words::agreement(found),
        None => "the model was not compared with measurements of the real system".to_owned(),
    };
    let basis = format!(
        "All figures are simulated, and all workloads grow in proportion. {}.",
        capital(&compared)
    );
    let warnings = record.warnings.first().map(|_| {
        format!(
            "The full report has {} about the model and the runs.",
            plural(record.warnings.len() as u64, "warning")
        )
    });
    let about = "availability and latency of today's system at its peak, without faults";
    Some(
        Slide::new("workloads", title, about, Content::table(columns, rows)).with_notes(chain!(
            others,
            [basis],
            warnings
        )),
    )
}
