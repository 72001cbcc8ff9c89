//! Steps that [`Step`] has no variant for.
//!
//! Programs may match on all of its variants, and would not compile if it got another one. So a newer step is stored as
//! the variant that is most like it, and an [`Extension`] has the rest. `actions.rs` joins the two again.

use super::{Condition, Model, ServiceId, ServiceOptions, Step, VariableId};
use clock::Duration;

/// What a step does beyond its variant.
#[derive(Clone, Copy, PartialEq, Debug)]
#[non_exhaustive]
pub enum Extension {
    /// Of [`Step::Fail`]: the whole instance crashes.
    Crash,
    /// Of [`Step::Fail`]: the caller gets this outcome, rather than an error.
    FailWith(policy::Outcome),
    /// Of a [`Step::Fail`] that never fails: the request takes so many bytes until it ends.
    Allocate(u64),
    /// The same until the instance restarts.
    Leak(u64),
    /// Of a [`Step::Fail`] that never fails: removes the request's key from the caches of the instance, or all keys if `true`.
    Invalidate(bool),
    /// Of [`Step::Choose`]: the first alternative runs for at most this duration, which may be [`Duration::MAX`], and is
    /// stopped if it runs at this time. The second, if there is one, runs if the first fails.
    Try(Duration, Option<clock::Instant>),
    /// Of [`Step::Hold`].
    Hold(HoldOptions),
    /// Of [`Step::Call`]: it goes to this one of the callee's instances, counted from 0.
    ToInstance(u32),
    /// Of a [`Step::Fail`] that never fails: adds to a variable, or sets it to its first value if there is no amount.
    Add(VariableId, Option<f64>),
    /// Of [`Step::Choose`]: the first alternative runs if the condition holds, and otherwise the second.
    If(Condition),
    /// Of [`Step::Choose`]: the first alternative is one step, whose time or rounds are multiplied by a variable.
    Per(VariableId),
    /// Of [`Step::Choose`]: the only alternative is a [`Step::Wait`], for which the whole instance stands still.
    Pause,
}

/// How a `hold` takes its connection and returns it.
#[derive(Clone, Copy, PartialEq, Debug, Default)]
#[non_exhaustive]
pub struct HoldOptions {
    /// Whether it takes all connections of the pool.
    pub is_exclusive: bool,
    /// The probability that it never returns the connection.
    pub leak: f64,
    /// Whether it never returns it if its steps fail or are cancelled.
    pub leaks_on_failure: bool,
    /// Whether its last step is a [`Step::Repeat`] of no rounds, whose steps open a new connection.
    pub connects: bool,
}

/// Hands out the extensions of one handler.
#[derive(Clone, Debug, Default)]
pub struct Extensions(std::vec::IntoIter<Option<Extension>>);

impl Extensions {
    /// The extension of the next step. It must be asked for every step, in the order of [`Step::walk`].
    pub fn of(&mut self, step: &Step) -> Option<Extension> {
        match step {
            Step::Call { .. } | Step::Choose(_) | Step::Hold { .. } | Step::Fail(_) => {
                self.0.next()?
            }
            _ => None,
        }
    }
}

impl ServiceOptions {
    /// The extensions of an endpoint. The startup comes after the last one.
    pub fn extensions(&self, handler: usize) -> Extensions {
        Extensions(
            self.extensions
                .get(handler)
                .cloned()
                .unwrap_or_default()
                .into_iter(),
        )
    }

    /// Whether the steps of an endpoint, or of the startup, have the same options and extensions in both.
    pub fn has_same_handler(&self, other: &Self, handler: usize) -> bool {
        let [own, others] = [self, other].map(|it| {
            let steps = it.steps.get(handler).into_iter().flatten();
            let extensions = it.extensions.get(handler).into_iter().flatten();
            (steps, extensions.flatten())
        });
        own.0.eq(others.0) && own.1.eq(others.1)
    }

    /// These options without those of steps.
    pub fn without_handlers(&self) -> Self {
        Self {
            steps: Vec::new(),
            extensions: Vec::new(),
            ..self.clone()
        }
    }
}

impl Extension {
    pub(crate) fn takes_memory(&self) -> bool {
        matches!(self, Self::Allocate(_) | Self::Leak(_))
    }
}

impl Model {
    /// Whether a service has such an extension in any of its versions and configurations.
    pub fn has_extension(&self, service: ServiceId, is: fn(&Extension) -> bool) -> bool {
        self.all_options(service)
            .any(|it| it.extensions.iter().flatten().flatten().any(is))
    }
}
