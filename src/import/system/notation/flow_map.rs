//! Maps as the model language writes them on one line.

use std::fmt::{self, Display};

/// A YAML map on one line, with its keys in the order in which they were added.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct FlowMap(Vec<String>);

impl FlowMap {
    pub fn new(key: &str, value: impl Display) -> Self {
        Self::default().with(key, value)
    }

    pub fn with(mut self, key: &str, value: impl Display) -> Self {
        self.0.push(format!("{key}: {value}"));
        self
    }

    /// Adds a key if it has a value.
    pub fn with_some(self, key: &str, value: Option<impl Display>) -> Self {
        match value {
            Some(value) => self.with(key, value),
            None => self,
        }
    }

    /// Adds the keys of another map.
    pub fn with_all(mut self, other: &Self) -> Self {
        self.0.extend_from_slice(&other.0);
        self
    }

    pub fn len(&self) -> usize {
        self.0.len()
    }

    /// `None` without any key.
    pub fn non_empty(self) -> Option<Self> {
        (!self.0.is_empty()).then_some(self)
    }
}

impl Display for FlowMap {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{{{}}}", self.0.join(", "))
    }
}
