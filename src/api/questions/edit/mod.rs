//! Changes of a model, written into its text.

mod cache;
mod drawing;
mod keep;
mod layout;
mod policy;
mod rate_limit;
mod references;
mod time;

pub(super) use layout::unfolded;
pub(super) use model::Document;
pub(super) use policy::{Policies, Setting};
pub(super) use rate_limit::{RATE_LIMIT, rate_of};
pub(super) use time::own_time;

use crate::request::request;
use crate::{Answer, Error, Job, Project, Question, Render, Set, Style};
use keep::KeptEdits;
use model::{Template, WrittenValue};
use references::Draft;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The id by which a fault is added.
pub(super) const NEW_FAULT: &str = "faults.new";

request! {
    /// Writes changes into the text of the model, and keeps its comments. No file is written.
    EditRequest {
        /// In order.
        changes: Vec<Change>,
        /// First adds a scenario that leads from the model to an edited text of it.
        keep: Option<KeptEdits>,
    }
}

/// A new value.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct Change {
    /// A path of the model, or an id from its outline. Or `add`, `connect`, `disconnect`, `rename` or `remove`, a space, and a
    /// part such as `services.web`.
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
    /// What had to go with a part that was removed.
    pub removed: Vec<String>,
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
        let is_path =
            !value.is_empty() && id != NEW_FAULT && !id.starts_with("calls.") && !id.contains(' ');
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
            document.with_setting(policy, setting, if value == "null" { "" } else { value })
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
        let mut draft = Draft::of(project)?;
        let original = draft.text.clone();
        if let Some(kept) = &self.keep {
            kept.write(project, &mut draft)?;
        }
        for change in &self.changes {
            let template = draft.template()?;
            let document =
                Document::new(draft.text.clone()).filter(|_| change.is_one_value(project));
            let document = document.ok_or_else(|| change.refusal(&template))?;
            match change
                .id
                .split_once(' ')
                .filter(|(verb, _)| !verb.contains('.'))
            {
                Some((RATE_LIMIT, path)) => draft.write(&|document| {
                    rate_limit::with_rate(document, path, change.value.trim())
                })?,
                Some((verb, part)) => draft.draw(verb, part, change.value.trim())?,
                None => {
                    let written = change.write(document);
                    draft.text = written
                        .ok_or_else(|| change.refusal(&template))?
                        .into_text();
                }
            }
        }
        draft.template()?.loaded(&project.sets)?;
        let (text, removed) = (unfolded(&original, &draft.text), draft.removed);
        let work = |_: &_| Ok(Answer::plain(EditedModel { text, removed }));
        Ok(Job::unsaved(Vec::new(), work))
    }
}

/// The paths of the values at and below `path` that pass a test, in the order of the text.
pub(super) fn find(
    document: &Document,
    path: &str,
    is_wanted: &dyn Fn(&WrittenValue) -> bool,
) -> Vec<String> {
    let mut open = Vec::from_iter(document.get(path).map(|node| (path.to_owned(), node)));
    let mut found = Vec::new();
    while let Some((path, node)) = open.pop() {
        let children = node.children().into_iter().rev();
        open.extend(children.map(|(key, child)| (format!("{path}.{key}"), child)));
        found.extend(is_wanted(&node).then_some(path));
    }
    found
}

/// The new text.
impl Render for EditedModel {
    fn page(&self, _: &Style) -> String {
        self.text.clone()
    }
}
