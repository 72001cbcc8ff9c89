//! Endpoints and their steps.

use super::{
    Condition, Distribution, EndpointKind, Keys, Model, PolicyId, QueueId, ServiceId, Table,
    Transaction, VariableId,
};
use clock::{Duration, Instant};
use policy::Outcome;

/// An endpoint, and the steps of its handler.
#[derive(Clone, PartialEq, Debug)]
pub struct Endpoint {
    /// The name in the model.
    pub name: String,
    /// In order; without steps it answers at once.
    pub steps: Vec<Step>,
    /// What a call of it does to data, if the model states that.
    pub kind: Option<EndpointKind>,
    /// Whether the file has it, and [`with_reads_as_calls`](super::Model::with_reads_as_calls) has not added it.
    pub is_written: bool,
}

/// An endpoint of a service, by index.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct Target {
    /// The service.
    pub service: ServiceId,
    /// Index into its endpoints.
    pub endpoint: usize,
}

/// One step of a handler.
#[derive(Clone, PartialEq, Debug)]
pub enum Step {
    /// Work that occupies a worker.
    Compute(Distribution, Drawn),
    /// Time that passes without work.
    Wait(Distribution, Drawn),
    /// The whole instance stands still.
    Pause(Distribution),
    /// A call of another endpoint; the handler fails when the call does.
    Call {
        /// The endpoint.
        target: Target,
        /// The policy of the call; without one there is no retry and no timeout.
        policy: Option<PolicyId>,
        /// Whether the handler can do without it: the step is skipped while the instance degrades, and its failure
        /// does not fail the handler. In both cases the answer is degraded.
        optional: bool,
        /// The instance of the callee, counted from 0; `None`: its balancer chooses. A call `to_all` is a `Parallel` with
        /// one such call for each instance.
        instance: Option<u32>,
    },
    /// Branches at the same time. The handler goes on as soon as `require` have succeeded, while the others finish,
    /// and fails when they no longer can.
    Parallel {
        /// At least one.
        branches: Vec<Vec<Step>>,
        /// 1..=branches.
        require: u32,
    },
    /// One alternative, by weight (at least 0, their sum above 0).
    Choose(Vec<(f64, Vec<Step>)>, Drawn),
    /// The same steps several times.
    Repeat {
        /// The number of rounds; may be 0.
        times: u32,
        /// The steps of a round.
        steps: Vec<Step>,
    },
    /// Steps that run with a connection of a pool.
    Hold {
        /// Index into the pools of the service.
        pool: usize,
        /// How it takes the connection and returns it.
        usage: HoldUsage,
        /// The steps.
        steps: Vec<Step>,
        /// The steps that come first if it opens a connection.
        connect: Option<Vec<Step>>,
    },
    /// Steps with a time limit, or with others that replace them if they fail.
    Try {
        /// The steps.
        steps: Vec<Step>,
        /// The time after which they are stopped; [`Duration::MAX`]: there is none.
        timeout: Duration,
        /// A time of the run at which they are stopped wherever they are running.
        kill_at: Option<Instant>,
        /// The steps that run if they fail; `None`: the handler fails.
        fallback: Option<Vec<Step>>,
    },
    /// Steps that depend on a variable.
    If {
        /// What is tested.
        condition: Condition,
        /// The steps that run if it holds.
        then: Vec<Step>,
        /// The steps that run if it does not.
        otherwise: Vec<Step>,
    },
    /// A step whose time or rounds are multiplied by a variable.
    Per {
        /// The factor.
        variable: VariableId,
        /// A `Compute`, `Wait`, `Pause` or `Repeat`.
        step: Box<Step>,
    },
    /// The handler fails with this probability, 0..=1, and its caller gets this outcome.
    Fail(f64, Outcome),
    /// The instance crashes with this probability, 0..=1.
    Crash(f64),
    /// Takes so many bytes of memory until the request ends.
    Allocate(u64),
    /// Takes so many bytes of memory until the instance restarts.
    Leak(u64),
    /// Removes entries from the caches of the instance.
    Invalidate {
        /// Whether it removes all of them, or only that of the request's key.
        all: bool,
    },
    /// Adds this amount to a variable.
    Increase(VariableId, f64),
    /// Subtracts this amount from a variable.
    Decrease(VariableId, f64),
    /// Sets a variable to its first value.
    Reset(VariableId),
    /// Reads a record of a table, and remembers its version for a conditional write. Takes no time itself.
    Read {
        /// The table.
        table: Table,
        /// Whether to read from the owner even if the store has copies.
        fresh: bool,
    },
    /// Writes a record of a table. Takes no time itself.
    Write {
        /// The table.
        table: Table,
        /// Whether it fails with `conflict` if the record was written after this handler read it.
        if_unchanged: bool,
        /// Whether to write only if the request's order has not yet written the table.
        once: bool,
    },
    /// Commits so many entries to the log of a replicated service, one after the other.
    Replicate(u32),
    /// Several services commit or abort together.
    Transaction(Box<Transaction>),
    /// Publishes a message; the handler fails if the queue does not accept it.
    Publish(QueueId),
    /// Looks something up in a cache, with steps for a miss.
    Cache(Box<Cache>),
}

/// How often a time or a choice is drawn.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Drawn {
    /// Each attempt has its own, as for the delay of a busy disk.
    PerAttempt,
    /// Retries, hedges and redeliveries get that of the first attempt, as for the size of a query.
    PerRequest,
}

/// How a `hold` takes its connection and returns it. By default it takes one, and always returns it.
#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub struct HoldUsage {
    /// Whether it takes all connections of the pool.
    pub is_exclusive: bool,
    /// The probability that it never returns the connection.
    pub leak: f64,
    /// Whether it never returns it if its steps fail or are cancelled.
    pub leaks_on_failure: bool,
}

impl Step {
    /// The lists of steps within this one. All walks over steps use it, so that a new kind of step is added in one place.
    pub fn inner(&self) -> Vec<&[Step]> {
        match self {
            Self::Parallel { branches, .. } => branches.iter().map(Vec::as_slice).collect(),
            Self::Choose(alternatives, _) => {
                alternatives.iter().map(|(_, steps)| &**steps).collect()
            }
            Self::Repeat { steps, .. } => vec![steps],
            Self::Cache(cache) => vec![&cache.miss],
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
            Self::Compute(..)
            | Self::Wait(..)
            | Self::Pause(_)
            | Self::Call { .. }
            | Self::Fail(..)
            | Self::Crash(_)
            | Self::Allocate(_)
            | Self::Leak(_)
            | Self::Invalidate { .. }
            | Self::Increase(..)
            | Self::Decrease(..)
            | Self::Reset(_)
            | Self::Read { .. }
            | Self::Write { .. }
            | Self::Replicate(_)
            | Self::Transaction(_)
            | Self::Publish(_) => Vec::new(),
        }
    }

    /// The lists within this step, or within the step of its `per`, to which steps can be added.
    pub fn step_lists_mut(&mut self) -> Vec<&mut Vec<Step>> {
        match self {
            Self::Parallel { branches, .. } => branches.iter_mut().collect(),
            Self::Choose(alternatives, _) => {
                alternatives.iter_mut().map(|(_, steps)| steps).collect()
            }
            Self::Repeat { steps, .. } => vec![steps],
            Self::Cache(cache) => vec![&mut cache.miss],
            Self::Hold {
                steps,
                connect: more,
                ..
            }
            | Self::Try {
                steps,
                fallback: more,
                ..
            } => [steps].into_iter().chain(more).collect(),
            Self::If {
                then, otherwise, ..
            } => vec![then, otherwise],
            Self::Per { step, .. } => step.step_lists_mut(),
            other => {
                debug_assert!(other.inner().is_empty());
                Vec::new()
            }
        }
    }

    /// Visits these steps and those within them, in the order of the file.
    pub fn walk<'s>(steps: &'s [Step], visit: &mut impl FnMut(&'s Step)) {
        for step in steps {
            visit(step);
            for steps in step.inner() {
                Self::walk(steps, visit);
            }
        }
    }

    /// Whether a condition holds for any of these steps, or of those within them.
    pub fn any<'s>(steps: impl IntoIterator<Item = &'s Step>, is: &impl Fn(&Step) -> bool) -> bool {
        let within = |step: &Step| step.inner().into_iter().any(|steps| Self::any(steps, is));
        steps.into_iter().any(|step| is(step) || within(step))
    }

    /// Whether any of these steps, or of those within them, takes a connection of this pool.
    pub fn holds<'s>(steps: impl IntoIterator<Item = &'s Step>, id: usize) -> bool {
        Self::any(
            steps,
            &|step| matches!(step, Self::Hold { pool, .. } if *pool == id),
        )
    }

    /// Whether it only changes some state: it takes no time, calls nothing, and does not fail the handler.
    pub fn is_bookkeeping(&self) -> bool {
        matches!(
            self,
            Self::Allocate(_)
                | Self::Leak(_)
                | Self::Invalidate { .. }
                | Self::Increase(..)
                | Self::Decrease(..)
                | Self::Reset(_)
        )
    }

    /// Whether all attempts of a request get the same time or alternative from it.
    pub fn is_drawn_per_request(&self) -> bool {
        matches!(
            self,
            Self::Compute(_, Drawn::PerRequest)
                | Self::Wait(_, Drawn::PerRequest)
                | Self::Choose(_, Drawn::PerRequest)
        )
    }

    /// Whether it is a `hold` that does more than take one open connection and return it.
    pub fn is_special_hold(&self) -> bool {
        matches!(self, Self::Hold { usage, connect, .. } if *usage != HoldUsage::default() || connect.is_some())
    }
}

impl Model {
    /// The steps of an endpoint, before any deployment or config change.
    pub fn steps(&self, target: Target) -> &[Step] {
        &self.services[target.service].endpoints[target.endpoint].steps
    }

    /// The steps of an endpoint in all its versions, one version after the other.
    pub fn steps_in_any_version(&self, target: Target) -> impl Iterator<Item = &Step> + Clone {
        self.versions(target.service)
            .flat_map(move |service| &service.endpoints[target.endpoint].steps)
    }

    /// Whether a service has such a step in an endpoint or in its startup, in any version.
    pub fn has_step(&self, service: ServiceId, is: impl Fn(&Step) -> bool) -> bool {
        self.versions(service)
            .any(|service| service.has_step(&is) || Step::any(service.steps_at_startup(), &is))
    }
}

/// A `cache` step.
#[derive(Clone, PartialEq, Debug)]
pub struct Cache {
    /// What it holds.
    pub content: CacheContent,
    /// How long an entry stays, drawn whenever it is stored; `None`: without limit.
    pub ttl: Option<Distribution>,
    /// What it holds when the run begins.
    pub starts: CacheStart,
    /// Whether all instances use one cache, which outlives them. Otherwise each has its own.
    pub is_shared: bool,
    /// When it is emptied, from the start of the run.
    pub flush_at: Option<Duration>,
    /// How long an expired entry is still delivered while it is refreshed; only with `coalesce`.
    pub grace: Duration,
    /// Whether requests that miss the same key at the same time wait for the first one.
    pub coalesce: bool,
    /// The steps on a miss; if they succeed, the entry is in the cache.
    pub miss: Vec<Step>,
}

impl Cache {
    /// How long an entry typically stays; [`Duration::MAX`]: without limit.
    pub fn typical_ttl(&self) -> Duration {
        match &self.ttl {
            None => Duration::MAX,
            Some(Distribution::Constant(ttl)) => *ttl,
            Some(drawn) => Duration::from_nanos_f64(drawn.typical_ns()),
        }
    }
}

/// What a cache holds.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum CacheContent {
    /// A lookup hits with this probability, whatever is looked up.
    HitRatio {
        /// 0..=1.
        ratio: f64,
        /// The number of lookups after a start over which the probability rises linearly; 0: it applies at once.
        warm_after: u32,
    },
    /// Entries by key; the least recently used one is evicted first.
    Keys {
        /// The keys from which each lookup draws one; `None`: the key of the request.
        drawn: Option<Keys>,
        /// The number of entries that fit; `None`: unlimited.
        capacity: Option<u32>,
    },
}

/// What a cache holds when the run begins.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum CacheStart {
    /// Nothing.
    #[default]
    Empty,
    /// The hottest keys that fit, all stored just now.
    Full,
    /// The same keys, each at a random point of its lifetime.
    Aged,
}
