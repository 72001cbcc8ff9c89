//! The best setting in words, as a page for the terminal, and as files.

use crate::chart::{self, Chart};
use crate::columns::{Cells, DataTable};
use crate::compare::sentences::Amount;
use crate::page::Page;
use crate::size::{measured, metric, missing_patch, patch_file};
use crate::style::{Style, Tone};
use crate::sweep::ending;
use crate::table::Table;
use crate::units::{NOTHING, bound, count, figure, figure_within, listed, plural};
use crate::{Error, File};
use study::advice::Advice;
use study::objectives::Verdict;
use study::tune::{Dependence, Standing, Tested, Tune, TuneOutcome, TunedPath};

/// The most settings or paths that a sentence names.
const MAX_LISTED: usize = 4;

/// The answer, its difference to today's setting, and how to apply it.
pub fn tune_page(record: &Tune, style: &Style) -> String {
    Page::write(style, |page| {
        page.heading(&title(record));
        let (tone, headline) = headline(record);
        page.item(tone, 2, &format!("{} {headline}", tone.sign()));
        for line in details(record) {
            page.item(Tone::Plain, 4, &line);
        }
        page.blank();
        let best = |at: usize| record.best.as_ref()?.labels[at].clone();
        Table::of(record.paths.iter().enumerate())
            .column("", |(_, it)| it.path.clone())
            .column("today", |(at, _)| record.today.labels[at].clone())
            .column(best_heading(record), |(at, _)| best(at))
            .write(page);
        front(record).section("Front", page);
        if let Some(command) = &advice(record).command {
            page.heading("To try it");
            // One line, so that it can be copied.
            page.line(Tone::Plain, 2, &style.printable(command));
        }
        page.blank();
        page.paragraph(Tone::Faint, 0, &facts(record));
        page.warnings(&warnings(record));
    })
}

/// Only the paths that differ have a column.
fn front(record: &Tune) -> Table<&Tested> {
    let mark = |it: &Tested| if is_best(record, it) { "balanced" } else { "" }.to_owned();
    let mut table = Table::of(&record.front).column("", mark);
    for (at, goal) in record.goals.iter().enumerate() {
        table = table.column(&goal.name, |it| value(record, it, at));
    }
    for (at, name) in names(record).iter().enumerate() {
        if record
            .front
            .iter()
            .any(|it| it.labels[at] != record.front[0].labels[at])
        {
            table = table.column(name, |it| it.labels[at].clone());
        }
    }
    table
}

/// The patch, the tables and the charts.
///
/// # Errors
/// When one cannot be formed, which is a defect of this crate.
pub fn tune_files(record: &Tune) -> Result<Vec<File>, Error> {
    let mut files = Vec::from_iter(patch_file(advice(record)));
    files.push(data(record, &record.tried).csv("tune")?);
    if !record.front.is_empty() {
        files.push(data(record, &record.front).csv("front")?);
    }
    files.extend(chart::tune(record)?.into_iter().flat_map(Chart::files));
    Ok(files)
}

/// A row for each setting and goal.
fn data<'a>(record: &'a Tune, settings: &'a [Tested]) -> DataTable<'a, (&'a Tested, usize)> {
    let rows = settings
        .iter()
        .flat_map(|it| (0..record.goals.len()).map(move |goal| (it, goal)));
    let mut table = DataTable::of(rows);
    for (at, path) in record.paths.iter().enumerate() {
        table = table.text(&path.path, |(it, _)| it.labels[at].as_deref().unwrap_or(""));
    }
    table
        .column("holds", |(it, _)| it.holds, Cells::boolean)
        .text("objectives", |(it, _)| it.verdict.name())
        .integer("replications", |(it, _)| it.replications.into())
        .text("goal", |(_, goal)| &record.goals[goal].name)
        .text("unit", |(_, goal)| record.goals[goal].unit.name())
        .estimate("mean", |(it, goal)| it.goals[goal])
}

/// That of the answer, or else that of the nearest setting.
pub(crate) fn advice(record: &Tune) -> &Advice {
    record.nearest.as_ref().unwrap_or(&record.advice)
}

pub(crate) fn is_best(record: &Tune, tested: &Tested) -> bool {
    record
        .best
        .as_ref()
        .is_some_and(|best| best.settings == tested.settings)
}

/// `Tuning of shop: lowest cost, highest users.availability`.
pub(crate) fn title(record: &Tune) -> String {
    let goals = record.goals.iter().map(|goal| {
        let end = if goal.maximize { "highest" } else { "lowest" };
        format!("{end} {}", goal.name)
    });
    format!(
        "Tuning of {}: {}",
        record.experiment,
        Vec::from_iter(goals).join(", ")
    )
}

pub(crate) fn headline(record: &Tune) -> (Tone, String) {
    let Some(best) = &record.best else {
        return (Tone::Warning, "no answer so far".to_owned());
    };
    let changes = changes(record, best, &record.today);
    let tone = |it: &Tested| {
        if it.verdict == Verdict::Met {
            Tone::Good
        } else {
            Tone::Warning
        }
    };
    match record.outcome {
        TuneOutcome::Found if record.front.len() > 1 => (
            tone(best),
            format!(
                "a front of {} settings; the balanced one is {changes}",
                record.front.len()
            ),
        ),
        TuneOutcome::Found => (tone(best), changes),
        TuneOutcome::KeepToday => (tone(&record.today), "keep today's setting".to_owned()),
        TuneOutcome::NothingMeets => {
            let nearest = if is_changed(record) {
                &changes
            } else {
                "today's setting"
            };
            let tried = if is_complete(record) {
                ""
            } else {
                " that was tried"
            };
            (
                Tone::Bad,
                format!("nothing{tried} meets the objectives; nearest is {nearest}"),
            )
        }
        TuneOutcome::Unfinished => (Tone::Warning, format!("so far, not confirmed: {changes}")),
    }
}

fn is_changed(record: &Tune) -> bool {
    advice(record).command.is_some()
}

fn is_complete(record: &Tune) -> bool {
    record.space == Some(record.tried.len() as u64)
}

/// The figures of the best setting and of today's, ties, bounds, and what the answer depends on.
pub(crate) fn details(record: &Tune) -> Vec<String> {
    let mut lines = Vec::new();
    if let Some(best) = record
        .best
        .as_ref()
        .filter(|best| best.settings != record.today.settings)
    {
        let which = if is_changed(record) || record.differences.is_empty() {
            ""
        } else {
            "best tried: "
        };
        lines.extend(
            (0..record.goals.len()).map(|goal| format!("{which}{}", gain(record, best, goal))),
        );
        lines.push(format!("{which}{}", objectives(record, best)));
    } else {
        let goals = record.goals.iter().enumerate();
        lines.extend(
            goals.map(|(at, goal)| format!("{} {}", goal.name, value(record, &record.today, at))),
        );
    }
    lines.push(format!(
        "today's setting {}",
        objectives(record, &record.today)
    ));
    if let Some(best) = record
        .best
        .as_ref()
        .filter(|_| is_changed(record) || best_is_today(record))
    {
        let others = |all: &[Tested]| {
            listed(
                all.iter().map(|it| changes(record, it, best)),
                MAX_LISTED,
                "; ",
            )
        };
        lines.extend(others(&record.ties).map(|ties| format!("as good with {ties}")));
        let names = names(record).into_iter().zip(&record.paths);
        let bounds = names.filter_map(|(name, it): (_, &TunedPath)| {
            Some(format!("{name} ({})", it.bound?.name()))
        });
        let bounds = listed(bounds, usize::MAX, ", ");
        lines.extend(bounds.map(|it| {
            format!("on a bound of the space, so a better setting may lie beyond: {it}")
        }));
        let unsure = others(&record.unsure);
        lines.extend(
            unsure.map(|it| format!("better, but not sure to meet the objectives, with {it}")),
        );
    }
    lines.extend(record.depends.iter().map(|it| dependence(record, it)));
    lines
}

fn best_is_today(record: &Tune) -> bool {
    is_best(record, &record.today)
}

/// `cost 25 (today 40): -15`.
fn gain(record: &Tune, best: &Tested, at: usize) -> String {
    let goal = &record.goals[at];
    let today = record.today.goals[at]
        .mean
        .map(|it| figure(it, goal.unit, best.goals[at].mean));
    let today = today.map(|it| format!(" (today {it})")).unwrap_or_default();
    let difference = record.differences.get(at).and_then(|it| {
        let half = it.estimate.half_width().filter(|half| *half > 0.0);
        let amount = Amount::of(goal.unit, it.estimate.mean?, half).signed();
        let tie = if it.verdict == Standing::Tie {
            ", a tie"
        } else {
            ""
        };
        half.map(|_| format!(": {amount} on fresh seeds{tie}"))
    });
    let own = figure(
        best.goals[at].mean.unwrap_or(f64::NAN),
        goal.unit,
        record.today.goals[at].mean,
    );
    format!(
        "{} {own}{today}{}",
        goal.name,
        difference.unwrap_or_default()
    )
}

/// The value of a goal with its interval.
pub(crate) fn value(record: &Tune, tested: &Tested, goal: usize) -> String {
    let (estimate, unit) = (tested.goals[goal], record.goals[goal].unit);
    match (
        estimate.mean,
        estimate.half_width().filter(|half| *half > 0.0),
    ) {
        (Some(mean), Some(half)) => figure_within(mean, half, unit, None),
        (Some(mean), None) => figure(mean, unit, None),
        (None, _) => NOTHING.to_owned(),
    }
}

/// Whether a setting meets the objectives, with the closest one, or with all that it misses.
pub(crate) fn objectives(record: &Tune, tested: &Tested) -> String {
    let case = match &*tested.case {
        "" if record.cases.len() > 1 => " in the model itself".to_owned(),
        "" => String::new(),
        name => format!(" in `{name}`"),
    };
    let closest = tested.objectives.first().map(measured);
    if tested.holds {
        let how = if tested.verdict == Verdict::Met {
            ""
        } else {
            " on average, but not with 95 % confidence"
        };
        let closest = closest.map(|it| format!("; closest: {it}{case}"));
        return format!("meets the objectives{how}{}", closest.unwrap_or_default());
    }
    let missed = tested
        .objectives
        .iter()
        .filter(|it| it.verdict == Verdict::Missed);
    let missed = listed(missed.map(measured), MAX_LISTED, ", ").or(closest);
    match &tested.cut {
        Some(cut) => format!("misses the objectives: {cut}"),
        None => format!("misses {}{case}", missed.unwrap_or_default()),
    }
}

/// `or timeout 60ms if db.time is above 8ms (tuned for 20ms)`.
fn dependence(record: &Tune, of: &Dependence) -> String {
    let named = names(record).into_iter().zip(&record.paths);
    let each = named.filter_map(|(name, it)| {
        let value = of.settings.get(&it.path)?;
        Some(format!(
            "{name} {}",
            value
                .as_str()
                .map_or_else(|| value.to_string(), str::to_owned)
        ))
    });
    let answer = match of.outcome {
        TuneOutcome::Found => listed(each, usize::MAX, ", "),
        TuneOutcome::KeepToday => Some("today's setting".to_owned()),
        TuneOutcome::NothingMeets => Some("no setting".to_owned()),
        TuneOutcome::Unfinished => None,
    };
    let tuned = answer
        .as_ref()
        .map(|_| format!(" (tuned for {})", of.at))
        .unwrap_or_default();
    let value = match (&of.below, &of.above) {
        (Some(below), _) => format!("below {below}{tuned}"),
        (_, Some(above)) => format!("above {above}{tuned}"),
        _ => of.at.clone(),
    };
    let answer = answer.unwrap_or_else(|| "another answer".to_owned());
    format!("or {answer} if `{}` is {value}", of.path)
}

/// The shortest end of each path that tells it from the others.
pub(crate) fn names(record: &Tune) -> Vec<String> {
    let paths = Vec::from_iter(record.paths.iter().map(|it| &*it.path));
    paths.iter().map(|path| ending(path, &paths)).collect()
}

/// The values of a setting that another does not have: `timeout 40ms, attempts 4`.
pub(crate) fn changes(record: &Tune, own: &Tested, other: &Tested) -> String {
    let all = names(record)
        .into_iter()
        .zip(own.labels.iter().zip(&other.labels));
    let new = all.filter(|(_, (own, other))| own != other);
    let new = new.filter_map(|(name, (own, _))| Some(format!("{name} {}", own.as_ref()?)));
    listed(new, MAX_LISTED, ", ").unwrap_or_else(|| "today's setting".to_owned())
}

pub(crate) fn best_heading(record: &Tune) -> &'static str {
    match record.outcome {
        TuneOutcome::Found if record.front.len() > 1 => "balanced",
        TuneOutcome::Found => "best",
        TuneOutcome::NothingMeets if is_changed(record) => "nearest",
        TuneOutcome::KeepToday | TuneOutcome::NothingMeets => "best tried",
        TuneOutcome::Unfinished => "so far",
    }
}

pub(crate) fn facts(record: &Tune) -> String {
    let tried = record.tried.len() as u64;
    let settings = match record.space {
        Some(all) if all > tried => format!("{} of {} settings", count(tried), count(all)),
        Some(2..) => format!("all {} settings", count(tried)),
        _ => plural(tried, "setting"),
    };
    let cases = match record.cases.len() as u64 {
        1 => String::new(),
        cases => format!(", each in {cases} cases"),
    };
    format!(
        "{settings}{cases} · {} · seed {}",
        plural(record.runs.into(), "run"),
        record.seed
    )
}

/// Also the guards that a setting has missed.
pub(crate) fn warnings(record: &Tune) -> Vec<String> {
    let all = record
        .tried
        .iter()
        .chain(&record.best)
        .filter(|it| !it.holds);
    let missed = Vec::from_iter(all.filter_map(|it| Some(&it.objectives.first()?.objective)));
    let guards = record.guards.iter().filter(|guard| {
        missed
            .iter()
            .any(|it| it.metric() == guard.metric() && it.period_s.is_none())
    });
    let guards = guards.map(|it| {
        format!(
            "{} {}",
            metric(it),
            bound(it.is_least(), it.target, it.unit, None)
        )
    });
    let guards = listed(guards, MAX_LISTED, ", ").map(|guards| {
        format!("settings were left out that are worse than today's in {guards}; to allow that, set your own limits under `slo`")
    });
    let more = guards.into_iter().chain(missing_patch(advice(record)));
    record.warnings.iter().cloned().chain(more).collect()
}
