//! The steps of a handler as one tree, in which each variant means what it says.
//!
//! A model stores a `try` as a `Choose`, an `allocate` as a `Fail`, and their
//! meaning in side tables. Only this module joins the three. Whatever depends on what a step does reads its tree;
//! [`Step::walk`] is enough to find the reads or writes of a handler, and `calls` lists its calls.

use super::{
    Cache, Condition, Distribution, Extension, Extensions, HoldOptions, Model, PolicyId, QueueId,
    Service, ServiceId, ServiceOptions, Step, StepOptions, Table, Target, Transaction, VariableId,
};
use clock::{Duration, Instant};
use policy::Outcome;

/// What a step does. Variants and fields without a comment are those of [`Step`].
#[derive(Clone, PartialEq, Debug)]
#[allow(missing_docs)]
pub enum Action<'m> {
    Compute(&'m Distribution),
    Wait(&'m Distribution),
    /// The whole instance stands still.
    Pause(&'m Distribution),
    Call {
        target: Target,
        policy: Option<PolicyId>,
        optional: bool,
        /// For a branch of `to_all`: its instance of the callee, counted from 0.
        instance: Option<u32>,
    },
    Parallel {
        branches: Vec<Vec<Self>>,
        require: u32,
    },
    Choose(Vec<(f64, Vec<Self>)>),
    Repeat {
        times: u32,
        steps: Vec<Self>,
    },
    Hold {
        pool: usize,
        options: HoldOptions,
        steps: Vec<Self>,
        /// The steps that come first if it opens a connection.
        connect: Option<Vec<Self>>,
    },
    /// Steps with a time limit, or with others that replace them if they fail.
    Try {
        steps: Vec<Self>,
        /// [`Duration::MAX`]: there is none.
        timeout: Duration,
        kill_at: Option<Instant>,
        fallback: Option<Vec<Self>>,
    },
    /// Steps that depend on a variable.
    If {
        condition: Condition,
        then: Vec<Self>,
        otherwise: Vec<Self>,
    },
    /// A step whose time or rounds are multiplied by a variable.
    Per {
        variable: VariableId,
        step: Box<Self>,
    },
    /// The handler fails with this probability, and this outcome.
    Fail(f64, Outcome),
    /// The instance crashes with this probability.
    Crash(f64),
    /// Takes memory until the request ends, or until the instance restarts if it `leaks`.
    Allocate {
        bytes: u64,
        leaks: bool,
    },
    /// Removes the request's key from the caches of the instance, or all keys.
    Invalidate {
        all: bool,
    },
    /// Adds to a variable; the amount may be negative.
    Add {
        variable: VariableId,
        amount: f64,
    },
    /// Sets a variable to its first value.
    Reset(VariableId),
    Read {
        table: Table,
        fresh: bool,
    },
    Write {
        table: Table,
        if_unchanged: bool,
        once: bool,
    },
    Replicate(u32),
    Transaction {
        transaction: &'m Transaction,
        options: Box<StepOptions>,
    },
    Publish(QueueId),
    Cache {
        cache: &'m Cache,
        options: Box<StepOptions>,
        miss: Vec<Self>,
    },
}

impl Action<'_> {
    /// The lists of steps within this one.
    pub fn inner(&self) -> Vec<&[Self]> {
        match self {
            Self::Parallel { branches, .. } => branches.iter().map(Vec::as_slice).collect(),
            Self::Choose(alternatives) => alternatives.iter().map(|(_, steps)| &**steps).collect(),
            Self::Repeat { steps, .. } | Self::Cache { miss: steps, .. } => vec![steps],
            Self::Hold {
                steps,
                connect: more,
                ..
            }
            | Self::Try {
                steps,
                fallback: more,
                ..
            } => [&**steps].into_iter().chain(more.as_deref()).collect(),
            Self::If {
                then, otherwise, ..
            } => vec![then, otherwise],
            Self::Per { step, .. } => vec![std::slice::from_ref(step)],
            Self::Compute(_)
            | Self::Wait(_)
            | Self::Pause(_)
            | Self::Call { .. }
            | Self::Fail(..)
            | Self::Crash(_)
            | Self::Allocate { .. }
            | Self::Invalidate { .. }
            | Self::Add { .. }
            | Self::Reset(_)
            | Self::Read { .. }
            | Self::Write { .. }
            | Self::Replicate(_)
            | Self::Transaction { .. }
            | Self::Publish(_) => Vec::new(),
        }
    }

    /// Whether a condition holds for any of these steps, or of those within them.
    pub fn any(steps: &[Self], is: &impl Fn(&Self) -> bool) -> bool {
        let within = |step: &Self| step.inner().iter().any(|steps| Self::any(steps, is));
        steps.iter().any(|step| is(step) || within(step))
    }

    /// Whether any of these steps, or of those within them, takes a connection of this pool.
    pub fn holds(steps: &[Self], id: usize) -> bool {
        Self::any(
            steps,
            &|step| matches!(step, Self::Hold { pool, .. } if *pool == id),
        )
    }

    /// Whether it does more than a [`Step`] can say.
    pub fn is_extended(&self) -> bool {
        match self {
            Self::Call { instance, .. } => instance.is_some(),
            Self::Hold { options, .. } => *options != HoldOptions::default(),
            Self::Pause(_)
            | Self::Try { .. }
            | Self::If { .. }
            | Self::Per { .. }
            | Self::Crash(_)
            | Self::Allocate { .. }
            | Self::Invalidate { .. }
            | Self::Add { .. }
            | Self::Reset(_) => true,
            Self::Compute(_)
            | Self::Wait(_)
            | Self::Parallel { .. }
            | Self::Choose(_)
            | Self::Repeat { .. }
            | Self::Fail(..)
            | Self::Read { .. }
            | Self::Write { .. }
            | Self::Replicate(_)
            | Self::Transaction { .. }
            | Self::Publish(_)
            | Self::Cache { .. } => false,
        }
    }
}

/// The steps of an endpoint, as the model's own version and configuration has them.
pub fn actions(model: &Model, Target { service, endpoint }: Target) -> Vec<Action<'_>> {
    let options = model.service_options(service);
    handler_actions(&model.services[service], options, endpoint)
}

/// The steps of a handler in one version and configuration of a service. The startup comes after the last endpoint.
pub fn handler_actions<'m>(
    service: &'m Service,
    options: &ServiceOptions,
    handler: usize,
) -> Vec<Action<'m>> {
    let endpoint = service
        .endpoints
        .get(handler)
        .map(|endpoint| &endpoint.steps);
    let startup = service.startup_steps.as_ref().map(|startup| &startup.steps);
    let mut tables = SideTables {
        extensions: options.extensions(handler),
        options: options
            .steps
            .get(handler)
            .map_or(&[][..], Vec::as_slice)
            .iter(),
    };
    tables.join_all(endpoint.or(startup).map_or(&[], Vec::as_slice))
}

/// Whether a service has such a step in any of its handlers, versions and configurations.
pub fn has_action(model: &Model, service: ServiceId, is: impl Fn(&Action<'_>) -> bool) -> bool {
    let handlers = 0..=model.services[service].endpoints.len();
    let mut all =
        handlers.map(|endpoint| actions_in_any_version(model, Target { service, endpoint }));
    all.any(|steps| Action::any(&steps, &|step| is(step)))
}

/// The steps of an endpoint in all its versions and configurations, one version after the other.
pub fn actions_in_any_version(model: &Model, target: Target) -> Vec<Action<'_>> {
    let all = versions(model, target.service).map(|at| version(model, target.service, at));
    Vec::from_iter(all.flat_map(|(own, options)| handler_actions(own, options, target.endpoint)))
}

/// A service in one of its [`versions`].
pub(crate) fn version(
    model: &Model,
    service: ServiceId,
    revision: Option<usize>,
) -> (&Service, &ServiceOptions) {
    match revision {
        Some(at) => (&model.revisions[at].settings, model.revision_options(at)),
        None => (&model.services[service], model.service_options(service)),
    }
}

/// `None` for a service as it is written, and then the indices of its revisions.
pub(crate) fn versions(model: &Model, service: ServiceId) -> impl Iterator<Item = Option<usize>> {
    let own = (0..model.revisions.len()).filter(move |at| model.revisions[*at].service == service);
    [None].into_iter().chain(own.map(Some))
}

/// What is left of the side tables of a handler. Both are in the order of [`Step::walk`].
struct SideTables<'o> {
    extensions: Extensions,
    options: std::slice::Iter<'o, StepOptions>,
}

impl SideTables<'_> {
    fn join_all<'m>(&mut self, steps: &'m [Step]) -> Vec<Action<'m>> {
        steps.iter().map(|step| self.join(step)).collect()
    }

    fn next_options(&mut self) -> Box<StepOptions> {
        Box::new(self.options.next().cloned().unwrap_or_default())
    }

    fn join<'m>(&mut self, step: &'m Step) -> Action<'m> {
        let extension = self.extensions.of(step);
        match *step {
            Step::Compute(ref time) => Action::Compute(time),
            Step::Wait(ref time) => Action::Wait(time),
            Step::Call {
                target,
                policy,
                optional,
            } => Action::Call {
                target,
                policy,
                optional,
                instance: match extension {
                    Some(Extension::ToInstance(number)) => Some(number),
                    _ => None,
                },
            },
            Step::Parallel {
                ref branches,
                require,
            } => Action::Parallel {
                branches: branches.iter().map(|steps| self.join_all(steps)).collect(),
                require,
            },
            Step::Choose(ref parts) => self.join_choose(parts, extension),
            Step::Repeat { times, ref steps } => Action::Repeat {
                times,
                steps: self.join_all(steps),
            },
            Step::Hold { pool, ref steps } => {
                let options = match extension {
                    Some(Extension::Hold(options)) => options,
                    _ => HoldOptions::default(),
                };
                let (steps, connect) = match &steps[..] {
                    [steps @ .., Step::Repeat { steps: connect, .. }] if options.connects => {
                        (steps, Some(connect))
                    }
                    steps => (steps, None),
                };
                Action::Hold {
                    pool,
                    options,
                    steps: self.join_all(steps),
                    connect: connect.map(|steps| self.join_all(steps)),
                }
            }
            Step::Fail(ratio) => match extension {
                Some(Extension::Crash) => Action::Crash(ratio),
                Some(Extension::Allocate(bytes)) => Action::Allocate {
                    bytes,
                    leaks: false,
                },
                Some(Extension::Leak(bytes)) => Action::Allocate { bytes, leaks: true },
                Some(Extension::Invalidate(all)) => Action::Invalidate { all },
                Some(Extension::Add(variable, Some(amount))) => Action::Add { variable, amount },
                Some(Extension::Add(variable, None)) => Action::Reset(variable),
                Some(Extension::FailWith(outcome)) => Action::Fail(ratio, outcome),
                _ => Action::Fail(ratio, Outcome::Error),
            },
            Step::Read { table, fresh } => Action::Read { table, fresh },
            Step::Write {
                table,
                if_unchanged,
                once,
            } => Action::Write {
                table,
                if_unchanged,
                once,
            },
            Step::Replicate(entries) => Action::Replicate(entries),
            Step::Transaction(ref transaction) => Action::Transaction {
                transaction,
                options: self.next_options(),
            },
            Step::Publish(queue) => Action::Publish(queue),
            Step::Cache(ref cache) => Action::Cache {
                cache,
                options: self.next_options(),
                miss: self.join_all(&cache.miss),
            },
        }
    }

    fn join_choose<'m>(
        &mut self,
        parts: &'m [(f64, Vec<Step>)],
        extension: Option<Extension>,
    ) -> Action<'m> {
        match (extension, parts) {
            (Some(Extension::Try(timeout, kill_at)), [(_, steps), fallback @ ..]) => Action::Try {
                steps: self.join_all(steps),
                timeout,
                kill_at,
                fallback: fallback.first().map(|(_, steps)| self.join_all(steps)),
            },
            (Some(Extension::If(condition)), [(_, then), (_, otherwise)]) => Action::If {
                condition,
                then: self.join_all(then),
                otherwise: self.join_all(otherwise),
            },
            (Some(Extension::Per(variable)), [(_, steps), ..]) if let [step] = &steps[..] => {
                Action::Per {
                    variable,
                    step: Box::new(self.join(step)),
                }
            }
            (Some(Extension::Pause), [(_, steps)]) if let [Step::Wait(time)] = &steps[..] => {
                Action::Pause(time)
            }
            _ => {
                let parts = parts.iter();
                Action::Choose(
                    parts
                        .map(|(weight, steps)| (*weight, self.join_all(steps)))
                        .collect(),
                )
            }
        }
    }
}
