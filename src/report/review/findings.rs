//! The sections of a review's report on what was found, and on what was assumed.

use super::slides::{self, demand};
use super::words::{self, load};

use crate::weakest::rates;
use itertools::Itertools;
use media::document::{Cell, Document, Table};
use media::units::{figure, listed, three_digits};
use media::words::capital;
use study::Unit;
use study::review::{Measurements, Overload, Review, ReviewOutcome, SLOWER, Trouble};

/// Everything that rests on the capacity.
pub(super) fn capacity(record: &Review, doc: &mut Document) {
    doc.section("headroom", "Capacity");
    let Some(headroom) = &record.headroom else {
        return missing(record, "No workload has a rate that could grow.", doc);
    };
    let all = [
        demand::slide(record),
        slides::day::slide(record),
        slides::capacity::utilization(record, usize::MAX),
    ];
    for slide in all.into_iter().flatten() {
        slide.write(doc);
    }
    let fixed = Vec::from_iter(headroom.fills.iter().filter_map(|fill| {
        let ((owner, kind), why) = (words::resource(&fill.used), fill.fixed.as_ref()?);
        Some(format!("more instances add no {kind} to `{owner}`: {why}"))
    }));
    list(&fixed, doc);
    doc.say(
        &words::nodes(record)
            .map(|nodes| format!("It runs on {nodes}."))
            .unwrap_or_default(),
    );
    let curves =
        [Unit::Milliseconds, Unit::Ratio].map(|unit| slides::capacity::curve(record, unit));
    if let Some(slide) = curves
        .into_iter()
        .flatten()
        .find_or_first(|slide| slide.has_news)
    {
        slide.write(doc);
    }
}

/// What was simulated comes before what was estimated or assumed.
pub(super) fn others(record: &Review, doc: &mut Document) {
    objectives(record, doc);
    if !record.skipped_risks {
        dependencies(record, doc);
        overload(record, doc);
        downtime(record, doc);
    }
    assumed(record, doc);
}

/// Adds sentences as a list.
pub(super) fn list(lines: &[String], doc: &mut Document) {
    doc.items(2, &Vec::from_iter(lines.iter().map(|line| capital(line))));
}

/// For a part without results: why it has none.
fn missing(record: &Review, why: &str, doc: &mut Document) {
    doc.note(match record.outcome {
        ReviewOutcome::Unfinished => "The review was stopped before this part.",
        _ => why,
    });
}

fn assumed(record: &Review, doc: &mut Document) {
    doc.section("assumed", "Assumptions");
    if let Some(slide) = slides::objectives::workloads(record) {
        slide.write(doc);
    }
    doc.heading("Assumed values");
    if record.assumptions.is_none() {
        doc.say("The model marks none of its values as assumed.");
    }
    list(&record.warnings, doc);
    doc.embed(crate::sections::assumptions::draw(
        record.assumptions.as_ref(),
    ));
    Table::of(record.assumptions.iter().flat_map(|it| &it.values))
        .id("values")
        .column("assumed value", |it| &*it.path)
        .column("is", |it| &*it.assumed)
        .column("may be", |value| match &value.between {
            Some(ends) => ends.join(" to "),
            None => value.or.join(" or "),
        })
        .column("look it up in", |it| it.see.clone().unwrap_or_default())
        .write(doc);
    if let Some(found) = &record.measurements {
        measurements(found, doc);
    }
    if !record.lacks.is_empty() {
        doc.heading("What this review lacks");
        list(&record.lacks, doc);
    }
    if !record.not_covered.is_empty() {
        doc.heading("Not covered");
        list(&record.not_covered, doc);
    }
    doc.heading("Commands");
    for command in &record.commands {
        doc.say(&format!("{}:", capital(&command.purpose)));
        doc.command(&command.line);
    }
}

fn measurements(found: &Measurements, doc: &mut Document) {
    doc.heading("Agreement with measurements");
    doc.say(&format!(
        "{}. That is at the model's own load, and says little about higher ones.",
        words::agreement(found)
    ));
    let cell = |value: Option<f64>, unit| {
        Cell::from(value.map(|it| figure(it, unit, None))).sorted_by(value)
    };
    Table::of(&found.figures)
        .id("measured")
        .column("metric", |it| &*it.what)
        .column("traces", |it| cell(Some(it.measured), it.unit))
        .column("model", |it| cell(it.simulated, it.unit).bad_if(!it.agrees))
        .column("agrees", |it| if it.agrees { "yes" } else { "no" })
        .write(doc);
    list(&found.undecided, doc);
}

fn objectives(record: &Review, doc: &mut Document) {
    doc.section("objectives", "Losses and deployments");
    let Some(slide) = slides::objectives::losses(record) else {
        return missing(record, "", doc);
    };
    slide.write(doc);
    if let Some(slide) = slides::objectives::deployments(record) {
        slide.write(doc);
    }
    if let Some(own) = &record.own_faults {
        let missed = listed(&own.missed, 4, ", ").unwrap_or("no SLO".into());
        let mut text = format!("As the model is written, with its own faults, it misses {missed}.");
        let causes = listed(&own.causes, 4, "; ");
        text.extend(causes.map(|it| format!(" Requests fail because of: {it}.")));
        doc.say(&text);
    }
}

fn dependencies(record: &Review, doc: &mut Document) {
    doc.section("dependencies", "Dependencies");
    let Some(slide) = slides::dependencies::slide(record) else {
        return missing(record, "No service calls another.", doc);
    };
    slide.write(doc);
    doc.fold_under("The effects of each dependency");
    let mut table = Table::of(&record.dependencies)
        .id("effects")
        .column("dependency", |dependency| &*dependency.service);
    for (trouble, heading) in
        Trouble::ALL
            .into_iter()
            .zip(["down", "unresponsive", &format!("{SLOWER} times slower")])
    {
        table = table.column(heading, |dependency| {
            let own = dependency
                .effects
                .iter()
                .filter(|effect| effect.trouble == trouble);
            let each = own.filter_map(|effect| {
                Some(format!("{}: {}", effect.workload, words::effect(effect)?))
            });
            listed(each, usize::MAX, "; ")
        });
    }
    table.write(doc);
}

fn downtime(record: &Review, doc: &mut Document) {
    doc.section(
        "risks",
        if words::is_estimate(record) {
            "Downtime (estimated)"
        } else {
            "Downtime"
        },
    );
    let Some((risks, slide)) = record.risks.as_ref().zip(slides::downtime::slide(record)) else {
        let why = "No faults were ranked: most requests fail without any, or `failure_rates` has turned all off.";
        return missing(record, why, doc);
    };
    slide.write(doc);
    doc.say("A higher `--effort` tries more faults, and `stormglass weakest` explains each.");
    doc.fold_under("The failure rates, and notes");
    doc.say("State your own rates under `failure_rates`.");
    rates(risks).id("rates").write(doc);
    list(&risks.warnings, doc);
}

fn overload(record: &Review, doc: &mut Document) {
    doc.section("overload", "Overload");
    let Some(last) = slides::overload::telling(record) else {
        return missing(record, "No workload has a rate that could surge.", doc);
    };

    if let Some(slide) = slides::overload::slide(record) {
        slide.write(doc);
    }
    list(&causes(last), doc);
    doc.fold_under("The command of this surge");
    doc.command(&last.command);
}

/// What gives way in an overload that does harm, and the retries that add to it.
fn causes(surge: &Overload) -> Vec<String> {
    let from = load(surge.load);
    let full = surge.bottleneck.iter().filter(|_| surge.lost >= 0.01);
    let full = full.map(|it| {
        let (owner, kind) = words::resource(it);
        format!("in the surge from {from}, `{owner}` runs out of {kind}")
    });
    let retries = words::amplified(surge).take(3).map(|retry| {
        let (call, attempts, policy) = (&retry.call, three_digits(retry.attempts), &retry.policy);
        format!("the retry of `{call}` amplifies the overload: {attempts} attempts per call (policy `{policy}`)")
    });
    full.chain(retries).collect()
}
