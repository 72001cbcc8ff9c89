//! The fewest instances in words, as a document, and as files.

pub(crate) mod chart;

use crate::sections::advice::{missing_patch, to_try};
use crate::sections::assumptions::{lead, open_bottleneck, side};
use itertools::Itertools;
use media::chart::Chart;
use media::data::{Cells, DataTable};
use media::document::{Document, Table};
use media::style::Tone;
use media::units::{NOTHING, amount, listed, load, only_if, plural, quoted, seconds, three_digits};
use media::words::bottleneck;
use media::words::search::{assumed_stateless, is_default_limit, measured, other_answer, setting};
use media::{Error, File};
use study::advice::Advice;
use study::objectives::{ObjectiveVerdict, Verdict};
use study::size::{Cores, Dependence, Remedy, Size, SizeOutcome, SizedValue, Trial};

/// The answer, why fewer fail, and how to apply it.
pub fn size_document(record: &Size) -> Document {
    Document::write(|doc| {
        doc.title(&title(record));
        let mut answer = headline(record);
        if lead(record.assumptions.as_ref(), doc) {
            answer = (Tone::Warning, format!("as assumed: {}", answer.1));
        }
        doc.verdict(answer, &details(record));
        doc.html_section("objectives", "SLOs");
        doc.pictures(vec![chart::picture(record)]);
        doc.html_section("numbers", "Numbers");
        doc.gap();
        let mut table = Table::of(record.values.iter().enumerate())
            .id("values")
            .column("", |(_, value)| name(&value.path))
            .about("number")
            .column("baseline", |(_, value)| value.today.clone())
            .column(best_heading(record), |(_, value)| value.best.clone())
            .notes(|(_, value)| fewer(value));
        if let Some(remedy) = record.remedy.as_ref().filter(|remedy| remedy.helps) {
            table = table.column("with the fix", |(at, _)| remedy.values.get(at).cloned());
        }
        table.write(doc);
        if has_requests_or_limits(record) {
            doc.section("cores", "Cores of each instance");
            Table::of(&record.containers)
                .id("containers")
                .column("", |it| it.service.clone())
                .about("service")
                .column("uses", |it| three_digits(it.used))
                .column("request", |it| changed(it.request))
                .column("limit", |it| changed(it.limit))
                .write(doc);
        }
        if open_bottleneck(record.assumptions.as_ref()).is_none() {
            to_try(advice(record), doc);
        }
        doc.facts(&facts(record));
        doc.violations(record.violations);
        doc.warnings(&warnings(record));
    })
}

fn has_requests_or_limits(record: &Size) -> bool {
    let mut all = record.containers.iter();
    all.any(|it| it.request.best.or(it.limit.best).is_some())
}

/// `0.5`, or `0.3 (baseline 0.5)`.
pub(crate) fn changed(cores: Cores) -> String {
    match (cores.best, cores.today) {
        (Some(best), Some(today)) if best != today => format!("{best} (baseline {today})"),
        (best, _) => best.map_or(NOTHING.to_owned(), |it| it.to_string()),
    }
}

/// `1 core`, `2.5 cores`.
pub(crate) fn cores(count: f64) -> String {
    format!("{} core{}", amount(count), only_if(count != 1.0, "s"))
}

/// The patch, the table and the chart.
///
/// # Errors
/// When one cannot be formed, which is a defect of this crate.
pub fn size_files(record: &Size) -> Result<Vec<File>, Error> {
    let mut files = crate::sections::advice::patches(advice(record), 1);
    let trials = trials(record);
    let rows = trials.iter().flat_map(|(name, trial)| {
        let objectives = trial.objectives.iter();
        objectives.map(move |one| (name, trial, one.objective.metric(), one))
    });
    let rows = Vec::from_iter(rows);
    let table = DataTable::of(&rows)
        .text("setting", |(name, ..)| name)
        .column("holds", |(_, trial, ..)| trial.holds, Cells::boolean)
        .text("without", |(_, trial, ..)| {
            trial.without.as_deref().unwrap_or("")
        })
        .integer("replications", |(_, trial, ..)| trial.replications.into())
        .text("metric", |(_, _, metric, _)| metric)
        .text("unit", |(.., one)| one.objective.unit.name())
        .number("target", |(.., one)| Some(one.objective.target))
        .estimate("mean", |(.., one)| one.value);
    files.push(table.csv("size")?);
    files.extend(Chart::files(chart::draw(record)?));
    Ok(files)
}

/// The advice of the answer, or else that of the remedy.
pub(crate) fn advice(record: &Size) -> &Advice {
    let remedy = record.remedy.as_ref();
    remedy.map_or(&record.advice, |remedy| &remedy.fix.advice)
}

/// `Size of shop at 2x, without any one zone`.
pub(crate) fn title(record: &Size) -> String {
    let at = record.load.as_ref().map(|load| format!(" at {load}"));
    let loss = (record.survive).map(|kind| format!(", without any one {}", kind.name()));
    let [at, loss] = [at, loss].map(Option::unwrap_or_default);
    format!("Size of {}{at}{loss}", record.model)
}

pub(crate) fn headline(record: &Size) -> (Tone, String) {
    let is_unclear = (record.best.as_ref()).is_some_and(|best| best.verdict == Verdict::Unclear);
    match record.outcome {
        SizeOutcome::Found if is_unclear => (Tone::Warning, numbers(record)),
        SizeOutcome::Found => (Tone::Good, numbers(record)),
        SizeOutcome::NoNumberIsEnough => {
            let highest = record.values.iter().filter_map(|it| it.highest.clone());
            let highest = Vec::from_iter(highest);
            let tried = match &highest[..] {
                [one] => format!(" (tried up to {one})"),
                _ => String::new(),
            };
            let dilutes = record.best.as_ref().is_some_and(Trial::would_dilute);
            let text = if dilutes {
                "more instances only lower the share of requests that still go to the lost one"
            } else {
                "scaling alone does not meet the SLOs"
            };
            (Tone::Bad, format!("{text}{tried}"))
        }
        SizeOutcome::Unfinished if record.best.is_some() => {
            let so_far = numbers(record);
            (Tone::Warning, format!("so far, not confirmed: {so_far}"))
        }
        SizeOutcome::Unfinished => (Tone::Warning, "no result so far".to_owned()),
    }
}

fn numbers(record: &Size) -> String {
    if record.instances.or(record.nodes).is_none() {
        let each = record.values.iter();
        let each =
            each.filter_map(|it| Some(format!("{} = {}", name(&it.path), it.best.as_ref()?)));
        return listed(each, 3, ", ").unwrap_or_default();
    }
    let cost = record.cost.map(|cost| {
        let [best, today] = [cost.best, cost.today].map(amount);
        format!(", at a cost of {best} (baseline {today})")
    });
    let scales = record
        .values
        .iter()
        .any(|it| it.path.ends_with(".autoscale.max"));
    let most = only_if(scales, "up to ");
    let counts = [
        (record.nodes, "", "node"),
        (record.instances, most, "instance"),
    ];
    let mut counts = counts.into_iter().filter_map(|(count, most, what)| {
        let (best, today) = (plural(count?.best as u64, what), count?.today);
        Some(format!("{most}{best} (baseline {most}{today})"))
    });
    counts.join(" with ") + &cost.unwrap_or_default()
}

/// What the numbers do, what else helps, what the answer depends on, and what today's numbers do.
fn details(record: &Size) -> Vec<String> {
    let mut lines = Vec::new();
    if let Some(best) = &record.best {
        let about = if best.holds {
            "tightest SLO"
        } else {
            "at best"
        };
        lines.push(format!("{about}: {}", what(best)));
        if best.holds && best.verdict == Verdict::Unclear {
            lines.push(doubt(best));
        }
    }
    lines.extend(stateful(record));
    lines.extend(assumed_stateless(&record.assumed_stateless));
    if record.outcome == SizeOutcome::NoNumberIsEnough {
        lines.push(remedy(record.remedy.as_ref()));
    }
    let used: f64 = record
        .containers
        .iter()
        .map(|it| it.used * f64::from(it.instances))
        .sum();
    if let Some(all) = record.cores.filter(|it| it.best > it.today) {
        lines.push(format!(
"more instances alone are not enough: the work needs {} cores, and the baseline's nodes have {}",
three_digits(used), amount(all.today)
));
    }
    lines.extend(record.depends.iter().map(dependence));
    let baseline = match record.today.verdict {
        _ if misses_only_limits(&record.today) => "fails or degrades requests to meet",
        _ if !record.today.holds => "misses",
        Verdict::Met => "meets",
        _ => "may meet",
    };
    let what = what(&record.today);
    lines.push(format!("the baseline {baseline} its SLOs: {what}"));
    lines
}

/// Why stateful services get no more instances, and what helps instead if one of them is the reason for a miss.
fn stateful(record: &Size) -> Option<String> {
    let missed = record.best.as_ref().filter(|best| !best.holds);
    let is_stateful = |name: &&String| record.stateful.contains(name);
    let lost = missed.iter().flat_map(|trial| &trial.lost);
    let lost = Vec::from_iter(lost.filter(is_stateful).cloned());
    let full = missed.and_then(|trial| trial.bottleneck.as_ref());
    let full = full.filter(|found| bottleneck::is_short(found));
    let full = Vec::from_iter(
        full.map(|found| &found.service)
            .filter(is_stateful)
            .cloned(),
    );
    let (names, help) = match (&lost[..], &full[..]) {
        ([_, ..], _) => (
            &lost,
            ". It takes a standby (`replication`) to survive the loss".to_owned(),
        ),
        (_, [name]) => (
            &full,
            format!(
                ". It needs read replicas, or a larger machine with more cores and workers (`--vary services.{name}.workers`)"
            ),
        ),
        // Where only other numbers are sized, no service gets instances.
        _ if record.instances.is_none() => return None,
        _ => (&record.stateful, String::new()),
    };
    let verb = if names.len() == 1 { "is" } else { "are" };
    let names = quoted(names, 3)?;
    Some(format!(
        "{names} {verb} stateful, so no instances are added: they would not share the data{help}"
    ))
}

/// Why it is not certain that a trial meets the objectives.
fn doubt(trial: &Trial) -> String {
    let unsure = "met on average, but not with 95 % confidence";
    let all = trial.objectives.iter();
    let mut unclear = all.filter(|it| it.verdict == Verdict::Unclear);
    match unclear.find_map(|it| Some((it, it.doubt.as_ref()?.to_string()))) {
        Some((one, why)) if one.value.mean.is_none() => format!("not met: {why}"),
        Some((_, why)) => format!("{unsure}: {}", why.split(';').next().unwrap_or(&why)),
        None => unsure.to_owned(),
    }
}

fn remedy(remedy: Option<&Remedy>) -> String {
    let Some(remedy) = remedy else {
        return "no other change was found that helps".to_owned();
    };
    let changes = crate::sections::advice::with_price(&remedy.changes.join("; "), &remedy.fix);
    if remedy.helps {
        format!("a fix that was tested: {changes}")
    } else {
        format!("this helps, but is not enough: {changes}")
    }
}

/// `or api 14 if db.workers is below 8 (sized for 4)`.
fn dependence(of: &Dependence) -> String {
    let each = of
        .settings
        .iter()
        .map(|(path, value)| setting(&name(path), value));
    let answer = match of.outcome {
        SizeOutcome::NoNumberIsEnough => Some("no size is enough".to_owned()),
        _ => listed(each, 4, ", "),
    };
    let side = side(&of.below, &of.above);
    other_answer(answer, &of.path, side, "sized", &of.at)
}

/// Why the next lower value fails.
fn fewer(value: &SizedValue) -> Option<String> {
    let fewer = value.fewer.as_ref().filter(|fewer| !fewer.trial.holds)?;
    Some(format!("with {}: {}", fewer.value, what(&fewer.trial)))
}

/// The objective with the smallest margin, in which case, and the cause if it is missed.
pub(crate) fn what(trial: &Trial) -> String {
    let mut text = trial.objectives.first().map(measured).unwrap_or_default();
    if let Some(length) = trial.longer_s {
        text += &format!(" in runs of {}", seconds(length));
    }
    if let Some(place) = &trial.without {
        text += &format!(" without {}", place.replacen(':', " ", 1));
    }
    if !trial.holds && trial.verdict == Verdict::Unclear {
        let is_good =
            |one: &ObjectiveVerdict| one.value.mean.is_some_and(|it| one.objective.is_met_by(it));
        text += if trial.objectives.first().is_some_and(is_good) {
            ", but longer runs may miss it"
        } else {
            ", but not with 95 % confidence"
        };
    }
    match cause(trial).filter(|_| !trial.holds) {
        Some(cause) => format!("{text}; {cause}"),
        None => text,
    }
}

/// Whether a trial keeps its SLOs only by failing or degrading requests.
pub(crate) fn misses_only_limits(trial: &Trial) -> bool {
    let (limits, stated): (Vec<_>, Vec<_>) = trial
        .objectives
        .iter()
        .partition(|one| is_default_limit(one));
    !limits.is_empty()
        && stated
            .iter()
            .all(|one| study::holds(&one.objective, one.verdict, one.value.mean))
}

pub(crate) fn cause(trial: &Trial) -> Option<String> {
    let names = |names: &[String]| quoted(names, 3);
    let lost = names(&trial.lost).map(|names| format!("no instance of {names} is left"));
    let lost =
        lost.or(names(&trial.no_majority).map(|names| format!("{names} has no majority left")));
    let no_room = names(&trial.no_room).map(|names| format!("instances of {names} fit on no node"));
    let unaware = names(&trial.unaware);
    let unaware = unaware.map(|names| format!("callers keep calling lost instances of {names}"));
    let found = trial.bottleneck.as_ref();
    let short = found.filter(|it| bottleneck::is_short(it));
    (no_room
        .or(lost)
        .or(unaware)
        .or(short.map(bottleneck::words)))
    .or_else(|| trial.cut.clone())
}

/// `api` for the instances of a service, `db.workers` for another of its keys.
pub(crate) fn name(path: &str) -> String {
    let of_service = path.strip_prefix("services.");
    let short = of_service.map(|rest| rest.strip_suffix(".instances").unwrap_or(rest));
    short.unwrap_or(path).to_owned()
}

pub(crate) fn best_heading(record: &Size) -> &'static str {
    match record.outcome {
        SizeOutcome::Found => "needed",
        SizeOutcome::NoNumberIsEnough => "closest",
        SizeOutcome::Unfinished => "so far",
    }
}

/// Today's numbers, the best ones, and one fewer of each, with their names.
pub(crate) fn trials(record: &Size) -> Vec<(String, &Trial)> {
    let best = record.best.iter();
    let best = best.map(|trial| (best_heading(record).to_owned(), trial));
    let fewer = record.values.iter().filter_map(|value| {
        let fewer = value.fewer.as_ref()?;
        Some((
            format!("{} {}", name(&value.path), fewer.value),
            &fewer.trial,
        ))
    });
    let today = [("today".to_owned(), &record.today)];
    today.into_iter().chain(best).chain(fewer).collect()
}

fn facts(record: &Size) -> String {
    let peak = record
        .held_at
        .map(|rate| format!(", at a steady peak load of {}", load(rate)));
    format!(
        "{} of {}{} · seed {}",
        plural(record.runs.into(), "run"),
        seconds(record.simulated_s),
        peak.unwrap_or_default(),
        record.seed
    )
}

fn warnings(record: &Size) -> Vec<String> {
    let patch = missing_patch(advice(record));
    record.warnings.iter().cloned().chain(patch).collect()
}
