//! A comparison as one table of ranked settings, with the one to take and what that costs.

use super::chart;
use super::over_time::OverTime;
use super::page::{by_importance, changes, compare_document, mark, pairs, warnings, with_opening};
use super::runs::Shown;
use super::sentences::{is_load, is_noticed, is_significant, several, verdict};
use crate::media::chart::slide;
use crate::media::data::DataTable;
use crate::media::document::{Cell, Document, Table};
use crate::media::{Error, File};
use crate::sections::criteria::{self, SHORTFALL, shortfalls};
use crate::style::{Tone, verdict_mark};
use crate::units::{figure, listed, plural, recovered_of, recovery_time};
use crate::units::{joined, only_if};
use crate::words::capital;
use crate::words::metric::metric;
use crate::words::ranking::{Conditions, choice, reasons};
use crate::words::shorten::broken;
use itertools::Itertools;
use std::collections::BTreeMap;
use study::compare::{Comparison, Difference, SettingRecord, Verdict};
use study::objectives::Verdict as Slos;
use study::{
    Better, Criterion, DecisionContext, Figure, Kind, MetricKey, RankedSetting, Ranking, Statistic,
};

/// The most metrics in the table, warnings below it, and effects in a sentence.
const MAX_METRICS: usize = 14;
const MAX_WARNINGS: usize = 2;
const MAX_EFFECTS: usize = 3;
/// The first screen leaves out warnings and then metrics until it has so many lines, without the list of files.
const MAX_LINES: usize = 35;
const MIN_METRICS: usize = 5;
/// A heading is broken into lines of about so many letters.
pub(super) const HEADING_WIDTH: usize = 10;
pub(super) const LOST_WORK: &str = "Lost work is what fails or comes late.";
pub(super) const NO_ADVICE: &str = "No setting is advised: they differ in their load, faults, SLOs or duration, or a run did not finish";

/// The decision record. With `has_pairs`, it ends with each setting against the first.
pub fn ranking_record(
    record: &Comparison,
    ranking: &Ranking,
    context: Option<&DecisionContext>,
    has_pairs: bool,
) -> Document {
    if ranking.settings.is_empty() {
        return compare_document(record);
    }
    let ranked = Ranked {
        record,
        ranking,
        is_whole: true,
    };
    Document::write(|doc| {
        doc.is_comment = true;
        ranked.write_decision(&[], doc);
        super::record::subject(record, context, doc);
        doc.section("ranking", "Results");
        ranked.write_table(usize::MAX, doc);
        super::record::over_time(OverTime::of_ranking(record, ranking).as_slice(), doc);
        crate::sections::assumptions::write(record.assumptions.as_ref(), doc);
        super::record::method(&[record], context, doc);
        doc.violations(record.violations);
        doc.warnings(record.stopped.as_slice());
        doc.warnings(&warnings(record));
        if has_pairs {
            super::record::pairs(&[(None, record)], doc);
        }
    })
}

/// The ranked table for a terminal, with the sentences on what was `added`. If it is `verbose`, each pair follows.
pub fn ranking_document(
    record: &Comparison,
    ranking: &Ranking,
    added: &[String],
    verbose: bool,
) -> Document {
    if ranking.settings.is_empty() {
        return compare_document(record);
    }
    let ranked = Ranked {
        record,
        ranking,
        is_whole: false,
    };
    let opening = |metrics: usize, doc: &mut Document| {
        ranked.write_decision(added, doc);
        ranked.write_table(metrics, doc);
    };
    if verbose {
        return with_opening(
            record,
            |doc| opening(MAX_METRICS, doc),
            |doc| pairs(record, doc),
        );
    }
    let warnings = warnings(record);
    let screen = |(metrics, shown): (usize, usize)| {
        Document::write(|doc| {
            opening(metrics, doc);
            crate::sections::assumptions::write(record.assumptions.as_ref(), doc);
            doc.warnings(record.stopped.as_slice());
            doc.warnings(&warnings[..warnings.len().min(shown)]);
            let runs = plural(record.replications.into(), "replication");
            let hidden = only_if(
                warnings.len() > shown,
                format!(" and {}", plural(warnings.len() as u64, "warning")),
            );
            doc.facts(&format!(
                "{runs} of each · seed {} · `--verbose` has every pair{hidden}",
                record.seed
            ));
        })
    };
    let fewer = (MIN_METRICS..=MAX_METRICS)
        .rev()
        .map(|metrics| (metrics, 0));
    Document::first_within(
        MAX_LINES,
        [(MAX_METRICS, MAX_WARNINGS), (MAX_METRICS, 1)]
            .into_iter()
            .chain(fewer)
            .map(screen),
    )
}

/// The differences, the replications and the ranking as CSV.
///
/// # Errors
/// Only by a bug.
pub fn ranking_tables(record: &Comparison, ranking: &Ranking) -> Result<Vec<File>, Error> {
    let rows = ranking.settings.iter().flat_map(|setting| {
        setting
            .metrics
            .iter()
            .map(move |(name, value)| (setting, name, *value))
    });
    let table = DataTable::of(rows)
        .integer("rank", |(setting, ..)| setting.rank.into())
        .text("setting", |(setting, ..)| &setting.name)
        .text("metric", |(_, name, _)| name)
        .estimate("mean", |(.., value)| value);
    let mut files = super::tables(&[(None, record)])?;
    files.push(table.csv("ranking")?);
    files.extend(criteria::file(&ranking.decision.standings, &[])?);
    Ok(files)
}

/// The charts of the differences, and of the settings over time.
///
/// # Errors
/// Only by a bug.
pub fn ranking_charts(record: &Comparison, ranking: &Ranking) -> Result<Vec<File>, Error> {
    let mut files = Vec::from(chart::draw(record)?.files());
    if let Some(over_time) = OverTime::of_ranking(record, ranking) {
        files.extend(slide::draw(&over_time.picture(), &chart::alarm(record))?.files());
    }
    Ok(files)
}

/// The metrics of the ranked table.
pub(super) fn table_metrics<'a>(record: &'a Comparison, ranking: &'a Ranking) -> Vec<String> {
    let ranked = Ranked {
        record,
        ranking,
        is_whole: false,
    };
    ranked
        .metrics(MAX_METRICS)
        .0
        .iter()
        .map(|d| d.metric.clone())
        .collect()
}

#[derive(Clone, Copy)]
struct Ranked<'a> {
    record: &'a Comparison,
    ranking: &'a Ranking,
    /// Whether it is for a record, which leaves nothing out.
    is_whole: bool,
}

impl Ranked<'_> {
    fn write_decision(&self, added: &[String], doc: &mut Document) {
        let settings = &self.ranking.settings;
        let scenario = self
            .ranking
            .scenario
            .as_ref()
            .map(|name| format!(" in `{name}`"))
            .unwrap_or_default();
        doc.title(&format!(
            "{} settings of {}{scenario}{}",
            settings.len(),
            self.record.settings[0].model,
            only_if(!self.is_whole, ", best first")
        ));
        self.advice(doc);
        added
            .iter()
            .for_each(|text| doc.paragraph(Tone::Warning, 2, text));
    }

    fn write_table(&self, max_metrics: usize, doc: &mut Document) {
        let baseline = &self.record.settings[0].name;
        doc.gap();
        let (metrics, left_out) = self.metrics(max_metrics);
        self.table(&metrics).write(doc);
        doc.note(&format!(
            "↑ is clearly higher than with `{baseline}`, and ↓ clearly lower."
        ));
        for (sign, meaning) in [
            ("!", "better only by degraded or missing responses"),
            ("?", "it depends on assumed values"),
        ] {
            if self.record.differences.iter().any(|d| {
                is_significant(d)
                    && mark(self.record, d).0 == sign
                    && metrics.iter().any(|shown| shown.metric == d.metric)
            }) {
                doc.note(&format!("{sign} {meaning}"));
            }
        }
        if !self.is_whole {
            return doc.more(left_out, 0, "in ranking.csv");
        }
        let terms = [
            only_if(
                shortfalls(&self.ranking.decision.standings).is_some(),
                "Points short are the bad requests beyond what the SLOs allow, in percent.",
            ),
            only_if(
                metrics.iter().any(|d| place(&d.metric) == Place::LostWork),
                LOST_WORK,
            ),
        ];
        doc.note(&joined(&terms, " "));
    }

    fn advice(&self, doc: &mut Document) {
        let (
            Self {
                record,
                ranking,
                is_whole,
            },
            best,
        ) = (*self, &self.ranking.settings[0]);
        let conditions = Conditions {
            is_whole,
            ..Conditions::default()
        };
        if !ranking.is_fair {
            return doc.verdict((Tone::Plain, NO_ADVICE.to_owned()), &[]);
        }
        let (own, baseline) = (self.recorded(best), &record.settings[0]);
        let has_period = own
            .objectives
            .iter()
            .flat_map(|of| &of.objectives)
            .any(|slo| slo.objective.period_s.is_some());
        let (tone, slos) = match own.objectives.as_ref().map(|of| of.verdict) {
            Some(Slos::Met) if has_period => {
                (Tone::Good, "; it meets its SLOs over their `period`")
            }
            Some(Slos::Met) => (Tone::Good, "; it meets its SLOs"),
            Some(Slos::Unclear) => (Tone::Warning, "; it is unclear whether it meets its SLOs"),
            Some(Slos::Missed) => (Tone::Warning, "; it misses an SLO"),
            None => (Tone::Good, ""),
        };
        let effects = |own: &SettingRecord, is_wanted: fn(&Difference) -> bool| {
            let all = by_importance(record, own)
                .into_iter()
                .filter(|d| is_wanted(d) && !is_load(record, d) && self.is_visible(d));
            // In the order of the table, and with its values.
            Vec::from_iter(all.sorted_by_key(|d| place(&d.metric)).map(|d| {
                let [baseline, value] =
                    [baseline, own].map(|setting| Some(self.shown(self.ranked(setting), d)?.value));
                verdict(
                    record,
                    &Difference {
                        baseline,
                        value,
                        ..d.clone()
                    },
                    several(record),
                )
            }))
        };
        let mut costs = effects(own, |d| {
            d.verdict == Verdict::Worse || d.verdict == Verdict::More && d.better == Better::Less
        });
        let before = self.ranked(baseline).instances;
        if best.instances > before {
            costs.insert(0, format!("instances {before} → {}", best.instances));
        } else {
            costs.splice(..0, self.added_resources());
        }
        let costs = listed(costs, conditions.most(MAX_EFFECTS), "; ")
            .unwrap_or_else(|| "no metric in the table gets worse".to_owned());
        let gains = listed(
            effects(own, |d| d.verdict == Verdict::Better),
            conditions.most(MAX_EFFECTS),
            "; ",
        );
        let details = [
            listed(changes(own, baseline), 2, "; ")
                .filter(|_| !is_whole)
                .map(|changes| format!("change: {changes}")),
            gains.map(|gains| format!("gain: {gains}")),
            (own.name != baseline.name).then(|| format!("cost: {costs}")),
        ];
        let details =
            details.map(|text| text.map(|text| if is_whole { capital(&text) + "." } else { text }));
        let decision = ranking.decision.map(|name| format!("`{name}`"));
        let reasons = reasons(&decision, &conditions);
        doc.verdict(
            (
                tone,
                choice(&ranking.decision, &own.name, &baseline.name) + slos,
            ),
            &Vec::from_iter(reasons.into_iter().chain(details.into_iter().flatten())),
        );
    }

    /// The workers, cores and nodes of which the first setting needs more than the baseline.
    fn added_resources(&self) -> Vec<String> {
        let all = &self.ranking.decision.standings;
        let baseline = all
            .iter()
            .find(|own| own.setting == self.record.settings[0].name);
        let [before, after] = [baseline, all.first()].map(|own| {
            let inputs = own.into_iter().flat_map(|own| &own.inputs);
            inputs.filter(|input| input.criterion == Criterion::Cost)
        });
        Vec::from_iter(before.zip(after).filter_map(|(before, after)| {
            let (old, new) = before
                .loss
                .zip(after.loss)
                .filter(|(old, new)| new.round() > old.round())?;
            Some(format!("{} {old:.0} → {new:.0}", after.metric))
        }))
    }

    /// A difference for each metric of the table, and how many more there are. Each kind gets its turn before any gets a second.
    fn metrics(&self, most: usize) -> (Vec<&Difference>, usize) {
        let differences = &self.record.differences;
        let mut all = Vec::from_iter(differences.iter().unique_by(|d| &d.metric));
        // The time to recover shows the share, too.
        all.retain(|d| {
            differences
                .iter()
                .all(|other| recovered_of(&other.metric).as_ref() != Some(&d.metric))
        });
        let count = all.len();
        let differs = |own: &Difference| {
            let share = recovered_of(&own.metric);
            differences.iter().any(|d| {
                (d.metric == own.metric || Some(&d.metric) == share.as_ref()) && is_significant(d)
            })
        };
        let has_victims = all.iter().any(|d| {
            matches!(
                Figure::of_metric(&d.metric),
                Some(Figure::LeftHalfDone | Figure::LeftInDoubt)
            )
        });
        let is_idle = !all.iter().any(|d| differs(d));
        all.retain(|d| match place(&d.metric) {
            _ if !self.ranking.named_metrics.is_empty() => true,
            Place::Degraded => true,
            Place::Spread | Place::Detail => differences
                .iter()
                .any(|own| own.metric == d.metric && is_noticed(own)),
            Place::Unfinished if has_victims => true,
            Place::Availability | Place::TailLatency if is_idle => true,
            _ => differs(d),
        });
        all.sort_by_key(|d| (!differs(d), place(&d.metric)));
        let mut turns = BTreeMap::new();
        all.sort_by_cached_key(|d| {
            let place = place(&d.metric);
            let turn = *turns
                .entry(place)
                .and_modify(|turn| *turn += 1)
                .or_insert(0);
            (
                place == Place::Detail,
                if matches!(place, Place::Spread | Place::Degraded | Place::Unfinished) {
                    0
                } else {
                    turn
                },
            )
        });
        all.truncate(most);

        all.sort_by_key(|d| {
            (
                place(&d.metric),
                differences
                    .iter()
                    .position(|first| first.metric == d.metric),
            )
        });
        let left_out = count - all.len();
        (all, left_out)
    }

    /// A row for each setting. A terminal without room for that has a row for each metric.
    fn table(&self, metrics: &[&Difference]) -> Table<usize> {
        let settings = &self.ranking.settings;
        let slos = |setting| Some(self.recorded(setting).objectives.as_ref()?.verdict);
        let mut lines = vec![(
            "rank".to_owned(),
            Vec::from_iter(settings.iter().map(|setting| Cell::count(setting.rank))),
        )];
        if settings.iter().any(|setting| slos(setting).is_some()) {
            lines.push((
                "SLOs".to_owned(),
                settings
                    .iter()
                    .map(|setting| verdict_mark(slos(setting)).into())
                    .collect(),
            ));
        }
        let standings = &self.ranking.decision.standings;
        lines.extend(shortfalls(standings).map(|cells| {
            let cells = cells.into_iter().enumerate();
            (
                SHORTFALL.to_owned(),
                cells
                    .map(|(at, cell)| cell.shaded(criteria::shade(standings, at, 0)))
                    .collect(),
            )
        }));
        lines.extend(metrics.iter().map(|d| {
            (
                metric(&d.metric, several(self.record)),
                settings
                    .iter()
                    .map(|setting| self.cell(setting, d))
                    .collect(),
            )
        }));
        if self.is_whole {
            lines.extend(criteria::resources(standings));
        }
        let mut wide = Table::of(0..settings.len())
            .id("ranking-table")
            .column("setting", |row| &*settings[row].name);
        for (name, cells) in &lines {
            wide = wide.column(name, |row| cells[row].clone());
        }
        let mut tall = Table::of(0..lines.len()).column("", |row| &*lines[row].0);
        for (column, setting) in settings.iter().enumerate() {
            tall = tall.column(&broken(&setting.name, HEADING_WIDTH), |row| {
                lines[row].1[column].clone()
            });
        }
        wide.with_whole_names().or(tall.in_blocks())
    }

    fn shown(&self, setting: &RankedSetting, d: &Difference) -> Option<Shown> {
        Some(Shown::of(
            self.record,
            &setting.name,
            &d.metric,
            d.unit,
            mean(setting, &d.metric)?,
        ))
    }

    /// Whether the digits of the table show a difference from the baseline, and in its direction.
    fn is_visible(&self, d: &Difference) -> bool {
        let own = self
            .ranking
            .settings
            .iter()
            .find(|setting| setting.name == d.setting);
        let baseline = self.ranked(&self.record.settings[0]);
        let (Some(old), Some(new)) = (
            self.shown(baseline, d),
            own.and_then(|own| self.shown(own, d)),
        ) else {
            return true;
        };
        figure(old.value, d.unit, None) != figure(new.value, d.unit, None)
            && (new.value > old.value) == (d.mean > Some(0.0))
    }

    fn cell(&self, setting: &RankedSetting, d: &Difference) -> Cell {
        let (metric, shown, recovered) =
            (&d.metric, self.shown(setting, d), recovered_of(&d.metric));
        let format = Shown::format(
            d.unit,
            self.ranking
                .settings
                .iter()
                .filter_map(|other| self.shown(other, d)),
        );
        let target = self
            .recorded(setting)
            .objectives
            .as_ref()
            .and_then(|of| of.target(metric));
        let text = recovery_time(
            shown.as_ref().map(|shown| shown.text(format, target)),
            recovered.as_ref().and_then(|share| mean(setting, share)),
        );
        let real = |name: &String| {
            self.record.differences.iter().find(|d| {
                d.setting == setting.name
                    && d.metric == *name
                    && is_significant(d)
                    && self.is_visible(d)
            })
        };
        // If more runs recover, the time to recover is lower.
        let of_share = recovered.as_ref().and_then(real).map(|share| {
            mark(
                self.record,
                &Difference {
                    mean: share.mean.map(|mean| -mean),
                    ..share.clone()
                },
            )
        });
        let cell = match of_share.or_else(|| Some(mark(self.record, real(metric)?))) {
            Some((sign, _, tone)) => Cell::from((format!("{sign} {text}"), tone)),
            None => text.into(),
        };
        cell.sorted_by(shown.map(|shown| shown.value))
    }

    fn recorded(&self, setting: &RankedSetting) -> &SettingRecord {
        self.record
            .settings
            .iter()
            .find(|other| other.name == setting.name)
            .unwrap_or(&self.record.settings[0])
    }

    fn ranked(&self, setting: &SettingRecord) -> &RankedSetting {
        self.ranking
            .settings
            .iter()
            .find(|other| other.name == setting.name)
            .unwrap_or(&self.ranking.settings[0])
    }
}

fn mean(setting: &RankedSetting, metric: &str) -> Option<f64> {
    setting.metrics.get(metric)?.mean
}

/// The groups of metrics, in the order of the table.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Place {
    Availability,
    LostWork,
    Degraded,
    /// Transactions that are half done or in doubt.
    Unfinished,
    TailLatency,
    Recovery,
    Spread,
    Harm,
    Other,
    Detail,
}

pub(crate) fn place(metric: &str) -> Place {
    let Some(key) = MetricKey::parse(metric) else {
        return Place::Other;
    };
    match key.figure {
        Figure::Availability | Figure::Goodput => Place::Availability,
        Figure::LostWork => Place::LostWork,
        Figure::Degraded => Place::Degraded,
        Figure::LeftHalfDone
        | Figure::LeftInDoubt
        | Figure::LongestHalfDone
        | Figure::LongestInDoubt => Place::Unfinished,
        Figure::Latency(Statistic::P99)
        | Figure::Delay(Statistic::P99)
        | Figure::Completion(Statistic::P99) => Place::TailLatency,
        Figure::TimeToRecover | Figure::Recovered => Place::Recovery,
        _ if key.kind == Kind::Cascade => Place::Spread,
        Figure::Latency(_) | Figure::Throughput | Figure::Amplification => Place::Detail,
        _ if key.harm().is_some() => Place::Harm,
        _ => Place::Other,
    }
}
