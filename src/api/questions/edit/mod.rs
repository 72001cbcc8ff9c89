//! Changes of a model, written into its text.

mod policy;

pub(super) use model::Document;
pub(super) use policy::{Policies, Setting};

use crate::request::request;
use crate::{Answer, Error, Job, Project, Question, Render, Set, Style};
use model::Template;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The id by which a fault is added.
pub(super) const NEW_FAULT: &str = "faults.new";

request! {
    /// Writes changes into the text of the model, and keeps its comments. No file is written.
    EditRequest {
        /// In order.
        changes: Vec<Change>,
    }
}

/// A new value.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct Change {
    /// A path of the model, or an id from its outline.
    pub id: String,
    /// As YAML; an empty text removes the value.
    pub value: String,
}

/// A model with changes. It is valid.
#[derive(Clone, Debug, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct EditedModel {
    /// Its text.
    pub text: String,
}

impl Change {
    /// Gives this id this value.
    pub fn new(id: impl Into<String>, value: impl Into<String>) -> Self {
        let (id, value) = (id.into(), value.into());
        Self { id, value }
    }

    /// Anything else could change more than its place.
    fn is_one_value(&self, project: &Project) -> bool {
        let list = format!("[{}]", self.value.trim());
        let is_yaml = project.template_of(list.clone(), &project.file).is_ok();
        let is_single = |list: Document| list.root().children().len() <= 1;
        is_yaml && !list.contains(['\n', '\r']) && Document::new(list).is_some_and(is_single)
    }

    /// Why it cannot be written. The model may know better what is wrong.
    fn refusal(&self, template: &Template) -> Error {
        let Self { id, value } = self;
        let is_path = !value.is_empty() && id != NEW_FAULT && !id.starts_with("calls.");
        if is_path && let Err(report) = template.loaded(&[Set::new(id, value)]) {
            return report.into();
        }
        let error = Error::input(format!("`{value}` cannot be written here"));
        error.of_key(id).help("change it in the model's text")
    }

    fn write(&self, document: Document) -> Option<Document> {
        let (id, value) = (&*self.id, self.value.trim());
        if let Some((policy, setting)) = Setting::of(id, "policies")
            && document.layers(policy).is_some()
        {
            document.with_setting(policy, setting, value)
        } else if let Some((call, setting)) = Setting::of(id, "calls") {
            let (document, policy) = document.with_policy_for(call)?;
            document.with_setting(&policy, setting, value)
        } else if value.is_empty() {
            document.remove(id)
        } else if id == NEW_FAULT {
            document.insert("faults", usize::MAX, value)
        } else {
            document.set(id, value)
        }
    }
}

impl Question for EditRequest {
    type Result = EditedModel;

    fn prepare(self, project: &Project) -> Result<Job<EditedModel>, Error> {
        let file = &project.file;
        let mut text = project.text(file)?;
        let mut template = project.template_of(text.clone(), file)?;
        for change in &self.changes {
            let document = Document::new(text).filter(|_| change.is_one_value(project));
            let written = document.and_then(|document| change.write(document));
            text = written
                .ok_or_else(|| change.refusal(&template))?
                .into_text();
            template = project.template_of(text.clone(), file)?;
        }
        template.loaded(&project.sets)?;
        let work = |_: &_| Ok(Answer::plain(EditedModel { text }));
        Ok(Job::unsaved(Vec::new(), work))
    }
}

/// The new text.
impl Render for EditedModel {
    fn page(&self, _: &Style) -> String {
        self.text.clone()
    }
}
