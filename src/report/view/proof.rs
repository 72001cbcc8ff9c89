//! The before/after report: a change, its largest effect with a chart, its lines in the model, and both runs.

use super::diagnosis::Callout;
use super::pooled::without_noise;
use crate::compare::overall::{Overall, overall};
use crate::compare::{verdicts, with_opening};
use crate::explain::rows::table;
use crate::run::chart::over_time::column;
use crate::run::html::snapshot;
use crate::run::html::snapshot::{Snapshot, missed};
use crate::run::text::verdict::{headline, mark, stated};
use media::document::Document;
use media::html::About;
use media::style::Tone;
use media::units::listed;
use media::words::capital;
use media::words::slo::{label, measured, target};
use study::compare::Comparison;
use study::record::{ObjectiveRecord, RunRecord};
use study::{Kind, MetricKey, explain_and_diagnose};

/// So few differences and changes are shown at the top that the chart is on the first screen.
const UNFOLDED: usize = 3;
const CHANGES_IN_TITLE: usize = 2;

/// `runs` are those before and after, `changes` and their `caveats` are in words, and `files` are names and texts.
pub fn proof(
    comparison: &Comparison,
    runs: &[RunRecord; 2],
    [changes, caveats]: [&[String]; 2],
    files: &[(&'static str, &str)],
) -> String {
    let [before, after] = runs.each_ref().map(without_noise);
    let mut plots = snapshot::of(&after, &Snapshot::of(&before));
    let changed = &comparison.settings[1];
    let Overall {
        tone,
        words,
        largest,
    } = overall(comparison, changed);
    let main = match largest {
        // The backlog is the last of the plots.
        Some(d) if MetricKey::parse(&d.metric).is_some_and(|key| key.kind == Kind::Queue) => {
            plots.len().checked_sub(1)
        }
        Some(d) => plots.iter().position(|plot| plot.y.format == d.unit.into()),
        None => None,
    };
    let main = main.unwrap_or(0);
    let main = Vec::from_iter((!plots.is_empty()).then(|| plots.remove(main)));
    let opening = |doc: &mut Document| {
        doc.verdict((tone, words), &[]);
        verdicts(comparison, changed, Some(UNFOLDED), doc);
        doc.pictures(column("effect", &after, main));
    };
    let document = with_opening(comparison, opening, |doc| {
        doc.warnings(caveats);
        doc.section("change", "The change");
        doc.items(2, changes);
        for (name, text) in files.iter().filter(|(_, text)| !text.is_empty()) {
            doc.file(name, text);
        }
        doc.section("runs", "Before and after");
        for (name, record) in ["Before", "After"].into_iter().zip(runs) {
            let (words, tone) = headline(record);
            doc.heading(name);
            doc.verdict((tone, words), &[]);
            let is_open = |one: &&ObjectiveRecord| {
                let mut open = runs.iter().flat_map(missed);
                open.any(|it| (&it.workload, &it.objective) == (&one.workload, &one.objective))
            };
            for one in stated(record).filter(is_open) {
                let [name, value, target] = [label, measured, target].map(|words| words(one));
                let (mark, tone) = mark(one);
                doc.item(tone, 2, &format!("{mark} {name}: {value} (SLO {target})"));
            }
            let label = missed(record)
                .next()
                .map_or("What remains", |_| "Root cause");
            let (explanation, diagnosis) = explain_and_diagnose(record);
            if let Some(Callout {
                cause,
                effect,
                rows,
                ..
            }) = Callout::of(record, &explanation, &diagnosis)
            {
                doc.item(Tone::Plain, 2, &format!("{label}: {cause} {effect}"));
                if let [headings, rows @ ..] = &rows[..] {
                    table(headings, rows).write(doc);
                }
            }
        }
        doc.pictures(column("over-time", &after, plots));
        doc.note("SLOs use the percentile of all runs together; differences use the mean of their percentiles.");
    });
    let change = listed(changes, CHANGES_IN_TITLE, "; ")
        .unwrap_or_else(|| "before and after a change".to_owned());
    let title = Some(format!(
        "{} ({})",
        capital(&change.replace('`', "")),
        runs[1].model
    ));
    document.html(&About {
        title,
        manifest: None,
    })
}
