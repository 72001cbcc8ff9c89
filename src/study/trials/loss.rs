//! Losses: nodes, zones, instances or services that are down from the start.
//!
//! A loss is a crash that never ends, so callers detect it in the way that the model describes.

use clock::Instant;
use itertools::Itertools;
use model::{CrashMode, Fault, FaultKind, Model, Occurrence, Place, Placement};
use record::error::StudyError;
use record::keywords;
use std::fmt;
use std::str::FromStr;

/// A loss: `node:a-1`, `zone:a`, or several at the same time, joined by commas.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Loss {
    /// The kind and the name of each place.
    parts: Vec<(PlaceKind, String)>,
}

keywords! {
    /// The kind of a lost place.
    PlaceKind {
        Instance = "instance",
        Node = "node",
        Zone = "zone",
        Service = "service",
    }
}

impl PlaceKind {
    /// All places of this kind, by name.
    fn places(self, model: &Model) -> Vec<(String, Place)> {
        let numbered = |name: &str, count: u32, place: &dyn Fn(u32) -> Place| {
            Vec::from_iter((0..count).map(|n| (format!("{name}-{}", n + 1), place(n))))
        };
        let services = model.services.iter().enumerate();
        let zones = model.zones.iter().enumerate();
        match self {
            Self::Instance => services
                .flat_map(|(s, service)| {
                    numbered(&service.name, service.instances, &|n| Place::Instance(s, n))
                })
                .collect(),
            Self::Node => zones
                .flat_map(|(z, zone)| {
                    // The implicit zone has a node for each instance.
                    let inside = model.services.iter();
                    let inside = inside.filter(|s| s.placement != Placement::External);
                    let of_instances = || inside.map(|s| s.instances).sum();
                    let nodes = zone.nodes.unwrap_or_else(of_instances);
                    numbered(&zone.name, nodes, &|n| Place::Node(z, n))
                })
                .collect(),
            Self::Zone => zones
                .map(|(z, zone)| (zone.name.clone(), Place::Zone(z)))
                .collect(),
            Self::Service => services
                .map(|(s, service)| (service.name.clone(), Place::Service(s)))
                .collect(),
        }
    }
}

impl Loss {
    /// The loss of one place; `kind` is `instance`, `node`, `zone` or `service`.
    pub fn of(kind: &str, name: String) -> Self {
        let parts = Vec::from_iter(kind.parse().ok().zip(Some(name)));
        Self { parts }
    }

    /// All of these at the same time.
    pub fn together(all: &[Self]) -> Self {
        let parts = all.iter().flat_map(|it| it.parts.clone()).collect();
        Self { parts }
    }

    /// Every other place, and the rest; `None` for a single one.
    pub fn halves(&self) -> Option<[Self; 2]> {
        let half = |first| Self {
            parts: self.parts.iter().skip(first).step_by(2).cloned().collect(),
        };
        (self.parts.len() > 1).then(|| [0, 1].map(half))
    }

    /// The places that are lost.
    ///
    /// # Errors
    /// [`StudyError::NoSuch`] for a place that the model does not have.
    pub fn places(&self, model: &Model) -> Result<Vec<Place>, StudyError> {
        let mut by_kind = std::collections::BTreeMap::new();
        let place = |(kind, name): &(PlaceKind, String)| {
            let places = by_kind
                .entry(kind.name())
                .or_insert_with(|| kind.places(model));
            let found = places.iter().find(|(known, _)| known == name);
            found.map(|(_, place)| *place).ok_or_else(|| {
                let known = places.iter().map(|(name, _)| name.clone());
                StudyError::no_such(kind.name(), name, known)
            })
        };
        self.parts.iter().map(place).collect()
    }

    /// The model with this loss.
    ///
    /// # Errors
    /// [`StudyError::NoSuch`] for a place that the model does not have.
    pub fn from(&self, model: &Model) -> Result<Model, StudyError> {
        self.at(model, Instant::ZERO)
    }

    /// The model with this loss from a later time on.
    pub fn at(&self, model: &Model, at: Instant) -> Result<Model, StudyError> {
        let mut left = model.clone();
        for place in self.places(model)? {
            // Added after the model's own faults, which keep their numbers and therefore their draws.
            left.faults.push(Fault {
                when: Occurrence::Once { at, lasts: None },
                kind: FaultKind::Crash {
                    place,
                    mode: CrashMode::Refuse,
                },
            });
        }
        Ok(left)
    }
}

impl FromStr for Loss {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let part = |part: &str| {
            let (kind, name) = part.trim().split_once(':')?;
            (!name.is_empty()).then_some((kind.parse().ok()?, name.to_owned()))
        };
        let parts: Option<Vec<_>> = text.split(',').map(part).collect();
        let parts = parts.ok_or_else(|| {
            format!(
                "expected `node:NAME`, `zone:NAME`, `instance:NAME` or `service:NAME`, or several \
                 joined by commas, found `{text}`"
            )
        })?;
        Ok(Self { parts })
    }
}

impl fmt::Display for Loss {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let part = |(kind, name): &(PlaceKind, String)| format!("{}:{name}", kind.name());
        f.write_str(&self.parts.iter().map(part).join(","))
    }
}
