//! The best setting in words, for the terminal, the report and the charts.

use crate::sections::advice::missing_patch;
use crate::sections::assumptions::side;
use crate::sections::consequences::price;
use crate::sweep::ending;
use itertools::Itertools;
use media::style::Tone;
use media::units::amount::Amount;
use media::units::interval::{figure_within, half_width};
use media::units::{bound, count, figure, listed, only_if, plural};
use media::words::search::{assumed_stateless, measured, metric, other_answer, setting};
use study::Choice;
use study::advice::Advice;
use study::objectives::Verdict;
use study::tune::{Dependence, Standing, Tested, Tune, TuneOutcome};

/// The most settings or paths that a sentence names.
const MAX_LISTED: usize = 4;

/// The advice of the answer, or else that of the nearest setting.
pub(crate) fn advice(record: &Tune) -> &Advice {
    record.nearest.as_ref().unwrap_or(&record.advice)
}

/// `Tuning of shop: lowest cost, highest users.availability`.
pub(crate) fn title(record: &Tune) -> String {
    let mut goals = record.goals.iter().map(|goal| {
        let end = if goal.maximize { "highest" } else { "lowest" };
        format!("{end} {}", goal.name)
    });
    format!("Tuning of {}: {}", record.experiment, goals.join(", "))
}

pub(crate) fn headline(record: &Tune) -> (Tone, String) {
    let Some(best) = &record.best else {
        return (Tone::Warning, "no result so far".to_owned());
    };
    let changes = changes(record, best, &record.today);
    let tone = |it: &Tested| {
        if it.verdict == Verdict::Met {
            Tone::Good
        } else {
            Tone::Warning
        }
    };
    if let Some(name) = &record.better_scenario {
        let tuned = if is_changed(record) {
            &changes
        } else {
            "the baseline"
        };
        return (
            Tone::Warning,
            format!(
                "the model's scenario `{name}` ranks first. The best tuned setting is {tuned}:"
            ),
        );
    }
    match record.outcome {
        TuneOutcome::Found if record.front.len() > 1 => (
            tone(best),
            format!(
                "a Pareto front of {} settings; the balanced one is {changes}",
                record.front.len()
            ),
        ),
        TuneOutcome::Found
            if record
                .consequences
                .as_ref()
                .is_some_and(|it| it.choice == Choice::TradeOff) =>
        {
            (Tone::Warning, format!("a trade-off; first is {changes}"))
        }
        TuneOutcome::Found => (tone(best), changes),
        TuneOutcome::KeepToday => (tone(&record.today), "keep the baseline".to_owned()),
        TuneOutcome::NothingMeets => {
            let nearest = if is_changed(record) {
                &changes
            } else {
                "the baseline"
            };
            let tried = only_if(!is_complete(record), " acceptable that was tried");
            (
                Tone::Bad,
                format!("nothing{tried} meets the SLOs; nearest is {nearest}"),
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

/// The price, the bounds of the search, and what the answer depends on.
pub(crate) fn details(record: &Tune) -> Vec<String> {
    let (today, best) = (&record.today, record.best.as_ref().unwrap_or(&record.today));
    let is_today = best.settings == today.settings;
    let is_advised = is_today || is_changed(record) || record.outcome == TuneOutcome::Unfinished;
    let which = only_if(!is_advised, "best tried: ");
    let mut lines = Vec::from_iter(record.goals.iter().enumerate().map(|(at, goal)| {
        let figures = if is_today {
            value(record, today, at)
        } else {
            gain(record, best, at)
        };
        format!("{which}{} {figures}", goal.name)
    }));
    lines.extend(record.consequences.iter().flat_map(price));
    // A search that was stopped, or stored by an older version, has no table.
    if record.consequences.is_none() || best.cut.is_some() || is_advised && !best.holds {
        lines.push(format!("{which}{}", objectives(record, best)));
    }
    if is_advised {
        lines.extend(remarks(record, best));
    }
    lines.extend(record.depends.iter().map(|it| dependence(record, it)));
    if record.outcome == TuneOutcome::NothingMeets {
        let hint = "`tune` only changes values, and adds no layer; `stormglass explain` also tries new ones, such as a retry";
        lines.push(hint.to_owned());
    }
    lines
}

/// The values in which the runner-up of the table differs from the answer.
pub(crate) fn runner_up(record: &Tune) -> Option<String> {
    let mut all = record
        .decision
        .as_ref()?
        .standings
        .iter()
        .map(|it| &it.setting);
    let answer = all.next()?;
    let changes = changed_labels(record, all.find(|it| **it != record.today.labels)?, answer)?;
    Some(format!("The runner-up has {changes}."))
}

/// What may be better.
fn remarks(record: &Tune, best: &Tested) -> impl Iterator<Item = String> {
    let others = |all: &[Tested]| {
        let all = all.iter().map(|it| changes(record, it, best));
        listed(all, MAX_LISTED, "; ")
    };
    let paths = names(record).into_iter().zip(&record.paths);
    let bounds = paths.filter_map(|(name, it)| Some(format!("{name} ({})", it.bound?.name())));
    let wider = "at the end of the values tried, so a better one may lie beyond";
    let unsure = "better, but not sure to meet the SLOs";
    let remarks = [
        others(&record.unsure).map(|it| format!("{unsure}, with {it}")),
        listed(bounds, usize::MAX, ", ").map(|it| format!("{wider}: {it}")),
    ];
    remarks.into_iter().flatten()
}

/// `88.4 % (today 82 %): +6.4 ± 2.0 points on fresh seeds`.
fn gain(record: &Tune, best: &Tested, at: usize) -> String {
    let unit = record.goals[at].unit;
    let (old, new) = (record.today.goals[at].mean, best.goals[at].mean);
    if let Some(same) = new.filter(|_| new == old) {
        return format!("{}, as in the baseline", figure(same, unit, None));
    }
    let mut text = figure(new.unwrap_or(f64::NAN), unit, old);
    text.extend(old.map(|it| format!(" (baseline {})", figure(it, unit, new))));
    text.extend(record.differences.get(at).and_then(|difference| {
        let half = half_width(difference.estimate)?;
        let amount = Amount::of(unit, difference.estimate.mean?, Some(half)).signed();
        let tie = only_if(difference.verdict == Standing::Tie, ", a tie");
        Some(format!(": {amount} on fresh seeds{tie}"))
    }));
    text
}

/// The value of a goal with its interval.
pub(crate) fn value(record: &Tune, tested: &Tested, goal: usize) -> String {
    figure_within(tested.goals[goal], record.goals[goal].unit, None)
}

/// Whether a setting meets the objectives, with the closest one, or with all that it misses.
fn objectives(record: &Tune, tested: &Tested) -> String {
    let case = match &*tested.case {
        "" if record.cases.len() > 1 => " in the model itself".to_owned(),
        "" => String::new(),
        name => format!(" in `{name}`"),
    };
    let closest = tested.objectives.first().map(measured);
    if tested.holds && tested.objectives.is_empty() {
        return "no harm was observed; the model has no SLOs (`slo`)".to_owned();
    }
    if tested.holds {
        let how = if tested.verdict == Verdict::Met {
            ""
        } else {
            " on average, but not with 95 % confidence"
        };
        let closest = closest.map(|it| format!("; closest: {it}{case}"));
        return format!("meets the SLOs{how}{}", closest.unwrap_or_default());
    }
    let missed = tested
        .objectives
        .iter()
        .filter(|it| it.verdict == Verdict::Missed);
    let missed = listed(missed.map(measured), MAX_LISTED, ", ").or(closest);
    match &tested.cut {
        Some(cut) => format!("misses the SLOs: {cut}"),
        None => format!("misses {}{case}", missed.unwrap_or_default()),
    }
}

/// `or timeout 60ms if db.time is above 8ms (tuned for 20ms)`.
fn dependence(record: &Tune, of: &Dependence) -> String {
    let named = names(record).into_iter().zip(&record.paths);
    let each = named.filter_map(|(name, it)| Some(setting(&name, of.settings.get(&it.path)?)));
    let answer = match of.outcome {
        TuneOutcome::Found => listed(each, usize::MAX, ", "),
        TuneOutcome::KeepToday if is_changed(record) => Some("the baseline".to_owned()),
        TuneOutcome::KeepToday => Some("the SLOs are met".to_owned()),
        TuneOutcome::NothingMeets => Some("no setting".to_owned()),
        TuneOutcome::Unfinished => None,
    };
    let side = side(&of.below, &of.above);
    other_answer(answer, &of.path, side, "tuned", &of.at)
}

/// The shortest end of each path that tells it from the others.
pub(crate) fn names(record: &Tune) -> Vec<String> {
    let paths = Vec::from_iter(record.paths.iter().map(|it| &*it.path));
    paths.iter().map(|path| ending(path, &paths)).collect()
}

/// The values of a setting that another does not have: `timeout 40ms, attempts 4`.
pub(crate) fn changes(record: &Tune, own: &Tested, other: &Tested) -> String {
    changed_labels(record, &own.labels, &other.labels).unwrap_or_else(|| "the baseline".to_owned())
}

fn changed_labels(
    record: &Tune,
    own: &[Option<String>],
    other: &[Option<String>],
) -> Option<String> {
    let all = names(record).into_iter().zip(own.iter().zip(other));
    let new = all.filter(|(_, (own, other))| own != other);
    let new = new.filter_map(|(name, (own, _))| Some(format!("{name} {}", own.as_ref()?)));
    listed(new, MAX_LISTED, ", ")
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

/// The warnings of the search, and the guards that a setting has missed.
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
    let guards = guards.map(|guard| {
        let bound = bound(guard.is_least(), guard.target, guard.unit, None);
        format!("{} {bound}", metric(guard))
    });
    let guards = listed(guards, MAX_LISTED, ", ").map(|guards| {
        format!("settings that fail or degrade more requests than the baseline are left out ({guards}); to allow that, set your own limits under `slo`")
    });
    let more = guards.into_iter().chain(low_percentile(record));
    let more = more.chain(assumed_stateless(&record.assumed_stateless));
    let more = more.chain(missing_patch(advice(record)));
    record.warnings.iter().cloned().chain(more).collect()
}

/// A goal is a mean over replications, and an objective has the percentile of all together. They differ in short runs.
fn low_percentile(record: &Tune) -> Option<String> {
    let all = record.best.iter().chain([&record.today]);
    let is_low = |at: usize, tested: &Tested| {
        let own = tested
            .objectives
            .iter()
            .find(|it| it.objective.metric() == record.goals[at].name);
        let both = tested.goals[at].mean.zip(own.and_then(|it| it.value.mean));
        record.cases.len() == 1 && both.is_some_and(|(mean, together)| mean < 0.9 * together)
    };
    let at = (0..record.goals.len()).find(|at| all.clone().any(|it| is_low(*at, it)))?;
    Some(format!(
        "as a goal, `{}` is its mean over replications, which is below that of all together: increase `run.duration`",
        record.goals[at].name
    ))
}
