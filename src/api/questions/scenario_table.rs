//! Turns the settings of a comparison and the scenarios of its model into the rows and columns of one table.
//!
//! A scenario that changes faults, the network, deployments, load, SLOs or the duration is a row, and any other is a
//! column. If the settings are given as variants or as files, all scenarios are rows.

use super::RankedComparison;
use super::compare::{CompareRequest, Wanted, check_names, destination, wanted};
use super::scenarios::{self, changes};
use crate::project::{Input, ranges};
use crate::{Answer, Error, Job, Set, Variant};
use itertools::{Itertools, chain};
use model::internal::has_faults;
use model::{Model, Scenario};
use study::assumptions::{Assumed, of_comparison};
use study::internal::{PlannedRow, Ranking, ScenarioTable, changes_conditions, command_line};

/// The name that stands for the model itself and all its scenarios.
const ALL: &str = "all";

/// All runs of a table are kept until it is ranked, which takes about 1 MiB for a cell of a small model.
const MAX_CELLS: usize = 2500;

/// A scenario, or the model without any.
type Row<'a> = Option<&'a Scenario>;

impl CompareRequest {
    /// Compares these models and variants of the first in the scenarios with these `names`.
    pub(super) fn in_scenarios(
        self,
        inputs: Vec<Input>,
        sets: &[Set],
        mut variants: Vec<Variant>,
        names: &[String],
    ) -> Result<Job<RankedComparison>, Error> {
        let (model, known) = (
            inputs[0].model(sets)?.model,
            scenarios::all(&inputs[0], sets, &names[0])?,
        );
        let (rows, columns) = divide(
            &model,
            &known,
            names,
            inputs.len() > 1 || !variants.is_empty(),
        )?;
        variants.extend(columns.into_iter().map(|scenario| Variant {
            name: Some(scenario.name.clone()),
            sets: changes(scenario).to_vec(),
        }));
        let settings = wanted(&inputs, sets, variants, &self.settings);
        if rows.len() * settings.len() > MAX_CELLS {
            let (settings, rows) = (settings.len(), rows.len());
            let why = format!(
                "{settings} settings in {rows} scenarios are more than the {MAX_CELLS} cells that a table may have"
            );
            return Err(Error::input(why).help("name the scenarios that you need, or use a sweep"));
        }
        let of_others = inputs[1..]
            .iter()
            .map(|input| Ok(input.template.scenarios(&input.model(sets)?)?));
        let by_input: Vec<_> = Error::collect(chain([Ok(known.clone())], of_others))?;
        let mut cells = Vec::from_iter(rows.iter().map(|row| {
            Vec::from_iter(
                settings
                    .iter()
                    .map(|setting| in_row(setting, *row, &by_input[setting.input])),
            )
        }));
        let mut destination = destination(&inputs, &settings);
        if let [row] = rows[..] {
            destination.name += &row
                .map(|scenario| format!("-{}", scenario.name))
                .unwrap_or_default();
            let mut job = self.job_of(
                inputs,
                cells.remove(0),
                row.map(|scenario| scenario.name.clone()),
            )?;
            job.destination = destination;
            return Ok(job);
        }
        if settings.len() > 1 {
            check_names(&settings)?;
        }
        destination.name = format!("{}-by-scenario", settings[0].name);
        let (plan, may_add) = self.plan(&model)?;
        let (mut planned, mut models) = (Vec::new(), Vec::new());
        for (row, cells) in rows.iter().zip(&cells) {
            let loaded = Error::collect(
                cells
                    .iter()
                    .map(|cell| inputs[cell.input].model(&cell.sets)),
            )?;
            planned.push(PlannedRow {
                name: row.map_or_else(
                    || own_name(&model, &known),
                    |scenario| scenario.name.clone(),
                ),
                explain: explain_command(&inputs[0], *row, sets, self.seed),
                settings: cells
                    .iter()
                    .zip(&loaded)
                    .map(|(cell, loaded)| cell.setting(&inputs, loaded))
                    .collect(),
            });
            models.push(loaded);
        }
        let real_code = crate::real_code::of(models.iter().flatten().map(|it| &it.model));
        let (warnings, time) = (
            inputs.iter().flat_map(Input::warnings).collect(),
            self.time.as_deref().copied(),
        );
        let job = Job::new(warnings, destination, move |progress| {
            let mut table = ScenarioTable::of(&planned, &plan, may_add, progress)?;
            for ((row, cells), loaded) in table.scenarios.iter_mut().zip(&cells).zip(&models) {
                let assumed = cells.iter().zip(loaded).map(|(cell, loaded)| {
                    Assumed::new(&inputs[cell.input].template, &cell.sets, loaded)
                });
                let assumed = Vec::from_iter(assumed);
                let ranges = ranges(&assumed, self.as_assumed, progress, || {
                    of_comparison(&assumed, &row.comparison, progress)
                });
                row.comparison.set_assumptions(ranges);
                row.comparison
                    .warnings
                    .splice(..0, crate::range::doubts(loaded));
            }
            let all = || table.scenarios.iter().map(|row| &row.comparison);
            let (violations, is_precise) = (
                all().map(|own| own.violations).sum(),
                all().all(|own| own.precise != Some(false)),
            );
            let comparison = table.scenarios[0].comparison.clone();
            Ok(Answer::new(
                violations,
                is_precise,
                RankedComparison {
                    comparison,
                    ranking: Ranking::default(),
                    by_scenario: Some(table),
                    verbose: false,
                },
            ))
        });
        Ok(job.with_real_code(real_code).within(time))
    }
}

/// The rows, and the scenarios that are settings. If `names` has none of one kind, the table gets all of that kind.
fn divide<'a>(
    model: &Model,
    known: &'a [Scenario],
    names: &[String],
    has_settings: bool,
) -> Result<(Vec<Row<'a>>, Vec<&'a Scenario>), Error> {
    let is_row = |scenario: &&Scenario| {
        has_settings || changes_conditions(model, &scenario.model, &scenario.sets)
    };
    let named = names
        .iter()
        .unique()
        .filter(|name| *name != ALL)
        .map(|name| scenarios::find(known, name));
    let (rows, columns): (Vec<_>, Vec<_>) = Error::collect(named)?.into_iter().partition(is_row);
    let (all_rows, all_columns): (Vec<_>, Vec<_>) = known.iter().partition(is_row);
    let wants_all = names.iter().any(|name| name == ALL);
    let rows = if wants_all || rows.is_empty() {
        chain([None], all_rows.into_iter().map(Some)).collect()
    } else {
        rows.into_iter().map(Some).collect()
    };
    Ok((
        rows,
        if wants_all || columns.is_empty() {
            all_columns
        } else {
            columns
        },
    ))
}

/// A setting in a scenario; its own changes win. A model file that has a scenario of that name uses its `own`.
fn in_row(setting: &Wanted, row: Row<'_>, own: &[Scenario]) -> Wanted {
    let scenario = row.map(|scenario| {
        own.iter()
            .find(|own| own.name == scenario.name)
            .unwrap_or(scenario)
    });
    Wanted {
        name: setting.name.clone(),
        input: setting.input,
        sets: [scenario.map_or(&[][..], changes), &setting.sets].concat(),
    }
}

/// The name of the row without a scenario.
fn own_name(model: &Model, known: &[Scenario]) -> String {
    let name = if has_faults(model) {
        "as written"
    } else {
        "no fault"
    };
    if known.iter().any(|scenario| scenario.name == name) {
        format!("({name})")
    } else {
        name.to_owned()
    }
}

fn explain_command(input: &Input, row: Row<'_>, sets: &[Set], seed: Option<u64>) -> String {
    let seed = seed.map(|seed| seed.to_string());
    let (file, sets) = (
        input.file.display().to_string(),
        Vec::from_iter(sets.iter().map(Set::to_string)),
    );
    let scenario = row
        .into_iter()
        .flat_map(|scenario| ["--scenario", &scenario.name]);
    command_line(chain!(
        ["explain", &*file],
        scenario,
        sets.iter().flat_map(|set| ["--set", set]),
        seed.iter().flat_map(|seed| ["--seed", seed])
    ))
}
