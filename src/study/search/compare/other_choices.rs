//! Whether the first setting of a table stays first with other values than the assumed ones.
//!
//! The search of each scenario has found the values that move its differences most. The whole table is run again with each of
//! these, and then with all of them.

use super::ComparePlan;
use super::context::OtherChoice;
use super::scenarios::{PlannedRow, ScenarioTable};
use crate::search::assumptions::Assumed;
use crate::trials::progress::Progress;
use itertools::{Itertools, chain};
use model::Set;

/// The most values for which the table is run again, and the most other choices that are sought. These only bound the time.
const MAX_VALUES: usize = 6;
const MAX_CHOICES: usize = 2;

/// `assumed` has the models of the `rows` of the table. After a stop, it has what was found so far.
pub fn other_choices(
    table: &ScenarioTable,
    (rows, assumed): (&[PlannedRow], &[Vec<Assumed<'_>>]),
    plan: &ComparePlan,
    progress: &Progress,
) -> Vec<OtherChoice> {
    let alone = Vec::from_iter(influential(table).take(MAX_VALUES));
    let together = alone.iter().flatten().unique_by(|set| &set.path).cloned();
    let together = (alone.len() > 1).then(|| Vec::from_iter(together));
    let choice = |values: &Vec<Set>| {
        let mut rows = rows.to_vec();
        let settings = rows.iter_mut().flat_map(|row| &mut row.settings);
        for (setting, assumed) in settings.zip(assumed.iter().flatten()) {
            setting.model = assumed.with(values)?;
        }
        let (other, _) = ScenarioTable::of(&rows, plan, false, progress, &|_, _| {}).ok()?;
        let (own, first) = (&table.settings[0].name, &other.settings[0].name);
        let has_turned = other.is_fair && !is_first(&other, own) && !is_first(table, first);
        has_turned.then(|| OtherChoice {
            sets: values.iter().map(Set::to_string).collect(),
            first: first.clone(),
        })
    };
    let mut found = Vec::from_iter(alone.iter().filter_map(choice).take(MAX_CHOICES));
    found.extend(
        together
            .filter(|_| found.is_empty())
            .as_ref()
            .and_then(choice),
    );
    found
}

/// Whether a setting has the first rank, alone or with others.
fn is_first(table: &ScenarioTable, name: &str) -> bool {
    let mut leaders = table.settings.iter().filter(|it| it.rank == 1);
    leaders.any(|it| it.name == name)
}

/// The values that change a difference between settings, each with those that it needs for that; the strongest first.
fn influential(table: &ScenarioTable) -> impl Iterator<Item = Vec<Set>> {
    let rows = table.scenarios.iter().filter(|_| table.is_fair);
    let values = rows
        .flat_map(|row| &row.comparison.assumptions)
        .flat_map(|it| &it.values);
    let strongest = values.sorted_by(|a, b| b.influence.total_cmp(&a.influence));
    let each = strongest.filter_map(|value| {
        let effect = value.effect.as_ref()?;
        let with = effect.with.iter().filter_map(|set| set.parse().ok());
        let all = chain([Set::new(&value.path, &effect.at)], with);
        Some(Vec::from_iter(all.sorted_by_key(Set::to_string)))
    });
    each.unique_by(|values| values.iter().join(" "))
}
