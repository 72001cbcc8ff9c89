//! Which setting of a sweep to take, in words.

use super::names::Names;
use super::ranking::{Criterion, Ranking, Setting, objectives};
use crate::media::document::Document;
use crate::style::Tone;
use crate::units::{self, figure, only_if, percent, required};
use crate::words::search::metric;
use itertools::Itertools;
use study::objectives::Verdict;
use study::record::Estimate;
use study::sweep::{Outline, SweepRecord};
use study::{is_of_workload, shell_line};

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
        sweep.set(best),
        sweep.misses(best),
        sweep.meets(best),
        sweep.as_good(best),
        sweep.unwatched(best),
    ];
    let details = Vec::from_iter(details.into_iter().flatten());
    doc.verdict(sweep.headline(best), &details);
}

impl Sweep<'_> {
    fn headline(&self, best: &Setting) -> (Tone, String) {
        let name = self.name(best);
        if let Criterion::Figure(at, _) = self.ranking.by {
            let metric = &self.record.figures[at].name;
            return (
                Tone::Plain,
                format!("{name} has the best {metric}; the model has no SLOs (`slo`) to choose by"),
            );
        }
        let axes = self.ranking.conditions.iter();
        let goal = match &*axes.map(|axis| &self.names.axes[*axis]).join(" and ") {
            "" => "the SLOs".to_owned(),
            conditions => format!("the SLOs at every {conditions}"),
        };
        if best.missed > 0 {
            return (
                Tone::Bad,
                format!("no setting meets {goal}; {name} comes closest"),
            );
        }
        if best.unclear > 0 {
            let text = format!(
                "no setting is known to meet {goal}; {name} is the most likely to: more replications or longer runs settle it"
            );
            return (Tone::Warning, text);
        }
        let all = &self.ranking.settings;
        let has_unclear = all.iter().any(|one| one.missed == 0 && one.unclear > 0);
        let known = only_if(has_unclear, "clearly ");
        let met = all.iter().filter(|one| one.is_met()).count();
        let reason = match (met, self.ranking.by) {
            (1, _) => format!("no other setting {known}meets {goal}"),
            (n, Criterion::Size) => {
                format!("the smallest of the {n} settings that {known}meet {goal}")
            }
            (n, _) => {
                format!("of the {n} settings that {known}meet {goal}, it leaves the most headroom")
            }
        };
        (Tone::Good, format!("take {name}: {reason}"))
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

    fn name(&self, setting: &Setting) -> String {
        self.names.of_cell(setting.cells[0], &self.ranking.choices)
    }

    /// The whole values, where names leave something out.
    fn set(&self, setting: &Setting) -> Option<String> {
        let (at, choices) = (setting.cells[0], self.ranking.choices.iter());
        let cell = &self.outline.cells[at];
        let is_short = |axis: &usize| self.names.label(at, *axis) != cell.labels[*axis];
        let mut sets = choices.clone().map(|axis| {
            let set = format!("{}={}", self.outline.axes[*axis].path, cell.values[*axis]);
            shell_line(["--set", &*set])
        });
        choices.clone().any(is_short).then(|| sets.join(" "))
    }

    /// What it misses under the first condition under which it misses anything.
    fn misses(&self, setting: &Setting) -> Option<String> {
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

    /// The conditions under which it meets the objectives, if it does not under all.
    fn meets(&self, setting: &Setting) -> Option<String> {
        let met = self
            .cells(setting, Verdict::Met)
            .filter(|_| !setting.is_met());
        let met = listed(met.map(|cell| self.names.of_cell(cell, &self.ranking.conditions)))?;
        Some(format!("it meets them at {met}"))
    }

    fn cells(&self, setting: &Setting, verdict: Verdict) -> impl Iterator<Item = usize> {
        let cells = setting.cells.iter().copied();
        cells.filter(move |cell| self.record.verdict(*cell) == Some(verdict))
    }

    /// The settings that may be after the best one only by chance.
    fn as_good(&self, best: &Setting) -> Option<String> {
        let by = self.ranking.by;
        if by == Criterion::Size && best.is_met() {
            return None;
        }
        let own = best.estimates(self.record, by);
        if own.iter().all(|estimate| estimate.low.is_none()) {
            return Some(
                "there are no intervals, so the order may be chance: use more replications"
                    .to_owned(),
            );
        }
        let ends = |of: &Estimate| (of.low.or(of.mean), of.high.or(of.mean));
        let overlap =
            |(a, b): (&Estimate, &Estimate)| ends(a).0 <= ends(b).1 && ends(b).0 <= ends(a).1;
        let alike = self.ranking.settings[1..].iter().filter(|other| {
            let others = other.estimates(self.record, by);
            (other.missed, other.unclear) == (best.missed, best.unclear)
                && own.iter().zip(&others).all(overlap)
        });
        let alike = listed(alike.map(|other| self.name(other)))?;
        Some(format!("as good, within the intervals: {alike}"))
    }

    /// Failures that no objective limits: a setting that fails its slow requests has the best latency.
    fn unwatched(&self, setting: &Setting) -> Option<String> {
        let shares = setting.cells.iter().flat_map(|cell| {
            let result = &self.record.results[*cell];
            let figures = result.figures.iter().map(|it| &it.name).enumerate();
            figures.filter_map(|(at, name)| {
                let workload = name.strip_suffix(".availability")?;
                let target = result.compliance.as_ref().and_then(|of| of.target(name));
                let failed = 1.0 - result.estimate(at).mean?;
                (is_of_workload(name) && target.is_none()).then_some((workload, failed))
            })
        });
        let (workload, share) = shares.max_by(|a, b| a.1.total_cmp(&b.1))?;
        let most = only_if(setting.cells.len() > 1, "up to ");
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
