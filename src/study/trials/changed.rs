//! Where two models differ, as they are written.

use itertools::Itertools;
use model::{Document, Loaded, Set};
use serde_json::Value as Json;

/// Each innermost value that differs as `PATH: OLD → NEW`, in models that were read with these `sets`.
pub fn changed_values<'a>(
    models: [&Loaded; 2],
    sets: impl Iterator<Item = &'a Set>,
) -> Vec<String> {
    Vec::from_iter(changed_paths(models, sets).into_iter().map(|path| {
        let [old, new] = models.map(|model| model.sources.value(&path).unwrap_or("none".into()));
        format!("{path}: {old} → {new}")
    }))
}

/// Their paths. The name of a model is no change, and neither are its variants.
pub fn changed_paths<'a>(models: [&Loaded; 2], sets: impl Iterator<Item = &'a Set>) -> Vec<String> {
    let written = models.into_iter().flat_map(|model| {
        let document = Document::new(model.sources.text().to_owned());
        let sections = document.map(|document| document.root().children());
        sections.into_iter().flatten().map(|(key, _)| key)
    });
    let set = sets.filter_map(|set| Some(set.path.split('.').next()?.to_owned()));
    let sections = written
        .chain(set)
        .unique()
        .filter(|key| !matches!(&**key, "name" | "scenarios" | "decisions"));
    sections.flat_map(|key| below(models, key)).collect()
}

fn below(models: [&Loaded; 2], path: String) -> Vec<String> {
    let keys: Vec<String> = match models.map(|model| model.sources.json(&path)) {
        [old, new] if old == new => return Vec::new(),
        [Some(Json::Object(old)), Some(Json::Object(new))] => {
            old.keys().chain(new.keys()).unique().cloned().collect()
        }
        [Some(Json::Array(old)), Some(Json::Array(new))] if old.len() == new.len() => {
            (0..old.len()).map(|index| index.to_string()).collect()
        }
        _ => return vec![path],
    };
    Vec::from_iter((keys.iter()).flat_map(|key| below(models, format!("{path}.{key}"))))
}
