//! The smallest sets of faults that hurt, as a document and as files.

pub(crate) mod chart;
mod tipping;
mod words;

pub(crate) use words::*;

use itertools::Itertools;
use media::chart::Chart;
use media::data::{Cells, DataTable};
use media::document::{Cell, Document, Media, Table};
use media::units::percent;
use media::units::{listed, plural, rate};
use media::{Error, File};

use study::weakest::Tipping;
use study::weakest::{Weakest, WeakestOutcome};
use tipping::Extent;

/// The number of rows in a summary, and of those with details.
const ROWS: usize = 15;
const DETAILED: usize = 5;
/// The lines of the first screen, without the list of files; and its rows and warnings.
const MAX_LINES: usize = 30;
const FIRST_ROWS: usize = 4;
const FIRST_WARNINGS: usize = 2;
const SLO_HEADING: &str = "Faults that break an SLO";

/// The tipping points, and the downtime, on one screen.
pub fn weakest_document(record: &Weakest) -> Document {
    let Some(tipping) = record.tipping.as_ref().filter(|tipping| tipping.faults > 0) else {
        return verbose_weakest_document(record);
    };
    let screen = |(detailed, named)| first_screen(record, tipping, Extent { detailed, named });
    Document::first_within(
        MAX_LINES,
        [(3, 6), (3, 4), (3, 3), (2, 4), (2, 3), (1, 3)]
            .into_iter()
            .map(screen),
    )
}

fn first_screen(record: &Weakest, tipping: &Tipping, extent: Extent) -> Document {
    let groups = record.groups();
    let groups = Vec::from_iter(groups.iter().map(|group| Group(group)));
    Document::write(|doc| {
        doc.title(&format!(
            "Weakest points of {} at {}",
            record.model,
            rate(tipping.load)
        ));
        if let Some(missed) = &record.as_written {
            tipping::as_written(missed, doc);
        }
        tipping::write(tipping, (extent, has_doubts(record)), doc);
        doc.gap();
        if let Some(names) = listed(&record.single_points, FIRST_ROWS, ", ") {
            doc.say(&format!("Single points of failure: {names}."));
        }
        if record.rates.iter().any(|rate| !rate.assumed) {
            doc.heading(SLO_HEADING);
            doc.verdict(headline(record), &[]);
            if !groups.is_empty() {
                ranking(record, &groups, FIRST_ROWS, doc);
            }
        } else {
            doc.say(&loss(record).unwrap_or_default());
            doc.say(&format!(
                "At guessed `failure_rates`, downtime is {} minutes a year{}.",
                few_digits(record.bad_minutes_per_year),
                minutes_without_faults(record)
                    .map(|minutes| format!(", {} of them without any fault", few_digits(minutes)))
                    .unwrap_or_default()
            ));
        }
        doc.say(
            &listed(
                record
                    .depends
                    .iter()
                    .map(|value| format!("`{}`", value.path))
                    .unique(),
                2,
                ", ",
            )
            .map(|paths| format!("this depends on the assumed {paths}"))
            .unwrap_or_default(),
        );
        doc.facts(&format!(
            "{} · seed {} · `--verbose` has details and commands",
            plural(record.runs.into(), "run"),
            record.seed
        ));
        // The reason for a stop is the last warning.
        let is_stopped = record.outcome == WeakestOutcome::Unfinished;
        let warnings = record
            .warnings
            .last()
            .filter(|_| is_stopped)
            .into_iter()
            .chain(&record.warnings)
            .unique();
        warnings
            .take(FIRST_WARNINGS)
            .for_each(|warning| doc.warning(warning));
        doc.more(record.warnings.len(), FIRST_WARNINGS, "warnings");
    })
}

/// All tipping points; then the ranking by downtime, the causes of the worst, and how sure it is.
pub fn verbose_weakest_document(record: &Weakest) -> Document {
    let groups = record.groups();
    let groups = Vec::from_iter(groups.iter().map(|group| Group(group)));
    Document::write(|doc| {
        doc.title(&title(record));
        if let Some(missed) = &record.as_written {
            tipping::as_written(missed, doc);
        }
        if let Some(tipping) = record.tipping.as_ref().filter(|tipping| tipping.faults > 0) {
            doc.heading(&format!("Tipping points at {}", rate(tipping.load)));
            tipping::write(tipping, (Extent::ALL, has_doubts(record)), doc);
            doc.heading(SLO_HEADING);
        }
        doc.verdict(headline(record), &[]);
        if !groups.is_empty() {
            ranking(record, &groups, ROWS, doc);
            causes(record, &groups, doc);
        }
        if record.outcome != WeakestOutcome::MissedWithoutFaults {
            doc.html_section("limits", "Limits");
            for (heading, lines) in sections(record) {
                doc.heading(heading);
                doc.items(2, &lines);
            }
        }
        if let Some(scenario) = groups.first().and_then(|it| it.first().scenario.as_ref()) {
            doc.only(Media::SUMMARY, |doc| {
                doc.heading("To reproduce the first one (scenarios.yaml has all of them)");
                doc.command(&scenario.command);
            });
        }
        doc.only(Media::HTML, |doc| inputs(record, doc));
        doc.facts(&facts(record));
        doc.violations(record.violations);
        doc.warnings(&record.warnings);
    })
}

fn ranking(record: &Weakest, groups: &[Group<'_>], rows: usize, doc: &mut Document) {
    doc.html_section("ranking", "Ranking");
    doc.pictures(vec![chart::picture(record)]);
    doc.gap();
    Table::of(groups.iter().copied())
        .id("weaknesses")
        .column("", Group::name)
        .about("faults")
        .column("loss", |it| Cell::number(percent, it.first().loss))
        .about("requests that fail or are too slow while it lasts")
        .column("times\na year", |it| {
            Cell::number(few_digits, it.times_per_year())
        })
        .about("with those like it")
        .column("downtime\nmin/year", |it| {
            Cell::number(few_digits, it.minutes())
        })
        .about("minutes of complete outage that cost as much")
        .column("of the\nbudget", |group| {
            Cell::from((group.share_in_words(), group.tone())).sorted_by(Some(group.minutes()))
        })
        .about("marked above a quarter")
        .summary_rows(|at, _| at < rows)
        .with_whole_names()
        .optional(&["times\na year", "loss"])
        .write(doc);
    doc.more(groups.len(), rows, "in the report and the CSV file");
}

fn causes(record: &Weakest, groups: &[Group<'_>], doc: &mut Document) {
    doc.html_section("causes", "Causes");
    for (at, group) in groups.iter().enumerate() {
        if at == DETAILED {
            doc.fold(groups.len() - at);
        }
        doc.only(Media::in_summary_if(at < DETAILED), |doc| {
            doc.heading(&group.name());
            doc.items(2, &group.details(record));
        });
        if let Some(scenario) = &group.first().scenario {
            doc.only(Media::HTML, |doc| doc.command(&scenario.command));
        }
    }
}

/// The rates of failure, and the scenarios.
fn inputs(record: &Weakest, doc: &mut Document) {
    doc.section("rates", "Rates");
    rates(record).id("rates-table").write(doc);
    if let Some(text) = &record.scenarios {
        doc.section("scenarios", "Scenarios");
        doc.file("scenarios.yaml", text);
    }
}

/// The scenarios, the patch that adds them, the table and the chart.
///
/// # Errors
/// When one cannot be formed, which is a defect of this crate.
pub fn weakest_files(record: &Weakest) -> Result<Vec<File>, Error> {
    let texts = [
        ("scenarios.yaml", &record.scenarios),
        ("model.patch", &record.patch),
    ];
    let file =
        |(name, text): (&str, &Option<String>)| Some(File::new(name, text.clone()?.into_bytes()));
    let mut files = Vec::from_iter(texts.into_iter().filter_map(file));
    let table = DataTable::of(&record.weaknesses)
        .text("weakness", |it| &it.name)
        .integer("faults", |it| it.parts.len() as i64)
        .number("bad_minutes_per_year", |it| Some(it.bad_minutes_per_year))
        .number("low", |it| Some(it.noise[0]))
        .number("high", |it| Some(it.noise[1]))
        .number("budget_share", |it| it.budget_share)
        .number("times_per_year", |it| Some(it.times_per_year))
        .number("times_per_year_for_budget", |it| {
            it.times_per_year_for_budget
        })
        .column("assumed", |it| it.assumed, Cells::boolean)
        .number("loss", |it| Some(it.loss))
        .number("recovery_s", |it| it.recovery_s)
        .text("smallest", |it| it.smallest.as_deref().unwrap_or(""))
        .number("shortest_s", |it| it.shortest_s)
        .text("like", |it| it.like.as_deref().unwrap_or(""))
        .text("workload", |it| &it.workload);
    files.push(table.csv("weakest")?);
    if let Some(tipping) = &record.tipping {
        files.extend(tipping::files(tipping)?);
    }
    if !record.weaknesses.is_empty() {
        files.extend(Chart::files(chart::draw(record)?));
    }
    Ok(files)
}

/// The part of the downtime that needs no fault, if there is any.
fn minutes_without_faults(record: &Weakest) -> Option<f64> {
    Some(record.budgets.first()?.calm_minutes_per_year).filter(|minutes| *minutes > 0.0)
}

/// Whether a search without a finding is still no good news.
fn has_doubts(record: &Weakest) -> bool {
    record.as_written.is_some() || !record.warnings.is_empty() || !record.weaknesses.is_empty()
}
