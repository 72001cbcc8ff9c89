//! The faults that any change of a service must face, whatever `failure_rates` say.

use super::{Entry, Level, Stage, Way, surging};
use clock::Duration;
use model::{Loaded, Model, Place, ServiceId, Set};

pub(crate) const SLOW: Way = Way::Slow(5.0);
/// A full garbage collection, which a hasty failure detector takes for a crash.
const BRIEF_PAUSE: Duration = Duration::from_millis(600);

/// `None` if no workload can surge.
pub(crate) fn double_load(model: &Model) -> Option<Entry> {
    let all = surging(model);
    (!all.is_empty()).then(|| Entry::surge(model, &all, 2.0))
}

/// Their names and their sets.
pub(crate) fn faults_of_service(loaded: &Loaded, service: ServiceId) -> Vec<(String, Vec<Set>)> {
    let (model, stage) = (&loaded.model, Stage::of(loaded, Level::Peak));
    let own = &model.services[service];
    let instance = Place::Instance(service, if own.has_leader() { Place::LEADER } else { 0 });
    let of_instance =
        [Way::Silent, Way::Paused(Some(BRIEF_PAUSE))].map(|way| Entry::at(model, instance, way));
    let of_service =
        [SLOW, Way::Failing(0.2)].map(|way| Entry::at(model, Place::Service(service), way));
    let of_instance = of_instance.into_iter().filter(|_| own.instances > 1);
    Vec::from_iter(
        of_instance
            .chain(of_service)
            .chain(double_load(model))
            .map(|entry| {
                let length = stage.brief(model, Some(&entry));
                (
                    entry.label(),
                    stage.passing(Some(&entry), stage.onset, length).sets(),
                )
            }),
    )
}
