//! Handlers as flat programs: the steps of every endpoint, compiled to operations that a task runs with a
//! program counter.
//!
//! A program has no state, and all instances share it.

mod compile;
pub(in crate::core) mod draws;

use clock::Duration;
use engine::Sampler;
use model::{
    Cache, Condition, HoldUsage, PolicyId, Reads, ServiceId, Target, Transaction, VariableId,
};
use policy::Outcome;
use policy::config::PolicyConfig;

/// Index into [`Program::ops`].
pub(crate) type Pc = u32;

/// Which replicas may serve an endpoint of a replicated service.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum ServedBy {
    /// All of them: it only reads, and may see less than was acknowledged.
    AnyReplica,
    /// The leader.
    Leader,
    /// The leader, after one entry is committed that stands for the whole handler.
    LeaderAfterCommit,
}

/// One operation. Samplers, sites and tables are indices into the program's lists.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(crate) enum Op {
    /// Work that needs a worker.
    Compute { sampler: u32 },
    /// Work that a worker does for several tasks at once.
    Batch { sampler: u32 },
    /// A request waits for the turn that admission has given it.
    Pace,
    /// Time that passes.
    Wait { sampler: u32 },
    /// A call from this call site; a degraded instance skips it if it is optional.
    Call { site: u32, optional: bool },
    /// Starts tasks for the branches; continues after `require` of them.
    Fork { table: u32, require: u32 },
    /// Goes to one of the alternatives, by weight.
    Choose { table: u32 },
    /// `times` rounds of the body that begins at `body`, each by a task of its own.
    Repeat { times: u32, body: Pc },
    /// The body that begins at `body`, by a task of its own that holds a connection of this pool of the service.
    Hold { pool: u32, body: Pc, hold: u32 },
    /// The end of the steps that open a connection. A request goes on with this body, and a pool's own job ends.
    Connected { body: Pc },
    /// The body after the next operation, by a task of its own. If that fails or exceeds the timeout, the handler
    /// continues at `fallback`, or fails if that is [`NONE`](crate::core::NONE).
    Try { timeout: Duration, fallback: Pc },
    /// The instance crashes with this probability.
    Crash { ratio: f64 },
    /// Takes memory until the request ends, or until the instance does if it `leaks`.
    Allocate { bytes: u64, leaks: bool },
    /// Removes the request's key, or all keys, from the caches of the instance.
    Invalidate { all: bool },
    /// Time for which the whole instance stands still.
    Pause { sampler: u32 },
    /// Adds to a variable.
    Add { variable: VariableId, amount: f64 },
    /// Sets a variable to its first value.
    Reset { variable: VariableId },
    /// Continues at `otherwise` unless the condition holds.
    If { condition: u32, otherwise: Pc },
    /// Continues elsewhere.
    Jump { to: Pc },
    /// The handler fails with this probability.
    Fail { ratio: f64, outcome: Outcome },
    /// Reads a record of this table (counted over all stores).
    Read { table: u32 },
    /// Reads a record at a read replica of its store.
    ReadAtReplica { table: u32 },
    /// The request of such a read is on its way to the replica, or its response on the way back.
    CrossNetwork { table: u32, is_request: bool },
    /// Writes a record.
    Write {
        table: u32,
        if_unchanged: bool,
        once: bool,
    },
    /// The beginning of an endpoint of a replicated service, or a command within it.
    EnterGroup { served_by: ServedBy },
    /// Reads a record of the own store of a replicated service; `anywhere`: as far as the replica
    /// that is asked has applied the log.
    ReplicatedRead { table: u32, anywhere: bool },
    /// Replicates the write of a record.
    ReplicatedWrite {
        table: u32,
        if_unchanged: bool,
        once: bool,
    },
    /// Runs a transaction.
    Transaction { number: u32 },
    /// Publishes a message.
    Publish { queue: u32 },
    /// Looks up a key in a cache: continues at `hit` if it is there, otherwise with the steps for a miss.
    CacheLookup { cache: u32, hit: Pc },
    /// A miss of the [`Op::CacheLookup`] at `lookup` that others wait for: its steps begin at `body`.
    CoalescedMiss { cache: u32, lookup: Pc, body: Pc },
    /// The end of a miss of the [`Op::CacheLookup`] at `lookup`.
    CacheFill { cache: u32, lookup: Pc },
    /// The call of a station, and its end.
    ReturnToStation,
    /// The end of a handler, of a branch, of a round.
    End,
}

/// Where the job begins that refreshes an entry of a cache, counted from the [`Op::CacheLookup`].
pub(crate) const REFRESH: Pc = 3;

/// A call step.
#[derive(Debug)]
pub(crate) struct StepSite {
    /// The service whose handler calls.
    pub(crate) caller: usize,
    /// Its target and policy, and then those of its fallbacks.
    pub(crate) calls: Vec<(Target, Option<PolicyId>)>,
    /// See [`Site::instance`](crate::core::caller::state::Site::instance).
    pub(crate) instance: u32,
}

/// A `hold` step.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Hold {
    /// The service, and the number of the pool there.
    pool: (ServiceId, usize),
    pub(crate) usage: HoldUsage,
    /// Whether it has steps that open a connection.
    pub(crate) connects: bool,
    /// The operation after its body. The steps that open a connection begin there, and end with [`Op::Connected`].
    pub(crate) connect: Pc,
    /// The end of these steps.
    pub(crate) connected: Pc,
}

/// The programs of all endpoints of a model.
#[derive(Debug, Default)]
pub(crate) struct Program {
    pub(crate) ops: Vec<Op>,
    /// By operation: what separates its draws.
    step_offsets: Vec<u64>,
    pub(crate) samplers: Vec<Sampler>,
    /// First operations of the branches of a fork.
    pub(crate) forks: Vec<Box<[Pc]>>,
    /// Cumulated weight (the last is 1) and first operation of each alternative.
    pub(crate) choices: Vec<Box<[(f64, Pc)]>>,
    pub(crate) sites: Vec<StepSite>,
    pub(crate) holds: Vec<Hold>,
    pub(crate) conditions: Vec<Condition>,
    /// The variable of each step with `per`.
    pub(crate) factors: std::collections::BTreeMap<Pc, VariableId>,
    /// The steps with `per_request`.
    pub(crate) per_request: std::collections::BTreeSet<Pc>,
    /// The operations in the `fallback` of each `try`.
    pub(crate) fallbacks: Vec<std::ops::Range<Pc>>,
    /// The `kill_at` of each `try` that has one.
    pub(crate) kill_times: std::collections::BTreeMap<Pc, clock::Instant>,
    /// The operations of those steps and of each `then`, inner ones first.
    pub(crate) dependent: Vec<(std::ops::Range<Pc>, VariableId)>,
    /// The `cache` steps.
    pub(crate) caches: Vec<Cache>,
    /// By `cache` step: the step whose entries it uses. That is itself, or the same step in an earlier configuration.
    pub(crate) cache_homes: Vec<u32>,
    /// By `cache` step: its service.
    pub(crate) cache_owners: Vec<u32>,
    /// Those of all handlers, with the endpoint whose handler runs them.
    pub(crate) transactions: Vec<(Target, Transaction)>,
    /// The operation at which tasks wait for the calls of stations.
    pub(crate) station_call: Pc,
    /// By queue: the service that hosts its brokers.
    pub(crate) brokers: Vec<Option<ServiceId>>,
    /// By service, by endpoint.
    pub(crate) entries: Vec<Vec<Pc>>,
    /// By service: how many of these endpoints the model states. The others serve the reads of other services.
    pub(crate) written_endpoints: Vec<usize>,
    /// By service: what an instance does before it is ready.
    pub(crate) startups: Vec<Option<Pc>>,
    /// By revision of the model: the first operation of each handler that it changes.
    pub(crate) revised_entries: std::collections::BTreeMap<(usize, model::Caller), Pc>,
    /// Policies that differ in a revision; they are numbered after those of the model.
    pub(crate) revision_policies: Vec<PolicyConfig>,
    /// By revision of the model: the number of each policy there.
    pub(crate) policy_numbers: Vec<Vec<PolicyId>>,
    /// While an endpoint is compiled: its `transaction` steps in earlier revisions that it has not used again.
    known_transactions: Vec<usize>,
    /// The first operation of each handler, in order, with its endpoint.
    handlers: Vec<(Pc, Option<u32>)>,
    /// By store: the number of its first table, and its owner.
    stores: Vec<(u32, ServiceId)>,
    /// By service: whether it computes in batches.
    batches: Vec<bool>,
    /// By service: which replicas answer reads, where it is replicated.
    reads: Vec<Option<Reads>>,
    /// Which replicas may serve the endpoint that is being compiled, if its service is replicated.
    served_by: Option<ServedBy>,
    /// The steps for each cache miss: from after the lookup to the storing of the entry.
    pub(crate) misses: Vec<std::ops::RangeInclusive<Pc>>,
    /// By table: the service that owns it.
    pub(crate) table_owners: Vec<u32>,
}

impl Program {
    /// The first operation of the alternative that a number from 0 to 1 chooses.
    pub(crate) fn alternative(&self, table: u32, drawn: f64) -> Pc {
        let choices = &self.choices[table as usize];
        choices[choices.partition_point(|(reached, _)| *reached <= drawn)].1
    }

    /// The first operation of the first `connect` steps for a pool of a service.
    pub(crate) fn connect_steps(&self, service: ServiceId, pool: usize) -> Option<Pc> {
        let mut holds = self.holds.iter();
        let hold = holds.find(|hold| hold.connects && hold.pool == (service, pool))?;
        Some(hold.connect)
    }

    /// Whether an endpoint that begins at `entry` is for the leader of a group.
    pub(crate) fn needs_leader(&self, entry: Pc) -> bool {
        match self.ops[entry as usize] {
            Op::EnterGroup { served_by } => served_by != ServedBy::AnyReplica,
            _ => false,
        }
    }

    /// For each policy that a revision changes: the numbers of all its forms.
    pub(crate) fn policy_families(&self) -> Vec<std::collections::BTreeSet<PolicyId>> {
        let all = 0..self.policy_numbers.first().map_or(0, Vec::len);
        let families = all.map(|policy| {
            let forms = self.policy_numbers.iter().map(|numbers| numbers[policy]);
            std::collections::BTreeSet::from_iter(forms.chain([policy]))
        });
        families.filter(|forms| forms.len() > 1).collect()
    }

    pub(crate) fn table(&self, table: model::Table) -> u32 {
        self.stores[table.store].0 + table.table as u32
    }

    /// The endpoint whose handler has an operation; `None` for the steps of a start.
    pub(crate) fn endpoint_at(&self, pc: Pc) -> Option<u32> {
        let begun = self.handlers.partition_point(|(entry, _)| *entry <= pc);
        self.handlers[..begun].last()?.1
    }
}
