//! The SLOs: what they are, and whether they are met at each load, after each loss, and with the plan.

use super::{Cell, Column, Content, Row, Slide};
use crate::review::plan::Plan;
use crate::review::words::{self, load, metric};
use crate::review::{bottlenecks, dates, fixes, limit, summary};
use media::chart::plot::ValueFormat::Share;
use media::style::Tone;
use media::units::{
    NOTHING, joined, listed, milliseconds, objective_name, only_if, plural, required,
};
use media::words::capital;

use itertools::{Itertools, chain};
use study::review::{Case, Concern, Level, LoadRow, Review, ReviewOutcome};

/// A load at which a system was tested.
pub(crate) struct SloRow<'a> {
    pub(crate) row: &'a LoadRow,
    pub(crate) has_plan: bool,
    /// `in Apr 2027, 66 req/s`.
    pub(crate) level: String,
}

/// Today, and the month of the highest demand without the plan and with it.
pub(crate) fn rows(record: &Review) -> Vec<SloRow<'_>> {
    let own = |row, has_plan| SloRow {
        row,
        has_plan,
        level: dates::level(record, row),
    };
    let busiest = record
        .timeline
        .as_ref()
        .and_then(|timeline| timeline.busiest.as_ref());
    let shown = record.loads.iter().filter(|row| match row.level {
        // The mean load tells something only if even it is too much.
        Level::Mean => row.cells.first().is_some_and(|cell| !cell.trial.holds),
        Level::Today | Level::Peak => true,
        _ => busiest.is_none(),
    });
    let mut rows = Vec::from_iter(shown.map(|row| own(row, false)));
    let Some((busiest, plan)) = busiest.zip(Plan::of(record)) else {
        // Folders of older versions have only the horizon.
        rows.extend(
            record
                .plan
                .iter()
                .flat_map(|plan| &plan.check)
                .map(|row| own(row, true)),
        );
        return rows;
    };
    let planned = busiest.planned.as_ref().filter(|_| plan.is_advised());
    for (row, has_plan) in [(busiest.today.as_ref(), false), (planned, true)] {
        let level = format!(
            "{}, {}",
            plan.date(busiest.month),
            load(plan.timeline.months[busiest.month].load)
        );
        rows.extend(row.map(|row| SloRow {
            row,
            has_plan,
            level,
        }));
    }
    rows
}

/// Everything up, and the losses.
pub(crate) fn cases(record: &Review) -> Vec<Case> {
    let cells = record.peak().into_iter().flat_map(|row| &row.cells);
    cells
        .map(|cell| cell.case)
        .filter(|case| *case != Case::Deployment)
        .collect()
}

pub(crate) fn losses(record: &Review) -> Option<Slide> {
    let (peak, cases, rows) = (record.peak()?, cases(record), rows(record));
    let cells = rows.iter().map(|row| {
        let system = if row.has_plan {
            "With the plan"
        } else {
            "Today's system"
        };
        let name = Cell::new(system, Tone::Heading).with_detail(row.level.clone());
        Row::of(chain(
            [name],
            cases.iter().map(|case| explained(record, row, *case)),
        ))
    });
    let table = Content::table(
        chain([""], cases.iter().copied().map(words::case)).map(Column::text),
        cells,
    );
    let at = peak
        .load
        .map_or(String::new(), |rate| format!(" at {}", load(rate)));
    let title = match summary::losses(peak, false) {
        _ if !peak.cells.first()?.trial.holds => {
            format!("Today, the SLOs are missed{at} even with everything up")
        }
        _ if record.outcome == ReviewOutcome::Unclear => {
            format!("It is unclear whether the SLOs are met{at} today")
        }
        Some(cases) => format!("Today, the SLOs are missed{at} {cases}"),
        None => joined(
            &[
                format!("Today, the SLOs are met{at}"),
                summary::losses(peak, true).unwrap_or_default(),
            ],
            " ",
        ),
    };
    let about = format!(
        "today and at the highest demand, after the worst loss of each kind{}",
        only_if(
            words::has_autoscalers(record),
            ", with the instances that ran before it"
        )
    );
    let method = "Each cell is simulated at a steady load, once callers have had time to notice the loss. A borderline result is \
    too close to its target to call. The time to recover is that of one run, in which the lost part stays down and nobody steps in.";
    Some(
        Slide::new(
            "objectives",
            chain([title], needs_plan(record, &rows)).join("; "),
            about,
            table,
        )
        .with_method(method),
    )
}

/// Says so if the highest demand is met only with the plan, after the loss that this is for.
fn needs_plan(record: &Review, rows: &[SloRow<'_>]) -> Option<String> {
    let [.., without, with] = rows else {
        return None;
    };
    let loss = record.plan.as_ref()?.survives;
    let holds = |row: &LoadRow| {
        let mut cells = row.cells.iter();
        cells.all(|cell| {
            cell.trial.holds
                || cell.case != Case::AllUp
                    && loss.is_none_or(|loss| loss.name() != cell.case.name())
        })
    };
    let rate = with
        .row
        .load
        .filter(|_| with.has_plan && without.level == with.level)?;
    (holds(with.row) && !holds(without.row))
        .then(|| format!("at {}, they need the plan", load(rate)))
}

pub(crate) fn verdict(record: &Review, row: &LoadRow, case: Case) -> (&'static str, Tone) {
    let is_today = record.peak().is_some_and(|peak| std::ptr::eq(peak, row));
    match row.cells.iter().find(|cell| cell.case == case) {
        None => ("not simulated", Tone::Faint),
        Some(_) if is_today && case == Case::AllUp && record.outcome == ReviewOutcome::Unclear => {
            ("unclear", Tone::Warning)
        }
        Some(cell) => words::verdict(cell),
    }
}

/// A miss has its cause, and at today's peak how long it lasts.
fn explained(record: &Review, &SloRow { row, has_plan, .. }: &SloRow<'_>, case: Case) -> Cell {
    let (text, tone) = verdict(record, row, case);
    let missed = row
        .cells
        .iter()
        .find(|cell| cell.case == case && !cell.trial.holds);
    let is_today = record.peak().is_some_and(|peak| std::ptr::eq(peak, row));
    let recovery = limit::recovery(record, case).filter(|_| is_today);
    let detail = missed.map(|cell| {
        let is_known =
            !has_plan && (is_today || !bottlenecks::is_mixed(record)) && cell.trial.lost.is_empty();
        let overloaded = row
            .load
            .filter(|_| is_known)
            .and_then(|load| bottlenecks::overloaded(record, case, load));
        chain([overloaded.unwrap_or(words::cause(&cell.trial))], recovery).join("; ")
    });
    Cell::new(text, tone).with_detail(detail.unwrap_or_default())
}

/// Whose deployment misses the SLOs, why, and what helps.
pub(crate) fn deployments(record: &Review) -> Option<Slide> {
    let result = |row: &LoadRow| {
        row.cells
            .iter()
            .find(|cell| cell.case == Case::Deployment)
            .map(words::verdict)
    };
    let peak = record.peak().filter(|_| record.studied_at.is_none())?;
    let today = result(peak)?;
    let affected = record
        .deployment_causes
        .iter()
        .map(|found| &found.service)
        .unique()
        .count();
    let others = only_if(
        affected > 1,
        format!(". That is the largest cause; {affected} services are affected"),
    );
    let cause = record
        .deployment_causes
        .first()
        .map(|found| format!("{}{others}", found.cause));
    let missed = peak
        .cells
        .iter()
        .find(|cell| cell.case == Case::Deployment && !cell.trial.holds);
    let cause = cause.or(missed.map(|cell| words::cause(&cell.trial)));
    let changes = record
        .recommendations
        .iter()
        .filter(|fix| fix.against == Concern::Deployments);
    let changes = listed(changes.map(fixes::change), 3, "; ");
    let row = |system, (text, tone), why: Option<String>| {
        Row::of([
            Cell::new(system, Tone::Heading),
            Cell::new(text, tone),
            Cell::plain(capital(&why.unwrap_or_default())),
        ])
    };
    let planned = record.together.as_ref().and_then(|all| result(&all.peak));
    let rows = chain(
        [row("Today's system", today, cause)],
        planned.map(|planned| {
            row(
                "With all recommended changes",
                planned,
                changes.or((planned.1 == Tone::Bad).then(|| "no fix was found".to_owned())),
            )
        }),
    );
    let table = Content::table(["", "SLOs", "cause or fix"].map(Column::text), rows);
    let title = format!("During deployments, the SLOs are {} today", today.0);
    Some(Slide::new(
        "deployments",
        title,
        "each service is deployed once, at today's peak",
        table,
    ))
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
        let found = found.map(|text| {
            only_if(
                record.studied_at.is_none(),
                text.unwrap_or(NOTHING.to_owned()),
            )
        });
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
    let basis = format!("All figures are simulated. {}.", capital(&compared));
    let warnings = record.warnings.first().map(|_| {
        format!(
            "The full report has {} about the model and the runs.",
            plural(record.warnings.len() as u64, "warning")
        )
    });
    let about = match record.studied_at {
        Some(_) => {
            "today's system is overloaded at this peak, so it has no steady availability or latency"
        }
        None => "availability and latency of today's system at its peak, without faults",
    };
    Some(
        Slide::new("workloads", title, about, Content::table(columns, rows)).with_notes(chain!(
            others,
            [basis],
            warnings
        )),
    )
}
