//! What must not matter to a diagnosis. Names and positions seed the random streams, so only identities are compared.

use super::Case;
use super::systems::Broken;
use itertools::Itertools;
use model::Set;
use rayon::prelude::*;
use stormglass_study::Mechanism;

/// The first root cause with its place, and the labels of the confirmed triggers.
fn identity(case: &Case) -> Option<(Mechanism, String, Vec<String>)> {
    let incident = case
        .diagnose()
        .incidents
        .into_iter()
        .find(|incident| incident.misses_slo)?;
    let root = incident.root_causes.into_iter().next()?;
    let confirmed = incident
        .triggers
        .into_iter()
        .filter(|trigger| trigger.confirmed == Some(true));
    Some((
        root.mechanism,
        root.at,
        Vec::from_iter(confirmed.map(|trigger| trigger.label)),
    ))
}

/// Replaces whole names.
fn renamed(text: &str, old: &str, new: &str) -> String {
    let words = text
        .chars()
        .chunk_by(|letter| letter.is_alphanumeric() || *letter == '_');
    let words = words
        .into_iter()
        .map(|(_, letters)| String::from_iter(letters));
    words
        .map(|word| if word == old { new.to_owned() } else { word })
        .collect()
}

#[test]
fn names_order_and_unused_parts_change_no_diagnosis() {
    let compared = (0..9).into_par_iter().filter_map(|seed| {
        let broken = Broken::new(seed);
        let (case, victim) = (broken.case(), &*broken.victim);
        let (mechanism, place, triggers) = identity(&case)?;
        let reversed = format!("[{}]", broken.faults().iter().rev().join(", "));
        let unused = "{workers: 1, endpoints: {get: [{try: [compute: 9s], timeout: 1s}]}}";
        for same in [
            case.clone().with("faults", reversed),
            case.clone().with("services.unused", unused),
        ] {
            assert_eq!(
                identity(&same),
                Some((mechanism, place.clone(), triggers.clone())),
                "{seed}: {:?}",
                same.sets
            );
        }
        for name in ["config", "deployments"] {
            let rename = |text: &str| renamed(text, victim, name);
            let sets = case
                .sets
                .iter()
                .map(|set| Set::new(rename(&set.path), rename(&set.value)));
            let same = Case {
                text: rename(&case.text),
                sets: sets.collect(),
            };
            let triggers = Vec::from_iter(triggers.iter().map(|label| rename(label)));
            assert_eq!(
                identity(&same),
                Some((mechanism, rename(&place), triggers)),
                "{seed}: {name}"
            );
        }
        Some(seed % 3)
    });
    // Shipped and random models were among them.
    assert_eq!(compared.collect::<Vec<_>>().into_iter().unique().count(), 3);
}

#[test]
fn a_push_and_a_config_fault_have_the_same_diagnosis() {
    let Broken { base, victim, .. } = Broken::new(1);
    let harmful = format!("{{services.{victim}.endpoints.get.0.compute: 5s}}");
    let harmless = "{policies.client.timeout: 3100ms}";
    let pushes = [
        format!("{{at: 10s, set: {harmful}}}"),
        format!("{{at: 5s, set: {harmless}}}"),
    ];
    let as_fault = identity(&base.clone().with(
        "faults",
        format!("[{{at: 10s, config: {{set: {harmful}}}}}]"),
    ));
    assert!(
        as_fault
            .as_ref()
            .is_some_and(|(_, place, triggers)| *place == victim && triggers.len() == 1),
        "{as_fault:?}"
    );
    for order in pushes.iter().permutations(2) {
        let pushes = format!("{{pushes: [{}, {}]}}", order[0], order[1]);
        assert_eq!(identity(&base.clone().with("config", pushes)), as_fault);
    }
}
