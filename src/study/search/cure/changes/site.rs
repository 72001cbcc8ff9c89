//! What a recipe needs to write a lever: its owner's value, and the rules on state and writes.

use super::owner::{Owner, Part};
use super::software::{self, Balancing, Software};
use crate::cure::change::{Caveat, Edit, Fact, Lever, Moved, Prior, listed};
use crate::cure::leads::Leads;
use diagnosis::Effort;
use itertools::Itertools;
use model::{
    EndpointKind, Loaded, Model, ServiceId, Set, Target, effective_value, endpoint_kind,
    is_stateful, timeline,
};
use serde_json::Value;

/// An owner with its value in the model.
pub(super) struct Site<'a> {
    pub(super) loaded: &'a Loaded,
    pub(super) model: &'a Model,
    pub(super) leads: &'a Leads,
    pub(super) owner: Owner,
    /// A service is without its endpoints, and presets are spelled out.
    pub(super) value: Value,
}

impl<'a> Site<'a> {
    pub(super) fn new(loaded: &'a Loaded, leads: &'a Leads, owner: Owner) -> Self {
        let mut value = effective_value(&loaded.model, &loaded.sources, &owner.path);
        if let (Part::Service(_) | Part::ThirdParty(_), Some(Value::Object(keys))) =
            (&owner.part, &mut value)
        {
            keys.remove("endpoints");
        }

        let (model, value) = (&loaded.model, value.unwrap_or_default());
        Self {
            loaded,
            model,
            leads,
            owner,
            value,
        }
    }

    /// What makes its calls, or chooses among its instances.
    pub(super) fn software(&self) -> &'static Software {
        self.owner.software.unwrap_or(&software::ANY)
    }

    pub(super) fn balancing(&self) -> Balancing {
        self.software().balancing.unwrap_or(software::ANY_BALANCING)
    }

    /// Sets a key below the owner.
    pub(super) fn set(&self, key: &str, value: impl ToString) -> Set {
        Set::new(format!("{}.{key}", self.owner.path), value.to_string())
    }

    /// A lever with these amounts, of which the middle one is tried first. The catalogue gives it its id.
    pub(super) fn lever(&self, rungs: impl IntoIterator<Item = Edit>) -> Lever {
        let rungs = Vec::from_iter(
            rungs
                .into_iter()
                .filter(|edit| !edit.sets.is_empty())
                .dedup_by(|a, b| a.sets == b.sets),
        );
        Lever {
            owner: self.owner.path.clone(),
            subject: self.owner.subject.clone(),
            places: self.owner.places.clone(),
            probe: rungs.len().saturating_sub(1) / 2,
            rungs,
            ..Lever::default()
        }
    }

    /// A lever without amounts.
    pub(super) fn switch(
        &self,
        before: impl Into<String>,
        after: impl Into<String>,
        sets: impl IntoIterator<Item = Set>,
    ) -> Lever {
        self.lever([edit(before, after, sets)])
    }

    /// Lets a lever that adds independent instances say what it assumes; `None` if the service holds data.
    pub(super) fn cloning(&self, service: ServiceId, lever: Lever) -> Option<Lever> {
        let name = &self.model.services[service].name;
        match is_stateful(self.model, service) {
            Some(is_stateful) => (!is_stateful).then_some(lever),
            None => Some(lever.but(Caveat::Unknown(Fact::Stateless, vec![name.clone()]))),
        }
    }

    /// The same for a lever that is right only for calls which read.
    pub(super) fn reading(&self, targets: &[Target], mut lever: Lever) -> Option<Lever> {
        let (writes, unknown) = self.beyond(targets, EndpointKind::Read);
        lever
            .caveats
            .extend(unknown.map(|names| Caveat::Unknown(Fact::Reads, names)));
        writes.is_none().then_some(lever)
    }

    /// The same for one that repeats calls. Of a write, it becomes a change of code that first makes the write idempotent.
    pub(super) fn repeating(&self, targets: &[Target], mut lever: Lever) -> Lever {
        match self.beyond(targets, EndpointKind::IdempotentWrite) {
            (Some(writes), _) => {
                let writes = listed(writes.iter().map(|name| format!("`{name}`")).collect());
                for edit in &mut lever.rungs {
                    edit.words[0] = format!("make {writes} idempotent, and {}", edit.words[0]);
                }
                Lever {
                    effort: Effort::Code,
                    ..lever
                }
            }
            (_, Some(unknown)) => lever.but(Caveat::Unknown(Fact::Idempotent, unknown)),
            _ => lever,
        }
    }

    /// The names of the endpoints that are of a later kind than this, and of those whose kind is not known.
    fn beyond(
        &self,
        targets: &[Target],
        most: EndpointKind,
    ) -> (Option<Vec<String>>, Option<Vec<String>>) {
        let names = |counts: &dyn Fn(Option<EndpointKind>) -> bool| {
            let own = targets
                .iter()
                .filter(|target| counts(endpoint_kind(self.model, **target)));
            let names = Vec::from_iter(own.map(|target| self.model.target_name(*target)));
            (!names.is_empty()).then_some(names)
        };
        (
            names(&|kind| kind > Some(most)),
            names(&|kind| kind.is_none()),
        )
    }

    /// A service that holds data and has one worker probably has one thread by design, as Redis does.
    pub(super) fn is_single_threaded(&self, service: ServiceId) -> bool {
        self.model.services[service].workers == 1 && is_stateful(self.model, service) == Some(true)
    }

    /// Whether a fault, a release or a config change targets a service, so that a copy of it would only escape that.
    pub(super) fn is_singled_out(&self, service: ServiceId) -> bool {
        timeline(self.model)
            .iter()
            .any(|event| event.target == Some(service) && !event.id.is_load())
    }
}

impl Lever {
    pub(super) fn but(mut self, caveat: Caveat) -> Self {
        self.caveats.push(caveat);
        self
    }

    /// Says that a recipe gives a key of its owner another value than `today`.
    pub(super) fn moving(self, site: &Site<'_>, key: &str, today: impl ToString) -> Self {
        let path = format!("{}.{key}", site.owner.path);
        let stated = site.loaded.sources.value(&path);
        Self {
            prior: if stated.is_some() {
                Prior::Stated
            } else {
                self.prior
            },
            moves: Some(Moved {
                path,
                key: key.to_owned(),
                value: stated.unwrap_or_else(|| today.to_string()),
                preset: None,
            }),
            ..self
        }
    }

    pub(super) fn at(self, places: Vec<String>) -> Self {
        Self { places, ..self }
    }
}

/// The words stand before and after the name of the owner.
pub(super) fn edit(
    before: impl Into<String>,
    after: impl Into<String>,
    sets: impl IntoIterator<Item = Set>,
) -> Edit {
    Edit {
        words: [before.into(), after.into()],
        sets: sets.into_iter().collect(),
        reach: 1.0,
    }
}

/// Whether another workload has a higher SLO for its availability, or has an SLO while this one has none.
pub(super) fn is_minor(model: &Model, workload: usize) -> bool {
    let rank = |id: usize| {
        let slo = model.slo.of_workload(id);
        (
            slo.availability.is_some() || !slo.latency.is_empty(),
            slo.availability,
        )
    };
    (0..model.workloads.len()).any(|other| rank(other) > rank(workload))
}
