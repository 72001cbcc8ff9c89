//! A decision as a record of one page, and as files.

use super::over_time::OverTime;
use super::{appendix, chart, map};
use crate::sections::consequences::{self, Rows, headline, price};
use crate::sections::{assumptions, criteria};
use itertools::{Itertools, chain};
use media::chart::slide;
use media::data::DataTable;
use media::document::{Document, Media};
use media::style::Tone;
use media::units::{listed, only_if, plural, quoted, required};
use media::words::slo::label_of;
use media::{Error, File};
use sorted::Order;
use study::objectives::Verdict;
use study::{Consequences, DecisionContext, Described, MetricKey, ScenarioTable, TableRow, Unit};

/// The rows that fit one page beside the rest of the record.
const ROWS_ON_PAGE: usize = 14;
/// The changed values of a setting that the page shows. Another model file may have hundreds.
const CHANGES_ON_PAGE: usize = 4;
/// The most warnings on a terminal without `--verbose`.
const MAX_WARNINGS: usize = 2;

/// A decision with its results.
pub struct Answered {
    /// The comparison in each scenario.
    pub table: ScenarioTable,
    /// What follows from them.
    pub consequences: Consequences,
    /// What it is about; empty in results of older versions.
    pub context: DecisionContext,
    /// Whether it was asked for in one scenario, so that its files have no column for that.
    pub is_single: bool,
}

/// The record of one decision or more. A terminal has no appendix, and shows all rows and pairs only if it is `verbose`.
pub fn decisions_document(all: &[Answered], verbose: bool) -> Document {
    Document::write(|doc| {
        if all.len() > 1 {
            doc.title(&format!("{} decisions of {}", all.len(), all[0].model()));
        }
        for (number, decision) in all.iter().enumerate() {
            match all.len() {
                1 => doc.title(&decision.title()),
                _ => doc.heading(&decision.title()),
            }
            decision.write_page(number, verbose, doc);
        }
        doc.only(Media::WIDE, |doc| doc.section("appendix", "Appendix"));
        for (number, decision) in all.iter().enumerate() {
            let prefix = decision.context.decision.as_ref().filter(|_| all.len() > 1);
            let prefix = prefix.map_or_else(String::new, |name| format!("{name}: "));
            doc.only(Media::WIDE, |doc| {
                appendix::write(decision, (number, &prefix), doc)
            });
        }
        doc.only(Media::WIDE, |doc| appendix::system(&all[0], doc));
        doc.only(Media::in_summary_if(verbose), |doc| {
            appendix::pairs(all, doc)
        });
    })
}

impl Answered {
    pub(super) fn model(&self) -> &str {
        &self.table.scenarios[0].comparison.settings[0].model
    }

    pub(super) fn title(&self) -> String {
        let scenarios = match &self.table.scenarios[..] {
            [row] if self.is_single => only_if(!row.name.is_empty(), format!(" in `{}`", row.name)),
            all => format!(" in {}", plural(all.len() as u64, "scenario")),
        };
        match (&self.context.question, self.table.settings.len()) {
            (Some(question), _) => question.clone(),
            (None, 1) => format!("{}{scenarios}", self.model()),
            (None, settings) => format!("{settings} settings of {}{scenarios}", self.model()),
        }
    }

    /// The rows of the page, and those of the appendix.
    pub(super) fn rows(&self) -> [Rows<'_>; 2] {
        Rows::split(&self.consequences, ROWS_ON_PAGE)
    }

    /// The charts over time. The first is of the scenario in which the verdict has most to say.
    pub(super) fn charts(&self) -> Vec<OverTime<'_>> {
        let rows_in = |name: &str| {
            let at = self.table.scenarios.iter().position(|row| row.name == name);
            let differing =
                self.consequences.rows.iter().filter(|row| {
                    (1..row.cells.len()).any(|at| row.is_better(at) || row.is_worse(at))
                });
            differing.filter(|row| row.scenario == at).count()
        };
        let mut charts = OverTime::of_table(&self.table, self.is_single);
        charts.order_by_cached_key(|chart| std::cmp::Reverse(chart.scenario.map(rows_in)));
        charts
    }

    fn write_page(&self, number: usize, verbose: bool, doc: &mut Document) {
        let is_fair = self.table.is_fair;
        let (mut tone, mut verdict) = headline(&self.consequences);
        let others = self.context.other_choices.iter().map(|other| {
            let sets = other.sets.iter().map(|set| format!("`{set}`")).join(", ");
            format!("With {sets}, `{}` ranks first.", other.first)
        });
        let caveat = if others.len() > 0 {
            Some("The choice depends on assumed values.")
        } else {
            (self.context.has_untried_values)
                .then_some("The choice may depend on assumed values that were not tried.")
        };
        if let Some(caveat) = caveat {
            verdict = format!("{caveat} As assumed: {verdict}");
            tone = if tone == Tone::Bad {
                tone
            } else {
                Tone::Warning
            };
        }
        let price = only_if(is_fair, price(&self.consequences));
        doc.verdict((tone, verdict), &Vec::from_iter(others.chain(price)));
        let id = format!("consequences-{number}");
        let [rows, rest] = self.rows();
        doc.only(if verbose { Media::WIDE } else { Media::ALL }, |doc| {
            rows.write(&id, doc)
        });
        doc.only(Media::WIDE, |doc| rest.mention("in the appendix", doc));
        doc.only(Media::TERMINAL, |doc| {
            if verbose {
                Rows::all(&self.consequences).write(&id, doc)
            } else {
                rest.mention("with `--verbose`", doc)
            }
        });
        doc.note(&self.slos_at_stake());
        self.context
            .added
            .iter()
            .for_each(|text| doc.paragraph(Tone::Warning, 2, text));

        doc.gap();
        for setting in self
            .table
            .settings
            .iter()
            .filter_map(|it| self.described(&it.name))
        {
            let changes = if setting.changes.is_empty() {
                &setting.keys
            } else {
                &setting.changes
            };
            if let Some(changes) = listed(
                changes.iter().map(|it| format!("`{it}`")),
                CHANGES_ON_PAGE,
                "; ",
            ) {
                doc.item(Tone::Plain, 2, &format!("{}: {changes}", setting.name));
            } else if self.context.decision.is_some() {
                doc.item(Tone::Plain, 2, &format!("{}: as today", setting.name));
            }
        }
        doc.only(Media::TERMINAL, |doc| self.write_assumptions(verbose, doc));
        doc.only(Media::WIDE, |doc| {
            doc.warnings(self.open_assumptions().as_slice())
        });
        self.write_warnings(verbose, doc);
        doc.only(Media::WIDE, |doc| {
            self.charts()
                .iter()
                .take(1)
                .for_each(|chart| chart.write(doc))
        });
        doc.only(Media::TERMINAL, |doc| {
            self.write_next_step(doc);
            let counts = self
                .table
                .scenarios
                .iter()
                .map(|row| row.comparison.replications);
            let (least, most) = counts.minmax().into_option().unwrap_or_default();
            let seed = self.table.scenarios[0].comparison.seed;
            doc.facts(&format!(
                "{} runs of each · seed {seed}",
                [least, most].iter().dedup().join(" to ")
            ));
        });
    }

    fn described(&self, setting: &str) -> Option<&Described> {
        self.context.settings.iter().find(|it| it.name == setting)
    }

    /// The limits of the SLOs that have a row.
    fn slos_at_stake(&self) -> String {
        let settings = self
            .table
            .scenarios
            .iter()
            .flat_map(|row| &row.comparison.settings[0].objectives);
        let slos = settings
            .flat_map(|all| &all.objectives)
            .map(|slo| &slo.objective);
        let shown = slos.filter(|slo| {
            self.consequences
                .rows
                .iter()
                .any(|row| row.target.is_some() && row.metric == slo.metric())
        });
        let slos = shown
            .map(|slo| format!("{} {}", label_of(slo), required(slo)))
            .unique();
        listed(slos, usize::MAX, "; ").map_or_else(String::new, |all| format!("SLOs: {all}."))
    }

    /// The warnings of `check` for the first setting: those that the baseline does not have, and those that it has, too.
    pub(super) fn lints(&self) -> [Vec<String>; 2] {
        let baseline = self
            .consequences
            .baseline
            .and_then(|at| self.described(&self.consequences.settings[at].name));
        let first = self.described(&self.table.settings[0].name).into_iter();
        let all = first.flat_map(|it| it.warnings.iter().map(move |text| (&it.name, text)));
        let (shared, own): (Vec<_>, Vec<_>) = all.partition(|(_, text)| {
            let has_it = |it: &Described| it.warnings.contains(text);
            baseline.map_or_else(|| self.context.settings.iter().all(has_it), has_it)
        });
        let own = own
            .iter()
            .map(|(name, text)| format!("with `{name}`, {text}"));
        [
            own.collect(),
            shared.into_iter().map(|(_, text)| text.clone()).collect(),
        ]
    }

    /// Names the first scenario in which all settings miss an SLO, and the command that finds a fix.
    pub(super) fn write_next_step(&self, doc: &mut Document) {
        let open = self.table.scenarios.iter().find(|row| {
            let mut verdicts = row
                .comparison
                .settings
                .iter()
                .map(|it| Some(it.objectives.as_ref()?.verdict));
            !row.explain.is_empty() && verdicts.all(|it| it == Some(Verdict::Missed))
        });
        if let Some(row) = open {
            doc.gap();
            doc.say(&format!(
                "All settings miss an SLO or do harm in `{}`. To find fixes, run:",
                row.name
            ));
            doc.command(&row.explain);
        }
    }

    /// Names the assumed values on which a difference or a verdict depends.
    fn open_assumptions(&self) -> Option<String> {
        let ranges = self
            .table
            .scenarios
            .iter()
            .flat_map(|row| &row.comparison.assumptions);
        let thresholds = ranges
            .flat_map(|it| &it.depends)
            .flat_map(|it| &it.depends_on);
        let paths = quoted(Vec::from_iter(thresholds.map(|it| &it.path).unique()), 2)?;
        Some(format!(
            "Some results depend on what is assumed for {paths}; see the appendix."
        ))
    }

    /// Of the first scenario in which a verdict depends on them.
    pub(super) fn write_assumptions(&self, is_whole: bool, doc: &mut Document) {
        let rows = self.table.scenarios.iter();
        let assuming = rows.filter_map(|row| Some((row, row.comparison.assumptions.as_ref()?)));
        let Some((row, ranges)) = assuming.find_or_first(|(_, it)| !it.depends.is_empty()) else {
            return;
        };
        if is_whole || self.is_single {
            assumptions::write(Some(ranges), doc);
        } else {
            assumptions::write_brief(Some(ranges), MAX_WARNINGS, doc);
        }
        let is_one_of_many = !self.is_single && ranges.figures.iter().any(|it| it.matters);
        doc.note(&only_if(
            is_one_of_many,
            format!(
                "This is for `{}`; comparison.json has the ranges of all scenarios.",
                row.name
            ),
        ));
    }

    fn write_warnings(&self, verbose: bool, doc: &mut Document) {
        let table = &self.table;
        doc.violations(
            table
                .scenarios
                .iter()
                .map(|row| row.comparison.violations)
                .sum(),
        );
        let not_run = quoted(&table.not_run, usize::MAX)
            .map(|names| format!("It was stopped before {names}."));
        let stopped = self.in_scenarios(|row| Vec::from_iter(row.comparison.stopped.clone()));
        let [lints, _] = self.lints();
        doc.warnings(&Vec::from_iter(chain!(stopped, not_run, lints)));

        let warnings = self.in_scenarios(|row| {
            let mut all = super::page::warnings(&row.comparison);
            all.retain(|text| !row.warnings_on_pairs.contains(text));
            all
        });
        let shown = warnings
            .len()
            .min(if verbose { usize::MAX } else { MAX_WARNINGS });
        doc.only(Media::WIDE, |doc| doc.warnings(&warnings));
        doc.only(Media::TERMINAL, |doc| {
            doc.warnings(&warnings[..shown]);
            doc.more(warnings.len(), shown, "with `--verbose`");
        });
    }

    pub(super) fn warnings_on_pairs(&self) -> Vec<String> {
        self.in_scenarios(|row| row.warnings_on_pairs.clone())
    }

    /// Each text of any scenario once. It names its scenarios, unless all have it.
    fn in_scenarios(&self, texts: fn(&TableRow) -> Vec<String>) -> Vec<String> {
        let rows = &self.table.scenarios;
        let all = rows
            .iter()
            .flat_map(|row| texts(row).into_iter().map(|text| (text, &row.name)));
        Vec::from_iter(media::words::by_key(all).into_iter().map(|(text, own)| {
            match quoted(&own, CHANGES_ON_PAGE).filter(|_| own.len() < rows.len()) {
                Some(names) => format!("{text} (in {names})"),
                None => text,
            }
        }))
    }
}

/// The tables of a decision as it is `stored`, and its charts as it is `shown` to people.
///
/// # Errors
/// Only by a bug.
pub fn decision_files(stored: &Answered, shown: &Answered) -> Result<Vec<File>, Error> {
    let (table, is_single) = (&stored.table, stored.is_single);
    let rows = Vec::from_iter(
        table
            .scenarios
            .iter()
            .map(|row| ((!is_single).then_some(&*row.name), &row.comparison)),
    );
    let names = Vec::from_iter(
        rows.iter()
            .filter_map(|(name, _)| Some((*name)?.to_owned())),
    );
    // The first one is the main table of a result.
    let mut files = super::tables(&rows)?;
    files.insert(if is_single { files.len() } else { 0 }, metrics(stored)?);
    files.push(consequences::data(&stored.consequences).csv("consequences")?);
    files.extend(criteria::file(&table.decision.standings, &names)?);

    let first = &shown.table.scenarios[0].comparison;
    let overview = if is_single {
        chart::picture(first)
    } else {
        map::picture(shown)
    };
    let pictures = chain(
        [overview],
        shown.charts().iter().map(OverTime::picture).collect_vec(),
    );
    let charts = slide::draw_all(
        &Vec::from_iter(pictures),
        &only_if(is_single, chart::alarm(first)),
    )?;
    files.extend(charts.into_iter().flat_map(|chart| chart.files()));
    Ok(files)
}

/// The means of each setting: `ranking.csv`, or with several scenarios `scenarios.csv`.
fn metrics(
    Answered {
        table, is_single, ..
    }: &Answered,
) -> Result<File, Error> {
    let cells = table.scenarios.iter().cartesian_product(&table.settings);
    let lines = DataTable::of(cells.flat_map(|(row, setting)| {
        let metrics = row.metrics.get(&setting.name).into_iter().flatten();
        metrics.map(move |(name, value)| (row, setting, name, *value))
    }));
    if *is_single {
        return lines
            .integer("rank", |(_, setting, ..)| setting.rank.into())
            .text("setting", |(_, setting, ..)| &setting.name)
            .text("metric", |(.., name, _)| name)
            .estimate("mean", |(.., value)| value)
            .csv("ranking");
    }
    lines
        .text("scenario", |(row, ..)| &row.name)
        .text("setting", |(_, setting, ..)| &setting.name)
        .integer("rank", |(_, setting, ..)| setting.rank.into())
        .text("metric", |(.., name, _)| name)
        .text("unit", |(.., name, _)| unit(name).name())
        .estimate("mean", |(.., value)| value)
        .text("objectives", |(row, setting, ..)| {
            map::compliance(row, setting).map_or("", |it| it.verdict.name())
        })
        .csv("scenarios")
}

pub(super) fn unit(metric: &str) -> Unit {
    MetricKey::parse(metric)
        .and_then(MetricKey::row)
        .map_or(Unit::Count, |row| row.unit)
}
