//! A change as one report: its verdict, its lines in the model, and the run before and after it.

use super::charts::{self, Snapshot};
use super::diagnosis::Diagnosis;
use super::pooled::without_noise;
use crate::About;
use crate::chart::over_time::column;
use crate::compare::with_sections;
use crate::style::Tone;
use crate::text::verdict::headline;
use study::compare::Comparison;
use study::explain::explain;
use study::record::RunRecord;

/// `runs` are those before and after, `changes` are in words, and `files` are names and texts.
pub fn proof(
    comparison: &Comparison,
    runs: &[RunRecord; 2],
    changes: &[String],
    files: &[(&'static str, &str)],
) -> String {
    let document = with_sections(comparison, |doc| {
        doc.section("change", "The change");
        doc.items(2, changes);
        for (name, text) in files {
            doc.file(name, text);
        }
        doc.section("runs", "Before and after");
        for (name, record) in ["Before", "After"].into_iter().zip(runs) {
            let (words, tone) = headline(record);
            doc.heading(name);
            doc.verdict((tone, words), &[]);
            if let Some(Diagnosis { cause, effect, .. }) = Diagnosis::of(record, &explain(record)) {
                doc.item(Tone::Plain, 2, &format!("{cause} {effect}"));
            }
        }
        let [before, after] = runs.each_ref().map(without_noise);
        let plots = charts::of(&after, &Snapshot::of(&before));
        doc.pictures(Vec::from_iter(column("over-time", &after, plots)));
    });
    let title = Some(format!("{}, before and after a change", runs[1].model));
    document.html(&About {
        title,
        manifest: None,
    })
}
