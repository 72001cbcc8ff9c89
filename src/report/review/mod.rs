//! A capacity review as a document, and as files. `summary` has its answer, `slides` its tables and charts, and `words` its figures.

mod bottlenecks;
mod conditions;
pub mod costs;
pub mod dates;
pub mod deck;
mod findings;
mod first_screen;
pub mod fixes;
pub mod limit;
pub mod plan;
mod recommendations;
pub mod slides;
mod steps;
pub(crate) mod summary;
pub mod words;

use crate::sections::advice::{PATCH, patches};
use media::chart::Chart;
use media::data::DataTable;
use media::document::{Document, Media, Table};
use media::html::About;
use media::style::{Style, Tone};
use media::{Error, File};
use sorted::Ordered;

use itertools::{Itertools, chain};
use media::units::{only_if, plural};
use media::words::capital;
use plan::Plan;
use study::review::{Concern, Review};

/// With the list of its files, a review then takes at most 35 lines.
pub const TERMINAL_LINES: usize = 30;

/// [`review_document`] for the terminal, with as many findings and steps as fit on one screen.
pub fn review_page(record: &Review, style: &Style) -> String {
    let limits = chain([(3, 13), (1, 13)], (1..=13).rev().map(|steps| (0, steps)));
    let pages = limits.map(|(findings, steps)| document(record, findings, steps).page(style));
    pages
        .find_or_last(|page| page.lines().count() <= TERMINAL_LINES)
        .unwrap_or_default()
}

/// The report about a review: one screen for those who decide, then what was simulated, then what was estimated.
pub fn review_html(record: &Review, about: &About) -> String {
    let report = Document::write(|doc| {
        doc.title(&summary::title(record));
        doc.embed(first_screen::draw(record));
        findings::capacity(record, doc);
        slides::demand::write_workloads(record, doc);
        recommendations::write(record, doc);
        findings::others(record, doc);
    });
    report.html(about)
}

/// The answer, the SLOs by load and case, the plan, and the other fixes.
pub fn review_document(record: &Review) -> Document {
    document(record, usize::MAX, usize::MAX)
}

/// With at most so many findings, and so many steps of the plan and warnings.
fn document(record: &Review, findings: usize, steps: usize) -> Document {
    Document::write(|doc| {
        doc.title(&summary::title(record));
        let (concerns, warnings) = (summary::concerns(record), &record.warnings);
        doc.verdict(
            summary::headline(record),
            &concerns[..concerns.len().min(findings)],
        );
        warnings
            .iter()
            .take(steps)
            .for_each(|text| doc.warning(text));
        let plan = Plan::advised(record);
        if let Some(source) = dates::source(record) {
            doc.item(Tone::Plain, 4, &format!("Demand: {source}."));
        }
        for tile in chain(
            summary::capacity(record),
            plan.as_ref().and_then(summary::spend),
        ) {
            let notes = only_if(
                !tile.notes.is_empty(),
                format!(" ({})", tile.notes.join("; ")),
            );
            doc.item(
                Tone::Plain,
                4,
                &format!("{}: {}{notes}.", tile.name, tile.value),
            );
        }
        doc.gap();
        slo_table(record, doc);
        doc.gap();
        if let Some(plan) = plan.as_ref().filter(|plan| !plan.steps().is_empty()) {
            let rows = plan.rows(steps, steps);
            let mut table = Table::of(&rows).column("The plan", |row| {
                words::plain(&format!("{}: {}", row.when, row.what))
            });
            if plan.ends.cost_today.is_some() {
                table = table.column("change in cost", |row| row.cost.clone());
            }
            table.with_wrapped_names().write(doc);
        }
        doc.say(
            &chain(
                summary::conclusions(record),
                plan.as_ref().and_then(Plan::next_year),
            )
            .join(" "),
        );
        let fixes = fixes::all(record);
        if !fixes.is_empty() {
            let count = plural(fixes.len() as u64, "change");
            doc.say(&format!(
                "The report has {count} for resilience, outside the plan."
            ));
        }
        doc.only(Media::MARKDOWN, |doc| {
            for fix in fixes {
                let text = format!(
                    "{} ({}). {}",
                    capital(&fixes::change(fix)),
                    fixes::cost(record, fix),
                    capital(&fixes::effect(record, fix))
                );
                doc.item(Tone::Plain, 2, &text);
            }
        });
        let hidden = concerns.len().saturating_sub(findings) + warnings.len().saturating_sub(steps);
        doc.more(hidden, 0, "in the report, among its findings");
        doc.only(Media::MARKDOWN, |doc| {
            crate::sections::advice::section(&record.advice, doc)
        });
        doc.facts(&chain([words::facts(record)], summary::lacks(record)).join(" · "));
    })
}

fn slo_table(record: &Review, doc: &mut Document) {
    let rows = slides::objectives::rows(record);
    let mut table = Table::of(&rows).column("SLOs", |row| {
        format!("{}{}", row.level, only_if(row.has_plan, ", with the plan"))
    });
    for case in slides::objectives::cases(record) {
        table = table.column(&case.name().replace('_', " "), |row| {
            let (text, tone) = slides::objectives::verdict(record, row.row, case);
            let sign = if tone == Tone::Warning {
                "?"
            } else {
                tone.sign()
            };
            (format!("{sign} {text}"), tone)
        });
    }
    table.with_wrapped_names().write(doc);
}

/// `plan.csv` with a row for each purchase and each saving, and the patches that lead from today's model to each step.
pub fn plan_files(plan: &Plan<'_>) -> Result<Vec<File>, Error> {
    let timeline = &plan.timeline;
    let months = Vec::from_iter((0..timeline.months.len()).map(
        |at| match timeline.months[at].month {
            _ if !timeline.is_dated => if at == 0 { "now" } else { "later" }.to_owned(),
            Some(month) => month.to_string(),
            None => format!("month-{at:02}"),
        },
    ));
    let changes = chain(&timeline.purchases, &timeline.savings).ordered_by_key(|it| it.first);
    let changes = Vec::from_iter(changes.cloned());
    let table = DataTable::of(&changes)
        .text("first_month", |purchase| &months[purchase.first])
        .text("last_month", |purchase| {
            purchase.last.map_or("", |last| &months[last])
        })
        .text("change", |purchase| &purchase.change)
        .text("name", |purchase| {
            purchase.amount.as_ref().map_or("", |amount| &amount.name)
        })
        .text("unit", |purchase| {
            purchase
                .amount
                .as_ref()
                .map_or("", |amount| amount.unit.name())
        })
        .number("from", |purchase| Some(purchase.amount.as_ref()?.from))
        .number("to", |purchase| Some(purchase.amount.as_ref()?.to))
        .number("cost", |purchase| purchase.cost)
        .text("reason", |purchase| purchase.reason.name())
        .number("load", |purchase| {
            Some(timeline.months[purchase.first].load)
        })
        .number("utilization", |purchase| purchase.utilization);
    let mut files = vec![table.csv("plan")?];
    for step in &timeline.steps {
        files.extend(patches(&step.advice, 1).into_iter().map(|file| {
            let ending = if file.name == PATCH {
                "patch"
            } else {
                &file.name
            };
            File::new(&format!("plan-{}.{ending}", months[step.first]), file.bytes)
        }));
    }
    Ok(files)
}

/// The review as one HTML file and as a PowerPoint deck, the patches, the tables of the plan and the recommendations, and each slide as pictures.
///
/// # Errors
/// When one cannot be formed, which is a defect of this crate.
pub fn review_files(record: &Review) -> Result<Vec<File>, Error> {
    let report = review_html(record, &About::default());
    let mut files = vec![File::new("review.html", report.into_bytes())];
    let deck = deck::deck(record, &slides::of_deck(record))?;
    files.push(File::new("review.pptx", deck));
    files.extend(patches(&record.advice, 1));
    if let Some(plan) = Plan::of(record) {
        files.extend(plan_files(&plan)?);
    }
    let table = DataTable::of(&record.recommendations)
        .text("against", |it| it.against.name())
        .text("change", |it| &it.fix.change)
        .number("before", |it| Some(it.before))
        .number("after", |it| Some(it.after))
        .estimate("gain", |it| it.gain)
        .integer("instances", |it| it.instances.into())
        .number("cost", |it| it.cost)
        .integer("nodes", |it| it.nodes.into())
        .number("cores", |it| Some(it.cores))
        .text("unit", |it| match it.against {
            Concern::Capacity => "requests a second",
            Concern::Outages => words::downtime_unit(record),
            _ => "share of requests that fail or are too slow",
        })
        .number("added_cost", |fix| fix.added_cost)
        .number("lowers_capacity_to", |fix| fix.lowers_capacity_to);
    files.push(table.csv("recommendations")?);
    files.extend(deck::draw(record)?.into_iter().flat_map(Chart::files));
    Ok(files)
}
