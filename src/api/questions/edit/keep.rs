//! Keeps the edits of a model as one of its scenarios.

use super::references::Draft;
use crate::request::request;
use crate::{Error, Project};
use itertools::Itertools;
use model::{Document, WrittenValue};
use std::iter::{empty, successors};
use study::changed_paths;

request! {
    /// Edits that become a scenario.
    KeptEdits {
        /// The name of the scenario.
        name: String,
        /// The text of the model after the edits.
        text: String,
    }
}

impl KeptEdits {
    pub(super) fn write(&self, project: &Project, draft: &mut Draft<'_>) -> Result<(), Error> {
        let (name, path) = (self.name.trim(), format!("scenarios.{}", self.name.trim()));
        let [old, new] = [&draft.text, &self.text].map(|text| Document::new(text.clone()));
        if name.is_empty() || name.contains('.') || old.iter().any(|own| own.get(&path).is_some()) {
            let why = format!("`{name}` cannot be the name of a new scenario");
            return Err(Error::input(why).help("choose one without a dot that no scenario has"));
        }
        let [old, new] = [old, new].map(|own| Some(words(&*own?.get("scenarios")?)));
        if old != new {
            let why = "the scenarios were edited, too, and one scenario cannot change another";
            return Err(Error::input(why).help("undo those edits first"));
        }
        let old = draft.template()?.loaded(&[])?;
        let new = project
            .template_of(self.text.clone(), &project.file)?
            .loaded(&[])?;
        // A set cannot take a key away, so it replaces what is around it.
        let set = |path: &String| {
            let mut outer = successors(Some(&**path), |own| Some(own.rsplit_once('.')?.0));
            let found = outer.find_map(|own| Some((own.to_owned(), new.sources.value(own)?)));
            found.unwrap_or_else(|| {
                let section = path.split('.').next().unwrap_or_default();
                let is_list = old.sources.json(section).is_some_and(|own| own.is_array());
                (
                    section.to_owned(),
                    if is_list { "[]" } else { "{}" }.to_owned(),
                )
            })
        };
        let sets = Vec::from_iter(
            changed_paths([&old, &new], empty())
                .iter()
                .map(set)
                .unique(),
        );
        let is_inside = |path: &str| {
            sets.iter()
                .any(|(own, _)| path.starts_with(&format!("{own}.")))
        };
        let outermost = sets.iter().filter(|(path, _)| !is_inside(path));
        let sets = outermost
            .map(|(path, value)| format!("{path}: {value}"))
            .join(", ");
        if sets.is_empty() {
            return Err(Error::input("the edits change no value of the model"));
        }
        draft.write(&|document| document.set(&path, &format!("{{set: {{{sets}}}}}")))?;
        let template = draft.template()?;
        template.scenarios(&template.loaded(&[])?)?;
        Ok(())
    }
}

/// The keys and values of a part of a text, without its layout.
fn words(value: &WrittenValue) -> String {
    let children = value.children().into_iter();
    let children = children.map(|(key, own)| format!("{key}: {}", words(&own)));
    format!("{}[{}]", value.word(), children.format(", "))
}
