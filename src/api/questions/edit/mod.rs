//! Changes of a model, written into its text.

mod policy;

pub(super) use model::Document;
pub(super) use policy::{Policies, Setting};

use crate::question::request;
use crate::{Answer, Destination, Error, Job, Project, Question, Render, Set, Style};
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
            let Some(written) = document.and_then(|document| change.write(document)) else {
                let error = Error::input(format!("`{}` cannot be written here", change.value));
                let error = error
                    .of_key(&change.id)
                    .help("change it in the model's text");
                // The model may know better what is wrong.
                let is_path = !change.value.is_empty()
                    && change.id != NEW_FAULT
                    && !change.id.starts_with("calls.");
                let as_set = is_path.then(|| {
                    template
                        .loaded(&[Set::new(&change.id, &change.value)])
                        .err()
                });
                return Err(as_set.flatten().map_or(error, Error::from));
            };
            text = written.into_text();
            template = project.template_of(text.clone(), file)?;
        }
        template.loaded(&project.sets)?;
        let work = |_: &_| Ok(Answer::plain(EditedModel { text }));
        Ok(Job::new(Vec::new(), Destination::default(), work))
    }
}

/// The new text.
impl Render for EditedModel {
    fn page(&self, _: &Style) -> String {
        self.text.clone()
    }
}
