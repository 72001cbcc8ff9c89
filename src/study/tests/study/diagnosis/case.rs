//! A model under test.

use model::{Set, Template};
use std::path::Path;
use stormglass_study::cure::confirm_triggers;
use stormglass_study::record::RunRecord;
use stormglass_study::{Diagnosis, Options, Progress, run};

/// A model with changes.
#[derive(Clone)]
pub(crate) struct Case {
    pub(crate) text: String,
    pub(crate) sets: Vec<Set>,
}

impl Case {
    pub(crate) fn of(text: impl Into<String>) -> Self {
        Self {
            text: text.into(),
            sets: Vec::new(),
        }
    }

    pub(crate) fn with(mut self, path: impl Into<String>, value: impl Into<String>) -> Self {
        self.sets.push(Set::new(path.into(), value.into()));
        self
    }

    pub(crate) fn load(&self) -> (Template, model::Loaded) {
        let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../models/case.yaml");
        let read = Template::of_text(self.text.clone(), &path, &Default::default())
            .and_then(|template| Ok((template.loaded(&self.sets)?, template)));
        let (loaded, template) =
            read.unwrap_or_else(|report| panic!("{}", report.render(100, false)));
        (template, loaded)
    }

    pub(crate) fn run(&self) -> RunRecord {
        run(&self.load().1.model, &Options::default(), &Progress::new()).unwrap()
    }

    /// As `explain --no-fixes` makes it.
    pub(crate) fn diagnose(&self) -> Diagnosis {
        let ((template, loaded), record) = (self.load(), self.run());
        confirm_triggers(&template, &loaded, &self.sets, &record, &Progress::new()).unwrap()
    }
}
