//! Models that are broken at one known service. `BROKEN_MODELS=200` makes a benchmark of this test.

use super::systems::Broken;
use rayon::prelude::*;
use stormglass_study::Diagnosis;

/// Whether the first root cause is at this service, or is held up by it.
fn names(diagnosis: &Diagnosis, service: &str) -> bool {
    let root = diagnosis
        .incidents
        .first()
        .and_then(|incident| incident.root_causes.first());
    let places = root.into_iter().flat_map(|root| {
        root.behind
            .iter()
            .map(|behind| &behind.at)
            .chain([&root.at])
    });
    { places }.any(|place| place.rsplit("->").next().unwrap().split('.').next() == Some(service))
}

#[test]
fn the_broken_service_is_named_and_no_bystander_is_confirmed() {
    let wanted = std::env::var("BROKEN_MODELS").map_or(12, |count| count.parse().unwrap());
    let cases = Vec::from_iter(Broken::harmed().take(wanted));
    let verdicts = cases.par_iter().map(|(seed, broken)| {
        let diagnosis = broken.case().diagnose();
        let triggers = diagnosis
            .incidents
            .iter()
            .flat_map(|incident| &incident.triggers);
        let confirmed = Vec::from_iter(
            triggers
                .filter(|trigger| trigger.confirmed == Some(true))
                .filter_map(|trigger| trigger.path.as_deref()),
        );
        let is_named = names(&diagnosis, &broken.victim);
        let is_framed = confirmed
            .iter()
            .any(|path| ["faults.0", "faults.1"].contains(path));
        let is_unconfirmed = broken.fault.is_some() && !confirmed.contains(&"faults.2");
        if !is_named || is_framed || is_unconfirmed {
            println!(
                "{seed}: {} {:?} {confirmed:?}: {:?}",
                broken.victim,
                broken.fault,
                diagnosis
                    .incidents
                    .first()
                    .map(|incident| &incident.root_causes)
            );
        }
        [!is_named, is_unconfirmed, is_framed].map(usize::from)
    });
    let [unnamed, unconfirmed, framed] =
        verdicts.reduce(|| [0; 3], |a, b| [0, 1, 2].map(|kind| a[kind] + b[kind]));
    println!(
        "of {wanted}: {unnamed} not named, {unconfirmed} faults not confirmed, {framed} bystanders confirmed"
    );
    assert!(20 * unnamed <= wanted && 20 * unconfirmed <= wanted && framed == 0);
}
