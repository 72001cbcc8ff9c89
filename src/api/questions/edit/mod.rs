//! Changes of a model, written into its text.

mod cache;
mod drawing;
mod entries;
pub mod layout;
mod policy;
mod rate_limit;
mod references;
pub mod time;

pub use entries::Entry;
pub(super) use model::Document;
pub(super) use policy::{Policies, Setting};
pub(super) use rate_limit::{RATE_LIMIT, rate_of};
pub(super) use time::own_time;

use crate::request::request;
use crate::{Answer, Error, Job, Project, Question, Render, Set, Style};
use layout::unfolded;
use model::{Template, VariantName, WrittenValue};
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
        /// The scenario or the option that gets the changes. Without one the model gets them, and all of those follow it.
        within: Option<Entry>,
    }
}

/// A new value.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct Change {
    /// A path of the model, or an id from its outline. Or `add`, `connect`, `disconnect`, `rename` or `remove`, a space, and a
    /// part such as `services.web`. `set PATH` does what `--set` does, and `entry VERB` concerns the entry of `within` itself.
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
    /// What had to go with a part, a step or a layer that was removed.
    pub removed: Vec<String>,
}

impl Change {
    /// Gives this id this value.
    pub fn new(id: impl Into<String>, value: impl Into<String>) -> Self {
        let (id, value) = (id.into(), value.into());
        Self { id, value }
    }

    fn verb_and_part(&self) -> Option<(&str, &str)> {
        self.id
            .split_once(' ')
            .filter(|(verb, _)| !verb.contains('.'))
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
        let mut draft = Draft::new(project, project.text(&project.file)?);
        let original = draft.text.clone();
        let variant = self.within.as_ref().and_then(Entry::variant);
        for change in &self.changes {
            match (change.id.strip_prefix("entry "), &self.within, &variant) {
                (Some(verb), Some(entry), _) => {
                    draft.change_entry(entry, verb, change.value.trim())?
                }
                (_, _, Some(variant)) => draft.change_variant(variant, change)?,
                _ => draft.change_model(change)?,
            }
        }
        let template = draft.template()?;
        let loaded = template.loaded(&project.sets)?;
        if self.changes.iter().any(|it| !it.id.starts_with("entry ")) {
            let all = draft
                .document()?
                .variant_names()
                .into_iter()
                .zip(template.each_scenario(&loaded));
            for (_, changed) in all.filter(|(name, _)| variant.as_ref() == Some(name)) {
                template.loaded(&changed?.sets)?;
            }
        }
        let (text, removed) = (unfolded(&original, &draft.text), draft.removed);
        let work = |_: &_| Ok(Answer::plain(EditedModel { text, removed }));
        Ok(Job::unsaved(Vec::new(), work))
    }
}

impl Draft<'_> {
    fn change(&mut self, change: &Change) -> Result<(), Error> {
        let (template, value) = (self.template()?, change.value.trim());
        if !change.is_one_value(self.project) {
            return Err(change.refusal(&template));
        }
        match change.verb_and_part() {
            Some(("set", path)) => self.write(&|document| document.set(path, value)),
            Some((RATE_LIMIT, path)) => {
                self.write(&|document| rate_limit::with_rate(document, path, value))
            }
            Some((verb, part)) => self.draw(verb, part, value),
            None => self
                .write(&|document| change.write(document))
                .map_err(|_| change.refusal(&template)),
        }
    }

    /// Scenarios and options follow the change.
    fn change_model(&mut self, change: &Change) -> Result<(), Error> {
        let (old, verb) = (
            self.document()?,
            change.verb_and_part().map(|(verb, _)| verb),
        );
        let known_errors =
            matches!(verb, Some("remove" | "disconnect")).then(|| self.errors_of_variants());
        self.change(change)?;
        // A new name has already reached them.
        if verb != Some("rename") {
            let (new, gone) = self
                .document()?
                .with_variants_following(&old)
                .ok_or_else(references::refusal)?;
            self.text = new.into_text();
            self.removed.extend(
                gone.iter()
                    .map(|(variant, path)| format!("`{path}` of {variant}")),
            );
        }
        known_errors.map_or(Ok(()), |known| self.prune_variants(&known))
    }

    /// Changes a copy of the model as the variant has it, and writes the difference into the variant.
    fn change_variant(&mut self, variant: &VariantName, change: &Change) -> Result<(), Error> {
        let document = self.document()?;
        if let Some(("rename", part)) = change.verb_and_part()
            && document.get(part).is_some()
        {
            let why = format!("{variant} cannot rename a part of the model");
            return Err(Error::input(why).help("select the model, and rename it there"));
        }
        let missing = || Error::input(format!("{variant} does not apply to the model"));
        let mut copy = Self::new(
            self.project,
            document.text_of_variant(variant).ok_or_else(missing)?,
        );
        copy.change(change)?;
        let wanted = copy.document()?;
        self.removed.extend(copy.removed);
        self.write(&|document| document.with_variant(variant, &wanted))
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
