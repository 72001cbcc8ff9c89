//! The result of `capacity`, and the capacities of several designs.

use super::CapacityRequest;
use super::compare::{check_names, destination, inputs, wanted};
use crate::values::values;
use crate::{Answer, Error, ErrorKind, File, Job, Project, Render, Style};
use report::{About, Document};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use study::capacity::Capacity;

/// The highest load that meets the SLOs, with all tested loads; and the same for any other designs.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct CapacityResult {
    #[serde(flatten)]
    baseline: Design,
    /// The designs that it is compared with; absent without any.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    others: Vec<Design>,
}

#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
struct Design {
    /// Its name; absent unless designs are compared.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    design: String,
    #[serde(flatten)]
    capacity: Capacity,
}

impl CapacityResult {
    pub(super) fn of_one(capacity: Capacity) -> Self {
        let design = String::new();
        Self {
            baseline: Design { design, capacity },
            others: Vec::new(),
        }
    }

    /// Each design with its name, the baseline first.
    pub fn designs(&self) -> Vec<(&str, &Capacity)> {
        [&self.baseline]
            .into_iter()
            .chain(&self.others)
            .map(|own| (&*own.design, &own.capacity))
            .collect()
    }

    fn document(&self) -> Document {
        match self.designs()[..] {
            [(_, only)] => report::capacity_document(only),
            ref all => report::designs_document(all),
        }
    }
}

impl CapacityRequest {
    /// Searches the model, the other models and the changed copies. The limit of time is that of all together.
    pub(super) fn of_designs(mut self, project: &Project) -> Result<Job<CapacityResult>, Error> {
        let inputs = inputs(project, &self.others, &self.settings)?;
        let wanted = wanted(&inputs, &project.sets, values(&self.with), &self.settings);
        check_names(&wanted)?;
        let time = self.time.take().as_deref().copied();
        let jobs = Error::collect(wanted.iter().map(|design| {
            let mut own = project.clone().with_main(&inputs[design.input].file);
            own.sets.clone_from(&design.sets);
            self.clone().of_main_model(&own)
        }))?;
        let mut destination = destination(&inputs, &wanted);
        destination.name += "-capacity";
        let warnings = jobs
            .iter()
            .take(1 + self.others.len())
            .flat_map(|job| job.warnings.clone())
            .collect();
        let real_code = BTreeSet::from_iter(jobs.iter().flat_map(|job| job.real_code.clone()));
        Ok(Job::new(warnings, destination, move |progress| {
            let (mut all, mut violations, mut is_precise) = (Vec::<Design>::new(), 0, true);
            for (design, job) in wanted.into_iter().map(|design| design.name).zip(jobs) {
                match (job.answer(progress), all.first_mut()) {
                    (Err(error), Some(first)) if error.kind == ErrorKind::Stopped => first
                        .capacity
                        .warnings
                        .push(format!("stopped before `{design}` was searched")),
                    (answer, _) => {
                        let answer = answer?;
                        (violations, is_precise) =
                            (violations + answer.violations, is_precise && answer.precise);
                        all.push(Design {
                            design,
                            capacity: answer.result,
                        });
                    }
                }
            }
            Ok(Answer::new(
                violations,
                is_precise,
                CapacityResult {
                    baseline: all.remove(0),
                    others: all,
                },
            ))
        })
        .with_real_code(real_code)
        .within(time))
    }
}

impl Render for CapacityResult {
    fn page(&self, style: &Style) -> String {
        self.document().page(style)
    }

    fn markdown(&self) -> String {
        self.document().markdown()
    }

    fn files(&self) -> Result<Vec<File>, Error> {
        Ok(match self.designs()[..] {
            [("", only)] => report::capacity_files(only)?,
            ref named => report::designs_files(named)?,
        })
    }

    fn report(&self, title: Option<&str>) -> Option<String> {
        Some(self.document().html(&About::titled(title)))
    }
}
