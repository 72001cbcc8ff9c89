//! Completes the table of the fixes: their consequences, what the fault alone costs, and the file that repeats it.
//!
//! `compare` takes a fix that changes a workload or an SLO for a scenario, so `today.yaml` does not repeat its row.

use super::trial::{Entry, Trial};
use crate::advice::latest;
use diagnosis::content::fix_table::FixTable;
use itertools::{Itertools, chain};
use model::{Document, NO_CHANGE, Set};
use record::advice::Unsaved;
use record::consequences::{Consequences, TableColumn};
use record::error::StudyError;
use serde_json::Value;
use trials::consequences::Column;
use trials::consequences::consequences_of;
use trials::outcome::Outcome;

const HEADER: &str = "\
# This command compares the fixes as their table does:
#   stormglass compare today.yaml --scenario all
# If the model reads other files, copy this one beside it first.
";

/// After an error, the table has what was measured until then.
pub(super) fn fill(
    table: &mut FixTable,
    trial: &Trial<'_>,
    rows: &[&Entry<'_>],
    has_border: bool,
) -> Result<(), StudyError> {
    let Some(first) = rows.first() else {
        return Ok(());
    };
    let (stress, cure) = (&trial.fixer.stress, first.cure());
    let sets = first.change.sets_without_luck();
    table.consequences = Some(consequences(trial, rows)?);
    table.experiment = Unsaved(experiment(trial, rows));
    table.fault_alone = stress.fault_alone(&sets, &cure.row.results)?;
    if has_border {
        table.border = stress.border(&sets, !cure.holds && cure.recovery_s.is_some())?;
    }
    Ok(())
}

/// The fixes in their order, and then the unchanged model. They also face each standard fault in which one of them has a price.
fn consequences(trial: &Trial<'_>, rows: &[&Entry<'_>]) -> Result<Consequences, StudyError> {
    let (today, faults) = (&trial.fixer.stress.today, &trial.fixer.faults);
    let prices = rows.iter().filter_map(|fix| fix.price.as_ref());
    let priced = Vec::from_iter(prices.map(|it| &it.fault).unique_by(|it| &it.name));
    let fixes = rows
        .iter()
        .zip(1..)
        .map(|(fix, number)| (format!("fix {number}"), &fix.row, fix.change.sets()));
    let mut columns = Vec::new();
    for ((name, row, sets), rank) in
        chain(fixes, [(NO_CHANGE.to_owned(), today, Vec::new())]).zip(1..)
    {
        let readings_in = |scenario: usize, Outcome { variant, .. }: &Outcome<'_>| {
            variant.readings(scenario, variant.compliance().as_ref(), &[])
        };
        let cells = row.outcomes().enumerate();
        let mut readings = Vec::from_iter(cells.flat_map(|(at, it)| readings_in(at, it)));
        for (fault, at) in priced.iter().zip(today.cells.len()..) {
            let outcome = faults.outcome(&sets, fault)?;
            readings.extend(outcome.iter().flat_map(|it| readings_in(at, it)));
        }
        columns.push(Column {
            is_baseline: name == NO_CHANGE,
            heading: TableColumn { name, rank },
            readings,
        });
    }
    let conditions = today.cells.iter().map(|(stress, _)| stress.scenario());
    let scenarios = conditions.chain(priced.iter().map(|fault| &*fault.name));
    let scenarios = scenarios.map(str::to_owned).collect();
    Ok(consequences_of(&columns, scenarios, None, true))
}

fn experiment(Trial { fixer, file, .. }: &Trial<'_>, rows: &[&Entry<'_>]) -> Option<String> {
    let stress = &fixer.stress;
    let conditions = stress.today.cells[1..]
        .iter()
        .map(|(stress, today)| (stress.scenario().to_owned(), today.conditions.sets()));
    let fixes = (1..)
        .zip(rows)
        .map(|(number, fix)| (format!("fix {number}"), fix.change.sets_without_luck()));
    let scenarios = conditions.chain(fixes).map(|(name, sets)| {
        let values = latest(sets.iter())
            .into_iter()
            .map(|set| format!("{}: {}", Value::from(set.path), set.value));
        format!("{name}: {{set: {{{}}}}}", values.format(", "))
    });
    let scenarios = Vec::from_iter(scenarios);
    let in_one_line = format!("{{{}}}", scenarios.join(", "));
    // A comparison needs two replications.
    let own = [
        Set::new("run.replications", stress.replications().max(2).to_string()),
        Set::new("scenarios", &in_one_line),
    ];
    let text = model::edited(file.text, &[file.sets, &own].concat())?;
    // The model's decisions, if it has any, are about the scenarios that were just replaced.
    let without = Document::new(text.clone()).and_then(|it| it.remove("decisions"));
    let text = without.map_or(text, Document::into_text);
    let text = text.replace(
        &format!("\nscenarios:\n  {in_one_line}"),
        &format!("\nscenarios:\n  {}", scenarios.join("\n  ")),
    );
    Some(HEADER.to_owned() + text.trim_start_matches('\u{feff}'))
}
