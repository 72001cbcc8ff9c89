//! Completes the table of the fixes: today's row, what the fault alone costs, and the file that repeats it.
//!
//! `compare` takes a fix that changes a workload or an SLO for a scenario, so `today.yaml` does not repeat its row.

use super::trial::{Fix, Trial};
use crate::StudyError;
use crate::diagnosis::content::fix_table::FixTable;
use crate::record::advice::Unsaved;
use crate::search::advice::latest;
use itertools::Itertools;
use model::{Document, Set};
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
    rows: &[&Fix],
    has_border: bool,
) -> Result<(), StudyError> {
    let Some(first) = rows.first() else {
        return Ok(());
    };
    let sets = first.change.sets_without_luck();
    table.experiment = Unsaved(experiment(trial, rows));
    table.fault_alone = trial.stress.fault_alone(&sets, &first.cure.row.results)?;
    if has_border {
        table.border = trial
            .stress
            .border(&sets, !first.cure.holds && first.cure.recovery_s.is_some())?;
    }
    Ok(())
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
