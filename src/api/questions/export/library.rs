//! Advice about policies, queues and discovery in the keys of the libraries that their presets name.

use crate::Set;
use crate::project::Input;
use import::{LibraryChange, eureka_change, kafka_change, library_changes};
use model::{Loaded, MessageQueue, effective_layers};
use std::collections::BTreeSet;
use study::advice::{Advice, ByHand, LibraryBlock};

/// `sets` are those of the question.
pub(super) fn add_to(advice: &mut Advice, input: &Input, sets: &[Set]) {
    if advice.sets().iter().any(|set| {
        set.path.starts_with("policies")
            || set.path.starts_with("queues")
            || set.path.contains(".discovery")
    }) && let Ok(before) = input.template.loaded(sets)
        && let Ok(after) = input.template.loaded(advice.sets())
    {
        let policies = 0..after.model.policies.len();
        let queues = after.model.queues.iter();
        advice.library = policies
            .flat_map(|policy| blocks(&before, &after, policy))
            .chain(queues.filter_map(|queue| queue_block(&before, &after, queue)))
            .chain(discovery_block(&before, &after))
            .collect();
    }
}

fn blocks(before: &Loaded, after: &Loaded, policy: usize) -> Vec<LibraryBlock> {
    let (model, name) = (&after.model, &after.model.policies[policy].name);
    let [old, new] =
        [before, after].map(|loaded| effective_layers(&loaded.model, name).unwrap_or_default());
    if old == new {
        return Vec::new();
    }
    let calls = model::call_sites(model)
        .into_iter()
        .filter(|call| call.policy == Some(policy));
    let services =
        BTreeSet::from_iter(calls.map(|call| &*model.services[call.target.service].name));
    let changes = library_changes(&old, &new, &Vec::from_iter(services));
    changes
        .into_iter()
        .map(|change| block(name, change))
        .collect()
}

fn queue_block(before: &Loaded, after: &Loaded, queue: &MessageQueue) -> Option<LibraryBlock> {
    let path = format!("queues.{}", queue.name);
    let [old, new] = [before, after].map(|loaded| loaded.sources.json(&path).unwrap_or_default());
    let change = kafka_change(&old, &new).filter(|_| queue.is_kafka);
    Some(block(&queue.name, change?))
}

fn discovery_block(before: &Loaded, after: &Loaded) -> Option<LibraryBlock> {
    let services = after.model.services.iter().map(|service| {
        let path = format!("services.{}.discovery", service.name);
        let [old, new] =
            [before, after].map(|loaded| loaded.sources.json(&path).unwrap_or_default());
        (&*service.name, old, new)
    });
    Some(block("", eureka_change(&Vec::from_iter(services))?))
}

fn block(name: &str, change: LibraryChange) -> LibraryBlock {
    let mut block = LibraryBlock::default();
    name.clone_into(&mut block.policy);
    change.library.clone_into(&mut block.library);
    block.yaml = change.yaml;
    block.by_hand = change.by_hand.into_iter().map(by_hand).collect();
    block
}

pub(super) fn by_hand(note: import::Note) -> ByHand {
    let mut by_hand = ByHand::default();
    (by_hand.value, by_hand.why) = (note.about, note.text);
    by_hand
}
