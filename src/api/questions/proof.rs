//! A change of a model, with the runs before and after it, as one report.

use crate::request::request;
use crate::{Answer, CompareRequest, Error, Job, Project, Question, Render, Style};
use schemars::JsonSchema;
use serde::Serialize;
use study::Options;
use study::advice::{ModelFile, diff};
use study::compare::{Comparison, Correction};

request! {
    /// Compares the model and the project's changes with an earlier text of it, both as they are assumed. Its report has the change and both runs.
    ProofRequest {
        /// The earlier text.
        before: String,
        /// What was changed, in words.
        changes: Vec<String>,
        /// Known drawbacks and limits of the change.
        caveats: Vec<String>,
        /// The same change in the files that the model was imported from.
        diff: String,
        /// The number of replications of each.
        replications: u32 = 8,
    }
}

/// A model before and after a change.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct Proof {
    comparison: Comparison,
    #[serde(skip)]
    report: String,
}

impl Question for ProofRequest {
    type Result = Proof;

    fn prepare(self, project: &Project) -> Result<Job<Proof>, Error> {
        let now = project.input()?.model(&project.sets)?.model;
        let name = project.file.display().to_string();
        let text = model::edited(&project.text(&project.file)?, &project.sets);
        let text = text
            .ok_or_else(|| Error::input("the changes cannot be written into the model's text"))?;
        let patch = diff(
            ModelFile {
                name: &name,
                text: &self.before,
                sets: &[],
            },
            &text,
        );
        // Settings are named after their files, which stay beside the data that they name.
        let [before, after] =
            ["before.yaml", "after.yaml"].map(|it| project.file.with_file_name(it));
        let mut both = project
            .clone()
            .with_file(&before, self.before)
            .with_file(&after, &*text)
            .with_main(&before);
        both.sets.clear();
        let earlier = both.input()?.model(&[])?.model;
        let (replications, seed) = (Some(self.replications), Some(earlier.run.seed));
        let request = CompareRequest {
            others: vec![after],
            replications,
            as_assumed: true,
            // With Bonferroni, no verdict contradicts the interval that is printed beside it.
            correction: Correction::Bonferroni,
            ..CompareRequest::default()
        };
        let job = request.pairs(&both)?;
        Ok(Job::unsaved(job.warnings.clone(), move |progress| {
            let options = Options {
                replications,
                seed,
                ..Options::default()
            };
            let run = |model| study::run(model, &options, progress);
            let runs = [run(&earlier)?, run(&now)?];
            let mut comparison = job.answer(progress)?.result;
            for setting in &mut comparison.settings {
                setting.file.clone_from(&name);
            }
            // A caveat may come from a search that did try other values.
            if let Some(ranges) = &mut comparison.assumptions {
                ranges.incomplete = Some("these runs use no other values".to_owned());
            }
            let files = [
                ("files.patch", &*self.diff),
                ("model.patch", &*patch),
                ("after.yaml", &*text),
            ];
            let report =
                report::view::proof(&comparison, &runs, [&self.changes, &self.caveats], &files);
            Ok(Answer::new(
                comparison.violations,
                true,
                Proof { comparison, report },
            ))
        }))
    }
}

impl Render for Proof {
    fn page(&self, style: &Style) -> String {
        self.comparison.page(style)
    }

    fn report(&self, _title: Option<&str>) -> Option<String> {
        Some(self.report.clone())
    }
}
