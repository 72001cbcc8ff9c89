//! The document of a comparison: the changes of each setting, the verdicts, then the figures.

use super::chart;
use super::overall::{Overall, overall};
use super::sentences::{
    effect_size, is_consistency, is_doubtful, is_implied, is_load, is_significant, key, p_value,
    repeated_call, several, signed, verdict,
};
use media::document::{Cell, Document, Media, Table};
use media::style::{Tone, verdict_mark};
use media::units::{NOTHING, bound, figure, plural, seconds, three_digits};
use media::words::metric::{is_maximum, metric};
use media::words::shorten::broken;
use sorted::Order;
use study::compare::{Comparison, Difference, SettingRecord, Verdict};
use study::objectives::{self, ObjectiveVerdict};
use study::{Figure, Kind};

/// With more settings than this, a summary has their verdicts only; the figures are in the files.
const MAX_TABLES: usize = 6;
/// The number of differences in all verdicts together that HTML does not fold.
const UNFOLDED: usize = 6;

/// A heading is broken into lines of about so many letters.
const HEADING_WIDTH: usize = 10;

/// Verdicts first, then the figures, then how they were measured.
pub fn compare_document(record: &Comparison) -> Document {
    with_opening(record, |doc| pairs(record, doc), |_| {})
}

/// The verdicts on each setting against the first.
pub(super) fn pairs(record: &Comparison, doc: &mut Document) {
    for setting in record.settings.iter().skip(1) {
        // The title of a report names a single other setting already.
        let media = if record.settings.len() > 2 {
            Media::ALL
        } else {
            Media::SUMMARY
        };
        let heading = format!("{} against {}", setting.name, record.settings[0].name);
        doc.only(media, |doc| doc.heading(&heading));
        let Overall { tone, words, .. } = overall(record, setting);
        doc.only(Media::HTML, |doc| doc.verdict((tone, words), &[]));
        for change in changes(setting, &record.settings[0]) {
            if change != setting.name {
                doc.item(Tone::Faint, 2, change);
            }
        }
        verdicts(
            record,
            setting,
            Some(UNFOLDED / (record.settings.len() - 1)),
            doc,
        );
    }
}

/// The document of a comparison, with its own opening, and further sections after its warnings.
pub(crate) fn with_opening(
    record: &Comparison,
    opening: impl FnOnce(&mut Document),
    sections: impl FnOnce(&mut Document),
) -> Document {
    Document::write(|doc| {
        let Some((first, rest)) = record.settings.split_first() else {
            return doc.title("Comparison");
        };
        doc.is_comment = true;
        let against = |name: &str| format!("{name} against {}", first.name);
        let names = Vec::from_iter(rest.iter().map(|setting| &*setting.name));
        doc.only(Media::HTML, |doc| doc.title(&against(&names.join(", "))));
        opening(doc);
        crate::sections::assumptions::write(record.assumptions.as_ref(), doc);
        doc.violations(record.violations);
        doc.warnings(record.stopped.as_slice());
        doc.warnings(&warnings(record));
        sections(doc);
        doc.html_section("differences", "Differences");
        doc.pictures(vec![chart::picture(record)]);
        settings(record, doc);
        doc.html_section("figures", "Metrics");
        for (at, setting) in rest.iter().enumerate() {
            doc.only(Media::HTML, |doc| doc.heading(&against(&setting.name)));
            doc.only(Media::in_summary_if(at < MAX_TABLES), |doc| {
                doc.gap();
                figures(record, setting)
                    .id(&format!("differences-{at}"))
                    .write(doc);
            });
        }
        doc.more(rest.len(), MAX_TABLES, "settings in differences.csv");
        if (record.differences.iter()).any(|d| repeated_call(&d.metric).is_some()) {
            doc.note("caller->callee: attempts per call");
        }
        if record
            .differences
            .iter()
            .any(|it| key(it).harm() == Some(objectives::Harm::Lost) && is_significant(it))
        {
            doc.note(&format!("delay: {}", media::words::slo::LOST_MESSAGES));
        }
        if record.differences.iter().any(|d| is_maximum(&d.metric)) {
            doc.note("In a pair, a maximum is the mean of the maxima of the runs.");
        }
        let runs = plural(record.replications.into(), "replication");
        let seed = record.seed;
        let facts =
            format!("{runs} of each, paired on the same arrivals and service times · seed {seed}");
        doc.method(&facts, &method(record));
    })
}

/// A sentence for each difference of a setting. HTML shows at most so many `unfolded`, or else all.
pub(crate) fn verdicts(
    record: &Comparison,
    setting: &SettingRecord,
    unfolded: Option<usize>,
    doc: &mut Document,
) {
    let all = by_importance(record, setting);
    let significant = all.iter().filter(|d| is_significant(d)).count();
    let unfolded = unfolded.map(|most| significant.min(most.max(1)));
    for (at, d) in all.iter().enumerate() {
        if Some(at) == unfolded {
            doc.fold(all.len() - at);
        }
        // A sentence shows the direction itself.
        let (sign, tone) = match mark(record, d) {
            ("↑" | "↓", _, Tone::Plain) => ("→".to_owned(), Tone::Plain),
            ("↑" | "↓", word, tone) => (format!("{word}:"), tone),
            (sign, _, tone) => (sign.to_owned(), tone),
        };
        doc.item(
            tone,
            2,
            &format!("{sign} {}", verdict(record, d, several(record))),
        );
    }
}

pub(super) fn warnings(record: &Comparison) -> Vec<String> {
    let missing = record.missing.iter();
    let missing = missing.map(|text| format!("{text}: not compared"));
    let wide = "the interval is still wider than requested at the maximum number of replications";
    let wide = (record.precise == Some(false)).then(|| wide.to_owned());
    missing.chain(record.warnings.clone()).chain(wide).collect()
}

fn differences<'r>(record: &'r Comparison, of: &SettingRecord) -> Vec<&'r Difference> {
    let all = record.differences.iter();
    all.filter(|d| d.setting == of.name).collect()
}

/// The differences that get a sentence; significant ones first, of these those of missed SLOs, and then the largest.
/// Beside other metrics, attempts per call, consistency and the cascade get one only if they differ.
pub(super) fn by_importance<'r>(record: &'r Comparison, of: &SettingRecord) -> Vec<&'r Difference> {
    let mut sorted = differences(record, of);
    let is_main = |d: &Difference| {
        let key = key(d);
        key.kind != Kind::Cascade
            && !is_consistency(key.figure)
            && !matches!(
                key.figure,
                Figure::Amplification
                    | Figure::Recovered
                    | Figure::TimeToRecover
                    | Figure::LostWork
            )
    };
    sorted.retain(|d| !is_implied(record, d));
    if sorted.iter().any(|d| is_main(d)) {
        sorted.retain(|d| is_significant(d) || is_main(d));
    }
    let both = [&record.settings[0], of]
        .into_iter()
        .flat_map(|it| &it.objectives);
    let missed = both
        .flat_map(|it| &it.objectives)
        .filter(|it| it.verdict == objectives::Verdict::Missed);
    let missed = Vec::from_iter(missed.map(|it| it.objective.metric()));
    let size = |d: &Difference| {
        if is_significant(d) {
            effect_size(d)
        } else {
            0.0
        }
    };
    sorted.order_by(|a, b| size(b).total_cmp(&size(a)));
    sorted.order_by_key(|d| !(is_significant(d) && missed.contains(&d.metric)));
    sorted.order_by_key(|d| match d.verdict {
        Verdict::Better | Verdict::Worse if !is_load(record, d) => 0,
        Verdict::Better | Verdict::Worse | Verdict::More | Verdict::Less => 1,
        Verdict::Indistinguishable => 2,
        Verdict::Same | Verdict::Unknown => 3,
    });
    sorted
}

/// The sign of a difference, its word, and their colour. An arrow shows only the direction, since ✓ and ✗ are verdicts on SLOs.
pub(super) fn mark(record: &Comparison, d: &Difference) -> (&'static str, &'static str, Tone) {
    let arrow = if d.mean > Some(0.0) { "↑" } else { "↓" };
    match d.verdict {
        _ if crate::sections::assumptions::depends(record, d) => ("?", "depends", Tone::Warning),
        Verdict::Better if is_load(record, d) => (arrow, "more", Tone::Plain),
        Verdict::Worse if is_load(record, d) => (arrow, "less", Tone::Plain),
        Verdict::Better if is_doubtful(record, d) => ("!", "in part", Tone::Warning),
        Verdict::Better => (arrow, "better", Tone::Good),
        Verdict::Worse => (arrow, "worse", Tone::Bad),
        Verdict::More => (arrow, "more", Tone::Plain),
        Verdict::Less => (arrow, "less", Tone::Plain),
        Verdict::Indistinguishable => ("·", "unclear", Tone::Plain),
        Verdict::Same => ("·", "same", Tone::Plain),
        Verdict::Unknown => ("!", "unknown", Tone::Warning),
    }
}

/// The changes of a setting in relation to the first one: its file and its sets.
pub(crate) fn changes<'r>(setting: &'r SettingRecord, first: &SettingRecord) -> Vec<&'r str> {
    let file = (setting.file != first.file).then_some(&setting.file);
    let own = setting.set.iter().filter(|set| !first.set.contains(set));
    file.into_iter().chain(own).map(String::as_str).collect()
}

/// Which settings meet the objectives of their models; only in HTML if no model has objectives.
pub(super) fn settings(record: &Comparison, doc: &mut Document) {
    let verdict = |setting: &SettingRecord| Some(setting.objectives.as_ref()?.verdict);
    let table = Table::of(&record.settings)
        .id("settings-table")
        .column("setting", |it| it.name.clone())
        .detail("model", |it| it.model.clone())
        .detail("file", |it| it.file.clone())
        .detail("changes", |it| it.set.join("; "))
        .column("SLOs", |it| verdict_mark(verdict(it)))
        .detail("duration", |it| Cell::number(seconds, it.simulated_s))
        .detail("warm-up", |it| Cell::number(seconds, it.warmup_s))
        .detail("events", |it| Cell::count(it.events))
        .about("over all replications")
        .detail("fingerprint", |it| it.fingerprint.clone())
        .notes(|it| [open_lines(it).join("\n")]);
    let has_objectives = record.settings.iter().any(|it| verdict(it).is_some());
    doc.html_section("settings", "Settings");
    doc.only(Media::in_summary_if(has_objectives), |doc| {
        doc.gap();
        table.write(doc);
    });
}

/// `missed: p99 450 ms, wanted ≤ 400 ms`; then a line for each unclear objective, with what would settle it.
fn open_lines(setting: &SettingRecord) -> Vec<String> {
    let all = setting.objectives.iter().flat_map(|of| &of.objectives);
    let with = |verdict| all.clone().filter(move |judged| judged.verdict == verdict);
    let missed = Vec::from_iter(with(objectives::Verdict::Missed).map(wanted));
    let missed = (!missed.is_empty()).then(|| format!("missed: {}", missed.join("; ")));
    let unclear = with(objectives::Verdict::Unclear).map(|judged| match &judged.doubt {
        Some(doubt) => format!("unclear: {} ({doubt})", wanted(judged)),
        None => format!("unclear: {}", wanted(judged)),
    });
    missed.into_iter().chain(unclear).collect()
}

/// `p99 450 ms, wanted ≤ 400 ms`.
fn wanted(judged: &ObjectiveVerdict) -> String {
    let (objective, value) = (&judged.objective, judged.value.mean);
    let value = value.map_or(NOTHING.into(), |v| {
        figure(v, objective.unit, Some(objective.target))
    });
    let bound = bound(
        objective.is_least(),
        objective.target,
        objective.unit,
        objective.period_s,
    );
    format!(
        "{} {value}, wanted {bound}",
        metric(&objective.metric(), true)
    )
}

/// A narrow terminal has shorter headings, and fewer columns.
pub(super) fn figures<'r>(
    record: &'r Comparison,
    setting: &SettingRecord,
) -> Table<&'r Difference> {
    let (first, several) = (&record.settings[0], several(record));
    let table = |baseline: &str, own: &str, difference: &str| {
        Table::of(differences(record, setting))
            .column("metric", |d| {
                repeated_call(&d.metric).map_or_else(|| metric(&d.metric, several), str::to_owned)
            })
            .column(baseline, |d| value(d, d.baseline, first))
            .column(own, |d| value(d, d.value, setting))
            .column(difference, |d| {
                Cell::from((signed(d), mark(record, d).2)).sorted_by(d.mean)
            })
            .column("p", |d| Cell::number(p_value, d.p_adjusted))
            .about("adjusted for multiple comparisons")
    };
    let heading = format!("{} - {}", setting.name, first.name);
    let heading = heading.chars().nth(24).map_or(&*heading, |_| "difference");
    let [baseline, own] = [first, setting].map(|it| broken(&it.name, HEADING_WIDTH));
    table(&first.name, &setting.name, heading)
        .column("paired", |d| {
            Cell::number(|ratio| three_digits(ratio) + "×", d.variance_ratio)
        })
        .about("reduction of the variance")
        .detail("verdict", |d| {
            let (sign, word, tone) = mark(record, d);
            (format!("{sign} {word}"), tone)
        })
        .with_whole_names()
        .or(table(&baseline, &own, "difference")
            .with_wrapped_names()
            .optional(&["p", &baseline]))
}

/// The value with enough digits to see on which side of an objective it is.
fn value(d: &Difference, value: Option<f64>, setting: &SettingRecord) -> Cell {
    let target = (setting.objectives.as_ref()).and_then(|of| of.target(&d.metric));
    Cell::from(value.map(|value| figure(value, d.unit, target))).sorted_by(value)
}

/// How certain the figures are.
pub(super) fn method(record: &Comparison) -> [String; 2] {
    let tests = match record.family {
        0 => "nothing could be tested".to_owned(),
        1 => "one difference was tested, at 95 %; ± is its interval".to_owned(),
        n => format!(
            "{n} differences were tested: p is adjusted by {} so that all verdicts hold with 95 % confidence, and ± are \
             95 % intervals that are adjusted, too",
            record.correction.name(),
        ),
    };
    let paired = "paired: the factor by which pairing reduces the variance of the difference";
    [tests, paired.to_owned()]
}
