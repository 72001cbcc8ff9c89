//! Advice about policies in the keys of the libraries that their presets name.

use crate::Set;
use crate::project::Input;
use import::internal::library_changes;
use model::Loaded;
use model::internal::effective_layers;
use std::collections::BTreeSet;
use study::advice::{Advice, ByHand, LibraryBlock};

/// `sets` are those of the question.
pub(super) fn add_to(advice: &mut Advice, input: &Input, sets: &[Set]) {
    if advice
        .sets()
        .iter()
        .any(|set| set.path.starts_with("policies"))
        && let Ok(before) = input.template.loaded(sets)
        && let Ok(after) = input.template.loaded(advice.sets())
    {
        let policies = 0..after.model.policies.len();
        advice.library = policies
            .flat_map(|policy| blocks(&before, &after, policy))
            .collect();
    }
}

fn blocks(before: &Loaded, after: &Loaded, policy: usize) -> Vec<LibraryBlock> {
    let (model, name) = (&after.model, &after.model.policies[policy].name);
    let [old, new] =
        [before, after].map(|loaded| effective_layers(loaded, name).unwrap_or_default());
    if old == new {
        return Vec::new();
    }
    let calls = model::internal::call_sites(model)
        .into_iter()
        .filter(|call| call.policy == Some(policy));
    let services =
        BTreeSet::from_iter(calls.map(|call| &*model.services[call.target.service].name));
    let mut blocks = Vec::new();
    for change in library_changes(&old, &new, &Vec::from_iter(services)) {
        let mut block = LibraryBlock::default();
        block.policy.clone_from(name);
        change.library.clone_into(&mut block.library);
        block.yaml = change.yaml;
        block.by_hand = change.by_hand.into_iter().map(by_hand).collect();
        blocks.push(block);
    }
    blocks
}

pub(super) fn by_hand(note: import::Note) -> ByHand {
    let mut by_hand = ByHand::default();
    (by_hand.value, by_hand.why) = (note.about, note.text);
    by_hand
}
