//! The changes of a model that a review may try. Each follows from what a run has shown, or from what the model lacks.

mod calls;
mod instances;
mod nodes;
mod resources;

pub(super) use resources::short;

use model::{Loaded, Model, Placement, Service, Set, Sources};

/// The most services that a sentence names.
const MAX_NAMED: usize = 3;
/// The name of the policy for calls that have none.
pub(super) const NEW_POLICY: &str = "with-timeout";

/// A change in words, and as sets.
#[derive(Clone, Debug)]
pub(super) struct Change {
    pub(super) words: String,
    pub(super) sets: Vec<Set>,
    /// What it costs besides instances.
    pub(super) drawback: Option<String>,
    /// Of the changes of one kind, only the best is recommended.
    pub(super) kind: Kind,
}

/// What a change does.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) enum Kind {
    FewerRetries,
    Capacity,
    Shedding,
    Redundancy,
    Avoidance,
    Timeout,
    /// For the service at this position.
    Fallback(usize),
    Rollback,
    Shutdown,
}

impl Change {
    /// `None` if it changes nothing.
    fn new(kind: Kind, words: String, sets: Vec<Set>) -> Option<Self> {
        let drawback = None;
        (!sets.is_empty()).then_some(Self {
            words,
            sets,
            drawback,
            kind,
        })
    }

    /// Whether it sets the same paths.
    pub(super) fn is_like(&self, other: &Self) -> bool {
        self.sets
            .iter()
            .map(|set| &set.path)
            .eq(other.sets.iter().map(|set| &set.path))
    }

    pub(super) fn is_fallback(&self) -> bool {
        matches!(self.kind, Kind::Fallback(_))
    }

    fn but(self, drawback: &str) -> Self {
        let drawback = Some(drawback.to_owned());
        Self { drawback, ..self }
    }
}

/// Proposes changes of a model as it is written.
#[derive(Clone, Copy)]
pub(super) struct Changes<'a> {
    loaded: &'a Loaded,
    model: &'a Model,
    sources: &'a Sources,
}

impl<'a> Changes<'a> {
    pub(super) fn of(loaded: &'a Loaded) -> Self {
        Self {
            loaded,
            model: &loaded.model,
            sources: &loaded.sources,
        }
    }

    /// A service that is not a third party's.
    fn own(self, name: &str) -> Option<&'a Service> {
        let mut services = self.model.services.iter();
        services.find(|it| it.name == name && it.placement != Placement::External)
    }
}

fn path(service: &Service, key: &str) -> String {
    format!("services.{}.{key}", service.name)
}

fn set(service: &Service, key: &str, value: impl ToString) -> Set {
    Set::new(path(service, key), value.to_string())
}

/// `a, b and c`, or `a, b, c and 4 more`.
fn listed(mut words: Vec<String>) -> String {
    if words.len() > MAX_NAMED + 1 {
        let more = words.split_off(MAX_NAMED).len();
        words.push(format!("{more} more"));
    }
    match words.pop() {
        Some(last) if !words.is_empty() => format!("{} and {last}", words.join(", ")),
        last => last.unwrap_or_default(),
    }
}
