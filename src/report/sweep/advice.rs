//! Which setting of a sweep to take, in words.

use super::names::Names;
use super::{Ranking, objectives};
use crate::media::document::Document;
use crate::style::Tone;
use crate::units::{self, figure, only_if, percent, required};
use crate::words::ranking::{Conditions, reasons};
use crate::words::search::metric;
use itertools::Itertools;
use study::objectives::Verdict;
use study::sweep::{Outline, SweepRecord};
use study::{Figure, MetricKey, shell_line};

/// The largest number of settings, conditions or objectives that a sentence names.
const MAX_NAMED: usize = 3;
/// Failures that no objective limits are mentioned from this share on.
const NOTABLE: f64 = 0.01;

/// What the sentences are made of.
struct Sweep<'a> {
    outline: &'a Outline,
    record: &'a SweepRecord,
    ranking: &'a Ranking,
    names: Names,
}

/// Adds a verdict, and what else one should know before following it; nothing without a choice or an objective.
pub(super) fn write(
    outline: &Outline,
    record: &SweepRecord,
    ranking: &Ranking,
    doc: &mut Document,
) {
    let sweep = Sweep {
        outline,
        record,
        ranking,
        names: Names::of(outline),
    };
    let Some(best) = ranking.settings.first() else {
        return sweep.tally(doc);
    };
    let details = [
        sweep.others_that_meet(best),
        sweep.set(best),
        sweep.misses(best),
        sweep.further_misses(best),
        sweep.meets(best),
        sweep.unwatched(best),
    ];
    let cells = ranking.of_conditions.iter();
    let conditions = Conditions {
        is_whole: false,
        preposition: "at",
        names: cells.map(|cell| sweep.condition(*cell)).collect(),
    };
    let mut all = reasons(&ranking.decision.map(|cell| sweep.name(*cell)), &conditions);
    all.extend(details.into_iter().flatten());
    doc.verdict(sweep.headline(best), &all);
}

impl Sweep<'_> {
    fn headline(&self, best: &[usize]) -> (Tone, String) {
        let name = self.name(best[0]);
        if !self.ranking.has_slos {
            return (
                Tone::Plain,
                format!("{name} ranks first; the model has no SLOs (`slo`) to choose by"),
            );
        }
        let axes = self.ranking.conditions.iter();
        let goal = match &*axes.map(|axis| &self.names.axes[*axis]).join(" and ") {
            "" => "the SLOs".to_owned(),
            conditions => format!("the SLOs at all values of {conditions}"),
        };
        let all = &self.ranking.settings;
        let all_miss = all
            .iter()
            .all(|setting| self.verdict(setting) == Verdict::Missed);
        match self.verdict(best) {
            Verdict::Met => (Tone::Good, format!("take {name}: it meets {goal}")),
            Verdict::Unclear => (
                Tone::Warning,
                format!(
                    "{name} ranks first, but it is unclear whether it meets {goal}: more replications or longer runs settle it"
                ),
            ),
            Verdict::Missed if all_miss => (
                Tone::Bad,
                format!("no setting meets {goal}; {name} ranks first"),
            ),
            Verdict::Missed => (
                Tone::Bad,
                format!("{name} ranks first, but does not meet {goal}"),
            ),
        }
    }

    /// How many settings meet the SLOs, if the best one does.
    fn others_that_meet(&self, best: &[usize]) -> Option<String> {
        let all = &self.ranking.settings;
        let count = |verdict| {
            all[1..]
                .iter()
                .filter(|setting| self.verdict(setting) == verdict)
                .count()
        };
        let counts = [
            (Verdict::Met, "met by"),
            (Verdict::Unclear, "unclear for"),
            (Verdict::Missed, "missed by"),
        ];
        let counts = counts.iter().filter(|(verdict, _)| count(*verdict) > 0);
        let counts = counts
            .map(|(verdict, words)| format!("{words} {}", units::count(count(*verdict) as u64)))
            .join(", ");
        let cells = all[1..].iter().flatten();
        let missed = cells
            .flat_map(|cell| objectives(self.record, *cell))
            .filter(|one| one.verdict == Verdict::Missed);
        let missed = listed(missed.map(|one| metric(&one.objective)).unique());
        let missed = missed.map_or(String::new(), |names| format!(" ({names})"));
        (self.ranking.has_slos && self.verdict(best) == Verdict::Met && all.len() > 2)
            .then(|| format!("Among the other settings, the SLOs are {counts}{missed}."))
    }

    /// The weakest verdict of a setting's cells.
    fn verdict(&self, setting: &[usize]) -> Verdict {
        let occurs = |verdict: &Verdict| self.cells(setting, *verdict).next().is_some();
        [Verdict::Missed, Verdict::Unclear]
            .into_iter()
            .find(occurs)
            .unwrap_or(Verdict::Met)
    }

    /// How many cells meet the objectives, where none can be chosen.
    fn tally(&self, doc: &mut Document) {
        let all = self.record.results.len();
        let verdicts = (0..all).filter_map(|cell| self.record.verdict(cell));
        let count = |verdict| verdicts.clone().filter(|it| *it == verdict).count();
        let [met, missed, unclear] = [Verdict::Met, Verdict::Missed, Verdict::Unclear].map(count);
        let tone = match (met, missed, unclear) {
            (0, 0, 0) => return,
            (_, 0, 0) => Tone::Good,
            (0, _, 0) => Tone::Bad,
            _ => Tone::Plain,
        };
        let unclear = only_if(unclear > 0, format!(", unclear in {unclear}"));
        let is_unfair = !self.ranking.choices.is_empty();
        let why =
            "no setting is called the best, as they were not all tried under the same conditions";
        let text = format!("the SLOs are met in {met} of {all} cells, missed in {missed}{unclear}");
        doc.verdict((tone, text), is_unfair.then(|| why.to_owned()).as_slice());
    }

    fn name(&self, cell: usize) -> String {
        self.names.of_cell(cell, &self.ranking.choices)
    }

    /// `rate 80/s`.
    fn condition(&self, cell: usize) -> String {
        let axes = self.ranking.conditions.iter();
        axes.map(|&axis| format!("{} {}", self.names.axes[axis], self.names.label(cell, axis)))
            .join(", ")
    }

    /// The whole values, where names leave something out.
    fn set(&self, setting: &[usize]) -> Option<String> {
        let (at, choices) = (setting[0], self.ranking.choices.iter());
        let cell = &self.outline.cells[at];
        let is_short = |axis: &usize| self.names.label(at, *axis) != cell.labels[*axis];
        let mut sets = choices.clone().map(|axis| {
            let set = format!("{}={}", self.outline.axes[*axis].path, cell.values[*axis]);
            shell_line(["--set", &*set])
        });
        choices.clone().any(is_short).then(|| sets.join(" "))
    }

    /// What it misses under the first condition under which it misses anything.
    fn misses(&self, setting: &[usize]) -> Option<String> {
        let cell = self.cells(setting, Verdict::Missed).next()?;
        let missed = objectives(self.record, cell)
            .iter()
            .filter(|one| one.verdict == Verdict::Missed);
        let missed = listed(missed.map(|one| {
            let of = &one.objective;
            let value = figure(one.value.mean.unwrap_or(f64::NAN), of.unit, Some(of.target));
            format!("{} {value} (wanted {})", metric(of), required(of))
        }))?;
        Some(match &self.ranking.conditions[..] {
            [] => format!("it misses: {missed}"),
            axes => format!("at {} it misses: {missed}", self.names.of_cell(cell, axes)),
        })
    }

    /// The other conditions under which it misses an objective.
    fn further_misses(&self, setting: &[usize]) -> Option<String> {
        let cells = self.cells(setting, Verdict::Missed).skip(1);
        let missed = listed(cells.map(|cell| self.names.of_cell(cell, &self.ranking.conditions)))?;
        Some(format!("it also misses an SLO at {missed}"))
    }

    /// The conditions under which it meets the objectives, if it does not under all.
    fn meets(&self, setting: &[usize]) -> Option<String> {
        let met = self
            .cells(setting, Verdict::Met)
            .filter(|_| self.verdict(setting) != Verdict::Met);
        let met = listed(met.map(|cell| self.names.of_cell(cell, &self.ranking.conditions)))?;
        Some(format!("it meets them at {met}"))
    }

    fn cells(&self, setting: &[usize], verdict: Verdict) -> impl Iterator<Item = usize> {
        let cells = setting.iter().copied();
        cells.filter(move |cell| self.record.verdict(*cell) == Some(verdict))
    }

    /// Failures that no objective limits: a setting that fails its slow requests has the best latency.
    fn unwatched(&self, setting: &[usize]) -> Option<String> {
        let shares = setting.iter().flat_map(|cell| {
            let result = &self.record.results[*cell];
            let figures = result.figures.iter().map(|it| &it.name).enumerate();
            figures.filter_map(|(at, name)| {
                let workload = MetricKey::parse(name)
                    .filter(|key| key.figure == Figure::Availability)?
                    .component;
                let target = result.compliance.as_ref().and_then(|of| of.target(name));
                let failed = 1.0 - result.estimate(at).mean?;
                target.is_none().then_some((workload, failed))
            })
        });
        let (workload, share) = shares.max_by(|a, b| a.1.total_cmp(&b.1))?;
        let most = only_if(setting.len() > 1, "up to ");
        (share >= NOTABLE).then(|| {
            format!(
                "it fails {most}{} of the requests of {workload}, which no SLO limits",
                percent(share)
            )
        })
    }
}

/// The first of some texts, and the number of the others; `None` if there are none.
fn listed(texts: impl Iterator<Item = String>) -> Option<String> {
    units::listed(texts, MAX_NAMED, "; ")
}
