//! Runs decisions: each setting in each scenario.

use super::RankedComparison;
use super::compare::{CompareRequest, Wanted, check_names};
use super::decision::{Decision, Row, RowKind};
use crate::project::{Input, ranges};
use crate::{Answer, Destination, Error, ErrorKind, Job, Progress, Set};
use itertools::{Itertools, chain};
use model::Loaded;
use study::assumptions::{Assumed, of_comparison, other_choices};
use study::compare::{ComparePlan, Comparison};
use study::{DecisionContext, PlannedRow, Ranking, ScenarioTable, command_line};

/// A decision whose models were read.
struct Planned {
    decision: Decision,
    rows: Vec<PlannedRow>,
    /// By row, and then by setting.
    cells: Vec<Vec<(Wanted, Loaded)>>,
    context: DecisionContext,
    plan: ComparePlan,
    may_add_runs: bool,
}

impl CompareRequest {
    /// Answers one decision or more. All settings have the changes `sets`, and the `command` repeats it.
    pub(super) fn job(
        self,
        inputs: Vec<Input>,
        decisions: Vec<Decision>,
        sets: &[Set],
        command: Option<String>,
    ) -> Result<Job<RankedComparison>, Error> {
        let destination = Destination {
            name: match &decisions[..] {
                [one] => one.folder.clone(),
                _ => format!("{}-decisions", super::compare::stem(&inputs[0].file)),
            },
            from: inputs
                .iter()
                .map(|input| input.file.display().to_string())
                .collect(),
            ..Destination::default()
        };
        let mut planned: Vec<_> = decisions
            .into_iter()
            .map(|it| self.planned(it, &inputs, sets))
            .try_collect()?;
        planned
            .iter_mut()
            .for_each(|it| it.context.command.clone_from(&command));
        let models = planned.iter().flat_map(|it| it.cells.iter().flatten());
        let real_code = crate::real_code::of(models.map(|(_, loaded)| &loaded.model));
        let (warnings, time) = (
            inputs.iter().flat_map(Input::warnings).collect(),
            self.time.as_deref().copied(),
        );
        let job = Job::new(warnings, destination, move |progress| {
            self.answer_all(&planned, &inputs, progress)
        });
        Ok(job.with_real_code(real_code).within(time))
    }

    fn planned(
        &self,
        decision: Decision,
        inputs: &[Input],
        sets: &[Set],
    ) -> Result<Planned, Error> {
        let (mut rows, mut cells) = (Vec::new(), Vec::new());
        for (row, wanted) in decision.rows.iter().zip(decision.cells(inputs, sets)?) {
            let loaded = Error::collect(
                wanted
                    .iter()
                    .map(|cell| inputs[cell.input].model(&cell.sets)),
            )?;
            rows.push(PlannedRow {
                name: row.name.clone(),
                explain: explain_command(&inputs[0], row, &wanted[0], self.seed),
                settings: Vec::from_iter(
                    wanted
                        .iter()
                        .zip(&loaded)
                        .map(|(cell, loaded)| cell.setting(inputs, loaded)),
                ),
                role: row.role,
            });
            cells.push(Vec::from_iter(wanted.into_iter().zip(loaded)));
        }
        let (plan, may_add_runs) = self.plan(&rows[0].settings[0].model)?;
        if rows.len() == 1 || decision.settings.len() > 1 {
            check_names(&decision.settings)?;
        }
        let context = decision.context(inputs, sets, &cells)?;
        Ok(Planned {
            decision,
            rows,
            cells,
            context,
            plan,
            may_add_runs,
        })
    }

    fn answer_all(
        &self,
        all: &[Planned],
        inputs: &[Input],
        progress: &Progress,
    ) -> Result<Answer<RankedComparison>, Error> {
        let mut done = Vec::new();
        for planned in all {
            match self.answer(planned, inputs, progress) {
                Err(error) if error.kind == ErrorKind::Stopped && !done.is_empty() => break,
                answered => done.push(answered?),
            }
        }
        let left = all[done.len()..]
            .iter()
            .filter_map(|it| it.context.decision.as_ref())
            .join("`, `");
        if let Some(context) = done[0].context.as_mut().filter(|_| !left.is_empty()) {
            context
                .added
                .push(format!("It was stopped before the decisions `{left}`."));
        }
        let violations = done
            .iter()
            .flat_map(RankedComparison::rows)
            .map(|row| row.violations)
            .sum();
        let is_precise = done
            .iter()
            .flat_map(RankedComparison::rows)
            .all(|row| row.precise != Some(false));
        let result = match all.len() {
            1 => done.remove(0),
            _ => RankedComparison {
                decisions: done.clone(),
                ..done.remove(0)
            },
        };
        Ok(Answer::new(violations, is_precise, result))
    }

    fn answer(
        &self,
        planned: &Planned,
        inputs: &[Input],
        progress: &Progress,
    ) -> Result<RankedComparison, Error> {
        let assumed = Vec::from_iter(planned.cells.iter().map(|cells| {
            let each = cells
                .iter()
                .map(|(cell, loaded)| (&inputs[cell.input].template, &cell.sets[..], loaded));
            Assumed::compared(&Vec::from_iter(each))
        }));
        let complete = |row: usize, comparison: &mut Comparison| {
            let cells = &planned.cells[row];
            let found = ranges(&assumed[row], self.as_assumed, progress, || {
                of_comparison(&assumed[row], comparison, assumed.len(), progress)
            });
            comparison.set_assumptions(found);
            comparison.warnings.splice(
                ..0,
                crate::range::doubts(cells.iter().map(|(_, loaded)| loaded)),
            );
        };
        let (table, mut consequences) = ScenarioTable::of(
            &planned.rows,
            &planned.plan,
            planned.may_add_runs,
            progress,
            &complete,
        )?;
        if !planned.decision.has_baseline {
            consequences.forget_baseline();
        }
        let (other_choices, are_all_tried) = if self.as_assumed {
            (Vec::new(), true)
        } else {
            other_choices(&table, (&planned.rows, &assumed), &planned.plan, progress)
        };
        let context = DecisionContext {
            other_choices,
            has_untried_values: !are_all_tried,
            ..planned.context.clone()
        };
        let comparison = table.scenarios[0].comparison.clone();
        let (ranking, by_scenario) = match &planned.decision.rows[..] {
            [row] => {
                let models = planned.rows[0].settings.iter().map(|it| &it.model);
                let instances = models.map(|model| {
                    model
                        .services
                        .iter()
                        .map(|it| u64::from(it.instances))
                        .sum()
                });
                let scenario = matches!(row.kind, RowKind::Scenario(_)).then(|| row.name.clone());
                (
                    Ranking::of(table, &Vec::from_iter(instances), scenario),
                    None,
                )
            }
            _ => (Ranking::default(), Some(table)),
        };
        Ok(RankedComparison {
            comparison,
            ranking,
            by_scenario,
            consequences: Some(consequences),
            context: Some(context),
            decisions: Vec::new(),
            verbose: self.verbose,
        })
    }
}

/// The command that diagnoses the first setting of a row.
fn explain_command(input: &Input, row: &Row, first: &Wanted, seed: Option<u64>) -> String {
    let seed = seed.map(|seed| seed.to_string());
    let file = input.file.display().to_string();
    let sets = Vec::from_iter(first.sets[row.sets().len()..].iter().map(Set::to_string));
    let scenario = matches!(row.kind, RowKind::Scenario(_)).then_some(["--scenario", &row.name]);
    command_line(chain!(
        ["explain", &*file],
        scenario.into_iter().flatten(),
        sets.iter().flat_map(|set| ["--set", set]),
        seed.iter().flat_map(|seed| ["--seed", seed])
    ))
}
