//! Where each value comes from.

/// The origin of a value, which becomes a comment behind it in the model.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Origin {
    /// Measured in this many requests or calls.
    Measured(usize),
    /// Derived from the times of this many calls, some of which a CPU limit throttled.
    Throttled(usize),
    /// Measured between spans.
    Outside,
    /// Measured by metrics: what of them.
    Recorded(String),
    /// Written in a file, at this place.
    Declared(String),
    /// What this software does where its settings, which were read, say nothing.
    Default(String),
    /// Found in no file; with the reason for this value.
    Assumed(String),
}

impl Origin {
    pub fn assumed(why: &str) -> Self {
        Self::Assumed(why.into())
    }

    pub fn is_assumed(&self) -> bool {
        matches!(self, Self::Assumed(_))
    }

    pub fn is_declared(&self) -> bool {
        matches!(self, Self::Declared(_))
    }

    /// As the comment behind the value.
    pub fn comment(&self) -> String {
        match self {
            Self::Measured(1) => "measured: 1 request".into(),
            Self::Measured(requests) => format!("measured: {requests} requests"),
            Self::Throttled(calls) => format!("measured: throttling of {calls} calls"),
            Self::Outside => "measured: the work of a request outside of its span".into(),
            Self::Recorded(what) => format!("measured: {what}"),
            Self::Declared(place) => format!("declared: {place}"),
            Self::Default(software) => format!("default: {software}"),
            Self::Assumed(why) => format!("assumed: {why}"),
        }
    }
}

/// A value and its origin.
#[derive(Clone, PartialEq, Debug)]
pub struct Sourced<T> {
    pub value: T,
    pub origin: Origin,
}

impl<T> Sourced<T> {
    pub fn new(value: T, origin: Origin) -> Self {
        Self { value, origin }
    }

    pub fn assumed(value: T, why: &str) -> Self {
        Self::new(value, Origin::assumed(why))
    }

    pub fn recorded(value: T, what: &str) -> Self {
        Self::new(value, Origin::Recorded(what.into()))
    }
}
