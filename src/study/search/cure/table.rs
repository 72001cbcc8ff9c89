//! Completes the table of the fixes: their consequences, what the fault alone costs, and the file that repeats it.
//!
//! `compare` takes a fix that changes a workload or an SLO for a scenario, so `today.yaml` does not repeat its row.

use super::trial::{Entry, Fix, Trial};
use crate::StudyError;
use crate::diagnosis::content::fix_table::FixTable;
use crate::record::advice::Unsaved;
use crate::record::consequences::{Consequences, TableColumn};
use crate::search::advice::latest;
use crate::trials::consequences::Column;
use itertools::Itertools;
use model::{Document, NO_CHANGE, Set};
use serde_json::Value;

const HEADER: &str = "\
# This command compares the fixes as their table does:
#   stormglass compare today.yaml --scenario all
# If the model reads other files, copy this one beside it first.
";

/// After an error, the table has what was measured until then.
pub(super) fn fill(
    table: &mut FixTable,
    trial: &Trial<'_>,
    entries: &[&Entry<'_>],
    has_border: bool,
) -> Result<(), StudyError> {
    let rows = &Vec::from_iter(entries.iter().map(|entry| &entry.change));
    let Some(first) = rows.first() else {
        return Ok(());
    };
    let sets = first.change.sets_without_luck();
    table.consequences = Some(consequences(trial, entries));
    table.experiment = Unsaved(experiment(trial, rows));
    table.fault_alone = trial.stress.fault_alone(&sets, &first.cure.row.results)?;
    if has_border {
        table.border = trial
            .stress
            .border(&sets, !first.cure.holds && first.cure.recovery_s.is_some())?;
    }
    Ok(())
}

/// The fixes in their order, and then the unchanged model.
fn consequences(trial: &Trial<'_>, entries: &[&Entry<'_>]) -> Consequences {
    let today = &trial.stress.today;
    let fixes = entries
        .iter()
        .zip(1..)
        .map(|(entry, number)| (format!("fix {number}"), &entry.row));
    let columns =
        fixes
            .chain([(NO_CHANGE.to_owned(), today)])
            .zip(1..)
            .map(|((name, row), rank)| {
                let cells = row.outcomes().enumerate();
                let readings = cells.flat_map(|(at, it)| {
                    it.variant
                        .readings(at, it.variant.compliance().as_ref(), &[])
                });
                Column {
                    is_baseline: name == NO_CHANGE,
                    heading: TableColumn { name, rank },
                    readings: readings.collect(),
                }
            });
    let conditions = today
        .cells
        .iter()
        .map(|(stress, _)| stress.scenario().to_owned());
    Consequences::of(&Vec::from_iter(columns), conditions.collect(), None, true)
}

fn experiment(Trial { stress, file, .. }: &Trial<'_>, rows: &[&Fix]) -> Option<String> {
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
