//! Whether the first setting of a table stays first with other values than the assumed ones.
//!
//! A value that changes the figures most need not change the choice, so this search goes by the lead of the first setting.
//! Two runs of each cell show what a value does to that lead. Those that shrink it are added up until it is gone. Only the
//! whole table, run again, decides that another setting is first.

use super::ComparePlan;
use super::context::OtherChoice;
use super::scenarios::{PlannedRow, ScenarioTable};
use crate::assumptions::{Assumed, AssumedValue, MODELS_PER_BATCH, WORK, threshold};
use clock::Duration;
use itertools::{Itertools, chain};
use measure::wanted::Wanted;
use model::{Assumption, Set};
use sorted::{Order, Ordered, SortedSet};
use trials::bench::ModelBench;
use trials::conditions::Conditions;
use trials::effort::Effort;
use trials::evaluate::each;
use trials::progress::Progress;
use trials::ranking::{Ranks, UNNOTICED, contenders};
use trials::times::Times;

/// The runs of each cell that show a lead.
const RUNS_PER_GLANCE: u32 = 2;
/// The search for leads may take this many times the events of the table, if that is more than [`WORK`].
const TABLES_OF_WORK: u64 = 4;
/// The most values that are tried between the assumed one and an end of its range.
const MAX_VALUES_BETWEEN: usize = 3;
/// A value has an effect if it changes the shortfalls by more than this factor.
const MIN_EFFECT: f64 = 1.25;
/// The most values that are added to the first of a sum. A longer list would tell a user nothing.
const MAX_ADDED_VALUES: usize = 8;
/// The most other choices that are named, each on a line of the verdict.
const MAX_CHOICES: usize = 3;
/// The most tables that are run again. Two more than the choices allow for leads that were lost only by chance.
const MAX_TABLES: usize = MAX_CHOICES + 2;

/// `assumed` has the models of the `rows` of the table. Also returns whether all values were tried.
pub fn other_choices(
    table: &ScenarioTable,
    (rows, assumed): (&[PlannedRow], &[Vec<Assumed<'_>>]),
    plan: &ComparePlan,
    progress: &Progress,
) -> (Vec<OtherChoice>, bool) {
    let mut assumptions = assumed.iter().flatten().flat_map(Assumed::assumptions);
    if table.settings.len() < 2 || !table.is_fair || assumptions.next().is_none() {
        return (Vec::new(), true);
    }
    let wanted = Wanted::RESOURCES.and(table.named_metrics.iter().map(String::as_str));
    let seed = table.scenarios[0].comparison.seed;
    let search = Search {
        table,
        rows,
        assumed,
        plan,
        bench: ModelBench::for_models(Some(seed), progress).measuring(wanted),
    };
    let mut found = Vec::<OtherChoice>::new();
    let (mut named, mut tables) = (Vec::new(), 0);
    let (suspects, are_all_tried) = search.suspects();
    for Lead { values, .. } in suspects {
        if values.iter().any(|set| named.contains(&set.path)) {
            continue;
        }
        if found.len() == MAX_CHOICES || tables == MAX_TABLES {
            return (found, false);
        }
        tables += 1;
        if let Some(choice) = search.other_choice(&values) {
            named.extend(values.into_iter().map(|set| set.path));
            found.push(choice);
        }
    }
    (found, are_all_tried && !progress.is_stopped())
}

struct Search<'a> {
    table: &'a ScenarioTable,
    rows: &'a [PlannedRow],
    assumed: &'a [Vec<Assumed<'a>>],
    plan: &'a ComparePlan,
    bench: ModelBench<'a>,
}

/// What is tried in place of the assumed values.
enum Candidate<'a> {
    /// An end of a range, or an alternative.
    End(&'a Assumption, &'a str),
    /// Values that only have an effect together.
    Together(Vec<Set>),
}

/// How the first setting of the table fares with other values, by a few runs.
struct Lead {
    values: Vec<Set>,
    /// Its shortfall plus that of the nearest rival.
    shortfalls: f64,
    /// The rival's shortfall minus its own, as a share of the `shortfalls`.
    size: f64,
    /// Whether the means put another setting first, by any criterion.
    is_lost: bool,
}

impl Search<'_> {
    /// The values with which another setting seems to be first: single ones before sums, and then the clearest first.
    /// Also whether the work has lasted for all candidates.
    fn suspects(&self) -> (Vec<Lead>, bool) {
        let candidates = self.candidates();
        let Some(assumed) = candidates.first().and_then(|_| self.lead(&[])) else {
            return (Vec::new(), candidates.is_empty());
        };
        let cells = (self.table.scenarios.iter()).flat_map(|row| &row.comparison.settings);
        let events: u64 = cells.map(|cell| cell.events).sum();
        let left = self.bench.allowance(WORK.max(TABLES_OF_WORK * events));
        let batches = candidates
            .chunks(MODELS_PER_BATCH)
            .take_while(|_| left() > 0);
        let leads = batches.map_while(|batch| {
            let leads = || each(batch, |candidate| self.leads(candidate, &assumed));
            self.bench.progress.step(leads)
        });
        let leads = Vec::from_iter(leads.flatten());
        let are_all_tried = leads.len() == candidates.len();
        let leads = leads.into_iter().flatten();
        let mut leads = Vec::from_iter(leads.ordered_by(|a, b| a.size.total_cmp(&b.size)));
        // The few runs may be wrong about the assumed values, too.
        let is_smaller = |lead: &Lead| lead.size < assumed.size - UNNOTICED;
        leads.retain(|lead| is_smaller(lead) || lead.is_lost && !assumed.is_lost);
        let (mut lost, smaller): (Vec<_>, Vec<_>) = leads.into_iter().partition(|it| it.is_lost);
        lost.order_by_key(|lead| lead.values.len());
        lost.extend(self.added_up(smaller));
        (lost, are_all_tried)
    }

    /// Adds the values of these leads to those of the smallest, as far as each shrinks it, until it is lost.
    fn added_up(&self, leads: Vec<Lead>) -> Option<Lead> {
        let mut leads = leads.into_iter().unique_by(|it| it.values[0].path.clone());
        let mut sum = leads.next()?;
        for next in leads.take(MAX_ADDED_VALUES) {
            let values = chain(&sum.values, &next.values).unique_by(|set| &set.path);
            match self.lead(&Vec::from_iter(values.cloned())) {
                Some(lead) if lead.is_lost => return Some(lead),
                Some(lead) if lead.size < sum.size => sum = lead,
                _ => {}
            }
        }
        None
    }

    /// The ends of the values that change any figure, the strongest first, and the sets that do so only together.
    fn candidates(&self) -> Vec<Candidate<'_>> {
        let rows = self.table.scenarios.iter();
        let ranges = rows.flat_map(|row| &row.comparison.assumptions);
        let values = ranges.flat_map(|it| &it.values);
        let values = values.filter(|value| value.effect.is_some() || !value.tried);
        let (mut candidates, mut seen) = (Vec::new(), SortedSet::new());
        for value in values.ordered_by(|a, b| b.influence.total_cmp(&a.influence)) {
            let mut all = self.assumed.iter().flatten().flat_map(Assumed::assumptions);
            if seen.insert(value.path.clone())
                && let Some(assumption) = all.find(|it| it.first_path() == value.path)
            {
                let ends = assumption.ends().into_iter();
                candidates.extend(ends.map(|end| Candidate::End(assumption, end)));
            }
            let sets = together(value).filter(|sets| seen.insert(sets.iter().join(" ")));
            candidates.extend(sets.map(Candidate::Together));
        }
        candidates
    }

    /// At an end, all settings may fail alike. They differ most where a value begins to have an effect, so that is sought, too.
    fn leads(&self, candidate: &Candidate<'_>, assumed: &Lead) -> Vec<Lead> {
        let (assumption, end) = match candidate {
            Candidate::End(assumption, end) => (assumption, end),
            Candidate::Together(values) => return Vec::from_iter(self.lead(values)),
        };
        let mut leads = Vec::new();
        let mut has_effect = |value: &str| {
            let values = [Set::new(assumption.first_path(), value)];
            let lead = (leads.len() <= MAX_VALUES_BETWEEN).then(|| self.lead(&values))??;
            let (before, after) = (assumed.shortfalls, lead.shortfalls);
            leads.push(lead);
            Some(before.max(after) > MIN_EFFECT * before.min(after))
        };
        if has_effect(end) == Some(true) {
            threshold(assumption, end, has_effect);
        }
        leads
    }

    /// `None` if the values exclude each other.
    fn rows_with(&self, values: &[Set]) -> Option<Vec<PlannedRow>> {
        let mut rows = self.rows.to_vec();
        let settings = rows.iter_mut().flat_map(|row| &mut row.settings);
        for (setting, assumed) in settings.zip(self.assumed.iter().flatten()) {
            setting.model = assumed.with(values)?;
        }
        Some(rows)
    }

    fn lead(&self, values: &[Set]) -> Option<Lead> {
        let mut rows = Vec::new();
        for (row, measured) in self
            .rows_with(values)?
            .into_iter()
            .zip(&self.table.scenarios)
        {
            let mut cells = Vec::new();
            for (setting, known) in row.settings.into_iter().zip(&measured.comparison.settings) {
                let warmup = Duration::from_secs_f64(known.warmup_s);
                let times = Times::with_found_warmup(&setting.model, warmup);
                let conditions = Conditions::default().lasting(times);
                cells.push(
                    self.bench
                        .prepare(setting.model, &conditions, Effort::ONCE)
                        .ok()?,
                );
            }
            rows.push(cells);
        }
        let cells = rows.iter_mut().flatten();
        self.bench.extend(cells, RUNS_PER_GLANCE).ok()?;
        let settings = &self.rows[0].settings;
        let runs = |at: usize| Vec::from_iter(rows.iter().map(|row| &row[at].variant));
        let runs = Vec::from_iter((0..settings.len()).map(runs));
        let all = contenders(&runs, &self.table.named_metrics);
        let first = settings
            .iter()
            .position(|it| it.name == self.table.settings[0].name)?;
        let mut shortfalls = Vec::from_iter(all.iter().map(|it| it.yardstick().total()));
        let own = shortfalls.remove(first);
        let theirs = shortfalls.into_iter().reduce(f64::min)?;
        Some(Lead {
            values: values.to_vec(),
            shortfalls: own + theirs,
            size: (theirs - own) / (theirs + own).max(f64::MIN_POSITIVE),
            is_lost: Ranks::of(&all).groups[0][0] != first,
        })
    }

    fn other_choice(&self, values: &[Set]) -> Option<OtherChoice> {
        let (rows, progress) = (self.rows_with(values)?, self.bench.progress);
        let (other, _) = ScenarioTable::of(&rows, self.plan, false, progress, &|_, _| {}).ok()?;
        let mut leaders = other.settings.iter().filter(|it| it.rank == 1);
        let is_beaten = leaders.all(|it| it.name != self.table.settings[0].name);
        (other.is_fair && is_beaten).then(|| OtherChoice {
            sets: values.iter().map(Set::to_string).collect(),
            first: other.settings[0].name.clone(),
        })
    }
}

/// A value with the others that it needs for its largest effect.
fn together(value: &AssumedValue) -> Option<Vec<Set>> {
    let effect = value.effect.as_ref().filter(|it| !it.with.is_empty())?;
    let with = effect.with.iter().filter_map(|set| set.parse().ok());
    let all = chain([Set::new(&value.path, &effect.at)], with);
    Some(Vec::from_iter(all.ordered_by_key(Set::to_string)))
}
