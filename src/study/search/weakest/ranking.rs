//! Turns the findings of a search into ranked weaknesses, and explains and shrinks the worst of them.

use super::course::Course;
use super::examiner::Effect;
use super::minutes::{Ledger, total_of};
use super::scenarios::{self, implied, scenario, shown};
use super::search::{Faults, Search};
use super::staged::Staged;
use super::{Budget, Part, Tolerated, Uncertainty, Weakest, Weakness, name};
use crate::advice::ModelFile;
use crate::catalogue::{DEPLOYMENTS, Entry, FAULTS, Kind, PUSHES, Scope, Size, YEAR};
use diagnosis::content::diagnosis::Symptom;
use diagnosis::explain_and_diagnose;
use itertools::Itertools;
use measure::objectives::Verdict;
use model::Loaded;
use record::error::StudyError;
use sorted::Order;
use std::collections::BTreeMap;
use trials::effort::FAR_MISSED;

/// The events for explanations, for shrinking, and for thresholds.
const EXPLAINING: f64 = 20e6;
const SHRINKING: f64 = 18e6;
const THRESHOLDS: f64 = 40e6;
/// A result lists no more weaknesses.
const MAX_LISTED: usize = 1000;
/// The rates may be off by this factor.
const RATES_OFF: f64 = 3.0;

pub(super) struct Ranking<'a> {
    pub(super) search: &'a Search<'a>,
    pub(super) loaded: &'a Loaded,
    pub(super) file: ModelFile<'a>,
}

impl<'a> Ranking<'a> {
    fn ledgers(&self, scale: f64) -> Vec<Ledger<'a>> {
        let (search, sources) = (self.search, &self.loaded.sources);
        Ledger::all(search, &search.examiner.entries, sources, scale)
    }

    /// Fills in all that needs no further run. Returns the sets of the weaknesses, in their order.
    pub(super) fn rank(&self, record: &mut Weakest) -> Vec<&'a Faults> {
        let (search, mut ledgers) = (self.search, self.ledgers(1.0));
        let name = |set: &[usize]| name(search.examiner.entries(set));
        let totals = BTreeMap::from_iter(ledgers.iter().map(|it| (&it.subject().name, it.total())));
        let used = |it: &Ledger<'_>| it.weight(totals[&it.subject().name].mean);
        ledgers.order_by(|a, b| used(b).total_cmp(&used(a)));
        let mut ranked = Vec::new();
        for (number, group) in search.minimal(Effect::Hurts).into_iter().enumerate() {
            for set in group {
                let weigh = |it: &Ledger<'_>| it.weight(it.minutes(set).mean);
                let each = ledgers.iter().map(|it| (weigh(it), it));
                let worst = each.reduce(|worst, next| if next.0 > worst.0 { next } else { worst });
                let (weight, ledger) = worst.expect("a model has a workload");
                ranked.push((weight, ledger.odds(set).share, ledger, number, set));
            }
        }
        ranked.order_by(|a, b| b.0.total_cmp(&a.0).then(b.1.total_cmp(&a.1)));
        if ranked.len() > MAX_LISTED {
            let more = ranked.len() - MAX_LISTED;
            record.warnings.push(format!(
                "{more} further weaknesses count in the total, and are not listed"
            ));
            ranked.truncate(MAX_LISTED);
        }
        let mut firsts = BTreeMap::new();
        for (rank, (.., ledger, group, set)) in ranked.iter().enumerate() {
            let first = *firsts.entry(group).or_insert(set);
            let like = (first != set).then(|| name(first));
            if let Some(mut weakness) = self.weakness(ledger, (set, rank + 1), like) {
                weakness.minutes_in_total = Some(ledgers[0].minutes(set).mean);
                record.weaknesses.push(weakness);
            }
        }
        let budget = |ledger: &Ledger<'_>| {
            let singles = (0..search.examiner.entries.len())
                .map(|at| (name(&[at]), ledger.minutes(&[at]).mean));
            Budget {
                workload: ledger.subject().name.clone(),
                bad_minutes_per_year: totals[&ledger.subject().name].mean,
                calm_minutes_per_year: ledger.calm(),
                budget_minutes_per_year: ledger.budget(),
                by_name: singles.collect(),
            }
        };
        record.budgets = ledgers.iter().map(budget).collect();
        record.workload.clone_from(&record.budgets[0].workload);
        let total = totals[&record.workload];
        record.bad_minutes_per_year = total.mean;
        record.budget_minutes_per_year = ledgers[0].budget();
        record.uncertainty = Uncertainty {
            noise: total.noise,
            not_run: search.not_run.min(1.0) * YEAR / 60.0,
            rates: [1.0 / RATES_OFF, RATES_OFF]
                .map(|scale| total_of(&self.ledgers(scale), &record.workload)),
        };
        for at in search.tolerated() {
            let each = ledgers.iter().map(|it| it.minutes(&[at]).mean);
            let minutes = each.fold(0.0, f64::max);
            record.tolerated.extend((minutes > 0.0).then(|| Tolerated {
                name: name(&[at]),
                bad_minutes_per_year: minutes,
            }));
            if search.tested(&[at]).is_some_and(|it| it.degrades) {
                record.degrading.push(name(&[at]));
            }
        }
        (record.tolerated)
            .order_by(|a, b| b.bad_minutes_per_year.total_cmp(&a.bad_minutes_per_year));
        let unclear = search.minimal(Effect::Unclear);
        record.unclear = unclear.iter().map(|group| name(group[0])).collect();
        record.coverage.clone_from(&search.coverage);
        record.single_points = ranked
            .iter()
            .filter_map(|(.., set)| self.single_point(set))
            .unique()
            .collect();
        let all = Vec::from_iter(record.weaknesses.iter().flat_map(|it| &it.scenario));
        let known = self.loaded.sources.json("scenarios").unwrap_or_default();
        record.patch = scenarios::patch(self.file, &|name| known.get(name).is_some(), &all);
        record.scenarios = (!all.is_empty()).then(|| scenarios::section(&all));
        ranked.into_iter().map(|(.., set)| set).collect()
    }

    /// The name of a service with one instance, or of a node or a zone with all instances of a larger one.
    fn single_point(&self, set: &[usize]) -> Option<String> {
        let (model, &[position]) = (&self.loaded.model, set) else {
            return None;
        };
        let entry = &self.search.examiner.entries[position];
        let mut services = entry
            .whole_services(model)
            .filter(|_| entry.kind == Kind::Refusing);
        match entry.scope? {
            Scope::Instance => Some(services.next()?.name.clone()),
            Scope::Node | Scope::Zone if services.any(|service| service.instances > 1) => {
                Some(entry.place?.0.label(model))
            }
            _ => None,
        }
    }

    fn weakness(
        &self,
        ledger: &Ledger<'_>,
        (set, rank): (&Faults, usize),
        like: Option<String>,
    ) -> Option<Weakness> {
        let (examiner, finding) = (&self.search.examiner, self.search.finding(set)?);
        let entries = examiner.entries(set);
        let (judged, is_stuck) = (finding.judged.as_ref()?, finding.courses.is_stuck());
        let as_tested = (!is_stuck).then(|| examiner.staged.as_tested(&entries, judged));
        let staged = as_tested.as_ref().unwrap_or(&examiner.staged);
        let (minutes, odds) = (ledger.minutes(set), ledger.odds(set));
        let (course, judgement) = (Course::mean(&ledger.courses(set)), &judged.judgement);
        let missed = judgement.only(|it| it.one.verdict == Verdict::Missed);
        let mut missed = missed.shown();
        // Where requests fail, the latency of the others is beside the point.
        missed.order_by_key(|one| !one.objective.is_least());
        let services = &self.loaded.model.services;
        let parts = entries.iter().map(|entry| Part {
            name: entry.label(),
            kind: entry.kind,
            place: entry.scope,
            service: entry.service.map(|at| services[at].name.clone()),
        });
        let name = name(entries.iter().copied());
        let scenario = like.is_none().then(|| {
            let sets = [shown(staged, &entries, is_stuck), implied(judgement)].concat();
            scenario(staged, self.file, (&name, rank), sets, judged.replications)
        });
        let stage = staged.stage.fitted(&entries);
        let length = missed.is_empty().then(|| stage.length());
        let elements = |list| stage.elements(&entries, list, length);
        let budget = ledger.budget().filter(|it| *it > 0.0);
        let budget_share = budget.map(|budget| minutes.mean / budget);
        let used = budget_share.filter(|share| *share > 0.0);
        let duration_s = odds.share * YEAR / odds.per_year.max(f64::MIN_POSITIVE);
        let longer_s = course.aftermath * (duration_s - course.length_s);
        let longer_s = if odds.lasts { longer_s } else { 0.0 };
        let mut rates = entries.iter().flat_map(|entry| &entry.rates);
        Some(Weakness {
            name,
            parts: parts.collect(),
            faults: elements(FAULTS),
            deployments: elements(DEPLOYMENTS),
            pushes: elements(PUSHES),
            workload: ledger.subject().name.clone(),
            bad_minutes_per_year: minutes.mean,
            minutes_in_total: None,
            noise: minutes.noise,
            budget_share,
            times_per_year: odds.per_year,
            duration_s,
            times_per_year_for_budget: used.map(|share| odds.per_year / share),
            assumed: rates.any(|rate| rate.assumed),
            loss: course.loss,
            recovery_s: (!is_stuck).then_some((course.recovery_s + longer_s).max(0.0)),
            objectives: missed,
            replications: judged.replications,
            smallest: None,
            hurts_at_any_size: false,
            shortest_s: None,
            why: Vec::new(),
            bottleneck: judged.bottleneck.clone(),
            like,
            scenario,
        })
    }

    /// Explains and shrinks the weaknesses that were run, which have these `sets`, as far as the budgets go.
    pub(super) fn deepen(&self, record: &mut Weakest, sets: &[&Faults]) -> Result<(), StudyError> {
        let (examiner, all) = (&self.search.examiner, &record.weaknesses);
        let position = |first: &Weakness| all.iter().position(|it| it.name == first.name);
        let order = Vec::from_iter(record.groups().iter().filter_map(|it| position(it[0])));
        let (staged, mut whys, mut shrunk) = (&examiner.staged, BTreeMap::new(), BTreeMap::new());
        let why = |at: &usize| self.why(sets[*at], all[*at].objectives.is_empty());
        let shrink = |at: &usize| {
            let (weakness, entries) = (&all[*at], examiner.entries(sets[*at]));
            let tested =
                (self.search.tested(sets[*at])).filter(|_| !weakness.objectives.is_empty());
            let smallest = tested.map(|it| examiner.smallest(&entries, &it.judgement));
            let shortest = weakness
                .recovery_s
                .is_none()
                .then(|| examiner.shortest(&entries));
            let smallest = smallest.transpose()?.flatten();
            Ok((smallest, shortest.transpose()?.flatten()))
        };
        let outcome = (staged.within((staged.detail * EXPLAINING, 1), &mut whys, &order, why))
            .and_then(|()| {
                let budget = if staged.depth.has_details {
                    SHRINKING
                } else {
                    0.0
                };
                staged.within((staged.detail * budget, 8), &mut shrunk, &order, shrink)
            });
        if whys.len().min(shrunk.len()) < order.len() {
            let (count, all) = (whys.len().min(shrunk.len()), order.len());
            let few = match count {
                0 => "none".to_owned(),
                _ => format!("only the worst {count}"),
            };
            record.warnings.push(format!(
                "{few} of {all} weaknesses have both a cause and a smallest size; `--effort` raises that"
            ));
        }
        for (at, why) in whys {
            let first = Some(record.weaknesses[at].name.clone());
            for mirror in record.weaknesses.iter_mut().filter(|it| it.like == first) {
                mirror.why.clone_from(&why);
            }
            record.weaknesses[at].why = why;
        }
        for (at, (smallest, shortest_s)) in shrunk {
            let weakness = &mut record.weaknesses[at];
            weakness.hurts_at_any_size = matches!(smallest, Some((_, true)));
            (weakness.smallest, weakness.shortest_s) = (smallest.map(|(name, _)| name), shortest_s);
        }
        outcome
    }

    fn why(&self, set: &[usize], only_afterwards: bool) -> Result<Vec<String>, StudyError> {
        let examiner = &self.search.examiner;
        let (staged, entries) = (&examiner.staged, examiner.entries(set));
        let is_plain = self
            .search
            .finding(set)
            .is_some_and(|it| it.courses.are_plain())
            && !staged.usual.swings
            && self
                .search
                .tested(set)
                .is_some_and(|it| it.margin() <= FAR_MISSED);
        let look = |brief: &Staged<'_>| {
            Ok(Some(Self::explained(brief, &entries, false)?).filter(|path| path.len() > 1))
        };
        if is_plain && let Some(path) = staged.at_a_glance(&entries, look)? {
            return Ok(path);
        }
        Self::explained(staged, &entries, only_afterwards)
    }

    fn explained(
        staged: &Staged<'_>,
        entries: &[&Entry],
        only_afterwards: bool,
    ) -> Result<Vec<String>, StudyError> {
        let sets = shown(staged, entries, only_afterwards);
        let Some(model) = staged.bench.model(&sets) else {
            return Ok(Vec::new());
        };
        let record = staged.bench.record(&model, Some(1))?;
        let (explanation, diagnosis) = explain_and_diagnose(&record);
        let incidents = diagnosis.incidents.into_iter();
        let measured = incidents
            .filter(|incident| incident.span_s.is_none_or(|[_, end]| end > record.warmup_s));
        let worst = measured.max_by_key(|incident| {
            (
                incident.burst.is_some(),
                incident.misses_slo,
                incident.affected,
            )
        });
        let Some(worst) = worst.filter(|incident| !incident.root_causes.is_empty()) else {
            return Ok(Vec::from_iter(
                explanation
                    .findings
                    .into_iter()
                    .take(1)
                    .map(|finding| finding.words),
            ));
        };
        let factors = worst
            .root_causes
            .into_iter()
            .take(1)
            .chain(worst.made_worse);
        let symptom = match worst.symptom {
            Symptom::Failed => Some(format!("requests of {} fail", worst.subject)),
            Symptom::Degraded => Some("responses are degraded".to_owned()),
            _ => None,
        };
        Ok(factors.map(|factor| factor.words).chain(symptom).collect())
    }

    /// Finds the factors from which harmless surges hurt, and harmless slowness of a whole service.
    pub(super) fn thresholds(&self, record: &mut Weakest) -> Result<(), StudyError> {
        let (examiner, services) = (&self.search.examiner, &self.loaded.model.services);
        let has_threshold = |at: &usize| {
            let entry = &examiner.entries[*at];
            let is_whole = |at: usize| services[at].max_replicas() as usize == entry.hits.len();
            matches!(entry.size, Some(Size::Factor(_)))
                && (entry.kind == Kind::Surge || entry.service.is_some_and(is_whole))
        };
        let mut wanted = Vec::from_iter(self.search.tolerated().filter(has_threshold));
        // The surge of all workloads comes first, those of single ones last.
        wanted.order_by_key(|at| {
            let entry = &examiner.entries[*at];
            match entry.kind {
                Kind::Surge if entry.hits.len() > 1 => 0,
                Kind::Surge => 2,
                _ => 1,
            }
        });
        let mut found = BTreeMap::new();
        let work = |at: &usize| examiner.threshold(&examiner.entries[*at]);
        let outcome = (examiner.staged).within(
            (examiner.staged.detail * THRESHOLDS, 12),
            &mut found,
            &wanted,
            work,
        );
        if found.len() < wanted.len() {
            let (untried, all) = (wanted.len() - found.len(), wanted.len());
            let warning = format!("{untried} of {all} thresholds were not searched");
            record.warnings.push(warning);
        }
        let factor = |it: &super::Threshold| it.factor.unwrap_or(f64::MAX);
        record.thresholds = found.into_values().collect();
        record
            .thresholds
            .order_by(|a, b| factor(a).total_cmp(&factor(b)));
        outcome
    }
}
