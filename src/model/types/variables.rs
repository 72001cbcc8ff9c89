//! Variables: numbers that steps change, and on which other steps depend.

use super::ServiceId;

/// The position of a variable in [`Model::variables`](super::Model::variables).
pub type VariableId = u32;

/// A named number, such as the rows of a table or the credits of a disk.
#[derive(Clone, PartialEq, Debug)]
pub struct Variable {
    /// Its name in the model.
    pub name: String,
    /// Who shares a value.
    pub scope: VariableScope,
    /// Whether the value of an instance outlives its restarts.
    pub is_persistent: bool,
    /// Its first value.
    pub start: f64,
    /// It stays between 0 and this.
    pub max: f64,
    /// How much it rises in a second by itself; negative if it falls.
    pub drift: f64,
    /// The figure of a service that it follows, if steps do not change it.
    pub follows: Option<(ServiceFigure, ServiceId)>,
}

/// Who shares a value of a variable.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum VariableScope {
    /// All steps.
    Model,
    /// The steps of one instance, until it restarts.
    Instance,
    /// The requests with one key.
    Key,
}

/// What a variable can follow.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ServiceFigure {
    /// The requests that wait for a worker.
    QueueLength,
    /// The workers that are busy.
    BusyWorkers,
    /// The instances that have started.
    InstancesUp,
}

/// The condition of an `if` step.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Condition {
    /// The variable that is tested.
    pub variable: VariableId,
    pub(crate) above: f64,
    pub(crate) below: f64,
}

impl Condition {
    /// Whether it holds for this value.
    pub fn holds(&self, value: f64) -> bool {
        self.above < value && value < self.below
    }
}
