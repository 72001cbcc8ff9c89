//! Changes as advice: several of them as one, also with a policy that the model does not have.

use super::changes::NEW_POLICY;
use super::choice::Chosen;
use crate::search::advice::{Advice, ModelFile, diff};
use crate::search::catalogue::DEPLOYMENTS;
use crate::trials::quantity::number;
use model::{Document, Set, edited};

/// The sets of all changes. Of two values for one path the higher counts, or else the more urgent one. What replaces a
/// map or a list comes before what changes it.
pub(super) fn merged(chosen: &[Chosen]) -> Vec<Set> {
    let mut all: Vec<Set> = Vec::new();
    for set in chosen.iter().flat_map(|it| &it.change.sets) {
        match all.iter_mut().find(|known| known.path == set.path) {
            Some(known) if number(&set.value) > number(&known.value) => *known = set.clone(),
            Some(_) => {}
            None => all.push(set.clone()),
        }
    }
    all.sort_by_key(|set| set.path.matches('.').count().min(2));
    all
}

/// A deployment that was only added to try a rollback is no part of it.
pub(super) fn advice(file: ModelFile<'_>, sets: &[Set]) -> Advice {
    let sets = &Vec::from_iter(sets.iter().filter(|set| set.path != DEPLOYMENTS).cloned());
    let mut advice = Advice::new(file, sets, |_| true);
    if advice.patch.is_none() || sets.iter().any(|set| set.path == "policies") {
        let edit = |text: String, set: &Set| {
            with_policy(&text, set).or_else(|| edited(&text, std::slice::from_ref(set)))
        };
        let text = sets.iter().try_fold(file.text.to_owned(), edit);
        let changed = text.filter(|text| text != file.text);
        advice.patch = changed.map(|text| diff(file, &text));
    }
    advice
}

/// Of a set of all `policies`, adds only the new one, so that the others keep their comments. `None` for another set.
fn with_policy(text: &str, set: &Set) -> Option<String> {
    let policies = Some(&set.value).filter(|_| set.path == "policies")?;
    let (_, layers) = policies.rsplit_once(&format!("{NEW_POLICY}: "))?;
    let (document, path) = (
        Document::new(text.to_owned())?,
        format!("policies.{NEW_POLICY}"),
    );
    Some(document.set(&path, layers.strip_suffix('}')?)?.into_text())
}
